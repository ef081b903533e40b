package compat

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/internal/postgrestest"
)

// TestGateways runs today's gateways together with those of the latest release.
func TestGateways(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	before, now := build(t, latest.source(t), "starling"), build(t, root, "starling")
	t.Run("upgrade and rollback", func(t *testing.T) { testUpgrade(t, before, now) })
	t.Run("rooms and open messages", func(t *testing.T) { testRooms(t, before, now) })
	t.Run("mentions, files and search", func(t *testing.T) { testFiles(t, before, now) })
	t.Run("imports, blocks and reports", func(t *testing.T) { testModeration(t, before, now) })
	t.Run("notices that wait", func(t *testing.T) { testNotices(t, before, now) })
	t.Run("full memory", func(t *testing.T) { testFullMemory(t, before, now) })
}

// TestOffsetsOfVersion1 stops a cluster of the last release that has issued them, and returns with
// them to one of today. Offsets expire after a day, so no fixture can replace this build. For every
// change, TestSavedOffsetsOfVersion1 in gateway/store/history/log covers them.
func TestOffsetsOfVersion1(t *testing.T) {
	needsAll(t)
	t.Parallel()
	before, now := build(t, firstWithStorage.source(t), "starling"), build(t, root, "starling")
	u := &upgrade{cluster: newCluster(t, postgrestest.Start(t)), skipsTurns: true}
	u.start(t, "old-1", before)
	u.start(t, "old-2", before)
	u.use(t)
	u.restart(t, "new", now)
	require.NotEmpty(t, u.saved)
	for _, s := range u.saved {
		offset, err := base64.RawURLEncoding.DecodeString(s.offset)
		require.NoError(t, err)
		require.EqualValues(t, 1, offset[0])
	}
	u.use(t)
}

// testUpgrade replaces all gateways, one at a time, and then goes back. Each release is in turn
// the one that has run longest, which decides who writes to the database.
func testUpgrade(t *testing.T, before, now string) {
	t.Parallel()
	u := &upgrade{cluster: newCluster(t, postgrestest.Start(t))}
	u.start(t, "old-1", before)
	u.start(t, "old-2", before)
	u.use(t)
	u.start(t, "new-1", now)
	u.stop(t, "old-1")
	u.use(t)
	u.start(t, "new-2", now)
	u.stop(t, "old-2")
	u.use(t)

	u.start(t, "old-3", before)
	u.stop(t, "new-1")
	u.use(t)
	u.start(t, "old-4", before)
	u.stop(t, "new-2")
	u.use(t)

	// Each release starts from the tables that the other one has left.
	u.restart(t, "cold-new", now)
	u.use(t)
	u.restart(t, "cold-old", before)
	u.use(t)
}

// An upgrade is a cluster with everything that it must have.
type upgrade struct {
	*cluster
	rooms []*room
	saved []saved
	// skipsTurns is set for a release without open messages.
	skipsTurns bool
}

// A room is a channel as everybody must see it.
type room struct {
	view
	read string // the last message that bob has read
}

// saved is the view of a client that has left.
type saved struct {
	view
	of *room
}

// restart stops both gateways and starts new ones. Only kept channels remain.
func (u *upgrade) restart(t *testing.T, name, program string) {
	t.Helper()
	u.stop(t, u.gateways[0].Name, u.gateways[1].Name)
	u.start(t, name+"-1", program)
	u.start(t, name+"-2", program)
	isGone := func(r *room) bool { return !strings.HasPrefix(r.channel, "kept:") }
	u.rooms = slices.DeleteFunc(u.rooms, isGone)
	u.saved = slices.DeleteFunc(u.saved, func(s saved) bool { return isGone(s.of) })
}

// use does everything in both directions between the two gateways, in new channels. Then it checks
// all channels so far on both, and returns there with all offsets so far.
func (u *upgrade) use(t *testing.T) {
	t.Helper()
	t.Logf("gateways: %s and %s", u.gateways[0].Name, u.gateways[1].Name)
	for _, kind := range []string{"memory", "kept"} {
		for i, g := range u.gateways {
			r := &room{channel: fmt.Sprint(kind, ":", len(u.rooms), ":", g.Name)}
			u.rooms = append(u.rooms, r)
			u.chat(t, r, g, u.gateways[1-i])
			if !u.skipsTurns {
				shareKey(t, r.channel+":ai", g, u.gateways[1-i])
			}
		}
	}
	for _, g := range u.gateways {
		for _, r := range u.rooms {
			eventually(t, func() error { return u.compare(t, r, g) })
		}
		for _, s := range u.saved {
			eventually(t, func() error {
				if !g.resume(t, s.view, s.of.view) {
					return fmt.Errorf("%s does not recover %s after %s", g.Name, s.channel, s.offset)
				}
				return nil
			})
		}
	}
}

