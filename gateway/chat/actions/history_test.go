package actions

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/chat/allowance"
	"github.com/starling-realtime/starling/gateway/mesh/replica"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/hub"
)

// withHistory returns a fixture whose channels keep some messages if their names contain "r".
func withHistory(t *testing.T, messages int) *fixture {
	t.Helper()
	return withOthers(t, messages, nil)
}

// withOthers also connects the history to other gateways, unless they are nil.
func withOthers(t *testing.T, messages int, others replica.Peers) *fixture {
	t.Helper()
	return withArchive(t, messages, others, nil)
}

// withArchive also keeps the messages in a database, unless it is nil.
func withArchive(t *testing.T, messages int, others replica.Peers, db *postgres.DB) *fixture {
	t.Helper()
	rule := history.Rule{Messages: messages, Age: time.Hour, Bytes: 1 << 30}
	if db != nil {
		rule.Keep = time.Hour
	}
	keys := dedupe.New()
	h := history.New(history.Config{
		Boot: 7, Rules: []history.Rule{rule}, Bytes: 1 << 30, DB: db,
		Compile:  func([]string) func(string) bool { return regexp.MustCompile("r").MatchString },
		Remember: keys.Learn, Registerer: prometheus.NewRegistry(),
	})
	f := newFixture(t, func(o *Options) {
		o.Hub = hub.New(hub.Options{History: h})
		o.History, o.Keys = h, keys
	})
	t.Cleanup(f.opts.Hub.Close)
	var running sync.WaitGroup
	if others != nil {
		h.Connect(others)
	}
	h.Start(f.opts.Hub)
	running.Go(func() { h.Run(t.Context()) })
	t.Cleanup(running.Wait)
	if others == nil { // otherwise, it never finds them
		h.Begin()
		h.AwaitReady(t.Context())
	}
	return f
}

// A reader is a client that checks what it receives.
type reader struct {
	id     string
	client Client

	mu      sync.Mutex
	closed  bool
	refused int
	events  []*hub.Event
}

func (r *reader) ID() string     { return r.id }
func (r *reader) OnClose(func()) {}

func (r *reader) Deliver(e *hub.Event) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		r.refused++
		return errClosed
	}
	r.events = append(r.events, e)
	return nil
}

func (r *reader) close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.closed = true
}

var errClosed = fmt.Errorf("connection is closed")

func (f *fixture) reader(may auth.Permissions) *reader {
	r := &reader{id: f.opts.NextID()}
	r.client = f.Client(r, "bob", "s1", may, "")
	return r
}

// resume joins channel r and returns the reply.
func (r *reader) resume(t testing.TB, after string, limit int) protocol.JoinReply {
	t.Helper()
	var reply protocol.JoinReply
	_, err := r.client.JoinAndResume(Join{Channel: "r", Presence: hub.PresenceNone}, Resume{
		After: after, Limit: limit, AwaitRoom: func() {},
		Reply: func(j protocol.JoinReply) {
			r.mu.Lock()
			defer r.mu.Unlock()
			require.Empty(t, r.events, "the reply comes first")
			reply = j
		},
	})
	require.Nil(t, err)
	return reply
}

func (r *reader) got() (payloads []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, e := range r.events {
		payloads = append(payloads, string(e.Payload))
	}
	return payloads
}

func (f *fixture) send(t testing.TB, n int, scope hub.PublishOptions) string {
	t.Helper()
	mid, _, err := f.Publish(Message{Channel: "r", Type: "n", Payload: json.RawMessage(fmt.Sprint(n)), Scope: scope})
	require.NoError(t, err)
	return mid
}

