package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/text/escape"
)

func newRetention(api *admin.Client) *cobra.Command {
	return (&list[admin.RetentionList]{
		header: "ROOM\tNAME\tKEPT",
		fetch: func(ctx context.Context, req admin.PageRequest) (admin.RetentionList, error) {
			return api.Retention(ctx, admin.RetentionRequest{After: req.After, Limit: req.Limit})
		},
		rows: func(found admin.RetentionList) ([][]string, admin.Page) {
			rows := [][]string{{"(default)", "", describePeriod(found.Installation)}}
			for _, p := range found.Rooms {
				rows = append(rows, []string{p.Room, p.Name, describePeriod(p)})
			}
			return rows, admin.Page{Next: found.Next}
		},
	}).command("", &cobra.Command{
		Use:   "retention",
		Short: "Show how long messages are kept",
		Long: `Show the retention period of the installation, and of each room that has its own. To change one,
run "parley admin set-retention".`,
		Example: `  parley admin retention`,
	})
}

func describePeriod(p admin.RetentionPeriod) string {
	text := fmt.Sprintf("%d days", p.Days)
	switch p.Days {
	case 0:
		return "forever"
	case 1:
		text = "1 day"
	}
	if !p.Starts.IsZero() {
		text += ", starting " + p.Starts.Format(time.DateTime) + " UTC"
	}
	return text
}

func newSetRetention(api *admin.Client) *cobra.Command {
	var req admin.SetRetentionRequest
	c := &cobra.Command{
		Use:   "set-retention {--days N | --forever | --inherit}",
		Short: "Permanently delete messages after a number of days",
		Long: `Set how long all regions keep messages and their files. Without --room, the period applies to direct
messages and to every room that has no period of its own.

Without --yes, the command only shows what it would delete. Deletion starts 24 hours after a change.
To undo the change, set another period before then.

Run this against any node in any region, or in the zone of a pinned room.`,
		Example: `  parley admin set-retention --days 365
  parley admin set-retention --days 365 --yes
  parley admin set-retention --room ROOM --forever`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Flags().Changed("room") && req.Room == "" { // an unset variable must not select all rooms
				return errors.New("--room is empty: want a room ID")
			}
			req.DryRun = !req.Confirm && !req.Forever
			r, err := api.SetRetention(cmd.Context(), req)
			if err != nil {
				return err
			}
			if err := printf(cmd, "%s", describeRetentionChange(r)); err != nil || !req.DryRun {
				return err
			}
			return errors.New("nothing was changed: to apply this, add --yes")
		},
	}
	c.Flags().StringVar(&req.Room, "room", "", "`ID` of the room (default: the whole installation)")
	c.Flags().IntVar(&req.Days, "days", 0, "delete messages after `N` days")
	c.Flags().BoolVar(&req.Forever, "forever", false, "keep messages forever")
	c.Flags().BoolVar(&req.Inherit, "inherit", false, "make the room follow the installation's period")
	c.Flags().BoolVar(&req.Confirm, "yes", false, "apply the change")
	c.MarkFlagsOneRequired("days", "forever", "inherit")
	c.MarkFlagsMutuallyExclusive("days", "forever", "inherit")
	return c
}

func describeRetentionChange(r admin.SetRetentionResult) string {
	var out strings.Builder
	if r.Room == "" {
		out.WriteString("applies to: all conversations without their own period\n")
	} else {
		fmt.Fprintf(&out, "applies to: %s\n", cmp.Or(escape.Line(r.Name), r.Room))
	}
	fmt.Fprintf(&out, "kept: %s\n", describePeriod(r.RetentionPeriod))
	if r.Days > 0 {
		fmt.Fprintf(&out, "existing messages to delete: at least %d\n", r.Messages)
	}
	for _, p := range r.Pending {
		fmt.Fprintf(&out, "pending in %s: %s\n", p.Region, p.Why)
	}
	return out.String()
}
