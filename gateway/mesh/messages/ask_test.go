package messages

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/gateway/mesh/link"
	"github.com/starling-realtime/starling/gateway/mesh/link/linktest"
	"github.com/starling-realtime/starling/gateway/mesh/roster"
	"github.com/starling-realtime/starling/gateway/mesh/wire"
	"github.com/starling-realtime/starling/hub"
)

// An asking gateway and its only peer, whose link the test serves.
type pair struct {
	*Messages
	peer *Peer
	sent *linktest.Sender
	// keys are the known ones, with their first message. lags is set while clients are behind.
	keys map[string]string
	lags bool
}

func newPair(t *testing.T, answers ask.Handlers) *pair {
	t.Helper()
	var tasks sync.WaitGroup
	t.Cleanup(tasks.Wait)
	p := &pair{sent: &linktest.Sender{}, keys: make(map[string]string)}
	local := Local{
		Remember: func(member, channel, key, mid string) (first string, duplicate bool) {
			key = strings.Join([]string{member, channel, key}, " ")
			if first, duplicate = p.keys[key]; !duplicate {
				p.keys[key] = mid
			}
			return first, duplicate
		},
		ClientsLag:   func() bool { return p.lags },
		AwaitClients: func(ctx context.Context) { <-ctx.Done() },
	}
	p.Messages = New(Config{
		Local: local, Pause: time.Hour, LagPause: time.Second, Answers: answers, Context: t.Context(), Go: tasks.Go,
		Logger: slog.New(slog.DiscardHandler),
	})
	g := roster.New(roster.Config{Silence: time.Hour, Began: time.Now()}, 7, "b", time.Now())
	g.LinkedOut(0)
	p.peer = p.Add(g, p.sent)
	p.peer.SetBudget(1<<20, 1<<20)
	return p
}

// ask applies a question of the peer.
func (p *pair) ask(r link.Request) error {
	return p.peer.Apply(link.Frame{Kind: link.KindRequest, Body: r.Append(nil)})
}

// A question waits for at most MaxAskTime, whatever its gateway asks for.
func TestAnswersHaveATimeLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		limits := make(chan time.Duration, 1)
		p := newPair(t, ask.Handlers{"slow": func(ctx context.Context, _ string, _ []byte) ([]byte, error) {
			deadline, _ := ctx.Deadline()
			limits <- time.Until(deadline)
			<-ctx.Done()
			return nil, ctx.Err()
		}})
		for timeout, want := range map[time.Duration]time.Duration{
			0: MaxAskTime, time.Hour: MaxAskTime, time.Second: time.Second,
		} {
			require.NoError(t, p.ask(link.Request{ID: 1, Method: methodNamed, Timeout: timeout, Body: appendNamed("slow", nil)}))
			require.Equal(t, want, <-limits)
		}
		time.Sleep(MaxAskTime)
		synctest.Wait()
		require.Zero(t, p.peer.answering.byKind["slow"])
		require.Len(t, p.sent.Take(-1), 3)
	})
}

// The link reuses a frame's buffer while its question is still being answered.
func TestQuestionOutlivesItsFrame(t *testing.T) {
	reused, read := make(chan struct{}), make(chan string, 1)
	p := newPair(t, ask.Handlers{"late": func(_ context.Context, _ string, body []byte) ([]byte, error) {
		<-reused
		read <- string(body)
		return nil, nil
	}})
	frame := link.Request{ID: 1, Method: methodNamed, Body: appendNamed("late", []byte("question"))}.Append(nil)
	require.NoError(t, p.peer.Apply(link.Frame{Kind: link.KindRequest, Body: frame}))
	clear(frame)
	close(reused)
	require.Equal(t, "question", <-read)
}

// Questions of later releases are answered with an error. Malformed ones break the connection.
func TestUnknownAndMalformedQuestions(t *testing.T) {
	p := newPair(t, nil)
	require.NoError(t, p.ask(link.Request{ID: 5, Method: 77}))
	require.NoError(t, p.ask(link.Request{ID: 6, Method: methodNamed, Body: appendNamed("weather", nil)}))
	for i, f := range p.sent.Take(-1) {
		a, err := link.ParseAnswer(f.Body)
		require.NoError(t, err)
		require.Equal(t, link.Answer{ID: uint64(5 + i), Code: link.CodeUnknownMethod, Body: []byte{}}, a)
	}
	require.ErrorContains(t, p.ask(link.Request{Method: methodNamed, Body: []byte{9, 'x'}}), "reading a question")
	_, err := answerOf(link.Answer{Code: 4711, Body: []byte("a later release's own code")})
	require.ErrorIs(t, err, ask.AnswerError("a later release's own code"))
	require.EqualError(t, err, "a later release's own code")
}

