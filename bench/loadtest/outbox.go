package loadtest

import (
	"sync"
	"time"
)

// messageType is the event's name.
const messageType = "number"

// payload is the payload of a message.
type payload struct {
	Number int `json:"n"`
}

// outbox records what the publisher of one channel has sent. Each number is used once.
type outbox struct {
	mu      sync.Mutex
	hold    bool
	entries []entry
	open    int // publishes without a reply
}

// entry is one publish.
type entry struct {
	at       time.Time // when it was sent, and from then on it may have been accepted
	accepted bool
	mid      string
	err      error
}

// begin returns the next number, or false while publishing is paused.
func (b *outbox) begin() (number int, ok bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.hold {
		return 0, false
	}
	b.entries = append(b.entries, entry{at: time.Now()})
	b.open++
	return len(b.entries) - 1, true
}

func (b *outbox) finish(number int, mid string, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.open--
	b.entries[number] = entry{at: b.entries[number].at, accepted: err == nil, mid: mid, err: err}
}

func (b *outbox) pause(hold bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.hold = hold
}

// since returns the entries starting at a number, and how many publishes have no reply yet.
func (b *outbox) since(from int) (entries []entry, open int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return append(entries, b.entries[from:]...), b.open
}

func (b *outbox) len() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.entries)
}
