package region

import (
	"context"
	"errors"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/storage"
)

// StoredZones returns the different zones of the pinned rooms that the shard has, or has had.
func (s Shard) StoredZones(ctx context.Context) ([]*logpb.Zone, error) {
	zones, err := query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_StoredZones{StoredZones: true}},
		func(l *commitlog.Leader) ([]*logpb.Zone, error) { return l.StoredZones() }, field((*querypb.AskReply).GetZones))
	if errors.Is(err, ErrUnsupported) { // the leader runs an earlier version, whose log has no pinned rooms
		return nil, nil
	}
	return zones, err
}

// CheckStorage returns a *storage.OutsideError if the shard has pinned rooms that a place may not hold. The answer covers
// everything that was read from the shard before the call.
func (s Shard) CheckStorage(ctx context.Context, p storage.Place) error {
	zones, err := s.StoredZones(ctx)
	if err != nil {
		return err
	}
	return p.Check(zones...)
}

// StoredZones returns the StoredZones of all shards, with repetitions. After an error it returns those read so far.
func (r *Region) StoredZones(ctx context.Context) (all []*logpb.Zone, err error) {
	for _, shard := range r.shards {
		zones, err := shard.StoredZones(ctx)
		if err != nil {
			return all, err
		}
		all = append(all, zones...)
	}
	return all, nil
}

// CheckStorage is Shard.CheckStorage for all shards.
func (r *Region) CheckStorage(ctx context.Context, p storage.Place) error {
	if len(p.Regions) == 1 && p.Regions[0] == r.name {
		return nil // each room in this log allows this region
	}
	zones, err := r.StoredZones(ctx)
	if err != nil {
		return err
	}
	return p.Check(zones...)
}
