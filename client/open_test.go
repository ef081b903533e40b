package client_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/client"
	"github.com/starling-realtime/starling/gateway"
	"github.com/starling-realtime/starling/gateway/gatewaytest"
)

// appended returns the items that a program has got for a message, with their indexes.
func appended(events *record, mid string) (list []string) {
	for _, e := range of[client.Appended](events) {
		for i, item := range e.Items {
			if e.MID == mid {
				list = append(list, fmt.Sprintf("%d:%s", e.At+i, item))
			}
		}
	}
	return list
}

func TestPiecesArriveOnceAndInOrder(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		_, p, ch, events := s.start()
		piece := func(mid string, at int, items string) {
			p.tell("starling:appended", fmt.Sprintf(`"mid":%q,"at":%d,"items":[%s]`, mid, at, items))
			synctest.Wait()
		}
		piece("a", 3, "3,4")
		piece("a", 0, "0")
		require.Empty(t, appended(events, "a"), "the message comes first")
		p.say(`{"type":"turn","channel":"r","mid":"a","payload":{"State":1,"state":"open","items":[]},"ts":1}`)
		piece("a", 0, "0,1")
		piece("a", 1, "1,2,3")
		piece("a", 0, "0")
		p.tell("starling:edited", `"mid":"a","rev":1,"payload":{"state":"done"}`)
		piece("a", 5, "5")

		piece("paged", 1, "1,2")
		page := async(func() (bool, error) { _, more, err := ch.History(t.Context(), "", 0); return more, err })
		p.reply(p.expect("history"), `{"messages":[{"type":"turn","mid":"paged","payload":{"state":"open","items":[0,1]}}]}`)
		_, err := page()
		require.NoError(t, err)

		piece("earlier", 8, "8")
		piece("earlier", 7, "7")
		time.Sleep(time.Second)
		piece("earlier", 11, "11")
		p.tell("gap", `"gateway":"*"`)
		piece("earlier", 12, "12")
		time.Sleep(time.Second)
		synctest.Wait()
		require.Equal(t, []string{"0:0", "1:1", "2:2", "3:3", "4:4"}, appended(events, "a"))
		require.Equal(t, []string{"2:2"}, appended(events, "paged"))
		require.Equal(t, []string{"7:7", "8:8", "12:12"}, appended(events, "earlier"))
	})
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// serveAnswers starts gateways with history, and returns options for a writer.
func serveAnswers(t *testing.T, n int) ([]*gatewaytest.Server, client.OpenOptions) {
	t.Helper()
	key := strings.Repeat("k", 32)
	gws := gatewaytest.StartMesh(t, n, func(cfg *gateway.Config, _ *gateway.Options) {
		cfg.Auth.APIKeysSecretRef = gatewaytest.Secret(t, cfg, "app "+key)
		cfg.History.Rules = []settings.HistoryRule{{Channels: []string{"ai*"}}}
	}).Servers
	return gws, client.OpenOptions{URL: gws[0].Client.URL, Key: key, Type: "turn", HTTPClient: gws[0].Client.Client()}
}

// Appends rotate over the gateways, 30 % of the responses are lost, and a gateway stops.
func TestWriterKeepsTheTextExact(t *testing.T) {
	t.Parallel()
	gws, opts := serveAnswers(t, 3)
	_, events := join(t, connect(t, (&server{gws[0]}).url()+"?member=ann", client.Options{}), "ai/..", client.PresenceNone)
	random, requests, direct := rand.New(rand.NewPCG(1, 1)), 0, opts.HTTPClient.Transport
	opts.HTTPClient = &http.Client{Transport: roundTripper(func(r *http.Request) (*http.Response, error) {
		requests++
		r.URL.Host = gws[requests%3].Address()
		response, err := direct.RoundTrip(r)
		if err == nil && random.IntN(10) < 3 {
			return nil, errors.Join(errors.New("response lost"), response.Body.Close())
		}
		return response, err
	})}
	w, err := client.Open(within(t), "ai/..", opts)
	require.NoError(t, err)
	text := ""
	for i := range 200 {
		if i == 100 {
			gws[2].Stop()
		}
		token := fmt.Sprint("<", i, "🐦")
		text += token
		require.NoError(t, w.Add(map[string]string{"id": "1", "delta": token}))
		time.Sleep(5 * time.Millisecond)
	}
	state, err := w.End(client.MessageDone)
	require.NoError(t, err)
	require.Equal(t, client.MessageDone, state)
	eventually(t, func() bool { return len(of[client.Edited](events)) > 0 }, "the end")
	require.JSONEq(t, fmt.Sprintf(`{"state":"done","items":[{"id":"1","delta":""},%q]}`, text),
		string(of[client.Edited](events)[0].Payload))
	require.Len(t, of[client.Message](events), 1)

	var unpacker client.Unpacker
	live := ""
	for _, e := range of[client.Appended](events) {
		for _, item := range e.Items {
			var chunk struct{ ID, Delta string }
			if data := unpacker.Unpack(item); data != nil {
				require.NoError(t, json.Unmarshal(data, &chunk))
				require.Equal(t, "1", chunk.ID)
				live += chunk.Delta
			}
		}
	}
	require.NotEmpty(t, live)
	require.True(t, strings.HasPrefix(text, live), "the end can overtake the last pieces")
}

