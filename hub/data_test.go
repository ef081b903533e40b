package hub

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func update(t require.TestingT, h *Hub, member string, conn Conn, value string) {
	require.NoError(t, h.Update(room, member, conn, SetData(value)))
}

func TestUpdate(t *testing.T) {
	h := newHub(t, Options{})
	o := join(t, h, room, "obs", "o1")
	counting := joinWith(t, h, room, "obs", "o2", JoinOptions{Presence: PresenceCount})
	a := joinWith(t, h, room, "ann", "a1", JoinOptions{Data: SetData(`{"name":"Ann"}`)})
	require.Equal(t, []string{`presence:join room ann {"name":"Ann"}`}, o.take())

	update(t, h, "ann", a, `{"name":"Ann"}`)
	require.Empty(t, o.take(), "the data has not changed")
	update(t, h, "ann", a, `"<away>"`)
	require.Empty(t, a.take(), "the connection that made the change")
	require.Equal(t, []string{`presence:update room ann "\u003caway\u003e"`}, o.take())

	var s Snapshot
	a2 := joinWith(t, h, room, "ann", "a2", JoinOptions{Snapshot: func(got Snapshot) { s = got }})
	require.Equal(t, map[string]string{"ann": `"<away>"`}, dataIn(s), "a join without data keeps it")
	require.Equal(t, s.Data, h.DataOf(room, []string{"ann", "obs", "nobody"}))
	require.Empty(t, h.DataOf("hall", []string{"ann"}))
	require.Empty(t, o.take())
	joinWith(t, h, room, "ann", "a2", JoinOptions{Data: SetData("2")})
	require.Equal(t, []string{`presence:update room ann 2`}, o.take(), "joining again changes the data")
	require.Equal(t, []string{`presence:update room ann 2`}, a.take())

	require.NoError(t, h.Update(room, "ann", nil, func(current string) string { return "1" + current }))
	require.Equal(t, []string{`presence:update room ann 12`}, o.take())
	update(t, h, "ann", a, "")
	require.Equal(t, []string{`presence:update room ann null`}, o.take())
	require.Empty(t, dataIn(h.Snapshot(room)))

	update(t, h, "ann", a, "3")
	leave(t, h, room, "ann", a)
	leave(t, h, room, "ann", a2)
	require.Equal(t, []string{`presence:update room ann 3`, `presence:leave room ann`}, o.take())
	a = join(t, h, room, "ann", "a3")
	require.Equal(t, []string{`presence:join room ann`}, o.take(), "the data is gone with the member")
	for _, event := range counting.take() {
		require.NotContains(t, event, "presence:update")
	}
	h.Disconnect(a)
	h.Disconnect(o)
	h.Disconnect(counting)
	requireEmpty(t, h)
}

// A join changes the data that the member has here or at another hub. Only the others get an event.
func TestSecondConnectionJoinsWithData(t *testing.T) {
	h := newHub(t, Options{})
	o := join(t, h, room, "obs", "o1")
	h.ApplyRemote(bootB, Delta{Op: OpJoin, Channel: room, Member: "ann", Data: MemberData{Stamp: 1, Value: "1"}})
	grow := JoinOptions{Data: func(current string) string { return current + "0" }}
	first := joinWith(t, h, room, "ann", "a1", grow)
	require.Empty(t, first.take())
	second := joinWith(t, h, room, "ann", "a2", grow)
	require.Empty(t, second.take())
	_, err := h.Join(room, "ann", second, grow)
	require.NoError(t, err)
	require.Empty(t, second.take(), "when joining again")
	events := []string{
		"presence:join room ann 1", "presence:update room ann 10", "presence:update room ann 100",
		"presence:update room ann 1000",
	}
	require.Equal(t, events, o.take())
	require.Equal(t, events[2:], first.take())
}

func TestDataOfAbsentMembersIsHidden(t *testing.T) {
	h := newHub(t, Options{})
	o := join(t, h, room, "obs", "o1")
	h.ApplyRemote(bootB, Delta{Op: OpData, Channel: room, Member: "ann", Data: MemberData{Stamp: 1, Value: "1"}})
	require.Empty(t, o.take())
	require.Empty(t, h.DataOf(room, []string{"ann"}))
}

