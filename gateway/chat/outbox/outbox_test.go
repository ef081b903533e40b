package outbox

import (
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

	"github.com/starling-realtime/starling/gateway/base/overview"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/mesh"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/hub"
)

var errDown = errors.New("down")

// A world has a database, gateways, and a subscriber. Channels "kept" and "stored" have history,
// "kept" also in the archive.
type world struct {
	mu       sync.Mutex
	rows     []postgres.OutboxRow
	added    int
	gateways []*gateway
	archiver hub.Boot
	// keys are those of the subscriber's gateway, and got has the messages that they have let through.
	keys *dedupe.Cache
	got  []string
	// moved are the messages that were stored from their rows, if the archive lacked them.
	moved []string
	// These are the IDs of a message that was deleted, and of one that has left the history.
	deleted, left string

	isLocked, deleteFails, isLonely, isUnstored bool
	// looks and deletions count the calls of Look and Delete.
	looks, deletions int
	// mostRows, unless it is 0, makes a read or a deletion of more rows hang.
	mostRows int
}

// A gateway is what surrounds an outbox.
type gateway struct {
	*world
	*Outbox
	boot    hub.Boot
	answers ask.Handlers
	stop    func()
	changed chan struct{}

	state             string
	isDown, connected bool
	hasTypo           bool
	forgotten         int
	// afterRead is called before rows are returned, and published counts the calls of Publish.
	afterRead func()
	published int
}

func start(t *testing.T, gateways int, change func(*world)) *world {
	t.Helper()
	w := &world{keys: dedupe.New()}
	for i := range gateways {
		g := &gateway{world: w, boot: hub.Boot(i + 1), answers: ask.Handlers{}, state: "live"}
		g.changed = make(chan struct{}, 1)
		g.Outbox = New(Options{
			Table: g, Actions: g, Cluster: g, Boot: g.boot, Answers: g.answers, MessageBytes: 10,
			IsArchiver: func() (is bool) { w.set(func() { is = w.archiver == g.boot }); return is },
			Yields:     func() (is bool) { w.set(func() { is = g.hasTypo }); return is },
			HasLeft:    func(_, mid string) (has bool) { w.set(func() { has = w.left == mid }); return has },
			IsDeleted:  func(_, mid string) (is bool) { w.set(func() { is = w.deleted == mid }); return is },
			PositionOf: func(_, _ string) (message.Position, bool) { return message.Position{At: 1, Boot: g.boot}, true },
			Logger:     slog.New(slog.DiscardHandler), Registerer: prometheus.NewRegistry(),
		})
		w.gateways = append(w.gateways, g)
	}
	change(w)
	for _, g := range w.gateways {
		ctx, cancel := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { g.Run(ctx) })
		g.stop = func() { cancel(); running.Wait() }
		t.Cleanup(g.stop)
	}
	return w
}

func (w *world) set(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
}

func mid(n int) string { return fmt.Sprintf("00000000-0000-4000-8000-%012d", n) }

// add adds rows whose types are numbers from 0 on.
func (w *world) add(channels ...string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range channels {
		w.rows = append(w.rows, postgres.OutboxRow{
			N: int64(w.added), MID: mid(w.added), Channel: c, Type: fmt.Sprint(w.added),
			Payload: []byte("1"),
		})
		w.added++
	}
}

// after returns the subscriber's messages, the number of rows, and the gateways with a connection.
func (w *world) after(pause time.Duration) string {
	time.Sleep(pause)
	synctest.Wait()
	w.mu.Lock()
	defer w.mu.Unlock()
	var connected []int
	for _, g := range w.gateways {
		if g.connected {
			connected = append(connected, int(g.boot))
		}
	}
	got := fmt.Sprint(w.got)
	if len(w.got) > 10 {
		got = fmt.Sprint(len(w.got))
	}
	return fmt.Sprintf("got %s, %d rows, connected %v", got, len(w.rows), connected)
}

// use runs an operation of the database.
func (g *gateway) use(operation func()) (mine bool, err error) {
	g.set(func() {
		if g.connected = !g.isDown; g.isDown {
			err = errDown
		} else if mine = !g.isLocked; mine {
			operation()
		}
	})
	return mine, err
}

func (g *gateway) Rest() { g.set(func() { g.connected = false }) }

func (g *gateway) Pending() <-chan struct{} { return g.changed }

