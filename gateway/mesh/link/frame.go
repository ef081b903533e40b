package link

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"time"

	"github.com/starling-realtime/starling/gateway/base/nonblock"
)

// A Kind says what a frame contains. Kinds are part of the wire format: never renumber them.
//
// Receivers skip frames of unknown kinds that have the [Optional] bit. Any other unknown kind
// breaks the connection. Kinds whose other seven bits are below [FirstKind] belong to this package.
type Kind uint8

const (
	// KindRequest carries a [Request]. The answer arrives on the link in the other direction.
	KindRequest Kind = 0x10
	// KindAnswer carries an [Answer] to a request from the link in the other direction.
	KindAnswer Kind = 0x11
	// FirstKind is the lowest kind that users of this package may define.
	FirstKind Kind = 0x20
	// Optional is the bit that marks kinds which receivers may skip.
	Optional Kind = 0x80
)

// Control frames are not part of the stream. Only kindAck and kindQuery use the sequence number.
const (
	// kindHeartbeat shows that the sender is alive.
	kindHeartbeat Kind = 0x01
	// kindAck acknowledges all frames up to its sequence number.
	kindAck Kind = 0x02
	// kindError tells the sender why the receiver closes the connection.
	kindError = 0x03 | Optional
	// kindQuery carries the number of a [Receiver.Query].
	kindQuery = 0x04 | Optional
	// kindUnawaited says that the frames before it can be acknowledged with the next heartbeat.
	kindUnawaited = 0x05 | Optional

	// firstStreamKind is the lowest kind that is not a control frame.
	firstStreamKind = KindRequest
)

// IsOptional reports whether receivers skip frames of this kind if they do not know it.
func (k Kind) IsOptional() bool { return k&Optional != 0 }

func (k Kind) isControl() bool { return k&^Optional < firstStreamKind }

// isReserved reports whether users of this package must not send this kind.
func (k Kind) isReserved() bool {
	return k&^Optional < FirstKind && k != KindRequest && k != KindAnswer
}

// String returns the kind in hexadecimal, such as 0x20.
func (k Kind) String() string { return fmt.Sprintf("0x%02x", uint8(k)) }

// A Frame is a frame of a stream, as the receiver's handler gets it.
type Frame struct {
	Kind Kind
	// Seq is the frame's number in its stream, from 1 and without gaps.
	Seq uint64
	// Body is only valid during the call.
	Body []byte
	// IsLast reports whether the receiver has no more frames in its buffer.
	IsLast bool
}

// MaxFrame is the largest body of a frame, in bytes: 1 MiB plus room for names.
const MaxFrame = 1<<20 + 16<<10

// headerBytes is the length of a frame's header: the body's length (4 bytes), the kind (1) and the
// sequence number (8), all big endian.
const headerBytes = 4 + 1 + 8

type header struct {
	length int
	kind   Kind
	seq    uint64
}

func (h header) put(b *[headerBytes]byte) {
	binary.BigEndian.PutUint32(b[0:4], uint32(h.length))
	b[4] = byte(h.kind)
	binary.BigEndian.PutUint64(b[5:13], h.seq)
}

func parseHeader(b []byte) (header, error) {
	length := binary.BigEndian.Uint32(b[0:4])
	h := header{length: int(length), kind: Kind(b[4]), seq: binary.BigEndian.Uint64(b[5:13])}
	if length > MaxFrame {
		return header{}, refusalf(ReasonFrame, codeOK, "frame of kind %s has %d bytes, over the limit of %d",
			h.kind, length, MaxFrame)
	}
	return h, nil
}

// bufferBytes is the size of the buffers for stream frames.
const bufferBytes = 64 << 10

// A frameReader reads frames. It does not copy those that fit into its buffer.
type frameReader struct {
	br *bufio.Reader
	// beforeWait is called before a read that may wait for the peer.
	beforeWait func()
	// used is the length of the previous frame, which stays in the buffer while its body is in use.
	used int
}

func newFrameReader(r io.Reader, size int, beforeWait func()) *frameReader {
	return &frameReader{br: bufio.NewReaderSize(r, size), beforeWait: beforeWait}
}