// Clients come and go while others publish. None of them misses a message, gets one twice or gets
// them out of order, wherever the replay ends and live messages begin.
func TestReplayAndLiveMessagesFit(t *testing.T) {
	const messages, readers = 10_000, 4
	f := withHistory(t, messages)
	start := f.opts.History.Offset("r")
	var publishing, reading sync.WaitGroup
	publishing.Go(func() {
		for n := range messages {
			f.send(t, n, hub.PublishOptions{From: "ann"})
		}
	})
	for range readers {
		reading.Go(func() {
			next, offset := 0, start
			for next < messages && !t.Failed() {
				r := f.reader(auth.Permissions{})
				reply := r.resume(t, offset, 0)
				runtime.Gosched() // so that live messages arrive
				r.close()
				f.opts.Hub.Disconnect(r)
				require.True(t, reply.Recovered)
				offset = reply.Offset
				for _, e := range r.events {
					require.Equal(t, fmt.Sprint(next), string(e.Payload))
					next++
					offset = e.Offset
				}
			}
		})
	}
	publishing.Wait()
	reading.Wait()
}

func TestLatestMessages(t *testing.T) {
	f := withHistory(t, 5)
	for n := range 9 {
		f.send(t, n, hub.PublishOptions{From: "ann"})
	}
	all := []string{"4", "5", "6", "7", "8"}
	for limit, want := range map[int][]string{0: nil, 2: all[3:], 5: all, 100: all} {
		r := f.reader(auth.Permissions{})
		reply := r.resume(t, "", limit)
		require.Equal(t, want, r.got())
		require.False(t, reply.Resumes)
		// An offset in the middle of the replay continues there.
		if limit == 5 {
			again := f.reader(auth.Permissions{})
			require.True(t, again.resume(t, r.events[2].Offset, 0).Recovered)
			require.Equal(t, want[3:], again.got())
		}
	}
}

// Signals are not in the history. After the reply, those of all gateways arrive.
func TestReplyFollowsTheOtherGateways(t *testing.T) {
	f := withHistory(t, 5)
	var steps []string
	f.peers.during = func() { steps = append(steps, "the others know of it") }
	_, err := f.reader(auth.Permissions{}).client.JoinAndResume(Join{Channel: "r", Presence: hub.PresenceNone}, Resume{
		AwaitRoom: func() {}, Reply: func(protocol.JoinReply) { steps = append(steps, "reply") },
	})
	require.Nil(t, err)
	require.Equal(t, []string{"the others know of it", "reply"}, steps)
}

// Offsets that cannot be used get the latest messages instead.
func TestUselessOffsets(t *testing.T) {
	f := withHistory(t, 3)
	first := f.reader(auth.Permissions{}).resume(t, "", 0).Offset
	for n := range 4 {
		f.send(t, n, hub.PublishOptions{From: "ann"})
	}
	other := withHistory(t, 3)
	other.send(t, 0, hub.PublishOptions{})
	for name, after := range map[string]string{
		"evicted": first, "forged": "AQAAAAAAAAA", "garbage": "!", "other channel": f.opts.History.Offset("other"),
		"other cluster": "B" + other.opts.History.Offset("r")[1:],
	} {
		r := f.reader(auth.Permissions{})
		reply := r.resume(t, after, 2)
		require.True(t, reply.Resumes, name)
		require.False(t, reply.Recovered, name)
		require.Equal(t, []string{"2", "3"}, r.got(), name)
	}
}

