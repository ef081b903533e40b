package client

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
)

func FuzzClientsAndGatewaysFindTheSameMentions(f *testing.F) {
	others := func(n int) string {
		var list strings.Builder
		for i := range n {
			fmt.Fprintf(&list, `"m%d",`, i)
		}
		return list.String()
	}
	for _, payload := range []string{
		`{"mentions":[{"id":"ann"}],"notify":["ann"]}`, `{"notify":["ann"],"mentions":[null,7,"ann",{"ID":"ann"}]}`,
		`{"Mentions":[{"id":"ann"}],"notify":"ann"}`, `{"\u006eotify":["\u0061nn"]}`, `{"notify":["ann"],"notify":[]}`,
		`["notify"]`, `{"text":{"notify":["ann"]}}`, `{"notify":[` + others(50) + `"ann"]}`,
		`{"notify":[` + others(49) + `"m0","ben","","\n",7,"` + strings.Repeat("x", 201) + `","ann"]}`,
		`{"mentions":[{"id":"cy"}],"notify":[` + others(49) + `"ann"]}`,
	} {
		f.Add(payload, "ben")
		f.Add(payload, "ann")
	}
	f.Fuzz(func(t *testing.T, payload, from string) {
		var m message.Message
		m.From, m.Payload = from, []byte(payload)
		want := unnamed
		for _, name := range m.Names() {
			if name.Member == "ann" {
				want = map[bool]naming{true: mentioned, false: notified}[name.IsDirect]
			}
		}
		require.Equal(t, want, namingOf("ann", from, m.Payload))
	})
}
