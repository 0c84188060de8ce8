package adminserver

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/adminserver/adminpb"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/querypb"
)

var (
	debugRoute  = route{admin.DebugPath, fullAccess, operatorsOnly, confidential((*Backend).debug)}
	captureCall = nodeCall[time.Duration, admin.Capture]{adminpb.Node_Capture_FullMethodName, (*Backend).capture}
)

func (b *Backend) debug(w http.ResponseWriter, r *http.Request) {
	var req admin.DebugRequest
	if err := decodeStrictly(r.Body, &req); err != nil {
		failWithStatus(w, r, err, http.StatusBadRequest)
		return
	}

	nodes, err := b.selectNodes(r.Context(), req.Nodes)
	if err = errors.Join(req.Check(), err); err != nil {
		fail(w, r, err)
		return
	}

	send := streamLines[admin.Capture](w)
	collect := func(nodes []string, duration time.Duration) (remaining []string) {
		ask := func(ctx context.Context, node string) (admin.Capture, error) {
			return captureCall.on(ctx, b, node, duration)
		}
		for _, a := range fanout.Stream(r.Context(), duration+2*admin.CaptureGrace, nodes, ask) {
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
func (b *Backend) capture(ctx context.Context, duration time.Duration) admin.Capture {
	duration = min(duration, admin.MaxDebugDuration)
	ctx, cancel := context.WithTimeout(ctx, duration+admin.CaptureGrace)
	defer cancel()

	if duration > 0 {
		return b.Nodes.process.Capture(ctx, duration)
	}

	statuses := make(chan *admin.Status, 1)
	go func() {
		s, _ := b.status(ctx, struct{}{}) // it never fails
		statuses <- &s
	}()
	c := b.Nodes.process.Capture(ctx, 0)

	select {
	case c.Status = <-statuses:
	case <-time.After(2 * admin.StatusTimeout):
		c.Missing["status"] = "timed out"
	}
	return c
}
