package drill

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/tools/localnode"
	"github.com/parley-chat/parley/internal/util/retry"
)

// The drill carries the traffic of all links. With many regions on a busy machine, an equal share of the CPU is too
// little for that: connections time out before they are forwarded, and their retries keep it so. Beyond
// maxEqualRegions, the nodes therefore run at a lower priority.
const maxEqualRegions, nodeNiceness = 3, 10

// node is one process of the service. Its methods are called by one goroutine at a time.
type node struct {
	localnode.Node

	world   *world
	dataDir string
	group   uint32 // identifies its packets; 0 outside a sandbox

	process    *exec.Cmd // nil if it does not run
	clockSteps io.Writer // sets the clock of the process
	log        *os.File  // of the process
}

// file returns the name of a file of the node.
func (n *node) file(suffix string) string { return filepath.Join(n.world.dir, n.Name+suffix) }

// start starts the node, and does not wait until it serves clients.
func (n *node) start() error {
	log, err := os.OpenFile(n.file(".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}

	p := localnode.Command(n.world.ctx, n.world.program, "serve", "--config", n.file(".yaml"), "--clock-steps")
	if n.group != 0 {
		p.SysProcAttr.Credential = &syscall.Credential{Gid: n.group}
	}
	out := struct{ io.Writer }{log} // a pipe, so that the log also has what happens while files cannot be written
	p.Stdout, p.Stderr = out, out
	clockSteps, err := p.StdinPipe()
	if err == nil {
		err = p.Start()
	}
	if err != nil {
		return errors.Join(fmt.Errorf("start %s: %w", n.Name, err), log.Close())
	}

	n.process, n.clockSteps, n.log = p, clockSteps, log
	if len(n.world.regions) > maxEqualRegions {
		_ = syscall.Setpriority(syscall.PRIO_PGRP, p.Process.Pid, nodeNiceness) // fails if it is nicer already
	}
	return nil
}

// signal sends a signal to the node, if it runs.
func (n *node) signal(s syscall.Signal) {
	if n.process != nil {
		_ = n.process.Process.Signal(s) // a process that has ended is noticed when the region does not work
	}
}

// setClock sets the node's clock forward, or back.
func (n *node) setClock(by time.Duration) error {
	_, err := fmt.Fprintln(n.clockSteps, by)
	return err
}

// kill ends the node at once.
func (n *node) kill() { n.end(syscall.SIGKILL) }

// end sends a signal that ends the node, and waits for its end.
func (n *node) end(s syscall.Signal) {
	n.signal(s)
	n.wait()
}

// wait waits for the end of a node that has had such a signal.
func (n *node) wait() {
	if n.process != nil {
		_ = n.process.Wait() // the error is the signal
		_ = n.log.Close()    // it is read by people only
		n.process = nil
	}
}

// status is the part of the answer to parley status that matters here.
type status struct {
	report.Region
	Links []struct {
		Region string `json:"region"`
		Why    string `json:"why"`
	} `json:"links"`
}

// status returns the node's view of its region.
func (n *node) status(ctx context.Context) (s status, err error) {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()

	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+n.Admin+"/status",
		bytes.NewReader([]byte("{}")))
	if err != nil {
		return s, err
	}
	r.Header.Set("Content-Type", "application/json")

	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		return s, err
	}
	defer answer.Body.Close()

	if answer.StatusCode != http.StatusOK {
		return s, fmt.Errorf("%s: %s", n.Name, answer.Status)
	}
	err = json.NewDecoder(answer.Body).Decode(&s)
	return s, err
}

// settle waits until all nodes are ready and vote, all shards have a leader, and all links work.
func (w *world) settle(ctx context.Context) error {
	for {
		group, groupCtx := errgroup.WithContext(ctx)
		for _, r := range w.regions {
			group.Go(func() error { return r.check(groupCtx) })
		}
		err := group.Wait()
		if err == nil || !retry.Sleep(ctx, 200*time.Millisecond) {
			return err
		}
	}
}

// check returns an error if a part of the region does not work.
func (r *region) check(ctx context.Context) error {
	s, err := r.nodes[0].status(ctx)
	if err != nil {
		return err
	}

	if len(s.Nodes) < len(r.nodes) {
		return fmt.Errorf("%s has %d nodes, want %d", r.name, len(s.Nodes), len(r.nodes))
	}
	for _, n := range s.Nodes {
		if !n.Ready || n.NoVote {
			return fmt.Errorf("%s is not ready: %s", n.Name, n.Why)
		}
	}

	for _, shard := range s.Shards {
		if shard.Leader == "" {
			return fmt.Errorf("%s: shard %d has no leader", r.name, shard.Number)
		}
		if b := shard.Backlog; b != nil && b.Why != "" {
			return fmt.Errorf("%s: shard %d is not being written to the database: %s", r.name, shard.Number, b.Why)
		}
	}

	for _, l := range s.Links {
		if l.Why != "" {
			return fmt.Errorf("%s: link to %s: %s", r.name, l.Region, l.Why)
		}
	}
	return nil
}

// leader returns the node that leads the most shards of the region, or an error if no node answers.
func (r *region) leader(ctx context.Context) (*node, error) {
	for _, asked := range r.nodes {
		s, err := asked.status(ctx)
		if err != nil {
			continue
		}

		led := make(map[string]int)
		for _, shard := range s.Shards {
			led[shard.Leader]++
		}

		best := asked
		for _, n := range r.nodes {
			if led[n.Name] > led[best.Name] {
				best = n
			}
		}
		return best, nil
	}
	return nil, errors.New(r.name + ": no node is responding")
}
