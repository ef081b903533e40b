package compat

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

const (
	// patience is the timeout of every wait. Only failing tests reach it.
	patience = gatewaytest.Patience
	pause    = 20 * time.Millisecond
	// secret is the API key, and signs the tokens.
	secret = "0123456789abcdef0123456789abcdef"
)

// A cluster consists of gateways of any release, which it only knows by their public interfaces.
type cluster struct {
	folder   string
	flags    []string
	db       *postgrestest.Server // nil without storage
	gateways []*gateway           // those that run
}

type gateway struct{ *gatewaytest.Node }

// newCluster returns a cluster without gateways. All channels have history. With a database, those
// that start with "kept:" are kept.
func newCluster(t *testing.T, db *postgrestest.Server, flags ...string) *cluster {
	t.Helper()
	c := &cluster{folder: t.TempDir(), db: db}
	write(t, c.folder+"/mesh", keyring.NewKey().Encode()+"\n")
	write(t, c.folder+"/test/jwt", secret)
	write(t, c.folder+"/test/api", "test "+secret+"\n")
	rules := `{channels: ["*"], seconds: 3600}`
	if db != nil {
		write(t, c.folder+"/test/db", db.URL())
		flags = append(flags, "--set=storage.postgres.urlSecretRef={name: test, key: db}")
		rules = `{channels: ["kept:*"], seconds: 3600, keep: 876000h}, ` + rules
	}
	c.flags = slices.Concat([]string{
		"--cluster=chat", "--secrets=" + c.folder, "--mesh-key-file=" + c.folder + "/mesh",
		"--set=auth={type: JWT, jwt: {keys: [{name: a, secretRef: {name: test, key: jwt}}]}}",
		`--set=auth.rules=[{channels: ["*"], allow: [join, publish, presence, typing, history], to: {type: Everyone}}]`,
		"--set=auth.apiKeysSecretRef={name: test, key: api}",
		"--set=history.rules=[" + rules + "]",
		"--set=drain={deregister: 0s, window: 1s}", "--set=rebalance.policy=\"Off\"",
	}, flags)
	return c
}

// start adds a gateway, and waits until all are connected. If the test fails, it shows the log.
func (c *cluster) start(t *testing.T, name, program string) {
	t.Helper()
	g := &gateway{gatewaytest.NewNode(t, name, program, slices.Clone(c.flags)...)}
	for _, other := range c.gateways {
		g.Flags = append(g.Flags, "--join="+other.Mesh())
	}
	gatewaytest.Launch(g.Node)
	c.gateways = append(c.gateways, g)
	c.awaitConnected(t)
}

// stop stops gateways at the same time, as Kubernetes does, and waits until the others notice.
func (c *cluster) stop(t *testing.T, names ...string) {
	t.Helper()
	named := func(g *gateway) bool { return slices.Contains(names, g.Name) }
	for _, g := range c.gateways {
		if named(g) {
			require.NoError(t, g.Process().Signal(syscall.SIGTERM))
		}
	}
	for _, g := range c.gateways {
		if named(g) {
			require.NoError(t, g.Process().Wait(), g.Name)
		}
	}
	c.gateways = slices.DeleteFunc(c.gateways, named)
	c.awaitConnected(t)
}

func (c *cluster) awaitConnected(t *testing.T) {
	t.Helper()
	var nodes []*gatewaytest.Node
	for _, g := range c.gateways {
		nodes = append(nodes, g.Node)
	}
	gatewaytest.AwaitConnected(t, nodes...)
}

// api sends a request to the HTTP API, and repeats it while the gateway is unavailable.
func (g *gateway) api(t *testing.T, method, path string, body, answer any) {
	t.Helper()
	err := call(t, method, "http://"+g.Address()+"/v1"+path, body, answer)
	for end := time.Now().Add(patience); err != nil && strings.HasPrefix(err.Error(), "503") && time.Now().Before(end); {
		time.Sleep(pause)
		err = call(t, method, "http://"+g.Address()+"/v1"+path, body, answer)
	}
	require.NoError(t, err, "%s %s at %s", method, path, g.Name)
}

// call sends an HTTP request. body and answer can be nil.
func call(t *testing.T, method, url string, body, answer any, headers ...string) error {
	var text []byte
	if body != nil {
		text = encode(body)
	}
	request, err := http.NewRequestWithContext(t.Context(), method, url, bytes.NewReader(text))
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+secret)
	request.Header.Set("Content-Type", "application/json")
	for i := 0; i < len(headers); i += 2 {
		request.Header.Set(headers[i], headers[i+1])
	}
	response, err := (&http.Client{Timeout: patience}).Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if text, err = io.ReadAll(response.Body); err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", response.Status, text)
	}
	if answer == nil {
		return nil
	}
	return json.Unmarshal(text, answer)
}

type object = map[string]any

func encode(value any) []byte {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return text
}

// token returns a member's token.
func token(member, name string) string {
	if name == "" {
		return raw.Token(secret, member, nil)
	}
	return raw.Token(secret, member, object{"info": object{"name": name}})
}

// eventually repeats a check until it returns nil.
func eventually(t *testing.T, check func() error) {
	t.Helper()
	err := check()
	for end := time.Now().Add(patience); err != nil && time.Now().Before(end); err = check() {
		time.Sleep(pause)
	}
	require.NoError(t, err)
}

// differ returns an error that shows the difference between two values, or nil.
func differ(what string, want, got any) error {
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
		return fmt.Errorf("%s (-want +got):\n%s", what, diff)
	}
	return nil
}
