package accounts

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/shard"
)

// Deactivate locks a user out of all regions until Reactivate. It ends the user's sessions, tokens, bots, pushes,
// digests and invitations for good, revokes the invitations by which they have joined rooms, and hands over the rooms
// that they own. Any region can do this, and the others follow when they read its log. It may return ErrPending. After
// any other error it must be called again. now is the region's time.
func (a *Accounts) Deactivate(ctx context.Context, user string, now time.Time) error {
	return a.deactivate(ctx, user, now, false)
}

// DeactivateKeepingInvitations is like Deactivate, but keeps the invitations by which the user has joined rooms.
func (a *Accounts) DeactivateKeepingInvitations(ctx context.Context, user string, now time.Time) error {
	return a.deactivate(ctx, user, now, true)
}

func (a *Accounts) deactivate(ctx context.Context, user string, now time.Time, keepsInvitations bool) error {
	login, err := readLogin(ctx, a.shards.OfUser(user), user)
	if errors.Is(err, shard.ErrLost) { // nobody can sign in as the user, and any other shard ends their sessions
		lockOut := &logpb.Account{User: user, Deactivated: now.UnixMilli()}
		_ = a.deliver(ctx, a.allShards(), &logpb.Command{PutAccount: lockOut}) // fails anyway
	}
	if err != nil {
		return fmt.Errorf("deactivate %s: %w", user, err)
	}

	lockOut := &logpb.RightChange{Right: logpb.Right_ACTIVE_ACCOUNT}
	account, err := a.decide(ctx, a.shards.OfUser(user), user, now, lockOut, roleChange(login, false))
	if err != nil {
		return fmt.Errorf("deactivate %s: %w", user, err)
	}

	decision := account.GetDecisions()[len(account.GetDecisions())-1]
	decision.Basis.KeepsInvitations = keepsInvitations

	// The grants that the deactivation must end may have stamps that are ahead of this clock.
	account.Deactivated = max(
		now.UnixMilli(), account.GetReactivated(), account.GetDeactivated(), state.LatestLoginStamp(login),
	)
	if err := putAccount(ctx, a.shards.OfUser(user), account); err != nil { // this ends the user's access
		return err
	}

	// The revocations keep the tokens invalid after a reactivation.
	revocations := []*logpb.Revocation{{User: user, Upto: now.Unix()}}
	bots, err := a.Bots(ctx, user)
	for _, b := range bots {
		if b.GetCreated() > 0 { // otherwise its creator has removed the bot, which revoked its token
			revocations = append(revocations, BotRevocation(b, now))
		}
	}

	errs := []error{err, a.deliver(ctx, a.otherShards(user), &logpb.Command{PutAccount: account})}
	for _, x := range revocations {
		errs = append(errs, a.deliverRevocation(ctx, x))
	}

	needsRepeat := func(err error) bool { return err != nil && !errors.Is(err, errLeftAsErrand) }
	if !slices.ContainsFunc(errs, needsRepeat) {
		return pending(errors.Join(errs...))
	}
	return errors.Join(errs...)
}

// Reactivate lets a deactivated user sign in again with a new token, in all regions, and reports whether this region
// knew of a deactivation. After an error it must be called again. now is the region's time.
func (a *Accounts) Reactivate(ctx context.Context, user string, now time.Time) (wasDeactivated bool, err error) {
	letIn := &logpb.RightChange{Right: logpb.Right_ACTIVE_ACCOUNT, IsGrant: true}
	account, err := a.decide(ctx, a.shards.OfUser(user), user, now, letIn)
	if err != nil {
		return false, fmt.Errorf("reactivate %s: %w", user, err)
	}

	wasDeactivated = state.IsDeactivated(account)
	account.Reactivated = max(now.UnixMilli(), account.GetDeactivated()+1)
	if err := a.inOtherShards(ctx, user, execute(&logpb.Command{PutAccount: account})); err != nil {
		return wasDeactivated, err
	}
	return wasDeactivated, putAccount(ctx, a.shards.OfUser(user), account) // this lets the user in
}

func putAccount(ctx context.Context, sh shard.Shard, account *logpb.Account) error {
	if _, err := sh.Execute(ctx, &logpb.Command{PutAccount: account}); err != nil {
		return fmt.Errorf("update the account of %s: %w", account.GetUser(), err)
	}
	return nil
}

// shardFunc sends a request to one shard.
type shardFunc = func(context.Context, shard.Shard) error

// inOtherShards calls write for every shard except the one that owns name, in parallel, so that a shard without a
// leader does not hold up the others. It returns the first error.
func (a *Accounts) inOtherShards(ctx context.Context, name string, write shardFunc) error {
	return fanout.Do(ctx, shard.Timeout, a.shards.NotOfUser(name), write)
}
