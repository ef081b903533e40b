package scaling

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

var update = flag.Bool("update", false, "rewrite the golden files")

const enough = 3000 // events after which the simulation has settled

// TestSequences compares the log of a few simulations with testdata, so that changes of the planner
// show as a diff.
func TestSequences(t *testing.T) {
	for seed := range uint64(4) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s := newSimulation(seed)
			s.run(300, true)
			s.logf("no more changes by users")
			s.run(enough, false)
			require.Empty(t, s.violations)
			golden := filepath.Join("testdata", fmt.Sprintf("sequence-%d.golden", seed))
			if *update {
				require.NoError(t, os.WriteFile(golden, []byte(s.log.String()), 0o600))
			}
			want, err := os.ReadFile(golden)
			require.NoError(t, err)
			require.Empty(t, cmp.Diff(string(want), s.log.String()), "if the change is intended, run with -update")
		})
	}
}

// TestRandomSequences simulates events in any order. Only one gateway at a time may be removed, and
// none while another one drains, or during a rollout that has room. Scaling to zero can stop all at
// once. In the end, the number must be the desired one, with no mark left.
func TestRandomSequences(t *testing.T) {
	lowered := 0
	rapid.Check(t, func(rt *rapid.T) {
		s := newSimulation(rapid.Uint64().Draw(rt, "seed"))
		s.run(rapid.IntRange(0, 1000).Draw(rt, "events"), true)
		s.run(enough, false)
		require.Empty(rt, s.violations, s.log.String())
		require.Equal(rt, s.desired, s.replicas, s.log.String())
		require.Len(rt, s.pods, int(s.desired))
		for _, p := range s.pods {
			require.False(rt, p.Marked, "%s is still marked\n%s", p.Name, s.log.String())
			require.Equal(rt, s.template, p.template)
		}
		lowered += s.lowered
	})
	require.Positive(t, lowered)
}
