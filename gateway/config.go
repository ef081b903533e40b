package gateway

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/base/manifest"
	"github.com/starling-realtime/starling/gateway/base/reload"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/hub"
)

// Config is the configuration of a gateway: the settings that a RealtimeCluster has too, and those
// of this process.
type Config struct {
	settings.Settings

	// Secrets is the folder of the Secrets that the settings refer to, with the file NAME/KEY for
	// each key, or a file with a line KEY=VALUE for each. Keys of tokens and of the HTTP API are
	// reloaded when their files change.
	Secrets string
	// SecretsFromEnv takes each secret from the environment variable that its key names. Secrets is
	// then only used for variables that are not set.
	SecretsFromEnv bool
	// Listen is the address for clients, as host:port.
	Listen string
	// PathPrefix is a path, such as /realtime, below which clients and backends also reach the
	// gateway. Use it behind a proxy that shares a host name with other programs.
	PathPrefix string
	// AdminListen is the address for metrics, health, status, drains and the dashboard, as
	// host:port. On a loopback address, requests need no key.
	AdminListen string
	// MeshListen is the address for other gateways, as host:port. It uses UDP and TCP. If it is empty,
	// the gateway is alone: it listens on a free loopback port, with a key that nobody else has.
	MeshListen string
	// MeshAdvertise is the address that other gateways connect to, as host or host:port. If empty,
	// it is detected.
	MeshAdvertise string
	// Join lists mesh addresses of other gateways, as host:port. Names are resolved periodically.
	Join []string
	// NodeName is the gateway's display name. It defaults to the host name.
	NodeName string
	// Cluster is the cluster's name. Gateways connect only to others with the same name.
	Cluster string
	// Namespace tells clusters of the same name apart in a database. If it is empty, it is that of a
	// Kubernetes Service in Join, or "default".
	Namespace string
	// MeshKeyFile has the cluster's keys. Without it, only loopback mesh addresses are allowed.
	MeshKeyFile string
	// MeshOldKeyFiles have keys that other gateways may still use after MeshKeyFile was replaced. They
	// are accepted until no gateway needs them. Missing files are ignored.
	MeshOldKeyFiles []string
	// LogFormat is "text" or "json".
	LogFormat string
}

// DefaultConfig returns the default configuration. It is not valid until you choose Auth.Type, or
// pass an Authenticator to [New]. Other settings that are left out have the values of
// [settings.Default].
func DefaultConfig() Config {
	return Config{Listen: ":8080", AdminListen: ":9090", MeshListen: ":7946", Cluster: "default", LogFormat: "text"}
}

// complete returns the config with defaults for all settings that are left out.
func (c Config) complete() (Config, error) {
	if err := manifest.Check(c.Settings); err != nil {
		return c, err
	}
	var err error
	c.Settings, err = c.Settings.Complete()
	return c, err
}

// BindFlags adds a flag for each field of the process. The current values are the flags' defaults,
// so start with [DefaultConfig].
func (c *Config) BindFlags(fs *pflag.FlagSet) {
	c.BindSecretFlags(fs)
	fs.Var(ListenAddress{&c.Listen, ""}, "listen", "address for clients: host:port, a port, or env:PORT for a variable")
	fs.StringVar(&c.PathPrefix, "path-prefix", c.PathPrefix,
		"path below which clients and backends also reach the gateway, such as /realtime")
	fs.Var(ListenAddress{&c.AdminListen, ""}, "admin-listen",
		"address for metrics, health, status, drains and the dashboard, host:port or port")
	fs.Var(ListenAddress{&c.MeshListen, ""}, "mesh-listen",
		"address for other gateways, UDP and TCP, host:port or port (without --join or mesh flags: a free loopback port)")
	fs.StringVar(&c.MeshAdvertise, "mesh-advertise", c.MeshAdvertise,
		"mesh address that other gateways connect to, host or host:port (default: detected)")
	fs.StringSliceVar(&c.Join, "join", c.Join,
		"mesh addresses of other gateways, host:port, comma-separated; names are resolved every 10 s")
	fs.StringVar(&c.NodeName, "node-name", c.NodeName, "display name of this gateway (default: host name)")
	fs.StringVar(&c.Cluster, "cluster", c.Cluster, "cluster name; gateways connect only to others with the same name")
	fs.StringVar(&c.Namespace, "namespace", c.Namespace,
		"tells clusters of the same name apart in a database (default: from the manifest or --join, or default)")
	fs.StringVar(&c.MeshKeyFile, "mesh-key-file", c.MeshKeyFile,
		"file with the cluster's keys, or env:VARIABLE: 32 bytes in base64 per line, primary key first; "+
			"required for gateways on several machines")
	fs.StringSliceVar(&c.MeshOldKeyFiles, "mesh-old-key-files", c.MeshOldKeyFiles,
		"files with keys that other gateways may still use, comma-separated; accepted until no gateway needs them")
	fs.StringVar(&c.LogFormat, "log-format", c.LogFormat, "log format: text or json")
}

// BindSecretFlags adds only the flags that say where secrets are.
func (c *Config) BindSecretFlags(fs *pflag.FlagSet) {
	fs.StringVar(&c.Secrets, "secrets", c.Secrets,
		"file with a line KEY=VALUE for each secret, such as .env, or folder with a file NAME/KEY for each")
	fs.BoolVar(&c.SecretsFromEnv, "secrets-from-env", c.SecretsFromEnv,
		"take each secret from the environment variable that its key names, or else from --secrets")
}

