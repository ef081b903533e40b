package importer

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"net/http"
	"net/url"
	"path"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/starling-realtime/starling/cmd/internal/apiclient"
	"github.com/starling-realtime/starling/gateway/base/rawjson"
	"github.com/starling-realtime/starling/gateway/portable"
)

// Transfers is how many files of a batch are moved at once.
const Transfers = 4

// files brings the files of messages along.
type files struct {
	// folder and downloads may be nil.
	folder    fs.FS
	downloads http.RoundTripper
	gateway   *apiclient.Client
	// mayOmit imports a message without a file that is unavailable, instead of refusing it.
	mayOmit bool
}

// An attachment is a file that is not yet at the gateway. It has a path or an address.
type attachment struct {
	channel, from     string
	name, typ         string
	path, previewPath string
	// address is never printed or stored, because it can have a token.
	address string
}

// A stored file is one that a payload can list.
type stored = apiclient.File

// A bringer moves a file to the gateway, or finds out whether that would work.
type bringer func(context.Context, attachment) (stored, error)

// unavailable says why one file can't be brought along. Other errors end the import.
type unavailable string

// Error implements [error].
func (u unavailable) Error() string { return string(u) }

// postponed says why a file can't be brought along now. Its message waits for the next import,
// because that could not add the file.
type postponed string

// Error implements [error].
func (p postponed) Error() string { return string(p) }

// fileCounts says what has become of a message's files.
type fileCounts struct {
	brought, notDownloaded int
	// omitted has the cause for each other file that is left out.
	omitted     []string
	isPostponed bool
}

// hasAttachments reports whether a message lists a file that has to be brought along.
func hasAttachments(line *portable.Line) bool {
	if !bytes.Contains(line.Payload, []byte(`"files"`)) {
		return false
	}
	for file := range filesOf(line) {
		if a := attachmentOf(line, file); a.path+a.address != "" {
			return true
		}
	}
	return false
}

func filesOf(line *portable.Line) iter.Seq[[]byte] {
	return rawjson.Elements(rawjson.Field(line.Payload, "files"), len(line.Payload))
}

// attachmentOf returns one without path and address for an entry that stays as it is.
func attachmentOf(line *portable.Line, file []byte) attachment {
	// In our own export, members have written the payloads, and the export only the paths in files/.
	isOwn := strings.HasPrefix(line.ID, portable.OwnID)
	pathIn := func(field string) string {
		if name := textIn(file, field); !isOwn || strings.HasPrefix(name, "files/") && fs.ValidPath(name) {
			return name
		}
		return ""
	}
	a := attachment{
		channel: line.Channel, from: line.From, name: textIn(file, "name"), typ: textIn(file, "type"),
		path: pathIn("path"), previewPath: pathIn("previewPath"),
	}
	if !isOwn && a.path == "" && textIn(file, "id") == "" {
		a.address = textIn(file, "url")
	}
	if address, err := url.Parse(a.address); a.name == "" && err == nil {
		a.name = path.Base(cmp.Or(a.path, address.Path, "file"))
	}
	return a
}

func textIn(object []byte, field string) string {
	return string(rawjson.Text(rawjson.Field(object, field)))
}

func (f *files) rewriteAll(ctx context.Context, b batch, bring bringer) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(Transfers)
	for i := range b {
		if b[i].hasFiles {
			group.Go(func() error { return f.rewrite(ctx, &b[i], bring) })
		}
	}
	return group.Wait()
}

// rewrite brings an item's files along, and lists them by their ids. The name of one that is left
// out is added to the text, so that readers know of it, and no message is empty.
func (f *files) rewrite(ctx context.Context, it *item, bring bringer) error {
	line, err := portable.Parse(it.line)
	if err != nil {
		return err
	}
	var list [][]byte
	var missing []string
	for file := range filesOf(&line) {
		a := attachmentOf(&line, file)
		if a.path+a.address == "" {
			list = append(list, file)
			continue
		}
		listed, err := f.list(ctx, it, file, a, bring)
		switch {
		case err != nil:
			return err
		case listed == nil:
			missing = append(missing, "📎 "+a.name)
		default:
			list = append(list, listed.encode())
		}
	}
	payload := objectOf(line.Payload).with("files", fmt.Appendf(nil, "[%s]", bytes.Join(list, []byte(","))))
	if len(list) == 0 {
		payload = payload.without("files")
	}
	if len(missing) > 0 {
		text := textIn(line.Payload, "text")
		if text != "" {
			text += "\n\n" // a blank line ends a quote or a list
		}
		payload = payload.with("text", quoted(text+strings.Join(missing, "\n")))
	}
	it.rewritten = objectOf(it.line).with("payload", payload.encode()).encode()
	return nil
}

// list brings a file and its preview along, and returns their entry in the payload, or nil.
func (f *files) list(ctx context.Context, it *item, file []byte, a attachment, bring bringer) (object, error) {
	if a.address != "" && f.downloads == nil {
		it.notDownloaded++
		return nil, nil
	}
	main, ok, err := f.try(ctx, it, a, bring)
	if !ok {
		return nil, err
	}
	it.brought++
	listed := objectOf(file).without("path", "url", "previewPath", "preview").with("id", quoted(main.ID)).
		with("name", quoted(main.Name)).with("size", fmt.Append(nil, main.Size)).with("type", quoted(main.Type))
	if a.path, a.address = a.previewPath, ""; a.path == "" {
		return listed, nil
	}
	preview, ok, err := f.try(ctx, it, a, bring)
	if ok {
		listed = listed.with("preview", quoted(preview.ID))
	}
	return listed, err
}

// try notes in the item why a file is unavailable.
func (f *files) try(ctx context.Context, it *item, a attachment, bring bringer) (file stored, ok bool, err error) {
	file, err = bring(ctx, a)
	_, isUnavailable := errors.AsType[unavailable](err)
	_, isPostponed := errors.AsType[postponed](err)
	if !isUnavailable && !isPostponed {
		return file, err == nil, err
	}
	if detail := fmt.Sprintf("file %.80q: %v", a.name, err); isUnavailable && f.mayOmit {
		it.omitted = append(it.omitted, detail)
	} else {
		it.refusal, it.isPostponed = cmp.Or(it.refusal, detail), it.isPostponed || isPostponed
	}
	return file, false, nil
}
