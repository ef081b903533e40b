package auth

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const (
	firstAPIKey  = "3f1c2d4b5a69788796a5b4c3d2e1f001"
	secondAPIKey = "Zm9vYmFyYmF6cXV4Zm9vYmFyYmF6cXV4Cg=="
)

func TestParseAPIKeys(t *testing.T) {
	s, err := parseAPIKeys([]byte("\ufeff# the shop's backend\r\nshop " + firstAPIKey + "\r\n\n" +
		"  billing.eu\t" + secondAPIKey + "  \nshop " + firstAPIKey + "2"))
	require.NoError(t, err)
	require.Len(t, s, 3)
	for key, want := range map[string]string{firstAPIKey: "shop", secondAPIKey: "billing.eu", firstAPIKey + "2": "shop"} {
		found := s.check(key)
		require.NotNil(t, found)
		require.Equal(t, want, found.Name)
		require.True(t, found.AllowsAll())
	}
	for _, key := range []string{
		"", "shop", firstAPIKey[:31], firstAPIKey + "3", " " + firstAPIKey, strings.ToUpper(firstAPIKey),
	} {
		require.Nil(t, s.check(key), "%q", key)
	}
}

func TestAPIKeysNeedNoNames(t *testing.T) {
	for _, name := range []string{"", "backend "} {
		s, err := parseAPIKeys([]byte(firstAPIKey + "\r\n" + name + secondAPIKey))
		require.NoError(t, err)
		require.Equal(t, "backend", s.check(firstAPIKey).Name)
		require.Equal(t, "backend", s.check(secondAPIKey).Name)
	}
}

func TestAPIKeyFormats(t *testing.T) {
	for _, key := range []string{
		strings.Repeat("k", minAPIKeyBytes), strings.Repeat("k", maxAPIKeyBytes),
		"AZaz09+/AZaz09+/AZaz09+/AZaz09+/AZaz09+/AA==", "AZaz09-._~AZaz09-._~AZaz09-._~AZaz09-._~",
	} {
		s, err := parseAPIKeys([]byte(strings.Repeat("n", 63) + " " + key))
		require.NoError(t, err, key)
		require.NotNil(t, s.check(key))
	}
}

func TestInvalidAPIKeysAreNotQuoted(t *testing.T) {
	for line, want := range map[string]string{
		firstAPIKey[:31]:                                `line 2: key of "backend" must have 32 to 512 characters, got 31`,
		"shop " + firstAPIKey + " publish a b":          "got 5 words",
		"shop " + firstAPIKey + " publish,join":         `actions must be "publish", "presence", "history", "edit", "members", "import" or "export", got "join"`,
		"shop " + firstAPIKey + " publish a,,b":         `channel "": pattern must not be empty`,
		"shop " + firstAPIKey + " publish user:{sub}":   "pattern must not refer to claims",
		"shop " + firstAPIKey[:31]:                      `key of "shop" must have 32 to 512 characters, got 31`,
		"-shop " + firstAPIKey:                          "name must have 1 to 63 letters",
		"shöp " + firstAPIKey:                           "name must have",
		"shop " + firstAPIKey + "ä":                     "may only have letters, digits",
		"shop " + firstAPIKey + "=x":                    "may only have letters, digits",
		"shop " + "k" + secondAPIKey[:8]:                "got 9",
		strings.Repeat("x", 70_000):                     "line too long",
		"shop " + strings.Repeat("x", maxAPIKeyBytes+1): "got 513",
	} {
		_, err := parseAPIKeys([]byte("# one\n" + line))
		require.ErrorContains(t, err, want)
		require.NotContains(t, err.Error(), firstAPIKey[:20])
		require.NotContains(t, err.Error(), secondAPIKey[:8])
	}
}

