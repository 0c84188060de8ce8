package admin

import (
	"context"
	"fmt"
)

var disconnectRoute = route{"/disconnect", fullAccess, operatorsOnly, jsonHandler((*Backend).disconnect)}

// DisconnectResult counts the sessions that were closed.
type DisconnectResult struct {
	Sessions int `json:"sessions"`
}

// Disconnect closes all sessions of a user.
func (c *Client) Disconnect(ctx context.Context, user string) (DisconnectResult, error) {
	return call[DisconnectResult](ctx, c, disconnectRoute, userRequest{user})
}

func (b *Backend) disconnect(ctx context.Context, req userRequest) (DisconnectResult, error) {
	home, err := b.HomeOf(ctx, req.User)
	if err != nil {
		return DisconnectResult{}, err
	}
	closed, err := b.Presence.Disconnect(ctx, home, req.User)
	if err != nil {
		return DisconnectResult{}, fmt.Errorf("%d sessions closed, but some may remain: %w", closed, err)
	}
	return DisconnectResult{Sessions: closed}, nil
}
