package main

import (
	"bytes"
	"encoding/json"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/cmd/internal/localcluster"
	"github.com/starling-realtime/starling/gateway"
)

// asStarling is set for the processes that tests start, which makes this program starling.
const asStarling = "TEST_AS_STARLING"

func TestMain(m *testing.M) {
	if os.Getenv(asStarling) != "" {
		main()
	}
	if err := os.Setenv(asStarling, "1"); err != nil {
		panic(err)
	}
	m.Run()
}

// program returns the path of starling.
func program(t *testing.T) string {
	t.Helper()
	path, err := os.Executable()
	require.NoError(t, err)
	return path
}

// call runs one command line with an empty stdin.
func call(t *testing.T, args ...string) (code int, out, errs string) {
	t.Helper()
	stdin, err := os.Open(os.DevNull)
	require.NoError(t, err)
	defer stdin.Close()
	var stdout, stderr bytes.Buffer
	args = append([]string{}, args...) // without arguments, Cobra must not use those of the test
	code = run(args, streams{in: stdin, out: &stdout, err: &stderr})
	return code, stdout.String(), stderr.String()
}

func TestVersion(t *testing.T) {
	code, out, errs := call(t, "version")
	require.Equal(t, exitOK, code, errs)
	require.Regexp(t, `^starling \S+ \(go\S+, \w+/\w+\)\n$`, out)

	code, out, errs = call(t, "version", "-o", "json")
	require.Equal(t, exitOK, code, errs)
	var info versionInfo
	require.NoError(t, json.Unmarshal([]byte(out), &info))
	require.NotEmpty(t, info.Version)
	require.Contains(t, out, "{\n  \"version\": ")
}

func TestHelp(t *testing.T) {
	code, out, _ := call(t)
	require.Equal(t, exitOK, code)
	for _, command := range []string{"bench", "gateway", "status", "up", "version"} {
		require.Regexp(t, `\n  `+command+` +[A-Z]`, out)
	}
	require.NotContains(t, out, "completion")
	code, out, _ = call(t, "gateway", "--help")
	require.Equal(t, exitOK, code)
	require.Contains(t, out, "--node-name string")
	require.NotContains(t, out, supervisorDirFlag)
	for command, order := range map[string]string{
		"gateway": "--file.*--anonymous", "up": "--secrets.*--listen", "status": "--watch.*--every",
		"bench fanout": "--subscribers.*--payload",
	} {
		_, out, _ = call(t, strings.Fields(command+" --help")...)
		require.Regexp(t, `(?s)\nFlags:.*`+order, out, "the most important flags come first")
	}
}

func TestHelpShowsTheDefaults(t *testing.T) {
	for command, defaults := range map[string]map[string]string{
		"bench":       {"warm-up": "2s", "duration": "10s", "auth": `"anonymous"`, "output": `"text"`},
		"status":      {"address": `"http://127.0.0.1:9090"`, "every": "2s", "output": `"table"`},
		"up":          {"listen": `"127.0.0.1:8080"`, "shutdown-timeout": "3s"},
		"admin-token": {"mesh-key-file": `"/etc/starling/mesh/keys"`},
	} {
		_, out, _ := call(t, command, "--help")
		for flag, want := range defaults {
			require.Regexp(t, "--"+flag+` .*\(default `+want+`\)\n`, out)
		}
	}
}

