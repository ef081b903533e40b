package keyring

import (
	"crypto/tls"
	"crypto/x509"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/hub"
)

func ring(t *testing.T, cluster string, boot hub.Boot, keys ...Key) *Keyring {
	t.Helper()
	r, err := New(Identity{Cluster: cluster, Boot: boot}, keys)
	require.NoError(t, err)
	return r
}

// outcome has the results of both sides of a handshake.
type outcome struct {
	server, client error
	serverState    tls.ConnectionState
}

// socketPair returns both ends of a TCP connection. Unlike in a pipe, writes do not wait for reads.
func socketPair(t *testing.T) (a, b net.Conn) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer func() { _ = l.Close() }()
	b, err = net.Dial("tcp", l.Addr().String())
	require.NoError(t, err)
	a, err = l.Accept()
	require.NoError(t, err)
	deadline := time.Now().Add(time.Minute)
	require.NoError(t, a.SetDeadline(deadline))
	require.NoError(t, b.SetDeadline(deadline))
	return a, b
}

// handshake completes a TLS handshake and sends a byte to the client. In TLS 1.3, the client does
// not know before that whether the server has accepted it.
func handshake(t *testing.T, server, client *tls.Config) outcome {
	t.Helper()
	a, b := socketPair(t)
	var out outcome
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer func() { _ = a.Close() }()
		conn := tls.Server(a, server)
		if out.server = conn.Handshake(); out.server == nil {
			out.serverState = conn.ConnectionState()
			_, out.server = conn.Write([]byte{1})
		}
	}()
	conn := tls.Client(b, client)
	if out.client = conn.Handshake(); out.client == nil {
		_, out.client = io.ReadFull(conn, make([]byte, 1))
	}
	_ = b.Close()
	<-done
	return out
}

func TestHandshake(t *testing.T) {
	k1, k2 := keyOf(1), keyOf(2)
	server := ring(t, "prod", 1, k1)
	t.Run("same cluster", func(t *testing.T) {
		out := handshake(t, server.ServerConfig(), ring(t, "prod", 2, k1).ClientConfig(1))
		require.NoError(t, out.server)
		require.NoError(t, out.client)
		boot, err := PeerBoot(out.serverState)
		require.NoError(t, err)
		require.Equal(t, hub.Boot(2), boot)
		require.Equal(t, uint16(tls.VersionTLS13), out.serverState.Version)
	})
	t.Run("wrong key", func(t *testing.T) {
		out := handshake(t, server.ServerConfig(), ring(t, "prod", 2, k2).ClientConfig(1))
		require.ErrorIs(t, out.client, ErrUntrusted)
		require.Error(t, out.server)
	})
	t.Run("client's primary key is unknown to the server", func(t *testing.T) {
		out := handshake(t, server.ServerConfig(), ring(t, "prod", 2, k2, k1).ClientConfig(1))
		require.NoError(t, out.server)
		require.NoError(t, out.client)
		require.Equal(t, k1.ID(), server.KeyID(out.serverState))
	})
	t.Run("server's primary key is unknown to the client", func(t *testing.T) {
		both := ring(t, "prod", 1, k2, k1)
		out := handshake(t, both.ServerConfig(), ring(t, "prod", 2, k1).ClientConfig(1))
		require.NoError(t, out.server)
		require.NoError(t, out.client)
		require.Equal(t, k1.ID(), both.KeyID(out.serverState))
	})
	t.Run("the client's order decides", func(t *testing.T) {
		both := ring(t, "prod", 1, k1, k2)
		out := handshake(t, both.ServerConfig(), ring(t, "prod", 2, k2, k1).ClientConfig(1))
		require.NoError(t, out.server)
		require.Equal(t, k2.ID(), both.KeyID(out.serverState))
		require.Equal(t, []string{k2.ID(), k1.ID()}, both.offers[2])
	})
	t.Run("client uses a key that is unknown to the server", func(t *testing.T) {
		stubborn := ring(t, "prod", 2, k2, k1).ClientConfig(1)
		choose := stubborn.GetClientCertificate
		stubborn.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			return choose(&tls.CertificateRequestInfo{AcceptableCAs: [][]byte{[]byte("unknown")}})
		}
		out := handshake(t, server.ServerConfig(), stubborn)
		require.ErrorIs(t, out.server, ErrUntrusted)
		require.ErrorContains(t, out.client, "bad certificate")
	})
	t.Run("client offers garbage", func(t *testing.T) {
		client := ring(t, "prod", 2, k1).ClientConfig(1)
		client.NextProtos = []string{"h2", protocolPrefix, protocolPrefix + "?"}
		out := handshake(t, server.ServerConfig(), client)
		require.NoError(t, out.server)
		require.NoError(t, out.client)
	})
	t.Run("any boot", func(t *testing.T) {
		require.NoError(t, handshake(t, server.ServerConfig(), ring(t, "prod", 2, k1).ClientConfig(0)).client)
	})
	t.Run("wrong cluster", func(t *testing.T) {
		out := handshake(t, server.ServerConfig(), ring(t, "test", 2, k1).ClientConfig(1))
		require.ErrorIs(t, out.client, ErrWrongCluster)
		require.ErrorContains(t, out.client, `"prod" instead of "test"`)
	})
	t.Run("wrong cluster seen by the server", func(t *testing.T) {
		client := ring(t, "test", 2, k1).ClientConfig(1)
		client.VerifyConnection = nil
		out := handshake(t, server.ServerConfig(), client)
		require.ErrorIs(t, out.server, ErrWrongCluster)
	})
	t.Run("wrong boot", func(t *testing.T) {
		out := handshake(t, server.ServerConfig(), ring(t, "prod", 2, k1).ClientConfig(3))
		require.ErrorIs(t, out.client, ErrWrongBoot)
		require.ErrorContains(t, out.client, "0000000000000001 instead of 0000000000000003")
	})
	t.Run("no client certificate", func(t *testing.T) {
		out := handshake(t, server.ServerConfig(), &tls.Config{InsecureSkipVerify: true})
		require.Error(t, out.server)
		require.Error(t, out.client)
	})
	t.Run("old TLS", func(t *testing.T) {
		client := ring(t, "prod", 2, k1).ClientConfig(1)
		client.MinVersion, client.MaxVersion = tls.VersionTLS12, tls.VersionTLS12
		out := handshake(t, server.ServerConfig(), client)
		require.ErrorContains(t, out.server, "unsupported versions")
	})
}

