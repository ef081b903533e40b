package chaos

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// excuses are the only cases in which a promise need not hold after one failure, each with the
// sentence of the docs that tells users so.
var excuses = []struct {
	applies        any
	page, sentence string
}{
	{(*model).unconfirmed, "failures.md", "If the gateway that accepted it then crashes, it is missing from the history"},
	{(*model).failedOver, "failures.md", "still in their memory. The rest is lost"},
	{(*model).mayLose, "failures.md", "the table `starling.gaps` says when they were sent"},
	{(*model).forgotten, "failures.md", "The history is gone, unless you keep it in a database"},
	{(*model).onItsWay, "failures.md", "Unread counts lag until then"},
	{(*model).keyForgotten, "http-api.md", "For two minutes, no gateway publishes it again"},
	{(*model).storedAfter, "failures.md", "A retry of a lost message counts as a new message"},
	{(*model).republished, "transactions.md", "must ignore a `mid` that they have seen"},
	{(*model).republishedOutside, "transactions.md", "two instances overlap, a message can be published again"},
	{(*model).storedByTwo, "transactions.md", "The history can then list them in another order"},
	{(*model).elsewhere, "failures.md", "in its history, but does not deliver them live"},
	{(*model).mayGap, "failures.md", "get a gap until it heals"},
	{(*model).mayGap, "failures.md", "The rest is lost, and clients then get a gap"},
	{(*model).retriedAcross, "failures.md", "if a publish and its retry reach different sides"},
	{(*model).endsBy, "failures.md", "During a split or a rollout, that takes longer"},
	{(*model).answerFailedOver, "failures.md", "still in their memory. The rest is lost"},
	{(*model).itemsLost, "failures.md", "As long as any one gateway survives, appends that were confirmed"},
	{(*model).reportedAgain, "failures.md", "events can arrive again with another `id`"},
	{(*model).noticedAgain, "failures.md", "The latest unread notices can arrive again"},
	{(*model).removedLate, "failures.md", "later messages from SQL, which are only held back for 2.5 s"},
	{(*episode).mayHaveLostCommits, "failures.md", "Recent additions are undone"},
	{(*episode).mayHaveLostCommits, "failures.md", "They can't repeat a change in SQL that they have not seen yet"},
	{(*episode).mayHaveLostCommits, "failures.md", "just cleared, or read in a thread, can be unread again"},
}

func TestEachExcuseIsDocumented(t *testing.T) {
	markup := regexp.MustCompile(`\*\*|\[([^]]*)\]\([^)]*\)`)
	for _, e := range excuses {
		page, err := os.ReadFile("../../docs/" + e.page)
		require.NoError(t, err)
		text := strings.Join(strings.Fields(markup.ReplaceAllString(string(page), "$1")), " ")
		isThere := strings.Contains(text, e.sentence)
		assert.True(t, isThere, "docs/%s must say %q: quote the new words, or remove the excuse", e.page, e.sentence)
	}
}

// A harm is what a fault does, as far as it excuses anything.
type harm int

const (
	crashed     harm = 1 << iota // a gateway loses what only it has
	split                        // gateways cannot reach each other in time
	givenUp                      // that has lasted so long that some must restart
	emptied                      // all gateways lose their memory
	broken                       // the history does not continue, even in kept rooms
	lostCommits                  // the database loses what it has answered
	lostRows                     // gateways have found that messages are gone for good
	outside                      // a gateway outside the mesh uses the database
	started                      // a new gateway copies the history
	stuck                        // one gateway cannot use the database, but the others can
)

// harmed reports whether one of the harms was possible between two moments.
func (m *model) harmed(h harm, from, to moment) bool {
	return slices.ContainsFunc(m.troubles, func(t trouble) bool { return t.harm&h != 0 && m.overlaps(t, from, to) })
}

func (m *model) overlaps(t trouble, from, to moment) bool {
	return t.sent <= to && from <= m.calmAfter(t.answered)
}

// forgetting returns the harms after which gateways may not know what a room had in memory.
func (r *room) forgetting() harm {
	if r.kept {
		return broken | givenUp
	}
	return emptied | givenUp
}

// inMemory reports whether no limit and no fault can have removed a write from memory until t.
func (m *model) inMemory(o *op, t moment) bool {
	r := o.message.room
	return !m.harmed(r.forgetting(), o.sent, t) && m.fits(o.sent, t) && m.rivals(o, t) <= r.capacity
}

