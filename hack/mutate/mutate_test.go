package main

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestReportsWhatTestsMiss(t *testing.T) {
	if err := confined(t.Context(), time.Second, "true").Run(); err != nil {
		t.Skip("needs root on Linux:", err)
	}
	const uncounted = "testdata/queue/queue.go:11:3: left out: q.dropped++ (reached by 1)\n"
	o := options{count: 100, parallel: 2, tests: "."}
	var out strings.Builder
	require.NoError(t, measure(t.Context(), &out, o, "testdata/queue"))
	assert.Equal(t, "testdata/queue/queue.go:10:5: always false: q.closed (reached by 0)\n"+
		"testdata/queue/queue.go:10:17: off by one: q.length+n > 10 (reached by 0)\n"+
		uncounted+"testdata/queue: caught 5 of 8 bugs (62 %), out of 8 possible\n", out.String())

	out.Reset()
	o.only = []byte(uncounted)
	require.NoError(t, measure(t.Context(), &out, o, "testdata/queue"))
	assert.Equal(t, uncounted+"testdata/queue: caught 0 of 1 bugs (0 %), out of 8 possible\n", out.String())

	out.Reset()
	o.only, o.values = nil, true
	require.NoError(t, measure(t.Context(), &out, o, "testdata/area"))
	assert.Equal(t, "testdata/area/area.go:12:63: zero instead of: Meters (reached by 1)\n"+
		"testdata/area/area.go:12:44: r.Depth instead of: r.Width (reached by 0)\n"+
		"testdata/area/area.go:12:54: r.Width instead of: r.Depth (reached by 0)\n"+
		"testdata/area/area.go:21:46: zero instead of: u (reached by 0)\n"+
		"testdata/area: caught 2 of 6 bugs (33 %), out of 6 possible\n", out.String())
}
