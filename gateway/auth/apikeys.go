package auth

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/starling-realtime/starling/gateway/base/reload"
	"github.com/starling-realtime/starling/internal/meter"
)

const (
	minAPIKeyBytes = 32 // 192 bits in base64
	maxAPIKeyBytes = 512
	// MaxAPIKeys is the maximum number of keys in the file.
	MaxAPIKeys = 64
	// defaultAPIKeyName is for a key that is alone on its line. Backends can read such a file, too.
	defaultAPIKeyName = "backend"
)

// APIKeys are the named keys of the HTTP API. While [APIKeys.Run] runs, it reloads them when their
// file changes. They are safe for concurrent use.
type APIKeys struct {
	files  *reload.Files[apiKeySet]
	logger *slog.Logger
}

type apiKeySet []*APIKey

// An APIKey is a key for the HTTP API. Only its hash is kept. A fast hash is enough, because keys
// are long and random.
type APIKey struct {
	Name string

	hash     [sha256.Size]byte
	used     atomic.Bool
	actions  Action    // 0 allows all
	channels []pattern // empty allows all
}

// Only API keys can have these actions.
const (
	// Members allows sending events to members, looking them up and disconnecting them.
	Members Action = 1 << (7 + iota)
	// Import allows importing rooms, memberships and messages, and uploading their files.
	Import
	// Export allows exporting them, and downloading their files.
	Export
)

// Allows reports whether the key allows an action in a channel. If channel is empty, it reports
// whether the key allows the action in some channel.
func (k *APIKey) Allows(action Action, channel string) bool {
	return (k.actions == 0 || k.actions&action != 0) && (channel == "" || k.AllowsChannel(channel))
}

// AllowsChannel reports whether the key is valid for a channel.
func (k *APIKey) AllowsChannel(channel string) bool {
	return len(k.channels) == 0 ||
		slices.ContainsFunc(k.channels, func(p pattern) bool { return p.matches(channel, new(Subject)) })
}

// AllowsEveryChannel reports whether the key is valid for all channels.
func (k *APIKey) AllowsEveryChannel() bool { return len(k.channels) == 0 }

// AllowsAll reports whether the key has no limits.
func (k *APIKey) AllowsAll() bool { return k.actions == 0 && len(k.channels) == 0 }

// Use records that the key was used. It returns true the first time since the gateway started or
// the file changed.
func (k *APIKey) Use() (first bool) { return !k.used.Load() && !k.used.Swap(true) }

// OpenAPIKeys reads a file with one key per line: NAME, KEY, and optionally its actions and
// channels, as comma-separated lists. A KEY alone is named "backend". Empty lines and those that
// start with # are ignored. A name may have several keys, for rotation. It fails if there are no
// keys. The logger is optional.
func OpenAPIKeys(path string, logger *slog.Logger) (*APIKeys, error) {
	logger = cmp.Or(logger, slog.New(slog.DiscardHandler))
	files, err := reload.OpenKeys("API keys", path, parseAPIKeys, apiKeySet.within)
	if err != nil {
		return nil, err
	}
	return &APIKeys{files: files, logger: logger}, nil
}

// Check returns a key, or nil if it is unknown.
func (k *APIKeys) Check(key string) *APIKey { return k.files.Value().check(key) }

// Run keeps the keys up to date until ctx ends.
func (k *APIKeys) Run(ctx context.Context) { k.files.Run(ctx, k.logger) }

// check takes the same time for all keys of the same length.
func (s apiKeySet) check(key string) (found *APIKey) {
	hash := sha256.Sum256([]byte(key))
	for _, k := range s {
		if subtle.ConstantTimeCompare(hash[:], k.hash[:]) == 1 {
			found = k
		}
	}
	return found
}

// within returns the keys that an invalid file still has, with their previous names and limits.
func (s apiKeySet) within(text []byte) (kept apiKeySet) {
	for _, word := range apiKeyWord.FindAll(text, -1) {
		if key := s.check(string(word)); key != nil && !slices.Contains(kept, key) {
			kept = append(kept, key)
		}
	}
	return kept
}

