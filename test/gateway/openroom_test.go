package gateway_test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
)

// An openInbox is Ann's client with a live inbox.
type openInbox struct {
	*client.Client
	r    *roomsTest
	live atomic.Pointer[[]client.InboxEntry]
	// answers and events count the gateway's answers to inbox requests, and its starling:inbox.
	answers, events atomic.Int64
}

// A countingConn counts the frames of an [openInbox].
type countingConn struct {
	net.Conn
	in *openInbox
}

func (c countingConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.in.answers.Add(int64(bytes.Count(b[:n], []byte(`{"channels":[{`))))
	c.in.events.Add(int64(bytes.Count(b[:n], []byte(`"starling:inbox"`))))
	return n, err
}

func (r *roomsTest) openInbox(limit int) *openInbox {
	r.t.Helper()
	in := &openInbox{r: r}
	var err error
	in.Client, err = client.Connect(r.t.Context(), "ws://gateway", client.Options{
		Token: r.sign(jwt.MapClaims{"sub": "ann", "channels": []string{"chat:*"}, "info": map[string]int{"n": 1}}),
		DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, network, r.gws[1].Address())
			return countingConn{conn, in}, err
		},
	})
	require.NoError(r.t, err)
	var following sync.WaitGroup
	following.Go(func() {
		for entries := range in.Inbox(r.t.Context(), limit) {
			in.live.Store(&entries)
		}
	})
	r.t.Cleanup(func() {
		_ = in.Close()
		following.Wait()
	})
	return in
}

// awaitFresh waits until the live inbox equals a fresh one, which joins nothing.
func (in *openInbox) awaitFresh(other *openInbox, limit int) {
	in.r.t.Helper()
	eventually(in.r.t, func() bool {
		time.Sleep(20 * time.Millisecond) // for the rate limit
		for fresh, err := range other.Inbox(in.r.t.Context(), limit) {
			require.NoError(in.r.t, err)
			live := in.live.Load()
			return live != nil && slices.EqualFunc(*live, fresh, func(a, b client.InboxEntry) bool {
				return reflect.DeepEqual(a, b)
			})
		}
		return false
	}, "the live inbox equals a fresh one")
}

// awaitEvent waits for a starling:inbox after some changes.
func (in *openInbox) awaitEvent(change func()) {
	in.r.t.Helper()
	before := in.events.Load()
	change()
	eventually(in.r.t, func() bool { return in.events.Load() > before }, "starling:inbox")
}

func TestAnOpenRoomNeedsNoInboxRequest(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, withMentions)
	r.add("chat:1", "ann")
	r.awaitChanges()
	in, other, ctx := r.openInbox(0), r.openInbox(0), t.Context()
	room, err := in.Join(ctx, "chat:1", client.JoinOptions{})
	require.NoError(t, err)
	r.write("chat:1", r.post("chat:1", "ben", "question"), forAnn) // stays unread
	round := func() {
		first := r.write("chat:1", "", atAnn)
		second := r.post("chat:1", "ben", "second")
		r.write("chat:1", "", forAnn)
		require.NoError(t, room.MarkRead(ctx, first))
		own, err := room.Publish(ctx, "chat", "own", client.PublishOptions{Except: client.ExceptNone})
		require.NoError(t, err)
		_, err = room.Publish(ctx, "like", 1, client.PublishOptions{About: own, Except: client.ExceptNone})
		require.NoError(t, err)
		r.gws[0].retried("PUT", "/v1/channels/chat:1/messages/"+second, `{"payload":"edited"}`).ok(new(any))
		require.NoError(t, room.Delete(ctx, own))
	}
	// Changes in the same millisecond as an answer need a request, and so do those that cross it.
	eventually(t, func() bool {
		in.awaitEvent(func() { require.NoError(t, room.MarkRead(ctx, r.post("chat:1", "ben", "read"))) })
		in.awaitFresh(other, 0)
		before := in.answers.Load()
		for range 2 {
			in.awaitEvent(round)
			in.awaitFresh(other, 0)
		}
		in.awaitEvent(func() { r.post("chat:1", "ben", "last") })
		return in.answers.Load() == before
	}, "two rounds without a request")
	require.Equal(t, 2, (*in.live.Load())[0].Mentions, "one in the thread, and one after the read position")

	// No event of the channel says that its data has changed.
	for _, data := range []string{`"Launch"`, "null"} {
		in.awaitEvent(func() { r.gws[0].retried("PUT", "/v1/channels/chat:1/room", `{"data":`+data+`}`).ok(new(any)) })
		in.awaitEvent(round)
		in.awaitFresh(other, 0)
		require.Equal(t, data, cmp.Or((*in.live.Load())[0].Room, "null"))
	}

	in.awaitEvent(func() { r.remove("chat:1", "ann") })
	in.awaitFresh(other, 0)
	require.Empty(t, *in.live.Load(), "the token keeps her in the channel")
}

