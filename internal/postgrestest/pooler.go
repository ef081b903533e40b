package postgrestest

import (
	"fmt"
	"net"
	"regexp"
	"syscall"

	"github.com/stretchr/testify/require"
)

// A Pooler is a PgBouncer in transaction mode that a test can restart.
type Pooler struct {
	// URL is that of the database postgres.
	URL string

	server  *Server
	config  string
	process *process
}

// StartPooler starts a pooler with at most size connections to the server, and kills it after the
// test.
func (s *Server) StartPooler(size int) *Pooler {
	s.t.Helper()
	dir, address := folder(s.t), address(s.t)
	host, port, err := net.SplitHostPort(address)
	require.NoError(s.t, err)
	serverHost, serverPort, err := net.SplitHostPort(s.Address)
	require.NoError(s.t, err)
	users := write(s.t, dir, "users", fmt.Sprintf("%q %q\n", "postgres", Password))
	p := &Pooler{URL: url(address), server: s, config: write(s.t, dir, "config", fmt.Sprintf(`[databases]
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
	s.t.Cleanup(p.Kill)
	p.Start()
	return p
}

// Start starts a pooler that was killed. The server must be running.
func (p *Pooler) Start() {
	t := p.server.t
	t.Helper()
	p.process = start(t, program(t, "pgbouncer"), p.config)
	p.process.await(t, func() error { return ping(p.URL) })
}

// Kill kills the pooler, and with it all connections.
func (p *Pooler) Kill() {
	t := p.server.t
	t.Helper()
	if p.process != nil {
		p.process.signal(t, syscall.SIGKILL)
		p.process.wait(t)
	}
}

// Crash returns the fatal error with which the pooler has exited, or nothing.
func (p *Pooler) Crash() string {
	if !p.process.ended() {
		return ""
	}
	return regexp.MustCompile(`FATAL @.*`).FindString(p.process.output.String())
}
