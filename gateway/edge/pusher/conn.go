package pusher

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/auth"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/edge/session"
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

const clientPrefix = "client-"

// A conn handles the messages of one connection. It implements [session.Receiver].
type conn struct {
	app     *App
	session *session.Session
	// user is the signed-in user, if any.
	user user

	mu sync.Mutex
	// signers have signed its subscriptions and sign-ins.
	signers []auth.Signer
}

type user struct {
	ID        string          `json:"id"`
	UserInfo  json.RawMessage `json:"user_info"`
	Watchlist []string        `json:"watchlist"`
}

// Receive implements [session.Receiver].
func (c *conn) Receive(message []byte) protocol.RequestType {
	r, err := parseRequest(message)
	if errors.Is(err, errNotUTF8) {
		c.session.End(protocol.CloseNotUTF8, err.Error())
		return ""
	}
	if err != nil {
		c.session.BadFrame(protocol.Errorf(protocol.CodeBadRequest, "%v", err))
		return ""
	}
	switch r.event {
	case "pusher:ping":
		c.session.Send(frame("pusher:pong", "", "{}", ""))
		return protocol.Ping
	case "pusher:pong":
		return protocol.Ping
	case "pusher:subscribe":
		c.subscribe(r)
		return protocol.Join
	case "pusher:unsubscribe":
		_, _ = c.session.Client().Leave(c.app.full(r.channel)) // fails if the client has not subscribed
		return protocol.Leave
	case "pusher:signin":
		c.signIn(r)
		return protocol.Auth
	default:
		c.publish(r)
		return protocol.Publish
	}
}

func (c *conn) subscribe(r request) {
	if err := c.join(r); err != nil {
		c.session.LogRefused(err, r.channel, protocol.Join)
		c.session.Send(errorFrame(err, r.channel))
	}
}

func (c *conn) join(r request) *protocol.Error {
	if err := c.app.checkChannel(r.channel); err != nil {
		return protocol.Errorf(protocol.CodeBadRequest, "%v", err)
	}
	join, me, err := c.authorize(r)
	if err != nil {
		return err
	}
	k := kindOf(r.channel)
	join.Snapshot = func(s hub.Snapshot) {
		data := "{}"
		if k.presence {
			data = presenceData(s, me)
		}
		succeeded := frame("pusher_internal:subscription_succeeded", r.channel, data, "")
		c.session.ChargeAnswer(succeeded)
		c.session.Send(succeeded)
		if join.Presence == hub.PresenceCount {
			c.session.Send(countFrame(r.channel, s.MemberCount))
		}
	}
	err = retry(c.session.Pause, func() *protocol.Error {
		c.session.AwaitOutput()
		return c.enter(join, k, r.channel)
	})
	if err == nil && k.presence {
		c.session.SetMember(me.UserID)
	}
	return err
}

// maxJoinWait is how long a subscription waits for the rate limit.
const maxJoinWait = 10 * time.Second

// retry repeats a subscription that is over the rate limit, because clients subscribe to all
// channels at once when they connect, and never retry.
func retry(pause func(time.Duration), subscribe func() *protocol.Error) *protocol.Error {
	for begin := time.Now(); ; {
		err := subscribe()
		if err == nil || err.Code != protocol.CodeRateLimited || time.Since(begin) > maxJoinWait {
			return err
		}
		pause(time.Duration(err.RetryAfterMs) * time.Millisecond)
	}
}

// authorize checks a subscription's signature. me is the client's identity in a presence channel.
func (c *conn) authorize(r request) (join actions.Join, me member, err *protocol.Error) {
	k := kindOf(r.channel)
	join = actions.Join{Channel: c.app.full(r.channel), Presence: hub.PresenceNone}
	switch {
	case k.user != "" && k.user == c.user.ID:
		join.Signed = c.user.ID
		return join, me, nil
	case k.user != "":
		return join, me, protocol.Errorf(protocol.CodeForbidden, "only this user may subscribe, after signing in")
	case k.signed() && !c.verify(r.auth, c.session.ID()+":"+r.channel+withData(r.channelData)):
		return join, me, protocol.Errorf(protocol.CodeForbidden, "invalid signature for channel %s", r.channel)
	case k.presence:
		if me, err = c.member(r.channelData); err != nil {
			return join, me, err
		}
		join.Signed, join.Presence, join.Data = me.UserID, hub.PresenceFull, me.UserInfo
		return join, me, nil
	case k.private:
		join.Signed = c.session.ID()
	}
	if c.app.SubscriptionCounts && (k.private || c.session.Client().Allow(auth.Presence, join.Channel) == nil) {
		join.Presence = hub.PresenceCount
	}
	return join, me, nil
}

func (c *conn) enter(join actions.Join, k kind, channel string) *protocol.Error {
	if !k.cache {
		return c.session.Client().Subscribe(join)
	}
	_, err := c.session.Client().JoinAndResume(join, actions.Resume{
		Limit: 1, Reply: func(protocol.JoinReply) {}, AwaitRoom: c.session.AwaitOutput,
		Nothing: func() { c.session.Send(frame("pusher:cache_miss", channel, "{}", "")) },
	})
	return err
}

func withData(channelData string) string {
	if channelData == "" {
		return ""
	}
	return ":" + channelData
}

