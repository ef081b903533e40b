package gateways

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// mesh returns gateways that are all connected to each other.
func mesh(pods ...string) []Observation {
	var all []Observation
	for _, pod := range pods {
		r := &Reading{Node: pod, Boot: "boot-" + pod, Ready: true}
		for _, other := range pods {
			if other != pod {
				r.Peers = append(r.Peers, Peer{Node: other, Boot: "boot-" + other, State: "live", LinkedIn: true, LinkedOut: true})
			}
		}
		all = append(all, Observation{Pod: pod, Address: "10.0.0.1", Reading: r})
	}
	return all
}

func TestCheckMesh(t *testing.T) {
	tests := map[string]struct {
		change func([]Observation) []Observation
		want   MeshStatus
	}{
		"converged": {
			func(all []Observation) []Observation { return all },
			MeshStatus{metav1.ConditionTrue, ReasonConverged, "all 3 gateways are connected to each other"},
		},
		"no gateways": {
			func([]Observation) []Observation { return nil },
			MeshStatus{metav1.ConditionUnknown, ReasonNoGateways, "no gateway is running"},
		},
		"one gateway": {
			func([]Observation) []Observation { return mesh("a") },
			MeshStatus{metav1.ConditionTrue, ReasonConverged, "there is only one gateway"},
		},
		"split": {
			func([]Observation) []Observation { return append(mesh("a", "b"), mesh("c")...) },
			MeshStatus{
				metav1.ConditionFalse, ReasonSplit,
				"a is not connected to c, b is not connected to c, c is not connected to a, c is not connected to b",
			},
		},
		"one direction": {
			func(all []Observation) []Observation { all[0].Reading.Peers[1].LinkedIn = false; return all },
			MeshStatus{metav1.ConditionFalse, ReasonSplit, "a is not connected to c"},
		},
		"the other direction": {
			func(all []Observation) []Observation { all[0].Reading.Peers[1].LinkedOut = false; return all },
			MeshStatus{metav1.ConditionFalse, ReasonSplit, "a is not connected to c"},
		},
		"peer from before a restart": {
			func(all []Observation) []Observation {
				all[0].Reading.Peers = append(all[0].Reading.Peers, Peer{Node: "b", Boot: "old", State: "live"})
				return all
			},
			MeshStatus{metav1.ConditionFalse, ReasonGhost, "a still has peer b (boot old, live), which has no pod"},
		},
		"no response": {
			func(all []Observation) []Observation { all[1].Reading = nil; return all },
			MeshStatus{metav1.ConditionUnknown, ReasonUnreachable, "no response on the admin port from b"},
		},
		"no response at all": {
			func([]Observation) []Observation { return []Observation{{Pod: "a"}} },
			MeshStatus{metav1.ConditionUnknown, ReasonUnreachable, "no response on the admin port from a"},
		},
		"no response while terminating": {
			func(all []Observation) []Observation { all[1].Terminating, all[1].Reading = true, nil; return all },
			MeshStatus{metav1.ConditionTrue, ReasonConverged, "all 2 gateways are connected to each other"},
		},
		"peer without a pod": {
			func(all []Observation) []Observation { return all[:2] },
			MeshStatus{
				metav1.ConditionFalse, ReasonGhost,
				"a still has peer c (boot boot-c, live), which has no pod, " +
					"b still has peer c (boot boot-c, live), which has no pod",
			},
		},
		"dead peers without a pod": {
			func(all []Observation) []Observation {
				all[0].Reading.Peers[1].State, all[1].Reading.Peers[1].State = "dead", "leaving"
				return all[:2]
			},
			MeshStatus{metav1.ConditionTrue, ReasonConverged, "all 2 gateways are connected to each other"},
		},
		"dead peer with entries": {
			func([]Observation) []Observation {
				all := mesh("a", "b")
				all[0].Reading.Peers[0].State, all[0].Reading.Peers[0].Entries = "dead", 1
				return all[:1]
			},
			MeshStatus{metav1.ConditionFalse, ReasonGhost, "a still has peer b (boot boot-b, dead), which has no pod"},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, test.want, CheckMesh(test.change(mesh("a", "b", "c"))))
		})
	}
}

