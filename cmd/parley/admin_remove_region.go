package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/removal"
)

func newRemoveRegion(api *admin.Client) *cobra.Command {
	var req admin.RemovalRequest
	var asJSON bool
	c := &cobra.Command{
		Use:   "remove-region --region REGION --to REGION [--lost]",
		Short: "Move everything out of a region so that it can be shut down",
		Long: `Move a region's users, invitations, history and files to the other regions, and wait until those
regions, the database and the export targets have all its messages. Users keep chatting throughout.
Run this against a node in the region. The command succeeds only once nothing depends on the region.
If it is interrupted, run it again.

With --lost, remove a region that is permanently gone. Run this against a node in the --to region.
The other regions stop waiting for the lost one and salvage what they have of its data, and the
command reports what was lost. This is irreversible. If the database still has the region's rows,
recover the region from them instead.`,
		Example: `  parley admin remove-region --region sa-east --to us-east --dry-run
  parley admin remove-region --region sa-east --to us-east
  parley admin remove-region --region sa-east --to us-east --lost`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			result, err := api.RemoveRegion(cmd.Context(), req, func(p removal.Progress) {
				if p.Note == "" {
					notef(cmd, "[%d/%d] %s", p.Step, p.Steps, p.Name)
				} else {
					notef(cmd, "      %s", p.Note)
				}
			})
			switch {
			case err != nil:
				return err
			case asJSON:
				return json.NewEncoder(cmd.OutOrStdout()).Encode(result)
			}
			return printf(cmd, "%s", describeRemoval(req, result))
		},
	}
	c.Flags().StringVar(&req.Region, "region", "", "`REGION` to remove")
	c.Flags().StringVar(&req.To, "to", "", "`REGION` that becomes the home of its users")
	c.Flags().BoolVar(&req.Lost, "lost", false, "the region is permanently gone: salvage what the others have")
	c.Flags().BoolVar(&req.Dry, "dry-run", false, "only check whether the region can be removed")
	c.Flags().BoolVar(&asJSON, "json", false, "print the result as JSON, with longer lists")
	requireFlags(c, "region", "to")
	return c
}

// maxListed is how many users, conversations or files describeRemoval names.
const maxListed = 10

// describeRemoval returns the output of admin remove-region.
func describeRemoval(req admin.RemovalRequest, r *admin.RemovalResult) string {
	if req.Dry {
		return fmt.Sprintf("%s can be removed. Users who would move to %s: %d\n", req.Region, req.To, r.Users)
	}

	var out strings.Builder
	list := func(title string, total int64, items []string) {
		fmt.Fprintf(&out, "%s: %d\n", title, total)
		for _, item := range items[:min(len(items), maxListed)] {
			fmt.Fprintf(&out, "  %s\n", item)
		}
		if len(items) > maxListed {
			out.WriteString("  ... (--json lists more)\n")
		}
	}

	var lostFiles []string
	for _, f := range r.LostFileExamples {
		lostFiles = append(lostFiles, fmt.Sprintf("%s: message %s in %s", f.ID, f.Message, f.Conv))
	}

	list("users moved to "+req.To, int64(r.Users), nil)
	if !req.Lost {
		if r.LostFiles > 0 {
			list("files that were already lost", r.LostFiles, lostFiles)
		}
		fmt.Fprintf(&out, "Nothing depends on %s anymore. ", req.Region)
		out.WriteString("Stop its nodes, and remove it from links in the other regions.\n")
		return out.String()
	}

	convs := slices.SortedFunc(maps.Keys(r.LostEvents), func(a, b string) int {
		return cmp.Or(cmp.Compare(r.LostEvents[b], r.LostEvents[a]), cmp.Compare(a, b))
	})
	for i, conv := range convs {
		convs[i] = fmt.Sprintf("%s: up to %d", conv, r.LostEvents[conv])
	}

	list("conversations with lost events", int64(len(convs)), convs)
	list("lost files", r.LostFiles, lostFiles)
	list("users without a standby, who lose conversations that had no member in another region",
		int64(len(r.WithoutStandby)), r.WithoutStandby)

	fmt.Fprintf(&out, "Data that only %s had is also lost: its invitations, messages it had not replicated,\n",
		req.Region)
	out.WriteString("and, without a standby, users who shared no conversation with another region.\n")
	fmt.Fprintf(&out, "%s has been removed. Remove it from links in the other regions.\n", req.Region)
	for _, name := range r.Unlinked {
		fmt.Fprintf(&out, "The lists above are incomplete, because %s is missing from links.\n", name)
		out.WriteString("If it is lost too, remove it next. Otherwise, link it and run this command again.\n")
	}
	if r.Users == 0 { // any name is accepted, because a lost region may already be gone from links
		fmt.Fprintf(&out, "No user's home was %s. Unless an earlier run moved them, check the name.\n", req.Region)
	}

	return out.String()
}
