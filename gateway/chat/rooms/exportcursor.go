package rooms

import (
	"bytes"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"

	"github.com/starling-realtime/starling/gateway/portable"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// An exportCursor says where a page of an export begins.
type exportCursor struct {
	Kind     portable.Kind
	Bookmark postgres.Bookmark
}

// A seal encrypts cursors. A page can end in a channel that the caller's key does not allow, whose
// name must stay secret.
type seal struct{ aead cipher.AEAD }

// newSeal returns the seal for the exports with a filter. All gateways derive it from the key that
// they share for files.
func (r *Rooms) newSeal(ctx context.Context, f postgres.ExportFilter) (seal, error) {
	first := make([]byte, sha256.Size)
	_, _ = rand.Read(first) // never fails
	secret, err := r.opts.DB.FileKey(ctx, first)
	if err != nil {
		return seal{}, err
	}
	key, err := hkdf.Key(sha256.New, secret, nil, fmt.Sprintf("export %q %q", f.Channel, f.Member), sha256.Size)
	if err != nil {
		return seal{}, err
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return seal{}, err
	}
	aead, err := cipher.NewGCMWithRandomNonce(block)
	return seal{aead}, err
}

func (s seal) close(c exportCursor) string {
	const step = 256           // hides the length of a name
	text, _ := json.Marshal(c) // cannot fail
	text = append(text, bytes.Repeat([]byte(" "), step-len(text)%step)...)
	return base64.RawURLEncoding.EncodeToString(s.aead.Seal(nil, nil, text, nil))
}

// open returns the cursor of the first page for "".
func (s seal) open(cursor string) (c exportCursor, ok bool) {
	if cursor == "" {
		return exportCursor{Kind: portable.Room}, true
	}
	text, err := base64.RawURLEncoding.DecodeString(cursor)
	if err == nil {
		text, err = s.aead.Open(nil, nil, text, nil)
	}
	if err == nil {
		err = json.Unmarshal(text, &c)
	}
	return c, err == nil
}
