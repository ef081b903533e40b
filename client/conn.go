package client

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gorilla/websocket"
)

const (
	// closeTimeout limits how long a gateway may take to answer a close frame.
	closeTimeout = 2 * time.Second
	// answerTimeout is how long the gateway may leave all pending requests without an answer, and
	// writeTimeout how long one write may take. Both are long because gateways apply backpressure
	// to clients that publish too much.
	answerTimeout = 30 * time.Second
	writeTimeout  = 30 * time.Second
)

// A conn is one connection to a gateway, with one goroutine for reading and one for writing.
type conn struct {
	c         *Client
	ws        *websocket.Conn
	out       frameQueue
	id        string
	member    string
	gateway   string
	heartbeat time.Duration
	maxBytes  int // per message
	features  []Feature
	since     time.Time
	// clockAhead is how far the gateway's clock is ahead of this machine's.
	clockAhead time.Duration

	// ended is closed when the connection has ended, and err is set before.
	ended chan struct{}
	err   error
	// ready is closed when all channels that existed at the start have been joined or refused.
	ready chan struct{}
	// moveRequested is closed when the gateway asks the client to move. moveAfter and overlap are
	// set before.
	moveRequested      chan struct{}
	moveAfter, overlap time.Duration

	// The client's lock protects the following fields.
	lastID       uint64
	pending      map[uint64]answerFunc // requests without an answer, by id
	offsets      map[string]string     // the last one of each channel
	lastProgress time.Time             // when the last answer came, or the first pending request was sent
	answeredAt   int64                 // the gateway's time of the last answer, in Unix milliseconds
	largestID    uint64                // of the request with the largest payload
	largestBytes int
	expires      time.Time // of the token; zero if unknown or without TokenFunc
	renewalDue   *timer
	renewal      *renewal // the last one, or nil
	joining      int      // channels that ready waits for
	isReady      bool
	replacing    bool          // it is the first connection of another member
	moving       bool          // moveRequested is closed
	closing      bool          // the client is closing the connection
	broken       bool          // writing has failed
	retryAfter   time.Duration // from the last error that did not answer a request
}

// An answer is a reply or an error.
type answer struct {
	body body
	err  error
}

// An answerFunc handles an answer. The client's lock is held during the call.
type answerFunc func(answer)

func newConn(c *Client, ws *websocket.Conn, f *frame) *conn {
	welcome := f.body
	cn := &conn{
		c: c, ws: ws, id: welcome.ConnID, member: welcome.MemberID, gateway: welcome.Gateway, since: time.Now(),
		heartbeat: millis(welcome.HeartbeatMs, time.Hour), maxBytes: welcome.MaxMessageBytes, features: welcome.Features,
		ended: make(chan struct{}), ready: make(chan struct{}), moveRequested: make(chan struct{}),
		offsets: make(map[string]string), pending: map[uint64]answerFunc{},
	}
	// A clock that nobody has set starts in 1970.
	if now := time.UnixMilli(f.TS); now.Year() > 1970 {
		cn.clockAhead = time.Until(now)
	}
	cn.out.wake = make(chan struct{}, 1)
	ws.SetPingHandler(func(data string) error {
		cn.extendDeadline()
		cn.out.pong([]byte(data))
		return nil
	})
	ws.SetPongHandler(func(string) error { cn.extendDeadline(); return nil })
	return cn
}

// extendDeadline is called whenever the gateway has sent something. The gateway pings at each
// heartbeat, so the connection is dead after two heartbeats of silence, or if there are only pings
// and no answers.
func (cn *conn) extendDeadline() {
	cn.c.mu.Lock()
	defer cn.c.mu.Unlock()
	if cn.closing || cn.broken {
		return
	}
	var deadline time.Time
	if cn.heartbeat > 0 {
		deadline = time.Now().Add(2 * cn.heartbeat)
	}
	_ = cn.ws.SetReadDeadline(deadline)
	if len(cn.pending) > 0 && time.Since(cn.lastProgress) > answerTimeout {
		cn.out.fail(fmt.Errorf("no answer from the gateway for %s", answerTimeout))
		cn.broken = true
		_ = cn.ws.SetReadDeadline(time.Now())
	}
}

// read handles frames until the connection ends.
func (cn *conn) read() {
	var buf bytes.Buffer
	const maxReused = 64 << 10
	for {
		kind, reader, err := cn.ws.NextReader()
		if err == nil {
			if buf.Cap() > maxReused {
				buf = bytes.Buffer{}
			}
			buf.Reset()
			_, err = buf.ReadFrom(reader)
		}
		if err != nil {
			writeErr := cn.out.stop()
			_ = cn.ws.Close()
			cn.c.connEnded(cn, cn.endError(err, writeErr))
			return
		}
		cn.extendDeadline()
		if kind != websocket.TextMessage {
			cn.c.badFrame(cn, errors.New("binary frame"))
			continue
		}
		f, err := parseFrame(buf.Bytes())
		if err != nil {
			cn.c.badFrame(cn, err)
			continue
		}
		cn.c.handle(cn, &f)
	}
}

