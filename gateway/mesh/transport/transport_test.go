package transport

import (
	"context"
	"fmt"
	"io"
	"log"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/stretchr/testify/require"
)

const patience = 30 * time.Second

// drops counts the streams that a transport dropped, by reason.
type drops struct {
	mu     sync.Mutex
	counts map[DropReason]int
}

func (d *drops) count(reason DropReason, _ net.Addr) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.counts == nil {
		d.counts = map[DropReason]int{}
	}
	d.counts[reason]++
}

func (d *drops) of(reason DropReason) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.counts[reason]
}

func (d *drops) await(t *testing.T, reason DropReason, n int) {
	t.Helper()
	require.Eventually(t, func() bool { return d.of(reason) == n }, patience, time.Millisecond, "%d times %s", n, reason)
}

const linkByte = 0xD7

// linksTo returns handlers that pass links to serve.
func linksTo(serve func(context.Context, net.Conn)) map[byte]func(context.Context, net.Conn) {
	return map[byte]func(context.Context, net.Conn){linkByte: serve}
}

// start returns a transport on loopback. By default it closes links at once.
func start(t *testing.T, cfg Config) *Transport {
	t.Helper()
	if !cfg.Bind.IsValid() {
		cfg.Bind = netip.MustParseAddrPort("127.0.0.1:0")
	}
	if cfg.Streams == nil {
		cfg.Streams = linksTo(func(_ context.Context, conn net.Conn) { _ = conn.Close() })
	}
	tr, err := New(cfg)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, tr.Shutdown()) })
	return tr
}

// TestMain fails if a transport leaks a goroutine.
func TestMain(m *testing.M) {
	code := m.Run()
	buf := make([]byte, 1<<20)
	for deadline := time.Now().Add(patience); ; time.Sleep(10 * time.Millisecond) {
		stacks := string(buf[:runtime.Stack(buf, true)])
		if !strings.Contains(stacks, "(*Transport)") {
			os.Exit(code)
		}
		if time.Now().After(deadline) {
			fmt.Fprintln(os.Stderr, "leaked goroutines:\n"+stacks)
			os.Exit(1)
		}
	}
}

func dial(t *testing.T, tr *Transport, first ...byte) net.Conn {
	t.Helper()
	conn, err := net.Dial("tcp", tr.Addr().String())
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	require.NoError(t, conn.SetDeadline(time.Now().Add(patience)))
	if len(first) > 0 {
		_, err = conn.Write(first)
		require.NoError(t, err)
	}
	return conn
}

// requireClosed waits until the other side closes the connection.
func requireClosed(t *testing.T, conn net.Conn) {
	t.Helper()
	_, err := conn.Read(make([]byte, 1))
	require.Error(t, err)
	require.NotErrorIs(t, err, os.ErrDeadlineExceeded, "the other side kept the connection open")
}

func TestLinksAndMemberlistShareThePort(t *testing.T) {
	got := make(chan string, 1)
	tr := start(t, Config{Streams: linksTo(func(_ context.Context, conn net.Conn) {
		defer func() { _ = conn.Close() }()
		b, _ := io.ReadAll(conn)
		got <- string(b)
	})})
	link := dial(t, tr, append([]byte{linkByte}, "link"...)...)
	require.NoError(t, link.Close())
	require.Equal(t, "link", <-got)

	for _, first := range []byte{0, lastMemberlistType, memberlistLabelByte} {
		conn := dial(t, tr, append([]byte{first}, "stream"...)...)
		require.NoError(t, conn.Close())
		stream := <-tr.StreamCh()
		b, err := io.ReadAll(stream)
		require.NoError(t, err)
		require.Equal(t, append([]byte{first}, "stream"...), b)
		require.NoError(t, stream.Close())
	}
}

func TestFirstByteAlone(t *testing.T) {
	tr := start(t, Config{})
	conn := dial(t, tr, 6)
	stream := <-tr.StreamCh()
	n, err := stream.Read(nil)
	require.NoError(t, err)
	require.Zero(t, n)
	b := make([]byte, 8)
	n, err = stream.Read(b)
	require.NoError(t, err)
	require.Equal(t, []byte{6}, b[:n])
	_, err = conn.Write([]byte("x"))
	require.NoError(t, err)
	n, err = stream.Read(b)
	require.NoError(t, err)
	require.Equal(t, "x", string(b[:n]))
	require.NoError(t, stream.Close())
}

