// Package measure helps the TestMeasure tests, which report tables of docs/performance.md.
// They only run with MEASURE=1, and need the machine to themselves.
package measure

import (
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/starling-realtime/starling/internal/postgrestest"
	"github.com/starling-realtime/starling/internal/proc"
)

// Database starts PostgreSQL with its default settings. Without MEASURE=1, it skips the test.
func Database(t *testing.T) *postgrestest.Server {
	t.Helper()
	if os.Getenv("MEASURE") == "" {
		t.Skip("set MEASURE=1")
	}
	// initdb has scaled the sizes of the WAL down to the small segments of package postgrestest.
	return postgrestest.Start(t, "fsync=on", "full_page_writes=on", "autovacuum=on", "shared_buffers=128MB",
		"min_wal_size=80MB", "max_wal_size=1GB")
}

// DatabaseCPU returns the CPU time that all processes of a server have used.
func DatabaseCPU(t testing.TB, db *postgrestest.Server) time.Duration {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(db.Data, "postmaster.pid"))
	require.NoError(t, err)
	line, _, _ := strings.Cut(string(text), "\n")
	pid, err := strconv.Atoi(line)
	require.NoError(t, err)
	used, err := proc.FamilyCPU(pid)
	require.NoError(t, err)
	return used
}

// Row reports a row of the test's table, as the attribute "figure". The first one is the header.
func Row(t *testing.T, cells ...string) {
	t.Helper()
	t.Attr("figure", strings.Join(cells, " | "))
}

// Count formats a number that is not negative, such as 18,000.
func Count(n int) string {
	text := strconv.Itoa(n)
	for i := len(text) - 3; i > 0; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}

// Number rounds to two significant digits, or to three from 100 on.
func Number(x float64) string {
	if x <= 0 {
		return "0"
	}
	exponent := int(math.Floor(math.Log10(x)))
	if x < 100 {
		return strconv.FormatFloat(x, 'f', 1-exponent, 64)
	}
	unit := math.Pow10(exponent - 2)
	return Count(int(math.Round(x/unit) * unit))
}

// Time formats a duration in seconds or milliseconds.
func Time(d time.Duration) string {
	if d >= time.Second {
		return Number(d.Seconds()) + " s"
	}
	return Number(d.Seconds()*1000) + " ms"
}

// Times are the durations of something that was repeated.
type Times []time.Duration

// Percentile formats the median for 50, and the longest time for 100.
func (t Times) Percentile(p int) string {
	return Time(slices.Sorted(slices.Values(t))[min(len(t)*p/100, len(t)-1)])
}

// A Vocabulary has made-up words, the most common one first.
type Vocabulary []string

// NewVocabulary returns the same 200,000 words each time.
func NewVocabulary() Vocabulary {
	random, v := rand.New(rand.NewPCG(1, 2)), make(Vocabulary, 200_000)
	for i := range v {
		word := make([]byte, 3+min(i/20, random.IntN(8)))
		for j := range word {
			word[j] = byte('a' + random.IntN(26))
		}
		v[i] = string(word)
	}
	return v
}

// Text returns twelve words with Zipf's distribution. The same seed gives the same words.
func (v Vocabulary) Text(seed int) string {
	zipf := rand.NewZipf(rand.New(rand.NewPCG(uint64(seed), uint64(seed))), 1.1, 2, uint64(len(v)-1))
	var words [12]string
	for i := range words {
		words[i] = v[zipf.Uint64()]
	}
	return strings.Join(words[:], " ")
}
