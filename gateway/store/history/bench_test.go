package history

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// BenchmarkArchive publishes messages with 200 bytes, of which at most 20,000 wait for the
// database.
func BenchmarkArchive(b *testing.B) {
	server := postgrestest.Start(b)
	db, err := postgres.Open(postgres.Config{
		URL: func() (string, error) { return server.URL(), nil }, Cluster: "bench",
	})
	require.NoError(b, err)
	b.Cleanup(db.Close)
	h := New(Config{
		Boot: 1, Bytes: 64 << 20, DB: db,
		Rules:    []Rule{{Channels: []string{"*"}, Messages: 100, Age: time.Hour, Bytes: 1 << 20, Keep: time.Hour}},
		Compile:  func([]string) func(string) bool { return func(string) bool { return true } },
		Remember: func(_, _, _, mid string, _ time.Time) (string, bool) { return mid, false },
	})
	u := hub.New(hub.Options{History: h})
	h.Start(u)
	h.Begin()
	running := make(chan struct{})
	go func() {
		defer close(running)
		h.Run(b.Context())
	}()
	b.Cleanup(func() { <-running })
	h.AwaitReady(b.Context())

	waiting, text := make(chan struct{}, 20_000), strings.Repeat("x", 198)
	var partial atomic.Int64
	stored := func(isPartial bool) {
		if isPartial {
			partial.Add(1)
		}
		<-waiting
	}
	for i := 0; b.Loop(); i++ {
		waiting <- struct{}{}
		mid := fmt.Sprintf("3w5e11264sgsf-%d", i)
		_, err := u.Publish(fmt.Sprint("chat:", i%1000), "chat", text, hub.PublishOptions{MID: mid, OnStored: stored})
		require.NoError(b, err)
	}
	for range cap(waiting) { // until nothing waits
		waiting <- struct{}{}
	}
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "messages/s")
	b.ReportMetric(float64(partial.Load()), "partial")
}

// BenchmarkUnread counts the unread messages of 1,000 channels with 200 messages each.
func BenchmarkUnread(b *testing.B) {
	const channels, each = 1000, 200
	names := make([]string, channels)
	for i := range names {
		names[i] = fmt.Sprint("chat:", i)
	}
	count := func(b *testing.B, h *History) {
		b.Helper()
		for b.Loop() {
			unread, _, _, err := h.Unread(b.Context(), "bob", names)
			require.NoError(b, err)
			require.Equal(b, MaxUnread, unread[names[channels-1]])
		}
	}
	cfg := Config{
		Boot: 1, Bytes: 1 << 30, Rules: []Rule{{Channels: []string{"*"}, Messages: each, Age: time.Hour, Bytes: 1 << 20}},
		Compile:  func([]string) func(string) bool { return func(string) bool { return true } },
		Remember: func(_, _, _, mid string, _ time.Time) (string, bool) { return mid, false },
	}
	b.Run("memory", func(b *testing.B) {
		h := New(cfg)
		u := hub.New(hub.Options{History: h})
		h.Start(u)
		h.Begin()
		for i := range channels * each {
			_, err := u.Publish(names[i%channels], "chat", "hello", hub.PublishOptions{MID: fmt.Sprint("m-", i), From: "ann"})
			require.NoError(b, err)
		}
		count(b, h)
	})
	b.Run("database", func(b *testing.B) {
		server := postgrestest.Start(b)
		db, err := postgres.Open(postgres.Config{
			URL: func() (string, error) { return server.URL(), nil }, Cluster: "bench",
		})
		require.NoError(b, err)
		b.Cleanup(db.Close)
		require.NoError(b, db.Prepare(b.Context()))
		for i := range each {
			batch := &postgres.Batch{}
			for j, name := range names {
				batch.Messages = append(batch.Messages, message.Message{
					MID: fmt.Sprint("m-", i*channels+j), Channel: name, Type: "chat", From: "ann", Payload: []byte(`"hello"`),
					At: time.Now().UnixMilli(), Boot: 2, Number: uint64(i*channels + j + 1),
				})
			}
			_, err := db.Write(b.Context(), batch)
			require.NoError(b, err)
		}
		kept := cfg
		kept.DB, kept.Rules = db, []Rule{cfg.Rules[0]}
		kept.Rules[0].Keep = time.Hour
		h := New(kept)
		h.Start(hub.New(hub.Options{History: h}))
		h.Begin()
		count(b, h)
	})
}
