package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// A File is an upload. To send it, list it in a payload's "files". See docs/files.md.
type File struct {
	ID   string `json:"id"`
	Name string `json:"name"`
	Size int64  `json:"size"`
	// Type is the media type that the gateway has found in the first bytes.
	Type string `json:"type"`
}

// A FileAddress is where anybody can download a file for a while.
type FileAddress struct {
	File
	URL string
	// Expires is by the gateway's clock.
	Expires time.Time
}

// Upload stores the first size bytes of content, such as an [os.File] or a [bytes.Reader]. It
// requires [ActionPublish]. Without a connection, it waits for one. An interrupted transfer is
// repeated, up to ten times. Attempts while the client has no connection don't count.
//
// The error wraps [errors.ErrUnsupported] if the gateway lacks [FeatureFiles], [ErrMemberChanged],
// or an [*Error], such as with [CodeTooLarge] or [CodeQuotaExceeded].
func (ch *Channel) Upload(ctx context.Context, name string, content io.ReaderAt, size int64) (File, error) {
	var file File
	t := transfer{c: ch.c, typ: "upload"}
	t.payload = fmt.Appendf(nil, `{"channel":%s,"name":%s,"size":%d}`, ch.quoted, quote(name), size)
	err := t.run(ctx, func(r *http.Request) error {
		if r.Method = http.MethodPut; size > 0 {
			r.Body, r.ContentLength = io.NopCloser(&source{content: content, size: size}), size
			r.Header.Set("Expect", "100-continue") // or a refusal could look like a broken connection
		}
		response, err := t.send(r)
		if err != nil {
			return err
		}
		defer func() { _ = response.Body.Close() }()
		return json.NewDecoder(io.LimitReader(response.Body, maxResponseBytes)).Decode(&file)
	})
	if err != nil {
		return File{}, fmt.Errorf("uploading %q to %q: %w", name, ch.name, err)
	}
	return file, nil
}

// FileAddress returns the address of a file that the message mid lists. With an empty mid, only the
// uploader gets it. It requires [ActionHistory]. Without a connection, it waits for one.
//
// The error may wrap an [*Error], such as with [CodeNotFound].
func (ch *Channel) FileAddress(ctx context.Context, mid, id string) (FileAddress, error) {
	address, err := ch.c.fileAddress(ctx, "file", ch.filePayload(mid, id))
	if err != nil {
		return FileAddress{}, fmt.Errorf("finding a file in %q: %w", ch.name, err)
	}
	return address, nil
}

// Download writes a file to w. An interrupted transfer continues where it has stopped, until ten
// attempts in a row have failed. After an error, w may have a part of the file. Otherwise it is
// like [Channel.FileAddress].
func (ch *Channel) Download(ctx context.Context, mid, id string, w io.Writer) (File, error) {
	t, to := transfer{c: ch.c, typ: "file", payload: ch.filePayload(mid, id)}, sink{w: w}
	err := t.run(ctx, func(r *http.Request) error {
		if to.written > 0 {
			r.Header.Set("Range", fmt.Sprintf("bytes=%d-", to.written))
		}
		response, err := t.send(r)
		if err != nil {
			return err
		}
		defer func() { _ = response.Body.Close() }()
		if response.StatusCode != http.StatusPartialContent { // a proxy may ignore the range
			if n := response.ContentLength; n >= 0 && n != t.address.Size { // or serve the app's page
				return localError{fmt.Errorf("the response has %d bytes instead of %d: %s", n, t.address.Size, proxyHint)}
			}
			if _, err := io.CopyN(io.Discard, response.Body, to.written); err != nil {
				return err
			}
		}
		n, err := io.CopyN(&to, response.Body, t.address.Size-to.written)
		if n > 0 {
			t.progressed()
		}
		return err
	})
	if err != nil {
		return File{}, fmt.Errorf("downloading a file from %q: %w", ch.name, err)
	}
	return t.address.File, nil
}

func (ch *Channel) filePayload(mid, id string) []byte {
	b := fmt.Appendf(nil, `{"channel":%s,"id":%s`, ch.quoted, quote(id))
	return append(appendOptional(b, `,"mid":`, mid), '}')
}

// fileAddress sends the request upload or file. The reply's address is relative to the gateway's.
func (c *Client) fileAddress(ctx context.Context, typ string, payload []byte) (FileAddress, error) {
	needs := FeatureFiles
	if typ == "file" { // earlier files stay readable after their rule has gone
		needs = ""
	}
	b, err := c.queryFeature(ctx, needs, typ, payload)
	if err != nil {
		return FileAddress{}, err
	}
	base, _ := url.Parse(c.url) // New has checked it
	base.Scheme = strings.Replace(base.Scheme, "ws", "http", 1)
	target, err := base.Parse(b.URL)
	if err != nil { // do not repeat it, since it contains a secret
		return FileAddress{}, localError{errors.New("the gateway has sent an invalid address")}
	}
	file := File{ID: b.ID, Name: b.Name, Size: b.Size, Type: b.Type}
	return FileAddress{File: file, URL: target.String(), Expires: time.UnixMilli(b.ExpiresAt)}, nil
}

// A source reads the content of an upload.
type source struct {
	content    io.ReaderAt
	read, size int64
}

// Read implements [io.Reader].
func (s *source) Read(p []byte) (int, error) {
	if s.read == s.size {
		return 0, io.EOF
	}
	p = p[:min(int64(len(p)), s.size-s.read)]
	n, err := s.content.ReadAt(p, s.read)
	s.read += int64(n)
	switch {
	case n == len(p) || err == nil:
		return n, nil
	case errors.Is(err, io.EOF):
		return n, localError{fmt.Errorf("the content has %d bytes, but size is %d", s.read, s.size)}
	default:
		return n, localError{err}
	}
}

// A sink writes a download.
type sink struct {
	w       io.Writer
	written int64
}

// Write implements [io.Writer].
func (s *sink) Write(p []byte) (int, error) {
	n, err := s.w.Write(p)
	s.written += int64(n)
	if err != nil {
		return n, localError{err}
	}
	return n, nil
}
