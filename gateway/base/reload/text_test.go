package reload

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestText(t *testing.T) {
	for content, want := range map[string]string{
		"":                              "",
		"key\r\n":                       "key\r\n",
		"\ufeffkey é":                   "key é",
		"\xff\xfek\x00e\x00y\x00\n\x00": "key\n",
		"\xfe\xff\x00k\x00\xe9":         "ké",
		"k\x00e\x00y\x00":               "k\x00e\x00y\x00",
		"\ufeff \"key\"\r\n":            "key",
		"'one\ntwo'":                    "one\ntwo",
		`"`:                             `"`,
		`"key'`:                         `"key'`,
		"'\x80\xff'":                    "'\x80\xff'",
		"\x80\xff":                      "\x80\xff",
	} {
		require.Equal(t, want, string(Text([]byte(content))), "%q", content)
	}
}

func TestAPastedSecretNeverBecomesAnotherOne(t *testing.T) {
	file := filepath.Join(t.TempDir(), "key")
	for content, want := range map[string]string{
		"“hunter2”\n":                "not typographic ones",
		"\ufeff‘hunter2’":            "not typographic ones",
		"\ufeffhunter2\n\ufefftwo\n": "must not have a byte order mark (U+FEFF) after its start",
	} {
		require.NoError(t, os.WriteFile(file, []byte(content), 0o600))
		t.Setenv("RELOAD_TEST", content)
		for _, path := range []string{file, "env:RELOAD_TEST"} {
			_, err := Read(path)
			require.ErrorContains(t, err, want)
			require.NotContains(t, err.Error(), "hunter2")
		}
	}
	require.NoError(t, CheckText([]byte("\x80\ufeff")), "random bytes may be anything")
}
