package backend

import (
	"bytes"
	"context"
	"crypto/sha512"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/base/telemetry"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/edge/httpapi"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/hub"
)

// Refuses implements [httpapi.Backend].
func (b *Backend) Refuses() *httpapi.Problem {
	message, retryAfter := b.opts.Sessions.Unavailable()
	if message == "" {
		return nil
	}
	return &httpapi.Problem{Code: httpapi.CodeUnavailable, Detail: message, RetryAfter: retryAfter}
}

// Publish implements [httpapi.Backend]. It applies the same backpressure as for publishes from
// clients. A batch is paused for no longer than a single message; the key's next request waits for
// the rest.
func (b *Backend) Publish(
	ctx context.Context, caller httpapi.Caller, messages []httpapi.Message,
) ([]httpapi.Published, error) {
	begin, traced := time.Now(), (*telemetry.Span)(nil)
	if err := b.admit(messages); err != nil {
		return nil, err
	}
	keys, err := b.publishKeys(caller, messages)
	if err != nil {
		return nil, err
	}
	var stored []string
	for _, m := range messages {
		if m.Signal() == nil && b.opts.Actions.HasHistory(m.Channel) {
			stored = append(stored, m.Channel)
		}
	}
	b.opts.Actions.CatchUp(ctx, stored...)
	results, partial := make([]httpapi.Published, len(messages)), make([]chan bool, len(messages))
	for i, m := range messages {
		p := apiPublish{Message: m, key: keys[i], alone: len(messages) == 1, span: b.tracePublish(ctx, caller, m)}
		isLock := m.Lease() > 0 && p.key != ""
		if !isLock && m.Signal() == nil && b.opts.Actions.HasHistory(m.Channel) {
			partial[i] = make(chan bool, 1)
			p.onStored = func(_ string, isPartial bool) { partial[i] <- isPartial }
		}
		wait := b.pause(caller.Key, len(m.Payload)+actions.MessageOverhead)
		if time.Since(begin) < actions.MaxWait {
			b.opts.Actions.Pause(wait)
			b.opts.Actions.AwaitRoom()
		}
		if isLock {
			results[i], err = b.openOnce(ctx, caller, p)
		} else {
			results[i], err = b.publishOne(ctx, p)
		}
		if p.span != nil {
			traced = p.span
			p.span.End()
		}
		if err != nil {
			return nil, fmt.Errorf("publish message %d of %d: %w", i+1, len(messages), err)
		}
	}
	b.opts.Actions.ObservePublish(begin, traced)
	for i := range messages {
		if partial[i] != nil {
			results[i].Partial = awaitStored(ctx, partial[i])
		}
	}
	return results, nil
}

// awaitStored waits for the history's answer to a publish, which takes a second at most.
func awaitStored(ctx context.Context, answer <-chan bool) (isPartial bool) {
	select {
	case isPartial = <-answer:
		return isPartial
	case <-ctx.Done():
		return true
	}
}

// admit refuses the whole request if a message cannot be opened, or cannot have its about.
func (b *Backend) admit(messages []httpapi.Message) error {
	for i, m := range messages {
		if m.Lease() > 0 {
			// The member could not read this answer, and another one could.
			if err := b.opts.Rules.CheckColons(m.From, m.Channel); err != nil {
				return problemOf(protocol.Errorf(protocol.CodeBadRequest, "from: %v", err))
			}
			if err := b.opts.Actions.AdmitOpen(m.Channel); err != nil {
				return problemOf(err)
			}
		}
		if err := b.opts.Actions.CheckAbout(m.Channel, &hub.PublishOptions{About: m.About, Signal: m.Signal()}); err != nil {
			if len(messages) > 1 {
				err.Message = fmt.Sprintf("message %d of %d: %s", i+1, len(messages), err.Message)
			}
			return problemOf(err)
		}
	}
	return nil
}

// An apiPublish is a message that is being published.
type apiPublish struct {
	httpapi.Message
	key   string
	alone bool
	span  *telemetry.Span // nil if not traced
	// onStored is nil if the channel has no history.
	onStored func(mid string, partial bool)
}

// publishOne publishes a message after all waits.
func (b *Backend) publishOne(ctx context.Context, p apiPublish) (httpapi.Published, error) {
	if err := ctx.Err(); err != nil {
		p.span.Refuse("canceled", false)
		return httpapi.Published{}, err
	}
	if p.alone { // the pool's writers can batch several messages
		b.opts.Pool.Cork()
		defer b.opts.Pool.Uncork()
	}
	mid, duplicate, err := b.opts.Actions.Publish(actions.Message{
		Channel: p.Channel, Type: p.Type, Payload: payloadOf(p.Payload), Span: p.span, OnStored: p.onStored,
		Scope: hub.PublishOptions{
			From: p.From, ExceptConnID: p.ExceptConnection, ExceptMemberID: p.ExceptMember, Key: p.key,
			Signal: p.Signal(), Info: p.CompactInfo(), About: p.About, Lease: p.Lease(),
		},
	})
	switch {
	case errors.Is(err, actions.ErrKeyReused):
		p.span.Refuse(string(httpapi.CodeKeyReused), false)
		return httpapi.Published{}, keyReused("what was sent")
	case errors.Is(err, history.ErrStopping):
		p.span.Refuse(string(httpapi.CodeUnavailable), false)
		return httpapi.Published{}, &httpapi.Problem{
			Code: httpapi.CodeUnavailable, Detail: err.Error(), RetryAfter: time.Second,
		}
	case err != nil:
		p.span.Refuse("internal", true)
		return httpapi.Published{}, err
	}
	return httpapi.Published{Channel: p.Channel, MID: mid, Duplicate: duplicate}, nil
}