func TestDrops(t *testing.T) {
	var d drops
	tr := start(t, Config{OnDrop: d.count, FirstByteTimeout: patience})
	for _, garbage := range []byte{14, 'G', 0x16, 243, 245, 255} {
		requireClosed(t, dial(t, tr, garbage))
	}
	d.await(t, DropGarbage, 6)
	tr = start(t, Config{OnDrop: d.count, FirstByteTimeout: 50 * time.Millisecond})
	requireClosed(t, dial(t, tr))
	d.await(t, DropSilent, 1)
	requireClosed(t, dial(t, start(t, Config{}), 'G')) // nobody counts it
}

func TestStreamClosedBeforeItsFirstByteIsCounted(t *testing.T) {
	var d drops
	tr := start(t, Config{OnDrop: d.count})
	require.NoError(t, dial(t, tr).Close())
	d.await(t, DropClosed, 1)
}

func TestSilentStreamsCannotKeepPeersOut(t *testing.T) {
	var d drops
	links := make(chan struct{}, 100)
	tr := start(t, Config{
		OnDrop: d.count, MaxPending: 4, FirstByteTimeout: patience,
		Streams: linksTo(func(_ context.Context, conn net.Conn) { links <- struct{}{}; _ = conn.Close() }),
	})
	for range 20 {
		dial(t, tr)
	}
	d.await(t, DropTooMany, 16)
	dial(t, tr, linkByte)
	<-links
	d.await(t, DropTooMany, 17)
}

// Only streams that have not been passed on yet count as pending.
func TestAcceptedStreamsAreNotPending(t *testing.T) {
	var d drops
	links := make(chan net.Conn, 1)
	tr := start(t, Config{
		OnDrop: d.count, MaxPending: 1, FirstByteTimeout: patience,
		Streams: linksTo(func(ctx context.Context, conn net.Conn) {
			links <- conn
			<-ctx.Done()
		}),
	})
	near, far := net.Pipe()
	served := make(chan struct{})
	go func() {
		defer close(served)
		tr.Serve(far)
	}()
	_, err := near.Write([]byte{lastMemberlistType})
	require.NoError(t, err)
	gossip := <-tr.StreamCh()
	<-served
	dial(t, tr, linkByte)
	link := <-links
	for n := range 3 {
		dial(t, tr)
		d.await(t, DropTooMany, n)
	}
	go func() { _, _ = io.Copy(io.Discard, near) }()
	for _, conn := range []net.Conn{gossip, link} {
		_, err := conn.Write([]byte("still open"))
		require.NoError(t, err)
		require.NoError(t, conn.Close())
	}
}

// The time limit ends with the first byte.
func TestFirstByteTimeoutEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		go func() {
			_, _ = far.Write([]byte{linkByte})
			time.Sleep(time.Hour)
			_, _ = far.Write([]byte{1})
		}()
		first, err := readFirst(near, time.Second)
		require.NoError(t, err)
		require.EqualValues(t, linkByte, first)
		_, err = near.Read(make([]byte, 1))
		require.NoError(t, err)
		_, err = readFirst(near, time.Second)
		require.ErrorIs(t, err, os.ErrDeadlineExceeded)
		require.NoError(t, far.Close())
		_, err = readFirst(near, time.Second)
		require.ErrorIs(t, err, io.ErrClosedPipe, "it does not read without a time limit")
	})
}

// isDeliveringPacket reports whether a transport waits for somebody to take a packet.
func isDeliveringPacket() bool {
	buf := make([]byte, 1<<20)
	return regexp.MustCompile(`select.*\n.*readPackets`).Match(buf[:runtime.Stack(buf, true)])
}

func TestShutdownEndsEverything(t *testing.T) {
	handling := make(chan struct{})
	var d drops
	var ended atomic.Bool
	serve := func(ctx context.Context, conn net.Conn) {
		close(handling)
		<-ctx.Done()
		_ = conn.Close()
		time.Sleep(20 * time.Millisecond) // ends later than everything else
		ended.Store(true)
	}
	tr := start(t, Config{OnDrop: d.count, FirstByteTimeout: time.Hour, Streams: linksTo(serve)})
	silent, link := dial(t, tr), dial(t, tr, linkByte)
	<-handling
	unaccepted := dial(t, tr, 6)
	// Packets are not read either, because memberlist is not running.
	udp, err := net.Dial("udp", tr.Addr().String())
	require.NoError(t, err)
	for range 10 {
		_, err = udp.Write([]byte("packet"))
		require.NoError(t, err)
	}
	require.NoError(t, udp.Close())
	require.Eventually(t, isDeliveringPacket, patience, time.Millisecond)
	require.NoError(t, tr.Shutdown())
	require.True(t, ended.Load())
	require.NoError(t, tr.Shutdown())
	requireClosed(t, silent)
	requireClosed(t, link)
	requireClosed(t, unaccepted)
	require.Empty(t, d.counts, "a shutdown is not counted as drops")
	_, err = tr.WriteTo(nil, tr.Addr().String())
	require.ErrorIs(t, err, net.ErrClosed)
}

