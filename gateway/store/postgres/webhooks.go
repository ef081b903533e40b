package postgres

import (
	"context"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
)

// webhookTable has a row for each gateway that has stopped with waiting events and no successor.
const webhookTable = `
	CREATE TABLE IF NOT EXISTS starling.webhook_events (
		n bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
		at timestamptz NOT NULL DEFAULT now(),
		events bytea NOT NULL
	);
	COMMENT ON TABLE starling.webhook_events IS 'Webhook events that were waiting when a gateway stopped';`

// SaveEvents stores the encoded webhook events of a gateway that stops.
func (db *DB) SaveEvents(ctx context.Context, events []byte) error {
	const save = `INSERT INTO starling.webhook_events (events) VALUES (@events)`
	return db.rooms.use(ctx, "saving webhook events", func(c *conn) error {
		return c.exec(ctx, save, named{"events": events})
	})
}

// TakeEvents deletes what [DB.SaveEvents] has stored, and passes it to each, oldest first. It only
// commits after that, so an error can repeat events, but loses none.
func (db *DB) TakeEvents(ctx context.Context, each func(events []byte)) error {
	const (
		look = `SELECT EXISTS (SELECT FROM starling.webhook_events ORDER BY n)`
		take = `WITH taken AS (DELETE FROM starling.webhook_events RETURNING n, events) SELECT events FROM taken ORDER BY n`
		// A starting gateway sends no webhook until it has looked, while a row can have 36 MiB.
		lookTimeout, takeTimeout = 2 * time.Second, time.Minute
	)
	var (
		exists bool
		events []byte
	)
	err := sleep.AtMost(ctx, lookTimeout, func(ctx context.Context) error {
		return db.rooms.use(ctx, "looking for webhook events", func(c *conn) error {
			return c.query(ctx, look, nil, []any{&exists}, nil)
		})
	})
	if err != nil || !exists {
		return err
	}
	return sleep.AtMost(ctx, takeTimeout, func(ctx context.Context) error {
		return db.rooms.use(ctx, "reading webhook events", func(c *conn) error {
			return c.transaction(ctx, readCommittedMode, func() error {
				return c.query(ctx, take, nil, []any{&events}, func() { each(events) })
			})
		})
	})
}
