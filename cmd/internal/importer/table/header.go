package table

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
)

// A column is one of those that we read.
type column int

const (
	id column = iota
	channel
	from
	at
	text
	name
	about

	// required is the number of columns that a table must have. They come first.
	required = name
)

var columnNames = [...]string{"id", "channel", "from", "at", "text", "name", "about"}

// A header says how to read the rows below it.
type header struct {
	// line is its number, and end the offset of the next one.
	line, end  int
	endsWithCR bool
	separator  rune
	// isSpaced is set if a space follows each separator.
	isSpaced bool
	// places has each column's index among the width cells of a row, or -1.
	places [len(columnNames)]int
	width  int
}

var (
	anyLine = regexp.MustCompile(`([^\r\n]*)(\r*\n|\r|$)`)
	// separatorHint is Excel's first line, as in sep=;
	separatorHint = regexp.MustCompile(`(?i)^"?sep=(.)`)
)

// findHeader returns the first line that names all required columns.
func findHeader(head []byte) (header, error) {
	separators := []rune{',', ';', '\t', '|'}
	missing := columnNames[:required]
	for i, match := range anyLine.FindAllSubmatchIndex(head, -1) {
		line := head[match[2]:match[3]]
		if hint := separatorHint.FindSubmatch(line); hint != nil {
			separators = append(separators, bytes.Runes(hint[1])...)
		}
		for _, separator := range separators {
			h := header{
				line: i + 1, end: match[1], endsWithCR: string(head[match[4]:match[5]]) == "\r", separator: separator,
				isSpaced: separator != '\t' &&
					bytes.Count(line, []byte(string(separator))) == bytes.Count(line, []byte(string(separator)+" ")),
			}
			cells, _ := h.reader(bytes.NewReader(line)).Read() // a title need not be valid CSV
			lacks, twice := h.place(cells)
			switch {
			case len(lacks) == 0 && twice != "":
				return h, fmt.Errorf("line %d: the header must have only one column %q", h.line, twice)
			case len(lacks) == 0:
				return h, nil
			case len(lacks) < len(missing):
				missing = lacks
			}
		}
	}
	return header{}, fmt.Errorf("a CSV file must have a header with the columns id, channel, from, at and text "+
		"(not found: %s). For a vendor's export, add --from slack, sendbird or stream", strings.Join(missing, ", "))
}

// place finds the columns. It returns the required ones that are missing, and a repeated one.
func (h *header) place(cells []string) (missing []string, twice string) {
	h.width = len(cells)
	for c, wanted := range columnNames {
		isWanted := func(cell string) bool { return isName(cell, wanted) }
		h.places[c] = slices.IndexFunc(cells, isWanted)
		if h.places[c] < 0 && column(c) < required {
			missing = append(missing, wanted)
		}
		if slices.ContainsFunc(cells[h.places[c]+1:], isWanted) {
			twice = wanted
		}
	}
	return missing, twice
}

func isName(cell, wanted string) bool {
	return strings.EqualFold(strings.TrimSpace(strings.TrimPrefix(cell, "\ufeff")), wanted)
}

// isRepeatedIn reports whether a row is the header again, as in files that were joined.
func (h *header) isRepeatedIn(cells []string) bool {
	for c := range required {
		if !isName(h.cell(cells, c), columnNames[c]) {
			return false
		}
	}
	return true
}

// cell returns "" for a column that the table or the row lacks.
func (h *header) cell(cells []string, c column) string {
	if place := h.places[c]; place >= 0 && place < len(cells) {
		return cells[place]
	}
	return ""
}

func (h *header) reader(rows io.Reader) *csv.Reader {
	r := csv.NewReader(rows)
	r.Comma, r.TrimLeadingSpace, r.FieldsPerRecord, r.ReuseRecord = h.separator, h.isSpaced, -1, true
	return r
}
