package main

import (
	"fmt"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
)

func newTargets(api *admin.Client) *cobra.Command {
	var remove string
	c := &cobra.Command{
		Use:   "targets [--remove NODE]",
		Short: "Show the nodes that Prometheus discovers, or remove one",
		Long: `Show the nodes of all regions that Prometheus discovers at /targets.

A node that has failed stays on the list, so that its alert keeps firing. If the node is gone for
good, run this command with --remove against another node of its region. A node that starts again
lists itself again.`,
		Example: `  parley admin targets
  parley admin targets --remove us-east-7`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !cmd.Flags().Changed("remove") {
				return printTargets(cmd, api)
			}
			if remove == "" {
				return usagef("--remove is empty: want a node's name")
			}

			if err := api.RemoveTarget(cmd.Context(), remove); err != nil {
				return err
			}
			return printf(cmd, "removed %s from the targets\n", remove)
		},
	}
	c.Flags().StringVar(&remove, "remove", "", "`NODE` of this region that is gone for good")
	return c
}

func printTargets(cmd *cobra.Command, api *admin.Client) error {
	all, err := api.Targets(cmd.Context())
	if err != nil {
		return err
	}

	w := tabwriter.NewWriter(cmd.OutOrStdout(), 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "REGION\tNODE\tADDRESS")
	for _, t := range all {
		fmt.Fprintf(w, "%s\t%s\t%s\n", t.Region, t.Node, t.Address)
	}
	return w.Flush()
}
