package hub

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A fakeObserver records what it is told.
type fakeObserver struct{ lines []string }

func (o *fakeObserver) Observe(channel, member string, present bool) {
	sign := "-"
	if present {
		sign = "+"
	}
	o.lines = append(o.lines, sign+channel+"/"+member)
}

func (o *fakeObserver) take() string {
	lines := o.lines
	o.lines = nil
	return strings.Join(lines, " ")
}

func TestObserver(t *testing.T) {
	o, r := &fakeObserver{}, &fakeReplicator{batch: 1}
	h := newHub(t, Options{Observer: o, Replicator: r})
	present := func(member string) (is bool) {
		is = true // unless Look says otherwise
		h.Look("r", member, func(present bool) { is = present })
		return is
	}
	require.False(t, present(""))
	ann := join(t, h, "r", "ann", "a1")
	join(t, h, "r", "ann", "a2")
	require.Equal(t, "+r/ +r/ann", o.take())
	require.True(t, present("") && present("ann") && !present("bob"))

	h.ApplyRemote(bootB, Delta{Op: OpJoin, Channel: "r", Member: "ann"})
	h.ApplyRemote(bootB, Delta{Op: OpJoin, Channel: "r", Member: "bob"})
	require.Equal(t, "+r/bob", o.take())
	leave(t, h, "r", "ann", ann)
	h.DropRemote(bootB)
	require.Empty(t, o.take(), "the other hubs have not confirmed that bob is gone")
	h.Release(1)
	require.Equal(t, "-r/bob", o.take())
	h.Disconnect(newConn("a2"))
	h.Release(1)
	require.Equal(t, "-r/ann -r/", o.take())
	require.False(t, present("") || present("ann"))

	join(t, h, "elsewhere", "ann", "a3")
	h.ApplyRemote(bootB, Delta{Op: OpInterest, Channel: "r"})
	require.False(t, present("") || present("ann"), "although the hub knows both")
}
