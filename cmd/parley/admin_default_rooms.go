package main

import (
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/text/escape"
)

func newDefaultRooms(api *admin.Client) *cobra.Command {
	var add, remove string
	c := &cobra.Command{
		Use:   "default-rooms [--add ROOM | --remove ROOM]",
		Short: "List or change the rooms that new users join",
		Long: `List or change the public rooms that new users join when they first sign in. Existing users are not
affected. Run this against any node in any region or, for a pinned room, in its zone.`,
		Example: `  parley admin default-rooms --add General
  parley admin default-rooms`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			isAdded := cmd.Flags().Changed("add")
			if !isAdded && !cmd.Flags().Changed("remove") {
				return printDefaultRooms(cmd, api)
			}

			room, outcome := remove, "no longer"
			if isAdded {
				room, outcome = add, "now"
			}
			if err := api.SetDefaultRoom(cmd.Context(), room, isAdded); err != nil {
				return err
			}
			return printf(cmd, "new users %s join %s\n", outcome, room)
		},
	}

	c.Flags().StringVar(&add, "add", "", "name or ID of a public `ROOM` for new users to join")
	c.Flags().StringVar(&remove, "remove", "", "name or ID of a default `ROOM` to remove from the list")
	c.MarkFlagsMutuallyExclusive("add", "remove")
	return c
}

func printDefaultRooms(cmd *cobra.Command, api *admin.Client) error {
	list, err := api.DefaultRooms(cmd.Context())
	if err != nil {
		return err
	}

	w := tabwriter.NewWriter(cmd.OutOrStdout(), 0, 0, 2, ' ', 0)
	if len(list.Rooms) > 0 {
		fmt.Fprintln(w, "ID\tMEMBERS\tNAME")
	} else if len(list.Unreachable) == 0 {
		fmt.Fprintln(w, "there are no default rooms")
	}
	for _, room := range list.Rooms {
		fmt.Fprintf(w, "%s\t%d\t%s\n", room.ID, room.MemberCount, escape.Line(room.Name))
	}

	if err := w.Flush(); err != nil || len(list.Unreachable) == 0 {
		return err
	}
	return fmt.Errorf("the list may be incomplete: no response from %s", strings.Join(list.Unreachable, ", "))
}
