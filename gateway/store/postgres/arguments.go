package postgres

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"
)

// named has the arguments of a statement that calls them @channel or @limit instead of $1 and $2.
// Pass it as the only argument. A name that is missing here or in the statement is an error.
type named = pgx.StrictNamedArgs

// numbered returns the SQL that the server gets for a statement with [named] arguments.
func numbered(sql string) string {
	sql, _, _ = pgx.NamedArgs{}.RewriteQuery(context.Background(), nil, sql, nil) // only strict ones fail
	return sql
}

// namedArgs returns nil unless a statement's arguments are [named].
func namedArgs(args []any) named {
	if len(args) != 1 {
		return nil
	}
	byName, _ := args[0].(named)
	return byName
}

// numberAll returns the list with numbers for all arguments. It does not change the caller's.
func numberAll(ctx context.Context, list []statement) (_ []statement, err error) {
	if slices.ContainsFunc(list, func(s statement) bool { return namedArgs(s.args) != nil }) {
		list = slices.Clone(list)
	}
	for i := 0; i < len(list) && err == nil; i++ {
		s := &list[i]
		if args := namedArgs(s.args); args != nil {
			s.sql, s.args, err = args.RewriteQuery(ctx, nil, s.sql, nil)
		}
	}
	return list, err
}
