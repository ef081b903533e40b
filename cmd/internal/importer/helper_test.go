package importer

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/cmd/internal/apiclient"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/base/manifest"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

const apiKey = "0123456789abcdef0123456789abcdef"

// databases gives each test a database that already has the tables.
var databases = &postgrestest.Shared{Setup: gatewaytest.CreateTables}

func TestMain(m *testing.M) { gatewaytest.Main(m, databases.Close) }

// A world is a gateway with its database, and a folder for the input.
type world struct {
	t      *testing.T
	db     *postgrestest.Database
	server *gatewaytest.Server
	client *apiclient.Client
	folder string
}

func newWorld(t *testing.T) *world {
	t.Helper()
	t.Parallel()
	w := &world{t: t, db: databases.Database(t), folder: t.TempDir()}
	w.server = gatewaytest.Start(t, func(cfg *gateway.Config, _ *gateway.Options) {
		cfg.Secrets = t.TempDir()
		for name, value := range map[string]string{"KEY": apiKey, "TOKEN": "t" + apiKey, "URL": w.db.URL()} {
			writeFile(t, cfg.Secrets, "chat/"+name, value)
		}
		before, err := json.Marshal(cfg.Settings)
		require.NoError(t, err)
		cfg.Settings, err = manifest.Settings(before, "auth.apiKeysSecretRef={name: chat, key: KEY}",
			"storage.postgres.urlSecretRef={name: chat, key: URL}", "storage.files.maxBytes=1000",
			"auth.type=JWT", "auth.jwt.keys=[{name: primary, secretRef: {name: chat, key: TOKEN}}]",
			`auth.rules=[{channels: ["chat:*"], allow: [join, history], to: {type: Membership}}]`,
			`history.rules=[{channels: ["chat:*"], keep: forever, shareReads: true, files: true, quotes: true},
				{channels: ["month:*"], keep: 720h}]`)
		require.NoError(t, err)
	})
	w.client = newClient(t, w.server.Client.URL)
	return w
}

func newClient(t *testing.T, address string) *apiclient.Client {
	t.Helper()
	client, err := apiclient.New(address, apiKey)
	require.NoError(t, err)
	t.Cleanup(client.Close)
	return client
}

func writeFile(t *testing.T, folder, name, content string) string {
	t.Helper()
	path := filepath.Join(folder, name)
	require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
	require.NoError(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

// run imports lines from a file in the folder.
func (w *world) run(opts Options, lines ...string) (string, error) {
	w.t.Helper()
	return w.runOn(w.t.Context(), writeFile(w.t, w.folder, "old.jsonl", strings.Join(lines, "\n")), opts)
}

func (w *world) runOn(ctx context.Context, path string, opts Options) (string, error) {
	w.t.Helper()
	input, err := Open(path, nil, Format{})
	require.NoError(w.t, err)
	defer input.Close()
	var out bytes.Buffer
	opts.Out, opts.Progress, opts.Now = &out, io.Discard, time.Now
	if opts.Gateway == nil {
		opts.Gateway = newClient(w.t, w.server.Client.URL)
	}
	err = Run(ctx, input, opts)
	return out.String(), err
}

func (w *world) must(opts Options, lines ...string) string {
	w.t.Helper()
	out, err := w.run(opts, lines...)
	require.NoError(w.t, err, out)
	return out
}

// said returns a message of chat:1 whose text is its id. Fields such as `"about":"1"` are added, or
// replace those that it has.
func said(id string, fields ...string) string {
	line := objectOf(fmt.Appendf(nil, `{"kind":"message","channel":"chat:1","id":%q,"at":"2024-03-04T09:30:00Z",`+
		`"from":"ann","payload":{"text":%[1]q}}`, id))
	for _, f := range objectOf([]byte("{" + strings.Join(fields, ",") + "}")) {
		line = line.with(f.name, f.value)
	}
	return string(line.encode())
}

type shown struct {
	MID     string
	Payload struct {
		Text  string
		Files []struct {
			stored
			Preview string
			Width   int
		}
	}
}

// history returns up to 1,000 messages, and takes a query such as "about=MID".
func (w *world) history(channel, query string) []shown {
	w.t.Helper()
	var page struct{ Messages []shown }
	path := "v1/channels/" + channel + "/history?limit=1000&" + query
	require.NoError(w.t, w.client.Do(w.t.Context(), http.MethodGet, path, nil, &page))
	return page.Messages
}

func (w *world) texts(channel, query string) (texts []string) {
	w.t.Helper()
	for _, m := range w.history(channel, query) {
		texts = append(texts, m.Payload.Text)
	}
	return texts
}

func (w *world) rows(table string) string {
	return w.db.SQL("SELECT count(*) FROM starling." + table)[0]
}

// content returns the bytes of a file that a message of chat:1 lists.
func (w *world) content(m shown, id string) string {
	w.t.Helper()
	file, err := os.Create(filepath.Join(w.t.TempDir(), "file"))
	require.NoError(w.t, err)
	defer file.Close()
	_, err = w.client.Download(w.t.Context(), "chat:1", id, m.MID, file)
	require.NoError(w.t, err)
	content, err := os.ReadFile(file.Name())
	require.NoError(w.t, err)
	return string(content)
}
