package chaos

import (
	"math"
	"slices"
	"strings"
	"sync"
	"time"
)

// A moment is the time since the start of the run.
type moment = time.Duration

const never = moment(math.MaxInt64)

// A span lasts from a request until its answer, or until the client gave up.
type span struct{ sent, answered moment }

// A roomKind is a rule of spec.history, and how an episode uses its room.
type roomKind struct {
	name     string
	kept     bool
	capacity int  // messages of the rule
	oldRows  int  // in the table before the episode
	weight   int  // of the room when a member chooses one
	shared   bool // with a gateway outside the mesh
}

var smallRoom = roomKind{name: "kept-small", kept: true, capacity: 8, oldRows: 20, weight: 20}

var roomKinds = []roomKind{
	{name: "kept", kept: true, capacity: 2000, oldRows: 20, weight: 30},
	smallRoom,
	{name: "kept-quiet", kept: true, capacity: 2000, weight: 1},
	{name: "memory", capacity: 2000, weight: 15},
	{name: "memory-small", capacity: 8, weight: 10},
}

// A room is a channel, with everything that was sent to it and seen of it.
type room struct {
	roomKind
	channel string

	mu       sync.Mutex // until the members have stopped
	messages []*message
	targets  []*op // the publishes that were answered
	reads    []*op
	lookups  []*op // of pages around a message
	lists    []*view
	previews []*view // of inboxes
	counts   []*count
	feeds    []*feed

	writes []*op // publishes and changes; set by resolve
	byMID  map[string]*message
}

// add appends to one of a room's lists.
func add[T any](r *room, list *[]T, item T) {
	r.mu.Lock()
	defer r.mu.Unlock()
	*list = append(*list, item)
}

type outcome string

const (
	done    outcome = "done"
	partial outcome = "partial"
	refused outcome = "refused" // or rolled back: it has no effect
	unknown outcome = "unknown" // no answer, or unavailable: it may have an effect
)

// An op is a request that changes something.
type op struct {
	span
	verb     string // publish, repeat, edit, delete, erase, read or look up
	who, via string
	message  *message
	text     string   // of a publish or edit
	names    []string // the guests that its payload names
	mid      string
	outcome  outcome
	code     string // of an error
}

func (o *op) isAnswered() bool { return o.outcome == done || o.outcome == partial }
func (o *op) deletes() bool    { return o.verb == "delete" || o.verb == "erase" }
func (o *op) isInSQL() bool    { return o.verb == "publish" && o.message.inSQL }

// A message has a unique text, such as "m7". Its edits have texts such as "m7/c12".
type message struct {
	room               *room
	text, from, except string
	key                string // its Idempotency-Key
	about              string // a mid, or empty
	inSQL              bool
	// Messages of one connection or transaction have the same sequence, and rising numbers.
	sequence, number int64
	publish          *op
	repeats, changes []*op

	// rank is its place in the room's final order, from 1, or 0 if it has none, and finalMID its mid
	// there. copies has its mids and times: a retry, or the outbox after a crash, can create a second
	// copy. Set by resolve.
	rank     int
	finalMID string
	copies   map[[2]any]bool
}

// isAcceptedTwice also reports a copy that nobody has seen, if a response had its mid.
func (x *message) isAcceptedTwice() bool {
	hasOtherMID := func(o *op) bool { return o.mid != "" && x.publish.mid != "" && o.mid != x.publish.mid }
	return len(x.copies) > 1 || slices.ContainsFunc(x.repeats, hasOtherMID)
}

// A sight is a message, or an event about one, as somebody got it.
type sight struct {
	event
	text string // empty if it is deleted
	of   *message
}

// A source is where the docs say that a view comes from.
type source int

const (
	fromPages  source = iota // the table and what waits for it; also read positions
	fromTable                // directly, in SQL
	fromJoin                 // the latest messages, and then events
	fromMemory               // counts of unread messages and reactions, and previews
	fromEvents               // a client's screen
)

// A view is what somebody saw of a room.
type view struct {
	span
	who    string
	source source
	born   moment // when the gateway started
	sights []sight
	whole  bool     // it goes back to the first message
	about  *string  // it only has the messages with this about
	only   *message // it only has this one
	final  bool     // it defines the room's order
}

