package programtest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const (
	// QuickVariable is the environment variable that make test sets: see [IsQuick].
	QuickVariable = "QUICK_TESTS"
	// MissingAttribute is the key of a test's attribute whose value names a program that the test lacks.
	MissingAttribute = "missing-program"
)

// IsQuick reports whether the tests run for make test, which leaves those that need more than Go to make test-all.
func IsQuick() bool { return os.Getenv(QuickVariable) != "" }

// Need skips a test unless all the named [Programs] are installed. In make test, it skips the test even if they are.
func Need(t testing.TB, names ...string) {
	t.Helper()
	var missing []string
	for _, name := range names {
		p, ok := Named(name)
		if !ok {
			t.Fatalf("program %q: add it to programtest.Programs", name)
		}
		if IsQuick() && !p.IsPlatform {
			t.Skip("needs", name+": run make test-all")
			return
		}
		if p.Find() != "" {
			continue
		}

		missing = append(missing, fmt.Sprintf("%s (%s)", p, p.InstallHint()))
		t.Attr(MissingAttribute, name)
	}

	switch {
	case len(missing) == 0:
	case os.Getenv("REQUIRE_PROGRAMS") != "":
		t.Fatal("needs", strings.Join(missing, " and "))
	default:
		t.Skip("needs", strings.Join(missing, " and "))
	}
}

// Path is [Need] for one program, and returns its file. It is for programs that may be outside of PATH.
func Path(t testing.TB, name string) string {
	t.Helper()
	Need(t, name)
	p, _ := Named(name)
	return p.Find()
}

// Named returns the entry of [Programs] that has a name.
func Named(name string) (Program, bool) {
	i := slices.IndexFunc(Programs, func(p Program) bool { return p.Name == name })
	if i < 0 {
		return Program{}, false
	}
	return Programs[i], true
}

// String returns the program's name, with its version if that matters.
func (p Program) String() string {
	if p.Version != "" {
		return p.Name + " " + p.Version
	}
	return p.Name
}

// InstallHint tells a developer how to install the program.
func (p Program) InstallHint() string {
	switch {
	case p.Hint != "":
		return p.Hint
	case p.NPM != "":
		return "npm --prefix " + p.NPM + " ci"
	case p.Conda != "":
		return "micromamba install --channel conda-forge " + p.Conda
	default:
		return "on Debian: sudo apt-get install " + p.Debian
	}
}

// Find returns the program's file, or "" if it is missing or too old.
func (p Program) Find() string {
	if p.NPM != "" {
		return findModules(filepath.Join(repository(), p.NPM))
	}

	for _, name := range []string{p.Name, "/usr/sbin/" + p.Name} { // only root has /usr/sbin in PATH
		file, err := exec.LookPath(name)
		if err != nil {
			continue
		}
		//nolint:gosec // from Programs
		if p.Probe == nil || exec.CommandContext(context.Background(), file, p.Probe...).Run() == nil {
			return file
		}
	}

	pattern := p.Glob
	if pattern != "" && !filepath.IsAbs(pattern) {
		pattern = filepath.Join(repository(), pattern)
	}
	if files, _ := filepath.Glob(pattern); len(files) > 0 { // an invalid pattern matches nothing
		return slices.Max(files)
	}
	return ""
}

// findModules returns the node_modules of a directory, or "" if npm hasn't installed its current package-lock.json.
func findModules(dir string) string {
	modules := filepath.Join(dir, "node_modules")
	installed, err := os.Stat(filepath.Join(modules, ".package-lock.json"))
	if err != nil {
		return ""
	}
	lock, err := os.Stat(filepath.Join(dir, "package-lock.json"))
	if err != nil || lock.ModTime().After(installed.ModTime()) {
		return ""
	}
	return modules
}

// repository returns the nearest directory with a go.mod, at or above the working directory.
func repository() string {
	dir, _ := os.Getwd() // without one, nothing is found
	for dir != filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			break
		}
		dir = filepath.Dir(dir)
	}
	return dir
}
