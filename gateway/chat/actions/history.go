package actions

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/fair"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/chat/allowance"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/hub"
)

const (
	// resumeWait is how long a join waits until this gateway has all messages that the client missed.
	resumeWait = 1200 * time.Millisecond
	// replayBytes is how much is replayed before checking again whether the client can keep up.
	replayBytes = 32 << 10
)

// A Resume says what a client wants of a channel's history when it joins. Reply and AwaitRoom are
// required.
type Resume struct {
	// After is the client's offset, or empty. Limit is the number of latest messages that the client
	// gets if it has none, or if some messages after it are missing.
	After string
	Limit int
	// Reply queues the reply, which comes before any message.
	Reply func(protocol.JoinReply)
	// Nothing is an optional callback for clients that get no stored messages. It runs before any new
	// message and must not call the hub.
	Nothing func()
	// AwaitRoom pauses while much of what was sent has not been read.
	AwaitRoom func()
}

// HasHistory reports whether a channel keeps its latest messages.
func (a *Actions) HasHistory(channel string) bool { return a.opts.History.HasHistory(channel) }

// IsKept reports whether a channel's messages are kept in the archive.
func (a *Actions) IsKept(channel string) bool { return a.opts.History.IsKept(channel) }

// Hints returns those that a channel's rule asks for.
func (a *Actions) Hints(channel string) message.Hints { return a.opts.History.Hints(channel) }

// Offers returns [protocol.Welcome.Offers].
func (a *Actions) Offers() []string { return a.opts.History.AllHints().Features() }

// WhenStored calls answered once all messages of a channel with history are safe: see
// [history.History.WhenStored].
func (a *Actions) WhenStored(channel string, answered func(partial bool)) {
	a.opts.History.WhenStored(channel, answered)
}

// JoinAndResume joins a channel with history. The client gets the reply, the messages that it
// missed or the latest ones, and then new ones. Nothing is missing or repeated in between.
func (c *Client) JoinAndResume(j Join, r Resume) (hub.JoinResult, *protocol.Error) {
	joining, err := c.BeginJoin(j, r)
	if err != nil {
		return hub.JoinResult{}, err
	}
	defer joining.End()
	joining.AwaitTurn()
	joining.Load()
	joining.Finish()
	return joining.result, nil
}

// A Joining is [Client.JoinAndResume] in steps, so that the client's other requests need not wait
// for the archive. A client's joins must finish in the order in which they began.
type Joining struct {
	client   *Client
	resume   Resume
	wanted   history.Resumption
	deadline time.Time
	held     *heldConn
	result   hub.JoinResult

	replay *history.Replay
	// isDenied is set if the client gets no earlier messages, because its member has had too many.
	isDenied bool
	// announced is what it has added to [allowance.Joining].
	announced  int
	isFinished bool
}

// BeginJoin enters a channel with history. The client can publish there, but gets stored messages
// only after [Joining.Load] and [Joining.Finish].
func (c *Client) BeginJoin(j Join, r Resume) (*Joining, *protocol.Error) {
	if err := c.admitJoin(j); err != nil {
		return nil, err
	}
	p := &Joining{client: c, resume: r, held: c.held[j.Channel]}
	p.wanted = history.Resumption{Channel: j.Channel, Member: cmp.Or(j.Signed, c.memberIn(j.Channel)), Session: c.session}
	if j.Signed != "" || c.has(auth.History, j.Channel) {
		p.wanted.After, p.wanted.Limit = r.After, r.Limit
	}
	if !j.Checked && (p.wanted.After != "" || p.wanted.Limit > 0) {
		if err := c.AdmitReplay(p.wanted.Limit); err != nil {
			return nil, err
		}
	}
	isFirst := p.held == nil
	if isFirst {
		p.held = &heldConn{Conn: c.conn}
	}
	var err *protocol.Error
	if p.result, err = c.enter(j, p.held); err != nil {
		return nil, err
	}
	if isFirst && p.wanted.Limit == 0 { // needs no archive, and must get everything from now on
		p.open()
	}
	if c.held == nil {
		c.held = make(map[string]*heldConn)
	}
	c.held[j.Channel] = p.held
	p.held.joins++
	return p, nil
}

