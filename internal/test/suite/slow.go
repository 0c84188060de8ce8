package main

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
)

// runSlowTests runs the tests that are marked for a target, which may be followed by a slash and a pattern for their
// subtests. Packages run one at a time, because slow tests measure delays, and the rest still run after one fails.
func runSlowTests(selection string, flags []string) error {
	target, subtests, _ := strings.Cut(selection, "/")
	all, err := findSlowTests(os.DirFS("."))
	if err != nil {
		return err
	}
	if len(all[target]) == 0 {
		return fmt.Errorf("no test has slowtest.Mark(t, %q)", target)
	}

	if err := install(target); err != nil {
		return err
	}

	var failures []error
	for _, dir := range slices.Sorted(maps.Keys(all[target])) {
		pattern := "^(" + strings.Join(all[target][dir], "|") + ")$"
		if subtests != "" {
			pattern += "/" + subtests
		}

		args := []string{"test", "./" + dir, "-v", "-vet=off", "-count=1", "-timeout=15m", "-run", pattern}
		cmd := command("go", append(args, flags...)...)
		cmd.Env = append(os.Environ(), "SLOW_TESTS=1", "REQUIRE_PROGRAMS=1")
		if err := cmd.Run(); err != nil {
			failures = append(failures, fmt.Errorf("%s: %s: %w", target, dir, err))
		}
	}
	return errors.Join(failures...)
}
