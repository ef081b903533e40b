package postgres

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// An Error is a cause of failure. Check for it with [errors.Is], or get it with [Reason]. The texts
// are short enough for metrics. Errors never contain the password.
type Error string

// The causes.
const (
	// ErrLost means that the database does not have the batch named in [Batch.After]: after a
	// failover, it may lack the last transactions. Nothing was written.
	ErrLost Error = "lost"
	// ErrURL means that there is no valid URL.
	ErrURL Error = "url"
	// ErrUnavailable means that the database cannot be reached, is starting or stopping, has no more
	// connections, or did not answer in time. Try again.
	ErrUnavailable Error = "unavailable"
	// ErrDenied means that the user, the password or a right is missing.
	ErrDenied Error = "denied"
	// ErrReadOnly means that the server is a replica, or accepts no writes.
	ErrReadOnly Error = "read_only"
	// ErrFull means that the server is out of disk space.
	ErrFull Error = "full"
	// ErrCluster means that the schema belongs to another cluster.
	ErrCluster Error = "other_cluster"
	// ErrVersion means that the server is too old, that the database is not in UTF-8, or that the
	// tables need a newer gateway.
	ErrVersion Error = "version"
	// ErrNotPrepared means that the tables are missing, or lack a migration: see [DB.Prepare].
	ErrNotPrepared Error = "not_prepared"
	// ErrUnknown means that a message is not stored.
	ErrUnknown Error = "unknown"
	// ErrOther is any other error.
	ErrOther Error = "other"
)

// ErrRights comes with [ErrDenied] if the login has worked, but the user lacks a right.
var ErrRights = errors.New("missing rights")

// errCrowded comes with [ErrUnavailable] if the server allows no more connections.
var errCrowded = errors.New("too many connections")

// Error implements error.
func (e Error) Error() string { return string(e) }

// Reason returns the cause of an error that a [DB] has returned, or an empty string for nil.
func Reason(err error) Error {
	var e Error
	if err != nil && !errors.As(err, &e) {
		return ErrOther
	}
	return e
}

// A failure is an error with a text of its own.
type failure struct {
	text string
	// causes are an Error, and perhaps [ErrRights], [errCrowded] or the error of the context.
	causes []error
	// obstacle is the result of [Obstacle].
	obstacle string
}

func (f *failure) Error() string   { return f.text }
func (f *failure) Unwrap() []error { return f.causes }

func failf(reason Error, format string, args ...any) error {
	return &failure{text: fmt.Sprintf(format, args...), causes: []error{reason}}
}

func lacksRights(format string, args ...any) error {
	return &failure{text: fmt.Sprintf(format, args...), causes: []error{ErrDenied, ErrRights}}
}

func errReplica() error { return failf(ErrReadOnly, "the server is a replica: must be the primary") }

// explain returns an error that says what is wrong. It never wraps the original error, because
// those of pgconn contain the URL.
func explain(ctx context.Context, err error) error {
	var (
		own     *failure
		answer  *pgconn.PgError
		unknown *net.DNSError
		failed  *net.OpError
		connect *pgconn.ConnectError
	)
	switch {
	case errors.As(err, &own):
		return own
	case errors.As(err, &answer):
		return explainAnswer(answer)
	case ctx.Err() != nil:
		text := "no answer from the database: " + ctx.Err().Error()
		return &failure{text: text, causes: []error{ErrUnavailable, ctx.Err()}}
	case errors.As(err, &unknown):
		return failf(ErrUnavailable, "unknown host %q", unknown.Name)
	case errors.As(err, &failed):
		return failf(ErrUnavailable, "%v", failed)
	case errors.As(err, &connect):
		err = connect.Unwrap()
	}
	return failf(ErrUnavailable, "%s", strings.ReplaceAll(err.Error(), "\n", "; "))
}

// explainAnswer explains an error that the server has sent. For the codes, see
// https://www.postgresql.org/docs/current/errcodes-appendix.html.
func explainAnswer(err *pgconn.PgError) error {
	reason, hint := ErrOther, ""
	class := err.Code[:min(2, len(err.Code))]
	switch {
	case isCrowded(err):
		const advice = "%s (%s): allow more connections, or lower storage.postgres.maxConnections"
		return &failure{text: fmt.Sprintf(advice, err.Message, err.Code), causes: []error{ErrUnavailable, errCrowded}}
	case err.Code == "42501":
		return lacksRights("%s (%s): the user must own the schema, be allowed to create it, or get the grants in "+
			"docs/database.md", err.Message, err.Code)
	case err.Code == "42P07": // a table exists
		hint = ", but Starling has not created it: choose another schema"
	case err.Code == "23503":
		hint = ": drop that foreign key, or give it ON DELETE CASCADE"
	case class == "28" || err.Code == "3D000": // wrong user, password or database
		reason = ErrDenied
	case err.Code == "25006":
		reason = ErrReadOnly
	case err.Code == "53100":
		reason = ErrFull
	case err.Code == "42P01" || err.Code == "3F000" || err.Code == "42883": // unknown table, schema or function
		reason = ErrNotPrepared
	case err.Code == "55P03":
		reason, hint = ErrUnavailable, ": a long transaction has locked the tables"
	case class == "08" || class == "40" || class == "53" || class == "57", // also deadlocks and shutdowns
		err.Code == "25P03" || err.Code == "25P04": // timeouts of transactions
		reason = ErrUnavailable
	}
	text := fmt.Sprintf("%s (%s)%s", err.Message, err.Code, hint)
	return &failure{text: text, causes: []error{reason}, obstacle: err.ConstraintName}
}

// explainURL explains why a URL is invalid. The original error may contain parts of the password.
func explainURL(err error) error {
	if file, ok := errors.AsType[*fs.PathError](err); ok { // such as the one in sslrootcert
		return failf(ErrURL, "invalid database URL: %v", file)
	}
	for _, cause := range [...]string{
		"invalid port", "sslmode is invalid", "invalid connect_timeout", `both "sslcert" and "sslkey" are required`,
	} {
		if strings.Contains(err.Error(), cause) {
			return invalidURL(cause)
		}
	}
	if strings.Contains(err.Error(), "key/value separator") {
		return invalidURL(malformedParam)
	}
	if strings.Contains(err.Error(), "unable to add CA") {
		return failf(ErrURL, "invalid CA of the database: must be certificates in PEM format")
	}
	return invalidURL("it cannot be parsed, perhaps because special characters are not encoded as %XX")
}

// isCrowded reports whether the server, PgBouncer or Supavisor allows no more connections.
func isCrowded(err *pgconn.PgError) bool {
	message := strings.ToLower(err.Message)
	return err.Code == "53300" || strings.Contains(message, "connections allowed") ||
		err.Code == "XX000" && strings.Contains(message, "max client")
}
