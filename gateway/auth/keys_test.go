package auth

import (
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"maps"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

type testKeys struct {
	rsa   *rsa.PrivateKey
	ecdsa *ecdsa.PrivateKey
	ed    ed25519.PrivateKey
}

func newTestKeys(t testing.TB) testKeys { return keysWith(t, "testdata/rsa1.pem") }

// otherTestKeys has another RSA key than [newTestKeys].
func otherTestKeys(t testing.TB) testKeys { return keysWith(t, "testdata/rsa2.pem") }

// keysWith reads the RSA key from a file, because generating it takes long.
func keysWith(t testing.TB, file string) testKeys {
	t.Helper()
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	block, _ := pem.Decode(text)
	var k testKeys
	k.rsa, err = x509.ParsePKCS1PrivateKey(block.Bytes)
	require.NoError(t, err)
	k.ecdsa, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	k.ed = newEdKey(t)
	return k
}

func newEdKey(t testing.TB) ed25519.PrivateKey {
	t.Helper()
	_, key, err := ed25519.GenerateKey(rand.Reader)
	require.NoError(t, err)
	return key
}

func der(t testing.TB, public crypto.PublicKey) []byte {
	t.Helper()
	b, err := x509.MarshalPKIXPublicKey(public)
	require.NoError(t, err)
	return b
}

func pemOf(kind string, b []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: b}))
}

func certificateDER(t testing.TB, key crypto.Signer) []byte {
	t.Helper()
	template := &x509.Certificate{SerialNumber: big.NewInt(1)}
	b, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	require.NoError(t, err)
	return b
}

func url64(b []byte) string { return base64.RawURLEncoding.EncodeToString(b) }

// jwk returns a public key as a JWK with additional fields.
func jwk(t testing.TB, public crypto.PublicKey, more map[string]any) string {
	t.Helper()
	m := map[string]any{}
	switch k := public.(type) {
	case *rsa.PublicKey:
		m["kty"], m["n"], m["e"] = "RSA", url64(k.N.Bytes()), "AQAB"
	case *ecdsa.PublicKey:
		b, err := k.Bytes()
		require.NoError(t, err)
		half := (len(b) - 1) / 2
		m["kty"], m["crv"], m["x"], m["y"] = "EC", k.Params().Name, url64(b[1:1+half]), url64(b[1+half:])
	case ed25519.PublicKey:
		m["kty"], m["crv"], m["x"] = "OKP", "Ed25519", url64(k)
	case []byte:
		m["kty"], m["k"] = "oct", url64(k)
	}
	maps.Copy(m, more)
	text, err := json.Marshal(m)
	require.NoError(t, err)
	return string(text)
}

