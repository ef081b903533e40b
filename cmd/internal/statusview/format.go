package statusview

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/starling-realtime/starling/gateway/base/overview"
)

// A Format is an output format.
type Format string

// The output formats. FormatWide is a table with more columns.
const (
	FormatTable Format = "table"
	FormatWide  Format = "wide"
	FormatJSON  Format = "json"
	FormatYAML  Format = "yaml"
)

// ParseFormat parses the value of --output. The default is a table.
func ParseFormat(text string) (Format, error) {
	switch f := Format(text); f {
	case "":
		return FormatTable, nil
	case FormatTable, FormatWide, FormatJSON, FormatYAML:
		return f, nil
	}
	return "", fmt.Errorf("--output is %q, must be table, wide, json or yaml", text)
}

// Write writes the cluster's status to out.
func Write(out io.Writer, format Format, o *overview.Overview) error {
	var text []byte
	var err error
	switch format {
	case FormatJSON:
		text, err = json.MarshalIndent(o, "", "  ")
		text = append(text, '\n')
	case FormatYAML:
		text, err = yaml.Marshal(o)
	default:
		text = []byte(strings.Join(Lines(o, format == FormatWide), "\n") + "\n")
	}
	if err != nil {
		return fmt.Errorf("writing the status: %w", err)
	}
	_, err = out.Write(text)
	return err
}
