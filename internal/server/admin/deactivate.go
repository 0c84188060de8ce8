package admin

import "context"

// The paths of the commands below.
const (
	DeactivatePath = "/deactivate"
	ReactivatePath = "/reactivate"
)

// DeactivateRequest is the request of Client.Deactivate.
type DeactivateRequest struct {
	User            string `json:"user"`
	KeepInvitations bool   `json:"keep_invitations,omitempty"`
}

// AccountResult describes a deactivation or a reactivation.
type AccountResult struct {
	Pending   []PendingRegion `json:"pending,omitempty"`   // they apply the change later, without another command
	Unknown   bool            `json:"unknown,omitempty"`   // no region knows the user
	Unchanged bool            `json:"unchanged,omitempty"` // the user to reactivate was not deactivated
}

// Deactivate locks a user out of all regions.
func (c *Client) Deactivate(ctx context.Context, user string) (AccountResult, error) {
	return call[AccountResult](ctx, c, DeactivatePath, DeactivateRequest{User: user})
}

// DeactivateKeepingInvitations is like Deactivate, but keeps the invitations by which the user has joined rooms.
func (c *Client) DeactivateKeepingInvitations(ctx context.Context, user string) (AccountResult, error) {
	return call[AccountResult](ctx, c, DeactivatePath, DeactivateRequest{User: user, KeepInvitations: true})
}

// Reactivate lets a deactivated user sign in again.
func (c *Client) Reactivate(ctx context.Context, user string) (AccountResult, error) {
	return call[AccountResult](ctx, c, ReactivatePath, UserRequest{user})
}
