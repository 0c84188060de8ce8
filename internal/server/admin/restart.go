package admin

import (
	"context"
	"errors"
)

// The paths of the commands below.
const (
	ProcessesPath    = "/processes"
	CheckRestartPath = "/check-restart"
	RestartPath      = "/restart"
)

// ErrOtherRestart is returned if a node restarts without the caller's asking.
var ErrOtherRestart = errors.New("someone else may be restarting the region")

// ProcessState describes the process that runs a node.
type ProcessState struct {
	Node         string `json:"node"`
	ID           string `json:"id,omitempty"` // random, and new at each start; "" if the node did not respond
	Version      string `json:"version,omitempty"`
	IsRestarting bool   `json:"restarting,omitempty"`
	Why          string `json:"why,omitempty"` // why it did not respond, or why its gate is closed
}

// RestartReply is the response to a restart, or to the check before one.
type RestartReply struct {
	Refusal string `json:"error,omitempty"` // "" if the node restarts, or could
}

// NodesRequest is the request of Client.Processes.
type NodesRequest struct {
	Nodes []string `json:"nodes,omitempty"` // none for all
}

// RestartRequest is the request of Client.Restart.
type RestartRequest struct {
	Node    string `json:"node"`
	Process string `json:"process"` // the ID of the process to end, so that a repeated request restarts nothing
}

// Processes describes the processes of some of the region's nodes, or of all. It leaves out a non-voter that is down.
func (c *Client) Processes(ctx context.Context, nodes ...string) ([]ProcessState, error) {
	return call[[]ProcessState](ctx, c, ProcessesPath, NodesRequest{nodes})
}

// CheckRestart asks nodes whether they would start again. The refusal has a line for each reason why not.
func (c *Client) CheckRestart(ctx context.Context, nodes []string) (RestartReply, error) {
	return call[RestartReply](ctx, c, CheckRestartPath, NodesRequest{nodes})
}

// Restart asks a node's process to restart, and does not wait for that. After an error, the node may be restarting.
func (c *Client) Restart(ctx context.Context, p ProcessState) (RestartReply, error) {
	return call[RestartReply](ctx, c, RestartPath, RestartRequest{Node: p.Node, Process: p.ID})
}
