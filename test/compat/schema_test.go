package compat

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"
)

// breaks returns what a newer version of a JSON schema, CustomResourceDefinition or OpenAPI
// document removes, changes or no longer allows.
func breaks(before, after any) []string {
	c := comparison{}
	c.compare("", "", before, after)
	return c.found
}

type comparison struct{ found []string }

func (c *comparison) add(path, format string, args ...any) {
	c.found = append(c.found, strings.TrimPrefix(path, ".")+": "+fmt.Sprintf(format, args...))
}

// names are the keywords whose value is a map with names that users choose, instead of keywords.
var names = []string{
	"properties", "paths", "schemas", "responses", "headers", "content", "securitySchemes", "callbacks", "variables",
}

// notes are the keywords that only inform.
var notes = []string{"description", "title", "summary", "example", "examples", "tags", "info", "externalDocs"}

// upper and lower are the keywords for limits.
var (
	upper = []string{"maximum", "maxLength", "maxItems", "maxProperties", "exclusiveMaximum"}
	lower = []string{"minimum", "minLength", "minItems", "minProperties", "exclusiveMinimum"}
)

// constraints are the keywords that forbid something, so that adding one is a break.
var constraints = slices.Concat(upper, lower, []string{
	"required", "enum", "pattern", "format", "uniqueItems", "const", "not", "allOf", "oneOf", "anyOf", "default",
	"x-kubernetes-validations", "x-kubernetes-list-type", "x-kubernetes-map-type", "security",
})

// compare adds the breaks between two values of a keyword. The keyword is empty for the values of
// names.
func (c *comparison) compare(path, keyword string, before, after any) {
	if slices.Contains(notes, keyword) || reflect.DeepEqual(before, after) {
		return
	}
	switch before := before.(type) {
	case map[string]any:
		if after, ok := after.(map[string]any); ok && keyword != "default" {
			c.compareMaps(path, slices.Contains(names, keyword), before, after)
			return
		}
	case []any:
		if after, ok := after.([]any); ok && keyword != "default" {
			c.compareLists(path, keyword, before, after)
			return
		}
	case float64:
		if after, ok := after.(float64); ok {
			if slices.Contains(upper, keyword) && after > before || slices.Contains(lower, keyword) && after < before {
				return
			}
		}
	}
	c.add(path, "changed from %v to %v", before, after)
}

func (c *comparison) compareMaps(path string, ofNames bool, before, after map[string]any) {
	for _, name := range slices.Sorted(maps.Keys(before)) {
		next, keyword := path+"."+name, name
		if ofNames {
			keyword = ""
		} else if slices.Contains(names, name) {
			next = path // properties would only make paths longer
		}
		now, exists := after[name]
		switch {
		case exists:
			c.compare(next, keyword, before[name], now)
		case ofNames || !slices.Contains(notes, name) && (!slices.Contains(constraints, name) || name == "default"):
			c.add(next, "removed")
		}
	}
	for _, name := range slices.Sorted(maps.Keys(after)) {
		if _, existed := before[name]; existed || ofNames || !slices.Contains(constraints, name) {
			continue
		}
		if list, isList := after[name].([]any); isList && name != "enum" {
			c.compareLists(path+"."+name, name, nil, list)
		} else {
			c.add(path+"."+name, "added %v", after[name])
		}
	}
}

// compareLists compares lists as sets. Objects with a name are compared with that of the same name.
func (c *comparison) compareLists(path, keyword string, before, after []any) {
	contains := func(list []any, value any) bool {
		return slices.ContainsFunc(list, func(other any) bool { return reflect.DeepEqual(value, other) })
	}
	// More is allowed in enumerations and lists of things, but less in lists of requirements.
	restricts := slices.Contains(constraints, keyword) && keyword != "enum"
	for _, value := range before {
		if object, ok := value.(map[string]any); ok && object["name"] != nil {
			same := func(other any) bool { o, ok := other.(map[string]any); return ok && o["name"] == object["name"] }
			if i := slices.IndexFunc(after, same); i >= 0 {
				c.compare(fmt.Sprintf("%s[%v]", path, object["name"]), "", value, after[i])
				continue
			}
		}
		if !restricts && !contains(after, value) {
			c.add(path, "no longer has %v", value)
		}
	}
	for _, value := range after {
		if restricts && !contains(before, value) {
			c.add(path, "added %v", rule(value))
		}
	}
}

