package history

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// Imported messages go straight to the table, and are in no log. So each gateway stops relying on
// what its memory has of their channel, and sends a gap to subscribers and to clients that resume.

const (
	// importGapPause is the least time between two gaps in a channel, each of which makes all
	// subscribers load it again.
	importGapPause = 2 * time.Second
	// maxImported limits the channels whose latest import is remembered.
	maxImported = 50_000
)

// recentImports are the channels that have got imported messages while today's offsets were issued.
type recentImports struct {
	mu        sync.Mutex
	byChannel map[string]recentImport
	// due has the channels whose subscribers have yet to get a gap.
	due map[string]bool
	// forgotten is when byChannel was last full. Any channel may have had an import before.
	forgotten time.Time
}

type recentImport struct {
	// at is [postgres.ImportedChannel.At], and gap is when subscribers last got one.
	at  int64
	gap time.Time
}

// put records an import. The lock is held.
func (r *recentImports) put(channel string, x recentImport) {
	if len(r.byChannel) >= maxImported {
		r.byChannel, r.forgotten = nil, time.Now()
	}
	if r.byChannel == nil {
		r.byChannel = make(map[string]recentImport)
	}
	r.byChannel[channel] = x
}

// note makes a gap due, and returns true, unless the import is known.
func (r *recentImports) note(c postgres.ImportedChannel) (isNew bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	last := r.byChannel[c.Channel]
	if c.At == last.at {
		return false
	}
	r.put(c.Channel, recentImport{c.At, last.gap})
	if r.due == nil {
		r.due = make(map[string]bool)
	}
	r.due[c.Channel] = true
	return true
}

// takeDue returns the channels that must get their gap now.
func (r *recentImports) takeDue() (channels []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.due, func(channel string, _ bool) bool {
		last := r.byChannel[channel]
		if time.Since(last.gap) < importGapPause {
			return false
		}
		r.put(channel, recentImport{last.at, time.Now()})
		channels = append(channels, channel)
		return true
	})
	return channels
}

// mayFollow reports whether a channel may have got imported messages since an offset was issued.
func (r *recentImports) mayFollow(channel, offset string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.byChannel == nil {
		return false
	}
	issued := log.OffsetTime(offset)
	return r.due[channel] || issued.Before(r.byChannel[channel].gap) || issued.Before(r.forgotten)
}

// Keep returns how long the archive keeps a channel's messages, or 0 if it does not. h may be nil.
func (h *History) Keep(channel string) time.Duration {
	if !h.IsKept(channel) {
		return 0
	}
	return h.log.Rule(channel).Keep
}

// Settled returns a time up to which the archive has all live messages. h may be nil.
func (h *History) Settled() time.Time {
	behind, _ := h.ArchiveStatus()
	return time.Now().Add(-behind - log.Arrival)
}

// Imported makes this gateway show the imported messages of some channels. Repeating it has no
// effect. h may be nil.
func (h *History) Imported(ctx context.Context, list []postgres.ImportedChannel) {
	if !h.HasKeptChannels() || len(list) == 0 {
		return
	}
	h.CatchUp(ctx) // a message that arrives later would be trusted, although imported ones may follow it
	for _, c := range list {
		h.hub.WithLock(c.Channel, func() {
			if h.IsKept(c.Channel) && h.imports.note(c) {
				h.log.Invalidate(c.Channel)
			}
		})
	}
	h.sendImportGaps()
}

// sendImportGaps sends those that are due.
func (h *History) sendImportGaps() {
	channels := h.imports.takeDue()
	for _, channel := range channels {
		(*host)(h).Gap(channel, func() bool { return true })
	}
	if len(channels) > 0 {
		h.log.Sync() // so that new offsets pass that time
	}
}

// loadImports learns of the imports before this gateway's start, which clients may have slept
// through.
func (h *History) loadImports(ctx context.Context) {
	const retryPause, timeout = time.Second, 5 * time.Second
	for h.HasKeptChannels() && await(ctx, h.archiver.Reaches) {
		var list []postgres.ImportedChannel
		err := sleep.AtMost(ctx, timeout, func(ctx context.Context) (err error) {
			list, err = h.cfg.DB.RecentImports(ctx, time.Now().Add(-log.OffsetAge), maxImported)
			return err
		})
		if err == nil {
			h.imports.learn(list)
			return
		}
		if !sleep.For(ctx, retryPause) {
			return
		}
	}
}

// learn records earlier imports, listed latest first.
func (r *recentImports) learn(list []postgres.ImportedChannel) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range list {
		if _, isKnown := r.byChannel[c.Channel]; !isKnown {
			r.put(c.Channel, recentImport{gap: time.UnixMicro(c.At)})
		}
	}
	if len(list) == maxImported && r.forgotten.IsZero() {
		r.forgotten = time.UnixMicro(list[len(list)-1].At)
	}
}
