package settings

import (
	"os"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// accepted matches what the schema allows for a Duration.
func accepted(t *testing.T) *regexp.Regexp {
	t.Helper()
	source, err := os.ReadFile("duration.go")
	require.NoError(t, err)
	found := regexp.MustCompile("validation:Pattern=`(.*)`").FindSubmatch(source)
	require.NotNil(t, found)
	return regexp.MustCompile(string(found[1]))
}

func TestDurationForms(t *testing.T) {
	schema := accepted(t)
	for text, simple := range map[Duration]Duration{
		"500ms": "500ms", "30s": "30s", "60s": "60s", "5m": "5m", "1h": "1h", "0s": "0s", "0ms": "0ms",
		"3999s": "3999s", "3999999ms": "3999999ms",
		"5m0s": "5m", "1m30s": "90s", "60m": "1h", "60m0s": "1h", "1h0m0s": "1h", "1h5m0s": "3900s", "1.5s": "1500ms",
		"1m0.25s": "60250ms", "1.5ms": "1ms", "1m30s500ms": "90500ms", "1s500ms": "1500ms", "0m0s": "0s", "1h0m": "1h",
	} {
		require.True(t, schema.MatchString(string(text)), text)
		require.Equal(t, simple, text.simple(), text)
		require.Regexp(t, simpleDuration, string(simple))
	}
	for _, text := range []string{
		"", "0", "5", "s", "-5s", "+5s", "5 s", "5M", "61m", "90m", "1h6m0s", "1h30m", "2h", "1h0m0s ", "4000s", "4000000ms",
		"1d", "5m5m", "5s5m", ".5s", "5.s", "1e3s", "100µs", "five", "1m\n",
	} {
		require.False(t, schema.MatchString(text), text)
	}
}

// The schema accepts every duration that Go writes, up to an hour and in whole milliseconds.
func TestDurationsThatGoWrites(t *testing.T) {
	schema := accepted(t)
	rapid.Check(t, func(t *rapid.T) {
		d := time.Duration(rapid.Int64Range(0, int64(time.Hour/time.Millisecond)).Draw(t, "ms")) * time.Millisecond
		require.True(t, schema.MatchString(d.String()), d.String())
		require.Equal(t, d, Duration(d.String()).Duration())
		require.Equal(t, d, Duration(d.String()).simple().Duration())
		require.Regexp(t, simpleDuration, string(Duration(d.String()).simple()))
	})
}

func TestDurationOfHours(t *testing.T) {
	for text, want := range map[Hours]time.Duration{
		"720h": 720 * time.Hour, "1h0m0s": time.Hour, "365d": 8760 * time.Hour, "": 0, "month": 0, "d": 0,
		"forever": Forever,
	} {
		require.Equal(t, want, text.Duration(), text)
	}
}

func TestSimpleDurations(t *testing.T) {
	s := Settings{Auth: Auth{JWT: &Tokens{Leeway: "1m0s"}}, Typing: Typing{TTL: "1.5s"}, Drain: Drain{Window: "120s"}}
	want := Settings{Auth: Auth{JWT: &Tokens{Leeway: "1m"}}, Typing: Typing{TTL: "1500ms"}, Drain: Drain{Window: "120s"}}
	require.Equal(t, want, s.SimpleDurations())
	require.EqualValues(t, "1m0s", s.Auth.JWT.Leeway)
}