func TestCommandLineErrors(t *testing.T) {
	dir := t.TempDir()
	write := func(name, spec string) string {
		path := filepath.Join(dir, name)
		text := "apiVersion: realtime.starling.dev/v1alpha1\nkind: RealtimeCluster\n" +
			"metadata: {name: chat}\nspec: " + spec
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		return path
	}
	anonymous := write("anonymous.yaml", "{auth: {type: Anonymous}}")
	jwt := write("jwt.yaml", "{auth: {type: JWT, jwt: {keys: [{name: a, secretRef: {name: s, key: k}}]}}}")
	keeping := write("keeping.yaml", `{auth: {type: Anonymous}, storage: {postgres: {urlSecretRef: {name: db, key: uri}}},
		history: {rules: [{channels: ["*"], keep: 720h}]}}`)
	require.NoError(t, os.MkdirAll(filepath.Join(dir, "mistyped", "db"), 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "mistyped", "db", "uri"), []byte("localhost:5432\n"), 0o600))
	misspelled := write("misspelled.yaml", "{presense: {}, auth: {type: Anonymous}}")

	for name, test := range map[string]struct {
		args string
		code int
		want string
	}{
		"unknown command": {
			"gatway", exitUsage,
			`starling: unknown command "gatway", did you mean "gateway"? (try: starling --help)` + "\n",
		},
		"unknown command without suggestion": {
			"xyzzy", exitUsage, `starling: unknown command "xyzzy" (try: starling --help)` + "\n",
		},
		"unknown flag": {
			"gateway --node-nam=1", exitUsage,
			"starling: unknown flag: --node-nam, did you mean --node-name? (try: starling gateway --help)\n",
		},
		"invalid value": {
			"gateway --demo=often", exitUsage, `starling: invalid argument "often" for "--demo"`,
		},
		"unexpected argument": {
			"version now", exitUsage,
			`starling: unexpected argument "now": this command only takes flags (try: starling version --help)` + "\n",
		},
		"missing argument": {
			"push test", exitUsage,
			"starling: missing argument: use starling push test MEMBER (try: starling push test --help)\n",
		},
		"second argument": {
			"import a b", exitUsage,
			`starling: unexpected argument "b": use starling import FILE (try: starling import --help)` + "\n",
		},
		"unknown output format": {
			"version -o yaml", exitUsage, `starling: --output is "yaml", must be text or json` + "\n",
		},
		"no authentication": {
			"gateway --mesh-listen=127.0.0.1:0", exitError, "starling: auth.type must be set: use -f FILE, or --anonymous",
		},
		"unknown scenario": {
			"bench fanuot", exitUsage,
			`starling: unknown command "fanuot", did you mean "fanout"? (try: starling bench --help)` + "\n",
		},
		"gateway flag before --": {
			"bench idle --heartbeat=1s", exitUsage, "starling: unknown flag: --heartbeat",
		},
		"argument before --": {
			"bench idle heartbeat", exitUsage,
			`starling: unexpected argument "heartbeat": flags for the gateways must follow --`,
		},
		"payload too small": {
			"bench fanout --payload=1", exitUsage, "starling: --payload is 1, must be 56 to 1048576\n",
		},
		"spread too long": {
			"bench reconnect-storm --spread=2m", exitUsage,
			"starling: --spread is 2m0s, must be more than 0s and at most 1m0s\n",
		},
		"uneven rooms": {
			"bench rooms --connections=7777", exitUsage,
			"starling: --channels x --members is 100000, must be a multiple of --connections (7777)\n",
		},
		"unknown authentication": {
			"bench idle --auth=none", exitUsage, `starling: --auth is "none", must be anonymous, hs256 or es256` + "\n",
		},
		"two manifests": {"up a.yaml -f b.yaml", exitUsage, "starling: there must be one manifest: got a.yaml and -f b.yaml\n"},
		"manifest without -f": {
			"up " + dir + "/none.yaml --listen 8080", exitError, "starling: reading the manifest: open " + dir + "/none.yaml",
		},
		"missing manifest": {
			"up -f " + dir + "/none.yaml", exitError,
			"starling: reading the manifest: open " + dir + "/none.yaml: no such file",
		},
		"empty stdin": {
			"up -f -", exitError, "starling: -: must contain a RealtimeCluster",
		},
		"misspelled field": {
			"up -f " + misspelled, exitError,
			"starling: " + misspelled + `: spec.presense: unknown field, did you mean "presence"?` + "\n",
		},
		"too many replicas": {
			"up --replicas=99 -f " + anonymous, exitError,
			"spec.replicas: must be 1 to 20 on a single machine, not 99",
		},
		"JWT without secrets": {
			"up -f " + jwt, exitError, "spec.auth.jwt: keys[0]: --secrets is required: the folder with the file s/k",
		},
		"JWT with a missing key": {
			"up -f " + jwt + " --secrets " + dir, exitError,
			"spec.auth.jwt.keys[0].secretRef: stat " + dir + "/s/k: no such file or directory: create it with\n" +
				"  mkdir -p " + dir + "/s && openssl rand -hex 32 > " + dir + "/s/k\n",
		},
		"database without a URL": {
			"up -f " + keeping + " --secrets " + dir, exitError,
			"spec.storage.postgres.urlSecretRef: stat " + dir + "/db/uri: no such file or directory: create it with\n" +
				"  mkdir -p " + dir + "/db && echo postgres://USER:PASSWORD@localhost:5432/DATABASE > " + dir + "/db/uri\n",
		},
		"database with an invalid URL": {
			"up -f " + keeping + " --secrets " + dir + "/mistyped", exitError,
			"spec.storage.postgres.urlSecretRef: invalid database URL: must be like postgres://",
		},
		"gateway with an invalid URL": {
			"gateway --listen=127.0.0.1:0 --admin-listen=127.0.0.1:0 -f " + keeping + " --secrets " + dir + "/mistyped",
			exitError, "storage.postgres.urlSecretRef: invalid database URL: must be like postgres://",
		},
		"timeout too long":     {"up --replicas=0 --shutdown-timeout=61m " + anonymous, exitUsage, "timeout is 1h1m0s"},
		"hidden command":       {"bench laod", exitUsage, `unknown command "laod" (try`},
		"hidden flag":          {"gateway --heartbeet=1s", exitUsage, "unknown flag: --heartbeet (try"},
		"no manifest to blame": {"gateway --set=demo=true", exitError, "starling: spec.auth: is required"},
		"negative timeout": {
			"up --shutdown-timeout=-1s -f " + anonymous, exitUsage, "--shutdown-timeout is -1s, must be 0s to 1h0m0s",
		},
	} {
		t.Run(name, func(t *testing.T) {
			code, out, errs := call(t, strings.Fields(test.args)...)
			require.Equal(t, test.code, code, errs)
			require.Contains(t, errs, test.want)
			require.Empty(t, out)
		})
	}
}

