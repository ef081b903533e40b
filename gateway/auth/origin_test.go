package auth

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func from(host string, origins ...string) *http.Request {
	r := httptest.NewRequest(http.MethodGet, "/ws", http.NoBody)
	r.Host = host
	if len(origins) > 0 {
		r.Header["Origin"] = origins
	}
	return r
}

func TestOrigins(t *testing.T) {
	list := []string{
		"https://app.example.com", "https://*.wild.example", "http://dev.example:3000", "https://*.deep.example:8443",
		"https://[2001:db8::1]", "capacitor://localhost", "chrome-extension://abcdefghijklmnop", "moz-extension://*",
		"safari-web-extension://E2A4-F1", "file://", "app://-",
	}
	for _, tt := range []struct {
		name    string
		allowed []string
		host    string
		origins []string
		valid   bool
	}{
		{"no browser", nil, "h", nil, true},
		{"own host", nil, "chat.example.com", []string{"https://chat.example.com"}, true},
		{"own host with another scheme", nil, "chat.example.com", []string{"http://chat.example.com"}, true},
		{"own host in another case", nil, "Chat.Example.com", []string{"HTTPS://chat.example.COM"}, true},
		{"own host and port", nil, "localhost:8080", []string{"http://localhost:8080"}, true},
		{"own host, default port in the origin", nil, "chat.example.com", []string{"https://chat.example.com:443"}, true},
		{
			"own host, default port in the Host header", nil, "chat.example.com:443", []string{"https://chat.example.com"}, true,
		},
		{"own address", nil, "[::1]:8080", []string{"http://[::1]:8080"}, true},
		{"own address without a port", nil, "[::1]", []string{"http://[::1]"}, true},
		{"another port", nil, "localhost:8080", []string{"http://localhost:8081"}, false},
		{"the other scheme's port", nil, "chat.example.com:80", []string{"https://chat.example.com"}, false},
		{"origin without a port", nil, "localhost:8080", []string{"http://localhost"}, false},
		{"another host", nil, "chat.example.com", []string{"https://evil.example"}, false},
		{"own host as a prefix", nil, "chat.example.com", []string{"https://chat.example.com.evil.example"}, false},
		{"own host as a suffix", nil, "example.com", []string{"https://evilexample.com"}, false},
		{"a subdomain of the own host", nil, "example.com", []string{"https://evil.example.com"}, false},
		{"own host as a user", nil, "chat.example.com", []string{"https://chat.example.com@evil.example"}, false},
		{"no Host header", nil, "", []string{"https://evil.example"}, false},

		{"listed", list, "h", []string{"https://app.example.com"}, true},
		{"listed, in another case", list, "h", []string{"HTTPS://APP.example.com:443"}, true},
		{"listed with a port", list, "h", []string{"http://dev.example:3000"}, true},
		{"listed address", list, "h", []string{"https://[2001:db8::1]"}, true},
		{"listed with another scheme", list, "h", []string{"http://app.example.com"}, false},
		{"listed with another port", list, "h", []string{"https://app.example.com:8443"}, false},
		{"subdomain of a listed host", list, "h", []string{"https://evil.app.example.com"}, false},
		{"wildcard", list, "h", []string{"https://a.wild.example"}, true},
		{"wildcard, deeper", list, "h", []string{"https://a.b.wild.example"}, true},
		{"wildcard with a port", list, "h", []string{"https://a.deep.example:8443"}, true},
		{"the wildcard's parent", list, "h", []string{"https://wild.example"}, false},
		{"an empty subdomain", list, "h", []string{"https://.wild.example.evil.example"}, false},
		{"wildcard without the dot", list, "h", []string{"https://evilwild.example"}, false},
		{"wildcard with another scheme", list, "h", []string{"http://a.wild.example:443"}, false},
		{"wildcard with another port", list, "h", []string{"https://a.wild.example:8443"}, false},
		{"a star in the Origin header", list, "h", []string{"https://*.wild.example"}, false},

		{"loopback", []string{"loopback://*"}, "h", []string{"http://localhost:5174"}, true},
		{"loopback address", []string{"loopback://*"}, "h", []string{"https://[::1]:3000"}, true},
		{"loopback subdomain", []string{"loopback://*"}, "h", []string{"http://shop.localhost"}, true},
		{"loopback as a prefix", []string{"loopback://*"}, "h", []string{"http://localhost.evil.example"}, false},
		{"loopback and opaque", []string{"loopback://*"}, "h", []string{"null"}, false},
		{"loopback is not listed", list, "h", []string{"http://localhost:5174"}, false},

		{"opaque", list, "h", []string{"null"}, false},
		{"opaque, own host called null", nil, "null", []string{"null"}, false},
		{"empty", list, "h", []string{""}, false},
		{"two", list, "h", []string{"https://app.example.com", "https://app.example.com"}, false},
		{"two in one", list, "h", []string{"https://app.example.com https://dev.example"}, false},
		{"with a path", list, "h", []string{"https://app.example.com/"}, false},
		{"with a query", list, "h", []string{"https://app.example.com?"}, false},
		{"with a fragment", list, "h", []string{"https://app.example.com#"}, false},
		{"with a backslash", list, "h", []string{`https://app.example.com\@evil.example`}, false},
		{"without a scheme", list, "h", []string{"app.example.com"}, false},
		{"without a scheme but slashes", nil, "h", []string{"//h"}, false},
		{"another scheme", nil, "h", []string{"file://h"}, false},
		{"an app whose host is empty, like a missing Host header", nil, "", []string{"app://"}, false},
		{"an extension's scheme", nil, "h", []string{"chrome-extension://h"}, false},
		{"opaque URL", nil, "h", []string{"https:h"}, false},
		{"without a host", nil, "", []string{"https://"}, false},
		{"an empty port", nil, "h:", []string{"http://h:"}, false},
		{"an invalid port", nil, "h:x", []string{"http://h:x"}, false},
		{"a trailing dot is another name", nil, "h.example", []string{"https://h.example."}, false},
		{"a newline", list, "h", []string{"https://app.example.com\n"}, false},
		{"other scripts", nil, "пример", []string{"https://пример"}, false},

		{"listed app", list, "h", []string{"capacitor://localhost"}, true},
		{"listed app's host with another scheme", list, "h", []string{"ionic://localhost"}, false},
		{"listed app's scheme with another host", list, "h", []string{"capacitor://evil"}, false},
		{"listed extension", list, "h", []string{"chrome-extension://abcdefghijklmnop"}, true},
		{"another extension", list, "h", []string{"chrome-extension://ponmlkjihgfedcba"}, false},
		{"listed extension in upper case", list, "h", []string{"safari-web-extension://E2A4-F1"}, true},
		{"listed extension in another case", list, "h", []string{"safari-web-extension://e2a4-f1"}, true},
		{"extension with a random ID", list, "h", []string{"moz-extension://0b8c-11"}, true},
		{"local files on Android", list, "h", []string{"file://"}, true},
		{"Electron app", list, "h", []string{"app://-"}, true},
		{"a star as a host", list, "h", []string{"capacitor://*"}, false},
		{"listed opaque", []string{"null"}, "h", []string{"null"}, true},
		{"app that is not listed", []string{"null"}, "h", []string{"tauri://localhost"}, false},

		{"any, even an app", []string{"*"}, "h", []string{"tauri://localhost"}, true},
		{"any, but an app with a path", []string{"*"}, "h", []string{"tauri://localhost/"}, false},
		{"any, but a WebSocket address", []string{"*"}, "h", []string{"wss://localhost"}, false},
		{"any", []string{"*"}, "h", []string{"https://evil.example"}, true},
		{"any, even opaque", []string{"*"}, "h", []string{"null"}, true},
		{"any, but malformed", []string{"*"}, "h", []string{"https://evil.example/path"}, false},
		{"any, but empty", []string{"*"}, "h", []string{""}, false},
		{"any, but two", []string{"*"}, "h", []string{"https://a.example", "https://b.example"}, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			p, err := NewOriginPolicy(tt.allowed)
			require.NoError(t, err)
			err = p.Check(from(tt.host, tt.origins...))
			if tt.valid {
				require.NoError(t, err)
				return
			}
			refusal := refused(t, err)
			require.Equal(t, http.StatusForbidden, refusal.Status)
			require.Equal(t, "forbidden", refusal.Code)
			require.NotEmpty(t, refusal.Message)
		})
	}
}

