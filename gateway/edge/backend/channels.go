package backend

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/starling-realtime/starling/gateway/edge/httpapi"
)

// Channels implements [httpapi.Backend]. Every gateway knows the presence of all, but connections
// must be counted on each.
func (b *Backend) Channels(
	ctx context.Context, match func(name string) bool, after string, limit int,
) (httpapi.ChannelPage, error) {
	list, more := b.opts.Hub.ChannelsMatching(match, after, limit)
	page := httpapi.ChannelPage{Channels: make([]httpapi.ChannelCount, len(list)), More: more}
	names := make([]string, len(list))
	for i, c := range list {
		names[i] = c.Name
		page.Channels[i] = httpapi.ChannelCount{Name: c.Name, MemberCount: c.Members}
	}
	counts, missing, err := b.countConnections(ctx, names)
	if err != nil {
		return httpapi.ChannelPage{}, err
	}
	for i, n := range counts {
		page.Channels[i].Connections = n
	}
	page.Missing = missing
	return page, nil
}

// Channel implements [httpapi.Backend].
func (b *Backend) Channel(ctx context.Context, name string) (httpapi.Channel, error) {
	counts, missing, err := b.countConnections(ctx, []string{name})
	if err != nil {
		return httpapi.Channel{}, err
	}
	typing := b.opts.Hub.TypingMembers(name)
	slices.Sort(typing)
	return httpapi.Channel{
		Name: name, MemberCount: b.opts.Hub.MemberCount(name), Connections: counts[0],
		Typing: orEmpty(typing), Missing: missing,
	}, nil
}

// Members implements [httpapi.Backend].
func (b *Backend) Members(_ context.Context, channel, after string, limit int) (httpapi.MemberPage, error) {
	all := b.opts.Hub.Presence(channel)
	page := httpapi.MemberPage{MemberCount: len(all)}
	slices.Sort(all)
	from, found := slices.BinarySearch(all, after)
	if found {
		from++
	}
	all = all[from:]
	if page.More = len(all) > limit; page.More {
		all = all[:limit]
	}
	page.Members = orEmpty(all)
	page.Data = rawJSON(b.opts.Hub.DataOf(channel, all))
	return page, nil
}

func rawJSON(texts map[string]string) map[string]json.RawMessage {
	values := make(map[string]json.RawMessage, len(texts))
	for name, text := range texts {
		values[name] = json.RawMessage(text)
	}
	return values
}

// orEmpty makes sure that an empty list is encoded as [] and not as null.
func orEmpty[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}

// A connectionsRequest asks for the number of connections in each channel.
type connectionsRequest struct {
	Channels []string `json:"channels"`
}

type connectionsReply struct {
	Connections []int `json:"connections"`
}

// handleConnections counts this gateway's connections.
func (b *Backend) handleConnections(q connectionsRequest) connectionsReply {
	counts := make([]int, len(q.Channels))
	for i, name := range q.Channels {
		counts[i] = b.opts.Hub.ConnectionCount(name)
	}
	return connectionsReply{counts}
}

// countConnections counts the connections on all gateways.
func (b *Backend) countConnections(ctx context.Context, channels []string) ([]int, []httpapi.Missing, error) {
	counts := make([]int, len(channels))
	if len(channels) == 0 {
		return counts, nil, nil
	}
	missing, err := Each(ctx, b, askConnections, connectionsRequest{channels}, func(answer connectionsReply) {
		for i, n := range answer.Connections[:min(len(counts), len(answer.Connections))] {
			counts[i] += n
		}
	})
	return counts, missing, err
}
