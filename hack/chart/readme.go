package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"go.yaml.in/yaml/v4"
)

const (
	tableBegin = "<!-- values: generated from values.yaml by make generate -->"
	tableEnd   = "<!-- end of values -->"
)

// writeReadme replaces the table of values in a chart's README.md.
func writeReadme(chart string) error {
	values, err := os.ReadFile(filepath.Join(chart, "values.yaml")) //nolint:gosec // hack/chart.sh names the chart
	if err != nil {
		return fmt.Errorf("reading the values: %w", err)
	}
	table, err := valuesTable(values)
	if err != nil {
		return fmt.Errorf("parsing %s/values.yaml: %w", chart, err)
	}
	path := filepath.Join(chart, "README.md")
	readme, err := os.ReadFile(path) //nolint:gosec // as above
	if err != nil {
		return fmt.Errorf("reading the README: %w", err)
	}
	before, rest, ok := strings.Cut(string(readme), tableBegin)
	_, after, ended := strings.Cut(rest, tableEnd)
	if !ok || !ended {
		return fmt.Errorf("%s must contain the lines %q and %q", path, tableBegin, tableEnd)
	}
	return writeFile(path, []byte(before+tableBegin+"\n"+table+tableEnd+after))
}

// valuesTable returns a table with a row for each value that has a comment.
func valuesTable(values []byte) (string, error) {
	var document yaml.Node
	if err := yaml.Unmarshal(values, &document); err != nil {
		return "", err
	}
	if len(document.Content) != 1 || document.Content[0].Kind != yaml.MappingNode {
		return "", errors.New("must be a map")
	}
	var table strings.Builder
	table.WriteString("| value | default | |\n|---|---|---|\n")
	if err := addRows(&table, "", document.Content[0]); err != nil {
		return "", err
	}
	return table.String(), nil
}

func addRows(table *strings.Builder, path string, node *yaml.Node) error {
	for i := 0; i+1 < len(node.Content); i += 2 {
		key, value := node.Content[i], node.Content[i+1]
		name := path + key.Value
		if value.Kind == yaml.MappingNode && len(value.Content) > 0 && key.HeadComment == "" {
			if err := addRows(table, name+".", value); err != nil {
				return err
			}
			continue
		}
		if key.HeadComment == "" {
			return fmt.Errorf("%s has no comment", name)
		}
		text, err := inline(value)
		if err != nil {
			return fmt.Errorf("encoding the default of %s: %w", name, err)
		}
		fmt.Fprintf(table, "| `%s` | `%s` | %s |\n", name, text, comment(key.HeadComment))
	}
	return nil
}

// inline formats a value on one line.
func inline(node *yaml.Node) (string, error) {
	flow := *node
	flow.HeadComment, flow.FootComment, flow.LineComment = "", "", ""
	flow.Style = yaml.FlowStyle
	if node.Kind == yaml.ScalarNode {
		flow.Style = node.Style
	}
	text, err := yaml.Marshal(&flow)
	return strings.TrimSpace(string(text)), err
}

// comment joins the lines of a comment.
func comment(text string) string {
	var words []string
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(strings.TrimPrefix(line, "#"))
		if line != "" {
			words = append(words, line)
		}
	}
	return strings.ReplaceAll(strings.Join(words, " "), "|", `\|`)
}
