package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/status"
)

// statusTimeout is how long parley status waits for its node, which waits for others for admin.StatusTimeout.
const statusTimeout = 2 * time.Second

func newStatus() *cobra.Command {
	var api admin.Client
	var asJSON, all, gate, caughtUp bool
	c := &cobra.Command{
		Use:   "status",
		Short: "Show the state of a region's nodes, shards and links",
		Long: `Show the state of a region. The command queries one node, which queries the other nodes and regions.
This takes at most two seconds. Nodes and regions that have not responded by then are listed with the
reason, and the exit status is still 0. The command fails only if the node itself does not respond.

Problems are listed below the tables, with what to do about them. With more than 8 regions, they come
first instead, and problems and links that are alike share a line. --all turns that off.

Columns:
  ROLE      voter if the node stores the commit log and votes, otherwise edge
  RING      share of the region's users whose presence the node tracks
  DISK      free space on the disk that holds the node's commit log
  RESERVE   space to keep free on that disk; below it, other voters take over as leaders
  CLOCK     offset of the node's clock from the majority's
  CERTS     days until the node's first certificate expires
  ENTRIES   entry version in use, and in parentheses the version after the upgrade is finalized
  DATABASE  rows not yet written to the database
  VOTERS    the shard's voters and how many entries each is behind; (?) if one does not respond
  LAG       for a link, rows in the other region's commit log that this region has not read yet;
            for an export target or a search index, rows that it has not received yet
  PATH      the region through which a link takes a detour; hidden while all links are direct

Tables:
  VOTER              with log.replicas, how many shards each voter stores and leads
  REPLICAS           how many voters store each shard, and the replica that is being moved
  LATEST BACKUP      the latest complete scheduled backup; LATE if older than two intervals.
                     SCHEDULER is the node that will make the next one
  ENCRYPTION KEY     how many rows, files and backups each key encrypts, as last counted. A key that
                     is "unused" can be retired
  BACKFILL           conversations that still lack their older messages
  SEARCH INDEX       messages in each voter's index; one that is "40% built" lacks older messages
  STANDBY            the region that takes over if this one is lost, the number of users whose
                     conversations it has or is copying, and how much of their history it lacks
  MISROUTED NETWORK  clients that GeoDNS sent here in the last 12 to 24 hours although another
                     region is clearly closer; they have switched to it automatically

Use --gate during a rolling restart. It exits with status 1 unless all of these hold:
  - The node is ready, can vote (if it is a voter), and is at most 100 entries behind on each shard.
  - No other node is the only voter, unless log.voters lists just one.
  - Every shard keeps its majority if any one voter stops, unless the region has only one.
  - Every node would return from a restart: its configuration and certificates are valid.
  - The node can write to its file storage.

--caught-up checks only the first two, for startup probes. In a Kubernetes pod, --gate without --admin
is the Helm chart's startup probe, so it checks those two and, with log.replicas, the third.`,
		Example: `  parley status
  parley status --admin http://127.0.0.1:9081
  until parley status --gate >/dev/null; do sleep 1; done
  parley status --json | jq -r '.nodes[] | select(.ready | not) | .node'`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx, cancel := context.WithTimeout(cmd.Context(), statusTimeout)
			defer cancel()
			s, err := api.Status(ctx)
			switch {
			case errors.Is(err, context.DeadlineExceeded):
				return fmt.Errorf("the node at %s did not respond within %s: it is hung, overloaded or unreachable. "+
					"Use --admin to try another node in the region", api.URL, statusTimeout)
			case err != nil:
				return err
			case asJSON:
				err = writeJSON(cmd.OutOrStdout(), s)
			case all:
				err = status.PrintAll(cmd.OutOrStdout(), &s)
			default:
				err = status.Print(cmd.OutOrStdout(), &s)
			}
			switch {
			case err != nil:
			case gate && isStartupProbe(cmd):
				err = status.CheckAvailable(&s)
			case gate:
				err = status.CheckGate(&s)
			case caughtUp:
				err = status.CheckCaughtUp(&s)
			}
			return err
		},
	}
	addAdminFlag(c.Flags(), &api)
	c.Flags().BoolVar(&asJSON, "json", false, "print the status as JSON")
	c.Flags().BoolVar(&all, "all", false, "list every link and problem, even with many regions")
	c.Flags().BoolVar(&gate, "gate", false, "exit with status 1 unless the next node can be restarted")
	c.Flags().BoolVar(&caughtUp, "caught-up", false, "exit with status 1 unless this node is ready and caught up")
	return c
}

// isStartupProbe reports whether status --gate was run as released Helm charts do. That probe must not wait for other
// pods to be restartable: they may need the very rollout that it holds up, which also replaces their image and
// environment.
func isStartupProbe(cmd *cobra.Command) bool {
	return os.Getenv("KUBERNETES_SERVICE_HOST") != "" && !cmd.Flags().Changed("admin")
}
