package auth

import (
	"context"
	"errors"
	"hash/crc32"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/golang-jwt/jwt/v5"
)

// A Watch notices when most clients are refused because of their tokens, for example after a key
// was replaced by the wrong one. It passes all calls on to an authenticator.
type Watch struct {
	verifier tokenAuthenticator
	now      func() time.Time

	mu    sync.Mutex
	slots [watchSlots]watchSlot
	last  string
	// misconfiguration is why most tokens were refused. It stays until most are accepted.
	misconfiguration string
	// lead rises with each accepted token and falls with each suspect one, between 0 and enough.
	lead int
	// suspect counts the suspect tokens before the first accepted one.
	suspect     int
	hasAccepted bool
	// seen has the checksums of the latest suspect tokens, oldest first.
	seen []uint32
}

type tokenAuthenticator interface {
	Authenticator
	TokenVerifier
}

// A watchSlot counts the results of ten seconds.
type watchSlot struct {
	number            int64
	accepted, refused int
}

const (
	watchSlots = 6
	slotTime   = 10 * time.Second
	// minRefused is more than a single client with an old token causes by trying again.
	minRefused = 15
	// enough tokens tell whether the settings fit. It is low, because a cluster may have few clients.
	enough = 3
	// maxSeen is more than the clients that can keep trying without reaching minRefused.
	maxSeen = 16
)

// Refusals describes clients that were refused in the last minute.
type Refusals struct {
	Count int `json:"count"`
	// Error is the latest reason.
	Error string `json:"error"`
}

// NewWatch returns a watch. A nil clock means [time.Now].
func NewWatch(verifier tokenAuthenticator, now func() time.Time) *Watch {
	if now == nil {
		now = time.Now
	}
	return &Watch{verifier: verifier, now: now}
}

var _ tokenAuthenticator = (*Watch)(nil)

// Authenticate implements [Authenticator].
func (w *Watch) Authenticate(r *http.Request) (Identity, error) {
	identity, err := w.verifier.Authenticate(r)
	token := ""
	if err != nil {
		token, _ = findToken(r, true) // without one, the refusal doesn't count
	}
	w.note(token, err)
	return identity, err
}

// Renew implements [TokenVerifier].
func (w *Watch) Renew(ctx context.Context, token string) (Identity, error) {
	identity, err := w.verifier.Renew(ctx, token)
	// Only clients that were accepted renew. With one of two keys wrong, they would clear the warning.
	if err != nil || w.Misconfiguration() == nil {
		w.note(token, err)
	}
	return identity, err
}

// note counts a result. Requests without a token don't count, because they don't come from clients
// of the app.
func (w *Watch) note(token string, err error) {
	var refused *Error
	invalid := errors.As(err, &refused) &&
		(refused.Status == http.StatusServiceUnavailable || strings.Contains(refused.Challenge, "invalid_token"))
	if err != nil && !invalid {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	number := w.now().UnixMilli() / slotTime.Milliseconds()
	slot := &w.slots[number%watchSlots]
	if slot.number != number {
		*slot = watchSlot{number: number}
	}
	if !invalid {
		slot.accepted++
		w.hasAccepted, w.lead = true, min(w.lead+1, enough)
		if w.lead == enough {
			w.misconfiguration = ""
		}
		return
	}
	slot.refused++
	w.last = refused.Message
	if !isSuspect(refused) {
		return
	}
	// A client that keeps trying one token counts once, or it alone could hold a rollout.
	if sum := crc32.ChecksumIEEE([]byte(token)); !slices.Contains(w.seen, sum) {
		w.seen = append(w.seen[max(0, len(w.seen)+1-maxSeen):], sum)
		w.lead = max(w.lead-1, 0)
		if !w.hasAccepted {
			w.suspect++
		}
	}
	if !w.hasAccepted && w.suspect >= enough || w.refusals() != nil {
		w.misconfiguration, w.lead = refused.Message, 0
	}
}

// isSuspect reports whether the gateway's settings may be to blame for a refusal. Only tokens with
// a valid signature are refused as expired.
func isSuspect(refused *Error) bool {
	return refused.Message != describe(jwt.ErrTokenExpired) && refused.Message != describe(jwt.ErrTokenMalformed)
}

// Misconfiguration returns an error if the gateway's keys, issuer or audiences seem to be wrong: it
// has refused its first tokens, or most in some minute, and has not accepted most since.
func (w *Watch) Misconfiguration() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.misconfiguration == "" {
		return nil
	}
	return errors.New(w.misconfiguration)
}

// Accepts reports whether the gateway has accepted most of its latest tokens. It is false until it
// has seen a few.
func (w *Watch) Accepts() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.lead == enough && w.refusals() == nil
}

// Refusals returns nil unless most clients were refused in the last minute.
func (w *Watch) Refusals() *Refusals {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.refusals()
}

func (w *Watch) refusals() *Refusals {
	oldest, accepted, refused := w.now().UnixMilli()/slotTime.Milliseconds()-watchSlots, 0, 0
	for _, slot := range w.slots {
		if slot.number > oldest {
			accepted, refused = accepted+slot.accepted, refused+slot.refused
		}
	}
	if refused < minRefused || refused <= accepted {
		return nil
	}
	return &Refusals{Count: refused, Error: w.last}
}
