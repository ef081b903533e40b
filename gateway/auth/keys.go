package auth

import (
	"bytes"
	"cmp"
	"context"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"encoding/asn1"
	"encoding/base64"
	"encoding/binary"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/golang-jwt/jwt/v5"

	"github.com/starling-realtime/starling/gateway/base/reload"
)

// Signature algorithms. Each key has exactly one, no matter what a token's header says.
const (
	hs256 = "HS256"
	hs384 = "HS384"
	hs512 = "HS512"
	rs256 = "RS256"
	es256 = "ES256"
	es384 = "ES384"
	es512 = "ES512"
	edDSA = "EdDSA"
)

func algorithms() []string {
	return append(rsaAlgorithms(), hs256, hs384, hs512, es256, es384, es512, edDSA)
}

func rsaAlgorithms() []string { return []string{rs256, "RS384", "RS512", "PS256", "PS384", "PS512"} }

const (
	minRSABits = 2048 // required by RFC 7518
	maxRSABits = 8192 // limits the cost of a verification
	// maxKeys is the limit for a file or JWK Set.
	maxKeys = 64
)

var errPrivateKey = errors.New("must be the public key, not the private one")

// A tokenKey verifies token signatures. Formatting it doesn't reveal any part of it.
type tokenKey struct {
	algorithm string
	// isAssumed marks an RSA key whose algorithm nobody has named.
	isAssumed bool
	// id restricts the key to tokens with this kid. Optional.
	id string
	// material is a []byte, *rsa.PublicKey, *ecdsa.PublicKey or ed25519.PublicKey.
	material any
	// source is a part of the key as its file has it, without spaces: see [keySet.within].
	source string
	// digest is a hash of source: see [Identity.Key].
	digest uint64
}

func (k *tokenKey) setSource(source string) {
	sum := sha256.Sum256([]byte(source))
	k.source, k.digest = source, binary.BigEndian.Uint64(sum[:])
}

func (tokenKey) String() string { return "key" }

func (tokenKey) GoString() string { return "auth.tokenKey{}" }

var errPublicSecret = errors.New("shared secret must be random bytes, not a key in PEM, DER or OpenSSH format " +
	"(public keys must be complete PEM files)")

// newSecretKey returns a key for HS256, HS384 or HS512. It rejects public keys in any encoding,
// because everybody who knows them could sign tokens.
func newSecretKey(algorithm string, secret []byte) (tokenKey, error) {
	minBytes := map[string]int{hs256: 32, hs384: 48, hs512: 64}[algorithm] // required by RFC 7518
	switch {
	case minBytes == 0:
		return tokenKey{}, fmt.Errorf("algorithm of a shared secret must be HS256, HS384 or HS512, got %q", algorithm)
	case len(secret) < minBytes:
		return tokenKey{}, fmt.Errorf("%s key must have at least %d random bytes, got %d", algorithm, minBytes, len(secret))
	case looksPublic(secret):
		return tokenKey{}, errPublicSecret
	}
	key := tokenKey{algorithm: algorithm, material: bytes.Clone(secret)}
	key.setSource(withoutSpaces(secret))
	return key, nil
}

// newPublicKey returns a key for the algorithm of its curve, or for RS256.
func newPublicKey(public any) (tokenKey, error) {
	switch k := public.(type) {
	case *rsa.PublicKey:
		if bits := k.N.BitLen(); bits < minRSABits || bits > maxRSABits {
			return tokenKey{}, fmt.Errorf("RSA key must have %d to %d bits, got %d", minRSABits, maxRSABits, bits)
		}
		if k.E < 3 || k.E%2 == 0 {
			return tokenKey{}, errors.New("RSA key has an invalid exponent")
		}
		return tokenKey{algorithm: rs256, isAssumed: true, material: k}, nil
	case *ecdsa.PublicKey:
		curves := map[elliptic.Curve]string{elliptic.P256(): es256, elliptic.P384(): es384, elliptic.P521(): es512}
		if curves[k.Curve] == "" {
			return tokenKey{}, errors.New("elliptic curve key must use P-256, P-384 or P-521")
		}
		if _, err := k.ECDH(); err != nil { // checks that the point is on the curve
			return tokenKey{}, errors.New("elliptic curve key has an invalid point")
		}
		return tokenKey{algorithm: curves[k.Curve], material: k}, nil
	case ed25519.PublicKey:
		if len(k) != ed25519.PublicKeySize {
			return tokenKey{}, fmt.Errorf("Ed25519 key must have %d bytes, got %d", ed25519.PublicKeySize, len(k))
		}
		return tokenKey{algorithm: edDSA, material: k}, nil
	default:
		return tokenKey{}, fmt.Errorf("key must be RSA, P-256, P-384, P-521 or Ed25519, got %T", public)
	}
}

