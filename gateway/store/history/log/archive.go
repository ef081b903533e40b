package log

import (
	"cmp"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

// The archive is a database that has the messages of rules with Keep. The log hands out the entries
// that it lacks, and holds them until it has them. The package archiver decides who writes.

// archived is how much of a log the archive has.
type archived struct {
	// has is the number of the last entry that needs no more writing, and kept is that of the last
	// entry in a kept channel. With 5 and 9, those of the entries 6 to 9 that are in kept channels
	// wait for the archive.
	has, kept uint64
	// missed is the number of the last entry that was removed before it was written, here or at the
	// gateway that has sent the log. gap spans the times of such entries.
	missed uint64
	gap    Gap
	// skipped is the number of the last entry that the writing gateway has reported as missed.
	skipped uint64
	// underOtherRules is how far gateways with other rules have written the log, as in a rollout.
	underOtherRules uint64
	// lost is the number of the last unwritten, removed entry that needs a gap even if gateways with
	// other rules report it as written: they may not keep its channel.
	lost uint64
}

// Progress is how much of a log is in the archive.
type Progress struct {
	Boot   hub.Boot
	Number uint64
	// Missed is the number of the last message that had to be removed before it was written.
	Missed uint64
	// Seen is when the gateway was last known to run, in Unix milliseconds.
	Seen int64
}

// A Gap is a time in which messages may be missing, in Unix milliseconds.
type Gap struct{ Since, Until int64 }

// A Batch is what the archive lacks.
type Batch struct {
	Messages []Stored
	// Rows is what the messages cost: see [message.Hints.Rows].
	Rows int
	// Gaps are times in which messages had to be removed before they were written.
	Gaps []Gap
	// Logs is the progress after the batch.
	Logs []Progress
	// Awaited reports whether other gateways may wait for this progress. That can be so even without
	// messages, as when the only new entry is an edit that a later one has replaced.
	Awaited bool
}

const (
	// BatchRows is the usual limit of [Batch.Rows].
	BatchRows = 5000
	// Arrival is the longest time until a message is on all gateways, including the difference of
	// their clocks.
	Arrival = 30 * time.Second
)

// isKept reports whether an entry belongs in the archive. A hidden retry does, too: the archive
// decides which of two copies gets the row.
func (e *entry) isKept() bool { return e.channel.rule.Keep > 0 && !e.piece }

// isWaiting reports whether an entry still has to be written to the archive.
func (e *entry) isWaiting() bool { return e.isKept() && e.number > e.origin.archive.has }

// rows estimates what writing an entry costs.
func (e *entry) rows() int { return e.channel.rule.Hints.Rows(e.record, e.replacesHints) }

// belongsInBatch reports whether a batch that has o's log up to a number must write an entry.
func (e *entry) belongsInBatch(o *gateway, last uint64) bool {
	return e.origin == o && e.number <= last && e.isWaiting()
}

// forgetWritten removes the entries that the archive has, or will never get, from a list of saved
// ones. It subtracts their size from bytes.
func forgetWritten(saved []*entry, bytes *int) []*entry {
	return slices.DeleteFunc(saved, func(e *entry) bool {
		isDone := !e.isWaiting() || e.number > e.origin.has
		if isDone {
			*bytes -= e.size()
		}
		return isDone
	})
}

// miss records that messages up to a number were removed, unless they are known to be written.
// If isLost is set, they need a gap even if gateways with other rules report them as written.
func (a *archived) miss(number uint64, g Gap, isLost bool) {
	if number <= a.has {
		return
	}
	if isLost {
		a.lost = max(a.lost, number)
	}
	if a.missed > a.has {
		g = Gap{Since: min(a.gap.Since, g.Since), Until: max(a.gap.Until, g.Until)}
	}
	a.missed, a.kept, a.gap = max(a.missed, number), max(a.kept, number), g
}

// unrecorded returns the missed messages whose gap the archive lacks.
func (a *archived) unrecorded() Missed {
	wasWritten := a.missed <= a.underOtherRules && a.lost <= a.has
	if a.missed <= a.has || wasWritten {
		return Missed{}
	}
	return Missed{Last: a.missed, Gap: a.gap}
}

// Unarchived returns the next confirmed entries that the archive lacks, until they cost some rows.
// If repeatFrom is 10:00, it also returns the entries since 10:00 that are written already. The
// zero time repeats none.
func (l *Log) Unarchived(repeatFrom time.Time, rows int) Batch {
	return l.unarchived(repeatFrom, rows, l.cluster.confirmed)
}

// OwnUnarchived returns the next entries of this gateway that the archive lacks, confirmed or not.
func (l *Log) OwnUnarchived(rows int) Batch {
	return l.unarchived(time.Time{}, rows, func(o *gateway) uint64 {
		if o == l.self {
			return o.has
		}
		return 0
	})
}

// OwnProgress returns how much of this gateway's log the archive has, and whether more is waiting.
func (l *Log) OwnProgress() (number uint64, isWaiting bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.self.archive.has, l.self.archive.kept > l.self.archive.has
}

// HasBacklog reports whether this gateway's unwritten entries cost more than some rows.
func (l *Log) HasBacklog(rows int) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	o := l.self
	for _, x := range o.log[o.after(o.archive.has):] {
		if rows < 0 || x.number > o.archive.kept {
			break
		}
		if x.entry != nil && x.isKept() {
			rows -= x.rows()
		}
	}
	for _, e := range l.changes.replaced {
		if rows >= 0 && e.belongsInBatch(o, o.has) {
			rows -= e.rows()
		}
	}
	return rows < 0
}