func TestConnectionWithoutIdentityOrKey(t *testing.T) {
	r := ring(t, "prod", 1, keyOf(1))
	require.Empty(t, r.KeyID(tls.ConnectionState{}))
	leaf := ring(t, "prod", 2, keyOf(2)).set.entries[0].leaf.Leaf
	state := tls.ConnectionState{PeerCertificates: []*x509.Certificate{leaf}}
	require.Empty(t, r.KeyID(state), "the key is not accepted")
	_, err := r.verify(tls.ConnectionState{}, x509.ExtKeyUsageServerAuth)
	require.ErrorIs(t, err, ErrUntrusted)
	anonymous := []*x509.Certificate{{}}
	for _, s := range []tls.ConnectionState{
		state, {HandshakeComplete: true}, {HandshakeComplete: true, PeerCertificates: anonymous},
	} {
		_, err := PeerBoot(s)
		require.ErrorIs(t, err, ErrNoIdentity)
	}
	signed, err := r.set.entries[0].authority.issue(Identity{Cluster: "prod"}, true, time.Now())
	require.NoError(t, err)
	state.PeerCertificates = []*x509.Certificate{signed.Leaf}
	require.ErrorIs(t, r.ServerConfig().VerifyConnection(state), ErrNoIdentity, "its boot is zero")
}

func TestPlaintextIsRefused(t *testing.T) {
	a, b := socketPair(t)
	go func() {
		_, _ = io.WriteString(b, "GET / HTTP/1.1\r\n\r\n")
		_, _ = io.Copy(io.Discard, b)
	}()
	err := tls.Server(a, ring(t, "prod", 1, keyOf(1)).ServerConfig()).Handshake()
	var header tls.RecordHeaderError
	require.ErrorAs(t, err, &header)
	require.NoError(t, a.Close())
	require.NoError(t, b.Close())
}

// Two gateways rotate their keys, but never at the same time.
func TestRotation(t *testing.T) {
	old, next := keyOf(1), keyOf(2)
	a, b := ring(t, "prod", 1, old), ring(t, "prod", 2, old)
	aServer, bServer := a.ServerConfig(), b.ServerConfig()
	good := func() {
		t.Helper()
		for _, out := range []outcome{handshake(t, aServer, b.ClientConfig(1)), handshake(t, bServer, a.ClientConfig(2))} {
			require.NoError(t, out.server)
			require.NoError(t, out.client)
		}
	}
	good()
	for _, keys := range [][]Key{{next, old}, {next}} {
		require.NoError(t, a.Set(keys))
		good()
		require.NoError(t, b.Set(keys))
		good()
	}
	out := handshake(t, aServer, ring(t, "prod", 3, old).ClientConfig(1))
	require.ErrorIs(t, out.client, ErrUntrusted, "the old key is no longer accepted")
	require.Error(t, a.Set(nil))
	require.Error(t, a.Set([]Key{{}}))
	good()
}

