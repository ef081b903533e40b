package postgres_test

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// newCA returns the certificate of a new CA, and a certificate for an address with its key.
func newCA(t *testing.T, ip string) (ca, server []byte) {
	t.Helper()
	issue := func(c, parent *x509.Certificate, key, signer *ecdsa.PrivateKey) []byte {
		c.NotBefore, c.NotAfter = time.Now().Add(-time.Hour), time.Now().Add(time.Hour)
		der, err := x509.CreateCertificate(rand.Reader, c, parent, key.Public(), signer)
		require.NoError(t, err)
		return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	}
	caKey, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	der, err := x509.MarshalPKCS8PrivateKey(key)
	require.NoError(t, err)
	root := &x509.Certificate{Subject: pkix.Name{CommonName: rand.Text()}, IsCA: true, BasicConstraintsValid: true}
	ca = issue(root, root, caKey, caKey)
	server = issue(&x509.Certificate{IPAddresses: []net.IP{net.ParseIP(ip)}}, root, key, caKey)
	return ca, append(server, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})...)
}

// Only the right CA and the right name pass. A CA that was replaced needs no restart.
func TestPrivateCA(t *testing.T) {
	t.Parallel()
	server, file := postgrestest.Start(t), filepath.Join(t.TempDir(), "ca.crt")
	host, _, _ := strings.Cut(server.Address, ":")
	ca, certificate := newCA(t, host)
	other, forAnotherHost := newCA(t, "127.0.0.254")
	server.UseTLS(certificate)
	url := strings.TrimSuffix(server.URL(), "sslmode=disable")
	connect := func(url, caFile string) *postgres.DB {
		a, err := postgres.Open(postgres.Config{URL: fixed(url), CAFile: caFile, Cluster: "chat"})
		require.NoError(t, err)
		t.Cleanup(a.Close)
		return a
	}
	require.ErrorContains(t, connect(url+"sslmode=verify-full", "").Prepare(t.Context()), "unknown authority")
	for _, foreign := range []string{"jdbc:" + url + "ssl=true", url + "sslmode=require&sslaccept=strict"} {
		require.ErrorContains(t, connect(foreign, "").Prepare(t.Context()), "unknown authority", foreign)
	}

	a := connect(url, file)
	require.ErrorContains(t, a.Prepare(t.Context()), "ca.crt: no such file")
	for _, tt := range []struct{ content, want string }{{"", "PEM format"}, {string(other), "unknown authority"}} {
		require.NoError(t, os.WriteFile(file, []byte(tt.content), 0o600))
		require.ErrorContains(t, a.Prepare(t.Context()), tt.want)
	}
	require.NoError(t, os.WriteFile(file, slices.Concat(other, ca), 0o600))
	require.NoError(t, a.Prepare(t.Context()))
	require.NoError(t, connect(url+"sslaccept=strict&sslcert="+file, "").Prepare(t.Context()))
	const encrypted = "SELECT DISTINCT ssl FROM pg_stat_ssl JOIN pg_stat_activity USING (pid) WHERE application_name = 'starling'"
	require.Equal(t, []string{"t"}, server.SQL(encrypted))

	server.UseTLS(forAnotherHost)
	for _, query := range []string{"", "ssl=true"} {
		require.ErrorContains(t, connect(url+query, file).Prepare(t.Context()), "valid for 127.0.0.254, not", query)
	}
	require.NoError(t, connect(url+"sslmode=verify-ca", file).Prepare(t.Context()))
	require.NoError(t, connect(url+"sslmode=require&sslrootcert=elsewhere", file).Prepare(t.Context()))

	variables := filepath.Join(t.TempDir(), ".env")
	oneLine := strings.NewReplacer("\n", `\n`).Replace
	require.NoError(t, os.WriteFile(variables, []byte("CA="+oneLine(string(ca))+"\nOTHER="+oneLine(string(other))), 0o600))
	require.NoError(t, connect(url+"sslmode=require", variables+"/OTHER").Prepare(t.Context()))
	require.ErrorContains(t, connect(url+"sslmode=require", variables+"/CA").Prepare(t.Context()), "unknown authority")
}

