package status

import (
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/version"
)

// addOlderRegions adds the regions that have yet to follow this one's upgrade. What is known of a region whose link is
// down may be out of date.
func (l *problemList) addOlderRegions(s *admin.Status) {
	var own uint32
	for _, shard := range s.Shards {
		if shard.Format != nil {
			own = max(own, shard.Format.InUse)
		}
	}

	for _, link := range s.Links {
		switch {
		case link.IsDown():
		case link.IsOlder:
			l.add("upgrade", link.Region,
				"runs an older version (%s), so new features may be unavailable in all regions: "+
					"upgrade its nodes", version.Short(link.Version))
		case link.EntryVersion != 0 && link.EntryVersion < own:
			l.add("upgrade", link.Region,
				"uses entry version %d while %s uses %d, so new features may be unavailable in all "+
					"regions: once its nodes are upgraded, run parley admin finalize-upgrade there",
				link.EntryVersion, s.Name, own)
		}
	}
}
