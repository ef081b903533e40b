package source

import (
	"archive/zip"
	"bufio"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"strconv"
	"strings"
)

// maxValueBytes limits the JSON values that are read as a whole, such as a room with its members.
const maxValueBytes = 64 << 20

// A Document is a JSON file of an export.
type Document struct {
	// Path includes the zip files that it is in.
	Path  string
	files fs.FS
	name  string
}

// Documents lists the JSON files in a folder, its subfolders and its zip files, in the order of
// their names. If name is a file, it only lists that.
func Documents(files fs.FS, name string, visit func(Document) error) error {
	return documents(files, name, "", visit)
}

func documents(files fs.FS, root, prefix string, visit func(Document) error) error {
	return fs.WalkDir(files, root, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		document := Document{Path: path.Join(prefix, name), files: files, name: name}
		switch extension := strings.ToLower(path.Ext(name)); {
		case name != root && strings.HasPrefix(entry.Name(), "."): // such as what macOS adds to a zip
			return nil
		case extension == ".zip":
			return document.unzip(visit)
		case extension == ".csv":
			return fmt.Errorf("%s: must be JSON, not CSV: choose that format for the export", document.Path)
		case name == root || extension == ".json" || extension == ".jsonl" || extension == ".ndjson":
			return visit(document)
		}
		return nil
	})
}

func (d Document) unzip(visit func(Document) error) error {
	file, err := d.files.Open(d.name)
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	at, ok := file.(io.ReaderAt)
	if !ok {
		return fmt.Errorf("%s is inside another zip file: unpack the outer one, and import its folder", d.Path)
	}
	archive, err := zip.NewReader(at, info.Size())
	if err != nil {
		return fmt.Errorf("%s: %w", d.Path, err)
	}
	return documents(archive, ".", d.Path, visit)
}

// ReadAll calls [Chat.Read] for each of the [Documents].
func (c *Chat) ReadAll(files fs.FS, name string, read func(*Decoder) error) error {
	return Documents(files, name, func(document Document) error { return c.Read(document, read) })
}

// Read calls read for each value at the top of the file, until the chat's reader has had enough.
func (c *Chat) Read(document Document, read func(*Decoder) error) error {
	file, err := document.files.Open(document.name)
	if err != nil {
		return err
	}
	defer file.Close()
	defer func(outer string) { c.file = outer }(c.file)
	c.file = document.Path
	text := bufio.NewReaderSize(file, 16<<10)
	if start, _ := text.Peek(len(byteOrderMark)); string(start) == byteOrderMark {
		_, _ = text.Discard(len(byteOrderMark))
	}
	input := &boundedReader{reader: text}
	input.decoder = jsontext.NewDecoder(input, lenient())
	d := &Decoder{Decoder: input.decoder, Path: document.Path, chat: c, counts: map[string]int{}}
	for err == nil && d.PeekKind() != jsontext.KindInvalid {
		if c.stopped {
			return errStopped
		}
		err = read(d)
	}
	if err == nil {
		_, err = d.ReadToken() // returns why there is no value
	}
	if err == io.EOF { //nolint:errorlint // a wrapped one is in the middle of a value
		return nil
	}
	return fmt.Errorf("%s: %w", document.Path, withoutContent(err))
}

// lenient accepts half of an emoji, which remains when a vendor shortens a text.
func lenient() json.Options {
	return json.JoinOptions(jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
}

// Unmarshal reads a value of an export.
func Unmarshal(text []byte, value any) error { return json.Unmarshal(text, value, lenient()) }

// A boundedReader fails before its decoder holds more than maxValueBytes.
type boundedReader struct {
	reader  io.Reader
	decoder *jsontext.Decoder
	read    int64
}

func (r *boundedReader) Read(p []byte) (int, error) {
	if r.read-r.decoder.InputOffset() > maxValueBytes {
		return 0, fmt.Errorf("a value is over the limit of %d MiB", maxValueBytes>>20)
	}
	n, err := r.reader.Read(p)
	r.read += int64(n)
	return n, err
}

// withoutContent rewrites the errors that quote their input, which may have access tokens.
func withoutContent(err error) error {
	if syntax, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
		if errors.Is(err, io.ErrUnexpectedEOF) {
			return errors.New("the file ends in the middle of its JSON: download it again")
		}
		return fmt.Errorf("must be JSON, but is invalid at byte %d", syntax.ByteOffset)
	}
	if semantic, ok := errors.AsType[*json.SemanticError](err); ok {
		field := strings.TrimPrefix(string(semantic.JSONPointer), "/")
		if field == "" {
			return errors.New("must be a JSON object")
		}
		return fmt.Errorf("the field %.100q has an unexpected value", field)
	}
	return err
}

// A Decoder reads a file piece by piece.
type Decoder struct {
	*jsontext.Decoder
	Path   string
	chat   *Chat
	counts map[string]int
}

// Next returns where the next thing of a kind is, such as "general/2024-03-01.json: message 3".
func (d *Decoder) Next(kind string) string {
	d.counts[kind]++
	return d.Path + ": " + kind + " " + strconv.Itoa(d.counts[kind])
}

// Fields calls read for each field of an object. It must read or skip the field's value.
func (d *Decoder) Fields(read func(name string) error) error {
	return d.within(jsontext.KindBeginObject, "an object", func() error {
		name, err := d.ReadToken()
		if err != nil {
			return err
		}
		return read(name.String())
	})
}

// Items calls read for each item of an array. It must read or skip the item.
func (d *Decoder) Items(read func() error) error {
	return d.within(jsontext.KindBeginArray, "an array", read)
}

func (d *Decoder) within(kind jsontext.Kind, noun string, read func() error) error {
	token, err := d.ReadToken()
	if err != nil || token.Kind() == jsontext.KindNull {
		return err
	}
	if token.Kind() != kind {
		return fmt.Errorf("the value before byte %d must be %s: is this an export of %s?",
			d.InputOffset(), noun, d.chat.vendor)
	}
	for next := d.PeekKind(); next != jsontext.KindEndObject && next != jsontext.KindEndArray; next = d.PeekKind() {
		if d.chat.stopped {
			return errStopped
		}
		if err := read(); err != nil {
			return err
		}
	}
	_, err = d.ReadToken()
	return err
}

// One reads a value, and passes it to use. If that returns an error, or the value does not fit its
// type, it is refused, and reading can go on.
func One[T any](d *Decoder, kind string, use func(where string, value T) error) error {
	text, err := d.ReadValue()
	if err == nil {
		Use(d.chat, d.Next(kind), text, use)
	}
	return err
}

// Each calls [One] for each item of an array.
func Each[T any](d *Decoder, kind string, use func(where string, value T) error) error {
	return d.Items(func() error { return One(d, kind, use) })
}

// Use is like [One] for a value that has been read.
func Use[T any](c *Chat, where string, text []byte, use func(where string, value T) error) {
	var value T
	err := withoutContent(Unmarshal(text, &value))
	if err == nil {
		err = use(where, value)
	}
	if err != nil {
		c.Refuse(where, err)
	}
}
