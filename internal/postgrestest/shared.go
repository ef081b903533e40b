package postgrestest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"
)

// A Shared is one server for the tests of a package. The first test that needs it starts it, and
// TestMain must call Close.
//
// Roles, ALTER SYSTEM, transaction snapshots, and views such as pg_stat_activity and pg_locks span
// all databases of a server. A test that depends on them must [Start] its own.
type Shared struct {
	// Setup, if set, fills the database of which each test gets a copy. It runs once, and must close
	// its connections.
	Setup func(t testing.TB, url string)

	mu      sync.Mutex
	server  *Server
	admin   *pgconn.PgConn // to the database postgres, which is the template
	created int
}

// Database returns a new database, and drops it after the test.
func (s *Shared) Database(t testing.TB) *Database {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.server == nil {
		s.start(t)
	}
	require.NotNil(t, s.admin, "an earlier test has failed to set up the shared server")
	s.created++
	d := &Database{Address: s.server.Address, name: fmt.Sprint("test_", s.created), t: t}
	create := "CREATE DATABASE " + d.name + " TEMPLATE postgres"
	if !strings.HasPrefix(s.admin.ParameterStatus("server_version"), "14.") {
		create += " STRATEGY file_copy" // the only one of PostgreSQL 14, and cheaper than the later default
	}
	s.exec(t, create)
	t.Cleanup(func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.exec(t, "DROP DATABASE "+d.name+" WITH (FORCE)")
	})
	return d
}

func (s *Shared) start(t testing.TB) {
	t.Helper()
	source := template(t)
	dir, err := os.MkdirTemp("", "postgrestest-") //nolint:usetesting // it outlives the test
	require.NoError(t, err)
	own(t, dir)
	data := filepath.Join(dir, "data")
	copyData(t, source, data)
	s.server = open(t, data, []string{
		"fsync=off", "full_page_writes=off", "autovacuum=off", "shared_buffers=32MB", "max_connections=400",
	})
	if s.Setup != nil {
		s.Setup(t, s.server.URL())
	}
	s.admin, err = pgconn.Connect(t.Context(), s.server.URL())
	require.NoError(t, err)
}

func (s *Shared) exec(t testing.TB, sql string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	require.NoError(t, s.admin.Exec(ctx, sql).Close(), sql)
}

// Close stops the server, if a test has started it, and removes its data.
func (s *Shared) Close() {
	if s.server == nil {
		return
	}
	if s.admin != nil {
		_ = s.admin.Close(context.Background())
	}
	_ = s.server.process.cmd.Process.Signal(syscall.SIGQUIT) // an immediate shutdown; it may have crashed
	<-s.server.process.done
	_ = os.RemoveAll(filepath.Dir(s.server.Data))
}
