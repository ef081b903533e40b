// Package postgrestest provides PostgreSQL for tests. Most tests get a [Database] on the [Shared]
// server of their package. Those that crash, configure or inspect a server [Start] their own.
//
// It looks for the programs in the folder $POSTGRES_BIN, in $PATH and where Debian installs them.
// Without them, tests are skipped, but fail if CI=true.
package postgrestest

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/internal/freeport"
	"github.com/starling-realtime/starling/internal/need"
)

const (
	// Password is the password of the user postgres.
	Password = "pa$$w0rd/'@"
	// hashedPassword is Password as PostgreSQL stores it with scram_iterations = 1. With the default,
	// logins would take an eighth of the tests' own CPU time.
	hashedPassword = "SCRAM-SHA-256$1:c2FsdC1vZi10aGUtdGVzdA==$" +
		"H9NKMb8CvvvU0R8XmBk05o2d/XJJQ3jQhXl296cCk90=:X0RR+BEkBUWAyMjs5WGGgbymSAIYdOYeCk+RmJpteLc="
	// patience is the timeout of every wait. Only failing tests reach it, even if the disk stalls.
	patience = 5 * time.Minute
	// pause is the time between two attempts.
	pause = 10 * time.Millisecond
)

// A Server is a PostgreSQL server on a loopback address.
type Server struct {
	// Database is the database postgres.
	*Database
	// Data is the folder with its data.
	Data string

	settings []string
	process  *process
	paused   bool
}

// Start starts a server with settings such as "fsync=on", and stops it after the test. Without any,
// it uses little CPU time, and survives a crash of its processes, but not of the machine.
// Its only database is postgres, so CREATE DATABASE needs TEMPLATE postgres.
func Start(t testing.TB, settings ...string) *Server {
	t.Helper()
	data := filepath.Join(folder(t), "data")
	copyData(t, template(t), data)
	return Open(t, data, settings...)
}

// template returns a folder with the data of a new server. It is created once per user and version
// of PostgreSQL, because that takes long.
func template(t testing.TB) string {
	t.Helper()
	initdb := program(t, "initdb")
	args := []string{
		"-U", "postgres", "-A", "scram-sha-256", "-E", "UTF8", "--no-locale", "--no-sync", "--no-instructions",
		"--wal-segsize=1",
	}
	unused := []string{"template0", "template1"} // two thirds of the files
	version, err := command(t, initdb, "--version").Output()
	require.NoError(t, err)
	cache, err := os.UserCacheDir()
	require.NoError(t, err)
	key := sha256.Sum256(fmt.Append(version, hashedPassword, args, unused))
	path := filepath.Join(cache, "starling-test", fmt.Sprintf("postgres-%x", key[:8]))
	if _, err := os.Stat(path); err == nil {
		return path
	}

	dir := folder(t)
	data := filepath.Join(dir, "data")
	args = append(args, "-D", data, "--pwfile", write(t, dir, "password", hashedPassword))
	out, err := command(t, initdb, args...).CombinedOutput()
	require.NoError(t, err, "%s", out)
	s := Open(t, data)
	for _, name := range unused {
		s.SQL("ALTER DATABASE " + name + " IS_TEMPLATE false")
		s.SQL("DROP DATABASE " + name)
	}
	s.Stop()
	require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
	unfinished := path + "-" + rand.Text()
	copyData(t, data, unfinished)
	if os.Rename(unfinished, path) != nil { // another test was faster
		_ = os.RemoveAll(unfinished)
	}
	return data
}

// copyData copies the data of a stopped server to a new folder.
func copyData(t testing.TB, from, to string) {
	t.Helper()
	out, err := exec.CommandContext(context.Background(), "cp", "-R", "-p", from, to).CombinedOutput()
	require.NoError(t, err, "%s", out)
}

// Open starts a server with existing data, such as a copy of another server's.
func Open(t testing.TB, data string, settings ...string) *Server {
	t.Helper()
	s := open(t, data, settings)
	t.Cleanup(func() {
		if s.paused {
			s.Resume()
		}
		s.Stop()
	})
	return s
}

// open starts a server, which the caller must stop.
func open(t testing.TB, data string, settings []string) *Server {
	t.Helper()
	s := &Server{Database: &Database{Address: address(t), name: "postgres", t: t}, Data: data, settings: settings}
	s.Start()
	return s
}

// Start starts a server that was stopped. Change Data before to use a backup.
func (s *Server) Start() {
	s.t.Helper()
	host, port, err := net.SplitHostPort(s.Address)
	require.NoError(s.t, err)
	args := []string{"-D", s.Data, "-h", host, "-p", port, "-k", ""}
	settings := s.settings
	if len(settings) == 0 {
		settings = []string{"fsync=off", "full_page_writes=off", "autovacuum=off", "shared_buffers=16MB"}
	}
	// POSIX shared memory would remain after Kill.
	for _, setting := range append([]string{"dynamic_shared_memory_type=mmap"}, settings...) {
		args = append(args, "-c", setting)
	}
	s.process = start(s.t, program(s.t, "postgres"), args...)
	s.process.await(s.t, s.ping)
}

