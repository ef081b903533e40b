package drain

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/protocol"
)

// A site is a gateway with clients and peers, and records what happens to them. Its times are
// relative to its start.
type site struct {
	*Drainer
	ctx    context.Context // ends the drains
	began  time.Time
	log    bytes.Buffer
	flush  func(context.Context) error
	closed bool // no more goroutines may start

	opening atomic.Int64 // connections that are not clients yet

	mu        sync.Mutex
	clients   []*member
	peers     []Peer
	announced []bool
}

// A member is a client.
type member struct {
	site  *site
	moves Moves
	stays bool // ignores requests to move
	// connects is how long it needs for another connection.
	connects time.Duration

	closing bool
	asked   []time.Duration
	after   time.Duration
	overlap time.Duration
	reason  string
	closed  time.Duration
	code    protocol.CloseCode
}

func (m *member) Moves() *Moves { return &m.moves }

func (m *member) IsClosing() bool {
	m.site.mu.Lock()
	defer m.site.mu.Unlock()
	return m.closing
}

func (m *member) Move(reason string, after, overlap time.Duration) {
	m.site.mu.Lock()
	defer m.site.mu.Unlock()
	m.asked, m.overlap = append(m.asked, time.Since(m.site.began)), overlap
	m.reason, m.after = reason, after
	m.moves.Settle(time.Since(m.site.began).Milliseconds())
	if !m.stays {
		time.AfterFunc(after+m.connects+overlap, m.leave)
	}
}

func (m *member) End(code protocol.CloseCode, _ string) bool {
	m.site.mu.Lock()
	defer m.site.mu.Unlock()
	if m.closing {
		return false
	}
	m.closing, m.closed, m.code = true, time.Since(m.site.began), code
	time.AfterFunc(100*time.Millisecond, m.remove) // once it has read its last messages
	return true
}

// leave disconnects the client on its own account.
func (m *member) leave() {
	m.site.Left(m)
	m.remove()
}

func (m *member) remove() {
	m.site.mu.Lock()
	defer m.site.mu.Unlock()
	m.site.clients = slices.DeleteFunc(m.site.clients, func(o *member) bool { return o == m })
}

func (s *site) Each(fn func(Client)) {
	s.mu.Lock()
	list := slices.Clone(s.clients)
	s.mu.Unlock()
	for _, m := range list {
		fn(m)
	}
}

func (s *site) Len() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.clients)
}

func (s *site) Open() int { return s.Len() + int(s.opening.Load()) }

func (s *site) Peers() []Peer {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.peers)
}

func (s *site) setPeers(peers ...Peer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.peers = peers
}

func (s *site) Announce(draining bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.announced = append(s.announced, draining)
}

func (s *site) Flush(ctx context.Context) error {
	if s.flush == nil {
		return nil
	}
	return s.flush(ctx)
}

// add connects clients.
func (s *site) add(count int, stay bool) []*member {
	s.mu.Lock()
	defer s.mu.Unlock()
	added := make([]*member, count)
	for i := range added {
		added[i] = &member{site: s, stays: stay}
	}
	s.clients = append(s.clients, added...)
	return added
}

// until waits until a time since the site's start.
func (s *site) until(at time.Duration) {
	time.Sleep(time.Until(s.began.Add(at)))
	synctest.Wait()
}

func (s *site) start(r Request) bool { return s.Start(s.ctx, r) }

func (s *site) phase() string { return s.Status().Phase }

// withSite runs a test of a gateway that is deregistered for 5 seconds. Its clients then have 30
// seconds to move, and are closed within 10 seconds.
func withSite(t *testing.T, test func(t *testing.T, s *site)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		s := &site{began: time.Now(), peers: []Peer{{Takes: true, PerSecond: 1000, Room: 1000}}}
		var running sync.WaitGroup
		defer running.Wait()
		var cancel context.CancelFunc
		s.ctx, cancel = context.WithCancel(t.Context())
		defer cancel()
		s.Drainer = New(Options{
			Deregister: 5 * time.Second, Window: 30 * time.Second, Close: 10 * time.Second, Clients: s, Peers: s,
			Go: func(fn func()) bool {
				if !s.closed {
					running.Go(fn)
				}
				return !s.closed
			},
			Logger: slog.New(slog.NewTextHandler(&s.log, nil)), Registerer: prometheus.NewRegistry(),
		})
		test(t, s)
	})
}