func TestHistoryNeedsPermission(t *testing.T) {
	f := withHistory(t, 10)
	nothing := 0
	signed := f.reader(rules(t, map[string]string{"none": "join"}))
	for _, want := range []int{1, 1} {
		_, err := signed.client.JoinAndResume(Join{Channel: "r", Signed: "user-1", Presence: hub.PresenceNone}, Resume{
			Limit: 5, Reply: func(protocol.JoinReply) {}, AwaitRoom: func() {}, Nothing: func() { nothing++ },
		})
		require.Nil(t, err)
		require.Equal(t, want, nothing, "only if there are no messages")
		f.send(t, 0, hub.PublishOptions{})
	}
	require.Equal(t, []string{"0", "0", "0"}, signed.got(), "a signature allows the history, too")
	offset := f.reader(auth.Permissions{}).resume(t, "", 0).Offset
	f.send(t, 1, hub.PublishOptions{})
	r := f.reader(rules(t, map[string]string{"none": "join"}))
	_, refused := r.client.JoinAndResume(Join{Channel: "r"}, Resume{})
	require.Equal(t, protocol.CodeForbidden, refused.Code)
	r = f.reader(rules(t, map[string]string{"r": "join"}))
	require.Equal(t, protocol.CodeForbidden, r.client.AllowQuery(auth.History, "r").Code)
	reply := r.resume(t, offset, 5)
	require.Equal(t, []bool{true, false}, []bool{reply.Resumes, reply.Recovered}, "it is told that it has not recovered")
	require.Empty(t, r.got())
	r = f.reader(rules(t, map[string]string{"r": "join history"}))
	require.Nil(t, r.client.AllowQuery(auth.History, "r"))
	require.True(t, r.resume(t, offset, 5).Recovered)
	require.Equal(t, []string{"1"}, r.got())
}

// A client that returns does not get its own messages, but finds them in the history.
func TestReplayExcept(t *testing.T) {
	f := withHistory(t, 10)
	offset := f.reader(auth.Permissions{}).resume(t, "", 0).Offset
	f.send(t, 1, hub.PublishOptions{From: "bob", ExceptSession: "s1"})
	f.send(t, 2, hub.PublishOptions{From: "bob", ExceptSession: "s2"})
	f.send(t, 3, hub.PublishOptions{From: "ann", ExceptMemberID: "bob"})
	last := f.send(t, 4, hub.PublishOptions{From: "ann", ExceptMemberID: "ann"})
	r := f.reader(auth.Permissions{})
	require.True(t, r.resume(t, offset, 0).Recovered)
	require.Equal(t, []string{"2", "4"}, r.got())
	r = f.reader(auth.Permissions{})
	_, refused := r.client.JoinAndResume(Join{Channel: "r", Signed: "ann", Presence: hub.PresenceNone}, Resume{
		After: offset, Reply: func(protocol.JoinReply) {}, AwaitRoom: func() {},
	})
	require.Nil(t, refused)
	require.Equal(t, []string{"1", "2", "3"}, r.got()[:3], "an app's backend has signed who it is")
	r = f.reader(auth.Permissions{})
	r.resume(t, "", 10)
	require.Equal(t, []string{"1", "2", "3", "4"}, r.got())

	get := func(before string, limit, bytes int) ([]*hub.Event, bool) {
		page, err := f.Page(t.Context(), history.Query{Channel: "r", Before: before, Limit: limit, Bytes: bytes})
		require.Nil(t, err)
		return page.Messages, page.More
	}
	missed, _, recovered := f.After(t.Context(), history.Query{Channel: "r", After: offset, Limit: 10, Bytes: 1 << 20})
	require.True(t, recovered)
	require.Len(t, missed, 4)
	page, more := get(last, 2, 1<<20)
	require.True(t, more)
	require.Equal(t, []string{"2", "3"}, []string{string(page[0].Payload), string(page[1].Payload)})
	page, more = get(page[0].MID, 10, 1<<20)
	require.False(t, more)
	require.Len(t, page, 1)
	page, more = get("unknown", 10, 1<<20)
	require.False(t, more)
	require.Empty(t, page)
	page, more = get("", 10, 1)
	require.True(t, more)
	require.Len(t, page, 1, "at least one message, however large")
}