func TestWhoIsAsked(t *testing.T) {
	for want, spoil := range map[error]func(*pair){
		ask.ErrUnreachable: func(p *pair) { p.peer.gateway = roster.New(roster.Config{}, 7, "b", time.Now()) }, // never linked
		ask.ErrBusy:        func(p *pair) { p.sent.Budget[link.ClassState] = 1 },
	} {
		p := newPair(t, nil)
		spoil(p)
		replies, err := p.Ask(t.Context(), "echo", nil)
		require.NoError(t, err)
		require.Equal(t, []ask.Reply{{Node: "b", Boot: 7, Err: want}}, replies)
	}
	p := newPair(t, nil)
	p.peer.gateway.Gone()
	replies, err := p.Ask(t.Context(), "echo", nil)
	require.NoError(t, err)
	require.Empty(t, replies, "a gateway that has stopped is not asked")
	replies, err = p.Ask(t.Context(), "echo", make([]byte, MaxAskBytes-len("echo")), 7)
	require.NoError(t, err)
	require.Equal(t, []ask.Reply{{Node: "b", Boot: 7, Err: ask.ErrUnreachable}}, replies, "not even by name")

	p = newPair(t, nil)
	p.peer.gateway.LinkedIn(wire.Presence, true)
	p.peer.gateway.Check(time.Now().Add(2 * time.Hour))
	replies, err = p.Ask(t.Context(), "echo", nil)
	require.NoError(t, err)
	require.ErrorIs(t, replies[0].Err, ask.ErrUnreachable, "it has not been heard for a while")
}

// Questions that are still queued use up the budget.
func TestQueuedQuestionsAreBounded(t *testing.T) {
	p := newPair(t, nil)
	p.peer.SetBudget(1<<20, 1500)
	require.NoError(t, p.peer.ask(1, "echo", time.Second, make([]byte, 1000)))
	require.ErrorIs(t, p.peer.ask(2, "echo", time.Second, make([]byte, 1000)), ask.ErrBusy)
}

func TestWaitingQuestionsAreBounded(t *testing.T) {
	p := newPair(t, nil)
	q := p.questions
	a, err := q.open(slices.Repeat([]*Peer{p.peer}, maxAsking))
	require.NoError(t, err)
	_, err = p.Ask(t.Context(), "echo", nil)
	require.ErrorIs(t, err, ask.ErrTooManyQuestions)
	require.ErrorContains(t, err, `"echo"`)
	earlierBoot := roster.New(roster.Config{}, 6, "b", time.Now())
	p.Add(earlierBoot, &linktest.Sender{}).Remove()
	q.resolve(1, 8, nil, nil) // answers from another boot are ignored
	q.resolve(1, 7, []byte("x"), nil)
	q.resolve(1, 7, []byte("again"), nil)
	_, err = q.open([]*Peer{p.peer})
	require.NoError(t, err, "answered questions no longer count")
	p.peer.Remove()
	replies := q.collect(t.Context(), t.Context(), a)
	require.Len(t, replies, maxAsking)
	require.Equal(t, "x", string(replies[0].Body))
	require.ErrorIs(t, replies[1].Err, ask.ErrUnreachable)
	require.Empty(t, q.waiting)
	require.Empty(t, *p.peers.Load())
}

// Refused questions take no place from later ones.
func TestRefusedQuestionsDoNotCount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		release := make(chan struct{})
		p := newPair(t, ask.Handlers{"slow": func(context.Context, string, []byte) ([]byte, error) {
			<-release
			return nil, nil
		}})
		for round := range 2 {
			for range 2 * maxAnswering {
				require.NoError(t, p.ask(link.Request{ID: 5, Method: methodNamed, Body: appendNamed("slow", nil)}))
			}
			close(release)
			synctest.Wait()
			codes := make(map[uint16]int)
			for _, f := range p.sent.Take(-1) {
				a, err := link.ParseAnswer(f.Body)
				require.NoError(t, err)
				require.Equal(t, []any{link.KindAnswer, uint64(5)}, []any{f.Kind, a.ID})
				codes[a.Code]++
			}
			require.Equal(t, map[uint16]int{codeBusy: maxAnswering, link.CodeOK: maxAnswering}, codes, "round %d", round)
			release = make(chan struct{})
			requireCount(t, maxAnswering*(round+1), p.metrics.answersRefused)
		}
	})
}

