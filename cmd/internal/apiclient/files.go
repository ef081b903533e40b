package apiclient

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"os"
)

// A File is a stored file, as a payload lists it.
type File struct {
	ID   string `json:"id"`
	Name string `json:"name"`
	Size int64  `json:"size"`
	Type string `json:"type"`
}

// An Upload is a file to store.
type Upload struct {
	Channel string `json:"-"`
	// From is the author of the message that will list the file, if it has one.
	From string `json:"from,omitempty"`
	Name string `json:"name"`
	Size int64  `json:"size"`
	// Open returns the bytes, once for each attempt.
	Open func() (io.ReadCloser, error) `json:"-"`
}

// signed is a file with the address of its bytes, relative to the gateway's.
type signed struct {
	File
	URL string `json:"url"`
}

func filesPath(channel string) string { return "v1/channels/" + url.PathEscape(channel) + "/files" }

// Upload announces a file, and sends its bytes.
func (c *Client) Upload(ctx context.Context, upload Upload) (File, error) {
	body, err := json.Marshal(upload)
	if err != nil {
		return File{}, err
	}
	var announced signed
	if err := c.Do(ctx, http.MethodPost, filesPath(upload.Channel), body, &announced); err != nil {
		return File{}, err
	}
	var file File
	err = c.repeat(ctx, transferTimeout, func(ctx context.Context) error {
		content, err := upload.Open()
		if err != nil {
			return err
		}
		defer func() { _ = content.Close() }()
		request, err := c.newRequest(ctx, http.MethodPut, announced.URL, io.NopCloser(content))
		if err != nil {
			return err
		}
		if request.ContentLength = upload.Size; upload.Size == 0 {
			request.Body = http.NoBody
		}
		return c.send(request, decodeInto(&file))
	})
	return file, err
}

// Download replaces the content of to with a room's file. For one that does not exist, or that the
// message mid does not give to its readers, the error has the status 404.
func (c *Client) Download(ctx context.Context, channel, id, mid string, to *os.File) (File, error) {
	var file signed
	path := filesPath(channel) + "/" + url.PathEscape(id) + "?mid=" + url.QueryEscape(mid)
	if err := c.Do(ctx, http.MethodGet, path, nil, &file); err != nil {
		return File{}, err
	}
	return file.File, c.repeat(ctx, transferTimeout, func(ctx context.Context) error {
		request, err := c.newRequest(ctx, http.MethodGet, file.URL, nil)
		if err != nil {
			return err
		}
		return c.send(request, func(body io.Reader) error {
			size, err := io.Copy(io.NewOffsetWriter(to, 0), body)
			if err != nil {
				return err
			}
			return to.Truncate(size)
		})
	})
}
