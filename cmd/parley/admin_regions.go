package main

import (
	"fmt"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/status"
)

func newRegions(api *admin.Client) *cobra.Command {
	var asJSON bool
	c := &cobra.Command{
		Use:   "regions",
		Short: "Show all regions at a glance",
		Long: `Show each region's ready nodes, sessions, working links and standby, and then the problems of all
regions. Run this against any node in any region. "parley status" has the details of one region.`,
		Example: `  parley admin regions`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			list, err := api.Regions(cmd.Context())
			if err != nil {
				return err
			}
			if asJSON {
				return writeJSON(cmd.OutOrStdout(), list)
			}

			var rows [][]string
			for _, r := range list.Regions {
				rows = append(rows, regionRow(r))
			}
			if err := printTable(cmd.OutOrStdout(), "REGION\tNODES\tSESSIONS\tLINKS\tSTANDBY", rows); err != nil {
				return err
			}

			return status.PrintProblems(cmd.OutOrStdout(), status.RegionProblems(list.Regions))
		},
	}

	c.Flags().BoolVar(&asJSON, "json", false, "print the full status of each region as JSON")
	return c
}

func regionRow(r admin.RegionSummary) []string {
	s := r.Status
	if s == nil {
		return []string{r.Region, "?", "?", "?", "?"}
	}

	ready, sessions, working, standby := 0, 0, 0, ""
	for _, n := range s.Nodes {
		sessions += n.Sessions
		if n.Ready {
			ready++
		}
	}
	for _, l := range s.Links {
		if !l.IsDown() {
			working++
		}
	}
	if s.Standby != nil {
		standby = s.Standby.Region
	}

	nodes, links := fmt.Sprintf("%d/%d", ready, len(s.Nodes)), fmt.Sprintf("%d/%d", working, len(s.Links))
	return []string{r.Region, nodes, strconv.Itoa(sessions), links, standby}
}
