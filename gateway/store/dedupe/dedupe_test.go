package dedupe

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestRemember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := New()
		remember := func(mid, wantMID string, wantDuplicate bool) {
			t.Helper()
			got, duplicate := c.Remember("ada", "room", "k", mid)
			require.Equal(t, wantMID, got)
			require.Equal(t, wantDuplicate, duplicate)
		}
		remember("m1", "m1", false)
		remember("m2", "m1", true)
		time.Sleep(2*time.Minute - time.Nanosecond)
		remember("m3", "m1", true) // doesn't extend the TTL
		time.Sleep(time.Nanosecond)
		remember("m4", "m4", false)
		remember("m5", "m4", true)
		require.Equal(t, 1, c.Len())
		time.Sleep(2 * time.Minute)
		require.Zero(t, c.Len())
	})
}

// A gateway that learns of a key late must forget it together with the others.
func TestExpiredKeyHidesNothing(t *testing.T) {
	const api = maxMemberKey + 1
	for _, key := range []string{"k", WithBody(strings.Repeat("k", api), "first")} {
		for _, learned := range [][2]string{{"ada", key}, {"", ErasedKey("ada", key)}} {
			synctest.Test(t, func(t *testing.T) {
				c := New()
				c.Remember("ada", "room", "before", "m0") // these expire later
				c.Learn(learned[0], "room", learned[1], "m1", time.Now().Add(time.Second-TTL))
				c.Remember("ada", "room", "after", "m0")
				first, _ := c.Remember("ada", "room", key, "m2")
				require.Equal(t, "m1", first)

				time.Sleep(time.Second)
				require.Empty(t, c.First("ada", "room", key))
				require.False(t, c.Conflicts("ada", "room", WithBody(strings.Repeat("k", api), "other")))
				for _, mid := range []string{"m3", "m4"} {
					first, _ = c.Remember("ada", "room", key, mid)
					require.Equal(t, "m3", first)
				}
				time.Sleep(TTL)
				require.Zero(t, c.Len())
			})
		}
	}
}

// A key has expired at the gateway that accepts it again, but not yet at one that got it late.
func TestReusedKeyOfAnotherGatewayIsNoCopy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, begin := New(), time.Now()
		c.LearnNow("ada", "room", "k", "m1")
		time.Sleep(TTL - 5*time.Second)
		_, duplicate := c.LearnNow("ada", "room", "k", "m2")
		require.False(t, duplicate)
		_, duplicate = c.Learn("ada", "room", "k", "m1", begin) // logs are copied in any order
		require.False(t, duplicate)
		require.Equal(t, "m2", c.First("ada", "room", "k"))
	})
}

func TestRetryOfAnErasedMessageIsADuplicate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, api := limited(maxEntries, 1), strings.Repeat("k", maxMemberKey+1)
		for i, key := range []string{"k", WithBody(api, "text"), uuid(1)} {
			erased := ErasedKey("ada", key)
			require.Regexp(t, "^erased:[0-9a-f]{32}$", erased)
			require.Equal(t, erased, ErasedKey("", erased), "erasing twice")
			c.Remember("", "room", erased, fmt.Sprint("m", i))
		}
		require.Empty(t, ErasedKey("ada", ""))
		for i, key := range []string{"k", WithBody(api, "other text"), uuid(1)} {
			mid, duplicate := c.Remember("ada", "room", key, uuid(1))
			require.True(t, duplicate)
			require.Equal(t, fmt.Sprint("m", i), mid)
		}

		// A client can neither block another member's key, nor learn a mid.
		c.Remember("mallory", "room", ErasedKey("bob", "k"), "m")
		for _, k := range [][3]string{{"bob", "room", "k"}, {"ada", "hall", "k"}, {"eve", "room", ErasedKey("ada", "k")}} {
			_, duplicate := c.Remember(k[0], k[1], k[2], "new")
			require.False(t, duplicate, "%q", k)
		}
		time.Sleep(TTL)
		_, duplicate := c.Remember("ada", "room", "k", "new")
		require.False(t, duplicate)
	})
}

