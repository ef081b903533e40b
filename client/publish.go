package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"
)

// An Except selects who does not receive a publish.
type Except string

const (
	// ExceptConnection excludes this client.
	ExceptConnection Except = "connection"
	// ExceptMember excludes all clients of this member.
	ExceptMember Except = "member"
	// ExceptNone excludes nobody.
	ExceptNone Except = "none"
)

// PublishOptions configure one publish.
type PublishOptions struct {
	// Except selects who does not receive the publish. Default: ExceptConnection.
	Except Except
	// Key deduplicates: within 2 minutes, only the first of this member's publishes to the channel
	// with the same key is delivered. Up to 128 bytes. Default: a new key, which allows the client
	// to retry if the answer is lost.
	Key string
	// NoKey omits the default key. If the answer is lost, the publish fails with
	// [ErrUnknownOutcome].
	NoKey bool
	// NotStored makes the publish a signal, such as a cursor position: it is not in the channel's
	// history, and fails with [ErrDropped] if it cannot be sent at once.
	NotStored bool
	// Latest names signals that replace each other. The newest one of each name is sent as soon as
	// that is possible, and slow receivers get only that. It requires NotStored.
	Latest string
	// About is the id of the message that this reaction or reply belongs to. It is never unread, and
	// [Channel.Page] attaches it to that message. The channel needs history.
	About string
}

const maxKeyBytes = 128

// A Receipt tracks a publish, an edit or a deletion.
type Receipt struct {
	ch      *Channel
	typ     string        // of the request
	payload []byte        // of the request
	key     string        // of a publish that is stored; may be empty
	slot    string        // a later request of the same type and slot replaces this one; may be empty
	once    bool          // send it now or never
	done    chan struct{} // closed when the fields mid, rev and err are set
	mid     string
	rev     int
	err     error

	// The client's lock protects the following fields.
	seq         uint64 // orders publishes by time
	retryable   bool   // repeating it does no harm
	unanswered  int    // attempts whose answer was lost, or is still pending
	firstSent   time.Time
	delayed     *Error // the gateway's last refusal, if it asked to try later
	unconfirmed bool   // an attempt got CodeUnavailable, so a deletion may have taken effect
	notBefore   time.Time
	newer       *Receipt   // has replaced this one
	replaced    []*Receipt // have the same outcome as this one
	abandoned   bool       // the caller no longer waits
	resolved    bool
}

// Done returns a channel that is closed when the publish has succeeded or failed.
func (r *Receipt) Done() <-chan struct{} { return r.done }

// Wait waits until the publish is accepted and returns its message id. The error wraps an [*Error],
// [ErrTooLarge], [ErrLeft], [ErrClosed], [ErrUnknownOutcome] or the context's error. If only the
// context has ended, the publish continues.
func (r *Receipt) Wait(ctx context.Context) (mid string, err error) {
	select {
	case <-r.done:
		return r.mid, r.err
	case <-ctx.Done():
		return "", fmt.Errorf("waiting for the answer to a publish: %w", context.Cause(ctx))
	}
}

// Publish sends an event to the channel and waits until a gateway has accepted it. The payload is
// encoded as JSON, or sent as it is if it is a json.RawMessage. If the gateway asks to try later,
// the client does, for up to 100 s.
//
// If ctx ends first, the publish is canceled. If it has already been sent, the error also wraps
// [ErrUnknownOutcome].
func (ch *Channel) Publish(ctx context.Context, typ string, payload any, opts PublishOptions) (mid string, err error) {
	r, err := ch.PublishAsync(typ, payload, opts)
	if err != nil {
		return "", err
	}
	if err := r.await(ctx); err != nil {
		return "", fmt.Errorf("publishing to %q: %w", ch.name, err)
	}
	return r.mid, nil
}

