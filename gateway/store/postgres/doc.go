// Package postgres has all SQL: for the archive of kept messages, and for read positions,
// memberships, notices and the outbox. It knows nothing of the other gateways. This writes and
// reads the archive:
//
//	db, err := postgres.Open(postgres.Config{URL: postgres.URLFile("/etc/database/url"), Cluster: "chat"})
//	err = db.Prepare(ctx)
//	loaded, err := db.Load(ctx, postgres.Limits{Bytes: 64 << 20}, func(m *message.Message) { … })
//	token, err := db.Write(ctx, &postgres.Batch{After: loaded.Token, Messages: …, Logs: …})
//	page, err := db.Page(ctx, postgres.Query{Channel: "chat:1", From: oldest, Limit: 50, Bytes: 1 << 20})
//
// # Writing
//
// Several gateways can write at once. Repeating a batch changes nothing, and messages with one key
// share one row.
//
// Each batch names the one before. When a failover has lost committed batches, the next one is
// refused with [ErrLost]. [DB.Progress] then says what the database still has, so that the
// gateway can write again what is missing, or record a [Gap]. While there is nothing to write,
// [DB.Check] shows whether the last batch is there.
//
// # The database
//
// It needs PostgreSQL 14 or newer. Connections can go through a pooler in transaction mode, such as
// PgBouncer, because nothing depends on the state of a session. Frequent statements keep their
// plans in functions: see functions.go. Direct connections also prepare the calls: see names.go.
package postgres
