package marks

import (
	"context"
	"encoding/binary"
	"fmt"
	"time"

	"github.com/starling-realtime/starling/gateway/base/codec"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/gateway/mesh/roster"
)

const (
	// beat is the time between two frames to a gateway, if marks move all the time.
	beat = 50 * time.Millisecond
	// pause is the time between two frames while more marks wait to be sent.
	pause = 20 * time.Millisecond
	// frameBytes limits the marks in a frame, which must not delay messages.
	frameBytes = 128 << 10
	// leaveWait is how long a gateway that stops waits for room in its links.
	leaveWait = time.Second
)

// A peer is a connected gateway. If it connects after move 70, it gets all marks up to that move,
// whoever has made them, and then an empty frame. From move 71 on, it only gets this gateway's own,
// because the other gateways send theirs.
type peer struct {
	// connectedAt is the number of the last move before it connected, and sent that of the last move
	// that was sent or skipped.
	connectedAt, sent uint64
	// isTold is set once it was sent the empty frame.
	isTold bool
}

var _ replica.State = (*Table[Read])(nil)

func (*Table[V]) frames() (link.Kind, uint64) {
	var v V
	return v.frames()
}

// Features implements [replica.State].
func (t *Table[V]) Features() uint64 {
	_, features := t.frames()
	return features
}

// Knows implements [replica.State].
func (t *Table[V]) Knows(kind link.Kind) bool {
	own, _ := t.frames()
	return kind == own
}

// Connect implements [replica.State].
func (t *Table[V]) Connect(others replica.Peers) { t.others = others }

// isShared reports whether a gateway has this kind of table, and whether that is known yet.
func (t *Table[V]) isShared(g *roster.Gateway) (isShared, known bool) { return g.Has(t.Features()) }

// LinkChanged implements [replica.State]. After dropped frames, a gateway gets everything again.
func (t *Table[V]) LinkChanged(g *roster.Gateway, e replica.Event) {
	isShared, _ := t.isShared(g)
	t.mu.Lock()
	defer t.mu.Unlock()
	isKnown := t.peers[g.Boot] != nil
	switch {
	case e == replica.Linked && isShared && !isKnown, e == replica.Dropped && isKnown:
		t.peers[g.Boot] = &peer{connectedAt: t.last}
		sleep.Wake(t.wake)
	case e == replica.Removed:
		delete(t.peers, g.Boot)
		delete(t.hasSentAll, g.Boot)
	}
}

// InSync implements [replica.State]: the gateway has sent all marks that it had when it connected.
func (t *Table[V]) InSync(g *roster.Gateway) bool {
	isShared, known := t.isShared(g)
	t.mu.Lock()
	defer t.mu.Unlock()
	return known && (!isShared || t.hasSentAll[g.Boot])
}

// Acked implements [replica.State].
func (*Table[V]) Acked(*roster.Gateway, uint64) {}

// Begin implements [replica.State].
func (*Table[V]) Begin() {}

// AwaitReady implements [replica.State].
func (*Table[V]) AwaitReady(context.Context) {}

// Run implements [replica.State]. It sends moves to the other gateways.
func (t *Table[V]) Run(ctx context.Context) {
	for {
		wait := sleep.ToBeat(beat)
		more := t.Send()
		if more {
			wait = pause
			sleep.Wake(t.wake)
		}
		if !sleep.For(ctx, wait) {
			return
		}
		select {
		case <-t.wake:
		case <-ctx.Done():
			return
		}
	}
}

// Leave implements [replica.State].
func (t *Table[V]) Leave(ctx context.Context) {
	begin := time.Now()
	for {
		more := t.Send()
		if !more || time.Since(begin) >= leaveWait || !sleep.For(ctx, pause) {
			return
		}
	}
}

// Send sends each gateway one frame now, if there is room. It reports whether there is more.
func (t *Table[V]) Send() (more bool) {
	kind, _ := t.frames()
	t.mu.Lock()
	defer t.mu.Unlock()
	for boot, p := range t.peers {
		list, next := t.after(p.sent, frameBytes, p.connectedAt)
		if !p.isTold && p.sent >= p.connectedAt {
			list, next = nil, p.sent // the empty frame goes first, so that new moves cannot delay it
		}
		if len(list) == 0 && p.isTold {
			p.sent = next
			continue
		}
		if t.others.HasRoom(boot) {
			frame := encode(list)
			if !p.isTold && len(list) > 0 {
				frame = append(frame, tagCopy)
			}
			_, isSent := t.others.Send(boot, kind, frame)
			if isSent {
				p.sent = next
				p.isTold = p.isTold || len(list) == 0
			}
		}
		more = more || !p.isTold || p.sent < t.last
	}
	return more
}

// Receive implements [replica.State].
func (t *Table[V]) Receive(from *roster.Gateway, _ link.Kind, body []byte) error {
	list, isCopy, err := parse[V](body)
	if err != nil {
		return err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.hasSentAll[from.Boot] = len(list) == 0 || t.hasSentAll[from.Boot] && !isCopy
	for _, m := range list {
		_, moved := t.merge(m, false)
		if moved {
			t.notify(m)
		}
	}
	t.trim()
	return nil
}

// tagUnchecked comes after the marks of a frame, once for each that has [Read.IsUnchecked]. If the
// first and the third mark have it, the frame ends with 'u', 0, 'u', 2.
const tagUnchecked = 'u'

// tagCopy ends each frame with marks before the empty one. After dropped frames, it tells the
// receiver that all marks are being sent again: see [Table.isOverfull].
const tagCopy = 'c'

func encode[V Value[V]](list []Mark[V]) []byte {
	b := binary.AppendUvarint(nil, uint64(len(list)))
	for _, m := range list {
		b = m.Value.append(codec.AppendText(codec.AppendText(b, m.Name), m.Channel))
	}
	for i := range list {
		if read, ok := any(&list[i].Value).(*Read); ok && read.IsUnchecked {
			b = binary.AppendUvarint(append(b, tagUnchecked), uint64(i))
		}
	}
	return b
}

func parse[V Value[V]](body []byte) (list []Mark[V], isCopy bool, err error) {
	r := codec.NewReader(body)
	for n := r.Count(); n > 0 && r.Err == nil; n-- {
		m := Mark[V]{Key: Key{r.Text(), r.Text()}}
		m.Value = m.Value.read(r)
		list = append(list, m)
	}
	for r.Err == nil && len(r.Rest) > 0 {
		tag := r.Byte()
		if tag != tagUnchecked {
			isCopy = tag == tagCopy
			break
		}
		i := r.Uvarint()
		if i < uint64(len(list)) {
			if read, ok := any(&list[i].Value).(*Read); ok {
				read.IsUnchecked = true
			}
		}
	}
	if r.Err != nil {
		return nil, false, fmt.Errorf("reading marks: %w", r.Err)
	}
	return list, isCopy, nil
}
