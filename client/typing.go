package client

import (
	"fmt"
	"time"
)

// ownTyping is the typing flag that this client sets.
type ownTyping struct {
	active bool
	until  time.Time
	next   *timer // refreshes or clears the flag
}

func (t *ownTyping) stop() {
	t.active = false
	t.next.stop()
}

// StartTyping reports that the member is typing. Call it for each keystroke: the client refreshes
// the flag as often as necessary, and clears it at [Channel.StopTyping] or [Options.TypingIdle]
// after the last call. It does not wait for the gateway. The error wraps [ErrLeft] or [ErrClosed].
func (ch *Channel) StartTyping() error {
	ch.c.mu.Lock()
	defer ch.c.mu.Unlock()
	if ch.endErr != nil {
		return fmt.Errorf("typing in %q: %w", ch.name, ch.endErr)
	}
	ch.ownTyping.until = time.Now().Add(ch.c.opts.TypingIdle)
	if !ch.ownTyping.active {
		ch.ownTyping.active = true
		ch.refreshTyping()
	}
	return nil
}

// StopTyping reports that the member has stopped typing. The error wraps [ErrLeft] or [ErrClosed].
func (ch *Channel) StopTyping() error {
	ch.c.mu.Lock()
	defer ch.c.mu.Unlock()
	if ch.endErr != nil {
		return fmt.Errorf("typing in %q: %w", ch.name, ch.endErr)
	}
	if ch.ownTyping.active {
		ch.sendTypingStopped()
	}
	return nil
}

func (ch *Channel) refreshTyping() {
	left := time.Until(ch.ownTyping.until)
	if left <= 0 {
		ch.sendTypingStopped()
		return
	}
	// During a move the newest connection is enough, since the flag expires on the old one.
	if cn := ch.newestJoined(); cn != nil {
		ch.sendTyping(cn, true)
	}
	ch.ownTyping.next = ch.c.after(min(left, ch.c.opts.TypingRefresh), ch.refreshTyping)
}

func (ch *Channel) sendTypingStopped() {
	ch.ownTyping.stop()
	for _, s := range ch.subs {
		if s.joined {
			ch.sendTyping(s.conn, false)
		}
	}
}

// sendTyping sends the flag without asking for an answer.
func (ch *Channel) sendTyping(cn *conn, typing bool) {
	cn.out.send(encode("typing", 0, fmt.Appendf(nil, `{"channel":%s,"typing":%t}`, ch.quoted, typing)))
}
