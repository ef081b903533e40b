package postgres

import (
	"encoding/pem"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
)

// Each form reaches its database with any password. If that is not encoded, errors do not show it.
func FuzzURL(f *testing.F) {
	for _, password := range []string{"p", `a b'"c;d=e`, "a@b", "1/x", "a?b#c", "%zz", "a@b/c?d=e", "a\nb"} {
		f.Add(password)
	}
	f.Fuzz(func(t *testing.T, password string) {
		if password += "s3cret"; strings.ContainsAny(password, "\x00") || !utf8.ValidString(password) {
			return
		}
		rest := "://ann:" + escape(password) + "@db:5/app"
		forms := []string{
			"postgres" + rest, "postgresql" + rest + "?schema=public", "postgresql+psycopg" + rest,
			"jdbc:postgresql://db:5/app?user=ann&password=" + escape(password),
		}
		if !strings.ContainsAny(password, "\r\n") {
			forms = append(forms,
				`Host=db;Port=5;Database=app;User ID=ann;Password="`+strings.ReplaceAll(password, `"`, `""`)+`";`,
				`host=db port=5 dbname=app user=ann password='`+strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace(password)+`'`)
		}
		for _, form := range forms {
			c, err := parseURL(form, "")
			require.NoError(t, err, form)
			require.Equal(t, []any{"db", uint16(5), "app", "ann", password}, []any{c.Host, c.Port, c.Database, c.User, c.Password})
		}
		if cfg, err := parseURL("postgres://ann:"+password+"@db:5/app", ""); err != nil {
			require.NotContains(t, err.Error(), "s3cret")
		} else {
			require.NotContains(t, cfg.Host+cfg.Database, "s3cret")
		}
	})
}

func TestAURLInAFileMayHaveQuotesAndLineEnds(t *testing.T) {
	const url = "postgres://ann:secret@db/app"
	for _, content := range []string{url + "\r\n", "\ufeff" + url, `"` + url + "\"\n", "'" + url + "'"} {
		file := filepath.Join(t.TempDir(), "url")
		require.NoError(t, os.WriteFile(file, []byte(content), 0o600))
		got, err := URLFile(file)()
		require.NoError(t, err)
		require.Equal(t, url, got)
	}
}

// A mistake never leads to another host, another password or less TLS.
func TestUnclearURLsNameTheirCause(t *testing.T) {
	const url = "postgres://ann:s3cret@db/app"
	for cause, texts := range map[string][]string{
		"it is for mysql":           {"mysql://db/app"},
		"it is for prisma+postgres": {"prisma+postgres://db/?api_key=s3cret"},
		"does not begin": {
			`url = env("DATABASE_URL")`, "Data Source=db;Initial Catalog=app", "export DATABASE_URL=" + url,
			`url = "` + url + `"`, `"` + url + `";`, "spring.datasource.url=jdbc:postgresql://db/app",
			`DATABASE_URL="host=db dbname=app"`, "URL=SSL Mode=Require;Host=db;Password=s3cret",
		},
		"is a command":       {"psql " + url, "psql Password=s3cret;Host=db"},
		"several lines":      {"# ours\n" + url, "Host=db;Password=s3cret\n# ours"},
		"has a space":        {url + " # production", url + "?sslmode=require # production"},
		"%XX":                {"postgres://ann:1/s3cret@db/app", "postgres://ann:a@s3cret@db/app", "postgres://ann:a@b/s3cret@db"},
		"must be encoded":    {"postgres://ann:a@s3cret?user=b@db"},
		"UTF-8":              {"\xff\xfep\x00"},
		"invalid characters": {"postgres://${HOST}/app", url + "&sslmode=require", "jdbc:postgresql://db?user=ann@s3cret"},
		"sslmode is invalid": {url + "?sslmode=on"},
		"is malformed": {
			url + "?schema=public?sslmode=verify-full", url + "?user=ann&amp;sslmode=verify-full",
			"jdbc:postgresql://db/app?user=ann;ssl=true", "url=host=db dbname=app password=s3cret",
		},
		"TLS is misspelled": {
			url + "?ssl-mode=require", url + "?ssl_mode=require", url + "?sslMode=require", url + "?SSL=true",
			url + "?sslmod=verify-full", url + "?sslmod=require", url + "?ssl_accept=strict", "host=db ssl_mode=require",
		},
	} {
		for _, text := range texts {
			_, err := parseURL(text, "")
			require.ErrorIs(t, err, ErrURL, text)
			require.ErrorContains(t, err, cause, text)
			require.NotContains(t, err.Error(), "s3cret")
			require.Equal(t, err, CheckURL(text), text)
		}
	}
}

func TestACAIsAlwaysChecked(t *testing.T) {
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	file := filepath.Join(t.TempDir(), "the ca's file")
	block := &pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}
	require.NoError(t, os.WriteFile(file, pem.EncodeToMemory(block), 0o600))
	for _, url := range []string{"postgres://db/app", "postgres://db?sslmode=verify-full", "host=db", "Host=db"} {
		cfg, err := parseURL(url, file)
		require.NoError(t, err, url)
		require.Empty(t, cfg.Fallbacks)
		require.False(t, cfg.TLSConfig.InsecureSkipVerify)
		require.NotNil(t, cfg.TLSConfig.RootCAs)
	}
	_, err := parseURL("postgres://db/app?sslmode=prefer", file)
	require.ErrorContains(t, err, "sslmode must be verify-full")
}
