package webhooks

import (
	"encoding/json"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/api/settings"
)

// Webhooks don't get a message that was deleted before its delivery, even if it is reported later.
func TestDeletedMessagesAreNotDelivered(t *testing.T) {
	now := time.Now()
	h := &hook{key: "h", wants: func(settings.WebhookEvent, string) bool { return true }}
	j := newJournal(1, []*hook{h}, func() string { return "x" }, func() time.Time { return now })
	message := func(id string) Event {
		return Event{ID: id, Type: settings.ClientEvent, Channel: "r", Message: &Message{Type: "chat", Payload: []byte(`"secret"`)}}
	}
	j.publish(message("early"))
	j.publish(message("stays"))
	j.forget("early") // while there is no leader
	require.Nil(t, j.queue[0].Message)
	require.Equal(t, sizeOf(j.queue), j.queueBytes)
	require.True(t, j.elect(nil))
	j.publish(message("before"))
	j.forget("before")
	j.forget("after")
	j.publish(message("after"))
	for _, mid := range []string{"before", "edited"} {
		edit := message("edit of " + mid)
		edit.Type, edit.MID = settings.MessageEdited, mid
		j.publish(edit)
	}
	j.forget("edited")
	j.publish(Event{ID: "deletion", Type: settings.MessageDeleted, Channel: "r", MID: "edited"})
	j.forget("edited") // the deletion itself is still reported
	j.release()

	// So it is after another gateway has taken over, which never heard of the deletions.
	p, _ := j.heartbeat()
	p.From = 0
	for i := range j.records {
		p.Records = append(p.Records, j.records[i].push(now))
	}
	next := newJournal(2, []*hook{h}, func() string { return "x" }, func() time.Time { return now })
	next.receive(p, nil)
	now = now.Add(silence)
	require.True(t, next.elect(nil))
	next.release()
	for _, j := range []*journal{j, next} {
		b := j.next(h, 10)
		require.Len(t, b.events, 2)
		require.Equal(t, []string{"stays", "deletion"}, []string{b.events[0].ID, b.events[1].ID})
		require.Equal(t, sizeOf(j.records), j.bytes)
		require.Nil(t, j.records[0].Message)
	}
}

// The memory for deleted messages is limited. Old ones make room.
func TestDeletedMessagesAreForgotten(t *testing.T) {
	now := time.Now()
	j := newTestJournal(1, allEvents(), &now)
	for i := range maxDeleted + 10 {
		j.forget(strconv.Itoa(i))
	}
	now = now.Add(retryFor)
	j.forget("new")
	require.Len(t, j.deleted, maxDeleted, "their events may still arrive")
	now = now.Add(1)
	j.forget("new")
	require.Contains(t, j.deleted, "new")
	require.Len(t, j.deleted, 1)
}

func TestChangesSurviveAPush(t *testing.T) {
	now := time.Now()
	r := record{ID: "x", Type: settings.MessageDeleted, Channel: "r", Member: "ann", MID: "m", at: now.Add(-time.Minute)}
	sent, err := json.Marshal(r.push(now))
	require.NoError(t, err)
	var p pushed
	require.NoError(t, json.Unmarshal(sent, &p))
	require.Equal(t, r, p.record(now))
}

// Pushes are encoded without the lock, while the journal may remove their events.
func TestPushesKeepTheirEvents(t *testing.T) {
	now, all := time.Unix(1_000_000, 0), allEvents()
	j := newTestJournal(1, all, &now)
	require.True(t, j.elect(nil))
	j.replied(2, push{}, state{})
	edit := Event{ID: "x", Type: settings.MessageEdited, Channel: "r", MID: "m", Message: new(Message)}
	j.publish(edit)
	p := j.pushes()[2]
	j.forget("m")
	require.Equal(t, edit, p.Records[0].record(now).Event)
}
