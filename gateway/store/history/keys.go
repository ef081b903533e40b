package history

import (
	"bytes"
	"math"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/gateway/store/marks"
	"github.com/starling-realtime/starling/hub"
)

// A keyStore has the idempotency keys of recent messages that are not in memory, so that all
// gateways still recognize their retries.
type keyStore struct {
	log *log.Log
	// remember is [Config.Remember].
	remember func(member, channel, key, mid string, at time.Time) (first string, duplicate bool)
	// hasPeers is false if the gateway is standalone, so that no other one can need its keys.
	hasPeers bool
	// publishes has the keys of members and backends. outboxRows has the IDs of messages from the
	// outbox. It is a separate table, so that a bulk publish cannot push out members' keys.
	publishes  *marks.Table[marks.Publish]
	outboxRows *marks.Table[marks.OutboxPublisher]
}

// newKeyStore returns a store without a log. Set that before the first use.
func newKeyStore(cfg *Config) *keyStore {
	k := &keyStore{remember: cfg.Remember, outboxRows: marks.New[marks.OutboxPublisher](outboxRowsBytes, nil)}
	k.publishes = marks.New(max(cfg.Bytes/keysShare, minKeysBytes), k.learnKey)
	return k
}

// saveKey saves the key of a message that leaves the memory. Gateways that start later never see
// the message, and need its key to recognize a retry.
func (k *keyStore) saveKey(channel string, s log.Stored, age time.Duration, isUnsent bool) {
	if !k.hasPeers {
		return
	}
	from, mid, key := s.Record.Skim()
	if len(key) == 0 {
		return
	}
	if bytes.Equal(key, mid) { // from the outbox, which may still have its row
		if !s.IsChange && !k.log.IsKept(channel) { // the outbox finds kept messages in the archive
			k.outboxRows.Learn(string(mid), channel, marks.OutboxPublisher(s.Position.Boot))
		}
		return
	}
	// A change has the key of its message, which is saved already. Only an erasure, which has no
	// sender, has another key.
	isSaved := s.IsChange && len(from) > 0
	if isSaved || age >= dedupe.TTL {
		return
	}
	name := dedupe.ErasedKey(string(from), string(key))
	v := marks.Publish{MID: string(mid), Position: s.Position}
	if isUnsent { // some gateways never get the message, so they need its key
		k.publishes.Move(name, channel, v)
	} else {
		k.publishes.Learn(name, channel, v)
	}
}

// learnKey remembers a key that another gateway has saved.
func (k *keyStore) learnKey(m marks.Mark[marks.Publish]) {
	k.remember("", m.Channel, m.Name, m.Value.MID, time.UnixMilli(m.Value.At))
}

// learnPastKeys lets all gateways recognize the retries of messages that only the table has. The
// list is newest first.
func (k *keyStore) learnPastKeys(list []message.Message) {
	for _, m := range slices.Backward(list) {
		if m.Key != "" && m.Key != m.MID {
			k.publishes.Move(dedupe.ErasedKey(m.From, m.Key), m.Channel, marks.Publish{MID: m.MID, Position: m.Position})
		}
	}
}

// learnKeysOf remembers the keys of rows that have not reached the memory. A client that gets such
// a row then does not get its retry as a second message.
func (k *keyStore) learnKeysOf(rows []message.Message) {
	for i := range rows {
		m := &rows[i]
		at := time.UnixMilli(m.At)
		if m.Key != "" && m.Key != m.MID && time.Since(at) < dedupe.TTL && !k.log.Has(m.Position) {
			k.remember(m.From, m.Channel, m.Key, m.MID, at)
		}
	}
}

// IsRetry implements [log.Host]. It also remembers the message's key, unless that has expired. A
// message from the outbox has its ID as its key, which never expires. Several gateways can publish
// it under that one ID.
func (h *host) IsRetry(m *message.Message) bool {
	id := m.MID
	isFromOutbox := m.Key == m.MID
	if isFromOutbox {
		if by, hasLeft := h.keys.outboxRows.Get(m.MID, m.Channel); hasLeft && hub.Boot(by) != m.Boot {
			return !m.IsChange
		}
		id = m.MID + " " + m.Boot.String() // copies differ only in their publisher
	} else if m.Key == "" || time.Since(time.UnixMilli(m.At)) >= dedupe.TTL {
		return false
	}
	first, duplicate := h.keys.remember(m.From, m.Channel, m.Key, id, time.UnixMilli(m.At))
	return !m.IsChange && (duplicate && first != id || (*History)(h).isErasedCopy(m))
}

// HasLeft reports whether a message from the outbox was published, and has left the history since.
// It only knows the latest ones, in channels that are not kept.
func (h *History) HasLeft(channel, mid string) (has bool) {
	if h != nil {
		_, has = h.keys.outboxRows.Get(mid, channel)
	}
	return has
}

// LeftIDs returns the IDs for which [History.HasLeft] returns true.
func (h *History) LeftIDs() (mids []string) {
	if h == nil {
		return nil
	}
	all, _ := h.keys.outboxRows.After(0, math.MaxInt, false)
	for _, m := range all {
		mids = append(mids, m.Name)
	}
	return mids
}
