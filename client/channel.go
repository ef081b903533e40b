package client

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"slices"
)

// A PresenceMode selects what a client learns about a channel's other members.
type PresenceMode string

const (
	// PresenceFull reports who joins, leaves and types.
	PresenceFull PresenceMode = "full"
	// PresenceCount reports only the number of members, for audiences of thousands.
	PresenceCount PresenceMode = "count"
	// PresenceNone reports nothing.
	PresenceNone PresenceMode = "none"
)

// JoinOptions configure a [Channel]. Events go to OnEvent or Events, one at a time and in order.
// Without either, the methods of [Channel] still work.
//
// A slow program never blocks the connection. Up to [Options.EventQueueBytes] of events wait for
// it. After that, the client counts and drops messages, and keeps only the net changes of presence,
// typing and counts. Once the program has caught up, it gets a [Gap] with the number of dropped
// messages, the net changes, and then new events.
type JoinOptions struct {
	// Presence selects what to learn about other members. Default: PresenceFull.
	Presence PresenceMode
	// Data is what the member shows to the others: see [Channel.Update]. Default: keep it.
	Data any
	// History is how many of the latest messages to receive first, up to 10,000. They arrive again
	// after a [Gap] with GapReconnect or GapGateway, even if the program has already received them.
	// Channels without history have none. Default: 0.
	History int
	// After is an offset from the HTTP API. The channel begins with all messages since then, instead
	// of the latest ones. If some are missing, there is a [Gap] with GapReconnect first. To continue
	// from data of your own, request /v1/channels/{channel}/history?limit=0, load the data, then join
	// with the offset.
	After string
	// OnEvent is called for each event. It must not call [Client.Close].
	OnEvent func(Event)
	// Events receives each event. Several channels may share it, and the client never closes it.
	Events chan<- Event
}

// A Channel is a joined channel. It stays joined when the client reconnects.
type Channel struct {
	c      *Client
	name   string
	quoted []byte // the name as JSON
	mode   PresenceMode
	latest int           // [JoinOptions.History]
	seq    uint64        // orders channels by time of joining
	events *queue[Event] // nil if nobody wants events
	// stopEvents drops all events that have not been handled.
	stopEvents context.CancelFunc
	// answered is closed when the first join has succeeded or failed.
	answered chan struct{}

	// The client's lock protects the following fields.
	joinErr  error // why the first join failed
	endErr   error // why the channel has ended
	entered  bool  // the first join has succeeded
	info     JoinInfo
	allowed  []Action
	features []Feature
	gap      *Gap         // to report after the next join, unless it is recovered
	offset   string       // the position in the history up to which messages have arrived, if any
	seed     maphash.Seed // for the message ids in recentIDs
	// changeSeed is for the changes in recentIDs. After a gap, each is new again: gateways may have
	// lost it, as by a restored backup.
	changeSeed maphash.Seed
	subs       []*subscription
	ownData    []byte // the member's data, or nil if this client has not set any
	updates    []*update
	open       map[string]*openMessage // by message id
	repeater
	publishQueue
	presence
	ownTyping ownTyping
}

// JoinInfo has details of a channel's first join.
type JoinInfo struct {
	// NewlyPresent reports whether the member was absent from the channel before.
	NewlyPresent bool
	// Partial reports whether a gateway did not confirm the join in time. Its first publishes may
	// be missing, so there is also a [Gap].
	Partial bool
}

// Join joins a channel until [Channel.Leave]. While there is no connection, or the gateway asks to
// try later, it retries until ctx ends. Events may arrive before it returns. The error wraps
// [ErrAlreadyJoined], an [*Error], [Client.Err] or the context's error.
func (c *Client) Join(ctx context.Context, name string, opts JoinOptions) (*Channel, error) {
	ch, err := c.newChannel(name, opts)
	if err != nil {
		return nil, fmt.Errorf("joining %q: %w", name, err)
	}
	if err := c.addChannel(ch); err != nil {
		return nil, fmt.Errorf("joining %q: %w", name, err)
	}
	select {
	case <-ch.answered:
		err = ch.joinErr
	case <-ctx.Done():
		err = context.Cause(ctx)
		ch.dropEventsAndLeave(err)
	}
	if err != nil {
		return nil, fmt.Errorf("joining %q: %w", name, err)
	}
	return ch, nil
}

