package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"
)

// CPUProfile records a node's CPU profile for a time, which is rounded to at least a second.
func (c *Client) CPUProfile(ctx context.Context, d time.Duration) ([]byte, error) {
	profile := fmt.Sprintf("/debug/pprof/profile?seconds=%.0f", max(d.Seconds(), 1))
	body, err := c.post(ctx, profile, struct{}{})
	if err != nil {
		return nil, err
	}

	data, err := io.ReadAll(body)
	return data, errors.Join(err, body.Close())
}
