package client_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/client"
)

func TestASearchFindsMessagesOfTheMembersRoomsInPages(t *testing.T) {
	t.Parallel()
	db, c := serveRooms(t)
	db.SQL(`SELECT starling.add_member(unnest('{a,b,plain}'::text[]), 'ann')`)
	write := func(channel, text string) string {
		return channel + db.SQL(`SELECT starling.publish('` + channel + `', 'm', '{"text":"` + text + `"}', 'ben')`)[0]
	}
	first := write("a", "Two invoices for Zürich")
	write("a", "Zürich")
	write("foreign", "Zürich invoice")
	write("plain", "Zürich invoice")
	second := write("b", "invoice, Zurich")
	finds := func(opts client.SearchOptions, want ...string) {
		t.Helper()
		eventually(t, func() bool {
			var found []string
			for opts := opts; ; {
				page, err := c.Search(within(t), `"ZURICH" invoi`, opts)
				for _, m := range page.Messages {
					found = append(found, m.Channel+m.MID)
				}
				if opts.Cursor = page.Next; page.Next == "" {
					return err == nil && !page.Partial && slices.Equal(found, want)
				}
			}
		}, "the results %q", want)
	}
	finds(client.SearchOptions{Limit: 1}, second, first)
	finds(client.SearchOptions{Channel: "a"}, first)
	require.True(t, c.Offers(client.FeatureSearch))
}

func TestASearchWaitsForTheRateLimitAndReportsAPartialIndexAndAGatewayWithoutSearch(t *testing.T) {
	play(t, func(t *testing.T, s *script) {
		c := s.client(client.Options{})
		p := s.accept()
		p.say(`{"type":"welcome","payload":{"memberId":"ann","features":["search"]},"ts":1}`)
		search := func() (client.SearchPage, error) { return c.Search(t.Context(), "a", client.SearchOptions{}) }
		found := async(search)
		p.refuse(p.expect("search"), client.CodeRateLimited, 500)
		p.quiet()
		p.reply(p.expect("search"), `{"messages":[],"next":"n","partial":true}`)
		page, err := found()
		require.NoError(t, err)
		require.Equal(t, client.SearchPage{Next: "n", Partial: true}, page)

		found = async(search)
		p.expect("search")
		p.cut()
		p = s.welcome("older")
		_, err = found()
		require.ErrorIs(t, err, errors.ErrUnsupported)
		p.quiet()
	})
}
