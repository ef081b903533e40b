package client

import (
	"cmp"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"
)

// An unstored is a publish in a kept channel whose reply had "partial". It has succeeded for the
// program, but would vanish if its only gateway ended before the database has it.
type unstored struct {
	mid, typ  string
	data      json.RawMessage
	opts      PublishOptions
	firstSent time.Time
}

// A repeater has a channel's unstored publishes, oldest first, and repeats one at a time. The
// caller of the methods in this file holds the client's lock.
type repeater struct {
	isKept      bool // according to the latest join
	unstored    []*unstored
	isRepeating bool
	failures    int
	nextRepeat  *timer
}

func (u *unstored) size() int { return receiptBytes + len(u.data) }

// keepUnstored keeps a publish until the database has it, if there is room.
func (ch *Channel) keepUnstored(r *Receipt) {
	var event struct {
		Type    string          `json:"type"`
		Payload json.RawMessage `json:"payload"`
		Except  Except          `json:"except"`
		About   string          `json:"about"`
	}
	hasRoom := ch.c.unstoredBytes+r.size() <= ch.c.opts.PublishQueueBytes
	if !ch.isKept || ch.endErr != nil || r.key == "" || !hasRoom || json.Unmarshal(r.payload, &event) != nil {
		return
	}
	opts := PublishOptions{Except: event.Except, Key: r.key, About: event.About}
	u := &unstored{mid: r.mid, typ: event.Type, data: event.Payload, opts: opts, firstSent: r.firstSent}
	ch.c.unstoredBytes += u.size()
	ch.unstored = append(ch.unstored, u)
	if len(ch.unstored) == 1 {
		ch.repeatLater()
	}
}

// changeUnstored follows an edit, or a deletion if data is nil. Gateways that lose a message lose
// its changes, too.
func (ch *Channel) changeUnstored(mid string, data json.RawMessage) {
	i := slices.IndexFunc(ch.unstored, func(u *unstored) bool { return u.mid == mid })
	if i < 0 {
		return
	}
	if u := ch.unstored[i]; data == nil {
		ch.forgetUnstored(u)
	} else {
		ch.c.unstoredBytes += len(data) - len(u.data)
		u.data = data
	}
}

func (ch *Channel) forgetUnstored(u *unstored) {
	if slices.Contains(ch.unstored, u) {
		ch.c.unstoredBytes -= u.size()
		ch.unstored = without(ch.unstored, u)
	}
}

func (ch *Channel) repeatLater() {
	pause := Backoff{First: 2 * time.Second, Max: 30 * time.Second}.after(ch.failures)
	ch.nextRepeat.stop()
	ch.nextRepeat = ch.c.after(pause-rand.N(pause/2), ch.repeat)
}

// repeat sends the oldest unstored publish as a late retry. Without a connection, the next join
// does that.
func (ch *Channel) repeat() {
	cn := ch.newestJoined()
	if cn == nil || !ch.isKept || ch.isRepeating || len(ch.unstored) == 0 {
		return
	}
	u := ch.unstored[0]
	// Round(0) selects the wall clock, which goes on while the machine sleeps.
	age := strconv.FormatInt(max(time.Since(u.firstSent.Round(0)).Milliseconds(), 0), 10)
	ch.isRepeating = true
	cn.request("publish", withField(ch.publishPayload(u.typ, u.data, u.opts), "ageMs", age), func(a answer) {
		ch.isRepeating = false
		refused, isRefused := errors.AsType[*Error](a.err)
		if a.err == nil && !a.body.Partial || isRefused && !refused.temporary() {
			ch.failures = 0
			ch.forgetUnstored(u)
			ch.repeat()
			return
		}
		if a.err == nil {
			u.mid = cmp.Or(a.body.MID, u.mid)
		}
		if ch.failures++; ch.endErr == nil {
			ch.repeatLater()
		}
	})
}

// withField returns a copy of a JSON object with one more field.
func withField(object []byte, name, value string) []byte {
	return slices.Concat(object[:len(object)-1], []byte(`,"`+name+`":`+value+`}`))
}
