package admin

import (
	"context"
	"fmt"

	"github.com/parley-chat/parley/region/event"
)

var failoverRoute = route{"/failover", fullAccess, operatorsOnly, jsonHandler((*Backend).failover)}

// FailoverRequest names the region whose users the standby is to serve, or with Back to stop serving.
type FailoverRequest struct {
	Region string `json:"region"`
	Back   bool   `json:"back,omitempty"`
	Hold   bool   `json:"hold,omitempty"` // with Back: do not fail over automatically
}

// Failover overrides the decision of a standby. The client's node must be in the standby region.
func (c *Client) Failover(ctx context.Context, req FailoverRequest) error {
	_, err := call[struct{}](ctx, c, failoverRoute, req)
	return err
}

func (b *Backend) failover(ctx context.Context, req FailoverRequest) (struct{}, error) {
	if err := event.CheckRegion(req.Region); err != nil {
		return struct{}{}, fmt.Errorf("region: %w", err)
	}
	return struct{}{}, b.Region.Failovers.Set(ctx, req.Region, !req.Back, !req.Back || req.Hold)
}
