package front

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"time"
)

const (
	// copyBuffer is the buffer size for each direction. Splicing needs no buffer but two more file
	// descriptors.
	copyBuffer = 8 << 10
	// lingerTime is how long a client may keep sending after the gateway has finished.
	lingerTime = 5 * time.Second
	// refusalTime is the timeout for sending a 503 response.
	refusalTime = 2 * time.Second
	// maxHead is the maximum number of bytes read from a rejected request.
	maxHead = 16 << 10
)

// join copies data in both directions until both have ended. It forwards half-closes.
func join(client, gateway net.Conn) {
	var upstream sync.WaitGroup
	upstream.Go(func() {
		pass(gateway, client)
	})
	pass(client, gateway)
	// A client that never closes its side must not keep the connection open.
	_ = client.SetReadDeadline(time.Now().Add(lingerTime))
	upstream.Wait()
}

// pass copies src to dst until src ends. If either side fails, it closes both.
func pass(dst, src net.Conn) {
	// The wrappers hide ReadFrom and WriteTo, which would splice.
	_, err := io.CopyBuffer(struct{ io.Writer }{dst}, struct{ io.Reader }{src}, make([]byte, copyBuffer))
	if err == nil {
		if half, ok := dst.(interface{ CloseWrite() error }); ok && half.CloseWrite() == nil {
			return
		}
	}
	_ = dst.Close()
	_ = src.Close()
}

// refuse responds to an HTTP request with 503. It reads the request first, because clients ignore
// earlier responses, and closing a connection with unread input could discard the response.
func refuse(conn net.Conn, text string) {
	_ = conn.SetDeadline(time.Now().Add(refusalTime))
	_, _ = http.ReadRequest(bufio.NewReader(io.LimitReader(conn, maxHead)))
	err := answer(conn, text)
	if half, ok := conn.(interface{ CloseWrite() error }); ok && err == nil && half.CloseWrite() == nil {
		_, _ = io.Copy(io.Discard, io.LimitReader(conn, maxHead))
	}
}

// answer writes a 503 response.
func answer(conn net.Conn, text string) error {
	_ = conn.SetWriteDeadline(time.Now().Add(refusalTime))
	_, err := fmt.Fprintf(conn, "HTTP/1.1 503 Service Unavailable\r\nContent-Type: text/plain; charset=utf-8\r\n"+
		"Retry-After: 1\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s", len(text), text)
	return err
}
