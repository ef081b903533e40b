package link

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/internal/freeport"
)

// syncBuffer is a buffer for logs.
type syncBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (s *syncBuffer) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.b.Write(p)
}

func (s *syncBuffer) count(part string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Count(s.b.String(), part)
}

func TestPlaintextIsRefusedCountedAndLoggedOnce(t *testing.T) {
	var log syncBuffer
	n := startNode(t, bootB, func(c *ReceiverConfig) { c.Logger = slog.New(slog.NewTextHandler(&log, nil)) })
	for range 5 {
		conn := dialPlain(t, n)
		_, err := io.WriteString(conn, "GET / HTTP/1.1\r\n\r\n")
		require.NoError(t, err)
		_, _ = io.ReadAll(conn)
	}
	eventually(t, func() bool { return n.refusals(ReasonPlaintext) == 5 }, "counted")
	eventually(t, func() bool { return log.count("reason=plaintext") == 1 }, "logged")
}

func TestWrongKey(t *testing.T) {
	n := startNode(t, bootB)
	other, err := keyring.New(keyring.Identity{Cluster: "test", Boot: bootA}, []keyring.Key{keyring.NewKey()})
	require.NoError(t, err)
	s, e := startSender(t, n, bootB, func(c *SenderConfig) { c.TLS = clientTLS(other, bootB) })
	status := awaitState(t, s, StateUntrusted)
	require.ErrorIs(t, status.Err, keyring.ErrUntrusted)
	eventually(t, func() bool { return n.refusals(ReasonNotAccepted) > 0 }, "counted")
	require.Zero(t, count(e, &e.refused), "an untrusted peer does not prove that the boot is gone")
}

func TestKeyUnknownToTheReceiver(t *testing.T) {
	n := startNode(t, bootB)
	keys := append([]keyring.Key{keyring.NewKey()}, keyring.Insecure("link tests")...)
	other, err := keyring.New(keyring.Identity{Cluster: "test", Boot: bootA}, keys)
	require.NoError(t, err)
	s, _ := startSender(t, n, bootB, func(c *SenderConfig) {
		c.TLS = func() *tls.Config {
			stubborn := other.ClientConfig(bootB)
			choose := stubborn.GetClientCertificate
			stubborn.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
				return choose(&tls.CertificateRequestInfo{})
			}
			return stubborn
		}
	})
	status := awaitState(t, s, StateUntrusted)
	require.ErrorContains(t, status.Err, "did not accept this gateway's certificate")
	eventually(t, func() bool { return n.refusals(ReasonBadKey) > 0 }, "counted")
}

func TestWrongCluster(t *testing.T) {
	n := startNode(t, bootB)
	s, _ := startSender(t, n, bootB, func(c *SenderConfig) {
		c.Self.Cluster = "other"
		c.TLS = clientTLS(testKeys(t, "other", bootA), bootB)
	})
	require.ErrorIs(t, awaitState(t, s, StateUntrusted).Err, keyring.ErrWrongCluster)

	// The hello is checked as well.
	_, r := sayHello(t, n, func(h *hello) { h.Cluster = "other" })
	require.Equal(t, codeWrongCluster, r.code)
	require.Equal(t, `peer belongs to cluster "other", not "test"`, r.text)
	eventually(t, func() bool { return n.refusals(ReasonWrongCluster) == 1 }, "counted")
}

