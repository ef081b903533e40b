// Package table reads messages from CSV, as psql and spreadsheets save it.
package table

import (
	"bufio"
	"bytes"
	"encoding/csv"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"iter"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/starling-realtime/starling/cmd/internal/importer/source"
	"github.com/starling-realtime/starling/gateway/portable"
)

const (
	// headBytes is how far the header may be from the start.
	headBytes = 64 << 10
	// maxRowBytes keeps a quote that never ends from filling the memory.
	maxRowBytes = 8 << 20
)

// Read returns a record for each row of a text in UTF-8. An error ends it.
func Read(text io.Reader, dates Dates) iter.Seq2[source.Record, error] {
	return func(yield func(source.Record, error) bool) {
		t, err := open(text)
		for err == nil {
			var record source.Record
			if record, err = t.next(dates); err == nil && !yield(record, nil) {
				return
			}
		}
		if !errors.Is(err, io.EOF) {
			yield(source.Record{}, err)
		}
	}
}

// A table is a text that has been read up to its header.
type table struct {
	header
	rows *csv.Reader
	// input is limited anew for each row.
	input *io.LimitedReader
}

func open(text io.Reader) (*table, error) {
	buffered := bufio.NewReaderSize(text, headBytes)
	head, err := buffered.Peek(headBytes)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	h, err := findHeader(head)
	if err != nil {
		return nil, err
	}
	_, _ = buffered.Discard(h.end) // these bytes are in the buffer
	t := &table{header: h, input: &io.LimitedReader{R: buffered}}
	if h.endsWithCR {
		t.input.R = carriageReturns{buffered}
	}
	t.rows = h.reader(t.input)
	return t, nil
}

// carriageReturns reads the line ends of Excel's "Macintosh" formats.
type carriageReturns struct{ text io.Reader }

// Read implements [io.Reader].
func (r carriageReturns) Read(p []byte) (int, error) {
	n, err := r.text.Read(p)
	copy(p, bytes.ReplaceAll(p[:n], []byte("\r"), []byte("\n")))
	return n, err
}

// next returns the next row that is neither blank nor another header, or [io.EOF].
func (t *table) next(dates Dates) (source.Record, error) {
	for {
		t.input.N = maxRowBytes
		cells, err := t.rows.Read()
		if invalid, ok := errors.AsType[*csv.ParseError](err); ok {
			// From here on, nobody can tell a row from a line in a text.
			return source.Record{}, fmt.Errorf(`%s: a cell with a quote (") must be between quotes, `+
				`with each of its own quotes doubled, and have at most 8 MiB`, t.where(invalid.StartLine))
		} else if err != nil {
			return source.Record{}, err
		}
		line, _ := t.rows.FieldPos(0)
		record := source.Record{Where: t.where(line)}
		switch {
		case t.input.N == 0:
			return record, fmt.Errorf("%s: a row must have at most 8 MiB", record.Where)
		case slices.ContainsFunc(cells, func(cell string) bool { return !utf8.ValidString(cell) }):
			return record, fmt.Errorf(`%s is not valid UTF-8: save the file as "CSV UTF-8", `+
				"or name its encoding, as in --encoding windows-1252", record.Where)
		case isBlank(cells) || t.isRepeatedIn(cells):
			continue
		}
		record.Line, record.Err = t.message(cells, dates)
		return record, nil
	}
}

func (t *table) where(lineBelowHeader int) string {
	return "line " + strconv.Itoa(t.line+lineBelowHeader)
}

func isBlank(cells []string) bool {
	return !slices.ContainsFunc(cells, func(cell string) bool { return strings.TrimSpace(cell) != "" })
}

// rounded matches what a spreadsheet makes of a long number.
var rounded = regexp.MustCompile(`^\d([.,]\d+)?[Ee]\+\d+$`)

func (t *table) message(cells []string, dates Dates) (line portable.Line, err error) {
	if len(cells) <= slices.Max(t.places[:required]) || !isBlank(cells[min(t.width, len(cells)):]) {
		return line, fmt.Errorf("the row has %d cells, and the header %d: a text with %q or a line break "+
			"must be between quotes", len(cells), t.width, t.separator)
	}
	value := func(c column) string { return strings.TrimSpace(t.cell(cells, c)) }
	for _, c := range [...]column{id, channel, from, about} {
		if v := value(c); strings.Contains(v, "+") && rounded.MatchString(v) {
			return line, fmt.Errorf("%s is %.40q, a long number that a spreadsheet has rounded: "+
				"export it again, and open that column as text", columnNames[c], v)
		}
	}
	if value(text) == "" {
		return line, errors.New("text must not be empty")
	}
	if t.hasSwallowedRows(value(text), dates) {
		return line, errors.New(`text seems to contain the following rows, because it begins with a quote ("): ` +
			"save the file with quotes around texts")
	}
	line = portable.Line{
		Kind: portable.Message, Channel: value(channel), ID: value(id), From: value(from), About: value(about),
		Payload: object("text", t.cell(cells, text)),
	}
	if value(name) != "" {
		line.Info = object("name", value(name))
	}
	if line.At, err = dates.parse(value(at)); err != nil {
		return line, fmt.Errorf("at is %.60q: %w", value(at), err)
	}
	return line, nil
}

// hasSwallowedRows reports whether a text has a line that could be a row. Tools that separate cells
// by tabs often write no quotes, so one that a member has typed would begin a cell of many lines.
func (t *table) hasSwallowedRows(value string, dates Dates) bool {
	if t.separator != '\t' {
		return false
	}
	return slices.ContainsFunc(strings.Split(value, "\n")[1:], func(row string) bool {
		cells := strings.Split(row, "\t")
		_, err := dates.parse(t.cell(cells, at))
		return len(cells) > slices.Max(t.places[:required]) && err == nil
	})
}

// object returns a JSON object with one field. The value must be valid UTF-8.
func object(field, value string) []byte {
	encoded := append(append(append(make([]byte, 0, len(value)+16), `{"`...), field...), `":`...)
	encoded, _ = jsontext.AppendQuote(encoded, value)
	return append(encoded, '}')
}
