package apitest

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/starling-realtime/starling/gateway/edge/httpapi"
)

// A Side is the definition of all frames that one end of a connection sends.
type Side string

// The sides.
const (
	Client  Side = "ClientFrame"
	Gateway Side = "GatewayFrame"
)

// Published stands for the types of all events that apps publish.
const Published = "(published)"

// A frameSchema is the strict form of [httpapi.FrameSchema].
type frameSchema struct {
	// frames has the definitions by frame type. Validating against only one is faster than trying all,
	// and gives a shorter error.
	frames map[Side]map[string]*jsonschema.Schema
	// replies has the definitions of the replies' payloads by request type.
	replies map[string]*jsonschema.Schema
}

var loadFrames = sync.OnceValues(compileFrames) //nolint:gochecknoglobals // it never changes

func compileFrames() (*frameSchema, error) {
	root, err := jsonschema.UnmarshalJSON(bytes.NewReader(httpapi.FrameSchema()))
	if err != nil {
		return nil, fmt.Errorf("reading the schema of frames: %w", err)
	}
	tighten(root)
	const name = "embedded:///frames.schema.json"
	compiler := jsonschema.NewCompiler()
	if err := compiler.AddResource(name, root); err != nil {
		return nil, err
	}
	compiled, err := compiler.Compile(name)
	if err != nil {
		return nil, err
	}
	s := &frameSchema{frames: map[Side]map[string]*jsonschema.Schema{}, replies: map[string]*jsonschema.Schema{}}
	for _, side := range compiled.AnyOf {
		byType := map[string]*jsonschema.Schema{}
		for _, frame := range side.Ref.OneOf {
			typ := Published
			if value := frame.Ref.Properties["type"].Const; value != nil {
				typ = fmt.Sprint(*value)
			}
			byType[typ] = frame.Ref
		}
		s.frames[Side(path.Base(side.Ref.Location))] = byType
	}
	for _, reply := range s.frames[Gateway]["reply"].Properties["payload"].AnyOf {
		request := strings.TrimSuffix(path.Base(reply.Ref.Location), "Reply")
		s.replies[strings.ToLower(request)] = reply.Ref
	}
	return s, nil
}

// tighten forbids what the schema leaves open for later releases: other fields, and other values
// than the examples.
func tighten(node any) {
	switch node := node.(type) {
	case []any:
		for _, child := range node {
			tighten(child)
		}
	case map[string]any:
		for _, child := range node {
			tighten(child)
		}
		if node["properties"] != nil {
			node["additionalProperties"] = false
		}
		if known := node["examples"]; known != nil {
			node["enum"] = known
		}
	}
}

// FrameTypes returns the sorted types that the schema has for a side.
func FrameTypes(side Side) ([]string, error) {
	s, err := loadFrames()
	if err != nil {
		return nil, err
	}
	return slices.Sorted(maps.Keys(s.frames[side])), nil
}

// CheckFrame validates a frame, and returns its type in the schema. Unlike a user's validator, it
// rejects fields and values that the schema lacks. A reply may be that of any request.
func CheckFrame(side Side, frame []byte) (typ string, err error) {
	s, fields, err := readFrame(frame)
	if err != nil {
		return "", err
	}
	typ, _ = fields["type"].(string)
	if s.frames[side][typ] == nil && side == Gateway {
		typ = Published
	}
	return typ, validateFrame(s.frames[side][typ], fields, frame)
}

// CheckReply validates the payload of a reply to a request of the given type, as strictly as
// [CheckFrame].
func CheckReply(request string, frame []byte) error {
	s, fields, err := readFrame(frame)
	if err != nil {
		return err
	}
	return validateFrame(s.replies[request], fields["payload"], frame)
}

func readFrame(frame []byte) (*frameSchema, map[string]any, error) {
	s, loadErr := loadFrames()
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(frame))
	fields, _ := value.(map[string]any) // anything else has no type, and so is invalid
	return s, fields, cmp.Or(loadErr, err)
}

func validateFrame(schema *jsonschema.Schema, value any, frame []byte) error {
	if schema == nil {
		return fmt.Errorf("frames.schema.json has no definition for %.1000s", frame)
	}
	if err := schema.Validate(value); err != nil {
		return fmt.Errorf("frames.schema.json does not allow %.1000s: %w", frame, err)
	}
	return nil
}
