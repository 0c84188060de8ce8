package admin

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/parley-chat/parley/region/accounts"
)

var (
	setupLinkRoute = route{"/setup-link", fullAccess, withSecret(jsonHandler((*Backend).setupLink))}
	resetLinkRoute = route{"/reset-link", fullAccess, withSecret(jsonHandler((*Backend).resetLink))}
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
