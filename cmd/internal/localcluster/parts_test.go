package localcluster

import (
	"encoding/base64"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestOptionsValidate(t *testing.T) {
	for name, test := range map[string]struct {
		opts Options
		want string
	}{
		"good":     {Options{Cluster: testCluster(1)}, ""},
		"most":     {Options{Cluster: testCluster(20)}, ""},
		"none":     {Options{Cluster: testCluster(0)}, "spec.replicas: must be 1 to 20 on a single machine, not 0"},
		"too many": {Options{Cluster: testCluster(21)}, "spec.replicas: must be 1 to 20 on a single machine, not 21"},
	} {
		t.Run(name, func(t *testing.T) {
			if err := test.opts.Validate(); test.want == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, test.want)
			}
		})
	}
}

func TestWorkDirIsPrivate(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	dir, err := newWorkDir()
	require.NoError(t, err)
	info, err := os.Stat(dir.path)
	require.NoError(t, err)
	require.EqualValues(t, 0o700, info.Mode().Perm())
	info, err = os.Stat(dir.keyFile())
	require.NoError(t, err)
	require.EqualValues(t, 0o600, info.Mode().Perm())
	text, err := os.ReadFile(dir.keyFile())
	require.NoError(t, err)
	key, err := base64.StdEncoding.DecodeString(strings.TrimSpace(string(text)))
	require.NoError(t, err)
	require.Len(t, key, 32)

	other, err := newWorkDir()
	require.NoError(t, err)
	otherText, err := os.ReadFile(other.keyFile())
	require.NoError(t, err)
	require.NotEqual(t, text, otherText)
	require.NoError(t, other.remove())
	require.NoError(t, dir.remove())
	require.NoDirExists(t, dir.path)
}

func TestPortPickerNeverRepeats(t *testing.T) {
	ports := newPortPicker()
	seen := map[string]bool{}
	for range 200 {
		at, err := ports.pick()
		require.NoError(t, err)
		for _, address := range []string{at.client, at.admin, at.mesh} {
			require.False(t, seen[address], address)
			seen[address] = true
			require.True(t, strings.HasPrefix(address, "127.0.0.1:2"), address)
		}
	}
}

func TestStreak(t *testing.T) {
	var exits streak
	for _, test := range []struct {
		last outcome
		want streak
	}{
		{outcome{}, streak{restarts: 1, failures: 1}},
		{outcome{uptime: stableUptime - 1}, streak{restarts: 2, failures: 2}},
		{outcome{wasReady: true}, streak{restarts: 3}},
		{outcome{wasReady: true, uptime: stableUptime}, streak{restarts: 1}},
		{outcome{}, streak{restarts: 2, failures: 1}},
	} {
		exits.add(test.last)
		require.Equal(t, test.want, exits)
	}
}

func TestGatewayFlags(t *testing.T) {
	one, two := &slot{at: addresses{"a:3", "a:2", "a:1"}}, &slot{at: addresses{mesh: "b:2"}}
	c := &cluster{opts: Options{Cluster: testCluster(1)}, slots: []*slot{one}, dir: workDir{"/w"}}
	args := strings.Join(c.args("gateway-1", one.at), " ")
	require.NotContains(t, args, "--join", "a single gateway must not wait for peers")
	require.NotContains(t, args, "--secrets")
	c.slots, c.opts.Secrets = append(c.slots, two), "dir"
	args = strings.Join(c.args("gateway-1", one.at), " ")
	require.Equal(t, "--cluster=chat --node-name=gateway-1 --listen=a:3 --admin-listen=a:2 --mesh-listen=a:1 "+
		"--mesh-key-file=/w/mesh-key --supervisor-dir=/w --join=a:1,b:2 --secrets=dir", args)
}

