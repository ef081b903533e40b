package history

import (
	"context"
	"errors"
	"regexp"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/hub"
)

// Gateways don't remove a message from their memory at the same moment. In a channel that is not
// kept, one gateway can still show a message when another one is asked to delete it.

// maxFinds limits the unanswered [FindRequest] calls, so that requests for unknown IDs cannot fill
// the links.
const maxFinds = 4

// A FindRequest asks another gateway for a message and its copies. It is part of the mesh's wire
// format.
type FindRequest struct {
	Channel string `json:"channel"`
	MID     string `json:"mid"`
}

// A FoundMessage is one of the answers to a [FindRequest]. It has no payload.
type FoundMessage struct {
	Boot   uint64         `json:"boot"`
	Record message.Record `json:"record"`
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
// only be in their memory. A message from them has no payload. It also waits for a message that
// starling.publish has committed, which would otherwise appear after its deletion found nothing.
func (h *History) FindTarget(ctx context.Context, channel, mid string) (Target, error) {
	target, err := h.findPublished(ctx, channel, mid)
	if !errors.Is(err, ErrNotFound) || !h.isFromOutbox(mid) {
		return target, err
	}
	if err := h.awaitOutbox(ctx, channel); err != nil {
		return Target{}, err
	}
	return h.findPublished(ctx, channel, mid)
}

// gatewayMID matches the IDs that gateways create: a random boot ID and a counter, in base 36.
var gatewayMID = regexp.MustCompile(`^[0-9a-z]{6,13}-[0-9a-z]{1,13}$`)

// Forgotten returns a target for deleting a message that [History.FindTarget] has not found, but
// that subscribers may still show. It returns false if there can be no such message.
func (h *History) Forgotten(channel, mid string) (_ Target, ok bool) {
	isID := gatewayMID.MatchString(mid) || dedupe.IsOutboxID(mid)
	if !isID || h.IsKept(channel) || !h.log.MayHaveForgotten(channel) {
		return Target{}, false
	}
	// Logs tell changes apart by their message's position, so all gateways must make up the same one.
	// They refuse entries without a type.
	position := message.Position{Number: xxhash.Sum64String(channel + " " + mid)}
	return Target{Message: &message.Message{Position: position, Channel: channel, MID: mid, Type: "unknown"}}, true
}

// findPublished is [History.FindTarget] without the outbox.
func (h *History) findPublished(ctx context.Context, channel, mid string) (Target, error) {
	m, err := h.Find(ctx, channel, mid)
	isMissing := errors.Is(err, ErrNotFound) && !h.IsKept(channel)
	mustAsk := isMissing || err == nil && h.mayHaveCopiesElsewhere(m)
	if !mustAsk {
		return Target{Message: m}, err
	}
	list, err := h.findElsewhere(ctx, FindRequest{Channel: channel, MID: mid})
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
func (h *History) findElsewhere(ctx context.Context, q FindRequest) ([]message.Message, error) {
	var replicas []hub.Boot
	for _, p := range h.log.View().Peers {
		if p.Replica {
			replicas = append(replicas, p.Boot)
		}
	}
	if len(replicas) == 0 || h.cfg.AskToFind == nil {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), syncTimeout)
	defer cancel()
	if !h.finds.Enter(ctx) {
		return nil, ctx.Err()
	}
	defer h.finds.Leave()
	answers, unanswered := h.cfg.AskToFind(ctx, q, replicas)
	var list []message.Message
	for _, found := range answers {
		m, err := found.Record.Decode(hub.Boot(found.Boot))
		if err != nil {
			return nil, err
		}
		list = addVersion(list, m)
	}
	return list, unanswered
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

// AnswerFind answers [Config.AskToFind] of another gateway.
func (h *History) AnswerFind(q FindRequest) (list []FoundMessage) {
	m, found := h.log.Find(q.Channel, q.MID)
	if !found {
		return nil
	}
	for _, x := range slices.Insert(h.copiesOf(&m), 0, m) {
		x.Payload = nil
		list = append(list, FoundMessage{Boot: uint64(x.Boot), Record: x.Record()})
	}
	return list
}