func (g *gateway) WasUsed(context.Context) (wasUsed bool, _ error) {
	g.set(func() { wasUsed = g.added > 0 })
	return wasUsed, nil
}

func (g *gateway) Prepare(context.Context) error {
	_, err := g.use(func() {})
	return err
}

func (g *gateway) Look(context.Context) (ids []postgres.OutboxRef, mine bool, err error) {
	mine, err = g.use(func() {
		g.looks++
		for _, d := range g.rows {
			ids = append(ids, d.OutboxRef)
		}
	})
	return ids, mine, err
}

func (g *gateway) find(id postgres.OutboxRef) (int, bool) {
	return slices.BinarySearchFunc(g.rows, id.N, func(d postgres.OutboxRow, n int64) int { return cmp.Compare(d.N, n) })
}

// hangs reports whether some rows are too many, after it has waited until ctx is done.
func (w *world) hangs(ctx context.Context, ids []postgres.OutboxRef) bool {
	return w.mostRows > 0 && len(ids) > w.mostRows && !sleep.For(ctx, time.Hour)
}

func (g *gateway) Read(
	ctx context.Context, ids []postgres.OutboxRef,
) (rows []postgres.OutboxRow, mine bool, err error) {
	if g.hangs(ctx, ids) {
		return nil, false, ctx.Err()
	}
	mine, err = g.use(func() {
		for _, id := range ids {
			if i, found := g.find(id); found {
				rows = append(rows, g.rows[i])
			}
		}
	})
	if g.afterRead != nil {
		g.afterRead()
	}
	return rows, mine, err
}

func (g *gateway) Delete(ctx context.Context, ids []postgres.OutboxRef, keep map[string]message.Position) error {
	if g.hangs(ctx, ids) {
		return ctx.Err()
	}
	w := g.world
	w.mu.Lock()
	defer w.mu.Unlock()
	if g.isDown || w.deleteFails {
		return errDown
	}
	w.deletions++
	for _, id := range ids {
		if i, found := g.find(id); found && i == 0 { // others are out of order
			if p := keep[id.MID]; p.At > 0 && p.Boot == g.boot {
				w.moved = append(w.moved, w.rows[0].Type)
			}
			w.rows = w.rows[1:]
		}
	}
	return nil
}

func (g *gateway) AwaitRoom()                     {}
func (g *gateway) IsKept(channel string) bool     { return channel == "kept" }
func (g *gateway) HasHistory(channel string) bool { return channel == "kept" || channel == "stored" }

func (g *gateway) Hints(channel string) message.Hints {
	return message.Hints{Files: g.IsKept(channel)}
}

func (g *gateway) Publish(m actions.Message) (id string, duplicate bool, err error) {
	if m.Type == "refused" {
		return "", false, errors.New("refused")
	}
	g.set(func() { g.published++ })
	if _, duplicate = g.keys.Remember(m.Scope.From, m.Channel, m.Scope.Key, m.MID); !duplicate {
		g.set(func() { g.got = append(g.got, m.Type) })
	}
	return m.MID, duplicate, nil
}

func (g *gateway) WhenStored(_ string, answered func(partial bool)) {
	time.AfterFunc(time.Millisecond, func() { g.set(func() { answered(g.isUnstored) }) })
}

func (g *gateway) Flush(context.Context) (err error) {
	g.set(func() {
		if g.isLonely {
			err = errDown
		}
	})
	return err
}

// Status shows a gateway that is not live as cut off from all others.
func (g *gateway) Status() (s mesh.Status) {
	g.set(func() {
		s.Forgotten = g.forgotten
		for _, p := range g.gateways {
			if p != g {
				state := max(g.state, p.state)
				s.Peers = append(s.Peers, overview.Peer{Boot: p.boot.String(), State: state, LinkedIn: true})
			}
		}
	})
	return s
}

func (g *gateway) Ask(ctx context.Context, kind string, body []byte, _ ...hub.Boot) ([]ask.Reply, error) {
	for _, p := range g.gateways {
		var isLinked bool
		g.set(func() { isLinked = p != g && max(g.state, p.state) == "live" })
		if isLinked {
			_, _ = p.answers[kind](ctx, "", body)
		}
	}
	return nil, nil
}

