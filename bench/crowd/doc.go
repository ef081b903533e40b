// Package crowd measures one gateway with as many people as docs/performance.md claims. It needs
// Linux, 10 GB of memory, and an open files limit (ulimit -n) a few hundred above the people.
//
//	MEASURE=1 go test ./bench/crowd -v -timeout 30m -people 18000 -duration 10m
//	MEASURE=1 go test ./bench/crowd -v -people 300 -duration 1m -distance 50ms
package crowd
