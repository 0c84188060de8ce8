package report

import (
	"github.com/parley-chat/parley/cluster/report/internal/reportpb"
	"github.com/parley-chat/parley/region/replicas"
)

// OutsideZone describes the pinned rooms whose events a shard still has, although the region has left their zone.
type OutsideZone struct {
	Rooms uint64          `json:"rooms"`
	First []replicas.Copy `json:"first"`
}

func encodeCopies(copies []replicas.Copy) (all []*reportpb.OutsideCopy) {
	for _, c := range copies {
		all = append(all, &reportpb.OutsideCopy{Room: c.Room, Zone: c.Zone, Why: c.Kept})
	}
	return all
}

// outsideZoneOf returns what the leader of a shard has reported, or nil.
func outsideZoneOf(leader *reportpb.Node, number int) *OutsideZone {
	shards := leader.GetShards()
	if number >= len(shards) || shards[number].GetOutsideZoneCount() == 0 {
		return nil
	}

	outside := &OutsideZone{Rooms: shards[number].GetOutsideZoneCount()}
	for _, x := range shards[number].GetOutsideZone() {
		outside.First = append(outside.First, replicas.Copy{Room: x.GetRoom(), Zone: x.GetZone(), Kept: x.GetWhy()})
	}
	return outside
}
