package zones

import (
	"context"
	"fmt"

	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// Requester is a request that names its region, and the zones that this region holds.
type Requester interface {
	GetRegion() string
	GetZones() []string
}

// MaySend reports whether the data of a conversation may be sent to a region.
func (z *Zones) MaySend(ctx context.Context, to Requester, conv event.Conv) (bool, error) {
	zone, err := z.ZoneOf(ctx, conv)
	return err == nil && MayStore(to.GetRegion(), to.GetZones(), zone), err
}

// CheckRequester returns an error if the data of a conversation may not be sent to a region. The caller may succeed
// later, when it holds the zone.
func (z *Zones) CheckRequester(ctx context.Context, to Requester, conv event.Conv) error {
	isAllowed, err := z.MaySend(ctx, to, conv)
	if err == nil && !isAllowed {
		return fmt.Errorf("%w: %s is pinned to a zone that %q is not in", shard.ErrUnavailable, conv, to.GetRegion())
	}
	return err
}
