package postgrestest

import (
	"fmt"
	"net"
	"regexp"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// A Pooler is a PgBouncer in transaction mode that a test can restart.
type Pooler struct {
	// URL leads to the database through the pooler.
	URL string

	t       testing.TB
	config  string
	process *process
}

// Pool starts PgBouncer in transaction mode for the database, and returns its URL.
func (d *Database) Pool() string {
	d.t.Helper()
	return d.StartPooler(5).URL
}

// StartPooler starts a pooler with at most size connections to the server, and kills it after the
// test.
func (d *Database) StartPooler(size int) *Pooler {
	d.t.Helper()
	dir, address := folder(d.t), address(d.t)
	host, port, err := net.SplitHostPort(address)
	require.NoError(d.t, err)
	serverHost, serverPort, err := net.SplitHostPort(d.Address)
	require.NoError(d.t, err)
	users := write(d.t, dir, "users", fmt.Sprintf("%q %q\n", "postgres", Password))
	p := &Pooler{URL: d.urlAt(address), t: d.t, config: write(d.t, dir, "config", fmt.Sprintf(`[databases]
* = host=%s port=%s
[pgbouncer]
listen_addr = %s
listen_port = %s
unix_socket_dir =
auth_type = scram-sha-256
auth_file = %s
pool_mode = transaction
default_pool_size = %d
server_login_retry = 0.1
`, serverHost, serverPort, host, port, users, size))}
	d.t.Cleanup(p.Kill)
	p.Start()
	return p
}

// Start starts a pooler that was killed. The server must be running.
func (p *Pooler) Start() {
	p.t.Helper()
	p.process = start(p.t, program(p.t, "pgbouncer"), p.config)
	p.process.await(p.t, func() error { return ping(p.URL) })
}

// Kill kills the pooler, and with it all connections.
func (p *Pooler) Kill() {
	p.t.Helper()
	if p.process != nil {
		p.process.signal(p.t, syscall.SIGKILL)
		p.process.wait(p.t)
	}
}

// Crash returns the fatal error with which the pooler has exited, or nothing.
func (p *Pooler) Crash() string {
	if !p.process.ended() {
		return ""
	}
	return regexp.MustCompile(`FATAL @.*`).FindString(p.process.output.String())
}