func TestKeyFiles(t *testing.T) {
	k := newTestKeys(t)
	small, err := rsa.GenerateKey(rand.Reader, 1024)
	require.NoError(t, err)
	p224, err := ecdsa.GenerateKey(elliptic.P224(), rand.Reader)
	require.NoError(t, err)
	private, err := x509.MarshalPKCS8PrivateKey(k.rsa)
	require.NoError(t, err)
	secret := strings.Repeat("k", 32)
	rsaPEM, ecPEM := pemOf("PUBLIC KEY", der(t, k.rsa.Public())), pemOf("PUBLIC KEY", der(t, k.ecdsa.Public()))
	edPEM := pemOf("PUBLIC KEY", der(t, k.ed.Public()))
	bodyOnly := strings.Join(strings.Split(strings.TrimSpace(ecPEM), "\n")[1:3], "\n")
	rsaDER, ecDER := string(der(t, k.rsa.Public())), string(der(t, k.ecdsa.Public()))
	newlineDER := ecDER
	for !strings.HasSuffix(newlineDER, "\n") {
		key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
		require.NoError(t, err)
		newlineDER = string(der(t, key.Public()))
	}
	for name, tt := range map[string]struct{ content, algorithm, want string }{
		"a secret":                        {secret, "", "HS256"},
		"a secret with a newline":         {secret + "\n", "", "HS256"},
		"a secret with a Windows newline": {secret + "\r\n", "", "HS256"},
		"a secret of spaces":              {strings.Repeat(" ", 32), "", "HS256"},
		"a secret for HS384":              {strings.Repeat("k", 48), hs384, "HS384"},
		"a secret for HS512":              {strings.Repeat("k", 64), hs512, "HS512"},
		"hexadecimal digits":              {strings.Repeat("0123456789abcdef", 4), "", "HS256"},
		"base64": {
			base64.StdEncoding.EncodeToString([]byte(strings.Repeat("\x01\x02", 24))), "", "HS256",
		},
		"a secret that is too short": {secret[1:], "", "! HS256 key must have at least 32 random bytes, got 31"},
		"newlines don't count":       {secret[1:] + "\n\n", "", "! got 31"},
		"empty":                      {"", "", "! got 0"},
		"too short for HS512":        {strings.Repeat("k", 63), hs512, "! at least 64"},
		"a secret for RS256":         {secret, rs256, "! must be HS256, HS384 or HS512"},
		"RSA":                        {rsaPEM, "", "RS256"},
		"RSA in PKCS #1":             {pemOf("RSA PUBLIC KEY", x509.MarshalPKCS1PublicKey(&k.rsa.PublicKey)), "", "RS256"},
		"P-256":                      {ecPEM, "", "ES256"},
		"Ed25519":                    {edPEM, "", "EdDSA"},
		"a certificate":              {pemOf("CERTIFICATE", certificateDER(t, k.ecdsa)), "", "ES256"},
		"several blocks":             {"\n" + rsaPEM + "\n" + edPEM, "", "RS256 EdDSA"},
		"RSA for RS256":              {rsaPEM, rs256, "RS256"},
		"RSA for HS256":              {rsaPEM, hs256, "! key is for RS256, not HS256"},
		"a private key":              {pemOf("PRIVATE KEY", private), "", "! must be the public key"},
		"an unknown block":           {pemOf("DH PARAMETERS", private), "", "! type must be PUBLIC KEY"},
		"a broken block":             {pemOf("PUBLIC KEY", []byte("kkkkkkk")), "", "! PEM block 1: invalid public key"},
		"a broken certificate": {
			pemOf("CERTIFICATE", []byte("kkkkkkk")), "", "! PEM block 1: invalid certificate",
		},
		"a broken PKCS #1 key": {
			pemOf("RSA PUBLIC KEY", []byte("kkkkkkk")), "", "! PEM block 1: invalid RSA public key",
		},
		"PKCS #1 in DER": {
			string(x509.MarshalPKCS1PublicKey(&k.rsa.PublicKey)), "", "! shared secret must be random bytes",
		},
		"a certificate in DER": {string(certificateDER(t, k.ecdsa)), "", "! shared secret must be random bytes"},
		"too short for HS384":  {strings.Repeat("k", 47), hs384, "! at least 48"},
		"text after a block":   {rsaPEM + secret, "", "! PEM block 2: invalid PEM"},
		"a small RSA key": {
			pemOf("PUBLIC KEY", der(t, small.Public())), "", "! RSA key must have 2048 to 8192 bits, got 1024",
		},
		"P-224":                      {pemOf("PUBLIC KEY", der(t, p224.Public())), "", "! must use P-256"},
		"a public key in DER":        {rsaDER, "", "! shared secret must be random bytes"},
		"a public key in DER, HS512": {rsaDER, hs512, "! shared secret must be random bytes"},
		"a short public key in DER":  {ecDER, "", "! shared secret must be random bytes"},
		"DER with a newline":         {ecDER + "\n", "", "! shared secret must be random bytes"},
		"DER that ends like a line":  {newlineDER, "", "! shared secret must be random bytes"},
		"DER that ends with two":     {newlineDER + "\r\n", "", "! shared secret must be random bytes"},
		"DER in base64": {
			base64.StdEncoding.EncodeToString([]byte(ecDER)), "", "! shared secret must be random bytes",
		},
		"DER in URL-safe base64":     {url64([]byte(rsaDER)), "", "! shared secret must be random bytes"},
		"PEM without its first line": {bodyOnly, "", "! shared secret must be random bytes"},
		"PEM after other text":       {"key:\n" + rsaPEM, "", "! shared secret must be random bytes"},
		"an OpenSSH key": {
			"ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIKkkkkkkkkkkkkkkkkkkkkkk me", "", "! shared secret must be random bytes",
		},
		"a JWK":          {jwk(t, k.rsa.Public(), nil), "", "RS256"},
		"an Ed25519 JWK": {jwk(t, k.ed.Public(), map[string]any{"alg": "EdDSA", "kid": "e"}), "", "EdDSA:e"},
		"a set": {
			`{"keys":[` + jwk(t, k.rsa.Public(), map[string]any{"kid": "r", "alg": "RS256"}) + `,` +
				jwk(t, k.ecdsa.Public(), map[string]any{"use": "sig"}) + `]}`,
			"", "RS256:r ES256",
		},
		"keys for encryption are ignored": {
			`{"keys":[` + jwk(t, k.rsa.Public(), map[string]any{"use": "enc"}) + `,` + jwk(t, k.ed.Public(), nil) + `]}`,
			"", "EdDSA",
		},
		"keys for other operations": {
			`{"keys":[` + jwk(t, k.rsa.Public(), map[string]any{"key_ops": []string{"wrapKey"}}) + `,` +
				jwk(t, k.ed.Public(), map[string]any{"key_ops": []string{"sign", "verify"}}) + `]}`,
			"", "EdDSA",
		},
		"a secret as a JWK": {
			jwk(t, []byte(strings.Repeat("k", 64)), map[string]any{"alg": "HS512", "kid": "h"}), "", "HS512:h",
		},
		"a secret JWK without alg": {jwk(t, []byte(secret), nil), "", "! shared secret must have an alg"},
		"a short secret JWK":       {jwk(t, []byte("kkkk"), map[string]any{"alg": "HS256"}), "", "! at least 32"},
		"a public key as a secret JWK": {
			jwk(t, []byte(rsaPEM), map[string]any{"alg": "HS256"}), "", "! shared secret must be random bytes",
		},
		"an RSA key for HS256":    {jwk(t, k.rsa.Public(), map[string]any{"alg": "HS256"}), "", "!"},
		"an RSA key for RSA-OAEP": {jwk(t, k.rsa.Public(), map[string]any{"alg": "RSA-OAEP"}), "", "! got \"RSA-OAEP\""},
		"a private JWK": {
			jwk(t, k.ed.Public(), map[string]any{"d": url64(k.ed.Seed())}), "", "! must be the public key",
		},
		"a point off the curve": {
			`{"kty":"EC","crv":"P-256","x":"` + url64([]byte(secret)) + `","y":"` + url64([]byte(secret)) + `"}`, "", "! JWK 1",
		},
		"an empty set":    {`{"keys":[]}`, "", "! must have 1 to 64 keys"},
		"an empty object": {`{}`, "", "! must have 1 to 64 keys"},
		"broken JSON": {
			`{"kty":"oct","k":"kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk"`, "", "! invalid JWK or JWK Set",
		},
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "jwt.key")
			require.NoError(t, os.WriteFile(path, []byte(tt.content), 0o600))
			store, err := OpenKeyStore(KeyStoreOptions{Files: []KeyFile{{path, tt.algorithm}}})
			if says, bad := strings.CutPrefix(tt.want, "!"); bad {
				require.ErrorContains(t, err, strings.TrimSpace(says))
				require.ErrorContains(t, err, path)
				require.NotContains(t, err.Error(), "kkk")
				return
			}
			require.NoError(t, err)
			var got []string
			for _, key := range store.fileKeys() {
				got = append(got, strings.TrimSuffix(key.algorithm+":"+key.id, ":"))
			}
			require.Equal(t, tt.want, strings.Join(got, " "))
		})
	}
}

