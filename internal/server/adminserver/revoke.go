package adminserver

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

var revokeRoute = route{admin.RevokePath, fullAccess, anyUser, jsonHandler((*Backend).revoke)}

func sortPending(regions []admin.PendingRegion) {
	slices.SortFunc(regions, func(a, b admin.PendingRegion) int { return strings.Compare(a.Region, b.Region) })
}

// otherRegionsTimeout is how long a change waits for the other regions. A cut link is detected sooner, and a region
// that is merely slow should not be reported as unreachable.
const otherRegionsTimeout = 10 * time.Second

func (b *Backend) revoke(ctx context.Context, req admin.RevokeRequest) (result admin.RevokeResult, err error) {
	if err := b.checkClock(); err != nil {
		return result, err
	}

	revocation := &logpb.Revocation{TokenId: req.TokenID}
	var nextSecond time.Time
	if req.TokenID != "" {
		if err := state.CheckTokenID(req.TokenID); err != nil {
			return result, err
		}
	} else {
		if err := hosting.CheckUser(req.User); err != nil {
			return result, err
		}
		now := b.Cluster.Time().UTC()
		upto := now.Truncate(time.Second)
		nextSecond = time.Now().Add(upto.Add(time.Second).Sub(now))
		revocation.User, revocation.Upto, result.Upto = req.User, upto.Unix(), &upto
	}

	if err := b.Region.Accounts.Revoke(ctx, revocation); errors.Is(err, accounts.ErrPending) {
		result.Pending = []admin.PendingRegion{{Region: b.RegionName, Why: err.Error()}}
	} else if err != nil {
		return result, err
	}

	othersCtx, cancel := context.WithTimeout(ctx, otherRegionsTimeout)
	defer cancel()
	for name, err := range b.Region.Peers.Unreachable(othersCtx) {
		result.Pending = append(result.Pending, admin.PendingRegion{Region: name, Why: err.Error()})
	}
	sortPending(result.Pending)

	if req.TokenID != "" {
		return result, nil
	}

	result.Unknown = b.isUnknown(othersCtx, req.User)
	result.Remains = b.remains(ctx, req.User)

	// A token's issue time has whole seconds. After this wait, new tokens are later than the revocation.
	retry.Sleep(ctx, time.Until(nextSecond))
	return result, nil
}