func TestPortIsTheSameForUDPAndTCP(t *testing.T) {
	tr := start(t, Config{})
	require.NotZero(t, tr.Addr().Port())
	_, err := net.ListenPacket("udp", tr.Addr().String())
	require.Error(t, err, "UDP is bound")
	_, err = net.Listen("tcp", tr.Addr().String())
	require.Error(t, err, "TCP is bound")
	if runtime.GOOS == "linux" { // others have no second loopback address
		elsewhere, err := net.Listen("tcp", fmt.Sprint("127.0.0.2:", tr.Addr().Port()))
		require.NoError(t, err, "only this address is bound")
		require.NoError(t, elsewhere.Close())
	}
	_, err = New(Config{Bind: tr.Addr(), Streams: linksTo(func(context.Context, net.Conn) {})})
	require.ErrorContains(t, err, fmt.Sprint("binding the mesh port on ", tr.Addr()))
}

func TestPacketsAndDialsReachTheirAddress(t *testing.T) {
	from, to := start(t, Config{}), start(t, Config{})
	address := to.Addr().String()
	_, err := from.WriteTo([]byte("packet"), address)
	require.NoError(t, err)
	require.Equal(t, "packet", string((<-to.PacketCh()).Buf))
	conn, err := from.DialTimeout(address, patience)
	require.NoError(t, err)
	require.Equal(t, address, conn.RemoteAddr().String())
	require.NoError(t, conn.Close())

	const expired = -time.Second
	_, err = from.DialTimeout(address, expired)
	require.ErrorIs(t, err, context.DeadlineExceeded)
	_, err = from.DialAddressTimeout(memberlist.Address{Addr: address}, expired)
	require.ErrorIs(t, err, context.DeadlineExceeded)
}

func TestFinalAdvertiseAddr(t *testing.T) {
	tr := start(t, Config{})
	port := int(tr.Addr().Port())
	ip, p, err := tr.FinalAdvertiseAddr("10.1.2.3", 77)
	require.NoError(t, err)
	require.Equal(t, "10.1.2.3:77", netip.AddrPortFrom(addrOf(t, ip), uint16(p)).String())
	ip, p, err = tr.FinalAdvertiseAddr("10.1.2.3", 0)
	require.NoError(t, err)
	require.Equal(t, port, p)
	require.Equal(t, "10.1.2.3", ip.String())
	ip, p, err = tr.FinalAdvertiseAddr("", 7946)
	require.NoError(t, err)
	require.Equal(t, port, p)
	require.Equal(t, "127.0.0.1", ip.String())
	_, _, err = tr.FinalAdvertiseAddr("example.com", 1)
	require.ErrorContains(t, err, `"example.com" must be an IP address`)
}

func TestBoundToAllAddresses(t *testing.T) {
	for _, bind := range []string{"", "0.0.0.0:0", "[::ffff:0.0.0.0]:0"} {
		bind, _ := netip.ParseAddrPort(bind)
		tr, err := New(Config{Bind: bind, Streams: linksTo(func(_ context.Context, conn net.Conn) { _ = conn.Close() })})
		require.NoError(t, err)
		require.True(t, tr.Addr().Addr().IsUnspecified())
		interfaces, err := net.InterfaceAddrs()
		require.NoError(t, err)
		want, wantErr := pickAdvertise(interfaces)
		ip, port, err := tr.FinalAdvertiseAddr("", 0)
		require.Equal(t, wantErr, err)
		if err == nil {
			require.Equal(t, netip.AddrPortFrom(want, tr.Addr().Port()), netip.AddrPortFrom(addrOf(t, ip), uint16(port)))
		}
		conn, err := net.Dial("tcp", fmt.Sprint("127.0.0.1:", tr.Addr().Port()))
		require.NoError(t, err)
		require.NoError(t, conn.Close())
		require.NoError(t, tr.Shutdown())
	}
}

