package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/text/escape"
	"github.com/parley-chat/parley/region/replicas"
)

func newDropReplicas(api *admin.Client) *cobra.Command {
	var req admin.DropReplicasRequest
	c := &cobra.Command{
		Use:   "drop-replicas",
		Short: "Drop the region's copies of rooms that are outside their zone",
		Long: `Drop this region's copies of the pinned rooms whose zone it has left, without waiting for
drop_replicas_after. With --room, drop the copy of one room that the region no longer needs, whether
the room is pinned or not.

A copy is dropped only once a region with a member has confirmed that it has all of the room's
messages. The command says why any other copy has to stay, and then exits with 1.`,
		Example: `  parley admin drop-replicas --dry-run
  parley admin drop-replicas
  parley admin drop-replicas --room 7c9f3a52-6d0e-5b41-9f6a-2f5c1f0b8e34`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Flags().Changed("room") && req.Room == "" {
				return usagef("--room is empty: want a room's ID")
			}
			result, err := api.DropReplicas(cmd.Context(), req)
			if err != nil {
				return err
			}
			return printDrops(cmd, result.Rooms, req.DryRun)
		},
	}
	c.Flags().StringVar(&req.Room, "room", "", "`ID` of the only room to drop")
	c.Flags().BoolVar(&req.DryRun, "dry-run", false, "only say what would be dropped")
	return c
}

// printDrops prints a line for each room. It fails if any of them is kept.
func printDrops(cmd *cobra.Command, rooms []replicas.Copy, isDryRun bool) error {
	if len(rooms) == 0 {
		return printf(cmd, "nothing to drop\n")
	}

	var kept error
	for _, room := range rooms {
		outcome := "dropped"
		switch {
		case room.Kept != "":
			outcome = room.Kept
			kept = errors.New("some copies have to stay")
		case isDryRun:
			outcome = "would be dropped"
		}

		if err := printf(cmd, "%s\n", escape.Line(fmt.Sprint(room.Room, ": ", outcome))); err != nil {
			return err
		}
	}
	return kept
}
