// Package apitest validates requests and responses of the HTTP API against its OpenAPI document in
// tests, and frames against their JSON Schema. It supports only the features that these files use.
package apitest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/starling-realtime/starling/gateway/edge/httpapi"
)

// A document has the parts of the OpenAPI document that are checked.
type document struct {
	Paths      map[string]map[string]operation
	Components struct {
		Responses map[string]response
		Schemas   map[string]any
	}
	// schemas are those of the components, by reference.
	schemas map[string]*jsonschema.Schema
}

type operation struct {
	OperationID string
	RequestBody struct{ Content map[string]media }
	Responses   map[string]response
}

type response struct {
	Ref     string `json:"$ref"`
	Content map[string]media
}

type media struct {
	Schema struct {
		Ref string `json:"$ref"`
	}
}

// load parses the document once.
var load = sync.OnceValues(func() (*document, error) { //nolint:gochecknoglobals // it never changes
	var d document
	if err := json.Unmarshal(httpapi.Document(), &d); err != nil {
		return nil, fmt.Errorf("reading the OpenAPI document: %w", err)
	}
	root, err := jsonschema.UnmarshalJSON(bytes.NewReader(httpapi.Document()))
	if err != nil {
		return nil, fmt.Errorf("reading the OpenAPI document: %w", err)
	}
	compiler := jsonschema.NewCompiler()
	compiler.AssertFormat()
	const name = "embedded:///openapi.json" // a relative one would depend on the working directory
	if err := compiler.AddResource(name, root); err != nil {
		return nil, err
	}
	d.schemas = make(map[string]*jsonschema.Schema)
	for schema := range d.Components.Schemas {
		ref := "#/components/schemas/" + schema
		if d.schemas[ref], err = compiler.Compile(name + ref); err != nil {
			return nil, fmt.Errorf("compiling %s: %w", ref, err)
		}
	}
	return &d, nil
})

// Operations returns the ids of the documented operations by method and path.
func Operations() (map[string]string, error) {
	d, err := load()
	if err != nil {
		return nil, err
	}
	ids := make(map[string]string)
	for path, methods := range d.Paths {
		for method, op := range methods {
			ids[strings.ToUpper(method)+" "+path] = op.OperationID
		}
	}
	return ids, nil
}

// Check validates a response, and the request if it succeeded, against the document. Responses to
// requests that match no operation must be problems.
func Check(r *http.Request, body []byte, status int, header http.Header, answer []byte) error {
	d, err := load()
	if err != nil {
		return err
	}
	if r.Method == http.MethodHead {
		return nil
	}
	kind, _, _ := strings.Cut(header.Get("Content-Type"), ";")
	op, known := d.find(r.Method, r.URL.EscapedPath())
	if !known {
		if kind != "application/problem+json" {
			return fmt.Errorf("%s %s matches no operation: Content-Type must be application/problem+json, got %q",
				r.Method, r.URL.Path, kind)
		}
		return d.validate("#/components/schemas/Problem", answer)
	}
	want, ok := op.Responses[fmt.Sprint(status)]
	if !ok {
		return fmt.Errorf("%s returned undocumented status %d", op.OperationID, status)
	}
	if name, isRef := strings.CutPrefix(want.Ref, "#/components/responses/"); isRef {
		want = d.Components.Responses[name]
	}
	content, ok := want.Content[kind]
	if !ok {
		return fmt.Errorf("%s returned undocumented status %d with Content-Type %q", op.OperationID, status, kind)
	}
	request := op.RequestBody.Content["application/json"].Schema.Ref
	if status == http.StatusOK && request != "" && len(body) > 0 {
		if err := d.validate(request, body); err != nil {
			return fmt.Errorf("%s accepted an undocumented request: %w", op.OperationID, err)
		}
	}
	if content.Schema.Ref == "" {
		return nil
	}
	if err := d.validate(content.Schema.Ref, answer); err != nil {
		return fmt.Errorf("%s returned an invalid %d response: %w", op.OperationID, status, err)
	}
	return nil
}

// find returns the operation for a method and path.
func (d *document) find(method, path string) (operation, bool) {
	parts := strings.Split(path, "/")
	for template, methods := range d.Paths {
		if op, ok := methods[strings.ToLower(method)]; ok && matches(strings.Split(template, "/"), parts) {
			return op, true
		}
	}
	return operation{}, false
}

func matches(template, parts []string) bool {
	if len(template) != len(parts) {
		return false
	}
	for i, t := range template {
		if t != parts[i] && !strings.HasPrefix(t, "{") {
			return false
		}
	}
	return true
}

// validate checks JSON against the schema that a reference names.
func (d *document) validate(ref string, instance []byte) error {
	schema, ok := d.schemas[ref]
	if !ok {
		return fmt.Errorf("missing schema %s", ref)
	}
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(instance))
	if err != nil {
		return fmt.Errorf("reading JSON: %w", err)
	}
	return schema.Validate(value)
}
