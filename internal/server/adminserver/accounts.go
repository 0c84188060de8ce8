package adminserver

import (
	"context"
	"errors"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
)

var (
	setupLinkRoute = route{
		admin.SetupLinkPath, fullAccess, operatorsOnly, confidential(jsonHandler((*Backend).setupLink)),
	}
	resetLinkRoute = route{
		admin.ResetLinkPath, fullAccess, notAdministrator, confidential(jsonHandler((*Backend).resetLink)),
	}
	sendResetRoute = route{admin.SendResetPath, fullAccess, anyUser, jsonHandler((*Backend).sendReset)}
)

var errNoAccounts = errors.New("built-in accounts are off on this node: set auth.accounts.enabled")

func (b *Backend) setupLink(ctx context.Context, _ struct{}) (admin.Link, error) {
	if !b.SignIn.HasAccounts() {
		return admin.Link{}, errNoAccounts
	}
	url, err := b.SignIn.SetupLink(ctx)
	if err == nil && url == "" {
		err = errors.New("there already is an administrator: see parley admin administrators, promote and reset-link")
	}
	link := admin.Link{URL: url}
	if b.LinkWarning != nil {
		link.Warning = b.LinkWarning()
	}
	return link, err
}

// resetLink is the only command by which an administrator can get into another account. That leaves traces: the command
// is audited, and using the link locks the user out.
func (b *Backend) resetLink(ctx context.Context, req admin.UserRequest) (link admin.Link, err error) {
	ctx, cancel := context.WithTimeout(ctx, admin.RequestTimeout)
	defer cancel()
	l, err := b.accountToReset(ctx, req.User)
	if err != nil {
		return link, err
	}
	link.URL, link.Expires, err = b.SignIn.ResetLink(ctx, l.User)
	if errors.Is(err, accounts.ErrReadOnly) {
		err = coded.Errorf(coded.Unavailable,
			"The home region of %s is unavailable. Try again when it's back.", l.User)
	}
	return link, err
}

// accountToReset returns a user's built-in account, provided that it is active.
func (b *Backend) accountToReset(ctx context.Context, user string) (*accounts.Login, error) {
	if err := checkSignInName(user); err != nil {
		return nil, err
	}
	if !b.SignIn.HasAccounts() {
		return nil, errNoAccounts
	}

	l, err := b.Region.Logins.Latest(ctx, user)
	switch {
	case errors.Is(err, accounts.ErrNoAccount):
		return nil, coded.Errorf(coded.NotFound,
			"%s has no built-in account, so there's no password to reset.", user)
	case err == nil && l.IsDeactivated:
		return nil, coded.Errorf(coded.Conflict, "%s is deactivated. Reactivate them first.", user)
	}
	return l, err
}

func (b *Backend) sendReset(ctx context.Context, req admin.UserRequest) (none struct{}, err error) {
	const remedy = "Create a reset link instead."
	ctx, cancel := context.WithTimeout(ctx, admin.RequestTimeout)
	defer cancel()
	switch l, err := b.accountToReset(ctx, req.User); {
	case err != nil:
		return none, err
	case !b.SignIn.SendsMail():
		return none, coded.Errorf(coded.Conflict, "Email isn't set up on this server. %s", remedy)
	case l.Email == "":
		return none, coded.Errorf(coded.Conflict, "%s has no confirmed email address. %s", req.User, remedy)
	default:
		return none, b.SignIn.MailResetLink(ctx, l)
	}
}
