package gateway_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/chat/webhooks"
	"github.com/starling-realtime/starling/gateway/mesh/roster"
	"github.com/starling-realtime/starling/hub"
)

// notify makes gateways send notices about the channels "chat:*" to the endpoint.
func (e *endpoint) notify(c *gateway.Config, _ *gateway.Options) {
	configure(c, fmt.Sprintf(`webhooks=[{url: %q, secretRef: %s, allowPrivateNetworks: true, channels: ["chat:*"], `+
		"events: [messages_unread], unreadAfter: 5s}]", e.URL, secretWith(e.t, c, webhookSecret)))
}

// take returns the events so far, and forgets them.
func (e *endpoint) take() (events []webhooks.Event) {
	e.mu.Lock()
	defer e.mu.Unlock()
	events, e.events = e.events, nil
	return events
}

// awaitNoticed waits until the notices about all messages so far are delivered or given up.
func (r *roomsTest) awaitNoticed() {
	r.t.Helper()
	const done = `SELECT count(*) FROM starling.membership_progress
		WHERE notices >= (SELECT max(at) FROM starling.messages) AND NOT EXISTS (SELECT FROM starling.notices)`
	eventuallyStable(r.t, func() bool { return r.db.SQL(done)[0] == "1" }, "the pass")
}

// One pass over messages of the past, which an outage has delayed.
func TestNoticesNameWhoHasNotRead(t *testing.T) {
	t.Parallel()
	e := newEndpoint(t)
	var statuses []int
	e.respond = func() (status int) {
		if len(statuses) == 0 {
			return http.StatusOK
		}
		status, statuses = statuses[0], statuses[1:]
		return status
	}
	statuses = []int{
		http.StatusOK, http.StatusTooManyRequests, http.StatusOK, http.StatusRequestEntityTooLarge, http.StatusBadGateway,
	}
	r := startRooms(t, 1, e.notify)
	r.gws[0].Stop()
	r.db.SQL(`INSERT INTO starling.memberships
		SELECT c, m, now() - interval '1 day'
		FROM unnest('{chat:1,chat:2,chat:old,quiet:1}'::text[]) c, unnest('{ann,ben,cid}'::text[]) m
		UNION ALL SELECT 'chat:1', 'new', now()
		UNION ALL SELECT 'chat:big', 1000 + n || '', now() - interval '1 day' FROM generate_series(1, 1200) n;
		INSERT INTO starling.messages (mid, channel, at, boot, number, type, sender, payload, rev, about)
		SELECT mid, channel, now() - age::interval, 0, 1, 'chat', 'ben', payload::json, 0, about FROM (VALUES
			('earlier', 'chat:1', '64s', '1', NULL), ('newest', 'chat:1', '63s', '{"a": 2}', NULL),
			('deleted', 'chat:1', '62s', NULL, NULL), ('like', 'chat:1', '61s', '4', 'newest'),
			('read', 'chat:2', '60s', '5', NULL), ('muted', 'quiet:1', '60s', '6', NULL),
			('late', 'chat:old', '90min', '7', NULL), ('before', 'chat:2', '3h', '8', NULL),
			('big', 'chat:big', '60s', '9', NULL)) m (mid, channel, age, payload, about);
		INSERT INTO starling.reads SELECT member, channel, mid, at, boot, number FROM starling.messages
			JOIN (VALUES ('cid', 'earlier'), ('ann', 'read'), ('cid', 'read')) r (member, mid) USING (mid);
		INSERT INTO starling.membership_progress (notices) VALUES (now() - interval '2 hours')
			ON CONFLICT (one) DO UPDATE SET notices = excluded.notices`)
	r.start(1)
	r.db.SQL("DELETE FROM starling.messages WHERE channel = 'quiet:start'")
	r.awaitNoticed()

	events := e.take()
	slices.SortFunc(events, func(a, b webhooks.Event) int {
		return strings.Compare(a.Channel+a.Member, b.Channel+b.Member)
	})
	newest := webhooks.Message{Type: "chat", Payload: []byte(`{"a":2}`)}
	firsts := []*webhooks.Missed{
		{MID: "earlier", From: "ben", TS: events[0].TS - 1000, Message: webhooks.Message{Type: "chat", Payload: []byte("1")}},
		{MID: "newest", From: "ben", TS: events[0].TS, Message: newest},
	}
	for i, member := range []string{"ann", "cid"} {
		require.Equal(t, webhooks.Event{
			ID: events[i].ID, Type: "messages_unread", Channel: "chat:1", Member: member, MID: "newest", From: "ben",
			TS: events[0].TS, Message: &newest, Unread: 2 - i, First: firsts[i],
		}, events[i])
	}
	require.Len(t, events, 1202, "each once, whatever has failed in between")
	for i, event := range events[2:] {
		require.Equal(t, fmt.Sprint("big ", 1001+i, " 9"), fmt.Sprintf("%s %s %s", event.MID, event.Member, event.Message.Payload))
	}
	name := strings.TrimPrefix(e.URL, "http://")
	r.gws[0].metric(fmt.Sprintf(`starling_webhook_events_total{result="dropped",webhook=%q} 2`, name))
}

