package webhooks

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/base/failure"
	"github.com/starling-realtime/starling/gateway/base/overview"
	"github.com/starling-realtime/starling/gateway/base/sleep"
)

const (
	// maxBatch and maxBatchBytes limit the events in one request.
	maxBatch      = 500
	maxBatchBytes = 256 << 10
	// requestTimeout is how long an endpoint may take to respond.
	requestTimeout = 10 * time.Second
	// firstRetry is the pause after the first failure. It doubles with each further one, up to
	// lastRetry.
	firstRetry = 500 * time.Millisecond
	lastRetry  = 30 * time.Second
	// longestPause is the longest pause that an endpoint can ask for. One that is gone gets the same.
	longestPause = time.Hour
	// shortPause follows a failure for which an event is to blame.
	shortPause = 50 * time.Millisecond
)

// A Target is an endpoint and the events that it receives.
type Target struct {
	URL string
	// Name identifies the webhook in metrics and logs. It must not contain secrets.
	Name string
	// Key identifies the webhook on all gateways.
	Key string
	// Wants reports whether the webhook gets a kind of event in a channel. It must be fast.
	Wants  func(event settings.WebhookEvent, channel string) bool
	Format Format
	// Private permits addresses that are not public.
	Private bool
	// Notices is set for the one webhook that gets [Notices].
	Notices bool
}

// A sender delivers events to one endpoint. A channel is in one request at a time, so that its
// events stay in order.
type sender struct {
	*hook
	target *Target
	opts   *Options
	client *http.Client
	// delivered and failed count events and requests.
	delivered, failed atomic.Uint64
	journal           *journal
	// onDelivered is called after each successful request.
	onDelivered func()
	// wake is for [sender.run], and the others are for [sender.runAside].
	wake, wakeStragglers, wakeCulprits chan struct{}

	failing failure.Tracker

	mu sync.Mutex
	// accepted is when a request last succeeded. notBefore ends a pause that the endpoint asked for.
	accepted, notBefore time.Time
	// tried is when [sender.tryLaterEvent] last made a request.
	tried time.Time
	// stragglers has the channels that were set aside. To keep it in step with the journal, lock mu
	// first.
	stragglers map[string]straggler
	// blames and busy are by member.
	blames map[string]*blame
	busy   map[string]*busyMember
	// canBeQuick is set once a request has succeeded within quickRequest.
	canBeQuick bool
}

func newSender(opts *Options, t *Target) *sender {
	s := &sender{
		hook:   &hook{key: t.Key, wants: t.Wants},
		target: t, opts: opts, client: NewClient(t.Private, firstNotices),
		wake: make(chan struct{}, 1), wakeStragglers: make(chan struct{}, 1), wakeCulprits: make(chan struct{}, 1),
		stragglers: make(map[string]straggler), blames: make(map[string]*blame), busy: make(map[string]*busyMember),
	}
	s.failing.Messages = failure.Messages{
		Logger: opts.Logger, Level: slog.LevelWarn, Failed: "webhook failed", Recovered: "webhook works again",
	}
	return s
}

// failure returns the zero value if the latest request succeeded.
func (s *sender) failure() overview.Webhook {
	since, err := s.failing.Get()
	if err == nil {
		return overview.Webhook{}
	}
	return overview.Webhook{Name: s.target.Name, Since: since, Error: err.Error()}
}

// isSettled reports whether a stopping gateway has delivered what the endpoint is likely to accept.
func (s *sender) isSettled() bool {
	s.mu.Lock()
	since, err := s.failing.Get()
	acceptsOthers := s.accepted.After(since)
	s.mu.Unlock()
	if err != nil {
		return !acceptsOthers || s.journal.isIdleExceptAside(s.hook)
	}
	return s.journal.isIdle(s.hook)
}

