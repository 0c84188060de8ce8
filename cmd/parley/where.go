package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/cluster/inventory"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/store"
)

// placesRequest is the request of admin where. It has one of its fields.
type placesRequest struct {
	User string `json:"user,omitempty"`
	Room string `json:"room,omitempty"`
}

// subject returns the user or room that the request names.
func (q placesRequest) subject() (inventory.Subject, error) {
	switch {
	case (q.User == "") == (q.Room == ""):
		return inventory.Subject{}, errors.New("want one of --user and --room")
	case q.User != "":
		if err := event.CheckUser(q.User); err != nil {
			return inventory.Subject{}, fmt.Errorf("user: %w", err)
		}
		return inventory.Subject{User: q.User}, nil
	}
	conv, err := event.ParseConv(q.Room)
	if err != nil {
		return inventory.Subject{}, fmt.Errorf("room: want its ID, which the web client shows in its address: %w", err)
	}
	return inventory.Subject{Room: conv}, nil
}

func (n *node) places(ctx context.Context, q placesRequest) (inventory.Result, error) {
	subject, err := q.subject()
	if err != nil {
		return inventory.Result{}, err
	}
	return n.inventory.Collect(ctx, subject), nil
}

func newWhere(admin *string) *cobra.Command {
	var q placesRequest
	all, asJSON := false, false
	c := &cobra.Command{
		Use:   "where (--user USER | --room ID)",
		Short: "List the places that hold the data of a user or a room",
		Long: `List the places that hold the data of a user or a room: logs, search indexes, database partitions, file storage, backups and export
targets. Any node of any region can be asked, and asks all regions. If one does not answer, the command says so and exits with 1.

ZONE   for a log or an index, the zones of its region; for other places, the zone or region that they declare

With only --user, a node that has a database shows just the user's events and conversations in each partition. Add --all for every place.`,
		Example: `  parley admin where --user bob --all
  parley admin where --room 7c9f3a52-6d0e-5b41-9f6a-2f5c1f0b8e34
  parley admin where --user bob --json | jq -r '.places[].region' | sort -u`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if (q.User == "") == (q.Room == "") {
				return usagef("want one of --user and --room")
			}
			if q.User != "" && !all && !asJSON {
				// This fails without a database. The list of places then follows, and has any other reason too.
				if rows, err := callAdmin[[]store.UserData](cmd.Context(), *admin, "/where", userRequest{q.User}); err == nil {
					defer fmt.Fprintln(cmd.ErrOrStderr(), "This is only the database. Add --all to list logs, files, backups and export targets too.")
					return printDatabaseRows(cmd, q.User, rows)
				}
			}
			result, err := callAdmin[inventory.Result](cmd.Context(), *admin, "/places", q)
			if err != nil {
				return err
			}
			if asJSON {
				e := json.NewEncoder(cmd.OutOrStdout())
				e.SetIndent("", "  ")
				err = e.Encode(result)
			} else {
				err = printPlaces(cmd.OutOrStdout(), cmp.Or(q.User, q.Room), result)
			}
			if err == nil && len(result.Problems) > 0 {
				err = errors.New("the list may be incomplete: not all places were searched")
			}
			return err
		},
	}
	c.Flags().StringVar(&q.User, "user", "", "`USER` whose data to look for")
	c.Flags().StringVar(&q.Room, "room", "", "`ID` of the room or direct conversation to look for")
	c.Flags().BoolVar(&all, "all", false, "with --user: list every place, not only the database")
	c.Flags().BoolVar(&asJSON, "json", false, "print every place as JSON")
	return c
}

// printPlaces prints a table of places, and then the regions whose places may be missing.
func printPlaces(out io.Writer, subject string, r inventory.Result) error {
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	if r.Zone != "" {
		fmt.Fprintf(w, "pinned to %s: %s\n\n", r.Zone, strings.Join(r.AllowedRegions, ", "))
	}
	if len(r.Places) == 0 {
		fmt.Fprintf(w, "no data of %s was found\n", subject)
	} else {
		fmt.Fprint(w, "REGION\tPLACE\tZONE\tAT\tHOLDS\n")
	}
	for _, p := range r.Places {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", p.Region, p.Kind, cmp.Or(strings.Join(p.Zones, ", "), "-"), cmp.Or(p.Location, "-"), p.Holds)
	}
	if err := w.Flush(); err != nil {
		return err
	}
	problems := make([]problem, len(r.Problems))
	for i, p := range r.Problems {
		problems[i] = problem{p.Region, p.Why}
	}
	return printProblems(out, problems)
}
