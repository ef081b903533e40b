package postgres_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// Backends never queue behind a migration that waits for another backend's transaction.
func testMigrationBlocksNobody(t *testing.T, server *postgrestest.Server) {
	dump, err := os.ReadFile("testdata/format-1.sql")
	require.NoError(t, err)
	server.SQL("DROP SCHEMA IF EXISTS starling CASCADE")
	server.SQL(string(dump))
	cfg := postgres.Config{URL: fixed(server.URL()), Schema: "starling", Cluster: "chat"}
	a, err := postgres.Open(cfg)
	require.NoError(t, err)
	defer a.Close()
	s, prepared := &store{a, server, cfg}, make(chan error, 1)
	publish := func() { s.sql("BEGIN; SET LOCAL lock_timeout = 1; SELECT $.publish('c', 't', '1'); COMMIT") }

	long := s.begin(t, "SELECT $.publish('c', 't', '1')")
	go func() { prepared <- a.Prepare(t.Context()) }()
	eventually(t, func() bool {
		publish()
		return len(prepared) > 0
	})
	require.ErrorContains(t, <-prepared, "a long transaction has locked the tables")

	require.NoError(t, long("COMMIT"))
	require.NoError(t, a.Prepare(t.Context()))
	s.sql("SELECT $.publish('c', 't', '1', 'ann', '{}', 'm')")
}

// Roles can call after an update what they could call before, also in its new overloads, and
// nothing else.
func testUpdateKeepsGrants(t *testing.T, server *postgrestest.Server) {
	const callable = `SELECT proname || ' ' || count(*) FROM pg_proc
		WHERE pronamespace = 'starling'::regnamespace AND proname NOT LIKE 'gateway%'
			AND has_function_privilege('backend', oid, 'EXECUTE') GROUP BY proname ORDER BY 1`
	server.SQL("CREATE ROLE backend")
	for _, tt := range []struct {
		format, grant string
		want          []string
	}{
		{"1", "ALL FUNCTIONS IN SCHEMA starling TO backend", []string{"next_change 1", "publish 5", "words 1"}},
		{"7", "FUNCTION starling.remove_member TO backend", []string{"next_change 1", "remove_member 1", "words 1"}},
		{"7", "FUNCTION starling.add_member TO PUBLIC", []string{"add_member 1", "next_change 1", "words 1"}},
		{"10", "FUNCTION starling.add_member TO backend", []string{"add_member 1", "next_change 1", "words 1"}},
		{"10", "FUNCTION starling.set_member TO backend", []string{
			"next_change 1", "set_member 1", "set_room 1", "update_member 1", "words 1",
		}},
	} {
		dump, err := os.ReadFile("testdata/format-" + tt.format + ".sql")
		require.NoError(t, err)
		server.SQL("DROP SCHEMA IF EXISTS starling CASCADE")
		server.SQL(string(dump) + "GRANT EXECUTE ON " + tt.grant)
		open(t, postgres.Config{URL: fixed(server.URL())})
		require.Equal(t, tt.want, server.SQL(callable), tt.grant)
	}
}

// After a rollback, gateways leave the functions of the later release alone, even when they claim
// its tables.
func testLaterFunctionsStay(t *testing.T, server *postgrestest.Server) {
	server.SQL(postgres.Script("later") + `COMMENT ON TABLE later.format IS 'Format 99';
		CREATE OR REPLACE FUNCTION later.remove_member(channel text, member text) RETURNS boolean RETURN true`)
	for _, rows := range []string{"DELETE FROM later.format", "UPDATE later.format SET version = 99"} {
		server.SQL(rows + "; DELETE FROM later.owner")
		open(t, postgres.Config{URL: fixed(server.URL()), Schema: "later"})
		require.Equal(t, []string{"t"}, server.SQL("SELECT later.remove_member('room', 'nobody')"), rows)
	}
}

// Users have indexes on starling.words, and their searches must keep their results. New and
// migrated schemas have each word of release ba286212 at the same position.
func testWordsAreOnlyAdded(t *testing.T, server *postgrestest.Server) {
	payloads := []string{
		`{"text":"The invoices are DUE"}`,
		`{"key":["nested",{"deep":"words"}],"number":12,"flag":true,"nothing":null}`,
		`"Größe café İstanbul Привет καλημέρα مرحبا שלום नमस्ते 请发发票 こんにちは 안녕 สวัสดี 🐦"`,
		`"ann@example.com https://example.com/a?b=c well-known snake_case it's v1.2.3 -4.5 <b>bold</b> **md**"`,
		`"a\nb\t\"c\" d\\e \\u0000 f\u0000g h\ud800i j\uD83D\uDC26k caf\u00e9 cafe\u0301"`,
		`"short ` + strings.Repeat("x", 3000) + `"`, `"` + strings.Repeat("again ", 20_000) + `last"`,
		strings.Repeat("[", 10_000) + `"deep"` + strings.Repeat("]", 10_000), `""`, `{}`, `null`, `1e999999`,
		`[-1.5e-3, 1E-2, 0.5, "a.b"]`,
	}
	words := func() []string {
		return server.SQL("SELECT n || ' ' || lexeme || ' ' || p FROM unnest(ARRAY[$$" + strings.Join(payloads, "$$, $$") +
			"$$, NULL]::json[]) WITH ORDINALITY a(payload, n), unnest(starling.words(payload)), unnest(positions) p")
	}
	dump, err := os.ReadFile("testdata/format-4.sql")
	require.NoError(t, err)
	server.SQL("DROP SCHEMA IF EXISTS starling CASCADE")
	server.SQL(string(dump))
	released := words()
	require.Equal(t, []string{"1 are 3", "1 due 4", "1 invoices 2", "1 the 1"}, released[:4])

	for _, schema := range []string{"migrated", "new"} {
		open(t, postgres.Config{URL: fixed(server.URL()), Schema: "starling"})
		require.Subset(t, words(), released, schema)
		testSearchFindsWordsBesidePunctuation(t, server)
		server.SQL("DROP SCHEMA starling CASCADE")
	}
}

func testSearchFindsWordsBesidePunctuation(t *testing.T, server *postgrestest.Server) {
	finds := func(text, query string) bool {
		return server.SQL(`SELECT starling.words($${"n": [-1.5e-3, 2.5], "text": "` + text + `"}$$)
			@@ websearch_to_tsquery('simple', $$` + query + `$$)`)[0] == "t"
	}
	for _, text := range []string{
		"see invoice.pdf", "quote/invoice", `quote\/invoice`, "sent.Invoice follows", "x <limit the invoice> y",
		`x \u003climit the invoice\u003e y`, "invoice@example.com", "https://example.com/a?invoice=1", "2024.invoice.2",
		"my_invoice-2024.pdf", `C:\\docs\\invoice.pdf`, "~invoice", "so...invoice...pdf", "a-.invoice.-b",
	} {
		require.True(t, finds(text, "invoice"), text)
		require.False(t, finds(text, "voice"), text)
	}
	for _, query := range []string{"invoice-2024.pdf", "2024", "pdf", `"see invoice"`} {
		require.True(t, finds("see invoice-2024.pdf now", query), query)
	}
	require.False(t, finds("see invoice.pdf now", `"now see"`))
}
