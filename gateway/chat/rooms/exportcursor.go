package rooms

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"fmt"

	"github.com/starling-realtime/starling/gateway/base/codec"
	"github.com/starling-realtime/starling/gateway/portable"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/hub"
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
	const size = 2*hub.MaxNameBytes + 64 // hides the length of a name
	b := &c.Bookmark
	text := codec.AppendText(codec.AppendText(codec.AppendText(nil, string(c.Kind)), b.Channel), b.Member)
	text = codec.AppendUvarints(text, uint64(b.At), uint64(b.Boot), b.Number)
	text = append(text, make([]byte, max(0, size-len(text)))...)
	sealed := s.aead.Seal(nil, nil, text, nil) //nolint:gosec // it adds a random nonce
	return base64.RawURLEncoding.EncodeToString(sealed)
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
	r := codec.NewReader(text)
	c.Kind, c.Bookmark.Channel, c.Bookmark.Member = portable.Kind(r.Text()), r.Text(), r.Text()
	c.Bookmark.At, c.Bookmark.Boot, c.Bookmark.Number = int64(r.Uvarint()), hub.Boot(r.Uvarint()), r.Uvarint()
	return c, err == nil
}
