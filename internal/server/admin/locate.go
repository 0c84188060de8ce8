package admin

import "context"

// LocatePath is the path of the command below.
const LocatePath = "/locate"

// Location says where a user is connected.
type Location struct {
	User        string   `json:"user"`
	Home        string   `json:"home"`
	Status      string   `json:"status"`
	Since       int64    `json:"since,omitempty"` // Unix milliseconds
	Nodes       []string `json:"nodes,omitempty"`
	Deactivated bool     `json:"deactivated,omitempty"`
}

// Locate returns a user's home region, and the nodes that hold their sessions.
func (c *Client) Locate(ctx context.Context, user string) (Location, error) {
	return call[Location](ctx, c, LocatePath, UserRequest{user})
}
