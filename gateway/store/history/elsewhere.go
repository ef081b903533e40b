package history

import (
	"context"
	"errors"

	"github.com/starling-realtime/starling/gateway/base/message"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/hub"
)

// Gateways don't remove a message from their memory at the same moment. In a channel that is not
// kept, one gateway can still show a message when another one is asked to delete it.

// askFind returns a message without its payload, or nil. It is part of the mesh's wire format.
const askFind ask.Kind[findRequest, *foundMessage] = "message.find"

// maxFinds limits the open questions, so that requests for unknown IDs leave room for other kinds.
const maxFinds = 4

type findRequest struct {
	Channel string `json:"channel"`
	MID     string `json:"mid"`
}

type foundMessage struct {
	Boot   uint64         `json:"boot"`
	Record message.Record `json:"record"`
}

// FindForChange is like [History.Find], but also returns a message that only other gateways still
// have in memory. That one has no payload.
func (h *History) FindForChange(ctx context.Context, channel, mid string) (*message.Message, error) {
	m, err := h.Find(ctx, channel, mid)
	if !errors.Is(err, ErrNotFound) || h.IsKept(channel) {
		return m, err
	}
	return h.findElsewhere(ctx, findRequest{Channel: channel, MID: mid})
}

func (h *History) findElsewhere(ctx context.Context, q findRequest) (*message.Message, error) {
	var replicas []hub.Boot
	for _, p := range h.log.View().Peers {
		if p.Replica {
			replicas = append(replicas, p.Boot)
		}
	}
	if len(replicas) == 0 || h.cfg.Cluster == nil {
		return nil, ErrNotFound
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), syncTimeout)
	defer cancel()
	if !h.finds.Enter(ctx) {
		return nil, ErrBehind
	}
	defer h.finds.Leave()
	results, err := askFind.Ask(ctx, h.cfg.Cluster(), q, replicas...)
	if err != nil {
		return nil, ErrBehind
	}
	return latestOf(results)
}

// latestOf returns the latest version that any gateway has.
func latestOf(results []ask.Result[*foundMessage]) (latest *message.Message, err error) {
	for _, r := range results {
		if r.Err != nil && !errors.Is(r.Err, ask.ErrUnknownKind) { // ba286212 lacks the question
			return nil, ErrBehind
		}
		if r.Answer == nil {
			continue
		}
		m, err := r.Answer.Record.Decode(hub.Boot(r.Answer.Boot))
		switch {
		case err != nil:
			return nil, ErrBehind
		case latest == nil:
			latest = &m
		case m.Position == latest.Position:
			message.Apply(latest, &m)
		}
	}
	if latest == nil {
		return nil, ErrNotFound
	}
	return latest, nil
}

// answerFind answers [askFind].
func (h *History) answerFind(q findRequest) *foundMessage {
	m, found := h.log.Find(q.Channel, q.MID)
	if !found {
		return nil
	}
	m.Payload = nil
	return &foundMessage{Boot: uint64(m.Boot), Record: m.Record()}
}
