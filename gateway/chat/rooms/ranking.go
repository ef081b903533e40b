package rooms

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/starling-realtime/starling/gateway/base/protocol"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// maxUnranked is how many channels the statement for a page sorts itself.
const maxUnranked = 100

// A ranking is the order of a large inbox at the time of its first page. With it, later pages only
// read their own entries, and those that may have moved since. inboxes.mu protects it.
type ranking struct {
	// order is nil until it is loaded, and never changes afterwards.
	order []postgres.Rank
	moved map[string]bool
}

// compareRanks orders entries as pages list them.
func compareRanks(a, b postgres.Rank) int {
	return cmp.Or(cmp.Compare(b.At, a.At), cmp.Compare(a.Channel, b.Channel))
}

func rankOf(c protocol.Cursor) postgres.Rank { return postgres.Rank{Channel: c.Name, At: c.UnixMilli} }

// move records that an entry may have another place, or all. The caller holds inboxes.mu.
func (box *inbox) move(channel string) {
	switch {
	case box.ranking == nil:
	case channel == everything || len(box.ranking.moved) == maxUnranked:
		box.ranking = nil
	default:
		box.ranking.moved[channel] = true
	}
}

// ranking returns an inbox's ranking. It makes a new one if there is none, or if mustBeNew is set.
func (in *inboxes) ranking(box *inbox, mustBeNew bool) (r *ranking, isNew bool, err error) {
	in.mu.Lock()
	r = box.ranking
	isNew = mustBeNew || r == nil || r.order == nil
	in.mu.Unlock()
	if isNew {
		r, err = in.rankings.Ask(in.ctx, box.member, box)
	}
	return r, isNew, err
}

// rank makes the rankings of inboxes.
func (in *inboxes) rank(ctx context.Context, boxes []*inbox) ([]*ranking, error) {
	list := make([]*ranking, len(boxes))
	for i, box := range boxes {
		list[i] = &ranking{moved: make(map[string]bool)}
		in.mu.Lock()
		box.ranking = list[i]
		in.mu.Unlock()
		order, err := in.opts.DB.Ranks(ctx, box.member)
		if err != nil {
			return nil, err
		}
		slices.SortFunc(order, compareRanks)
		in.mu.Lock()
		list[i].order = order
		in.mu.Unlock()
	}
	return list, nil
}

// candidates returns the channels among which the next entries of a query are. If others follow
// them, end is the place up to which the result is complete.
func (w *Watcher) candidates(r *ranking, q InboxQuery, entries int) (channels []string, end protocol.Cursor) {
	w.all.mu.Lock()
	order, moved, may := r.order, maps.Clone(r.moved), w.may
	w.all.mu.Unlock()
	if q.After.Name != "" {
		i, isFound := slices.BinarySearchFunc(order, rankOf(q.After), compareRanks)
		if isFound {
			i++
		}
		order = order[i:]
	}
	var last postgres.Rank
	for _, rank := range order {
		isListed := w.all.opts.History.IsKept(rank.Channel) && may(rank.Channel, rank.Role)
		if moved[rank.Channel] || !isListed || rank.IsHidden && !q.WithHidden {
			continue
		}
		if len(channels) == entries {
			end = protocol.Cursor{Name: last.Channel, UnixMilli: last.At}
			break
		}
		channels, last = append(channels, rank.Channel), rank
	}
	return w.listed(slices.AppendSeq(channels, maps.Keys(moved))), end
}
