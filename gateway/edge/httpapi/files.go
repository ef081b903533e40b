package httpapi

import (
	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// FilePath is where addresses from the API lead. The OpenAPI document describes it, but package
// transfer serves it, because it needs no API key.
const FilePath = "/v1/files/{file}"

// An Upload announces a file. From is the member in whose name it is uploaded, if any.
type Upload struct {
	Name string `json:"name"`
	Size *int64 `json:"size"`
	From string `json:"from"`
}

func (a *API) upload(c *call) (any, error) {
	var body Upload
	if err := c.decode(&body); err != nil {
		return nil, err
	}
	if err := protocol.CheckFileName("name", body.Name); err != nil {
		return nil, badField("/name", "%v", err)
	}
	if body.Size == nil || *body.Size < 0 {
		return nil, badField("/size", "size must be the number of bytes")
	}
	if err := hub.CheckName("from", body.From); err != nil && body.From != "" {
		return nil, badField("/from", "%v", err)
	}
	return a.opts.Backend.Upload(c.Context(), c.channel, body)
}

func (a *API) getFile(c *call) (any, error) {
	mid := c.URL.Query().Get("mid")
	if err := protocol.CheckMID("mid", mid); err != nil {
		return nil, badParameter("mid", "%v", err)
	}
	return a.opts.Backend.File(c.Context(), c.channel, c.PathValue("file"), mid)
}