func parseAPIKeys(text []byte) (apiKeySet, error) {
	var keys apiKeySet
	lines := bufio.NewScanner(bytes.NewReader(reload.Text(text)))
	for n := 1; lines.Scan(); n++ {
		line := strings.TrimSpace(lines.Text())
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		if len(strings.Fields(line)) == 1 {
			line = defaultAPIKeyName + " " + line
		}
		key, err := ParseAPIKey(line)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", n, err)
		}
		if i := slices.IndexFunc(keys, func(k *APIKey) bool { return k.hash == key.hash }); i >= 0 {
			return nil, fmt.Errorf("%q and %q must have different keys", keys[i].Name, key.Name)
		}
		keys = append(keys, key)
	}
	if lines.Err() != nil {
		return nil, errors.New("line too long, must be NAME and KEY")
	}
	if len(keys) == 0 || len(keys) > MaxAPIKeys {
		return nil, fmt.Errorf("must have 1 to %d keys, got %d", MaxAPIKeys, len(keys))
	}
	return keys, nil
}

var (
	apiKeyName = regexp.MustCompile(`^[A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$`)
	apiKeyText = regexp.MustCompile(`^[A-Za-z0-9._~+/-]+=*$`) // a bearer token of RFC 6750
	apiKeyWord = regexp.MustCompile(`[A-Za-z0-9._~+/-]{16,}=*`)
)

// ParseAPIKey parses a line of a key file. Errors never contain any part of the key.
func ParseAPIKey(line string) (*APIKey, error) {
	fields := strings.Fields(line)
	if len(fields) < 2 || len(fields) > 4 {
		return nil, fmt.Errorf("must be NAME KEY [ACTIONS [CHANNELS]], got %d words", len(fields))
	}
	name, key := fields[0], fields[1]
	switch {
	case !apiKeyName.MatchString(name):
		return nil, errors.New("name must have 1 to 63 letters, digits, '.', '_' and '-', " +
			"and start and end with a letter or digit")
	case len(key) < minAPIKeyBytes || len(key) > maxAPIKeyBytes:
		return nil, fmt.Errorf("key of %q must have %d to %d characters, got %d: "+
			"create one with `openssl rand -hex 32`", name, minAPIKeyBytes, maxAPIKeyBytes, len(key))
	case !apiKeyText.MatchString(key):
		return nil, fmt.Errorf("key of %q may only have letters, digits and -._~+/", name)
	}
	k := &APIKey{Name: name, hash: sha256.Sum256([]byte(key))}
	if err := k.limit(fields[2:]); err != nil {
		return nil, fmt.Errorf("key of %q: %w", name, err)
	}
	return k, nil
}

// limit sets the actions and channels that the key allows.
func (k *APIKey) limit(fields []string) error {
	if len(fields) > 0 {
		for name := range strings.SplitSeq(fields[0], ",") {
			action := map[string]Action{
				"publish": Publish, "presence": Presence, "history": History, "edit": Edit, "members": Members,
				"import": Import, "export": Export,
			}[name]
			if action == 0 {
				return fmt.Errorf(`actions must be "publish", "presence", "history", "edit", "members", "import" or "export", `+
					"got %.40q", name)
			}
			k.actions |= action
		}
	}
	if len(fields) > 1 {
		for text := range strings.SplitSeq(fields[1], ",") {
			p, err := parsePattern(text)
			if err == nil && strings.Contains(text, "{") {
				err = errors.New("pattern must not refer to claims")
			}
			if err != nil {
				return fmt.Errorf("channel %.40q: %w", text, err)
			}
			k.channels = append(k.channels, p)
		}
	}
	return nil
}

// Collector returns the metrics, for the caller to register.
func (k *APIKeys) Collector() prometheus.Collector {
	return meter.Reader(func(s meter.Scrape) {
		s.Gauge("starling_api_keys", "Keys of the HTTP API.", float64(len(k.files.Value())))
		s.Counter("starling_api_key_file_failures_total",
			"Failed attempts to read the HTTP API's key file. Keys that were taken out of it have ended.",
			float64(k.files.Failures()))
	})
}