func TestVersionFlag(t *testing.T) {
	code, out, errs := call(t, "--version")
	require.Equal(t, exitOK, code, errs)
	_, want, _ := call(t, "version")
	require.Equal(t, want, out)
	require.Regexp(t, `^starling \S+ \(go\S+, \S+\)\n$`, out)
}

func TestListenOnPort(t *testing.T) {
	up, gateways := newUp(streams{}).Flags(), newGateway(streams{}).Flags()
	for text, want := range map[string][2]string{
		"8080": {"127.0.0.1:8080", ":8080"}, "0": {"127.0.0.1:0", ":0"}, ":80": {":80", ":80"}, "host:80": {"host:80", "host:80"},
	} {
		for i, flags := range []*pflag.FlagSet{up, gateways} {
			require.NoError(t, flags.Set("listen", text))
			require.Equal(t, want[i], flags.Lookup("listen").Value.String())
		}
	}
}

func TestGatewayReadsTheEnvironment(t *testing.T) {
	t.Setenv("STARLING_DEMO", "often")
	code, _, errs := call(t, "gateway", "--anonymous")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "STARLING_DEMO")

	t.Setenv("STARLING_SUPERVISOR_DIR", "/")
	t.Setenv("STARLING_HELP", "me")
	t.Setenv("STARLING_LOG_FORMAT", "xml")
	code, _, errs = call(t, "gateway", "--demo", "--log-format=yaml", "--anonymous", "--mesh-listen=127.0.0.1:0")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, `--log-format is "yaml"`,
		"flags override the environment, and hidden flags cannot be set there")

	t.Setenv(specVariable, `{"capacity": {"conections": 5}, "auth": {"type": "Anonymous"}}`)
	code, _, errs = call(t, "gateway", "--demo")
	require.Equal(t, exitError, code)
	require.Contains(t, errs, `STARLING_SPEC: spec.capacity.conections: unknown field, did you mean "connections"?`)
}