func TestNoNoticeIsMissed(t *testing.T) {
	t.Parallel()
	e := newEndpoint(t)
	r := startRooms(t, 1, e.notify)
	r.gws[0].Stop()
	r.db.SQL(`INSERT INTO starling.memberships SELECT c, m, now() - age::interval FROM (VALUES
			('chat:answered', 'buyer', '1h'), ('chat:answered', 'seller', '1h'),
			('chat:clock', 'ahead', '59.9s'), ('chat:clock', 'later', '50s')) s (c, m, age);
		INSERT INTO starling.messages (mid, channel, at, boot, number, type, sender, payload, rev)
		SELECT mid, channel, now() - age::interval, 0, 1, 'chat', sender, '1', 0 FROM (VALUES
			('question', 'chat:answered', '61s', 'buyer'), ('automatic', 'chat:answered', '60s', 'seller'),
			('first', 'chat:clock', '60s', 'buyer')) m (mid, channel, age, sender);
		INSERT INTO starling.membership_progress (notices) VALUES (now() - interval '2 minutes')
			ON CONFLICT (one) DO UPDATE SET notices = excluded.notices`)
	r.start(1)
	r.awaitNoticed()

	var got []string
	for _, event := range e.take() {
		got = append(got, fmt.Sprint(event.Member, " ", event.MID, " ", event.Unread))
	}
	require.ElementsMatch(t, []string{"buyer automatic 1", "seller question 1", "ahead first 1"}, got)
}

func TestNoticesGoToAGatewayThatReachesTheWebhook(t *testing.T) {
	t.Parallel()
	var endpoints []*endpoint
	r := startRooms(t, 2, func(c *gateway.Config, o *gateway.Options) {
		endpoints = append(endpoints, newEndpoint(t))
		endpoints[len(endpoints)-1].notify(c, o)
	})
	archiver := 0
	if r.gws[1].Status().Boot < r.gws[0].Status().Boot {
		archiver = 1
	}
	endpoints[archiver].Close()
	for i, g := range r.gws {
		g.awaitDependency("webhooks/"+endpoints[i].Listener.Addr().String(), i == archiver)
	}
	r.add("chat:1", "ann")
	r.write("chat:1", "", `"hello"`)
	eventually(t, func() bool { return len(endpoints[1-archiver].take()) > 0 }, "the notice")
}

