package importer

import (
	"encoding/json/jsontext"
	"slices"

	"github.com/starling-realtime/starling/gateway/base/rawjson"
)

// An object is JSON that can be edited. Its other fields keep their order and their bytes.
type object []field

type field struct {
	name  string
	value []byte
}

// objectOf takes valid JSON.
func objectOf(value []byte) (o object) {
	fields, _ := rawjson.NewObject(value)
	for name, value, ok := fields.Next(); ok; name, value, ok = fields.Next() {
		o = append(o, field{string(name), value})
	}
	return o
}

// with replaces a field in its place, or adds it.
func (o object) with(name string, value []byte) object {
	i := slices.IndexFunc(o, func(f field) bool { return f.name == name })
	if i < 0 {
		i = len(o)
	}
	return slices.Insert(o.without(name), i, field{name, value})
}

func (o object) without(names ...string) object {
	return slices.DeleteFunc(o, func(f field) bool { return slices.Contains(names, f.name) })
}

func (o object) encode() []byte {
	text := []byte{'{'}
	for i, f := range o {
		if i > 0 {
			text = append(text, ',')
		}
		text = append(append(append(text, quoted(f.name)...), ':'), f.value...)
	}
	return append(text, '}')
}

func quoted(text string) []byte {
	value, _ := jsontext.AppendQuote(nil, text) // it replaces invalid UTF-8
	return value
}
