package marks

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/codec"
	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/gateway/mesh/roster"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

// A wiring connects tables directly. It loses frames if it is told to.
type wiring struct {
	replica.Peers
	tables map[hub.Boot]*Table[Read]
	sender hub.Boot
	// loss decides which frames are lost. If it is nil, none are.
	loss *rand.Rand
	kind link.Kind
	// full means that there is no room, and closed that frames are refused nevertheless.
	full, closed atomic.Bool
	// sent has the members whose marks were sent, and "end" for empty frames. largest is the size of
	// the largest frame.
	sent    []string
	largest int
}

func (w *wiring) HasRoom(to hub.Boot) bool { return w.tables[to] != nil && !w.full.Load() }

func (w *wiring) Send(to hub.Boot, kind link.Kind, body []byte) (uint64, bool) {
	w.kind = kind
	if w.closed.Load() {
		return 0, false
	}
	w.largest = max(w.largest, len(body))
	list, _, _ := parse[Read](body)
	for _, m := range list {
		w.sent = append(w.sent, m.Name)
	}
	if len(list) == 0 {
		w.sent = append(w.sent, "end")
	}
	if w.loss != nil && w.loss.IntN(2) == 0 {
		return 0, true
	}
	return 0, w.tables[to].Receive(gateway(w.sender), kind, body) == nil
}

// send exchanges everything.
func (w *wiring) send() {
	for boot, t := range w.tables {
		w.sender = boot
		for t.Send() {
		}
	}
}

func read(member, channel string, at int64) Mark[Read] {
	position := message.Position{At: at, Boot: 1 << 63, Number: uint64(at) + 7}
	return Mark[Read]{Key{member, channel}, Read{MID: fmt.Sprint("m", at), Position: position}}
}

// reads returns the parts of a mark.
func reads(member, channel string, at int64) (string, string, Read) {
	return member, channel, read(member, channel, at).Value
}

// gateway returns a connected gateway with history and a database.
func gateway(boot hub.Boot) *roster.Gateway {
	g := roster.New(roster.Config{}, boot, "", time.Time{})
	g.LinkedOut(wire.FeatureHistory | wire.FeatureDeletions)
	return g
}

// Whatever is lost on the way, all tables have the furthest marks once the links have recovered.
func TestTablesAgree(t *testing.T) {
	const gateways = 3
	r := rand.New(rand.NewPCG(1, 0))
	w := &wiring{tables: make(map[hub.Boot]*Table[Read]), loss: r}
	each := func(event replica.Event) {
		for boot, table := range w.tables {
			for other := range w.tables {
				if other != boot {
					table.LinkChanged(gateway(other), event)
				}
			}
		}
	}
	for boot := range hub.Boot(gateways) {
		w.tables[boot] = New[Read](1<<30, nil)
		w.tables[boot].Connect(w)
	}
	each(replica.Linked)
	furthest := make(map[string]int64)
	for range 5000 {
		member, at := fmt.Sprint("u", r.IntN(200)), r.Int64N(1000)
		furthest[member] = max(furthest[member], at)
		got := w.tables[hub.Boot(r.IntN(gateways))].Move(reads(member, "r", at))
		require.GreaterOrEqual(t, got.At, at)
		if r.IntN(10) == 0 {
			w.send()
		}
	}
	w.loss = nil
	each(replica.Dropped)
	w.send()
	for _, table := range w.tables {
		for member, at := range furthest {
			m, ok := table.Get(member, "r")
			require.True(t, ok)
			require.Equal(t, read(member, "r", at).Value, m)
		}
		require.Less(t, len(table.log), 3*len(furthest)+65, "stale entries are removed")
	}
}

// A table tells a new gateway when it has everything, even if marks keep changing.
func TestTheEndIsMarked(t *testing.T) {
	const marks = 2 * frameBytes / entryBytes // more than a frame
	w := &wiring{tables: map[hub.Boot]*Table[Read]{1: New[Read](1<<30, nil), 2: New[Read](1<<30, nil)}, sender: 1}
	a, b := w.tables[1], w.tables[2]
	a.Connect(w)
	for i := range marks {
		a.Move(reads(fmt.Sprint("u", i), "r", 1))
	}
	a.LinkChanged(gateway(2), replica.Linked)
	for i := 0; !b.InSync(gateway(1)); i++ {
		require.Less(t, i, 10)
		a.Move(reads("busy", "r", int64(i+1)))
		a.Send()
	}
	for i := range marks {
		_, ok := b.Get(fmt.Sprint("u", i), "r")
		require.True(t, ok)
	}
	b.LinkChanged(gateway(1), replica.Removed)
	require.False(t, b.InSync(gateway(1)))
}