func TestNoticesFollowTheMembership(t *testing.T) {
	t.Parallel()
	e := newEndpoint(t)
	r := startRooms(t, 1, e.notify, func(c *gateway.Config, _ *gateway.Options) { configure(c, roleRules) })
	r.gws[0].Stop()
	r.db.SQL(`INSERT INTO starling.messages (mid, channel, at, boot, number, type, sender, payload, rev)
		SELECT 'm' || n, 'chat:1', now() - (64 - n) * interval '1 s', 0, n, 'chat', 'ben', '1', 0
		FROM generate_series(1, 3) n;
		SELECT starling.set_member('chat:1', 'ann', data => '{"title": "Launch"}'),
			starling.set_member('chat:1', 'muted', muted => true), starling.set_member('chat:1', 'muted later', muted => true),
			starling.set_member('chat:1', 'banned', role => 'banned'),
			starling.set_member('chat:1', 'silenced', role => 'silenced'),
			starling.set_member('chat:1', 'caught up', caught_up => true), starling.add_member('chat:1', 'partly');
		UPDATE starling.memberships SET since = now() - interval '1 day';
		UPDATE starling.memberships SET caught_up = (SELECT at FROM starling.messages WHERE mid = 'm1')
		WHERE member = 'partly';
		INSERT INTO starling.notices VALUES ('chat:1', 'muted later', 'epoch', now());
		INSERT INTO starling.membership_progress (notices) VALUES (now() - interval '2 minutes')
			ON CONFLICT (one) DO UPDATE SET notices = excluded.notices`)
	r.start(1)
	r.db.SQL("DELETE FROM starling.messages WHERE channel = 'quiet:start'")
	r.awaitNoticed()

	var got []string
	for _, event := range e.take() {
		data := string(event.Data)
		got = append(got, fmt.Sprintf("%s: %d from %s%s", event.Member, event.Unread, event.First.MID, data))
	}
	require.ElementsMatch(t, []string{`ann: 3 from m1{"title":"Launch"}`, "silenced: 3 from m1", "partly: 2 from m2"}, got)
}

// A mailer is an endpoint that sends an e-mail for each notice, in order.
type mailer struct {
	mu   sync.Mutex
	sent []string
	// sizes has the number of notices in each request.
	sizes []int
}

func (m *mailer) members() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.sent)
}

func (m *mailer) distinct() int {
	return len(slices.Compact(slices.Sorted(slices.Values(m.members()))))
}

// startMailer starts a gateway whose database has an unread message in each room of some
// memberships. Its sender follows an @ in the room's name. send returns the status for an e-mail.
// If names is set, the endpoint goes on after a failure, and names the notices that have failed.
func startMailer(t *testing.T, memberships string, names bool, send func(member string) int) (*roomsTest, *mailer) {
	t.Helper()
	m := new(mailer)
	e := &endpoint{t: t, Server: httptest.NewServer(m.handler(names, send))}
	t.Cleanup(e.Close)
	r := startRooms(t, 1, e.notify)
	r.restartWithUnread(memberships)
	return r, m
}

// mailer is like [startMailer] for a fake clock.
func (start roomsStarter) mailer(
	t *testing.T, memberships string, names bool, send func(member string) int,
) (*roomsTest, *mailer) {
	t.Helper()
	m := new(mailer)
	e := &endpoint{t: t, Server: httptest.NewTestServer(t, m.handler(names, send))}
	e.Client() // sets the URL
	r := start(e, e.notify)
	r.restartWithUnread(memberships)
	return r, m
}

func (m *mailer) handler(names bool, send func(member string) int) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var request struct{ Events []webhooks.Event }
		_ = json.NewDecoder(r.Body).Decode(&request)
		m.mu.Lock()
		m.sizes = append(m.sizes, len(request.Events))
		m.mu.Unlock()
		status, failed := http.StatusOK, []string{}
		for _, event := range request.Events {
			result := send(event.Member)
			if result == http.StatusOK {
				m.mu.Lock()
				m.sent = append(m.sent, event.Member)
				m.mu.Unlock()
				continue
			}
			status = result
			if !names {
				break
			}
			failed = append(failed, event.ID)
		}
		w.WriteHeader(status)
		_ = json.NewEncoder(w).Encode(map[string][]string{"failed": failed})
	}
}

