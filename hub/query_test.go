package hub

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// All pages together contain every channel with the prefix, sorted, whatever the limit.
func TestPagesCoverAllChannels(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := New(Options{})
		defer h.Close()
		names := rapid.SliceOfNDistinct(rapid.StringMatching(`[ab:]{1,4}`), 0, 60, rapid.ID).Draw(t, "names")
		for i, name := range names {
			for j := range 1 + i%2 {
				_, err := h.Join(name, "ann", newConn(fmt.Sprint(i, j)), JoinOptions{})
				require.NoError(t, err)
			}
		}
		h.ApplyRemote(bootB, Delta{Op: OpInterest, Channel: "b::::"}) // has no members
		prefix, limit := rapid.StringMatching(`[ab]?`).Draw(t, "prefix"), rapid.IntRange(1, 70).Draw(t, "limit")
		var want, got []string
		for _, name := range names {
			if strings.HasPrefix(name, prefix) {
				want = append(want, name)
			}
		}
		slices.Sort(want)
		for after, more := "", true; more; {
			var page []ChannelMembers
			page, more = h.ChannelsAfter(prefix, after, limit)
			require.LessOrEqual(t, len(page), limit)
			require.True(t, !more || len(page) == limit)
			require.True(t, len(page) > 0 || len(want) == 0, "more announces another channel")
			for _, c := range page {
				require.Equal(t, 1, c.Members)
				got = append(got, c.Name)
				after = c.Name
			}
		}
		require.Equal(t, want, got)
	})
}

func TestSmallPagesOfManyChannels(t *testing.T) {
	h := newHub(t, Options{})
	for i := 10; i < 50; i++ {
		join(t, h, fmt.Sprint(i), "ann", fmt.Sprint(i))
	}
	for i := 10; i <= 47; i++ {
		page, more := h.ChannelsAfter("", fmt.Sprint(i), 2)
		require.Equal(t, []ChannelMembers{{fmt.Sprint(i + 1), 1}, {fmt.Sprint(i + 2), 1}}, page)
		require.Equal(t, i < 47, more)
	}
}

func TestChannelsOf(t *testing.T) {
	h := New(Options{})
	defer h.Close()
	c := newConn("c1")
	for _, name := range []string{"b", "a"} {
		_, err := h.Join(name, "ann", c, JoinOptions{})
		require.NoError(t, err)
	}
	require.ElementsMatch(t, []string{"a", "b"}, h.ChannelsOf(c.ID()))
	require.True(t, h.IsJoined("a", c.ID()))
	require.False(t, h.IsJoined("c", c.ID()))
	require.Empty(t, h.ChannelsOf("nobody"))
	page, more := h.ChannelsAfter("", "", 0)
	require.Empty(t, page)
	require.False(t, more)
}

func TestLargestChannels(t *testing.T) {
	h := newHub(t, Options{})
	for i, channel := range []string{"a:1", "a:2", "a:2", "b:1", "b:1", "b:1"} {
		join(t, h, channel, fmt.Sprintf("m-%d", i), fmt.Sprintf("c-%d", i))
	}
	join(t, h, "a:1", "m-0", "second device")
	c := join(t, h, "b:1", "m-9", "c-9")
	require.NoError(t, h.SetTyping("b:1", "m-9", true, c))
	h.ApplyRemote(bootB, Delta{Op: OpJoin, Channel: "b:1", Member: "m-9"}) // still one member
	h.ApplyRemote(bootB, Delta{Op: OpInterest, Channel: "a:3"})            // neither members nor connections

	top, n := h.Largest(2, nil)
	require.Equal(t, 3, n)
	require.Equal(t, []ChannelSize{
		{Channel: "b:1", Members: 4, Typing: 1, Connections: 4}, {Channel: "a:2", Members: 2, Connections: 2},
	}, top)
	top, n = h.Largest(10, func(name string) bool { return strings.HasPrefix(name, "a:") })
	require.Equal(t, 2, n)
	require.Equal(t, []string{"a:2", "a:1"}, []string{top[0].Channel, top[1].Channel})
	require.Equal(t, 2, top[1].Connections)
	top, n = h.Largest(0, nil)
	require.Empty(t, top)
	require.Equal(t, 3, n)
}

// Channels with equal members are ordered by connections, then by name.
func TestLargestBreaksTies(t *testing.T) {
	h := newHub(t, Options{})
	for i, channel := range []string{"c", "b", "a", "d", "c", "d"} {
		join(t, h, channel, "ann", fmt.Sprint(i))
	}
	for limit := range 5 {
		top, _ := h.Largest(limit, nil)
		var names []string
		for _, c := range top {
			names = append(names, c.Channel)
		}
		require.Equal(t, []string{"c", "d", "a", "b"}[:limit], append([]string{}, names...))
	}
}

// The result must equal the first channels of a sorted list of all.
func TestLargestMatchesSort(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := New(Options{})
		defer h.Close()
		sizes := rapid.SliceOfN(rapid.IntRange(1, 5), 0, 30).Draw(t, "sizes")
		all := []ChannelSize{}
		for i, size := range sizes {
			name := fmt.Sprintf("channel-%d", i)
			for m := range size {
				join(t, h, name, fmt.Sprintf("m-%d", m), fmt.Sprintf("%s-%d", name, m))
			}
			all = append(all, ChannelSize{Channel: name, Members: size, Connections: size})
		}
		slices.SortFunc(all, compareSizes)
		limit := rapid.IntRange(0, 40).Draw(t, "limit")
		top, n := h.Largest(limit, nil)
		require.Equal(t, len(all), n)
		require.Equal(t, all[:min(limit, len(all))], append([]ChannelSize{}, top...))
	})
}