func TestGatewayFlagsOverrideTheManifest(t *testing.T) {
	path := filepath.Join(t.TempDir(), "cluster.yaml")
	text := head + "spec: {demo: true, auth: {type: JWT, jwt: {jwksURL: 'https://id'}, allowedOrigins: ['http://a']}}"
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	cfg, errs, err := configure(t, map[string]string{"STARLING_SET": "demo=false"}, "-f", path)
	require.NoError(t, err)
	require.Empty(t, errs)
	require.Equal(t, "chat", cfg.Cluster)
	require.True(t, cfg.Demo, "--set has no variable")

	cfg, _, err = configure(t, nil, "-f", path, "--cluster=shop", "--demo=false", "--anonymous",
		"--allowed-origins=http://b,http://a")
	require.NoError(t, err)
	require.Equal(t, "shop", cfg.Cluster)
	require.Equal(t, settings.Settings{
		Auth: settings.Auth{Type: settings.Anonymous, AllowedOrigins: []string{"http://a", "http://b"}},
	}, cfg.Settings)
}

// configure returns the configuration of `starling gateway`, and what it prints.
func configure(t *testing.T, env map[string]string, args ...string) (gateway.Config, string, error) {
	t.Helper()
	flags := gatewayFlags{cfg: gateway.DefaultConfig()}
	fs := pflag.NewFlagSet("gateway", pflag.ContinueOnError)
	flags.bind(fs)
	require.NoError(t, fs.Parse(append([]string{"--mesh-listen=127.0.0.1:0"}, args...)))
	getenv := func(name string) (string, bool) { value, ok := env[name]; return value, ok }
	var errs bytes.Buffer
	cfg, err := flags.config(fs, getenv, streams{err: &errs})
	return cfg, errs.String(), err
}

// Apps and Kubernetes' Services also have variables that begin with STARLING_.
func TestOtherVariablesAreNotRefused(t *testing.T) {
	_, _, err := configure(t, map[string]string{
		"STARLING_URL": "http://a", "STARLING_KEY": "a", "STARLING_API_KEY": "a",
		"STARLING_PORT": "tcp://10.0.0.1:80", "STARLING_SERVICE_HOST": "10.0.0.1", "STARLING_HEARTBEAT_PORT": "80",
	}, "--anonymous")
	require.NoError(t, err)
}

func TestGatewayRespectsGOGC(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(100))
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer taken.Close()
	t.Setenv(specVariable, `{"auth":{"type":"Anonymous"}}`)
	large := make([]byte, 100<<20) // a small heap gets a higher value
	defer runtime.KeepAlive(large)
	runtime.GC()
	for variable, want := range map[string]int{"": 50, "100": 100} {
		t.Setenv("GOGC", variable)
		_, _, errs := call(t, "gateway", "--listen", taken.Addr().String(),
			"--admin-listen=127.0.0.1:0", "--mesh-listen=127.0.0.1:0")
		require.Contains(t, errs, "in use")
		require.Equal(t, want, debug.SetGCPercent(100))
	}
}

func TestHangupStopsCommands(t *testing.T) {
	if signal.Ignored(syscall.SIGHUP) {
		t.Skip("running under nohup")
	}
	ctx, stop := untilSignal(t.Context())
	defer stop()
	require.NoError(t, syscall.Kill(os.Getpid(), syscall.SIGHUP))
	<-ctx.Done()
}

func TestGatewayLogFormatAndLevel(t *testing.T) {
	for args, want := range map[string]string{
		"--log-format=json":                  `^\{"time":\S+"level":"INFO"`,
		"--set=observability.logLevel=Debug": `^time=\S+ level=DEBUG`,
	} {
		cfg, _, err := configure(t, nil, "--anonymous", args)
		require.NoError(t, err)
		var errs bytes.Buffer
		logger := newLogger(streams{err: &errs}, cfg)
		logger.Debug("a")
		logger.Info("b")
		require.Regexp(t, want, errs.String())
	}
}

