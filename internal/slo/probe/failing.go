package probe

import (
	"maps"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/slo"
)

// failingAfter is how many consecutive probes of a region must fail before Failing reports it.
const failingAfter = 2

// Failing returns the latest error of each region whose probes keep failing. Probes that were skipped, or that a
// standby has covered, don't count. The result is empty while the Monitor isn't probing.
func (m *Monitor) Failing() map[string]error {
	s := &m.streaks
	s.mu.Lock()
	defer s.mu.Unlock()

	failing := make(map[string]error)
	for region, x := range s.byRegion {
		if x.failures >= failingAfter {
			failing[region] = x.err
		}
	}
	return failing
}

// streaks counts the consecutive failed probes of each region. The zero value is ready to use.
type streaks struct {
	mu       sync.Mutex
	byRegion map[string]streak
}

// streak describes the latest probes of a region.
type streak struct {
	start    time.Time // of the latest round
	failures int
	err      error
}

// add extends or ends a region's streak with a probe of the round that began at start.
func (s *streaks) add(start time.Time, o *outcome, kind string) {
	s.mu.Lock()
	defer s.mu.Unlock()

	old := s.byRegion[o.region]
	isOvertaken := start.Before(old.start) && old.start.Sub(start) <= timeout // beyond that, the clock was set back
	if isOvertaken {
		return
	}

	next := streak{start: start}
	if o.err != nil && kind == slo.Probe {
		next.failures = old.failures + 1
		next.err = o.err
	}
	if s.byRegion == nil {
		s.byRegion = make(map[string]streak)
	}
	s.byRegion[o.region] = next
}

// keepOnly forgets the regions that are no longer probed.
func (s *streaks) keepOnly(targets map[string]Target) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.byRegion, func(region string, _ streak) bool {
		_, isProbed := targets[region]
		return !isProbed
	})
}

// reset forgets all regions.
func (s *streaks) reset() { s.keepOnly(nil) }
