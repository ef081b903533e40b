package table

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const (
	head = "id,channel,from,at,text\n"
	when = "2024-03-04 09:30:00+00"
)

// read returns a line of text for each record, and for the error that ends them.
func read(text io.Reader, dates Dates) (rows []string) {
	for r, err := range Read(text, dates) {
		switch l := r.Line; {
		case err != nil:
			rows = append(rows, "stop: "+err.Error())
		case r.Err != nil:
			rows = append(rows, r.Where+": "+r.Err.Error())
		default:
			rows = append(rows, strings.TrimSpace(fmt.Sprintf("%s %s %s %s %s %s %s",
				l.ID, l.Channel, l.From, l.At.Format(time.RFC3339Nano), l.Payload, []byte(l.Info), l.About)))
		}
	}
	return rows
}

func TestEveryWayToSaveATableGivesTheSameMessages(t *testing.T) {
	want := []string{
		`007 chat:9 u1 2024-03-04T09:30:00Z {"text":"a, b; \"ü\"\n\n <c>"} {"name":"Zoë"}`,
		`2 chat:9 u2 2024-03-04T09:30:00Z {"text":"1.50"}  007`,
	}
	// The separator is ¦, and the end of a row ¶.
	const rows = "007¦chat:9¦u1¦" + when + "¦\"a, b; \"\"ü\"\"\n\n <c>\"¦Zoë¦¶2¦chat:9¦u2¦" + when + "¦1.50¦¦007"
	const header = "id¦channel¦from¦at¦text¦name¦about¶"
	save := func(text, separator, end string) string {
		return strings.NewReplacer("¦", separator, "¶", end, "\n", end).Replace(text)
	}
	for name, text := range map[string]string{
		"psql":          save(header+rows+"¶", ",", "\n"),
		"Windows":       save(header+rows, ",", "\r\n"),
		"Macintosh":     save(header+rows, ",", "\r"),
		"semicolons":    save(header+rows, ";", "\r\n"),
		"tabs":          save(header+rows, "\t", "\r\n"),
		"spaces":        save(header+rows, ", ", "\n"),
		"sep=":          save("sep=^¶"+header+rows, "^", "\r\n"),
		"title":         save("The 5\" \"chat, by id¦¦¶¶Exported at¦from¦today¶"+header+rows, ";", "\n"),
		"blank rows":    save(header+"¶¦¦¦¦¦¦¶"+rows+"¶ ¶¦¦¶", ",", "\n"),
		"joined files":  save(header+strings.Replace(rows, "¶", "¶\ufeff"+header, 1), ",", "\n"),
		"short row":     save(header+strings.Replace(rows, "Zoë¦", "Zoë", 1)+"¦¦", ",", "\n"),
		"other columns": save("¦About¦\"TEXT\"¦note¦ Name ¦At¦From¦Channel¦ID¶1¦¦\"a, b; \"\"ü\"\"\n\n <c>\"¦x¦Zoë¦"+when+"¦ u1 ¦chat:9¦007¶2¦007¦1.50¦¦¦"+when+"¦u2¦chat:9¦2", ",", "\n"),
	} {
		assert.Equal(t, want, read(strings.NewReader(text), Dates{}), name)
	}
}

func TestWrongRowsAreNamed(t *testing.T) {
	const good = "1,c,u," + when + ",\"two\nlines\"\n"
	for text, want := range map[string]string{
		"Title\n" + head + good + "1.23E+17,c,u," + when + ",hi":                     `line 5: id is "1.23E+17", a long number that a spreadsheet has rounded`,
		head + `2,c,"1,23457E+11",` + when + ",hi":                                   `line 2: from is "1,23457E+11"`,
		head + "2,c,u," + when + ",hi, you":                                          "line 2: the row has 6 cells, and the header 5",
		head + good + "(1 row)":                                                      "line 4: the row has 1 cells",
		head + "2,c,u," + when + ",":                                                 "line 2: text must not be empty",
		head + good + "2,c,u," + when + ",\"open\n" + good:                           "stop: line 4: a cell with a quote",
		head + "2,c,u," + when + ",Gr\xfc\xdfe":                                      "stop: line 2 is not valid UTF-8",
		strings.ReplaceAll(head+"1,c,u,"+when+",\"a\n2,c,u,"+when+",b\"", ",", "\t"): "line 2: text seems to contain the following rows",
		"id,room,from,time,text\n":                                                   "(not found: channel, at). For a vendor's export, add --from",
		"id,channel,from,at,text,Text\n":                                             `stop: line 1: the header must have only one column "text"`,
	} {
		rows := read(strings.NewReader(text), Dates{})
		assert.Contains(t, rows[len(rows)-1], want)
	}
}

type endless struct{}

func (endless) Read(p []byte) (int, error) { return copy(p, strings.Repeat("x", len(p))), nil }

