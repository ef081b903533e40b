package postgres

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/starling-realtime/starling/gateway/base/reload"
)

// connectTimeout limits an attempt to connect, and hostTimeout one to each of several hosts, unless
// the URL has connect_timeout.
const connectTimeout, hostTimeout = 10 * time.Second, 2 * time.Second

var (
	// anyDatabase is a parameter that is meant to name the database.
	anyDatabase = regexp.MustCompile(`(?i)[\s;?&](?:(?:db|database)[ _-]?(?:name)?|catalog)\s*=`)
	requireTLS  = regexp.MustCompile(`(^|[\s?&])sslmode\s*=\s*(?:require\b|'require')`)
	hostName    = regexp.MustCompile(`^(?:[/@].*|[\pL\pN._:%-]+)$`)
	paramName   = regexp.MustCompile(`^[\w.-]+$`)
)

const malformedParam = "a parameter is malformed: must be like ?a=1&b=2, with = in a value encoded as %3D"

// invalidURL names a cause. It must not repeat the URL: any part may be the password.
func invalidURL(cause string) error {
	return failf(ErrURL, "invalid database URL: must be like postgres://user:password@host:5432/database (%s)", cause)
}

// withCA makes a normalized URL verify the server. The caller supplies the certificates, because
// pgx could only read them from a file. As in libpq, "require" then means "verify-ca".
func withCA(text string) string {
	text = requireTLS.ReplaceAllString(text, "${1}sslmode=verify-ca")
	rest, isURL := strings.CutPrefix(text, "postgres://")
	if !isURL {
		return "sslmode=verify-full sslrootcert='' " + text
	}
	user, rest := cutUser(rest)
	place, query, _ := strings.Cut(rest, "?")
	// Of two values, the later one counts.
	params := strings.Split("sslmode=verify-full&"+query+"&sslrootcert=", "&")
	return "postgres://" + user + place + toQuery(params)
}

