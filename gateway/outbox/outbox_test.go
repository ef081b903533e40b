package outbox

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/actions"
	"github.com/starling-realtime/starling/gateway/archive"
	"github.com/starling-realtime/starling/gateway/dedupe"
	"github.com/starling-realtime/starling/hub"
)

var errFull = errors.New("disk full")

// A gateway has the outbox of a gateway, and pretends to be its database and its other parts.
// Channels "kept" and "stored" have history, "kept" also in the archive.
type gateway struct {
	*Outbox
	stop    func()
	log     bytes.Buffer
	metrics *prometheus.Registry

	mu     sync.Mutex
	drafts []*archive.Draft
	others int
	may    bool
	// isOther is set while another gateway reads the outbox.
	isOther                                   bool
	isDown, deleteFails, isLonely, isUnstored bool
	reads, flushes, waits                     int
	published                                 []actions.Message
	// isStandalone is set if there is no cluster. prepareErr is why the tables cannot be created.
	isStandalone      bool
	prepareErr        error
	prepares, deletes int
	// readErr is why the outbox cannot be read. largest is the size of the largest deletion.
	readErr error
	largest int
	// deleted are the IDs of deleted messages. Those that were moved to the archive have a +.
	deleted []string
}

// start starts an outbox with messages in some channels, until the test ends.
func start(t *testing.T, change func(*gateway), channels ...string) *gateway {
	t.Helper()
	g := &gateway{may: true, metrics: prometheus.NewRegistry()}
	g.add(channels...)
	if change != nil {
		change(g)
	}
	flush := g.flush
	if g.isStandalone {
		flush = nil
	}
	g.Outbox = New(Options{
		Archive: g, Reader: g, Actions: g, MessageBytes: 10,
		Others: func() (int, bool) {
			g.mu.Lock()
			defer g.mu.Unlock()
			return g.others, g.may
		},
		Flush:  flush,
		Logger: slog.New(slog.NewTextHandler(&g.log, nil)), Registerer: g.metrics,
	})
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { g.Run(ctx) })
	g.stop = func() { cancel(); running.Wait() }
	t.Cleanup(g.stop)
	return g
}

// add adds messages whose IDs are numbers from 0 on.
func (g *gateway) add(channels ...string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, c := range channels {
		n := len(g.deleted) + len(g.drafts)
		g.drafts = append(g.drafts, &archive.Draft{
			DraftID: archive.DraftID{XID: 7, N: int64(n)}, MID: fmt.Sprint(n), Channel: c, Type: "m", Payload: []byte("1"),
		})
	}
}

// set changes the gateway's surroundings.
func (g *gateway) set(change func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	change()
}

func (g *gateway) flush(ctx context.Context) error {
	g.mu.Lock()
	g.flushes++
	isLonely := g.isLonely
	g.mu.Unlock()
	if isLonely {
		<-ctx.Done()
	}
	return ctx.Err()
}

// state returns the IDs of published and deleted messages, after a pause.
func (g *gateway) state(pause time.Duration) string {
	time.Sleep(pause)
	synctest.Wait()
	g.mu.Lock()
	defer g.mu.Unlock()
	var ids []string
	for _, m := range g.published {
		ids = append(ids, m.MID)
	}
	return strings.Join(ids, " ") + "|" + strings.Join(g.deleted, " ")
}

func (g *gateway) Prepare(ctx context.Context) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.prepares++
	if g.isDown {
		return errFull
	}
	return cmp.Or(ctx.Err(), g.prepareErr)
}

// Read implements [Reader]. Each call returns all messages again.
func (g *gateway) Read(ctx context.Context, publish func(*archive.Draft), looked func()) (mine bool, err error) {
	g.mu.Lock()
	drafts := slices.Clone(g.drafts)
	g.reads++
	isOther, isDown := g.isOther, g.isDown
	g.mu.Unlock()
	switch {
	case isDown:
		return false, errFull
	case isOther || g.readErr != nil:
		return false, g.readErr
	}
	for _, d := range drafts {
		publish(d)
	}
	looked()
	select {
	case <-time.After(50 * time.Millisecond):
	case <-ctx.Done():
	}
	return true, ctx.Err()
}

func (g *gateway) DeleteDrafts(ctx context.Context, ids []archive.DraftID, keep bool) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.deletes++
	g.largest = max(g.largest, len(ids))
	if g.deleteFails || ctx.Err() != nil {
		return errFull
	}
	gone := make(map[archive.DraftID]bool, len(ids))
	for _, id := range ids {
		gone[id] = true
		text := fmt.Sprint(id.N)
		if keep {
			text = "+" + text
		}
		g.deleted = append(g.deleted, text)
	}
	g.drafts = slices.DeleteFunc(g.drafts, func(d *archive.Draft) bool { return gone[d.DraftID] })
	return nil
}

func (g *gateway) AwaitRoom() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.waits++
}

func (g *gateway) IsKept(channel string) bool     { return channel == "kept" }
func (g *gateway) HasHistory(channel string) bool { return channel == "kept" || channel == "stored" }