func TestAnEndlessRowEnds(t *testing.T) {
	for _, start := range []string{`1,c,u,` + when + `,"`, `1,c,u,` + when + `,`} {
		rows := read(io.MultiReader(strings.NewReader(head+start), endless{}), Dates{})
		require.Len(t, rows, 1)
		require.Regexp(t, "^stop: line 2: .*8 MiB", rows[0])
	}
}

func TestDatesAreNeverGuessed(t *testing.T) {
	const berlin = "Europe/Berlin"
	for _, c := range []struct{ value, zone, order, ambiguous, want string }{
		{"2024-03-04 09:30:00.123456+00", "", "", "", "2024-03-04T09:30:00.123456Z"},
		{"2024-03-04 09:30:00+05:30", berlin, "", "", "2024-03-04T04:00:00Z"},
		{"2024-03-04T09:30:00-0800", "", "", "", "2024-03-04T17:30:00Z"},
		{"2024-03-04 09:30:00,5 UTC", berlin, "", "", "2024-03-04T09:30:00.5Z"},
		{"2024-03-04 09:30:00", "", "", "", "no zone: add one such as --timezone"},
		{"2024-03-04 09:30:00 CST", berlin, "", "", "must be a date and time such as"},
		{"2024/03/04 9:30", berlin, "dmy", "", "2024-03-04T08:30:00Z"},
		{"2024-07-04 09:30:00", berlin, "", "", "2024-07-04T07:30:00Z"},
		{"4 Mar 2024 09:30:00", "UTC", "", "", "2024-03-04T09:30:00Z"},
		{"March 4, 2024, 12:30 am", "UTC", "", "", "2024-03-04T00:30:00Z"},
		{"03/04/2024 09:30", "UTC", "", "", "add --dates dmy, mdy or ymd"},
		{"03.04.2024 09:30", "UTC", "dmy", "", "2024-04-03T09:30:00Z"},
		{"3/4/24 9:30\u202fPM", "UTC", "mdy", "", "2024-03-04T21:30:00Z"},
		{"25/04/2024 09:30", "UTC", "", "", "2024-04-25T09:30:00Z"},
		{"25/04/24 09:30", "UTC", "", "", "add --dates"},
		{"25/04/2024 09:30", "UTC", "mdy", "", "when read with --dates mdy"},
		{"2024-02-30 09:30", "UTC", "", "", "that exists"},
		{"1709544600.25", "", "", "", "add --dates seconds"},
		{"1709544600.25", "", "seconds", "", "2024-03-04T09:30:00.25Z"},
		{"1709544600123", "", "seconds", "", "add --dates milliseconds"},
		{"1709544600123", "", "milliseconds", "", "2024-03-04T09:30:00.123Z"},
		{"45355.39583", "UTC", "seconds", "", "must be a date and time such as"},
		{"2024-10-27 02:30", berlin, "", "", "showed this time twice"},
		{"2024-10-27 02:30", berlin, "", "earlier", "2024-10-27T00:30:00Z"},
		{"2024-10-27 02:30", berlin, "", "later", "2024-10-27T01:30:00Z"},
		{"2024-10-27 01:59", berlin, "", "later", "2024-10-26T23:59:00Z"},
		{"2024-10-27 03:00", berlin, "", "earlier", "2024-10-27T02:00:00Z"},
		{"2024-03-31 02:30", berlin, "", "", "skipped this time"},
		{"2024-03-31 02:30", berlin, "", "later", "2024-03-31T01:30:00Z"},
		{"2024-03-31 03:00", berlin, "", "", "2024-03-31T01:00:00Z"},
		{"2024-11-03 01:30", "America/New_York", "", "", "showed this time twice"},
	} {
		dates, err := NewDates(c.zone, c.order, c.ambiguous)
		require.NoError(t, err)
		rows := read(strings.NewReader(head+`1,c,u,"`+c.value+`",hi`), dates)
		assert.Contains(t, rows[0], c.want, c)
	}
}

func FuzzRead(f *testing.F) {
	f.Add(head+"1,c,u,"+when+",\"a\"\"\n\"", "dmy")
	f.Add("sep=;\r\nTitle\r\nid;channel;from;at;text;name\r\n1;c;u;3/4/24 9:30 PM;hi;Zoë", "mdy")
	f.Add(head+"1,c,u,1709544600.25,hi", "seconds")
	f.Fuzz(func(t *testing.T, text, order string) {
		dates, _ := NewDates("UTC", order, "")
		for r, err := range Read(strings.NewReader(text), dates) {
			if err == nil && r.Err == nil {
				require.True(t, json.Valid(r.Line.Payload))
				require.True(t, r.Line.Info == nil || json.Valid(r.Line.Info))
			}
		}
	})
}