func TestRowsStayUntilTheirMessagesAreSafe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := start(t, 1, func(w *world) { w.isLonely = true; w.add("stored", "plain", "kept", "kept") })
		g := w.gateways[0]
		require.Equal(t, "got [0 1 2 3], 4 rows, connected [1]", w.after(10*time.Second))
		require.Equal(t, 10*time.Second, g.Behind())
		w.set(func() { w.isLonely, w.isUnstored = false, true })
		require.Equal(t, "got [0 1 2 3], 4 rows, connected [1]", w.after(10*time.Second))
		w.set(func() { w.deleted = mid(2) })
		w.set(func() { w.isUnstored, w.deleteFails = false, true })
		require.Equal(t, "got [0 1 2 3], 4 rows, connected [1]", w.after(10*time.Second))
		w.set(func() { w.deleteFails = false })
		g.stop() // waits for the deletion
		require.Equal(t, "got [0 1 2 3], 0 rows, connected [1]", w.after(0))
		require.Equal(t, []string{"3"}, w.moved, "a row must not undo a deletion")
		require.Zero(t, g.Behind())
	})
}

func TestRefusedStoredAndDeletedMessagesAreNotPublished(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := start(t, 1, func(w *world) {
			w.add(slices.Repeat([]string{"kept"}, 8)...)
			w.left = mid(7)
			w.rows[0].Type = "refused"
			w.rows[1].Payload = []byte(`"123456789"`)
			w.rows[2].Payload = []byte(`{`)
			w.rows[3].Sender = strings.Repeat("x", 201)
			w.rows[4].Stored = true
			w.deleted = mid(5)
		})
		require.Equal(t, "got [6], 0 rows, connected [1]", w.after(time.Second))
		require.Equal(t, []string{"6", "7"}, w.moved, "a message that has left the history may not be stored")
	})
}

// Gateways stop one after the other while they cannot delete, for longer than keys are remembered.
func TestLargeOutboxIsPublishedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := start(t, 3, func(w *world) { w.deleteFails = true; w.add(slices.Repeat([]string{"plain"}, 30_000)...) })
		for _, g := range w.gateways[:2] {
			w.after(2 * dedupe.TTL)
			g.stop()
		}
		require.Contains(t, w.after(time.Second), fmt.Sprintf("got %d, 30000 rows", maxPending))
		w.set(func() { w.deleteFails = false })
		require.Contains(t, w.after(5*time.Second), "got 30000, 0 rows")
		for i, got := range w.got {
			require.Equal(t, fmt.Sprint(i), got)
		}
	})
}

func TestBatchesThatRunOutOfTimeGetSmaller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := start(t, 1, func(w *world) {
			w.archiver, w.mostRows, w.isUnstored = 1, 100, true
			w.add(slices.Repeat([]string{"kept"}, 400)...)
		})
		require.Equal(t, "got 400, 400 rows, connected [1]", w.after(time.Minute))
		w.set(func() { w.isUnstored = false })
		require.Equal(t, "got 400, 0 rows, connected [1]", w.after(time.Minute))
	})
}

func TestFilesOnlyMakeBatchesSmallerWhereTheyGetHints(t *testing.T) {
	deletions := func(channel string) (n int) {
		synctest.Test(t, func(t *testing.T) {
			w := start(t, 1, func(w *world) {
				w.archiver, w.deleteFails, w.gateways[0].opts.MessageBytes = 1, true, 1000
				w.add(slices.Repeat([]string{channel}, 400)...)
				for i := range w.rows {
					w.rows[i].Payload = []byte(`{"files":[` + strings.Repeat(`"a",`, 100) + `"a"]}`)
				}
			})
			require.Equal(t, "got 400, 400 rows, connected [1]", w.after(time.Second))
			w.set(func() { w.deleteFails = false })
			require.Equal(t, "got 400, 0 rows, connected [1]", w.after(time.Minute))
			w.set(func() { n = w.deletions })
		})
		return n
	}
	require.LessOrEqual(t, deletions("plain"), 2)
	require.GreaterOrEqual(t, deletions("kept"), 8)
}

func TestTheSmallerSideOfALongSplitLeavesTheRowsToTheOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := start(t, 1, func(w *world) { w.gateways[0].forgotten = 2; w.add("plain") })
		require.Equal(t, "got [0], 1 rows, connected [1]", w.after(9*time.Second))
		require.Equal(t, "got [0], 0 rows, connected [1]", w.after(3*time.Second), "the others have vanished")
		w.set(func() { w.gateways[0].forgotten = 1 })
		w.add("plain")
		require.Equal(t, "got [0 1], 0 rows, connected [1]", w.after(time.Second), "it is one of two")
	})
}

