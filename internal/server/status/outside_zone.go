package status

import "github.com/parley-chat/parley/internal/server/admin"

// maxOutsideZone is how many rooms outside their zone the problems name.
const maxOutsideZone = 5

// addOutsideZone adds the pinned rooms whose events the region still has, although it has left their zone.
func (l *problemList) addOutsideZone(s *admin.Status) {
	var all, named uint64
	for _, shard := range s.Shards {
		if shard.OutsideZone == nil {
			continue
		}

		all += shard.OutsideZone.Rooms
		for _, c := range shard.OutsideZone.First {
			if named < maxOutsideZone {
				l.add("residency", "zone "+c.Zone, "room %s is stored outside its zone, and is %s", c.Room, c.Kept)
				named++
			}
		}
	}

	if all > 0 {
		l.add("residency", s.Name, "rooms stored outside their zone: %d. Deleted messages stay in these copies. "+
			"If that is a mistake, correct zones. Otherwise run parley admin drop-replicas", all)
	}
}
