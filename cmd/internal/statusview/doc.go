// Package statusview writes a cluster's status as a table, JSON or YAML, for `starling status` and
// `kubectl starling status`. It replaces control characters in tables, because names come from
// clients.
package statusview
