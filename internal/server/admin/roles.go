package admin

import "context"

// The paths of the commands below.
const (
	AdministratorsPath = "/administrators"
	PromotePath        = "/promote"
	DemotePath         = "/demote"
)

// Administrators lists the users with the administrator role, by name.
type Administrators struct {
	Users []string `json:"users"`
}

// Administrators returns the users with the administrator role.
func (c *Client) Administrators(ctx context.Context) (Administrators, error) {
	return call[Administrators](ctx, c, AdministratorsPath, struct{}{})
}

// Promote gives a user the administrator role.
func (c *Client) Promote(ctx context.Context, user string) (AccountResult, error) {
	return call[AccountResult](ctx, c, PromotePath, UserRequest{user})
}

// Demote takes the administrator role from a user.
func (c *Client) Demote(ctx context.Context, user string) (AccountResult, error) {
	return call[AccountResult](ctx, c, DemotePath, UserRequest{user})
}
