package follow

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/parley-chat/parley/region/regioncall"
)

// ServiceBackups is the name of scheduled backups in Settings.Services.
const ServiceBackups = "scheduled backups"

var offerCall = regioncall.DeclareJSON("follow/offer", (*Follower).offerHere, healthTimeout)

// offer is what a region has for the users whose homes would follow them there.
type offer struct {
	Services []string `json:"services"` // as in Settings
	IsClosed bool     `json:"closed"`
}

func (f *Follower) offerHere(ctx context.Context, _ struct{}) (offer, error) {
	isClosed := slices.Contains(f.settings.Load().ClosedRegions, f.RegionName)
	return offer{Services: f.servicesHere(ctx), IsClosed: isClosed}, nil
}

// servicesHere returns the services of this region. Backups need to be configured only on its voters.
func (f *Follower) servicesHere(ctx context.Context) []string {
	services := slices.Clone(f.settings.Load().Services)
	if !slices.Contains(services, ServiceBackups) && f.HasBackups(ctx) {
		return append(services, ServiceBackups)
	}
	return services
}

// whyNotTo returns why no home follows its user from this region to another one, or "". Either region can close it.
func (f *Follower) whyNotTo(ctx context.Context, region string) string {
	ctx, cancel := context.WithTimeout(ctx, healthTimeout)
	defer cancel()

	settings, services := f.settings.Load(), f.servicesHere(ctx)
	o, err := offerCall.In(ctx, f, region, struct{}{})
	isOffered := func(service string) bool { return slices.Contains(o.Services, service) }

	switch lacking := slices.DeleteFunc(services, isOffered); {
	case o.IsClosed, slices.Contains(settings.ClosedRegions, region):
		return region + " is closed to arrivals"
	case err != nil:
		return fmt.Sprintf("cannot ask %s which services it has: %v", region, err)
	case len(lacking) > 0:
		return region + " has no " + strings.Join(lacking, " and no ")
	}
	return ""
}
