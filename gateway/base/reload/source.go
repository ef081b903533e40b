package reload

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// FromEnv begins a path that names an environment variable, as in env:DATABASE_URL.
const FromEnv = "env:"

// Read returns the content of a secret. Its path has one of three forms:
//
//	secrets/chat/token   a file
//	env:TOKEN_SECRET     an environment variable
//	.env/TOKEN_SECRET    a variable in a file: see [Variables]
//
// Missing and empty variables are [fs.ErrNotExist]. Errors never contain the content.
func Read(path string) ([]byte, error) {
	if name, found := strings.CutPrefix(path, FromEnv); found {
		value, isSet := os.LookupEnv(name)
		return variable(name, "the environment", value, isSet)
	}
	parent := filepath.Dir(path)
	if IsFile(parent) {
		return readVariable(parent, filepath.Base(path))
	}
	content, err := readFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		if _, missing := os.Stat(parent); missing == nil {
			err = invalidError{error: err}
		}
	}
	return content, err
}

// An invalidError says that a secret is deleted or wrong, although its place can be read.
type invalidError struct {
	error
	// text is what may have been meant as the secret.
	text []byte
}

// Unwrap returns the cause.
func (e invalidError) Unwrap() error { return e.error }

func readVariable(file, name string) ([]byte, error) {
	content, err := readFile(file)
	if err != nil {
		return nil, err
	}
	if bytes.IndexByte(decode(content), 0) >= 0 {
		return nil, fmt.Errorf("%s must be saved as UTF-8, or as UTF-16 with a byte order mark", file)
	}
	values, invalid := Variables(content)
	if line := invalid[name]; line > 0 {
		err := fmt.Errorf("%s: line %d: must be %s=VALUE, with matching quotes or none", file, line, name)
		return nil, invalidError{err, content}
	}
	value, isSet := values[name]
	if strings.HasPrefix(value, "-----BEGIN ") && !strings.Contains(value, "-----END ") {
		err := fmt.Errorf("variable %s in %s must have quotes around all lines of its value", name, file)
		return nil, invalidError{err, content}
	}
	secret, err := variable(name, file, value, isSet)
	if err != nil {
		return nil, invalidError{err, []byte(value)}
	}
	return secret, nil
}

// IsFile reports whether a path is a regular file, or a link to one.
func IsFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

func readFile(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	content, err := io.ReadAll(io.LimitReader(file, MaxBytes+1))
	if err != nil {
		return nil, err
	}
	if len(content) > MaxBytes {
		return nil, fmt.Errorf("%s is over the limit of %d bytes", path, MaxBytes)
	}
	if err := CheckText(content); err != nil {
		return nil, invalidError{fmt.Errorf("%s %w", path, err), content}
	}
	return content, nil
}

// A missingError says that a variable has no value.
type missingError struct{ error }

// Unwrap returns [fs.ErrNotExist].
func (missingError) Unwrap() error { return fs.ErrNotExist }

// unexpanded is a reference to another variable, which a platform or a shell has not replaced. As
// a key, anybody could guess it.
var unexpanded = regexp.MustCompile(`^\$(?:\{.*\}|\(.*\)|[A-Z_][A-Z0-9_]*)$`)

// variable returns the value of a variable as the content of a file.
func variable(name, place, value string, isSet bool) ([]byte, error) {
	if err := CheckText([]byte(value)); err != nil {
		return nil, fmt.Errorf("variable %s in %s %w", name, place, err)
	}
	switch text := strings.TrimSpace(string(Text([]byte(value)))); {
	case !isSet:
		return nil, missingError{fmt.Errorf("variable %s is not set in %s", name, place)}
	case text == "":
		return nil, missingError{fmt.Errorf("variable %s is empty in %s", name, place)}
	case strings.HasPrefix(text, name+"="):
		return nil, fmt.Errorf("variable %s in %s must only have the value, without %s= before it", name, place, name)
	case unexpanded.MatchString(text):
		return nil, fmt.Errorf("variable %s in %s must have the value itself, not a reference with $", name, place)
	case strings.HasPrefix(text, "-----BEGIN "): // some platforms only take one line
		return []byte(strings.NewReplacer(`\r`, "", `\n`, "\n").Replace(text)), nil
	}
	return []byte(value), nil
}

var (
	assignment = regexp.MustCompile(`^[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*=` +
		`(?:[ \t]*"((?:[^"\\]|\\.)*)"|[ \t]*'([^']*)'|([ \t]*[^\s"'#][^\n]*?|#[^\n]*?)?)(?:[ \t]+#[^\n]*|[ \t]*)(?:\n|$)`)
	remark = regexp.MustCompile(`^[ \t]*(?:#[^\n]*)?(?:\n|$)`)
	// word includes the $ of a reference, which does not set its variable.
	word = regexp.MustCompile(`(?:\$\{?)?[\w.-]+`)
)

// Variables parses a file like .env: lines of NAME=VALUE, and comments after #. Values in quotes
// may have several lines, and in double quotes \n is a line break. $ has no special meaning. Of two
// values for one name, the later one counts.
//
// Other programs share the file, and have their own syntax, so lines that don't fit are skipped.
// invalid has the number of such a line for each name that it may be meant to set.
func Variables(content []byte) (values map[string]string, invalid map[string]int) {
	escapes := strings.NewReplacer(`\n`, "\n", `\"`, `"`, `\\`, `\`)
	text := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(decode(content)))
	values, invalid = map[string]string{}, map[string]int{}
	for line := 1; text != ""; {
		parsed := remark.FindString(text)
		if m := assignment.FindStringSubmatch(text); m != nil {
			parsed, values[m[1]] = m[0], escapes.Replace(m[2])+m[3]+strings.TrimSpace(m[4])
		}
		if parsed == "" {
			parsed = strings.SplitAfterN(text, "\n", 2)[0]
			beforeValue, _, _ := strings.Cut(parsed, "=")
			for _, name := range word.FindAllString(beforeValue, -1) {
				invalid[name] = line
			}
		}
		text, line = text[len(parsed):], line+strings.Count(parsed, "\n")
	}
	return values, invalid
}
