package adminserver

import (
	"context"
	"fmt"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/regioncall"
)

var (
	drainProgressRoute = route{
		admin.DrainProgressPath, readAccess, operatorsOnly, jsonHandler((*Backend).drainProgress),
	}
	drainProgressCall = regioncall.DeclareJSON("drain/progress", (*Backend).drainProgressHere, drainReplyTimeout)
)

func (b *Backend) drainProgress(ctx context.Context, req admin.DrainedRegion) (admin.DrainProgress, error) {
	if err := b.checkDrainable(req.Region); err != nil {
		return admin.DrainProgress{}, err
	}
	return drainProgressCall.In(ctx, b, req.Region, struct{}{})
}

func (b *Backend) drainProgressHere(ctx context.Context, _ struct{}) (p admin.DrainProgress, _ error) {
	if b.Region.Peers.Drain(b.RegionName) == nil {
		return p, fmt.Errorf("%s doesn't know of the drain, or it was undone", b.RegionName)
	}

	ctx, cancel := context.WithTimeout(ctx, admin.StatusTimeout)
	defer cancel()
	for _, n := range b.Report.Region(ctx).Nodes {
		p.Clients += n.Clients
		p.Arrivals += n.Arrivals
	}

	standby := b.Region.Standby.Name()
	switch {
	case !b.Region.Peers.IsDrainDue(b.RegionName):
		leaveAt := time.UnixMilli(b.Region.Peers.Drain(b.RegionName).GetLeaveAt()).UTC()
		p.Waiting = "waiting until " + leaveAt.Format(time.TimeOnly) + " UTC, when DNS answers have expired"
	case standby != "" && b.whyStandbyWontServe() == "" && b.Region.Failovers.Lost()[b.RegionName] == "":
		p.Waiting = "waiting for " + standby + " to catch up and take over"
	}
	return p, nil
}