func TestWriterLearnsWhyItsMessageEnds(t *testing.T) {
	t.Parallel()
	gws, opts := serveAnswers(t, 2)
	ch, events := join(t, connect(t, (&server{gws[1]}).url()+"?member=ann", client.Options{}), "ai", client.PresenceNone)
	ctx, cancel := context.WithCancel(t.Context())
	silent, err := client.Open(ctx, "ai", opts)
	require.NoError(t, err)
	cancel() // the user's tab was closed
	require.NoError(t, silent.Add("so far"))
	eventually(t, func() bool { return len(appended(events, silent.MID)) == 1 }, "the item")
	state, err := ch.Stop(within(t), silent.MID)
	require.NoError(t, err)
	require.Equal(t, client.MessageStopped, state)
	eventually(t, func() bool { return silent.Context().Err() != nil }, "the writer learns of the stop")
	require.ErrorIs(t, silent.Add("late"), client.ErrEnded)
	state, err = silent.End(client.MessageDone)
	require.NoError(t, err)
	require.Equal(t, client.MessageStopped, state)

	opts.IdempotencyKey = "k"
	large, err := client.Open(within(t), "ai", opts)
	require.NoError(t, err)
	opts.Payload = map[string]int{"request": 2}
	_, err = client.Open(within(t), "ai", opts)
	require.ErrorContains(t, err, "differs from an earlier request")
	require.NoError(t, large.Add(strings.Repeat("x", 100_000)))
	state, err = large.End(client.MessageDone)
	require.ErrorContains(t, err, "messageBytes")
	require.Equal(t, client.MessageFailed, state)

	_, err = client.Open(within(t), "other", opts)
	require.ErrorContains(t, err, "no history")
	opts.URL = "ws://" + gws[0].Address()
	_, err = client.Open(within(t), "ai", opts)
	require.ErrorContains(t, err, "URL must be")
}

// addAll adds chunks, which are JSON.
func addAll(t *testing.T, w *client.Writer, chunks ...string) {
	t.Helper()
	for _, chunk := range chunks {
		require.NoError(t, w.Add(json.RawMessage(chunk)))
	}
}

func TestWriterStoresWhatTheAISDKKeeps(t *testing.T) {
	t.Parallel()
	gws, opts := serveAnswers(t, 1)
	ch, events := join(t, connect(t, (&server{gws[0]}).url()+"?member=ann", client.Options{}), "ai", client.PresenceNone)
	version := func(i int) string {
		return fmt.Sprintf(`{"type":"data-d","id":"1","data":"%s%d"}`, strings.Repeat("x", 5000), i)
	}
	const output = `{"type":"tool-output-available","toolCallId":"c","output":2}`
	for _, state := range []client.MessageState{client.MessageDone, client.MessageStopped} {
		w, err := client.Open(within(t), "ai", opts)
		require.NoError(t, err)
		addAll(t, w, version(0), `{"type":"tool-output-available","toolCallId":"c","output":1,"preliminary":true}`, output)
		for i := 1; i <= 250; i++ {
			addAll(t, w, `{"delta":"a"}`, version(i), `{"type":"data-secret","data":4711,"transient":true}`)
		}
		addAll(t, w, `{"delta":"\ud83d"}`)
		has := func(text string) func() bool {
			return func() bool { return strings.Contains(fmt.Sprintf("%s", appended(events, w.MID)), text) }
		}
		eventually(t, func() bool { return len(appended(events, w.MID)) > 250 }, "the text before the emoji")
		addAll(t, w, `{"delta":"\ude42"}`)
		eventually(t, has(`ude42`), "the emoji")
		if state == client.MessageStopped {
			_, err = ch.Stop(within(t), w.MID)
			require.NoError(t, err)
		}
		got, err := w.End(client.MessageDone)
		require.NoError(t, err)
		require.Equal(t, state, got)
		page, _, err := ch.History(within(t), "", 1)
		require.NoError(t, err)
		require.JSONEq(t, fmt.Sprintf(`{"state":%q,"items":[%s,%s,{"delta":""},"%s🙂"]}`,
			state, version(250), output, strings.Repeat("a", 250)), string(page[0].Payload))
	}
	passed := ""
	for _, m := range of[client.Message](events) {
		passed += string(m.Payload)
	}
	require.Equal(t, 500, strings.Count(passed, `"data":4711`))
	require.Contains(t, passed, `x250"`)
}