// A new boot at the same address proves that the old one is gone.
func TestNewBootAtTheAddress(t *testing.T) {
	addrs, err := freeport.PickForTest(1) // nobody else may take it in between
	require.NoError(t, err)
	listener, err := net.Listen("tcp", addrs[0])
	require.NoError(t, err)
	old := startNodeOn(t, listener, bootB)
	s, e := startSender(t, old, bootB)
	awaitState(t, s, StateLinked)
	require.NoError(t, old.listener.Close())
	old.reset()
	awaitState(t, s, StateRefused)
	eventually(t, func() bool { return count(e, &e.refused) == 1 }, "confirmed by the refused connection")

	listener, err = net.Listen("tcp", addrs[0])
	require.NoError(t, err)
	var log syncBuffer
	n := startNodeOn(t, listener, bootC, func(c *ReceiverConfig) { c.Logger = slog.New(slog.NewTextHandler(&log, nil)) })
	status := awaitState(t, s, StateWrongBoot)
	require.ErrorIs(t, status.Err, keyring.ErrWrongBoot)
	eventually(t, func() bool { return n.refusals(ReasonWrongBoot) > 3 }, "the sender keeps trying")
	require.Zero(t, log.count("link refused"), "nothing is wrong")
	require.Equal(t, 1, count(e, &e.refused), "reported once per outage")
	require.Empty(t, n.handler.streamList())
}

func TestWrongBootByHello(t *testing.T) {
	n := startNode(t, bootB)
	s, e := startSender(t, n, bootC, func(c *SenderConfig) { c.TLS = clientTLS(testKeys(t, "test", bootA), bootB) })
	status := awaitState(t, s, StateWrongBoot)
	require.ErrorContains(t, status.Err, "peer wants to reach boot 000000000000000c, this is 000000000000000b")
	eventually(t, func() bool { return count(e, &e.refused) == 1 }, "confirmed")
	eventually(t, func() bool { return n.refusals(ReasonWrongBoot) > 0 }, "counted")
}

func TestHandlerRefusesPeer(t *testing.T) {
	n := startNode(t, bootB)
	n.handler.hello = errTest
	s, _ := startSender(t, n, bootB)
	require.ErrorContains(t, awaitState(t, s, StateRejected).Err, "test says no")
	n.handler.set(func() { n.handler.hello = nil })
	awaitState(t, s, StateLinked)
	require.NotZero(t, n.refusals(ReasonRejected))
}

func TestVersions(t *testing.T) {
	tests := []struct {
		sender, receiver VersionRange
		want             uint16
	}{
		{VersionRange{1, 1}, VersionRange{1, 1}, 1},
		{VersionRange{1, 3}, VersionRange{2, 5}, 3},
		{VersionRange{2, 5}, VersionRange{1, 3}, 3},
		{VersionRange{1, 9}, VersionRange{4, 4}, 4},
		{VersionRange{1, 2}, VersionRange{3, 4}, 0},
		{VersionRange{3, 4}, VersionRange{1, 2}, 0},
	}
	for _, tt := range tests {
		t.Run(fmt.Sprintf("%s with %s", tt.sender, tt.receiver), func(t *testing.T) {
			n := startNode(t, bootB, func(c *ReceiverConfig) { c.Self.Versions = tt.receiver; c.Self.Features = 0b0110 })
			s, e := startSender(t, n, bootB, func(c *SenderConfig) { c.Self.Versions = tt.sender; c.Self.Features = 0b0011 })
			if tt.want == 0 {
				err := awaitState(t, s, StateVersionMismatch).Err
				require.ErrorContains(t, err, fmt.Sprintf("it speaks link versions %s, this gateway %s", tt.receiver, tt.sender))
				eventually(t, func() bool { return n.refusals(ReasonVersion) > 0 }, "counted")
				require.Zero(t, count(e, &e.refused))
				return
			}
			awaitState(t, s, StateLinked)
			require.Equal(t, tt.want, s.Status().Peer.Version)
			require.Equal(t, uint64(0b0010), s.Status().Peer.Features)
			peer := get(n.handler, func() Peer { return n.handler.peers[0] })
			require.Equal(t, tt.want, peer.Version)
			require.Equal(t, uint64(0b0010), peer.Features)
		})
	}
}

