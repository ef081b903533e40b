package hub

import (
	"fmt"
	"time"
)

// PresenceMode selects the presence events that a connection gets for a channel.
type PresenceMode uint8

const (
	// PresenceFull delivers every presence:join, presence:leave and typing event.
	PresenceFull PresenceMode = iota
	// PresenceCount delivers only presence:count, at most once per [Options.CountInterval].
	PresenceCount
	// PresenceNone delivers neither presence nor typing events.
	PresenceNone
)

// String returns the mode's name in the wire protocol.
func (m PresenceMode) String() string {
	switch m {
	case PresenceCount:
		return "count"
	case PresenceNone:
		return "none"
	default:
		return "full"
	}
}

// JoinOptions configure one [Hub.Join].
type JoinOptions struct {
	// Presence selects the presence events that the connection gets. Joining again changes it.
	Presence PresenceMode
	// Session links overlapping connections of the same client: see [PublishOptions.ExceptSession].
	Session string
	// Data changes the member's data. Nil keeps it.
	Data DataChange
	// Snapshot receives the channel's state after the join and before the connection gets any later
	// event. It lists names only with PresenceFull. It must not call the hub.
	Snapshot func(Snapshot)
}

// JoinResult reports the effect of a [Hub.Join].
type JoinResult struct {
	// NewlyPresent reports whether the member was absent from the merged view before.
	NewlyPresent bool
	// InterestSeq is the replicator's log position of this hub's interest in the channel. Another
	// hub forwards publishes to the channel once it has applied the log up to here. 0 without a
	// replicator.
	InterestSeq uint64
}

// LeaveResult reports the effect of a [Hub.Leave].
type LeaveResult struct {
	// WasJoined reports whether the connection was in the channel.
	WasJoined bool
	// NowAbsent reports whether this was the member's last presence in the merged view.
	NowAbsent bool
}

// Bind calls [Hub.Disconnect] when the connection closes, or at once if it already has. A
// connection must not report its close before its last Join has returned, because nothing would
// remove a later join.
func (h *Hub) Bind(conn Conn) {
	conn.OnClose(func() { h.Disconnect(conn) })
}

// Join adds a member's connection to a channel and ends the member's grace period. The other
// connections get presence:join if the member was absent. Joining again only changes the presence
// mode and the data, takes a new snapshot and replaces conn, which must have the same ID. After an
// error, nothing has changed.
//
// For one connection, neither Join nor [Hub.Leave] may run at the same time as [Hub.Disconnect],
// and Join may not run after it.
func (h *Hub) Join(channelName, memberID string, conn Conn, opts JoinOptions) (JoinResult, error) {
	if err := checkNames(channelName, memberID); err != nil {
		return JoinResult{}, fmt.Errorf("joining: %w", err)
	}
	if h.timers.isClosed() {
		return JoinResult{}, fmt.Errorf("joining: %w", ErrClosed)
	}
	s := h.shardOf(channelName)
	s.mu.Lock()
	defer s.mu.Unlock()

	c := h.channelFor(s, channelName)
	defer h.dropIfEmpty(s, c)
	newly, err := h.join(c, memberID, conn, opts)
	if err != nil {
		return JoinResult{}, fmt.Errorf("joining channel %q: %w", channelName, err)
	}
	if opts.Snapshot != nil {
		opts.Snapshot(h.snapshotFor(c, opts.Presence))
	}
	return JoinResult{NewlyPresent: newly, InterestSeq: c.interestSeq}, nil
}

func (h *Hub) join(c *channel, memberID string, conn Conn, opts JoinOptions) (newly bool, err error) {
	if sub := h.connections.get(conn.ID(), c.name); sub != nil {
		if h.ids.name(sub.member) != memberID {
			return false, ErrMemberMismatch
		}
		d, err := h.nextData(c, sub.member, opts.Data)
		if err != nil {
			return false, err
		}
		sub.setConn(conn)
		c.setMode(sub, opts.Presence)
		h.changeData(c, sub.member, d, sub.id)
		return false, nil
	}
	// The subscription takes over this reference to the member's number.
	id := h.ids.acquire(memberID)
	d, err := h.nextData(c, id, opts.Data)
	if err == nil {
		err = h.reserve(c, id)
	}
	if err != nil {
		h.ids.release(id)
		return false, err
	}
	sub := &subscription{id: conn.ID(), channel: c, member: id, session: opts.Session, mode: opts.Presence}
	sub.setConn(conn)
	c.subscribe(sub)
	h.connections.add(sub)
	if len(c.subscriptions) == 1 {
		c.interestSeq = h.append(Delta{Op: OpInterest, Channel: c.name})
	}
	return h.addMemberConnection(c, sub, d), nil
}