func (s *Server) ping() error { return ping(s.URL()) }

func ping(url string) error {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	c, err := pgconn.Connect(ctx, url)
	if err != nil {
		return err
	}
	return c.Close(ctx)
}

// Stop stops the server after it has written everything.
func (s *Server) Stop() {
	s.t.Helper()
	s.disconnect()
	s.process.signal(s.t, syscall.SIGINT)
	s.process.wait(s.t)
}

// Backup copies the data of a stopped server to a new folder, and returns it.
func (s *Server) Backup() string {
	s.t.Helper()
	backup := filepath.Join(folder(s.t), "data")
	copyData(s.t, s.Data, backup)
	return backup
}

// Kill kills all of the server's processes.
func (s *Server) Kill() {
	s.t.Helper()
	s.disconnect()
	s.signalAll(syscall.SIGKILL)
	s.process.wait(s.t)
}

// Pause stops all of the server's processes until Resume. Clients can connect, but get no answer.
func (s *Server) Pause() {
	s.t.Helper()
	s.paused = true
	s.signalAll(syscall.SIGSTOP)
}

// Resume continues a server after Pause.
func (s *Server) Resume() {
	s.t.Helper()
	s.signalAll(syscall.SIGCONT)
	s.paused = false
}

func (s *Server) signalAll(sig syscall.Signal) {
	s.t.Helper()
	if s.process.ended() {
		return
	}
	s.process.signal(s.t, sig) // the first, so that it starts no others
	out, err := exec.CommandContext(context.Background(), "ps", "-A", "-o", "pid=,ppid=").Output()
	require.NoError(s.t, err)
	for line := range bytes.Lines(out) {
		var pid, parent int
		_, err := fmt.Sscan(string(line), &pid, &parent)
		require.NoError(s.t, err)
		if parent == s.process.cmd.Process.Pid {
			_ = syscall.Kill(pid, sig) // it may have ended
		}
	}
}

// UseTLS restarts the server with a certificate and its key, both in one text in PEM format.
func (s *Server) UseTLS(pem []byte) {
	s.t.Helper()
	file := write(s.t, folder(s.t), "server.pem", string(pem))
	for _, setting := range []string{"ssl_cert_file = '" + file + "'", "ssl_key_file = '" + file + "'", "ssl = on"} {
		s.SQL("ALTER SYSTEM SET " + setting)
	}
	s.Stop()
	s.Start()
}

// program returns the path of a program, or skips the test.
func program(t testing.TB, name string) string {
	t.Helper()
	places := []string{name, "/usr/sbin/" + name} // the latter is not in everybody's $PATH
	if dir := os.Getenv("POSTGRES_BIN"); dir != "" {
		places = slices.Insert(places, 0, filepath.Join(dir, name))
	}
	debian, _ := filepath.Glob("/usr/lib/postgresql/*/bin/" + name)
	slices.Sort(debian)
	slices.Reverse(debian) // the newest version first
	for _, place := range append(places, debian...) {
		if path, err := exec.LookPath(place); err == nil {
			return path
		}
	}
	need.Missing(t, name+" is missing: install PostgreSQL and PgBouncer, or set POSTGRES_BIN")
	return ""
}

func address(t testing.TB) string {
	t.Helper()
	addresses, err := freeport.PickForTest(1)
	require.NoError(t, err)
	return addresses[0]
}

// nobody returns the user and group for servers, which refuse to run as root, or nil.
func nobody(t testing.TB) *syscall.Credential {
	t.Helper()
	if os.Getuid() != 0 {
		return nil
	}
	u, err := user.Lookup("nobody")
	require.NoError(t, err)
	uid, err := strconv.Atoi(u.Uid)
	require.NoError(t, err)
	gid, err := strconv.Atoi(u.Gid)
	require.NoError(t, err)
	return &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
}

// folder returns a temporary folder that belongs to the servers' user.
func folder(t testing.TB) string {
	t.Helper()
	dir := t.TempDir()
	own(t, filepath.Dir(dir))
	own(t, dir)
	return dir
}

// write creates a file that belongs to the servers' user, and returns its path.
func write(t testing.TB, dir, name, text string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	own(t, path)
	return path
}

func own(t testing.TB, path string) {
	t.Helper()
	if c := nobody(t); c != nil {
		require.NoError(t, os.Chown(path, int(c.Uid), int(c.Gid)))
	}
}

func command(t testing.TB, name string, args ...string) *exec.Cmd {
	t.Helper()
	cmd := exec.CommandContext(context.Background(), name, args...)
	cmd.Dir = "/"
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: nobody(t)}
	return cmd
}
