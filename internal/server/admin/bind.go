package admin

import "context"

// The paths of the commands below.
const (
	BindPath   = "/bind"
	UnbindPath = "/unbind"
)

// BindRequest names an account, and a person's ID at the OpenID provider.
type BindRequest struct {
	User    string `json:"user"`
	Subject string `json:"subject"`
}

// BindResult describes a new binding.
type BindResult struct {
	Issuer   string `json:"issuer"`
	IsNew    bool   `json:"new,omitempty"`      // no region knows the user yet
	Replaced bool   `json:"replaced,omitempty"` // the account was bound to another person
	// Pending has the regions in which the previous person's sessions may still be open.
	Pending []PendingRegion `json:"pending,omitempty"`
	Remains *Remains        `json:"remains,omitempty"` // with Replaced
}

// Bind links an account to a single sign-on identity.
func (c *Client) Bind(ctx context.Context, req BindRequest) (BindResult, error) {
	return call[BindResult](ctx, c, BindPath, req)
}

// UnbindRequest names one account, or an issuer for all of its accounts.
type UnbindRequest struct {
	User   string `json:"user,omitempty"`
	Issuer string `json:"issuer,omitempty"`
}

// UnbindResult counts the accounts that were unbound.
type UnbindResult struct {
	Accounts int `json:"accounts"`
	// Pending has the regions in which the user's sessions may still be open.
	Pending []PendingRegion `json:"pending,omitempty"`
	Remains *Remains        `json:"remains,omitempty"` // for one user
}

// Unbind removes the link between accounts and their single sign-on identities.
func (c *Client) Unbind(ctx context.Context, req UnbindRequest) (UnbindResult, error) {
	return callWithoutTimeout[UnbindResult](ctx, c, UnbindPath, req)
}