func TestClientsMoveWithinTheWindow(t *testing.T) {
	withSite(t, func(t *testing.T, s *site) {
		early := s.add(399, false)
		require.True(t, s.start(Request{Reason: "test"}))
		require.True(t, s.IsDraining())
		require.Equal(t, 399, s.Status().Connections)
		s.until(4 * time.Second)
		early = append(early, s.add(1, false)...)
		s.until(4900 * time.Millisecond)
		require.False(t, s.Refuses(), "load balancers may still send clients")
		require.Equal(t, PhaseAnnounced, s.phase())
		s.until(5100 * time.Millisecond)
		require.True(t, s.Refuses())
		require.Equal(t, PhaseMoving, s.phase())

		s.until(time.Minute)
		var times []time.Duration
		var longest time.Duration
		for _, m := range early {
			require.Len(t, m.asked, 1)
			require.Equal(t, maxOverlap, m.overlap)
			require.Equal(t, "drain", m.reason)
			times, longest = append(times, m.asked[0]), max(longest, m.after)
		}
		require.InDelta(t, 75, longest.Milliseconds(), 25, "delays spread the clients over one step")
		require.False(t, slices.IsSorted(times), "the order is random")
		slices.Sort(times)
		// The last 7 seconds are for connecting and for the overlap.
		require.InDelta(t, 5, times[0].Seconds(), 0.5)
		require.Less(t, times[0], times[2], "no burst at the start")
		require.InDelta(t, 5+23.0/2, times[200].Seconds(), 1)
		require.InDelta(t, 5+23, times[399].Seconds(), 0.5)
		status := s.Status()
		require.Equal(t, []string{PhaseDrained, "test"}, []string{status.Phase, status.Reason})
		require.Equal(t, s.began, *status.StartedAt)
		require.Equal(t, []int{399, 400, 0, 0}, []int{status.AtStart, status.Moved, status.Forced, status.Connections})
		require.InDelta(t, 400, counted(t, s.metrics.asked), 0)
		require.InDelta(t, 400, counted(t, s.metrics.moved), 0)
		require.Equal(t, []bool{true}, s.announced)
		require.Contains(t, s.log.String(), "msg=drained moved=400 forced=0")
	})
}

func TestSlowClientsGetTheTimeThatIsLeft(t *testing.T) {
	for name, test := range map[string]struct {
		clients          int
		window, connects time.Duration
	}{
		"a few":          {35, 30 * time.Second, 24 * time.Second},
		"a short window": {35, 5 * time.Second, 1500 * time.Millisecond},
		"many":           {900, 30 * time.Second, 4500 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			withSite(t, func(t *testing.T, s *site) {
				for _, m := range s.add(test.clients, false) {
					m.connects = test.connects
				}
				require.True(t, s.start(Request{Window: test.window}))
				<-s.finish()
				require.Equal(t, []int{test.clients, 0}, []int{s.Status().Moved, s.Status().Forced})
			})
		})
	}
}

// The peers are so busy that some clients are only asked at the end of the window, and some never.
func TestClientsThatAreAboutToMoveAreClosedLast(t *testing.T) {
	withSite(t, func(t *testing.T, s *site) {
		s.setPeers(Peer{Takes: true, PerSecond: 2, Room: 1000})
		clients := s.add(100, false)
		<-s.finish()
		for _, m := range clients {
			require.Equal(t, len(m.asked) == 0, m.closing)
		}
	})
}

func TestClientsThatStayAreClosed(t *testing.T) {
	withSite(t, func(t *testing.T, s *site) {
		clients := s.add(51, true)
		clients[0].closing = true // on its own account
		require.True(t, s.start(Request{}))
		s.until(6 * time.Second)
		leaves := slices.IndexFunc(clients, func(m *member) bool { return !m.closing && len(m.asked) == 0 })
		clients[leaves].End(protocol.CloseExpired, "")
		s.until(34900 * time.Millisecond)
		require.Empty(t, clients[leaves].asked, "it is closing already")
		require.Equal(t, PhaseMoving, s.phase())
		clients = slices.Delete(clients, leaves, leaves+1)
		s.until(36 * time.Second)
		require.Equal(t, PhaseClosing, s.phase())
		require.ErrorIs(t, s.Cancel(), ErrTooLate)
		s.until(time.Minute)
		var times []time.Duration
		for _, m := range clients[1:] {
			require.Equal(t, protocol.CloseRestart, m.code)
			times = append(times, m.closed)
		}
		slices.Sort(times)
		// The last second is for delivering their last messages.
		require.InDelta(t, 35, times[0].Seconds(), 0.5)
		require.Less(t, times[0], times[1], "no burst at the start")
		require.InDelta(t, 35+9.0/2, times[24].Seconds(), 1)
		require.InDelta(t, 35+9, times[48].Seconds(), 0.5)
		require.Empty(t, clients[0].asked)
		require.Equal(t, 49, s.Status().Forced)
		require.InDelta(t, 49, counted(t, s.metrics.forced), 0)
		require.Zero(t, s.Status().Moved)
		require.Equal(t, PhaseDrained, s.phase())
	})
}

