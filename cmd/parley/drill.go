package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/tools/drill"
	"github.com/parley-chat/parley/internal/tools/localnode"
)

func newDrill() *cobra.Command {
	cfg := drill.Config{Regions: 3, Nodes: 3, Rate: 20, Seed: 1}
	var htmlFile, jsonFile string
	var minutes float64
	c := &cobra.Command{
		Use:   "drill",
		Short: "Inject faults into local regions and verify that nothing is lost",
		Long: `Start real nodes in several regions on this machine, have users chat in rooms that span all regions,
and inject one fault after another. Then compare what was sent, received and stored.

The command exits with status 1 if an acknowledged message was lost, duplicated or reordered, if the
regions' histories differ, if a file, block or invitation was lost, or if a region does not recover.

During each fault, a user opens another client and reads a room, and two new users sign in to an
unaffected region: one with a home region in their token, and one without. Another user sends files,
blocks someone, and creates and revokes invitations from devices in two regions.

Faults, most of which last for --outage:
  kill, leader   any node, or the leader, is killed and later restarted
  pause          the leader hangs
  drop *         packets between the leader and other nodes are dropped; clients still reach it
  deaf *         the leader can send to other nodes, but receives nothing from them
  partial *      the leader and one other node cannot reach each other, but both reach the rest
  loss *         a region's nodes lose 10% of their packets
  disk           the leader cannot write files (Linux)
  clock          the leader's clock is an hour ahead, then an hour behind
  wipe           a node is killed and loses its data
  database       a region's database is stopped; requires a local PostgreSQL installation
  majority       a majority of a region's nodes is killed
  region         all of a region's nodes are killed
  power *        a region loses power: unsynced writes are lost, and connections go silent
  restart        a region's nodes restart one by one
  voters         a voter is added to the first region and removed again, so that shards move
  move           the same, and a node is killed in the middle of a move in each direction
  cut            two regions cannot reach each other, so a third must relay
  one-way        the same, in one direction only
  slow, flap     a link has a delay of 1 s each way, or fails every other second
  narrow         a link carries only 32 kbit/s
  isolate        a region cannot reach any other
  drain          a region is drained, stopped, started and put back into service

Faults marked * require root on Linux, ip and nft; power also requires loop devices and mkfs.ext4.
The drill then runs in its own network and mount namespaces. Without --faults, it skips the faults
that this machine does not support.`,
		Example: `  parley drill
  parley drill --minutes 30 --seed 7 --report drill.html
  parley drill --faults region --outage 1m --standby
  parley drill --regions 16 --nodes 1 --faults cut,isolate`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			cfg.Duration, cfg.Progress = time.Duration(minutes*float64(time.Minute)), cmd.ErrOrStderr()
			if err := cfg.Check(); err != nil {
				return usagef("--%v", err)
			}
			var err error
			if cfg.Program, err = os.Executable(); err != nil {
				return err
			}
			if err := drill.EnterSandbox(cfg); err != nil {
				return err
			}

			ctx, stop := localnode.CancelOnHangup(cmd.Context())
			defer stop()
			r, err := drill.Run(ctx, cfg)
			if err != nil {
				return err
			}
			return writeDrillReport(cmd, r, jsonFile, htmlFile)
		},
	}
	f := c.Flags()
	f.IntVar(&cfg.Regions, "regions", cfg.Regions, "number of regions, 1 to 32")
	f.IntVar(&cfg.Nodes, "nodes", cfg.Nodes, "nodes per region: 1, 3 or 5")
	f.Float64Var(&minutes, "minutes", 0, "repeat the faults for this many minutes (default: inject each fault once)")
	f.Uint64Var(&cfg.Seed, "seed", cfg.Seed, "random seed for the order and location of the faults")
	f.StringSliceVar(&cfg.Faults, "faults", nil, "comma-separated `LIST` of faults (default: all)")
	f.Float64Var(&cfg.Rate, "rate", cfg.Rate, "messages per second")
	f.DurationVar(&cfg.Outage, "outage", 10*time.Second, "how long each fault lasts")
	f.BoolVar(&cfg.Standby, "standby", false, "give each region a standby that takes over while it is down")
	f.StringVar(&htmlFile, "report", "", "write an HTML page with the faults and latency over time to `FILE`")
	f.StringVar(&jsonFile, "json", "", "write the results as JSON to `FILE`")
	return c
}

// writeDrillReport writes the requested files, and prints the outcome. It returns the violations as an error.
func writeDrillReport(cmd *cobra.Command, r *drill.Report, jsonFile, htmlFile string) error {
	if htmlFile != "" {
		if err := writeFile(htmlFile, r.WriteHTML); err != nil {
			return fmt.Errorf("--report: %w", err)
		}
	}
	if jsonFile != "" {
		if err := writeFile(jsonFile, func(w io.Writer) error { return json.NewEncoder(w).Encode(r) }); err != nil {
			return fmt.Errorf("--json: %w", err)
		}
	}

	out := cmd.OutOrStdout()
	fmt.Fprintf(out, "%d messages, %d deliveries, %d faults\n", r.Messages, r.Deliveries, len(r.Faults))
	if len(r.Violations) > 0 {
		return errors.New(strings.Join(r.Violations, "\n") + "\nthe nodes' logs are in " + r.Logs)
	}

	fmt.Fprintln(out, "All messages were delivered exactly once and in order, and all regions have the same history.")
	fmt.Fprintln(out, "No file, block or invitation was lost.")
	return nil
}
