package exporter

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"github.com/starling-realtime/starling/cmd/internal/apiclient"
	"github.com/starling-realtime/starling/gateway/base/rawjson"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/portable"
	"github.com/starling-realtime/starling/gateway/protocol"
)

// downloads is how many messages' files are downloaded at a time.
const downloads = 4

// fileID matches the IDs that gateways give files. Members write payloads, so any other text could
// lead out of the folder.
var fileID = regexp.MustCompile(`^[a-z2-7]{26}$`)

// A fileSaver downloads the files that messages list.
type fileSaver struct {
	client         *apiclient.Client
	folder         string
	saved, missing atomic.Int64
}

// saveAll saves the files of some lines, and puts their paths into the payloads.
func (s *fileSaver) saveAll(ctx context.Context, lines []portable.Line) error {
	saving, ctx := errgroup.WithContext(ctx)
	saving.SetLimit(downloads)
	for i := range lines {
		entries := slices.Collect(rawjson.Elements(rawjson.Field(lines[i].Payload, "files"), math.MaxInt))
		if len(entries) > 0 {
			saving.Go(func() error { return s.saveListed(ctx, &lines[i], entries) })
		}
	}
	return saving.Wait()
}

func (s *fileSaver) saveListed(ctx context.Context, line *portable.Line, entries [][]byte) error {
	for i, text := range entries {
		var entry map[string]json.RawMessage
		if json.Unmarshal(text, &entry) != nil {
			continue
		}
		isChanged := dropPaths(entry)
		if i < message.MaxFiles {
			isSaved, err := s.saveEntry(ctx, line, entry)
			if err != nil {
				return err
			}
			isChanged = isChanged || isSaved
		}
		if isChanged {
			entries[i] = encode(entry)
		}
	}
	list := slices.Concat([]byte("["), bytes.Join(entries, []byte(",")), []byte("]"))
	line.Payload = rawjson.With(line.Payload, "files", list)
	return nil
}

// dropPaths removes paths into the export that a member has written, and reports whether there were
// any. An import would give that member the file.
func dropPaths(entry map[string]json.RawMessage) (dropped bool) {
	for _, field := range []string{"path", "previewPath"} {
		if bytes.HasPrefix(rawjson.Text(entry[field]), []byte(filesName+"/")) {
			delete(entry, field)
			dropped = true
		}
	}
	return dropped
}

// saveEntry saves a file and its preview, and replaces their IDs by paths.
func (s *fileSaver) saveEntry(
	ctx context.Context, line *portable.Line, entry map[string]json.RawMessage,
) (isSaved bool, _ error) {
	for _, field := range []struct{ id, path string }{{"id", "path"}, {"preview", "previewPath"}} {
		id := string(rawjson.Text(entry[field.id]))
		if !fileID.MatchString(id) {
			break
		}
		file, err := s.download(ctx, line, id)
		// A channel that is no longer kept answers with 400.
		if apiclient.HasStatus(err, http.StatusNotFound) || apiclient.HasStatus(err, http.StatusBadRequest) {
			s.missing.Add(1)
			break
		}
		if err != nil {
			return false, fmt.Errorf("file %s of channel %q: %w", id, line.Channel, err)
		}
		if protocol.CheckFileName("name", string(rawjson.Text(entry["name"]))) != nil { // an import would refuse it
			entry["name"] = encode(file.Name)
		}
		delete(entry, field.id)
		entry[field.path], isSaved = encode(filesName+"/"+id), true
	}
	return isSaved, nil
}

// download saves a file, if the message gives it to its readers. Several messages can list it.
func (s *fileSaver) download(ctx context.Context, line *portable.Line, id string) (apiclient.File, error) {
	folder := filepath.Join(s.folder, filesName)
	temporary, err := os.CreateTemp(folder, id+".*")
	if err != nil {
		return apiclient.File{}, err
	}
	file, err := s.client.Download(ctx, line.Channel, id, strings.TrimPrefix(line.ID, portable.OwnID), temporary)
	if err == nil {
		err = temporary.Sync()
	}
	if err = errors.Join(err, temporary.Close()); err != nil {
		return file, errors.Join(err, os.Remove(temporary.Name()))
	}
	s.saved.Add(1)
	return file, os.Rename(temporary.Name(), filepath.Join(folder, id))
}

// encode takes a value that cannot fail.
func encode(value any) []byte {
	var b bytes.Buffer
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value) //nolint:errchkjson // see above
	return bytes.TrimSpace(b.Bytes())
}
