package session

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/gorilla/websocket"

	"github.com/starling-realtime/starling/gateway/base/limits"
	"github.com/starling-realtime/starling/gateway/base/telemetry"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/chat/allowance"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// read handles the client's frames in order until the connection ends. An idle connection waits
// here, and its stack is a large part of its memory. To keep that at 4 KiB, a new goroutine takes
// over after anything that needs a deeper stack, because only garbage collections shrink a stack.
func (s *Session) read() {
	for {
		kind, reader, err := s.conn.NextReader()
		if err != nil {
			s.readFailed(err)
			return
		}
		switch s.received(kind, reader) {
		case keepReading:
		case readOnNewStack:
			go s.read()
			return
		case stopReading:
			return
		}
	}
}

// next says how to continue after a message.
type next uint8

const (
	keepReading next = iota
	readOnNewStack
	stopReading
)

// busyMs is the time between two publishes below which a connection keeps its goroutine. Growing a
// new stack takes a microsecond or two.
const busyMs = 1000

//go:noinline
func (s *Session) received(kind int, reader io.Reader) next {
	now := s.server.opts.Clock()
	last := s.heard.Swap(now)
	if s.closing.Load() != 0 {
		return keepReading // drain the socket, so that the close frame arrives
	}
	growStack(0)
	request, err := s.message(kind, reader, now == last)
	if err != nil {
		s.readFailed(err)
		return stopReading
	}
	if request == protocol.Publish && now-last < busyMs {
		return keepReading
	}
	return readOnNewStack
}

// growStack gives a new goroutine the 16 KiB that a publish needs in one step. Growing costs time
// for each frame on the stack, so it is cheapest now. The index keeps the array from being removed.
//
//go:noinline
func growStack(i int) byte {
	var frame [11 << 10]byte
	return frame[i]
}

func (s *Session) readFailed(err error) {
	if isTooLong(err) && s.closing.Load() == 0 {
		s.tooLarge(int64(s.server.opts.Limits.MessageBytes))
	}
	s.checkProtocolError(err)
	s.checkDeflateError(err)
	s.awaitWaitlist()
	s.finish()
	s.server.opts.Exit()
}

func (s *Session) markAlive() { s.heard.Store(s.server.opts.Clock()) }

// checkProtocolError handles frames that violate RFC 6455. By then, the library has closed the
// connection. Unlike its network and close errors, these errors have no type.
func (s *Session) checkProtocolError(err error) {
	var closed *websocket.CloseError
	if !errors.As(err, &closed) && strings.HasPrefix(err.Error(), "websocket: ") {
		if s.closing.CompareAndSwap(0, uint32(protocol.CloseProtocolError)) {
			s.logClosed(protocol.CloseProtocolError, err.Error())
		}
	}
}

func (s *Session) onPing(data string) error {
	s.markAlive()
	s.AwaitOutput()
	s.send(protocol.PongFrame([]byte(data)))
	s.paceRequest(protocol.Ping, false)
	return nil
}

func (s *Session) onPong(string) error {
	s.socket.Answered()
	s.markAlive()
	return nil
}

// onClientClose echoes the client's close code, as RFC 6455 requires.
func (s *Session) onClientClose(code int, _ string) error {
	if s.closing.CompareAndSwap(0, closedByClient) {
		if code == websocket.CloseNoStatusReceived {
			code = int(protocol.CloseNormal)
		}
		s.socket.CloseWith(protocol.CloseFrame(protocol.CloseCode(code), ""), time.Now().Add(CloseTimeout))
	}
	return nil
}

// keepBuffer is the size of the largest buffer that is reused. If larger ones were, a single byte
// could occupy one without counting towards the limit for incomplete messages.
const keepBuffer = 2 * freeBytes

// message reads a complete message, which may be fragmented, and handles it.
func (s *Session) message(kind int, reader io.Reader, backToBack bool) (protocol.RequestType, error) {
	buf := s.server.buffers.Get().(*bytes.Buffer)
	defer func() {
		if buf.Cap() <= keepBuffer {
			buf.Reset()
			s.server.buffers.Put(buf)
		}
	}()
	limit := int64(s.server.opts.Limits.MessageBytes)
	body := &messageReader{s: s, from: reader, left: limit + 1}
	s.incoming = body
	n, err := buf.ReadFrom(body)
	s.incoming = nil
	// While it waits, the message counts as unfinished.
	isOpen := s.pace(s.charge(allowance.Sending, int(n)+actions.MessageOverhead)) &&
		s.pace(s.server.opts.Actions.ReceivingPause(s.member))
	body.done()
	if err != nil || body.refused || !isOpen {
		return "", err
	}
	s.server.metrics.bytesIn.Add(float64(n))
	if n > limit {
		s.tooLarge(limit)
		return "", nil
	}
	return s.frame(kind, buf.Bytes(), backToBack), nil
}

