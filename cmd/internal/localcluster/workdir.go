package localcluster

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/starling-realtime/starling/gateway/mesh/keyring"
	"github.com/starling-realtime/starling/internal/lifeline"
)

// A workDir is a private directory with the cluster's key and, by default, its logs.
type workDir struct{ path string }

// newWorkDir creates the directory and a random key.
func newWorkDir() (workDir, error) {
	path, err := os.MkdirTemp("", lifeline.DirPrefix)
	if err != nil {
		return workDir{}, fmt.Errorf("creating a private directory: %w", err)
	}
	dir := workDir{path}
	if err := os.WriteFile(dir.keyFile(), []byte(keyring.NewKey().Encode()+"\n"), 0o600); err != nil {
		_ = dir.remove()
		return workDir{}, fmt.Errorf("writing the cluster key: %w", err)
	}
	return dir, nil
}

func (d workDir) keyFile() string { return filepath.Join(d.path, "mesh-key") }

func (d workDir) remove() error {
	if err := os.RemoveAll(d.path); err != nil {
		return fmt.Errorf("removing the private directory: %w", err)
	}
	return nil
}
