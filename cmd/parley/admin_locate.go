package main

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
)

func newLocate(api *admin.Client) *cobra.Command {
	var user string
	c := &cobra.Command{
		Use:   "locate --user USER",
		Short: "Show a user's home region and the nodes that hold their sessions",
		Long: `Show a user's home region, whether they are online, and the nodes that hold their sessions. These
are nodes in the home region, even if the user connects through another one.

Run this against any node in any region.`,
		Example: `  parley admin locate --user bob`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			l, err := api.Locate(cmd.Context(), user)
			if err != nil {
				return err
			}
			text := fmt.Sprintf("%s: home region %s, %s", l.User, l.Home, l.Status)
			if l.Since != 0 {
				text += " since " + time.UnixMilli(l.Since).UTC().Format(time.DateTime) + " UTC"
			}
			if len(l.Nodes) > 0 {
				text += ", with sessions on " + strings.Join(l.Nodes, ", ")
			}
			if l.Deactivated {
				text += ", deactivated"
			}
			return printf(cmd, "%s\n", text)
		},
	}
	c.Flags().StringVar(&user, "user", "", "`USER` to locate")
	requireFlags(c, "user")
	return c
}
