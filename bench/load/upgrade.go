package load

import (
	"bytes"
	"fmt"
	"net/http"
)

// handshakeKey is the Sec-WebSocket-Key of all connections. The load generator does not check the
// response to it.
const handshakeKey = "c3RhcmxpbmctYmVuY2gtMQ=="

func upgradeRequest(host, uri string, header http.Header) []byte {
	var b bytes.Buffer
	fmt.Fprintf(&b, "GET %s HTTP/1.1\r\nHost: %s\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n", uri, host)
	fmt.Fprintf(&b, "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: %s\r\n", handshakeKey)
	_ = header.Write(&b) // never fails
	b.WriteString("\r\n")
	return b.Bytes()
}

// An upgradeError is a response that rejects the upgrade.
type upgradeError struct{ status string }

// Error implements error.
func (r upgradeError) Error() string { return "HTTP " + r.status }

// largestAnswer is the maximum size of the response header.
const largestAnswer = 16 << 10

// upgradeAnswer returns the size of the response header, or 0 if it is incomplete.
func upgradeAnswer(buf []byte) (size int, err error) {
	end := bytes.Index(buf, []byte("\r\n\r\n"))
	if end < 0 {
		if len(buf) > largestAnswer {
			return 0, upgradeError{"response header too large"}
		}
		return 0, nil
	}
	_, rest, _ := bytes.Cut(buf[:end], []byte{' '})
	status, _, _ := bytes.Cut(rest, []byte{' '})
	if code := string(status); code != "101" {
		return 0, upgradeError{code}
	}
	return end + 4, nil
}
