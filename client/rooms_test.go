package client_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/client"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// serveRooms starts a gateway with a database and rules for roles, and connects Ann.
func serveRooms(t *testing.T) (*postgrestest.Database, *client.Client) {
	t.Helper()
	db, s, token := startRooms(t)
	return db, connect(t, s.url(), client.Options{Token: token})
}

// startRooms starts that gateway, and returns Ann's token. The channels "plain*" have no features.
func startRooms(t *testing.T, edits ...func(*gateway.Config)) (_ *postgrestest.Database, _ *server, token string) {
	t.Helper()
	db, key := databases.Database(t), strings.Repeat("0123456789abcdef", 2)
	s := serve(t, func(cfg *gateway.Config, _ *gateway.Options) {
		keys := []settings.TokenKey{{Name: "key", SecretRef: *gatewaytest.Secret(t, cfg, key)}}
		cfg.Auth = settings.Auth{Type: settings.JWT, JWT: &settings.Tokens{Keys: keys}}
		secret := keys[0].SecretRef.Name
		require.NoError(t, os.WriteFile(filepath.Join(cfg.Secrets, secret, "url"), []byte(db.URL()), 0o600))
		require.NoError(t, json.Unmarshal(fmt.Appendf(nil, `{
			"storage": {"postgres": {"urlSecretRef": {"name": %q, "key": "url"}}},
			"history": {"rules": [
				{"channels": ["plain*"], "keep": "1h"}, {"channels": ["*"], "keep": "1h", "notify": true, "files": true, "search": true, "blocks": true, "reports": true}
			]},
			"auth": {"rules": [
				{"channels": ["*"], "allow": ["join", "presence", "history"], "to": {"type": "Membership"}},
				{"channels": ["files"], "allow": ["publish"], "to": {"type": "Membership"}},
				{"channels": ["*"], "allow": ["delete"], "to": {"type": "Membership", "roles": ["moderator"]}}
			]}
		}`, secret), &cfg.Settings))
		for _, edit := range edits {
			edit(cfg)
		}
	})
	eventually(t, func() bool { return len(db.SQL("SELECT 1 FROM pg_proc WHERE proname = 'set_member'")) > 0 }, "the schema")
	claims := jwt.MapClaims{"sub": "ann", "exp": time.Now().Add(time.Hour).Unix()}
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString([]byte(key))
	require.NoError(t, err)
	return db, s, token
}

func TestANewRoleReachesAJoinedClient(t *testing.T) {
	t.Parallel()
	db, c := serveRooms(t)
	db.SQL("SELECT starling.add_member('r', 'ann')")
	ch, saw := join(t, c, "r", client.PresenceFull)
	require.ElementsMatch(t, []client.Action{client.ActionJoin, client.ActionPresence, client.ActionHistory}, ch.Allowed())

	db.SQL("SELECT starling.set_member('r', 'ann', role => 'moderator')")
	eventually(t, func() bool {
		return len(of[client.Allowed](saw)) > 0 && len(of[client.MembershipsChanged](saw)) > 0
	}, "the events")
	require.True(t, ch.May(client.ActionDelete))
	eventually(t, func() bool {
		list, _, _ := ch.Memberships(within(t), "", 0)
		return slices.Equal(list, []client.Membership{{Member: "ann", Role: "moderator"}})
	}, "the role")
}

func TestTheTotalLeavesOutMutedAndHiddenRooms(t *testing.T) {
	t.Parallel()
	db, c := serveRooms(t)
	db.SQL(`SELECT starling.set_member('r' || i, 'ann', data => to_jsonb(i)) FROM generate_series(1, 120) i`)
	db.SQL(`SELECT starling.publish('r' || i, 'message', '{}', 'ben') FROM generate_series(1, 120) i`)
	total := followTotal(t, c.TotalUnread)
	becomes := func(want int64) {
		t.Helper()
		eventually(t, func() bool { return total.Load() == want }, "a total of %d", want)
	}
	becomes(120)
	// On a busy machine, the database may be unavailable.
	eventually(t, func() bool { return c.Mute(within(t), "r1", true) == nil }, "muting")
	eventually(t, func() bool { return c.Hide(within(t), "r2", true) == nil }, "hiding")
	becomes(118)
	for entries, err := range c.Inbox(within(t), 0) {
		require.NoError(t, err)
		require.Len(t, entries, 119)
		muted := slices.DeleteFunc(entries, func(e client.InboxEntry) bool { return !e.Muted })
		require.Len(t, muted, 1)
		require.Equal(t, "1", muted[0].Data)
		break
	}
	db.SQL(`SELECT starling.publish('r2', 'message', '{}', 'ben')`)
	becomes(120)
}