// After the replay, a client gets the presence events that it has asked for, and no others. It may
// not have permission to see who is there.
func TestPresenceModesWithHistory(t *testing.T) {
	for mode, want := range map[hub.PresenceMode][]string{
		hub.PresenceFull: {hub.TypePresenceJoin}, hub.PresenceCount: {hub.TypePresenceCount}, hub.PresenceNone: nil,
	} {
		synctest.Test(t, func(t *testing.T) {
			f := withHistory(t, 10)
			c := &fakeConn{id: "c1"}
			client := f.Client(c, "bob", "s1", auth.Permissions{}, "")
			_, err := client.JoinAndResume(Join{Channel: "r", Presence: mode}, Resume{
				Reply: func(protocol.JoinReply) {}, AwaitRoom: func() {},
			})
			require.Nil(t, err)
			time.Sleep(time.Second)
			before := len(c.got())
			other := f.Client(&fakeConn{id: "c2"}, "ann", "s2", auth.Permissions{}, "")
			_, err = other.Join(Join{Channel: "r", Presence: hub.PresenceNone})
			require.Nil(t, err)
			time.Sleep(time.Second)
			require.ElementsMatch(t, want, c.got()[before:], mode)
		})
	}
}

// While messages are replayed, the client already gets everything else, such as who joins. New
// messages follow those that are replayed.
func TestEventsDuringReplay(t *testing.T) {
	f := withHistory(t, 10)
	f.send(t, 1, hub.PublishOptions{From: "ann"})
	c := &fakeConn{id: "c1"}
	client := f.Client(c, "bob", "s1", auth.Permissions{}, "")
	rounds := 0
	_, err := client.JoinAndResume(Join{Channel: "r", Presence: hub.PresenceFull}, Resume{
		Limit: 5, Reply: func(protocol.JoinReply) {},
		AwaitRoom: func() {
			if rounds++; rounds == 1 {
				_, err := f.client("ann").Join(Join{Channel: "r", Presence: hub.PresenceNone})
				require.Nil(t, err)
				f.send(t, 2, hub.PublishOptions{From: "ann"})
			}
		},
	})
	require.Nil(t, err)
	require.Equal(t, []string{hub.TypePresenceJoin, "n", "n"}, c.got())
}

// Messages can arrive after the replay, but before the hub delivers directly.
func TestMessagesRightAfterTheReplay(t *testing.T) {
	conn := new(fakeConn)
	held := &heldConn{Conn: conn}
	held.live.Store(true)
	require.NoError(t, held.Deliver(&hub.Event{Type: "m", Offset: "o"}))
	require.Equal(t, []string{"m"}, conn.got())
}

// A client that reads so slowly that its next messages are removed is told.
func TestSlowReplay(t *testing.T) {
	f := withHistory(t, 100)
	big := make([]byte, replayBytes)
	for i := range big {
		big[i] = '7'
	}
	for range 10 {
		_, _, err := f.Publish(Message{Channel: "r", Type: "n", Payload: big})
		require.NoError(t, err)
	}
	r := f.reader(auth.Permissions{})
	rounds := 0
	_, err := r.client.JoinAndResume(Join{Channel: "r", Presence: hub.PresenceNone}, Resume{
		Limit: 10, Reply: func(protocol.JoinReply) {},
		AwaitRoom: func() {
			if rounds++; rounds == 3 {
				for n := range 200 {
					f.send(t, n, hub.PublishOptions{From: "ann"})
				}
			}
		},
	})
	require.Nil(t, err)
	f.send(t, 1000, hub.PublishOptions{From: "ann"})
	var types []string
	for _, e := range r.events {
		types = append(types, e.Type)
	}
	require.Equal(t, []string{"n", "n", hub.TypeGap, "n"}, types)
	require.Equal(t, "r", r.events[2].Channel)
	require.Equal(t, "1000", string(r.events[3].Payload))
	back := f.reader(auth.Permissions{})
	require.True(t, back.resume(t, r.events[2].Offset, 0).Recovered, "the client can continue after the gap")
	require.Equal(t, []string{"1000"}, back.got())

	closed := f.reader(auth.Permissions{})
	closed.close()
	closed.resume(t, "", 10)
	require.Less(t, closed.refused, 10, "the replay stops")
}

