package main

import (
	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
)

func newBackup(api *admin.Client) *cobra.Command {
	var dir, zone string
	c := &cobra.Command{
		Use:   "backup --out DIR",
		Short: "Back up a region's commit log and files without downtime",
		Long: `Back up a region's commit log, with all the conversations it stores, while the region keeps serving
clients. If the region's file storage is a directory, the backup includes uploaded files. Run this
against any node in the region.

DIR is created on this machine once the backup is complete. A region with pinned rooms rejects the
backup unless --zone declares that DIR is inside their zone.

To test the backup, run "parley backup check DIR". To restore it, run
"parley serve --recover --backup DIR".`,
		Example: `  parley admin backup --out /backups/us-east-$(date +%F)`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			b, err := api.Backup(cmd.Context(), dir, zone)
			if err != nil {
				return err
			}
			for _, id := range b.DamagedFiles {
				cmd.PrintErrf("warning: file %s is damaged, and is not in this backup: keep an earlier one\n", id)
			}
			return printf(cmd, "backed up %s to %s: %d KB\n", b.Region, dir, (b.Bytes+999)/1000)
		},
	}
	c.Flags().StringVar(&dir, "out", "", "`DIR` to create for the backup")
	c.Flags().StringVar(&zone, "zone", "", "`ZONE` or region in which DIR is stored")
	requireFlags(c, "out")
	return c
}
