package postgrestest

import (
	"os"
	"path/filepath"
	"regexp"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

// A Database is a database that belongs to one test.
type Database struct {
	// Address is the host and port of its server.
	Address string

	name string
	t    testing.TB

	mu   sync.Mutex // parallel subtests can share a database
	conn *Conn      // for SQL; nil before the first call
}

// URL returns the database's URL, for the superuser postgres.
func (d *Database) URL() string { return d.urlAt(d.Address) }

func (d *Database) urlAt(address string) string {
	return "postgres://postgres:pa$$w0rd%2F'%40@" + address + "/" + d.name + "?sslmode=disable"
}

// SQL runs statements and returns the first column of the last result. All calls use the same
// connection, because new ones are expensive. In a synctest, use [Connect] instead.
func (d *Database) SQL(sql string) []string {
	d.t.Helper()
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.conn == nil {
		d.conn = Connect(d.t, d.URL())
	}
	return d.conn.SQL(sql)
}

func (d *Database) disconnect() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.conn != nil {
		d.conn.close()
		d.conn = nil
	}
}

// Dump returns a schema and its data as statements for SQL.
func (d *Database) Dump(schema string) []byte {
	d.t.Helper()
	cmd := command(d.t, program(d.t, "pg_dump"), "-d", d.URL(), "-n", schema, "--inserts", "--no-owner")
	out, err := cmd.CombinedOutput()
	require.NoError(d.t, err, "%s", out)
	// Without comments, commands for psql, and settings that older servers may not know.
	return regexp.MustCompile(`(?m)^(--.*|\\.*|SET .*|)\n`).ReplaceAll(out, nil)
}

// Shell runs a script that finds PostgreSQL's programs, with the variable URL.
func (d *Database) Shell(url, script string) {
	d.t.Helper()
	cmd := command(d.t, "sh", "-ec", script)
	cmd.Dir = folder(d.t)
	cmd.Env = []string{"URL=" + url, "PATH=" + filepath.Dir(program(d.t, "pg_dump")) + ":" + os.Getenv("PATH")}
	out, err := cmd.CombinedOutput()
	require.NoError(d.t, err, "%s", out)
}
