package main

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/homes"
)

func newRehome(api *admin.Client) *cobra.Command {
	var (
		req                   admin.RehomeRequest
		isFollowing, isExempt bool
	)
	c := &cobra.Command{
		Use:   "rehome ((--user USER | --from REGION) --to REGION | --follow [--user USER] | --user USER --exempt)",
		Short: "Move users and their conversations to another home region",
		Long: `Move users, with their conversations and bots, to another home region while they keep chatting. Run
this against a node in their current home region. If that region was removed, use a node in the new
home, which gets the conversations that another region has a copy of.

The new region first copies the conversations. It then becomes the users' home, and their clients
reconnect within a second. The old region drops the conversations that none of its other users need.

With --from, new users are assigned to the new home too, so that the region can be removed. To undo
that, name the region in both --from and --to.

With --follow, the users of the node's region who have connected through only one other region for
homes.period move there, as they do by themselves with homes.follow_users. Add --dry-run and --user to
see why one user would move or stay, with their visits. --exempt keeps a user out of these moves, and
--exempt=false ends that.

Members of a room that is pinned to a zone can move only to that room's regions.

If the command is interrupted, run it again to resume. Otherwise the move is rolled back after a day,
or completed if the home has already changed.`,
		Example: `  parley admin rehome --user bob --to eu-west
  parley admin rehome --from us-east --to eu-west --dry-run
  parley admin rehome --follow --dry-run
  parley admin rehome --follow --dry-run --user bob
  parley admin rehome --user bob --exempt`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case isFollowing && cmd.Flags().Changed("user"):
				if !req.Dry {
					return usagef("--follow with --user needs --dry-run: to move one user, use --to instead")
				}
				return explainFollow(cmd, api, req.User)
			case isFollowing:
				return followUsers(cmd, api, req.Dry)
			case cmd.Flags().Changed("exempt"):
				return exemptUser(cmd, api, req.User, isExempt)
			case !cmd.Flags().Changed("to"):
				return usagef(`required flag(s) "to" not set`)
			}
			candidates, err := api.MoveCandidates(cmd.Context(), req)
			switch {
			case err != nil:
				return err
			case req.Dry:
				return printf(cmd, "%s", describeDryRehome(req, candidates))
			case candidates.IncludesNew && req.From != req.To:
				notef(cmd, "new users of %s are assigned to %s too, until you run "+
					"parley admin rehome --from %[1]s --to %[1]s", req.From, req.To)
			}
			return moveWithProgress(cmd, api, candidates, req.To)
		},
	}
	c.Flags().StringVar(&req.User, "user", "", "`USER` to move")
	c.Flags().StringVar(&req.From, "from", "", "`REGION` whose users to move")
	c.Flags().StringVar(&req.To, "to", "", "`REGION` to move them to")
	c.Flags().BoolVar(&req.Dry, "dry-run", false, "show who would move, without moving them")
	c.Flags().BoolVar(&isFollowing, "follow", false, "move users to the region through which they connect")
	c.Flags().BoolVar(&isExempt, "exempt", false, "with --user: keep their home from following them")
	c.MarkFlagsMutuallyExclusive("user", "from")
	c.MarkFlagsMutuallyExclusive("follow", "from")
	c.MarkFlagsOneRequired("user", "from", "follow")
	c.MarkFlagsMutuallyExclusive("to", "follow", "exempt")
	c.MarkFlagsMutuallyExclusive("exempt", "from")
	c.MarkFlagsMutuallyExclusive("exempt", "dry-run")
	return c
}

// maxPrintedRefusals is the number of users for whom a dry run explains why they would stay.
const maxPrintedRefusals = 20

func describeDryRehome(req admin.RehomeRequest, c admin.MoveCandidates) string {
	if req.User != "" {
		return fmt.Sprintf("%s would move to %s, with %d conversations\n", req.User, req.To, c.Conversations)
	}
	var text strings.Builder
	fmt.Fprintf(&text, "%d users would move from %s to %s\n", len(c.People), req.From, req.To)
	if len(c.Refused) > 0 {
		fmt.Fprintf(&text, "%d would stay because they are in pinned rooms:\n", len(c.Refused))
	}
	for _, reason := range c.Refused[:min(len(c.Refused), maxPrintedRefusals)] {
		fmt.Fprintln(&text, " ", reason)
	}
	return text.String()
}

// stageLabels describe the stages of a move, whose values are part of the admin API.
var stageLabels = map[homes.Stage]string{
	homes.Copying:    "copying conversations",
	homes.Moving:     "switching the home region",
	homes.Announcing: "notifying the other regions",
	homes.CleaningUp: "cleaning up",
}

// moveWithProgress moves users. It prints each stage of a single user, and a count each second for several.
func moveWithProgress(cmd *cobra.Command, api *admin.Client, c admin.MoveCandidates, to string) error {
	moved, total, printedAt := 0, len(c.People)-len(c.Moved), time.Now()
	var waiting homes.Stage // the reason for waiting that was printed last
	err := api.MoveAll(cmd.Context(), c, to, admin.MoveProgress{
		Stage: func(user string, stage homes.Stage) {
			if len(c.People) == 1 || stage.IsWarning() {
				notef(cmd, "%s: %s", user, cmp.Or(stageLabels[stage], string(stage)))
			} else if stage.IsWaiting() && stage != waiting {
				waiting = stage
				notef(cmd, "%s", stage)
			}
		},
		Moved: func(string) {
			moved++
			if time.Since(printedAt) > time.Second {
				printedAt = time.Now()
				notef(cmd, "%d of %d users moved", moved, total)
			}
		},
	})

	return cmp.Or(printf(cmd, "moved to %s: %d of %d\n", to, moved, total), err)
}
