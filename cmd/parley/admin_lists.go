package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/text/escape"
)

// list describes a command that prints a page of a list.
type list[P any] struct {
	header string // the names of the columns, separated by tabs
	empty  string // printed instead of a table without rows
	fetch  func(context.Context, admin.PageRequest) (P, error)
	rows   func(P) ([][]string, admin.Page)
}

// command completes a command with the flags and the output of a list. searched says what --search looks in, if there
// is such a flag.
func (l *list[P]) command(searched string, c *cobra.Command) *cobra.Command {
	var req admin.PageRequest
	var asJSON bool
	c.Args = cobra.NoArgs

	c.RunE = func(cmd *cobra.Command, _ []string) error {
		found, err := l.fetch(cmd.Context(), req)
		if err != nil {
			return err
		}
		if asJSON {
			return writeJSON(cmd.OutOrStdout(), found)
		}

		rows, page := l.rows(found)
		if len(rows) == 0 {
			err = printf(cmd, "%s\n", l.empty)
		} else {
			err = printTable(cmd.OutOrStdout(), l.header, rows)
		}

		if len(page.Unreachable) > 0 {
			warnf(cmd, "the list may be incomplete: no response from %s", strings.Join(page.Unreachable, ", "))
		}
		if page.Incomplete {
			warnf(cmd, "the list may be incomplete: there is too much to search, so try the beginning of the name")
		}
		if page.Next != "" {
			notef(cmd, "for the next page, add --after %s", page.Next)
		}
		return err
	}

	if searched != "" {
		c.Flags().StringVar(&req.Query, "search", "", "list only those with all of these `WORDS` in "+searched)
	}
	c.Flags().StringVar(&req.After, "after", "", "continue at the `CURSOR` that the previous page printed")
	c.Flags().IntVar(&req.Limit, "limit", 50, fmt.Sprintf("`NUMBER` of rows, up to %d", admin.MaxPageSize))
	c.Flags().BoolVar(&asJSON, "json", false, "print the page as JSON")
	return c
}

// printTable prints rows that may contain what users wrote. An empty cell becomes a dash.
func printTable(out io.Writer, header string, rows [][]string) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, header)
	for _, row := range rows {
		for i, cell := range row {
			row[i] = cmp.Or(strings.ReplaceAll(escape.Line(cell), "\t", " "), "-")
		}
		fmt.Fprintln(w, strings.Join(row, "\t"))
	}
	return w.Flush()
}

// labels returns the names whose condition holds, in the order of the names.
func labels(names string, conditions ...bool) string {
	var set []string
	for i, name := range strings.Fields(names) {
		if conditions[i] {
			set = append(set, name)
		}
	}
	return strings.Join(set, ", ")
}

func newUsers(api *admin.Client) *cobra.Command {
	return (&list[admin.UserPage]{
		header: "USER\tNAME\tHOME\tLAST SEEN (UTC)\tBOTS\tSTORAGE\tSTATUS",
		empty:  "no users found",
		fetch:  api.Users,
		rows: func(page admin.UserPage) (rows [][]string, _ admin.Page) {
			for _, u := range page.Users {
				var seen, storage string
				if u.Online {
					seen = "online"
				} else if !u.LastSeen.IsZero() {
					seen = u.LastSeen.Format(time.DateTime)
				}
				if u.StorageBytes != nil {
					storage = fmt.Sprintf("%.1f MiB", float64(*u.StorageBytes)/(1<<20))
				}

				status := labels("administrator deactivated", u.Administrator, u.Deactivated)
				rows = append(rows, []string{u.User, u.Name, u.Home, seen, strconv.Itoa(u.Bots), storage, status})
			}
			return rows, page.Page
		},
	}).command("the user name, display name or whole email address", &cobra.Command{
		Use:   "users",
		Short: "List and search the users of all regions",
		Long: `List the users of all regions by user name. STORAGE is what their files and those of their bots count
toward their quota. Run this against any node in any region.`,
		Example: `  parley admin users --search smith
  parley admin users --limit 200 --json`,
	})
}

func newMembers(api *admin.Client) *cobra.Command {
	var room string
	c := (&list[admin.MemberPage]{
		header: "USER\tHOME\tROLE",
		empty:  "no members found",
		fetch: func(ctx context.Context, req admin.PageRequest) (admin.MemberPage, error) {
			return api.Members(ctx, admin.MembersRequest{Room: room, After: req.After, Limit: req.Limit})
		},
		rows: func(page admin.MemberPage) (rows [][]string, _ admin.Page) {
			for _, m := range page.Members {
				rows = append(rows, []string{m.User, m.Home, m.Role})
			}
			return rows, page.Page
		},
	}).command("", &cobra.Command{
		Use:     "members --room ROOM",
		Short:   "List a room's members",
		Long:    `List a room's members by user name. Run this against any node, for a pinned room one in its zone.`,
		Example: `  parley admin members --room "$ROOM"`,
	})

	c.Flags().StringVar(&room, "room", "", "`ID` of the room")
	requireFlags(c, "room")
	return c
}

func newAudit(api *admin.Client) *cobra.Command {
	return (&list[admin.AuditPage]{
		header: "TIME (UTC)\tREGION\tWHO\tROLE\tACTION\tREQUEST\tOUTCOME",
		empty:  "no entries found",
		fetch:  api.Audit,
		rows: func(page admin.AuditPage) (rows [][]string, _ admin.Page) {
			for _, e := range page.Entries {
				at, outcome := e.Time.Format(time.DateTime), strings.TrimSuffix(e.Outcome+": "+e.Error, ": ")
				rows = append(rows, []string{at, e.Region, e.Who, e.Role, e.Action, e.Request, outcome})
			}
			return rows, page.Page
		},
	}).command("the caller, action or request", &cobra.Command{
		Use:   "audit",
		Short: "Show the audit log of all regions",
		Long: `Show what operators and administrators have done in all regions, most recent first. The outcome is
unknown while a command runs, and if its node crashed. Run this against any node in any region.`,
		Example: `  parley admin audit --search "deactivate bob"`,
	})
}
