package keyring

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/starling-realtime/starling/hub"
)

// A step changes the key file, unless file is nil, and checks the accepted keys. Each key is
// written as one byte, and the primary key comes first.
type step struct {
	at         int // seconds after the start
	file, want []byte
}

func keysOf(bytes []byte) []Key {
	var keys []Key
	for _, b := range bytes {
		keys = append(keys, keyOf(b))
	}
	return keys
}

func TestRotationOverTime(t *testing.T) {
	delays := Delays{Primary: 180 * time.Second, Drop: 300 * time.Second}
	tests := map[string]struct {
		start []byte
		steps []step
	}{
		"in two steps": {[]byte{1}, []step{
			{10, []byte{2, 1}, []byte{1, 2}},
			{189, nil, []byte{1, 2}},
			{190, nil, []byte{2, 1}},
			{1000, nil, []byte{2, 1}},
			{1001, []byte{2}, []byte{2, 1}},
			{1300, nil, []byte{2, 1}},
			{1301, nil, []byte{2}},
		}},
		"in three steps, with the new key last at first": {[]byte{1}, []step{
			{200, []byte{1, 2}, []byte{1, 2}},
			{1000, nil, []byte{1, 2}},
			{1001, []byte{2, 1}, []byte{2, 1}},
			{1002, []byte{2}, []byte{2, 1}},
			{1302, nil, []byte{2}},
		}},
		"no key in common with the old file": {[]byte{1}, []step{
			{1000, []byte{2}, []byte{2, 1}},
			{1299, nil, []byte{2, 1}},
			{1300, nil, []byte{2}},
		}},
		"old key removed before the new one is primary": {[]byte{1}, []step{
			{1000, []byte{2, 1}, []byte{1, 2}},
			{1001, []byte{2}, []byte{2, 1}},
		}},
		"two new keys, one after the other": {[]byte{1}, []step{
			{1000, []byte{2, 1}, []byte{1, 2}},
			{1100, []byte{3, 2, 1}, []byte{1, 3, 2}},
			{1180, nil, []byte{2, 3, 1}},
			{1280, nil, []byte{3, 2, 1}},
		}},
		"two new keys replace the old one": {[]byte{1}, []step{
			{1000, []byte{2, 3}, []byte{2, 3, 1}},
			{1300, nil, []byte{2, 3}},
		}},
		"the older of two new keys takes over": {[]byte{1}, []step{
			{1000, []byte{2, 1}, []byte{1, 2}},
			{1050, []byte{3, 2}, []byte{2, 3, 1}},
			{1180, nil, []byte{2, 3, 1}},
			{1230, nil, []byte{3, 2, 1}},
		}},
		"reverted change": {[]byte{1}, []step{
			{1000, []byte{2, 1}, []byte{1, 2}},
			{1100, []byte{1}, []byte{1, 2}},
			{1399, nil, []byte{1, 2}},
			{1400, nil, []byte{1}},
		}},
		"another change does not keep a removed key longer": {[]byte{1}, []step{
			{1000, []byte{2}, []byte{2, 1}},
			{1200, []byte{2, 3}, []byte{2, 3, 1}},
			{1299, nil, []byte{2, 3, 1}},
			{1300, nil, []byte{2, 3}},
		}},
		"removed key comes back before it is dropped": {[]byte{1}, []step{
			{1000, []byte{2}, []byte{2, 1}},
			{1200, []byte{1, 2}, []byte{1, 2}},
			{2000, nil, []byte{1, 2}},
		}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			start := time.Unix(0, 0)
			r := newRotation(delays, keysOf(test.start), start)
			for _, s := range test.steps {
				now := start.Add(time.Duration(s.at) * time.Second)
				if s.file != nil {
					require.NoError(t, r.setFile(keysOf(s.file), now))
				} else {
					r.advance(now)
				}
				require.Equal(t, keysOf(s.want), r.keys(), "after %d s: %v", s.at, s.want)
			}
		})
	}
}

