package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
)

// drainOptions are the flags of admin drain.
type drainOptions struct {
	admin.DrainRequest

	dnsWait, timeout time.Duration
	isDryRun, asJSON bool
}

func newDrain(api *admin.Client) *cobra.Command {
	var o drainOptions
	c := &cobra.Command{
		Use:   "drain --region REGION [--reason TEXT | --undo]",
		Short: "Take a region out of service for maintenance, or put it back",
		Long: `Take a region out of GeoDNS, let its standby serve its users, and send its clients to other regions.
Run this against a node in any region. The region refuses nobody, and its expected alerts don't page.

The command waits for the clients to leave. It exits with 0 if the region can then be stopped without
anyone noticing, and otherwise lists what stands in the way and exits with 1. Either way, the region
stays drained until --undo. Run the command again to repeat the checks.`,
		Example: `  parley admin drain --region ap-south --dry-run
  parley admin drain --region ap-south --reason "new disks, OPS-412"
  parley admin drain --region ap-south --undo`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.run(cmd, api) },
	}

	f := c.Flags()
	f.StringVar(&o.Region, "region", "", "`REGION` to drain")
	f.StringVar(&o.Reason, "reason", "", "`TEXT` that parley status shows")
	f.BoolVar(&o.Undo, "undo", false, "put the region back into service")
	f.BoolVar(&o.isDryRun, "dry-run", false, "only check what would stand in the way of stopping the region")
	f.DurationVar(&o.dnsWait, "dns-wait", admin.DefaultDNSWait, "send clients away after this `DURATION`")
	f.DurationVar(&o.timeout, "timeout", 10*time.Minute, "stop waiting after this `DURATION`")
	f.BoolVar(&o.asJSON, "json", false, "print the result as JSON")
	requireFlags(c, "region")
	return c
}

func (o *drainOptions) run(cmd *cobra.Command, api *admin.Client) error {
	switch {
	case o.Undo && (o.isDryRun || o.asJSON || o.Reason != ""):
		return usagef("--undo: want it without --dry-run, --json and --reason")
	case o.dnsWait < 0 || o.timeout < 0:
		return usagef("--dns-wait and --timeout: want 0 or more")
	case o.Undo:
		if err := api.Drain(cmd.Context(), o.DrainRequest); err != nil {
			return err
		}
		return printf(cmd, "%s is back in service. Its users return once it has caught up.\n", o.Region)
	}

	verdict, err := o.drain(cmd, api)
	if err != nil {
		return err
	}

	if o.asJSON {
		err = json.NewEncoder(cmd.OutOrStdout()).Encode(verdict)
	} else {
		err = printf(cmd, "%s", o.describe(verdict))
	}
	if err == nil && !verdict.IsUnnoticed() {
		return fmt.Errorf("stopping %s would be noticed", o.Region)
	}
	return err
}

// drain drains the region unless this is a dry run, and returns the verdict on it.
func (o *drainOptions) drain(cmd *cobra.Command, api *admin.Client) (admin.DrainVerdict, error) {
	if o.isDryRun {
		return api.CheckDrain(cmd.Context(), o.Region, o.timeout)
	}

	o.DNSWaitSeconds = o.dnsWait.Seconds()
	if err := api.Drain(cmd.Context(), o.DrainRequest); err != nil {
		return admin.DrainVerdict{}, err
	}
	notef(cmd, "%s is drained", o.Region)
	return api.AwaitDrain(cmd.Context(), o.Region, o.timeout, func(text string) { notef(cmd, "%s", text) })
}

// describe returns the output for a verdict.
func (o *drainOptions) describe(v admin.DrainVerdict) string {
	var out strings.Builder
	for _, text := range v.Warnings {
		fmt.Fprintf(&out, "Warning: %s.\n", text)
	}

	switch {
	case !v.IsUnnoticed():
		fmt.Fprintf(&out, "What stands in the way of stopping %s:\n", o.Region)
		for _, text := range slices.Concat(v.Obstacles, v.Pending) {
			fmt.Fprintf(&out, "  - %s\n", text)
		}
	case o.isDryRun:
		fmt.Fprintf(&out, "After a drain, %s could be stopped without anyone noticing.\n", o.Region)
	default:
		fmt.Fprintf(&out, "%s can be stopped without anyone noticing.\n", o.Region)
	}
	return out.String()
}
