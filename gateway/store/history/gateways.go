package history

import (
	"bytes"
	"context"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/gateway/mesh/roster"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/history/archiver"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/hub"
)

// Features implements [replica.State].
func (*History) Features() uint64 { return wire.FeatureHistory }

// Knows implements [replica.State].
func (*History) Knows(k link.Kind) bool {
	return k == wire.KindStored || k == wire.KindRecords || k == wire.KindInventory || k == wire.KindArchived
}

// Connect implements [replica.State].
func (h *History) Connect(others replica.Peers) {
	h.others, h.barrier.others, h.keys.hasPeers = others, others, true
}

// Begin implements [replica.State].
func (h *History) Begin() { h.log.Begin() }

// InSync implements [replica.State]. The log decides that for all gateways together.
func (*History) InSync(*roster.Gateway) bool { return true }

// LinkChanged implements [replica.State].
func (h *History) LinkChanged(g *roster.Gateway, e replica.Event) {
	if !g.HasHistory() {
		if e == replica.Linked || e == replica.Silent || e == replica.Ended {
			h.log.Outsider(g.Boot, e == replica.Linked)
		}
		return
	}
	switch e {
	case replica.Found:
		h.log.Meet(g.Boot)
	case replica.Linked:
		h.log.Up(g.Boot)
	case replica.Dropped:
		h.log.Dropped(g.Boot)
	case replica.Silent:
		h.log.Silent(g.Boot)
	case replica.Ended:
		h.log.Died(g.Boot)
	case replica.Removed:
		if h.archiver != nil {
			h.archiver.Removed(g.Boot)
		}
	}
}

// Acked implements [replica.State].
func (h *History) Acked(g *roster.Gateway, seq uint64) { h.log.Acked(g.Boot, seq) }

// Receive implements [replica.State].
func (h *History) Receive(from *roster.Gateway, kind link.Kind, body []byte) error {
	switch kind {
	case wire.KindStored:
		record := message.Record(bytes.Clone(body))
		m, err := record.Decode(from.Boot)
		if err != nil {
			return err
		}
		if m.Trace != nil {
			defer h.cfg.Tracer.Deliver(m.Event(), m.Trace, from.Node).End()
		}
		return h.log.Receive(&m, record)
	case wire.KindRecords:
		r, err := log.DecodeRecords(body)
		if err != nil {
			return err
		}
		return h.log.ReceiveRecords(from.Boot, r)
	case wire.KindArchived:
		s, err := archiver.DecodeStatus(body)
		if err == nil && h.log.HasKeptChannels() {
			h.invalidate(s.Doubled)
			h.archiver.Receive(from.Boot, s)
		}
		return err
	default: // wire.KindInventory
		i, err := log.DecodeInventory(body)
		if err == nil {
			h.log.ReceiveInventory(from.Boot, i)
		}
		return err
	}
}

// CatchUp waits until this gateway has the answered messages of some channels, or of all. Call it
// before reading the log for a client: see [replica.Peers].
func (h *History) CatchUp(ctx context.Context, channels ...string) {
	if h != nil && h.others != nil {
		h.others.CatchUp(ctx, channels...)
	}
}

// Borrow implements [replica.Borrower].
func (h *History) Borrow(ctx context.Context, late []hub.Boot) { await(ctx, h.log.Borrow(late)) }

// Withholds implements [replica.Borrower].
func (h *History) Withholds(from hub.Boot) bool { return h.log.Withholds(from) }

// Awaits implements [replica.Borrower].
func (h *History) Awaits(boot hub.Boot) bool { return h.log.Awaits(boot) }

func (h *History) sendStatus(to hub.Boot, s *archiver.Status) bool {
	_, ok := h.others.Send(to, wire.KindArchived, s.Encode())
	return ok
}

// copyPatience is how long a new gateway waits for the next part of the history. If none arrives,
// it accepts clients anyway.
const copyPatience = 5 * time.Second

// IsReplica reports whether this gateway has had the whole history, so that others can rely on it.
func (h *History) IsReplica() bool { return h.log.IsReplica() }

// GatewayCount is [log.Log.GatewayCount].
func (h *History) GatewayCount() int { return h.log.GatewayCount() }

// IsCopyArriving reports whether this gateway is starting, and still gets the others' history.
func (h *History) IsCopyArriving() bool { return h != nil && h.log.IsCopyArriving(copyPatience) }

// IsLoading reports whether the whole cluster is starting, and this gateway is receiving the latest
// messages from the archive. h may be nil.
func (h *History) IsLoading() bool { return h.IsCopyArriving() && h.log.NeedsPast() }

// AwaitReady implements [replica.State]. It waits until [History.IsReplica], or until nothing has
// arrived for 5 seconds. The gateway accepts clients afterwards: see log/start.go.
func (h *History) AwaitReady(ctx context.Context) {
	limited, cancel := context.WithTimeout(ctx, copyPatience)
	defer cancel()
	h.log.Work()
	await(limited, h.IsReplica)
	await(ctx, func() bool { return !h.IsCopyArriving() })
}