// texts returns those of the messages that are not deleted.
func (v *view) texts() (list []string) {
	for _, s := range v.sights {
		if s.text != "" {
			list = append(list, s.text)
		}
	}
	return list
}

// A count is an answer to `unread`.
type count struct {
	view
	member, position string
	unread           int
}

// A join is the part of a feed that one connection received.
type join struct {
	view
	limit   int
	partial bool
}

// A feed is what a member received in a room without a gap: a join, and those that recovered.
type feed struct {
	member   string
	joins    []*join
	offset   string
	longest  string // of its offsets
	gap      bool
	refusal  *view  // of the joins that did not recover
	firstTry moment // of these
}

// A trouble is a fault. Its harm lasts until the next calm.
type trouble struct {
	span
	name   string
	harm   harm
	victim string // the name of the gateway that has crashed; empty for all
}

// A record is what has happened to the whole cluster.
type record struct {
	start time.Time

	mu       sync.Mutex
	troubles []trouble
	calms    []span // at the end of each, everything from before its start was everywhere
	loads    []load
}

// A load is memory that a request may have taken.
type load struct {
	span
	bytes int
}

func (r *record) now() moment { return time.Since(r.start) }

// note changes or reads the record while others may use it.
func (r *record) note(use func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	use()
}

func (r *record) trouble(t trouble) { r.note(func() { r.troubles = append(r.troubles, t) }) }

// snapshot returns a model of what has happened so far.
func (r *record) snapshot() (m *model) {
	r.note(func() { m = &model{troubles: r.troubles, calms: r.calms, loads: r.loads} })
	return m
}

// A model says what follows from the record of an episode.
type model struct {
	erasures []*op
	troubles []trouble
	calms    []span
	loads    []load
}

// calmAfter returns when everything from before t was everywhere.
func (m *model) calmAfter(t moment) moment {
	if i := slices.IndexFunc(m.calms, func(c span) bool { return c.sent >= t }); i >= 0 {
		return m.calms[i].answered
	}
	return never
}

// calmBefore returns the moment up to which everything was everywhere at t.
func (m *model) calmBefore(t moment) moment {
	for _, c := range slices.Backward(m.calms) {
		if c.answered <= t {
			return c.sent
		}
	}
	return 0
}

// landed returns when an op has had its effect, if it ever has one.
func (m *model) landed(o *op) moment {
	if o.outcome == done && o.verb != "read" && !o.isInSQL() {
		return o.answered
	}
	return m.calmAfter(o.answered)
}

// rivals counts the writes to a room that may have come between an op and t, including the op.
func (m *model) rivals(o *op, t moment) (n int) {
	const tie = 5 * time.Millisecond // gateways order by milliseconds
	for _, w := range o.message.room.writes {
		if w.sent <= t && m.landed(w) >= o.sent-tie {
			n++
		}
	}
	return n
}

// fits reports whether everything between two moments fits into the memory with a wide margin. A
// cold start fills only half of it.
func (m *model) fits(from, to moment) bool {
	bytes := 0
	for _, l := range m.loads {
		if l.answered >= from && l.sent <= to {
			bytes += l.bytes
		}
	}
	return bytes < historyBytes*2/5
}

// happened reports whether a write must have reached all gateways by the next calm.
func (m *model) happened(o *op) bool {
	hasRow := o.verb == "publish" && o.message.room.kept && o.mid == o.message.finalMID
	return o.isAnswered() && (hasRow || !m.unconfirmed(o)) && (!o.isInSQL() || !m.failedOver(o, nil))
}

// isStored reports whether a write must last until t.
func (m *model) isStored(o *op, t moment) bool {
	return m.happened(o) && !m.failedOver(o, nil) && !m.forgotten(o, t)
}

// due reports whether a view must show the effect of a write.
func (m *model) due(o *op, v *view) bool {
	return o.answered < v.sent && !m.onItsWay(o, v) && !m.elsewhere(o.message, v) && !m.failedOver(o, v) &&
		m.isStored(o, v.answered)
}

