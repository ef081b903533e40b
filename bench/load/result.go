package load

import (
	"maps"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// Counts describe the progress of a process.
type Counts struct {
	// Opened connections have joined their channels, and Failed ones have given up. Open is the
	// number of currently open connections.
	Opened int `json:"opened"`
	Failed int `json:"failed"`
	Open   int `json:"open"`
	// Opening and Pacing report whether these steps are still running.
	Opening bool `json:"opening"`
	Pacing  bool `json:"pacing"`
	// Sent and Delivered count messages, or joins and the resulting presence events.
	Sent      uint64 `json:"sent"`
	Delivered uint64 `json:"delivered"`
	// Answered counts the replies to publishes.
	Answered uint64 `json:"answered"`
}

// Result contains the measurements of a process.
type Result struct {
	Counts
	// Streams is the number of messages sent on each stream.
	Streams []uint32 `json:"streams"`
	// InWindow is the number of deliveries during the measurement, and SentInWindow the number of
	// messages sent.
	InWindow     uint64 `json:"inWindow"`
	SentInWindow uint64 `json:"sentInWindow"`
	// Bytes is the size of all messages that a [dialect.App] has received during the measurement.
	Bytes uint64 `json:"bytes"`
	// Reordered messages arrived after a later one of the same stream, Duplicates arrived again,
	// and Untracked ones were not expected on that connection.
	Reordered  uint64 `json:"reordered"`
	Duplicates uint64 `json:"duplicates"`
	Untracked  uint64 `json:"untracked"`
	// Gaps, Errors and Vanished count gap events, rejected requests and members that left.
	Gaps     uint64 `json:"gaps"`
	Errors   uint64 `json:"errors"`
	Vanished uint64 `json:"vanished"`
	// Ends counts connections closed by the server, by close code or error. StalledEnds counts
	// those that did not read.
	Ends        map[string]int `json:"ends"`
	StalledEnds map[string]int `json:"stalledEnds"`
	// Failures counts failed connection attempts by cause. Later attempts may have succeeded.
	Failures map[string]int `json:"failures"`
	// FirstDue is when the first connection was due, and LastOpen when the last one was open, on
	// the [Clock].
	FirstDue int64 `json:"firstDue"`
	LastOpen int64 `json:"lastOpen"`
	// Partial counts publishes during the measurement that may not be stored. In a
	// [dialect.App], it counts publishes and read positions of the whole run.
	Partial uint64 `json:"partial"`
	// Latency is the latency of deliveries, Replies that of the replies to publishes, Lateness the
	// delay of the generator's own sends, and OpenTime the time to open a connection.
	Latency  Histogram `json:"latency"`
	Replies  Histogram `json:"replies"`
	Lateness Histogram `json:"lateness"`
	OpenTime Histogram `json:"openTime"`
	// FirstError is the first error counted in Errors.
	FirstError string `json:"firstError,omitempty"`
}

// Merge adds the result of another process.
func (r *Result) Merge(o *Result) {
	r.Opened += o.Opened
	r.Failed += o.Failed
	r.Open += o.Open
	r.Sent += o.Sent
	r.Delivered += o.Delivered
	r.Answered += o.Answered
	for len(r.Streams) < len(o.Streams) {
		r.Streams = append(r.Streams, 0)
	}
	for s, n := range o.Streams {
		r.Streams[s] += n
	}
	r.InWindow += o.InWindow
	r.SentInWindow += o.SentInWindow
	r.Bytes += o.Bytes
	r.Reordered += o.Reordered
	r.Duplicates += o.Duplicates
	r.Untracked += o.Untracked
	r.Gaps += o.Gaps
	r.Errors += o.Errors
	r.Vanished += o.Vanished
	r.Ends = added(r.Ends, o.Ends)
	r.StalledEnds = added(r.StalledEnds, o.StalledEnds)
	r.Failures = added(r.Failures, o.Failures)
	if r.FirstDue == 0 || o.FirstDue != 0 && o.FirstDue < r.FirstDue {
		r.FirstDue = o.FirstDue
	}
	r.LastOpen = max(r.LastOpen, o.LastOpen)
	r.Partial += o.Partial
	r.Latency.merge(o.Latency)
	r.Replies.merge(o.Replies)
	r.Lateness.merge(o.Lateness)
	r.OpenTime.merge(o.OpenTime)
	if r.FirstError == "" {
		r.FirstError = o.FirstError
	}
}

func added(a, b map[string]int) map[string]int {
	sum := maps.Clone(a)
	if sum == nil {
		sum = map[string]int{}
	}
	for k, n := range b {
		sum[k] += n
	}
	return sum
}

// A Histogram is a distribution of times in nanoseconds. In JSON, it is compressed.
type Histogram struct{ *hdrhistogram.Histogram }

const (
	shortest = 1_000           // 1 µs
	longest  = 300_000_000_000 // 300 s
	digits   = 3
)

// NewHistogram returns an empty histogram from 1 µs to 300 s with three significant digits.
func NewHistogram() Histogram { return Histogram{hdrhistogram.New(shortest, longest, digits)} }

// Record adds a time in nanoseconds. Times outside the range are clamped.
func (h Histogram) Record(ns int64) { _ = h.RecordValue(min(max(ns, shortest), longest)) }

func (h *Histogram) merge(o Histogram) {
	if h.Histogram == nil {
		*h = NewHistogram()
	}
	if o.Histogram != nil {
		h.Histogram.Merge(o.Histogram)
	}
}

// MarshalText implements [encoding.TextMarshaler].
func (h Histogram) MarshalText() ([]byte, error) {
	if h.Histogram == nil {
		return nil, nil
	}
	return h.EncodeV2()
}

// UnmarshalText implements [encoding.TextUnmarshaler].
func (h *Histogram) UnmarshalText(text []byte) error {
	if len(text) == 0 {
		return nil
	}
	var err error
	h.Histogram, err = hdrhistogram.Decode(text)
	return err
}