func TestLeavingKeepsTheDataOfOthers(t *testing.T) {
	h := newHub(t, Options{})
	joinWith(t, h, room, "ann", "a1", JoinOptions{Data: SetData("1")})
	leave(t, h, room, "bob", joinWith(t, h, room, "bob", "b1", JoinOptions{Data: SetData("2")}))
	require.Equal(t, map[string]string{"ann": "1"}, h.Snapshot(room).Data)
}

func TestDroppedBootLeavesNoData(t *testing.T) {
	h := newHub(t, Options{})
	for _, member := range []string{"ann", "bob"} {
		h.ApplyRemote(bootB, Delta{Op: OpData, Channel: room, Member: member, Data: MemberData{Stamp: 1, Value: "1"}})
	}
	h.DropRemote(bootB)
	requireEmpty(t, h)
}

func TestRefusedData(t *testing.T) {
	h := newHub(t, Options{MaxClusterData: 4000})
	a := join(t, h, room, "ann", "a1")
	for value, message := range map[string]string{
		`{"name":`: "invalid member data: not JSON",
		`"` + strings.Repeat("x", MaxDataBytes) + `"`: "invalid member data: 1026 bytes, over the limit of 1024",
	} {
		err := h.Update(room, "ann", a, SetData(value))
		require.ErrorIs(t, err, ErrInvalidData)
		require.ErrorContains(t, err, message)
		_, err = h.Join(room, "bob", newConn("b1"), JoinOptions{Data: SetData(value)})
		require.ErrorIs(t, err, ErrInvalidData)
		_, err = h.Join(room, "ann", a, JoinOptions{Data: SetData(value)})
		require.ErrorIs(t, err, ErrInvalidData, "when joining again")
	}
	require.ErrorIs(t, h.Update(room, "bob", a, SetData("1")), ErrNotPresent)
	require.ErrorIs(t, h.Update("hall", "ann", a, SetData("1")), ErrNotPresent)
	require.ErrorIs(t, h.Update("", "ann", a, SetData("1")), ErrInvalidName)

	var err error
	large := SetData(`"` + strings.Repeat("x", 1000) + `"`)
	for i := 0; err == nil; i++ {
		require.Less(t, i, 5)
		_, err = h.Join(room, memberName(i), newConn(memberName(i)), JoinOptions{Data: large})
	}
	require.ErrorIs(t, err, ErrTooMuchData)
	require.ErrorIs(t, h.Update(room, "ann", a, SetData("1")), ErrTooMuchData)
	require.NoError(t, h.Update(room, memberName(0), nil, strings.ToUpper), "data of the same size")
	require.NoError(t, h.Update(room, memberName(0), nil, SetData("1")), "smaller data")
	require.NoError(t, h.Update(room, "ann", a, SetData("1")))
	requireConsistent(t, h)
	h.Close()
	require.ErrorIs(t, h.Update(room, "ann", a, SetData("2")), ErrClosed)
}

func TestSnapshotLimitsData(t *testing.T) {
	h := newHub(t, Options{SnapshotLimit: 1000})
	large := SetData(`"` + strings.Repeat("x", MaxDataBytes-2) + `"`)
	for i := range 300 {
		joinWith(t, h, room, memberName(i), memberName(i), JoinOptions{Presence: PresenceNone, Data: large})
	}
	s := h.Snapshot(room)
	require.True(t, s.Truncated)
	require.Len(t, s.Members, MaxSnapshotData/MaxDataBytes)
	require.Len(t, dataIn(s), len(s.Members))
	require.Equal(t, 300, s.MemberCount)
	require.Len(t, h.Presence(room), 300)
}

