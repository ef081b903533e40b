package history

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// failOverDuringSplit lets the table lose "b", which only the larger side of a split has. That side
// is the last to reach the new server. before and after run around the loss.
func failOverDuringSplit(t *testing.T, server *postgrestest.Conn, before, after func(alone *peer)) {
	t.Helper()
	mesh := startMesh(t, server, 0, 3)
	first, alone := mesh[0], mesh[2]
	first.mustStore("a")
	pass(time.Second)
	alone.cutOff()
	pass(10 * time.Second)
	last := server.SQL("SELECT max(n) FROM starling.progress")[0]
	first.mustStore("b")
	before(alone)
	mesh[0].isDown.Store(true)
	mesh[1].isDown.Store(true)
	server.SQL("DELETE FROM starling.messages WHERE mid <> 'a'; DELETE FROM starling.progress WHERE n > " + last)
	pass(2 * checkEvery)
	after(alone)
	pass(checkEvery)

	_, err := alone.Page(t.Context(), Query{Channel: "r", Limit: 10, Bytes: 1000})
	require.ErrorIs(t, err, ErrBehind)
	_, replay := alone.join(10)
	require.True(t, replay.Partial)
	_, _, _, err = alone.Unread(t.Context(), "reader", []string{"r"})
	assert.ErrorIs(t, err, ErrBehind)

	first.isDown.Store(false)
	pass(6 * time.Second)
	require.Subset(t, alone.page(), []string{"a", "b"})
	unread, _, _, err := alone.Unread(t.Context(), "reader", []string{"r"})
	require.NoError(t, err)
	require.Len(t, alone.page(), unread["r"])
}

// The larger side of a split ends an answer and deletes a message. A failover undoes both in the
// table, and the other side is the first to reach the new server.
func testCutOffGatewayBuildsOnNoOutdatedRow(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	first, alone := mesh[0], mesh[2]
	first.open("answer", "", time.Minute)
	first.mustStore("gone")
	alone.cutOff()
	pass(10 * time.Second)
	_, mustWait := alone.Peek("r", "answer")
	require.True(t, mustWait, "a change reads the row")
	require.NoError(t, first.change("gone", nil))
	opening, err := message.Opening(nil)
	require.NoError(t, err)
	turn := hub.PublishOptions{MID: "turn", From: "ann", Key: "used", Lease: time.Minute}
	_, err = first.hub.Publish("r", hub.TypeTurn, opening, turn)
	require.NoError(t, err)
	first.mustStore("deleted")
	last := server.SQL("SELECT max(n) FROM starling.progress")[0]
	server.SQL("CREATE TABLE starling.standby AS TABLE starling.messages")
	alone.isDown.Store(true)
	require.NoError(t, first.change("deleted", nil))
	grown, err := first.finishWith("answer", "text", message.Done)
	require.NoError(t, err)
	require.False(t, grown.Partial)

	mesh[0].isDown.Store(true)
	mesh[1].isDown.Store(true)
	restoreStandby(server, last)
	pass(2 * checkEvery)
	alone.isDown.Store(false)
	pass(2 * checkEvery)
	_, err = alone.Find(t.Context(), "r", "deleted")
	assert.ErrorIs(t, err, ErrBehind)

	// The rows that the table still has count as before.
	assert.ErrorIs(t, alone.change("gone", []byte(`"edited"`)), ErrNotFound)
	repeats, _ := alone.RepeatsStoredTurn(t.Context(), "r", "ben", "unused", "used")
	assert.True(t, repeats)

	first.isDown.Store(false)
	pass(6 * time.Second)
	grown, err = alone.finishWith("answer", "", message.Stopped)
	require.NoError(t, err)
	assert.Equal(t, message.Done, grown.State)
	assert.Contains(t, server.SQL(endOfRow), `done["text"]`)
	m, err := alone.Find(t.Context(), "r", "deleted")
	require.NoError(t, err)
	assert.True(t, m.IsDeleted())
}

// restoreStandby replaces the messages with their copy from the time of a batch.
func restoreStandby(server *postgrestest.Conn, batch string) {
	server.SQL(`TRUNCATE starling.messages; INSERT INTO starling.messages TABLE starling.standby;
		DELETE FROM starling.progress WHERE n > ` + batch)
}

// The silent gateway may have newer messages, which the table has lost.
func testJoinOnTheLargerSideIsPartialAfterALoss(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	mesh[0].mustStore("a")
	last := server.SQL("SELECT max(n) FROM starling.progress")[0]
	mesh[0].mustStore("b")
	mesh[2].cutOff()
	server.SQL("DELETE FROM starling.messages WHERE mid = 'b'; DELETE FROM starling.progress WHERE n > " + last)
	pass(2 * checkEvery)
	_, replay := mesh[0].join(1)
	require.True(t, replay.Partial)
}

// A zone fails with a gateway and the database's primary, but no commit is lost.
func testLargerSideReadsAtOnceAfterAnOutage(t *testing.T, server *postgrestest.Conn) {
	mesh := startMesh(t, server, 0, 3)
	mesh[0].mustStore("a")
	mesh[2].cutOff()
	mesh[0].isDown.Store(true)
	pass(2 * checkEvery)
	mesh[0].isDown.Store(false)
	pass(checkEvery)
	require.Equal(t, []string{"a"}, mesh[0].page())
}

func testCutOffGatewayWaitsForLostRows(t *testing.T, server *postgrestest.Conn) {
	failOverDuringSplit(t, server, func(alone *peer) {
		require.True(t, alone.store("own", hub.PublishOptions{}))
		pass(3 * time.Second) // it writes a batch, whose loss it can notice
	}, func(*peer) {})
}

func testCutOffGatewayRefusesReadsAfterAnOutage(t *testing.T, server *postgrestest.Conn) {
	failOverDuringSplit(t, server,
		func(alone *peer) { alone.isDown.Store(true) },
		func(alone *peer) { alone.isDown.Store(false) })
}