func TestGatewayEnvironment(t *testing.T) {
	t.Setenv("STARLING_LISTEN", ":1")
	t.Setenv("STARLINGS", "1")
	c := &cluster{opts: Options{Cluster: testCluster(1), ShutdownTimeout: 3 * time.Second}}
	env, err := c.environment()
	require.NoError(t, err)
	require.Contains(t, env, "STARLINGS=1")
	require.NotContains(t, env, "STARLING_LISTEN=:1")
	require.Contains(t, env, `STARLING_SPEC={"auth":{"type":"Anonymous"},`+
		`"drain":{"deregister":"0s","window":"2000ms","close":"1000ms"},"demo":true}`)
}

func TestReachable(t *testing.T) {
	for address, want := range map[string]string{
		"127.0.0.1:80":   "127.0.0.1:80",
		"0.0.0.0:80":     "127.0.0.1:80",
		"[::]:80":        "127.0.0.1:80",
		":80":            "127.0.0.1:80",
		"[::1]:80":       "[::1]:80",
		"example.com:80": "example.com:80",
		"invalid":        "invalid",
	} {
		require.Equal(t, want, Reachable(address))
	}
}

func TestEventLogger(t *testing.T) {
	view := &recorder{}
	eventLogger(view).Warn("gateway unreachable", "address", "a:1")
	require.Equal(t, []string{`level=WARN msg="gateway unreachable" address=a:1`}, view.events)
}

func TestLogSink(t *testing.T) {
	path := filepath.Join(t.TempDir(), "gateway-1.log")
	view := &recorder{}
	sink, err := newLogSink("gateway-1", path, view)
	require.NoError(t, err)
	long := strings.Repeat("x", maxLogLine+10)
	for _, piece := range []string{"one\n\ntw", "o\r\n", "", "three\n\xff\n" + long + "\nlast"} {
		n, err := sink.Write([]byte(piece))
		require.NoError(t, err)
		require.Equal(t, len(piece), n)
	}
	require.NoError(t, sink.close())
	want := []string{"one", "", "two", "three", "\uFFFD", strings.Repeat("x", maxLogLine), strings.Repeat("x", 10), "last"}
	require.Equal(t, want, sink.lastLines())
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, strings.Join(want, "\n")+"\n", string(text))
	require.Len(t, view.logs, len(want))
	require.Equal(t, "gateway-1: one", view.logs[0])

	for range 2 {
		_, err = sink.Write([]byte("the file is closed\n"))
		require.NoError(t, err, "it must not stop the gateway")
	}
	require.Len(t, view.events, 1)
	require.Contains(t, view.events[0], "cannot write the log file of gateway-1")
}

func TestLogSinkRotates(t *testing.T) {
	path, view := filepath.Join(t.TempDir(), "gateway-1.log"), &recorder{}
	require.NoError(t, os.WriteFile(path, nil, 0o600))
	require.NoError(t, os.Truncate(path, maxLogFile-maxLogLine-1))
	sink, err := newLogSink("gateway-1", path, view)
	require.NoError(t, err)
	rest := strings.Repeat("x\n", tailLines)
	for _, piece := range []string{strings.Repeat("x", maxLogLine), "\n", rest} {
		_, err := sink.Write([]byte(piece))
		require.NoError(t, err)
	}
	require.NoError(t, sink.close())
	old, err := os.Stat(path + ".1")
	require.NoError(t, err)
	require.EqualValues(t, maxLogFile, old.Size())
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, rest, string(text))
	require.Equal(t, strings.Fields(rest), sink.lastLines())
	require.Empty(t, view.events)
}

func TestLogSinkReportsAFailedRotation(t *testing.T) {
	path, view := filepath.Join(t.TempDir(), "gateway-1.log"), &recorder{}
	require.NoError(t, os.Mkdir(path+".1", 0o700))
	sink, err := newLogSink("gateway-1", path, view)
	require.NoError(t, err)
	sink.size = maxLogFile
	_, err = sink.Write([]byte("x\n"))
	require.NoError(t, err)
	_, events := view.look()
	require.Contains(t, events, "further lines may be missing: rename ")
}

func TestCrashLoopWithoutOutput(t *testing.T) {
	require.EqualError(t, (&slot{name: "a", logs: &logSink{}}).crashLoopError(outcome{exit: "signal: killed"}),
		"a failed to start 5 times in a row (signal: killed) without any log output")
}
