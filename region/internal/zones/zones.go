package zones

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
)

// maxCachedZones is the number of rooms whose zone a node caches.
const maxCachedZones = 10_000

// storagePrefix begins the holdings that name a region in which storage may be. No zone has such a name.
const storagePrefix = "@"

// Zones has what a node knows about zones.
type Zones struct {
	name   string // of this region
	shards shard.Set
	peers  *peers.Peers

	mu        sync.Mutex
	held      map[string][]string        // as in Set; replaced as a whole
	storageAt []string                   // as in Set; replaced as a whole
	rooms     map[event.Conv]*logpb.Zone // a cache that is emptied when it is full; a room's zone never changes
}

// New returns the Zones of the named region. The region holds no zone until Set is called.
func New(name string, shards shard.Set, p *peers.Peers) *Zones {
	return &Zones{name: name, shards: shards, peers: p}
}

// Set sets the zones whose rooms this region may hold, each with the regions that a new room gets. storageAt
// has the regions in which its database, files and backups may be.
func (z *Zones) Set(held map[string][]string, storageAt ...string) {
	z.mu.Lock()
	defer z.mu.Unlock()
	z.held = held
	z.storageAt = storageAt
}

// Names returns the names of the zones whose rooms this region may hold, sorted.
func (z *Zones) Names() []string {
	z.mu.Lock()
	defer z.mu.Unlock()
	return slices.Sorted(maps.Keys(z.held))
}

// Holdings returns what this region tells others about the rooms that it may store, sorted: the names of its zones, and
// the other regions in which its storage may be. A zone's name is not enough: a room from before the zone was enlarged
// allows fewer regions, and its arrival would stop storage that declares the larger zone.
//
// It leaves out the regions that one of the zones in stored does not allow. Storage there has stopped already, and the
// rooms of those zones still get their messages.
func (z *Zones) Holdings(stored ...*logpb.Zone) []string {
	z.mu.Lock()
	defer z.mu.Unlock()
	if len(z.held) == 0 {
		return nil
	}

	holdings := slices.Collect(maps.Keys(z.held))
	for _, at := range z.storageAt {
		if at != z.name && !slices.ContainsFunc(stored, func(zone *logpb.Zone) bool { return !zone.Allows(at) }) {
			holdings = append(holdings, storagePrefix+at)
		}
	}

	slices.Sort(holdings)
	return slices.Compact(holdings)
}

// MayStore reports whether a region with some Holdings may store a room with a zone, which is nil if it is not pinned.
func MayStore(region string, holdings []string, zone *logpb.Zone) bool {
	isOutside := func(holding string) bool {
		at, isStorage := strings.CutPrefix(holding, storagePrefix)
		return isStorage && !zone.Allows(at)
	}
	return zone == nil ||
		(zone.Allows(region) && slices.Contains(holdings, zone.GetName()) && !slices.ContainsFunc(holdings, isOutside))
}

// NewZone returns the zone for a new room. If this region does not hold it, the error is a refusal.
func (z *Zones) NewZone(name string) (*logpb.Zone, error) {
	z.mu.Lock()
	defer z.mu.Unlock()

	regions := z.held[name]
	if len(regions) == 0 {
		return nil, coded.New(coded.Forbidden, sentence.ZoneCannotCreate(name, z.name))
	}
	return &logpb.Zone{Name: name, Regions: regions}, nil
}

// ZoneOf returns the zone of a conversation, or nil if it is not pinned. Only a pinned room may cost a query. If this
// region does not have the room, the zone has no name and allows no region.
func (z *Zones) ZoneOf(ctx context.Context, conv event.Conv) (*logpb.Zone, error) {
	if !conv.IsPinned() {
		return nil, nil
	}

	z.mu.Lock()
	zone := z.rooms[conv]
	z.mu.Unlock()
	if zone != nil {
		return zone, nil
	}

	v, err := z.shards.Of(conv).Conversation(ctx, conv)
	if err != nil || v == nil || v.Zone == nil {
		return &logpb.Zone{}, err
	}

	z.mu.Lock()
	defer z.mu.Unlock()
	if z.rooms == nil || len(z.rooms) >= maxCachedZones {
		z.rooms = make(map[event.Conv]*logpb.Zone)
	}
	z.rooms[conv] = v.Zone
	return v.Zone, nil
}

// IsAbsent reports whether a conversation is a pinned room that this region does not have. A request about such a
// room must not reach the log, which stores a command before it refuses it.
func (z *Zones) IsAbsent(ctx context.Context, conv event.Conv) (bool, error) {
	zone, err := z.ZoneOf(ctx, conv)
	return err == nil && zone != nil && zone.GetName() == "", err
}

// MayHold reports whether a region may store the rooms of a zone. It uses what this node knows, and waits for nothing.
// A listed region that has not answered yet may store them: if it turns out not to hold the zone, it gets nothing.
func (z *Zones) MayHold(region string, zone *logpb.Zone) bool {
	switch {
	case zone == nil:
		return true
	case !zone.Allows(region):
		return false
	case region == z.name:
		return MayStore(region, z.Holdings(), zone)
	}

	info := z.peers.Info(region)
	return !info.IsKnown || MayStore(region, info.Zones, zone)
}

// MayHoldRoom is MayHold for a conversation of this region.
func (z *Zones) MayHoldRoom(ctx context.Context, region string, conv event.Conv) (bool, error) {
	zone, err := z.ZoneOf(ctx, conv)
	return err == nil && z.MayHold(region, zone), err
}

// Holds reports whether this region may currently write to a room in the given zone.
func (z *Zones) Holds(zone *logpb.Zone) bool { return MayStore(z.name, z.Names(), zone) }

// CheckHomes refuses new members of a room if the home of one of them may not store the rooms of its zone.
func (z *Zones) CheckHomes(zone *logpb.Zone, members ...*logpb.Member) error {
	for _, m := range members {
		if !z.MayHold(m.GetHome(), zone) {
			return state.OutsideZone(m, zone)
		}
	}
	return nil
}

// CheckJoin is CheckHomes for an existing conversation. The log refuses a conversation that this region does not have.
func (z *Zones) CheckJoin(ctx context.Context, conv event.Conv, members ...*logpb.Member) error {
	zone, err := z.ZoneOf(ctx, conv)
	if err != nil || zone.GetName() == "" {
		return err
	}
	return z.CheckHomes(zone, members...)
}
