// Package manifest reads the settings of gateways from RealtimeClusters, without Kubernetes. It
// checks them with the schema that the API server uses.
package manifest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/starling-realtime/starling/api/settings"
)

// maxBytes is the maximum size of a manifest.
const maxBytes = 1 << 20

// Cluster is the part of a RealtimeCluster that works outside Kubernetes.
type Cluster struct {
	Name string
	// Namespace is empty if the manifest has none.
	Namespace string
	Replicas  int
	// Settings are those in the manifest, without defaults.
	Settings settings.Settings
	// Ignored are the paths of the fields that only the operator uses.
	Ignored []string
}

// Warnings returns the [Warnings] about the settings.
func (c *Cluster) Warnings() []string { return Warnings(c.Settings) }

// ReadFile reads a RealtimeCluster from a YAML or JSON file, or from stdin if path is "-". See
// [Parse].
func ReadFile(path string, stdin io.Reader, set ...string) (*Cluster, error) {
	text, err := ReadText(path, stdin)
	if err != nil {
		return nil, fmt.Errorf("reading the manifest: %w", err)
	}
	cluster, err := Parse(text, set...)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return cluster, nil
}

// ReadText returns the text of a manifest, or an error if it is too large for one.
func ReadText(path string, stdin io.Reader) ([]byte, error) {
	source := stdin
	if path != "-" {
		file, err := os.Open(path)
		if err != nil {
			return nil, err
		}
		defer file.Close()
		source = file
	}
	text, err := io.ReadAll(io.LimitReader(source, maxBytes+1))
	if err != nil {
		return nil, err
	}
	if len(text) > maxBytes {
		return nil, fmt.Errorf("%s is over the limit of %d bytes", path, maxBytes)
	}
	return text, nil
}

// clusterName is the rule for metadata.name that the schema has in CEL.
var clusterName = regexp.MustCompile(`^[a-z]([-a-z0-9]{0,43}[a-z0-9])?$`)

// Parse reads the only RealtimeCluster in a YAML or JSON text. set changes fields of its spec: see
// [Settings]. Errors list one problem per line.
func Parse(text []byte, set ...string) (*Cluster, error) {
	cluster, err := parse(text, set)
	if err == nil {
		return cluster, nil
	}
	if cause := invisibleCharacter(text); cause != "" {
		err = fmt.Errorf("%s: %w", cause, err)
	}
	return nil, err
}

func parse(text []byte, set []string) (*Cluster, error) {
	documents, err := split(text)
	if err != nil {
		return nil, err
	}
	document, err := onlyCluster(documents)
	if err != nil {
		return nil, err
	}
	object, err := decode(document)
	if err != nil {
		return nil, err
	}
	delete(object, "status") // it may be from a newer operator
	dropEmpty(object, nil)
	if object["spec"] == nil {
		object["spec"] = map[string]any{}
	}
	spec := object["spec"]
	problems := change(spec, set)
	if len(problems) > 0 {
		return nil, list(problems)
	}
	metadata, _ := object["metadata"].(map[string]any)
	name, _ := metadata["name"].(string)
	if !clusterName.MatchString(name) {
		problems = append(problems, fmt.Errorf("metadata.name: must be 1 to 45 characters of a-z, 0-9 and '-', start with "+
			"a letter and not end with '-': got %q", name))
	}
	problems = append(problems, check(object, "")...)
	if len(problems) > 0 {
		return nil, list(problems)
	}
	decoded, err := convert(spec)
	namespace, _ := metadata["namespace"].(string)
	return &Cluster{
		Name: name, Namespace: namespace, Replicas: decoded.Replicas, Settings: decoded.Settings, Ignored: ignored(spec),
	}, err
}

// Settings reads the spec of a RealtimeCluster from JSON. Empty text is an empty spec. Each string
// in set replaces a field: PATH=VALUE, such as capacity.connections=5000, with the value in YAML.
// PATH?=VALUE only sets fields that are missing, for the defaults of `starling dev`.
func Settings(text []byte, set ...string) (settings.Settings, error) {
	cluster, err := ParseSpec(text, set...)
	if err != nil {
		return settings.Settings{}, err
	}
	return cluster.Settings, nil
}

// ParseSpec is like [Settings], but returns a cluster that has only settings.
func ParseSpec(text []byte, set ...string) (*Cluster, error) {
	if len(bytes.TrimSpace(text)) == 0 {
		text = []byte("{}")
	}
	spec, err := decode(text)
	if err != nil {
		return nil, err
	}
	dropEmpty(spec, []string{"spec"})
	problems := change(spec, set)
	if len(problems) == 0 {
		problems = check(spec, "spec")
	}
	if len(problems) > 0 {
		return nil, list(problems)
	}
	decoded, err := convert(spec)
	return &Cluster{Settings: decoded.Settings}, err
}

