package message_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/hub"
)

// named lists whom Eve's payload names, with "@" for those in mentions.
func named(payload string) string {
	var list []string
	for _, n := range (&message.Message{From: "eve", Payload: []byte(payload)}).Names() {
		if n.IsDirect {
			n.Member = "@" + n.Member
		}
		list = append(list, n.Member)
	}
	return strings.Join(list, " ")
}

func TestAPayloadNamesMembers(t *testing.T) {
	for payload, want := range map[string]string{
		`{"notify":["ben","ann","ben"],"mentions":[{"id":"ann","name":"Ann"}]}`:      "@ann ben",
		`{"mentions":[{"id":"eve"}],"notify":["eve"]}`:                               "",
		`{"mentions":["ann",{"id":1},null,{"ID":"cid"},{"id":"ben"}],"notify":[{}]}`: "@ben",
		`{"notify":["","a\u0000b","` + strings.Repeat("x", 201) + `",7,"ann"]}`:      "ann",
		`{"n\u006ftify":["ann"]}`:                                              "ann",
		`{"notify":["ann"],"notify":["ben"]}`:                                  "ben",
		`{"Notify":["ann"],"text":{"notify":["ben"]},"mentions":{"id":"cid"}}`: "",
		`["notify",["ann"]]`:                                                   "",
		`{"notify":["ann"]`:                                                    "",
	} {
		require.Equal(t, want, named(payload), payload)
	}
}

func TestAMessageNamesAtMostFiftyMembers(t *testing.T) {
	var ids []string
	for i := range 60 {
		ids = append(ids, fmt.Sprintf(`"m%d"`, i))
	}
	names := strings.Fields(named(`{"notify":[` + strings.Join(ids, ",") + `],"mentions":[{"id":"last"}]}`))
	require.Len(t, names, message.MaxNames)
	require.Equal(t, []string{"@last", "m48"}, []string{names[0], names[49]})
}

func TestAPayloadListsFiles(t *testing.T) {
	m := message.Message{Payload: []byte(`{"files":[{"id":"a","preview":"b"},"c",{"id":"a"},{"id":"d\ne"},{"ID":"f"}]}`)}
	require.Equal(t, []string{"a", "b"}, m.Files())
}

func TestJunkInAPayloadCostsLittle(t *testing.T) {
	junk := "[" + strings.Repeat(`0,{"a":1},"x",`, 5000) + "0]"
	for _, field := range []string{"mentions", "notify", "files", "items"} {
		m := message.Message{Payload: fmt.Appendf(nil, `{"state":"done",%s%q:%s}`, strings.Repeat(`"b":0,`, 5000), field, junk)}
		require.Less(t, testing.AllocsPerRun(1, func() { _, _, _ = m.Names(), m.Files(), m.Text() }), 2000.0, field)
	}
}

func FuzzHints(f *testing.F) {
	f.Add([]byte(`{"mentions":[{"id":"ann"}],"notify":["ben","\ud800"],"files":[{"id":"a","preview":"b"}]}`))
	f.Add([]byte(` { "text" : "a" , "state" : "done" , "items" : [ "b" , [ ] , 1 ] , "files" : [ ] } `))
	f.Fuzz(func(t *testing.T, payload []byte) {
		m := message.Message{Payload: payload}
		for _, id := range m.Files() {
			require.NoError(t, hub.CheckName("id", id))
		}
		require.LessOrEqual(t, len(m.Text()), 3*len(payload))
		names := m.Names()
		require.LessOrEqual(t, len(names), message.MaxNames)
		for _, n := range names {
			require.NoError(t, hub.CheckName("member", n.Member))
		}
	})
}

func TestTheCostOfAMessageCoversItsHints(t *testing.T) {
	all := message.Hints{Mentions: true, Files: true}
	for _, payload := range []string{
		`{"notify":["a","b","c"],"mentions":[{"id":"d"}]}`, `{"n\u006ftify":["a","b"]}`,
		`{"files":[{"id":"a","preview":"b"},{"id":"c"}],"notify":["a"]}`,
	} {
		m := message.Message{Payload: []byte(payload)}
		require.Greater(t, all.Rows(m.Payload, false), len(m.Names())+len(m.Files()), payload)
		require.Equal(t, 1, message.Hints{}.Rows(m.Payload, true), "without rules for them")
	}
	require.Equal(t, 1, all.Rows([]byte(`{"text":"Hello"}`), false))
	require.Greater(t, all.Rows(nil, true), 1, "a deletion removes hints")
}
