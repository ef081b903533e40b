package compat

import (
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/internal/postgrestest"
)

// A dump has tables that a release has written, in testdata/NAME.sql. NAME.json has what the
// release has answered about them.
type dump struct {
	name    string
	release release
	// fill lets the release, in a folder, store everything that it can.
	fill    func(t *testing.T, folder string, c *cluster)
	answers func(t *testing.T, folder string, g *gateway) object
	flags   []string
	// refresh is SQL that makes rows recent which would have expired by now. It may be empty.
	refresh string
	// check tests what the answers don't show. It may be nil.
	check func(t *testing.T, g *gateway, service *pushService)
}

// TestFormats checks that the databases of the releases open whole, and that their migrations are
// unchanged.
func TestFormats(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	now := build(t, root, "starling")
	fresh := tables(newDatabase(t, now))
	for _, d := range []dump{
		{name: "format-1", release: firstWithStorage, fill: fillMessages, answers: messageAnswers},
		{name: "format-4", release: firstWithRooms, fill: fillRooms, answers: roomAnswers},
		{name: "format-7", release: firstWithNotices, fill: fillRooms, answers: roomAnswers},
		{name: "format-10", release: firstWithRoles, fill: fillRoles, answers: roleAnswers},
		{name: "format-14", release: firstWithFiles, fill: fillFiles, answers: fileAnswers, flags: withFiles},
		{
			name: "format-24", release: firstWithImports, fill: fillModeration, answers: moderationAnswers,
			flags: withModeration, refresh: refreshModeration, check: checkModeration,
		},
	} {
		t.Run(d.name, func(t *testing.T) {
			t.Parallel()
			if *rewrite {
				d.write(t)
			}
			d.test(t, now, fresh)
		})
	}
}

// test opens the dump with a program. fresh are the tables of a new database.
func (d dump) test(t *testing.T, now string, fresh []string) {
	statements, err := os.ReadFile("testdata/" + d.name + ".sql")
	require.NoError(t, err)
	answers, err := os.ReadFile("testdata/" + d.name + ".json")
	require.NoError(t, err)

	db := postgrestest.Start(t)
	db.SQL(string(statements))
	if d.refresh != "" {
		db.SQL(d.refresh)
	}
	rows := watchRows(db)
	stored := rows()
	require.Greater(t, len(stored), 100)
	waiting := db.SQL("SELECT mid FROM starling.outbox ORDER BY id")
	require.Len(t, waiting, 2)

	service := newPushService(t, http.StatusOK)
	c := newCluster(t, db, append(slices.Clone(d.flags), service.flag())...)
	c.start(t, "new", now)
	g := c.gateways[0]
	want := parse(t, answers)
	require.NoError(t, differ("answers", want, without(d.answers(t, root, g), want)))
	eventually(t, func() error {
		return differ("messages from the outbox", waiting,
			db.SQL("SELECT mid FROM starling.messages WHERE channel = 'kept:outbox' ORDER BY at, boot, number"))
	})
	require.Equal(t, stored, rows())
	if d.check != nil {
		d.check(t, g, service)
	}

	// An author can go on editing a message that only the database has.
	long := g.pages(t, "kept:long")
	ann := g.connect(t, "ann")
	defer ann.close()
	first := long.messages[0]
	rev := ann.request(t, "edit", object{"channel": long.channel, "mid": first.MID, "payload": "again"}).Rev
	require.Greater(t, rev, first.Rev)
	long.edit(first.MID, rev, "again")
	require.Equal(t, long.messages, g.pages(t, long.channel).messages)

	// Whatever changes in a released migration only reaches new databases.
	eventually(t, func() error {
		return differ("never change a released migration, add one: updated and new tables", tables(db), fresh)
	})
}

// write replaces the files of the dump.
func (d dump) write(t *testing.T) {
	t.Helper()
	folder, db := d.release.withClient(t), postgrestest.Start(t)
	c := newCluster(t, db, d.flags...)
	c.start(t, "old", build(t, d.release.source(t), "starling"))
	d.fill(t, folder, c)
	answers := string(encode(d.answers(t, folder, c.gateways[0])))
	write(t, "testdata/"+d.name+".json", regexp.MustCompile(`{"(channel|id)"`).ReplaceAllString(answers, "\n$0")+"\n")
	c.stop(t, "old")
	db.SQL(`SELECT starling.publish('kept:outbox', 'message', to_json('row ' || n), 'shop') FROM generate_series(1, 2) n`)
	write(t, "testdata/"+d.name+".sql", string(db.Dump("starling")))
}