// ListenAddress is the value of a flag with an address to listen on. A port alone is one of Host,
// or of all interfaces if that is empty. env:NAME stands for the value of an environment variable.
type ListenAddress struct {
	Address *string
	Host    string
}

// Set implements [pflag.Value]. [Config.Validate] checks the address.
func (a ListenAddress) Set(text string) error {
	if strings.HasPrefix(text, "$") {
		return fmt.Errorf("no shell has replaced the variable: use %s%s", reload.FromEnv, strings.Trim(text, "${}"))
	}
	value := []byte(text)
	if strings.HasPrefix(text, reload.FromEnv) {
		var err error
		if value, err = reload.Read(text); err != nil {
			return err
		}
	}
	text = strings.TrimSpace(string(reload.Text(value)))
	if _, err := strconv.ParseUint(text, 10, 64); err == nil {
		text = net.JoinHostPort(a.Host, text)
	}
	*a.Address = text
	return nil
}

// String implements [pflag.Value].
func (a ListenAddress) String() string { return *a.Address }

// Type implements [pflag.Value].
func (a ListenAddress) Type() string { return "string" }

// ReadEnvironment sets all flags that were not set on the command line from their variables:
// STARLING_ and the flag's name in upper case with underscores. getenv is [os.LookupEnv]. Empty
// variables are ignored. Errors name the variable.
func ReadEnvironment(fs *pflag.FlagSet, getenv func(string) (string, bool)) error {
	var errs []error
	fs.VisitAll(func(f *pflag.Flag) {
		name := "STARLING_" + strings.ToUpper(strings.ReplaceAll(f.Name, "-", "_"))
		value, _ := getenv(name)
		value = strings.TrimSpace(string(reload.Text([]byte(value))))
		if f.Changed || value == "" {
			return
		}
		err := reload.CheckText([]byte(value))
		if err == nil {
			err = fs.Set(f.Name, value)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("environment variable %s: %w", name, err))
		}
	})
	return errors.Join(errs...)
}

// Validate returns all problems with the configuration, one per line. Each names the field or flag
// and what is allowed. Validate opens no files and resolves no names.
func (c *Config) Validate() error {
	_, err := c.complete()
	errs := []error{
		err,
		checkAddress("listen", c.Listen),
		checkAddress("admin-listen", c.AdminListen),
		checkPathPrefix(c.PathPrefix),
		c.validateMesh(),
	}
	if c.LogFormat != "text" && c.LogFormat != "json" {
		errs = append(errs, fmt.Errorf("--log-format is %q: must be text or json", c.LogFormat))
	}
	return errors.Join(errs...)
}

func (c *Config) validateMesh() error {
	listen := c.meshListen()
	errs := []error{checkAddress("mesh-listen", listen)}
	if c.MeshListen == "" && (len(c.Join) > 0 || c.MeshAdvertise != "") {
		errs = append(errs, errors.New("--mesh-listen must not be empty with --join or --mesh-advertise"))
	}
	if err := keyring.CheckCluster(c.Cluster); err != nil {
		errs = append(errs, fmt.Errorf("--cluster: %w", err))
	}
	if c.NodeName != "" && (len(c.NodeName) > maxNodeName || hub.CheckName("node name", c.NodeName) != nil) {
		errs = append(errs, fmt.Errorf("--node-name is %.120q: must be at most %d bytes of UTF-8 "+
			"without control characters", c.NodeName, maxNodeName))
	}
	if _, _, err := net.SplitHostPort(c.MeshAdvertise); err == nil {
		errs = append(errs, checkAddress("mesh-advertise", c.MeshAdvertise))
	}
	for _, peer := range c.Join {
		errs = append(errs, checkPeer(peer))
	}
	if c.MeshKeyFile == "" && !limits.IsLoopback(listen) {
		errs = append(errs, fmt.Errorf("--mesh-key-file is required unless --mesh-listen is a loopback address "+
			"such as 127.0.0.1:7946: got %q", c.MeshListen))
	}
	if c.MeshKeyFile == "" && c.MeshAdvertise != "" && !limits.IsLoopback(c.MeshAdvertise) {
		errs = append(errs, fmt.Errorf("--mesh-key-file is required unless --mesh-advertise is a loopback address: "+
			"got %q", c.MeshAdvertise))
	}
	return errors.Join(errs...)
}

// meshListen returns the address that the mesh listens on.
func (c *Config) meshListen() string { return cmp.Or(c.MeshListen, "127.0.0.1:0") }

func checkAddress(flag, address string) error {
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		return fmt.Errorf("--%s is %q: must be host:port or :port: %w", flag, address, err)
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return fmt.Errorf("--%s is %q: port must be 0 to 65535", flag, address)
	}
	return nil
}

func checkPeer(address string) error {
	if host, _, _ := net.SplitHostPort(address); host == "" {
		return fmt.Errorf("--join has %q: must be host:port, such as gateways.example.com:7946", address)
	}
	return checkAddress("join", address)
}

// maxNodeName keeps the name within what memberlist can transmit.
const maxNodeName = 100
