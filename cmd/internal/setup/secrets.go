package setup

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/base/manifest"
	"github.com/starling-realtime/starling/gateway/base/reload"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// A secret is one that a manifest refers to.
type secret struct {
	ref    settings.SecretRef
	what   string
	exists bool
	// value is empty unless the secret is new.
	value string
}

// A place is where a manifest's secrets are: a file of variables, or a folder. The zero value has
// none.
type place struct {
	path     string
	isFolder bool
}

// placeOf returns .env if all secrets can be variables, and otherwise the folder secrets.
func placeOf(cluster *manifest.Cluster, dir string) place {
	names := map[string]string{}
	for _, ref := range cluster.Settings.SecretRefs() {
		if name, isUsed := names[ref.Key]; !manifest.IsVariable(ref.Key) || isUsed && name != ref.Name {
			return place{filepath.Join(dir, "secrets"), true}
		}
		names[ref.Key] = ref.Name
	}
	return place{path: filepath.Join(dir, ".env")}
}

// nameOf returns a secret's path within the place.
func (p place) nameOf(ref settings.SecretRef) string {
	if p.isFolder {
		return filepath.Join(ref.Name, ref.Key)
	}
	return ref.Key
}

// read returns a secret's value, and whether it exists.
func (p place) read(ref settings.SecretRef) (value string, exists bool, err error) {
	if p.path == "" {
		return "", false, nil
	}
	content, err := reload.Read(filepath.Join(p.path, p.nameOf(ref)))
	if errors.Is(err, fs.ErrNotExist) {
		return "", false, nil
	}
	return strings.TrimSpace(string(reload.Text(content))), err == nil, err
}

// add writes the new secrets. Only their owner can read the files that it creates.
func (p place) add(secrets []secret) error {
	if !p.isFolder {
		return p.addLines(lines(secrets))
	}
	for _, s := range secrets {
		if s.value == "" {
			continue
		}
		// No line break: `kubectl create secret --from-file` would pass it on to the backend.
		if err := create(filepath.Join(p.path, p.nameOf(s.ref)), []byte(s.value), 0o700, 0o600); err != nil {
			return err
		}
	}
	return nil
}

func (p place) addLines(text string) error {
	if text == "" {
		return nil
	}
	before, err := reload.Read(p.path)
	switch {
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return err
	case bytes.IndexByte(before, 0) >= 0:
		return fmt.Errorf("%s: must be saved as UTF-8, so that lines can be added", p.path)
	case len(before) > 0 && !bytes.HasSuffix(before, []byte("\n")):
		text = "\n" + text
	}
	return write(p.path, []byte(text), os.O_APPEND, 0o600)
}

// plain matches the values that need no quotes in a shell.
var plain = regexp.MustCompile(`^[\w+/=:@.,%-]*$`)

// lines returns the new secrets in a format that gateways, shells, Node and Docker Compose read.
func lines(secrets []secret) string {
	var text strings.Builder
	for _, s := range secrets {
		switch {
		case s.value == "":
		case plain.MatchString(s.value):
			fmt.Fprintf(&text, "%s=%s\n", s.ref.Key, s.value)
		default:
			fmt.Fprintf(&text, "%s='%s'\n", s.ref.Key, s.value)
		}
	}
	return text.String()
}

var databaseURL = regexp.MustCompile(`^postgres(ql)?://\S*$`)

// plan returns each secret of a cluster once, with a value if it is missing and can be made.
func plan(cluster *manifest.Cluster, p place, opts Options) ([]secret, error) {
	storage := cluster.Settings.Storage.Postgres
	database := strings.TrimSpace(string(reload.Text([]byte(opts.Database))))
	encode := strings.NewReplacer("'", "%27").Replace // .env cannot have it between quotes
	switch {
	case opts.Database != "" && !databaseURL.MatchString(database):
		return nil, errors.New("--database: must be like postgres://user:password@host:5432/database, " +
			"with special characters encoded as %XX")
	case opts.Database != "" && storage == nil:
		return nil, errors.New("--database: the manifest already exists, and has no spec.storage.postgres: " +
			"add that, or delete the manifest to get a new one")
	case opts.Database != "":
		if err := postgres.CheckURL(database); err != nil {
			return nil, fmt.Errorf("--database: %w", err)
		}
	}
	var secrets []secret
	for _, ref := range cluster.Settings.SecretRefs() {
		if i := slices.IndexFunc(secrets, func(s secret) bool { return p.nameOf(s.ref) == p.nameOf(ref) }); i >= 0 {
			if secrets[i].ref.Name != ref.Name {
				return nil, fmt.Errorf("%s and %s: must have different keys, or the same name", secrets[i].ref.Field, ref.Field)
			}
			continue
		}
		old, exists, err := p.read(ref)
		if err != nil {
			return nil, err
		}
		kind := manifest.KindOf(ref)
		s := secret{ref: ref, what: kind.What, exists: exists}
		isGiven := database != "" && ref.SecretKeyReference == storage.URLSecretRef
		switch {
		case isGiven && exists && encode(old) != encode(database):
			return nil, fmt.Errorf("--database: %s already has another %s: edit it there", p.path, p.nameOf(ref))
		case exists:
		case isGiven:
			s.value = encode(database)
		case manifest.CanGenerate(cluster.Settings, ref):
			random := make([]byte, 32)
			if _, err := io.ReadFull(opts.Random, random); err != nil {
				return nil, fmt.Errorf("creating a secret: %w", err)
			}
			s.value = kind.Encode(random)
		}
		secrets = append(secrets, s)
	}
	return secrets, nil
}
