package exporter

import (
	"context"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/transfer/archive"
	"github.com/parley-chat/parley/region/regioncall"
)

var lastSeenCall = regioncall.DeclareJSON("export/last-seen", (*Exporter).lastSeenHere, usersTimeout)

// readLastSeen returns when each region last served the user. The times aren't replicated, and a former home or a
// standby may have one. It skips the regions that didn't respond to the plan, which omissions lists already.
func (x *export) readLastSeen(ctx context.Context, omissions *archive.Omissions) (all []archive.LastSeen) {
	for _, a := range lastSeenCall.InEach(ctx, x.Exporter, x.reachable, accountRequest{x.manifest.User}) {
		switch {
		case a.Err != nil:
			x.Logger.Info("an export cannot read a last-seen time", "from", a.From, "err", a.Err)
			omissions.Missf("The last-seen time couldn't be read from %s.", a.From)
		case a.Value > 0:
			all = append(all, archive.LastSeen{Time: time.UnixMilli(a.Value).UTC(), Region: a.From})
		}
	}

	slices.SortStableFunc(all, func(a, b archive.LastSeen) int { return b.Time.Compare(a.Time) })
	return all
}

// lastSeenHere returns Unix milliseconds, or 0 if this region has no time for the user.
func (ex *Exporter) lastSeenHere(ctx context.Context, req accountRequest) (int64, error) {
	return ex.Region.UserShard(req.User).LastSeen(ctx, req.User)
}
