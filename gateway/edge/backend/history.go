package backend

import (
	"context"
	"encoding/json"
	"maps"
	"time"

	"github.com/starling-realtime/starling/gateway/base/fair"
	"github.com/starling-realtime/starling/gateway/chat/actions"
	"github.com/starling-realtime/starling/gateway/chat/allowance"
	"github.com/starling-realtime/starling/gateway/edge/httpapi"
	"github.com/starling-realtime/starling/gateway/store/history"
	"github.com/starling-realtime/starling/hub"
)

// maxHistoryBytes limits the messages on a page of the history, and heavyHistoryBytes while
// backends read many pages of the channel.
const maxHistoryBytes, heavyHistoryBytes = 1 << 20, 128 << 10

// History implements [httpapi.Backend]. Every gateway has the whole history. It sets q.Bytes.
func (b *Backend) History(ctx context.Context, q history.Query) (httpapi.HistoryPage, error) {
	if !b.opts.Actions.HasHistory(q.Channel) {
		problem := httpapi.Problemf(httpapi.CodeBadRequest,
			"channel %q has no history: no rule in spec.history matches", q.Channel)
		problem.Parameter = "channel"
		return httpapi.HistoryPage{}, problem
	}
	// The name is not a valid member ID.
	budget, reader := b.opts.Actions.Budget(), "\x00"+q.Channel
	if q.Bytes = maxHistoryBytes; budget.IsHeavy(reader) {
		ctx, q.Bytes = fair.Heavy(ctx), heavyHistoryBytes
	}
	var page httpapi.HistoryPage
	if q.After != "" {
		messages, offset, recovered := b.opts.Actions.After(ctx, q)
		page.Recovered = &recovered
		if recovered {
			page.Messages, page.Offset = storedMessages(messages), offset
			return page, nil
		}
	}
	leave, err := budget.Wait(ctx, actions.Read{Reader: reader}, time.Now())
	if err != nil {
		return httpapi.HistoryPage{}, problemOf(err)
	}
	defer leave()
	stored, err := b.opts.Actions.Page(fair.For(ctx, reader), q)
	if err != nil {
		return httpapi.HistoryPage{}, problemOf(err)
	}
	if cost := actions.CostOfPage(&stored.Page); cost > allowance.OrdinaryRead { // backends read for many users
		budget.Spend(reader, cost)
	}
	page.Messages, page.Offset, page.Newer = storedMessages(stored.Messages), stored.Offset, stored.Newer
	page.Partial = stored.Partial
	for i, r := range stored.Related {
		m := &page.Messages[i]
		m.Counts, m.Related = make(map[string]int), storedMessages(r.Events) // nil would omit the field
		maps.Copy(m.Counts, r.Counts)
	}
	for i, quoted := range stored.Quoted {
		page.Messages[i].Quoted = quoted
	}
	if stored.More && len(stored.Messages) > 0 {
		page.Next = stored.Messages[0].MID
	}
	return page, nil
}

func storedMessages(events []*hub.Event) []httpapi.Stored {
	list := make([]httpapi.Stored, len(events))
	for i, e := range events {
		var change hub.Change
		if e.Change != nil {
			change = *e.Change
		}
		list[i] = httpapi.Stored{
			Rev: change.Rev, Deleted: change.Deleted,
			Type: e.Type, Channel: e.Channel, From: e.From, Info: json.RawMessage(e.Info), MID: e.MID, About: e.About,
			Payload: payloadOf(e.Payload), UnixMilli: e.UnixMilli,
		}
	}
	return list
}