// rule returns only the rule of a Kubernetes validation.
func rule(value any) any {
	if object, ok := value.(map[string]any); ok && object["rule"] != nil {
		return object["rule"]
	}
	return value
}

func parse(t *testing.T, text []byte) any {
	t.Helper()
	var out any
	require.NoError(t, yaml.Unmarshal(text, &out))
	return out
}

func TestBreaks(t *testing.T) {
	const before = `
type: object
required: [a]
properties:
  a: {type: string, maxLength: 5, pattern: x, description: old}
  b: {type: integer, minimum: 1, maximum: 9, default: 3}
  c: {type: array, x-kubernetes-list-type: set, maxItems: 2, items: {type: string, enum: [p, q]}}
  d: {type: object, x-kubernetes-validations: [{rule: r1, message: m1}], default: {x: 1}}
  pattern: {type: string}
`
	for edit, want := range map[string]string{
		"":                                  "",
		"description: old|description: new": "",
		"maxLength: 5, |":                   "",
		"pattern: x, |":                     "",
		"maxLength: 5|maxLength: 6":         "",
		"minimum: 1|minimum: 0":             "",
		"enum: [p, q]|enum: [p, q, r]":      "",
		"required: [a]|":                    "",
		"properties:|properties:\n  e: {required: [f], pattern: g}":  "",
		"  pattern: {type: string}|":                                 "pattern: removed",
		"maxLength: 5|maxLength: 4":                                  "a.maxLength: changed from 5 to 4",
		"minimum: 1|minimum: 2":                                      "b.minimum: changed from 1 to 2",
		"pattern: x|pattern: z":                                      "a.pattern: changed from x to z",
		"required: [a]|required: [a, b]":                             "required: added b",
		", default: 3|":                                              "b.default: removed",
		"default: 3|default: 4":                                      "b.default: changed from 3 to 4",
		"default: {x: 1}|default: {x: 1, z: 2}":                      "d.default: changed from map[x:1] to map[x:1 z:2]",
		"type: integer|type: string":                                 "b.type: changed from integer to string",
		"list-type: set|list-type: atomic":                           "c.x-kubernetes-list-type: changed from set to atomic",
		"enum: [p, q]|enum: [p]":                                     "c.items.enum: no longer has q",
		"maxLength: 5|maxLength: 5, default: z":                      "a.default: added z",
		"type: string, maxLength|type: string, enum: [k], maxLength": "a.enum: added [k]",
		"message: m1}|message: m1}, {rule: r2}":                      "d.x-kubernetes-validations: added r2",
	} {
		old, replacement, _ := strings.Cut(edit, "|")
		require.Contains(t, before, old)
		got := breaks(parse(t, []byte(before)), parse(t, []byte(strings.Replace(before, old, replacement, 1))))
		require.Equal(t, want, strings.Join(got, "\n"), edit)
	}
}

// Removing any field of the real schemas is noticed, wherever it is.
func TestRemovals(t *testing.T) {
	needsAll(t) // it compares the whole schemas once for each object in them
	for _, path := range []string{
		"config/crd/bases/realtime.starling.dev_realtimeclusters.yaml", "gateway/edge/httpapi/openapi.json",
	} {
		_, text := latest.both(t, path)
		before, after, removed := parse(t, text), parse(t, text), 0
		var walk func(node any)
		walk = func(node any) {
			if list, ok := node.([]any); ok {
				for _, value := range list {
					walk(value)
				}
			}
			object, _ := node.(map[string]any)
			if fields, ok := object["properties"].(map[string]any); ok {
				object["properties"] = map[string]any{}
				require.Len(t, breaks(before, after), len(fields))
				object["properties"] = fields
				removed += len(fields)
			}
			for _, value := range object {
				walk(value)
			}
		}
		walk(after)
		require.Greater(t, removed, 20, path)
	}
}