// unconfirmed: a partial write, or a read position without a table, may only have been in the
// memory of the gateway that answered.
func (m *model) unconfirmed(o *op) bool {
	r, landed := o.message.room, m.landed(o)
	if o.outcome != partial && (o.verb != "read" || r.kept) {
		return false
	}
	return m.harmed(r.forgetting(), o.sent, landed) || !m.fits(o.sent, landed) ||
		slices.ContainsFunc(m.troubles, func(t trouble) bool {
			return t.harm&crashed != 0 && strings.Contains(o.via, t.victim) && m.overlaps(t, o.sent, landed)
		})
}

// failedOver: gateways only store again what they have in memory, and the table lacks it until
// then. v is nil for the final state.
func (m *model) failedOver(o *op, v *view) bool {
	first := o
	if o.verb == "repeat" {
		first = o.message.publish
	}
	if o.isInSQL() && m.harmed(lostCommits, o.sent, o.answered) {
		return true
	}
	return o.message.room.kept && slices.ContainsFunc(m.troubles, func(t trouble) bool {
		end := m.calmAfter(t.answered)
		return t.harm&lostCommits != 0 && t.sent <= m.landed(o) && o.sent <= end &&
			(v != nil && v.source == fromTable && v.sent <= end || o.verb != "read" && !m.inMemory(first, end))
	})
}

// mayLose: the table only lacks messages that have left the memory before they were written, or
// before a failover.
func (m *model) mayLose(s span) bool {
	return m.harmed(lostCommits, s.sent, s.answered) || !m.fits(s.sent, s.answered)
}

// forgotten: without keep, a write only lasts as long as the memory has it.
func (m *model) forgotten(o *op, t moment) bool {
	r := o.message.room
	if o.verb == "read" || o.deletes() { // these are remembered apart from the messages
		return !r.kept && m.harmed(r.forgetting(), o.sent, t)
	}
	return !r.kept && !m.inMemory(o, t)
}

// onItsWay: until the next calm, counts and screens may lack a write, and so may everything else
// if it was not confirmed. A change is only confirmed once all gateways have it.
func (m *model) onItsWay(o *op, v *view) bool {
	switch isChange := o.verb == "edit" || o.deletes(); {
	case o.outcome != done || o.isInSQL() || v.source == fromEvents:
	case isChange || v.source != fromMemory && (o.message.room.kept || v.source == fromPages && o.verb != "read"):
		return false
	}
	calm := m.calmBefore(v.sent)
	return o.answered > calm || v.born > calm || m.harmed(broken, v.sent, v.answered)
}

// keyForgotten: a retry is a second message after two minutes, or if no table and no gateway has
// the key.
func (m *model) keyForgotten(x *message) bool {
	last := x.publish.answered
	for _, o := range x.repeats {
		last = max(last, o.answered)
	}
	return x.key != "" && (last-x.publish.sent > 2*time.Minute ||
		!x.room.kept && m.harmed(x.room.forgetting(), x.publish.sent, last))
}

// storedAfter: a message that was lost leaves no key once all gateways have stopped. Its row then
// comes from a retry, which an earlier erasure cannot cover.
func (m *model) storedAfter(x *message, erasure *op) bool {
	madeRowBefore := func(o *op) bool { return o.mid == x.finalMID && o.answered < erasure.sent }
	return x.room.kept && erasure.verb == "erase" && x.finalMID != "" && m.unconfirmed(x.publish) &&
		!madeRowBefore(x.publish) && !slices.ContainsFunc(x.repeats, madeRowBefore) &&
		slices.ContainsFunc(x.repeats, func(o *op) bool {
			return o.answered > erasure.sent && m.harmed(emptied, x.publish.sent, o.answered)
		})
}

// republished: a gateway that takes over the outbox may publish a message again, with a later time.
func (m *model) republished(x *message) bool {
	return x.inSQL && m.harmed(crashed|split|emptied|lostCommits|outside, x.publish.sent, m.landed(x.publish))
}

// republishedOutside: a join can list a message from the outbox that an instance outside the mesh
// has published, before the mesh publishes it again.
func (m *model) republishedOutside(x *message) bool {
	return x.inSQL && m.harmed(outside, x.publish.sent, m.landed(x.publish))
}

