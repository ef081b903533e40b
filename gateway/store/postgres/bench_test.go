package postgres_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// chat returns messages of 250 bytes in 1,000 channels.
func chat(first, n int) (list []message.Message) {
	text := strings.Repeat("x", 240)
	for i := range n {
		m := nth(fmt.Sprint("chat:", i%1000), first+i)
		m.Payload = fmt.Appendf(nil, "%q", text)
		list = append(list, m)
	}
	return list
}

func openBench(b *testing.B) *postgres.DB {
	b.Helper()
	return open(b, postgres.Config{URL: fixed(postgrestest.Start(b, "fsync=on").URL())})
}

func BenchmarkWrite(b *testing.B) {
	a := openBench(b)
	first := 0
	for _, size := range []int{1, 10, 100, 1000} {
		b.Run(fmt.Sprint("messages=", size), func(b *testing.B) {
			batch := postgres.Batch{}
			for b.Loop() {
				b.StopTimer()
				batch.Messages = chat(first, size)
				first += size
				b.StartTimer()
				var err error
				batch.After, err = a.Write(b.Context(), &batch)
				require.NoError(b, err)
			}
			b.ReportMetric(float64(size)*float64(b.N)/b.Elapsed().Seconds(), "messages/s")
		})
	}
}

func BenchmarkRead(b *testing.B) {
	const count = 150_000
	a := openBench(b)
	list := chat(0, count)
	for part := range slices.Chunk(list, 5000) {
		_, err := a.Write(b.Context(), &postgres.Batch{Messages: part})
		require.NoError(b, err)
	}
	b.Run("load", func(b *testing.B) {
		for b.Loop() {
			n := 0
			_, err := a.Load(b.Context(), postgres.Limits{Bytes: 1 << 30}, func(*message.Message) { n++ })
			require.NoError(b, err)
			require.Equal(b, count, n)
		}
	})
	b.Run("page", func(b *testing.B) {
		for b.Loop() {
			q := postgres.Query{Channel: "chat:7", From: list[count/2].Position, Limit: 50, Bytes: 1 << 20}
			p, err := a.Page(b.Context(), q)
			require.NoError(b, err)
			require.Len(b, p.Messages, 50)
		}
	})
}

// BenchmarkRelated reads 50 messages with their latest 20 events. Messages have 3 events in
// "chat:7" and 1,000 in "busy". "hot" has a single message with 100,000.
func BenchmarkRelated(b *testing.B) {
	for _, rows := range []int{100_000, 1_000_000} {
		b.Run(fmt.Sprint("rows=", rows), func(b *testing.B) {
			server := postgrestest.Start(b)
			a := open(b, postgres.Config{URL: fixed(server.URL())})
			const insert = `INSERT INTO starling.messages (mid, channel, at, boot, number, type, sender, payload, rev, about)
				SELECT concat(c, '-', i), c, now() + n * interval '1 ms', 1, n, 'type' || i %% 3, 'ann',
					to_json(repeat('x', CASE i %% %[3]d WHEN 0 THEN 240 ELSE 10 END)), 0,
					CASE WHEN i %% %[3]d > 0 THEN concat(c, '-', i - i %% %[3]d) END
				FROM generate_series(%[5]d, %[5]d + %[1]d - 1) n, concat(%[2]s) c, LATERAL (SELECT n / %[4]d) x (i)`
			for first := 0; first < rows; first += 50_000 {
				server.SQL(fmt.Sprintf(insert, 50_000, fmt.Sprint("'chat:', n % ", rows/1000), 4, rows/1000, first))
			}
			server.SQL(fmt.Sprintf(insert, 50*1001, "'busy'", 1001, 1, 0))
			server.SQL(fmt.Sprintf(insert, 100_001, "'hot'", 100_001, 1, 0))
			server.SQL("ANALYZE")
			for _, channel := range []string{"chat:7", "busy", "hot"} {
				b.Run(channel, func(b *testing.B) {
					fastest := time.Hour
					for b.Loop() {
						begin := time.Now()
						p, err := a.Page(b.Context(), postgres.Query{Channel: channel, Limit: 50, Bytes: 1 << 20, About: new("")})
						require.NoError(b, err)
						var list []*postgres.Related
						for _, m := range p.Messages {
							list = append(list, &postgres.Related{MID: m.MID, Count: 1000, Limit: 20})
						}
						require.NoError(b, a.Relate(b.Context(), channel, postgres.Tail{}, list, 1<<20))
						require.NotEmpty(b, list[0].Events)
						fastest = min(fastest, time.Since(begin))
					}
					b.ReportMetric(float64(fastest), "fastest-ns")
				})
			}
		})
	}
}