// A hello of a later version may have other fields. Its versions are enough for a clear error.
func TestHelloOfALaterVersion(t *testing.T) {
	n := startNode(t, bootB)
	conn := dialRaw(t, n)
	_, err := conn.Write(encodeMessage(helloMagic, func(c *codec) {
		text := "a field of a later version"
		c.value(1, &VersionRange{7, 9})
		c.text(9999, maxText, &text)
	}))
	require.NoError(t, err)
	r := receiveReply(t, conn)
	require.Equal(t, codeVersion, r.code)
	require.Contains(t, r.text, "speaks 7 to 9, this gateway 1 to 1")
}

func TestBadHellos(t *testing.T) {
	tests := []struct {
		name   string
		change func(*hello)
		want   string
	}{
		{"no stream", func(h *hello) { h.stream = 0 }, "stream is missing"},
		{"no boot", func(h *hello) { h.Boot = 0 }, "boot is missing"},
		{"boot differs from the certificate", func(h *hello) { h.Boot = bootC }, "claims to be boot 000000000000000c"},
		{"no attempt", func(h *hello) { h.attempt = 0 }, "instance or attempt is missing"},
		{"no instance", func(h *hello) { h.instance = 0 }, "instance or attempt is missing"},
		{"no first frame", func(h *hello) { h.first = 0 }, "must be 1 <= first <= next"},
		{"next before first", func(h *hello) { h.first, h.next, h.fresh = 5, 4, false }, "must be 1 <= first <= next"},
		{"fresh stream does not start at 1", func(h *hello) { h.first, h.next = 2, 2 }, "first frame of a fresh stream is 2"},
		{"bad versions", func(h *hello) { h.Versions = VersionRange{2, 1} }, "versions 2 to 1"},
		{"text too long", func(h *hello) { h.Node = strings.Repeat("x", maxText+1) }, "has 256 bytes, over the limit of 255"},
		{"text not UTF-8", func(h *hello) { h.Node = "\xff" }, "must be valid UTF-8"},
	}
	n := startNode(t, bootB)
	for i, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, r := sayHello(t, n, tt.change)
			require.Equal(t, codeBadHello, r.code)
			require.Contains(t, r.text, tt.want)
			eventually(t, func() bool { return n.refusals(ReasonBadHello) == i+1 }, "counted")
		})
	}
	t.Run("garbage", func(t *testing.T) {
		conn := dialRaw(t, n)
		_, err := io.WriteString(conn, "GET / HTTP/1.1\r\n\r\n")
		require.NoError(t, err)
		require.Equal(t, codeBadHello, receiveReply(t, conn).code)
	})
	t.Run("too long", func(t *testing.T) {
		conn := dialRaw(t, n)
		_, err := conn.Write([]byte(helloMagic + "\xff\xff\xff\xff"))
		require.NoError(t, err)
		r := receiveReply(t, conn)
		require.Equal(t, codeBadHello, r.code)
		require.Contains(t, r.text, "over the limit of 16384")
	})
	require.Empty(t, n.handler.streamList())
}

func TestAbortedHandshakes(t *testing.T) {
	n := startNode(t, bootB)
	require.NoError(t, dialPlain(t, n).Close())
	require.NoError(t, dialRaw(t, n).Close())
	eventually(t, func() bool { return n.refusals(ReasonHandshake) == 2 }, "counted")
}

func TestSilentClientsCannotKeepPeersOut(t *testing.T) {
	n := startNode(t, bootB, func(c *ReceiverConfig) { c.MaxPending = 3 })
	for range 10 {
		dialPlain(t, n)
	}
	eventually(t, func() bool { return n.refusals(ReasonTooMany) == 7 }, "the oldest are closed")
	s, _ := startSender(t, n, bootB)
	send := func() {
		_, err := s.Enqueue(ClassState, FirstKind, nil)
		require.NoError(t, err)
		flush(t, s)
	}
	send()
	for range 5 {
		dialPlain(t, n)
	}
	eventually(t, func() bool { return n.refusals(ReasonTooMany) == 7+1+4 }, "a link is pending only during its handshake")
	send()
	require.Equal(t, uint64(1), s.Stats().Connections)
}

