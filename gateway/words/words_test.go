package words_test

import (
	"encoding/json"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/words"
)

// finds reports whether a text matches a query, and checks that an index would not miss it.
func finds(t *testing.T, query, text string) bool {
	t.Helper()
	q := words.Parse(query)
	if !q.Matches(text) {
		return false
	}
	has := slices.Collect(words.Terms(text))
	isIndexed := slices.ContainsFunc(q.Terms(), func(terms []string) bool {
		return len(terms) > 0 && !slices.ContainsFunc(terms, func(term string) bool { return !slices.Contains(has, term) })
	})
	if !isIndexed {
		t.Fatalf("%q matches %q, but that lacks a term of %q", query, text, q.Terms())
	}
	return true
}

// readCases returns lists of a query and its texts, by their promise. Brackets in a text enclose
// what the components mark. A text without any is not found.
func readCases(t testing.TB) (cases map[string][][]string) {
	t.Helper()
	data, err := os.ReadFile("testdata/cases.json")
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(data, &cases))
	return cases
}

func unmarked(text string) string { return strings.NewReplacer("[", "", "]", "").Replace(text) }

func TestQueriesFindTextsAsPeopleTypeThem(t *testing.T) {
	for promise, list := range readCases(t) {
		for _, c := range list {
			for _, marked := range c[1:] {
				text := unmarked(marked)
				assert.Equal(t, text != marked, finds(t, c[0], text), "%s: %q in %q", promise, c[0], text)
			}
		}
	}
}

// randomWords returns words of several scripts and numbers, with the punctuation between them.
func randomWords(random *rand.Rand) []string {
	parts := strings.Fields(`a C e U mail Zürich Straße Donaudampfschiff ΟΔΌΣ İz 0 1 20 200 2024 ٢٠٢٤ Q3 5kg v2
		و ال الله الالتزام للكتاب بيت ב הבית שָׁלוֹם कि नमस्ते 发 年 시 发票 データ 회의 ㅋ ㅠ ทำงาน`)
	gaps := append(strings.Fields(`- - . . , , : / _ ' " + ++ # ♯ ( ... ´ – 🎉 % %20 %C3%BC`),
		"", " - ", "`", "\u00a0", "\u200b", "\u200c")
	list := make([]string, 1+random.IntN(5))
	for i := range list {
		for range 1 + random.IntN(4) {
			list[i] += parts[random.IntN(len(parts))] + gaps[random.IntN(len(gaps))]
		}
	}
	return list
}

func TestAMessageStaysInTheResultsWhileItsWordsAreTyped(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		list := randomWords(random)
		text := strings.Join(list, " ")
		inOrder := strings.Join(list[random.IntN(len(list)):], " ")
		random.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
		for _, typed := range []string{inOrder, strings.Join(list, " ")} {
			for end := range typed + " " {
				if end > 0 && !finds(t, typed[:end], text) {
					t.Fatalf("%q does not find %q", typed[:end], text)
				}
			}
		}
	}
}

// Otherwise, a search would have to read all invoices.
func TestTheIndexTellsLongReferencesApart(t *testing.T) {
	has := slices.Collect(words.Terms("INVOICE-2024-000124 192.168.100.24"))
	for _, query := range []string{"INVOICE-2024-000123", "192.168.100.23"} {
		for _, terms := range words.Parse(query).Terms() {
			require.NotSubset(t, has, terms, query)
		}
	}
}

func FuzzQueries(f *testing.F) {
	f.Add("Café 发票发给我 Donaudampfschiff\xff", "\xff")
	for _, list := range readCases(f) {
		for _, c := range list {
			f.Add(unmarked(c[1]), c[0])
		}
	}
	f.Fuzz(func(t *testing.T, text, query string) {
		require.Equal(t, len(words.Parse(text).Terms()) > 0, finds(t, text, text), "a text with words finds itself")
		finds(t, query, text)
		finds(t, text[len(query)%(len(text)+1):], text)
	})
}
