package compat

import (
	"flag"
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

var rewrite = flag.Bool("update", false, "let the release write the files in testdata again")

const (
	// The tables that gateways of the first release with storage have written, and their answers.
	format1Dump    = "testdata/format-1.sql"
	format1Answers = "testdata/format-1.json"
)

// testFormat1 checks that a database of format 1 opens whole, and that its migration is unchanged.
func testFormat1(t *testing.T, before, now string) {
	t.Parallel()
	if *rewrite {
		writeFormat1(t, before)
	}
	dump, err := os.ReadFile(format1Dump)
	require.NoError(t, err)
	text, err := os.ReadFile(format1Answers)
	require.NoError(t, err)

	db := postgrestest.Start(t)
	db.SQL(string(dump))
	const rows = `SELECT (mid, channel, at, boot, number, type, sender, info, payload, rev)::text
		FROM starling.messages WHERE channel <> 'kept:outbox' ORDER BY mid`
	stored := db.SQL(rows)
	waiting := db.SQL("SELECT mid FROM starling.outbox ORDER BY id")
	require.Len(t, waiting, 2)

	c := newCluster(t, db)
	c.start(t, "new", now)
	g := c.gateways[0]
	want := parse(t, text)
	require.NoError(t, differ("answers", want, without(answers(t, g), want)))
	eventually(t, func() error {
		return differ("messages from the outbox", waiting,
			db.SQL("SELECT mid FROM starling.messages WHERE channel = 'kept:outbox' ORDER BY at, boot, number"))
	})
	require.Equal(t, stored, db.SQL(rows))

	// An author can go on editing a message that only the database has.
	long := g.pages(t, "kept:long")
	ann := g.connect(t, "ann")
	defer ann.close()
	first := long.messages[0]
	rev := ann.request(t, "edit", object{"channel": long.channel, "mid": first.MID, "payload": "again"}).Rev
	require.Greater(t, rev, first.Rev)
	long.edit(first.MID, rev, "again")
	require.Equal(t, long.messages, g.pages(t, long.channel).messages)

	// Whatever changes in migration 1 only reaches new databases.
	empty := postgrestest.Start(t)
	newCluster(t, empty).start(t, "new", now)
	eventually(t, func() error {
		return differ("never change a released migration, add one: updated and new tables", tables(db), tables(empty))
	})
}

// tables returns the statements that create the schema, without its rows.
func tables(db *postgrestest.Server) []string {
	if len(db.SQL("SELECT 1 FROM pg_namespace WHERE nspname = 'starling'")) == 0 {
		return nil
	}
	dump := strings.ReplaceAll(string(db.Dump("starling")), `"starling".`, "starling.") // in the text of functions
	return slices.DeleteFunc(strings.Split(dump, "\n"),
		regexp.MustCompile(`^(INSERT INTO |SELECT pg_catalog.setval)`).MatchString)
}

// answers returns what the HTTP API says about the channels of the dump.
func answers(t *testing.T, g *gateway) any {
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

// writeFormat1 lets a gateway of the release store everything that it can.
func writeFormat1(t *testing.T, before string) {
	t.Helper()
	db := postgrestest.Start(t)
	c := newCluster(t, db)
	c.start(t, "old", before)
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
		return differ("read positions", []string{"2"}, db.SQL("SELECT count(*) FROM starling.reads"))
	})
	// One message per line.
	write(t, format1Answers, strings.ReplaceAll(string(encode(answers(t, g))), `{"channel"`, "\n"+`{"channel"`)+"\n")
	c.stop(t, "old")
	db.SQL(`SELECT starling.publish('kept:outbox', 'message', to_json('row ' || n), 'shop') FROM generate_series(1, 2) n`)
	write(t, format1Dump, string(db.Dump("starling")))
}
