package gateway_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// Every command on the page works as shown, in order, and returns the fields shown.
func TestAPIPageCommands(t *testing.T) {
	t.Parallel()
	curl, err := exec.LookPath("curl")
	require.NoError(t, err, "this test runs curl: install it")
	bash, err := exec.LookPath("sh")
	require.NoError(t, err)
	page, err := os.ReadFile("../../docs/http-api.md")
	require.NoError(t, err)
	more, err := os.ReadFile("../../docs/open-messages.md")
	require.NoError(t, err)
	page = append(page, more...)
	blocks := regexp.MustCompile("(?s)```sh curl\n(.*?)```\n```json answer\n(.*?)```")
	examples := blocks.FindAllStringSubmatch(string(page), -1)
	require.Len(t, examples, strings.Count(string(page), "```sh curl"), "each command has an answer")
	require.GreaterOrEqual(t, len(examples), 8)

	s := serve(t, func(cfg *gateway.Config, o *gateway.Options) {
		withAPI(t)(cfg, o)
		o.Authenticator = tokenless{}
		configure(cfg, `history.rules=[{channels: ["orders:*"]}]`)
	})
	ann := s.member("ann")
	ann.join("orders:42")
	for _, example := range examples {
		cmd := exec.CommandContext(t.Context(), bash, "-c", example[1])
		cmd.Env = append(os.Environ(), "STARLING="+s.client.URL, "KEY="+shopKey)
		got, err := cmd.Output()
		require.NoError(t, err, "%s, with %s", example[1], curl)
		var want, have any
		require.NoError(t, json.Unmarshal([]byte(example[2]), &want), example[2])
		require.NoError(t, json.Unmarshal(got, &have), "%s", got)
		require.Equal(t, shape(want), shape(have), "%s\nanswered %s", example[1], got)
	}
	for _, typ := range []string{
		"order.paid", "order.sent", "order.sent", protocol.TypeRead, hub.TypeEdited, hub.TypeDeleted, hub.TypeDeleted,
		protocol.TypeRenew, "error",
	} {
		ann.expect(typ)
	}
	require.Equal(t, "disconnected by the application: signed out", ann.expectClose(1008))
}

// tokenless identifies anonymous clients, but gateways think that they have tokens.
type tokenless struct{ auth.Anonymous }

// Renew implements [auth.TokenVerifier].
func (tokenless) Renew(context.Context, string) (auth.Identity, error) {
	return auth.Identity{}, errors.New("no token")
}

// shape replaces values that differ between runs with their types.
func shape(value any) any {
	switch v := value.(type) {
	case map[string]any:
		out := make(map[string]any, len(v))
		for name, field := range v {
			_, isText := field.(string)
			isPosition := name == "read" && isText
			if isPosition || slices.Contains([]string{"mid", "id", "connectedAt", "detail", "ts", "offset", "next"}, name) {
				field = fmt.Sprintf("a %T", field)
			}
			out[name] = shape(field)
		}
		return out
	case []any:
		out := make([]any, len(v))
		for i := range v {
			out[i] = shape(v[i])
		}
		return out
	default:
		return value
	}
}
