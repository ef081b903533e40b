package importer

import (
	"bytes"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"pgregory.net/rapid"

	"github.com/starling-realtime/starling/gateway/portable"
)

func completed(r record) record {
	records := []record{r}
	complete(records)
	return records[0]
}

// firstOf returns the first payload on standard input, or the first error.
func firstOf(t *testing.T, text string, format Format) string {
	t.Helper()
	input, err := Open("-", strings.NewReader(text), format)
	require.NoError(t, err)
	defer input.Close()
	for r, err := range input.records {
		if r = completed(r); err == nil {
			err = r.Err
		}
		if err != nil {
			return err.Error()
		}
		return string(r.Line.Payload)
	}
	return ""
}

func TestTextIsNeverGarbled(t *testing.T) {
	const want = `{"text":"Grüße €"}`
	plain16 := unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	for _, text := range []string{"id,channel,from,at,text\r\n1,c,u,2024-03-04T09:30:00Z,Grüße €\r\n", said("Grüße €") + "\r\n"} {
		savedAs := func(e encoding.Encoding) string {
			saved, err := e.NewEncoder().String(text)
			require.NoError(t, err)
			return saved
		}
		for _, e := range []encoding.Encoding{
			unicode.UTF8, unicode.UTF8BOM,
			unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
		} {
			assert.JSONEq(t, want, firstOf(t, savedAs(e), Format{}), e)
		}
		assert.Contains(t, firstOf(t, savedAs(charmap.Windows1252), Format{}), "not valid UTF-8")
		assert.Contains(t, firstOf(t, byteOrderMark+savedAs(charmap.Windows1252), Format{}), "not valid UTF-8")
		assert.Contains(t, firstOf(t, savedAs(charmap.Windows1252), Format{Encoding: unicode.UTF8}), "not valid UTF-8")
		assert.JSONEq(t, want, firstOf(t, savedAs(charmap.Windows1252), Format{Encoding: charmap.Windows1252}))
		assert.Contains(t, firstOf(t, savedAs(plain16), Format{}), "--encoding utf-16le")
		assert.JSONEq(t, want, firstOf(t, savedAs(plain16), Format{Encoding: plain16}))
	}
}

func TestOtherInputsAreExplained(t *testing.T) {
	for text, want := range map[string]string{
		" \n":                                   "empty",
		`[{"ts":"1.2","text":"hi"}]`:            "--from",
		`{"type":"user","item":{"id":"a"}}`:     "--from",
		"{\n  \"messages\": []\n}":              "--from",
		"message_id,type,message,channel_url\n": "--from",
		"PK\x03\x04":                            "workbook",
		"\x1f\x8b\x08":                          "gzip -dc",
		`{"kind":"` + strings.Repeat("x", portable.MaxBytes): "line 1: a line must have less than 8 MiB",
	} {
		assert.Contains(t, firstOf(t, text, Format{}), want)
	}
	folder := t.TempDir()
	_, err := Open(folder, nil, Format{})
	require.ErrorContains(t, err, "--from")
	writeFile(t, folder, "chat.jsonl.partial", "")
	_, err = Open(folder, nil, Format{})
	require.ErrorContains(t, err, "interrupted")
}

func FuzzText(f *testing.F) {
	f.Add(withFile("1", `"url":"https://files.invalid/a"},1,{"id":"b"`))
	f.Add(said("1", `"payload":{"text":1,"files":[],"files":[{"path":"../a"}]}`))
	f.Add("\xff\xfei\x00d\x00")
	f.Fuzz(func(t *testing.T, text string) {
		for r, err := range readText(strings.NewReader(text), "-", Format{}) {
			if r = completed(r); err != nil || r.Err != nil || !hasAttachments(&r.Line) {
				continue
			}
			it, f := item{line: r.text}, files{mayOmit: true}
			require.NoError(t, f.rewrite(t.Context(), &it, f.inspect))
			line, err := portable.Parse(it.rewritten)
			require.NoError(t, err)
			require.False(t, hasAttachments(&line))
		}
	})
}

// The ids of a large input are in many runs.
func TestTheLedgerFindsEachIDsFirstLine(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		ids, err := newLedger(rapid.IntRange(1, 8).Draw(t, "run"))
		require.NoError(t, err)
		defer ids.close()
		firsts, want, got := map[int]int{}, map[int]int{}, map[int]int{}
		for position, id := range rapid.SliceOf(rapid.IntRange(0, 9)).Draw(t, "ids") {
			if _, isKnown := firsts[id]; !isKnown {
				firsts[id] = position
			}
			want[position] = firsts[id]
			require.NoError(t, ids.add(&entry{position: position}, &portable.Line{ID: strconv.Itoa(id)}))
		}
		require.NoError(t, ids.each(func(u, first use) { got[u.position()] = first.position() }))
		require.Equal(t, want, got)
	})
}

func TestProgressFitsALog(t *testing.T) {
	var out bytes.Buffer
	now := time.Unix(1, 0)
	p := progress{out: &out, now: func() time.Time { return now }}
	p.begin("Importing", 2500)
	for range 25 {
		now = now.Add(time.Second)
		p.advance(100)
	}
	require.Equal(t, "Importing: 0 of 2,500 lines\nImporting: 1,000 of 2,500 lines, about 16s left\n"+
		"Importing: 2,000 of 2,500 lines, about 6s left\n", out.String())
}
