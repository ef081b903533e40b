package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/starling-realtime/starling/client"
)

// Answers are AI answers that are streamed at the same time, each to one subscriber. Rate is the
// tokens per second of each.
type Answers struct {
	Count, Tokens int
	Rate          float64
}

// Streaming writes the same answers in several ways, and then stops and abandons some. It needs
// [Server.APIKey] and [Server.Admin].
func Streaming(a Answers) Scenario { return Scenario{Name: "answers", Answers: &a, Channels: a.Count} }

// An AnswerReport has the results of [Streaming].
type AnswerReport struct {
	Ways []Way `json:"ways"`
	// Stop and SilentStop are the longest times until a writer learned of a stop, while it was writing
	// and while it was not. Lost is the time until a subscriber learned that the writer was gone.
	Stop       float64 `json:"stop"`
	SilentStop float64 `json:"silentStop"`
	Lost       float64 `json:"lost"`
	Lease      float64 `json:"lease"`
}

// A Way is the cost of one way to stream the answers.
type Way struct {
	Name string `json:"name"`
	// CPU is that of all gateways, or 0 if it is unknown.
	CPU float64 `json:"cpu"`
	// Open and Ended are an answer's bytes in each gateway's history, before and after its end.
	Open  int `json:"open"`
	Ended int `json:"ended"`
}

// answerLease is the shortest one.
const answerLease = 5 * time.Second

// An answerRun is a run of [Streaming]. Its clients run in this process.
type answerRun struct {
	*run
	Answers
	transport *http.Transport
	clients   []*client.Client
	channels  int
}

// An answer is a channel with a subscriber.
type answer struct {
	name    string
	channel *client.Channel
	// home is the gateway that its writer uses. The subscriber is on the next one.
	home int

	mu          sync.Mutex
	text, state string
}

func (r *run) answers(ctx context.Context) error {
	a := &answerRun{run: r, Answers: *r.Scenario.Answers, transport: &http.Transport{MaxIdleConnsPerHost: 1000}}
	defer a.close()
	r.report.Answers = &AnswerReport{Lease: seconds(answerLease)}
	err := a.measure(ctx, "a publish per token", a.publisher)
	if err == nil {
		err = a.measure(ctx, "appends", a.appender(false))
	}
	if err == nil {
		err = a.measure(ctx, "appends, rotating gateways", a.appender(true))
	}
	if err == nil {
		err = a.endings(ctx)
	}
	return err
}

func (r *answerRun) close() {
	for _, c := range r.clients {
		_ = c.Close()
	}
	r.transport.CloseIdleConnections()
}

func (r *answerRun) join(
	ctx context.Context, gateway int, name string, on func(client.Event),
) (*client.Channel, error) {
	address := r.Server.Addresses[gateway%len(r.Server.Addresses)]
	c, err := client.Connect(ctx, fmt.Sprintf("%s/ws?member=m%d", address, len(r.clients)), client.Options{})
	if err != nil {
		return nil, err
	}
	r.clients = append(r.clients, c)
	return c.Join(ctx, name, client.JoinOptions{Presence: client.PresenceNone, OnEvent: on})
}

func (r *answerRun) subscribe(ctx context.Context) (a *answer, err error) {
	r.channels++
	a = &answer{name: fmt.Sprint("ai:", r.channels), home: r.channels}
	a.channel, err = r.join(ctx, a.home+1, a.name, a.receive)
	return a, err
}

func (a *answer) receive(e client.Event) {
	a.mu.Lock()
	defer a.mu.Unlock()
	var (
		tokens []json.RawMessage
		end    struct{ State string }
	)
	switch e := e.(type) {
	case client.Message:
		tokens = append(tokens, e.Payload)
	case client.Appended:
		tokens = e.Items
	case client.Edited:
		_ = json.Unmarshal(e.Payload, &end)
	}
	for _, raw := range tokens {
		var token string
		_ = json.Unmarshal(raw, &token) // the opening has none
		a.text += token
	}
	a.state += end.State
}

// await waits until the subscriber has a text and a state.
func (a *answer) await(ctx context.Context, text, state string) error {
	ctx, cancel := context.WithTimeout(ctx, drainTimeout)
	defer cancel()
	for {
		a.mu.Lock()
		gotText, gotState := a.text, a.state
		a.mu.Unlock()
		if gotText == text && gotState == state {
			return nil
		}
		if err := pause(ctx, 5*time.Millisecond); err != nil {
			return fmt.Errorf("a subscriber has %d of %d bytes and the state %q instead of %q: %w",
				len(gotText), len(text), gotState, state, err)
		}
	}
}

// A tokenWriter writes one answer. end returns the state that the subscriber then gets.
type tokenWriter struct {
	add func(token string) error
	end func() (state string, err error)
}

