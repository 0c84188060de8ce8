package commitlog

import "slices"

// ReadingRegions returns the other regions that have an open feed, sorted.
func (l LeaderView) ReadingRegions() []string { return l.shard.tail.readingRegions() }

func (t *tail) readingRegions() (names []string) {
	t.mu.Lock()
	defer t.mu.Unlock()

	for f := range t.readers {
		if f.region != "" {
			names = append(names, f.region)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
