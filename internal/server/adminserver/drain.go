package adminserver

import (
	"context"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/text/escape"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

var drainRoute = route{admin.DrainPath, fullAccess, operatorsOnly, jsonHandler((*Backend).drain)}

const maxDNSWait = 24 * time.Hour

func (b *Backend) drain(ctx context.Context, req admin.DrainRequest) (none struct{}, _ error) {
	if err := b.checkDrainable(req.Region); err != nil {
		return none, err
	}
	if req.Undo {
		return none, b.Region.Peers.SetDrain(ctx, &logpb.Drain{Region: req.Region})
	}

	switch {
	case req.DNSWaitSeconds < 0 || req.DNSWaitSeconds > maxDNSWait.Seconds():
		return none, fmt.Errorf("dns_wait_seconds: %v: want 0 to %v", req.DNSWaitSeconds, maxDNSWait.Seconds())
	case utf8.RuneCountInString(req.Reason) > logpb.MaxDrainReason,
		strings.ContainsFunc(req.Reason, escape.IsControl):
		return none, fmt.Errorf("reason: want one line of at most %d characters", logpb.MaxDrainReason)
	}
	if err := b.checkClock(); err != nil {
		return none, err
	}

	now := time.Now()
	return none, b.Region.Peers.SetDrain(ctx, &logpb.Drain{
		Region:    req.Region,
		IsDrained: true,
		By:        auditText(callerOf(ctx).name),
		Reason:    req.Reason,
		Since:     now.UnixMilli(),
		LeaveAt:   now.Add(time.Duration(req.DNSWaitSeconds * float64(time.Second))).UnixMilli(),
	})
}

// checkDrainable returns an error unless a region is one of several that this node knows.
func (b *Backend) checkDrainable(region string) error {
	switch others := b.Links.Names(); {
	case len(others) == 0:
		return fmt.Errorf("region: %s has no links, so no other region could take its clients", b.RegionName)
	case region != b.RegionName && !b.Links.HasLink(region):
		return fmt.Errorf("region: %.70q: want one of %s", region, strings.Join(append(others, b.RegionName), ", "))
	}
	return nil
}

// drains returns the drained regions, sorted by name.
func (b *Backend) drains() (all []admin.DrainStatus) {
	for _, name := range b.Region.Peers.Drained() {
		d := b.Region.Peers.Drain(name)
		all = append(all, admin.DrainStatus{
			Region:      name,
			By:          d.GetBy(),
			Reason:      d.GetReason(),
			Since:       time.UnixMilli(d.GetSince()).UTC(),
			IsSuspended: !b.Region.Peers.IsWithdrawn(name),
		})
	}
	return all
}