// leavePatience is how long gateways that stop together wait for the database. The last one then
// still has a second for its last batch.
const leavePatience = 4 * time.Second

// Leave implements [replica.State]. It waits until the other gateways have everything, at most half
// of the time that ctx leaves, and tells them that this gateway shuts down. If none of them stays,
// it also waits for the database: see [History.Unstored].
func (h *History) Leave(ctx context.Context) {
	if h == nil {
		return
	}
	half := ctx // the other half is for the last batch
	if deadline, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		half, cancel = context.WithTimeout(ctx, time.Until(deadline)/2)
		defer cancel()
	}
	if h.archiver == nil {
		await(half, h.log.IsQuiet)
		h.log.Leave()
		return
	}
	patience, cancel := context.WithTimeout(ctx, leavePatience)
	defer cancel()
	_ = h.archiver.SaveOwn(half) // after an error, the other gateways still have the marks
	await(half, h.log.IsQuiet)

	entries := h.log.Waiting("") // gateways that drain may accept more, and answer for those
	isStored := func() bool {
		ok, _ := h.log.IsArchived(entries)
		return ok
	}
	allLeave := func() bool { return h.others != nil && h.others.AllLeave() }
	await(patience, func() bool { return !allLeave() || isStored() })
	// If all gateways stop at once, the one that writes to the archive is the last.
	await(half, func() bool { return !h.archiver.IsArchiver() || !allLeave() })
	noneStays := allLeave() || len(h.log.View().Peers) == 0
	h.log.Leave()
	h.archiver.Finish(ctx)
	if noneStays && !isStored() {
		h.unstored = h.log.Backlog()
	}
}

// Unstored returns how many messages and changes of kept channels [History.Leave] could hand over
// neither to the database nor to a gateway that stays. h may be nil.
func (h *History) Unstored() int {
	if h == nil {
		return 0
	}
	return h.unstored
}

// host connects the log to the other gateways and the hub.
type host History

// Wake implements [log.Host].
func (h *host) Wake() { sleep.Wake(h.wake) }

// WakeArchiver implements [log.Host].
func (h *host) WakeArchiver() { h.archiver.WakeForEntry() }

// Send implements [log.Host].
func (h *host) Send(to hub.Boot, frame any) (seq uint64, ok bool) {
	if r, ok := frame.(*log.Records); ok {
		return h.others.Send(to, wire.KindRecords, r.Encode())
	}
	return h.others.Send(to, wire.KindInventory, frame.(*log.Inventory).Encode())
}

// Forward implements [log.Host].
func (h *host) Forward(to hub.Boot, channel string, r message.Record, u log.Urgency) (seq uint64, ok bool) {
	pace := link.Pace{Unawaited: u != log.Awaited}
	if u == log.Batched {
		pace.Batch = wire.Batch
	}
	return h.others.SendStored(to, channel, r, pace)
}

// Hurry implements [log.Host].
func (h *host) Hurry(to hub.Boot) { h.others.Hurry(to) }

// HasRoom implements [log.Host].
func (h *host) HasRoom(to hub.Boot) bool { return h.others.HasRoom(to) }

// Deliver implements [log.Host].
func (h *host) Deliver(m *message.Message, store func() (string, bool)) {
	e, isHidden := &hub.Event{Channel: m.Channel}, false
	h.hub.DeliverStored(e, m.Recipients(), func() bool {
		offset, ok := store()
		isHidden = !ok && offset != "" && !m.IsChange
		h.ends.checkRival(m)
		if m.About == "" && !m.IsPiece() {
			(*History)(h).touch(m.Channel, ok)
		}
		m.SetEvent(e)
		e.Offset = offset
		if ok && m.IsChange && !m.IsPiece() {
			(*History)(h).changed(m, e, false)
		}
		return ok
	})
	if isHidden {
		(*History)(h).reconcile(m)
	}
}

// Gap implements [log.Host].
func (h *host) Gap(channel string, apply func() bool) {
	h.hub.DeliverGapIf(channel, apply)
	(*History)(h).touch(channel, false)
}

// GapAll implements [log.Host].
func (h *host) GapAll(cause string) {
	(*History)(h).touch("", false)
	channels := h.hub.DeliverGapAll(hub.AllGateways, true)
	if channels > 0 {
		h.cfg.Logger.Warn("messages may be lost", "channels", channels, "cause", cause)
	}
}

// OffsetAll implements [log.Host].
func (h *host) OffsetAll() {
	for bucket := range hub.Buckets {
		h.hub.DeliverPositions(bucket)
	}
}

// GivenUp implements [log.Host].
func (h *host) GivenUp() {
	h.isGivenUp.Store(true)
	h.metrics.restarts.Inc()
	if h.cfg.OnGivenUp != nil {
		h.cfg.OnGivenUp()
	}
}