// run delivers events while this gateway leads, until ctx is done. It sets channels aside that
// would hold up the others.
func (s *sender) run(ctx context.Context) {
	var aside sync.WaitGroup
	defer s.client.CloseIdleConnections()
	defer aside.Wait()
	aside.Go(func() { s.runAside(ctx, false, s.wakeStragglers) })
	aside.Go(func() { s.runAside(ctx, true, s.wakeCulprits) })
	var cause search
	for pace := (pace{most: maxBatch}); s.awaitEndpoint(ctx); {
		if cause.isClose() {
			pace.shrink()
		}
		b := s.next(pace.most)
		s.wakeAside()
		if len(b.events) == 0 {
			select {
			case <-s.wake:
			case <-ctx.Done():
			}
			continue
		}
		begin := time.Now()
		err := s.attempt(ctx, b.events)
		cause.note(len(b.events), err)
		if err == nil {
			s.setBusyAside(&b, time.Since(begin))
			s.noteBusyMembers(b.events, time.Since(begin))
			s.confirm(b)
			s.noteRecovery()
			pace.succeeded()
			continue
		}
		pace.shrink()
		if len(b.events) == 1 && time.Since(begin) >= busyTime {
			s.accuse(b.events[0].Member)
		}
		isPassed := len(b.events) > 1 || ctx.Err() == nil && s.setFailedAside(b, err)
		if isPassed {
			sleep.For(ctx, s.pauseForOthers(err))
		} else {
			sleep.For(ctx, s.backoff(pace.nextPause(), err))
		}
	}
}

// A search finds the event that makes requests fail. If requests kept growing again, one that hangs
// would cost up to ten timeouts.
type search struct {
	// suspects counts the events of the last failed request that were not sent since, and failures
	// the requests that have failed with them.
	suspects, failures int
}

func (s *search) note(events int, err error) {
	switch {
	case err == nil && events < s.suspects:
		s.suspects -= events
	case err == nil || events == 1 || isTooLarge(err):
		*s = search{}
	default:
		s.suspects, s.failures = events, s.failures+1
	}
}

// isClose reports whether events should be sent one at a time.
func (s *search) isClose() bool { return s.failures > 1 }

// awaitEndpoint waits for the end of a pause that the endpoint has asked for. It returns false if
// ctx is done.
func (s *sender) awaitEndpoint(ctx context.Context) bool {
	s.mu.Lock()
	pause := time.Until(s.notBefore)
	s.mu.Unlock()
	return sleep.For(ctx, pause) && ctx.Err() == nil
}

// attempt makes a request, and records its result unless ctx has ended it.
func (s *sender) attempt(ctx context.Context, events []Event) error {
	err := s.send(ctx, events)
	if err != nil && ctx.Err() != nil {
		return err
	}
	now := time.Now()
	s.mu.Lock()
	if err == nil {
		s.accepted = now
		s.forgive(events)
	} else if pause := pauseAfter(err, now); pause > 0 {
		s.notBefore = now.Add(pause)
	}
	s.mu.Unlock()
	if err == nil {
		s.delivered.Add(uint64(len(events)))
	} else {
		s.note(err)
	}
	return err
}

// confirm ends a batch that was delivered, given up or set aside.
func (s *sender) confirm(b batch) {
	s.journal.confirm(s.hook, b)
	s.onDelivered()
}

// noteRecovery records that the webhook works again, unless a channel still fails.
func (s *sender) noteRecovery() {
	if !s.hasFailingChannel() {
		s.note(nil)
	}
}

// A pace adapts requests to what an endpoint can take.
type pace struct {
	// most limits the events of the next request. failures counts the pauses since the last success.
	most, failures int
}

func (p *pace) succeeded() { p.most, p.failures = min(2*p.most, maxBatch), 0 }

// shrink follows a failure. One event may be the cause, or the endpoint may be too slow for a
// batch.
func (p *pace) shrink() { p.most = 1 }

func (p *pace) nextPause() time.Duration {
	p.failures++
	return Pause(p.failures)
}

// Pause returns the time to wait after a number of failures in a row, which is at least 1.
func Pause(failures int) time.Duration {
	const enough = 10 // doublings to pass lastRetry
	return min(firstRetry<<min(failures-1, enough), lastRetry)
}

// backoff returns a random time around a pause, or the longer one that the endpoint has asked for.
func (s *sender) backoff(pause time.Duration, err error) time.Duration {
	return max(pause/2+time.Duration(s.opts.Random()*float64(pause)), pauseAfter(err, time.Now()))
}

