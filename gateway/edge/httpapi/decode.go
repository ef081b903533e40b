package httpapi

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"mime"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

// decode decodes the body, a JSON object without unknown fields, into a struct.
func (c *call) decode(into any) error {
	body, err := c.readBody()
	if err != nil {
		return err
	}
	protocol.RepairSurrogates(body)
	return decodeObject(body, into)
}

// readBody returns the body, which is valid UTF-8.
func (c *call) readBody() ([]byte, error) {
	if err := c.checkEncoding(); err != nil {
		return nil, err
	}
	body, err := io.ReadAll(http.MaxBytesReader(c.w, c.Body, int64(c.limits.RequestBytes)))
	if err != nil {
		if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
			return nil, Problemf(CodeTooLarge, "body is over the limit of %d bytes", c.limits.RequestBytes)
		}
		return nil, Problemf(CodeBadRequest, "body is incomplete or was sent too slowly")
	}
	if !utf8.Valid(body) {
		return nil, Problemf(CodeBadRequest, "body is not valid UTF-8")
	}
	return body, nil
}

// isEmptyList reports whether a text is [], which is also how PHP encodes an empty object.
func isEmptyList(text []byte) bool {
	const space = " \t\r\n"
	rest, isList := bytes.CutPrefix(bytes.Trim(text, space), []byte("["))
	return isList && string(bytes.TrimLeft(rest, space)) == "]"
}

func decodeObject(body []byte, into any) error {
	if isEmptyList(body) {
		return nil
	}
	decoder := json.NewDecoder(bytes.NewReader(body))
	if err := decoder.Decode(into); err != nil {
		return malformed(err)
	}
	if _, err := decoder.Token(); !errors.Is(err, io.EOF) {
		return Problemf(CodeBadRequest, "body must be a single JSON object")
	}
	return checkNames(body, reflect.TypeOf(into).Elem(), "")
}

// checkEncoding rejects bodies that are not uncompressed JSON.
func (c *call) checkEncoding() error {
	kind, parameters, err := mime.ParseMediaType(c.Header.Get("Content-Type"))
	charset, given := parameters["charset"]
	if err != nil || kind != "application/json" || given && !strings.EqualFold(charset, "utf-8") {
		return Problemf(CodeMediaType, "Content-Type is %.80q: must be application/json in UTF-8",
			c.Header.Get("Content-Type"))
	}
	for _, coding := range c.Header.Values("Content-Encoding") {
		if !strings.EqualFold(coding, "identity") {
			return Problemf(CodeMediaType, "Content-Encoding %.80q is not supported", coding)
		}
	}
	return nil
}

// malformed converts a decoding error to a problem.
func malformed(err error) *Problem {
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		// A field with a dot is in an entry of a list, but the error does not say in which one.
		list, field, nested := strings.Cut(wrong.Field, ".")
		if nested {
			field += " "
		}
		p := Problemf(CodeBadRequest, "invalid type: %smust be %s, got %s",
			field, jsonKind(wrong.Type.Kind().String()), wrong.Value)
		if list != "" {
			p.Pointer = "/" + list
		}
		return p
	}
	if errors.Is(err, io.EOF) {
		return Problemf(CodeBadRequest, "body is empty: must be a JSON object")
	}
	return Problemf(CodeBadRequest, "invalid JSON body: %s", strings.TrimPrefix(err.Error(), "json: "))
}

func jsonKind(kind string) string {
	switch kind {
	case "slice":
		return "list"
	case "struct", "map":
		return "object"
	default:
		return kind
	}
}

// maxMID limits message ids, in bytes.
const maxMID = 128

// readPath sets the names from the path.
func (c *call) readPath() error {
	c.channel, c.member, c.mid = c.PathValue("channel"), c.PathValue("member"), c.PathValue("mid")
	if c.channel != "" {
		if err := hub.CheckName("channel", c.channel); err != nil {
			return badParameter("channel", "%v", err)
		}
		if err := c.checkChannel(c.channel); err != nil {
			return err
		}
	}
	if c.member != "" {
		if err := hub.CheckName("member id", c.member); err != nil {
			return badParameter("member", "%v", err)
		}
	}
	if len(c.mid) > maxMID {
		return badParameter("mid", "mid has %d bytes, over the limit of %d", len(c.mid), maxMID)
	}
	return nil
}

