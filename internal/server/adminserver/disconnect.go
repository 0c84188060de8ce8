package adminserver

import (
	"context"
	"fmt"

	"github.com/parley-chat/parley/internal/server/admin"
)

var disconnectRoute = route{admin.DisconnectPath, fullAccess, operatorsOnly, jsonHandler((*Backend).disconnect)}

func (b *Backend) disconnect(ctx context.Context, req admin.UserRequest) (admin.DisconnectResult, error) {
	home, err := b.HomeOf(ctx, req.User)
	if err != nil {
		return admin.DisconnectResult{}, err
	}
	closed, err := b.Presence.Disconnect(ctx, home, req.User)
	if err != nil {
		return admin.DisconnectResult{}, fmt.Errorf("%d sessions closed, but some may remain: %w", closed, err)
	}
	return admin.DisconnectResult{Sessions: closed}, nil
}
