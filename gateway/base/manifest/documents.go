package manifest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	yamlv2 "go.yaml.in/yaml/v2"
	"sigs.k8s.io/yaml"
)

// maxDocuments is the maximum number of documents in a file. It keeps errors that list them
// readable.
const maxDocuments = 100

// split converts the non-empty documents of a YAML stream to JSON. One decoder reads the whole
// stream, so that line numbers in errors are correct and unusual separators cannot hide a document.
func split(text []byte) ([][]byte, error) {
	decoder := yamlv2.NewDecoder(bytes.NewReader(text))
	decoder.SetStrict(true)
	var documents [][]byte
	for {
		var value any
		switch err := decoder.Decode(&value); {
		case errors.Is(err, io.EOF):
			return documents, nil
		case err != nil:
			return nil, oneLine(err)
		case value == nil:
			continue
		case len(documents) == maxDocuments:
			return nil, fmt.Errorf("must have at most %d documents", maxDocuments)
		}
		document, err := toJSON(value)
		if err != nil {
			return nil, fmt.Errorf("document %d: %w", len(documents)+1, oneLine(err))
		}
		documents = append(documents, document)
	}
}

// toJSON converts value as kubectl does, which requires going through YAML text.
func toJSON(value any) ([]byte, error) {
	text, err := yamlv2.Marshal(value)
	if err != nil {
		return nil, err
	}
	return yaml.YAMLToJSONStrict(text)
}

// oneLine joins the lines of a YAML error.
func oneLine(err error) error {
	return errors.New(strings.Join(strings.Fields(err.Error()), " "))
}

// invisibleCharacter describes the first line with a character that looks like a space or like
// nothing. YAML takes it for text, so its own errors point elsewhere.
func invisibleCharacter(text []byte) string {
	isInvisible := func(r rune) bool { return r >= 0x80 && unicode.IsSpace(r) || r == '\u200b' || r == '\ufeff' }
	for i, line := range strings.Split(strings.TrimPrefix(string(text), "\ufeff"), "\n") {
		line, _, _ = strings.Cut(" "+line, " #") // comments may have any character
		if at := strings.IndexFunc(line, isInvisible); at >= 0 {
			r, _ := utf8.DecodeRuneInString(line[at:])
			return fmt.Sprintf("line %d must not have an invisible character (%U)", i+1, r)
		}
	}
	return ""
}

// typeMeta identifies the kind of an object.
type typeMeta struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
}

func (m typeMeta) String() string {
	if m.Kind == "" {
		return "an object without a kind"
	}
	return strings.TrimSuffix(fmt.Sprintf("%s (%s)", m.Kind, m.APIVersion), " ()")
}

// onlyCluster returns the only document, which must be a RealtimeCluster of the supported version.
func onlyCluster(documents [][]byte) ([]byte, error) {
	want := typeMeta{APIVersion: "realtime.starling.dev/v1alpha1", Kind: "RealtimeCluster"}
	var clusters [][]byte
	var others []error
	for i, document := range documents {
		var got typeMeta
		if err := json.Unmarshal(document, &got); err != nil {
			return nil, fmt.Errorf("document %d must be a %s, but has no apiVersion and kind", i+1, want)
		}
		if got == want {
			clusters = append(clusters, document)
		} else {
			others = append(others, fmt.Errorf("document %d must be a %s, not %s", i+1, want, got))
		}
	}
	switch {
	case len(others) > 0:
		return nil, list(others)
	case len(clusters) == 0:
		return nil, fmt.Errorf("must contain a %s", want)
	case len(clusters) > 1:
		return nil, fmt.Errorf("must contain one RealtimeCluster, not %d", len(clusters))
	}
	return clusters[0], nil
}
