package hub

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// A shortConn makes offsets whole, as clients do.
type shortConn struct {
	id, offset string
	wants      bool
	last       *Event
}

func (c *shortConn) ID() string              { return c.id }
func (*shortConn) OnClose(func())            {}
func (c *shortConn) WantsShortOffsets() bool { return c.wants }

func (c *shortConn) Deliver(e *Event) error {
	if e.Offset != "" {
		c.last, c.offset = e, wholeOffset(c.offset, e.Offset)
	}
	return nil
}

func wholeOffset(previous, offset string) string {
	parts := strings.Split(offset, ".")
	if len(parts) == 1 {
		return offset
	}
	head, _ := strconv.Atoi(parts[0])
	tail, _ := strconv.Atoi(parts[2])
	return previous[:head] + parts[1] + previous[len(previous)-tail:]
}

// A fixedHistory has the offset that the test sets.
type fixedHistory struct{ offset string }

func (*fixedHistory) Keeps(string) bool      { return true }
func (f *fixedHistory) Offset(string) string { return f.offset }

func (f *fixedHistory) Append(e *Event, _ PublishOptions, _ []Boot) bool {
	e.Offset = f.offset
	return true
}

// Whatever happens, each connection ends up with the whole offset, and they share two events.
func TestShortOffsets(t *testing.T) {
	shortened := 0
	rapid.Check(t, func(t *rapid.T) {
		history := &fixedHistory{strings.Repeat("a", longOffset)}
		h := New(Options{History: history})
		defer h.Close()
		var conns []*shortConn
		join := func(c *shortConn) {
			c.offset = "a replay has sent another one"
			_, err := h.Join("r", c.id, c, JoinOptions{})
			require.NoError(t, err)
		}
		for i := range 5 {
			conns = append(conns, &shortConn{id: fmt.Sprint(i), wants: i > 0})
			join(conns[i])
		}
		change := func(t *rapid.T) {
			at := rapid.IntRange(1, len(history.offset)).Draw(t, "at")
			end := min(at+rapid.IntRange(0, 2).Draw(t, "removed"), len(history.offset))
			history.offset = history.offset[:at] + rapid.StringMatching("[ab]{0,3}").Draw(t, "added") + history.offset[end:]
		}
		t.Repeat(map[string]func(*rapid.T){
			"publish": func(t *rapid.T) {
				change(t)
				_, err := h.Publish("r", "m", 1, PublishOptions{ExceptConnID: rapid.SampledFrom([]string{"", "0", "1"}).Draw(t, "except")})
				require.NoError(t, err)
				events := map[*Event]bool{}
				for _, c := range conns {
					require.Equal(t, history.offset, c.offset)
					if c.last.Type == "m" {
						events[c.last] = true
					}
					if c.last.Offset != c.offset {
						require.True(t, c.wants && len(c.offset) > longOffset)
						shortened++
					}
				}
				require.LessOrEqual(t, len(events), 2)
			},
			"signal":   func(*rapid.T) { _, _ = h.Publish("r", "m", 1, PublishOptions{Signal: &Signal{}}) },
			"gap":      func(t *rapid.T) { change(t); h.DeliverGap("gw", []string{"r"}) },
			"position": func(t *rapid.T) { change(t); h.DeliverPositions(Bucket("r")) },
			"join":     func(t *rapid.T) { join(rapid.SampledFrom(conns).Draw(t, "conn")) },
		})
	})
	require.Positive(t, shortened)
}

func FuzzShortOffset(f *testing.F) {
	f.Add("AgfVgpnYWdkLr4QdAQxxxxxxxxxxxx", "AgfVgpnYWdkLr5QdAQxxxxxxxxxxxx")
	f.Add("aaaaaaaaaaaa", "aaaaaaaaaaaaaaa")
	f.Fuzz(func(t *testing.T, previous, offset string) {
		if strings.Contains(offset, ".") || len(offset) > 4096 {
			return
		}
		short := shortOffset(previous, offset)
		require.Equal(t, offset, wholeOffset(previous, short))
		require.LessOrEqual(t, len(short), len(offset)+1)
	})
}

func TestShortEventsHaveAllFields(t *testing.T) {
	e := &Event{
		Type: "a", Channel: "b", From: "c", MID: "d", Info: "e", About: "f", Offset: "g", Payload: []byte("1"),
		Signal: &Signal{}, Seq: 1, UnixMilli: 2, Change: &Change{}, Unopened: true, Key: "k",
	}
	require.Equal(t, e, e.withOffset(e.Offset))
	for field, value := range reflect.ValueOf(e).Elem().Fields() {
		require.False(t, field.IsExported() && value.IsZero(), "set %s here and in withOffset", field.Name)
	}
}