// chat publishes at one gateway, and changes the messages at the other one. Members at both must
// see every step.
func (u *upgrade) chat(t *testing.T, r *room, here, there *gateway) {
	t.Helper()
	ann, bob := here.connect(t, "ann"), there.connect(t, "bob")
	defer ann.close()
	defer bob.close()
	ann.join(t, r.view)
	bob.join(t, r.view)
	step := func() {
		t.Helper()
		ann.await(t, r.view)
		bob.await(t, r.view)
		time.Sleep(2 * time.Millisecond) // messages of the same millisecond can be stored in any order
	}
	save := func(v view) { u.saved = append(u.saved, saved{view: v.clone(), of: r}) }
	save(ann.view) // the offset of a reply
	for _, m := range []*member{ann, ann, ann, bob, ann} {
		r.messages = append(r.messages, m.publish(t, fmt.Sprint("text ", len(r.messages))))
		step()
		if len(r.messages) == 4 {
			save(ann.view) // that of an event
		}
	}
	save(here.pages(t, r.channel))

	// The gateways take turns, so each one edits an edit of the other one.
	annThere := there.connect(t, "ann")
	defer annThere.close()
	edited, deleted := r.messages[0].MID, r.messages[1].MID
	for i, m := range []*member{annThere, ann, annThere} {
		text := fmt.Sprint("edit ", i)
		rev := m.request(t, "edit", object{"channel": r.channel, "mid": edited, "payload": text}).Rev
		require.Greater(t, rev, r.messages[0].Rev)
		r.edit(edited, rev, text)
		step()
	}
	save(ann.view) // that of an edit
	annThere.request(t, "delete", object{"channel": r.channel, "mid": deleted})
	r.delete(deleted)
	step()

	r.read = r.messages[1].MID
	bob.request(t, "read", object{"channel": r.channel, "mid": r.read})

	mid := u.db.SQL(fmt.Sprintf(`SELECT starling.publish('%s', 'message', '"from the outbox"', 'shop')`, r.channel))[0]
	r.messages = append(r.messages, message{MID: mid, From: "shop", Payload: "from the outbox"})
	step()

	eve := here.connect(t, fmt.Sprint("eve-", len(u.saved), "-", len(u.rooms)))
	defer eve.close()
	eve.join(t, view{channel: r.channel})
	erased := eve.publish(t, "erase me")
	r.messages = append(r.messages, erased)
	step()
	save(ann.view)
	there.api(t, http.MethodDelete, "/members/"+eve.name+"/messages", nil, nil)
	r.delete(erased.MID)
	step()
}

// compare returns an error if a gateway or the database have something else than the room.
func (u *upgrade) compare(t *testing.T, r *room, g *gateway) error {
	t.Helper()
	what := r.channel + " at " + g.Name
	if err := differ(what, r.messages, g.pages(t, r.channel).messages); err != nil {
		return err
	}
	var got struct {
		Unread map[string]int
		Read   map[string]string
	}
	g.api(t, http.MethodPost, "/members/bob/unread", object{"channels": []string{r.channel}}, &got)
	unread := 0
	for _, m := range r.messages[slices.IndexFunc(r.messages, func(m message) bool { return m.MID == r.read })+1:] {
		if m.From != "bob" {
			unread++
		}
	}
	if err := differ("unread in "+what, []any{unread, r.read}, []any{got.Unread[r.channel], got.Read[r.channel]}); err != nil {
		return err
	}
	if !strings.HasPrefix(r.channel, "kept:") {
		return nil
	}

	want := []string{"read " + r.read}
	for _, m := range r.messages {
		want = append(want, fmt.Sprintf("%s %s %d %q", m.MID, m.From, m.Rev, m.Payload))
	}
	of := func(sql string) []string { return u.db.SQL(fmt.Sprintf(sql, r.channel)) }
	return differ("rows of "+r.channel, want, slices.Concat(
		of(`SELECT 'read ' || mid FROM starling.reads WHERE channel = '%s' AND member = 'bob'`),
		of(`SELECT concat_ws(' ', mid, sender, rev, payload) FROM starling.messages
			WHERE channel = '%s' AND (payload IS NOT NULL OR sender LIKE 'eve%%') ORDER BY at, boot, number`),
		of(`SELECT 'still in the outbox: ' || mid FROM starling.outbox WHERE channel = '%s'`)))
}

// testFullMemory carries offsets between the releases while both evict messages. Nobody may miss a
// message without a gap.
func testFullMemory(t *testing.T, before, now string) {
	t.Parallel()
	c := newCluster(t, nil, "--set=capacity.historyBytes=1048576")
	c.start(t, "old", before)
	c.start(t, "new", now)
	filled := 0
	fill := func(channels int) {
		for i := range channels / 20 {
			var batch []object
			for range 20 {
				filled++
				batch = append(batch, object{"channel": fmt.Sprint("full:", filled), "type": "message", "payload": strings.Repeat("x", 2000)})
			}
			c.gateways[i%2].api(t, http.MethodPost, "/publish", object{"messages": batch}, nil)
		}
	}
	fill(700)
	for _, g := range c.gateways {
		eventually(t, func() error { return differ("evicted at "+g.Name, []message{}, g.pages(t, "full:1").messages) })
	}

	// carry lets a member leave at one gateway and return at both, after more channels were filled.
	carry := func(from *gateway, channels int) (err error) {
		filled++
		all := view{channel: fmt.Sprint("room:", filled)}
		ann := from.connect(t, "ann")
		ann.join(t, all)
		var views []view
		for _, text := range []string{"a", "b"} {
			views = append(views, ann.clone())
			all.messages = append(all.messages, ann.publish(t, text))
			ann.await(t, all)
		}
		ann.close()
		fill(channels)
		for _, v := range views {
			for _, to := range c.gateways {
				if !to.resume(t, v, all) {
					err = fmt.Errorf("%s does not recover after an offset of %s", to.Name, from.Name)
				}
			}
		}
		return err
	}
	for _, g := range c.gateways {
		eventually(t, func() error { return carry(g, 0) }) // the member's own messages can evict others
		_ = carry(g, 40)
		require.Error(t, carry(g, 700), "what the member has missed is evicted")
	}
}
