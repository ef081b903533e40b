package importer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"

	"github.com/starling-realtime/starling/cmd/internal/apiclient"
	"github.com/starling-realtime/starling/gateway/chat/webhooks"
	"github.com/starling-realtime/starling/gateway/protocol"
)

const (
	// maxDownloadBytes is the highest value of storage.files.maxBytes.
	maxDownloadBytes = 2e9
	maxRedirects     = 10
	// A download ends after maxStall without a byte, or after maxDownloadTime in all.
	maxStall, maxDownloadTime = 30 * time.Second, 30 * time.Minute
)

// inspect is a [bringer] that moves nothing. The size of a download stays unknown.
func (f *files) inspect(_ context.Context, a attachment) (stored, error) {
	file := stored{ID: "pending", Name: a.name, Type: a.typ}
	if err := protocol.CheckFileName("its name", a.name); err != nil {
		return file, unavailable(err.Error())
	}
	if a.path == "" {
		if u, err := url.Parse(a.address); err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
			return file, unavailable("its url must be an address that begins with https:// or http://")
		}
		return file, nil
	}
	name := path.Clean(a.path)
	switch {
	case f.folder == nil:
		return file, unavailable("a path needs an input in a folder, not a pipe")
	// A hidden file beside the input, such as .env, is no part of an export.
	case !fs.ValidPath(name) || strings.Contains(strings.ReplaceAll("/"+name, `\`, "/"), "/."):
		return file, unavailable(fmt.Sprintf("path is %.200q: must be in the input's folder, and not hidden", a.path))
	}
	info, err := fs.Stat(f.folder, name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return file, unavailable(fmt.Sprintf("not found in the input's folder: %.200q", a.path))
	case err != nil || !info.Mode().IsRegular():
		return file, unavailable(fmt.Sprintf("path is %.200q: must be a regular file in the input's folder", a.path))
	}
	content, err := f.folder.Open(name)
	if err != nil {
		return file, unavailable(err.Error())
	}
	file.Size = info.Size()
	return file, content.Close()
}

// upload is the [bringer] of a real import.
func (f *files) upload(ctx context.Context, a attachment) (stored, error) {
	file, err := f.inspect(ctx, a)
	if err != nil {
		return file, err
	}
	upload := apiclient.Upload{Channel: a.channel, From: a.from, Name: a.name, Size: file.Size}
	upload.Open = func() (io.ReadCloser, error) { return f.folder.Open(path.Clean(a.path)) }
	if a.path == "" {
		copied, err := newScratch()
		if err != nil {
			return file, err
		}
		defer copied.close()
		if upload.Size, err = f.download(ctx, a, copied); err != nil {
			return file, err
		}
		upload.Open = func() (io.ReadCloser, error) { return io.NopCloser(copied.reader()), nil }
	}
	file, err = f.gateway.Upload(ctx, upload)
	if p, ok := errors.AsType[*apiclient.Problem](err); ok && (p.Code == "too_large" || p.Code == "bad_request") {
		return file, unavailable(p.Detail)
	}
	return file, err
}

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
	failed := func(why string) error {
		if parent.Err() != nil {
			return parent.Err()
		}
		return unavailable(fmt.Sprintf("download from %.100q failed: %s", request.URL.Hostname(), why))
	}
	response, err := (&http.Client{Transport: f.downloads, CheckRedirect: redirect}).Do(request)
	if err != nil {
		return 0, failed(explain(err))
	}
	defer func() { _ = response.Body.Close() }()
	isPage := strings.HasPrefix(response.Header.Get("Content-Type"), "text/html")
	switch {
	case response.StatusCode != http.StatusOK:
		return 0, failed(fmt.Sprintf("%d %s", response.StatusCode, http.StatusText(response.StatusCode)))
	case isPage && !strings.Contains(strings.ToLower(a.typ+path.Ext(a.name)), "htm"):
		return 0, failed("the answer is a web page, as when the address needs a sign-in or has expired")
	case response.ContentLength > maxDownloadBytes:
		return 0, failed("it has over 2 GB")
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
func explain(err error) string {
	_, isUnknown := errors.AsType[*net.DNSError](err)
	switch {
	case errors.Is(err, webhooks.ErrNotPublic):
		return "it is, or redirects to, an address that is not public"
	case errors.Is(err, errRedirects):
		return errRedirects.Error()
	case isUnknown:
		return "host not found"
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return "timeout"
	}
	return "the connection failed, or the answer is invalid"
}