// A retry gets the ID of the first message, once that one is stored.
func TestPublishesAreAnsweredWhenStored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := withHistory(t, 10)
		synctest.Wait()
		answers := make(chan string, 4)
		for range 2 {
			_, _, err := f.Publish(Message{
				Channel: "r", Type: "n", Payload: json.RawMessage("1"), Scope: hub.PublishOptions{From: "ann", Key: "k"},
				OnStored: func(mid string, partial bool) { answers <- fmt.Sprint(mid, " ", partial) },
			})
			require.NoError(t, err)
		}
		require.Equal(t, "m1 false", <-answers)
		require.Equal(t, "m1 false", <-answers)
		f.WhenStored("r", func(partial bool) { answers <- fmt.Sprint("all ", partial) })
		require.Equal(t, "all false", <-answers)
	})
}

// A retry is confirmed like the first message, so that the client's place becomes free.
func TestRetriesAreConfirmed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := withOthers(t, 10, nobody{})
		answers, copies := 0, 0
		for n := range 2 {
			_, _, err := f.Publish(Message{
				Channel: "r", Type: "n", Scope: hub.PublishOptions{Key: "k"},
				OnStored: func(string, bool) { answers++ }, OnCopied: func() { copies++ },
			})
			require.NoError(t, err)
			time.Sleep(10 * time.Second)
			synctest.Wait()
			require.Equal(t, []int{n + 1, n + 1}, []int{answers, copies})
		}
		_, duplicate, err := f.Publish(Message{Channel: "r", Type: "n", MID: "x", Scope: hub.PublishOptions{Key: "k"}})
		require.NoError(t, err)
		require.True(t, duplicate)
		require.Equal(t, 1, f.opts.History.Count("r"), "the other gateways get it from the history")
	})
}

// Members see how far they have read channels, and how much they have not, unless they may not read
// the history.
func TestReadPositions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := withHistory(t, 10)
		f.opts.Limits.MessagesPerConnection = limits.Rate{PerSecond: 1, Burst: 3}
		first := f.send(t, 1, hub.PublishOptions{From: "ann"})
		f.send(t, 2, hub.PublishOptions{From: "ann"})
		f.send(t, 3, hub.PublishOptions{From: "bob"})
		c := f.Client(&fakeConn{id: "c1"}, "bob", "s1", rules(t, map[string]string{"r": "join history", "secret": "join"}), "")
		allowed, err := c.Readable([]string{"r", "secret", "r"})
		require.Nil(t, err)
		reply, cost, err := f.Unread(t.Context(), "bob", allowed)
		require.Equal(t, CostOfUnread(1, 3), cost, "the member's own message has a cost too")
		require.Nil(t, err)
		require.Equal(t, map[string]int{"r": 2}, reply.Unread)
		require.Empty(t, reply.Read)
		require.Nil(t, ask(&c, protocol.Request{Type: protocol.Read}))
		read, _, err := f.MarkRead(t.Context(), "bob", "r", first)
		require.Nil(t, err)
		require.Equal(t, first, read)
		reply, _, err = f.Unread(t.Context(), "bob", []string{"r"})
		require.Nil(t, err)
		require.Equal(t, protocol.UnreadReply{Unread: map[string]int{"r": 1}, Read: map[string]string{"r": first}}, reply)

		codeOf := func(channel, mid string) protocol.ErrorCode {
			err := c.Require(auth.History, channel)
			if err == nil {
				err = ask(&c, protocol.Request{Type: protocol.Read})
			}
			if err == nil {
				_, _, err = f.MarkRead(t.Context(), "bob", channel, mid)
			}
			require.NotNil(t, err)
			return err.Code
		}
		require.Equal(t, protocol.CodeForbidden, codeOf("secret", first))
		require.Equal(t, protocol.CodeNotFound, codeOf("r", "unknown"))
		require.Equal(t, protocol.CodeNotFound, codeOf("r", "unknown"))
		require.Equal(t, protocol.CodeRateLimited, codeOf("r", first))
		_, _, err = f.Unread(t.Context(), "bob", []string{"r", "plain"})
		require.Equal(t, []any{protocol.CodeBadRequest, "plain"}, []any{err.Code, err.Channel})
		_, _, err = f.MarkRead(t.Context(), "bob", "plain", first)
		require.Equal(t, protocol.CodeBadRequest, err.Code)

		last := f.send(t, 4, hub.PublishOptions{From: "ann"})
		for _, mid := range []string{last, first} {
			read, _, err = f.MarkRead(t.Context(), "bob", "r", mid)
			require.Nil(t, err)
			require.Equal(t, last, read, "the position never moves back")
		}
	})
}

