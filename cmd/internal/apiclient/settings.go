package apiclient

import (
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"path/filepath"
	"strings"
	"unicode"

	"github.com/starling-realtime/starling/gateway/base/reload"
)

// The variables that configure a client.
const (
	URLVariable = "STARLING_URL"
	KeyVariable = "STARLING_KEY"
)

// FromEnvironment returns a client for STARLING_URL and STARLING_KEY. Each comes from the
// environment, or else from .env.local or .env in the folder dir.
func FromEnvironment(dir string) (*Client, error) {
	address, err := variable(dir, URLVariable, "the gateway's address, such as http://127.0.0.1:8080")
	if err != nil {
		return nil, err
	}
	key, err := variable(dir, KeyVariable, "a key of the HTTP API")
	if err != nil {
		return nil, err
	}
	return New(address, key)
}

func variable(dir, name, meaning string) (string, error) {
	paths := []string{reload.FromEnv + name}
	for _, file := range []string{".env.local", ".env"} {
		if file = filepath.Join(dir, file); reload.IsFile(file) {
			paths = append(paths, filepath.Join(file, name))
		}
	}
	for _, path := range paths {
		if value, err := reload.Read(path); !errors.Is(err, fs.ErrNotExist) {
			return strings.TrimSpace(string(reload.Text(value))), err
		}
	}
	return "", fmt.Errorf("%s is not set, in the environment or in .env: must be %s", name, meaning)
}

// parseAddress accepts the address of the WebSocket, too. Errors never repeat the value, which may
// be the key by mistake.
func parseAddress(address string) (string, error) {
	u, err := url.Parse(address)
	if err == nil && (u.Scheme == "ws" || u.Scheme == "wss") {
		u.Scheme, u.Path = strings.Replace(u.Scheme, "ws", "http", 1), strings.TrimSuffix(u.Path, "/ws")
	}
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" ||
		u.User != nil || u.RawQuery != "" || u.Fragment != "" {
		return "", errors.New(URLVariable + ": must be like https://chat.example.com, without a password or a query")
	}
	return strings.TrimRight(u.String(), "/"), nil
}

func checkKey(key string) error {
	if key == "" || strings.ContainsFunc(key, func(r rune) bool { return r <= ' ' || r >= unicode.MaxASCII }) {
		return errors.New(KeyVariable + ": must be one key, without its name, actions or spaces")
	}
	return nil
}
