package admin

import "context"

// The paths of the commands below.
const (
	ListTargetsPath  = "/list-targets"
	RemoveTargetPath = "/remove-target"
)

// TargetsPath serves Prometheus's HTTP service discovery. It needs no credential, so no command may have this path.
const TargetsPath = "/targets"

// Target is a node that should be running, and the address of its metrics.
type Target struct {
	Region  string `json:"region"`
	Node    string `json:"node"`
	Address string `json:"address"`
}

// RemoveTargetRequest is the request of Client.RemoveTarget.
type RemoveTargetRequest struct {
	Node string `json:"node"`
}

// Targets returns the nodes of all regions, sorted by region and name.
func (c *Client) Targets(ctx context.Context) ([]Target, error) {
	return call[[]Target](ctx, c, ListTargetsPath, struct{}{})
}

// RemoveTarget removes a node of the region from the targets. The node must not be running.
func (c *Client) RemoveTarget(ctx context.Context, node string) error {
	_, err := call[struct{}](ctx, c, RemoveTargetPath, RemoveTargetRequest{node})
	return err
}
