package compat

import (
	"errors"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"
)

// endedPayload is that of a message after open and end.
const endedPayload = `{"state":"done","items":["a🐦b"]}`

// open opens a message with two items, and returns the path for more.
func (g *gateway) open(t *testing.T, channel string) (path string) {
	t.Helper()
	var opened struct{ MID string }
	g.api(t, http.MethodPost, "/channels/"+channel+"/open", object{"type": "turn", "leaseSeconds": 600}, &opened)
	path = "/channels/" + channel + "/messages/" + opened.MID + "/append"
	g.api(t, http.MethodPost, path, object{"at": 0, "items": []string{"a", "🐦"}}, nil)
	return path
}

// end adds a third item, and ends the message.
func (g *gateway) end(t *testing.T, path string) {
	t.Helper()
	g.api(t, http.MethodPost, path, object{"at": 2, "items": []string{"b"}, "end": "done"}, nil)
}

// shareKey checks that a gateway refuses another turn with a key that the first one has accepted.
func shareKey(t *testing.T, channel string, first, second *gateway) {
	t.Helper()
	open := func(g *gateway) error {
		body := object{"type": "turn", "payload": object{"device": g.Name}, "leaseSeconds": 600}
		url := "http://" + g.Address() + "/v1/channels/" + channel + "/open"
		return call(t, http.MethodPost, url, body, nil, "Idempotency-Key", "k")
	}
	eventually(t, func() error { return open(first) })
	var page struct{ Messages []struct{ MID string } }
	eventually(t, func() error {
		second.api(t, http.MethodGet, "/channels/"+channel+"/history", nil, &page)
		if len(page.Messages) == 0 {
			return errors.New("the turn has not arrived")
		}
		return nil
	})
	require.ErrorContains(t, open(second), "idempotency_key_reused")
	first.api(t, http.MethodPost, "/channels/"+channel+"/messages/"+page.Messages[0].MID+"/append",
		object{"at": 0, "end": "done"}, nil)
}