// A gateway can be found again while its old peer is removed. Publishers no longer wait for the old
// one, and publishes reach the new one.
func TestRemovedPeerIsReplaced(t *testing.T) {
	p := newPair(t, nil)
	p.peer.SetBudget(1, 1<<20)
	p.peer.queue.send("room", make([]byte, 100), "")
	paused, left := p.pauses.current()
	require.NotNil(t, paused)
	require.Greater(t, left, p.cfg.LagPause)
	sent := &linktest.Sender{}
	p.Add(p.peer.gateway, sent)
	p.peer.Remove()
	paused, _ = p.pauses.current()
	require.Nil(t, paused)
	p.Forward(&hub.Event{Channel: "room", Type: "chat"}, hub.PublishOptions{}, []hub.Boot{7})
	require.Len(t, sent.Take(-1), 1)
}

// Failed questions are counted by reason, and all metrics have a name and a description.
func TestMetrics(t *testing.T) {
	registry := prometheus.NewRegistry()
	x := newMetrics(registry)
	x.countReply(nil)
	for reason, err := range map[string]error{
		"unreachable": ask.ErrUnreachable, "unknown_kind": ask.ErrUnknownKind, "busy": ask.ErrBusy,
		"too_large": ask.ErrTooLarge,
		"timeout":   context.DeadlineExceeded, "canceled": context.Canceled, "failed": errors.New("any other"),
	} {
		x.countReply(err)
		requireCount(t, 1, x.questionsFailed.WithLabelValues(reason))
	}
	families, err := registry.Gather()
	require.NoError(t, err)
	for _, f := range families {
		require.Regexp(t, `^starling_mesh_[a-z_]+_(total|seconds): [A-Z].+\.$`, f.GetName()+": "+f.GetHelp())
	}
}

// Nobody has missed anything on a gateway without clients.
func TestGapWithoutClientsIsNotCounted(t *testing.T) {
	p := newPair(t, nil)
	h := hub.New(hub.Options{History: keeper{}})
	defer h.Close()
	p.Start(h)
	p.peer.DeliverGap()
	requireCount(t, 0, p.metrics.gaps)
	_, err := h.Join("stored", "ann", &conn{}, hub.JoinOptions{})
	require.NoError(t, err)
	p.peer.DeliverGap()
	requireCount(t, 1, p.metrics.gaps)
}

// A conn records what it receives.
type conn struct{ events []*hub.Event }

func (c *conn) ID() string     { return "c" }
func (c *conn) OnClose(func()) {}

func (c *conn) Deliver(e *hub.Event) error {
	c.events = append(c.events, e)
	return nil
}

// take returns the events since the last call, with a message's payload or a gap's gateway.
func (c *conn) take() (list []string) {
	for _, e := range c.events {
		text := e.Type + " " + e.Channel
		var gap struct{ Gateway string }
		if e.Type == hub.TypeGap && json.Unmarshal(e.Payload, &gap) == nil {
			text += " from " + gap.Gateway
		} else if e.MID != "" {
			text += " " + string(e.Payload)
		}
		list = append(list, text)
	}
	c.events = nil
	return list
}

