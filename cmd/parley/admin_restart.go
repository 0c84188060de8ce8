package main

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/restart"
)

func newRestart(api *admin.Client) *cobra.Command {
	r := restart.Rolling{API: api}
	var isDryRun bool
	c := &cobra.Command{
		Use:   "restart",
		Short: "Restart a region's nodes one at a time",
		Long: `Restart a region's nodes one at a time, to apply settings or to run a version that you have installed.
Run this against a voter. Non-voters go first, and the node in --admin goes last.

Nothing is restarted unless all nodes respond, and each selected node finds that its configuration
and the binary on its disk would start. Before each node and after the last, the command waits until
every node is ready, has caught up, and would return from a restart.

It stops at the first problem, and lists the nodes that are done. Two nodes never restart at once,
even if someone else runs the command too. On Ctrl-C, a node that is restarting still comes back.`,
		Example: `  parley admin restart
  parley admin restart --node us-east-2,us-east-3
  parley admin restart --dry-run`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case r.Timeout <= 0:
				return usagef("--timeout %v: want more than 0, such as 10m", r.Timeout)
			case r.Pause < 0:
				return usagef("--pause %v: want 0s or more", r.Pause)
			case len(r.Nodes) == 0 && cmd.Flags().Changed("node"): // an empty shell variable must not mean all
				return usagef("--node: want the name of a node")
			}
			r.Progress = func(line string) { notef(cmd, "%s", line) }
			nodes, err := r.Plan(cmd.Context())
			if err != nil {
				return fmt.Errorf("no node was restarted:\n%w", err)
			}
			if isDryRun {
				return printf(cmd, "would restart: %s\n", strings.Join(nodes, ", "))
			}
			if err := r.Run(cmd.Context(), nodes); err != nil {
				return err
			}
			return printf(cmd, "restarted: %s\n", strings.Join(nodes, ", "))
		},
	}
	f := c.Flags()
	f.StringSliceVar(&r.Nodes, "node", nil, "restart only these `NODES`, separated by commas")
	f.DurationVar(&r.Timeout, "timeout", 10*time.Minute, "how long to wait for each node, and for the gate")
	f.DurationVar(&r.Pause, "pause", 30*time.Second, "time between nodes, for load balancers to mark a node healthy")
	f.BoolVar(&isDryRun, "dry-run", false, "check the nodes and show their order, without restarting them")
	return c
}