func TestInvalidAllowedOrigins(t *testing.T) {
	for _, entry := range []string{
		"", "app.example.com", "https://", "https://app.example.com/", "https://app.example.com/path",
		"wss://app.example.com", "ws://localhost", "https://*", "http://*", "capacitor:", "capacitor://localhost/", "https://*.", "*.example.com", "https://a.*.example.com",
		"https://*.*.example.com", "https://app.*",
		"https://user@app.example.com", "https://app.example.com:", "https://app.example.com:x", "https://app.example.com?",
		"https://app.example.com#", "NULL", "**", "https://пример", "https://a b", "https://a,b",
		"https:app.example.com", "https://app.example.com?a=b",
	} {
		t.Run(entry, func(t *testing.T) {
			_, err := NewOriginPolicy([]string{"https://good.example", entry})
			require.ErrorContains(t, err, `allowed origin "`+entry+`"`)
			require.ErrorContains(t, err, "https://app.example.com", "the error must show a valid origin")
		})
	}
	_, err := NewOriginPolicy(make([]string, 1001))
	require.ErrorContains(t, err, "1001 allowed origins are over the limit of 1000")
}

// Parsed origins have a canonical form, and only policies that list them allow them.
func FuzzOrigin(f *testing.F) {
	for _, s := range []string{
		"https://app.example.com", "http://localhost:8080", "https://[::1]:443", "null", "", "https://a@b",
		"https://*.example.com",
		"capacitor://localhost", "file://", "HTTPS://A.B", "https://a.b/", `https://a\b`, "https://a:", "https://%41", "https://[fe80::1%25eth0]",
	} {
		f.Add(s)
	}
	strict, err := NewOriginPolicy([]string{"https://only.example"})
	require.NoError(f, err)
	f.Fuzz(func(t *testing.T, s string) {
		o, err := parseOrigin(s)
		if err != nil {
			require.Error(t, strict.Check(from("h", s)))
			return
		}
		require.False(t, strings.ContainsAny(o.host, "*/\\@?# "), "%q", s)
		if o.port == "" { // an app
			require.Error(t, strict.Check(from(o.host, s)))
			return
		}
		host := o.host
		if strings.Contains(host, ":") {
			host = "[" + host + "]"
		}
		again, err := parseOrigin(o.scheme + "://" + host + ":" + o.port)
		require.NoError(t, err)
		require.Equal(t, o, again)
		if o != (origin{"https", "only.example", "443"}) {
			require.Error(t, strict.Check(from("h.example", s)))
		}
		require.NoError(t, strict.Check(from(host+":"+o.port, s)), "its own host")
	})
}