// frame handles a complete message. It returns the request's type, or "" if the message is invalid.
func (s *Session) frame(kind int, data []byte, backToBack bool) protocol.RequestType {
	s.turn.Lock()
	s.backToBack = backToBack
	s.waitlist.setOvertaking(true)
	request := s.handleFrame(kind, data)
	s.waitlist.setOvertaking(false)
	full, wasRefused := s.fullWaitlist(), s.wasRefused
	s.wasRefused = false
	s.endTurn()
	s.paceRequest(request, wasRefused)
	s.awaitQueues()
	s.awaitRoomIn(full)
	return request
}

func (s *Session) handleFrame(kind int, data []byte) protocol.RequestType {
	if kind != websocket.TextMessage {
		s.BadFrame(protocol.Errorf(protocol.CodeBadRequest,
			"binary frames are not supported: send JSON in text frames"))
		return ""
	}
	if s.receiver != nil {
		request := s.receiver.Receive(data)
		if request != "" {
			s.server.metrics.requests[request].Inc()
		}
		return request
	}
	req, err := protocol.ParseRequest(data)
	if err != nil {
		// The Go client passes on any bytes in a json.RawMessage, and would repeat such a request on
		// every new connection.
		if err.Request == "" && !utf8.Valid(data) {
			s.End(protocol.CloseNotUTF8, err.Message)
		} else {
			s.BadFrame(err)
		}
		return ""
	}
	s.server.metrics.requests[req.Type].Inc()
	s.dispatch(&req, len(data))
	return req.Type
}

// execute handles a request and answers any error. It returns false, without any effect, if the
// request belongs in the waitlist.
func (s *Session) execute(r *protocol.Request) (done bool) {
	err := s.handle(r)
	if err == errMustWait {
		return false
	}
	if err != nil {
		answer := s.answer
		if r.Type == protocol.Publish { // or the client would send later ones before it retries
			answer = s.answerSoon
		}
		answer(r.Type, r.Channel, s.failed(err, r.Type, r.ID, r.Channel, s.span))
		s.limitAbuse(err)
	}
	s.endTrace()
	return true
}

// limitAbuse closes connections that send too many invalid tokens, which are expensive to verify,
// or that keep ignoring retryAfterMs.
func (s *Session) limitAbuse(err *protocol.Error) {
	s.wasRefused = true
	if err.Request == protocol.Auth && s.hasTooManyBad() {
		s.server.opts.OnLimit("rateLimits.perConnection.badFrames")
		s.End(protocol.ClosePolicy, "too many refused tokens; the last error: "+err.Message)
	}
	if !s.client.EarlyRetry() {
		return
	}
	limit := s.server.opts.Limits.EarlyRetries
	if s.early.Take(s.now(), 1, limits.Rate{PerSecond: max(1, limit/earlyRetrySeconds), Burst: limit}) > 0 {
		s.server.opts.OnLimit("rateLimits.perConnection.earlyRetries")
		s.End(protocol.ClosePolicy, "too many requests ignored retryAfterMs; the last error: "+err.Message)
	}
}

// hasTooManyBad counts a malformed frame or a refused token.
func (s *Session) hasTooManyBad() bool {
	return s.bad.Take(s.now(), 1, limits.Rate{PerSecond: 1, Burst: s.server.opts.Limits.BadFrames}) > 0
}

// earlyRetrySeconds is how long it takes until a connection has its full burst of early retries
// again.
const earlyRetrySeconds = 10

// failed records that a request was refused, and returns the answer.
func (s *Session) failed(
	err *protocol.Error, request protocol.RequestType, id protocol.ID, channel string, span *telemetry.Span,
) []byte {
	requestRefused(span, err.Code)
	err.ID, err.Request = id, request
	err.Channel = cmp.Or(err.Channel, channel)
	s.logError(err, span)
	return s.errorFrame(err)
}

// refuse sends an error after the answers to all earlier requests.
func (s *Session) refuse(err *protocol.Error) { s.answer(err.Request, err.Channel, s.errorFrame(err)) }

