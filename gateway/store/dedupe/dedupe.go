// Package dedupe remembers the keys of recent publishes, so that a retry isn't published again but
// gets the message ID of the first attempt.
//
// A [Cache] remembers each key for the [TTL]. If it is full, it forgets the oldest keys early and
// counts them. If a single member uses more than its share, only that member's keys are forgotten.
//
// The IDs of the outbox's messages are kept apart from other keys, and never expire: the outbox
// publishes a message again however long the database was away. See [MaxOutboxIDs].
//
// An entry takes about 190 bytes, because the cache stores hashes instead of names. It doesn't talk
// to other gateways: each remembers the publishes that it accepts or receives.
package dedupe

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"hash/maphash"
	"strings"
	"sync"
	"time"

	"github.com/starling-realtime/starling/internal/meter"
)

// TTL is how long a key is remembered after its first use.
const TTL = 2 * time.Minute

// CopyWindow is the time within which two messages with one key, from different gateways, are
// copies of each other. It is shorter than the TTL, because clocks and delays differ: a gateway may
// accept a key again while others still remember it.
const CopyWindow = TTL - 30*time.Second

// MaxOutboxIDs is how many of the latest IDs from the outbox are remembered for each gateway that
// has published some. A new gateway copies the logs in any order, so with one limit for all, an old
// log could push out the IDs of a newer one.
const MaxOutboxIDs = 1 << 14

const (
	// outboxPublishers is how many gateways can each have MaxOutboxIDs remembered. Beyond that total,
	// the oldest ID of any gateway is forgotten.
	outboxPublishers = 4

	// maxEntries limits the number of keys. One member may have a tenth of them.
	maxEntries = 100_000
	// maxMemberKey is the longest key of a member. The HTTP API uses longer ones.
	maxMemberKey = 128
)

// A Cache remembers publish keys. It is safe for concurrent use and has no goroutine.
type Cache struct {
	maxEntries int
	maxShare   int
	start      time.Time
	seeds      [2]maphash.Seed

	mu             sync.Mutex // held for about 100 ns per call
	entries        queues
	outbox         queues
	erasedUntil    time.Duration // when the last key from ErasedKey expires
	duplicates     uint64
	evictions      uint64 // because of maxEntries
	shareEvictions uint64 // because of maxShare
}

// New returns an empty cache.
func New() *Cache {
	return &Cache{
		maxEntries: maxEntries, maxShare: maxEntries / 10,
		start: time.Now(), seeds: [2]maphash.Seed{maphash.MakeSeed(), maphash.MakeSeed()},
	}
}

// Remember records the message ID of a member's publish with this key. If the key was used within
// the TTL, it returns the first message ID and true instead. Empty keys are never duplicates. Keys
// from [WithBody] and [ErasedKey] don't count towards a member's share.
//
// For a message from the outbox, key is its UUID. mid is the same UUID, or "<UUID> <boot>" to name
// the gateway that has published it.
func (c *Cache) Remember(member, channel, key, mid string) (firstMID string, duplicate bool) {
	return c.remember(member, channel, key, mid, 0, TTL)
}

// Learn is like Remember for a message that another gateway has accepted at some time. The key
// expires a TTL after that time. Another message is only a duplicate within the [CopyWindow];
// otherwise, the later one keeps the key.
func (c *Cache) Learn(member, channel, key, mid string, at time.Time) (firstMID string, duplicate bool) {
	return c.remember(member, channel, key, mid, max(0, time.Since(at)), CopyWindow)
}

// LearnNow is [Cache.Learn] for a message that has just been accepted.
func (c *Cache) LearnNow(member, channel, key, mid string) (firstMID string, duplicate bool) {
	return c.remember(member, channel, key, mid, 0, CopyWindow)
}