func TestOneGatewayPolls(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(w *world, first *gateway)
		within time.Duration
		next   int
	}{
		"the lowest boot":       {func(*world, *gateway) {}, 0, 1},
		"the archiver":          {func(w *world, _ *gateway) { w.archiver = 4 }, time.Second, 4},
		"on the larger side":    {func(_ *world, g *gateway) { g.state = "orphaned" }, time.Second, 2},
		"that has the database": {func(_ *world, g *gateway) { g.isDown = true }, 2 * time.Second, 2},
		"even if not archiver":  {func(w *world, g *gateway) { w.archiver, g.isDown = 1, true }, 2 * time.Second, 2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := start(t, 5, func(w *world) { w.add("plain") })
				require.Equal(t, "got [0], 0 rows, connected [1]", w.after(time.Minute))
				w.set(func() { tt.change(w, w.gateways[0]) })
				w.after(tt.within)
				w.add("plain")
				want := fmt.Sprintf("got [0 1], 0 rows, connected [%d]", tt.next)
				require.Equal(t, want, w.after(pollPause))
				require.Equal(t, want, w.after(time.Minute))
			})
		})
	}
}

func TestAGatewayThatKeepsFewerChannelsPollsLast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := start(t, 3, func(w *world) { w.archiver, w.gateways[0].hasTypo = 1, true; w.add("kept") })
		require.Equal(t, "got [0], 0 rows, connected [2]", w.after(time.Minute))
		w.gateways[1].stop()
		w.gateways[1].Rest()
		w.add("kept")
		require.Equal(t, "got [0 1], 0 rows, connected [3]", w.after(time.Minute))
		require.Zero(t, w.gateways[0].published)
		w.gateways[2].stop()
		w.gateways[2].Rest()
		w.add("kept")
		require.Equal(t, "got [0 1 2], 0 rows, connected [1]", w.after(lease))
	})
}

func TestAnotherGatewayContinuesWithinASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := start(t, 3, func(w *world) { w.archiver = 1 })
		w.after(time.Minute)
		w.add("plain")
		w.after(time.Minute)
		w.gateways[0].stop()
		w.gateways[0].Rest()
		w.add("plain")
		require.Equal(t, "got [0 1], 0 rows, connected [2]", w.after(time.Second))
	})
}

// A gateway is paused with rows in its hands, and wakes before it hears of its successor.
func TestPausedGatewayPublishesNoRowAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := start(t, 3, func(w *world) {
			paused := w.gateways[0]
			paused.afterRead = sync.OnceFunc(func() {
				w.set(func() { paused.state = "orphaned" })
				time.Sleep(4 * time.Second)
			})
			w.add("plain", "plain")
		})
		require.Contains(t, w.after(time.Minute), "got [0 1], 0 rows")
		require.Zero(t, w.gateways[0].published)
	})
}

func TestSlowDatabaseStillPublishes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := start(t, 2, func(w *world) {
			w.gateways[0].afterRead = func() { time.Sleep(2 * time.Second) }
			w.add("plain", "plain")
		})
		require.Equal(t, "got [0 1], 0 rows, connected [1]", w.after(5*time.Second))
	})
}

func TestOneGatewayWaitsForTheLockOfAnEarlierRelease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := start(t, 3, func(w *world) { w.isLocked = true; w.add("plain") })
		require.Equal(t, "got [], 1 rows, connected [1]", w.after(time.Minute))
		w.set(func() { w.isLocked = false })
		require.Equal(t, "got [0], 0 rows, connected [1]", w.after(pollPause))
	})
}

// Every gateway reports an outage, and afterwards only one keeps its connection.
func TestOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := start(t, 20, func(*world) {})
		for _, isDown := range []bool{false, true, false} {
			w.set(func() {
				for _, g := range w.gateways {
					g.isDown = isDown
				}
			})
			state := w.after(time.Minute)
			for _, g := range w.gateways {
				_, err := g.Failure()
				require.Equal(t, isDown, err != nil)
				require.Equal(t, isDown, g.Behind() > 50*time.Second)
			}
			if !isDown {
				require.Regexp(t, `connected \[\d+\]`, state)
			}
		}
	})
}
