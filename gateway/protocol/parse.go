package protocol

import (
	"encoding/json"
	"strconv"
	"unicode/utf8"

	"github.com/starling-realtime/starling/gateway/base/clip"
	"github.com/starling-realtime/starling/gateway/base/rawjson"
)

// ParseRequest parses a text frame from a client. The request's Payload points into data, in which
// [RepairSurrogates] may change a few bytes.
//
// Field names are case-sensitive. Unknown fields are ignored, duplicate known fields are rejected,
// and an optional field may be null. The whole frame must be UTF-8 because payloads are forwarded
// verbatim. An error has the request's id and type if they are readable.
func ParseRequest(data []byte) (Request, *Error) {
	if !utf8.Valid(data) {
		return Request{}, notUTF8(data)
	}
	if err := checkJSON(data); err != nil {
		return Request{}, err
	}
	env, err := parseEnvelope(data)
	req := Request{Type: RequestType(env.typ), ID: env.id}
	if err == nil {
		err = req.parsePayload(env.payload)
	}
	if err != nil {
		err.ID = env.id
		if known(req.Type) {
			err.Request = req.Type
		}
		return Request{}, err
	}
	return req, nil
}

// notUTF8 returns the error for a frame that is not UTF-8. It only has a request if the frame is
// one otherwise.
func notUTF8(data []byte) *Error {
	return identify(Errorf(CodeBadRequest, "frame is not valid UTF-8"), data)
}

func checkJSON(data []byte) *Error {
	RepairSurrogates(data)
	if json.Valid(data) {
		return nil
	}
	outer, levels := rawjson.Outermost(data)
	if levels > maxLevels {
		err := Errorf(CodeBadRequest, "frame is nested %d levels deep: must be at most %d", levels, maxLevels)
		return identify(err, outer)
	}
	var raw json.RawMessage
	return identify(Errorf(CodeBadRequest, "frame is not valid JSON: %v", json.Unmarshal(data, &raw)), outer)
}

// maxLevels is the depth up to which encoding/json reads.
const maxLevels = 10_000

// identify adds a frame's id and type to an error if they are readable, or its sender would wait
// for an answer.
func identify(err *Error, data []byte) *Error {
	if json.Valid(data) {
		env, invalid := parseEnvelope(data)
		if invalid == nil && known(RequestType(env.typ)) && utf8.ValidString(string(env.id)) {
			err.ID, err.Request = env.id, RequestType(env.typ)
		}
	}
	return err
}

// envelope has the fields that all requests share.
type envelope struct {
	typ     string
	id      ID
	payload []byte // nil if missing
}

// parseEnvelope returns the readable fields even if it fails, so that the error can have the id.
func parseEnvelope(data []byte) (envelope, *Error) {
	var env envelope
	obj, ok := rawjson.NewObject(data)
	if !ok {
		return env, Errorf(CodeBadRequest, `frame must be a JSON object like {"type": …, "payload": …}`)
	}
	var first *Error
	var seen seen
	for name, value, ok := obj.Next(); ok; name, value, ok = obj.Next() {
		if err := env.set(name, value, &seen); err != nil && first == nil {
			first = err
		}
	}
	if first == nil && env.typ == "" {
		first = Errorf(CodeBadRequest, "type is missing: must be one of %s", typeList())
	}
	return env, first
}

func (env *envelope) set(name, value []byte, seen *seen) (err *Error) {
	switch string(name) {
	case "type":
		if err = seen.once("type", 1<<0); err == nil {
			env.typ, err = stringField("type", value)
		}
	case "id":
		if err = seen.once("id", 1<<1); err == nil {
			env.id, err = parseID(value)
		} else {
			env.id = "" // ambiguous
		}
	case "payload":
		if err = seen.once("payload", 1<<2); err == nil {
			env.payload = value
		}
	}
	return err
}

// seen is the set of fields that were already parsed.
type seen uint8

func (s *seen) once(name string, bit seen) *Error {
	if *s&bit != 0 {
		return Errorf(CodeBadRequest, "duplicate field: %s", name)
	}
	*s |= bit
	return nil
}

func parseID(value []byte) (ID, *Error) {
	switch c := value[0]; {
	case c == 'n':
		return "", nil
	case c == '"':
		if n := len(rawjson.Text(value)); n > MaxIDBytes {
			return "", Errorf(CodeBadRequest, "id has %d bytes, over the limit of %d", n, MaxIDBytes)
		}
		return ID(value), nil
	case '0' <= c && c <= '9':
		if n, err := strconv.ParseUint(string(value), 10, 64); err != nil || n > MaxIDNumber {
			return "", Errorf(CodeBadRequest, "id is %s: must be an integer from 0 to %d without fraction or exponent",
				clip.Text(string(value), maxQuoted), MaxIDNumber)
		}
		return ID(value), nil
	default:
		return "", Errorf(CodeBadRequest, "id is %s: must be an integer from 0 to %d or a string of at most %d bytes",
			describe(value), MaxIDNumber, MaxIDBytes)
	}
}

// maxQuoted limits client text in error messages, in bytes.
const maxQuoted = 80

// describe returns a number's text or another value's type, for error messages.
func describe(value []byte) string {
	if c := value[0]; c == '-' || '0' <= c && c <= '9' {
		return clip.Text(string(value), maxQuoted)
	}
	return kindOf(value)
}

// stringField returns a string value, or "" for null.
func stringField(name string, value []byte) (string, *Error) {
	switch value[0] {
	case '"':
		return string(rawjson.Text(value)), nil
	case 'n':
		return "", nil
	default:
		return "", Errorf(CodeBadRequest, "%s is %s: must be a string", name, kindOf(value))
	}
}
