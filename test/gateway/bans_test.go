package gateway_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// replicate returns a function that fails over to a replica with everything up to now.
func replicate(db *postgrestest.Server) (failOver func()) {
	db.Stop()
	replica := db.Backup()
	db.Start()
	return func() {
		db.Stop()
		db.Data = replica
		db.Start()
	}
}

func TestRemovalsAndRolesOutliveAFailover(t *testing.T) {
	t.Parallel()
	r := startRoomsWithServer(t, 2)
	r.add("chat:1", "ann", "ben", "cleo", "dan", "eve")
	r.awaitChanges()
	failOver := replicate(r.server)
	for _, change := range [][3]string{{"DELETE", "ann"}, {"PATCH", "ben", `{"role":"silenced"}`}} {
		eventually(t, func() bool {
			return r.gws[0].api(change[0], "/v1/channels/chat:1/memberships/"+change[1], change[2]).Status == http.StatusOK
		}, "the database is back")
	}
	r.remove("chat:1", "cleo")
	r.remove("chat:1", "dan")
	r.awaitChanges()
	ann := r.connect(1, "ann")

	failOver()
	r.add("chat:1", "dan") // changes nothing, unless the gateways were faster
	require.Equal(t, "forbidden", ann.ask("join", `{"channel":"chat:1"}`).get(t, "code"))
	eventually(t, func() bool {
		const members = "SELECT string_agg(member || '=' || role, ' ' ORDER BY member) FROM starling.memberships"
		return r.db.SQL(members)[0] == "ben=silenced dan=member eve=member"
	}, "the changes are repeated")
}

// renewIsConfirmed refuses a member's tokens, and reports whether nothing is missing.
func (s *server) renewIsConfirmed(member string) bool {
	var got struct{ Missing []struct{ Gateway string } }
	s.api("POST", "/v1/members/"+member+"/renew", "").ok(&got)
	return len(got.Missing) == 0
}

func TestRefusedTokensStayRefused(t *testing.T) {
	t.Parallel()
	r := startRoomsWithServer(t, 1)
	old := func(member string) http.Header { return bearer(r.sign(jwt.MapClaims{"sub": member, "iat": 1})) }
	isRefused := func(s *server, member string) bool {
		return s.refused("", old(member)).StatusCode == http.StatusUnauthorized
	}
	stored := func(n string) {
		t.Helper()
		eventually(t, func() bool { return r.db.SQL("SELECT count(*) FROM starling.renewals")[0] == n }, "renewals are stored")
	}
	failOver := replicate(r.server)
	eventually(t, func() bool { return r.gws[0].renewIsConfirmed("ann") }, "the database is back")
	failOver()
	stored("1")

	r.server.Stop()
	require.False(t, r.gws[0].renewIsConfirmed("ben"))
	require.True(t, isRefused(r.gws[0], "ben"))
	r.connect(0, "cleo")
	r.server.Start()
	stored("2")

	r.gws[0].Stop()
	s := serve(t, r.edit)
	require.True(t, isRefused(s, "ann"), "after a restart")
	require.True(t, isRefused(s, "ben"), "after a restart")
	s.dialRaw("", bearer(r.sign(jwt.MapClaims{"sub": "ann", "iat": time.Now().Unix()}))).expect("welcome")

	s.Stop()
	r.server.Stop()
	ann := serve(t, r.edit).dialRaw("", old("ann"))
	ann.expect("welcome")
	r.server.Start()
	ann.await(protocol.TypeRenew)
}

func TestRestoringEveryKeepGivesAGap(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 1)
	const isClean = "SELECT clean FROM starling.progress ORDER BY n DESC LIMIT 1"
	r.post("chat:1", "ann", "kept")
	offset := r.gws[0].history("chat:1", "limit=0").Offset
	r.add("chat:1", "ann")
	r.gws[0].Stop()
	require.Equal(t, []string{"t"}, r.db.SQL(isClean))

	r.gws = serveCluster(t, 1, func(c *gateway.Config, o *gateway.Options) {
		r.edit(c, o)
		c.History.Rules = nil
	})
	r.post("chat:1", "ann", "not kept")
	eventually(t, func() bool { return r.db.SQL(isClean)[0] == "f" }, "the gateway has reached the database")
	r.gws[0].Stop()

	r.start(1)
	joined := r.connect(0, "ann").ask("join", `{"channel":"chat:1","after":%q}`, offset)
	require.Equal(t, false, joined.get(t, "recovered"))
}
