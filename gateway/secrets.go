package gateway

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/starling-realtime/starling/api/settings"
	"github.com/starling-realtime/starling/gateway/base/manifest"
	"github.com/starling-realtime/starling/gateway/base/reload"
)

// SecretFile returns the path of a Secret's key for [reload.Read].
func (c *Config) SecretFile(ref settings.SecretKeyReference) (string, error) {
	switch {
	case c.SecretsFromEnv && (c.Secrets == "" || os.Getenv(ref.Key) != ""):
		return reload.FromEnv + ref.Key, nil
	case reload.IsFile(c.Secrets):
		return filepath.Join(c.Secrets, ref.Key), nil
	case c.Secrets != "":
		return filepath.Join(c.Secrets, ref.Name, ref.Key), nil
	case manifest.IsVariable(ref.Key):
		return "", fmt.Errorf("--secrets or --secrets-from-env is required for %s, such as --secrets .env", ref.Key)
	default:
		return "", fmt.Errorf("--secrets is required: the folder with the file %s/%s, such as --secrets secrets",
			ref.Name, ref.Key)
	}
}

// checkSecretFiles returns an error that lists all missing secrets, and says how to create them.
func (c *Config) checkSecretFiles() error {
	var problems []error
	users := map[string]settings.SecretRef{} // by path
	for _, ref := range c.SecretRefs() {
		path, err := c.SecretFile(ref.SecretKeyReference)
		if err != nil {
			continue // reported when the secret is opened
		}
		switch first, isUsed := users[path]; {
		case !isUsed:
			users[path] = ref
			problems = append(problems, c.checkSecret(ref, path))
		case first.Name != ref.Name:
			problems = append(problems, fmt.Errorf("%s and %s: must have different keys, or the same name: "+
				"both would use the variable %s", first.Field, ref.Field, ref.Key))
		}
	}
	return errors.Join(problems...)
}

// checkSecret returns an error if a secret is missing, or a variable cannot be read.
func (c *Config) checkSecret(ref settings.SecretRef, path string) error {
	if path != filepath.Join(c.Secrets, ref.Name, ref.Key) {
		_, err := reload.Read(path)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return fmt.Errorf("%s: %w: must be %s", ref.Field, err, manifest.KindOf(ref).What)
		case err != nil:
			return fmt.Errorf("%s: %w", ref.Field, err)
		}
		return nil
	}
	_, err := os.Stat(path)
	_, folderErr := os.Stat(filepath.Dir(path))
	switch {
	case !errors.Is(err, fs.ErrNotExist):
		return nil
	case manifest.IsVariable(ref.Key) && folderErr == nil: // as on Kubernetes
		return fmt.Errorf("%s: not found: %s in the Secret %s: must be %s",
			ref.Field, ref.Key, ref.Name, manifest.KindOf(ref).What)
	case manifest.IsVariable(ref.Key):
		return fmt.Errorf("%s: not found: %s in %s: `starling init` writes the file .env for --secrets",
			ref.Field, ref.Key, c.Secrets)
	default:
		return fmt.Errorf("%s: %w: create it with\n  mkdir -p %s && %s > %s",
			ref.Field, err, filepath.Dir(path), manifest.KindOf(ref).Command, path)
	}
}
