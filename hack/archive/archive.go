package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// An archive contains a program for one platform.
type archive struct {
	OS, Arch string
	// File is the name of the archive, Program the program's name in it, and Sum the
	// archive's SHA-256.
	File, Program, Sum string
}

// A member is a file in an archive.
type member struct {
	name    string
	mode    fs.FileMode
	content []byte
}

// pack writes the archive for a program, whose path must end in OS-ARCH/PROGRAM.
func pack(path string, license []byte, folder string) (archive, error) {
	platform := filepath.Base(filepath.Dir(path))
	system, arch, ok := strings.Cut(platform, "-")
	if !ok {
		return archive{}, fmt.Errorf("%q must end in OS-ARCH/PROGRAM, such as linux-amd64/starling", path)
	}
	content, err := os.ReadFile(path)
	if err != nil {
		return archive{}, fmt.Errorf("reading a program: %w", err)
	}
	a := archive{OS: system, Arch: arch, Program: filepath.Base(path)}
	a.File = strings.TrimSuffix(a.Program, ".exe") + "-" + platform
	compress, packed := tarball, new(bytes.Buffer)
	if system == "windows" {
		a.File += ".zip"
		compress = zipped
	} else {
		a.File += ".tar.gz"
	}
	if err := compress(packed, []member{{a.Program, 0o755, content}, {"LICENSE", 0o644, license}}); err != nil {
		return archive{}, fmt.Errorf("packing %s: %w", a.File, err)
	}
	sum := sha256.Sum256(packed.Bytes())
	a.Sum = hex.EncodeToString(sum[:])
	return a, write(folder, a.File, packed.Bytes())
}

func tarball(w io.Writer, members []member) error {
	compressed := gzip.NewWriter(w)
	t := tar.NewWriter(compressed)
	for _, m := range members {
		header := &tar.Header{
			Name: m.name, Mode: int64(m.mode), Size: int64(len(m.content)), Format: tar.FormatUSTAR, ModTime: time.Unix(0, 0),
		}
		if err := t.WriteHeader(header); err != nil {
			return err
		}
		if _, err := t.Write(m.content); err != nil {
			return err
		}
	}
	if err := t.Close(); err != nil {
		return err
	}
	return compressed.Close()
}

func zipped(w io.Writer, members []member) error {
	z := zip.NewWriter(w)
	for _, m := range members {
		header := &zip.FileHeader{Name: m.name, Method: zip.Deflate}
		header.SetMode(m.mode)
		file, err := z.CreateHeader(header)
		if err != nil {
			return err
		}
		if _, err := file.Write(m.content); err != nil {
			return err
		}
	}
	return z.Close()
}
