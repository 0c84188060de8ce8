package routing

import (
	"slices"
	"sync"
)

// triedDetours remembers which detours have failed during the search to replace a broken route. A third region may go
// on offering a quiet link for many seconds after a cut, and such offers must not hide a slower detour that works. It
// is safe for concurrent use.
type triedDetours struct {
	mu   sync.Mutex
	vias []string // most recently tried last
}

func (t *triedDetours) add(detours []detour) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, d := range detours {
		t.vias = append(slices.DeleteFunc(t.vias, func(via string) bool { return via == d.via.to }), d.via.to)
	}
}

func (t *triedDetours) clear() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.vias = nil
}

// hasAll reports whether none of the detours remains to be tried.
func (t *triedDetours) hasAll(detours []detour) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return !slices.ContainsFunc(detours, func(d detour) bool { return !slices.Contains(t.vias, d.via.to) })
}

// chooseNext returns the detours for one search: untried detours in the given order, then the detours that were tried
// longest ago.
func (t *triedDetours) chooseNext(detours []detour) []detour {
	t.mu.Lock()
	defer t.mu.Unlock()
	slices.SortStableFunc(detours, func(a, b detour) int {
		return slices.Index(t.vias, a.via.to) - slices.Index(t.vias, b.via.to)
	})
	return detours[:min(len(detours), maxRacingDetours)]
}