// Each boot's log has the newest data of its own members, so it does not depend on the others.
func TestDataIsAdopted(t *testing.T) {
	r := &fakeReplicator{}
	h := newHub(t, Options{Replicator: r})
	o := join(t, h, room, "obs", "o1")
	remote := func(op Op, stamp uint64, value string) {
		h.ApplyRemote(bootB, Delta{Op: op, Channel: room, Member: "ann", Data: MemberData{stamp, value}})
	}
	remote(OpJoin, 5, "5")
	require.Equal(t, []string{"presence:join room ann 5"}, o.take())
	r.take()
	a := join(t, h, room, "ann", "a1")
	require.Equal(t, []string{"join room ann 5"}, r.take())
	remote(OpData, 6, "6")
	require.Equal(t, []string{"data room ann 6"}, r.take())
	remote(OpData, 4, "4")
	require.Equal(t, []string{"presence:update room ann 6"}, o.take(), "older data changes nothing")
	remote(OpData, 6, "60")
	require.Equal(t, []string{"data room ann 60"}, r.take(), "with equal stamps, the greater value wins everywhere")
	update(t, h, "ann", a, "7")
	require.Equal(t, []string{"data room ann 7"}, r.take())
	update(t, h, "ann", a, "7")
	require.Empty(t, r.take(), "the data has not changed")
	require.Equal(t, []string{"presence:update room ann 60", "presence:update room ann 7"}, o.take())

	leave(t, h, room, "ann", a)
	require.Equal(t, []string{"leave room ann", "data room ann 7"}, r.take(), "B does not have the newest data yet")
	newest := dataAt(h, "ann")
	h.ApplyRemote(bootC, Delta{Op: OpData, Channel: room, Member: "ann", Data: newest})
	require.Empty(t, r.take(), "C has the data, but not the member, and may drop it at any time")
	remote(OpData, newest.Stamp, newest.Value)
	require.Equal(t, []string{"data room ann"}, r.take())
	remote(OpLeave, 0, "")
	h.DropRemote(bootC)
	require.Equal(t, []string{"presence:leave room ann"}, o.take())
	require.Empty(t, r.take())
	require.Equal(t, digestOf(localState(h)...), digestOf(BucketState{
		Presence: []Entry{{room, "obs"}}, Interest: []string{room},
	}))
	h.Disconnect(o)
	requireEmpty(t, h)
}

// A boot may have data for a member that is only present elsewhere.
func TestDataOfAbsentMemberIsDropped(t *testing.T) {
	h := newHub(t, Options{})
	entry := Entry{room, "ann"}
	data := Delta{Op: OpData, Channel: room, Member: "ann", Data: MemberData{5, "5"}}
	require.True(t, h.ApplyRemote(bootB, data))
	require.Empty(t, h.DataOf(room, []string{"ann"}))
	require.False(t, h.ApplyRemote(bootB, data))
	require.Equal(t, digestOf(BucketState{Data: []EntryData{{entry, data.Data}}}), h.RemoteDigest(bootB))
	h.ReplaceRemote(bootB, Bucket(room), BucketState{})
	requireEmpty(t, h)

	state := BucketState{Data: []EntryData{{entry, data.Data}}}
	h.ReplaceRemote(bootB, Bucket(room), state)
	require.Equal(t, digestOf(state), h.RemoteDigest(bootB))
	requireConsistent(t, h)
	h.DropRemote(bootB)
	requireEmpty(t, h)
	requireNoBoots(t, h)
}

// The newest data of a member wins on all hubs, although its devices change it on several hubs at
// the same time, links fail, and a hub crashes.
func TestNewestDataWins(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		var devices [][]act
		for range 4 {
			devices = append(devices, drawActs(rt, "acts", 20))
		}
		outages := drawOutages(rt)
		crash := rapid.Bool().Draw(rt, "crash")
		runCluster(t, rt, func(c *cluster) {
			w := &dataWorld{cluster: c, newest: map[string]MemberData{}}
			// Each member also has a connection that stays.
			for i := range 2 {
				c.connect(c.t, 0, memberName(i))
			}
			settle(2 * maxDelay)
			for i, acts := range devices {
				c.live(func(t require.TestingT) { w.change(t, memberName(i/2), acts) })
			}
			for _, o := range outages {
				o.dropFirst = false // hubs forget the data of members who leave
				o.happen(c.links[o.link])
			}
			if crash {
				w.crash(clusterNodes - 1)
			}
			c.settle()
			w.requireNewest()
		})
	})
}