// remember records a publish that was accepted some time ago, its age. It is a duplicate if another
// one with its key was accepted less than the window before or after it.
func (c *Cache) remember(member, channel, key, mid string, age, window time.Duration) (string, bool) {
	if key == "" {
		return mid, false
	}
	plain, body := c.splitBody(key)
	e := entry{digest: c.digest(member, channel, plain), mid: mid, body: body}
	erased := isErased(member, key)
	isFromOutbox := IsOutboxID(key) && strings.HasPrefix(mid, key)
	list := &c.entries
	switch {
	case isFromOutbox:
		publisher := mid[len(key):]
		list = &c.outbox
		e.owner = maphash.String(c.seeds[1], publisher)
	case !erased && len(key) <= maxMemberKey:
		e.owner = maphash.String(c.seeds[1], member)
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Since(c.start)
	c.expire(now)
	known := list.find(e.digest)
	// Prefer the key of an erased message. What this gateway got first under the plain key may itself
	// be a retry of that message.
	first := cmp.Or(c.findErased(member, channel, key, now), known)
	e.expires = now - age + TTL
	switch {
	case first != nil && (isFromOutbox || e.repeats(first, now, window)):
		c.duplicates++
		return first.mid, true
	case !isFromOutbox && (e.expires <= now || known != nil && known.expires > e.expires):
		return mid, false // the key has expired, or belongs to a later message
	case known != nil:
		list.remove(list.index[e.digest])
	}
	if erased {
		c.erasedUntil = max(c.erasedUntil, e.expires)
	}
	if isFromOutbox {
		list.makeRoom(e.owner, MaxOutboxIDs, outboxPublishers*MaxOutboxIDs)
	} else {
		c.makeRoom(e.owner)
	}
	list.push(e)
	return mid, false
}

// Replace gives the key of a lost message to its retry. If retryMID is empty, it forgets the key,
// so that the next retry is published. It has no effect if the key belongs to another ID.
func (c *Cache) Replace(member, channel, key, lostMID, retryMID string) {
	d := c.digest(member, channel, WithoutBody(key))
	list := &c.entries
	isFromOutbox := key == lostMID && IsOutboxID(key)
	if isFromOutbox {
		list = &c.outbox
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch e := list.find(d); {
	case e == nil || !isFromOutbox && e.mid != lostMID: // the lost message does not have the key
	case retryMID == "":
		list.remove(list.index[d])
	default:
		e.mid = retryMID
	}
}

// repeats reports whether a publish is a retry of the first one with its key: that has not expired,
// and the two were accepted within a window of each other.
func (e *entry) repeats(first *entry, now, window time.Duration) bool {
	return first.expires > now && (first.expires-e.expires).Abs() < window
}

// makeRoom forgets a key if the cache or the owner's share of it is full, and counts that.
func (c *Cache) makeRoom(owner uint64) {
	overShare, full := c.entries.makeRoom(owner, c.maxShare, c.maxEntries)
	if overShare {
		c.shareEvictions++
	} else if full {
		c.evictions++
	}
}

// find returns the entry of a key that has not expired, or nil.
func (c *Cache) find(d digest, now time.Duration) *entry {
	if e := c.entries.find(d); e != nil && e.expires > now {
		return e
	}
	return nil
}

// findErased is like find for the [ErasedKey] of a key.
func (c *Cache) findErased(member, channel, key string, now time.Duration) *entry {
	if now >= c.erasedUntil {
		return nil
	}
	return c.find(c.digest("", channel, ErasedKey(member, key)), now)
}

const uuidBytes = 36

// IsOutboxID reports whether a message ID comes from the outbox instead of a gateway.
func IsOutboxID(id string) bool { return len(id) == uuidBytes && strings.Count(id, "-") == 4 }

// OutboxIDs returns the IDs from the outbox that are remembered.
func (c *Cache) OutboxIDs() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	ids := make([]string, 0, c.outbox.len())
	for r := c.outbox.oldest; r != 0; r = c.outbox.at(r).newer {
		ids = append(ids, c.outbox.at(r).mid[:uuidBytes])
	}
	return ids
}

const erasedPrefix = "erased:"

// ErasedKey returns the key that a member's message keeps once it is erased. It reveals neither the
// member nor the key. If ErasedKey("ann", "k1") is remembered for the member "", Ann's retry with
// "k1" is still a duplicate. Empty keys, and keys that are erased already, stay as they are.
func ErasedKey(member, key string) string {
	if key == "" || isErased(member, key) {
		return key
	}
	plain, _ := cutBody(key)
	return erasedPrefix + hash(member, plain)
}

// isErased reports whether a key is from [ErasedKey]. Clients can't send one: they have a member.
func isErased(member, key string) bool { return member == "" && strings.HasPrefix(key, erasedPrefix) }

// Conflicts reports whether a key from [WithBody] was used with another body within the TTL.
func (c *Cache) Conflicts(member, channel, key string) bool {
	plain, body := c.splitBody(key)
	if body == 0 {
		return false
	}
	d := c.digest(member, channel, plain)
	c.mu.Lock()
	defer c.mu.Unlock()
	first := c.find(d, time.Since(c.start))
	return first != nil && first.body != 0 && first.body != body
}

// Has reports whether [Cache.Remember] would find a key, except for IDs from the outbox. It counts
// no duplicate.
func (c *Cache) Has(member, channel, key string) bool {
	plain, _ := cutBody(key)
	d := c.digest(member, channel, plain)
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Since(c.start)
	return c.find(d, now) != nil || c.findErased(member, channel, key, now) != nil
}

// First returns the ID of the first message with a client's key, and counts a duplicate. If the key
// is unknown, it returns "" and, unlike [Cache.Remember], does not record it.
func (c *Cache) First(member, channel, key string) (mid string) {
	if key == "" {
		return ""
	}
	d := c.digest(member, channel, key)
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Since(c.start)
	first := cmp.Or(c.find(d, now), c.findErased(member, channel, key, now))
	if first == nil {
		return ""
	}
	c.duplicates++
	return first.mid
}

// Len returns the number of keys, without those from the outbox.
func (c *Cache) Len() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.expire(time.Since(c.start))
	return c.entries.len()
}

