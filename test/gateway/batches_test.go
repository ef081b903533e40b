package gateway_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"
)

// A client's message reaches gateways without subscribers with the next batch. Whatever follows the
// answer there finds it nevertheless.
func TestAnsweredMessageIsKnownAtEveryGateway(t *testing.T) {
	t.Parallel()
	const (
		join    = `{"type":"join",%s"payload":{"channel":%q,"presence":"none"}}`
		publish = `{"type":"publish","id":2,"payload":{"channel":%q,"type":"m","payload":1,"key":"k"}}`
	)
	gateways := serveCluster(t, 3, set(`history.rules=[{channels: ["r*"]}]`))
	ann := gateways[0].member("ann")
	for i, other := range gateways[1:] { // one of them confirms the message, and the other lacks it
		phone := other.member("ann")
		retry := func(id string) func(channel, mid string) {
			return func(channel, mid string) {
				phone.say(join, id, channel)
				if phone.say(publish, channel); id != "" {
					phone.reply()
				}
				require.Equal(t, mid, phone.reply().get(t, "mid"), channel)
			}
		}
		page := func(channel string) (mids []string) {
			var page struct{ Messages []struct{ MID string } }
			other.api(http.MethodGet, "/v1/channels/"+channel+"/history", "").ok(&page)
			for _, m := range page.Messages {
				mids = append(mids, m.MID)
			}
			return mids
		}
		for name, follow := range map[string]func(channel, mid string){
			"r:retry": retry(`"id":1,`), "r:hasty-retry": retry(""), "plain:retry": retry(`"id":1,`),
			"r:page": func(channel, mid string) { require.Equal(t, []string{mid}, page(channel)) },
			"r:edit": func(channel, mid string) {
				other.api(http.MethodPut, "/v1/channels/"+channel+"/messages/"+mid, `{"payload":2}`).ok(new(any))
			},
			"r:answer": func(channel, mid string) {
				var later struct{ MID string }
				other.api(http.MethodPost, "/v1/channels/"+channel+"/publish", `{"type":"m"}`).ok(&later)
				require.Equal(t, []string{mid, later.MID}, page(channel))
			},
		} {
			channel := fmt.Sprint(name, i)
			ann.say(join, `"id":1,`, channel)
			ann.reply()
			ann.say(publish, channel)
			follow(channel, ann.reply().get(t, "mid").(string))
		}
	}
}
