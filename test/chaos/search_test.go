package chaos

import (
	"encoding/json"
	"slices"

	"github.com/starling-realtime/starling/gateway/words"
)

// searchesAreRight is a promise of docs/search.md, which is checked at the end of an episode.
const searchesAreRight = "A search finds the stored messages of the member's rooms that have its words"

// checkSearches compares searches with the tables. Everybody has stopped, but the index may lag.
func (g *guest) checkSearches() {
	var rows [][]string
	g.await(g.name+"'s messages can be read", func() (ok bool) {
		rows, ok = g.sql.query(`SELECT mid, payload FROM starling.messages JOIN starling.memberships USING (channel)
			WHERE member = '` + g.name + `' AND payload IS NOT NULL ORDER BY at DESC, boot DESC, number DESC`)
		return ok
	})
	for _, query := range g.someQueries() {
		var want, got []string
		for _, row := range rows {
			var payload struct{ Text string } // a payload that is only a string is not searched
			if json.Unmarshal([]byte(row[1]), &payload) == nil && words.Parse(query).Matches(payload.Text) {
				want = append(want, row[0]+" "+payload.Text)
			}
		}
		g.judge(searchesAreRight).that(eventually(patience, func() (ok bool) {
			got, ok = g.search(query)
			return ok && slices.Equal(got, want)
		}), nil, "%s finds %q for %q, but the table has %q", g.name, got, query, want)
	}
}

// someQueries returns texts that were written in any room, including deleted and replaced ones, and
// their beginnings, which many messages have.
func (g *guest) someQueries() (queries []string) {
	for _, r := range g.rooms {
		if !r.kept || len(r.messages) == 0 {
			continue
		}
		for range 3 {
			x := r.messages[g.rand.IntN(len(r.messages))]
			for _, o := range append([]*op{x.publish}, x.changes...) {
				if o.text != "" {
					queries = append(queries, o.text, o.text[:min(3, len(o.text))])
				}
			}
		}
	}
	slices.Sort(queries)
	return slices.Compact(queries)
}

// search returns the mid and the text of each result.
func (g *guest) search(query string) (found []string, ok bool) {
	g.revive()
	n := g.connect(g.gateway, g.name, func(event) {})
	defer n.close()
	for request := (object{"query": query, "limit": 5 + g.rand.IntN(96)}); request["cursor"] != ""; {
		page := n.ask("search", request)
		if page.Code != "" {
			return []string{page.Code}, false
		}
		for _, e := range page.Messages {
			found = append(found, e.MID+" "+textOf(e.Payload))
		}
		request["cursor"] = page.Next
	}
	return found, true
}
