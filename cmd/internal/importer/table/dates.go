package table

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	_ "time/tzdata" // our image has no zones, and neither has Windows
)

// Dates says how to read the dates that could be misread. The zero value refuses them.
type Dates struct {
	zone             *time.Location
	order, ambiguous string
}

// NewDates takes the flags --timezone, --dates and --ambiguous-times, which may be empty.
func NewDates(zone, order, ambiguous string) (d Dates, err error) {
	d = Dates{order: order, ambiguous: ambiguous}
	if !slices.Contains([]string{"", "dmy", "mdy", "ymd", "seconds", "milliseconds"}, order) {
		return d, fmt.Errorf("--dates is %q: must be dmy, mdy, ymd, seconds or milliseconds", order)
	}
	if !slices.Contains([]string{"", "earlier", "later"}, ambiguous) {
		return d, fmt.Errorf("--ambiguous-times is %q: must be earlier or later", ambiguous)
	}
	if zone != "" {
		if d.zone, err = time.LoadLocation(zone); err != nil {
			return d, fmt.Errorf("--timezone is %q: must be a name such as UTC or Europe/Berlin", zone)
		}
	}
	return d, nil
}

var (
	// written matches a date, and optionally a time, AM or PM, and an offset.
	written = regexp.MustCompile(`(?i)^(\d{1,4})[-/.] ?(\d\d?)[-/.] ?(\d{1,4})` +
		`(?:(?:T|,? +)(\d\d?):(\d\d)(?::(\d\d)([.,]\d+)?)?[ \x{a0}\x{202f}]*([AP]M)?` +
		` *(Z|UTC|GMT)? *(?:([-+]\d\d)(?::?(\d\d))?)?)?$`)
	unixTime = regexp.MustCompile(`^(\d{9,13})(?:[.,](\d+))?$`)
	named    = regexp.MustCompile(`^(?:\d\d?[- ]\pL+[- ]|\pL+ \d\d?, )\d{4}`)

	errFormat = errors.New("must be a date and time such as 2024-03-04 09:30:00+01")
)

func (d Dates) parse(value string) (time.Time, error) {
	// Nearly all rows have one of these, and the patterns take ten times as long.
	for _, layout := range [...]string{"2006-01-02 15:04:05Z07", time.RFC3339} {
		if t, err := time.Parse(layout, value); err == nil {
			return t.UTC(), nil
		}
	}
	if m := unixTime.FindStringSubmatch(value); m != nil {
		return d.sinceEpoch(m[1], m[2])
	}
	m := written.FindStringSubmatch(withoutMonthName(value))
	if m == nil {
		return time.Time{}, errFormat
	}
	date, err := d.date(m[1], m[2], m[3])
	if err != nil {
		return time.Time{}, err
	}
	layout := "2006-1-2 15:04:05"
	if m[8] != "" {
		layout = "2006-1-2 3:04:05PM"
	}
	clock := cmp.Or(m[4], "0") + ":" + cmp.Or(m[5], "00") + ":" + cmp.Or(m[6], "00") + m[7] + strings.ToUpper(m[8])
	t, err := time.Parse(layout+" -0700", date+" "+clock+" "+cmp.Or(m[10], "+00")+cmp.Or(m[11], "00"))
	switch {
	case err != nil && d.order != "":
		return t, fmt.Errorf("must be a date and time that exists, when read with --dates %s", d.order)
	case err != nil:
		return t, errors.New("must be a date and time that exists")
	case m[9] != "" || m[10] != "":
		return t.UTC(), nil
	}
	return d.inZone(t.UTC())
}

// withoutMonthName turns a date such as 4 Mar 2024 into numbers.
func withoutMonthName(value string) string {
	date := named.FindString(value)
	for _, layout := range [...]string{"2 Jan 2006", "2-Jan-2006", "2 January 2006", "Jan 2, 2006", "January 2, 2006"} {
		if t, err := time.Parse(layout, date); err == nil {
			return t.Format(time.DateOnly) + value[len(date):]
		}
	}
	return value
}

func (d Dates) sinceEpoch(whole, fraction string) (time.Time, error) {
	// Only these lengths give a date between 1973 and 2286.
	unit, unitName := "s", "seconds"
	if len(whole) > 11 {
		unit, unitName = "ms", "milliseconds"
	}
	since, err := time.ParseDuration(whole + "." + fraction + unit)
	switch {
	case err != nil:
		return time.Time{}, errFormat
	case d.order != unitName:
		return time.Time{}, fmt.Errorf("a number can be misread: if it counts from 1970, add --dates %s", unitName)
	}
	return time.Unix(0, 0).Add(since).UTC(), nil
}

// date returns three numbers as year-month-day.
func (d Dates) date(a, b, c string) (string, error) {
	first, _ := strconv.Atoi(a)
	second, _ := strconv.Atoi(b)
	order := d.order
	switch {
	case len(a) == 4:
		order = "ymd"
	case order != "" || len(c) != 4:
	case first > 12 || first == second:
		order = "dmy"
	case second > 12:
		order = "mdy"
	}
	var year, month, day string
	switch order {
	case "ymd":
		year, month, day = a, b, c
	case "dmy":
		day, month, year = a, b, c
	case "mdy":
		month, day, year = a, b, c
	default:
		return "", errors.New("the order of day, month and year is uncertain: add --dates dmy, mdy or ymd")
	}
	if short, err := time.Parse("06", year); err == nil {
		year = short.Format("2006")
	}
	return year + "-" + month + "-" + day, nil
}

// inZone returns the moment at which the zone's clocks showed what wall shows in UTC.
func (d Dates) inZone(wall time.Time) (time.Time, error) {
	if d.zone == nil {
		return wall, errors.New("the time has no zone: add one such as --timezone UTC or --timezone Europe/Berlin")
	}
	offsetAt := func(t time.Time) time.Duration {
		_, seconds := t.In(d.zone).Zone()
		return time.Duration(seconds) * time.Second
	}
	const day = 24 * time.Hour
	before, after := offsetAt(wall.Add(-day)), offsetAt(wall.Add(day))
	earlier, later := wall.Add(-max(before, after)), wall.Add(-min(before, after))
	fitsEarlier, fitsLater := earlier.Add(offsetAt(earlier)).Equal(wall), later.Add(offsetAt(later)).Equal(wall)
	switch {
	case before == after, fitsEarlier && !fitsLater:
		return earlier, nil
	case fitsLater && !fitsEarlier, d.ambiguous == "later":
		return later, nil
	case d.ambiguous == "earlier":
		return earlier, nil
	case fitsEarlier:
		return wall, fmt.Errorf("the clocks of %s showed this time twice: add --ambiguous-times earlier or later", d.zone)
	}
	return wall, fmt.Errorf("the clocks of %s skipped this time: check --timezone, "+
		"or add --ambiguous-times earlier or later", d.zone)
}