func TestTooManyPeers(t *testing.T) {
	n := startNode(t, bootB, func(c *ReceiverConfig) { c.MaxPeers = 1 })
	s, _ := startSender(t, n, bootB)
	awaitState(t, s, StateLinked)
	second, _ := startSender(t, n, bootB, func(c *SenderConfig) {
		c.Self.Boot = bootC
		c.TLS = clientTLS(testKeys(t, "test", bootC), bootB)
	})
	require.ErrorContains(t, awaitState(t, second, StateRejected).Err, "limit of 1 peers reached")
	s.Close()
	n.Forget(bootA)
	awaitState(t, second, StateLinked)
}

func TestSenderRefusesBadReplies(t *testing.T) {
	tests := []struct {
		name   string
		answer []byte
		state  State
		want   string
	}{
		{"another boot", answerAs(func(r *reply) { r.Boot = bootC }), StateWrongBoot, "it is boot 000000000000000c"},
		{"another version", answerAs(func(r *reply) { r.version = 2 }), StateVersionMismatch, "it chose link version 2"},
		{"no version", answerAs(func(r *reply) { r.version = 0 }), StateVersionMismatch, "it chose link version 0"},
		{"an unknown code", answerAs(func(r *reply) { r.code, r.text = 999, "later" }), StateRejected, "later"},
		{"another cluster", answerAs(func(r *reply) { r.code, r.text = codeWrongCluster, "no" }), StateUntrusted, "no"},
		{"garbage", []byte("HTTP/1.1 400 Bad Request\r\n\r\n"), StateConnecting, `starts with "HTTP"`},
		{"no code", encodeMessage(replyMagic, func(*codec) {}), StateConnecting, "malformed"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			ended := make(chan error, 1)
			n := fakePeer(t, func(conn *tls.Conn, _ *hello) {
				_, _ = conn.Write(tt.answer)
				_, err := io.Copy(io.Discard, conn)
				select {
				case ended <- err:
				default:
				}
			})
			s, _ := startSender(t, n, bootB)
			eventually(t, func() bool {
				status := s.Status()
				return status.State == tt.state && status.Err != nil && strings.Contains(status.Err.Error(), tt.want)
			}, "%s: %s", tt.state, tt.want)
			require.NotErrorIs(t, <-ended, os.ErrDeadlineExceeded, "the sender closes the connection")
		})
	}
}

// Another program may have taken over a gateway's port.
func TestServerWithoutTLS(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	var serving sync.WaitGroup
	serving.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			_, _ = io.WriteString(conn, "220 mail.example.com ESMTP\r\n")
			_ = conn.(*net.TCPConn).CloseWrite()
			_, _ = io.Copy(io.Discard, conn)
			_ = conn.Close()
		}
	})
	s, _ := startSender(t, &node{listener: listener}, bootB)
	awaitState(t, s, StateUntrusted)
	s.Close()
	require.NoError(t, listener.Close())
	serving.Wait()
}

func TestStates(t *testing.T) {
	for state, errs := range map[State][]error{
		StateConnecting: {io.EOF, &refusedError{code: codeStale}, &refusedError{code: codeBusy}},
		StateRefused:    {&net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}},
		StateWrongBoot:  {keyring.ErrWrongBoot},
		StateUntrusted: {
			keyring.ErrUntrusted, keyring.ErrExpired, keyring.ErrNoIdentity, keyring.ErrWrongCluster,
			&net.OpError{Op: "remote error"},
			tls.RecordHeaderError{},
		},
		StateRejected: {&refusedError{code: codeTooMany}, &refusedError{code: codeBadHello}},
	} {
		for _, err := range errs {
			require.Equal(t, state, stateOf(fmt.Errorf("x: %w", err)), "%T %v", err, err)
		}
	}
	var names []string
	for state := range StateClosed + 1 {
		names = append(names, state.String())
	}
	require.Equal(t, []string{
		"connecting", "linked", "refused", "wrong_boot", "untrusted", "version_mismatch", "rejected", "closed",
	}, names)
}

