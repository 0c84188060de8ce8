package admin

import "context"

// DisconnectPath is the path of the command below.
const DisconnectPath = "/disconnect"

// DisconnectResult counts the sessions that were closed.
type DisconnectResult struct {
	Sessions int `json:"sessions"`
}

// Disconnect closes all sessions of a user.
func (c *Client) Disconnect(ctx context.Context, user string) (DisconnectResult, error) {
	return call[DisconnectResult](ctx, c, DisconnectPath, UserRequest{user})
}