// watchRows returns a function that reads the users' data, in the columns that exist now.
func watchRows(db *postgrestest.Server) func() []string {
	queries := db.SQL(`
		SELECT format('SELECT (%s)::text FROM starling.%I WHERE channel <> %L ORDER BY 1',
			string_agg(quote_ident(column_name), ', '), table_name, 'kept:outbox')
		FROM information_schema.columns
		WHERE table_schema = 'starling'
			AND table_name IN ('messages', 'reads', 'memberships', 'room_data', 'thread_reads', 'reports')
		GROUP BY table_name`)
	return func() (rows []string) {
		for _, query := range queries {
			rows = append(rows, db.SQL(query)...)
		}
		return rows
	}
}

// newDatabase returns a database with the tables that a program creates.
func newDatabase(t *testing.T, program string) *postgrestest.Server {
	t.Helper()
	c := newCluster(t, postgrestest.Start(t))
	c.start(t, "first", program)
	eventually(t, func() error {
		return differ("tables", []string{"t"}, c.db.SQL("SELECT to_regclass('starling.format') IS NOT NULL"))
	})
	c.stop(t, "first")
	return c.db
}

// tables returns the statements that create the schema, without its rows. It leaves out the
// gateway_ functions: they belong to no format, and those of earlier releases stay for a rollback.
func tables(db *postgrestest.Server) []string {
	text := strings.ReplaceAll(string(db.Dump("starling")), `"starling".`, "starling.") // in the text of functions
	text = regexp.MustCompile(`(?s)CREATE FUNCTION starling\.gateway_.*?\nCOMMENT ON FUNCTION [^\n]*\n`).
		ReplaceAllString(text, "")
	return slices.DeleteFunc(strings.Split(text, "\n"),
		regexp.MustCompile(`^(INSERT INTO |SELECT pg_catalog.setval)`).MatchString)
}

// messageAnswers returns what the HTTP API says about the channels of fillMessages.
func messageAnswers(t *testing.T, _ string, g *gateway) object {
	t.Helper()
	all, channels := object{}, []string{"kept:short", "kept:long"}
	for _, channel := range channels {
		var page object
		g.api(t, http.MethodGet, "/channels/"+channel+"/history?limit=1000&deleted=true", nil, &page)
		all[channel] = page["messages"]
	}
	for _, member := range []string{"ann", "bob"} {
		var unread object
		g.api(t, http.MethodPost, "/members/"+member+"/unread", object{"channels": channels}, &unread)
		all[member] = unread
	}
	return all
}

// without removes the fields that a later release has added to an answer. Those that hold what was
// erased always count.
func without(got, want any) any {
	switch got := got.(type) {
	case object:
		fields, _ := want.(object)
		for name, value := range got {
			if wanted, known := fields[name]; known {
				got[name] = without(value, wanted)
			} else if !slices.Contains([]string{"from", "info", "rev", "deleted"}, name) {
				delete(got, name)
			}
		}
	case []any:
		list, _ := want.([]any)
		for i := range min(len(got), len(list)) {
			got[i] = without(got[i], list[i])
		}
	}
	return got
}

// fillMessages stores messages, edits, deletions and read positions.
func fillMessages(t *testing.T, _ string, c *cluster) {
	t.Helper()
	g := c.gateways[0]
	// A gateway only loads the latest 100 messages of a channel.
	for channel, more := range map[string]int{"kept:short": 0, "kept:long": 100} {
		ann, bob, eve := g.connect(t, "ann"), g.connect(t, "bob"), g.connect(t, "eve")
		for _, m := range []*member{ann, bob, eve} {
			m.join(t, view{channel: channel})
		}
		edited, deleted := ann.publish(t, "first").MID, ann.publish(t, "delete me").MID
		read := ann.publish(t, "it's \"ü\" \\ 🐦 \x00").MID
		eve.publish(t, "erase me")
		bob.request(t, "publish", object{"channel": channel, "type": "message", "payload": "with a key", "key": "k"})
		g.api(t, http.MethodPost, "/channels/"+channel+"/publish", object{"type": "message", "payload": "no author"}, nil)
		for i := range more {
			g.api(t, http.MethodPost, "/channels/"+channel+"/publish", object{"type": "message", "payload": fmt.Sprint(i)}, nil)
		}
		for _, text := range []string{"second", "third"} {
			ann.request(t, "edit", object{"channel": channel, "mid": edited, "payload": text})
		}
		ann.request(t, "delete", object{"channel": channel, "mid": deleted})
		bob.request(t, "read", object{"channel": channel, "mid": read})
		for _, m := range []*member{ann, bob, eve} {
			m.close()
		}
	}
	g.api(t, http.MethodDelete, "/members/eve/messages", nil, nil)
	eventually(t, func() error {
		return differ("read positions", []string{"2"}, c.db.SQL("SELECT count(*) FROM starling.reads"))
	})
}
