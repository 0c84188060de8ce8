package main

import (
	"context"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
)

func newRooms(api *admin.Client) *cobra.Command {
	return (&list[admin.RoomPage]{
		header: "ROOM\tNAME\tMEMBERS\tOWNERS\tZONE\tSETTINGS",
		empty:  "no rooms found",
		fetch:  api.Rooms,
		rows: func(page admin.RoomPage) (rows [][]string, _ admin.Page) {
			for _, r := range page.Rooms {
				members, owners := strconv.Itoa(r.MemberCount), strings.Join(r.Owners, ", ")
				settings := labels("public announcement default archived",
					r.Public, r.Announcement, r.Default, r.Archived)
				rows = append(rows, []string{r.ID, r.Name, members, owners, r.Zone, settings})
			}
			return rows, page.Page
		},
	}).command("the name", &cobra.Command{
		Use:   "rooms",
		Short: "List and search the rooms of all regions",
		Long: `List the public and private rooms of all regions by name. Run this against any node in any region.
A pinned room is listed only by the regions in its zone.`,
		Example: `  parley admin rooms --search launch`,
	})
}

func newArchiveRoom(api *admin.Client) *cobra.Command {
	return newRoomCommand("archive", api.ArchiveRoom, &cobra.Command{
		Short: "Make a room read-only",
		Long:  `Make a room read-only, and remove it from the directory. Its members can still read and search it.`,
	})
}

func newUnarchiveRoom(api *admin.Client) *cobra.Command {
	return newRoomCommand("unarchive", api.UnarchiveRoom, &cobra.Command{
		Short: "Reopen an archived room",
		Long:  `Let the members of an archived room post again.`,
	})
}

func newDeleteRoom(api *admin.Client) *cobra.Command {
	return newRoomCommand("delete", api.DeleteRoom, &cobra.Command{
		Short: "Permanently delete a room with its messages and files",
		Long: `Permanently delete a room with its messages and files in all regions. The room disappears at once.
Destroying its content may wait up to 24 hours for a region that is unreachable, and that region
follows when it is back. Existing backups still contain the room.`,
	})
}

func newSetRole(api *admin.Client) *cobra.Command {
	var req admin.SetRoleRequest
	c := &cobra.Command{
		Use:   "set-role --room ROOM --user USER --role ROLE",
		Short: "Change who owns a room",
		Long: `Make a member an owner of a room, or make an owner an ordinary member. A room always keeps one owner.

Run this against any node, for a pinned room one in its zone.`,
		Example: `  parley admin set-role --room "$ROOM" --user bob --role owner`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := api.SetRole(cmd.Context(), req); err != nil {
				return err
			}
			return printf(cmd, "%s: %s\n", req.Role, req.User)
		},
	}
	c.Flags().StringVar(&req.Room, "room", "", "`ID` of the room, from parley admin rooms")
	c.Flags().StringVar(&req.User, "user", "", "`USER` who is a member of the room")
	c.Flags().StringVar(&req.Role, "role", "", "new `ROLE`: owner or member")
	requireFlags(c, "room", "user", "role")
	return c
}

// newRoomCommand completes the command for an action on a room.
func newRoomCommand(action string, apply func(context.Context, string) error, c *cobra.Command) *cobra.Command {
	var room string
	c.Use, c.Example, c.Args = action+"-room --room ROOM", "  parley admin "+action+`-room --room "$ROOM"`, cobra.NoArgs
	c.Long += "\n\nRun this against any node, for a pinned room one in its zone."
	c.RunE = func(cmd *cobra.Command, _ []string) error {
		if err := apply(cmd.Context(), room); err != nil {
			return err
		}
		return printf(cmd, "%sd: %s\n", action, room)
	}
	c.Flags().StringVar(&room, "room", "", "`ID` of the room, from parley admin rooms")
	requireFlags(c, "room")
	return c
}
