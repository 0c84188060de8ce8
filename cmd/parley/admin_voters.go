package main

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/status"
)

func newVoters(api *admin.Client) *cobra.Command {
	var change admin.VotersChange
	var noWait bool
	c := &cobra.Command{
		Use:   "voters [--add NODE | --remove NODE]",
		Short: "Show or change a region's voters",
		Long: `Show a region's voters and the leader of each shard, or add or remove a voter. Run this against any
node in the region.

A node must be running to be added, and keeps serving clients after it is removed. To replace a
voter, add the new one first. If you interrupt the command, the change continues.

Without log.replicas, run 3 or 5 voters. --add waits until the node has copied the commit log and
can vote. A removed node moves its commit log aside.

With log.replicas, run any number of voters from that up. --add returns at once, and shards then
move to the node one at a time. --remove waits until all of the node's shards have moved to other
voters, after which you can shut it down. parley status shows the progress.`,
		Example: `  parley admin voters
  parley admin voters --add us-east-4
  parley admin voters --remove us-east-1`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			var voters admin.Voters
			switch {
			case change.Add != "":
				voters, err = api.AddVoter(cmd.Context(), change.Add)
			case change.Remove != "":
				voters, err = removeVoter(cmd, api, change.Remove, !noWait)
			default:
				voters, err = api.Voters(cmd.Context(), change)
			}
			if err != nil {
				return err
			}
			s, err := api.Status(cmd.Context())
			if err != nil {
				warnf(cmd, "cannot show the placement: %v", err)
			}
			return printVoters(cmd.OutOrStdout(), voters, s.Placement)
		},
	}
	c.Flags().StringVar(&change.Add, "add", "", "`NODE` to add as a voter")
	c.Flags().StringVar(&change.Remove, "remove", "", "voter `NODE` to remove, running or not")
	c.Flags().BoolVar(&noWait, "no-wait", false, "with --remove, don't wait until the voter's shards have moved")
	c.MarkFlagsMutuallyExclusive("add", "remove")
	return c
}

// removeVoter removes a voter, and returns the voters afterward. In a placed region that takes a move for each of its
// shards, for which it may wait.
func removeVoter(cmd *cobra.Command, api *admin.Client, node string, wait bool) (admin.Voters, error) {
	ctx := cmd.Context()
	voters, err := api.Voters(ctx, admin.VotersChange{})
	if err != nil {
		return nil, err
	}
	s, err := api.Status(ctx)
	if err != nil {
		return nil, err
	}

	if !voters.Contains(node) && s.Placement.Voter(node) == nil {
		warnf(cmd, "%s is not a voter: nothing to remove", node)
		return voters, nil
	}

	voters, err = api.Voters(ctx, admin.VotersChange{Remove: node})
	if err != nil || !wait || (s.Placement == nil && !voters.Contains(node)) {
		return voters, err
	}

	var printed string
	err = api.WaitUntilRemoved(ctx, node, func(p *report.Placement) {
		v := p.Voter(node)
		line := fmt.Sprintf("shards left on %s: %d", node, v.Shards)
		if v.Leaving && v.Shards > 0 && p.RemainingMoves == 0 {
			line += " (none can move right now: see parley status)"
		}
		if line != printed {
			printed = line
			fmt.Fprintln(cmd.ErrOrStderr(), line)
		}
	})
	if err != nil {
		return nil, err
	}

	return api.Voters(ctx, admin.VotersChange{})
}

func printVoters(out io.Writer, all admin.Voters, placement *report.Placement) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "SHARD\tLEADER\tVOTERS")

	for shard, v := range all {
		var names, catchingUp []string
		for _, one := range v.Voters {
			if one.Votes {
				names = append(names, one.Name)
			} else {
				catchingUp = append(catchingUp, one.Name)
			}
		}

		text := strings.Join(names, ", ")
		if len(catchingUp) > 0 {
			text += "; catching up: " + strings.Join(catchingUp, ", ")
		}
		fmt.Fprintf(w, "%d\t%s\t%s\n", shard, cmp.Or(v.Leader, "NONE"), text)
	}

	status.PrintPlacement(w, placement)
	return w.Flush()
}