// Check checks settings that a program has set.
func Check(s settings.Settings) error {
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	_, err = Settings(text)
	return err
}

// decode decodes a JSON object.
func decode(text []byte) (map[string]any, error) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	var object map[string]any
	if err := decoder.Decode(&object); err != nil || object == nil || decoder.More() {
		return nil, errors.New("must be a single JSON object")
	}
	return object, nil
}

// dropEmpty removes the null fields below a path, as the API server does. It leaves those that are
// probably mistakes, for [check] to refuse.
func dropEmpty(value any, path []string) {
	switch value := value.(type) {
	case map[string]any:
		for name, field := range value {
			if field == nil && mayBeEmpty(path, name) {
				delete(value, name)
			}
			dropEmpty(field, append(path, name))
		}
	case []any:
		for _, entry := range value {
			dropEmpty(entry, append(path, "[]"))
		}
	}
}

// mayBeEmpty is false for unknown fields: YAML reads {keep:365d} as an empty field of that name. It
// is also false for rules, to and roles, whose defaults allow more than any value.
func mayBeEmpty(path []string, name string) bool {
	node, _ := load().at(path)
	properties, isObject := node["properties"].(map[string]any)
	if !isObject {
		return true
	}
	return properties[name] != nil && name != "rules" && name != "to" && name != "roles"
}

// A clusterSpec is the part of a spec that is used outside Kubernetes.
type clusterSpec struct {
	Replicas int `json:"replicas"`
	settings.Settings
}

// convert decodes a spec that has passed [check], and applies the rules between fields.
func convert(object any) (clusterSpec, error) {
	spec := clusterSpec{Replicas: 2}
	text, err := json.Marshal(object)
	if err == nil {
		err = json.Unmarshal(text, &spec)
	}
	if err == nil {
		_, err = spec.Complete()
	}
	return spec, err
}

// change applies changes of the form PATH=VALUE to a spec.
func change(spec any, set []string) []error {
	var problems []error
	for _, assignment := range set {
		if err := assign(spec, assignment); err != nil {
			path, _, _ := strings.Cut(assignment, "=") // the value may be secret
			problems = append(problems, fmt.Errorf("--set %s: %w", path, err))
		}
	}
	return problems
}

func assign(spec any, assignment string) error {
	path, text, found := strings.Cut(assignment, "=")
	path, onlyMissing := strings.CutSuffix(path, "?")
	if !found || path == "" {
		return errors.New("must be PATH=VALUE, such as capacity.connections=5000")
	}
	object, err := yaml.YAMLToJSONStrict([]byte("value: " + text))
	if err != nil {
		return oneLine(err)
	}
	value, err := decode(object)
	if err != nil {
		return err
	}
	steps := strings.Split(strings.TrimPrefix(path, "spec."), ".")
	dropEmpty(value["value"], slices.Concat([]string{"spec"}, steps))
	at, ok := spec.(map[string]any)
	for _, step := range steps[:len(steps)-1] {
		if ok && at[step] == nil {
			if value["value"] == nil {
				return nil
			}
			at[step] = map[string]any{}
		}
		if ok {
			at, ok = at[step].(map[string]any)
		}
	}
	if !ok {
		return errors.New("must be a field of a map; set a list as a whole")
	}
	last := steps[len(steps)-1]
	if _, exists := at[last]; exists && onlyMissing {
		return nil
	}
	at[last] = value["value"]
	if node, _ := load().at(slices.Concat([]string{"spec"}, steps)); node["type"] == "string" && at[last] != nil {
		if _, isText := at[last].(string); !isText {
			at[last] = text // such as 0.5
		}
	}
	if at[last] == nil {
		delete(at, last)
	}
	return nil
}

// ignored returns the paths of the fields in a spec that gateways do not have.
func ignored(spec any) []string {
	known := []string{"replicas"}
	for _, field := range reflect.VisibleFields(reflect.TypeFor[settings.Settings]()) {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		known = append(known, name)
	}
	fields, _ := spec.(map[string]any)
	var paths []string
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if !slices.Contains(known, name) {
			paths = append(paths, "spec."+name)
		}
	}
	return paths
}

// list combines one or more errors into one, with a line for each if there are several.
func list(problems []error) error {
	if len(problems) == 1 {
		return problems[0]
	}
	var text strings.Builder
	fmt.Fprintf(&text, "%d errors:", len(problems))
	for _, problem := range problems {
		fmt.Fprintf(&text, "\n  %s", problem)
	}
	return errors.New(text.String())
}