func addrOf(t *testing.T, ip net.IP) netip.Addr {
	t.Helper()
	addr, ok := netip.AddrFromSlice(ip)
	require.True(t, ok)
	return addr
}

func TestPickAdvertise(t *testing.T) {
	tests := []struct {
		name  string
		addrs []string
		want  string
	}{
		{"loopback only", []string{"127.0.0.1/8", "::1/128", "fe80::1/64"}, ""},
		{"none", nil, ""},
		{"private before public", []string{"127.0.0.1/8", "203.0.113.7/24", "10.0.0.5/8"}, "10.0.0.5"},
		{"public before IPv6", []string{"fd00::1/64", "203.0.113.7/24"}, "203.0.113.7"},
		{"IPv6 only", []string{"2001:db8::1/64", "fd00::1/64", "fe80::1/64"}, "fd00::1"},
		{"first of equal rank", []string{"10.0.0.5/8", "192.168.0.1/16"}, "10.0.0.5"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var addrs []net.Addr
			for _, s := range tt.addrs {
				ip, network, err := net.ParseCIDR(s)
				require.NoError(t, err)
				addrs = append(addrs, &net.IPNet{IP: ip, Mask: network.Mask})
			}
			got, err := pickAdvertise(addrs)
			if tt.want == "" {
				require.ErrorContains(t, err, "--mesh-advertise")
				return
			}
			require.NoError(t, err)
			require.Equal(t, tt.want, got.String())
		})
	}
}

func TestConfigIsChecked(t *testing.T) {
	_, err := New(Config{Streams: map[byte]func(context.Context, net.Conn){memberlistLabelByte: nil}})
	require.ErrorContains(t, err, "first byte 244 is reserved for memberlist")
	_, err = New(Config{Bind: netip.MustParseAddrPort("[fe80::1%lo]:0")})
	require.ErrorContains(t, err, "must not have a zone")
	var cfg Config
	require.NoError(t, cfg.complete())
	require.Equal(t, 5*time.Second, cfg.FirstByteTimeout)
	require.Equal(t, 256, cfg.MaxPending)
	own := Config{FirstByteTimeout: time.Second, Logger: slog.Default()}
	require.NoError(t, own.complete())
	require.Equal(t, time.Second, own.FirstByteTimeout)
	require.Same(t, slog.Default(), own.Logger)
}

// TestMemberlist joins two members that use a key and a label, and sends packets and streams.
func TestMemberlist(t *testing.T) {
	var d drops
	members := make([]*memberlist.Memberlist, 2)
	delegates := make([]*delegate, 2)
	for i := range members {
		tr := start(t, Config{OnDrop: d.count, FirstByteTimeout: patience})
		cfg := memberlist.DefaultLocalConfig()
		cfg.Name = fmt.Sprint("node-", i)
		cfg.TCPTimeout, cfg.ProbeInterval = patience, time.Hour // the machine may be busy
		cfg.Transport, cfg.Label, cfg.SecretKey = tr, "prod", make([]byte, 32)
		cfg.AdvertisePort = int(tr.Addr().Port())
		cfg.Logger = log.New(io.Discard, "", 0)
		delegates[i] = &delegate{got: make(chan string, 10)}
		cfg.Delegate = delegates[i]
		m, err := memberlist.Create(cfg)
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, m.Shutdown()) })
		members[i] = m
	}
	_, err := members[1].Join([]string{members[0].LocalNode().Address()})
	require.NoError(t, err)
	require.Eventually(t, func() bool { return members[0].NumMembers() == 2 }, patience, time.Millisecond)
	to := members[0].LocalNode()
	require.NoError(t, members[1].SendReliable(to, []byte("stream")))
	require.Equal(t, "stream", <-delegates[0].got)
	require.NoError(t, members[1].SendBestEffort(to, []byte("packet")))
	require.Equal(t, "packet", <-delegates[0].got)
	require.Zero(t, d.of(DropGarbage))
}

// delegate is a memberlist delegate that only receives messages.
type delegate struct{ got chan string }

func (d *delegate) NotifyMsg(b []byte)              { d.got <- string(b) }
func (d *delegate) NodeMeta(int) []byte             { return nil }
func (d *delegate) GetBroadcasts(int, int) [][]byte { return nil }
func (d *delegate) LocalState(bool) []byte          { return nil }
func (d *delegate) MergeRemoteState([]byte, bool)   {}
