package admin

import (
	"context"
	"time"
)

// The paths of the commands below.
const (
	SetupLinkPath = "/setup-link"
	ResetLinkPath = "/reset-link"
	SendResetPath = "/users/send-reset"
)

// Link is a one-time link.
type Link struct {
	URL     string    `json:"url"`
	Expires time.Time `json:"expires,omitzero"`
	Warning string    `json:"warning,omitempty"` // why the link doesn't work yet
}

// SetupLink returns a link that creates the first administrator.
func (c *Client) SetupLink(ctx context.Context) (Link, error) {
	return call[Link](ctx, c, SetupLinkPath, struct{}{})
}

// ResetLink returns a link with which a user replaces their password and passkeys.
func (c *Client) ResetLink(ctx context.Context, user string) (Link, error) {
	return call[Link](ctx, c, ResetLinkPath, UserRequest{user})
}

// SendReset e-mails a reset link to a user's confirmed address.
func (c *Client) SendReset(ctx context.Context, user string) error {
	_, err := call[struct{}](ctx, c, SendResetPath, UserRequest{user})
	return err
}
