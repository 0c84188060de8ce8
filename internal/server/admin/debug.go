package admin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"
)

// DebugPath is the path of the command below.
const DebugPath = "/debug"

const (
	// MaxDebugDuration is the longest CPU profile.
	MaxDebugDuration = 5 * time.Minute
	// CaptureGrace is how long a node may take for a part, besides profiling. The node that asks waits twice that.
	CaptureGrace = 10 * time.Second
	// maxDebugBytes limits what a client reads from all nodes together.
	maxDebugBytes = 256 << 20
)

// DebugRequest selects what parley debug captures.
type DebugRequest struct {
	Nodes    []string      `json:"nodes,omitempty"` // none for all
	Duration time.Duration `json:"duration"`        // of the CPU profile; 0 for none
}

// Check returns an error if the duration is out of range.
func (r DebugRequest) Check() error {
	if r.Duration < 0 || r.Duration > MaxDebugDuration {
		return fmt.Errorf("--duration %v: want 0s to %v", r.Duration, MaxDebugDuration)
	}
	return nil
}

// Capture is one of a node's parts of a bug report: its snapshot, or the CPU profile that follows. They are separate so
// that the snapshot survives a crash of the node, or an interruption.
type Capture struct {
	Node    string            `json:"node"`
	Why     string            `json:"why,omitempty"`     // the reason why there is nothing else
	Status  *Status           `json:"status,omitempty"`  // as this node sees it; not redacted yet
	Files   map[string][]byte `json:"files,omitempty"`   // by name; redacted
	Missing map[string]string `json:"missing,omitempty"` // the reason for each file that is missing
	HasMore bool              `json:"more,omitempty"`    // a CPU profile follows
}

// Debug captures the nodes in parallel, and calls handle for each part as it arrives.
func (c *Client) Debug(ctx context.Context, req DebugRequest, handle func(Capture)) error {
	ctx, cancel := context.WithTimeout(ctx, req.Duration+4*CaptureGrace+RequestTimeout)
	defer cancel()

	body, err := c.post(ctx, DebugPath, req)
	if err != nil {
		return err
	}
	defer func() { _ = body.Close() }() // it has been read

	limited := &io.LimitedReader{R: body, N: maxDebugBytes}
	for lines := json.NewDecoder(limited); ; {
		var capture Capture
		switch err := lines.Decode(&capture); {
		case err == nil:
			handle(capture)
		case limited.N == 0:
			return fmt.Errorf("too large: the archive is limited to %d MiB: use --node", maxDebugBytes>>20)
		case errors.Is(err, io.EOF):
			return nil
		default:
			return err
		}
	}
}