func TestLeaseMustBeRenewed(t *testing.T) {
	withSite(t, func(t *testing.T, s *site) {
		s.add(1, true)
		require.NoError(t, s.Cancel(), "there is none")
		require.True(t, s.start(Request{Lease: 10 * time.Second}))
		s.until(9 * time.Second)
		require.False(t, s.start(Request{}))
		require.Equal(t, s.began.Add(10*time.Second), *s.Status().LeaseUntil, "without a lease, this changes nothing")
		require.False(t, s.start(Request{Lease: 10 * time.Second}))
		s.until(19*time.Second - time.Millisecond)
		require.Equal(t, PhaseMoving, s.phase())
		s.until(19*time.Second + time.Millisecond)
		require.Equal(t, PhaseServing, s.phase())
		require.False(t, s.Refuses() || s.IsDraining())
		require.Equal(t, []bool{true, false}, s.announced)
		require.InDelta(t, 1, counted(t, s.metrics.canceled.WithLabelValues("lease")), 0)

		require.True(t, s.start(Request{}))
		require.False(t, s.start(Request{Lease: time.Second}))
		require.Nil(t, s.Status().LeaseUntil, "a drain without a lease never gets one")
		require.NoError(t, s.Cancel())
	})
}

// A lease that expires while clients are being closed cancels the drain after that.
func TestLeaseExpiresWhileClosing(t *testing.T) {
	withSite(t, func(t *testing.T, s *site) {
		s.add(20, true)
		require.True(t, s.start(Request{Lease: 37 * time.Second}))
		s.until(40 * time.Second)
		require.Equal(t, PhaseClosing, s.phase())
		s.until(time.Minute)
		require.Equal(t, PhaseServing, s.phase())
	})
}

func (s *site) finish() <-chan struct{} { return s.Finish(s.ctx, "shutdown") }

func TestShutdownDrainsAlthoughAnOperatorCancels(t *testing.T) {
	withSite(t, func(t *testing.T, s *site) {
		s.add(1, true)
		require.True(t, s.start(Request{}))
		require.NoError(t, s.Cancel())
		done := s.finish()
		require.ErrorIs(t, s.Cancel(), ErrStopping)
		<-done
		require.Zero(t, s.Len())
		require.Equal(t, "shutdown", s.Status().Reason)
	})
}

// A shutdown limits a drain that has begun to the usual window, in any phase.
func TestFinishShortensTheWindow(t *testing.T) {
	for _, at := range []time.Duration{time.Second, time.Minute} {
		withSite(t, func(t *testing.T, s *site) {
			client := s.add(1, true)[0]
			require.True(t, s.start(Request{Window: time.Hour, Lease: at + time.Second}))
			require.InDelta(t, 3600, s.Status().WindowSeconds, 0)
			s.until(at)
			done := s.finish()
			require.InDelta(t, 30, s.Status().WindowSeconds, 0)
			require.Nil(t, s.Status().LeaseUntil)
			require.ErrorIs(t, s.Cancel(), ErrStopping)
			<-done
			require.InDelta(t, (max(at, 5*time.Second) + 30*time.Second).Seconds(), client.closed.Seconds(), 0.5)
			require.Equal(t, PhaseDrained, s.phase())
			require.NotContains(t, s.log.String(), "lease expired")
		})
	}
}

// A shorter window than usual stays as it is.
func TestFinishKeepsAShortWindow(t *testing.T) {
	withSite(t, func(t *testing.T, s *site) {
		client := s.add(1, true)[0]
		require.True(t, s.start(Request{Window: 3 * time.Second}))
		s.until(6 * time.Second)
		<-s.finish()
		require.InDelta(t, 8, client.closed.Seconds(), 0.5)
		require.InDelta(t, 3, s.Status().WindowSeconds, 0)
		require.Equal(t, time.Second, client.overlap, "a third of the window")
	})
}