// member returns the client's identity in a presence channel.
func (c *conn) member(channelData string) (member, *protocol.Error) {
	if channelData == "" && c.user.ID != "" {
		return member{c.user.ID, c.user.UserInfo}, nil
	}
	var data struct {
		UserID   any             `json:"user_id"`
		UserInfo json.RawMessage `json:"user_info"`
	}
	decoder := json.NewDecoder(bytes.NewReader(jsonOf(channelData)))
	decoder.UseNumber()
	if err := decoder.Decode(&data); err != nil {
		return member{}, protocol.Errorf(protocol.CodeBadRequest, "channel_data must be a JSON object with a user_id")
	}
	m := member{UserInfo: data.UserInfo}
	switch id := data.UserID.(type) {
	case string:
		m.UserID = id
	case json.Number:
		m.UserID = id.String()
	}
	if err := hub.CheckName("user_id", m.UserID); err != nil {
		return m, protocol.Errorf(protocol.CodeBadRequest, "channel_data: %v", err)
	}
	return m, nil
}

// verify checks an auth field: the app's key, a colon and the signature of a text.
func (c *conn) verify(authField, text string) bool {
	key, signature, _ := strings.Cut(authField, ":")
	signer, ok := c.app.SignerOf(signature, []byte(text))
	if !ok || key != c.app.Key {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if !slices.Contains(c.signers, signer) {
		c.signers = append(c.signers, signer)
	}
	return true
}

// IsRevoked implements [session.Receiver].
func (c *conn) IsRevoked() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.ContainsFunc(c.signers, c.app.HasLost)
}

func (c *conn) publish(r request) {
	if err := c.send(r); err != nil {
		c.session.LogRefused(err, r.channel, protocol.Publish)
		c.session.Send(errorFrame(err, ""))
	}
}

// send publishes a client event.
func (c *conn) send(r request) *protocol.Error {
	k := kindOf(r.channel)
	switch {
	case !strings.HasPrefix(r.event, clientPrefix):
		return protocol.Errorf(protocol.CodeUnknownType,
			"unknown event %.200q: client events must start with client-", r.event)
	case !k.signed() || k.encrypted:
		return protocol.Errorf(protocol.CodeForbidden,
			"client events are only possible in private and presence channels without encryption")
	}
	typ, bad := eventType(r.event)
	if bad != nil {
		return protocol.Errorf(protocol.CodeBadRequest, "%v", bad)
	}
	channel, client := c.app.full(r.channel), c.session.Client()
	if err := client.AdmitMessage(auth.Publish, channel, len(r.data)); err != nil {
		return err
	}
	payload := r.data
	if text, ok := unquote(r.data); ok {
		payload = payloadOf(text)
	}
	m := actions.Message{Channel: channel, Type: typ, Payload: payload}
	m.Scope.NotStored = k.cache // as with Pusher, only backends change what a cache channel keeps
	return c.session.Publish(m, protocol.ExceptConnection)
}

func (c *conn) signIn(r request) {
	u, err := c.verifyUser(r)
	if err != nil {
		c.session.LogRefused(err, "", protocol.Auth)
		c.session.Send(errorFrame(err, ""))
		return
	}
	c.unwatchAll()
	if c.user.ID == "" {
		c.session.OnClose(c.unwatchAll)
	}
	c.user = u
	c.session.SetMember(u.ID)
	c.session.Send(frame("pusher:signin_success", "", encode(map[string]string{"user_data": r.userData}), ""))
	if n := len(u.Watchlist); n > maxWatchlist {
		c.user.Watchlist = u.Watchlist[:maxWatchlist]
		c.session.Send(problemFrame(4302, fmt.Sprintf(
			"watchlist has %d users, over the limit of %d: the others are ignored", n, maxWatchlist)))
	}
	for _, id := range c.user.Watchlist {
		if channel := c.app.full(auth.UserPrefix + id); hub.CheckName("channel", channel) == nil {
			c.app.opts.Watchlists.watch(c.app.opts.Hub, channel, id, c.session)
		}
	}
}

// verifyUser returns the user of a sign-in if the app's backend has signed it.
func (c *conn) verifyUser(r request) (u user, _ *protocol.Error) {
	if !c.verify(r.auth, c.session.ID()+"::user::"+r.userData) {
		return u, protocol.Errorf(protocol.CodeForbidden, "invalid signature for pusher:signin")
	}
	if err := json.Unmarshal(jsonOf(r.userData), &u); err != nil || u.ID == "" {
		return u, protocol.Errorf(protocol.CodeBadRequest, "user_data must be a JSON object with an id")
	}
	if err := c.app.checkChannel(auth.UserPrefix + u.ID); err != nil {
		return u, protocol.Errorf(protocol.CodeBadRequest, "%v", err)
	}
	return u, nil
}

func (c *conn) unwatchAll() {
	for _, id := range c.user.Watchlist {
		c.app.opts.Watchlists.unwatch(c.app.full(auth.UserPrefix+id), c.session)
	}
}

// presenceData returns the members of a presence channel. The client itself is always among them.
func presenceData(s hub.Snapshot, me member) string {
	members := append(s.Members, me.UserID)
	hash := make(map[string]json.RawMessage, len(members))
	for _, id := range members {
		hash[id] = json.RawMessage(cmp.Or(s.Data[id], "null"))
	}
	ids := slices.Sorted(maps.Keys(hash))
	presence := map[string]any{"count": max(s.MemberCount, len(ids)), "ids": ids, "hash": hash}
	return encode(map[string]any{"presence": presence})
}
