package adminserver

import (
	"context"

	"github.com/parley-chat/parley/cluster"
	"github.com/parley-chat/parley/internal/server/admin"
)

var finalizeUpgradeRoute = route{
	admin.FinalizeUpgradePath, fullAccess, operatorsOnly, jsonHandler((*Backend).finalizeUpgrade),
}

func (b *Backend) finalizeUpgrade(ctx context.Context, _ struct{}) ([]cluster.Voters, error) {
	return b.Cluster.FinalizeUpgrade(ctx)
}
