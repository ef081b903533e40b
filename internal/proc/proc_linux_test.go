package proc

import (
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestRead(t *testing.T) {
	before, err := Read(os.Getpid())
	require.NoError(t, err)
	require.Positive(t, before.RSS)
	null, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	require.NoError(t, err)
	defer null.Close()
	for range 100 {
		_, err := null.WriteString("x")
		require.NoError(t, err)
	}
	after, err := Read(os.Getpid())
	require.NoError(t, err)
	used := after.Since(before)
	require.GreaterOrEqual(t, used.Writes, int64(100))
	require.Equal(t, after, before.Add(used))
}

func TestReadOfAMissingProcess(t *testing.T) {
	_, err := Read(1 << 30)
	require.ErrorIs(t, err, os.ErrNotExist)
}

func TestFamilyCPUCountsRunningAndExitedChildren(t *testing.T) {
	const work = 100 * time.Millisecond
	child := exec.CommandContext(t.Context(), "sh", "-c", "while :; do :; done")
	require.NoError(t, child.Start())
	ofChildren := func() time.Duration {
		all, err := FamilyCPU(os.Getpid())
		require.NoError(t, err)
		own, err := Read(os.Getpid())
		require.NoError(t, err)
		return all - own.CPU
	}
	for deadline := time.Now().Add(time.Minute); ofChildren() < work; time.Sleep(work) {
		require.True(t, time.Now().Before(deadline), "the running child is not counted")
	}
	require.NoError(t, child.Process.Kill())
	require.Error(t, child.Wait())
	require.Greater(t, ofChildren(), work/2)

	_, err := FamilyCPU(1 << 30)
	require.ErrorIs(t, err, os.ErrNotExist)
}
