package zones

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/residency"
)

// Stored returns the StoredZones of all shards, including duplicates. After an error it returns those read so far.
func (z *Zones) Stored(ctx context.Context) (all []*logpb.Zone, err error) {
	for _, sh := range z.shards {
		zones, err := sh.StoredZones(ctx)
		if err != nil {
			return all, err
		}
		all = append(all, zones...)
	}
	return all, nil
}

// CheckStorage is Shard.CheckStorage for all shards.
func (z *Zones) CheckStorage(ctx context.Context, p residency.Place) error {
	if len(p.Regions) == 1 && p.Regions[0] == z.name {
		return nil // each room in this log allows this region
	}
	zones, err := z.Stored(ctx)
	if err != nil {
		return err
	}
	return p.Check(zones...)
}
