package importer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"path"
	"strings"
	"time"

	"github.com/starling-realtime/starling/gateway/chat/webhooks"
)

const (
	// maxDownloadBytes is the highest value of storage.files.maxBytes.
	maxDownloadBytes = 2e9
	maxRedirects     = 10
	// A download ends after maxStall without a byte, or after maxDownloadTime in all.
	maxStall, maxDownloadTime = 30 * time.Second, 30 * time.Minute
)

// download copies a file from its address. Its errors have no part of an address but the host.
func (f *files) download(parent context.Context, a attachment, to io.Writer) (size int64, err error) {
	ctx, cancel := context.WithTimeout(parent, maxDownloadTime)
	defer cancel()
	stall := time.AfterFunc(maxStall, cancel)
	defer stall.Stop()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, a.address, nil)
	if err != nil {
		return 0, unavailable("its url is invalid")
	}
	failed := func(why string, isTemporary bool) error {
		why = fmt.Sprintf("download from %.100q failed: %s", request.URL.Hostname(), why)
		switch {
		case parent.Err() != nil:
			return parent.Err()
		case isTemporary:
			return postponed(why)
		}
		return unavailable(why)
	}
	response, err := (&http.Client{Transport: f.downloads, CheckRedirect: redirect}).Do(request)
	if err != nil {
		return 0, failed(explain(err))
	}
	defer func() { _ = response.Body.Close() }()
	isPage := strings.HasPrefix(response.Header.Get("Content-Type"), "text/html")
	switch status := response.StatusCode; {
	case status != http.StatusOK:
		return 0, failed(fmt.Sprintf("%d %s", status, http.StatusText(status)),
			status >= 500 || status == http.StatusTooManyRequests)
	case isPage && !strings.Contains(strings.ToLower(a.typ+path.Ext(a.name)), "htm"):
		return 0, failed("the answer is a web page, as when the address needs a sign-in or has expired", false)
	case response.ContentLength > maxDownloadBytes:
		return 0, failed("it has over 2 GB", false)
	}
	size, err = io.Copy(watched{to, stall}, io.LimitReader(response.Body, maxDownloadBytes+1))
	if _, isLocal := errors.AsType[*fs.PathError](err); isLocal {
		return 0, scratchError(err)
	} else if err != nil {
		return 0, failed(explain(err))
	}
	return size, nil
}

// A watched writer postpones a timer with each write.
type watched struct {
	to    io.Writer
	stall *time.Timer
}

// Write implements [io.Writer].
func (w watched) Write(p []byte) (int, error) {
	w.stall.Reset(maxStall)
	return w.to.Write(p)
}

var errRedirects = errors.New("too many redirects")

// redirect needs no guard of its own, because the transport has one for each connection.
func redirect(next *http.Request, before []*http.Request) error {
	next.Header.Del("Referer") // it has the token
	if len(before) > maxRedirects {
		return errRedirects
	}
	return nil
}

// explain never repeats an error's text, which can have an address or what the server has sent.
func explain(err error) (why string, isTemporary bool) {
	lookup, isLookup := errors.AsType[*net.DNSError](err)
	switch {
	case errors.Is(err, webhooks.ErrNotPublic):
		return "it is, or redirects to, an address that is not public", false
	case errors.Is(err, errRedirects):
		return errRedirects.Error(), false
	case isLookup && lookup.IsNotFound:
		return "host not found", false
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return "timeout", true
	}
	return "the connection failed, or the answer is invalid", true
}