// next returns the next frame. The body is valid until the next call.
func (r *frameReader) next() (header, []byte, error) {
	if _, err := r.br.Discard(r.used); err != nil {
		return header{}, nil, err
	}
	r.used = 0
	b, err := r.peek(headerBytes)
	if err != nil {
		return header{}, nil, err
	}
	h, err := parseHeader(b)
	if err != nil {
		return header{}, nil, err
	}
	total := headerBytes + h.length
	if total > r.br.Size() {
		return r.nextLarge(h)
	}
	if b, err = r.peek(total); err != nil {
		return header{}, nil, err
	}
	r.used = total
	return h, b[headerBytes:], nil
}

// nextLarge copies the body of a frame that does not fit into the buffer.
func (r *frameReader) nextLarge(h header) (header, []byte, error) {
	if _, err := r.br.Discard(headerBytes); err != nil {
		return header{}, nil, err
	}
	r.beforeWait()
	body := make([]byte, h.length)
	if _, err := io.ReadFull(r.br, body); err != nil {
		return header{}, nil, err
	}
	return h, body, nil
}

// isAtEnd reports whether this is the last buffered frame. It ignores one trailing control frame.
func (r *frameReader) isAtEnd() bool { return r.br.Buffered()-r.used <= headerBytes }

func (r *frameReader) peek(n int) ([]byte, error) {
	if r.br.Buffered() < n {
		r.beforeWait()
	}
	return r.br.Peek(n)
}

// A frameWriter writes frames. It writes headers separately, so that many links can share a body.
type frameWriter struct {
	bw   *bufio.Writer
	head [headerBytes]byte
	// unflushed says that frames were written since the last flush, and unawaited that this flush
	// ended with kindUnawaited.
	unflushed, unawaited bool
}

// frames writes a batch of frames, numbered from seq.
func (w *frameWriter) frames(batch []entry, seq uint64) error {
	for i := range batch {
		e := &batch[i]
		w.unflushed = true
		if err := w.frame(header{length: len(e.body), kind: e.kind, seq: seq + uint64(i)}, e.body); err != nil {
			return err
		}
	}
	return nil
}

func (w *frameWriter) frame(h header, body []byte) error {
	h.put(&w.head)
	if _, err := w.bw.Write(w.head[:]); err != nil {
		return err
	}
	_, err := w.bw.Write(body)
	return err
}

// flush ends a series of frames, which may be empty. The receiver acknowledges all frames at once
// unless the last one is kindUnawaited, so a heartbeat takes that back.
func (w *frameWriter) flush(isAwaited, isHeartbeatDue bool) error {
	var last Kind
	switch {
	case w.unflushed && !isAwaited:
		last = kindUnawaited
	case w.unflushed:
	case isHeartbeatDue || isAwaited && w.unawaited:
		last = kindHeartbeat
	default:
		return nil
	}
	if w.unflushed, w.unawaited = false, last == kindUnawaited; last != 0 {
		_ = w.frame(header{kind: last}, nil) // Flush repeats the error
	}
	return w.bw.Flush()
}

// readError explains an error from reading a [watchedConn].
func readError(err error, silence time.Duration) error {
	if errors.Is(err, os.ErrDeadlineExceeded) {
		err = fmt.Errorf("received nothing for %s: %w", silence, err)
	}
	return fmt.Errorf("reading: %w", err)
}

// A watchedConn is the TCP connection below TLS. Reads fail if no data arrives in time. Only the
// time during reads counts, so a connection does not fail because its reader was busy.
type watchedConn struct {
	net.Conn
	reader io.Reader
	writer io.Writer
	// silence limits each read. During the handshake it is 0, and the caller sets deadlines.
	silence time.Duration
	// onRead is called when data has arrived, at most once per interval. Optional.
	onRead   func()
	interval time.Duration
	lastCall time.Time
}

func newWatchedConn(conn net.Conn) *watchedConn {
	return &watchedConn{Conn: conn, reader: nonblock.NewReader(conn), writer: nonblock.NewWriter(conn)}
}

// Write implements [net.Conn] for a single writer.
func (c *watchedConn) Write(b []byte) (int, error) { return c.writer.Write(b) }