// expire frees entries in the order of arrival. If a key from 10:00 is learned after one from
// 10:01, it stays until 10:03, but lookups ignore it from 10:02 on.
func (c *Cache) expire(now time.Duration) {
	for c.entries.len() > 0 && c.entries.at(c.entries.oldest).expires <= now {
		c.entries.remove(c.entries.oldest)
	}
	if c.entries.len() == 0 && len(c.entries.slots) > minSlots {
		c.entries = queues{} // maps never shrink
	}
}

// A digest identifies a member, channel and key. With 128 bits and secret seeds, collisions are
// practically impossible, even on purpose.
type digest [2]uint64

func (c *Cache) digest(member, channel, key string) digest {
	var d digest
	for i, seed := range c.seeds {
		var h maphash.Hash
		h.SetSeed(seed)
		var lengths [16]byte // distinguish ("ab", "c") from ("a", "bc")
		binary.LittleEndian.PutUint64(lengths[:8], uint64(len(member)))
		binary.LittleEndian.PutUint64(lengths[8:], uint64(len(channel)))
		_, _ = h.Write(lengths[:])
		_, _ = h.WriteString(member)
		_, _ = h.WriteString(channel)
		_, _ = h.WriteString(key)
		d[i] = h.Sum64()
	}
	return d
}

const bodySeparator = "\x00body="

// WithBody adds a hash of a publish's content to its key, for [Cache.Conflicts]. The result
// identifies the same publish as the key alone. The key must be longer than 128 bytes, as those of
// the HTTP API are, so that it cannot be a client's.
func WithBody(key string, parts ...string) string { return key + bodySeparator + hash(parts...) }

// WithoutBody returns the key that was passed to [WithBody].
func WithoutBody(key string) string {
	plain, _ := cutBody(key)
	return plain
}

// IsSameKey reports whether two keys from [WithBody] differ at most in their bodies.
func IsSameKey(a, b string) bool { return WithoutBody(a) == WithoutBody(b) }

// hash returns 32 hexadecimal digits that are the same on all gateways.
func hash(parts ...string) string {
	all := sha256.New()
	for _, part := range parts {
		sum := sha256.Sum256([]byte(part)) // has a fixed length, so the parts can't run together
		all.Write(sum[:])
	}
	return hex.EncodeToString(all.Sum(nil)[:16])
}

// cutBody reverses [WithBody].
func cutBody(key string) (plain, body string) {
	if len(key) <= maxMemberKey {
		return key, ""
	}
	plain, body, _ = strings.Cut(key, bodySeparator)
	return plain, body
}

// splitBody returns the key alone and a hash of the body, or 0 without one.
func (c *Cache) splitBody(key string) (plain string, body uint64) {
	plain, text := cutBody(key)
	if text == "" {
		return plain, 0
	}
	return plain, max(1, maphash.String(c.seeds[0], text))
}

// Collector returns the metrics, starling_dedupe_*, for the caller to register.
func (c *Cache) Collector() meter.Reader {
	return func(s meter.Scrape) {
		s.Gauge("starling_dedupe_entries", "Publish keys remembered.", float64(c.Len()))
		c.mu.Lock()
		duplicates, evictions, shareEvictions := c.duplicates, c.evictions, c.shareEvictions
		c.mu.Unlock()
		s.Counter("starling_dedupe_duplicates_total", "Repeated publishes.", float64(duplicates))
		s.Counter("starling_dedupe_evictions_total",
			"Publish keys forgotten early because the cache was full. A retry would be published twice.", float64(evictions))
		s.Counter("starling_dedupe_share_evictions_total",
			"Publish keys forgotten early because of too many keys of the same member. A retry would be published twice.",
			float64(shareEvictions))
	}
}
