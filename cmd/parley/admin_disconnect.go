package main

import (
	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
)

func newDisconnect(api *admin.Client) *cobra.Command {
	var user string
	c := &cobra.Command{
		Use:   "disconnect --user USER",
		Short: "Close all of a user's sessions",
		Long: `Close all of a user's sessions, wherever they are connected, and print how many there were. Run this
against any node in any region.

Clients are told that access was revoked, and do not reconnect automatically. The user can sign in
again as long as their token is valid. To invalidate the token, use "parley admin revoke".`,
		Example: `  parley admin disconnect --user bob`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			r, err := api.Disconnect(cmd.Context(), user)
			if err != nil {
				return err
			}
			return printf(cmd, "sessions closed: %d\n", r.Sessions)
		},
	}
	c.Flags().StringVar(&user, "user", "", "`USER` whose sessions to close")
	requireFlags(c, "user")
	return c
}