// storedByTwo: if an instance outside the mesh publishes the same messages from the outbox, each
// row has the position of whichever wrote it first.
func (m *model) storedByTwo(x *message) bool { return x.room.kept && m.republishedOutside(x) }

// elsewhere: what a gateway outside the mesh accepts, or takes from the outbox, only reaches the
// others through the table. v is nil for anything that they answer from memory.
func (m *model) elsewhere(x *message, v *view) bool {
	if v != nil && x.room.kept && (v.source == fromPages || v.source == fromTable) {
		return false
	}
	return x.room.shared || x.inSQL && m.harmed(outside, x.publish.sent, m.landed(x.publish))
}

// mayGap: a feed cannot recover while gateways lack each other, or if the memory lacks what it has
// missed.
func (m *model) mayGap(r *room, f *feed) bool {
	at, since, got := f.refusal, m.calmBefore(reach(f)), f.has()
	isReplaying := reach(f) == f.joins[0].sent // it may still lack some of the earlier messages
	return r.shared || m.harmed(split, at.sent, at.answered) ||
		m.harmed(r.forgetting()|outside|lostRows, reach(f), at.answered) ||
		// A failover can leave a gap in the table, and new gateways only continue the history after it.
		m.harmed(emptied, reach(f), at.answered) && m.harmed(lostCommits, since, at.answered) ||
		!m.fits(since, at.answered) ||
		slices.ContainsFunc(r.writes, func(o *op) bool {
			isRecent := o.answered > since || isReplaying && m.inMemory(o, f.joins[0].sent)
			isMissed := o.sent <= at.answered && isRecent && (o.verb != "publish" || !got[o.message])
			return isMissed && !m.inMemory(o, at.answered)
		})
}

// retriedAcross: if both sides of a split accept one message, the table chooses a copy, and the
// clients of its room load that.
func (m *model) retriedAcross(r *room, f *feed) bool {
	since, at := m.calmBefore(reach(f)), f.refusal
	return r.kept && slices.ContainsFunc(r.writes, func(o *op) bool {
		return o.message.isAcceptedTwice() && o.sent <= at.answered && m.landed(o) >= since &&
			(o.verb == "publish" || o.verb == "repeat") && m.harmed(split, o.sent, o.answered)
	})
}

// endsBy: an answer without a writer stays open during a split. When the split heals, the other
// side's appends arrive and renew the lease. A new gateway also begins each lease again.
func (m *model) endsBy(a *answer) moment {
	end := endsFrom(a.answered)
	for _, t := range m.troubles {
		if a.end == "" && t.harm&(split|started) != 0 && t.sent <= end && a.sent <= t.answered {
			end = max(end, endsFrom(t.answered))
		}
	}
	return end
}

// answerFailedOver: a failover can lose an opening or an end that has left the memory.
func (m *model) answerFailedOver(a *answer) bool {
	end := m.endsBy(a)
	return m.harmed(lostCommits, a.sent, end) && !m.fits(a.sent, m.calmAfter(end))
}

// itemsLost: only the memory has the items of an open message, and a stop does not wait long for a
// gateway that fails.
func (m *model) itemsLost(a *answer) bool {
	end := m.endsBy(a)
	return m.harmed(emptied|lostCommits|givenUp, a.sent, end) || !m.fits(a.sent, end) ||
		a.stops && m.harmed(split|crashed, a.sent, a.answered)
}

// reportedAgain: each side of a split has its own webhooks.
func (m *model) reportedAgain(a *answer) bool {
	return m.harmed(split|emptied|outside, a.sent, m.endsBy(a))
}

// noticedAgain: the table keeps a delivered notice if its gateway crashes or loses the database,
// and gets it back if a failover undoes the deletion.
func (m *model) noticedAgain(s span) bool {
	return m.harmed(crashed|stuck|lostCommits, s.sent, s.answered)
}

// removedLate: the outbox does not wait long for a gateway that does not answer.
func (m *model) removedLate(s span) bool { return m.harmed(split, s.sent, s.answered) }

// mayHaveLostCommits: a failover since some moment can have undone an addition, a removal in SQL,
// or the reading of a mention.
func (e *episode) mayHaveLostCommits(since moment) bool { return moment(e.failedOver.Load()) >= since }
