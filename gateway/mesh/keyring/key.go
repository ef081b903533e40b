package keyring

import (
	"bytes"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log/slog"

	"github.com/starling-realtime/starling/gateway/base/reload"
)

const (
	keyBytes = 32
	// maxKeys limits the keys that a cluster can use at a time.
	maxKeys = 16
)

// A Key is a shared secret of a cluster. Formatting or logging it prints a placeholder. Keys can be
// compared with ==.
type Key struct{ secret [keyBytes]byte }

// Each purpose has its own info string for [derive]. They are part of the wire format: never change
// them.
const (
	infoMemberlist = "starling v1 memberlist"
	infoAuthority  = "starling v1 link authority"
	infoAdmin      = "starling v1 admin token"
	infoID         = "starling v1 key id"
	infoInsecure   = "starling v1 insecure development key "
)

// insecureSecret is public, as its value says.
const insecureSecret = "this key is public and protects nothing"

// NewKey returns a new random key.
func NewKey() Key {
	var k Key
	_, _ = rand.Read(k.secret[:]) // never fails
	return k
}

// Insecure returns a cluster's development key, which anyone can compute. Only use it if the mesh
// is bound to loopback.
func Insecure(cluster string) []Key {
	var k Key
	copy(k.secret[:], derive([]byte(insecureSecret), infoInsecure+cluster))
	return []Key{k}
}

// Encode returns the key in base64, as in a key file. The result is secret.
func (k Key) Encode() string { return base64.StdEncoding.EncodeToString(k.secret[:]) }

// AdminToken returns the key's bearer token for the admin port, 64 hexadecimal digits. It is
// secret.
func (k Key) AdminToken() string { return hex.EncodeToString(derive(k.secret[:], infoAdmin)) }

// ID returns 16 hexadecimal digits that identify the key. They are not secret.
func (k Key) ID() string { return hex.EncodeToString(derive(k.secret[:], infoID)[:8]) }

// Format implements [fmt.Formatter] with a placeholder for all verbs.
func (k Key) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, "key(redacted)") }

// LogValue implements [slog.LogValuer] with a placeholder.
func (k Key) LogValue() slog.Value { return slog.StringValue("key(redacted)") }

// derive returns 32 bytes for one purpose. They reveal neither the secret nor the results for other
// purposes.
func derive(secret []byte, info string) []byte {
	out, err := hkdf.Key(sha256.New, secret, nil, info, 32)
	if err != nil {
		// Only a long output or, in FIPS mode, a short secret can fail.
		panic(fmt.Sprintf("deriving %s: %v", info, err))
	}
	return out
}

// Load reads a key file. The file has 1 to 16 different keys, one per line, in standard base64. The
// first one is the primary key. Empty lines and lines that start with # are ignored.
func Load(path string) ([]Key, error) {
	file, err := openFile(path)
	if err != nil {
		return nil, err
	}
	return file.Value(), nil
}

// openFile reads a key file, which can then be checked for changes.
func openFile(path string) (*reload.Files[[]Key], error) {
	return reload.Open("the mesh key file", []string{path}, func(contents [][]byte) ([]Key, error) {
		keys, err := Parse(contents[0])
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		return keys, nil
	})
}

// Parse parses the text of a key file: see [Load]. Errors have the line's number, but not its text.
func Parse(text []byte) ([]Key, error) {
	var keys []Key
	lines := make(map[Key]int)
	number := 0
	for line := range bytes.Lines(reload.Text(text)) {
		number++
		line = bytes.TrimSpace(line)
		if len(line) == 0 || line[0] == '#' {
			continue
		}
		key, err := parseKey(line)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", number, err)
		}
		if first, ok := lines[key]; ok {
			return nil, fmt.Errorf("line %d: same key as in line %d", number, first)
		}
		if len(keys) == maxKeys {
			return nil, fmt.Errorf("line %d: over the limit of %d keys", number, maxKeys)
		}
		lines[key] = number
		keys = append(keys, key)
	}
	if len(keys) == 0 {
		return nil, errors.New("no key found, must have at least one line with 32 random bytes in base64")
	}
	return keys, nil
}

// parseKey decodes a line. It hides the decoder's error, which has part of the line.
func parseKey(line []byte) (Key, error) {
	var key Key
	raw, err := base64.StdEncoding.Strict().AppendDecode(nil, line)
	if err != nil {
		return key, fmt.Errorf("must be standard base64 of %d random bytes (%d characters)",
			keyBytes, base64.StdEncoding.EncodedLen(keyBytes))
	}
	if len(raw) != keyBytes {
		return key, fmt.Errorf("key has %d bytes, must have %d", len(raw), keyBytes)
	}
	copy(key.secret[:], raw)
	if key == (Key{}) {
		return key, errors.New("key must not be all zeros")
	}
	return key, nil
}

// checkKeys checks keys that were not parsed.
func checkKeys(keys []Key) error {
	if len(keys) == 0 || len(keys) > maxKeys {
		return fmt.Errorf("got %d mesh keys, must be 1 to %d", len(keys), maxKeys)
	}
	for i, key := range keys {
		if key == (Key{}) {
			return fmt.Errorf("mesh key %d must not be all zeros", i+1)
		}
	}
	return nil
}
