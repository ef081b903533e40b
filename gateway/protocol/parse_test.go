package protocol_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/protocol"
	"github.com/starling-realtime/starling/hub"
)

func TestParseRequest(t *testing.T) {
	for name, tc := range map[string]struct {
		in   string
		want protocol.Request
	}{
		"join": {`{"type":"join","payload":{"channel":"room:1"}}`, protocol.Request{Type: protocol.Join, Channel: "room:1"}},
		"join with everything": {
			`{"type":"join","id":7,"ts":1,"payload":{"channel":"room:1","presence":"count"}}`,
			protocol.Request{Type: protocol.Join, ID: "7", Channel: "room:1", Presence: hub.PresenceCount},
		},
		"join, presence none": {
			`{"type":"join","payload":{"presence":"none","channel":"r"}}`,
			protocol.Request{Type: protocol.Join, Channel: "r", Presence: hub.PresenceNone},
		},
		"join after an offset": {
			`{"type":"join","id":1,"payload":{"channel":"r","after":"` + strings.Repeat("o", 4096) + `","limit":10000}}`,
			protocol.Request{
				Type: protocol.Join, ID: "1", Channel: "r", After: strings.Repeat("o", 4096), Limit: 10_000,
			},
		},
		"join with data": {
			`{"type":"join","payload":{"channel":"r","data":{"name":"Ann"}}}`,
			protocol.Request{Type: protocol.Join, Channel: "r", Data: []byte(`{"name":"Ann"}`)},
		},
		"update": {
			`{"type":"update","id":1,"payload":{"channel":"r","data":"` + strings.Repeat("x", 1022) + `"}}`,
			protocol.Request{
				Type: protocol.Update, ID: "1", Channel: "r", Data: []byte(`"` + strings.Repeat("x", 1022) + `"`),
			},
		},
		"removal of data": {
			`{"type":"update","payload":{"channel":"r","data":null}}`,
			protocol.Request{Type: protocol.Update, Channel: "r", Data: []byte("null")},
		},
		"history": {
			`{"type":"history","id":1,"payload":{"channel":"r","deleted":false}}`,
			protocol.Request{Type: protocol.History, ID: "1", Channel: "r", Limit: 50},
		},
		"history with everything": {
			`{"type":"history","id":1,"payload":{"channel":"r","before":"` + strings.Repeat("m", 128) + `",` +
				`"limit":1,"deleted":true}}`,
			protocol.Request{
				Type: protocol.History, ID: "1", Channel: "r", Before: strings.Repeat("m", 128), Limit: 1, Deleted: true,
			},
		},
		"null is absent": {
			`{"type":"join","id":null,"payload":{"channel":"r","presence":null,"after":null,"limit":null}}`,
			protocol.Request{Type: protocol.Join, Channel: "r"},
		},
		"null is absent in history": {
			`{"type":"history","id":1,"payload":{"channel":"r","before":null,"limit":null,"deleted":null}}`,
			protocol.Request{Type: protocol.History, ID: "1", Channel: "r", Limit: 50},
		},
		"leave": {
			`{"type":"leave","id":"a b","payload":{"channel":"r"}}`,
			protocol.Request{Type: protocol.Leave, ID: `"a b"`, Channel: "r"},
		},
		"publish": {
			`{"type":"publish","id":0,"payload":{"channel":"r","type":"msg","key":"k1",` +
				`"payload": {"a" : [1, 1e400, "\ud83d\ude00"]} }}`,
			protocol.Request{
				Type: protocol.Publish, ID: "0", Channel: "r", Event: "msg", Key: "k1",
				Payload: []byte(`{"a" : [1, 1e400, "\ud83d\ude00"]}`),
			},
		},
		"publish without payload": {
			`{"type":"publish","payload":{"channel":"r","type":"msg","except":"none"}}`,
			protocol.Request{
				Type: protocol.Publish, Channel: "r", Event: "msg", Payload: []byte("null"), Except: protocol.ExceptNone,
			},
		},
		"publish except member": {
			`{"type":"publish","payload":{"channel":"r","type":"msg","payload":1,"except":"member"}}`,
			protocol.Request{
				Type: protocol.Publish, Channel: "r", Event: "msg", Payload: []byte("1"), Except: protocol.ExceptMember,
			},
		},
		"publish except connection": {
			`{"type":"publish","payload":{"channel":"r","type":"msg","payload":"x","except":"connection"}}`,
			protocol.Request{Type: protocol.Publish, Channel: "r", Event: "msg", Payload: []byte(`"x"`)},
		},
		"publish with the longest key": {
			`{"type":"publish","payload":{"channel":"r","type":"msg","payload":1,"key":"` + strings.Repeat("k", 128) + `"}}`,
			protocol.Request{
				Type: protocol.Publish, Channel: "r", Event: "msg", Payload: []byte("1"), Key: strings.Repeat("k", 128),
			},
		},
		"signal": {
			`{"type":"publish","payload":{"channel":"r","type":"msg","payload":1,"store":false}}`,
			protocol.Request{
				Type: protocol.Publish, Channel: "r", Event: "msg", Payload: []byte("1"), Signal: &hub.Signal{},
			},
		},
		"signal with a name": {
			`{"type":"publish","payload":{"channel":"r","type":"msg","payload":1,"store":false,"latest":"cursor"}}`,
			protocol.Request{
				Type: protocol.Publish, Channel: "r", Event: "msg", Payload: []byte("1"), Signal: &hub.Signal{Latest: "cursor"},
			},
		},
		"stored publish": {
			`{"type":"publish","payload":{"channel":"r","type":"msg","payload":1,"store":true,"latest":null}}`,
			protocol.Request{Type: protocol.Publish, Channel: "r", Event: "msg", Payload: []byte("1")},
		},
		"null is absent in publish": {
			`{"type":"publish","payload":{"channel":"r","type":"msg","store":null,"key":null,"except":null}}`,
			protocol.Request{Type: protocol.Publish, Channel: "r", Event: "msg", Payload: []byte("null")},
		},
		"longest mid": {
			`{"type":"delete","payload":{"channel":"r","mid":"` + strings.Repeat("m", 128) + `"}}`,
			protocol.Request{Type: protocol.Delete, Channel: "r", MID: strings.Repeat("m", 128)},
		},
		"most channels": {
			`{"type":"unread","id":1,"payload":{"channels":["r"` + strings.Repeat(`,"r"`, 999) + `]}}`,
			protocol.Request{Type: protocol.Unread, ID: "1", Channels: slices.Repeat([]string{"r"}, 1000)},
		},
		"longest token": {
			`{"type":"auth","payload":{"token":"` + strings.Repeat("t", protocol.MaxTokenBytes) + `"}}`,
			protocol.Request{Type: protocol.Auth, Token: strings.Repeat("t", protocol.MaxTokenBytes)},
		},
		"typing": {
			`{"type":"typing","payload":{"channel":"r","typing":true}}`,
			protocol.Request{Type: protocol.Typing, Channel: "r", Typing: true},
		},
		"typing false": {
			`{"type":"typing","payload":{"channel":"r","typing":false}}`, protocol.Request{Type: protocol.Typing, Channel: "r"},
		},
		"presence": {
			`{"type":"presence","id":1,"payload":{"channel":"r"}}`,
			protocol.Request{Type: protocol.Presence, ID: "1", Channel: "r"},
		},
		"ping": {
			`{"type":"ping","payload":{"n":[]}}`, protocol.Request{Type: protocol.Ping, Payload: []byte(`{"n":[]}`)},
		},
		"ping, nothing": {`{"type":"ping"}`, protocol.Request{Type: protocol.Ping, Payload: []byte("null")}},
		"unknown and reserved fields are ignored": {
			`{"v":{"type":"x"},"type":"leave","offset":{},"resume":[1],"after":1,"limit":null,` +
				`"payload":{"channel":"r","limit":1,"id":[],"x":"}"}}`,
			protocol.Request{Type: protocol.Leave, Channel: "r"},
		},
		"names are exact": {
			`{"type":"leave","TYPE":"join","payload":{"channel":"r","Channel":"q"}}`,
			protocol.Request{Type: protocol.Leave, Channel: "r"},
		},
		"escapes in names and values": {
			`{"\u0074ype":"le\u0061ve","payload":{"ch\u0061nnel":"caf\u00e9 \"1\" \\ \/"}}`,
			protocol.Request{Type: protocol.Leave, Channel: `café "1" \ /`},
		},
		"white space": {
			" \r\n\t{ \"type\" : \"leave\" , \"payload\" : { \"channel\" : \"r\" } } \n",
			protocol.Request{Type: protocol.Leave, Channel: "r"},
		},
		"largest id": {
			`{"type":"ping","id":9007199254740991}`,
			protocol.Request{Type: protocol.Ping, ID: "9007199254740991", Payload: []byte("null")},
		},
		"longest id": {
			`{"type":"ping","id":"` + strings.Repeat("é", 32) + `"}`,
			protocol.Request{
				Type: protocol.Ping, ID: protocol.ID(`"` + strings.Repeat("é", 32) + `"`), Payload: []byte("null"),
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := protocol.ParseRequest([]byte(tc.in))
			require.Nil(t, err)
			require.Empty(t, cmp.Diff(tc.want, got))
		})
	}
}

