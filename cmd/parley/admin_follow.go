package main

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/follow"
)

// followUsers runs parley admin rehome --follow: it lists the users who would move, or moves them.
func followUsers(cmd *cobra.Command, api *admin.Client, isDry bool) error {
	all, err := api.Roamers(cmd.Context())
	if err != nil {
		return err
	}

	moving := slices.DeleteFunc(slices.Clone(all.Users), func(r follow.Roamer) bool { return r.Stays != "" })
	switch {
	case isDry:
		notePaused(cmd, all.Paused)
		return cmp.Or(printRoamers(cmd, all.Users), printf(cmd, "users who would move: %d\n", len(moving)))
	case all.Paused != "":
		return errors.New("moves are paused: " + all.Paused)
	}

	var (
		moves errgroup.Group
		moved atomic.Int64
	)
	moves.SetLimit(follow.ParallelMoves)
	for _, r := range moving {
		moves.Go(func() error {
			if err := api.Follow(cmd.Context(), r); err != nil {
				return fmt.Errorf("%s: %w", r.User, err)
			}
			moved.Add(1)
			return nil
		})
	}

	err = moves.Wait()
	return cmp.Or(printf(cmd, "moved: %d of %d\n", moved.Load(), len(moving)), err)
}

func printRoamers(cmd *cobra.Command, all []follow.Roamer) error {
	if len(all) == 0 {
		return nil
	}
	var rows [][]string
	for _, r := range all {
		rows = append(rows, []string{r.User, r.To, strconv.Itoa(r.Days), r.Stays})
	}
	return printTable(cmd.OutOrStdout(), "USER\tCONNECTS THROUGH\tDAYS\tSTAYS BECAUSE", rows)
}

// explainFollow runs parley admin rehome --follow --dry-run --user: it says why a user would move or stay.
func explainFollow(cmd *cobra.Command, api *admin.Client, user string) error {
	v, err := api.Visits(cmd.Context(), user)
	if err != nil {
		return err
	}
	notePaused(cmd, v.Paused)

	verdict := fmt.Sprintf("%s would move from %s to %s", v.User, v.Home, v.To)
	if v.Stays != "" {
		verdict = fmt.Sprintf("%s stays in %s: %s", v.User, v.Home, v.Stays)
	}
	if err := printf(cmd, "%s\n", verdict); err != nil || len(v.Visits) == 0 {
		return err
	}

	var rows [][]string
	for _, visit := range v.Visits {
		note := labels("home diverted", visit.Region == v.Home, visit.IsDiverted)
		rows = append(rows, []string{visit.Day.Format(time.RFC3339), visit.Region, note})
	}
	return printTable(cmd.OutOrStdout(), "DAY\tCONNECTED THROUGH\tNOTE", rows)
}

func notePaused(cmd *cobra.Command, reason string) {
	if reason != "" {
		notef(cmd, "moves are paused, and new activity doesn't count: %s", reason)
	}
}

// exemptUser runs parley admin rehome --exempt.
func exemptUser(cmd *cobra.Command, api *admin.Client, user string, isExempt bool) error {
	if err := api.Exempt(cmd.Context(), user, isExempt); err != nil {
		return err
	}
	if isExempt {
		return printf(cmd, "%s is exempt: their home doesn't follow them\n", user)
	}
	return printf(cmd, "%s is no longer exempt\n", user)
}
