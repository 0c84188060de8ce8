package main

import (
	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
)

func newFinalizeUpgrade(api *admin.Client) *cobra.Command {
	return &cobra.Command{
		Use:   "finalize-upgrade",
		Short: "Finalize an upgrade and enable the new version's features (irreversible)",
		Long: `Finalize an upgrade once all voters in the region run the new version. Run this against any node in
the region.

Until then, the commit log contains only entries that the previous version can read, so any node can
be rolled back, and features that need newer entries are unavailable. Afterward, the previous version
can no longer read the commit log.

A region finalizes an upgrade automatically after log.finalize_after, which defaults to 24 hours.`,
		Example: `  parley admin finalize-upgrade`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			shards, err := api.FinalizeUpgrade(cmd.Context())
			if err != nil {
				return err
			}
			return printf(cmd, "the commit log uses version %d in all %d shards\n", shards[0].Format.InUse, len(shards))
		},
	}
}
