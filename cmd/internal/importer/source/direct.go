package source

import (
	"cmp"
	"maps"
	"slices"
)

// A direct room is named after its two people. That name must be the same in a later export, also
// if one of them has left, and only one room may get it.

// A claim ranks the rooms that could be a pair's direct room. The lowest one gets the name.
type claim int

const (
	onlyTheirs claim = iota
	hasOtherAuthors
	wasLeft
)

// noteAuthor remembers enough authors to tell whether a direct room has had more than two people.
func (r *room) noteAuthor(id string) {
	if r.Direct && id != "" && len(r.authors) < 3 && !slices.Contains(r.authors, id) {
		r.authors = append(r.authors, id)
	}
}

// people returns the sorted ids of a direct room's two people, or nil.
func (r *room) people() (pair []string, _ claim) {
	if !r.Direct || r.LeftOut != "" {
		return nil, 0
	}
	var members []string
	for _, m := range r.current() {
		members = append(members, m.ID)
	}
	all := slices.Compact(slices.Sorted(slices.Values(slices.Concat(members, r.authors))))
	switch {
	case len(members) == 2 && len(all) == 2:
		return members, onlyTheirs
	case len(members) == 2:
		return members, hasOtherAuthors
	case len(all) == 2:
		return all, wasLeft
	}
	return nil, 0
}

// findPairs gives each pair of people at most one room. It reports whether the result can depend on
// who has written in them.
func (c *Chat) findPairs() (needsAuthors bool) {
	type candidate struct {
		*room
		people []string
		claim  claim
	}
	var candidates []candidate
	for _, id := range slices.Sorted(maps.Keys(c.rooms)) {
		r := c.rooms[id]
		r.pair, r.channel, r.err = nil, "", nil
		if people, claim := r.people(); people != nil && !c.ids.HasRoom(id) {
			candidates = append(candidates, candidate{r, people, claim})
		}
		needsAuthors = needsAuthors || r.Direct && len(r.current()) < 2
	}
	slices.SortStableFunc(candidates, func(a, b candidate) int { return cmp.Compare(a.claim, b.claim) })
	isTaken := map[[2]string]bool{}
	for _, x := range candidates {
		if isTaken[[2]string(x.people)] {
			needsAuthors = true
			continue
		}
		x.pair, isTaken[[2]string(x.people)] = x.people, true
	}
	c.hasPairs = true
	return needsAuthors
}
