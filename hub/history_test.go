package hub

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// A fakeHistory counts the events of channels whose name begins with "kept".
type fakeHistory struct {
	stored map[string]int
	// closed makes it refuse events.
	closed bool
}

func (*fakeHistory) Keeps(channel string) bool { return strings.HasPrefix(channel, "kept") }

func (f *fakeHistory) Append(e *Event, _ PublishOptions, _ []Boot) bool {
	if f.closed {
		return false
	}
	f.stored[e.Channel]++
	e.Offset = f.Offset(e.Channel)
	return true
}

func (f *fakeHistory) Offset(channel string) string {
	return fmt.Sprint(channel, "@", f.stored[channel])
}

// Whatever happens in channels with and without history, each connection knows its offset after
// each event, and gets a gap if and only if messages are lost.
func TestEveryConnectionKnowsItsOffset(t *testing.T) {
	names := []string{"kept-1", "kept-2", "plain-1", "plain-2"}
	rapid.Check(t, func(t *rapid.T) {
		history := &fakeHistory{stored: make(map[string]int)}
		h := New(Options{History: history})
		defer h.Close()
		type place struct {
			*fakeConn
			channel, member string
		}
		var all []place
		conns := 0
		// requireEvents checks that the matching connections got one event each, with the offset, and the
		// others none.
		requireEvents := func(typ func(place) string) {
			for _, p := range all {
				events, want := p.takeEvents(), typ(p)
				if want == "" {
					require.Empty(t, events, p.channel)
					continue
				}
				require.Len(t, events, 1, "%s in %s", want, p.channel)
				offset := ""
				if history.Keeps(p.channel) {
					offset = history.Offset(p.channel)
				}
				require.Equal(t, []string{want, p.channel, offset}, []string{events[0].Type, events[0].Channel, events[0].Offset})
			}
		}
		is := func(p place, channel, typ string) string {
			if p.channel == channel {
				return typ
			}
			return ""
		}
		publish := func(stored bool) func(*rapid.T) {
			return func(rt *rapid.T) {
				channel := rapid.SampledFrom(names).Draw(rt, "channel")
				except := rapid.SampledFrom([]string{"", "ann", "bob"}).Draw(rt, "except")
				opts := PublishOptions{ExceptMemberID: except}
				if stored { // another gateway has accepted it
					e := &Event{Type: "chat", Channel: channel, Payload: []byte("1")}
					h.DeliverStored(e, opts, func() bool { return !history.Keeps(channel) || history.Append(e, opts, nil) })
				} else {
					_, err := h.Publish(channel, "chat", 1, opts)
					require.NoError(t, err)
				}
				requireEvents(func(p place) string {
					switch {
					case p.member != except:
						return is(p, channel, "chat")
					case history.Keeps(channel):
						return is(p, channel, TypePosition)
					}
					return ""
				})
			}
		}
		t.Repeat(map[string]func(*rapid.T){
			"join": func(rt *rapid.T) {
				conns++
				p := place{
					newConn(fmt.Sprint(conns)), rapid.SampledFrom(names).Draw(rt, "channel"),
					rapid.SampledFrom([]string{"ann", "bob"}).Draw(rt, "member"),
				}
				_, err := h.Join(p.channel, p.member, p, JoinOptions{Presence: PresenceNone})
				require.NoError(t, err)
				all = append(all, p)
			},
			"leave": func(*rapid.T) {
				if len(all) > 0 {
					h.Disconnect(all[0])
					all = all[1:]
				}
			},
			"publish": publish(false),
			"deliver": publish(true),
			"gap": func(rt *rapid.T) { // also if nobody is in the channel, the history must hear of it
				channel, lost := rapid.SampledFrom(names).Draw(rt, "channel"), rapid.Bool().Draw(rt, "lost")
				asked := 0
				h.DeliverGapIf(channel, func() bool { asked++; return lost })
				require.Equal(t, 1, asked)
				requireEvents(func(p place) string {
					if lost {
						return is(p, channel, TypeGap)
					}
					return ""
				})
			},
			"gap in some channels": func(rt *rapid.T) {
				lost := names[rapid.IntRange(0, len(names)).Draw(rt, "from"):]
				h.DeliverGap("gateway", lost)
				requireEvents(func(p place) string {
					if slices.Contains(lost, p.channel) {
						return TypeGap
					}
					return ""
				})
			},
			"gap everywhere": func(rt *rapid.T) {
				kept, channels := rapid.Bool().Draw(rt, "kept"), make(map[string]bool)
				told := h.DeliverGapAll("gateway", kept)
				requireEvents(func(p place) string {
					if history.Keeps(p.channel) != kept {
						return ""
					}
					channels[p.channel] = true
					return TypeGap
				})
				require.Equal(t, len(channels), told)
			},
			"positions": func(*rapid.T) {
				for bucket := range Buckets {
					h.DeliverPositions(bucket)
				}
				requireEvents(func(p place) string {
					if history.Keeps(p.channel) {
						return TypePosition
					}
					return ""
				})
			},
		})
	})
}

