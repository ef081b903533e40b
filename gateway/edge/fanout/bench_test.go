package fanout

import (
	"fmt"
	"io"
	"net"
	"os"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/stretchr/testify/require"
)

// voidConn is a RawConn that writes to /dev/null.
type voidConn struct {
	syscall.RawConn
	fd uintptr
}

func (c voidConn) Write(f func(uintptr) bool) error {
	f(c.fd)
	return nil
}

// intoVoid makes sockets write to /dev/null.
func intoVoid(t testing.TB, sockets []*Socket) {
	t.Helper()
	null, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	require.NoError(t, err)
	t.Cleanup(func() { null.Close() })
	for _, s := range sockets {
		s.raw = voidConn{fd: null.Fd()}
	}
}

func TestEnqueueAndFlushAllocateNothing(t *testing.T) {
	const sockets, frames = 100, 20
	p := newPool(t, Options{})
	all := make([]*Socket, sockets)
	for i := range all {
		all[i], _, _ = attached(t, p)
	}
	intoVoid(t, all)
	frame := text(strings.Repeat("x", 200))
	round := func() {
		// Otherwise, the lengths of the queues would depend on when the shards run.
		for _, sh := range p.shards {
			sh.passing.Lock()
		}
		for range frames {
			for _, s := range all {
				require.NoError(t, s.Enqueue(frame))
			}
		}
		for _, sh := range p.shards {
			sh.passing.Unlock()
		}
		waitWritten(p)
	}
	for range 10 {
		round()
	}
	allocs := testing.AllocsPerRun(10, round)
	require.Less(t, allocs/(sockets*frames), 0.01, "allocations per frame")
}

// A shard limits the total capacity of the queue slices that it keeps for reuse.
func TestSpareQueueSlicesAreLimited(t *testing.T) {
	p := newPool(t, Options{Shards: 1})
	sh := p.shards[0]
	sh.passing.Lock()
	defer sh.passing.Unlock()
	spare := func() (capacity int) {
		for _, frames := range sh.spare {
			capacity += cap(frames)
		}
		return capacity
	}
	sh.emptied = [][][]byte{nil, make([][]byte, 0, maxSpareSlice+1)}
	sh.recycle()
	require.Empty(t, sh.spare)
	for range 3 {
		for range 2 * maxSpareFrames / maxSpareSlice {
			sh.emptied = append(sh.emptied, make([][]byte, 0, maxSpareSlice))
		}
		sh.recycle()
		require.Equal(t, maxSpareFrames, spare())
		s, _, _ := attached(t, p)
		require.NoError(t, s.Enqueue(text("x")))
		require.Equal(t, maxSpareFrames-maxSpareSlice, spare())
	}
}

// Otherwise closed sockets would stay in memory until the next burst.
func TestShardsKeepNoSocketsAfterAPass(t *testing.T) {
	p := newPool(t, Options{Shards: 1})
	sockets, _ := attachedMany(t, p, 20)
	for range 3 {
		for _, s := range sockets {
			require.NoError(t, s.Enqueue(text("x")))
		}
		waitWritten(p)
	}
	sh := p.shards[0]
	sh.passing.Lock() // after the last pass
	defer sh.passing.Unlock()
	sh.mu.Lock()
	defer sh.mu.Unlock()
	for _, list := range [][]*Socket{sh.taken, sh.dirty} {
		for _, s := range list[:cap(list)] {
			require.Nil(t, s)
		}
	}
}

func TestIdleSocketIsSmall(t *testing.T) {
	require.LessOrEqual(t, unsafe.Sizeof(Socket{}), uintptr(288))
	p := newPool(t, Options{})
	before := runtime.NumGoroutine()
	s, _, client := attached(t, p)
	require.NoError(t, s.Enqueue(text(strings.Repeat("x", 100))))
	_, err := client.Read(make([]byte, 200))
	require.NoError(t, err)
	eventually(t, func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		return s.queue.frames == nil && !s.catchingUp && s.timer == nil
	}, "the socket stays busy")
	eventually(t, func() bool { return runtime.NumGoroutine() <= before }, "the socket keeps a goroutine")
}

func benchPool(b *testing.B, sockets int, opts Options) (*Pool, []*Socket) {
	b.Helper()
	p := newPool(b, opts)
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(b, err)
	b.Cleanup(func() { ln.Close() })
	all := make([]*Socket, sockets)
	for i := range all {
		client, err := net.Dial("tcp", ln.Addr().String())
		require.NoError(b, err)
		server, err := ln.Accept()
		require.NoError(b, err)
		b.Cleanup(func() { client.Close() })
		go func() { _, _ = io.Copy(io.Discard, client) }()
		all[i], err = p.Attach(server, SocketOptions{})
		require.NoError(b, err)
	}
	return p, all
}

func waitWritten(p *Pool) {
	for {
		left := int64(0)
		for _, sh := range p.shards {
			left += sh.queued.Load() + sh.blocked.Load()
		}
		if left == 0 {
			return
		}
		time.Sleep(20 * time.Microsecond)
	}
}

// BenchmarkEnqueue measures Enqueue without the cost of network writes.
func BenchmarkEnqueue(b *testing.B) {
	frame := text(strings.Repeat("x", 200))
	for _, sockets := range []int{1, 1000} {
		b.Run(fmt.Sprintf("sockets=%d", sockets), func(b *testing.B) {
			_, all := benchPool(b, sockets, Options{MaxQueueBytes: 1 << 30, LagBytes: 1 << 40})
			intoVoid(b, all)
			b.ReportAllocs()
			b.ResetTimer()
			for i := range b.N {
				if err := all[i%sockets].Enqueue(frame); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// BenchmarkFlush measures passes over 1,000 sockets with k frames each, without the cost of network
// writes. One operation is one frame.
func BenchmarkFlush(b *testing.B) {
	const sockets = 1000
	frame := text(strings.Repeat("x", 200))
	for _, k := range []int{1, 8} {
		b.Run(fmt.Sprintf("sockets=%d/frames=%d", sockets, k), func(b *testing.B) {
			p, all := benchPool(b, sockets, Options{Shards: 1})
			intoVoid(b, all)
			round := func() {
				for range k {
					for _, s := range all {
						if err := s.Enqueue(frame); err != nil {
							b.Fatal(err)
						}
					}
				}
				waitWritten(p)
			}
			round() // allocates the queues
			b.ReportAllocs()
			b.ResetTimer()
			for n := 0; n < b.N; n += sockets * k {
				round()
			}
		})
	}
}

// BenchmarkUncork writes one frame to each of a few sockets inline, without the cost of network
// writes. One operation is one frame.
func BenchmarkUncork(b *testing.B) {
	const sockets = 10
	frame := text(strings.Repeat("x", 200))
	p, all := benchPool(b, sockets, Options{Shards: 2})
	intoVoid(b, all)
	round := func() {
		p.Cork()
		for _, s := range all {
			if err := s.Enqueue(frame); err != nil {
				b.Fatal(err)
			}
		}
		p.Uncork()
	}
	round() // allocates the queues
	b.ReportAllocs()
	b.ResetTimer()
	for n := 0; n < b.N; n += sockets {
		round()
	}
}