func TestUpPassesItsFlagsOn(t *testing.T) {
	secrets, err := filepath.Abs("secrets")
	require.NoError(t, err)
	for _, timeout := range []time.Duration{0, time.Hour} {
		flags, fs := defaultUpFlags(), pflag.NewFlagSet("", pflag.ContinueOnError)
		flags.bind(fs)
		require.NoError(t, fs.Parse(strings.Fields("-f ../../config/samples/realtimecluster.yaml --replicas=5 --plain "+
			"--secrets=secrets --listen=81 --log-dir=logs --shutdown-timeout="+timeout.String())))
		opts, err := flags.options(fs, streams{})
		require.NoError(t, err)
		require.Equal(t, 5, opts.Cluster.Replicas)
		opts.Cluster, opts.View = nil, nil
		require.Equal(t, localcluster.Options{
			Secrets: secrets, Command: []string{program(t), "gateway"}, Listen: "127.0.0.1:81", LogDir: "logs",
			ShutdownTimeout: timeout,
		}, opts)
	}
}

func TestSamples(t *testing.T) {
	secrets := t.TempDir()
	for path, text := range map[string]string{"chat-jwt/key": "", "chat-api/keys": "shop "} {
		path = filepath.Join(secrets, path)
		require.NoError(t, os.Mkdir(filepath.Dir(path), 0o700))
		require.NoError(t, os.WriteFile(path, []byte(text+strings.Repeat("k", 32)), 0o600))
	}
	for _, file := range []string{"realtimecluster.yaml", "realtimecluster-jwt.yaml"} {
		flags := defaultUpFlags()
		flags.file, flags.cfg.Secrets = filepath.Join("..", "..", "config", "samples", file), secrets
		opts, err := flags.options(newUp(streams{}).Flags(), streams{out: &bytes.Buffer{}})
		require.NoError(t, err, file)
		require.Equal(t, 3, opts.Cluster.Replicas)
	}
}

// An installed program has no clone with samples.
func TestUpWithoutAManifest(t *testing.T) {
	t.Chdir(t.TempDir())
	flags := defaultUpFlags()
	flags.set = []string{"replicas=2"}
	var errs bytes.Buffer
	opts, err := flags.options(newUp(streams{}).Flags(), streams{out: &bytes.Buffer{}, err: &errs})
	require.NoError(t, err)
	require.Equal(t, 2, opts.Cluster.Replicas)
	require.True(t, opts.Cluster.Settings.Demo)
	require.Equal(t, "127.0.0.1:8080", opts.Listen)
	require.Contains(t, errs.String(), "everybody may do everything")
}

func TestUpAllowsMoreOrigins(t *testing.T) {
	flags := defaultUpFlags()
	flags.file = filepath.Join("..", "..", "config", "samples", "realtimecluster.yaml")
	flags.allowedOrigins = []string{"http://127.0.0.1:8000"}
	opts, err := flags.options(newUp(streams{}).Flags(), streams{out: &bytes.Buffer{}})
	require.NoError(t, err)
	require.Equal(t, []string{"loopback://*", "http://127.0.0.1:8000"}, opts.Cluster.Settings.Auth.AllowedOrigins)

	code, _, errs := call(t, "up", "-f", flags.file, "--allowed-origins", "127.0.0.1:8000")
	require.Equal(t, exitError, code)
	require.Contains(t, errs, `spec.auth.allowedOrigins[1]: invalid value "127.0.0.1:8000"`)
}

func TestUpNamesIgnoredFields(t *testing.T) {
	var errs bytes.Buffer
	file := filepath.Join(t.TempDir(), "cluster.yaml")
	text := "apiVersion: realtime.starling.dev/v1alpha1\nkind: RealtimeCluster\nmetadata: {name: chat}\n" +
		"spec: {auth: {type: Anonymous}, autoscaling: {maxReplicas: 3, targetConnections: 9}, service: {}}"
	require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
	_, err := (&manifestFlags{file: file}).read(streams{err: &errs})
	require.NoError(t, err)
	require.Equal(t, "note: only the operator uses these fields: spec.autoscaling, spec.service\n", errs.String())
}