type dataWorld struct {
	*cluster
	// crashed is the number of the crashed node, or 0.
	crashed atomic.Int64
	count   atomic.Int64

	mu sync.Mutex
	// newest is the newest data of each member at any hub that has not crashed.
	newest map[string]MemberData
}

// change lets a device join, leave and change its member's data on any node.
func (w *dataWorld) change(t require.TestingT, member string, acts []act) {
	var conn *fakeConn
	at := 0
	for _, a := range acts {
		time.Sleep(a.wait)
		value := ""
		if n := w.count.Add(1); a.yes {
			value = fmt.Sprint(n)
		}
		if conn != nil && a.kind == stepLeave {
			leave(t, w.nodes[at].hub, room, member, conn)
			conn = nil
			continue
		}
		if conn == nil || a.kind == stepClose {
			if conn != nil {
				conn.close()
			}
			if at = a.node; at == int(w.crashed.Load()) {
				at = 0
			}
			conn = joinWith(t, w.nodes[at].hub, room, member, fmt.Sprintf("conn%d", w.conns.Add(1)), JoinOptions{
				Data: SetData(value),
			})
		} else {
			update(t, w.nodes[at].hub, member, conn, value)
		}
		w.note(at)
	}
}

// note records the data at a node.
func (w *dataWorld) note(node int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if node != 0 && node == int(w.crashed.Load()) {
		return
	}
	for i := range 2 {
		if d := dataAt(w.nodes[node].hub, memberName(i)); d.newer(w.newest[memberName(i)]) {
			w.newest[memberName(i)] = d
		}
	}
}

func dataAt(h *Hub, member string) (d MemberData) {
	h.shardOf(room).locked(func(s *shard) {
		if c := s.channels[room]; c != nil {
			d = c.dataOf(h.ids.lookup(member))
		}
	})
	return d
}

// crash ends a node. What it had not sent yet is lost.
func (w *dataWorld) crash(node int) {
	w.mu.Lock()
	w.crashed.Store(int64(node))
	clear(w.newest)
	w.mu.Unlock()
	for _, l := range w.links {
		if l.from == w.nodes[node] || l.to == w.nodes[node] {
			l.fail()
		}
	}
	time.Sleep(2 * maxDelay)
	for i, nd := range w.nodes {
		if i != node {
			w.note(i)
			nd.hub.DropRemote(w.nodes[node].boot)
		}
	}
}

func (w *dataWorld) requireNewest() {
	for i, nd := range w.nodes {
		if i != 0 && i == int(w.crashed.Load()) {
			continue
		}
		for m := range 2 {
			require.Equal(w.t, w.newest[memberName(m)], dataAt(nd.hub, memberName(m)), "data of member %d at node %d", m, i)
		}
		for _, e := range localState(nd.hub)[Bucket(room)].Data {
			require.Contains(w.t, localState(nd.hub)[Bucket(room)].Presence, e.Entry, "only members that are present")
		}
		w.observers[i].requireUpToDate(w.t, nd.hub, true)
		requireConsistent(w.t, nd.hub)
	}
}

// Members keep their data while they move to another gateway.
func TestDataMovesWithMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 1)
		defer c.stop()
		conn := joinWith(t, c.nodes[0].hub, room, "ann", "a1", JoinOptions{Data: SetData("1")})
		settle(maxDelay)
		for i := range 10 {
			old := conn
			conn = join(t, c.nodes[(i+1)%clusterNodes].hub, room, "ann", fmt.Sprint("a", i+2))
			leave(t, c.nodes[i%clusterNodes].hub, room, "ann", old)
			settle(3 * maxDelay)
		}
		for i, o := range c.observers {
			require.Equal(t, "1", dataAt(c.nodes[i].hub, "ann").Value)
			for _, event := range o.take() {
				require.NotContains(t, event, "presence:leave")
				require.NotContains(t, event, "presence:update")
			}
		}
	})
}
