package main

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
)

func newReports(api *admin.Client) *cobra.Command {
	var isResolved bool
	c := (&list[admin.MessageReports]{
		header: "ID\tTIME (UTC)\tREPORTER\tREASON\tROOM\tAUTHOR\tMESSAGE",
		empty:  "no reports found",
		fetch: func(ctx context.Context, req admin.PageRequest) (admin.MessageReports, error) {
			return api.Reports(ctx, admin.ReportsRequest{Resolved: isResolved, After: req.After, Limit: req.Limit})
		},
		rows: func(page admin.MessageReports) (rows [][]string, _ admin.Page) {
			for _, r := range page.Reports {
				at := r.Time.Format(time.DateTime)
				rows = append(rows, []string{r.ID, at, r.Reporter, r.Reason, r.Room, r.Author, reportedText(r)})
			}
			return rows, page.Page
		},
	}).command("", &cobra.Command{
		Use:   "reports",
		Short: "List the messages that users have reported",
		Long: `List the open reports of all regions, most recent first, each with the message as it was when reported.
Run this against any node. Reports from a pinned room are listed only in its zone.`,
		Example: `  parley admin reports
  parley admin reports --resolved --json`,
	})

	c.Flags().BoolVar(&isResolved, "resolved", false, "list the closed reports instead, without their messages")
	return c
}

// reportedText returns a reported message with the names of its files, or the reason why it isn't shown.
func reportedText(r admin.MessageReport) string {
	switch {
	case r.Outcome != "":
		return "(" + r.Outcome + " by " + cmp.Or(r.ResolvedBy, "an operator") + ")"
	case r.Content != admin.ContentAvailable:
		return "(" + r.Content + ")"
	case r.Encrypted && r.Text == "":
		return "(encrypted)"
	case r.Encrypted:
		return "(unverified, from the reporter) " + r.Text
	case r.Deleted:
		return "(deleted since) " + r.Text
	}

	parts := []string{r.Text}
	for _, f := range r.Files {
		parts = append(parts, "["+f.Name+"]")
	}
	return strings.TrimSpace(strings.Join(parts, " "))
}

func newResolveReport(api *admin.Client) *cobra.Command {
	var report, outcome string
	c := &cobra.Command{
		Use:   "resolve-report --report ID --outcome OUTCOME",
		Short: "Close a report",
		Long: `Close a report, and all other reports of the same message. The outcome is dismissed if nothing is wrong,
resolved if you have dealt with it, or deleted, which also deletes the message.`,
		Example: `  parley admin resolve-report --report "$REPORT" --outcome deleted`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := api.Resolve(cmd.Context(), report, outcome); err != nil {
				return err
			}
			return printf(cmd, "closed the report as %s\n", outcome)
		},
	}

	c.Flags().StringVar(&report, "report", "", "`ID` of the report")
	c.Flags().StringVar(&outcome, "outcome", "", "`OUTCOME`: dismissed, resolved or deleted")
	requireFlags(c, "report", "outcome")
	return c
}

func newDeleteMessage(api *admin.Client) *cobra.Command {
	var room, message string
	c := &cobra.Command{
		Use:   "delete-message --room ROOM --message ID",
		Short: "Delete a message",
		Long: `Permanently delete a message in all regions, with its edits and files, and close its reports. Run this
against any node, for a pinned room one in its zone.`,
		Example: `  parley admin delete-message --room "$ROOM" --message us-east.k3f9ab/17`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := api.DeleteMessage(cmd.Context(), room, message); err != nil {
				return err
			}
			return printf(cmd, "deleted %s\n", message)
		},
	}

	c.Flags().StringVar(&room, "room", "", "`ID` of the room or direct conversation")
	c.Flags().StringVar(&message, "message", "", "`ID` of the message")
	requireFlags(c, "room", "message")
	return c
}

func newBan(api *admin.Client) *cobra.Command {
	var keepsLinks bool
	ban := func(ctx context.Context, room, user string) (admin.BanResult, error) {
		if keepsLinks {
			return api.BanKeepingInvitations(ctx, room, user)
		}
		return api.Ban(ctx, room, user)
	}

	c := banCommand(ban, "banned", &cobra.Command{
		Use:   "ban --room ROOM --user USER",
		Short: "Ban a user from a room",
		Long: `Remove a user and their bots from a room, and keep them from joining or being added. The room's owners
can't lift this ban. In a private room, the invite link that the user joined with is revoked.

Run this against any node, for a pinned room one in its zone.`,
		Example: `  parley admin ban --room "$ROOM" --user bob`,
	})
	c.Flags().BoolVar(&keepsLinks, "keep-link", false, "keep the invite link that the user joined with")
	return c
}

func newUnban(api *admin.Client) *cobra.Command {
	return banCommand(api.Unban, "unbanned", &cobra.Command{
		Use:     "unban --room ROOM --user USER",
		Short:   "Lift a user's ban from a room",
		Long:    `Let a banned user join a room again, whoever banned them. This doesn't add them to the room.`,
		Example: `  parley admin unban --room "$ROOM" --user bob`,
	})
}

// banCommand completes a command that changes a ban.
func banCommand(
	change func(ctx context.Context, room, user string) (admin.BanResult, error), done string, c *cobra.Command,
) *cobra.Command {
	var room, user string
	c.Args = cobra.NoArgs
	c.RunE = func(cmd *cobra.Command, _ []string) error {
		r, err := change(cmd.Context(), room, user)
		if err != nil {
			return err
		}
		if r.Unknown {
			warnUnknownUser(cmd, user)
		}
		return printf(cmd, "%s %s\n", done, user)
	}

	c.Flags().StringVar(&room, "room", "", "`ID` of the room")
	c.Flags().StringVar(&user, "user", "", "`NAME` of the user")
	requireFlags(c, "room", "user")
	return c
}

func newBans(api *admin.Client) *cobra.Command {
	var room string
	c := (&list[admin.BanPage]{
		header: "USER\tBY\tTIME (UTC)",
		empty:  "no bans found",
		fetch: func(ctx context.Context, req admin.PageRequest) (admin.BanPage, error) {
			return api.Bans(ctx, admin.MembersRequest{Room: room, After: req.After, Limit: req.Limit})
		},
		rows: func(page admin.BanPage) (rows [][]string, _ admin.Page) {
			for _, b := range page.Bans {
				rows = append(rows, []string{b.User, b.By, b.Time.Format(time.DateTime)})
			}
			return rows, page.Page
		},
	}).command("", &cobra.Command{
		Use:     "bans --room ROOM",
		Short:   "List the users who are banned from a room",
		Long:    `List a room's banned users. BY is an owner, or @admin for an administrator or operator.`,
		Example: `  parley admin bans --room "$ROOM"`,
	})

	c.Flags().StringVar(&room, "room", "", "`ID` of the room")
	requireFlags(c, "room")
	return c
}
