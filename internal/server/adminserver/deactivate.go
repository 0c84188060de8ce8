package adminserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/accounts"
)

var (
	deactivateRoute = route{admin.DeactivatePath, fullAccess, notSelf, jsonHandler((*Backend).deactivate)}
	reactivateRoute = route{admin.ReactivatePath, fullAccess, anyUser, jsonHandler((*Backend).reactivate)}
)

func (b *Backend) deactivate(ctx context.Context, req admin.DeactivateRequest) (admin.AccountResult, error) {
	err := b.applyDeactivation(ctx, req)
	if err != nil && !errors.Is(err, accounts.ErrPending) {
		return admin.AccountResult{}, err
	}

	result := b.describeAccountChange(ctx, req.User)
	if err != nil {
		result.Pending = append(result.Pending, admin.PendingRegion{Region: b.RegionName, Why: err.Error()})
		sortPending(result.Pending)
	}
	return result, nil
}

// deactivateAccount deactivates a user as part of another command.
func (b *Backend) deactivateAccount(ctx context.Context, user string) error {
	if err := b.applyDeactivation(ctx, admin.DeactivateRequest{User: user}); !errors.Is(err, accounts.ErrPending) {
		return err
	}
	return nil
}

// applyDeactivation deactivates a user. It continues if the operator disconnects, so that no shard is left out.
func (b *Backend) applyDeactivation(ctx context.Context, req admin.DeactivateRequest) error {
	if err := cmp.Or(hosting.CheckUser(req.User), b.checkClock()); err != nil {
		return err
	}

	deactivate := b.Region.Accounts.Deactivate
	if req.KeepInvitations {
		deactivate = b.Region.Accounts.DeactivateKeepingInvitations
	}

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), admin.RequestTimeout)
	defer cancel()
	return explainIncomplete(deactivate(ctx, req.User, b.Cluster.Time()))
}

func (b *Backend) reactivate(ctx context.Context, req admin.UserRequest) (admin.AccountResult, error) {
	if err := cmp.Or(hosting.CheckUser(req.User), b.checkClock()); err != nil {
		return admin.AccountResult{}, err
	}
	now := b.Cluster.Time()
	nextSecond := time.Now().Add(now.Truncate(time.Second).Add(time.Second).Sub(now))
	wasDeactivated, err := b.Region.Accounts.Reactivate(ctx, req.User, now)
	if err != nil {
		return admin.AccountResult{}, explainIncomplete(err)
	}
	result := b.describeAccountChange(ctx, req.User)
	result.Unchanged = !wasDeactivated
	retry.Sleep(ctx, time.Until(nextSecond)) // a deactivation in this second has revoked all tokens issued during it
	return result, nil
}

// explainIncomplete adds the remedy to the error of a change that only some shards may have applied.
func explainIncomplete(err error) error {
	if err == nil || errors.Is(err, accounts.ErrPending) {
		return err
	}
	return fmt.Errorf("incomplete: run the same command again: %w", err)
}

// describeAccountChange asks the other regions whether they can apply an account change now.
func (b *Backend) describeAccountChange(ctx context.Context, user string) (result admin.AccountResult) {
	ctx, cancel := context.WithTimeout(ctx, otherRegionsTimeout)
	defer cancel()
	for name, err := range b.Region.Peers.Unreachable(ctx) {
		why := err.Error() + ". The region will apply the change once it is reachable"
		result.Pending = append(result.Pending, admin.PendingRegion{Region: name, Why: why})
	}
	sortPending(result.Pending)
	result.Unknown = b.isUnknown(ctx, user)
	return result
}
