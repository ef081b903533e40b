package checks

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
)

// Common JSON parsers refuse a whole request beyond such limits, with the checks of other members.
// That of .NET reads 64 levels, that of Python 4,300 digits, and those of Go and Rust no
// number beyond a float64.
const maxDepth, maxNumberBytes = 50, 100

// Validate returns an error if a backend may not be able to read all of the check's payload or
// data. Parsers drop all but one value of a repeated key, so the others would pass unchecked.
func (c Check) Validate() error {
	for _, value := range []json.RawMessage{c.Payload, c.Data} {
		if len(value) == 0 {
			continue
		}
		d := json.NewDecoder(bytes.NewReader(value))
		d.UseNumber()
		if err := validate(d, 0); err != nil {
			return err
		}
	}
	return nil
}

// validate reads the next value, which is inside depth arrays and objects.
func validate(d *json.Decoder, depth int) error {
	first, err := d.Token()
	if err != nil {
		return err
	}
	if number, ok := first.(json.Number); ok {
		return validateNumber(number)
	}
	if _, ok := first.(json.Delim); !ok {
		return nil
	}
	if depth == maxDepth {
		return fmt.Errorf("checked JSON must have at most %d levels", maxDepth)
	}
	keys := make(map[json.Token]bool)
	for d.More() {
		if first == json.Delim('{') {
			key, err := d.Token()
			if err != nil {
				return err
			}
			if keys[key] {
				return errors.New("checked JSON must not repeat a key in an object")
			}
			keys[key] = true
		}
		if err := validate(d, depth+1); err != nil {
			return err
		}
	}
	_, err = d.Token()
	return err
}

func validateNumber(number json.Number) error {
	if len(number) > maxNumberBytes {
		return fmt.Errorf("numbers in checked JSON must have at most %d characters", maxNumberBytes)
	}
	if _, err := number.Float64(); err != nil {
		return errors.New("numbers in checked JSON must be between -1.79e308 and 1.79e308")
	}
	return nil
}