func TestRotationKeepsTokens(t *testing.T) {
	old, next := keyOf(1), keyOf(2)
	r := ring(t, "prod", 1, next, old)
	require.Equal(t, next.AdminToken(), r.AdminToken())
	require.True(t, r.CheckAdminToken(next.AdminToken()))
	require.True(t, r.CheckAdminToken(old.AdminToken()))
	require.False(t, r.CheckAdminToken(keyOf(3).AdminToken()))
	require.False(t, r.CheckAdminToken(""))
	keys := r.MemberlistKeys()
	require.Len(t, keys, 2)
	require.Len(t, keys[0], 32)
	require.NotEqual(t, keys[0], keys[1])
	require.Equal(t, ring(t, "other", 9, next).MemberlistKeys()[0], keys[0])
	require.Equal(t, derive(next.secret[:], infoMemberlist), keys[0])
}

func TestClockSkew(t *testing.T) {
	tests := []struct {
		name string
		// age is how far the server's clock is ahead of the client's.
		age time.Duration
		ok  bool
	}{
		{"six days behind", -6 * 24 * time.Hour, true},
		{"29 days ahead", 29 * 24 * time.Hour, true},
		{"eight days behind", -8 * 24 * time.Hour, false},
		{"31 days ahead", 31 * 24 * time.Hour, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			a := ring(t, "prod", 1, keyOf(1))
			b := ring(t, "prod", 2, keyOf(1))
			leaf, err := b.set.entries[0].authority.issue(b.id, true, time.Now().Add(-tt.age))
			require.NoError(t, err)
			client := b.ClientConfig(1)
			client.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return leaf, nil }
			out := handshake(t, a.ServerConfig(), client)
			if tt.ok {
				require.NoError(t, out.server)
			} else {
				require.ErrorIs(t, out.server, ErrExpired)
			}
		})
	}
	t.Run("expired certificate with an unknown key is untrusted", func(t *testing.T) {
		a := ring(t, "prod", 1, keyOf(1))
		b := ring(t, "prod", 2, keyOf(2), keyOf(1))
		leaf, err := b.set.entries[0].authority.issue(b.id, true, time.Unix(1e9, 0))
		require.NoError(t, err)
		client := b.ClientConfig(1)
		client.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return leaf, nil }
		require.ErrorIs(t, handshake(t, a.ServerConfig(), client).server, ErrUntrusted)
	})
}

func TestCertificatesAreRenewed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := ring(t, "prod", 1, keyOf(1)), ring(t, "prod", 2, keyOf(1))
		first, err := a.certificate(a.set.entries[0])
		require.NoError(t, err)
		time.Sleep(23 * time.Hour)
		same, err := a.certificate(a.set.entries[0])
		require.NoError(t, err)
		require.Same(t, first, same)
		time.Sleep(2 * time.Hour)
		second, err := a.certificate(a.set.entries[0])
		require.NoError(t, err)
		require.NotSame(t, first, second, "renewed after a day")
		same, err = a.certificate(a.set.entries[0])
		require.NoError(t, err)
		require.Same(t, second, same)
		a.set.entries[0].issued = time.Now().Add(time.Minute)
		same, err = a.certificate(a.set.entries[0])
		require.NoError(t, err)
		require.NotSame(t, second, same, "issued before the clock was set back")
		time.Sleep(400 * 24 * time.Hour)
		renewed, err := a.certificate(a.set.entries[0])
		require.NoError(t, err)
		verify := func(cert *tls.Certificate) (hub.Boot, error) {
			state := tls.ConnectionState{PeerCertificates: []*x509.Certificate{cert.Leaf}}
			return b.verify(state, x509.ExtKeyUsageServerAuth)
		}
		boot, err := verify(renewed)
		require.NoError(t, err)
		require.Equal(t, hub.Boot(1), boot)
		_, err = verify(first)
		require.ErrorIs(t, err, ErrExpired)
	})
}

// A certificate says whether its gateway accepts clients, also after keys were added.
func TestClaims(t *testing.T) {
	server, r := ring(t, "prod", 1, keyOf(1), keyOf(2)), ring(t, "prod", 2, keyOf(1))
	connect := func(want bool) *x509.Certificate {
		t.Helper()
		state := handshake(t, server.ServerConfig(), r.ClientConfig(1)).serverState
		id, serving := Claims(state)
		require.Equal(t, Identity{Cluster: "prod", Boot: 2}, id)
		require.Equal(t, want, serving)
		return state.PeerCertificates[0]
	}
	connect(false)
	r.Serve()
	first := connect(true)
	r.Serve()
	require.NoError(t, r.Set([]Key{keyOf(1), keyOf(2)}))
	require.True(t, first.Equal(connect(true)), "there is no reason for a new certificate")
	require.NoError(t, r.Set([]Key{keyOf(2)}))
	connect(true)

	for _, sent := range [][]*x509.Certificate{nil, {{}}} {
		id, serving := Claims(tls.ConnectionState{PeerCertificates: sent})
		require.Zero(t, id)
		require.False(t, serving)
	}
}
