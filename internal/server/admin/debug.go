package admin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/parley-chat/parley/internal/server/admin/adminpb"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/querypb"
)

var (
	debugRoute  = route{"/debug", fullAccess, operatorsOnly, confidential((*Backend).debug)}
	captureCall = nodeCall[time.Duration, Capture]{adminpb.Node_Capture_FullMethodName, (*Backend).capture}
)

const (
	// MaxDebugDuration is the longest CPU profile.
	MaxDebugDuration = 5 * time.Minute
	// captureGrace is how long a node may take for a part, besides profiling. The node that asks waits twice that.
	captureGrace = 10 * time.Second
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
	ctx, cancel := context.WithTimeout(ctx, req.Duration+4*captureGrace+requestTimeout)
	defer cancel()

	body, err := c.post(ctx, debugRoute, req)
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

func (b *Backend) debug(w http.ResponseWriter, r *http.Request) {
	var req DebugRequest
	if err := decodeStrictly(r.Body, &req); err != nil {
		failWithStatus(w, r, err, http.StatusBadRequest)
		return
	}

	nodes, err := b.selectNodes(r.Context(), req.Nodes)
	if err = errors.Join(req.Check(), err); err != nil {
		fail(w, r, err)
		return
	}

	send := streamLines[Capture](w)
	collect := func(nodes []string, duration time.Duration) (remaining []string) {
		ask := func(ctx context.Context, node string) (Capture, error) {
			return captureCall.on(ctx, b, node, duration)
		}
		for _, a := range fanout.Stream(r.Context(), duration+2*captureGrace, nodes, ask) {
			a.Value.Node = a.From
			if a.Err != nil {
				a.Value.Why = a.Err.Error()
			} else if duration < req.Duration {
				a.Value.HasMore, remaining = true, append(remaining, a.From)
			}
			send(a.Value)
		}
		return remaining
	}

	collect(collect(nodes, 0), req.Duration)
}

// Capture implements the gRPC service.
func (s *NodeService) Capture(ctx context.Context, q *querypb.CallRequest) (*querypb.CallReply, error) {
	return captureCall.serve(ctx, s, q)
}

// capture returns this node's CPU profile or, without a duration, its snapshot. The status may wait for a lock or a
// disk, which must not hold up the goroutines that would show why.
func (b *Backend) capture(ctx context.Context, duration time.Duration) Capture {
	duration = min(duration, MaxDebugDuration)
	ctx, cancel := context.WithTimeout(ctx, duration+captureGrace)
	defer cancel()

	if duration > 0 {
		return b.Nodes.process.Capture(ctx, duration)
	}

	statuses := make(chan *Status, 1)
	go func() {
		s, _ := b.status(ctx, struct{}{}) // it never fails
		statuses <- &s
	}()
	c := b.Nodes.process.Capture(ctx, 0)

	select {
	case c.Status = <-statuses:
	case <-time.After(2 * StatusTimeout):
		c.Missing["status"] = "timed out"
	}
	return c
}