func TestWriterDropsMetadataThatChangesNothing(t *testing.T) {
	t.Parallel()
	gws, opts := serveAnswers(t, 1)
	ch, _ := join(t, connect(t, (&server{gws[0]}).url()+"?member=ann", client.Options{}), "ai", client.PresenceNone)
	const a, b = `{"type":"message-metadata","messageMetadata":1}`, `{"type":"message-metadata","messageMetadata":2}`
	w, err := client.Open(within(t), "ai", opts)
	require.NoError(t, err)
	addAll(t, w, a, `"x"`, a, `"y"`, b, a)
	_, err = w.End(client.MessageDone)
	require.NoError(t, err)
	page, _, err := ch.History(within(t), "", 1)
	require.NoError(t, err)
	require.JSONEq(t, `{"state":"done","items":[`+a+`,"xy",`+b+`,`+a+`]}`, string(page[0].Payload))
}

func TestAnAnswerThatWasCutOffIsNotDone(t *testing.T) {
	t.Parallel()
	gws, opts := serveAnswers(t, 1)
	ch, _ := join(t, connect(t, (&server{gws[0]}).url()+"?member=ann", client.Options{}), "ai", client.PresenceNone)
	for chunks, want := range map[string]client.MessageState{
		`{"type":"text-end"} {"type":"finish"}`:                                              client.MessageDone,
		`{"type":"text-delta"}`:                                                              client.MessageStopped,
		`{"type":"text-end"} {"type":"tool-input-start"}`:                                    client.MessageStopped,
		`{"type":"text-end"} {"type":"abort"}`:                                               client.MessageStopped,
		`{"type":"finish","finishReason":"interrupted"}`:                                     client.MessageStopped,
		`{"type":"error","errorText":"no"} {"type":"abort"}`:                                 client.MessageFailed,
		`{"type":"text-end"} {"type":"start-step"}`:                                          client.MessageStopped,
		`{"type":"finish"} {"type":"start"}`:                                                 client.MessageStopped,
		`{"type":"finish"} {"type":"start-step"} {"type":"finish-step"}`:                     client.MessageStopped,
		`{"type":"start-step"} {"type":"text-end"} {"type":"finish","finishReason":"other"}`: client.MessageDone,
		`{"type":"finish","finishReason":"other"}`:                                           client.MessageStopped,
		`{"type":"text-end"} {"type":"finish","finishReason":"length"}`:                      client.MessageStopped,
	} {
		w, err := client.Open(within(t), "ai", opts)
		require.NoError(t, err)
		addAll(t, w, strings.Fields(`{"type":"start"} {"type":"text-start"} `+chunks)...)
		state, err := w.End(client.MessageDone)
		require.NoError(t, err)
		require.Equal(t, want, state, chunks)
		page, _, err := ch.History(within(t), "", 1)
		require.NoError(t, err)
		require.Regexp(t, `{"type":"(abort|finish)"[^{]*$`, string(page[0].Payload))
	}
}

func TestOnlyOneCallGetsAWriter(t *testing.T) {
	t.Parallel()
	_, opts := serveAnswers(t, 1)
	direct, isLost := opts.HTTPClient.Transport, true
	lossy := opts
	lossy.HTTPClient = &http.Client{Transport: roundTripper(func(r *http.Request) (*http.Response, error) {
		response, err := direct.RoundTrip(r)
		if err == nil && isLost {
			isLost = false
			return nil, errors.Join(errors.New("response lost"), response.Body.Close())
		}
		return response, err
	})}
	opts.IdempotencyKey, lossy.IdempotencyKey = "k", "k"
	w, err := client.Open(within(t), "ai", lossy)
	require.NoError(t, err)
	_, err = client.Open(within(t), "ai", opts)
	require.ErrorContains(t, err, "differs from an earlier request")
	state, err := w.End(client.MessageDone)
	require.NoError(t, err)
	require.Equal(t, client.MessageDone, state)
}
