package main

import (
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/client"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// Each program pays the order. Its subscribers get one message from the program, and those of the
// table one from the trigger. `make test-examples` installs all languages.
func TestPay(t *testing.T) {
	db := postgrestest.Start(t)
	g := gatewaytest.Start(t, func(cfg *gateway.Config, _ *gateway.Options) {
		cfg.Storage.Postgres = &settings.Postgres{URLSecretRef: *gatewaytest.Secret(t, cfg, db.URL())}
	})
	gatewaytest.Eventually(t, func() bool {
		return db.SQL("SELECT to_regclass('starling.outbox') IS NOT NULL")[0] == "t"
	}, "tables")
	ann, err := client.Connect(t.Context(), "ws://"+g.Address()+"/ws", client.Options{Member: "ann"})
	require.NoError(t, err)
	defer ann.Close()
	events := make(chan client.Event, 10)
	for _, channel := range []string{"orders", "order:42"} {
		_, err = ann.Join(t.Context(), channel, client.JoinOptions{Events: events, Presence: client.PresenceNone})
		require.NoError(t, err)
	}
	tables, err := os.ReadFile("orders.sql")
	require.NoError(t, err)
	db.SQL(string(tables))
	require.Equal(t, "insert", (<-events).(client.Message).Type)

	// Each language has its own way to write URLs.
	address, err := url.Parse(db.URL())
	require.NoError(t, err)
	password, _ := address.User.Password()
	t.Setenv("DATABASE_URL", db.URL())
	t.Setenv("DATABASE_DSN", fmt.Sprintf("pgsql:host=%s;port=%s;dbname=postgres", address.Hostname(), address.Port()))
	t.Setenv("DATABASE_PASSWORD", password)

	for name, pay := range map[string]func(t *testing.T){
		"Go":      func(*testing.T) { main() },
		"Node":    program("node", "-e", "import('pg')", "pay.mjs"),
		"Python":  program("python3", "-c", "import psycopg", "pay.py"),
		"Laravel": program("php", "-r", "new PDO(getenv('DATABASE_DSN'), 'postgres', getenv('DATABASE_PASSWORD'));", "testdata/laravel.php"),
	} {
		t.Run(name, func(t *testing.T) {
			pay(t)
			got := map[string]string{}
			for range 2 {
				m := (<-events).(client.Message)
				got[m.Channel+" "+m.Type] = strings.ReplaceAll(string(m.Payload), " ", "")
			}
			require.Equal(t, map[string]string{
				"orders update":  `{"id":42,"state":"paid"}`,
				"order:42 state": `{"state":"paid"}`,
			}, got)
		})
	}
}

// program returns a function that runs a script, if its language and packages are installed.
func program(command, flag, check, script string) func(t *testing.T) {
	return func(t *testing.T) {
		t.Helper()
		if out, err := exec.CommandContext(t.Context(), command, flag, check).CombinedOutput(); err != nil {
			if os.Getenv("ALL_LANGUAGES") != "" {
				require.NoError(t, err, "%s", out)
			}
			t.Skipf("%s or its package for PostgreSQL is missing", command)
		}
		out, err := exec.CommandContext(t.Context(), command, script).CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
}