// endError returns the best explanation for the end of a connection: the gateway's own, if any.
func (cn *conn) endError(readErr, writeErr error) error {
	var closed *websocket.CloseError
	switch {
	case errors.As(readErr, &closed) && closed.Code != websocket.CloseAbnormalClosure:
		return &CloseError{Code: closed.Code, Reason: strings.ToValidUTF8(closed.Text, "?")}
	case writeErr != nil:
		return fmt.Errorf("writing to %s: %w", cn.gateway, writeErr)
	default:
		return fmt.Errorf("reading from %s: %w", cn.gateway, readErr)
	}
}

// close sends what is queued and a close frame. Reading ends with the gateway's answer.
func (cn *conn) close() {
	cn.c.mu.Lock()
	defer cn.c.mu.Unlock()
	cn.closing = true
	_ = cn.ws.SetReadDeadline(time.Now().Add(closeTimeout))
	cn.out.close(websocket.FormatCloseMessage(websocket.CloseNormalClosure, ""))
}

func (cn *conn) hasEnded() bool {
	select {
	case <-cn.ended:
		return true
	default:
		return false
	}
}

// request sends a request and calls fn with the answer. The caller holds the client's lock.
func (cn *conn) request(typ string, payload []byte, fn answerFunc) {
	cn.lastID++
	if len(cn.pending) == 0 {
		cn.lastProgress = time.Now()
	}
	cn.pending[cn.lastID] = fn
	if len(payload) > cn.largestBytes {
		cn.largestID, cn.largestBytes = cn.lastID, len(payload)
	}
	cn.out.send(encode(typ, cn.lastID, payload))
}

// answer passes an answer to its request. It returns false if the request is unknown. The caller
// holds the client's lock.
func (cn *conn) answer(id uint64, a answer) bool {
	fn, ok := cn.pending[id]
	if !ok {
		return false
	}
	delete(cn.pending, id)
	cn.lastProgress = time.Now()
	fn(a)
	return true
}

// failPending fails all pending requests when the connection has ended. If any message was too
// large, the largest was. The caller holds the client's lock.
func (cn *conn) failPending(tooLarge bool) {
	for _, id := range slices.Sorted(maps.Keys(cn.pending)) {
		err := errLost
		if tooLarge && id == cn.largestID {
			err = ErrTooLarge
		}
		cn.answer(id, answer{err: err})
	}
}

// A frameQueue has frames for the connection's writer, so that nobody else waits for the socket.
// Its size is limited by what the callers can have in flight.
type frameQueue struct {
	mu         sync.Mutex
	frames     [][]byte
	ping       []byte // the last ping without a pong, or nil
	closeFrame []byte // sent after everything else, or nil
	closed     bool   // accepts no more frames
	err        error  // why writing failed
	wake       chan struct{}
}

// signal wakes the goroutine that waits for a channel with room for one signal.
func signal(wake chan<- struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}

func (o *frameQueue) send(frame []byte) {
	o.mu.Lock()
	if !o.closed {
		o.frames = append(o.frames, frame)
	}
	o.mu.Unlock()
	signal(o.wake)
}

func (o *frameQueue) pong(data []byte) {
	o.mu.Lock()
	o.ping = append([]byte{}, data...)
	o.mu.Unlock()
	signal(o.wake)
}

// close queues a close frame as the last one.
func (o *frameQueue) close(payload []byte) {
	o.mu.Lock()
	if !o.closed {
		o.closed, o.closeFrame = true, payload
	}
	o.mu.Unlock()
	signal(o.wake)
}

// fail records the first error.
func (o *frameQueue) fail(err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.err == nil {
		o.err = err
	}
}

// stop ends the writer without sending anything else, and returns the recorded error.
func (o *frameQueue) stop() error {
	o.mu.Lock()
	o.closed, o.frames, o.ping, o.closeFrame = true, nil, nil, nil
	err := o.err
	o.mu.Unlock()
	signal(o.wake)
	return err
}

// take returns what to write now, and whether that is all.
func (o *frameQueue) take() (frames [][]byte, ping, closeFrame []byte, last bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	frames, ping, closeFrame, last = o.frames, o.ping, o.closeFrame, o.closed
	o.frames, o.ping = nil, nil
	return frames, ping, closeFrame, last
}

// write sends frames until the queue is closed or stopped.
func (cn *conn) write() {
	for range cn.out.wake {
		frames, ping, closeFrame, last := cn.out.take()
		if err := cn.writeAll(frames, ping, closeFrame); err != nil {
			cn.writeFailed(err)
			return
		}
		if last {
			return
		}
	}
}

func (cn *conn) writeAll(frames [][]byte, ping, closeFrame []byte) error {
	if ping != nil {
		if err := cn.ws.WriteControl(websocket.PongMessage, ping, time.Now().Add(writeTimeout)); err != nil {
			return err
		}
	}
	for _, f := range frames {
		if err := cn.ws.SetWriteDeadline(time.Now().Add(writeTimeout)); err != nil {
			return err
		}
		if err := cn.ws.WriteMessage(websocket.TextMessage, f); err != nil {
			return err
		}
	}
	if closeFrame != nil {
		return cn.ws.WriteControl(websocket.CloseMessage, closeFrame, time.Now().Add(closeTimeout))
	}
	return nil
}

// writeFailed leaves a moment for reading what the gateway has already sent, such as why it closed
// the connection.
func (cn *conn) writeFailed(err error) {
	cn.out.fail(err)
	cn.c.mu.Lock()
	defer cn.c.mu.Unlock()
	cn.broken = true
	_ = cn.ws.SetReadDeadline(time.Now().Add(closeTimeout))
}