// require fails unless the key can have an algorithm, which may be empty, and makes that its own.
func (k *tokenKey) require(algorithm string) error {
	if k.isAssumed && slices.Contains(rsaAlgorithms(), algorithm) {
		k.algorithm, k.isAssumed = algorithm, false
	}
	if algorithm != "" && algorithm != k.algorithm {
		return fmt.Errorf("key is for %s, not %s", k.algorithm, algorithm)
	}
	return nil
}

// errKeysUnavailable means that no keys are known yet, so that tokens can't be verified.
var errKeysUnavailable = errors.New("no keys yet")

// A keySource finds keys for tokens. It must be safe for concurrent use.
type keySource interface {
	// find returns the keys that may have signed a token with this kid, which is empty if the token
	// has none. The kid isn't verified yet. The call may wait for a server for a moment. It fails
	// with errKeysUnavailable if the client may try again.
	find(ctx context.Context, kid string) ([]tokenKey, error)
}

type keySet []tokenKey

// find returns the keys without an ID and those whose ID is kid, or all if kid is empty.
func (s keySet) find(_ context.Context, kid string) ([]tokenKey, error) {
	if kid == "" {
		return s, nil
	}
	return slices.DeleteFunc(slices.Clone(s), func(k tokenKey) bool { return k.id != "" && k.id != kid }), nil
}

func (s keySet) has(kid string) bool {
	return slices.ContainsFunc(s, func(k tokenKey) bool { return k.id == kid })
}

func (s keySet) hasDigest(digest uint64) bool {
	return slices.ContainsFunc(s, func(k tokenKey) bool { return k.digest == digest })
}

// signerOf returns the key that has signed a token, which must be one of s.
func (s keySet) signerOf(t *jwt.Token) tokenKey {
	signed, last := t.Raw[:strings.LastIndexByte(t.Raw, '.')], len(s)-1
	for _, k := range s[:last] {
		if t.Method.Verify(signed, t.Signature, k.material) == nil {
			return k
		}
	}
	return s[last]
}

// within returns the keys that an invalid file still has, such as a JWK Set that lacks a comma.
func (s keySet) within(text []byte) keySet {
	compact := withoutSpaces(text)
	return slices.DeleteFunc(slices.Clone(s), func(k tokenKey) bool { return !strings.Contains(compact, k.source) })
}

// withoutSpaces also removes the \n that a PEM key in one line has.
func withoutSpaces(text []byte) string {
	return strings.NewReplacer(" ", "", "\t", "", "\r", "", "\n", "", `\r`, "", `\n`, "").Replace(string(text))
}

// parseKeys reads a key file. Its first characters determine the format:
//
//   - "-----BEGIN": PEM blocks with public keys or certificates.
//   - "{": a JWK or a JWK Set. Secrets in it must have an alg.
//   - Anything else: a shared secret, without trailing newlines, for the given algorithm or HS256.
//
// If an algorithm is given, all keys must be for it.
func parseKeys(content []byte, algorithm string) (keySet, error) {
	var keys keySet
	var err error
	text := reload.Text(content)
	switch start := bytes.TrimSpace(text); {
	case bytes.HasPrefix(start, []byte(pemBegin)):
		keys, err = parsePEM(start)
	case bytes.HasPrefix(start, []byte("{")):
		keys, err = parseJWKFile(start)
	case looksPublic(text): // before trimming, which could remove the last byte of a DER key
		err = errPublicSecret
	default:
		algorithm = cmp.Or(algorithm, hs256)
		keys, err = parseSecret(content, algorithm)
	}
	if err != nil {
		return nil, err
	}
	if len(keys) == 0 || len(keys) > maxKeys {
		return nil, fmt.Errorf("file must have 1 to %d keys for signatures, got %d", maxKeys, len(keys))
	}
	for i := range keys {
		if err := keys[i].require(algorithm); err != nil {
			return nil, err
		}
	}
	return keys, nil
}