// A gateway that connects gets everything. Later, it only gets what this gateway's own clients
// change, because the others send the rest.
func TestMarksAreSentOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var moved []string
		a := New(1<<30, func(m Mark[Read]) { moved = append(moved, m.Name) })
		w := &wiring{tables: map[hub.Boot]*Table[Read]{2: New[Read](1<<30, nil)}, sender: 1}
		a.Connect(w)
		ctx, cancel := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { a.Run(ctx) })
		defer running.Wait()
		defer cancel()
		others := encode([]Mark[Read]{read("bob", "r", 1), read("ann", "r", 3)})
		for i, step := range []struct {
			change func()
			want   []string
		}{
			{func() { a.Learn(reads("old", "r", 1)) }, nil},
			{func() { a.Move(reads("ann", "r", 1)); a.Learn(reads("new", "r", 1)) }, nil},
			{func() { a.LinkChanged(gateway(2), replica.Linked) }, []string{"old", "ann", "new", "end"}},
			{func() { a.LinkChanged(gateway(2), replica.Linked) }, nil},
			{func() { a.LinkChanged(gateway(9), replica.Dropped) }, nil},
			{func() { a.Leave(ctx) }, nil},
			{func() { a.Move(reads("ann", "r", 2)) }, []string{"ann"}},
			{func() { a.Move(reads("ann", "r", 2)) }, nil},
			{func() {
				for range 3 {
					require.NoError(t, a.Receive(gateway(3), wire.KindReads, others))
				}
			}, nil},
			{func() { a.Learn(reads("cid", "r", 1)) }, nil},
			{func() { w.full.Store(true); a.Move(reads("dan", "r", 1)) }, nil},
			{func() { w.full.Store(false) }, []string{"dan"}},
			{func() { w.closed.Store(true); a.Move(reads("dan", "r", 2)) }, nil},
			{func() { w.closed.Store(false) }, []string{"dan"}},
			{
				func() { a.LinkChanged(gateway(2), replica.Dropped) },
				[]string{"old", "new", "bob", "ann", "cid", "dan", "end"},
			},
			{func() { a.LinkChanged(gateway(2), replica.Removed); a.Move(reads("eve", "r", 1)) }, nil},
		} {
			w.sent = nil
			step.change()
			time.Sleep(time.Second)
			synctest.Wait()
			require.Equal(t, step.want, w.sent, "step %d", i+1)
			require.Equal(t, i > 1, w.tables[2].InSync(gateway(1)), "step %d", i+1)
		}
		own, _ := a.After(0, 1<<20, true)
		require.Equal(t, []Mark[Read]{read("dan", "r", 2), read("eve", "r", 1)}, own)
		require.Equal(t, []string{"ann", "ann", "bob", "ann", "dan", "dan", "eve"}, moved)
	})
}

// A gateway that stops sends everything first.
func TestLeave(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := New[Read](1<<30, nil), New[Read](1<<30, nil)
		w := &wiring{tables: map[hub.Boot]*Table[Read]{2: b}, sender: 1}
		a.Connect(w)
		a.LinkChanged(gateway(2), replica.Linked)
		for i := range 10 * frameBytes / entryBytes {
			a.Move(reads(fmt.Sprint("u", i), "r", 1))
		}
		a.Leave(t.Context())
		require.Len(t, b.marks, len(a.marks))
		require.LessOrEqual(t, w.largest, frameBytes)
		require.Equal(t, "end", w.sent[0], "there were no marks when it connected")
		require.Equal(t, wire.KindReads, w.kind)

		// It continues as long as any gateway lacks something. The order of gateways is random.
		for boot := hub.Boot(3); boot < 8; boot++ {
			w.tables[boot] = New[Read](1, nil)
			a.LinkChanged(gateway(boot), replica.Linked)
			a.Move(reads("ann", "r", int64(boot)))
			a.Leave(t.Context())
			require.True(t, w.tables[boot].InSync(gateway(1)))
		}

		w.full.Store(true)
		a.Move(reads("late", "r", 1))
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		a.Leave(ctx) // gives up
	})
}