// unarchived returns a batch with the entries of each log up to a number.
func (l *Log) unarchived(repeatFrom time.Time, rows int, upTo func(*gateway) uint64) (b Batch) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, o := range l.cluster.logs() {
		a := &o.archive
		last := max(a.has, upTo(o)) // the progress after the batch
		for _, e := range l.toWrite(o, o.firstToWrite(repeatFrom), last, rows+1) {
			if b.Rows >= rows {
				last = max(a.has, e.number-1)
				break
			}
			b.Messages = append(b.Messages, e.stored())
			b.Rows += e.rows()
		}
		p := l.progress(o, last)
		if o.state == complete {
			// Its gateway may have reported later entries that it has stored alone. The next
			// archiver would take those for a new loss: see [Log.Foreign].
			p.Number = min(last, o.has)
		}
		missed := a.unrecorded()
		if missed.Last > 0 && last > a.has {
			p.Missed = min(missed.Last, last)
			b.Gaps = append(b.Gaps, missed.Gap)
		}
		b.Logs = append(b.Logs, p)
		b.Awaited = b.Awaited || min(last, a.kept) > a.has
	}
	return b
}

// toWrite returns a log's kept entries from an index up to the number last, in order. They include
// those that were saved for the archive. Only the first n of them are sure to have no gap.
func (l *Log) toWrite(o *gateway, first int, last uint64, n int) (list []*entry) {
	for _, x := range o.log[first:] {
		if x.number > last || len(list) == n {
			break
		}
		if x.entry != nil && x.isKept() {
			list = append(list, x.entry)
		}
	}
	list = slices.Concat(list, l.open.savedEnds(o, last), l.changes.savedReplaced(o, last))
	slices.SortStableFunc(list, func(e, x *entry) int { return cmp.Compare(e.number, x.number) })
	return slices.CompactFunc(list, func(e, x *entry) bool { return e.number == x.number })
}

// firstToWrite returns the index of the log's first entry that is not written, or is repeated.
func (o *gateway) firstToWrite(repeatFrom time.Time) int {
	i := o.after(o.archive.has)
	if repeatFrom.IsZero() {
		return i
	}
	for i > 0 && (o.log[i-1].entry == nil || o.log[i-1].at >= repeatFrom.UnixMilli()) {
		i--
	}
	return i
}

func (l *Log) progress(o *gateway, number uint64) Progress {
	seen := max(l.cfg.Now().UnixMilli(), l.clock.newest, l.clock.promised)
	if o.state >= complete {
		seen = o.stateSince.UnixMilli()
	}
	return Progress{Boot: o.boot, Number: number, Seen: seen}
}

// Progress returns how much of each log is in the archive.
func (l *Log) Progress() (logs []Progress) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, o := range l.cluster.logs() {
		if o.archive.has > 0 {
			p := l.progress(o, o.archive.has)
			p.Missed = o.archive.skipped
			logs = append(logs, p)
		}
	}
	return logs
}

// Archived records which entries the archive has, so that they can leave the memory. It reports
// whether those are more than before, and whether some new ones were removed before their write.
func (l *Log) Archived(logs []Progress) (isNew, hasGap bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, p := range logs {
		o := l.cluster.known(p.Boot)
		if o == nil || p.Number <= o.archive.has {
			continue
		}
		a := &o.archive
		isFirstReport := a.has == 0 && a.missed == 0 // after a start, it can name a gap of long ago
		isNew = true
		if p.Missed > a.has && !isFirstReport {
			hasGap = true
		}
		a.has, a.skipped = p.Number, max(a.skipped, p.Missed)
	}
	return isNew, hasGap
}

// ArchivedUnderOtherRules records the progress of gateways that keep other channels. It only goes
// back if mayGoBack is set, as after a failover.
func (l *Log) ArchivedUnderOtherRules(logs []Progress, mayGoBack bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, p := range logs {
		o := l.cluster.known(p.Boot)
		if o != nil && (mayGoBack || p.Number > o.archive.underOtherRules) {
			o.archive.underOtherRules = p.Number
		}
	}
}

