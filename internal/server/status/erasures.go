package status

import (
	"maps"
	"slices"
)

// addErasures lists the regions that still have content of erased users.
func (l *problemList) addErasures(users map[string]int) {
	for _, region := range slices.Sorted(maps.Keys(users)) {
		l.add("erasure", "erasure",
			"%s has yet to erase %d of the erased users, and finishes by itself once it is reachable",
			region, users[region])
	}
}