// restartWithUnread restarts the gateway with an unread message in each room of some memberships.
func (r *roomsTest) restartWithUnread(memberships string) {
	r.t.Helper()
	r.gws[0].Stop()
	r.db.SQL(fmt.Sprintf(`INSERT INTO starling.memberships SELECT *, %[1]s - interval '1 day' FROM (%[2]s) m;
		INSERT INTO starling.messages (mid, channel, at, boot, number, type, payload, rev, sender)
		SELECT 'm' || channel AS mid, channel, %[1]s - interval '1 min', 0, 1, 'chat', '1', 0, substring(channel, '@(.*)')
		FROM starling.memberships GROUP BY channel;
		INSERT INTO starling.membership_progress (notices) VALUES (%[1]s - interval '2 min')
			ON CONFLICT (one) DO UPDATE SET notices = excluded.notices`, gatewayNow(), memberships))
	r.start(1)
}

func TestAFailingRecipientHoldsUpNobody(t *testing.T) {
	t.Parallel()
	// Eve is in the middle of each room.
	const rooms = `SELECT 'chat:' || n, coalesce(name || n, 'eve')
		FROM generate_series(1, 40) n, unnest('{ann,NULL,zoe}'::text[]) name`
	for _, names := range []bool{true, false} {
		t.Run(fmt.Sprint("names=", names), func(t *testing.T) {
			t.Parallel()
			withFakeRooms(t, func(t *testing.T, start roomsStarter) {
				_, m := start.mailer(t, rooms, names, func(member string) int {
					if member == "eve" {
						return http.StatusInternalServerError
					}
					return http.StatusOK
				})
				eventually(t, func() bool { return m.distinct() == 80 }, "the others")
				if names {
					require.Len(t, m.members(), 80, "nobody gets an e-mail twice")
				}
			})
		})
	}
}

// With a growing pause after each guest, the last room would wait for over half an hour.
func TestManyFailingRecipientsHoldUpNobody(t *testing.T) {
	t.Parallel()
	const rooms = `SELECT 'chat:' || n, 'guest' || n FROM generate_series(1, 80) n UNION ALL SELECT 'chat:z', 'zoe'`
	for _, names := range []bool{true, false} {
		t.Run(fmt.Sprint("names=", names), func(t *testing.T) {
			t.Parallel()
			withFakeRooms(t, func(t *testing.T, start roomsStarter) {
				_, m := start.mailer(t, rooms, names, func(member string) int {
					if member != "zoe" {
						return http.StatusInternalServerError
					}
					return http.StatusOK
				})
				eventually(t, func() bool { return m.distinct() == 1 }, "the last room")
			})
		})
	}
}

func TestFailuresWithoutNamesRepeatANoticeOnlyOnce(t *testing.T) {
	t.Parallel()
	withFakeRooms(t, func(t *testing.T, start roomsStarter) {
		const rooms = `SELECT 'chat:' || n, name || n FROM generate_series(1, 12) n, unnest('{a,b,c,guest,x,y}'::text[]) name`
		_, m := start.mailer(t, rooms, false, func(member string) int {
			if strings.HasPrefix(member, "guest") {
				return http.StatusInternalServerError
			}
			return http.StatusOK
		})
		eventually(t, func() bool { return m.distinct() == 60 }, "the others")
		sent := make(map[string]int)
		for _, member := range m.members() {
			sent[member]++
			require.LessOrEqual(t, sent[member], 2, member)
		}
	})
}

// Eve's e-mails would take over three minutes before it is the turn of Zoe's room.
func TestARecipientWhoseEmailsSucceedSlowlyHoldsUpNobody(t *testing.T) {
	t.Parallel()
	withFakeRooms(t, func(t *testing.T, start roomsStarter) {
		const rooms = `SELECT 'chat:' || n, 'eve' FROM generate_series(1, 100) n UNION ALL SELECT 'chat:z', 'zoe'`
		_, m := start.mailer(t, rooms, true, func(member string) int {
			if member == "eve" {
				time.Sleep(2 * time.Second)
			}
			return http.StatusOK
		})
		eventually(t, func() bool { return slices.Contains(m.members(), "zoe") }, "the last room")
		require.Less(t, len(m.members()), 20)
	})
}