func (c *Client) newChannel(name string, opts JoinOptions) (*Channel, error) {
	if err := checkName("channel name", name); err != nil {
		return nil, err
	}
	switch opts.Presence {
	case "":
		opts.Presence = PresenceFull
	case PresenceFull, PresenceCount, PresenceNone:
	default:
		return nil, fmt.Errorf("presence must be full, count or none, not %q", opts.Presence)
	}
	if opts.History < 0 || opts.History > maxHistory {
		return nil, fmt.Errorf("History must be between 0 and %d, not %d", maxHistory, opts.History)
	}
	if opts.OnEvent != nil && opts.Events != nil {
		return nil, errors.New("only one of OnEvent and Events may be set")
	}
	ch := &Channel{
		c: c, name: name, quoted: quote(name), mode: opts.Presence, latest: opts.History, stopEvents: func() {},
		answered: make(chan struct{}), presence: newPresence(),
		seed: maphash.MakeSeed(), changeSeed: maphash.MakeSeed(),
	}
	if opts.Data != nil {
		var err error
		if ch.ownData, err = toJSON(opts.Data); err != nil {
			return nil, fmt.Errorf("encoding Data: %w", err)
		}
	}
	if opts.After != "" {
		ch.offset, ch.gap = opts.After, &Gap{Channel: name, Cause: GapReconnect}
	}
	if opts.OnEvent != nil || opts.Events != nil {
		ctx, cancel := context.WithCancel(c.callbacks)
		ch.stopEvents = cancel
		ch.events = c.newEventQueue(ctx, name, eventHandler(opts))
	}
	return ch, nil
}

func eventHandler(opts JoinOptions) func(context.Context, Event) {
	if opts.OnEvent != nil {
		return func(_ context.Context, e Event) { opts.OnEvent(e) }
	}
	return func(ctx context.Context, e Event) {
		select {
		case opts.Events <- e:
		case <-ctx.Done():
		}
	}
}

// addChannel registers a channel and starts to join it.
func (c *Client) addChannel(ch *Channel) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err != nil {
		return c.err
	}
	if c.channels[ch.name] != nil {
		return ErrAlreadyJoined
	}
	c.lastSeq++
	ch.seq = c.lastSeq
	c.channels[ch.name] = ch
	if cn := c.newest(); cn != nil {
		ch.subscribe(cn)
	}
	return nil
}

// Name returns the channel's name.
func (ch *Channel) Name() string { return ch.name }

// JoinInfo returns details of the first join.
func (ch *Channel) JoinInfo() JoinInfo {
	ch.c.mu.Lock()
	defer ch.c.mu.Unlock()
	return ch.info
}

// Leave leaves the channel and waits for the gateway's answer. The other members see it at once,
// unless the member has another connection. Pending events are dropped, and queued publishes fail
// with [ErrLeft]. Without a connection, the member stays present for the gateway's grace period.
func (ch *Channel) Leave(ctx context.Context) error {
	answers, n := ch.dropEventsAndLeave(ErrLeft)
	var first error
	for range n {
		select {
		case err := <-answers:
			if first == nil && err != nil {
				first = fmt.Errorf("leaving %q: %w", ch.name, err)
			}
		case <-ctx.Done():
			return fmt.Errorf("leaving %q: %w", ch.name, context.Cause(ctx))
		}
	}
	return first
}

// dropEventsAndLeave drops the pending events and leaves the channel.
func (ch *Channel) dropEventsAndLeave(why error) (answers <-chan error, n int) {
	ch.c.mu.Lock()
	defer ch.c.mu.Unlock()
	ch.stopEvents()
	if ch.endErr != nil {
		return nil, 0
	}
	return ch.leave(why)
}

// leave leaves the channel on all connections, which send n answers, and ends it. The program still
// gets the pending events. The caller holds the lock.
func (ch *Channel) leave(why error) (answers <-chan error, n int) {
	results := make(chan error, len(ch.subs))
	for _, s := range ch.subs {
		s.conn.request("leave", channelPayload(ch.quoted), func(a answer) {
			delete(s.conn.offsets, ch.name)
			var refused *Error
			if errors.As(a.err, &refused) && refused.Code == CodeNotJoined || errors.Is(a.err, errLost) {
				a.err = nil // not in the channel, as intended
			}
			results <- a.err
		})
		n++
	}
	delete(ch.c.channels, ch.name)
	ch.endLocally(why)
	return results, n
}

// endLocally ends the channel with an error, without telling the gateways. The caller holds the
// lock.
func (ch *Channel) endLocally(err error) {
	if ch.endErr != nil {
		return
	}
	ch.endErr, ch.allowed = err, nil
	if !ch.entered {
		ch.joinErr = err
		close(ch.answered)
	} else {
		ch.emit(Ended{Channel: ch.name, Err: err})
	}
	ch.settling.stop()
	ch.forgetOpen()
	for _, s := range slices.Clone(ch.subs) {
		ch.removeSubscription(s)
	}
	ch.dropRequests(err)
}

// dropRequests ends the member's typing, and fails what has not been sent.
func (ch *Channel) dropRequests(err error) {
	ch.ownTyping.stop()
	ch.failQueued(err)
	ch.nextRepeat.stop()
	for len(ch.unstored) > 0 {
		ch.forgetUnstored(ch.unstored[0])
	}
	for _, u := range ch.updates {
		u.done <- err
	}
	ch.updates = nil
}

func (ch *Channel) emit(e Event) {
	if _, isGap := e.(Gap); isGap {
		ch.forgetOpen()
		ch.changeSeed = maphash.MakeSeed()
	}
	if ch.events != nil {
		ch.events.push(e)
	}
}
