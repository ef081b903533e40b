package rooms

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

const (
	// maxUnranked is how many channels the statement for a page sorts itself.
	maxUnranked = 100
	// rankingLife is how long a ranking outlives a backend's request.
	rankingLife = 10 * time.Second
)

// A ranking is the order of a large inbox at the time of its first page. With it, later pages only
// read their own entries, and those that may have moved since. inboxes.mu protects it.
type ranking struct {
	// order is nil until it is loaded, and never changes afterwards.
	order []postgres.Rank
	moved map[string]bool
	began time.Time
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

// ranking returns an inbox's ranking. It makes a new one unless one has begun since a time.
func (in *inboxes) ranking(box *inbox, since time.Time) (r *ranking, isNew bool, err error) {
	in.mu.Lock()
	r = box.ranking
	isNew = r == nil || r.order == nil || !r.began.After(since)
	in.mu.Unlock()
	if isNew {
		r, err = in.rankings.Ask(in.ctx, box.member, box)
	}
	return r, isNew, err
}

// closeAfterNextPages closes a backend's watcher. One of them stays for a while, so that the next
// pages find the ranking, unless clients could need the room.
func (w *Watcher) closeAfterNextPages() {
	in, box := w.all, w.inbox
	in.mu.Lock()
	stays := box.ranking != nil && !box.awaitsPages && int(in.watched.Load()) <= in.opts.MaxWatched/2
	box.awaitsPages = box.awaitsPages || stays
	in.mu.Unlock()
	if !stays {
		w.close()
		return
	}
	time.AfterFunc(rankingLife, func() {
		in.mu.Lock()
		box.awaitsPages = false
		in.mu.Unlock()
		w.close()
	})
}

// rank makes the rankings of inboxes.
func (in *inboxes) rank(ctx context.Context, boxes []*inbox) ([]*ranking, error) {
	list := make([]*ranking, len(boxes))
	for i, box := range boxes {
		list[i] = &ranking{moved: make(map[string]bool), began: time.Now()}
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