func uuid(n int) string { return fmt.Sprintf("00000000-0000-4000-8000-%012d", n) }

func TestLatestIDsOfTheOutboxAreNeverForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := limited(10, 1)
		for i := range MaxOutboxIDs + 1 {
			c.Remember("", "room", uuid(i), uuid(i)+" a")
		}
		for i := range 2 * MaxOutboxIDs {
			older := uuid(1e6 + i)
			c.Remember("", "room", older, older+" b")
			c.Remember("", "room", fmt.Sprint(i), fmt.Sprint(i))
			c.Remember("", "room", uuid(2e6+i), "m")
		}
		time.Sleep(24 * time.Hour)
		require.Len(t, c.OutboxIDs(), 2*MaxOutboxIDs)
		require.Equal(t, uuid(1), c.OutboxIDs()[0])
		first, duplicate := c.Remember("", "room", uuid(1), uuid(1))
		require.True(t, duplicate)
		require.Equal(t, uuid(1)+" a", first)
	})
}

func TestKeysDependOnMemberAndChannel(t *testing.T) {
	c := New()
	for i, k := range [][3]string{
		{"ada", "room", "k"},
		{"bob", "room", "k"},
		{"ada", "hall", "k"},
		{"ada", "room", "l"},
		{"adar", "oom", "k"},
		{"ada", "roomk", ""},
		{"ada", "roo", "mk"},
		{"", "adaroom", "k"},
	} {
		_, duplicate := c.Remember(k[0], k[1], k[2], fmt.Sprint(i))
		require.False(t, duplicate, "%q", k)
	}
}

func TestEmptyKeysAreNeverDuplicates(t *testing.T) {
	c := New()
	for range 2 {
		mid, duplicate := c.Remember("ada", "room", "", "m")
		require.Equal(t, "m", mid)
		require.False(t, duplicate)
	}
	require.Zero(t, c.Len())
}

func TestFullCacheForgetsTheOldestKey(t *testing.T) {
	c := limited(3, 3)
	for i := range 4 {
		c.Remember("ada", "room", fmt.Sprint(i), fmt.Sprint("m", i))
	}
	require.Equal(t, 3, c.Len())
	mid, duplicate := c.Remember("ada", "room", "1", "new")
	require.True(t, duplicate)
	require.Equal(t, "m1", mid)
	_, duplicate = c.Remember("ada", "room", "0", "again")
	require.False(t, duplicate, "the oldest was evicted")

	require.Equal(t, map[string]float64{
		"starling_dedupe_duplicates_total":      1,
		"starling_dedupe_entries":               3,
		"starling_dedupe_evictions_total":       0,
		"starling_dedupe_share_evictions_total": 2,
	}, gather(t, c))
}

func gather(t *testing.T, c *Cache) map[string]float64 {
	t.Helper()
	reg := prometheus.NewPedanticRegistry()
	require.NoError(t, reg.Register(c.Collector()))
	families, err := reg.Gather()
	require.NoError(t, err)
	values := make(map[string]float64)
	for _, f := range families {
		m := f.GetMetric()[0]
		values[f.GetName()] = m.GetCounter().GetValue() + m.GetGauge().GetValue()
	}
	return values
}

func TestMemoryIsReleasedWhenAllKeysHaveExpired(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := New()
		for i := range 10_000 {
			c.Remember(fmt.Sprint("ada", i%10), "room", fmt.Sprint(i), "m")
		}
		require.Equal(t, 10_000, c.Len())
		time.Sleep(2 * time.Minute)
		require.Zero(t, c.Len())
		require.Empty(t, c.entries.slots)
		_, duplicate := c.Remember("ada1", "room", "1", "m")
		require.False(t, duplicate)
	})
}

func TestConcurrentRetriesAreDuplicates(t *testing.T) {
	c := New()
	var firsts atomic.Int64
	var wg sync.WaitGroup
	for g := range 8 {
		wg.Go(func() {
			for i := range 1000 {
				if _, duplicate := c.Remember("ada", "room", fmt.Sprint(i), fmt.Sprint(g)); !duplicate {
					firsts.Add(1)
				}
			}
		})
	}
	wg.Wait()
	require.EqualValues(t, 1000, firsts.Load())
}