func TestOldestMarksAreForgotten(t *testing.T) {
	table := New[Read](10*(entryBytes+4)+1, nil)
	for i := range 20 {
		table.Move(reads("u", fmt.Sprintf("%c", 'a'+i), 1))
		table.Move(reads("u", "a", int64(i+1))) // always the newest but one
	}
	_, kept := table.Get("u", "a")
	require.True(t, kept)
	_, kept = table.Get("u", "b")
	require.False(t, kept)
	require.Len(t, table.marks, 10)
	require.LessOrEqual(t, table.bytes, table.limit)

	table = New[Read](2*(entryBytes+4), nil)
	for i, channel := range []string{"a", "b", "a", "c"} {
		table.Move(reads("u", channel, int64(i)))
	}
	own, _ := table.After(0, 1000, true)
	require.Equal(t, []Mark[Read]{read("u", "a", 2), read("u", "c", 3)}, own)

	table = New[Read](1, nil)
	table.Move(reads("u", "a", 1))
	table.Move(reads("u", "b", 1))
	require.Len(t, table.marks, 1, "the newest one stays")

	long := strings.Repeat("x", 100)
	for _, m := range []Mark[Read]{{Name: long}, {Channel: long}, {Value: Read{MID: long}}} {
		table = New[Read](2*entryBytes+len(long), nil)
		table.Learn(reads("u", "a", 1))
		table.Learn(m.Name, m.Channel, m.Value)
		require.Len(t, table.marks, 1, "all texts count: %+v", m)
	}
}

// A new gateway sends back a copy that is older than the table, in frames of any size.
func TestAnOlderCopyPushesOutNoRecentMarks(t *testing.T) {
	for _, perFrame := range []int{1, 3, 10} {
		table := New[Read](10*(entryBytes+4), nil)
		for _, channel := range "abcdefghij" {
			table.Move(reads("u", string(channel), 1))
		}
		copied, _ := table.After(0, frameBytes, false)
		for _, channel := range "klmn" {
			table.Move(reads("u", string(channel), 1))
		}
		for frame := range slices.Chunk(copied, perFrame) {
			require.NoError(t, table.Receive(gateway(2), wire.KindReads, encode(frame)))
		}
		require.NoError(t, table.Receive(gateway(2), wire.KindReads, encode[Read](nil)))
		for _, channel := range "klmn" {
			require.Contains(t, table.Named("u"), string(channel), "%d in each frame", perFrame)
		}
		require.LessOrEqual(t, table.bytes, table.limit)
	}
}

// After a split, the other side sends all of its marks again. This side has forgotten the oldest.
func TestACopyAfterASplitPushesOutNoRecentMarks(t *testing.T) {
	const perFrame = frameBytes / entryBytes
	w := &wiring{tables: map[hub.Boot]*Table[Read]{1: New[Read](4*frameBytes, nil), 2: New[Read](4*frameBytes, nil)}}
	a, b := w.tables[1], w.tables[2]
	b.Connect(w)
	for i := range 4 * perFrame {
		b.Move(reads("before", fmt.Sprint(i), 1))
	}
	b.LinkChanged(gateway(1), replica.Linked)
	w.send()
	for i := range perFrame {
		a.Move(reads("during", fmt.Sprint(i), 1))
	}
	b.LinkChanged(gateway(1), replica.Dropped)
	w.send()
	require.Len(t, a.Named("during"), perFrame)
	require.True(t, a.InSync(gateway(2)))
	require.LessOrEqual(t, a.bytes, a.limit)
}

func TestACopyWithoutAnEndIsLimited(t *testing.T) {
	table := New[Read](10*(entryBytes+4), nil)
	for channel := 'a'; channel <= 'z'; channel++ {
		frame := encode([]Mark[Read]{read("u", string(channel), 1)})
		require.NoError(t, table.Receive(gateway(2), wire.KindReads, frame))
	}
	require.Len(t, table.Named("u"), 20)
	table.LinkChanged(gateway(2), replica.Removed)
	table.Move(reads("u", "z", 2))
	require.Len(t, table.Named("u"), 10)
}

func TestOwnMarksComeInParts(t *testing.T) {
	table := New[Read](1<<20, nil)
	a, b, c := read("u", "a", 2), read("u", "b", 2), read("u", "c", 2)
	for _, m := range []Mark[Read]{a, b, c} {
		require.Equal(t, m.Value, table.Move(m.Name, m.Channel, m.Value))
	}
	require.Equal(t, a.Value, table.Move(reads("u", "a", 1)), "it is already further")
	next := uint64(0)
	for _, want := range [][]Mark[Read]{{a, b}, {c}, nil} {
		var list []Mark[Read]
		list, next = table.After(next, 2*(entryBytes+4), true)
		require.Equal(t, want, list)
	}
}

