package session

import (
	"compress/flate"
	"errors"
	"io"
	"net/http"
	"strings"

	"github.com/starling-realtime/starling/gateway/protocol"
)

const (
	// inflaterBytes is the memory that the library holds while it reads a compressed message.
	inflaterBytes = 48 << 10
	// minForInflaters is the smallest [Limits.UnfinishedBytes] with which clients may compress. With
	// less, a few inflaters would take it all.
	minForInflaters = 1 << 20
	// deflatedWeight is how often a byte from a client that may compress counts for its member,
	// because inflating takes time even if it yields nothing.
	deflatedWeight = 2
)

// hasBrokenDeflate recognizes Safari and iOS 15.0 to 15.3, which ignore client_no_context_takeover.
func hasBrokenDeflate(userAgent string) bool {
	for _, prefix := range [...]string{"Version/15.", "OS 15_"} {
		if _, minor, _ := strings.Cut(userAgent, prefix); minor != "" && minor[0] <= '3' {
			return true
		}
	}
	return false
}

// negotiateDeflate reports whether a connection will use permessage-deflate, and changes the offer
// so that the library agrees. That would also accept a smaller window, and then ignore it.
func negotiateDeflate(r *http.Request, isWanted bool) bool {
	const header, name = "Sec-Websocket-Extensions", "permessage-deflate"
	offers := strings.Join(r.Header.Values(header), ",")
	r.Header.Del(header)
	if !isWanted || offers == "" || hasBrokenDeflate(r.UserAgent()) {
		return false
	}
	for offer := range strings.SplitSeq(offers, ",") {
		extension, parameters, _ := strings.Cut(offer, ";")
		if strings.TrimSpace(extension) == name && !strings.Contains(parameters, "server_max_window_bits") {
			r.Header.Set(header, name)
			return true
		}
	}
	return false
}

// beforeRead counts the inflater as unfinished once a message needs more data from the socket.
// Otherwise, one byte could hold it without counting.
func (s *Session) beforeRead() {
	if r := s.incoming; r != nil && !r.hasInflater {
		r.hasInflater = true
		r.held += freeBytes + inflaterBytes // only the excess over freeBytes counts
		r.count()
	}
}

// checkDeflateError closes a connection whose message cannot be inflated.
func (s *Session) checkDeflateError(err error) {
	_, isCorrupt := errors.AsType[flate.CorruptInputError](err)
	if s.deflates && (isCorrupt || errors.Is(err, io.ErrUnexpectedEOF)) {
		s.End(protocol.CloseProtocolError, "compressed message is not valid")
	}
}