func TestMemberShare(t *testing.T) {
	c := limited(20, 2)
	c.Remember("ada", "room", "k", "m1")
	api := func(i int) string { return fmt.Sprintf("%0*d", maxMemberKey+1, i) }
	c.Remember("mallory", "room", api(0), "m2") // of the API, in the name of the same member
	// As long as a client's key may be.
	own := func(i int) string { return fmt.Sprintf("%0*d", maxMemberKey, i) }
	for i := range 100 {
		c.Remember("mallory", "room", own(i), "m")
	}
	require.Equal(t, 4, c.Len())
	mid, duplicate := c.Remember("ada", "room", "k", "again")
	require.True(t, duplicate)
	require.Equal(t, "m1", mid)
	mid, duplicate = c.Remember("mallory", "room", api(0), "again")
	require.True(t, duplicate)
	require.Equal(t, "m2", mid)
	for _, i := range []int{99, 98, 97} { // the last one is not known any more, and so remembered anew
		_, duplicate := c.Remember("mallory", "room", own(i), "again")
		require.Equal(t, i > 97, duplicate, i)
	}
	for i := range 20 {
		c.Remember("", "room", api(i+1), "m")
	}
	require.Equal(t, 20, c.Len(), "MaxShare doesn't apply to the HTTP API, but MaxEntries does")
	require.Equal(t, map[string]float64{
		"starling_dedupe_duplicates_total":      4,
		"starling_dedupe_entries":               20,
		"starling_dedupe_evictions_total":       4,
		"starling_dedupe_share_evictions_total": 99,
	}, gather(t, c))
}

func TestConflicts(t *testing.T) {
	c := New()
	key := strings.Repeat("k", maxMemberKey+1)
	require.False(t, c.Conflicts("", "room", WithBody(key, "a", "b")))
	c.Remember("", "room", WithBody(key, "a", "b"), "m1")
	require.False(t, c.Conflicts("", "room", WithBody(key, "a", "b")))
	require.True(t, c.Conflicts("", "room", WithBody(key, "ab", "")))
	require.True(t, c.Conflicts("", "room", WithBody(key, "a")))
	require.False(t, c.Conflicts("", "hall", WithBody(key, "a")))
	for _, same := range []string{key, WithBody(key, "a", "b"), WithBody(key, "c")} {
		mid, duplicate := c.Remember("", "room", same, "m2")
		require.True(t, duplicate)
		require.Equal(t, "m1", mid)
	}
	// Keys without a body never conflict.
	c.Remember("", "hall", key, "m3")
	require.False(t, c.Conflicts("", "hall", WithBody(key, "a")))
	// Members can't add a body.
	c.Remember("ada", "room", "x"+bodySeparator+"1", "m4")
	_, duplicate := c.Remember("ada", "room", "x"+bodySeparator+"2", "m5")
	require.False(t, duplicate)
	require.False(t, c.Conflicts("ada", "room", "x"+bodySeparator+"2"))
}

func TestConflictsExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, key := New(), strings.Repeat("k", maxMemberKey+1)
		c.Remember("", "room", WithBody(key, "a"), "m1")
		time.Sleep(TTL - time.Nanosecond)
		require.True(t, c.Conflicts("", "room", WithBody(key, "b")))
		time.Sleep(time.Nanosecond)
		require.False(t, c.Conflicts("", "room", WithBody(key, "b")))
	})
}