// open finds the messages that the client gets.
func (p *Joining) open() {
	a, wanted := p.client.actions, p.wanted
	wanted.Admit = a.budget.admit(CostOfLimit(wanted.Limit))
	if wanted.Limit > 0 { // what the client has published since its join is not among the earlier messages
		wanted.Limit += int(p.held.publishes.Load())
	}
	p.await(func(ctx context.Context) { p.replay = a.opts.History.Resume(fair.For(ctx, wanted.Member), wanted) })
}

// AwaitTurn waits for the [Budget] if the client wants the latest messages. A join that has begun
// cannot be refused, so if its member has used far too much since, it gets no earlier messages, and
// the reply says so. It may run while the client is in use. The caller must call [Joining.End].
func (p *Joining) AwaitTurn() {
	c, a := p.client, p.client.actions
	if p.wanted.After == "" && p.wanted.Limit == 0 {
		return
	}
	if expected := CostOfLimit(p.wanted.Limit); expected > largeRequest {
		p.announced = expected
		a.budget.announce(a.ctx, c.member, expected)
	}
	if wait := a.members.Overdraft(c.member, allowance.Receiving); wait <= MaxReadDelay {
		sleep.For(a.ctx, wait)
	}
	switch {
	case a.members.Overdraft(c.member, allowance.Receiving) > MaxReadDelay: // others may have waited, too
		a.opts.OnLimit("bytesPerMember")
	case p.wanted.Limit == 0 || a.budget.delay(a.ctx, c.member):
		return
	}
	p.isDenied = p.wanted.Limit > 0
	p.wanted.After, p.wanted.Limit, p.replay = "", 0, nil
}

// Load waits for the archive and for other gateways. It may run while the client is in use.
func (p *Joining) Load() {
	a := p.client.actions
	if p.replay == nil {
		p.open()
	}
	// This is for signals, which are not stored.
	p.await(func(ctx context.Context) { a.AwaitComplete(ctx, p.wanted.Channel, p.result) })
}

// Finish sends the reply and, unless the client has left since, the messages. Like the methods of
// the client, it must not run concurrently with them.
func (p *Joining) Finish() {
	c, a, channel := p.client, p.client.actions, p.wanted.Channel
	p.isFinished = true
	p.held.live.Store(false) // an earlier join may have set it
	p.resume.Reply(protocol.JoinReply{
		Channel: channel, NewlyPresent: p.result.NewlyPresent, Partial: p.replay.Partial || p.isDenied,
		Resumes: p.resume.After != "", Recovered: p.replay.Recovered, Offset: p.replay.Offset,
		Allow: c.AllowedAtJoin(channel), Features: a.opts.History.Hints(channel).Features(), IsKept: a.IsKept(channel),
	})
	if c.held[channel] != p.held {
		a.budget.Spend(c.member, CostOfLimit(p.wanted.Limit))
		return
	}
	if cost := c.replay(channel, p.held, p.replay, p.resume); !p.replay.Recovered && p.wanted.Limit > 0 {
		a.budget.Spend(c.member, cost) // recovery is no reading: after an outage, all clients need it
	}
	p.held.excepted = nil
	p.held.publishes.Store(0)
	if p.held.joins--; p.held.joins == 0 { // from now on, the hub can deliver directly
		c.release(channel)
		_, _ = a.opts.Hub.Join(channel, c.memberIn(channel), c.conn,
			hub.JoinOptions{Presence: p.held.presence, Session: c.session})
	}
}

// End settles the member's allowance after [Joining.Finish], or in its place if the client is gone.
func (p *Joining) End() {
	c, a := p.client, p.client.actions
	if !p.isFinished && p.replay != nil && !p.replay.Recovered {
		a.budget.Spend(c.member, CostOfLimit(p.wanted.Limit))
	}
	if p.announced > 0 {
		a.members.Add(c.member, allowance.Joining, -p.announced)
	}
}

// release forgets the unfinished joins of a channel.
func (c *Client) release(channel string) {
	if delete(c.held, channel); len(c.held) == 0 {
		c.held = nil
	}
}