func TestRotationLimitsKeys(t *testing.T) {
	var many, more []byte
	for i := range byte(maxKeys) {
		many, more = append(many, i+1), append(more, i+101)
	}
	now := time.Unix(0, 0)
	r := newRotation(Delays{}.withDefaults(), keysOf(many), now)
	before := r.keys()
	require.ErrorContains(t, r.setFile(keysOf(more), now), "32 mesh keys is over the limit of 16")
	require.Equal(t, before, r.keys())
	r = newRotation(Delays{}.withDefaults(), keysOf(many[1:]), now)
	require.NoError(t, r.setFile(keysOf(more[:1]), now))
	require.Len(t, r.keys(), maxKeys)
	r = newRotation(Delays{}.withDefaults(), keysOf(many[1:]), now)
	require.NoError(t, r.acceptOld(keysOf(more[:1]), now))
}

func TestPreferWorksOnlyAtStart(t *testing.T) {
	now := time.Unix(0, 0)
	delays := Delays{}.withDefaults()
	r := newRotation(delays, keysOf([]byte{2, 1}), now)
	require.False(t, r.prefer(keyOf(3), now), "unknown")
	require.True(t, r.prefer(keyOf(1), now))
	r.advance(now.Add(delays.Primary - 1))
	require.Equal(t, keysOf([]byte{1, 2}), r.keys())
	r.advance(now.Add(delays.Primary))
	require.Equal(t, keysOf([]byte{2, 1}), r.keys(), "the file decides after the delay")
	require.False(t, r.prefer(keyOf(1), now.Add(delays.Primary)))

	r = newRotation(delays, keysOf([]byte{2, 1}), now)
	require.NoError(t, r.setFile(keysOf([]byte{2}), now))
	require.False(t, r.prefer(keyOf(1), now), "no longer in the file")

	r = newRotation(delays, keysOf([]byte{1}), now)
	require.NoError(t, r.setFile(keysOf([]byte{2, 1}), now.Add(1)))
	require.True(t, r.prefer(keyOf(2), now.Add(2)))
	r.advance(now.Add(3))
	require.Equal(t, keysOf([]byte{2, 1}), r.keys(), "it stays, although the other one is older")
}

func TestPreferChangesThePrimaryKey(t *testing.T) {
	first, second := keyOf(1), keyOf(2)
	r := ring(t, "prod", 1, first, second)
	changed := r.Changed()
	change, err := r.Prefer(keyOf(3).ID())
	require.NoError(t, err)
	require.True(t, change.IsZero(), "unknown key")
	change, err = r.Prefer(second.ID())
	require.NoError(t, err)
	require.Equal(t, second.ID(), change.Primary)
	require.Empty(t, slices.Concat(change.Added, change.Dropped))
	require.Equal(t, []string{second.ID(), first.ID()}, r.IDs())
	<-changed
}

// Old keys that nobody needs are dropped. If one is added to the file, it waits like any new key.
func TestOldKeysHaveTheSameDelays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		own, added, unused := keyOf(1), keyOf(2), keyOf(3)
		r := ring(t, "prod", 1, own)
		time.Sleep(time.Hour)
		require.NoError(t, r.AcceptOld([]Key{added, unused}))
		change, err := r.Prefer(unused.ID())
		require.NoError(t, err)
		require.Zero(t, change, "the gateway has not just started")
		change, err = r.setFile([]Key{added, own})
		require.NoError(t, err)
		require.Zero(t, change)

		r = ring(t, "prod", 1, own)
		require.NoError(t, r.AcceptOld([]Key{unused}))
		time.Sleep(5 * time.Minute)
		change, err = r.advance()
		require.NoError(t, err)
		require.Equal(t, []string{unused.ID()}, change.Dropped)
	})
}

func TestEachDelayHasItsOwnDefault(t *testing.T) {
	require.Equal(t, Delays{Primary: 1, Drop: 5 * time.Minute}, Delays{Primary: 1}.withDefaults())
	require.Equal(t, Delays{Primary: 3 * time.Minute, Drop: 1}, Delays{Drop: 1}.withDefaults())
}

