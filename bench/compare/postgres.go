package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/starling-realtime/starling/bench"
	"github.com/starling-realtime/starling/bench/gateways"
	"github.com/starling-realtime/starling/bench/load"
	"github.com/starling-realtime/starling/gateway/base/sleep"
)

// connectionsPerNode is the size of a Tinode node's pool, which is more than a gateway uses.
const connectionsPerNode = 50

// findPostgres returns an error if PostgreSQL's programs are missing.
func (o *options) findPostgres() (err error) {
	if o.postgres, err = filepath.Abs(o.postgres); err != nil { // they run in another folder
		return err
	}
	for _, name := range []string{"initdb", "postgres"} {
		if _, err := exec.LookPath(filepath.Join(o.postgres, name)); err != nil {
			return fmt.Errorf("--postgres: must be a folder such as /usr/lib/postgresql/18/bin: %w", err)
		}
	}
	return nil
}

// startApp starts a new database, and the nodes of a system that use it.
func (o *options) startApp(
	ctx context.Context, name string, s *bench.Scenario,
) (server bench.Server, stop func() error, err error) {
	dir, err := os.MkdirTemp("", "starling-compare-")
	if err != nil {
		return server, nil, err
	}
	group, stopGateways := &processes{dir: dir}, func() error { return nil }
	db, err := o.startPostgres(ctx, group)
	switch {
	case err != nil:
	case isTinode(name):
		server, err = o.startTinode(ctx, name, group, db)
	case name == initName:
		server, stopGateways, err = o.startFromInit(ctx, dir, db, s)
	default:
		server, stopGateways, err = o.startStarling(ctx, name, s, gateways.AppHistory,
			"--secrets="+dir, "--set=storage.postgres.urlSecretRef={name: db, key: uri}")
		server.Dialect, server.Prepare = appName, db.addMembers
		switch name {
		case filledName:
			server.Prepare = db.fill
		case librariesName:
			server.Dialect = librariesName
		}
	}
	if err != nil {
		return server, nil, errors.Join(err, group.close())
	}
	server.DatabasePID = db.pid
	return server, func() error { return errors.Join(stopGateways(), group.close()) }, nil
}

// startFromInit starts gateways as a new user does: with tokens, private rooms, mentions and
// search.
func (o *options) startFromInit(
	ctx context.Context, dir string, db *database, s *bench.Scenario,
) (server bench.Server, stop func() error, err error) {
	manifest, secrets, key := filepath.Join(dir, "cluster.yaml"), filepath.Join(dir, ".env"), rand.Text()+rand.Text()
	if err := os.WriteFile(secrets, []byte("TOKEN_SECRET="+key+"\n"), 0o600); err != nil {
		return server, nil, err
	}
	out, err := exec.CommandContext(ctx, o.starling, "init", manifest, "--database", db.url()).CombinedOutput()
	if err != nil {
		return server, nil, fmt.Errorf("starling init: %w: %s", err, out)
	}
	server, stop, err = o.startStarling(ctx, initName, s, "-f", manifest, "--secrets", secrets)
	server.Dialect, server.TokenKey = librariesName, []byte(key)
	server.Prepare = func(ctx context.Context, plan *load.Plan) error {
		for n := range plan.Channels {
			plan.Names = append(plan.Names, fmt.Sprint("chat:", n))
		}
		return db.addMembers(ctx, plan)
	}
	return server, stop, err
}

// A database is a PostgreSQL server on 127.0.0.1, with the user postgres.
type database struct {
	port, password string
	pid            int
}

func (d *database) url() string {
	return "postgres://postgres:" + d.password + "@127.0.0.1:" + d.port + "/postgres?sslmode=disable"
}