// Joins that follow each other wait in vain only once. Those that succeed take no time from others.
func TestJoinsShareTheirWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newFixture(t, nil).client("ann")
		waits := func(needs time.Duration) time.Duration {
			begin := time.Now()
			(&Joining{client: c}).await(func(ctx context.Context) { sleep.For(ctx, needs) })
			return time.Since(begin)
		}
		for range 5 {
			require.Equal(t, time.Second, waits(time.Second))
		}
		require.Equal(t, resumeWait, waits(time.Hour))
		require.Zero(t, waits(time.Hour))
		time.Sleep(2 * resumeWait)
		require.Equal(t, resumeWait, waits(time.Hour))
	})
}

func TestRecoveriesCountForTheirMember(t *testing.T) {
	f := withHistory(t, 10)
	may := rules(t, map[string]string{"r": "join history"})
	first := f.reader(may)
	offset := first.resume(t, "", 0).Offset
	_, _, err := f.Publish(Message{Channel: "r", Type: "m", Payload: fmt.Appendf(nil, `"%0500000d"`, 0)})
	require.NoError(t, err)
	joining, refused := first.client.BeginJoin(Join{Channel: "r", Presence: hub.PresenceNone}, Resume{
		After: offset, AwaitRoom: func() {}, Reply: func(j protocol.JoinReply) { require.True(t, j.Recovered) },
	})
	require.Nil(t, refused)
	f.members.Charge("bob", allowance.Receiving, 1<<30)
	begin := time.Now()
	before := f.members.Overdraft("bob", allowance.Receiving)
	joining.Load()
	joining.Finish()
	charged := f.members.Overdraft("bob", allowance.Receiving) + time.Since(begin) - before
	require.Greater(t, charged, 50*time.Millisecond, "half a megabyte takes a tenth of a second")
	_, refused = f.reader(may).client.BeginJoin(Join{Channel: "r", Presence: hub.PresenceNone}, Resume{After: offset})
	require.Equal(t, protocol.ReasonReceiving, refused.Reason)
}

func ask(c *Client, r protocol.Request) *protocol.Error { return c.Admit(&r, allowance.CostOf(r.Type)) }

// A flood of history requests would keep a gateway busy.
func TestHistoryRequestsCountAsJoins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, func(o *Options) { o.Limits.ChannelsPerConnection, o.Limits.JoinsPerConnection = 3, 2 })
		c := f.client("ann")
		require.Nil(t, join(c, "a"))
		require.Nil(t, ask(c, protocol.Request{Type: protocol.History}))
		require.Nil(t, ask(c, protocol.Request{Type: protocol.History}))
		err := ask(c, protocol.Request{Type: protocol.History})
		require.NotNil(t, err)
		require.Equal(t, protocol.CodeRateLimited, err.Code)
	})
}

