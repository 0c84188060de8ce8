package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
)

func newErase(api *admin.Client) *cobra.Command {
	var req admin.EraseRequest
	c := &cobra.Command{
		Use:   "erase --user USER",
		Short: "Permanently delete a user's messages, files and profile in all regions",
		Long: `Permanently delete a user's messages and files in all regions: from the commit log, the database
and connected clients. The sender and time of each message remain. The user's topics, unsent uploads,
profile and notification settings are deleted too, along with everything that belongs to their bots.

The user is deactivated first, and stays deactivated until you run "parley admin reactivate". Nodes
purge the content from their disks within log.purge_within. Existing backups still contain it.

Run this against any node in any region. A region that is down erases its copies by itself when it
is back, and "parley status" lists it until then.`,
		Example: `  parley admin erase --user bob --dry-run`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			r, err := api.Erase(cmd.Context(), req)
			if err != nil {
				return err
			}
			label, incomplete := "messages deleted", "incomplete: run the same command again to resume"
			if req.OnlyCount {
				label, incomplete = "messages that would be deleted", "the count is incomplete"
			}
			text := fmt.Sprintf("%s: %d\n", label, r.Events)
			for _, p := range r.Pending {
				text += fmt.Sprintf("pending in %s, which will finish by itself: %s\n", p.Region, p.Why)
			}
			if err := printf(cmd, "%s", text); err != nil || r.Error == "" {
				return err
			}
			return fmt.Errorf("%s: %s", incomplete, r.Error)
		},
	}
	c.Flags().StringVar(&req.User, "user", "", "`USER` whose data to delete")
	c.Flags().BoolVar(&req.OnlyCount, "dry-run", false, "count the messages without deleting them")
	requireFlags(c, "user")
	return c
}
