package history

import (
	"context"
	"errors"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/hub"
)

const (
	// resumePause is the longest time until a join checks again whether this gateway has everything.
	resumePause = 50 * time.Millisecond
	// olderBytes limits the messages that a join gets from the table, beyond the size of those in
	// memory.
	olderBytes = 256 << 10
	// eventBytes is the approximate size of an event without its payload.
	eventBytes = 200
)

// A Resumption says what a client that joins a channel wants of its history.
type Resumption struct {
	Channel, Member, Session string
	// After is the client's offset, or empty. If its messages are no longer available, or if it is
	// empty, the client gets the latest ones, at most Limit.
	After string
	Limit int
	// Admit is like [Query.Admit].
	Admit func(context.Context) (leave func())
}

// A Replay sends a client what it lacks of a channel: see [log.Replay].
type Replay struct {
	// Recovered reports whether it has everything since the client's offset. Partial reports whether
	// messages may be missing, because the archive cannot be read or another gateway stores none.
	Recovered, Partial bool
	// Offset is the client's offset before the first message. It is updated whenever [Replay.Next]
	// returns cut, because messages have left the memory before they were sent.
	Offset string

	history *History
	client  Resumption
	log     *log.Replay
	// older and recent are only set by [Replay.readTable], and are sent before the rest of the log.
	// older has the rows from before the first message in memory. recent has the messages from
	// there up to the moment when the table was read.
	older  []*hub.Event
	recent []log.Replayed
	// generation is [replayCache.generation] from before the messages were read from the log.
	generation uint64
}

// Resume waits until this gateway has everything that the client may have missed, or until ctx is
// done, and returns a replay.
func (h *History) Resume(ctx context.Context, client Resumption) *Replay {
	h.CatchUp(ctx, client.Channel)
	r := &Replay{history: h, client: client, Partial: !h.log.AllHaveHistory(client.Channel)}
	if client.After != "" {
		r.log = h.resume(ctx, client.Channel, client.After)
	}
	r.Recovered = r.log != nil
	if !r.Recovered {
		r.log = h.log.Latest(client.Channel, client.Limit)
	}
	r.Offset = r.log.Offset()
	if !r.Recovered && client.Limit > 0 && h.IsKept(client.Channel) {
		isComplete := r.readTable(ctx)
		r.Partial = r.Partial || !isComplete
	}
	return r
}

// resume returns nil if messages after the offset may be missing.
func (h *History) resume(ctx context.Context, channel, after string) *log.Replay {
	begin := time.Now()
	replay, result := h.tryResume(channel, after)
	pause := time.Millisecond
	for result == log.Incomplete && sleep.For(ctx, pause) {
		replay, result = h.tryResume(channel, after)
		pause = min(2*pause, resumePause)
	}
	h.metrics.joinWait.Observe(time.Since(begin).Seconds())
	h.metrics.recoveries.WithLabelValues(result.String()).Inc()
	return replay
}

func (h *History) tryResume(channel, after string) (*log.Replay, log.Result) {
	switch {
	case h.pauses.wasPaused():
		return nil, log.Incomplete
	case h.IsKept(channel) && h.archiver.IsShared(), h.imports.mayFollow(channel, after):
		return nil, log.Broken
	}
	return h.log.Resume(channel, after)
}

// A latestKey is the query of a join.
type latestKey struct {
	channel      string
	limit, bytes int
}