// A long list of channels costs more than a short one, but is possible with any limits.
func TestUnreadRequestsCountAsJoins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := withHistory(t, 10)
		f.opts.Limits.ChannelsPerConnection, f.opts.Limits.JoinsPerConnection = 3, 2
		c := f.client("ann")
		list := func(n int) (channels []string) {
			for i := range n {
				channels = append(channels, fmt.Sprint("r", i))
			}
			return channels
		}
		for _, channels := range []int{protocol.UnreadPerRequest, protocol.UnreadPerRequest + 1} {
			err := ask(c, protocol.Request{Type: protocol.Unread, Channels: list(channels)})
			require.Nil(t, err)
		}
		err := ask(c, protocol.Request{Type: protocol.Unread, Channels: list(1)})
		require.Equal(t, protocol.CodeRateLimited, err.Code, "it was like three joins")
		time.Sleep(time.Minute)
		err = ask(c, protocol.Request{Type: protocol.Unread, Channels: list(protocol.MaxUnreadChannels)})
		require.Nil(t, err)
		err = ask(c, protocol.Request{Type: protocol.Unread, Channels: list(protocol.MaxUnreadChannels)})
		require.Equal(t, protocol.CodeRateLimited, err.Code)
		wait(err)
		err = ask(c, protocol.Request{Type: protocol.Unread, Channels: list(protocol.MaxUnreadChannels)})
		require.Nil(t, err)

		f.joins.SetBurst(3)
		f.joins.SetLimit(1)
		err = ask(f.client("bob"), protocol.Request{Type: protocol.Unread, Channels: list(protocol.MaxUnreadChannels)})
		require.Nil(t, err)
		err = ask(f.client("cem"), protocol.Request{Type: protocol.Unread, Channels: list(1)})
		require.Equal(t, protocol.CodeRateLimited, err.Code, "the gateway's limit counts them, too")
	})
}

func TestJoinsWithHistory(t *testing.T) {
	f := withHistory(t, 10)
	r := f.reader(auth.Permissions{})
	_, err := r.client.JoinAndResume(Join{Channel: "r", Data: json.RawMessage("{")}, Resume{})
	require.Equal(t, protocol.CodeBadRequest, err.Code)
	for _, isNew := range []bool{true, false} {
		reply := r.resume(t, "", 0)
		require.NotEmpty(t, reply.Offset)
		require.Equal(t, protocol.JoinReply{Channel: "r", NewlyPresent: isNew, Offset: reply.Offset}, reply)
	}
	f.send(t, 1, hub.PublishOptions{From: "bob", ExceptSession: "s1"})
	require.NotContains(t, r.got(), "1", "the connection still belongs to its session")

	m := Message{Channel: "r", Type: "n", Payload: json.RawMessage("2"), Scope: hub.PublishOptions{NotStored: true}}
	_, err = r.client.Publish(m, protocol.ExceptNone)
	require.Nil(t, err)
	require.Contains(t, r.got(), "2")
	require.Equal(t, 1, f.opts.History.Count("r"))
}

// Clients must not take a database outage for an empty history.
func TestRequestsFailWhileTheArchiveIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db, err := postgres.Open(postgres.Config{Cluster: "test", URL: func() (string, error) { return "", errClosed }})
		require.NoError(t, err)
		t.Cleanup(db.Close)
		f := withArchive(t, 10, nil, db)
		require.True(t, f.IsKept("r"))
		require.False(t, withHistory(t, 10).IsKept("r"))
		_, page := f.Page(t.Context(), history.Query{Channel: "r", Limit: 1, Bytes: 1})
		_, _, read := f.MarkRead(t.Context(), "ann", "r", "old")
		_, _, unread := f.Unread(t.Context(), "ann", []string{"r"})
		change := f.Change(t.Context(), ChangeRequest{Channel: "r", MID: "old"})
		for i, err := range []*protocol.Error{page, read, unread, change} {
			require.NotNil(t, err, i)
			require.Equal(t, []any{protocol.CodeUnavailable, int64(5000)}, []any{err.Code, err.RetryAfterMs}, i)
		}
	})
}