// pauseForOthers returns how long a failure delays the next request, which can have other channels.
// It does not grow, or a few failing channels would stop all.
func (s *sender) pauseForOthers(err error) time.Duration {
	if blamesEvent(err) {
		return shortPause
	}
	return s.backoff(firstRetry, err)
}

// A statusError is a response other than 2xx.
type statusError struct {
	status     string
	code       int
	retryAfter string // the header
	body       []byte
}

func (e *statusError) Error() string { return "endpoint returned " + e.status }

// refuses reports whether an error means that the endpoint will never accept the events. All other
// errors can be temporary.
func refuses(err error) bool {
	e, ok := errors.AsType[*statusError](err)
	if !ok || e.retryAfter != "" {
		return false
	}
	switch e.code {
	case http.StatusRequestTimeout, http.StatusTooEarly, http.StatusTooManyRequests, http.StatusGone:
		return false
	}
	return e.code/100 == 4
}

// blamesEvent reports whether an error can mean that the endpoint works, but not for some event.
func blamesEvent(err error) bool {
	e, ok := errors.AsType[*statusError](err)
	return refuses(err) || ok && e.code == http.StatusInternalServerError && e.retryAfter == ""
}

func isTooLarge(err error) bool {
	e, ok := errors.AsType[*statusError](err)
	return ok && e.code == http.StatusRequestEntityTooLarge
}

// asksToWait reports whether an error means that the endpoint wants no requests at all for now.
func asksToWait(err error) bool {
	e, ok := errors.AsType[*statusError](err)
	return ok && e.code == http.StatusTooManyRequests || pauseAfter(err, time.Now()) > 0
}

// pauseAfter returns how long to wait before the next request, or 0 if the endpoint did not say.
func pauseAfter(err error, now time.Time) time.Duration {
	e, ok := errors.AsType[*statusError](err)
	if !ok {
		return 0
	}
	if e.code == http.StatusGone {
		return longestPause
	}
	if seconds, err := strconv.ParseUint(e.retryAfter, 10, 32); err == nil {
		return min(time.Duration(seconds)*time.Second, longestPause)
	}
	if at, err := http.ParseTime(e.retryAfter); err == nil {
		return min(at.Sub(now), longestPause)
	}
	return 0
}

// send makes one request.
func (s *sender) send(ctx context.Context, events []Event) error {
	// The ID depends only on the events, so that endpoints recognize retries by any gateway.
	return s.post(ctx, events[0].ID+"."+strconv.Itoa(len(events)), events)
}

// post makes a request with an ID.
func (s *sender) post(ctx context.Context, id string, events []Event) error {
	now := time.Now()
	body, err := s.target.Format.encode(events, now)
	if err != nil {
		return fmt.Errorf("encode events: %w", err)
	}
	response, err := s.target.Format.Post(ctx, s.client, s.target.URL, id, now, body)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	answer, _ := io.ReadAll(io.LimitReader(response.Body, 64<<10)) // also allows reusing the connection
	if response.StatusCode/100 != 2 {
		return &statusError{response.Status, response.StatusCode, response.Header.Get("Retry-After"), answer}
	}
	return nil
}

// Post sends a signed request. Its errors do not contain the URL.
func (f Format) Post(
	ctx context.Context, client *http.Client, to, id string, now time.Time, body []byte,
) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, to, bytes.NewReader(body))
	if err != nil {
		return nil, withoutURL(err)
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("User-Agent", "Starling")
	// This is not sent, but makes the client try again if the server has just closed the connection.
	request.Header["Idempotency-Key"] = nil
	f.sign(request.Header, id, now, body)
	response, err := client.Do(request)
	return response, withoutURL(err)
}

// withoutURL removes the URL from an error, because it may contain a token.
func withoutURL(err error) error {
	if with, ok := errors.AsType[*url.Error](err); ok {
		return with.Err
	}
	return err
}

// note records the result of a request.
func (s *sender) note(err error) {
	if err != nil {
		s.failed.Add(1)
	}
	s.failing.Note(err, "webhook", s.target.Name)
}
