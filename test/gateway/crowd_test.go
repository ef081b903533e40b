package gateway_test

import (
	"fmt"
	"io"
	"maps"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// More people ask at once than the gateway reads for.
func TestACrowdGetsItsRooms(t *testing.T) {
	t.Parallel()
	const people = 300
	db := databases.Database(t)
	r := startRoomsOn(t, db, 1, keepIn(t, slowURL(t, db, "", 5*time.Millisecond)))
	db.SQL(fmt.Sprintf(`INSERT INTO starling.memberships SELECT 'chat:' || n, 'm' || n FROM generate_series(0, %d) n;
		INSERT INTO starling.messages (mid, channel, at, boot, number, type, payload, rev)
		SELECT member, channel, now() - interval '2 days', 0, 0, 'chat', '1', 0 FROM starling.memberships`, people))
	peers := make(map[int]*peer)
	for n := range people {
		peers[n] = r.connect(0, fmt.Sprint("m", n))
	}
	eventually(t, func() bool { // clients retry what a stalled machine has refused
		for n, p := range peers {
			p.say(`{"type":"history","id":1,"payload":{"channel":"chat:%d","related":100}}`, n)
		}
		maps.DeleteFunc(peers, func(n int, p *peer) bool {
			return strings.Contains(string(p.reply().Payload), fmt.Sprintf(`"m%d"`, n))
		})
		return len(peers) == 0
	}, "everybody has their page")
	_, metrics := r.gws[0].get("/metrics")
	require.Regexp(t, `\nstarling_reads_delayed_seconds_total [1-9]`, metrics, "they have waited for their turn")
}

// After a gap, everybody would load their rooms again.
func TestASlowStartCausesNoGap(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	r.add("chat:1", "ann")
	r.db.SQL(`SELECT starling.publish('chat:1', 'chat', n) FROM generate_series(1, 500) n`)
	eventually(t, func() bool {
		return r.db.SQL("SELECT count(*) FROM starling.messages WHERE channel = 'chat:1'")[0] == "500"
	}, "all rows")
	type reply struct {
		Offset    string
		Recovered bool
	}
	ann := r.connect(0, "ann")
	offset := result[reply](t, ann.ask("join", `{"channel":"chat:1"}`)).Offset
	ann.Close()
	r.gws[0].Stop()
	edit, url := r.edit, slowURL(t, r.db.Database, "FETCH", 550*time.Millisecond)
	r.gws = serveCluster(t, 1, func(c *gateway.Config, o *gateway.Options) {
		edit(c, o)
		configure(c, "storage.postgres.urlSecretRef="+secretWith(t, c, url))
	})
	eventually(t, func() bool { isReady, _ := r.gws[0].Ready(); return isReady }, "the start")
	require.True(t, result[reply](t, r.connect(0, "ann").ask("join", `{"channel":"chat:1","after":%q}`, offset)).Recovered)
}

// slowURL returns a URL of a database that delays the requests that contain a text.
func slowURL(t *testing.T, db *postgrestest.Database, text string, delay time.Duration) string {
	t.Helper()
	return watchedURL(t, db, text, func() { time.Sleep(delay) })
}

// watchedURL returns a URL of a database. It calls found before each request that contains a text.
func watchedURL(t *testing.T, db *postgrestest.Database, text string, found func()) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { listener.Close() })
	relay := func(to io.WriteCloser, from io.Reader) {
		io.Copy(to, from)
		to.Close()
	}
	go func() {
		for c, err := listener.Accept(); err == nil; c, err = listener.Accept() {
			server, err := net.Dial("tcp", db.Address)
			if err != nil {
				c.Close()
				continue
			}
			go relay(c, server)
			go relay(watchedConn{server, text, found}, c)
		}
	}()
	return strings.Replace(db.URL(), db.Address, listener.Addr().String(), 1)
}

type watchedConn struct {
	net.Conn
	text  string
	found func()
}

func (c watchedConn) Write(b []byte) (int, error) {
	if strings.Contains(string(b), c.text) {
		c.found()
	}
	return c.Conn.Write(b)
}
