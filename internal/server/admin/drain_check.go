package admin

import (
	"context"
	"time"
)

// DrainCheckPath is the path of the command below.
const DrainCheckPath = "/drain/check"

// DrainVerdict says whether anyone would notice if a region were stopped. Each text is a clause about that region.
type DrainVerdict struct {
	Clients   int      `json:"clients"`             // that remain; 0 unless the region is drained
	Obstacles []string `json:"obstacles,omitempty"` // what someone would notice
	Pending   []string `json:"pending,omitempty"`   // likewise, but it passes by itself
	Warnings  []string `json:"warnings,omitempty"`  // risks that nobody would notice by themselves
}

// IsUnnoticed reports whether the region can be stopped without anyone noticing.
func (v DrainVerdict) IsUnnoticed() bool { return len(v.Obstacles)+len(v.Pending) == 0 }

// DrainCheckRequest is the request of Client.CheckDrain.
type DrainCheckRequest struct {
	Region        string  `json:"region"`
	WithinSeconds float64 `json:"within_seconds,omitempty"`
}

// CheckDrain returns the verdict on a region. If that isn't drained, the verdict is what it would be after a drain.
// Whatever can't be counted within the given time is pending.
func (c *Client) CheckDrain(ctx context.Context, region string, within time.Duration) (DrainVerdict, error) {
	return callWithoutTimeout[DrainVerdict](ctx, c, DrainCheckPath, DrainCheckRequest{region, within.Seconds()})
}