func TestEntriesOfOpenRoomsEqualFreshOnes(t *testing.T) {
	t.Parallel()
	r := startRooms(t, 2, withMentions)
	const limit = 2
	in, other, reader, ctx := r.openInbox(limit), r.openInbox(limit), r.connect(0, "ann"), t.Context()
	seed := rand.Uint64()
	t.Log("seed", seed)
	random, mids, rooms := rand.New(rand.NewPCG(seed, 0)), map[string][]string{}, map[string]*client.Channel{}
	for i := range 3 {
		r.add(fmt.Sprint("chat:", i), "ann")
	}
	for range 10 {
		for step := range 1 + random.IntN(20) {
			channel := fmt.Sprint("chat:", random.IntN(3))
			sent, room, path := mids[channel], rooms[channel], "/v1/channels/"+channel
			recent := func() string { return sent[max(0, len(sent)-1-random.IntN(4))] }
			payload := json.RawMessage([]string{fmt.Sprint(step), atAnn, forAnn}[random.IntN(3)])
			switch kind := random.IntN(52); {
			case room == nil && kind < 30:
				joined, err := in.Join(ctx, channel, client.JoinOptions{History: random.IntN(3)})
				require.NoError(t, err)
				rooms[channel] = joined
			case kind < 14 || len(sent) == 0 || room == nil:
				var got struct{ MID string }
				from := []string{"ann", "ben", "ben"}[random.IntN(3)]
				r.gws[0].api("POST", path+"/publish", fmt.Sprintf(`{"type":"chat","from":%q,"payload":%s}`, from, payload)).ok(&got)
				mids[channel] = append(sent, got.MID)
			case kind < 20:
				opts := []client.PublishOptions{
					{}, {Except: client.ExceptNone}, {Except: client.ExceptNone}, {Except: client.ExceptNone, About: recent()},
				}[random.IntN(4)]
				mid, err := room.Publish(ctx, "chat", payload, opts)
				require.NoError(t, err)
				mids[channel] = append(sent, mid)
			case kind < 25:
				r.gws[0].retried("PUT", path+"/messages/"+recent(), fmt.Sprintf(`{"payload":%s}`, payload))
			case kind < 30:
				r.gws[0].retried("DELETE", path+"/messages/"+recent(), "")
			case kind < 38:
				reader.ask("read", `{"channel":%q,"mid":%q}`, channel, recent())
			case kind < 39:
				r.remove(channel, "ann")
				r.add(channel, "ann")
			case kind < 43:
				about := recent()
				reply := r.write(channel, about, string(payload))
				if mids[channel] = append(sent, reply); random.IntN(3) == 0 {
					reader.ask("read", `{"channel":%q,"about":%q,"mid":%q}`, channel, about, reply)
				}
			case kind < 44:
				reader.ask("read", `{"channel":%q,"mentions":true}`, channel)
			case kind < 46:
				reader.ask("membership", `{"channel":%q,"muted":%t}`, channel, kind == 44)
			case kind < 50:
				data := []string{"null", fmt.Sprintf(`{"title":"%d"}`, step), fmt.Sprint(step)}[random.IntN(3)]
				r.gws[0].retried("PUT", path+"/room", `{"data":`+data+`}`).ok(new(any))
			default:
				require.NoError(t, room.Leave(ctx))
				delete(rooms, channel)
			}
		}
		in.awaitFresh(other, limit)
	}
}