// Only lasting causes keep a gateway from becoming ready.
func TestRefusalReasons(t *testing.T) {
	for reason, errs := range map[Reason][]error{
		"":                 {nil, io.EOF, keyring.ErrWrongBoot, &refusedError{code: codeBusy}},
		ReasonVersion:      {&refusedError{code: codeVersion}},
		ReasonWrongCluster: {keyring.ErrWrongCluster, &refusedError{code: codeWrongCluster}},
		ReasonRejected:     {&refusedError{code: codeRejected}},
		ReasonBadKey:       {keyring.ErrUntrusted, keyring.ErrExpired},
		ReasonNotAccepted:  {&net.OpError{Op: "remote error"}},
		ReasonPlaintext:    {tls.RecordHeaderError{}},
	} {
		for _, err := range errs {
			require.Equal(t, reason, RefusalReason(err), "%#v", err)
		}
	}
}

// Metrics show why a handshake failed. The log only has what an operator should look into.
func TestRefusalsAreReported(t *testing.T) {
	var log syncBuffer
	n := startNode(t, bootB, func(c *ReceiverConfig) { c.Logger = slog.New(slog.NewTextHandler(&log, nil)) })
	for i, tt := range []struct {
		err    error
		reason Reason
		logged int
	}{
		{tls.RecordHeaderError{}, ReasonPlaintext, 1},
		{keyring.ErrUntrusted, ReasonBadKey, 1},
		{keyring.ErrExpired, ReasonBadKey, 1},
		{keyring.ErrWrongCluster, ReasonWrongCluster, 1},
		{&net.OpError{Op: "remote error"}, ReasonNotAccepted, 1},
		{io.EOF, ReasonHandshake, 0},
		{refusalf(ReasonStale, codeStale, "x"), ReasonStale, 0},
		{refusalf(ReasonUnknownStream, codeUnknownStream, "x"), ReasonUnknownStream, 0},
		{refusalf(ReasonBusy, codeBusy, "x"), ReasonBusy, 1},
	} {
		var why *refusal
		if !errors.As(tt.err, &why) {
			require.ErrorAs(t, handshakeRefusal(tt.err), &why)
		}
		require.Equal(t, tt.reason, why.reason, "%v", tt.err)
		addr := &net.TCPAddr{IP: net.IPv4(10, 0, 0, byte(i))}
		n.report(why.reason, addr, tt.err)
		require.Equal(t, tt.logged, log.count(fmt.Sprintf("reason=%s address=%s", tt.reason, addr)))
		require.NotZero(t, n.refusals(tt.reason))
	}
}

// Clients with ever new addresses neither fill up the memory nor flood the log.
func TestRefusalLogIsBounded(t *testing.T) {
	l := NewRefusalLog()
	now := time.Unix(1e9, 0)
	isDue := func(i int, at time.Time) bool { return l.IsDue("plaintext", fmt.Sprint(i), at) }
	for i := range 20 {
		require.True(t, isDue(i, now))
		require.False(t, isDue(i, now))
	}
	require.False(t, isDue(20, now), "twenty lines at once are enough")
	now = now.Add(time.Second)
	require.True(t, isDue(20, now), "a refusal that was not logged is due later")
	require.False(t, isDue(0, now.Add(refusalLogInterval-time.Second-1)))
	require.True(t, isDue(0, now.Add(refusalLogInterval-time.Second)))
	for i := range 2 * refusalLogSize {
		now = now.Add(time.Second)
		isDue(i, now)
		require.LessOrEqual(t, len(l.logged), refusalLogSize)
	}
}

