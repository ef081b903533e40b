package reload

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
)

func TestVariablesAsPeopleSaveThem(t *testing.T) {
	for content, want := range map[string]string{
		"A=secret":                                "secret",
		"\ufeffA=secret\r\nB=other\r\n":           "secret",
		"\xff\xfeA\x00=\x00s\x00\r\x00\n\x00":     "s",
		"# keys\n\n  export A = secret  # ours\n": "secret",
		"A=old\nA=new\n":                          "new",
		"A=whsec_ab+/==\n":                        "whsec_ab+/==",
		"A=backend key\n":                         "backend key",
		"A=p#ss$word'\n":                          "p#ss$word'",
		"A=#1\n":                                  "#1",
		`A="a # b\n\"c\"" # ours`:                 "a # b\n\"c\"",
		`A='a\n "b"'`:                             `a\n "b"`,
		"A=\"one\r\nB=two\"\r\n":                  "one\nB=two",
		"A=\nB=other":                             "",
		"A= # fill in\n":                          "",
	} {
		values, invalid := Variables([]byte(content))
		require.Empty(t, invalid, "%q", content)
		require.Contains(t, values, "A", "%q", content)
		require.Equal(t, want, values["A"], "%q", content)
	}
}

func TestMistakesNameTheCauseButNotTheSecret(t *testing.T) {
	file := filepath.Join(t.TempDir(), ".env")
	for content, want := range map[string]string{
		"B='1\n2'\nx\nA hunter2\n":                          ".env: line 4: must be A=VALUE",
		"A=old\n$env:A = 'hunter2'":                         "line 2: must be A=VALUE",
		"A=-----BEGIN KEY-----\nhunter2\n-----END KEY-----": "must have quotes around all lines",
		"A=\"hunter2\n":                                     "line 1: must be A=VALUE, with matching quotes",
		"A: hunter2":                                        "line 1: must be A=VALUE",
		"B=hunter2":                                         "variable A is not set in " + file,
		"A=\" \"":                                           "variable A is empty in " + file,
		"A=“hunter2”":                                       "not typographic ones",
		"\ufeffB=1\n\ufeffA=hunter2":                        "byte order mark (U+FEFF) after its start",
		"A\x00=\x00s\x00":                                   "must be saved as UTF-8",
		"A=A=hunter2":                                       "must only have the value, without A= before it",
		"A=${{hunter2.URL}}\n":                              "not a reference",
	} {
		require.NoError(t, os.WriteFile(file, []byte(content), 0o600))
		_, err := Read(file + "/A")
		require.ErrorContains(t, err, want)
		require.NotContains(t, err.Error(), "hunter2")
	}
}

func TestLinesOfOtherProgramsAreSkipped(t *testing.T) {
	file := filepath.Join(t.TempDir(), ".env")
	for _, line := range []string{
		"DEBUG", "source .env.local", "set -a", "[mail]", "; note", "B: 1", `B="open`, "B='it's'", `B="${A}"/x`, "echo $A ${A}",
		`B={"a":` + "\n1}", "AA: 1", "B=-----BEGIN KEY-----\nabc\n-----END KEY-----",
	} {
		require.NoError(t, os.WriteFile(file, []byte(line+"\nA=\"secret\"\n"+line), 0o600))
		value, err := Read(file + "/A")
		require.NoError(t, err, line)
		require.Equal(t, "secret", string(value), line)
	}
}

func TestEnvironment(t *testing.T) {
	_, err := Read("env:RELOAD_TEST")
	require.ErrorIs(t, err, fs.ErrNotExist)
	require.EqualError(t, err, "variable RELOAD_TEST is not set in the environment")

	t.Setenv("RELOAD_TEST", `"-----BEGIN KEY-----\r\nabc\n-----END KEY-----"`)
	content, err := Read("env:RELOAD_TEST")
	require.NoError(t, err)
	require.Equal(t, "-----BEGIN KEY-----\nabc\n-----END KEY-----", string(content))
}

// A line that is added to any file is read, and changes no other variable.
func FuzzVariables(f *testing.F) {
	for _, seed := range []string{"A=b", "export A=\"b\\\"\nc\" # d\r\n", "A='b'\n# c", "A=\"b", "\ufeffA= # b"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, content string) {
		before, _ := Variables([]byte(content))
		if !utf8.ValidString(content) { // it may be UTF-16
			return
		}
		after, _ := Variables([]byte(content + "\nADDED=value\n"))
		before["ADDED"] = "value"
		require.Equal(t, before, after)
	})
}