func TestLost(t *testing.T) {
	silence := func(all []Observation, pod string) {
		for i := range all {
			if all[i].Pod == pod {
				all[i].Reading = nil
			}
			if all[i].Reading == nil {
				continue
			}
			for j := range all[i].Reading.Peers {
				if p := &all[i].Reading.Peers[j]; p.Node == pod {
					p.LinkedIn, p.LinkedOut = false, false
				}
			}
		}
	}
	tests := map[string]struct {
		change func([]Observation)
		want   []string
	}{
		"none": {func([]Observation) {}, nil},
		"one":  {func(all []Observation) { silence(all, "b") }, []string{"b"}},
		"two":  {func(all []Observation) { silence(all, "a"); silence(all, "b") }, []string{"a", "b"}},
		"all, or the operator is cut off": {
			func(all []Observation) { silence(all, "a"); silence(all, "b"); silence(all, "c") }, nil,
		},
		"unreachable for the operator only": {func(all []Observation) { all[1].Reading = nil }, nil},
		"still connected to one gateway": {
			func(all []Observation) { silence(all, "b"); all[0].Reading.Peers[0].LinkedIn = true }, nil,
		},
		"still reached by one gateway": {
			func(all []Observation) { silence(all, "b"); all[0].Reading.Peers[0].LinkedOut = true }, nil,
		},
		"all others are draining": {func(all []Observation) {
			all[0].Reading, all[1].Reading, all[2].Reading = &Reading{Draining: true}, nil, &Reading{Draining: true}
		}, []string{"b"}},
		"unreachable for other gateways only": {
			func(all []Observation) { b := all[1].Reading; silence(all, "b"); all[1].Reading = b }, nil,
		},
		"forgotten by other gateways": {
			func(all []Observation) { silence(all, "b"); all[0].Reading.Peers, all[2].Reading.Peers = nil, nil }, []string{"b"},
		},
		"crashed, which the kubelet notices": {func(all []Observation) { silence(all, "b"); all[1].Refused = true }, nil},
		"terminating":                        {func(all []Observation) { silence(all, "b"); all[1].Terminating = true }, nil},
		"starting":                           {func(all []Observation) { silence(all, "b"); all[1].Serving = false }, nil},
		"all others are starting": {func(all []Observation) {
			silence(all, "b")
			all[0].Reading.Ready, all[2].Reading.Ready = false, false
		}, nil},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			all := mesh("a", "b", "c")
			for i := range all {
				all[i].Serving = true
			}
			test.change(all)
			require.Equal(t, test.want, Lost(all))
		})
	}
}

func TestCheckMeshNamesAtMostFiveProblems(t *testing.T) {
	v := CheckMesh(append(mesh("a", "b", "c"), mesh("d", "e", "f")...))
	require.Equal(t, 5, strings.Count(v.Message, "is not connected to"))
	require.Contains(t, v.Message, " and 13 more")
	require.Equal(t, "a, b, c, d, e", list(strings.Fields("e d c b a")))
}

func TestDebounce(t *testing.T) {
	var d debounce
	good := MeshStatus{metav1.ConditionTrue, ReasonConverged, "good"}
	bad := MeshStatus{metav1.ConditionFalse, ReasonSplit, "bad"}
	now := time.Unix(0, 0)
	after := func(s int) time.Time { return now.Add(time.Duration(s) * time.Second) }
	require.Equal(t, good, d.update(good, after(0)))
	require.Equal(t, good, d.update(bad, after(1)))
	require.Equal(t, good, d.update(bad, after(10)))
	require.Equal(t, good, d.update(good, after(11)), "a short problem is not reported")
	require.Equal(t, good, d.update(bad, after(12)))
	require.Equal(t, good, d.update(MeshStatus{bad.Status, bad.Reason, "another text"}, after(17)))
	require.Equal(t, bad, d.update(bad, after(22)))
	var fresh debounce
	require.Equal(t, ReasonSettling, fresh.update(bad, after(0)).Reason, "a new cluster is not split")
	require.Equal(t, good, fresh.update(good, after(1)))
	fresh = debounce{}
	fresh.update(bad, after(0))
	require.Equal(t, bad, fresh.update(bad, after(10)))
	worse := MeshStatus{metav1.ConditionFalse, ReasonSplit, "worse"}
	require.Equal(t, worse, d.update(worse, after(23)), "a new message with the same reason is reported immediately")
	require.Equal(t, worse, d.update(good, after(24)), "a recovery must last, too")
	require.Equal(t, good, d.update(good, after(34)))
}

