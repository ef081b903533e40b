package actions

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"github.com/stretchr/testify/require"
	"go.opentelemetry.io/otel/trace"

	"github.com/starling-realtime/starling/gateway/base/telemetry"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/otlp"
)

// A fakeConn records the types of the events that it gets.
type fakeConn struct {
	id string

	mu     sync.Mutex
	events []string
}

func (c *fakeConn) ID() string     { return c.id }
func (c *fakeConn) OnClose(func()) {}

func (c *fakeConn) Deliver(e *hub.Event) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.events = append(c.events, e.Type)
	return nil
}

func (c *fakeConn) got() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.events
}

// fakePeers and fakeOutput are never ready before a wait ends.
type fakePeers struct {
	complete bool
	asked    atomic.Value // the last channel and position
	limit    atomic.Value // how long that wait could have taken
	during   func()       // called while a client waits. Optional.
	waits    int
}

func (*fakePeers) CatchUp(context.Context, ...string) {}

func (*fakePeers) IsCurrent(string) bool { return true }

func (p *fakePeers) AwaitInterest(ctx context.Context, channel string, seq uint64) bool {
	deadline, _ := ctx.Deadline()
	p.limit.Store(time.Until(deadline))
	p.asked.Store(fmt.Sprint(channel, " ", seq))
	if p.during != nil {
		p.during()
	}
	return p.complete
}

func (p *fakePeers) AwaitRoom(context.Context) { p.waits++ }

type fakeOutput struct{ lagging bool }

func (o *fakeOutput) Lagging() bool { return o.lagging }

func (o *fakeOutput) AwaitRoom(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

// A fixture has the actions of a gateway whose clock starts with the test.
type fixture struct {
	*Actions
	output fakeOutput
	peers  fakePeers
	hits   []string // the limits that were reached
}

// newFixture requires [synctest.Test]. Limits that a test does not set are high.
func newFixture(t *testing.T, change func(*Options)) *fixture {
	t.Helper()
	f := new(fixture)
	const high = 1_000_000
	h := hub.New(hub.Options{Logger: slog.New(slog.DiscardHandler)})
	t.Cleanup(h.Close)
	started, ids := time.Now(), atomic.Int64{}
	opts := Options{
		Hub: h, Peers: &f.peers, Output: &f.output, Keys: dedupe.New(),
		Limits: Limits{ChannelsPerConnection: high, JoinsPerSecond: high, JoinsPerConnection: high},
		NextID: func() string { return fmt.Sprint("m", ids.Add(1)) },
		Clock:  func() int64 { return time.Since(started).Milliseconds() }, Registerer: prometheus.NewRegistry(),
		OnLimit: func(limit string) { f.hits = append(f.hits, limit) },
	}
	if change != nil {
		change(&opts)
	}
	f.Actions = New(t.Context(), opts)
	return f
}

// value returns the value of a counter.
func value(t *testing.T, c prometheus.Counter) float64 {
	t.Helper()
	var m dto.Metric
	require.NoError(t, c.Write(&m))
	return m.GetCounter().GetValue()
}

func TestHubErrorsHaveCodes(t *testing.T) {
	const retry = 5000
	for _, tt := range []struct {
		err   error
		code  protocol.ErrorCode
		limit string
		retry int64
	}{
		{hub.ErrNotPresent, protocol.CodeNotJoined, "", 0},
		{hub.ErrReservedType, protocol.CodeReservedType, "", 0},
		{hub.ErrInvalidName, protocol.CodeBadRequest, "", 0},
		{hub.ErrInvalidPayload, protocol.CodeBadRequest, "", 0},
		{hub.ErrMemberMismatch, protocol.CodeBadRequest, "", 0},
		{hub.ErrTooManyMemberChannels, protocol.CodeTooManyChannels, "channelsPerMember", 0},
		{hub.ErrTooManyChannels, protocol.CodeUnavailable, "capacity.channels", retry},
		{hub.ErrTooManyEntries, protocol.CodeUnavailable, "capacity.presenceEntries", retry},
		{hub.ErrInvalidData, protocol.CodeBadRequest, "", 0},
		{hub.ErrTooMuchData, protocol.CodeUnavailable, "capacity.presenceEntries", retry},
		{hub.ErrClosed, protocol.CodeUnavailable, "", retry},
	} {
		f := newFixture(t, nil)
		err := f.refused(fmt.Errorf("details: %w", tt.err))
		require.Equal(t, []any{tt.code, tt.retry}, []any{err.Code, err.RetryAfterMs}, tt.err)
		if tt.limit != "channelsPerMember" {
			require.Equal(t, "details: "+tt.err.Error(), err.Message)
		}
		require.Equal(t, tt.limit, strings.Join(f.hits, " "), tt.err)
	}
}

// Publishers wait while clients or peers cannot keep up, but for a second at most.
func TestPublishersWaitForRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, nil)
		begin := time.Now()
		f.AwaitRoom()
		require.Zero(t, time.Since(begin))
		require.Equal(t, 1, f.peers.waits)
		f.output.lagging = true
		f.AwaitRoom()
		require.Equal(t, MaxWait, time.Since(begin))
		require.InDelta(t, 1, value(t, f.metrics.paused), 1e-9)

		gone, cancel := context.WithCancel(t.Context())
		cancel()
		f.AwaitOutput(gone)
		require.Equal(t, MaxWait, time.Since(begin))
	})
}

func TestPauseIsLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, nil)
		for waitMs, want := range map[int64]time.Duration{
			-1: 0, 0: 0, 300: 300 * time.Millisecond, 1000: MaxWait, 9000: MaxWait,
		} {
			begin := time.Now()
			f.Pause(time.Duration(waitMs)*time.Millisecond - 1)
			require.Equal(t, want, time.Since(begin))
		}
		require.InDelta(t, 2.3, value(t, f.metrics.paced), 1e-9)
	})
}

func TestPaceDependsOnTheQueue(t *testing.T) {
	for queue, want := range map[int]int{0: minPace, minPace: minPace, minPace + 1: minPace + 1} {
		pace := newFixture(t, func(o *Options) { o.Limits.QueueBytes = queue }).Pace()
		require.Equal(t, []int{want, 10 * want}, []int{pace.Burst, pace.PerSecond})
	}
}

func TestPartialJoinsAreCounted(t *testing.T) {
	f := newFixture(t, nil)
	joined := hub.JoinResult{InterestSeq: 7}
	require.False(t, f.AwaitComplete(t.Context(), "r", joined))
	require.Equal(t, "r 7", f.peers.asked.Load())
	f.peers.complete = true
	require.True(t, f.AwaitComplete(t.Context(), "r", joined))
	require.InDelta(t, 1, value(t, f.metrics.partial), 0)
	require.True(t, newFixture(t, func(o *Options) { o.Peers = nil }).AwaitComplete(t.Context(), "r", joined))
}

func TestRetriedMessagesArePublishedOnce(t *testing.T) {
	f, conn := newFixture(t, nil), &fakeConn{id: "c1"}
	_, err := f.opts.Hub.Join("r", "ann", conn, hub.JoinOptions{})
	require.NoError(t, err)
	publish := func(key string) (string, bool, error) {
		return f.Publish(Message{
			Channel: "r", Type: "m", Payload: json.RawMessage(`1`), Scope: hub.PublishOptions{From: "bob", Key: key},
		})
	}
	first, duplicate, err := publish("k")
	require.NoError(t, err)
	require.False(t, duplicate)
	again, duplicate, err := publish("k")
	require.NoError(t, err)
	require.True(t, duplicate)
	require.Equal(t, first, again)
	other, duplicate, err := publish("")
	require.NoError(t, err)
	require.False(t, duplicate)
	require.NotEqual(t, first, other)
	require.Equal(t, []string{"m", "m"}, conn.got())
	require.InDelta(t, 1, value(t, f.metrics.duplicates), 0)

	// Only the HTTP API says what a key was used for.
	long := strings.Repeat("k", 200)
	_, _, err = publish(dedupe.WithBody(long, "a"))
	require.NoError(t, err)
	_, duplicate, err = publish(dedupe.WithBody(long, "b"))
	require.True(t, duplicate)
	require.ErrorIs(t, err, ErrKeyReused)
	_, _, err = f.Publish(Message{Channel: "r", Type: "typing"})
	require.ErrorIs(t, err, hub.ErrReservedType)
	require.Len(t, conn.got(), 3)

	for _, m := range []Message{
		{Channel: "r", Type: "m", Scope: hub.PublishOptions{From: "bob"}},
		{Channel: "r", Type: "m", Scope: hub.PublishOptions{From: "cem", Key: "k"}},
		{Channel: "other", Type: "m", Scope: hub.PublishOptions{From: "bob", Key: "k"}},
	} {
		_, duplicate, err = f.Publish(m)
		require.NoError(t, err)
		require.False(t, duplicate, "%+v", m)
	}
}

// forwards counts the messages for other gateways.
type forwards struct {
	hub.Replicator
	count int
}

func (f *forwards) Append(hub.Delta) uint64                            { return 0 }
func (f *forwards) Hold() uint64                                       { return 0 }
func (f *forwards) Forward(*hub.Event, hub.PublishOptions, []hub.Boot) { f.count++ }

