package gateway_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http/httptest"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
)

// slowLine returns a listener, and a connection to it that carries 30 KB/s. Both are in a network
// namespace of their own.
func slowLine(t *testing.T) (net.Listener, net.Conn) {
	t.Helper()
	if os.Geteuid() != 0 {
		t.Skip("needs root, to limit the rate of a connection")
	}
	for _, tool := range []string{"ip", "tc"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skipf("needs %s, which is part of iproute2", tool)
		}
	}
	var ln net.Listener
	var conn net.Conn
	var why string
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread() // until the goroutine ends, and the thread with it
		if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
			why = fmt.Sprintf("no permission to create a network namespace: %v", err)
			return
		}
		for _, command := range []string{
			"ip link set lo up mtu 1500",
			"tc qdisc add dev lo root tbf rate 240kbit burst 3000 limit 1500000",
		} {
			args := strings.Fields(command)
			if out, err := exec.CommandContext(t.Context(), args[0], args[1:]...).CombinedOutput(); err != nil {
				why = fmt.Sprintf("%s: %v: %s", command, err, out)
				return
			}
		}
		var err error
		if ln, err = net.Listen("tcp", "127.0.0.1:0"); err == nil {
			conn, err = net.Dial("tcp", ln.Addr().String())
		}
		if err != nil {
			t.Errorf("connecting: %v", err)
		}
	}()
	<-done
	if why != "" {
		t.Skip(why)
	}
	require.NotNil(t, conn)
	return ln, conn
}

// Ten members move 60 times a second, which is four times as much as the subscriber's line carries.
// It sees where they are now, gets all chat messages in order, and is never disconnected.
func TestSignalsOnASlowLine(t *testing.T) {
	t.Parallel()
	t.Run("direct", func(t *testing.T) {
		t.Parallel()
		testSlowLine(t, func(s *server, ln net.Listener) {
			slow := httptest.NewUnstartedServer(s.Handler())
			slow.Listener = ln
			slow.Start()
			t.Cleanup(slow.Close)
		})
	})
	t.Run("behind a proxy", func(t *testing.T) {
		t.Parallel()
		testSlowLine(t, func(s *server, ln net.Listener) {
			go func() {
				client, err := ln.Accept()
				if err != nil {
					return
				}
				defer client.Close()
				gateway, err := net.Dial("tcp", s.Address())
				if err != nil {
					return
				}
				defer gateway.Close()
				go func() { _, _ = io.Copy(gateway, client) }()
				_, _ = io.Copy(client, gateway) // the kernel holds what the client has not received
			}()
			t.Cleanup(func() { _ = ln.Close() })
		})
	})
}

func testSlowLine(t *testing.T, accept func(*server, net.Listener)) {
	t.Helper()
	ln, conn := slowLine(t)
	s := serveCluster(t, 1, keepHistory)[0]
	accept(s, ln)
	dialer := websocket.Dialer{NetDial: func(string, string) (net.Conn, error) { return conn, nil }}
	phone := &peer{Client: raw.ConnectWith(t, dialer, "ws://"+ln.Addr().String()+"/ws?member=phone", nil), t: t}
	phone.expect("welcome")
	phone.say(`{"type":"join","id":1,"payload":{"channel":"chat","presence":"none"}}`)
	phone.expect("reply")

	const members, moves, every = 10, 300, time.Second / 60
	var publishers []*peer
	for i := range members {
		p := s.member(fmt.Sprint("m", i))
		p.say(`{"type":"join","id":1,"payload":{"channel":"chat","presence":"none"}}`)
		p.expect("reply")
		publishers = append(publishers, p)
	}
	begin := time.Now()
	var published sync.WaitGroup
	for i, p := range publishers {
		go func() {
			for err := error(nil); err == nil; _, _, err = p.ReadMessage() {
			}
		}()
		published.Go(func() {
			ticker := time.NewTicker(every)
			defer ticker.Stop()
			for move := 1; move <= moves; move++ {
				<-ticker.C
				if err := p.WriteMessage(websocket.TextMessage, fmt.Appendf(nil, `{"type":"publish","payload":{"channel":"chat",`+
					`"type":"cursor","payload":{"move":%d,"at":%d},"store":false,"latest":"cursor"}}`,
					move, time.Since(begin).Milliseconds())); err != nil {
					t.Errorf("publishing: %v", err)
					return
				}
				if i == 0 && move%60 == 0 {
					text := fmt.Appendf(nil, `{"type":"publish","payload":{"channel":"chat","type":"text","payload":%d}}`, move/60)
					if err := p.WriteMessage(websocket.TextMessage, text); err != nil {
						t.Errorf("publishing: %v", err)
					}
				}
			}
		})
	}

	var bytes, afterLast atomic.Int64
	var counted sync.WaitGroup
	counted.Go(func() {
		published.Wait()
		afterLast.Store(bytes.Load())
	})
	var texts []int
	var lag []int64
	final := make(map[string]bool)
	for len(final) < members || len(texts) < moves/60 {
		require.NoError(t, phone.SetReadDeadline(time.Now().Add(patience)))
		_, data, err := phone.ReadMessage()
		require.NoError(t, err, "after %s", time.Since(begin))
		bytes.Add(int64(len(data)))
		var f frame
		require.NoError(t, json.Unmarshal(data, &f))
		if f.Type == "text" {
			var n int
			require.NoError(t, json.Unmarshal(f.Payload, &n))
			texts = append(texts, n)
		}
		if f.Type != "cursor" {
			continue
		}
		var cursor struct{ Move, At int64 }
		require.NoError(t, json.Unmarshal(f.Payload, &cursor))
		require.False(t, final[f.From], "the last move comes last")
		if cursor.Move == moves {
			final[f.From] = true
		}
		lag = append(lag, time.Since(begin).Milliseconds()-cursor.At)
	}
	counted.Wait()
	require.Equal(t, numbers(1, moves/60), texts)
	require.Equal(t, numbers(1, moves/60), s.all("chat"))
	slices.Sort(lag)
	behind := bytes.Load() - afterLast.Load()
	t.Logf("%d of %d moves arrived, %d ms late (median), %d ms at most, the last ones after %d bytes",
		len(lag), members*moves, lag[len(lag)/2], lag[len(lag)-1], behind)
	// Usually, this is far less than the 30 KB of a second. Without signals, it would be half a
	// megabyte.
	require.Less(t, behind, int64(300_000))
}