// With one timeout after another, Zoe would wait for minutes.
func TestRecipientsWhoseEmailsHangHoldUpNobody(t *testing.T) {
	t.Parallel()
	for name, rooms := range map[string]string{
		"in other rooms": `SELECT 'chat:' || n, 'guest' || n FROM generate_series(1, 14) n UNION ALL SELECT 'chat:z', 'zoe'`,
		"in her room":    `SELECT 'chat:z', 'guest' || n FROM generate_series(1, 14) n UNION ALL SELECT 'chat:z', 'zoe'`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withFakeRooms(t, func(t *testing.T, start roomsStarter) {
				_, m := start.mailer(t, rooms, true, func(member string) int {
					if member != "zoe" {
						<-t.Context().Done()
					}
					return http.StatusOK
				})
				eventually(t, func() bool { return slices.Contains(m.members(), "zoe") }, "Zoe's e-mail")
			})
		})
	}
}

func TestARoomWhoseNoticesFailOrHangHoldsUpNoOther(t *testing.T) {
	t.Parallel()
	const rooms = `SELECT 'chat:' || name, name || n FROM generate_series(1, 300) n, unnest('{bad,good}'::text[]) name`
	for _, hangs := range []bool{true, false} {
		t.Run(fmt.Sprint("hangs=", hangs), func(t *testing.T) {
			t.Parallel()
			withFakeRooms(t, func(t *testing.T, start roomsStarter) {
				_, m := start.mailer(t, rooms, false, func(member string) int {
					if strings.HasPrefix(member, "good") {
						return http.StatusOK
					}
					if hangs {
						<-t.Context().Done()
					}
					return http.StatusInternalServerError
				})
				eventually(t, func() bool { return m.distinct() == 300 }, "the other room")
			})
		})
	}
}

// The first request takes long enough to be overtaken. Another one as large would time out.
func TestASlowEndpointWithOneWorkerSendsNoEmailTwice(t *testing.T) {
	t.Parallel()
	withFakeRooms(t, func(t *testing.T, start roomsStarter) {
		worker := make(chan struct{}, 1)
		r, m := start.mailer(t, `SELECT 'chat:' || n, n::text FROM generate_series(1, 20) n`, true, func(string) int {
			worker <- struct{}{}
			defer func() { <-worker }()
			time.Sleep(600 * time.Millisecond)
			return http.StatusOK
		})
		r.awaitNoticed()
		require.Equal(t, 20, m.distinct())
		require.Len(t, m.members(), 20)
	})
}

// Repetitions go one at a time. Eve's would take minutes before it is the turn of Zoe's room.
func TestASlowRecipientDoesNotHoldUpRepetitions(t *testing.T) {
	t.Parallel()
	withFakeRooms(t, func(t *testing.T, start roomsStarter) {
		const rooms = `SELECT 'chat:' || n, 'eve' FROM generate_series(1, 100) n UNION ALL SELECT 'chat:z', 'zoe'`
		var isSlow atomic.Bool
		_, m := start.mailer(t, rooms, true, func(member string) int {
			if member == "zoe" && isSlow.Swap(true) {
				return http.StatusOK
			}
			if isSlow.Load() && member == "eve" {
				time.Sleep(time.Second)
			}
			return http.StatusInternalServerError
		})
		eventually(t, func() bool { return m.distinct() == 1 }, "the repetition")
	})
}