func TestPollPublishesCountsRarelyAndOtherChangesImmediately(t *testing.T) {
	now := time.Unix(0, 0)
	readings := map[string]*Reading{"1": {Node: "a", Boot: "1", Connections: 1, Members: 10, Channels: 20}}
	p := NewPoller(func(_ context.Context, target Target) (*Reading, error) {
		if r := readings[target.Address]; r != nil {
			copied := *r
			return &copied, nil
		}
		return nil, fmt.Errorf("unreachable: %w", syscall.ECONNREFUSED)
	}, func() time.Time { return now })
	key := types.NamespacedName{Name: "chat"}
	targets := []Target{{Pod: "a", Address: "1"}, {Pod: "b", Address: "2"}}
	poll := func() bool { return p.Poll(t.Context(), key, targets) }

	_, ok := p.Snapshot(key)
	require.False(t, ok)
	require.True(t, poll())
	require.False(t, poll(), "nothing has changed")
	slices.Reverse(targets)
	require.False(t, poll(), "only the order has changed")

	readings["1"].Connections = 2
	require.False(t, poll(), "counts are published later")
	snapshot, ok := p.Snapshot(key)
	require.True(t, ok)
	require.Equal(t, 1, snapshot.Gateways[0].Reading.Connections)
	require.Equal(t, Observation{Target: targets[0], Refused: true}, snapshot.Gateways[1])
	now = now.Add(PublishEvery)
	require.True(t, poll())

	r := readings["1"]
	for name, change := range map[string]func(){
		"members": func() { r.Members++ }, "channels": func() { r.Channels++ },
		"peers": func() { r.Peers = []Peer{{State: "dead"}} },
	} {
		change()
		require.False(t, poll(), name)
		now = now.Add(PublishEvery)
		require.True(t, poll(), name)
	}
	now = now.Add(PublishEvery)
	require.False(t, poll(), "nothing has changed")
	for name, change := range map[string]func(){
		"boot": func() { r.Boot = "2" }, "version": func() { r.Version = "v2" }, "ready": func() { r.Ready = true },
		"draining": func() { r.Draining = true }, "phase": func() { r.Drain = &Drain{Phase: "moving"} },
		"refusal":    func() { r.Refusals = []Refusal{{Error: "bad key"}} },
		"dependency": func() { r.Dependencies = []Dependency{{Name: "checks.url", Error: "status 502"}} },
		"rebalance":  func() { r.Rebalance = &Rebalance{State: "shedding"} },
		"new pod":    func() { targets[0].Pod = "c" },
	} {
		change()
		require.True(t, poll(), "%s is published immediately", name)
		require.False(t, poll(), name)
	}

	r.Refusals = []Refusal{{Address: "another", Error: "bad key"}}
	require.True(t, poll(), "another gateway is refused")
	r.Rebalance = &Rebalance{Policy: "Even", State: "shedding"}
	require.True(t, poll(), "another policy")

	readings["1"].Dependencies = []Dependency{{Name: "storage.postgres", FailingSeconds: 19, Error: "disk full"}}
	require.True(t, poll(), "a rollout must stop at once")
	require.False(t, readings["1"].Dependencies[0].KeepsFailing(), "the database may be restarting")
	readings["1"].Dependencies = []Dependency{{Name: "storage.postgres", FailingSeconds: 20, Error: "disk full"}}
	require.True(t, poll(), "a failure that lasts is published immediately")
	readings["1"].Dependencies = []Dependency{{Name: "storage.postgres", FailingSeconds: 39, Error: "disk full"}}
	require.False(t, poll(), "nothing new")
	targets = targets[1:]
	require.True(t, poll(), "a removed gateway is published immediately")
	now = now.Add(time.Second)
	require.False(t, poll())
	all, at := p.Latest(key)
	require.Len(t, all, 1)
	require.Equal(t, now, at)

	p.Keep(map[types.NamespacedName]bool{key: true})
	require.False(t, poll(), "the cluster is still known")
	targets[0].Terminating = true
	poll()
	delete(readings, "1")
	require.True(t, poll(), "a gateway that stops responding is published immediately")

	p.Keep(map[types.NamespacedName]bool{})
	_, ok = p.Snapshot(key)
	require.False(t, ok)
	all, _ = p.Latest(key)
	require.Empty(t, all)
}

