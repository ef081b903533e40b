package main

import (
	"context"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

const (
	// minGCPercent is the GOGC of a gateway with many connections. It saves memory, compared with Go's
	// default of 100, and deliveries take no more CPU.
	minGCPercent = 50
	// minGarbage is how much a small heap may grow, up to maxGCPercent. Otherwise, a quiet gateway
	// spends a tenth of its CPU time on saving a few megabytes. GOMEMLIMIT still applies.
	minGarbage, maxGCPercent = 24 << 20, 400
)

// paceGC sets GOGC now and after each collection, until ctx is done.
func paceGC(ctx context.Context) {
	if ctx.Err() != nil {
		return
	}
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/stack:bytes"}}
	metrics.Read(live)
	percent := 100 * minGarbage / max(1, live[0].Value.Uint64()+live[1].Value.Uint64())
	debug.SetGCPercent(int(min(max(percent, minGCPercent), maxGCPercent)))
	runtime.AddCleanup(new(*byte), paceGC, ctx) // with a pointer, it shares no allocation
}