func TestARefusedNoticeIsGivenUpAlone(t *testing.T) {
	t.Parallel()
	withFakeRooms(t, func(t *testing.T, start roomsStarter) {
		r, m := start.mailer(t, `SELECT 'chat:1', unnest('{ann,eve,zoe}'::text[])`, false, func(member string) int {
			if member == "eve" {
				return http.StatusUnprocessableEntity
			}
			return http.StatusOK
		})
		eventuallyStable(t, func() bool {
			_, page := r.gws[0].get("/metrics")
			return regexp.MustCompile(`starling_webhook_events_total{result="dropped".*} 1\n`).MatchString(page)
		}, "a notice is given up")
		require.Equal(t, []string{"ann", "ann", "zoe"}, m.members(), "only the first request is repeated")
	})
}

func TestABroadcastToManyRoomsHoldsUpNoOtherNotice(t *testing.T) {
	t.Parallel()
	const rooms = `SELECT 'chat:' || n || '@boss', n::text FROM generate_series(1, 200) n UNION ALL SELECT 'chat:z', 'zoe'`
	_, m := startMailer(t, rooms, true, func(string) int { return http.StatusOK })
	eventually(t, func() bool { return m.distinct() == 201 }, "the e-mails")
	require.Contains(t, m.members()[:8], "zoe")
}

func TestALargeRoomGetsWhatASmallOneLeavesOfARequest(t *testing.T) {
	t.Parallel()
	const rooms = `SELECT 'chat:all', n::text FROM generate_series(1, 7) n UNION ALL SELECT 'chat:direct', 'zoe'`
	_, m := startMailer(t, rooms, true, func(string) int { return http.StatusOK })
	eventually(t, func() bool { return m.distinct() == 8 }, "the e-mails")
	m.mu.Lock()
	defer m.mu.Unlock()
	require.Equal(t, []int{8}, m.sizes)
}

// A large room takes turns with the others, and a restart in its middle repeats nothing.
func TestNoticesOfALargeRoomSurviveARestart(t *testing.T) {
	t.Parallel()
	const rooms = `SELECT 'chat:all', n::text FROM generate_series(1, 450) n UNION ALL SELECT 'chat:direct', 'zoe'`
	r, m := startMailer(t, rooms, false, func(string) int {
		time.Sleep(2 * time.Millisecond)
		return http.StatusOK
	})
	eventually(t, func() bool { return len(m.members()) > 20 }, "the first e-mails")
	r.gws[0].Stop()
	require.Contains(t, m.members()[:20], "zoe")
	r.start(1)
	eventually(t, func() bool { return r.db.SQL("SELECT count(*) FROM starling.notices")[0] == "0" }, "the rest")
	require.Len(t, m.members(), 451)
	require.Equal(t, 451, m.distinct())
}

// Ann's notice was leased before a long outage of the database. Its sender may have got 2xx, and
// needs a moment to save that.
func TestATakeoverLeavesTimeToSaveDeliveredNotices(t *testing.T) {
	t.Parallel()
	r, m := startMailer(t, `VALUES ('chat:1', 'ann'), ('chat:1', 'ben')`, false, func(string) int { return http.StatusOK })
	eventually(t, func() bool { return len(m.members()) == 2 }, "the first e-mails")
	r.gws[0].Stop()
	r.db.SQL(`INSERT INTO starling.notices (channel, member, after, until, due)
		VALUES ('chat:1', 'ann', 'epoch', now(), now()), ('chat:1', 'ben', 'epoch', now(), DEFAULT)`)
	takeover := time.Now()
	r.start(1)
	eventually(t, func() bool { return len(m.members()) == 4 }, "both notices")
	require.Greater(t, time.Since(takeover), 3*time.Second)
}

// notifyAgain adds a member to the room of startMailer, and repeats the pass.
func (r *roomsTest) notifyAgain(member string) {
	r.t.Helper()
	r.db.SQL(fmt.Sprintf(`INSERT INTO starling.memberships VALUES ('chat:1', '%s', now() - interval '1 day');
		DELETE FROM starling.memberships WHERE member = 'first';
		UPDATE starling.membership_progress SET notices = now() - interval '30 min'`, member))
}

