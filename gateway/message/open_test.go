package message_test

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/starling-realtime/starling/gateway/message"
)

// However items are cut into pieces, a page has them all, the end joins the strings, and the last
// piece knows enough to keep both within their limits.
func TestPiecesAreAssembled(t *testing.T) {
	item := rapid.OneOf(
		rapid.String().AsAny(), rapid.SampledFrom([]any{`"`, `\`, "🐦", `"]`, nil, 1.5, []any{"x"}, map[string]any{"delta": ""}}),
	)
	rapid.Check(t, func(t *rapid.T) {
		m := plain()
		var err error
		m.Payload, err = message.Opening(json.RawMessage(rapid.SampledFrom([]string{"", "{ }", `{"q": {"items": []}}`}).Draw(t, "payload")))
		require.NoError(t, err)
		items := rapid.SliceOf(item).Draw(t, "items")
		var pieces []message.Message
		var last *message.Message
		for chunk := range slices.Chunk(items, rapid.IntRange(1, 5).Draw(t, "batch")) {
			var raw []json.RawMessage
			for _, x := range chunk {
				b, err := json.MarshalIndent(x, "", " ")
				require.NoError(t, err)
				raw = append(raw, b)
			}
			if rapid.Bool().Draw(t, "overlaps") {
				pieces = append(pieces, m.Piece(last, raw[:1]))
			}
			last = new(m.Piece(last, raw))
			pieces = append(pieces, *last)
		}
		joined, size := []any{}, len(m.Payload)+message.EndBytes
		for i, x := range items {
			if text, ok := x.(string); ok && i > 0 {
				if _, ok := items[i-1].(string); ok {
					joined[len(joined)-1] = joined[len(joined)-1].(string) + text
					continue
				}
			}
			joined = append(joined, x)
		}
		if last != nil {
			size += last.Growth.Size
		}
		for state, want := range map[message.State][]any{message.Open: append([]any{}, items...), message.Stopped: joined} {
			payload, length := m.Assemble(state, pieces)
			var got struct {
				State message.State
				Items []any
			}
			require.NoError(t, json.Unmarshal(payload, &got))
			require.Equal(t, []any{state, want, len(items)}, []any{got.State, got.Items, length})
			require.LessOrEqual(t, len(payload), map[message.State]int{message.Open: 2 * size, message.Stopped: size}[state])
		}
	})
}

func FuzzOpening(f *testing.F) {
	f.Add([]byte(`{"q": [1]}`), []byte(`["a", {}]`))
	f.Fuzz(func(t *testing.T, object, items []byte) {
		m := plain()
		var err error
		if m.Payload, err = message.Opening(object); err != nil {
			return
		}
		piece := m.Piece(nil, nil)
		piece.Payload = items
		payload, _ := m.Assemble(message.Done, []message.Message{piece})
		require.True(t, json.Valid(payload), "%s", payload)
	})
}