// Clients count as moved if the current drain asked them to.
func TestOnlyAskedClientsCountAsMoved(t *testing.T) {
	withSite(t, func(t *testing.T, s *site) {
		clients := s.add(4, true)
		clients[0].leave()
		require.True(t, s.start(Request{}))
		clients[1].leave()
		s.until(34 * time.Second)
		require.Len(t, clients[2].asked, 1)
		require.Zero(t, s.Status().Moved)
		require.NoError(t, s.Cancel())
		clients[2].leave()
		require.True(t, s.start(Request{}))
		clients[3].leave()
		require.Zero(t, s.Status().Moved, "that was the drain before")
		require.Zero(t, counted(t, s.metrics.moved))
		require.InDelta(t, 2, counted(t, s.metrics.drains), 0)
	})
}

func TestLateClients(t *testing.T) {
	withSite(t, func(t *testing.T, s *site) {
		late := func() protocol.CloseCode {
			m := s.add(1, true)[0]
			s.Late(m)
			s.mu.Lock()
			defer s.mu.Unlock()
			return m.code
		}
		require.Zero(t, late())
		require.True(t, s.start(Request{}))
		s.until(6 * time.Second)
		require.Zero(t, late(), "the drain asks it to move")
		s.until(36 * time.Second)
		require.Equal(t, PhaseClosing, s.phase())
		require.Equal(t, protocol.CloseRestart, late())
		s.until(time.Minute)
		require.Equal(t, PhaseDrained, s.phase())
		require.Equal(t, protocol.CloseRestart, late())
		s.Late(&member{site: s, closing: true})
		require.Equal(t, 4, s.Status().Forced)
		require.NoError(t, s.Cancel())
		require.Zero(t, late())
		s.Refuse()
		require.True(t, s.IsDraining() && s.Refuses())
		require.Equal(t, protocol.CloseGoingAway, late())
	})
}

// Without other gateways, waiting would not help the clients.
func TestClientsAreClosedIfNobodyTakesThem(t *testing.T) {
	for name, tt := range map[string]struct {
		at     time.Duration // when the peers change
		peers  []Peer
		closed time.Duration
	}{
		"standalone":                           {-1, nil, 0},
		"no peers":                             {0, nil, 0},
		"all others drain":                     {0, []Peer{{Drains: true}}, 0},
		"none can be reached":                  {0, []Peer{{MayTake: true}}, time.Second},
		"the last one leaves before the moves": {2 * time.Second, nil, 2 * time.Second},
		"the last one leaves later":            {20 * time.Second, []Peer{{Drains: true}}, 20 * time.Second},
		"links break later":                    {20 * time.Second, []Peer{{MayTake: true}, {}}, 21 * time.Second},
	} {
		withSite(t, func(t *testing.T, s *site) {
			clients := s.add(10, true)
			if tt.at < 0 {
				s.opts.Peers = nil
			} else if tt.at == 0 {
				s.setPeers(tt.peers...)
			}
			require.True(t, s.start(Request{}))
			s.until(tt.at)
			s.setPeers(tt.peers...)
			<-s.finish()
			require.Zero(t, s.Len(), "the drain waits for the last client")
			for _, m := range clients {
				require.Equal(t, protocol.CloseGoingAway, m.code, name)
				require.InDelta(t, tt.closed.Seconds(), m.closed.Seconds(), 0.3, name)
			}
		})
	}
}

// At the end, the peers get a moment to receive the last messages.
func TestDrainFlushesItsMessages(t *testing.T) {
	for name, tt := range map[string]struct {
		flush func(context.Context) error
		takes time.Duration
		logs  bool
	}{
		"works": {nil, 0, false},
		"fails": {func(context.Context) error { return errors.New("x") }, 0, true},
		"hangs": {func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }, flushTime, true},
	} {
		withSite(t, func(t *testing.T, s *site) {
			s.flush = tt.flush
			require.True(t, s.start(Request{}))
			<-s.finish()
			require.InDelta(t, (5*time.Second + tt.takes).Seconds(), time.Since(s.began).Seconds(), 0.2, name)
			require.Equal(t, tt.logs, bytes.Contains(s.log.Bytes(), []byte("level=WARN")), name)
			require.Equal(t, PhaseDrained, s.phase(), name)
		})
	}
}