// publisher sends each token over a WebSocket, without waiting for the replies.
func (r *answerRun) publisher(ctx context.Context, a *answer) (tokenWriter, error) {
	ch, err := r.join(ctx, a.home, a.name, nil)
	add := func(token string) error {
		_, err := ch.PublishAsync("token", token, client.PublishOptions{})
		return err
	}
	return tokenWriter{add, func() (string, error) { return "", nil }}, err
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// open opens an answer. next returns how many gateways after its home a request goes to, or an
// error that it fails with.
func (r *answerRun) open(ctx context.Context, a *answer, next func() (int, error)) (*client.Writer, error) {
	send := roundTripper(func(request *http.Request) (*http.Response, error) {
		n, err := next()
		if err != nil {
			return nil, err
		}
		request.URL.Host = strings.TrimPrefix(r.Server.Addresses[(a.home+n)%len(r.Server.Addresses)], "ws://")
		return r.transport.RoundTrip(request)
	})
	return client.Open(ctx, a.name, client.OpenOptions{
		URL: "http://gateways", Key: r.Server.APIKey, Type: "answer", Lease: answerLease,
		HTTPClient: &http.Client{Transport: send},
	})
}

func stay() (int, error) { return 0, nil }

func (r *answerRun) appender(rotates bool) func(context.Context, *answer) (tokenWriter, error) {
	return func(ctx context.Context, a *answer) (tokenWriter, error) {
		next, requests := stay, 0
		if rotates {
			next = func() (int, error) { requests++; return requests, nil }
		}
		w, err := r.open(ctx, a, next)
		end := func() (string, error) {
			state, err := w.End(client.MessageDone)
			return string(state), err
		}
		return tokenWriter{func(token string) error { return w.Add(token) }, end}, err
	}
}

// measure streams all answers in one way.
func (r *answerRun) measure(
	ctx context.Context, name string, begin func(context.Context, *answer) (tokenWriter, error),
) (err error) {
	r.say("streaming with %s", name)
	before, answers, writers := r.historyBytes(ctx), make([]*answer, r.Count), []tokenWriter(nil)
	defer func() {
		for _, w := range writers {
			_, _ = w.end() // again, unless something has failed
		}
	}()
	for i := range answers {
		var w tokenWriter
		if answers[i], err = r.subscribe(ctx); err == nil {
			w, err = begin(ctx, answers[i])
		}
		if err != nil {
			return err
		}
		writers = append(writers, w)
	}
	start, _ := r.usage()
	interval, texts := time.Duration(float64(time.Second)/r.Rate), make([]string, r.Count)
	each := func(do func(i int) error) error {
		var all errgroup.Group
		for i := range answers {
			all.Go(func() error { return do(i) })
		}
		return all.Wait()
	}
	err = each(func(i int) error {
		// Real answers don't begin at the same moment.
		due := time.Now().Add(time.Second * time.Duration(i) / time.Duration(r.Count))
		for n := range r.Tokens {
			token := fmt.Sprintf(" %03d", n%1000)
			if err := errors.Join(pause(ctx, time.Until(due)), writers[i].add(token)); err != nil {
				return err
			}
			texts[i], due = texts[i]+token, due.Add(interval)
		}
		return answers[i].await(ctx, texts[i], "")
	})
	way := Way{Name: name, Open: (r.historyBytes(ctx) - before) / r.Count}
	err = errors.Join(err, each(func(i int) error {
		state, failed := writers[i].end()
		if failed != nil || err != nil {
			return failed
		}
		return answers[i].await(ctx, texts[i], state)
	}))
	end, _ := r.usage()
	way.CPU, way.Ended = seconds(end.Since(start).CPU), (r.historyBytes(ctx)-before)/r.Count
	r.report.Answers.Ways = append(r.report.Answers.Ways, way)
	return err
}

func (r *answerRun) historyBytes(ctx context.Context) int {
	return int(metric(ctx, r.Server.Admin[0], "starling_history_bytes").GetGauge().GetValue())
}

// endings measures how soon writers learn of a stop, and subscribers of a killed writer.
func (r *answerRun) endings(ctx context.Context) error {
	r.say("stopping answers")
	const stops = 10
	report := r.report.Answers
	for i := range stops {
		took, err := r.stop(ctx, i > 1)
		if err != nil {
			return err
		}
		if i > 1 {
			report.Stop = max(report.Stop, seconds(took))
		} else {
			report.SilentStop = max(report.SilentStop, seconds(took))
		}
	}
	r.say("abandoning an answer")
	a, err := r.subscribe(ctx)
	if err != nil {
		return err
	}
	var isKilled atomic.Bool
	w, err := r.open(ctx, a, func() (int, error) {
		if isKilled.Load() {
			return 0, errors.New("killed")
		}
		return 0, nil
	})
	if err != nil {
		return err
	}
	defer func() { _, _ = w.End(client.MessageFailed) }()
	err = errors.Join(w.Add("text"), a.await(ctx, "text", ""))
	isKilled.Store(true)
	killed := time.Now()
	err = errors.Join(err, a.await(ctx, "text", string(client.MessageLost)))
	report.Lost = seconds(time.Since(killed))
	return err
}

// stop returns the time from a subscriber's stop until the writer knows of it.
func (r *answerRun) stop(ctx context.Context, isWriting bool) (time.Duration, error) {
	a, err := r.subscribe(ctx)
	if err != nil {
		return 0, err
	}
	w, err := r.open(ctx, a, stay)
	if err != nil {
		return 0, err
	}
	var writing sync.WaitGroup
	defer writing.Wait()
	defer func() { _, _ = w.End(client.MessageFailed) }()
	writing.Go(func() {
		for w.Add("token") == nil && isWriting {
			_ = pause(w.Context(), time.Duration(float64(time.Second)/r.Rate))
		}
	})
	if err := pause(ctx, time.Duration(100+7*r.channels%50)*time.Millisecond); err != nil {
		return 0, err
	}
	begin := time.Now()
	if _, err := a.channel.Stop(ctx, w.MID); err != nil {
		return 0, err
	}
	<-w.Context().Done()
	return time.Since(begin), nil
}
