package gateway_test

import (
	"bufio"
	"context"
	"fmt"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
)

// The Python client gets every message exactly once and in order, although its gateway stops.
func TestPythonClientRecovers(t *testing.T) {
	t.Parallel()
	python, err := exec.LookPath("python3")
	require.NoError(t, err, "this test runs python3: install it")
	const script = "../../examples/python/follow.py"
	require.FileExists(t, script) // so that the test is repeated when the script changes

	a, b := meshed(t, `history.rules=[{channels: ["r"]}]`)
	var target atomic.Pointer[url.URL]
	proxyTo := func(s *server) {
		u, err := url.Parse(s.client.URL)
		require.NoError(t, err)
		target.Store(u)
	}
	proxyTo(a)
	proxy := httptest.NewServer(&httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(target.Load()) },
	})
	defer proxy.Close()

	ctx, cancel := context.WithTimeout(t.Context(), 2*patience)
	defer cancel()
	client := exec.CommandContext(ctx, python, script, proxy.URL, "r")
	client.Stderr = os.Stderr
	output, err := client.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, client.Start())
	defer func() { cancel(); _ = client.Wait() }()
	eventually(t, func() bool { return a.Hub().IsPresent("r", "python") }, "the client has joined")
	ann := b.member("ann")
	ann.say(`{"type":"join","id":1,"payload":{"channel":"r","presence":"none"}}`)
	ann.expect("reply")
	lines, published, printed := bufio.NewScanner(output), 0, 0
	publish := func() {
		for range 3 {
			ann.send("r", published)
			published++
		}
	}
	expectAll := func() {
		t.Helper()
		for ; printed < published; printed++ {
			require.True(t, lines.Scan(), "message %d is missing: %v", printed, lines.Err())
			require.Equal(t, fmt.Sprintf("ann %d", printed), lines.Text())
		}
	}

	publish()
	expectAll()
	require.NoError(t, a.Close(ctx))
	a.client.Close()
	publish()
	proxyTo(b)
	expectAll()
	publish()
	expectAll()
}
