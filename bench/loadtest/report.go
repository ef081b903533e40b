package loadtest

import (
	"time"

	"github.com/starling-realtime/starling/client"
)

// A Report describes the time between [Group.Begin] and [Group.End]. A message that ten clients
// miss counts as ten lost messages.
type Report struct {
	Scenario string  `json:"scenario"`
	Clients  int     `json:"clients"`
	Channels int     `json:"channels"`
	Seconds  float64 `json:"seconds"`

	Published int `json:"published"` // accepted by a gateway
	Unknown   int `json:"unknown"`   // failed, so they may or may not have been accepted
	Delivered int `json:"delivered"`
	// Lost messages did not arrive, and no gap event covered them. LostWithGap counts
	// those that one did cover.
	Lost        int `json:"lost"`
	LostWithGap int `json:"lostWithGap"`
	Duplicates  int `json:"duplicates"`
	// OutOfOrder messages arrived after a later one from the same publisher and gateway. Crossed
	// messages did so while the publisher or the subscriber moved, when no order is guaranteed.
	OutOfOrder int                     `json:"outOfOrder"`
	Crossed    int                     `json:"crossed"`
	Gaps       map[client.GapCause]int `json:"gaps,omitempty"`

	// Recovered and Unrecovered count the joins with an offset. HistoryGaps counts the gap events in
	// channels with history, and Repeated the messages that arrived there again after a reconnect.
	Recovered   int `json:"recovered"`
	Unrecovered int `json:"unrecovered"`
	HistoryGaps int `json:"historyGaps"`
	Repeated    int `json:"repeated"`

	// FalseLeaves concern members that had not vanished, seen by clients that stayed connected or
	// moved as asked. FalseLeavesBroken were seen by clients whose connection had broken.
	FalseLeaves       int `json:"falseLeaves"`
	FalseLeavesBroken int `json:"falseLeavesBroken"`
	FalseJoins        int `json:"falseJoins"`
	FalseJoinsBroken  int `json:"falseJoinsBroken"`

	// Moves were requested by a gateway; Breaks were not.
	Moves  int `json:"moves"`
	Breaks int `json:"breaks"`
	// Refused counts failed attempts to connect.
	Refused int `json:"refused"`
	// DuplicateMIDs counts messages that arrived on both connections during a move and
	// were dropped by the client.
	DuplicateMIDs int `json:"byMid"`

	// PeakPerSecond is the highest number of new connections within a second, and PeakPerGateway the
	// highest number on one gateway.
	PeakPerSecond  int `json:"peakPerSecond"`
	PeakPerGateway int `json:"peakPerGateway"`
	// LongestOutage is the longest time that a client was not connected.
	LongestOutage time.Duration `json:"longestOutageNanoseconds"`

	// Losses describes some of the lost messages.
	Losses []string `json:"losses,omitempty"`
	// NotRecovered lists some of the clients whose joins were not recovered.
	NotRecovered []string `json:"notRecovered,omitempty"`
	// Broken lists some of the clients whose connection broke, with their logs.
	Broken []string `json:"broken,omitempty"`

	// Departures concern members that vanished.
	Departures Departures `json:"departures,omitzero"`
}

// Departures summarizes the leave events for members that vanished.
type Departures struct {
	Members int `json:"members"`
	// Expected is how many leave events all clients should receive in total. Once counts
	// those received exactly once.
	Expected int           `json:"expected"`
	Once     int           `json:"once"`
	Missing  int           `json:"missing"`
	Repeated int           `json:"repeated"`
	First    time.Duration `json:"firstNanoseconds"` // since the beginning of the scenario
	Last     time.Duration `json:"lastNanoseconds"`
}
