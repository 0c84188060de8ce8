package link

import (
	"context"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/feature"
	"github.com/parley-chat/parley/region/internal/zones"
)

// Each request for a conversation's data names the zones that the requesting region holds. The answer includes a pinned
// room only if its zone is among these, and the room lists that region. A region whose zones have changed
// reconciles, and gets what was left out. One that has left a room's zone still learns which events were deleted.
// Requests that can bring a new room also name where the region's storage may be: see zones.Zones.Holdings.

// itemsFor removes the items of pinned rooms that a region may not store. It changes the slice, but not the items.
func (s *Service) itemsFor(
	ctx context.Context, to zones.Requester, items []*logpb.ReplicationItem,
) ([]*logpb.ReplicationItem, error) {
	allowed := items[:0]
	for _, item := range items {
		item, err := s.itemFor(ctx, to, item)
		if err != nil {
			return nil, err
		}
		if item != nil {
			allowed = append(allowed, item)
		}
	}
	return allowed, nil
}

// itemFor returns the part of an item that a region may store, or nil.
func (s *Service) itemFor(
	ctx context.Context, to zones.Requester, item *logpb.ReplicationItem,
) (*logpb.ReplicationItem, error) {
	if item.GetEnvelope() != nil {
		return state.FilterRecord(item, func(room event.Conv, zone *logpb.Zone) (bool, error) {
			if zone != nil {
				return zones.MayStore(to.GetRegion(), to.GetZones(), zone), nil
			}
			return s.region.Zones.MaySend(ctx, to, room)
		})
	}

	name := to.GetRegion()
	zone, err := s.region.Zones.ZoneOf(ctx, state.ConvOf(item, state.Version))
	switch {
	case err != nil:
		return nil, err
	case zones.MayStore(name, to.GetZones(), zone):
		return item, nil
	case zone.Allows(name) && feature.BareDeletions.IsIn(s.region.Peers.Info(name).Version): // it may still have a copy
		return state.BareDeletion(item), nil
	}
	return nil, nil
}

// updateZones determines the zones that the reader names in its next requests.
func (r *reader) updateZones(ctx context.Context) error {
	r.configuredZones = r.region.Zones.Holdings()
	r.zones = nil
	if len(r.configuredZones) == 0 {
		return nil
	}

	stored, err := r.localShard().StoredZones(ctx)
	r.zones = r.region.Zones.Holdings(stored...)
	return err
}

// haveZonesChanged reports whether the configured zones have changed since the last updateZones.
func (r *reader) haveZonesChanged() bool {
	return !slices.Equal(r.configuredZones, r.region.Zones.Holdings())
}

// checkZone refuses an item of a pinned room that this region may not store. The log would refuse it too, but only
// after Raft has written it to disk.
func (r *reader) checkZone(item *logpb.ReplicationItem) error {
	isAllowed, _ := r.mayStore(state.ConvOf(item, state.Version), item.GetSnapshot().GetZone())
	if item.GetEnvelope() != nil {
		part, _ := state.FilterRecord(item, r.mayStore)
		isAllowed = part == item
	}

	if !isAllowed {
		return fmt.Errorf("%s sent data of a room that is pinned to a zone that this region is not in", r.peer.name)
	}
	return nil
}

// mayStore is the state.Residency of this region. It never fails.
func (r *reader) mayStore(room event.Conv, zone *logpb.Zone) (bool, error) {
	if zone != nil {
		return zones.MayStore(r.region.Name(), r.zones, zone), nil
	}
	return !room.IsPinned() || len(r.zones) > 0, nil
}

// ownRegion returns this region's name for a request, or "" before follow.
func (p *peer) ownRegion() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.own == nil {
		return ""
	}
	return p.own.Name()
}
