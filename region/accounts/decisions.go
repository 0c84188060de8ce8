package accounts

import (
	"context"
	"fmt"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/shard"
)

// decide reads a user's account in a shard, and adds the decision to grant or revoke some rights, unless that only
// repeats a grant. The sender of the request is its author. The caller writes the account to all shards.
func (a *Accounts) decide(
	ctx context.Context, sh shard.Shard, user string, now time.Time, changes ...*logpb.RightChange,
) (*logpb.Account, error) {
	account, err := sh.Account(ctx, user)
	if err != nil {
		return nil, err
	}
	basis, author, err := a.basisOf(ctx, sh)
	if err != nil {
		return nil, err
	}
	bootstrap, err := sh.Bootstrap(ctx)
	if err != nil {
		return nil, err
	}

	basis.SkipsSpareGrants = author != nil
	for _, c := range changes {
		c.User = user
		if c.GetRight() == logpb.Right_ACTIVE_ACCOUNT {
			c.WasHeld = !state.IsDeactivated(account)
		}
	}

	if state.IsRepeatedGrant(account, author, basis, changes...) {
		return account, nil
	}
	return account, state.Decide(account, bootstrap.GetOrigin(), now.UnixMilli(), basis, changes...)
}

// basisOf returns the authority of the sender of a request, and the sender's account unless that is an operator. It
// checks an administrator's role again, after decide has read which decisions the shard has: a decision must not stand
// because it claims to know of the role's end.
func (a *Accounts) basisOf(ctx context.Context, sh shard.Shard) (*logpb.Basis, *logpb.Account, error) {
	user := shard.AdministratorOf(ctx)
	if user == "" {
		return &logpb.Basis{}, nil, nil
	}

	account, err := sh.Account(ctx, user)
	if err != nil {
		return nil, nil, err
	}
	login, err := readLogin(ctx, a.shards.OfUser(user), user)
	if err != nil {
		return nil, nil, err
	}

	role := state.LoginField(login, state.FieldAdministrator)
	if role == nil || state.HasLostRole(account) {
		return nil, nil, state.NotAdministrator()
	}
	basis := &logpb.Basis{
		User:     user,
		Rank:     logpb.Basis_ADMINISTRATOR,
		SinceTs:  role.GetStamp(),
		IsPerson: state.IsPerson(account),
	}
	return basis, account, nil
}

// roleChange returns the change that grants or revokes the administrator role of a login's user.
func roleChange(login *logpb.Login, isGrant bool) *logpb.RightChange {
	wasHeld := state.LoginField(login, state.FieldAdministrator) != nil
	return &logpb.RightChange{Right: logpb.Right_ADMINISTRATOR_ROLE, IsGrant: isGrant, WasHeld: wasHeld}
}

// decideRole records in all shards that a user gets or loses the administrator role.
func (a *Accounts) decideRole(ctx context.Context, user string, isGrant bool) error {
	own := a.shards.OfUser(user)
	login, err := readLogin(ctx, own, user)
	if err != nil || (isGrant && login.GetDeactivated()) { // the change of the login is refused
		return err
	}

	account, err := a.decide(ctx, own, user, time.Now(), roleChange(login, isGrant))
	if err != nil {
		return fmt.Errorf("change the role of %s: %w", user, err)
	}

	if err := putAccount(ctx, own, account); err != nil {
		return err
	}
	if err := a.deliver(ctx, a.otherShards(user), &logpb.Command{PutAccount: account}); err != nil {
		return fmt.Errorf("incomplete: run the same command again: %w", err)
	}
	return nil
}

// NeedsDemotion reports whether a user is an administrator, or has lost the role in only some shards. The other shards
// would still accept the user's decisions in their rooms from a region that was cut off.
func (ls *Logins) NeedsDemotion(ctx context.Context, user string) (bool, error) {
	if is, err := ls.IsAdministrator(ctx, user); err != nil || is {
		return is, err
	}

	informed := 0
	for _, sh := range ls.shards {
		account, err := sh.Account(ctx, user)
		if err != nil {
			return false, err
		}
		if state.HasLostRole(account) {
			informed++
		}
	}

	return informed > 0 && informed < len(ls.shards), nil
}
