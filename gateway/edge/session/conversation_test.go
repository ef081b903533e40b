package session_test

import (
	"bufio"
	"context"
	"flag"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/gateway/gatewaytest/raw"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

var update = flag.Bool("update", false, "update testdata/conversation.txt")

// A talker is a client in the conversation.
type talker struct {
	*websocket.Conn
	name        string
	offset, mid string // the latest ones
}

var (
	changing = regexp.MustCompile(`("(?:ts|connId|mid|offset)":|"read":\{"chat":)("[^"]+"|\d{13})`)
	latest   = regexp.MustCompile(`"(mid|offset)":"([^"]*)"`)
)

// heard returns the frames that have arrived, without what changes from run to run.
func (c *talker) heard(t *testing.T) (lines string) {
	t.Helper()
	require.NoError(t, c.WriteMessage(websocket.TextMessage, []byte(`{"type":"ping","payload":"end"}`)))
	for {
		_, frame, err := c.ReadMessage()
		require.NoError(t, err)
		if strings.Contains(string(frame), `"payload":"end"`) {
			return lines
		}
		for _, field := range latest.FindAllStringSubmatch(string(frame), -1) {
			if field[1] == "mid" {
				c.mid = field[2]
			} else {
				c.offset = field[2]
			}
		}
		lines += c.name + "< " + changing.ReplaceAllString(string(frame), `$1…`) + "\n"
	}
}

// The file has what clients say, and what each client hears then.
func TestConversation(t *testing.T) {
	const path = "testdata/conversation.txt"
	s := gatewaytest.Start(t, func(cfg *gateway.Config, _ *gateway.Options) {
		cfg.Presence.DisconnectGrace = "0s"
		cfg.History.Rules = []settings.HistoryRule{{Channels: []string{"chat"}}}
	})
	var all []*talker
	for _, name := range []string{"ann.1", "ann.2", "bob.1", "cem.1"} {
		member, _, _ := strings.Cut(name, ".")
		conn := raw.Connect(t, "ws://"+s.Address()+"/ws?member="+member, nil).Socket
		all = append(all, &talker{Conn: conn, name: name})
		require.Contains(t, all[len(all)-1].heard(t), `"welcome"`)
	}
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	var got strings.Builder
	for line := range strings.Lines(string(text)) {
		name, request, isRequest := strings.Cut(line, "> ")
		if i := slices.IndexFunc(all, func(c *talker) bool { return c.name == name }); isRequest && i >= 0 {
			fmt.Fprint(&got, line)
			request = strings.NewReplacer("$offset", all[i].offset, "$mid", all[i].mid).Replace(request)
			require.NoError(t, all[i].WriteMessage(websocket.TextMessage, []byte(request)))
			fmt.Fprint(&got, all[i].heard(t)) // first, because the others hear it afterwards
			for j, c := range all {
				if j != i {
					fmt.Fprint(&got, c.heard(t))
				}
			}
		} else if strings.HasPrefix(line, "#") || line == "\n" {
			fmt.Fprint(&got, line)
		}
	}
	if *update {
		require.NoError(t, os.WriteFile(path, []byte(got.String()), 0o600))
		return
	}
	require.Equal(t, string(text), got.String())
}

// A browser that reconnects to an event stream gets what it missed in each channel, once.
func TestStreamsContinue(t *testing.T) {
	s := gatewaytest.Start(t, func(cfg *gateway.Config, _ *gateway.Options) {
		cfg.History.Rules = []settings.HistoryRule{{Channels: []string{"a", "b"}}}
	})
	lastID := ""
	// follow reads until a text has come n times.
	follow := func(n int, until string) (text string) {
		ctx, cancel := context.WithTimeout(t.Context(), gatewaytest.Patience)
		defer cancel()
		const path = "/v1/events?member=ann&presence=none&limit=1&channel=plain&channel=a&channel=b"
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+s.Address()+path, nil)
		require.NoError(t, err)
		request.Header.Set("Last-Event-ID", lastID)
		response, err := http.DefaultClient.Do(request)
		require.NoError(t, err)
		defer func() { _ = response.Body.Close() }()
		for lines := bufio.NewScanner(response.Body); strings.Count(text, until) < n && lines.Scan(); {
			if id, ok := strings.CutPrefix(lines.Text(), "id: "); ok {
				lastID = id
			}
			text += lines.Text() + "\n"
		}
		return text
	}
	publish := func(channel, message string) {
		_, err := s.Hub().Publish(channel, message, nil, hub.PublishOptions{})
		require.NoError(t, err)
	}
	publish("a", "first")
	require.Contains(t, follow(2, protocol.StreamJoined), `"first"`)
	for _, channel := range []string{"b", "a", "b"} {
		publish(channel, "missed")
	}
	text := follow(3, `"missed"`)
	require.Equal(t, 2, strings.Count(text, `"recovered":true`), text)
	require.NotContains(t, text, `"first"`)
}
