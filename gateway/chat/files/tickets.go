package files

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/starling-realtime/starling/gateway/protocol"
)

const (
	// Path begins the addresses, below the gateway's base address.
	Path = "/v1/files/"
	// An address lasts for one to two periods. It stays the same during one, so browsers can cache it.
	period = 15 * time.Minute
	// keyAge is how long a gateway signs with the key that it has read. After a wrong signature, it
	// reads the key again if it is older than doubtAge.
	keyAge, doubtAge = time.Minute, time.Second
)

// A Ticket is what an address allows.
type Ticket struct {
	ID       string `json:"file"`
	IsUpload bool   `json:"put,omitempty"`
	// MID is the message that must still list the file, if any.
	MID string `json:"mid,omitempty"`
	// Holder is the same in all addresses of a member, but does not reveal the member's ID.
	Holder string `json:"by"`
	jwt.RegisteredClaims
}

// A signingKey is a copy of the database's key.
type signingKey struct {
	secret []byte
	read   time.Time
}

// keyOf returns the key, and reads it again if it is older than maxAge.
func (f *Files) keyOf(ctx context.Context, maxAge time.Duration) ([]byte, error) {
	now := f.opts.Now()
	if key := f.key.Load(); key != nil && now.Sub(key.read) < maxAge {
		return key.secret, nil
	}
	return f.keys.Do(ctx, struct{}{}, func(ctx context.Context) ([]byte, error) {
		first := make([]byte, sha256.Size)
		_, _ = rand.Read(first) // never fails
		secret, err := f.opts.DB.FileKey(ctx, first)
		if err == nil {
			f.key.Store(&signingKey{secret, now})
		}
		return secret, err
	})
}

// sign returns a member's address for a ticket. A backend's addresses have a holder for each file,
// because it may pass them on to many people.
func (f *Files) sign(ctx context.Context, t Ticket, member string) (*protocol.Address, error) {
	key, err := f.keyOf(ctx, keyAge)
	if err != nil {
		return nil, err
	}
	holder := hmac.New(sha256.New, key)
	holder.Write([]byte("holder " + cmp.Or(member, t.ID)))
	expires := f.opts.Now().Truncate(period).Add(2 * period)
	t.Holder, t.ExpiresAt = base64.RawURLEncoding.EncodeToString(holder.Sum(nil)[:9]), jwt.NewNumericDate(expires)
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, t).SignedString(key)
	return &protocol.Address{URL: Path[1:] + t.ID + "?token=" + token, ExpiresAt: expires.UnixMilli()}, err
}

// Verify returns the ticket in the address of a file.
func (f *Files) Verify(ctx context.Context, id, token string) (t Ticket, _ *protocol.Error) {
	parser := jwt.NewParser(jwt.WithValidMethods([]string{"HS256"}), jwt.WithExpirationRequired(),
		jwt.WithTimeFunc(f.opts.Now))
	var err, unread error
	for _, maxAge := range [...]time.Duration{keyAge, doubtAge} {
		_, err = parser.ParseWithClaims(token, &t, func(*jwt.Token) (key any, _ error) {
			key, unread = f.keyOf(ctx, maxAge)
			return key, unread
		})
		if !errors.Is(err, jwt.ErrSignatureInvalid) {
			break
		}
	}
	switch {
	case unread != nil:
		return t, f.failed("lookup", unread)
	case errors.Is(err, jwt.ErrTokenExpired):
		return t, protocol.Errorf(protocol.CodeForbidden, "the address has expired: request a new one")
	case err != nil || t.ID != id:
		return t, protocol.Errorf(protocol.CodeForbidden, "invalid address: must be the url of a reply, with its query")
	}
	return t, nil
}
