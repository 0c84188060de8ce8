package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/store"
)

func newStore() *cobra.Command {
	c := &cobra.Command{
		Use:     "store",
		Short:   "Prepare the history database",
		Example: "  parley store migrate --store postgres://parley@db.example.net/parley",
		Args:    cobra.NoArgs,
	}
	c.AddCommand(newStoreMigrate())
	return c
}

func newStoreMigrate() *cobra.Command {
	url, file := "", ""
	var zones []string
	var regions store.Regions
	c := &cobra.Command{
		Use:   "migrate --store URL",
		Short: "Create the database's tables, or upgrade them to this version",
		Long: `Create the database's tables, or upgrade them to this version. Do so before nodes of this version start; nodes of the previous version can go on
running.

In CockroachDB an administrator first adds the regions to the database, under the names that its nodes have in --locality=region=.... If the user in the
URL may change the database, --region does that, and its first region becomes the primary region. In PostgreSQL each region creates its partitions when
it first connects, unless --region names it.

The command warns if the database may store the rows of a zone's regions outside that zone. It checks the zones in --config and --zone, and those
of the pinned rooms that the database has. A warning does not change the exit code.`,
		Example: `  parley store migrate --store postgres://parley@db.example.net/parley
  parley store migrate --store postgres://root@db.example.net:26257/parley --region us-east,eu-west,ap-south --survive region
  parley store migrate --store postgres://parley@db.example.net:26257/parley --zone eu=eu-west,eu-central`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			for _, name := range regions.Names {
				if err := event.CheckRegion(name); err != nil {
					return usagef("--region: %v", err)
				}
			}
			declared, err := readDeclaredZones(file, zones, url)
			if err != nil {
				return err
			}
			names, err := store.Migrate(cmd.Context(), url, regions)
			for _, name := range names {
				if _, err := fmt.Fprintln(cmd.OutOrStdout(), "done:", name); err != nil {
					return err
				}
			}
			if err == nil && len(names) == 0 {
				_, err = fmt.Fprintln(cmd.OutOrStdout(), "nothing to do")
			}
			if err == nil {
				declared.warn(cmd.Context(), cmd.ErrOrStderr(), url)
			}
			return err
		},
	}
	c.Flags().StringVar(&url, "store", "", "`URL` of the database")
	c.Flags().StringSliceVar(&regions.Names, "region", nil, "`REGION`s to add, separated by commas")
	c.Flags().StringVar(&regions.Survive, "survive", "", "failure that CockroachDB has to survive: zone or region")
	c.Flags().StringVar(&file, "config", "", "`FILE` with a node's configuration, whose zones are checked")
	c.Flags().StringArrayVar(&zones, "zone", nil, "zone to check, as `NAME=REGION,...`; may be repeated")
	requireFlags(c, "store")
	return c
}
