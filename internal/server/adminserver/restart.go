package adminserver

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/adminserver/adminpb"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/querypb"
)

// Two nodes never restart at once, whoever asks them. A node first marks itself as restarting, and only then asks all
// others. Of two that do so together, at least one sees the other's mark, and refuses. The mark ends with the process,
// and the node's gate is closed from then until it has caught up. So there is no lock that could outlive an operator.

var (
	processesRoute    = route{admin.ProcessesPath, readAccess, operatorsOnly, jsonHandler((*Backend).processes)}
	checkRestartRoute = route{admin.CheckRestartPath, fullAccess, operatorsOnly, jsonHandler((*Backend).checkRestarts)}
	restartRoute      = route{admin.RestartPath, fullAccess, operatorsOnly, jsonHandler((*Backend).restart)}

	describeCall = nodeCall[struct{}, admin.ProcessState]{adminpb.Node_Describe_FullMethodName, (*Backend).describeSelf}
	restartCall  = nodeCall[restartOrder, admin.RestartReply]{
		adminpb.Node_Restart_FullMethodName, (*Backend).restartSelf,
	}
)

const (
	// describeTimeout is how long a node may take to describe itself, for which it needs its status.
	describeTimeout = 2 * admin.StatusTimeout
	// gateTimeout is how long a node that is about to restart waits for a gate that has just closed again.
	gateTimeout = 15 * time.Second
	// restartTimeout is how long a node may take to accept or refuse a restart.
	restartTimeout = 45 * time.Second
)

// restartOrder is what a node gets of a restartRequest.
type restartOrder struct {
	Process  string `json:"process,omitempty"`
	From     string `json:"from,omitempty"` // the node that the operator asked
	IsDryRun bool   `json:"dry_run,omitempty"`
}

func (b *Backend) processes(ctx context.Context, req admin.NodesRequest) ([]admin.ProcessState, error) {
	nodes, err := b.selectNodes(ctx, nil)
	if err != nil {
		return nil, err
	}
	if len(req.Nodes) > 0 {
		nodes = slices.DeleteFunc(nodes, func(node string) bool { return !slices.Contains(req.Nodes, node) })
	}

	ask := func(ctx context.Context, node string) (admin.ProcessState, error) {
		return describeCall.on(ctx, b, node, struct{}{})
	}
	var all []admin.ProcessState
	for _, a := range fanout.Each(ctx, describeTimeout, nodes, ask) {
		a.Value.Node = a.From
		if a.Err != nil {
			a.Value.Why = a.From + ": " + a.Err.Error()
		}
		all = append(all, a.Value)
	}

	return all, nil
}

func (b *Backend) checkRestarts(ctx context.Context, req admin.NodesRequest) (admin.RestartReply, error) {
	nodes, err := b.selectNodes(ctx, req.Nodes)
	if err != nil {
		return admin.RestartReply{}, err
	}

	ask := func(ctx context.Context, node string) (admin.RestartReply, error) {
		return restartCall.on(ctx, b, node, restartOrder{IsDryRun: true})
	}
	var refusals []string
	for _, a := range fanout.Each(ctx, restartTimeout, nodes, ask) {
		if a.Err != nil {
			a.Value.Refusal = a.Err.Error()
		}
		for line := range strings.Lines(a.Value.Refusal) {
			refusals = append(refusals, a.From+": "+strings.TrimSpace(line))
		}
	}

	return admin.RestartReply{Refusal: strings.Join(refusals, "\n")}, nil
}

func (b *Backend) restart(ctx context.Context, req admin.RestartRequest) (admin.RestartReply, error) {
	if _, err := b.selectNodes(ctx, []string{req.Node}); err != nil {
		return admin.RestartReply{}, err
	}
	// ctx must last as long as the request, so that this node writes its audit entry before it stops.
	limited, cancel := context.WithTimeout(ctx, restartTimeout)
	context.AfterFunc(ctx, cancel)
	return restartCall.on(limited, b, req.Node, restartOrder{Process: req.Process, From: b.Node})
}

// Describe implements the gRPC service.
func (s *NodeService) Describe(ctx context.Context, q *querypb.CallRequest) (*querypb.CallReply, error) {
	return describeCall.serve(ctx, s, q)
}

// Restart implements the gRPC service.
func (s *NodeService) Restart(ctx context.Context, q *querypb.CallRequest) (*querypb.CallReply, error) {
	return restartCall.serve(ctx, s, q)
}

func (b *Backend) describeSelf(ctx context.Context, _ struct{}) admin.ProcessState {
	p := admin.ProcessState{ID: b.Nodes.processID, Version: b.Nodes.process.Version()}
	if b.Region == nil {
		p.Why = b.Node + " is starting"
		return p
	}
	s, _ := b.status(ctx, struct{}{}) // it never fails
	if err := b.CheckGate(&s); err != nil {
		p.Why = err.Error()
	}
	p.IsRestarting = b.Nodes.isRestarting.Load()
	return p
}

// restartSelf restarts this node as soon as ctx, the request's, is done.
func (b *Backend) restartSelf(ctx context.Context, order restartOrder) admin.RestartReply {
	s := b.Nodes
	var err error
	switch {
	case b.Region == nil:
		err = errors.New("it is starting")
	case order.IsDryRun:
		err = s.process.CheckRestart(ctx)
	case order.Process != s.processID:
		err = fmt.Errorf("it has restarted meanwhile: %w", admin.ErrOtherRestart)
	case !s.isRestarting.CompareAndSwap(false, true):
		err = fmt.Errorf("it is already restarting: %w", admin.ErrOtherRestart)
	default:
		if err = s.process.CheckRestart(ctx); err == nil {
			err = b.awaitGates(ctx)
		}
		if err != nil {
			s.isRestarting.Store(false)
			break
		}
		context.AfterFunc(ctx, func() { s.process.Restart(order.From) })
	}
	if err != nil {
		return admin.RestartReply{Refusal: err.Error()}
	}
	return admin.RestartReply{}
}

// awaitGates waits until the gate of every node in the region is open. It fails at once if another node is restarting.
func (b *Backend) awaitGates(ctx context.Context) error {
	for delays, end := retry.New(100*time.Millisecond, time.Second), time.Now().Add(gateTimeout); ; {
		all, err := b.processes(ctx, admin.NodesRequest{})
		if err != nil {
			return err
		}

		for _, p := range all {
			if p.IsRestarting && p.Node != b.Node {
				return fmt.Errorf("%s is restarting: %w", p.Node, admin.ErrOtherRestart)
			}
		}

		closed := slices.IndexFunc(all, func(p admin.ProcessState) bool { return p.Why != "" })
		if closed < 0 {
			return ctx.Err()
		}
		if time.Now().After(end) || !delays.Wait(ctx) {
			return errors.New(all[closed].Why)
		}
	}
}
