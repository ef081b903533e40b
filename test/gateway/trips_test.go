package gateway_test

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
)

// A distantTest counts the round trips to the database that name a member, room or message with
// "far-". So it leaves out polls, and what a new connection does to prepare statements.
type distantTest struct {
	*roomsTest
	trips atomic.Int64
}

// startDistant gives each member far-N a room chat:far-N with the message far-N, from 1 on.
func startDistant(t *testing.T, people int, delay time.Duration) *distantTest {
	t.Helper()
	d, db := new(distantTest), databases.Database(t)
	url := watchedURL(t, db, "far-", func() {
		d.trips.Add(1)
		time.Sleep(delay)
	})
	d.roomsTest = startRoomsOn(t, db, 1, keepIn(t, url), func(c *gateway.Config, _ *gateway.Options) {
		configure(c, `history.rules=[{channels: ["chat:*", "quiet:*"], keep: 720h, shareReads: true, notify: true, files: true}]`)
	})
	db.SQL(fmt.Sprintf(`INSERT INTO starling.memberships SELECT 'chat:far-' || n, 'far-' || n FROM generate_series(1, %d) n;
		INSERT INTO starling.messages (mid, channel, at, boot, number, type, payload, rev)
		SELECT member, channel, now() - interval '2 days', 0, 0, 'chat', '1', 0 FROM starling.memberships`, people))
	return d
}

// requireTrips requires that do takes between least and most round trips. It repeats do
// until then, because a busy machine causes timeouts.
func (d *distantTest) requireTrips(what string, least, most int, do func() (ok bool)) {
	d.t.Helper()
	eventually(d.t, func() bool {
		d.trips.Store(0)
		ok := do()
		trips := int(d.trips.Load())
		d.t.Logf("%s: %d round trips", what, trips)
		return ok && least <= trips && trips <= most
	}, fmt.Sprintf("%s takes %d to %d round trips", what, least, most))
}

// answered reads some answers of a connection, and reports whether none is an error.
func (p *peer) answered(answers int) bool {
	p.t.Helper()
	ok := true
	for range answers {
		ok = p.reply().Type == "reply" && ok
	}
	return ok
}

// docs/contributing/architecture.md lists these numbers.
func TestRoundTripsOfEachRequest(t *testing.T) {
	t.Parallel()
	d := startDistant(t, 1, 0)
	d.db.SQL(`INSERT INTO starling.messages (mid, channel, at, boot, number, type, payload, rev, about) VALUES
		('far-liked', 'chat:far-1', now() - interval '3 days', 0, 0, 'chat', '1', 0, NULL),
		('far-like', 'chat:far-1', now() - interval '3 days', 0, 1, 'like', '1', 0, 'far-liked')`)
	const room = `"channel":"chat:far-1"`
	ann := d.connect(0, "far-1")
	d.requireTrips("join", 1, 1, func() bool {
		ann = d.connect(0, "far-1")
		ann.say(`{"type":"join","id":1,"payload":{%s}}`, room)
		return ann.answered(1)
	})
	for _, tt := range []struct {
		request, fields string
		trips           int
	}{
		{"inbox", ``, 2},
		{"inbox", `"total":true`, 4},
		{"inbox", `"channels":["chat:far-1"]`, 1},
		{"history", room, 1},
		{"history", room + `,"related":100,"limit":1`, 2},
		{"history", room + `,"related":100`, 3},
		{"history", room + `,"before":"far-1"`, 2},
		{"memberships", room, 1},
		{"unread", `"channels":["chat:far-1"]`, 2},
		{"mentions", ``, 1},
	} {
		d.requireTrips(tt.request+" "+tt.fields, tt.trips, tt.trips, func() bool {
			ann.say(`{"type":%q,"id":1,"payload":{%s}}`, tt.request, tt.fields)
			return ann.answered(1)
		})
	}
}

// Alone, each of them would need eight.
func TestACrowdSharesRoundTrips(t *testing.T) {
	t.Parallel()
	const people = 60
	d := startDistant(t, people, 20*time.Millisecond)
	d.requireTrips("opening all chats", 1, 2*people, func() bool {
		var peers []*peer
		for n := range people {
			peers = append(peers, d.connect(0, fmt.Sprint("far-", n+1)))
		}
		requests := []string{
			`"inbox","payload":{"total":true}`, `"join","payload":{ROOM}`,
			`"history","payload":{ROOM,"limit":30,"related":100}`, `"memberships","payload":{ROOM}`,
		}
		for _, request := range requests {
			for n, p := range peers {
				p.say(`{"id":1,"type":%s}`, strings.ReplaceAll(request, "ROOM", fmt.Sprintf(`"channel":"chat:far-%d"`, n+1)))
			}
		}
		ok := true
		for _, p := range peers {
			ok = p.answered(len(requests)) && ok
			p.Close()
		}
		return ok
	})
}