// work returns a call for each way in which the DB uses a connection.
func (s *store) work(ctx context.Context) map[string]func() error {
	outbox := s.outbox(1000)
	return map[string]func() error{
		"write": func() error { _, err := s.Write(ctx, &postgres.Batch{Messages: messages("c", 3)}); return err },
		"page":  func() error { _, err := s.Page(ctx, postgres.Query{Channel: "c", Limit: 1}); return err },
		"erase": func() error { return s.Erase(ctx, "eve", nil) },
		"reads": func() error {
			_, err := s.SaveReads(ctx, []postgres.Read{{Member: "ann", Channel: "c", MID: "c-1"}})
			return err
		},
		"expire": func() error { _, err := s.ExpireMessages(ctx, postgres.Retention{}); return err },
		"outbox": func() error { _, _, err := outbox.Look(ctx); return err },
		"load": func() error {
			_, err := s.Load(ctx, postgres.Limits{Bytes: 1000}, func(*message.Message) {})
			return err
		},
	}
}

// setTimeouts gives new sessions all timeouts that the server knows, up to transaction_timeout of
// PostgreSQL 17.
func setTimeouts(server *postgrestest.Server, value string) {
	for _, name := range server.SQL(`SELECT name FROM pg_settings WHERE name IN ('statement_timeout', 'lock_timeout',
		'idle_in_transaction_session_timeout', 'idle_session_timeout', 'transaction_timeout')`) {
		server.SQL("ALTER ROLE postgres SET " + name + " = '" + value + "'")
	}
}

// hold locks tables for longer than the timeouts: release waits for them first.
func (s *store) hold(t *testing.T, tables, mode string) (release func()) {
	t.Helper()
	s.sql("BEGIN; LOCK " + tables + " IN " + mode + " MODE")
	return func() { s.sql("SELECT pg_sleep(1.5); COMMIT") }
}

// Work that takes longer than the server's timeouts succeeds, directly and with a pool of one.
func TestServerTimeouts(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("waits for timeouts")
	}
	for _, name := range []string{"direct", "pool of one"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := postgrestest.Start(t)
			setTimeouts(server, "1s")
			url := server.URL()
			if name != "direct" {
				url = server.StartPooler(1).URL
			}
			cfg := postgres.Config{URL: fixed(url), Schema: "s", Logger: slog.New(slog.NewTextHandler(t.Output(), nil))}
			s := &store{open(t, cfg), server, cfg}
			for _, connections := range []string{"new", "used", "closed by the server"} {
				if connections == "closed by the server" {
					eventually(t, func() bool { return len(s.sql(sessions)) == 0 })
				}
				release := s.hold(t, "$.messages, $.reads, $.outbox, $.expiry", "ACCESS EXCLUSIVE")
				errs := make(map[string]*errgroup.Group)
				for name, call := range s.work(t.Context()) {
					errs[name] = new(errgroup.Group)
					errs[name].Go(call)
				}
				release()
				for name, group := range errs {
					require.NoError(t, group.Wait(), "%s, with connections that are %s", name, connections)
				}
			}

			eventually(t, func() bool { return !s.IsBuilding() }) // or it would replace the index at once
			s.sql("DROP INDEX $.messages_undeleted")
			release := s.hold(t, "$.messages", "ROW EXCLUSIVE")
			s.awaitBuild(t)
			release()
			eventually(t, s.hasIndex)
			others := postgrestest.Connect(t, url)
			require.Equal(t, []string{"1s"}, others.SQL("SHOW statement_timeout"), "other programs keep their timeouts")

			eventually(t, func() bool { return !s.IsBuilding() })
			s.sql("DROP INDEX $.messages_undeleted")
			release = s.hold(t, "$.messages", "ROW EXCLUSIVE")
			s.awaitBuild(t)
			s.sql("SELECT pg_stat_clear_snapshot(); SELECT pg_cancel_backend(pid) FROM pg_stat_progress_create_index")
			release()
			others = postgrestest.Connect(t, url)
			require.Equal(t, []string{"1s"}, others.SQL("SHOW statement_timeout"), "also after a failure")
		})
	}
}