// The cache behaves like a simple list of publishes.
func TestCacheMatchesItsModel(t *testing.T) {
	type remembered struct {
		member, key, mid string
		at               time.Time
	}
	rapid.Check(t, func(rt *rapid.T) {
		bound, share := rapid.IntRange(1, 100).Draw(rt, "bound"), rapid.SampledFrom([]int{1, 2, 5, 50}).Draw(rt, "share")
		steps := rapid.SliceOfN(rapid.IntRange(0, 200), 100, 400).Draw(rt, "steps")
		synctest.Test(t, func(t *testing.T) {
			c := limited(bound, share)
			var model []remembered
			most := 0
			for i, step := range steps {
				if step > 150 {
					time.Sleep(time.Duration(step) * 200 * time.Millisecond)
				}
				member, key, mid := []string{"api", "ada", "bob"}[step%3], fmt.Sprint(step), fmt.Sprint("m", i)
				if member == "api" {
					key = strings.Repeat("k", maxMemberKey) + key
				}
				for len(model) > 0 && time.Since(model[0].at) >= TTL {
					model = model[1:]
				}
				want, wantDuplicate := mid, false
				own := 0
				for _, r := range model {
					if r.member == member {
						own++
						if r.key == key {
							want, wantDuplicate = r.mid, true
						}
					}
				}
				if !wantDuplicate {
					switch {
					case member != "api" && own >= share:
						oldest := slices.IndexFunc(model, func(r remembered) bool { return r.member == member })
						model = slices.Delete(model, oldest, oldest+1)
					case len(model) == bound:
						model = model[1:]
					}
					model = append(model, remembered{member, key, mid, time.Now()})
				}
				got, duplicate := c.Remember(member, "room", key, mid)
				require.Equal(t, want, got)
				require.Equal(t, wantDuplicate, duplicate)
				require.Equal(t, len(model), c.Len())
				members := make(map[string]bool)
				for _, r := range model {
					members[r.member] = true
				}
				require.Len(t, c.entries.owners, len(members), "members without keys are forgotten")
				most = max(most, len(model))
				require.LessOrEqual(t, len(c.entries.slots), 1+most, "slots are reused")
				used := slices.DeleteFunc(slices.Clone(c.entries.slots), func(e entry) bool { return e.mid == "" })
				require.Len(t, used, len(model), "free slots keep no memory")
			}
		})
	})
}

func BenchmarkRemember(b *testing.B) {
	keys := make([]string, 1<<18)
	for i := range keys {
		keys[i] = fmt.Sprintf("retry-%d", i)
	}
	b.Run("one publisher", func(b *testing.B) {
		c := New()
		b.ReportAllocs()
		for i := 0; b.Loop(); i++ {
			c.Remember("ada", "room", keys[i%len(keys)], "m")
		}
	})
	b.Run("parallel", func(b *testing.B) {
		c := New()
		var next atomic.Int64
		b.ReportAllocs()
		b.RunParallel(func(pb *testing.PB) {
			for pb.Next() {
				c.Remember("ada", "room", keys[int(next.Add(1))%len(keys)], "m")
			}
		})
	})
}

func TestKeyOfAnErasedRetryLeadsToTheOriginal(t *testing.T) {
	c := New()
	c.Remember("ann", "room", "key", "retry")
	c.Remember("", "room", ErasedKey("ann", "key"), "original")
	mid, _ := c.Remember("ann", "room", "key", "another retry")
	require.Equal(t, "original", mid)
}

// limited returns a cache with lower limits.
func limited(entries, share int) *Cache {
	c := New()
	c.maxEntries, c.maxShare = entries, share
	return c
}

func TestALostMessageGivesUpItsKey(t *testing.T) {
	const outboxID = "00000000-0000-0000-0000-000000000001"
	c, long := New(), WithBody(strings.Repeat("k", 200), "body")
	for key, mid := range map[string]string{"short": "lost", long: "lost", outboxID: outboxID} {
		c.Remember("ann", "r", key, mid)
		c.Replace("ann", "r", key, "another", "")
		_, duplicate := c.Remember("ann", "r", key, mid)
		require.True(t, duplicate, key)

		c.Replace("ann", "r", key, mid, "")
		_, duplicate = c.Remember("ann", "r", key, mid)
		require.False(t, duplicate, key)
	}
	c.Replace("ann", "r", "short", "lost", "retry")
	require.Equal(t, "retry", c.First("ann", "r", "short"))
}