// dueMessage reports whether a view must have a message, because of its publish or of a retry.
func (m *model) dueMessage(x *message, v *view) bool {
	return m.due(x.publish, v) ||
		x.room.kept && slices.ContainsFunc(x.repeats, func(o *op) bool { return o.outcome == done && m.due(o, v) })
}

// placed reports whether a message has had one place in its room's order all along.
func (m *model) placed(x *message) bool {
	return x != nil && x.rank > 0 && len(x.copies) == 1 && !m.keyForgotten(x)
}

// maybeDeleted reports whether anybody has tried to delete a message until t.
func maybeDeleted(x *message, t moment) bool {
	return slices.ContainsFunc(x.changes, func(o *op) bool { return o.deletes() && o.outcome != refused && o.sent <= t })
}

// maybeErased reports whether an erasure, which also deletes read positions, may have happened
// between two moments.
func (m *model) maybeErased(member string, from, to moment) bool {
	return slices.ContainsFunc(m.erasures, func(o *op) bool {
		return o.who == member && o.sent <= to && m.calmAfter(o.answered) >= from
	})
}

// deletions returns those that a view must show.
func (m *model) deletions(x *message, v *view) (list []*op) {
	for _, o := range x.changes {
		if o.deletes() && o.outcome != refused && m.failedOver(o, v) { // later ones may have changed nothing
			return nil
		}
		if o.deletes() && o.outcome == done && m.due(o, v) && !m.keyForgotten(x) && !m.storedAfter(x, o) {
			list = append(list, o)
		}
	}
	return list
}

// reach returns a moment at which a feed was still open: when its latest message was sent.
func reach(f *feed) moment {
	t := f.joins[0].sent
	for _, j := range f.joins {
		for _, s := range j.sights {
			if s.of != nil && s.Type == messageType {
				t = max(t, s.of.publish.sent)
			}
		}
	}
	return t
}

// shown returns what a client shows at the end of a feed, if it follows docs/protocol.md.
func (m *model) shown(f *feed) *view {
	last := f.joins[len(f.joins)-1]
	v := &view{who: "the screen of " + f.member, source: fromEvents, span: span{reach(f), max(reach(f), last.answered)}}
	index := map[*message]int{}
	for _, j := range f.joins {
		for _, s := range j.sights {
			i, known := index[s.of]
			switch {
			case s.of == nil:
			case !known:
				index[s.of], v.sights = len(v.sights), append(v.sights, s)
			case v.sights[i].text != "" && (s.text == "" || s.Rev >= v.sights[i].Rev):
				v.sights[i] = s
			}
		}
	}
	return v
}

// views returns a room's lists, and what each connection has received.
func (r *room) views() []*view {
	list := slices.Concat(r.lists, r.previews)
	for _, f := range r.feeds {
		for _, j := range f.joins {
			list = append(list, &j.view)
		}
	}
	return list
}

// resolve connects what was seen in a room with what was sent, once the members have stopped.
func (m *model) resolve(r *room) {
	byText := map[string]*message{}
	r.byMID = map[string]*message{}
	for _, x := range r.messages {
		byText[x.text], x.copies = x, map[[2]any]bool{}
		for _, e := range m.erasures {
			if o := *e; o.who == x.from && x.publish.sent < m.landed(e) {
				if o.message = x; !x.publish.isAnswered() || x.publish.answered > e.sent {
					o.outcome = unknown
				}
				x.changes = append(x.changes, &o)
			}
		}
		for _, o := range slices.Concat([]*op{x.publish}, x.repeats, x.changes) {
			if o.outcome != refused {
				r.writes = append(r.writes, o)
			}
			if o.mid != "" {
				r.byMID[o.mid] = x
			}
		}
	}
	views := r.views()
	for _, v := range views {
		for _, s := range v.sights {
			if text, _, _ := strings.Cut(s.text, "/"); r.byMID[s.MID] == nil {
				r.byMID[s.MID] = byText[text]
			}
		}
	}
	for _, v := range views {
		for i := range v.sights {
			s := &v.sights[i]
			if s.of = r.byMID[s.MID]; s.of != nil && s.Type == messageType {
				s.of.copies[[2]any{s.MID, s.TS}] = true
				if v.final {
					s.of.rank, s.of.finalMID = i+1, s.MID
				}
			}
		}
	}
}