// readCA returns the certificates in a secret.
func readCA(path string) (*x509.CertPool, error) {
	content, err := reload.Read(path)
	if err != nil {
		return nil, failf(ErrURL, "invalid CA of the database: %v", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(reload.Text(content)) {
		return nil, failf(ErrURL, "invalid CA of the database: must be certificates in PEM format")
	}
	return roots, nil
}

// parseURL returns how to connect to a primary server. caFile is optional.
func parseURL(original, caFile string) (*pgx.ConnConfig, error) {
	text, err := normalize(original)
	if err != nil {
		return nil, err
	}
	var roots *x509.CertPool
	if caFile != "" {
		if roots, err = readCA(caFile); err != nil {
			return nil, err
		}
		text = withCA(text)
	}
	c, err := pgx.ParseConfig(text)
	if err != nil {
		return nil, explainURL(err)
	}
	if err := checkParsed(c, original); err != nil {
		return nil, err
	}
	several := false
	for _, h := range attemptsOf(c) {
		if tls := h.TLSConfig; roots != nil {
			if tls == nil || tls.InsecureSkipVerify && tls.VerifyPeerCertificate == nil {
				return nil, failf(ErrURL, "invalid database URL: with caSecretRef, sslmode must be verify-full or verify-ca")
			}
			tls.RootCAs = roots
		}
		several = several || h.Host != c.Host || h.Port != c.Port
	}
	// URLs for other programs can have parameters that servers and poolers reject. These are the ones
	// that they know.
	params := map[string]string{"application_name": "starling", "client_encoding": "UTF8"}
	for _, name := range [...]string{"application_name", "options"} {
		if value := c.RuntimeParams[name]; value != "" {
			params[name] = value
		}
	}
	c.RuntimeParams = params
	// For [Connect]. This mode names no statements, because they would be lost behind a pooler.
	c.DefaultQueryExecMode, c.DescriptionCacheCapacity = pgx.QueryExecModeCacheDescribe, 128
	if several {
		c.ConnectTimeout = cmp.Or(c.ConnectTimeout, hostTimeout)
	}
	c.ConnectTimeout = cmp.Or(c.ConnectTimeout, connectTimeout)
	// Of several hosts, the first one that accepts writes is used. A single one may still be read.
	c.ValidateConnect = func(ctx context.Context, c *pgconn.PgConn) error { return checkServer(ctx, c, several) }
	return c, nil
}

// attemptsOf returns each host with each of its modes of TLS.
func attemptsOf(c *pgx.ConnConfig) []*pgconn.FallbackConfig {
	return append(slices.Clip(c.Fallbacks), &pgconn.FallbackConfig{Host: c.Host, Port: c.Port, TLSConfig: c.TLSConfig})
}

// checkParsed returns an error if pgx has read a URL otherwise than its author must have meant it.
// pgx accepts any parameter, so a mistake could lead to the default database, or turn TLS off.
func checkParsed(c *pgx.ConnConfig, original string) error {
	if c.Database == "" && anyDatabase.MatchString(original) {
		return invalidURL("the database must be in the path, or in the parameter dbname")
	}
	isInvalid := func(h *pgconn.FallbackConfig) bool { return !hostName.MatchString(h.Host) }
	if slices.ContainsFunc(attemptsOf(c), isInvalid) || strings.Contains(c.Database+c.User, "=") {
		return invalidURL("the host, user or database has invalid characters")
	}
	for name, value := range c.RuntimeParams {
		if !paramName.MatchString(name) || name != "options" && strings.Contains(value, "=") {
			return invalidURL(malformedParam)
		}
		if isMisspelledTLS(name, value) {
			return invalidURL("a parameter for TLS is misspelled: must be like sslmode=verify-full")
		}
	}
	return nil
}

// CheckURL returns an error if no gateway could use a URL. The files that it names may be missing.
func CheckURL(original string) error {
	text, err := normalize(original)
	if err != nil {
		return err
	}
	c, err := pgx.ParseConfig(text)
	if _, isFile := errors.AsType[*fs.PathError](err); isFile {
		return nil
	}
	if err != nil {
		return explainURL(err)
	}
	return checkParsed(c, original)
}

// Connect opens a connection outside of a DB. Of cfg, it only uses URL and CAFile.
func Connect(ctx context.Context, cfg Config) (*pgx.Conn, error) {
	text, err := cfg.URL()
	if err != nil {
		return nil, err
	}
	parsed, err := parseURL(text, cfg.CAFile)
	if err != nil {
		return nil, err
	}
	return pgx.ConnectConfig(ctx, parsed)
}

// strictIsolation marks a connection whose default isolation level is not READ COMMITTED. Its
// transactions would fail when they conflict with others.
const strictIsolation = "strict isolation"

// checkServer returns an error if the DB cannot use the server.
func checkServer(ctx context.Context, c *pgconn.PgConn, writable bool) error {
	const settings = `SELECT current_setting('server_version_num')::int < 140000, current_setting('server_version'),
		current_setting('server_encoding'), pg_is_in_recovery(), current_setting('transaction_read_only'),
		current_setting('default_transaction_isolation'), pg_backend_pid(), version()`
	result := c.ExecParams(ctx, settings, nil, nil, nil, nil).Read()
	if result.Err != nil {
		return result.Err
	}
	row := result.Rows[0]
	if string(row[5]) != "read committed" {
		c.CustomData()[strictIsolation] = true
	}
	if hasOwnSession(c, string(row[6]), string(row[7])) {
		c.CustomData()[ownSession] = true
	}
	switch {
	case string(row[0]) == "t":
		return failf(ErrVersion, "the server has PostgreSQL %s: must be 14 or newer", row[1])
	case string(row[2]) != "UTF8":
		return failf(ErrVersion, "the database has the encoding %s: must be UTF8", row[2])
	case string(row[3]) == "t":
		return errReplica()
	case writable && string(row[4]) == "on":
		return failf(ErrReadOnly, "the server is read-only")
	}
	return nil
}
