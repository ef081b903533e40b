package protocol

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"unicode"
)

// MaxFileNameBytes is enough for the 255 characters that file systems allow.
const MaxFileNameBytes = 1024

// CheckFileName returns an error if a field's value cannot be the name of a file.
func CheckFileName(field, name string) error {
	if name == "" || len(name) > MaxFileNameBytes || strings.ContainsFunc(name, unicode.IsControl) {
		return fmt.Errorf("%s must have 1 to %d bytes, and no control characters", field, MaxFileNameBytes)
	}
	return nil
}

func (r *Request) setUpload(f fields) (err *Error) {
	if r.ID == "" {
		return Errorf(CodeBadRequest, "id is missing: required for upload")
	}
	if r.FileName, err = required("payload.name", f.name); err != nil {
		return err
	}
	if bad := CheckFileName("payload.name", r.FileName); bad != nil {
		return Errorf(CodeBadRequest, "%v", bad)
	}
	size, bad := strconv.ParseInt(string(f.size), 10, 64)
	if bad != nil || size < 0 {
		return Errorf(CodeBadRequest, "payload.size is %s: must be the number of bytes", describe(orNull(f.size)))
	}
	r.FileSize = size
	return nil
}

func (r *Request) setFile(f fields) (err *Error) {
	if r.ID == "" {
		return Errorf(CodeBadRequest, "id is missing: required for file")
	}
	if r.FileID, err = optionalUpTo(MaxFileNameBytes, "payload.id", f.id); err != nil {
		return err
	}
	if r.FileID == "" {
		return Errorf(CodeBadRequest, "payload.id is missing: must be the id of a file")
	}
	r.MID, err = optionalMID("payload.mid", f.mid)
	return err
}

// FileInfo describes a file whose bytes are stored.
type FileInfo struct {
	Name string `json:"name"`
	Size int64  `json:"size"`
	Type string `json:"type"`
}

// An Address is where to upload or download a file.
type Address struct {
	// URL is relative to the gateway's base address.
	URL string `json:"url"`
	// ExpiresAt is in Unix milliseconds.
	ExpiresAt int64 `json:"expiresAt"`
}

// A FileReply answers a file request. That for an upload lacks FileInfo, and that for a PUT
// Address.
type FileReply struct {
	ID string `json:"id"`
	*FileInfo
	*Address
}

// Frame returns the reply as a text frame.
func (r FileReply) Frame(id ID, unixMilli int64) []byte {
	payload, _ := json.Marshal(r) //nolint:errchkjson // cannot fail for strings and numbers
	return end(append(begin("reply", id, len(payload)), payload...), unixMilli)
}
