package search

import "github.com/starling-realtime/starling/gateway/store/postgres"

// Blocks returns the index of some messages, without a database.
func Blocks(places []postgres.Place, payloadAt func(postgres.Place) []byte) []postgres.Block {
	updates := make([]update, len(places))
	for i, place := range places {
		updates[i] = update{place, hashesOf(payloadAt(place))}
	}
	return merge(updates, nil)
}
