package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"go/build"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// A suite is the test program of one package, compiled with all its bugs.
type suite struct {
	folder, work, program string
	bugs                  []bug

	mu sync.Mutex
	// reaching has the tests that can notice a bug, by its ID.
	reaching map[int][]test
}

// A test is a test function, and how long it takes without bugs.
type test struct {
	name      string
	wall, cpu time.Duration
}

// compile builds the suite of the package in folder. It only writes to the folder work.
func compile(ctx context.Context, folder, work string, values bool) (*suite, error) {
	pkg, err := build.ImportDir(folder, 0)
	if err != nil {
		return nil, err
	}
	s := &suite{folder: folder, work: work, program: filepath.Join(work, "suite.test"), reaching: map[int][]test{}}
	files, bugs, err := insertBugs(ctx, folder, pkg.GoFiles, values)
	if err != nil {
		return nil, err
	}
	s.bugs = bugs
	files["mutant.go"] = fmt.Appendf(nil, switches, pkg.Name, len(s.bugs))
	replace := map[string]string{}
	for name := range files {
		replace[filepath.Join(folder, name)] = filepath.Join(work, name)
	}
	if files["overlay"], err = json.Marshal(map[string]any{"Replace": replace}); err != nil {
		return nil, err
	}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(work, name), content, 0o600); err != nil {
			return nil, err
		}
	}
	out, err := exec.CommandContext(ctx, "go", "test", "-c", "-vet=off", "-ldflags=-s",
		"-overlay", filepath.Join(work, "overlay"), "-o", s.program, "./"+folder).CombinedOutput()
	if err != nil {
		return nil, fmt.Errorf("%w\n%s", err, out)
	}
	return s, nil
}

// tests returns the names of the tests that match a pattern.
func (s *suite) tests(ctx context.Context, pattern string) ([]string, error) {
	out, err := exec.CommandContext(ctx, s.program, "-test.list", pattern).Output()
	isBenchmark := func(name string) bool { return strings.HasPrefix(name, "Benchmark") }
	return slices.DeleteFunc(strings.Fields(string(out)), isBenchmark), err
}

// trace runs a test without bugs, and records which ones it can notice.
func (s *suite) trace(ctx context.Context, name string) error {
	file := filepath.Join(s.work, name+".trace")
	t, err := s.run(ctx, "MUTANT_TRACE="+file, test{name: name, wall: time.Minute, cpu: time.Minute})
	if err != nil {
		return err
	}
	trace, err := os.ReadFile(file)
	s.mu.Lock()
	defer s.mu.Unlock()
	for line := range strings.FieldsSeq(string(trace)) {
		if id, _ := strconv.Atoi(line); !slices.Contains(s.reaching[id], t) {
			s.reaching[id] = append(s.reaching[id], t)
		}
	}
	return err
}

// catches reports whether a test fails with the bug. It starts with the fastest tests.
func (s *suite) catches(ctx context.Context, b bug) (bool, error) {
	tests := s.reaching[b.id]
	slices.SortFunc(tests, func(a, b test) int { return cmp.Compare(a.cpu+a.wall/20, b.cpu+b.wall/20) })
	for len(tests) > 0 {
		// Starting a process costs more than most tests, so similar ones share it.
		batch, limit := tests[0], 2*tests[0].cpu
		for tests = tests[1:]; len(tests) > 0 && tests[0].cpu < limit; tests = tests[1:] {
			batch = test{batch.name + "|" + tests[0].name, batch.wall + tests[0].wall, batch.cpu + tests[0].cpu}
		}
		if _, err := s.run(ctx, fmt.Sprint("MUTANT=", b.id), batch); err == nil {
			continue
		}
		// They may have failed for another reason, such as a busy machine.
		_, err := s.run(ctx, "MUTANT=0", batch)
		if err == nil || ctx.Err() != nil {
			return true, ctx.Err()
		}
		fmt.Fprintf(os.Stderr, "%s: skipping %.200s, which fail without a bug: %v\n", s.folder, batch.name, err)
	}
	return false, nil
}

// confined returns a command with limited CPU time and memory. Code with bugs may leave files,
// signal any process or dial any address, so it also gets its own namespaces.
func confined(ctx context.Context, cpu time.Duration, command ...string) *exec.Cmd {
	const script = `ip link set lo up && ulimit -t "$0" && ulimit -d 3000000 &&
		mount --bind -o ro . . && cd "$PWD" && mount -t tmpfs none /dev/shm && TMPDIR=/dev/shm "$@"; exit`
	return exec.CommandContext(ctx, "unshare", append([]string{
		"--pid", "--ipc", "--net", "--kill-child", "--mount-proc", "sh", "-c", script, strconv.Itoa(int(cpu.Seconds())),
	}, command...)...)
}

// run runs a test, and fails if it takes far longer than usual.
func (s *suite) run(ctx context.Context, variable string, t test) (test, error) {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second+4*t.wall)
	defer cancel()
	cmd := confined(ctx, 2*time.Second+3*t.cpu, s.program, "-test.short", "-test.failfast", "-test.run=^("+t.name+")$")
	cmd.Dir = s.folder
	cmd.Env = append(os.Environ(), variable, "RAPID_SEED=1", "RAPID_NOFAILFILE=true", "RAPID_SHRINKTIME=0s")
	start := time.Now()
	if err := cmd.Run(); err != nil {
		return t, err
	}
	return test{t.name, time.Since(start), cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()}, nil
}
