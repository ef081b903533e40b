package main

import (
	"bytes"
	_ "embed"
	"fmt"
	"math"
	"os"
	"regexp"
	"slices"
	"strings"
	"text/template"

	"golang.org/x/text/language"
	"golang.org/x/text/message"

	"github.com/starling-realtime/starling/bench"
)

//go:embed figures.tmpl
var figuresTemplate string

// A source has the measurements that figures.tmpl asks for: see [results].
type source interface {
	Compare(flags string) (rounds, error)
	Run(command string) (string, error)
	Test(pkg, name string, flags ...string) (string, error)
}

// writeFigures replaces what follows each "<!-- figures: NAME -->" in some pages with the template
// of that name. If a measurement fails, no page changes.
func writeFigures(from source, pages ...string) error {
	all := template.Must(template.New("figures.tmpl").Parse(figuresTemplate))
	place := regexp.MustCompile(`(?s)<!-- figures: (.*?) -->.*?<!-- end of figures -->`)
	texts := make([][]byte, len(pages))
	for i, page := range pages {
		text, err := os.ReadFile(page)
		if err != nil {
			return err
		}
		for _, old := range place.FindAllSubmatch(text, -1) {
			var table bytes.Buffer
			if err := all.ExecuteTemplate(&table, string(old[1]), from); err != nil {
				return err
			}
			const layout = "<!-- figures: %s -->\n\n%s\n\n<!-- end of figures -->"
			text = bytes.Replace(text, old[0], fmt.Appendf(nil, layout, old[1], bytes.TrimSpace(table.Bytes())), 1)
		}
		texts[i] = text
	}
	for i, page := range pages {
		if err := os.WriteFile(page, texts[i], 0o600); err != nil {
			return err
		}
	}
	return nil
}

// rounds are the reports of one comparison. Its methods take the name of a [column].
type rounds []*bench.Report

// values returns a system's value in each round.
func (all rounds) values(name, system string) (list []float64, _ error) {
	i := slices.IndexFunc(columns(), func(c column) bool { return c.name == name })
	for _, r := range all {
		if i < 0 || r.System != system {
			continue
		}
		x, isKnown := columns()[i].of(r)
		if !isKnown {
			return nil, fmt.Errorf("a round of %s lacks the figure %q", system, name)
		}
		list = append(list, x)
	}
	if list == nil {
		return nil, fmt.Errorf("not found: the figure %q of %s", name, system)
	}
	return list, nil
}

// Cells returns the median of each system. A dagger marks those with a fault in any round.
func (all rounds) Cells(name string, systems ...string) (string, error) {
	var cells []string
	for _, system := range systems {
		list, err := all.values(name, system)
		if err != nil {
			return "", err
		}
		cell := withUnit(name, median(list))
		if slices.ContainsFunc(all, func(r *bench.Report) bool { return r.System == system && len(r.Faults) > 0 }) {
			cell += " †"
		}
		cells = append(cells, cell)
	}
	return strings.Join(cells, " | "), nil
}

// Row is like Cells, followed by the ratio of the first two systems: its median, and its range.
func (all rounds) Row(name string, systems ...string) (string, error) {
	cells, err := all.Cells(name, systems...)
	if err != nil {
		return "", err
	}
	ratios, _ := all.values(name, systems[0])
	other, _ := all.values(name, systems[1])
	for i := range ratios {
		ratios[i] /= other[i]
	}
	cells += " | " + rounded(median(ratios))
	if least, most := rounded(slices.Min(ratios)), rounded(slices.Max(ratios)); least != most {
		cells += " (" + least + "–" + most + ")"
	}
	return cells, nil
}

func withUnit(name string, x float64) string {
	switch {
	case name == "CPU µs/message":
		return rounded(x/1000) + " ms"
	case strings.HasPrefix(name, "cores"):
		return rounded(100*x) + " % of a core"
	default:
		return strings.TrimSpace(rounded(x) + " " + regexp.MustCompile(`µs|ms|KiB|%`).FindString(name))
	}
}

// rounded returns two significant digits.
func rounded(x float64) string {
	if x == 0 {
		return "0"
	}
	decimals := 1 - int(math.Floor(math.Log10(math.Abs(x))))
	x = math.Round(x*math.Pow10(decimals)) / math.Pow10(decimals)
	return message.NewPrinter(language.English).Sprintf("%.*f", max(0, decimals), x)
}
