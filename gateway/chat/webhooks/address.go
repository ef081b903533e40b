package webhooks

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"syscall"
	"time"

	"github.com/starling-realtime/starling/gateway/base/trust"
)

// ErrNotPublic says that a client of [NewClient] has refused to connect.
var ErrNotPublic = errors.New("not a public address")

// NewClient returns a client that follows no redirects and uses no proxy. Unless private is set, it
// only connects to public addresses. It checks addresses after name resolution, so a public name
// can't lead to a private address. It keeps up to idle connections open. roots may be nil.
func NewClient(private bool, idle int, roots trust.Roots) *http.Client {
	dialer := &net.Dialer{Timeout: requestTimeout}
	if !private {
		dialer.Control = func(_, address string, _ syscall.RawConn) error { return checkPublic(address) }
	}
	return &http.Client{
		Transport: trust.Transport(&http.Transport{
			DialContext: dialer.DialContext, ForceAttemptHTTP2: true, MaxIdleConnsPerHost: idle,
			IdleConnTimeout: time.Minute, MaxResponseHeaderBytes: 64 << 10,
		}, roots),
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Timeout:       requestTimeout,
	}
}

// checkPublic returns an error unless an address (IP:port) is on the public Internet.
func checkPublic(address string) error {
	to, err := netip.ParseAddrPort(address)
	if err != nil {
		return fmt.Errorf("parse address %q: %w", address, err)
	}
	if ip := to.Addr().Unmap(); !isPublic(ip) {
		return fmt.Errorf("%s is %w: allow it with allowPrivateNetworks", ip, ErrNotPublic)
	}
	return nil
}

func isPublic(ip netip.Addr) bool {
	return ip.IsGlobalUnicast() && !ip.IsPrivate() &&
		!slices.ContainsFunc(specialNetworks, func(special netip.Prefix) bool { return special.Contains(ip) })
}

// specialNetworks are not public, although Go treats them as global unicast. Most of the IPv6
// networks can embed a private IPv4 address.
var specialNetworks = []netip.Prefix{
	netip.MustParsePrefix("0.0.0.0/8"),
	netip.MustParsePrefix("100.64.0.0/10"),    // shared by carriers and clouds
	netip.MustParsePrefix("168.63.129.16/32"), // Azure's metadata
	netip.MustParsePrefix("192.0.0.0/24"),
	netip.MustParsePrefix("198.18.0.0/15"),
	netip.MustParsePrefix("240.0.0.0/4"),
	netip.MustParsePrefix("::/96"),
	netip.MustParsePrefix("64:ff9b::/96"),
	netip.MustParsePrefix("64:ff9b:1::/48"),
	netip.MustParsePrefix("2001::/32"),
	netip.MustParsePrefix("2002::/16"),
	netip.MustParsePrefix("fec0::/10"),
}
