package bench

import (
	"time"

	"github.com/starling-realtime/starling/bench/load"
	"github.com/starling-realtime/starling/internal/proc"
)

// A Report contains the results of a run. Times are in seconds unless the name says otherwise,
// sizes in bytes.
type Report struct {
	Scenario string `json:"scenario"`
	Server   *Cost  `json:"serverCost,omitempty"`
	// System, Version and Machine identify the server and the machine.
	System  string    `json:"system"`
	Version string    `json:"version,omitempty"`
	Machine string    `json:"machine"`
	Started time.Time `json:"started"`
	Loaders int       `json:"loaders"`
	WarmUp  float64   `json:"warmUp"`
	// Duration is the duration of the measurement.
	Duration float64 `json:"duration"`

	Connections int     `json:"connections"`
	NotOpened   int     `json:"notOpened"`
	Opening     Opening `json:"opening"`
	// Missed is the number of messages that were published before the connections reconnected. Those
	// that did not receive all of them count as NotOpened.
	Missed int     `json:"missed,omitempty"`
	Memory *Memory `json:"memory,omitempty"`
	// RestingCores is the server's CPU while the connections are open but nothing is published. It
	// includes the database's, if that is known.
	RestingCores float64 `json:"restingCores,omitempty"`
	// Traffic is nil if nothing was published.
	Traffic *Traffic `json:"traffic,omitempty"`
	// Probe is the latency of other connections' messages while the scenario's connections were
	// opened.
	Probe *Quantiles `json:"probe,omitempty"`
	// Answers is only set by [Streaming], which has no other results.
	Answers *AnswerReport `json:"answers,omitempty"`

	// Faults are guarantees that were broken.
	Faults []string `json:"faults,omitempty"`
	// Notes are other remarks. Unknown lists what could not be measured, and why.
	Notes   []string `json:"notes,omitempty"`
	Unknown []string `json:"unknown,omitempty"`
}

// An Opening describes how the connections were opened. After a reconnect storm, it describes the
// reconnects, including the messages that the connections had missed.
type Opening struct {
	Seconds   float64 `json:"seconds"`
	PerSecond float64 `json:"perSecond"`
	// CPU is the server's CPU time, and PerCPUSecond the number of connections per second of it.
	// Both are 0 if unknown.
	CPU          float64 `json:"cpu,omitempty"`
	PerCPUSecond float64 `json:"perCpuSecond,omitempty"`
	// Latency is the time from when a connection was due until it had joined its channels.
	Latency *Quantiles `json:"latency"`
	// Asked is nil without a backend.
	Asked *Asked `json:"asked,omitempty"`
}

// Memory is the server's resident memory.
type Memory struct {
	Before int64 `json:"before"`
	After  int64 `json:"after"`
	// PerConnection is the growth per connection. AfterGC is the same after a garbage collection.
	PerConnection float64 `json:"perConnection"`
	AfterGC       float64 `json:"afterGc,omitempty"`
	// PerEntry is the growth per presence entry on a gateway that only holds remote ones.
	PerEntry float64 `json:"perEntry,omitempty"`
}

// Traffic describes the messages during the measurement.
type Traffic struct {
	// Offered is the target number of publishes or joins per second. 0 means as fast as possible.
	Offered       float64 `json:"offered"`
	SentPerSecond float64 `json:"sentPerSecond"`
	// Deliveries is the number of messages received during the measurement.
	Deliveries          uint64  `json:"deliveries"`
	DeliveriesPerSecond float64 `json:"deliveriesPerSecond"`
	// BytesPerMessage is what all clients receive because of one message. Only [App] sets it.
	BytesPerMessage float64 `json:"bytesPerMessage,omitempty"`
	// Expected and Missing count deliveries of the whole run, including the warm-up.
	Expected uint64     `json:"expected"`
	Missing  int64      `json:"missing"`
	Latency  *Quantiles `json:"latency"`
	// Replies is the time until publishes were stored, if the scenario requests replies.
	Replies *Quantiles `json:"replies,omitempty"`
	// Lateness is how late the load generators sent messages. It is included in Latency.
	Lateness *Quantiles `json:"lateness"`
	// Asked includes the warm-up. It is nil without a backend.
	Asked *Asked `json:"asked,omitempty"`
}

// Quantiles summarize a distribution of times in milliseconds.
type Quantiles struct {
	Count int64   `json:"count"`
	P50   float64 `json:"p50"`
	P90   float64 `json:"p90"`
	P99   float64 `json:"p99"`
	P999  float64 `json:"p999"`
	Max   float64 `json:"max"`
}

func quantiles(h load.Histogram) *Quantiles {
	if h.Histogram == nil || h.TotalCount() == 0 {
		return nil
	}
	at := func(q float64) float64 { return float64(h.ValueAtQuantile(q)) / 1e6 }
	return &Quantiles{h.TotalCount(), at(50), at(90), at(99), at(99.9), float64(h.Max()) / 1e6}
}

// Cost is the server's resource usage during the measurement.
type Cost struct {
	// CPU is the CPU time in seconds. Cores is the average number of busy cores.
	CPU   float64 `json:"cpu"`
	Cores float64 `json:"cores"`
	// CPUPerDelivery is in microseconds. WritesPerDelivery and ReadsPerDelivery count system calls.
	CPUPerDelivery    float64 `json:"cpuPerDelivery"`
	WritesPerDelivery float64 `json:"writesPerDelivery"`
	ReadsPerDelivery  float64 `json:"readsPerDelivery"`
	// DatabaseCPU is the database's CPU time in seconds, or 0 if it is unknown. CPUPerMessage is in
	// microseconds, and is the only other value that includes it. Only [Chat] and [App] set that.
	DatabaseCPU   float64 `json:"databaseCpu,omitempty"`
	CPUPerMessage float64 `json:"cpuPerMessage,omitempty"`

	reads, writes int64
}

func newCost(u proc.Usage, d time.Duration) *Cost {
	return &Cost{CPU: seconds(u.CPU), Cores: seconds(u.CPU) / seconds(d), reads: u.Reads, writes: u.Writes}
}

func (c *Cost) divide(deliveries uint64) {
	n := float64(max(1, deliveries))
	c.CPUPerDelivery = c.CPU * 1e6 / n
	c.WritesPerDelivery, c.ReadsPerDelivery = float64(c.writes)/n, float64(c.reads)/n
}

func seconds(d time.Duration) float64 { return d.Seconds() }

func (r *Report) describe(o *Options) {
	r.Scenario, r.System, r.Version = o.Scenario.Name, o.Server.Name, o.Server.Version
	r.Machine = machine()
	r.Started = time.Now().UTC().Truncate(time.Second)
	r.Loaders, r.WarmUp, r.Duration = o.Loaders, seconds(o.WarmUp), seconds(o.Duration)
}