// Marks that change all the time are sent once per beat.
func TestChangesAreCombined(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, w := New[Read](1<<20, nil), &wiring{tables: map[hub.Boot]*Table[Read]{2: New[Read](0, nil)}}
		a.Connect(w)
		a.LinkChanged(gateway(2), replica.Linked)
		go a.Run(t.Context())
		for at := range int64(5) {
			synctest.Wait()
			a.Move(reads("ann", "r", at))
		}
		time.Sleep(beat)
		synctest.Wait()
		require.Equal(t, []string{"end", "ann"}, w.sent)
	})
}

// Frames are exchanged between releases, so their bytes must not change.
func TestWireFormat(t *testing.T) {
	requireFrame(t, wire.KindReads, read("ann", "r", 5), "\x01\x03ann\x01r\x02m5\x05\x80\x00\x00\x00\x00\x00\x00\x00\x0c")
	requireFrame(t, wire.KindRenewals, Mark[Renewal]{Key{"ann", ""}, 300},
		"\x01\x03ann\x00\x00\xac\x02\x00\x00\x00\x00\x00\x00\x00\x00\x00")
	requireFrame(t, wire.KindDeletions, Mark[Deletion]{Key{"m", "r"}, Deletion(message.Delete)}, "\x01\x01m\x01r\x00")
	requireFrame(t, wire.KindDeletions, Mark[Deletion]{Key{"m", "r"}, Deletion(message.Erase)}, "\x01\x01m\x01r\x01")
	requireFrame(t, wire.KindOutboxRows, Mark[OutboxPublisher]{Key{"m", "r"}, 7},
		"\x01\x01m\x01r\x00\x00\x00\x00\x00\x00\x00\x07")
}

func requireFrame[V Value[V]](t *testing.T, kind link.Kind, m Mark[V], frame string) {
	t.Helper()
	require.Equal(t, frame, string(encode([]Mark[V]{m})))
	table := New[V](0, nil)
	require.True(t, table.Knows(kind))
	for n := range len(frame) {
		require.ErrorIs(t, table.Receive(gateway(2), kind, []byte(frame[:n])), codec.ErrTruncated)
	}
	require.False(t, table.InSync(gateway(2)))
	require.NoError(t, table.Receive(gateway(2), kind, []byte(frame)))
	got, _ := table.Get(m.Name, m.Channel)
	require.Equal(t, m.Value, got)
}

func TestErasureOverridesDeletion(t *testing.T) {
	const deleted, erased = Deletion(message.Delete), Deletion(message.Erase)
	table := New[Deletion](1<<20, nil)
	require.Equal(t, deleted, table.Move("m", "r", deleted))
	require.Equal(t, erased, table.Move("m", "r", erased))
	require.Equal(t, erased, table.Move("m", "r", deleted))
}

// A gateway without a kind of marks gets none of them, and nobody waits for its own.
func TestGatewayWithoutADatabase(t *testing.T) {
	table, w := New[Deletion](1<<20, nil), &wiring{tables: map[hub.Boot]*Table[Read]{2: New[Read](0, nil)}}
	table.Connect(w)
	g := roster.New(roster.Config{}, 2, "", time.Time{})
	require.False(t, table.InSync(g), "its settings are not known yet")
	g.LinkedOut(wire.FeatureHistory)
	table.LinkChanged(g, replica.Linked)
	table.Move("m", "r", Deletion(message.Delete))
	require.False(t, table.Send())
	require.Empty(t, w.sent)
	require.True(t, table.InSync(g))
}

func TestForget(t *testing.T) {
	table := New[Read](3*(entryBytes+6), nil)
	table.Move(reads("bob", "a", 1))
	table.Move(reads("ann", "a", 1))
	table.Move(reads("ann", "b", 1))
	table.Forget("ann")
	_, ok := table.Get("ann", "a")
	require.False(t, ok)
	table.Move(reads("cid", "a", 1)) // there is room again
	list, _ := table.After(0, 1<<20, false)
	require.Equal(t, []Mark[Read]{read("bob", "a", 1), read("cid", "a", 1)}, list)
}

func TestIsFullSince(t *testing.T) {
	table := New[Renewal](100*(entryBytes+2), nil)
	for i := range 100 {
		require.Equal(t, i > 75, table.IsFullSince(0), "%d marks", i)
		table.Move(fmt.Sprintf("%02d", i), "", 1)
	}
	require.False(t, table.IsFullSince(table.Last()/2), "older marks are forgotten first")
}

func FuzzParse(f *testing.F) {
	f.Add(encode([]Mark[Read]{read("ann", "r", 5), read("bob", "", 0)}))
	f.Fuzz(func(t *testing.T, body []byte) {
		list, _, err := parse[Read](body)
		if err != nil {
			return
		}
		again, _, err := parse[Read](encode(list))
		require.NoError(t, err)
		require.Equal(t, list, again)
	})
}
