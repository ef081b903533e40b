package words_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/gateway/base/words"
)

// requireIndexed checks that an index would not miss a text that matches.
func requireIndexed(t *testing.T, text, query string) {
	t.Helper()
	q := words.Parse(query)
	if q.Matches(text) {
		require.NotEmpty(t, q.Terms())
		require.Subset(t, slices.Collect(words.Terms(text)), q.Terms(), "%q in %q", query, text)
	}
}

func TestQueriesFindTextsAsPeopleTypeThem(t *testing.T) {
	for _, test := range []struct {
		text          string
		found, missed []string
	}{
		{"Two INVOICES for March", []string{"invoice", "march inv", "two, for!"}, []string{"voice", "inv march", "in", "two three"}},
		{"quote/Angebot_2026.pdf", []string{"angebot", "2026", "Angebot_2026.pdf"}, []string{"application"}},
		{"Café Straße Łódź İstanbul cœur ﬁn", []string{"cafe", "CAFÉ", "cafe\u0301", "strasse", "lodz", "istanbul", "coeur", "fin"}, nil},
		{"Donaudampfschifffahrt", []string{"donaudampfschiff", "don", "donaudampfschifffahrt"}, []string{"donaudampfer"}},
		{"Ёлка ΟΔΌΣ", []string{"елка", "οδος"}, nil},
		{"请把发票发给我Ann", []string{"发票", "票", "发给我", "ann"}, []string{"票把", "发货"}},
		{"明日の会議でﾃﾞｰﾀを見ます", []string{"会議", "データ", "明日 データ"}, []string{"テータ"}},
		{"กรุณาส่งใบแจ้งหนี้ให้ฉัน", []string{"ใบแจ้งหนี้", "ส่ง"}, []string{"สง", "ใบเสร็จ"}},
		{"회의를 시작합니다", []string{"회의"}, []string{"회사"}},
		{"مَرْحَبًا नमस्ते", []string{"مرحبا", "नमस्ते"}, []string{"नमसत"}},
		{"Acme™ pricing: 1️⃣first step", []string{"acme pricing", "first step", "Acme™ 1"}, nil},
		{"ใบ\u200bแจ้ง می\u200cخواهم in\u00advoice", []string{"ใบแจ้ง", "میخواهم", "invoice"}, nil},
		{"محمد\ufdfa", []string{"محمد"}, []string{"عليه"}},
		{"a OR b", []string{"a or b", `"a" -b`, "a:* & !b"}, []string{"", " ", "%", "*", "c OR b", "🎉"}},
	} {
		for _, query := range test.found {
			require.True(t, words.Parse(query).Matches(test.text), "%q in %q", query, test.text)
			requireIndexed(t, test.text, query)
		}
		for _, query := range test.missed {
			require.False(t, words.Parse(query).Matches(test.text), "%q in %q", query, test.text)
		}
	}
}

func FuzzQueries(f *testing.F) {
	f.Add("Café 发票发给我 Donaudampfschiff\xff", 2, 13)
	f.Fuzz(func(t *testing.T, text string, start, end int) {
		requireIndexed(t, text, text)
		if 0 <= start && start <= end && end <= len(text) {
			requireIndexed(t, text, text[start:end])
		}
	})
}
