package region

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// A region stores a pinned room only if the room lists it, and if the region holds the room's zone: its configuration
// puts it and its storage there, and its log knows zones. The log enforces the first condition. For the second, a
// region names the zones that it holds in its requests, and gets nothing of other pinned rooms.

// maxCachedZones is for how many rooms a node remembers the zone.
const maxCachedZones = 10_000

// zones has what a node knows about zones. The zero value has none.
type zones struct {
	mu    sync.Mutex
	held  map[string][]string        // as in SetZones; replaced as a whole
	rooms map[event.Conv]*logpb.Zone // a cache, which is emptied when it is full; the zone of a room never changes
}

// SetZones sets the zones whose rooms this region may hold, each with the regions that a new room gets.
func (r *Region) SetZones(held map[string][]string) {
	r.zones.mu.Lock()
	defer r.zones.mu.Unlock()
	r.zones.held = held
}

// Zones returns the names of the zones whose rooms this region may hold, sorted.
func (r *Region) Zones() []string {
	r.zones.mu.Lock()
	defer r.zones.mu.Unlock()
	return slices.Sorted(maps.Keys(r.zones.held))
}

// NewZone returns the zone for a new room. If this region does not hold it, the error is a Refusal.
func (r *Region) NewZone(name string) (*logpb.Zone, error) {
	r.zones.mu.Lock()
	defer r.zones.mu.Unlock()
	regions := r.zones.held[name]
	if len(regions) == 0 {
		return nil, &state.Refusal{Code: state.Forbidden, Message: fmt.Sprintf(
			"You can't create a room in the %s zone, because your region, %s, doesn't store rooms of that zone.", name, r.name)}
	}
	return &logpb.Zone{Name: name, Regions: regions}, nil
}

// ZoneOf returns the zone of a conversation, or nil if it is not pinned. Only a pinned room may cost a query. If this
// region does not have the room, the zone has no name and allows no region.
func (r *Region) ZoneOf(ctx context.Context, conv event.Conv) (*logpb.Zone, error) {
	if !conv.IsPinned() {
		return nil, nil
	}
	r.zones.mu.Lock()
	zone := r.zones.rooms[conv]
	r.zones.mu.Unlock()
	if zone != nil {
		return zone, nil
	}
	v, err := r.ShardOf(conv).Conversation(ctx, conv)
	if err != nil || v == nil || v.Zone == nil {
		return &logpb.Zone{}, err
	}
	r.zones.mu.Lock()
	defer r.zones.mu.Unlock()
	if r.zones.rooms == nil || len(r.zones.rooms) >= maxCachedZones {
		r.zones.rooms = make(map[event.Conv]*logpb.Zone)
	}
	r.zones.rooms[conv] = v.Zone
	return v.Zone, nil
}
