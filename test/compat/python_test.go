package compat

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestPythonPackage compares the names and parameters of the package. It runs the tests of each
// release with today's gateway, and with its own gateway and today's package.
func TestPythonPackage(t *testing.T) {
	needsCompat(t)
	t.Parallel()
	python := needsPython(t)
	eachSince(t, firstWithRooms, func(t *testing.T, r release) { testPythonPackage(t, r, python) })
}

func testPythonPackage(t *testing.T, r release, python string) {
	t.Run("API", func(t *testing.T) {
		t.Parallel()
		before := pythonAPI(t, python, r.source(t))
		require.Contains(t, before, "Backend.publish(channel)")
		r.check(t, "Python", missing(before, pythonAPI(t, python, root)))
	})
	t.Run("released package", func(t *testing.T) {
		t.Parallel()
		folder := r.extract(t)
		// The API grows, so a released package lacks some of its fields.
		amend(t, folder+"/client/python/tests/test_backend.py", "assert list(forgotten(", "_ = list(forgotten(")
		if r.isBefore(firstWithRoles) {
			amend(t, folder+"/client/python/tests/test_backend.py", `[{"member": ann}]`, `[{"member": ann, "role": "member"}]`)
		}
		testPython(t, python, folder, build(t, root, "starling"))
	})
	t.Run("released gateway", func(t *testing.T) {
		t.Parallel()
		folder := r.extract(t)
		update(t, folder, `^client/python/src/`, `^$`)
		testPython(t, python, folder, build(t, r.source(t), "starling"))
	})
}

// needsPython returns a Python with the package's libraries.
func needsPython(t *testing.T) string {
	t.Helper()
	needsProgram(t, "micromamba")
	return locate(t, `. hack/lib.sh; echo "$(python_tools)/python"`)
}

func pythonAPI(t *testing.T, python, folder string) (api map[string]string) {
	t.Helper()
	script, err := os.ReadFile("testdata/api.py")
	require.NoError(t, err)
	runJSON(t, &api, folder+"/client/python/src", python, "-B", "-c", string(script))
	return api
}

// testPython runs the tests in a folder, except for those of how the package is built.
func testPython(t *testing.T, python, folder, starling string) {
	t.Helper()
	run(t, folder+"/client/python", "env", "STARLING="+starling, python, "-m", "pytest", "--ignore=tests/test_package.py")
}