// await waits for other gateways until the join's deadline. After one join has waited in vain, the
// next ones don't wait, so that a client with many channels is not delayed by each of them.
func (p *Joining) await(wait func(context.Context)) {
	c, now := p.client, time.Now()
	if p.deadline.IsZero() {
		p.deadline = now
		if last := c.gaveUp.Load(); last == nil || now.Sub(*last) > resumeWait {
			p.deadline = now.Add(resumeWait)
		}
	}
	ctx, cancel := context.WithDeadline(c.actions.ctx, p.deadline)
	defer cancel()
	wait(ctx)
	if p.deadline.After(now) && ctx.Err() != nil {
		c.gaveUp.Store(new(p.deadline))
	}
}

// replay sends stored messages until there are no more, and returns their cost.
func (c *Client) replay(channel string, held *heldConn, replay *history.Replay, r Resume) (sent int) {
	for !held.live.Load() {
		r.AwaitRoom()
		if c.sendNext(channel, replay, &sent) {
			continue
		}
		c.actions.opts.Hub.WithLock(channel, func() {
			if c.sendNext(channel, replay, &sent) {
				return
			}
			if sent == 0 && r.Nothing != nil {
				r.Nothing()
			}
			held.live.Store(true)
		})
	}
	return sent
}

// sendNext sends the next messages, adds their cost to sent, and reports whether there may be
// more.
func (c *Client) sendNext(channel string, replay *history.Replay, sent *int) (more bool) {
	list, more, cut := replay.Next(replayBytes)
	cost := CostOfMessages(list)
	*sent += cost
	c.actions.members.Charge(c.member, allowance.Receiving, cost)
	if cut { // usually, the client reads so slowly that messages were removed in the meantime
		return c.conn.Deliver(hub.NewGap(channel, hub.AllGateways, replay.Offset)) == nil
	}
	excepted := c.held[channel].excepted
	for _, e := range list {
		if excepted[e.MID] && e.Type != hub.TypeEdited && e.Type != hub.TypeDeleted {
			continue
		}
		if c.conn.Deliver(e) != nil {
			return false // it is closing
		}
	}
	return more
}

// A heldConn drops messages with an offset until it is live, because the client gets them from the
// history.
type heldConn struct {
	hub.Conn
	live atomic.Bool
	// joins counts the unfinished joins, and presence is the latest mode.
	joins    int
	presence hub.PresenceMode
	// publishes counts the messages that the client has published meanwhile. excepted has the IDs of
	// those that it must not receive.
	publishes atomic.Int64
	excepted  map[string]bool
}

// published records a message of the client.
func (c *heldConn) published(mid string, except protocol.Except) {
	c.publishes.Add(1)
	if except == protocol.ExceptNone {
		return
	}
	if c.excepted == nil {
		c.excepted = make(map[string]bool)
	}
	c.excepted[mid] = true
}

// Deliver implements [hub.Conn].
func (c *heldConn) Deliver(e *hub.Event) error {
	if e.Offset != "" && !c.live.Load() {
		return nil
	}
	return c.Conn.Deliver(e)
}

// Page returns a page of a channel with history: see [history.History.Page]. It waits for the
// archive for up to [MaxWait].
func (a *Actions) Page(ctx context.Context, q history.Query) (history.Page, *protocol.Error) {
	ctx, cancel := context.WithTimeout(ctx, MaxWait)
	defer cancel()
	q.Admit = a.budget.admit(CostOfLimit(q.Limit))
	page, err := a.opts.History.Page(ctx, q)
	if errors.Is(err, history.ErrNotFound) {
		return history.Page{}, protocol.Errorf(protocol.CodeNotFound, "not found: message %q in channel %q",
			q.Before+q.AfterMID+q.Around, q.Channel)
	}
	if err != nil {
		return history.Page{}, unavailable("older messages cannot be read now: try again later")
	}
	return page, nil
}

// After returns the messages of a channel with history after an offset, oldest first. It waits for
// other gateways as long as a join does: see [history.History.After].
func (a *Actions) After(
	ctx context.Context, q history.Query,
) (messages []*hub.Event, offset string, recovered bool) {
	ctx, cancel := context.WithTimeout(ctx, resumeWait)
	defer cancel()
	return a.opts.History.After(ctx, q)
}
