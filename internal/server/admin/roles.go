package admin

import (
	"cmp"
	"context"
	"fmt"

	"github.com/parley-chat/parley/internal/server/hosting"
)

var (
	administratorsRoute = route{"/administrators", readAccess, noTarget, jsonHandler((*Backend).administrators)}
	promoteRoute        = route{"/promote", fullAccess, anyUser, jsonHandler((*Backend).promote)}
	demoteRoute         = route{"/demote", fullAccess, notSelf, jsonHandler((*Backend).demote)}
)

// Administrators lists the users with the administrator role, by name.
type Administrators struct {
	Users []string `json:"users"`
}

// Administrators returns the users with the administrator role.
func (c *Client) Administrators(ctx context.Context) (Administrators, error) {
	return call[Administrators](ctx, c, administratorsRoute, struct{}{})
}

func (b *Backend) administrators(ctx context.Context, _ struct{}) (Administrators, error) {
	users, err := b.Region.Logins.Administrators(ctx)
	return Administrators{Users: append([]string{}, users...)}, err
}

// Promote gives a user the administrator role.
func (c *Client) Promote(ctx context.Context, user string) (AccountResult, error) {
	return call[AccountResult](ctx, c, promoteRoute, userRequest{user})
}

func (b *Backend) promote(ctx context.Context, req userRequest) (AccountResult, error) {
	if err := cmp.Or(b.checkPerson(ctx, req.User), b.checkClock()); err != nil {
		return AccountResult{}, err
	}
	// A role for a name that nobody has would go to whoever takes that name.
	if _, err := b.HomeOf(ctx, req.User); err != nil {
		return AccountResult{}, err
	}
	return b.setAdministrator(ctx, req.User, true)
}

// Demote takes the administrator role from a user.
func (c *Client) Demote(ctx context.Context, user string) (AccountResult, error) {
	return call[AccountResult](ctx, c, demoteRoute, userRequest{user})
}

func (b *Backend) demote(ctx context.Context, req userRequest) (AccountResult, error) {
	if err := cmp.Or(b.checkPerson(ctx, req.User), b.checkClock()); err != nil {
		return AccountResult{}, err
	}
	is, err := b.Region.Logins.NeedsDemotion(ctx, req.User)
	if err != nil {
		return AccountResult{}, err
	}
	if !is {
		return AccountResult{}, fmt.Errorf("user: %s is not an administrator: check the name", req.User)
	}
	return b.setAdministrator(ctx, req.User, false)
}

func (b *Backend) setAdministrator(ctx context.Context, user string, is bool) (AccountResult, error) {
	if err := b.Region.Logins.SetAdministrator(ctx, user, is); err != nil {
		return AccountResult{}, err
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