// startPostgres creates and starts a server. Its URL is the secret db/uri in the group's folder.
func (o *options) startPostgres(ctx context.Context, group *processes) (*database, error) {
	port, err := freePort()
	if err != nil {
		return nil, err
	}
	db := &database{port: port, password: rand.Text()}
	passwordFile := filepath.Join(group.dir, "password")
	err = errors.Join(
		os.WriteFile(passwordFile, []byte(db.password), 0o600),
		os.Mkdir(filepath.Join(group.dir, "db"), 0o700),
		os.WriteFile(filepath.Join(group.dir, "db", "uri"), []byte(db.url()), 0o600))
	if err != nil {
		return nil, err
	}
	owner, err := leaveRoot(group.dir, passwordFile)
	if err != nil {
		return nil, fmt.Errorf("choosing a user for PostgreSQL: %w", err)
	}
	command := func(name string, args ...string) *exec.Cmd {
		cmd := exec.CommandContext(ctx, filepath.Join(o.postgres, name), append(args, "-D", "data")...)
		cmd.Dir, cmd.SysProcAttr = group.dir, &syscall.SysProcAttr{Credential: owner}
		cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGQUIT) } // also ends its children
		return cmd
	}
	initdb := command("initdb", "-U", "postgres", "-A", "scram-sha-256", "--pwfile", passwordFile, "-E", "UTF8")
	out, err := initdb.CombinedOutput()
	if err != nil {
		return nil, fmt.Errorf("initdb: %w: %s", err, out)
	}
	postgres := command("postgres", "-h", "127.0.0.1", "-p", port, "-k", "",
		"-c", fmt.Sprint("max_connections=", 100+connectionsPerNode*o.nodes))
	if err := group.startCommand(ctx, net.JoinHostPort("127.0.0.1", port), postgres); err != nil {
		return nil, err
	}
	db.pid = group.pid()
	return db, await(ctx, "PostgreSQL", func(ctx context.Context) error {
		conn, err := pgx.Connect(ctx, db.url())
		if err != nil {
			return err
		}
		return conn.Close(ctx)
	})
}

// leaveRoot returns the user for PostgreSQL, which refuses to run as root, and gives it the paths.
// It returns nil if the current user will do.
func leaveRoot(paths ...string) (owner *syscall.Credential, err error) {
	if os.Geteuid() != 0 {
		return owner, nil
	}
	nobody, err := user.Lookup("nobody")
	if err != nil {
		return nil, err
	}
	owner = &syscall.Credential{}
	_, err = fmt.Sscan(nobody.Uid+" "+nobody.Gid, &owner.Uid, &owner.Gid)
	for _, path := range paths {
		err = errors.Join(err, os.Chown(path, int(owner.Uid), int(owner.Gid)))
	}
	return owner, err
}

// await calls check until it succeeds, for up to a minute.
func await(ctx context.Context, name string, check func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for {
		err := check(ctx)
		if err == nil {
			return nil
		}
		if !sleep.For(ctx, 100*time.Millisecond) {
			return fmt.Errorf("%s is not ready: %w", name, err)
		}
	}
}

// addMembers stores the memberships for Starling, and waits until the gateways have seen them.
// Otherwise, they would look like changes of present members, after which gateways poll quickly.
func (d *database) addMembers(ctx context.Context, plan *load.Plan) error {
	conn, err := pgx.Connect(ctx, d.url())
	if err != nil {
		return err
	}
	err = bench.AddMembers(ctx, conn, "starling", plan)
	if err == nil {
		err = await(ctx, "Starling", func(ctx context.Context) error {
			return conn.QueryRow(ctx, "SELECT WHERE NOT EXISTS (TABLE starling.membership_changes)").Scan()
		})
	}
	return errors.Join(err, conn.Close(ctx))
}

// fill is [database.addMembers] for a chat that has been in use for weeks. It adds 500,000 rooms of
// two with 20 messages each, whose names sort between those of the plan's rooms.
func (d *database) fill(ctx context.Context, plan *load.Plan) error {
	const (
		rooms, step = 500_000, 10_000
		insert      = `WITH rooms AS (
			SELECT n, concat('c', n, '-old') AS channel FROM generate_series($1::int + 1, $1::int + $2::int) n
		), members AS (
			INSERT INTO starling.memberships (channel, member)
			SELECT channel, concat('old', (n + i) % 100000) FROM rooms, generate_series(0, 1) i
		)
		INSERT INTO starling.messages (mid, channel, at, boot, number, type, sender, payload, rev)
		SELECT left(md5(number::text), 20), channel, now() - interval '20 days' + number * interval '100 ms', 1, number,
			'message', concat('old', (n + number % 2) % 100000), to_json(repeat('x', $3)), 0
		FROM rooms, generate_series(20 * n, 20 * n + 19) number`
	)
	if err := d.addMembers(ctx, plan); err != nil { // also waits for the tables
		return err
	}
	conn, err := pgx.Connect(ctx, d.url())
	if err != nil {
		return err
	}
	for done := 0; done < rooms && err == nil; done += step {
		_, err = conn.Exec(ctx, insert, done, step, payload)
	}
	for _, sql := range []string{"VACUUM ANALYZE", "CHECKPOINT"} { // or the measurement would include them
		if err == nil {
			_, err = conn.Exec(ctx, sql)
		}
	}
	return errors.Join(err, conn.Close(ctx))
}
