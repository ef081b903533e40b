package log_test

import (
	"fmt"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/history/log"
)

// change edits or deletes a message at any gateway.
func (s *simulation) change() {
	a := s.alive()
	if len(a) == 0 {
		return
	}
	g, channel, isDeletion := a[s.r.IntN(len(a))], s.r.IntN(channels), s.chance(30)
	list := g.page(channel)
	if len(list) == 0 || !g.ready || !g.store.AllHaveHistory(name(channel)) || s.db != nil && !g.archiver.CanArchive() {
		return
	}
	old := list[s.r.IntN(len(list))]
	if s.chance(50) { // other gateways may not have it yet
		old = list[len(list)-1]
	}
	if old.IsDeleted() {
		return
	}
	versions := []message.Message{old}
	if twin := s.message(&old).twin; twin != nil { // other gateways may show that one
		other, found := g.store.Find(name(channel), twin.original().MID)
		if !found {
			return
		}
		other.Seq = uint64(twin.id)
		versions = append(versions, other)
	}
	var targets []*simMessage
	for _, version := range versions {
		m := s.newMessage(g, channel)
		m.target = s.message(&version)
		targets = append(targets, m.target)
		version.Seq, version.IsChange = uint64(m.id), true
		version.Change, version.Payload = message.Change{Kind: message.Delete}, nil
		if !isDeletion {
			version.Change = message.Change{Kind: message.Edit, Rev: old.Change.Rev + 1}
			version.Payload = []byte(strconv.Itoa(m.id))
		}
		offset, ok := g.append(m, &version, nil)
		if !ok {
			return
		}
		s.log("%d changes %s to %s, as %s", g.id, m.target, versionOf(&version), m)
		s.result.changes++
		g.publishTo(name(channel), func(c *simClient) { c.sendMessage(m, offset, g.positions[channel]) })
	}
	unarchived := g.store.Waiting(name(channel))
	g.store.WhenEverywhere(func(_ uint64, partial bool) {
		g.answer(unarchived, partial, func(partial bool) {
			for _, target := range targets {
				if isDeletion && !partial {
					target.deletedAt = s.now
				}
			}
		})
	})
}

// versionOf describes what changes have made of a message.
func versionOf(m *message.Message) string {
	return fmt.Sprintf("kind %d, revision %d, payload %q", m.Change.Kind, m.Change.Rev, m.Payload)
}

// checkVersions fails if gateways show different versions of a message.
func (s *simulation) checkVersions() {
	for channel := range channels {
		seen := make(map[*simMessage]string)
		for _, g := range s.alive() {
			for _, m := range g.page(channel) {
				x, version := s.message(&m), versionOf(&m)
				if before, found := seen[x]; found && before != version {
					s.fail("gateway %d shows %s with %s, another one with %s", g.id, x, version, before)
				}
				seen[x] = version
			}
		}
	}
}

// checkVersions compares the archive with what the gateways show.
func (d *database) checkVersions(t *testing.T) {
	t.Helper()
	g := d.s.alive()[0]
	for channel := range channels {
		for _, m := range g.page(channel) {
			x := d.s.message(&m)
			if row := d.rows[x.id]; row != nil {
				require.Equal(t, versionOf(&m), versionOf(row), "%s", x)
			}
		}
	}
	for id, row := range d.rows {
		if x := d.s.messages[id-1]; x.deletedAt > 0 && !d.admitsLostDeletion(x) {
			require.True(t, row.IsDeleted(), "%s was deleted at %s", x, x.deletedAt)
		}
	}
}

// admitsLostDeletion reports whether a failover has lost a deletion that no gateway had any more,
// and the archive or the clients have got a gap for that: see docs/failures.md.
func (d *database) admitsLostDeletion(m *simMessage) bool {
	at, isLost := d.undeleted[m.id]
	covers := func(g log.Gap) bool { return g.Since <= at && at <= g.Until }
	isEvicted := d.s.ledger.mayBeGone(m) && slices.ContainsFunc(d.gaps, covers)
	return isLost && (isEvicted || m.deletedAt <= d.s.ledger.lossAt)
}
