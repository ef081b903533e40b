package manifest

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/santhosh-tekuri/jsonschema/v6/kind"
	"sigs.k8s.io/yaml"

	"github.com/starling-realtime/starling/config/crd"
	"github.com/starling-realtime/starling/internal/nearest"
)

// schema is the schema of the CustomResourceDefinition, made strict: unknown fields and duplicates
// in sets are errors.
type schema struct {
	root        map[string]any
	whole, spec *jsonschema.Schema
}

var load = sync.OnceValue(func() schema { //nolint:gochecknoglobals // it never changes
	var definition struct {
		Spec struct {
			Versions []struct {
				Schema struct {
					OpenAPIV3Schema map[string]any `json:"openAPIV3Schema"`
				} `json:"schema"`
			} `json:"versions"`
		} `json:"spec"`
	}
	if err := yaml.Unmarshal(crd.YAML, &definition); err != nil {
		panic("the embedded CustomResourceDefinition is invalid: " + err.Error())
	}
	s := schema{root: definition.Spec.Versions[0].Schema.OpenAPIV3Schema}
	makeStrict(s.root)
	compiler := jsonschema.NewCompiler()
	compiler.DefaultDraft(jsonschema.Draft7) // later drafts are slower to compile
	// A relative name would depend on the working directory.
	const name = "embedded:///crd"
	if err := compiler.AddResource(name, s.root); err != nil {
		panic("the embedded schema is invalid: " + err.Error())
	}
	s.whole, s.spec = compiler.MustCompile(name), compiler.MustCompile(name+"#/properties/spec")
	return s
})

func makeStrict(node map[string]any) {
	for _, child := range node {
		if child, ok := child.(map[string]any); ok {
			makeStrict(child)
		}
	}
	if _, isObject := node["properties"].(map[string]any); isObject {
		node["additionalProperties"] = false
	}
	if node["x-kubernetes-list-type"] == "set" {
		node["uniqueItems"] = true
	}
}

// check returns everything in an object that the schema does not allow. The object is a whole
// manifest if at is "", or a spec if at is "spec".
func check(object any, at string) []error {
	s := load()
	validator, steps := s.whole, []string(nil)
	if at != "" {
		validator, steps = s.spec, []string{at}
	}
	err := validator.Validate(object)
	if err == nil {
		return nil
	}
	var invalid *jsonschema.ValidationError
	if !errors.As(err, &invalid) {
		return []error{err}
	}
	var problems []string
	var walk func(*jsonschema.ValidationError)
	walk = func(e *jsonschema.ValidationError) {
		for _, cause := range e.Causes {
			walk(cause)
		}
		if len(e.Causes) == 0 {
			problems = append(problems, s.explain(slices.Concat(steps, e.InstanceLocation), e.ErrorKind)...)
		}
	}
	walk(invalid)
	slices.Sort(problems)
	errs := make([]error, 0, len(problems))
	for _, problem := range slices.Compact(problems) {
		errs = append(errs, errors.New(problem))
	}
	return errs
}

// explain returns the error messages for a violation at a path.
func (s schema) explain(path []string, violation jsonschema.ErrorKind) []string {
	node, about := s.at(path)
	properties, _ := node["properties"].(map[string]any)
	one := func(format string, args ...any) []string {
		return []string{dotted(path) + ": " + fmt.Sprintf(format, args...)}
	}
	switch v := violation.(type) {
	case *kind.AdditionalProperties:
		var all []string
		for _, name := range v.Properties {
			field, _, hasColon := strings.Cut(name, ":") // the rest may be secret
			if hasColon {
				all = append(all, dotted(append(slices.Clone(path), field))+": must have a space after the colon")
				continue
			}
			text := dotted(append(slices.Clone(path), name)) + ": unknown field"
			known := slices.Sorted(maps.Keys(properties))
			if near, ok := nearest.Name(name, known); ok {
				text += fmt.Sprintf(", did you mean %q?", near)
			} else {
				text += ", must be one of " + strings.Join(known, ", ")
			}
			all = append(all, text)
		}
		return all
	case *kind.Required:
		var all []string
		for _, name := range v.Missing {
			missing := append(slices.Clone(path), name)
			_, about := s.at(missing)
			all = append(all, fmt.Sprintf("%s: is required: %s", dotted(missing), about))
		}
		return all
	case *kind.Type:
		if v.Want[0] == "integer" && v.Got == "number" {
			return one("must be a whole number")
		}
		return one("must be %s, not %s", typeNames[v.Want[0]], typeNames[v.Got])
	case *kind.Enum:
		return one("must be one of %s, not %v", strings.ReplaceAll(strings.Trim(fmt.Sprint(v.Want), "[]"), " ", ", "), v.Got)
	case *kind.Minimum:
		return one("must be %.0f to %.0f, not %s", node["minimum"], node["maximum"], v.Got.RatString())
	case *kind.Maximum:
		return one("must be %.0f to %.0f, not %s", node["minimum"], node["maximum"], v.Got.RatString())
	case *kind.Pattern:
		if strings.HasSuffix(v.Want, "ms)$") {
			about = "must be a duration of up to an hour, such as 500ms, 30s, 5m or 1m30s"
		}
		if strings.ContainsAny(v.Got, "@?=") || strings.Contains(dotted(path), "ecretRef") { // it may be secret
			return one("invalid value: %s", about)
		}
		return one("invalid value %q: %s", v.Got, about)
	case *kind.MinLength:
		return one("must have at least %d characters", v.Want)
	case *kind.MaxLength:
		return one("must have at most %d characters", v.Want)
	case *kind.MinItems:
		return one("must have at least %d entries", v.Want)
	case *kind.MaxItems:
		return one("must have at most %d entries", v.Want)
	case *kind.MaxProperties:
		return one("must have at most %d entries", v.Want)
	case *kind.UniqueItems:
		return one("entries %d and %d are equal", v.Duplicates[0], v.Duplicates[1])
	}
	return one("is invalid: %s", about)
}

var typeNames = map[string]string{
	"integer": "a whole number", "number": "a number", "string": "a string", "boolean": "true or false",
	"array": "a list", "object": "a map", "null": "empty",
}

// at returns the schema at a path and the first sentence of the nearest description.
func (s schema) at(path []string) (node map[string]any, about string) {
	node = s.root
	for _, step := range path {
		next, ok := node["items"].(map[string]any)
		if properties, isObject := node["properties"].(map[string]any); isObject {
			next, ok = properties[step].(map[string]any)
		} else if !ok {
			next, ok = node["additionalProperties"].(map[string]any)
		}
		if !ok {
			return map[string]any{}, about
		}
		node = next
		if text, ok := node["description"].(string); ok {
			about, _, _ = strings.Cut(strings.ReplaceAll(text, "\n", " "), ". ")
			about = strings.TrimSuffix(about, ".")
		}
	}
	return node, about
}

// dotted writes a path as the API server does: spec.auth.jwt.keys[0].name.
func dotted(path []string) string {
	var text strings.Builder
	for i, step := range path {
		if _, err := strconv.Atoi(step); err == nil {
			text.WriteString("[" + step + "]")
			continue
		}
		if i > 0 {
			text.WriteByte('.')
		}
		text.WriteString(step)
	}
	return text.String()
}
