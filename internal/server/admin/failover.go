package admin

import "context"

// FailoverPath is the path of the command below.
const FailoverPath = "/failover"

// FailoverRequest names the region whose users the standby is to serve, or with Back to stop serving.
type FailoverRequest struct {
	Region string `json:"region"`
	Back   bool   `json:"back,omitempty"`
	Hold   bool   `json:"hold,omitempty"` // with Back: do not fail over automatically
}

// Failover overrides the decision of a standby. The client's node must be in the standby region.
func (c *Client) Failover(ctx context.Context, req FailoverRequest) error {
	_, err := call[struct{}](ctx, c, FailoverPath, req)
	return err
}
