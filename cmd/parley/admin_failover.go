package main

import (
	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
)

func newFailover(api *admin.Client) *cobra.Command {
	var req admin.FailoverRequest
	c := &cobra.Command{
		Use:   "failover --region REGION [--back [--hold]]",
		Short: "Fail a region over to its standby, or fail it back",
		Long: `Serve a region's users from its standby, even if the region is healthy, until you run the command
again with --back. Run this against a node in the standby region. All regions follow within seconds,
and clients reconnect gradually. For maintenance, use parley admin drain instead.

By default, the standby fails over and back automatically. --back restores that behavior. With
--back --hold, the standby does not take over even if the region is lost, until the next --back.`,
		Example: `  parley admin failover --region us-east
  parley admin failover --region us-east --back`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if req.Hold && !req.Back {
				return usagef("--hold requires --back: a manual failover is always held")
			}
			if err := api.Failover(cmd.Context(), req); err != nil {
				return err
			}
			result := "served by this standby until --back"
			switch {
			case req.Hold:
				result = "served at home; automatic failover is off until --back without --hold"
			case req.Back:
				result = "served at home; automatic failover is on"
			}
			return printf(cmd, "users of %s: %s\n", req.Region, result)
		},
	}
	c.Flags().StringVar(&req.Region, "region", "", "`REGION` to fail over")
	c.Flags().BoolVar(&req.Back, "back", false, "return the users to their home region")
	c.Flags().BoolVar(&req.Hold, "hold", false, "with --back: do not fail over even if the region is lost")
	requireFlags(c, "region")
	return c
}
