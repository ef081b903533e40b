package postgres

import (
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/starling-realtime/starling/internal/meter"
)

// BehindGauge returns the gauge that shows for how long a table has been behind.
func BehindGauge(table string, behind func() time.Duration) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Namespace: "starling", Subsystem: "archive", Name: "behind_seconds",
		Help: "Age of the oldest message on this gateway that is not in the table messages yet, or that was not " +
			"published from the table outbox. 0 if there is none.",
		ConstLabels: prometheus.Labels{"table": table},
	}, func() float64 { return behind().Seconds() })
}

func (db *DB) registerExpiry() {
	db.expired = meter.NewSet(db.cfg.Registerer, "starling_archive_").Counter("expired_total",
		"Messages that this gateway has deleted because they were older than keep.")
	if db.cfg.Registerer == nil {
		return
	}
	db.cfg.Registerer.MustRegister(meter.Reader(func(s meter.Scrape) {
		var due, messages float64
		x := db.Shortening()
		if x != nil {
			due, messages = float64(x.Due.Unix()), float64(x.Messages)
		}
		s.Gauge("starling_archive_shortening_timestamp_seconds",
			"When a shorter keep begins to delete messages, in Unix seconds. 0 if none is waiting.", due)
		s.Gauge("starling_archive_shortening_messages",
			"About how many messages a shorter keep will delete after its wait. All gateways count the same ones.", messages)
	}))
}

// losses counts what this gateway has noticed of lost messages.
type losses struct {
	mu           sync.Mutex
	resets, gaps int
	// known is set once this gateway has heard of any batch. filled is set while the database
	// should have one: if it then has none, that counts as a reset.
	known, filled bool
	// latest are the gaps that were written last. Later batches may extend them.
	latest []Gap
}

// Losses returns how often the database was found empty after it had messages, and how many gaps
// were recorded, since [Open].
func (db *DB) Losses() (resets, gaps int) {
	db.losses.mu.Lock()
	defer db.losses.mu.Unlock()
	return db.losses.resets, db.losses.gaps
}

func (db *DB) registerLosses() {
	set := meter.NewSet(db.cfg.Registerer, "starling_archive_")
	set.CounterFunc("resets_total", "Times that this gateway found the database empty, although it had stored messages.",
		func() float64 { resets, _ := db.Losses(); return float64(resets) })
	set.CounterFunc("gaps_total",
		"Rows that this gateway has added to the table gaps. Each is a period that may lack messages.",
		func() float64 { _, gaps := db.Losses(); return float64(gaps) })
}

// expectBatch notes a batch that the caller knows of, which another gateway may have written.
func (db *DB) expectBatch(t Token) {
	l := &db.losses
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.known && t != (Token{}) {
		l.known, l.filled = true, true
	}
}

// noteLastBatch notes the database's last batch. A zero token means that it has none.
func (db *DB) noteLastBatch(t Token) {
	l := &db.losses
	l.mu.Lock()
	defer l.mu.Unlock()
	if t != (Token{}) {
		l.known, l.filled = true, true
	} else if l.filled {
		l.filled = false
		l.resets++
		db.cfg.Logger.Error("archive is empty, stored messages are lost", "schema", db.cfg.Schema)
	}
}

// noteGaps counts and logs the new gaps of a batch that was written.
func (db *DB) noteGaps(gaps []Gap) {
	l := &db.losses
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, g := range gaps {
		if !slices.ContainsFunc(l.latest, func(x Gap) bool { return x.Since == g.Since }) {
			const remembered = 16
			l.latest = append(l.latest[max(0, len(l.latest)-remembered):], g)
			l.gaps++
			db.cfg.Logger.Error("archive has a gap, messages may be lost",
				"since", time.UnixMilli(g.Since).UTC(), "until", time.UnixMilli(g.Until).UTC())
		}
	}
}
