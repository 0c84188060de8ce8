package exporter

import (
	"context"
	"slices"

	"github.com/parley-chat/parley/internal/transfer/archive"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/regioncall"
)

var threadsCall = regioncall.DeclareJSON("export/threads", (*Exporter).threadsHere, pageTimeout)

// threadsRequest selects the threads that a user follows in a conversation. The commit log has at most 500.
type threadsRequest struct {
	Conv string `json:"conv"`
	User string `json:"user"`
}

// readFollowedThreads returns the roots of the threads that the user follows in a conversation. If a replica fails, it
// asks the next one, and notes that in omissions.
func (x *export) readFollowedThreads(ctx context.Context, replicas []replica, omissions *archive.Omissions) []string {
	// Only the home is sure to have all of them. Other regions lack those from before their replicas began.
	isAtHome := func(r replica) bool { return r.IsCurrent && r.region == x.account.Account.Home }
	if i := slices.IndexFunc(replicas, isAtHome); i > 0 {
		replicas = slices.Concat(replicas[i:i+1], replicas[:i], replicas[i+1:])
	}

	for _, r := range replicas {
		if slices.Contains(x.withoutThreads, r.region) {
			continue
		}

		roots, err := threadsCall.In(ctx, x.Exporter, r.region, threadsRequest{Conv: r.ID, User: x.manifest.User})
		if err == nil {
			return roots
		}

		x.Logger.Info("an export cannot read followed threads", "conv", r.ID, "from", r.region, "err", err)
		x.withoutThreads = append(x.withoutThreads, r.region)
		omissions.Missf("Followed threads couldn't be read from %s, so some may be missing.", r.region)
	}
	return nil
}

func (ex *Exporter) threadsHere(ctx context.Context, req threadsRequest) (roots []string, _ error) {
	conv, err := event.ParseConv(req.Conv)
	if err != nil {
		return nil, err
	}
	v, err := ex.replicaForAskingRegion(ctx, conv)
	if err != nil || v.Settings.IsDeleted() {
		return nil, err
	}

	ids, err := ex.Region.ShardOf(conv).FollowedRoots(ctx, conv, req.User)
	for _, id := range ids {
		roots = append(roots, id.String())
	}
	return roots, err
}