// The other instance hears of no 2xx, and a long pass can keep the sender from saving it.
func TestOverlappingInstancesLeaseNoticesForLonger(t *testing.T) {
	t.Parallel()
	r, m := startMailer(t, `VALUES ('chat:1', 'first')`, false, func(string) int { return http.StatusOK })
	r.awaitNoticed()
	r.db.SQL(`CREATE TABLE leases (length interval);
		CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql
			AS 'BEGIN INSERT INTO leases VALUES (new.due - now()); RETURN new; END';
		CREATE TRIGGER note AFTER UPDATE ON starling.notices FOR EACH ROW EXECUTE FUNCTION note()`)
	r.start(1)
	eventually(t, func() bool {
		sent := len(m.members())
		r.notifyAgain(fmt.Sprint("member ", sent))
		eventually(t, func() bool { return len(m.members()) > sent }, "a notice")
		return len(r.db.SQL("SELECT 1 FROM leases WHERE length > '30 s'")) > 0
	}, "a long lease")
}

// Notices begin when they are enabled, also for the second time. A repeated pass has the same IDs.
func TestNoticesReportNothingOlder(t *testing.T) {
	t.Parallel()
	withFakeRooms(t, func(t *testing.T, start roomsStarter) {
		e := newEndpointInMemory(t)
		r := start(e)
		r.add("chat:1", "ann")
		r.add("chat:2", "ann", "cid")
		r.post("chat:1", "ben", "old")
		r.gws[0].Stop()
		const rewind = `INSERT INTO starling.membership_progress (notices) VALUES (%s)
		ON CONFLICT (one) DO UPDATE SET notices = excluded.notices`
		r.db.SQL(fmt.Sprintf(rewind, gatewayNow()+" - interval '1 min'"))
		r.start(1)
		eventually(t, func() bool { return r.db.SQL("SELECT count(notices) FROM starling.membership_progress")[0] == "0" },
			"the earlier progress is forgotten")
		r.gws[0].Stop()

		without := r.edit
		r.edit = func(c *gateway.Config, o *gateway.Options) { without(c, o); e.notify(c, o) }
		r.start(1)
		r.post("chat:2", "ben", "new")
		r.awaitNoticed()
		r.gws[0].Stop()
		e.expect("messages_unread chat:2 ann", "messages_unread chat:2 cid")
		first := e.take()
		require.NotEqual(t, first[0].ID, first[1].ID)

		r.db.SQL(fmt.Sprintf(rewind, "(SELECT at - interval '1 ms' FROM starling.messages WHERE channel = 'chat:2')"))
		r.start(1)
		r.awaitNoticed()
		require.Equal(t, first, e.take())
	})
}

func TestNoticesDoNotWaitForOtherEvents(t *testing.T) {
	t.Parallel()
	var refused, noticed atomic.Bool
	endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); strings.Contains(string(body), "channel_occupied") {
			refused.Store(true)
			w.WriteHeader(http.StatusInternalServerError)
		} else if strings.Contains(string(body), "messages_unread") {
			noticed.Store(true)
		}
	}))
	t.Cleanup(endpoint.Close)
	r := startRooms(t, 1, func(c *gateway.Config, _ *gateway.Options) {
		configure(c, fmt.Sprintf("webhooks=[{url: %q, secretRef: %s, allowPrivateNetworks: true, "+
			"events: [channel_occupied, messages_unread], unreadAfter: 5s}]", endpoint.URL, secretWith(t, c, webhookSecret)))
	})
	r.add("chat:1", "ann")
	r.connect(0, "ann").ask("join", `{"channel":"chat:1"}`)
	eventually(t, refused.Load, "the queue is stuck")
	r.post("chat:1", "ben", "hi")
	eventually(t, noticed.Load, "the notice")
}

