package ask_test

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/hub"
)

// A peer is a cluster with one other gateway. It records the last question.
type peer struct {
	ask.Handlers
	question string
}

func (p *peer) Ask(ctx context.Context, kind string, body []byte, _ ...hub.Boot) ([]ask.Reply, error) {
	p.question = string(body)
	answer, err := p.Handlers[kind](ctx, "gw-0", body)
	return []ask.Reply{{Node: "gw-1", Body: answer, Err: err}}, nil
}

func one[Q, A any](t *testing.T, p *peer, kind ask.Kind[Q, A], question Q) ask.Result[A] {
	t.Helper()
	results, err := kind.Ask(t.Context(), p, question)
	require.NoError(t, err)
	require.Len(t, results, 1)
	return results[0]
}

// Gateways of the previous release read these bytes.
func TestBodiesAreJSONOrEmpty(t *testing.T) {
	const (
		length ask.Kind[string, int]    = "length"
		news   ask.Kind[int, ask.None]  = "news"
		isOpen ask.Kind[ask.None, bool] = "open"
	)
	p, heard := &peer{Handlers: ask.Handlers{}}, 0
	length.Answer(p.Handlers, func(s string) int { return len(s) })
	ask.Hear(news, p.Handlers, func(n int) { heard = n })
	isOpen.Answer(p.Handlers, func(ask.None) bool { return true })

	require.Equal(t, ask.Result[int]{Node: "gw-1", Body: []byte("3"), Answer: 3}, one(t, p, length, "abc"))
	require.Equal(t, `"abc"`, p.question)
	require.Equal(t, ask.Reply{Node: "gw-1"}, one(t, p, news, 7).Reply)
	require.Equal(t, 7, heard)
	require.True(t, one(t, p, isOpen, ask.None{}).Answer)
	require.Empty(t, p.question)
}

func TestFailuresOfOneGatewayAreInItsResult(t *testing.T) {
	p := &peer{Handlers: ask.Handlers{}}
	ask.Kind[bool, int]("k").Handle(p.Handlers, func(_ context.Context, from string, fails bool) (int, error) {
		if fails {
			return 0, errors.New("not for " + from)
		}
		return 1, nil
	})
	require.EqualError(t, one(t, p, ask.Kind[bool, int]("k"), true).Err, "not for gw-0")
	require.ErrorContains(t, one(t, p, ask.Kind[string, int]("k"), "?").Err, "cannot unmarshal string")
	require.ErrorContains(t, one(t, p, ask.Kind[bool, string]("k"), false).Err, "cannot unmarshal number")
}

func TestStandaloneGatewayGetsNoResults(t *testing.T) {
	results, err := ask.Kind[int, int]("k").Ask(t.Context(), nil, 1)
	require.NoError(t, err)
	require.Empty(t, results)
}