// Rewind records that the archive has lost entries. It has nothing of logs that are not listed.
// lastBatch is the time of its last batch, in Unix milliseconds.
func (l *Log) Rewind(logs []Progress, lastBatch int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	has := make(map[hub.Boot]Progress)
	for _, p := range logs {
		has[p.Boot] = p
	}
	for _, o := range l.cluster.logs() {
		p, a := has[o.boot], &o.archive
		a.underOtherRules = 0
		if p.Number >= a.has {
			continue
		}
		if o.cut > p.Number { // some of them are no longer in memory
			a.missed = max(a.missed, o.cut)
			a.lost = a.missed
			// The batch lacked the entries that were still on their way.
			since := min(cmp.Or(p.Seen, lastBatch), lastBatch) - Arrival.Milliseconds()
			a.gap = Gap{Since: max(0, since), Until: l.progress(l.self, 0).Seen}
		}
		a.has = p.Number
	}
}

// Waiting returns, for each log, the last entry in a channel that the archive lacks. The channel ""
// means all. The positions have no time. Pass them to [Log.IsArchived].
func (l *Log) Waiting(channel string) (list []message.Position) {
	l.mu.Lock()
	defer l.mu.Unlock()
	add := func(o *gateway, last uint64) {
		if o.state == complete { // its last entries may have gone with their gateway
			last = min(last, o.has)
		}
		if n := min(last, o.archive.kept); n > o.archive.has && o.state != broken {
			list = append(list, message.Position{Boot: o.boot, Number: n})
		}
	}
	c := l.memory.channels[channel]
	switch {
	case channel == "":
		for _, o := range l.cluster.logs() {
			add(o, o.has)
		}
	case c != nil && c.rule.Keep > 0:
		for _, k := range c.shares {
			add(k.origin, k.last)
		}
	case c == nil && l.IsKept(channel):
		// A full memory may have forgotten the channel. So any entry that was removed unwritten may
		// belong to it, and a write that has begun can still store that entry.
		for _, o := range l.cluster.logs() {
			add(o, o.archive.missed)
		}
	}
	return list
}

// IsArchived reports whether the archive has got past all entries from [Log.Waiting]. missed is set
// if one of them may have been removed before it was written.
func (l *Log) IsArchived(list []message.Position) (ok, missed bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	ok = true
	for _, p := range list {
		if o := l.cluster.known(p.Boot); o != nil {
			ok = ok && p.Number <= o.archive.has
			missed = missed || p.Number <= o.archive.skipped
		}
	}
	return ok, missed
}

// Backlog counts the messages and changes that the archive lacks. Those that a full memory has
// removed count as one. A gateway that is cut off only counts its own.
func (l *Log) Backlog() (n int) {
	isCutOff := l.IsCutOff()
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, o := range l.cluster.logs() {
		if o.state == broken || isCutOff && o != l.self {
			continue
		}
		if o.archive.unrecorded().Last > 0 {
			n++
		}
		for _, x := range o.log[o.after(o.archive.has):] {
			if x.entry != nil && x.isKept() && !x.hidden {
				n++
			}
		}
	}
	return n
}

// Behind returns the age of the oldest message that is not in the archive yet, or 0.
func (l *Log) Behind() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := max(l.cfg.Now().UnixMilli(), l.clock.newest)
	oldest := now
	for _, o := range l.cluster.logs() {
		oldest = min(oldest, o.waitingSince())
	}
	return time.Duration(now-oldest) * time.Millisecond
}

// A View is what this gateway knows of the cluster.
type View struct {
	// Decides reports whether this gateway may act for all: it is a replica on the larger side of any
	// partition, and no other is about to say that it must restart.
	Decides bool
	// IsLast reports whether it has everything and there is no other gateway.
	IsLast bool
	// Peers are the connected gateways.
	Peers []Peer
}

// A Peer is a connected gateway.
type Peer struct {
	Boot    hub.Boot
	Replica bool
	// Absences increases whenever it may have missed what the archiver has said: it has connected
	// again, its link has lost frames, or entries were removed before it got them.
	Absences int
}

// View returns what this gateway knows of the cluster.
func (l *Log) View() (v View) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, p := range l.cluster.list {
		if p.state == live {
			v.Peers = append(v.Peers, Peer{p.boot, p.replica, p.absences})
		}
	}
	reached, unreached := l.cluster.sides()
	v.Decides = l.cluster.replica && !l.cluster.givenUp && reached > unreached && !l.cluster.awaitsAnAnswer()
	v.IsLast = v.Decides && reached == 1 && l.cluster.hasAllLogs()
	return v
}