// readTable takes the latest messages from the table, unless the memory is sure to have them. It
// returns false if some may be missing.
func (r *Replay) readTable(ctx context.Context) (isComplete bool) {
	h := r.history
	r.generation = h.replayed.generation()
	var cut bool
	r.recent, _, cut = r.log.Next(math.MaxInt)
	if cut { // a new message has just pushed the oldest one out
		r.log = h.log.Latest(r.client.Channel, r.client.Limit)
		r.Offset = r.log.Offset()
		r.recent, _, cut = r.log.Next(math.MaxInt)
		if cut {
			return false
		}
	}
	key := latestKey{channel: r.client.Channel, limit: r.client.Limit, bytes: olderBytes}
	inMemory := 0
	for _, s := range r.recent {
		key.bytes += len(s.Record)
		if !s.IsChange {
			inMemory++
		}
		if !s.IsChange && s.IsDeleted { // it counts, but the table leaves it out
			key.limit--
		}
	}
	// Round up to a multiple of olderBytes, so that more joins have the same key and share a read.
	key.bytes += olderBytes - 1 - (key.bytes-1)%olderBytes
	isEnough := inMemory >= r.client.Limit
	if isEnough && h.trustsMemory() && !h.log.HasCopies(key.channel, r.recent[0].Position.At) {
		return true
	}
	rows, err := r.latestRows(ctx, key)
	switch {
	case err == nil:
		isComplete = r.useRows(slices.Clone(rows))
		return isComplete && h.IsReplica()
	case h.isIsolated(): // the others may have deleted some
		r.recent = nil
		return false
	}
	return isEnough && !errors.Is(err, ErrBehind) // a silent gateway may have more
}

// latestRows returns a channel's latest messages from the table, oldest first. Joins with the same
// key share the result, so callers must not modify it.
func (r *Replay) latestRows(ctx context.Context, key latestKey) ([]message.Message, error) {
	h := r.history
	// The read has its own timeout. That of ctx may be used up by the wait for other gateways.
	return h.latest.Do(context.WithoutCancel(ctx), key, func(ctx context.Context) (rows []message.Message, _ error) {
		leave := admit(ctx, r.client.Admit)
		defer leave()
		err := h.rows.tryRead(ctx, func(ctx context.Context) (err error) {
			rows, _, err = h.fromTable(ctx, postgres.Query{Channel: key.channel, Limit: key.limit, Bytes: key.bytes})
			return err
		})
		slices.Reverse(rows)
		return rows, err
	})
}

// useRows merges rows, listed oldest first, into the replay. A row that is also in memory replaces
// that message, and keeps its offset. Pieces and deleted messages stay where they are. Rows that
// the client will get live are left out. It returns false if one of those comes from a silent
// gateway, and so may take long.
func (r *Replay) useRows(rows []message.Message) (isComplete bool) {
	h, index := r.history, indexOf(rows)
	isUsed := make([]bool, len(rows))
	mayLackErasures := h.isIsolated() || !h.log.HasAll()
	var list []log.Replayed
	for _, s := range r.recent {
		m := s.Message()
		if s.IsDeleted && mayLackErasures {
			m.From = ""
			s.Record = m.Record()
		}
		i, isRow := index.find(&m)
		switch {
		case s.IsChange && (isRow || !m.IsPiece()): // sent as it is
		case isRow && !isUsed[i]:
			isUsed[i] = true
			h.update(&rows[i])
			if rows[i].MID != m.MID || message.Apply(&m, &rows[i]) {
				s.Record, s.Position.Boot = rows[i].Record(), rows[i].Boot
			}
		case !s.IsDeleted:
			s.Record = nil // the table has no such message, but the client needs its offset
		}
		list = append(list, s)
	}
	r.recent, isComplete = list, true
	for i := range rows {
		m := &rows[i]
		if isUsed[i] {
			continue
		}
		h.update(m)
		if r.getsLive(m) {
			isComplete = isComplete && !h.log.IsSilent(m.Boot)
		} else if !m.IsDeleted() {
			r.insert(h.assembled(m))
		}
	}
	return isComplete
}

// getsLive reports whether the client gets a row's message later anyway. If this gateway shows
// another copy of it, the client only ever gets that one, so its position counts.
func (r *Replay) getsLive(m *message.Message) bool {
	for _, x := range r.history.copiesOf(m) {
		hasArrived := r.history.log.Has(x.Position) // otherwise, only a change of it is here
		if hasArrived && !r.history.log.IsHidden(x.Position) {
			return r.log.Follows(x.Position)
		}
	}
	return r.log.Follows(m.Position)
}