// Otherwise, each list would take as many turns at the connections as all shared round trips.
func TestListsOfMentionsShareRoundTrips(t *testing.T) {
	t.Parallel()
	const people = 30
	d, peers := startDistant(t, people, 20*time.Millisecond), make([]*peer, people)
	for n := range peers {
		peers[n] = d.connect(0, fmt.Sprint("far-", n+1))
	}
	d.requireTrips("all lists", 1, people/2, func() bool {
		for _, p := range peers {
			p.say(`{"type":"mentions","id":1,"payload":{}}`)
		}
		ok := true
		for _, p := range peers {
			ok = p.answered(1) && ok
		}
		return ok
	})
}

func TestReadersOfAPhotoShareItsRows(t *testing.T) {
	t.Parallel()
	const readers = 40
	d := startDistant(t, 0, 20*time.Millisecond)
	d.db.SQL(fmt.Sprintf(`INSERT INTO starling.memberships (channel, member, hidden_until)
			SELECT 'chat:1', 'm' || n, CASE WHEN n %% 2 = 1 THEN now() END FROM generate_series(0, %d) n;
		INSERT INTO starling.files (id, channel, name, size, type, in_bucket)
			VALUES ('far-photo', 'chat:1', 'a', 5, 'image/png', false);
		INSERT INTO starling.file_parts VALUES ('far-photo', 0, 'bytes');
		INSERT INTO starling.messages (mid, channel, at, boot, number, type, payload, rev)
			VALUES ('far-1', 'chat:1', now() - interval '2 days', 0, 0, 'chat', '%s', 0)`, readers, listing("far-photo")))
	peers, urls := make([]*peer, readers), make(map[int]string)
	for n := range peers {
		peers[n] = d.connect(0, fmt.Sprint("m", n))
		result[struct{}](t, peers[n].ask("join", `{"channel":"chat:1","presence":"none"}`))
	}
	d.requireTrips("all addresses", 2, 8, func() bool {
		for _, p := range peers {
			p.say(`{"type":"file","id":1,"payload":{"channel":"chat:1","id":"far-photo","mid":"far-1"}}`)
		}
		ok := true
		for n, p := range peers {
			switch f := p.reply(); {
			case f.Type == "error" && f.get(t, "code") == "unavailable":
				ok = false
			case n%2 == 1:
				require.Equal(t, "not_found", f.get(t, "code"), "the past is hidden from this member")
			default:
				urls[n] = result[fileReply](t, f).URL
			}
		}
		return ok
	})
	d.requireTrips("all downloads", 2, len(urls)*3/4, func() bool {
		var (
			downloads sync.WaitGroup
			complete  atomic.Int64
		)
		for _, url := range urls {
			downloads.Go(func() {
				if string(d.gws[0].transfer("GET", url, nil).Body) == "bytes" {
					complete.Add(1)
				}
			})
		}
		downloads.Wait()
		return complete.Load() == readers/2
	})
}

func TestAPageWaitsForNoAddressesIfAnswersAreUnordered(t *testing.T) {
	t.Parallel()
	const photos = 4
	d := startDistant(t, 0, 50*time.Millisecond)
	d.add("chat:1", "ann")
	ann := d.gws[0].dialRaw("answers=unordered", bearer(d.sign(jwt.MapClaims{"sub": "ann"})))
	ann.expect("welcome")
	result[any](t, ann.ask("join", `{"channel":"chat:1","presence":"none"}`))
	eventually(t, func() bool { // on a busy machine, the page can be slower than all of them
		for range photos {
			ann.say(`{"type":"file","id":1,"payload":{"channel":"chat:1","id":"far-photo"}}`)
		}
		ann.say(`{"type":"history","id":2,"payload":{"channel":"chat:1"}}`)
		var last frame
		for range photos + 1 {
			last = ann.reply()
		}
		return string(last.ID) == "1"
	}, "the page before the last address")
}