func (g *gateway) Publish(m actions.Message) (mid string, duplicate bool, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if m.Type == "refused" {
		return "", false, errors.New("refused")
	}
	g.published = append(g.published, m)
	if m.OnStored != nil {
		g.answer(func(partial bool) { m.OnStored(m.MID, partial) })
	}
	return m.MID, false, nil
}

func (g *gateway) WhenStored(channel string, answered func(partial bool)) {
	if g.HasHistory(channel) {
		g.answer(answered)
	} else {
		answered(false)
	}
}

// answer calls a function like the history: at once if another gateway has the messages, and
// otherwise after a second.
func (g *gateway) answer(answered func(partial bool)) {
	time.AfterFunc(time.Second, func() {
		g.mu.Lock()
		isPartial := g.isLonely || g.isUnstored
		g.mu.Unlock()
		answered(isPartial)
	})
}

// A message is published once, however often it is read, and deleted once the others have it.
func TestMessagesAreDeletedWhenOthersHaveThem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := start(t, func(g *gateway) { g.isLonely = true }, "plain", "stored", "kept", "plain")
		require.Equal(t, "0 1 2 3|", g.state(10*time.Second))
		require.Equal(t, 10*time.Second, g.Behind())
		require.Equal(t, actions.Message{
			Channel: "plain", Type: "m", Payload: []byte("1"), MID: "0", Scope: hub.PublishOptions{Key: "0"},
		}, g.published[0], "with a key, so that others recognize it")
		require.Less(t, g.flushes, 25)
		require.Equal(t, 4, g.waits, "messages must not fill the queues to the other gateways")
		g.set(func() { g.isLonely, g.isUnstored = false, true })
		g.state(5 * time.Second)
		require.ElementsMatch(t, []string{"0", "3"}, g.deleted, "history must be stored, too")
		g.set(func() { g.isUnstored = false })
		require.True(t, strings.HasPrefix(g.state(5*time.Second), "0 1 2 3|"))
		require.ElementsMatch(t, []string{"0", "1", "+2", "3"}, g.deleted,
			"the archive may have missed a late message")
		require.Zero(t, g.Behind())
		require.Empty(t, g.taken)

		g.set(func() { g.deleteFails, g.published, g.deleted = true, nil, g.deleted[:0] })
		g.add("kept", "plain")
		require.Equal(t, "0 1|", g.state(10*time.Second))
		require.Positive(t, g.Behind())
		g.set(func() { g.deleteFails = false })
		require.Equal(t, "0 1|0 1", g.state(2*time.Second), "it was stored in time")
	})
}

// Messages that nobody can publish do not stay in the outbox.
func TestRefusedMessagesAreDeleted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := start(t, func(g *gateway) {
			g.isLonely = true
			g.drafts[0].Type = "refused"
			g.drafts[1].Payload = []byte(`"123456789"`)
			g.drafts[2].Payload = []byte(`{`)
			g.drafts[3].Sender = strings.Repeat("x", 201)
			g.drafts[4].Payload = []byte(`"\ud83d!!"`)
			g.drafts[4].Sender = "ann"
		}, "plain", "stored", "kept", "plain", "plain")
		require.Equal(t, "4|0 1 2 3", g.state(5*time.Second))
		require.Equal(t, []string{"ann", `"\ufffd!!"`}, []string{g.published[0].Scope.From, string(g.published[0].Payload)})
		families, err := g.metrics.Gather()
		require.NoError(t, err)
		require.Len(t, families, 2)
		require.Equal(t, "starling_outbox_refused_total", families[1].GetName())
		require.InDelta(t, 4, families[1].GetMetric()[0].GetCounter().GetValue(), 0)
		require.Equal(t, 4, strings.Count(g.log.String(), "refused and deleted"))
	})
}

// While nothing can be confirmed, the memory stays limited.
func TestUnconfirmedMessagesAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := start(t, func(g *gateway) { g.isLonely = true }, slices.Repeat([]string{"plain"}, 3*maxUnconfirmed)...)
		g.state(time.Minute)
		require.LessOrEqual(t, len(g.published), 2*maxUnconfirmed+maxBatch+1)
		g.set(func() { g.isLonely = false })
		g.state(time.Minute)
		require.Equal(t, []int{3 * maxUnconfirmed, 0}, []int{len(g.published), len(g.drafts)})
	})
}

func TestBacklogIsDeletedInBatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		// The others queue up while the first one is stored.
		g := start(t, nil, append([]string{"kept"}, slices.Repeat([]string{"plain"}, 2*maxBatch)...)...)
		g.state(2 * time.Second)
		require.Equal(t, []int{maxBatch, 0}, []int{g.largest, len(g.drafts)})
	})
}

// Otherwise, the next gateway would publish the message again.
func TestStopRepeatsFailedDeletions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := start(t, func(g *gateway) { g.deleteFails = true }, "plain")
		require.Equal(t, "0|", g.state(retryPause/2))
		g.set(func() { g.deleteFails = false })
		g.stop()
		require.Equal(t, "0|0", g.state(0))
	})
}