// errorFrame counts and encodes an error.
func (s *Session) errorFrame(err *protocol.Error) []byte {
	s.server.metrics.countError(err.Code)
	return s.wire.Error(err)
}

// BadFrame answers a malformed frame, and closes connections that send too many.
func (s *Session) BadFrame(err *protocol.Error) {
	s.server.metrics.badFrames.Inc()
	s.refuse(err)
	s.logBadFrame(err)
	if s.hasTooManyBad() {
		s.server.opts.OnLimit("rateLimits.perConnection.badFrames")
		s.End(protocol.ClosePolicy, "too many malformed frames; the last error: "+err.Message)
	}
}

// A messageReader reads a single message up to a maximum size. Every chunk counts as a sign of
// life, because a large message over a slow link may take longer than the silence timeout.
type messageReader struct {
	s    *Session
	from io.Reader
	left int64
	// held is the number of bytes read so far, and counted how many of them count towards
	// the limit for incomplete messages.
	held, counted int64
	// refused is set when there was no room for the rest of the message.
	refused bool
	// hasInflater is set once held includes inflaterBytes.
	hasInflater bool
}

// freeBytes is how much of each message does not count as unfinished, so that small messages always
// get through.
const freeBytes = 4 << 10

// Read implements [io.Reader]. It returns io.EOF when a limit is reached.
func (r *messageReader) Read(p []byte) (int, error) {
	if r.left <= 0 || r.refused {
		return 0, io.EOF
	}
	n, err := r.from.Read(p[:min(int64(len(p)), r.left)])
	r.left -= int64(n)
	r.held += int64(n)
	r.s.markAlive()
	if r.held > freeBytes && err == nil && !r.refused {
		r.count()
	}
	return n, err
}

// addUnfinished returns the new number of unfinished bytes for all members, and that for this one.
func (s *Session) addUnfinished(n int64) (total, own int64) {
	return s.server.unfinished.Add(n), int64(s.server.allowances.Add(s.member, allowance.Unfinished, int(n)))
}

// count adds the new bytes to the total of all connections, and closes this one if that is too
// much. Once half of the limit is used, a member may only have a tenth of it, or one message.
func (r *messageReader) count() {
	more, limit := r.held-freeBytes-r.counted, int64(r.s.server.opts.Limits.UnfinishedBytes)
	if r.counted == 0 {
		r.s.unfinishedSince.Store(max(1, r.s.server.opts.Clock()))
	}
	r.counted += more
	total, own := r.s.addUnfinished(more)
	if total > limit || total > limit/2 && own > max(limit/10, r.counted) {
		r.refused = true
		r.s.tooManyUnfinished()
	}
}

// done subtracts what was counted.
func (r *messageReader) done() {
	if r.counted > 0 {
		r.s.unfinishedSince.Store(0)
		r.s.addUnfinished(-r.counted)
		r.counted = 0
	}
}

func (s *Session) tooManyUnfinished() {
	s.server.opts.OnLimit("unfinishedBytes")
	err := protocol.Errorf(protocol.CodeUnavailable,
		"this gateway has too many incomplete messages: reconnect later")
	err.RetryAfterMs = fullRetry.Milliseconds()
	s.Send(s.errorFrame(err))
	s.End(protocol.CloseAtCapacity, "this gateway has too many incomplete messages")
}

// maxMessageHeartbeats is how many heartbeats a message may take if it is large enough to count as
// unfinished.
const maxMessageHeartbeats = 4

// takesTooLong reports whether the current message should be complete by now. Only the sweep calls
// it.
func (s *Session) takesTooLong(now, heartbeat int64) bool {
	unfinishedSince := s.unfinishedSince.Load()
	return unfinishedSince != 0 && now-unfinishedSince > maxMessageHeartbeats*heartbeat
}

func (s *Session) tooLarge(limit int64) {
	s.server.opts.OnLimit("capacity.messageBytes")
	err := protocol.Errorf(protocol.CodeTooLarge, "message is over the limit of %d bytes", limit)
	if s.receiver != nil { // clients of other protocols would reconnect and send it again
		s.BadFrame(err)
		return
	}
	s.Send(s.errorFrame(err))
	s.End(protocol.CloseTooBig, "message is over spec.capacity.messageBytes")
}

// isTooLong reports whether a frame claims an impossible length. The library then drops the
// connection without a close frame.
func isTooLong(err error) bool { return errors.Is(err, websocket.ErrReadLimit) }
