package importer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"path"
	"strings"

	"github.com/starling-realtime/starling/cmd/internal/apiclient"
	"github.com/starling-realtime/starling/gateway/protocol"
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
