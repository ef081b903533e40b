package importer

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"iter"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/starling-realtime/starling/cmd/internal/importer/table"
)

// headBytes is how much of a file is read to detect its format.
const headBytes = 64 << 10

const byteOrderMark = "\ufeff"

var errLongLine = errors.New("a line must have less than 8 MiB")

// readText reads JSON lines or CSV.
func readText(file io.Reader, name string, format Format) iter.Seq2[record, error] {
	return func(yield func(record, error) bool) {
		var decoder transform.Transformer = transform.Nop
		if format.Encoding != nil && format.Encoding != unicode.UTF8 { // that one would replace invalid bytes
			decoder = format.Encoding.NewDecoder()
		}
		text := bufio.NewReaderSize(transform.NewReader(file, unicode.BOMOverride(decoder)), headBytes)
		head, err := text.Peek(headBytes)
		if err != nil && !errors.Is(err, io.EOF) {
			yield(record{}, err)
			return
		}
		switch isJSON, err := classify(head, name); {
		case err != nil:
			yield(record{}, err)
		case isJSON:
			jsonLines(text)(yield)
		default:
			unchecked(table.Read(text, format.Dates))(yield)
		}
	}
}

// classify tells JSON lines from CSV, and explains what is neither.
func classify(head []byte, name string) (isJSON bool, err error) {
	head = bytes.TrimSpace(head)
	begins := func(prefix string) bool { return bytes.HasPrefix(head, []byte(prefix)) }
	switch {
	case len(head) == 0:
		return false, errors.New("the input is empty")
	case begins("PK\x03\x04"), begins("\xd0\xcf\x11\xe0"):
		return false, errors.New(`the input is a workbook or an archive: save a workbook as "CSV UTF-8", ` +
			"and give a zip a name that ends in .zip")
	case begins("\x1f\x8b"):
		return false, errors.New("the input is compressed: unpack it, or use: gzip -dc FILE | starling import -")
	case bytes.IndexByte(head[:min(len(head), 16)], 0) >= 0:
		return false, errors.New("the input must be text in UTF-8, or in UTF-16 with a byte order mark: " +
			"for UTF-16 without one, add --encoding utf-16le")
	case slices.Contains([]string{".csv", ".tsv"}, strings.ToLower(filepath.Ext(name))):
		return false, nil
	case begins("["):
		return false, errors.New("the input is a JSON array: must have one object on each line, " +
			"as from jq -c '.[]'. " + vendorHint)
	case begins("{") && !bytes.Contains(head, []byte(`"kind"`)):
		return false, errors.New(`the input's lines must have a "kind": "room", "membership" or "message". ` + vendorHint)
	}
	return begins("{") || strings.EqualFold(filepath.Ext(name), ".jsonl"), nil
}

func jsonLines(text io.Reader) iter.Seq2[record, error] {
	return func(yield func(record, error) bool) {
		lines := bufio.NewScanner(text)
		lines.Buffer(make([]byte, headBytes), maxLineBytes)
		number := 1
		for ; lines.Scan(); number++ {
			// Files that were joined have further marks.
			r := record{text: bytes.Clone(bytes.TrimSpace(bytes.TrimPrefix(lines.Bytes(), []byte(byteOrderMark))))}
			if len(r.text) == 0 {
				continue
			}
			r.Where = "line " + strconv.Itoa(number)
			if !yield(r, nil) {
				return
			}
		}
		if err := lines.Err(); errors.Is(err, bufio.ErrTooLong) {
			yield(record{}, fmt.Errorf("line %d: %w, and be one JSON object", number, errLongLine))
		} else if err != nil {
			yield(record{}, err)
		}
	}
}