// checkChannelAt validates a channel in the body, at a JSON pointer.
func (c *call) checkChannelAt(pointer, name string) error {
	if err := hub.CheckName("channel", name); err != nil {
		return badField(pointer, "%v", err)
	}
	return c.checkChannel(name)
}

// checkChannel returns a problem if the API key is not valid for the channel.
func (c *call) checkChannel(name string) error {
	if c.key.AllowsChannel(name) {
		return nil
	}
	return Problemf(CodeForbidden, "the API key %q is not for the channel %q", c.key.Name, name)
}

// onlyParameters rejects unknown and duplicate query parameters.
func (c *call) onlyParameters(known []string) error {
	query, err := url.ParseQuery(c.URL.RawQuery)
	if err != nil {
		return Problemf(CodeBadRequest, "invalid query string: percent-encode special characters")
	}
	for name, values := range query {
		switch {
		case !slices.Contains(known, name):
			return badParameter(name, "unknown parameter %.80q (allowed: %s)", name, cmp.Or(strings.Join(known, ", "), "none"))
		case len(values) > 1:
			return badParameter(name, "duplicate parameter: %s", name)
		}
	}
	return nil
}

// limit reads the maximum number of entries, which must be between least and most.
func (c *call) limit(least, byDefault, most int) (int, error) {
	text := c.URL.Query().Get("limit")
	if text == "" {
		return byDefault, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < least || n > most {
		return 0, badParameter("limit", "limit is %.20q: must be %d to %d", text, least, most)
	}
	return n, nil
}

// page reads limit and cursor.
func (c *call) page() (after string, limit int, err error) {
	if limit, err = c.limit(1, DefaultPage, MaxPage); err != nil {
		return "", 0, err
	}
	text := c.URL.Query().Get("cursor")
	if text == "" {
		return "", limit, nil
	}
	last, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || hub.CheckName("cursor", string(last)) != nil {
		return "", 0, badParameter("cursor", "cursor must be the next value of an earlier page")
	}
	return string(last), limit, nil
}

// cursor returns the cursor for the page after a name.
func cursor(last string) string { return base64.RawURLEncoding.EncodeToString([]byte(last)) }

// checkNames rejects unknown and duplicate fields in a text that was decoded into a type. The
// decoder ignores case and accepts duplicates, so a proxy that inspects requests could see
// different values than the API does.
func checkNames(text []byte, t reflect.Type, at string) error {
	switch {
	case t.Kind() == reflect.Struct:
		return checkObject(text, t, at)
	case t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Struct:
		var list []json.RawMessage
		_ = json.Unmarshal(text, &list) // cannot fail: the body is valid
		for i, entry := range list {
			if err := checkObject(entry, t.Elem(), at+"/"+strconv.Itoa(i)); err != nil {
				return err
			}
		}
	}
	return nil
}

func checkObject(text []byte, t reflect.Type, at string) error {
	decoder := json.NewDecoder(bytes.NewReader(text))
	if begin, _ := decoder.Token(); begin != json.Delim('{') {
		return nil // null
	}
	seen := make(map[string]bool)
	for decoder.More() {
		token, _ := decoder.Token()
		name, _ := token.(string)
		var value json.RawMessage
		_ = decoder.Decode(&value)
		field, known := fieldNamed(t, name)
		switch {
		case !known:
			return badField(at, "unknown field %.80q", name)
		case seen[name]:
			return badField(at+"/"+name, "duplicate field: %s", name)
		}
		seen[name] = true
		if err := checkNames(value, field.Type, at+"/"+name); err != nil {
			return err
		}
	}
	return nil
}

func fieldNamed(t reflect.Type, name string) (reflect.StructField, bool) {
	for _, field := range reflect.VisibleFields(t) {
		if tag, _, _ := strings.Cut(field.Tag.Get("json"), ","); tag == name && field.IsExported() && !field.Anonymous {
			return field, true
		}
	}
	return reflect.StructField{}, false
}
