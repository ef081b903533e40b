package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/bench"
	"github.com/starling-realtime/starling/bench/dialect"
)

func TestMessagesAreJSON(t *testing.T) {
	payload := dialect.AppendPayload(nil, dialect.Mark{Stream: 1, Seq: 2, At: 3}, 100)
	for name, d := range dialects() {
		messages := [][]byte{d.Join(nil, 1, "c1", "", nil), d.Leave(nil, 2, "c1"), d.Publish(nil, 3, "c1", payload, true)}
		for _, msg := range messages {
			if name == "socketio" {
				msg = bytes.TrimLeft(msg, "0123456789") // the packet's type and ID
			}
			require.True(t, json.Valid(msg), "%s: %s", name, msg)
		}
	}
}

func TestRead(t *testing.T) {
	for msg, want := range map[string]dialect.Kind{
		`{"id":1,"connect":{"client":"x"}}`:                                  dialect.Ready,
		`{"id":2,"subscribe":{}}`:                                            dialect.Joined,
		`{"id":3,"error":{"code":103,"message":"permission denied"}}`:        dialect.Refused,
		`{"push":{"channel":"c1","join":{"info":{"user":"","client":"x"}}}}`: dialect.Appeared,
		`{}`:                    dialect.Answer,
		`{"id":3,"publish":{}}`: dialect.Other,
	} {
		require.Equal(t, want, centrifugo{}.Read([]byte(msg)).Kind, msg)
	}
	for msg, want := range map[string]dialect.Kind{
		`0{"sid":"x"}`: dialect.Other, `40{"sid":"x"}`: dialect.Ready, `431[]`: dialect.Joined,
		`2`: dialect.Answer, `44{}`: dialect.Refused,
	} {
		require.Equal(t, want, socketio{}.Read([]byte(msg)).Kind, msg)
	}
}

func TestTinode(t *testing.T) {
	for msg, want := range map[string]dialect.Message{
		`{"ctrl":{"id":"hi","params":{"ver":"0.25"},"code":201}}`:       {Kind: dialect.Ready},
		`{"ctrl":{"id":"join","topic":"grp1","code":200}}`:              {Kind: dialect.Joined},
		`{"ctrl":{"id":"join","code":403}}`:                             {Kind: dialect.Refused},
		`{"ctrl":{"id":"17","params":{"seq":3},"code":202}}`:            {Kind: dialect.Stored, At: 17},
		`{"ctrl":{"id":"17","code":503}}`:                               {Kind: dialect.Refused},
		`{"info":{"topic":"grp1","what":"read","from":"usr1","seq":3}}`: {},
		`{"data":{"topic":"grp1","seq":3,"content":{}}}`: {
			Kind: dialect.Delivery, Answer: []byte(`{"note":{"topic":"grp1","what":"read","seq":3}}`),
		},
	} {
		require.Equal(t, want, tinode{}.Read([]byte(msg)), msg)
	}
	payload := dialect.AppendPayload(nil, dialect.Mark{At: 17}, 100)
	require.Contains(t, string(tinode{}.Publish(nil, 1, "grp1", payload, true)), `"id":"17"`)
}

func TestAppSaysWhatIsMissing(t *testing.T) {
	dir := t.TempDir()
	server := filepath.Join(dir, "tinode")
	require.NoError(t, os.Symlink(os.Args[0], server))
	for want, o := range map[string]options{
		"--tinode: must be the path":   {work: "app", systems: "tinode", tinode: server + "-0"},
		`tinode-db": stat`:             {work: "app", systems: "tinode", tinode: server},
		"--postgres: must be a folder": {work: "app", systems: "starling", roomSize: 2, postgres: dir},
		"--room-size is 7":             {work: "app", systems: "starling", roomSize: 7},
		"for --work app, not socketio": {work: "app", systems: "starling,socketio"},
		"filled requires --work app":   {work: "chat", systems: "filled"},
		"tinode requires --work app":   {work: "chat", systems: "tinode"},
	} {
		require.ErrorContains(t, compare(t.Context(), &o), want)
	}
}

func TestTableOfAWholeChat(t *testing.T) {
	var out bytes.Buffer
	writeTable(&out, []string{"a"}, []*bench.Report{{
		Scenario: "app", Server: &bench.Cost{CPU: 1, DatabaseCPU: 3, CPUPerMessage: 400},
		Traffic: &bench.Traffic{Replies: &bench.Quantiles{P50: 2, P99: 9}},
	}})
	require.Contains(t, out.String(), "| CPU µs/message | 400 |\n| % of it in the database | 75 |\n")
	require.Contains(t, out.String(), "| answers p50 ms | 2 |\n| answers p99 ms | 9 |\n")
}

// The ratio is the median of the ratios in each round, not the ratio of the medians.
func TestTable(t *testing.T) {
	report := func(system string, p99 float64) *bench.Report {
		q := &bench.Quantiles{P50: 1, P99: p99}
		return &bench.Report{
			Scenario: "fanout", System: system, Traffic: &bench.Traffic{Latency: q}, Faults: []string{"loss"},
		}
	}
	var out bytes.Buffer
	writeTable(&out, []string{"a", "b"}, []*bench.Report{
		report("a", 1), report("b", 2), report("a", 10), report("b", 100), report("a", 3), report("b", 3),
	})
	require.Contains(t, out.String(), "| | a | b | ratio to b |\n|---|---|---|---|\n")
	require.Contains(t, out.String(), "| p99 ms | 3 | 3 | 0.5 |\n")
	require.Contains(t, out.String(), "b, round 2: loss")
}