func TestDefaults(t *testing.T) {
	require.Equal(t, Timing{
		Heartbeat: time.Second, Silence: 3 * time.Second, Dial: 2 * time.Second, Handshake: 5 * time.Second,
		BackoffMin: 20 * time.Millisecond, BackoffMax: 500 * time.Millisecond, Replace: 2 * time.Second,
	}, Timing{}.WithDefaults())
	own := Timing{1, 2, 3, 4, 5, 6, 7}
	require.Equal(t, own, own.WithDefaults())

	keys := testKeys(t, "test", bootA)
	sender := SenderConfig{Self: self(bootA), Peer: bootB, Dial: (&node{}).dial, TLS: clientTLS(keys, bootB)}
	require.NoError(t, sender.complete())
	require.EqualValues(t, FirstByte, sender.FirstByte)
	require.Equal(t, []int{16 << 20, 16 << 20}, []int{sender.StateBudget, sender.PublishBudget})
	require.False(t, sender.Published())
	receiver := ReceiverConfig{Self: self(bootA), TLS: keys.ServerConfig(), Handler: newRecorder()}
	require.NoError(t, receiver.complete())
	require.Equal(t, []int{128, 1024}, []int{receiver.MaxPending, receiver.MaxPeers})
	receiver.OnRefused(ReasonBusy, nil, nil)
	receiver.Self.Boot = 0
	require.ErrorContains(t, receiver.complete(), "boot must not be zero")
}

func TestConfigIsChecked(t *testing.T) {
	good := func() SenderConfig {
		return SenderConfig{
			Self: self(bootA), Peer: bootB, TLS: clientTLS(testKeys(t, "test", bootA), bootB),
			Dial: func(context.Context) (net.Conn, error) { return nil, errTest },
		}
	}
	for name, change := range map[string]func(*SenderConfig){
		"Peer, Dial and TLS":        func(c *SenderConfig) { c.Peer = 0 },
		"Dial and TLS are required": func(c *SenderConfig) { c.Dial = nil },
		"TLS are required":          func(c *SenderConfig) { c.TLS = nil },
		"cluster must not be empty": func(c *SenderConfig) { c.Self.Cluster = "" },
		"boot must not be zero":     func(c *SenderConfig) { c.Self.Boot = 0 },
		"versions 3 to 2":           func(c *SenderConfig) { c.Self.Versions = VersionRange{3, 2} },
		"versions 0 to 2":           func(c *SenderConfig) { c.Self.Versions = VersionRange{0, 2} },
		"has 256 bytes":             func(c *SenderConfig) { c.Self.Node = strings.Repeat("x", maxText+1) },
		"has 1 bytes":               func(c *SenderConfig) { c.Self.AppVersion = "\xff" },
	} {
		cfg := good()
		change(&cfg)
		_, err := NewSender(cfg)
		require.ErrorContains(t, err, name)
	}
	for _, cfg := range []ReceiverConfig{{Handler: newRecorder()}, {TLS: good().TLS()}} {
		cfg.Self = self(bootA)
		_, err := NewReceiver(cfg)
		require.ErrorContains(t, err, "TLS and Handler")
	}
	cfg := good()
	cfg.Self.Node = strings.Repeat("x", maxText)
	s, err := NewSender(cfg)
	require.NoError(t, err)
	for _, kind := range []Kind{KindRequest, KindAnswer, FirstKind, FirstKind | Optional} {
		_, err = s.Enqueue(ClassState, kind, nil)
		require.NoError(t, err)
	}
	for _, kind := range []Kind{0, kindHeartbeat, kindAck, kindError, 0x1f, 0x9f} {
		_, err = s.Enqueue(ClassState, kind, nil)
		require.ErrorContains(t, err, "is reserved, must be at least 0x20")
	}
	_, err = s.Enqueue(numClasses, FirstKind, nil)
	require.ErrorContains(t, err, "class 2")
	require.Zero(t, s.Pending(numClasses))
	s.Close()
	s.Start()
}
