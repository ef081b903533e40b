package auth

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strings"
)

const maxOrigins = 1000

// An OriginPolicy decides which web pages and apps may open connections. It is safe for concurrent
// use.
type OriginPolicy struct {
	any        bool
	loopback   bool
	exact      map[origin]struct{}
	subdomains []origin // allows all subdomains of these, at any depth
}

// An origin is in lower case. It always has a port, unless it belongs to an app or is "null".
type origin struct{ scheme, host, port string }

// NewOriginPolicy returns a policy that allows the gateway's own origin and those listed: exact
// origins such as "https://app.example.com" or "capacitor://localhost", all subdomains with
// "https://*.example.com", all apps with a scheme with "moz-extension://*", all pages on the
// client's own machine with "loopback://*", and any origin with "*".
func NewOriginPolicy(allowed []string) (*OriginPolicy, error) {
	if len(allowed) > maxOrigins {
		return nil, fmt.Errorf("%d allowed origins are over the limit of %d", len(allowed), maxOrigins)
	}
	p := &OriginPolicy{exact: make(map[origin]struct{})}
	for _, entry := range allowed {
		if entry == "*" {
			p.any = true
			continue
		}
		if entry == "loopback://*" {
			p.loopback = true
			continue
		}
		o, err := parseOrigin(strings.Replace(entry, "://*.", "://", 1))
		if scheme, found := strings.CutSuffix(entry, "://*"); found && defaultPort(scheme) == "" {
			o, err = parseOrigin(scheme + "://")
			o.host = "*"
		}
		if err != nil {
			return nil, fmt.Errorf(`allowed origin %q must be like "https://app.example.com", "https://*.example.com", `+
				`"capacitor://localhost" or "moz-extension://*", or be "null" or "*"`, entry)
		}
		if strings.Contains(entry, "://*.") {
			p.subdomains = append(p.subdomains, o)
		} else {
			p.exact[o] = struct{}{}
		}
	}
	return p, nil
}

var errOrigin = errors.New("invalid origin")

// appOrigin matches the origins of apps, such as capacitor://localhost, chrome-extension://ID and
// file://. It excludes http and ws.
var appOrigin = regexp.MustCompile(`^([a-gi-vx-z]|h[a-su-z]|w[a-rt-z])[a-z0-9+.-]*://[a-z0-9._-]*(:[0-9]{1,5})?$`)

// parseOrigin parses an Origin header: null, or a scheme, a host and an optional port.
func parseOrigin(s string) (origin, error) {
	if s == "null" { // sent by sandboxed frames and local files
		return origin{scheme: s}, nil
	}
	if lower := strings.ToLower(s); appOrigin.MatchString(lower) {
		scheme, host, _ := strings.Cut(lower, "://")
		return origin{scheme: scheme, host: host}, nil
	}
	u, err := url.Parse(s)
	if err != nil || u.Opaque != "" || u.User != nil || u.Path != "" || u.RawQuery != "" || u.ForceQuery ||
		u.Fragment != "" || strings.ContainsAny(s, "#\\") {
		return origin{}, errOrigin
	}
	scheme := strings.ToLower(u.Scheme)
	port := cmp.Or(u.Port(), defaultPort(scheme))
	// Browsers send hosts in other scripts as "xn--…".
	invalid := func(c rune) bool {
		letter := 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9'
		return !letter && !strings.ContainsRune("-._:", c)
	}
	if defaultPort(scheme) == "" || u.Hostname() == "" || strings.ContainsFunc(u.Hostname(), invalid) ||
		strings.HasSuffix(u.Host, ":") {
		return origin{}, errOrigin
	}
	return origin{scheme, strings.ToLower(u.Hostname()), port}, nil
}

func defaultPort(scheme string) string {
	switch scheme {
	case "http":
		return "80"
	case "https":
		return "443"
	}
	return ""
}

// Check returns nil if the request has no Origin header, or if the page's origin is allowed or has
// the same host and port as the request. Otherwise it returns an *[Error] with status 403.
func (p *OriginPolicy) Check(r *http.Request) error {
	values := r.Header.Values("Origin")
	if len(values) == 0 {
		return nil
	}
	if len(values) > 1 {
		return forbidden("request must have one Origin header, got %d", len(values))
	}
	o, err := parseOrigin(values[0])
	if err != nil {
		return forbidden("the Origin header must be the page's scheme, host and port")
	}
	if !p.any && !o.matchesHost(r.Host) && !p.allows(o) {
		return forbidden("origin %q is neither this host nor in spec.auth.allowedOrigins", values[0])
	}
	return nil
}

func (p *OriginPolicy) allows(o origin) bool {
	if _, ok := p.exact[o]; ok || p.loopback && o.isLoopback() {
		return true
	}
	if _, ok := p.exact[origin{scheme: o.scheme, host: "*"}]; ok {
		return true
	}
	for _, parent := range p.subdomains {
		if parent.scheme == o.scheme && parent.port == o.port && strings.HasSuffix(o.host, "."+parent.host) {
			return true
		}
	}
	return false
}

// isLoopback includes the subdomains of localhost, which browsers resolve without DNS.
func (o origin) isLoopback() bool {
	return o.host == "localhost" || strings.HasSuffix(o.host, ".localhost") || net.ParseIP(o.host).IsLoopback()
}

// matchesHost compares the origin with a Host header. If that has no port, it means the default
// port of the origin's scheme, because the gateway may be behind a proxy that terminates TLS. Apps
// have no address, so they never match.
func (o origin) matchesHost(hostport string) bool {
	host, port, err := net.SplitHostPort(hostport)
	if err != nil {
		host, port = strings.Trim(hostport, "[]"), defaultPort(o.scheme)
	}
	return o.port != "" && strings.EqualFold(host, o.host) && port == o.port
}