// await waits for the outcome, or cancels the request when ctx ends.
func (r *Receipt) await(ctx context.Context) error {
	select {
	case <-r.done:
		return r.err
	case <-ctx.Done():
		return r.ch.abandon(r, context.Cause(ctx))
	}
}

// PublishAsync is like [Channel.Publish], but does not wait for the gateway. Its own error wraps
// [ErrQueueFull], [ErrLeft] or [ErrClosed], or is about the arguments. The receipt, which can be
// ignored, has the outcome.
func (ch *Channel) PublishAsync(typ string, payload any, opts PublishOptions) (*Receipt, error) {
	data, err := toJSON(payload)
	if err := cmp.Or(checkName("event type", typ), opts.check(), err); err != nil {
		return nil, fmt.Errorf("publishing to %q: %w", ch.name, err)
	}
	r := &Receipt{ch: ch, typ: "publish", slot: opts.Latest, once: opts.NotStored && opts.Latest == ""}
	r.retryable = !r.once && (opts.Key != "" || opts.NotStored || !opts.NoKey)
	ch.c.mu.Lock()
	defer ch.c.mu.Unlock()
	ch.c.lastSeq++
	r.seq = ch.c.lastSeq
	if r.retryable && opts.Key == "" && !opts.NotStored {
		opts.Key = ch.c.keyPrefix + strconv.FormatUint(r.seq, 36)
	}
	if !opts.NotStored {
		r.key = opts.Key
	}
	r.payload = ch.publishPayload(typ, data, opts)
	if err := ch.enqueue(r); err != nil {
		return nil, fmt.Errorf("publishing to %q: %w", ch.name, err)
	}
	return r, nil
}

func (o PublishOptions) check() error {
	switch o.Except {
	case "", ExceptConnection, ExceptMember, ExceptNone:
	default:
		return fmt.Errorf("except must be connection, member or none, not %q", o.Except)
	}
	if len(o.Key) > maxKeyBytes {
		return fmt.Errorf("key has %d bytes, over the limit of %d", len(o.Key), maxKeyBytes)
	}
	if o.Latest != "" && !o.NotStored {
		return errors.New("with Latest, NotStored must be true")
	}
	return nil
}

func toJSON(payload any) ([]byte, error) {
	raw, ok := payload.(json.RawMessage)
	switch {
	case !ok:
		return json.Marshal(payload)
	case len(raw) == 0:
		return []byte("null"), nil
	case !json.Valid(raw):
		return nil, errors.New("invalid JSON payload")
	}
	return raw, nil
}

func (ch *Channel) publishPayload(typ string, payload []byte, opts PublishOptions) []byte {
	const punctuation = 128
	b := make([]byte, 0, punctuation+len(ch.quoted)+len(typ)+len(payload)+len(opts.Key))
	b = append(b, `{"channel":`...)
	b = append(b, ch.quoted...)
	b = append(b, `,"type":`...)
	b = append(b, quote(typ)...)
	b = append(b, `,"payload":`...)
	b = append(b, payload...)
	if opts.Except != "" {
		b = append(b, `,"except":"`...)
		b = append(b, opts.Except...)
		b = append(b, '"')
	}
	b = appendOptional(b, `,"key":`, opts.Key)
	b = appendOptional(b, `,"about":`, opts.About)
	if opts.NotStored {
		b = append(b, `,"store":false`...)
	}
	b = appendOptional(b, `,"latest":`, opts.Latest)
	return append(b, '}')
}

// Flush waits until every publish has succeeded or failed.
func (c *Client) Flush(ctx context.Context) error {
	c.mu.Lock()
	queued, flushed := c.queued, c.flushed
	c.mu.Unlock()
	if queued == 0 {
		return nil
	}
	select {
	case <-flushed:
		return nil
	case <-c.done:
		return fmt.Errorf("flushing publishes: %w", c.Err())
	case <-ctx.Done():
		return fmt.Errorf("flushing publishes: %w", context.Cause(ctx))
	}
}
