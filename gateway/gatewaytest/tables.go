package gatewaytest

import (
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// CreateTables creates the schema "starling" with its tables and functions, but without an owner,
// so any cluster can adopt it. Copying such a database is much cheaper than running the migrations.
func CreateTables(t testing.TB, url string) {
	t.Helper()
	db, err := postgres.Open(postgres.Config{URL: func() (string, error) { return url, nil }, Cluster: "template"})
	require.NoError(t, err)
	defer db.Close()
	require.NoError(t, db.Prepare(t.Context()))
	conn, err := pgconn.Connect(t.Context(), url)
	require.NoError(t, err)
	defer conn.Close(t.Context())
	require.NoError(t, conn.Exec(t.Context(), "TRUNCATE starling.format, starling.owner").Close())
}
