package message_test

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

func original() message.Message {
	return message.Message{
		At: 10, Boot: 1, Number: 2, Channel: "room", Type: "chat", MID: "m1", From: "ann",
		Info: `{"name":"Ann"}`, Payload: json.RawMessage(`"z"`), Key: "k", Except: message.Except{Member: "bob"},
	}
}

func change(kind message.Kind, rev uint64, payload string) message.Message {
	m := original()
	m.IsChange, m.Key, m.Payload = true, "", json.RawMessage(payload)
	m.Change = message.Change{Kind: kind, Rev: rev, By: "cy", Position: message.Position{At: 20, Boot: 3, Number: 4}}
	return m
}

func TestChangesHaveTheSameResultInAnyOrder(t *testing.T) {
	ranked := []message.Message{
		change(message.Edit, 1, `"a"`), change(message.Edit, 1, `"b"`), change(message.Edit, 2, `"a"`),
		change(message.Delete, 1, ""), change(message.Erase, 0, ""),
	}
	rapid.Check(t, func(t *rapid.T) {
		m, best := original(), -1
		for _, i := range rapid.SliceOfN(rapid.IntRange(0, len(ranked)-1), 1, 8).Draw(t, "order") {
			require.Equal(t, i > best, message.Apply(&m, &ranked[i]))
			best = max(best, i)
		}
		want := original()
		require.True(t, message.Apply(&want, &ranked[best]))
		require.Equal(t, want, m)
		require.Equal(t, original().Position, m.Logged(), "a change does not move the message")
		require.False(t, message.Apply(&m, new(original())), "a repeated message does not undo a change")
	})
}

func TestDeletionsLeaveOnlyThePlace(t *testing.T) {
	m, want := original(), message.Message{Position: original().Position, Channel: "room", Type: "chat", MID: "m1"}
	message.Apply(&m, new(change(message.Delete, 0, "")))
	want.From, want.Key, want.Change = "ann", "k", message.Change{Kind: message.Delete, By: "cy"}
	require.Equal(t, want, m)
	message.Apply(&m, new(change(message.Erase, 0, "")))
	want.From, want.Key, want.Change.Kind = "", "", message.Erase
	require.Equal(t, want, m)
}

func TestWhatSubscribersReceive(t *testing.T) {
	edit, deletion, edited, deleted := change(message.Edit, 1, `"a"`), change(message.Delete, 1, ""), original(), original()
	message.Apply(&edited, &edit)
	message.Apply(&deleted, &deletion)
	for name, tt := range map[string]struct {
		m      message.Message
		typ    string
		at     int64
		change *hub.Change
	}{
		"message":         {original(), "chat", 10, nil},
		"edited message":  {edited, "chat", 10, &hub.Change{Rev: 1, By: "cy"}},
		"edit":            {edit, hub.TypeEdited, 20, &hub.Change{Rev: 1, By: "cy", Type: "chat", At: 10}},
		"deletion":        {deletion, hub.TypeDeleted, 20, &hub.Change{Rev: 1, Deleted: true, By: "cy", Type: "chat", At: 10}},
		"deleted message": {deleted, hub.TypeDeleted, 10, &hub.Change{Rev: 1, Deleted: true, By: "cy", Type: "chat", At: 10}},
	} {
		e, item := tt.m.Event(), tt.m.Item()
		require.Equal(t, []any{tt.typ, tt.at, tt.change}, []any{e.Type, e.UnixMilli, e.Change}, name)
		require.Equal(t, []any{"chat", int64(10)}, []any{item.Type, item.UnixMilli}, name)
	}
	require.Equal(t, "bob", edit.Recipients().ExceptMemberID)
	edit.Change.By = "bob"
	require.Empty(t, edit.Recipients().ExceptMemberID, "editors get their own edits")
}