// reserve checks the limits and counts what a new subscription adds to them.
func (h *Hub) reserve(c *channel, id internID) error {
	newEntry := c.locals[id] == nil
	if newEntry && !h.ids.addChannel(id, h.opts.MaxChannelsPerMember) {
		return fmt.Errorf("%w: the limit is %d", ErrTooManyMemberChannels, h.opts.MaxChannelsPerMember)
	}
	err := h.reserveTotals(c, newEntry)
	if err != nil && newEntry {
		h.ids.removeChannel(id)
	}
	return err
}

func (h *Hub) reserveTotals(c *channel, newEntry bool) error {
	newChannel := len(c.subscriptions) == 0
	switch {
	case c.empty() && exceeds(h.counts.channels.Load(), h.opts.MaxClusterChannels):
		return fmt.Errorf("%w in the cluster: the limit is %d", ErrTooManyChannels, h.opts.MaxClusterChannels)
	case newEntry && exceeds(h.counts.entries.Load()+1, h.opts.MaxClusterEntries):
		return fmt.Errorf("%w in the cluster: the limit is %d", ErrTooManyEntries, h.opts.MaxClusterEntries)
	case newChannel && exceeds(h.counts.localChannels.Add(1), h.opts.MaxChannels):
		h.counts.localChannels.Add(-1)
		return fmt.Errorf("%w on this gateway: the limit is %d", ErrTooManyChannels, h.opts.MaxChannels)
	case newEntry && exceeds(h.counts.localEntries.Add(1), h.opts.MaxPresenceEntries):
		h.counts.localEntries.Add(-1)
		if newChannel {
			h.counts.localChannels.Add(-1)
		}
		return fmt.Errorf("%w on this gateway: the limit is %d", ErrTooManyEntries, h.opts.MaxPresenceEntries)
	}
	return nil
}

// exceeds reports whether n is over the limit, where 0 means no limit.
func exceeds(n int64, limit int) bool { return limit > 0 && n > int64(limit) }

// Leave removes a member's connection from a channel. If the member is then absent, the other
// connections get presence:leave as soon as the other hubs have confirmed it. Leaving a channel
// that the connection is not in does nothing. The error is an [ErrInvalidName].
func (h *Hub) Leave(channelName, memberID string, conn Conn) (LeaveResult, error) {
	if err := checkNames(channelName, memberID); err != nil {
		return LeaveResult{}, fmt.Errorf("leaving: %w", err)
	}
	s := h.shardOf(channelName)
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.channels[channelName]
	if c == nil {
		return LeaveResult{}, nil
	}
	sub := h.connections.get(conn.ID(), channelName)
	if sub == nil || h.ids.name(sub.member) != memberID {
		return LeaveResult{}, nil
	}
	return LeaveResult{WasJoined: true, NowAbsent: h.unsubscribe(s, c, sub, 0)}, nil
}

// Disconnect removes a dropped connection from all its channels. A member without another
// connection stays present for [Options.Grace], and leaves if it has not rejoined by then.
func (h *Hub) Disconnect(conn Conn) {
	for _, name := range h.connections.channels(conn.ID()) {
		h.disconnectFrom(name, conn.ID())
	}
}

func (h *Hub) disconnectFrom(channelName, connID string) {
	s := h.shardOf(channelName)
	s.mu.Lock()
	defer s.mu.Unlock()
	if sub := h.connections.get(connID, channelName); sub != nil {
		h.unsubscribe(s, s.channels[channelName], sub, h.opts.Grace)
	}
}

// unsubscribe removes a subscription and keeps its member present for a grace period. It reports
// whether the member is now absent from the merged view.
func (h *Hub) unsubscribe(s *shard, c *channel, sub *subscription, grace time.Duration) (nowAbsent bool) {
	c.unsubscribe(sub)
	h.connections.remove(sub)
	if len(c.subscriptions) == 0 {
		h.counts.localChannels.Add(-1)
		h.append(Delta{Op: OpDisinterest, Channel: c.name})
	}
	nowAbsent = h.removeMemberConnection(s, c, sub, grace)
	h.ids.release(sub.member)
	h.dropIfEmpty(s, c)
	return nowAbsent
}