// Kubelets update the files of two gateways at different times. The gateways must always have a key
// in common, if each change reaches both before the next one. The primary key must be in the file.
func TestRotationsAlwaysHaveACommonKey(t *testing.T) {
	const skew = 120
	rapid.Check(t, func(t *rapid.T) {
		delays := Delays{Primary: 180 * time.Second, Drop: 300 * time.Second}
		start := time.Unix(0, 0)
		file := []byte{1}
		a, b := newRotation(delays, keysOf(file), start), newRotation(delays, keysOf(file), start)
		now := start
		pass := func(seconds int) {
			for range seconds {
				now = now.Add(time.Second)
				a.advance(now)
				b.advance(now)
				common := slices.ContainsFunc(a.keys(), func(k Key) bool { return slices.Contains(b.keys(), k) })
				require.True(t, common, "no key in common")
			}
		}
		for range rapid.IntRange(1, 6).Draw(t, "changes") {
			file = rapid.SliceOfNDistinct(rapid.ByteRange(1, 5), 1, 3, rapid.ID).Draw(t, "file")
			file = rapid.Permutation(file).Draw(t, "order")
			first, second := &a, &b
			if rapid.Bool().Draw(t, "b first") {
				first, second = &b, &a
			}
			require.NoError(t, first.setFile(keysOf(file), now))
			require.Contains(t, keysOf(file), first.primary)
			pass(rapid.IntRange(0, skew).Draw(t, "skew"))
			require.NoError(t, second.setFile(keysOf(file), now))
			require.Contains(t, keysOf(file), second.primary)
			pass(rapid.IntRange(0, 400).Draw(t, "pause"))
		}
		pass(600)
		require.Equal(t, keysOf(file), a.keys())
		require.Equal(t, a.keys(), b.keys())
	})
}

// An old key stays the primary key while a gateway has no newer one, and is dropped afterwards.
func TestOldKeysWhileNeeded(t *testing.T) {
	start := time.Unix(0, 0)
	r := newRotation(Delays{}.withDefaults(), keysOf([]byte{2}), start)
	require.NoError(t, r.acceptOld(keysOf([]byte{1, 2}), start))
	require.Equal(t, keysOf([]byte{2, 1}), r.keys())
	require.True(t, r.prefer(keyOf(1), start), "the other gateways may only know this one")
	ids := func(keys ...byte) (out []string) {
		for _, k := range keysOf(keys) {
			out = append(out, k.ID())
		}
		return out
	}
	offers := map[hub.Boot][]string{7: ids(1), 8: ids(2, 1), 9: ids(1, 3, 2)}
	at := func(minutes int) []Key {
		now := start.Add(time.Duration(minutes) * time.Minute)
		r.keepOld(offers, now)
		r.advance(now)
		return r.keys()
	}
	require.Equal(t, keysOf([]byte{1, 2}), at(1))
	require.Equal(t, keysOf([]byte{1, 2}), at(60), "however long the rollout takes")
	delete(offers, 7)
	require.Equal(t, keysOf([]byte{2, 1}), at(61), "all have the new key")
	require.Equal(t, keysOf([]byte{2, 1}), at(64))
	require.Equal(t, keysOf([]byte{2}), at(65))
	require.Error(t, r.acceptOld(keysOf([]byte{3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18}), start))
}

// The keyring learns from handshakes who needs an old key, and forgets gateways that are gone.
func TestOldKeysFollowConnections(t *testing.T) {
	old, next := keyOf(1), keyOf(2)
	r := ring(t, "prod", 1, next)
	require.ErrorContains(t, r.AcceptOld(nil), "got 0 mesh keys")
	require.NoError(t, r.AcceptOld([]Key{old}))
	requireKeys := func(want ...Key) {
		t.Helper()
		_, err := r.advance()
		require.NoError(t, err)
		require.Equal(t, ids(want), r.IDs())
	}
	stranger, changed := ring(t, "test", 3, old).ClientConfig(1), r.Changed()
	stranger.VerifyConnection = nil
	require.ErrorIs(t, handshake(t, r.ServerConfig(), stranger).server, ErrWrongCluster)
	requireKeys(next, old)
	require.Equal(t, changed, r.Changed(), "nothing has changed")

	out := handshake(t, r.ServerConfig(), ring(t, "prod", 2, old).ClientConfig(1))
	r.Retain(func(boot hub.Boot) bool { return boot == 2 })
	requireKeys(old, next)
	r.Retain(func(boot hub.Boot) bool { return boot != 2 })
	requireKeys(next, old)

	recheck := r.ServerConfig().VerifyConnection
	require.NoError(t, recheck(out.serverState))
	require.NoError(t, r.Set([]Key{next}))
	require.ErrorIs(t, recheck(out.serverState), ErrUntrusted)
}