func TestStoredPublishes(t *testing.T) {
	history := &fakeHistory{stored: make(map[string]int)}
	r := &fakeReplicator{}
	h := newHub(t, Options{History: history, Replicator: r})
	h.ApplyRemote(bootB, Delta{Op: OpInterest, Channel: "kept"})
	c := join(t, h, "kept", "ann", "a1")
	for name, tt := range map[string]struct {
		opts              PublishOptions
		stored, delivered int
	}{
		"message":             {PublishOptions{Info: `{"name":"Ann"}`}, 1, 1},
		"signal":              {PublishOptions{Signal: &Signal{Latest: "cursor"}}, 0, 1},
		"not stored":          {PublishOptions{NotStored: true}, 0, 1},
		"already published":   {PublishOptions{OthersOnly: true}, 1, 0},
		"signal, others only": {PublishOptions{Signal: &Signal{}, OthersOnly: true}, 0, 0},
	} {
		clear(history.stored)
		require.Equal(t, tt.delivered, publish(t, h, "kept", "chat", "hi", tt.opts), name)
		require.Equal(t, tt.stored, history.stored["kept"], name)
		require.Len(t, r.takeForwards(), 1-tt.stored, "%s: the history sends what it stores", name)
		events := c.takeEvents()
		require.Len(t, events, tt.delivered, name)
		for _, e := range events {
			require.Equal(t, tt.opts.Info, e.Info, name)
			require.Equal(t, tt.opts.Signal, e.Signal, name)
		}
	}
}

// A gateway that is about to stop keeps no history, but still publishes.
func TestPublishWithoutHistoryIsForwarded(t *testing.T) {
	r := &fakeReplicator{}
	h := newHub(t, Options{History: &fakeHistory{stored: map[string]int{}, closed: true}, Replicator: r})
	c := join(t, h, "kept", "ann", "a1")
	h.ApplyRemote(bootB, Delta{Op: OpInterest, Channel: "kept"})
	require.Equal(t, 1, publish(t, h, "kept", "chat", "hi", PublishOptions{}))
	require.Equal(t, []string{`chat kept "hi"`}, c.take())
	require.Len(t, r.takeForwards(), 1)
}

// Otherwise they would receive the message after a reconnect.
func TestExcludedConnectionsLearnTheOffset(t *testing.T) {
	h := newHub(t, Options{History: &fakeHistory{stored: map[string]int{}}})
	publish(t, h, "kept", "chat", "is stored although nobody is there", PublishOptions{})
	c := join(t, h, "kept", "ann", "a1")
	require.Zero(t, publish(t, h, "kept", "chat", "hi", PublishOptions{ExceptMemberID: "ann"}))
	events := c.takeEvents()
	require.Len(t, events, 1)
	require.Equal(t, []string{TypePosition, "kept@2"}, []string{events[0].Type, events[0].Offset})
}

func TestEventsThatHistoryRefusesAreNotDelivered(t *testing.T) {
	h := newHub(t, Options{})
	c := join(t, h, room, "ann", "a1")
	h.DeliverStored(&Event{Type: "chat", Channel: room}, PublishOptions{}, func() bool { return false })
	require.Empty(t, c.takeEvents())
}

func TestWithLock(t *testing.T) {
	h, locked := newHub(t, Options{}), false
	h.WithLock(room, func() { locked = !h.shardOf(room).mu.TryLock() })
	require.True(t, locked)
}
