package reload

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

var errNotText = errors.New("not a text")

func joined(contents [][]byte) (string, error) {
	text := string(bytes.Join(contents, []byte("+")))
	if strings.Contains(text, "\x00") {
		return "", errNotText
	}
	return text, nil
}

func write(t *testing.T, path, text string) {
	t.Helper()
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
}

func TestCheck(t *testing.T) {
	dir := t.TempDir()
	a, b := filepath.Join(dir, "a"), filepath.Join(dir, "b")
	write(t, a, "1")
	write(t, b, "2")
	f, err := Open("letters", []string{a, b}, joined)
	require.NoError(t, err)
	require.Equal(t, "1+2", f.Value())
	open := func() int { list, _ := os.ReadDir("/proc/self/fd"); return len(list) } // 0 on other systems than Linux
	before := open()

	changed, err := f.Check()
	require.NoError(t, err)
	require.False(t, changed)

	write(t, b, "\x00")
	_, err = f.Check()
	require.ErrorIs(t, err, errNotText)
	require.ErrorContains(t, err, "reading letters")
	require.NoError(t, os.Remove(b))
	_, err = f.Check()
	require.ErrorIs(t, err, os.ErrNotExist)
	require.Equal(t, "1+2", f.Value())
	require.EqualValues(t, 2, f.Failures())

	write(t, b, "3")
	changed, err = f.Check()
	require.NoError(t, err)
	require.True(t, changed)
	require.Equal(t, "1+3", f.Value())
	require.LessOrEqual(t, open(), before, "files are closed")
}

// Kubernetes updates a mounted Secret by replacing a link to its directory.
func TestReplacedLinks(t *testing.T) {
	dir := t.TempDir()
	for _, version := range []string{"v1", "v2"} {
		require.NoError(t, os.Mkdir(filepath.Join(dir, version), 0o700))
		write(t, filepath.Join(dir, version, "key"), version)
	}
	require.NoError(t, os.Symlink("v1", filepath.Join(dir, "..data")))
	require.NoError(t, os.Symlink("..data/key", filepath.Join(dir, "key")))
	f, err := Open("key", []string{filepath.Join(dir, "key")}, joined)
	require.NoError(t, err)
	require.NoError(t, os.Symlink("v2", filepath.Join(dir, "next")))
	require.NoError(t, os.Rename(filepath.Join(dir, "next"), filepath.Join(dir, "..data")))
	_, err = f.Check()
	require.NoError(t, err)
	require.Equal(t, "v2", f.Value())
}

func TestOpen(t *testing.T) {
	path := filepath.Join(t.TempDir(), "a")
	_, err := Open("letters", []string{path}, joined)
	require.ErrorIs(t, err, os.ErrNotExist)
	_, err = Open("letters", []string{filepath.Dir(path)}, joined)
	require.Error(t, err, "a directory is not an empty file")
	write(t, path, strings.Repeat("x", MaxBytes+1))
	_, err = Open("letters", []string{path}, joined)
	require.ErrorContains(t, err, "is over the limit of 262144 bytes")
	write(t, path, strings.Repeat("x", MaxBytes))
	_, err = Open("letters", []string{path}, joined)
	require.NoError(t, err)
	f, err := Open("nothing", nil, joined)
	require.NoError(t, err)
	require.Empty(t, f.Value())
	f.Run(context.Background(), slog.New(slog.DiscardHandler)) // returns immediately
}

func TestRunLogsEachErrorOnce(t *testing.T) {
	path := filepath.Join(t.TempDir(), "a")
	write(t, path, "1")
	synctest.Test(t, func(t *testing.T) {
		f, err := Open("letters", []string{path}, joined)
		require.NoError(t, err)
		var text bytes.Buffer
		ctx, cancel := context.WithCancel(context.Background())
		var done sync.WaitGroup
		done.Go(func() { f.Run(ctx, slog.New(slog.NewTextHandler(&text, nil))) })
		write(t, path, "\x00")
		time.Sleep(3*Interval + Interval/2) // not at the time of a check
		write(t, path, "1")
		time.Sleep(2 * Interval)
		write(t, path, "2")
		time.Sleep(2 * Interval)
		cancel()
		done.Wait()
		require.Equal(t, "2", f.Value())
		require.Equal(t, 1, strings.Count(text.String(), "reloading files failed"))
		require.Equal(t, 1, strings.Count(text.String(), "files valid again"))
		require.Equal(t, 1, strings.Count(text.String(), "files reloaded"))
	})
}

func TestAKeyEndsWhenTwoSuccessiveChecksLackIt(t *testing.T) {
	const gone = "no file"
	for name, test := range map[string]struct {
		path, file string
		reads      []string
		want       string
	}{
		"deleted line":   {".env/A", ".env", []string{"B=1", "B=1"}, ""},
		"empty file":     {".env/A", ".env", []string{"", ""}, ""},
		"emptied":        {".env/A", ".env", []string{"A=", "A="}, ""},
		"invalid":        {".env/A", ".env", []string{"A=bad", "A=bad"}, ""},
		"commented out":  {".env/A", ".env", []string{"#A=key\nA='", "#A=key\nA='"}, ""},
		"deleted file":   {"chat/A", "chat/A", []string{gone, gone}, ""},
		"only once":      {".env/A", ".env", []string{"", "A=key", ""}, "key"},
		"not successive": {".env/A", ".env", []string{"", gone, ""}, "key"},
		"typo beside it": {".env/A", ".env", []string{`A="key`, `A="key`}, "key"},
		"missing .env":   {".env/A", ".env", []string{gone, gone, gone}, "key"},
		"unreadable":     {".env/A", ".env", []string{"\x00", "\x00"}, "key"},
		"missing Secret": {"chat/A", "chat", []string{gone, gone, gone}, "key"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			restore := func() {
				require.NoError(t, os.MkdirAll("chat", 0o700))
				write(t, "chat/A", "key")
				write(t, ".env", "A=key")
			}
			restore()
			f, err := OpenKeys("keys", test.path, func(content []byte) (string, error) {
				if string(content) == "bad" {
					return "", errNotText
				}
				return string(content), nil
			}, func(key string, text []byte) string {
				if !bytes.Contains(text, []byte(key)) {
					return ""
				}
				return key
			})
			require.NoError(t, err)
			for _, text := range test.reads {
				require.NoError(t, os.RemoveAll(test.file))
				if text != gone {
					write(t, test.file, text)
				}
				_, err = f.Check()
			}
			require.Error(t, err, "it is reported")
			require.Equal(t, []string{test.want, "key"}, []string{f.Value(), f.LastValid()})
			restore()
			_, err = f.Check()
			require.NoError(t, err)
			require.Equal(t, "key", f.Value())
		})
	}
}