// The caller gets the answer, or the reason why there is none. Answers that do not fit are replaced
// by their reason, too.
func TestAnswers(t *testing.T) {
	answer := func(body []byte, err error) ask.Handler {
		return func(context.Context, string, []byte) ([]byte, error) { return body, err }
	}
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t, ask.Handlers{
			"echo":  func(_ context.Context, from string, body []byte) ([]byte, error) { return append(body, from...), nil },
			"large": answer(make([]byte, MaxAskBytes+1), nil),
			"full":  answer(make([]byte, MaxAskBytes), nil),
			"fail":  answer(nil, errors.New(strings.Repeat("ä", 100<<10))),
		})
		p.peer.SetBudget(1<<20, 100<<10)
		for kind, want := range map[string]ask.Reply{
			"echo": {Body: []byte("hi b")}, "large": {Err: ask.ErrTooLarge}, "full": {Err: ask.ErrBusy},
			"other": {Err: ask.ErrUnknownKind}, "fail": {Err: ask.AnswerError(strings.Repeat("ä", maxAnswerError/2))},
		} {
			replies := make(chan []ask.Reply, 1)
			go func() {
				got, _ := p.Ask(t.Context(), kind, []byte("hi "))
				replies <- got
			}()
			for len(replies) == 0 {
				time.Sleep(time.Second)
				for _, f := range p.sent.Take(-1) { // the gateway is its own peer
					require.Contains(t, []link.Kind{link.KindRequest, link.KindAnswer}, f.Kind)
					require.NoError(t, p.peer.Apply(link.Frame{Kind: f.Kind, Body: f.Body}))
					clear(f.Body) // the link reuses it
					p.sent.Ack(f.Seq)
				}
			}
			want.Node, want.Boot = "b", 7
			require.Equal(t, []ask.Reply{want}, <-replies, kind)
		}
		requireCount(t, 5, p.metrics.questions)
		requireCount(t, 1, p.metrics.answersRefused)
		requireCount(t, 1, p.metrics.questionsFailed.WithLabelValues("busy"))
	})
}

// Whoever has not answered in time is named, in order.
func TestUnansweredQuestions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t, nil)
		boots := []hub.Boot{99, 7} // the first one is unknown
		want := []ask.Reply{{Boot: 99, Err: ask.ErrUnreachable}, {Node: "b", Boot: 7, Err: context.DeadlineExceeded}}
		for boot := range hub.Boot(20) {
			other, _ := p.add(200 - boot)
			other.gateway.LinkedOut(0)
			boots = append(boots, 200-boot)
			want = slices.Insert(want, 1, ask.Reply{Boot: 200 - boot, Err: context.DeadlineExceeded})
		}
		begin := time.Now()
		replies, err := p.Ask(t.Context(), "echo", nil, boots...)
		require.NoError(t, err)
		require.Equal(t, want, replies)
		require.Equal(t, MaxAskTime, time.Since(begin))
		question, err := link.ParseRequest(p.sent.Take(-1)[0].Body)
		require.NoError(t, err)
		require.Equal(t, MaxAskTime, question.Timeout)
		require.Empty(t, p.questions.waiting)
		_, err = p.Ask(t.Context(), "echo", make([]byte, MaxAskBytes))
		require.ErrorIs(t, err, ask.ErrTooLarge)

		ended, cancel := context.WithCancel(t.Context())
		cancel()
		p.peer.gateway.Gone()
		for range 20 { // the reply and the end of the context are ready at once
			replies, err = p.Ask(ended, "echo", nil, 7, 200)
			require.NoError(t, err)
			require.Equal(t, []ask.Reply{{Boot: 200, Err: context.Canceled}, {Node: "b", Boot: 7, Err: ask.ErrUnreachable}}, replies)
		}
	})
}

// A question to a gateway whose link is reset is lost. Others are not.
func TestResetLosesQuestions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t, nil)
		p.AwaitRoom(t.Context())
		require.False(t, p.peer.PublishedBefore())
		other, sent := p.add(8)
		other.gateway.LinkedOut(0)
		hadGaps := true
		go func() {
			synctest.Wait()
			p.peer.queue.lose()
			p.peer.Reset()
			hadGaps = p.peer.queue.hasGaps()
			question, _ := link.ParseRequest(sent.Take(-1)[0].Body)
			_ = other.Apply(link.Frame{Kind: link.KindAnswer, Body: link.Answer{ID: question.ID}.Append(nil)})
		}()
		replies, err := p.Ask(t.Context(), "echo", nil)
		require.NoError(t, err)
		require.NoError(t, replies[0].Err)
		require.ErrorIs(t, replies[1].Err, ask.ErrUnreachable)
		require.False(t, hadGaps, "the new stream implies them")
		require.True(t, p.peer.PublishedBefore(), "the new stream lacks these publishes")
		late, _ := p.add(9)
		require.True(t, late.PublishedBefore())
	})
}
