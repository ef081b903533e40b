package outbox

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// looksIn returns how often all gateways look into the outbox in the given time.
func (w *world) looksIn(d time.Duration) (looks int) {
	w.after(0)
	w.set(func() { w.looks = 0 })
	w.after(d)
	w.set(func() { looks = w.looks })
	return looks
}

func TestPollsAreOnlyQuickWhileBackendsUseSQL(t *testing.T) {
	for name, use := range map[string]func(*world){
		"a message": func(w *world) { w.add("plain") },
		"a removal": func(w *world) { w.gateways[0].NoteChange() },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := start(t, 2, func(*world) {})
				require.Equal(t, 60, w.looksIn(time.Minute))
				use(w)
				w.after(time.Second)
				require.Equal(t, 20, w.looksIn(time.Second))
				w.gateways[0].stop()
				w.after(59 * time.Minute)
				require.Equal(t, 20, w.looksIn(time.Second), "also after a takeover")
				w.after(time.Minute)
				require.Equal(t, 60, w.looksIn(time.Minute))
			})
		})
	}
}

func TestPollsAreQuickAfterARestartIfSQLWasEverUsed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := start(t, 1, func(w *world) { w.added = 1 })
		require.Equal(t, 20, w.looksIn(time.Second))
	})
}

func TestChangesByAnyGatewayNeedNoQuickPolls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := start(t, 3, func(*world) {})
		w.after(time.Minute + idlePause - pollPause)
		for _, g := range w.gateways {
			w.set(func() { w.looks = 0 })
			g.changed <- struct{}{}
			w.after(0)
			w.set(func() { require.Equal(t, 1, w.looks, "it is found at once") })
			w.after(2 * pollPause) // a regular poll comes before the change is read
			w.gateways[0].NoteChange()
			require.Equal(t, 60, w.looksIn(time.Minute))
			w.after(idlePause - 2*pollPause)
		}
	})
}

func TestOneGatewayTakesOverAnIdleOutbox(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := start(t, 4, func(*world) {})
		w.after(time.Minute)
		w.gateways[0].stop()
		w.gateways[0].Rest()
		w.add("plain")
		require.Equal(t, "got [0], 0 rows, connected [2]", w.after(1500*time.Millisecond))
	})
}