func TestParseRequestErrors(t *testing.T) {
	const bad = protocol.CodeBadRequest
	for name, tc := range map[string]struct {
		in      string
		code    protocol.ErrorCode
		message string // substring
		id      protocol.ID
	}{
		"empty":      {``, bad, "not valid JSON", ""},
		"not JSON":   {`{"type":`, bad, "unexpected end of JSON input", ""},
		"two values": {`{"type":"ping"} {}`, bad, "after top-level value", ""},
		"not UTF-8":  {"{\"type\":\"ping\",\"payload\":\"\xff\"}", bad, "not valid UTF-8", ""},
		"NaN":        {`{"type":"publish","payload":{"channel":"]\"","payload":NaN},"id":1}`, bad, "not valid JSON", "1"},
		"too deep": {
			`{"type":"ping","payload":` + strings.Repeat("[", 10_000) + strings.Repeat("]", 10_000) + `,"id":2}`,
			bad, "frame is nested 10001 levels deep: must be at most 10000", "2",
		},
		"an array":         {`[1]`, bad, "must be a JSON object", ""},
		"a string":         {`"join"`, bad, "must be a JSON object", ""},
		"no type":          {`{"id":3,"payload":{}}`, bad, "type is missing: must be one of join", "3"},
		"null type":        {`{"type":null}`, bad, "type is missing", ""},
		"type is a number": {`{"type":1,"id":"x"}`, bad, "type is a number: must be a string", `"x"`},
		"type twice":       {`{"type":"ping","id":1,"type":"ping"}`, bad, "duplicate field: type", "1"},
		"id twice":         {`{"type":"ping","id":1,"id":2}`, bad, "duplicate field: id", ""},
		"two mistakes":     {`{"type":1,"id":-1}`, bad, "type is a number", ""},
		"payload twice":    {`{"type":"ping","payload":1,"payload":2}`, bad, "duplicate field: payload", ""},
		"unknown type": {
			`{"type":"subscribe","id":1}`, protocol.CodeUnknownType, `type is "subscribe": must be one of join, leave`, "1",
		},
		"server's type":     {`{"type":"welcome"}`, protocol.CodeUnknownType, `type is "welcome"`, ""},
		"long unknown type": {`{"type":"` + strings.Repeat("x", 999) + `"}`, protocol.CodeUnknownType, `…`, ""},
		"negative id": {
			`{"type":"ping","id":-1}`, bad, "id is -1: must be an integer from 0 to 9007199254740991 or a string", "",
		},
		"fractional id":    {`{"type":"ping","id":1.0}`, bad, "without fraction", ""},
		"exponent in id":   {`{"type":"ping","id":1e3}`, bad, "id is 1e3", ""},
		"id too large":     {`{"type":"ping","id":9007199254740992}`, bad, "id is 9007199254740992", ""},
		"id far too large": {`{"type":"ping","id":` + strings.Repeat("9", 300) + `}`, bad, "…: must be an integer", ""},
		"id too long": {
			`{"type":"ping","id":"` + strings.Repeat("x", 65) + `"}`, bad, "id has 65 bytes, over the limit of 64", "",
		},
		"id is an object":   {`{"type":"ping","id":{}}`, bad, "id is an object", ""},
		"id is a boolean":   {`{"type":"ping","id":true}`, bad, "id is a boolean", ""},
		"no payload":        {`{"type":"join","id":1}`, bad, "payload is missing: must be an object", "1"},
		"payload is null":   {`{"type":"join","payload":null}`, bad, "payload is null: must be an object", ""},
		"payload is a list": {`{"type":"join","payload":["r"]}`, bad, "payload is an array", ""},
		"no channel":        {`{"type":"join","payload":{}}`, bad, "payload.channel is missing", ""},
		"channel is null":   {`{"type":"join","payload":{"channel":null}}`, bad, "payload.channel is missing", ""},
		"channel is empty":  {`{"type":"join","payload":{"channel":""}}`, bad, "payload.channel is empty", ""},
		"channel is number": {
			`{"type":"join","payload":{"channel":5}}`, bad, "payload.channel is a number: must be a string", "",
		},
		"channel twice": {
			`{"type":"join","payload":{"channel":"a","channel":"b"}}`, bad, "duplicate field: payload.channel", "",
		},
		"message twice": {
			`{"type":"publish","payload":{"channel":"r","type":"m","payload":1,"payload":2}}`, bad,
			"duplicate field: payload.payload", "",
		},
		"channel too long": {
			`{"type":"join","payload":{"channel":"` + strings.Repeat("x", 201) + `"}}`, bad, "has 201 bytes", "",
		},
		"control character": {`{"type":"join","payload":{"channel":"a\u0000"}}`, bad, "control character", ""},
		"presence mode": {
			`{"type":"join","payload":{"channel":"r","presence":"all"}}`, bad,
			`payload.presence is "all": must be "full", "count" or "none"`, "",
		},
		"presence is bool": {
			`{"type":"join","payload":{"channel":"r","presence":true}}`, bad, "payload.presence is a boolean", "",
		},
		"presence is empty": {
			`{"type":"join","payload":{"channel":"r","presence":""}}`, bad, "payload.presence must not be empty", "",
		},
		"after without id": {
			`{"type":"join","payload":{"channel":"r","after":"o"}}`, bad,
			"id is missing: required with payload.after and payload.limit", "",
		},
		"limit without id": {
			`{"type":"join","payload":{"channel":"r","limit":5}}`, bad, "id is missing", "",
		},
		"after is empty": {
			`{"type":"join","id":1,"payload":{"channel":"r","after":""}}`, bad, "payload.after must not be empty", "1",
		},
		"after is too long": {
			`{"type":"join","id":1,"payload":{"channel":"r","after":"` + strings.Repeat("o", 4097) + `"}}`, bad,
			"payload.after has 4097 bytes: must have 1 to 4096", "1",
		},
		"limit is 0": {
			`{"type":"join","id":1,"payload":{"channel":"r","limit":0}}`, bad,
			"payload.limit is 0: must be an integer from 1 to 10000", "1",
		},
		"limit is too high": {
			`{"type":"history","id":1,"payload":{"channel":"r","limit":10001}}`, bad, "payload.limit is 10001", "1",
		},
		"limit is a fraction": {
			`{"type":"history","id":1,"payload":{"channel":"r","limit":1.0}}`, bad, "payload.limit is 1.0", "1",
		},
		"limit is a string": {
			`{"type":"history","id":1,"payload":{"channel":"r","limit":"5"}}`, bad, "payload.limit is a string", "1",
		},
		"history without id": {
			`{"type":"history","payload":{"channel":"r"}}`, bad, "id is missing: required for history", "",
		},
		"before is too long": {
			`{"type":"history","id":1,"payload":{"channel":"r","before":"` + strings.Repeat("m", 129) + `"}}`, bad,
			"payload.before has 129 bytes: must have 1 to 128", "1",
		},
		"mid is empty": {
			`{"type":"delete","payload":{"channel":"r","mid":""}}`, bad, "payload.mid has 0 bytes: must have 1 to 128", "",
		},
		"mid is too long": {
			`{"type":"read","payload":{"channel":"r","mid":"` + strings.Repeat("m", 129) + `"}}`, bad, "has 129 bytes", "",
		},
		"edit without payload": {
			`{"type":"edit","payload":{"channel":"r","mid":"m"}}`, bad, "payload.payload is missing", "",
		},
		"too many channels": {
			`{"type":"unread","id":1,"payload":{"channels":["r"` + strings.Repeat(`,"r"`, 1000) + `]}}`, bad,
			"payload.channels must be a list of 1 to 1000 channels", "1",
		},
		"bad channel in a list": {
			`{"type":"unread","id":1,"payload":{"channels":["r",""]}}`, bad, "payload.channels[1] is empty", "1",
		},
		"token is too long": {
			`{"type":"auth","payload":{"token":"` + strings.Repeat("t", 8193) + `"}}`, bad,
			"payload.token has 8193 bytes: must have 1 to 8192", "",
		},
		"no token":          {`{"type":"auth","payload":{}}`, bad, "payload.token is missing", ""},
		"token is empty":    {`{"type":"auth","payload":{"token":""}}`, bad, "payload.token has 0 bytes", ""},
		"no mid":            {`{"type":"read","payload":{"channel":"r"}}`, bad, "payload.mid is missing", ""},
		"inbox without id":  {`{"type":"inbox"}`, bad, "required for inbox", ""},
		"large inbox":       {`{"type":"inbox","id":1,"payload":{"limit":101}}`, bad, "from 1 to 100", "1"},
		"invalid cursor":    {`{"type":"inbox","id":1,"payload":{"cursor":"e30"}}`, bad, "next value of an earlier", "1"},
		"page of channels":  {`{"type":"inbox","id":1,"payload":{"channels":["r"],"limit":1}}`, bad, "cannot be used", "1"},
		"unread without id": {`{"type":"unread","payload":{"channels":["r"]}}`, bad, "required for unread", ""},
		"no channels":       {`{"type":"unread","id":1,"payload":{"channels":[]}}`, bad, "must be a list of 1 to", "1"},
		"number in a list":  {`{"type":"unread","id":1,"payload":{"channels":[1]}}`, bad, "must be a list of 1 to", "1"},
		"limit is 99999":    {`{"type":"join","payload":{"channel":"r","limit":99999}}`, bad, "limit is 99999", ""},
		"latest is a number": {
			`{"type":"publish","payload":{"channel":"r","type":"m","store":false,"latest":1}}`, bad, "latest is a number", "",
		},
		"data missing": {
			`{"type":"update","payload":{"channel":"r"}}`, bad,
			"payload.data is missing: must be JSON, or null to remove the data", "",
		},
		"data too large": {
			`{"type":"join","payload":{"channel":"r","data":"` + strings.Repeat("x", 1023) + `"}}`, protocol.CodeTooLarge,
			"payload.data has 1025 bytes, over the limit of 1024", "",
		},
		"deleted is a number": {
			`{"type":"history","id":1,"payload":{"channel":"r","deleted":1}}`, bad, "payload.deleted is a number", "1",
		},
		"typing missing": {
			`{"type":"typing","payload":{"channel":"r"}}`, bad, "payload.typing is missing: must be true or false", "",
		},
		"typing is a string": {
			`{"type":"typing","payload":{"channel":"r","typing":"true"}}`, bad, "payload.typing is a string", "",
		},
		"typing is null": {
			`{"type":"typing","payload":{"channel":"r","typing":null}}`, bad, "payload.typing is null", "",
		},
		"no event type": {
			`{"type":"publish","payload":{"channel":"r","payload":1}}`, bad, "payload.type is missing", "",
		},
		"empty event type": {
			`{"type":"publish","payload":{"channel":"r","type":""}}`, bad, "payload.type: event type is empty", "",
		},
		"reserved type": {
			`{"type":"publish","payload":{"channel":"r","type":"gap"}}`, protocol.CodeReservedType, `"gap" is reserved`, "",
		},
		"reserved prefix": {
			`{"type":"publish","payload":{"channel":"r","type":"presence:x"}}`, protocol.CodeReservedType, "presence:x", "",
		},
		"starling: prefix": {
			`{"type":"publish","id":1,"payload":{"channel":"r","type":"starling:"}}`, protocol.CodeReservedType, "starling:",
			"1",
		},
		"except": {
			`{"type":"publish","payload":{"channel":"r","type":"m","except":"me"}}`, bad,
			`payload.except is "me": must be "connection"`, "",
		},
		"except is a list": {
			`{"type":"publish","payload":{"channel":"r","type":"m","except":[]}}`, bad, "payload.except is an array", "",
		},
		"key is a number": {
			`{"type":"publish","payload":{"channel":"r","type":"m","key":1}}`, bad, "payload.key is a number", "",
		},
		"key is empty": {
			`{"type":"publish","payload":{"channel":"r","type":"m","key":""}}`, bad, "payload.key must not be empty", "",
		},
		"store is a string": {
			`{"type":"publish","payload":{"channel":"r","type":"m","store":"false"}}`, bad,
			"payload.store is a string: must be true or false", "",
		},
		"latest of a stored message": {
			`{"type":"publish","payload":{"channel":"r","type":"m","latest":"cursor"}}`, bad,
			`payload.latest requires "store": false`, "",
		},
		"latest is too long": {
			`{"type":"publish","payload":{"channel":"r","type":"m","store":false,"latest":"` + strings.Repeat("k", 201) + `"}}`,
			bad, "payload.latest has 201 bytes, over the limit of 200", "",
		},
		"key is too long": {
			`{"type":"publish","payload":{"channel":"r","type":"m","key":"` + strings.Repeat("k", 129) + `"}}`, bad,
			"payload.key has 129 bytes: must have 1 to 128", "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := protocol.ParseRequest([]byte(tc.in))
			require.NotNil(t, err)
			require.Zero(t, got)
			require.Equal(t, tc.code, err.Code)
			require.Contains(t, err.Message, tc.message)
			require.Equal(t, tc.id, err.ID)
			require.Less(t, len(err.Message), 400)
			require.ErrorContains(t, err, string(tc.code)+": ")
		})
	}
}

func TestErrorHasRequestAndChannel(t *testing.T) {
	_, err := protocol.ParseRequest([]byte(`{"type":"publish","id":4,"payload":{"channel":"r","type":"auth"}}`))
	require.Equal(t, protocol.Publish, err.Request)
	require.Equal(t, "r", err.Channel)
	_, err = protocol.ParseRequest([]byte(`{"type":"nonsense"}`))
	require.Empty(t, err.Request, "unknown request type")
}
