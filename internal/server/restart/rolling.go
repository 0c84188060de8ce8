package restart

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/util/retry"
)

// API is the part of admin.Client that Rolling uses.
type API interface {
	Status(context.Context) (admin.Status, error)
	Processes(ctx context.Context, nodes ...string) ([]admin.ProcessState, error)
	CheckRestart(ctx context.Context, nodes []string) (admin.RestartReply, error)
	Restart(context.Context, admin.ProcessState) (admin.RestartReply, error)
}

// Rolling restarts the nodes of a region. It is for one run.
type Rolling struct {
	API     API
	Nodes   []string      // none for all
	Timeout time.Duration // of each wait for a node or for the gates
	Pause   time.Duration // between two nodes
	// Progress gets a line for each step, and for each new reason to wait.
	Progress func(line string)

	processes map[string]admin.ProcessState // by node, as they are expected to be
}

// reportAfter is how long a wait lasts before its reason is reported. Any restart has a few short ones.
const reportAfter = 5 * time.Second

// Plan checks the nodes, and returns them in the order of their restarts.
func (r *Rolling) Plan(ctx context.Context) ([]string, error) {
	s, err := r.API.Status(ctx)
	if err != nil {
		return nil, err
	}
	nodes, err := s.SelectNodes(r.Nodes)
	if err != nil {
		return nil, err
	}

	if err := r.recordProcesses(ctx); err != nil {
		return nil, err
	}

	reply, err := r.API.CheckRestart(ctx, nodes)
	if err != nil {
		return nil, err
	}
	if reply.Refusal != "" {
		return nil, errors.New(reply.Refusal)
	}

	// Non-voters go first, because an upgrade may be finalized as soon as the voters have it.
	rank := map[string]int{}
	for _, n := range s.Nodes {
		if n.Role == "voter" {
			rank[n.Name] = 1
		}
	}

	if voters := len(rank); voters < 3 && slices.ContainsFunc(nodes, func(n string) bool { return rank[n] > 0 }) {
		r.Progress(fmt.Sprintf("warning: %s has fewer than 3 voters, so it is down while one restarts", s.Name))
	}

	rank[s.Asked] = 2
	slices.SortStableFunc(nodes, func(a, b string) int { return rank[a] - rank[b] })
	return nodes, nil
}

// recordProcesses fails unless all nodes respond, and none is restarting.
func (r *Rolling) recordProcesses(ctx context.Context) error {
	all, err := r.API.Processes(ctx)
	errs := []error{err}
	r.processes = map[string]admin.ProcessState{}

	for _, p := range all {
		r.processes[p.Node] = p
		if p.ID == "" {
			errs = append(errs, errors.New(p.Why))
		} else {
			errs = append(errs, r.checkUnchanged(p))
		}
	}

	return errors.Join(errs...)
}

// Run restarts the nodes that Plan has returned. It stops at the first problem, and says which nodes are done.
func (r *Rolling) Run(ctx context.Context, nodes []string) error {
	for i, node := range nodes {
		if i > 0 {
			retry.Sleep(ctx, r.Pause) // awaitGates notices an interruption
		}
		err := r.awaitGates(ctx)
		if err == nil {
			err = r.restart(ctx, node)
		}
		if err != nil {
			return fmt.Errorf("stopped at %s: %w\ndone: %s\nto continue, use --node %s",
				node, err, cmp.Or(strings.Join(nodes[:i], ", "), "none"), strings.Join(nodes[i:], ","))
		}
	}

	if err := r.awaitGates(ctx); err != nil {
		return fmt.Errorf("the gate did not open after the last node: %w\ndone: %s", err, strings.Join(nodes, ", "))
	}
	return nil
}

// restart restarts a node, and waits until its new process has caught up.
func (r *Rolling) restart(ctx context.Context, node string) error {
	old, isKnown := r.processes[node]
	if !isKnown {
		return errors.New("it has left the region")
	}

	r.Progress("restarting " + node)
	reply, requestErr := r.API.Restart(ctx, old)
	if reply.Refusal != "" {
		return errors.New(reply.Refusal)
	}

	return r.await(ctx, func(ctx context.Context) (string, error) {
		all, err := r.API.Processes(ctx, node)
		if err != nil { // as expected, if it is the node in --admin
			return err.Error(), nil
		}
		if len(all) == 0 {
			return node + " has not returned", nil
		}

		p := all[0]
		switch {
		case p.ID == "":
			return p.Why, nil
		case p.ID == old.ID && !p.IsRestarting && requestErr != nil: // so it was not just the response that was lost
			return "", requestErr
		case p.ID == old.ID:
			return node + " has not stopped", nil
		case r.processes[node].ID == old.ID:
			r.processes[node] = p
		}

		if err := r.checkUnchanged(p); err != nil || p.Why != "" {
			return p.Why, err
		}
		r.Progress(fmt.Sprintf("%s is ready, with version %s", node, p.Version))
		return "", nil
	})
}

// awaitGates waits until the gates of all nodes are open.
func (r *Rolling) awaitGates(ctx context.Context) error {
	return r.await(ctx, func(ctx context.Context) (why string, _ error) {
		all, err := r.API.Processes(ctx)
		if err != nil {
			return err.Error(), nil
		}
		for _, p := range all {
			if err := r.checkUnchanged(p); err != nil {
				return "", err
			}
			why = cmp.Or(why, p.Why)
		}
		return why, nil
	})
}

// checkUnchanged returns an error if a node is restarting or has restarted, and this run has not asked it to.
func (r *Rolling) checkUnchanged(p admin.ProcessState) error {
	if p.IsRestarting {
		return fmt.Errorf("%s is restarting: %w", p.Node, admin.ErrOtherRestart)
	}
	if known, isKnown := r.processes[p.Node]; isKnown && p.ID != "" && p.ID != known.ID {
		return fmt.Errorf("%s has restarted unexpectedly: it has crashed, or %w", p.Node, admin.ErrOtherRestart)
	}
	return nil
}

// await calls poll until it fails, or returns no reason to wait.
func (r *Rolling) await(ctx context.Context, poll func(context.Context) (why string, _ error)) error {
	ctx, cancel := context.WithTimeoutCause(ctx, r.Timeout, fmt.Errorf("timed out after %v", r.Timeout))
	defer cancel()

	latest, reported, nextReport := "no response", "", time.Now().Add(reportAfter)
	for delays := retry.New(100*time.Millisecond, time.Second); ctx.Err() == nil; delays.Wait(ctx) {
		why, err := poll(ctx)
		if err != nil || why == "" {
			return err
		}

		if ctx.Err() == nil {
			latest = why
		}
		if latest != reported && time.Now().After(nextReport) {
			r.Progress("waiting: " + latest)
			reported, nextReport = latest, time.Now().Add(reportAfter)
		}
	}

	return fmt.Errorf("%w: %s", context.Cause(ctx), latest)
}
