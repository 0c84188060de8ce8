package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/store"
)

func (n *node) locateData(ctx context.Context, q userRequest) ([]store.UserData, error) {
	if err := event.CheckUser(q.User); err != nil {
		return nil, fmt.Errorf("user: %w", err)
	}
	if n.store == nil {
		return nil, errors.New("this node has no database: want store.url in its configuration")
	}
	return n.store.LocateUser(ctx, q.User)
}

// printDatabaseRows prints how much of a user each partition of the database has.
func printDatabaseRows(cmd *cobra.Command, user string, all []store.UserData) error {
	if len(all) == 0 {
		fmt.Fprintf(cmd.ErrOrStderr(), "warning: the database has no events of %s\n", user)
	}
	w := tabwriter.NewWriter(cmd.OutOrStdout(), 0, 0, 3, ' ', 0)
	head := "REGION\tEVENTS\tCONVERSATIONS"
	if slices.ContainsFunc(all, func(h store.UserData) bool { return len(h.Replicas) > 0 }) {
		head += "\tREPLICAS"
	}
	fmt.Fprintln(w, head)
	for _, h := range all {
		line := fmt.Sprintf("%s\t%d\t%d", h.Region, h.Events, h.Conversations)
		if len(h.Replicas) > 0 {
			line += "\t" + strings.Join(h.Replicas, " ")
		}
		fmt.Fprintln(w, line)
	}
	return w.Flush()
}
