package history

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/sleep"
	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/dedupe"
	"github.com/starling-realtime/starling/gateway/store/history/archiver"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/hub"
)

// These tests use the parts of a history alone, without a hub, a mesh or a database.

// keptLog returns the log of a gateway that keeps the channel "kept", and has not started.
func keptLog() *log.Log {
	return log.New(log.Config{
		Self: 1, Now: time.Now, Rules: []Rule{{Keep: time.Hour}},
		Compile: func([]string) func(string) bool { return func(channel string) bool { return channel == "kept" } },
	})
}

func TestAnEndIsReportedOnceUnlessAnotherChangeWins(t *testing.T) {
	change := func(kind message.Kind, at int64) *message.Message {
		return &message.Message{
			Channel: "r", MID: "m", IsChange: true, Growth: &message.Growth{}, Payload: []byte(`{"state":"done"}`),
			Change: message.Change{Kind: kind, Rev: 1, Position: message.Position{At: at, Boot: 1, Number: 1}},
		}
	}
	for name, tt := range map[string]struct {
		other   *message.Message
		reports int
	}{
		"a later end":    {change(message.Edit, 3), 1},
		"an earlier end": {change(message.Edit, 1), 0},
		"an erasure":     {change(message.Erase, 3), 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			reports := 0
			e := newEndReporter(func(*hub.Event) { reports++ })
			e.hold(change(message.Edit, 2), func() bool { return false })
			require.True(t, e.reportDue(), "it waits for the other gateways")
			require.Zero(t, reports)
			e.checkRival(tt.other)
			require.True(t, e.await(t.Context(), "m"))
			e.flush()
			assert.Equal(t, tt.reports, reports, name)
		})
	}
}

func TestOnlyValidKeysOutliveTheirMessages(t *testing.T) {
	k := newKeyStore(&Config{Remember: dedupe.New().Learn})
	k.log, k.hasPeers = keptLog(), true
	remove := func(channel, mid, key string, age time.Duration) {
		m := message.Message{
			Channel: channel, Type: "chat", From: "ann", MID: mid, Key: key,
			At: time.Now().Add(-age).UnixMilli(),
		}
		k.saveKey(channel, log.Stored{Position: m.Position, Record: m.Record()}, age, false)
	}
	for key, age := range map[string]time.Duration{"valid": time.Second, "expired": dedupe.TTL} {
		remove("r", "m", key, age)
		_, isSaved := k.publishes.Get(dedupe.ErasedKey("ann", key), "r")
		assert.Equal(t, key == "valid", isSaved, key)
	}
	for _, channel := range []string{"r", "kept"} {
		remove(channel, "row", "row", time.Hour)
		_, isSaved := k.outboxRows.Get("row", channel)
		assert.Equal(t, channel == "r", isSaved, "the outbox finds kept messages in the table")
	}
}

func TestOptionalReadsWaitLongerForABusyTableThanForOneThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &rowReader{archiver: archiver.New(archiver.Config{Log: keptLog(), Logger: slog.New(slog.DiscardHandler)})}
		for pagesEvery, want := range map[time.Duration]time.Duration{time.Hour: tryTimeout, tryTimeout / 3: tryLongest} {
			begin := time.Now()
			err := r.tryRead(t.Context(), func(ctx context.Context) error {
				for sleep.For(ctx, pagesEvery) {
					r.notePage()
				}
				return ctx.Err()
			})
			require.Error(t, err)
			assert.Equal(t, want, time.Since(begin))
		}
	})
}

func TestNoRequestWaitsForAConfirmerThatHasStopped(t *testing.T) {
	q := &confirmer{log: keptLog(), applyToOtherIDs: func(context.Context, []*applied) error { return nil }}
	partial := make(map[string]bool)
	answer := func(name string) Answer { return Answer{Stored: func(p bool) { partial[name] = p }} }
	kept := applied{target: message.Message{Channel: "kept"}}
	q.underAllIDs(kept, answer("queued")).Stored(false)
	require.Empty(t, partial)

	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	q.run(ctx)
	q.underAllIDs(kept, answer("too late")).Stored(false)
	q.underAllIDs(applied{}, answer("not kept")).Stored(false)
	require.Equal(t, map[string]bool{"queued": false, "too late": true, "not kept": false}, partial)
}
