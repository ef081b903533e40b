package auth

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/starling-realtime/starling/hub"
)

// WithInfo adds the fields of [Identity.Info] to the data object that a client has set. They
// replace fields with the same name. Both arguments may be empty. If there is an info, WithInfo
// returns an error for data that is not an object, and for a result that is too large.
func WithInfo(data, info string) (string, error) {
	if data == "null" {
		data = ""
	}
	if info == "" || data == "" {
		return cmp.Or(data, info), nil
	}
	var fields, trusted map[string]json.RawMessage
	if json.Unmarshal([]byte(data), &fields) != nil {
		return "", fmt.Errorf("data must be an object, because the token has an info claim")
	}
	if err := json.Unmarshal([]byte(info), &trusted); err != nil {
		return "", fmt.Errorf("info must be an object: %w", err)
	}
	maps.Copy(fields, trusted)
	merged := encodeObject(fields)
	if len(merged) > hub.MaxDataBytes {
		return "", fmt.Errorf("data and the token's info claim have %d bytes, over the limit of %d",
			len(merged), hub.MaxDataBytes)
	}
	return merged, nil
}

// encodeObject returns a JSON object with sorted fields, so that equal objects have the same text.
func encodeObject(fields any) string {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	_ = e.Encode(fields) //nolint:errchkjson // cannot fail for decoded JSON
	return string(bytes.TrimSpace(b.Bytes()))
}

// infoOf returns the info claim of a verified token, or "" if it has none. It leaves out the
// largest fields until the rest fits, so that a long address of a picture locks nobody out.
func infoOf(claims map[string]any) (info string, leftOut []string, err error) {
	claim := claims["info"]
	if list, isList := claim.([]any); claim == nil || isList && len(list) == 0 { // PHP's empty object
		return "", nil, nil
	}
	fields, ok := claim.(map[string]any)
	if !ok {
		return "", nil, invalidToken("token's info claim must be an object")
	}
	if info = encodeObject(fields); len(info) <= hub.MaxDataBytes {
		return info, nil, nil
	}
	sizes := map[string]int{} // with the colon and a comma
	for name, value := range fields {
		sizes[name] = len(encodeObject(map[string]any{name: value})) - 1
	}
	fitting, total := map[string]any{}, 1
	bySize := func(a, b string) int { return cmp.Or(sizes[a]-sizes[b], cmp.Compare(a, b)) }
	for _, name := range slices.SortedFunc(maps.Keys(fields), bySize) {
		if total += sizes[name]; total <= hub.MaxDataBytes {
			fitting[name] = fields[name]
		} else {
			leftOut = append(leftOut, name)
		}
	}
	return encodeObject(fitting), leftOut, nil
}