func TestLimitedAPIKeys(t *testing.T) {
	k, err := ParseAPIKey("shop " + firstAPIKey + " publish,history orders:*,stock")
	require.NoError(t, err)
	require.False(t, k.AllowsAll() || k.AllowsEveryChannel())
	require.Equal(t, []bool{true, false}, []bool{k.Use(), k.Use()}, "only the first use is new")
	require.True(t, k.Allows(Publish, ""))
	require.True(t, k.Allows(Publish, "orders:42"))
	require.True(t, k.Allows(History, "stock"))
	require.False(t, k.Allows(Publish, "stocks"))
	require.False(t, k.Allows(Presence, "stock"))
	require.False(t, k.Allows(Members, ""))
	k, err = ParseAPIKey("shop " + firstAPIKey + " presence")
	require.NoError(t, err)
	require.False(t, k.AllowsAll())
	require.True(t, k.Allows(Presence, "any"))
	require.True(t, k.AllowsEveryChannel())
	for names, want := range map[string]Action{"": ^Action(0), "edit": Edit, "members": Members, "history": History} {
		k, err = ParseAPIKey("shop " + firstAPIKey + " " + names)
		require.NoError(t, err)
		for _, action := range []Action{Publish, Presence, History, Edit, Members} {
			require.Equal(t, want&action != 0, k.Allows(action, "any"), "%q allows %b", names, action)
		}
	}
}

func write(t *testing.T, path, text string) {
	t.Helper()
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
}

func TestAPIKeyReload(t *testing.T) {
	one := filepath.Join(t.TempDir(), "one")
	write(t, one, "shop "+firstAPIKey+"\nbilling "+secondAPIKey)
	s, err := OpenAPIKeys(one, nil)
	require.NoError(t, err)
	require.Equal(t, "billing", s.Check(secondAPIKey).Name)

	write(t, one, "shop "+firstAPIKey+"\nshop "+firstAPIKey+"new")
	require.NoError(t, reloadFiles(s.files))
	write(t, one, "shop "+firstAPIKey+"new")
	require.NoError(t, reloadFiles(s.files))
	require.Nil(t, s.Check(firstAPIKey))
	require.NotNil(t, s.Check(firstAPIKey+"new"))

	write(t, one, "shop short")
	require.ErrorContains(t, reloadFiles(s.files), one+": line 1:")
	require.NotNil(t, s.Check(firstAPIKey+"new"), "the previous keys remain valid")
	require.Equal(t, map[string]float64{"starling_api_keys": 1, "starling_api_key_file_failures_total": 1},
		gather(t, s.Collector()))
}

func TestInvalidAPIKeyFiles(t *testing.T) {
	path := filepath.Join(t.TempDir(), "keys")
	_, err := OpenAPIKeys(path, nil)
	require.ErrorIs(t, err, os.ErrNotExist)
	write(t, path, "# nothing yet\n")
	_, err = OpenAPIKeys(path, nil)
	require.ErrorContains(t, err, "must have 1 to 64 keys, got 0")
	write(t, path, "shop "+firstAPIKey+"\nbilling "+firstAPIKey)
	_, err = OpenAPIKeys(path, nil)
	require.ErrorContains(t, err, `"shop" and "billing" must have different keys`)
	var many bytes.Buffer
	for i := range MaxAPIKeys {
		fmt.Fprintf(&many, "shop %s%d\n", firstAPIKey, i)
	}
	write(t, path, many.String())
	_, err = OpenAPIKeys(path, nil)
	require.NoError(t, err)
	fmt.Fprintf(&many, "shop %s%d\n", firstAPIKey, MaxAPIKeys)
	write(t, path, many.String())
	_, err = OpenAPIKeys(path, nil)
	require.ErrorContains(t, err, "got 65")
}

func FuzzParseAPIKeys(f *testing.F) {
	f.Add([]byte("# c\nshop "+firstAPIKey), firstAPIKey)
	f.Add([]byte("shop "+firstAPIKey+"\r\nshop "+secondAPIKey), "x")
	f.Fuzz(func(t *testing.T, text []byte, key string) {
		s, err := parseAPIKeys(text)
		if err != nil {
			require.Empty(t, s)
			return
		}
		if found := s.check(key); found != nil {
			require.GreaterOrEqual(t, len(key), minAPIKeyBytes)
			require.Contains(t, string(text), key)
			require.Contains(t, string(text), found.Name)
		}
	})
}