func TestClosedGatewayStartsNoDrain(t *testing.T) {
	withSite(t, func(t *testing.T, s *site) {
		s.closed = true
		require.False(t, s.start(Request{}))
		require.Equal(t, PhaseServing, s.phase())
		require.Nil(t, s.finish())
		require.Zero(t, counted(t, s.metrics.drains))
	})
}

func TestAwaitEmpty(t *testing.T) {
	withSite(t, func(t *testing.T, s *site) {
		client := s.add(1, true)[0]
		s.AwaitEmpty(t.Context(), time.Second)
		require.Equal(t, time.Second, time.Since(s.began))
		time.AfterFunc(time.Second, client.remove)
		s.AwaitEmpty(t.Context(), time.Hour)
		require.InDelta(t, 2, time.Since(s.began).Seconds(), 0.1)
		s.add(1, true)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		s.AwaitEmpty(ctx, time.Hour)
		require.InDelta(t, 3, time.Since(s.began).Seconds(), 0.1)
	})
}

func TestCanceledDrainLeavesClientsAlone(t *testing.T) {
	for _, at := range []time.Duration{time.Second, 10 * time.Second} {
		withSite(t, func(t *testing.T, s *site) {
			s.add(10, true)
			require.True(t, s.start(Request{Lease: 20 * time.Second}))
			s.until(at)
			require.NoError(t, s.Cancel())
			asked := counted(t, s.metrics.asked)
			s.until(time.Minute)
			require.Equal(t, Status{Phase: PhaseServing, Connections: 10}, s.Status())
			require.False(t, s.Refuses())
			require.InDelta(t, asked, counted(t, s.metrics.asked), 0)
			require.InDelta(t, 1, counted(t, s.metrics.canceled.WithLabelValues("request")), 0)

			require.True(t, s.start(Request{}))
			<-s.finish()
			require.InDelta(t, asked+10, counted(t, s.metrics.asked), 0, "the next drain asks everyone again")
		})
	}
}

func TestDrainEndsWithItsContext(t *testing.T) {
	for _, at := range []time.Duration{time.Second, 10 * time.Second, 36 * time.Second} {
		withSite(t, func(t *testing.T, s *site) {
			s.add(10, true)
			ctx, cancel := context.WithCancel(s.ctx)
			require.True(t, s.Start(ctx, Request{Lease: time.Hour}))
			s.until(at)
			cancel()
			synctest.Wait()
			<-s.finish()
			require.Equal(t, at, time.Since(s.began))
		})
	}
}

func TestPeersLimitTheRateOfMoves(t *testing.T) {
	withSite(t, func(t *testing.T, s *site) {
		s.setPeers(Peer{Takes: true, PerSecond: 2, Room: 1000}, Peer{Drains: true})
		s.add(100, true)
		require.True(t, s.start(Request{}))
		s.until(15 * time.Second)
		require.InDelta(t, 10, counted(t, s.metrics.asked), 1)
	})
}

// A client whose handshake ends after the others were asked is next, even if they are still there.
func TestDrainWaitsForHandshakes(t *testing.T) {
	for _, others := range []int{0, 25} {
		withSite(t, func(t *testing.T, s *site) {
			s.setPeers(Peer{Takes: true, PerSecond: 1, Room: 1000})
			s.add(others, true)
			s.opening.Store(1)
			require.True(t, s.start(Request{}))
			s.until(33 * time.Second)
			late := s.add(1, true)[0]
			s.opening.Store(0)
			<-s.finish()
			require.Len(t, late.asked, 1)
		})
	}
}

func TestClientsThatCloseDuringADrainAreSkipped(t *testing.T) {
	withSite(t, func(t *testing.T, s *site) {
		clients := s.add(10, true)
		require.True(t, s.start(Request{}))
		s.until(5*time.Second + stepTime/2)
		s.mu.Lock()
		for _, m := range clients {
			m.closing = true
		}
		s.mu.Unlock()
		<-s.finish()
		require.InDelta(t, 1, counted(t, s.metrics.asked), 0)
		require.Zero(t, s.Status().Forced)
		require.InDelta(t, 45, time.Since(s.began).Seconds(), 0.1, "the drain does not wait for them forever")
	})
}
