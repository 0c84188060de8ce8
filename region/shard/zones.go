package shard

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/residency"
)

// StoredZones returns the distinct zones of the pinned rooms that the shard has, or has had.
func (s Shard) StoredZones(ctx context.Context) ([]*logpb.Zone, error) {
	return storedZonesQuery.ask(ctx, s, noArgs{})
}

var storedZonesQuery = register(query[noArgs, []*logpb.Zone]{
	encodeRequest: func(noArgs) *request {
		return &request{Of: &querypb.AskRequest_StoredZones{StoredZones: true}}
	},
	decodeRequest: decodeNoArgs,
	read:          func(l leader, _ noArgs) ([]*logpb.Zone, error) { return l.StoredZones() },
	encodeReply:   func(zones []*logpb.Zone) *reply { return &reply{Zones: zones} },
	decodeReply:   field((*reply).GetZones),
})

// CheckStorage returns a *residency.OutsideError if the shard has pinned rooms that a place may not hold. The answer
// covers everything that was read from the shard before the call.
func (s Shard) CheckStorage(ctx context.Context, p residency.Place) error {
	zones, err := s.StoredZones(ctx)
	if err != nil {
		return err
	}
	return p.Check(zones...)
}