// A message from the outbox may have reached only some gateways before the one that published it
// has crashed. If this one has it, it sends it to the others nevertheless.
func TestOutboxMessageReachesTheOthers(t *testing.T) {
	for name, known := range map[string]bool{"new": false, "known": true} {
		t.Run(name, func(t *testing.T) {
			others, conn, isReported := &forwards{}, &fakeConn{id: "c1"}, false
			f := newFixture(t, func(o *Options) {
				o.OnPublished = func(string, Message) { isReported = true }
				o.Hub = hub.New(hub.Options{Logger: slog.New(slog.DiscardHandler), Replicator: others})
				t.Cleanup(o.Hub.Close)
			})
			_, err := f.opts.Hub.Join("r", "ann", conn, hub.JoinOptions{})
			require.NoError(t, err)
			if known {
				f.opts.Keys.Remember("", "r", "x", "x from another gateway")
			}
			mid, duplicate, err := f.Publish(Message{Channel: "r", Type: "m", MID: "x", Scope: hub.PublishOptions{Key: "x"}})
			require.NoError(t, err)
			require.Equal(t, known, duplicate)
			require.Equal(t, "x", mid)
			require.Equal(t, 1, others.count)
			require.Equal(t, !known, isReported)
			require.Equal(t, known, len(conn.got()) == 0)
			_, _, err = f.Publish(Message{Channel: "r", Type: "m", Scope: hub.PublishOptions{Key: "x"}})
			require.NoError(t, err)
			require.Equal(t, 1, others.count, "other retries are not sent again")
		})
	}
}

func TestDurationsAreObserved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, begin := newFixture(t, nil), time.Now()
		require.Zero(t, f.Published())
		time.Sleep(time.Second)
		f.ObservePublish(begin, nil)
		f.ObservePublish(begin, nil)
		f.ObserveJoin(begin, nil)
		require.EqualValues(t, 2, f.Published())
		families, err := f.opts.Registerer.(prometheus.Gatherer).Gather()
		require.NoError(t, err)
		sums := make(map[string]float64)
		for _, family := range families {
			sums[family.GetName()] = family.GetMetric()[0].GetHistogram().GetSampleSum()
		}
		require.Subset(t, sums, map[string]float64{
			"starling_publish_seconds": 2, "starling_join_seconds": 1, "starling_joins_partial_total": 0,
		})
	})
}

// requireExample checks that a histogram links to a trace.
func requireExample(t *testing.T, h prometheus.Histogram, span *telemetry.Span) {
	t.Helper()
	var m dto.Metric
	require.NoError(t, h.Write(&m))
	require.Contains(t, m.String(), span.TraceID())
}

func TestTraces(t *testing.T) {
	t.Setenv("OTEL_BSP_SCHEDULE_DELAY", "20")
	receiver := otlp.New(t)
	tracer, err := telemetry.NewTracer(
		telemetry.TracerConfig{Endpoint: receiver.URL, SampleRatio: 1, MaxPerSecond: 100}, nil, nil)
	require.NoError(t, err)
	defer tracer.Shutdown(context.Background())
	start := func(name string) *telemetry.Span {
		return tracer.Start(trace.SpanContext{}, name, trace.SpanKindServer)
	}
	f := newFixture(t, nil)
	joining := start("join")
	_, refused := f.client("ann").Join(Join{Channel: "r", Presence: hub.PresenceCount, Span: joining})
	require.Nil(t, refused)
	f.ObserveJoin(time.Now(), joining)
	requireExample(t, f.metrics.join, joining)
	joining.End()
	for range 2 {
		publishing := start("publish")
		_, _, err := f.Publish(Message{
			Channel: "r", Type: "m", Payload: json.RawMessage("123"), Scope: hub.PublishOptions{Key: "k"}, Span: publishing,
		})
		require.NoError(t, err)
		f.ObservePublish(time.Now(), publishing)
		requireExample(t, f.metrics.publish, publishing)
		publishing.End()
	}
	named := func(name string) func(otlp.Span) bool { return func(s otlp.Span) bool { return s.Name == name } }
	join := receiver.Await(1, "the join", named("join"))[0].Attributes
	require.Equal(t, []any{"r", "count"}, []any{join["messaging.destination.name"], join["starling.presence"]})
	for i, publish := range receiver.Await(2, "both publishes", named("publish")) {
		require.Equal(t, []string{"admitted"}, publish.Events)
		a := publish.Attributes
		require.Equal(t, []any{"m2", int64(3), "r", "m", int64(1 - i), i == 1}, []any{
			a["messaging.message.id"], a["messaging.message.body.size"],
			a["messaging.destination.name"], a["starling.event"], a["starling.deliveries"], a["starling.duplicate"],
		})
	}
}