// insert adds a row that is not in memory, with the offset of the message before it.
func (r *Replay) insert(m *message.Message) {
	i := slices.IndexFunc(r.recent, func(s log.Replayed) bool { return s.Position.Compare(m.Position) > 0 })
	if i < 0 {
		i = len(r.recent)
	}
	if i == 0 {
		r.older = append(r.older, m.Item())
		return
	}
	row := log.Replayed{Position: m.Position, Record: m.Record(), Offset: r.recent[i-1].Offset}
	r.recent = slices.Insert(r.recent, i, row)
}

// Next returns the next events, except those that were not meant for the client: see
// [log.Replay.Next].
func (r *Replay) Next(size int) (list []*hub.Event, more, cut bool) {
	for ; len(r.older) > 0 && size > 0; r.older = r.older[1:] {
		list = append(list, r.older[0])
		size -= eventBytes + len(r.older[0].Payload)
	}
	if len(list) > 0 {
		return list, true, false
	}
	stored, more, cut := r.nextStored(size)
	if cut {
		r.Offset = r.log.Offset()
	}
	skipped := "" // the offset of the last event, if it was not meant for the client
	for _, m := range stored {
		skipped = m.Offset
		if m.Record == nil {
			continue
		}
		e := r.history.replayed.decode(m, r.generation)
		if !r.isExcepted(e) {
			list, skipped = append(list, e.Event), ""
		}
	}
	r.history.metrics.replayed.Add(float64(len(list)))
	if skipped != "" {
		list = append(list, hub.NewPosition(r.client.Channel, skipped))
	}
	return list, more, cut
}

// isExcepted reports whether the client must not get an event, because its publisher has excluded
// this member or session. That applies when the client resumes, and to edits. Otherwise, the latest
// messages are the same for everybody, as pages are.
func (r *Replay) isExcepted(e *decoded) bool {
	to, c := &e.recipients, &r.client
	isMember := to.ExceptMemberID != "" && to.ExceptMemberID == c.Member
	isSession := to.ExceptSession != "" && to.ExceptSession == c.Session && to.From == c.Member
	return (r.Recovered || e.Type == hub.TypeEdited) && (isMember || isSession)
}

func (r *Replay) nextStored(size int) (list []log.Replayed, more, cut bool) {
	if len(r.recent) == 0 {
		r.generation = r.history.replayed.generation()
		return r.log.Next(size)
	}
	n := 0
	for ; n < len(r.recent) && size > 0; n++ {
		size -= len(r.recent[n].Record)
	}
	list, r.recent = r.recent[:n], r.recent[n:]
	return list, true, false
}

// replayedBytes is the approximate size of the messages in a replayCache.
const replayedBytes = 1 << 20

// A replayCache holds recently replayed messages. When many clients reconnect at once, each message
// is decoded and encoded only once for all of them.
type replayCache struct {
	mu     sync.Mutex
	events map[replayKey]*decoded
	bytes  int
	// cleared counts the calls of clear.
	cleared uint64
}

type replayKey struct {
	record *byte
	offset string
}

type decoded struct {
	*hub.Event
	recipients hub.PublishOptions
}

// clear forgets all messages, because one was deleted.
func (c *replayCache) clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.events, c.cleared = nil, c.cleared+1
}

// generation returns a number for decode. Call it before reading messages from the log.
func (c *replayCache) generation() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.cleared
}

// decode returns the event of an entry. If any message was deleted since generation was read, it
// does not cache the event, which may have the deleted text.
func (c *replayCache) decode(s log.Replayed, generation uint64) *decoded {
	key := replayKey{&s.Record[0], s.Offset}
	c.mu.Lock()
	defer c.mu.Unlock()
	if e := c.events[key]; e != nil {
		return e
	}
	m := s.Message()
	e := &decoded{m.Event(), m.Recipients()}
	e.Offset = s.Offset
	if generation != c.cleared {
		return e
	}
	c.bytes += len(s.Record)
	if c.events == nil || c.bytes > replayedBytes {
		c.events, c.bytes = make(map[replayKey]*decoded), len(s.Record)
	}
	c.events[key] = e
	return e
}
