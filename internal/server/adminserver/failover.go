package adminserver

import (
	"context"
	"fmt"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/event"
)

var failoverRoute = route{admin.FailoverPath, fullAccess, operatorsOnly, jsonHandler((*Backend).failover)}

func (b *Backend) failover(ctx context.Context, req admin.FailoverRequest) (struct{}, error) {
	if err := event.CheckRegion(req.Region); err != nil {
		return struct{}{}, fmt.Errorf("region: %w", err)
	}
	return struct{}{}, b.Region.Failovers.Set(ctx, req.Region, !req.Back, !req.Back || req.Hold)
}