// A burst causes at most two notices for each member, also if all gateways restart, and none for a
// member who has read it. Presence does not count.
func TestNoticesOfABurst(t *testing.T) {
	t.Parallel()
	e := newEndpoint(t)
	r := startRooms(t, 2, e.notify)
	r.add("chat:1", "ann", "ben", "cid")
	r.add("chat:2", "ann")
	for round := range 2 {
		r.connect(1, "ann").ask("join", `{"channel":"chat:1"}`)
		begin, last := time.Now(), ""
		for range 50 {
			last = r.post("chat:1", "ben", "hi")
		}
		result[any](t, r.connect(1, "cid").ask("read", `{"channel":"chat:1","mid":%q}`, last))
		r.gws[0].retried("DELETE", "/v1/channels/chat:2/messages/"+r.post("chat:2", "ben", "gone"), "").ok(new(any))
		if time.Since(begin) > 5*time.Second {
			t.Skip("the machine is too slow for a burst")
		}
		if round == 1 {
			for _, g := range r.gws {
				g.Stop()
			}
			r.start(2)
		}
		r.awaitNoticed()
		events := slices.CompactFunc(e.take(), func(a, b webhooks.Event) bool { return a.ID == b.ID })
		require.Contains(t, []int{1, 2}, len(events), "%v", events)
		require.Equal(t, last, events[len(events)-1].MID)
		for _, event := range events {
			require.Equal(t, "ann", event.Member)
		}
	}
}

// Notices show an open message as pages do. The inbox has its opening, unless it must have ended.
func TestOpenMessagesInNoticesAndPreviews(t *testing.T) {
	t.Parallel()
	e := newEndpoint(t)
	r := startRooms(t, 1, e.notify)
	r.add("chat:1", "ann")
	r.add("quiet:1", "ann")
	mid := r.gws[0].open("chat:1", "")
	require.Equal(t, "open 1", r.gws[0].append("chat:1", mid, `{"at":0,"items":["so far"]}`))
	r.awaitNoticed()
	events := e.take()
	require.NotEmpty(t, events)
	require.JSONEq(t, `{"state":"open","items":["so far"]}`, string(events[0].Message.Payload))

	r.db.SQL(`INSERT INTO starling.messages (mid, channel, at, boot, number, type, payload, rev, extra)
		SELECT 'forgotten', 'quiet:1', now() - interval '2 hours', 0, 1, type, payload, 0, extra
		FROM starling.messages WHERE channel = 'chat:1'`)
	entries := r.connect(0, "ann").inbox(`{}`).Channels
	require.JSONEq(t, `{"state":"open","items":[]}`, string(entries[0].Last.Payload))
	require.JSONEq(t, `{"state":"lost","items":[]}`, string(entries[1].Last.Payload))
}

// A gateway that stops waits for the e-mail. It must still tell the others, or they take it for
// crashed.
func TestARolloutCausesNoGapWhileAnEmailHangs(t *testing.T) {
	t.Parallel()
	var hangs atomic.Bool
	e := &endpoint{t: t, Server: httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); strings.Contains(string(body), "messages_unread") {
			hangs.Store(true)
			<-t.Context().Done()
		}
	}))}
	t.Cleanup(e.Close)
	r := startRooms(t, 2, e.notify, func(c *gateway.Config, o *gateway.Options) {
		configure(c, "drain={deregister: 0s, window: 100ms}", `auth.rules=[{channels: [live], allow: [join, presence]}]`)
		o.Boot = map[string]hub.Boot{"gw-0": 1, "gw-1": 2}[c.NodeName] // the lower one sends the notices
	})
	leaving, staying, reader := r.gws[0], r.gws[1], r.connect(1, "ann")
	reader.join("live")
	r.add("chat:1", "bob")
	leaving.store("chat:1", 1)
	eventually(t, hangs.Load, "the notice")
	require.NoError(t, leaving.Drain(t.Context(), "shutdown"))
	require.NoError(t, leaving.Close(t.Context()))
	for _, p := range staying.Status().Peers {
		require.Equal(t, string(roster.Leaving), p.State)
	}
	reader.settle()
}