// A gateway that stops waits for the last confirmations, but not for long.
func TestStopWaitsForConfirmations(t *testing.T) {
	for _, isLonely := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			g := start(t, nil, "kept", "plain")
			require.Equal(t, "0 1|", g.state(10*time.Millisecond))
			g.add("plain") // it is still queued at the stop
			require.Equal(t, "0 1 2|", g.state(50*time.Millisecond))
			g.set(func() { g.isLonely = isLonely })
			begin := time.Now()
			g.stop()
			require.NotContains(t, g.log.String(), "outbox failed")
			if isLonely {
				require.Equal(t, finishTimeout, time.Since(begin))
			} else {
				require.Len(t, g.deleted, 3)
				require.Less(t, time.Since(begin), finishTimeout)
			}
		})
	}
}

// After a long outage, the gateways may have forgotten what was published last. The one that still
// knows continues.
func TestOutages(t *testing.T) {
	for _, tt := range []struct {
		outage time.Duration
		others int
		owns   bool
		want   time.Duration
	}{
		{10 * time.Second, 1, false, 0},
		{dedupe.DefaultTTL/2 + time.Second, 1, false, yield},
		{dedupe.DefaultTTL/2 + time.Second, 1, true, 0},
		{dedupe.DefaultTTL/2 + time.Second, 0, false, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			g := start(t, func(g *gateway) { g.others, g.deleteFails = tt.others, tt.owns }, "plain")
			g.state(dedupe.DefaultTTL)
			since, err := g.Failure()
			require.NoError(t, err)
			require.WithinDuration(t, time.Now(), since, time.Second)
			g.set(func() { g.isDown, g.published = true, nil })
			g.state(tt.outage)
			since, err = g.Failure()
			require.ErrorIs(t, err, errFull)
			require.InDelta(t, tt.outage.Seconds(), time.Since(since).Seconds(), 0.2)
			if !tt.owns {
				require.InDelta(t, tt.outage.Seconds(), g.Behind().Seconds(), 0.2)
			}
			require.Equal(t, 1, strings.Count(g.log.String(), "outbox failed"))

			g.set(func() { g.isDown = false })
			g.add("plain")
			begin := time.Now()
			for strings.HasPrefix(g.state(10*time.Millisecond), "|") {
			}
			require.InDelta(t, tt.want.Seconds(), time.Since(begin).Seconds(), retryPause.Seconds()+0.1, "%v", tt)
			g.state(time.Second)
			_, err = g.Failure()
			require.NoError(t, err)
			require.Equal(t, 1, strings.Count(g.log.String(), "outbox works again"))
		})
	}
}

// Only one gateway reads the outbox. Together, the others try ten times a second to take over.
func TestOthersWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := start(t, func(g *gateway) { g.isOther, g.others = true, 4 }, "plain")
		require.Equal(t, "|", g.state(10*time.Second))
		require.InDelta(t, 20, g.reads, 1)
		require.Zero(t, g.Behind())
		g.set(func() { g.may, g.isOther = false, false })
		require.Equal(t, "|", g.state(10*time.Second), "it is on the smaller side of a partition")
		g.set(func() { g.may = true })
		require.Equal(t, "0|0", g.state(time.Second))
	})
}

func TestStandaloneGatewayWaitsForNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		require.Equal(t, "0|0", start(t, func(g *gateway) { g.isStandalone = true }, "plain").state(0))
	})
}

// The gateway that has the outbox keeps it. Without messages, it does nothing but read.
func TestIdleOutbox(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := start(t, nil, "plain")
		require.Equal(t, "0|0", g.state(10*time.Second-time.Millisecond))
		require.Equal(t, []int{200, 1, 1, 1}, []int{g.reads, g.prepares, g.flushes, g.deletes})
		require.Zero(t, g.Behind())
		require.Empty(t, g.log.String())
	})
}

func TestBehindIsTheAgeOfTheOldestMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := start(t, func(g *gateway) { g.isLonely = true }, "plain")
		for seconds := range 20 {
			families, err := g.metrics.Gather()
			require.NoError(t, err)
			require.Equal(t, float64(seconds), families[0].GetMetric()[0].GetGauge().GetValue())
			g.add("plain")
			g.state(time.Second)
		}
	})
}

// Each new reason is logged. The failure ends even if another gateway gets the outbox.
func TestTablesCannotBeCreated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := start(t, func(g *gateway) { g.isOther, g.prepareErr = true, archive.ErrDenied })
		for _, want := range []error{archive.ErrDenied, archive.ErrFull, nil} {
			g.set(func() { g.prepareErr = want })
			g.state(5 * time.Second)
			_, err := g.Failure()
			require.Equal(t, want, err)
		}
		require.Regexp(t, `^.*reason=denied.*\n.*reason=full.*\n.*outbox works again.*\n$`, g.log.String())
	})
}

// A failure counts from the start, even if the tables can be checked in between.
func TestOutboxCannotBeRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin := time.Now()
		g := start(t, func(g *gateway) { g.readErr = archive.ErrDenied })
		g.state(5 * time.Second)
		since, err := g.Failure()
		require.ErrorIs(t, err, archive.ErrDenied)
		require.Equal(t, begin, since)
		require.Equal(t, 5*time.Second, g.Behind())
	})
}
