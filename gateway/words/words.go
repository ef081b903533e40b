// Package words splits texts and queries into words, and decides whether a text matches a query.
//
// A text matches if each word of the query is the beginning of one of its forms. A form is a word,
// or its end from a place where people begin to type: a part of a date, the noun behind an Arabic
// article, or any character in a script without spaces, such as Chinese. Texts and queries are each
// read in two ways, with and without hyphens and the like. One reading of the query must match.
// A text with the codes of an address, or with zero-width spaces, is also read as decoded.
//
// A term is what an index stores of a text: mostly, a beginning of one of its forms.
//
// client/ui/src/found/words.ts marks the same words. Both are tested with testdata/cases.json.
package words

import (
	"iter"
	"slices"
	"strings"
	"unicode/utf8"
)

// Version changes whenever a text gets other terms, so that indexes are built again.
const Version = 5

// appendTerms appends those of a form. They include the terms of each of its beginnings.
func appendTerms(terms []string, form string) []string {
	const longest, inRuns = 10, 2
	ends := make([]int, 1, 1+longest) // of the first n characters
	for end := 0; end < len(form) && len(ends) <= longest; {
		_, size := utf8.DecodeRuneInString(form[end:])
		end += size
		ends = append(ends, end)
	}
	unspaced, attaches := isRun(form), hasParticles(form)
	for n := 1; n < len(ends) && (n <= inRuns || !unspaced); n++ {
		switch {
		case attaches && n == 1: // most letters begin some form in any text of these scripts
			terms = append(terms, "")
		case attaches && n > 2: // the forms of a word share these, or the index would double
			terms = append(terms, form[ends[n-3]:ends[n]])
		case n <= 6 || n%2 == 0: // a longer beginning is rare, even without its last letter
			terms = append(terms, form[:ends[n]])
		}
	}
	return terms
}

// Terms returns those of a text. They can repeat.
func Terms(text string) iter.Seq[string] {
	return func(yield func(string) bool) {
		var terms []string
		for form := range formsOf(text) {
			terms = appendTerms(terms[:0], form)
			for _, term := range terms {
				if !yield(term) {
					return
				}
			}
		}
	}
}

// A Query has words that a text must all have, in any order. It has no operators.
type Query struct {
	// readings has the words of each, sorted. None of them is the beginning of another.
	readings [][]string
}

// Parse returns the query for any text.
func Parse(text string) (q Query) {
	folded := fold(text)
	for _, isJoined := range []bool{false, true} {
		var list []string
		for w := range (reading{isJoined: isJoined, isQuery: true}).split(folded) {
			// The Arabic article changes after some prepositions, so it must not be required.
			const article, shortestNoun = "ال", 3
			noun := strings.TrimPrefix(w.text, article)
			if isJoined && utf8.RuneCountInString(noun) >= shortestNoun {
				w.text = noun
			}
			list = append(list, w.text)
		}
		list = withoutBeginnings(list)
		if len(list) > 0 && (len(q.readings) == 0 || !slices.Equal(q.readings[0], list)) {
			q.readings = append(q.readings, list)
		}
	}
	return q
}

// withoutBeginnings sorts a list, and removes what is the beginning of another element.
func withoutBeginnings(list []string) (kept []string) {
	slices.Sort(list)
	for i, text := range list {
		if i+1 == len(list) || !strings.HasPrefix(list[i+1], text) {
			kept = append(kept, text)
		}
	}
	return kept
}

// Terms returns up to two lists. A text that matches has all terms of one of them.
func (q Query) Terms() (lists [][]string) {
	for _, list := range q.readings {
		var terms []string
		for _, w := range list {
			for _, form := range certainForms(w) {
				terms = appendTerms(terms, form)
			}
		}
		lists = append(lists, withoutBeginnings(terms))
	}
	return lists
}

// certainForms returns the ends of a query's word that begin a form in each text with that word.
// They tell apart long words with the same beginning, such as the numbers of invoices.
func certainForms(w string) []string {
	forms, unspaced := []string{w}, isRun(w)
	for at := range w {
		isNumber := at > 0 && (w[at-1] == '.' || at == numberIn(w))
		if isNumber || at > 0 && unspaced && utf8.RuneCountInString(w[at:]) > 1 {
			forms = append(forms, w[at:])
		}
	}
	return forms
}

// Matches reports whether a text has all words of the query. A query without any matches nothing.
func (q Query) Matches(text string) bool {
	missing := make([][]string, len(q.readings))
	for i, list := range q.readings {
		missing[i] = slices.Clone(list)
	}
	for form := range formsOf(text) {
		for i, list := range missing {
			at, isEqual := slices.BinarySearch(list, form)
			if !isEqual {
				at-- // no other word can be the form's beginning
			}
			if at >= 0 && strings.HasPrefix(form, list[at]) {
				if len(list) == 1 {
					return true
				}
				missing[i] = slices.Delete(list, at, at+1)
			}
		}
	}
	return false
}