// parseSecret returns a shared secret as it was saved, and without the spaces, quotes and byte
// order mark around it. Some backends remove those before they sign, and others don't.
func parseSecret(content []byte, algorithm string) (keySet, error) {
	text := reload.Text(content)
	key, err := newSecretKey(algorithm, bytes.TrimRight(text, "\r\n"))
	if err != nil {
		return nil, err
	}
	keys := keySet{key}
	for _, secret := range [][]byte{bytes.TrimRight(content, "\r\n"), bytes.TrimSpace(text)} {
		isKnown := slices.ContainsFunc(keys, func(k tokenKey) bool { return bytes.Equal(k.material.([]byte), secret) })
		if key, err := newSecretKey(algorithm, secret); err == nil && !isKnown {
			keys = append(keys, key)
		}
	}
	return keys, nil
}

const pemBegin = "-----BEGIN "

func parsePEM(content []byte) (keySet, error) {
	var keys keySet
	for len(bytes.TrimSpace(content)) > 0 {
		block, rest := pem.Decode(content)
		if block == nil {
			return nil, fmt.Errorf("PEM block %d: invalid PEM", len(keys)+1)
		}
		public, err := parseBlock(block)
		if err != nil {
			return nil, fmt.Errorf("PEM block %d: %w", len(keys)+1, err)
		}
		key, err := newPublicKey(public)
		if err != nil {
			return nil, fmt.Errorf("PEM block %d: %w", len(keys)+1, err)
		}
		key.setSource(base64.StdEncoding.EncodeToString(block.Bytes))
		keys = append(keys, key)
		content = rest
	}
	return keys, nil
}

func parseBlock(block *pem.Block) (any, error) {
	switch block.Type {
	case "PUBLIC KEY":
		public, err := x509.ParsePKIXPublicKey(block.Bytes)
		if err != nil {
			return nil, errors.New("invalid public key, must be in PKIX format")
		}
		return public, nil
	case "RSA PUBLIC KEY":
		public, err := x509.ParsePKCS1PublicKey(block.Bytes)
		if err != nil {
			return nil, errors.New("invalid RSA public key, must be in PKCS #1 format")
		}
		return public, nil
	case "CERTIFICATE":
		cert, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, errors.New("invalid certificate")
		}
		return cert.PublicKey, nil
	}
	if strings.HasSuffix(block.Type, "PRIVATE KEY") {
		return nil, errPrivateKey
	}
	return nil, fmt.Errorf("type must be PUBLIC KEY, RSA PUBLIC KEY or CERTIFICATE, got %.40q", block.Type)
}

// looksPublic reports whether b is a public key or certificate in any common encoding.
func looksPublic(b []byte) bool {
	trimmed := bytes.TrimSpace(b)
	for _, prefix := range []string{"ssh-", "ecdsa-sha2-", "sk-ssh-", "sk-ecdsa-", "---- BEGIN "} {
		if bytes.HasPrefix(trimmed, []byte(prefix)) {
			return true
		}
	}
	if bytes.Contains(b, []byte(pemBegin)) || isDER(bytes.TrimLeftFunc(b, unicode.IsSpace)) {
		return true
	}
	// This also finds PEM files without their first and last lines.
	replacer := strings.NewReplacer("\r", "", "\n", "", " ", "", "\t", "", "-", "+", "_", "/", "=", "")
	der, err := base64.RawStdEncoding.DecodeString(replacer.Replace(string(trimmed)))
	return err == nil && isDER(der)
}

// isDER reports whether b begins with a public key or certificate in DER.
func isDER(b []byte) bool {
	var first asn1.RawValue
	if _, err := asn1.Unmarshal(b, &first); err != nil {
		return false
	}
	b = first.FullBytes
	if _, err := x509.ParsePKIXPublicKey(b); err == nil {
		return true
	}
	if _, err := x509.ParsePKCS1PublicKey(b); err == nil {
		return true
	}
	_, err := x509.ParseCertificate(b)
	return err == nil
}
