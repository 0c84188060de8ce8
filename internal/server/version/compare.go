package version

import (
	"cmp"
	"fmt"
	"slices"
)

// IsOlder reports whether version a precedes version b, by their releases and then by the times of their commits. It
// returns false if their order is unknown.
func IsOlder(a, b string) bool {
	releaseA, timeA := parse(a)
	releaseB, timeB := parse(b)
	if releaseA == nil || releaseB == nil {
		return false
	}

	order := slices.Compare(releaseA, releaseB)
	if order == 0 && timeA != "" && timeB != "" {
		order = cmp.Compare(timeA, timeB)
	}
	return order < 0
}

// parse returns the numbers of a version's release, or nil, and the time of its commit, or "".
func parse(version string) (release []int, committed string) {
	var major, minor, patch int
	if _, err := fmt.Sscanf(version, "v%d.%d.%d", &major, &minor, &patch); err != nil {
		return nil, ""
	}
	if parts := pseudoVersion.FindStringSubmatch(version); parts != nil {
		committed = parts[2]
	}
	return []int{major, minor, patch}, committed
}
