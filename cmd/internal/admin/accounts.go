package admin

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/accounts"
)

var (
	setupLinkRoute = route{"/setup-link", fullAccess, confidential(jsonHandler((*Backend).setupLink))}
	resetLinkRoute = route{"/reset-link", fullAccess, confidential(jsonHandler((*Backend).resetLink))}
	// Whoever has a reset link can read the account's conversations, so an administrator can only have it sent.
	sendResetRoute = route{"/users/send-reset", fullAccess, jsonHandler((*Backend).sendReset)}
)

// Link is a one-time link.
type Link struct {
	URL     string    `json:"url"`
	Expires time.Time `json:"expires,omitzero"`
}

var errNoAccounts = errors.New("built-in accounts are off on this node: set auth.accounts.enabled")

// SetupLink returns a link that creates the first administrator.
func (c *Client) SetupLink(ctx context.Context) (Link, error) {
	return call[Link](ctx, c, setupLinkRoute, struct{}{})
}

func (b *Backend) setupLink(ctx context.Context, _ struct{}) (Link, error) {
	if !b.SignIn.HasAccounts() {
		return Link{}, errNoAccounts
	}
	url, err := b.SignIn.SetupLink(ctx)
	if err == nil && url == "" {
		err = errors.New("there already is an administrator: see parley admin administrators, promote and reset-link")
	}
	return Link{URL: url}, err
}

// ResetLink returns a link with which a user replaces their password and passkeys.
func (c *Client) ResetLink(ctx context.Context, user string) (Link, error) {
	return call[Link](ctx, c, resetLinkRoute, userRequest{user})
}

func (b *Backend) resetLink(ctx context.Context, req userRequest) (link Link, err error) {
	if err := checkPerson(req.User); err != nil {
		return link, err
	}
	if !b.SignIn.HasAccounts() {
		return link, errNoAccounts
	}
	link.URL, link.Expires, err = b.SignIn.ResetLink(ctx, req.User)
	switch {
	case errors.Is(err, accounts.ErrNoAccount):
		err = fmt.Errorf("user: %s has no built-in account: check the name", req.User)
	case errors.Is(err, accounts.ErrDeactivated):
		err = fmt.Errorf("user: %s is deactivated: run parley admin reactivate first", req.User)
	}
	return link, err
}

// SendReset e-mails a reset link to a user's confirmed address.
func (c *Client) SendReset(ctx context.Context, user string) error {
	_, err := call[struct{}](ctx, c, sendResetRoute, userRequest{user})
	return err
}

func (b *Backend) sendReset(ctx context.Context, req userRequest) (none struct{}, err error) {
	if err := checkPerson(req.User); err != nil {
		return none, err
	}
	if !b.SignIn.HasAccounts() {
		return none, errNoAccounts
	}
	const remedy = "An operator can create a link with parley admin reset-link."
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	switch l, err := b.Region.Logins.Latest(ctx, req.User); {
	case errors.Is(err, accounts.ErrNoAccount):
		return none, refusef(wire.CodeNotFound, "%s has no password or passkey to reset.", req.User)
	case err != nil:
		return none, err
	case l.IsDeactivated:
		return none, refusef(wire.CodeConflict, "%s is deactivated. Reactivate them first.", req.User)
	case !b.SignIn.SendsMail():
		return none, refusef(wire.CodeConflict, "Email isn't set up on this server. %s", remedy)
	case l.Email == "":
		return none, refusef(wire.CodeConflict, "%s has no confirmed email address. %s", req.User, remedy)
	default:
		return none, b.SignIn.MailResetLink(ctx, l)
	}
}
