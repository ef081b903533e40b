package history

import (
	"context"
	"errors"
	"slices"

	"github.com/starling-realtime/starling/gateway/base/message"
	"github.com/starling-realtime/starling/gateway/mesh/ask"
	"github.com/starling-realtime/starling/hub"
)

// Gateways don't remove a message from their memory at the same moment. In a channel that is not
// kept, one gateway can still show a message when another one is asked to delete it.

// askFind returns a message and its copies, without payloads. It is part of the mesh's wire format.
const askFind ask.Kind[findRequest, []foundMessage] = "message.find"

// maxFinds limits the open questions, so that requests for unknown IDs cannot fill the links.
const maxFinds = 4

type findRequest struct {
	Channel string `json:"channel"`
	MID     string `json:"mid"`
}

type foundMessage struct {
	Boot   uint64         `json:"boot"`
	Record message.Record `json:"record"`
}

// UseCluster lets the history ask other gateways, and answer them. Call it before the cluster
// starts. h and cluster may be nil.
func (h *History) UseCluster(cluster ask.Cluster, answers ask.Handlers) {
	if h != nil {
		h.cluster = cluster
		askFind.Answer(answers, h.answerFind)
	}
}

// A Target is a message for [History.Change].
type Target struct {
	*message.Message
	// copies are those that other gateways have reported.
	copies []message.Message
	// mayLackCopies is set if a gateway did not answer.
	mayLackCopies bool
}

// FindTarget is like [History.Find], but asks the other gateways if the message or a copy of it may
// only be in their memory. A message from them has no payload.
func (h *History) FindTarget(ctx context.Context, channel, mid string) (Target, error) {
	m, err := h.Find(ctx, channel, mid)
	isMissing := errors.Is(err, ErrNotFound) && !h.IsKept(channel)
	mustAsk := isMissing || err == nil && h.mayHaveCopiesElsewhere(m)
	if !mustAsk {
		return Target{Message: m}, err
	}
	list, err := h.findElsewhere(ctx, findRequest{Channel: channel, MID: mid})
	target := Target{Message: m, mayLackCopies: err != nil}
	for _, x := range list {
		if x.MID != mid {
			target.copies = append(target.copies, x)
		} else if isMissing {
			target.Message = &x
		}
	}
	switch {
	case target.Message != nil:
		return target, nil
	case err != nil:
		return Target{}, ErrBehind
	}
	return Target{}, ErrNotFound
}

// mayHaveCopiesElsewhere reports whether other gateways may still show a copy of a message that has
// left this one's memory. Open messages stay in memory.
func (h *History) mayHaveCopiesElsewhere(m *message.Message) bool {
	return h.log.MayBeRetried(m.Channel, m.At) && !h.IsKept(m.Channel) && !m.IsOpen() && len(h.copiesOf(m)) == 0
}

// findElsewhere returns the latest version of each copy that another gateway has. If a gateway does
// not answer, it returns an error and the copies of the others.
func (h *History) findElsewhere(ctx context.Context, q findRequest) ([]message.Message, error) {
	var replicas []hub.Boot
	for _, p := range h.log.View().Peers {
		if p.Replica {
			replicas = append(replicas, p.Boot)
		}
	}
	if len(replicas) == 0 {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), syncTimeout)
	defer cancel()
	if !h.finds.Enter(ctx) {
		return nil, ctx.Err()
	}
	defer h.finds.Leave()
	results, err := askFind.Ask(ctx, h.cluster, q, replicas...)
	if err != nil {
		return nil, err
	}
	var list []message.Message
	for _, r := range results {
		if r.Err != nil && !errors.Is(r.Err, ask.ErrUnknownKind) { // ba286212 lacks the question
			err = r.Err
		}
		for _, found := range r.Answer {
			m, err := found.Record.Decode(hub.Boot(found.Boot))
			if err != nil {
				return nil, err
			}
			list = addVersion(list, m)
		}
	}
	return list, err
}

// addVersion adds a message to a list, or updates the version that the list has.
func addVersion(list []message.Message, m message.Message) []message.Message {
	i := slices.IndexFunc(list, func(x message.Message) bool { return x.Position == m.Position })
	if i < 0 {
		return append(list, m)
	}
	message.Apply(&list[i], &m)
	return list
}

// answerFind answers [askFind].
func (h *History) answerFind(q findRequest) (list []foundMessage) {
	m, found := h.log.Find(q.Channel, q.MID)
	if !found {
		return nil
	}
	for _, x := range slices.Insert(h.copiesOf(&m), 0, m) {
		x.Payload = nil
		list = append(list, foundMessage{Boot: uint64(x.Boot), Record: x.Record()})
	}
	return list
}
