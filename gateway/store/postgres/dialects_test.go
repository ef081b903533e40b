package postgres

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"
)

// target describes where a URL leads: the database, and each attempt with its use of TLS.
func target(url string) (string, error) {
	c, err := parseURL(url, "")
	if err != nil {
		return "", err
	}
	parts := []string{c.Database}
	first := []*pgconn.FallbackConfig{{Host: c.Host, Port: c.Port, TLSConfig: c.TLSConfig}}
	for _, h := range append(first, c.Fallbacks...) {
		mode := "verified"
		if h.TLSConfig == nil {
			mode = "plain"
		} else if h.TLSConfig.InsecureSkipVerify {
			mode = "encrypted"
		}
		parts = append(parts, fmt.Sprintf("%s:%d %s", h.Host, h.Port, mode))
	}
	return strings.Join(parts, ", "), nil
}

func TestURLsOfOtherDriversKeepTheirMeaning(t *testing.T) {
	for want, urls := range map[string][]string{
		"app, db:5 encrypted, db:5 plain": {
			"host=db;port=5;dbname=app", "postgres://db:5/app?ssl=false",
		},
		"app, db:5 encrypted": {
			"postgres://db:5/app?ssl=1", "postgres://db:5/app?ssl=True",
			"jdbc:postgresql://db:5/app?ssl=true&sslfactory=org.postgresql.ssl.NonValidatingFactory",
			"jdbc:postgresql://db:5/app?ssl=true&sslmode=require",
			"postgres://db:5/app?sslmode=require&sslaccept=accept_invalid_certs&sslcert=missing.pem",
			"Host=db;Port=5;Database=app;SSL Mode=Require;Trust Server Certificate=true",
			"postgres://ann@db:5?ssl=require&dbname=app",
		},
		"app, db:5 plain": {"postgres://db:5/app?sslmode=disable&sslaccept=strict"},
		"app, db:5 verified": {
			"jdbc:postgresql://db:5/app?ssl", "jdbc:postgresql://db:5/app?user=ann&ssl=true",
			"postgresql://db:5/app?sslaccept=strict", "postgresql://db:5/app?sslaccept=strict&sslmode=require",
			"Host=db;Port=5;Database=app;SSL Mode=Require;Trust Server Certificate=false",
			"jdbc:postgresql://db:5/app?sslmode=verify-full&ssl=true", "postgres://ann:a?b@db:5/app?ssl=verify-full",
			"postgres://ann:a?b@db:5?ssl=verify-full&dbname=app", "postgres://db:5?ssl=verify-full&dbname=app&options=/",
		},
		"app, a:1 encrypted, b:2 encrypted": {
			"postgresql+psycopg://ann@/app?host=a:1&host=b%3A2&sslmode=require", "Host=a:1,b:2;Database=app;SSL Mode=Require",
		},
	} {
		for _, url := range urls {
			got, err := target(url)
			require.NoError(t, err, url)
			require.Equal(t, want, got, url)
		}
	}
}

func TestAMisspelledDatabaseIsNotTheDefaultOne(t *testing.T) {
	for _, url := range []string{
		"host=db db=app", "host=db Database=app", "Host=db;Initial Catalog=app", "postgres://db/?databaseName=app",
		"postgres://db?db_name=app", "host=db password=x;dbname=app",
	} {
		_, err := target(url)
		require.ErrorContains(t, err, "the database must be in the path", url)
	}
}

// Any text is read or refused, and a CA can be added to each URL.
func FuzzAnyURL(f *testing.F) {
	for _, text := range []string{
		"postgres://a:b@db:5,[::1]/app?ssl=true", "jdbc:postgresql:///app?host=a&host=b", "host=db dbname='a b'",
		`Host=a:1,b;Password="x;y"`,
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		normal, err := normalize(text)
		if err != nil {
			require.ErrorIs(t, err, ErrURL)
		} else if strings.HasPrefix(normal, "postgres://") {
			require.True(t, strings.HasSuffix(withCA(normal), "&sslrootcert="))
		}
	})
}
