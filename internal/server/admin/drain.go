package admin

import (
	"context"
	"time"
)

// DrainPath is the path of the command below.
const DrainPath = "/drain"

// DefaultDNSWait is enough for Route 53, which takes 30 s to notice a failed check, and has a TTL of 60 s.
const DefaultDNSWait = 90 * time.Second

// DrainRequest names the region to take out of service or, with Undo, to put back.
type DrainRequest struct {
	Region string `json:"region"`
	Reason string `json:"reason,omitempty"`
	// DNSWaitSeconds is the time from failing the DNS check until clients are sent away.
	DNSWaitSeconds float64 `json:"dns_wait_seconds,omitempty"`
	Undo           bool    `json:"undo,omitempty"`
}

// DrainStatus describes a drained region.
type DrainStatus struct {
	Region string    `json:"region"`
	By     string    `json:"by"` // the name of the operator's credential
	Reason string    `json:"reason,omitempty"`
	Since  time.Time `json:"since"`
	// IsSuspended means that the region stays in GeoDNS, because no other region can take its clients.
	IsSuspended bool `json:"suspended,omitempty"`
}

// Drain drains a region, or ends its drain. The client's node can be in any region. AwaitDrain waits for the effect.
func (c *Client) Drain(ctx context.Context, req DrainRequest) error {
	_, err := call[struct{}](ctx, c, DrainPath, req)
	return err
}