const sessions = "SELECT pid FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()"

func (s *store) hasIndex() bool {
	return len(s.sql("SELECT 1 FROM pg_index WHERE indexrelid = to_regclass('$.messages_undeleted') AND indisvalid")) == 1
}

// awaitBuild starts to build the missing index, and waits until that waits for a transaction.
func (s *store) awaitBuild(t *testing.T) {
	t.Helper()
	eventually(t, func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second) // the build may have the only connection
		defer cancel()
		_, _ = s.ExpireMessages(ctx, postgres.Retention{})
		return len(s.sql(invalidIndexes)) == 1
	})
}

// After a crash of the gateway or the server, the next gateway replaces the unfinished index.
func TestCrashDuringAnIndexBuild(t *testing.T) {
	if testing.Short() {
		t.Skip("restarts a database")
	}
	t.Parallel()
	server := postgrestest.Start(t)
	cfg := postgres.Config{URL: fixed(server.URL()), Schema: "s", Logger: slog.New(slog.NewTextHandler(t.Output(), nil))}
	for _, crash := range []func(s *store){
		func(s *store) { s.Close(); s.sql("COMMIT") },
		func(*store) { server.Kill(); server.Start() },
	} {
		s := &store{open(t, cfg), server, cfg}
		s.sql("DROP INDEX $.messages_undeleted")
		s.hold(t, "$.messages", "ROW EXCLUSIVE")
		s.awaitBuild(t)
		s.write(t, postgres.Batch{Messages: messages("c", 10)}) // the build blocks no writes
		next := &store{open(t, cfg), server, cfg}
		next.expire(t, nil) // nor does a second gateway disturb it
		crash(s)
		next.Close()

		next = &store{open(t, cfg), server, cfg}
		require.Len(t, next.all(t, "c"), 10)
		eventually(t, func() bool { next.expire(t, nil); return next.hasIndex() })
		require.Empty(t, s.sql(invalidIndexes))
		s.Close()
		next.Close()
	}
}

// With the rights from the manual, a role can use tables that a migration tool has created.
func TestTablesOfAnotherRole(t *testing.T) {
	t.Parallel()
	server := postgrestest.Start(t)
	page, err := os.ReadFile("../../../docs/database.md")
	require.NoError(t, err)
	grants := regexp.MustCompile("(?s)```sql\n(GRANT USAGE ON SCHEMA starling TO chat;.*?)```").FindSubmatch(page)
	require.NotNil(t, grants)
	server.SQL(postgres.Script("starling") + "CREATE ROLE chat LOGIN PASSWORD 'chat';" + string(grants[1]))
	cfg := postgres.Config{URL: fixed("postgres://chat:chat@" + server.Address + "/postgres"), Schema: "starling"}
	s := &store{open(t, cfg), server, cfg}
	s.sql("SELECT $.publish('c', 't', '1')")
	for name, call := range s.work(t.Context()) {
		require.NoError(t, call(), name)
	}
	s.take(t, s.outbox(1000), 1)
	_, err = s.SetMember(t.Context(), postgres.Membership{Channel: "c", Member: "ben"}, postgres.MemberFields{CaughtUp: true})
	require.NoError(t, err)
	server.SQL("REVOKE EXECUTE ON FUNCTION starling.set_member FROM chat") // as after an upgrade
	add := func(ctx context.Context, m postgres.Membership) (bool, error) {
		return s.SetMember(ctx, m, postgres.MemberFields{})
	}
	for _, change := range []func(context.Context, postgres.Membership) (bool, error){add, s.RemoveMember} {
		_, err := change(t.Context(), postgres.Membership{Channel: "c", Member: "ann"})
		require.NoError(t, err)
	}

	// Logical replication copies rows, but no sequences.
	s.write(t, postgres.Batch{})
	s.sql("ALTER TABLE $.progress ALTER n RESTART")
	token := s.write(t, postgres.Batch{})
	p, err := s.Progress(t.Context())
	require.NoError(t, err)
	require.Equal(t, token, p.Token)
}
