package bench

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/starling-realtime/starling/bench/load"
)

// App is a whole chat. Each member is on a random gateway, belongs to two rooms, publishes to both
// as in [Chat], watches its inbox, and marks every message as read. The server needs a database, a
// [Server].Prepare that stores the memberships, and a dialect that implements dialect.App.
// App returns an error if the members cannot be divided into such rooms.
func App(members, roomSize int, rate float64, payload int) (Scenario, error) {
	memberships := 2 * members
	if roomSize < 1 || roomSize > members || memberships%roomSize != 0 {
		return Scenario{}, fmt.Errorf("--room-size is %d, must be 1 to %d and divide the %d memberships",
			roomSize, members, memberships)
	}
	s := Rooms(memberships/roomSize, roomSize, members, rate, payload)
	s.Name, s.App, s.Replies, s.Streams, s.Settle = "app", true, true, memberships, 3*time.Second
	s.Groups[0].Scattered = true
	return s, nil
}

// tablesTimeout is how long gateways may take to create their tables.
const tablesTimeout = time.Minute

// AddMembers stores the memberships of a plan, once the gateways have created their tables.
func AddMembers(ctx context.Context, db *pgx.Conn, schema string, plan *load.Plan) error {
	var channels, members []string
	for _, m := range plan.Members() {
		for _, n := range m.Channels {
			channels, members = append(channels, plan.Name(n)), append(members, m.ID)
		}
	}
	function := pgx.Identifier{schema, "add_member"}.Sanitize()
	add := "SELECT count(" + function + "(c, m)) FROM unnest($1::text[], $2::text[]) new (c, m)"
	for deadline := time.Now().Add(tablesTimeout); ; {
		_, err := db.Exec(ctx, add, channels, members)
		switch {
		case err == nil:
			return nil
		case !isUndefined(err):
			return fmt.Errorf("adding members: %w", err)
		case time.Now().After(deadline):
			return fmt.Errorf("adding members: the gateways have created no tables within %s: %w", tablesTimeout, err)
		}
		if err := pause(ctx, poll); err != nil {
			return err
		}
	}
}

// isUndefined reports whether a statement has failed because its schema or function is missing.
func isUndefined(err error) bool {
	const invalidSchemaName, undefinedFunction = "3F000", "42883"
	failure, ok := errors.AsType[*pgconn.PgError](err)
	return ok && (failure.Code == invalidSchemaName || failure.Code == undefinedFunction)
}
