package adminserver

import (
	"cmp"
	"context"
	"fmt"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/hosting"
)

var (
	administratorsRoute = route{admin.AdministratorsPath, readAccess, noTarget, jsonHandler((*Backend).administrators)}
	promoteRoute        = route{admin.PromotePath, fullAccess, anyUser, jsonHandler((*Backend).promote)}
	demoteRoute         = route{admin.DemotePath, fullAccess, notSelf, jsonHandler((*Backend).demote)}
)

func (b *Backend) administrators(ctx context.Context, _ struct{}) (admin.Administrators, error) {
	users, err := b.Region.Logins.Administrators(ctx)
	return admin.Administrators{Users: append([]string{}, users...)}, err
}

func (b *Backend) promote(ctx context.Context, req admin.UserRequest) (admin.AccountResult, error) {
	if err := cmp.Or(b.checkPerson(ctx, req.User), b.checkClock()); err != nil {
		return admin.AccountResult{}, err
	}
	// A role for a name that nobody has would go to whoever takes that name.
	if _, err := b.HomeOf(ctx, req.User); err != nil {
		return admin.AccountResult{}, err
	}
	return b.setAdministrator(ctx, req.User, true)
}

func (b *Backend) demote(ctx context.Context, req admin.UserRequest) (admin.AccountResult, error) {
	if err := cmp.Or(b.checkPerson(ctx, req.User), b.checkClock()); err != nil {
		return admin.AccountResult{}, err
	}
	is, err := b.Region.Logins.NeedsDemotion(ctx, req.User)
	if err != nil {
		return admin.AccountResult{}, err
	}
	if !is {
		return admin.AccountResult{}, fmt.Errorf("user: %s is not an administrator: check the name", req.User)
	}
	return b.setAdministrator(ctx, req.User, false)
}

func (b *Backend) setAdministrator(ctx context.Context, user string, is bool) (admin.AccountResult, error) {
	if err := b.Region.Logins.SetAdministrator(ctx, user, is); err != nil {
		return admin.AccountResult{}, err
	}
	return b.describeAccountChange(ctx, user), nil
}

// checkPerson returns an error unless user is a valid name, and not a bot's.
func (b *Backend) checkPerson(ctx context.Context, user string) error {
	if err := hosting.CheckUser(user); err != nil {
		return err
	}

	creator, err := b.Region.UserShard(user).CreatorOf(ctx, user)
	if err != nil {
		return err
	}
	if creator != "" {
		return fmt.Errorf("user: %s is a bot, or has never signed in: want a person", user)
	}
	return nil
}
