package admin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/parley-chat/parley/internal/server/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

var offerCall = regioncall.Declare(calls, "follow/offer", (*Backend).offerHere)

// offer is what a region has for the users whose homes would follow them there.
type offer struct {
	Services []string `json:"services"` // as in FollowSettings
	IsClosed bool     `json:"closed"`
}

func (b *Backend) offerHere(context.Context, struct{}) (offer, error) {
	settings := b.followSettings.Load()
	return offer{Services: settings.Services, IsClosed: slices.Contains(settings.ClosedRegions, b.RegionName)}, nil
}

// whyNotTo returns why no home follows its user from this region to another one, or "". Either region can close it.
func (b *Backend) whyNotTo(ctx context.Context, region string) string {
	ctx, cancel := context.WithTimeout(ctx, healthTimeout)
	defer cancel()
	settings := b.followSettings.Load()
	o, err := offerCall.In(ctx, b, region, struct{}{})
	isOffered := func(service string) bool { return slices.Contains(o.Services, service) }
	switch lacking := slices.DeleteFunc(slices.Clone(settings.Services), isOffered); {
	case o.IsClosed, slices.Contains(settings.ClosedRegions, region):
		return region + " is closed to arrivals"
	case errors.Is(err, shard.ErrUnsupported):
		return region + " must be upgraded to say which services it has"
	case err != nil:
		return fmt.Sprintf("cannot ask %s which services it has: %v", region, err)
	case len(lacking) > 0:
		return region + " has no " + strings.Join(lacking, " and no ")
	}
	return ""
}