func TestPollPublishesProblemsImmediately(t *testing.T) {
	now := time.Unix(0, 0)
	p := NewPoller(func(_ context.Context, target Target) (*Reading, error) {
		address := target.Address
		assert.NotEmpty(t, address)
		if address == "c" {
			return nil, errors.New("unreachable")
		}
		return &Reading{Node: address, Boot: address, Ready: true}, nil
	}, func() time.Time { return now })
	key := types.NamespacedName{Name: "chat"}
	targets := []Target{{Pod: "a", Address: "a"}, {Pod: "b", Address: "b"}, {Pod: "c", Address: "c"}, {Pod: "d"}}
	require.True(t, p.Poll(t.Context(), key, targets))
	require.False(t, p.Poll(t.Context(), key, targets))
	targets[2].Serving = true
	require.True(t, p.Poll(t.Context(), key, targets))
	now = now.Add(DebounceTime)
	require.True(t, p.Poll(t.Context(), key, targets))
	snapshot, _ := p.Snapshot(key)
	require.Equal(t, []string{"c"}, snapshot.Lost)
	require.Equal(t, ReasonSplit, snapshot.Mesh.Reason)

	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	require.False(t, p.Poll(canceled, key, nil), "the readings are incomplete")
}

func TestViewPrefersReadyGateways(t *testing.T) {
	all := mesh("a", "b", "c")
	all[0].Reading.Ready = false
	all[1].Reading = nil
	require.Equal(t, "c", View(all).Node)
	require.Nil(t, View(nil))

	all = mesh("a", "b", "c")
	all[0].Reading.Draining = true
	all[1].Reading.Peers = nil
	require.Equal(t, "c", View(all).Node, "it has more peers")
	require.Equal(t, "b", View(all[:2]).Node, "the other one is draining")
	require.Equal(t, "a", View(mesh("b", "a", "c")).Node, "the choice among equals is stable")
}

func TestFetch(t *testing.T) {
	answer := `{"node":"a","boot":"1","version":"v1","ready":true,"reason":"why","draining":true,"connections":3,
		"maxConnections":4,"channels":5,"members":6,"drain":{"phase":"moving","atStart":7,"forced":8},
		"peers":[{"node":"b","boot":"2","state":"live","linkedIn":true,"entries":9},{"linkedOut":true}],
		"rebalance":{"policy":"Even","state":"resting","reason":"new","excess":10},
		"refusals":[{"address":"c:1","error":"bad key"}],
		"dependencies":[{"name":"storage.postgres","failingSeconds":1.5,"error":"full"}],
		"stored":{"messages":1,"archive":{"resets":11}},"new":1}`
	code := http.StatusOK
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		assert.Regexp(t, `^GET 127\.0\.0\.1:\d+/status\?probe&held$`, r.Method+" "+r.Host+r.RequestURI)
		w.Header().Set("Location", "/elsewhere")
		w.Header().Set("Connection", "close")
		w.WriteHeader(code)
		_, _ = w.Write([]byte(answer))
	}))
	defer server.Close()
	host, text, err := net.SplitHostPort(server.Listener.Addr().String())
	require.NoError(t, err)
	port, err := strconv.Atoi(text)
	require.NoError(t, err)
	fetch := func() (reading *Reading, err error) {
		// The fake clock stands still during I/O, so a busy machine causes no timeout.
		synctest.Test(t, func(t *testing.T) { reading, err = NewFetch(port)(t.Context(), Target{Address: host, Held: true}) })
		return reading, err
	}

	reading, err := fetch()
	require.NoError(t, err)
	want := &Reading{
		Node: "a", Boot: "1", Version: "v1", Ready: true, Reason: "why", Draining: true, Connections: 3,
		MaxConnections: 4, Channels: 5, Members: 6, Drain: &Drain{Phase: "moving", AtStart: 7, Forced: 8},
		Peers:        []Peer{{Node: "b", Boot: "2", State: "live", LinkedIn: true, Entries: 9}, {LinkedOut: true}},
		Rebalance:    &Rebalance{Policy: "Even", State: "resting", Reason: "new", Excess: 10},
		Refusals:     []Refusal{{Address: "c:1", Error: "bad key"}},
		Dependencies: []Dependency{{Name: "storage.postgres", FailingSeconds: 1.5, Error: "full"}},
	}
	want.Stored.Archive = &Archive{Resets: 11}
	require.Equal(t, want, reading)

	for _, code = range []int{http.StatusNotFound, http.StatusFound} {
		_, err = fetch()
		require.ErrorContains(t, err, strconv.Itoa(code)+" "+http.StatusText(code))
	}
	code, answer = http.StatusOK, "{"
	_, err = fetch()
	require.ErrorContains(t, err, "decoding the status")
	server.Close()
	_, err = fetch()
	require.ErrorIs(t, err, syscall.ECONNREFUSED)
}