// Read implements [net.Conn] for a single reader.
func (c *watchedConn) Read(b []byte) (int, error) {
	if c.silence <= 0 {
		return c.reader.Read(b)
	}
	now := time.Now()
	if err := c.SetReadDeadline(now.Add(c.silence)); err != nil {
		return 0, err
	}
	n, err := c.reader.Read(b)
	if n > 0 && c.onRead != nil {
		if now = time.Now(); now.Sub(c.lastCall) >= c.interval {
			c.lastCall = now
			c.onRead()
		}
	}
	return n, err
}

// watch removes the handshake's deadline and starts to limit silence.
func (c *watchedConn) watch(silence time.Duration) error {
	c.silence = silence
	return c.SetDeadline(time.Time{})
}

// A Request is the body of a [KindRequest] frame. The peer replies with an [Answer] that has the
// same ID. Requests and answers can be lost when a link is reset, so the requester needs a timeout.
type Request struct {
	// ID must be unique among the requests of a boot.
	ID uint64
	// Method selects what the peer does. Peers answer [CodeUnknownMethod] if they do not know it.
	Method uint16
	// Timeout is how long the requester waits, or 0 if unknown. It is sent in milliseconds, rounded up
	// and limited to 49 days.
	Timeout time.Duration
	// Body is the method's input.
	Body []byte
}

// An Answer is the body of a [KindAnswer] frame.
type Answer struct {
	// ID is the ID of the [Request].
	ID uint64
	// Code is [CodeOK] or an error code.
	Code uint16
	// Body is the method's result, or an error message.
	Body []byte
}

// Codes of an [Answer]. Methods define their own codes from 1000.
const (
	// CodeOK means success.
	CodeOK uint16 = 0
	// CodeUnknownMethod means that the peer does not know the method.
	CodeUnknownMethod uint16 = 1
	// CodeFailed is any error without a code of its own.
	CodeFailed uint16 = 2
)

const (
	requestHeaderBytes = 8 + 2 + 4
	answerHeaderBytes  = 8 + 2
)

// Append appends the encoded request to b: ID (8 bytes), method (2) and timeout (4), big endian,
// then the body.
func (r Request) Append(b []byte) []byte {
	b = binary.BigEndian.AppendUint64(b, r.ID)
	b = binary.BigEndian.AppendUint16(b, r.Method)
	b = binary.BigEndian.AppendUint32(b, millis(r.Timeout))
	return append(b, r.Body...)
}

// millis rounds up, because 0 would mean that the timeout is unknown.
func millis(d time.Duration) uint32 {
	if d <= 0 {
		return 0
	}
	ms := (d-1)/time.Millisecond + 1
	return uint32(min(ms, 1<<32-1))
}

// ParseRequest decodes the body of a [KindRequest] frame. The request's Body points into b.
func ParseRequest(b []byte) (Request, error) {
	if len(b) < requestHeaderBytes {
		return Request{}, fmt.Errorf("request has %d bytes, must have at least %d", len(b), requestHeaderBytes)
	}
	return Request{
		ID:      binary.BigEndian.Uint64(b),
		Method:  binary.BigEndian.Uint16(b[8:]),
		Timeout: time.Duration(binary.BigEndian.Uint32(b[10:])) * time.Millisecond,
		Body:    b[requestHeaderBytes:],
	}, nil
}

// Append appends the encoded answer to b: ID (8 bytes) and code (2), big endian, then the body.
func (a Answer) Append(b []byte) []byte {
	b = binary.BigEndian.AppendUint64(b, a.ID)
	b = binary.BigEndian.AppendUint16(b, a.Code)
	return append(b, a.Body...)
}

// ParseAnswer decodes the body of a [KindAnswer] frame. The answer's Body points into b.
func ParseAnswer(b []byte) (Answer, error) {
	if len(b) < answerHeaderBytes {
		return Answer{}, fmt.Errorf("answer has %d bytes, must have at least %d", len(b), answerHeaderBytes)
	}
	return Answer{ID: binary.BigEndian.Uint64(b), Code: binary.BigEndian.Uint16(b[8:]), Body: b[answerHeaderBytes:]}, nil
}
