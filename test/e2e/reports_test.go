//go:build e2e

package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/starling-realtime/starling/bench/loadtest"
)

// requireNoEffect is for planned changes: no client may lose a message or its connection.
func (o *operations) requireNoEffect(t *testing.T, r loadtest.Report) {
	t.Helper()
	o.requireAllRecovered(t, r)
	assert.Zero(t, r.LostWithGap, "messages lost")
	assert.Zero(t, r.Unknown, "publishes without a reply")
	assert.Zero(t, r.Breaks, "broken connections")
	assert.Zero(t, r.FalseLeaves+r.FalseLeavesBroken, "leave events of present members")
	assert.Zero(t, r.FalseJoins+r.FalseJoinsBroken, "join events of present members")
}

// requireAllRecovered is for changes after which clients have missed nothing in channels with
// history.
func (o *operations) requireAllRecovered(t *testing.T, r loadtest.Report) {
	t.Helper()
	o.requireNoSilentLoss(t, r)
	assert.Zero(t, r.Unrecovered, "joins not recovered: %q", r.NotRecovered)
	assert.Zero(t, r.HistoryGaps, "gap events in channels with history")
}

// requireNoSilentLoss is for failures: clients must be notified of lost messages, and the others
// must arrive once and in order.
func (o *operations) requireNoSilentLoss(t *testing.T, r loadtest.Report) {
	t.Helper()
	assert.Positive(t, r.Published)
	assert.Positive(t, r.Delivered)
	assert.Zero(t, r.Lost, "messages lost without a gap event")
	assert.Zero(t, r.Duplicates, "duplicate messages")
	assert.Zero(t, r.Repeated, "messages repeated after a reconnect")
	assert.Zero(t, r.OutOfOrder, "messages out of order")
	// The rate, plus the burst after a pause, plus what a busy machine may delay
	// and then process at once.
	const most = acceptPerSecond + acceptPerSecond/10 + acceptPerSecond/2
	assert.LessOrEqual(t, r.PeakPerGateway, most, "connections accepted by a gateway within a second")
}

// requireRecovery is for a killed gateway.
func (o *operations) requireRecovery(t *testing.T, r loadtest.Report) {
	t.Helper()
	o.requireNoSilentLoss(t, r)
	assert.Positive(t, r.Recovered)
	assert.LessOrEqual(t, 100*r.Unrecovered, r.Recovered+r.Unrecovered, "joins not recovered: %q", r.NotRecovered)
	assert.LessOrEqual(t, r.HistoryGaps, r.Unrecovered, "gap events in channels with history")
	// Clients that reconnect to the gateway that has just started may miss others in its snapshot: see
	// docs/presence.md. All other clients must see no false leaves.
	assert.Zero(t, r.FalseLeaves, "leave events of members that reconnected")
	assert.Less(t, r.LongestOutage, 5*time.Second+noise, "time until all clients had reconnected")
	d := r.Departures
	assert.Positive(t, d.Expected)
	assert.Equal(t, d.Expected, d.Once, "leave events of vanished members, received once: %+v", d)
	assert.Less(t, d.Last, nodeGrace+time.Second+noise, "time until vanished members left")
}

// writeReports prints all reports as a table and writes them as JSON to $E2E_REPORT.
func (o *operations) writeReports() {
	if len(o.reports) == 0 {
		return
	}
	fmt.Print("\n", loadtest.Table(o.reports), "\n")
	path := os.Getenv("E2E_REPORT")
	if path == "" {
		return
	}
	text, err := json.MarshalIndent(o.reports, "", "  ")
	if err == nil {
		err = os.WriteFile(path, append(text, '\n'), 0o644)
	}
	if err != nil {
		fmt.Println("writing the report:", err)
	}
}