func TestKeysAreNotPrinted(t *testing.T) {
	secret := strings.Repeat("k", 32)
	key, err := newSecretKey(hs256, []byte(secret))
	require.NoError(t, err)
	for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%q"} {
		require.NotContains(t, fmt.Sprintf(verb, key), "kkk", verb)
		require.NotContains(t, fmt.Sprintf(verb, &key), "kkk", verb)
		require.NotContains(t, fmt.Sprintf(verb, []tokenKey{key}), "kkk", verb)
	}
}

func TestKeysAreCopied(t *testing.T) {
	secret := []byte(strings.Repeat("k", 32))
	key, err := newSecretKey(hs256, secret)
	require.NoError(t, err)
	clear(secret)
	require.Equal(t, strings.Repeat("k", 32), string(key.material.([]byte)))
}

func TestKeyIDs(t *testing.T) {
	set := keySet{{id: "a"}, {id: "b"}, {}}
	for kid, want := range map[string]int{"": 3, "a": 2, "b": 2, "c": 1} {
		keys, err := set.find(context.Background(), kid)
		require.NoError(t, err)
		require.Len(t, keys, want, kid)
	}
	require.Len(t, set, 3)
}

func FuzzParseKeys(f *testing.F) {
	k := newTestKeys(f)
	f.Add([]byte(pemOf("PUBLIC KEY", der(f, k.ecdsa.Public()))), "")
	f.Add([]byte(jwk(f, k.ed.Public(), nil)), "EdDSA")
	f.Add([]byte(strings.Repeat("s", 64)), "HS512")
	f.Fuzz(func(t *testing.T, content []byte, algorithm string) {
		keys, err := parseKeys(content, algorithm)
		if err != nil {
			return
		}
		require.NotEmpty(t, keys)
		for _, key := range keys {
			require.Contains(t, algorithms(), key.algorithm)
			_, isSecret := key.material.([]byte)
			require.Equal(t, strings.HasPrefix(key.algorithm, "HS"), isSecret)
		}
	})
}
