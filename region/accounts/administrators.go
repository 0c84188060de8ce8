package accounts

import (
	"cmp"
	"context"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// setupUser is the name of the record that has the links for the first administrator. No account can have it.
const setupUser = "_setup"

// IsAdministrator reports whether a user is an administrator, as far as this region knows.
func (ls *Logins) IsAdministrator(ctx context.Context, user string) (bool, error) {
	record, err := readLogin(ctx, ls.shards.OfUser(user), user)
	return state.LoginField(record, state.FieldAdministrator) != nil, err
}

// SetAdministrator grants or ends the role of a user in all regions, however the user signs in. A demotion wins over
// a promotion that didn't know of it. A deactivation or an erasure ends the role too. From then on, nobody can register
// the user's name.
//
// Granting the role ends the user's ResetByAdministrator link, whose holder would otherwise get the role. It also ends
// the setup links, which would otherwise work again once the last administrator is gone.
func (ls *Logins) SetAdministrator(ctx context.Context, user string, isAdministrator bool) error {
	if err := ls.accounts.decideRole(ctx, user, isAdministrator); err != nil {
		return err
	}

	role := &logpb.LoginField{Name: state.FieldAdministrator, Removed: !isAdministrator}
	c := &logpb.LoginChange{User: user, Set: []*logpb.LoginField{role}}
	if isAdministrator {
		c.Remove = []string{ResetByAdministrator.field()}
	}
	if _, err := ls.changeIn(ctx, ls.name, c); err != nil {
		return err
	}

	if isAdministrator {
		ls.endSetupLinks(ctx)
	}
	return nil
}

// Administrators returns the names of all administrators, sorted.
func (ls *Logins) Administrators(ctx context.Context) (users []string, err error) {
	found, err := findLogins(ctx, ls.shards, state.TermAdministrator, func() {})
	for _, record := range found {
		users = append(users, record.GetUser())
	}
	return users, err
}

// CreateSetupLink issues a link with which one person can register as the first administrator. It replaces the last
// link of the same issuer, such as a node, in this region.
func (ls *Logins) CreateSetupLink(ctx context.Context, issuer string) (Link, error) {
	if err := ls.checkNoAdministrator(ctx, ErrHasAdministrator); err != nil {
		return Link{}, err
	}

	link, f := newLink(ls.name, setupUser, setUp, "")
	f.Name += " " + ls.name + " " + issuer
	c := &logpb.LoginChange{User: setupUser, Set: []*logpb.LoginField{f}}
	if _, err := ls.changeIn(ctx, ls.name, c); err != nil {
		return Link{}, err
	}

	link.User = ""
	return link, nil
}

// checkNoAdministrator fails with the given error if an administrator exists.
func (ls *Logins) checkNoAdministrator(ctx context.Context, otherwise error) error {
	for _, sh := range ls.shards { // a new region doesn't know the administrators yet
		if err := ls.waitReconciled(ctx, sh, true); err != nil {
			return err
		}
	}

	users, err := ls.Administrators(ctx)
	if len(users) > 0 {
		return otherwise
	}
	return err
}

// CheckSetupLink returns ErrLinkInvalid unless a secret from CreateSetupLink can be used.
func (ls *Logins) CheckSetupLink(ctx context.Context, secret string) error {
	_, err := ls.openSetupLink(ctx, secret)
	return err
}

func (ls *Logins) openSetupLink(ctx context.Context, secret string) (openLink, error) {
	o, err := ls.open(ctx, secret)
	if err != nil || !o.is(setUp) {
		return o, cmp.Or(err, ErrLinkInvalid)
	}
	return o, ls.checkNoAdministrator(ctx, ErrLinkInvalid)
}

// takeSetupLink ties a link to the name that is being registered, and ends the other links. If the registration fails,
// the link still works for that name, which only one person can get.
func (ls *Logins) takeSetupLink(ctx context.Context, secret, user string) error {
	o, err := ls.openSetupLink(ctx, secret)
	if err != nil || cmp.Or(o.field.GetLabel(), user) != user {
		return cmp.Or(err, ErrLinkInvalid)
	}
	taken := proto.CloneOf(o.field)
	taken.Label = user
	_, err = ls.redeem(ctx, o, &logpb.LoginChange{Remove: []string{setUp.field()}, Set: []*logpb.LoginField{taken}})
	return err
}

// endSetupLinks removes the links for the first administrator. They are invalid anyway while an administrator exists.
func (ls *Logins) endSetupLinks(ctx context.Context) {
	_, _ = ls.changeIn(ctx, ls.name, &logpb.LoginChange{User: setupUser, Remove: []string{setUp.field()}})
}