// publishKeys returns the dedupe keys of all messages. If the caller has used one for a different
// message, it refuses the whole request.
func (b *Backend) publishKeys(caller httpapi.Caller, messages []httpapi.Message) ([]string, error) {
	keys := make([]string, len(messages))
	if caller.IdempotencyKey == "" {
		return keys, nil
	}
	for i, m := range messages {
		body := []string{m.Type, canonical(m.KeyedPayload()), m.ExceptConnection, m.ExceptMember}
		if m.About != "" { // keys are stored, so their form must not change
			body = append(body, m.About)
		}
		if caller.Writer != "" {
			body = append(body, "writer", caller.Writer)
		}
		keys[i] = dedupe.WithBody(dedupeKey(caller, "publish", i), body...)
		if m.Lease() > 0 && m.Type == hub.TypeTurn && b.opts.Actions.RepeatsTurn(m.Channel, m.From, keys[i]) {
			return nil, keyReused("the turn or its writer")
		}
		if b.opts.Keys.Conflicts(m.From, m.Channel, keys[i]) {
			return nil, keyReused(fmt.Sprintf("message %d of %d", i+1, len(messages)))
		}
	}
	return keys, nil
}

// keyReused refuses a request that reuses an idempotency key with different content.
func keyReused(what string) *httpapi.Problem {
	problem := httpapi.Problemf(httpapi.CodeKeyReused,
		"%s differs from an earlier request with this key: repeat that request unchanged or use a new key", what)
	problem.Parameter = "Idempotency-Key"
	return problem
}

// canonical returns a payload without insignificant whitespace, so that retries match even if they
// were encoded again. The payload must be valid JSON.
func canonical(payload json.RawMessage) string {
	var compact bytes.Buffer
	_ = json.Compact(&compact, payloadOf(payload))
	return compact.String()
}

func payloadOf(payload json.RawMessage) json.RawMessage {
	if len(payload) == 0 {
		return json.RawMessage("null")
	}
	return payload
}

// dedupeKey returns the key that identifies retries on all gateways. It is longer than clients'
// keys may be, so it cannot collide with them, and it is hashed to hide the caller's key.
func dedupeKey(caller httpapi.Caller, operation string, index int) string {
	text := caller.Key + "\n" + operation + "\n" + strconv.Itoa(index) + "\n" + caller.IdempotencyKey
	hash := sha512.Sum512([]byte(text))
	return "api:" + hex.EncodeToString(hash[:])
}

// tracePublish starts the span of a publish, if it is sampled, as a child of the request's span if
// there is one.
func (b *Backend) tracePublish(ctx context.Context, caller httpapi.Caller, m httpapi.Message) *telemetry.Span {
	span := b.opts.Tracer.Start(trace.SpanContextFromContext(ctx), "publish", trace.SpanKindServer)
	if span != nil {
		span.Set(attribute.String("starling.api_key", caller.Key), attribute.String("starling.member", m.From))
	}
	return span
}

// keyBursts is how many times faster than a connection an API key may publish, because a backend
// publishes for many members.
const keyBursts = 8

// pace delays a caller that sends payloads faster than clients can read them.
func (b *Backend) pace(caller httpapi.Caller, payloadBytes int) {
	b.opts.Actions.Pause(b.pause(caller.Key, payloadBytes+actions.MessageOverhead))
	b.opts.Actions.AwaitRoom()
}

// pause returns how long a key must wait because it publishes faster than clients can
// read. [actions.Client.AdmitMessage] does the same for connections.
func (b *Backend) pause(key string, size int) time.Duration {
	pace := b.opts.Actions.Pace()
	pace.PerSecond, pace.Burst = keyBursts*pace.PerSecond, keyBursts*pace.Burst
	b.mu.Lock()
	defer b.mu.Unlock()
	bucket := b.published[key]
	if bucket == nil {
		if len(b.published) >= 2*auth.MaxAPIKeys {
			clear(b.published) // drop keys that no longer exist
		}
		bucket = new(limits.Bucket)
		b.published[key] = bucket
	}
	return bucket.Charge(time.Duration(b.opts.Clock())*time.Millisecond, size, pace)
}
