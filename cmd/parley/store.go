package main

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/node"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/store"
)

func newStore() *cobra.Command {
	c := &cobra.Command{
		Use:     "store",
		Short:   "Manage the history database",
		Example: "  parley store migrate --store 'postgres://parley@db.example.net/parley?sslmode=verify-full'",
		Args:    cobra.NoArgs,
	}
	c.AddCommand(newStoreMigrate())
	return c
}

func newStoreMigrate() *cobra.Command {
	url, file := "", ""
	var zoneFlags []string
	var regions store.Regions
	c := &cobra.Command{
		Use:   "migrate",
		Short: "Create the database schema, or upgrade it to this version",
		Long: `Create the database schema, or upgrade it to this version. Run this before you start nodes of this
version. Nodes of the previous version can keep running. Connect as the same user as the nodes, not as
root or another administrator, because the tables belong to the user who creates them.

The database is the one in --store, the PARLEY_STORE_URL environment variable, or store.url in --config,
in that order. Keep passwords out of --store, because anyone who can list processes can read it. Use one
of the other two, PGPASSWORD or PGPASSFILE.

In CockroachDB, an administrator first adds the regions to the database, using the names in its nodes'
--locality=region=... flags. If the user in the URL owns the database, --region does this, and
the first region becomes the primary region. In PostgreSQL, each region creates its partitions when it
first connects, unless --region has already done so.

In PostgreSQL, a migration can't change a table while pg_dump or another long transaction uses it. The
command then names that session, and retries until it succeeds. It is safe to interrupt.

The command warns if the database may store a zone's rows outside that zone. It checks the zones in
--config and --zone, and those of the pinned rooms in the database. It also warns if a region has too
few CockroachDB nodes for its replicas, if the database's statistics may contain message text or other
content, or if CockroachDB's are missing or empty. Warnings do not affect the exit status.`,
		Example: `  parley store migrate --store 'postgres://parley@db.example.net/parley?sslmode=verify-full'
  parley store migrate --config /etc/parley/parley.yaml
  parley store migrate --store 'postgres://parley@db.example.net:26257/parley?sslmode=verify-full' \
    --region us-east,eu-west,ap-south --survive region
  parley store migrate --store 'postgres://parley@db.example.net:26257/parley?sslmode=verify-full' --zone eu=eu-west,eu-central`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			for _, name := range regions.Names {
				if err := event.CheckRegion(name); err != nil {
					return usagef("--region: %v", err)
				}
			}
			if config.HidePasswords(url) != url {
				warnf(cmd, "--store exposes the password to anyone who can list processes: use PGPASSWORD instead")
			}
			url = cmp.Or(url, os.Getenv("PARLEY_STORE_URL"))
			var cfg *config.Config
			if file != "" {
				var err error
				if cfg, err = config.Load(file, os.Environ()); err != nil {
					return err
				}
				url = cmp.Or(url, cfg.Store.URL)
			}
			if url == "" {
				return usagef(`required flag(s) "store" not set: ` +
					"set --store, PARLEY_STORE_URL, or store.url in --config")
			}
			if err := config.CheckDatabaseURL(url); err != nil {
				return fmt.Errorf("store: %w", err)
			}
			zones, warnings, err := declaredZones(zoneFlags, cfg, url)
			if err != nil {
				return err
			}
			migrations, err := store.MigrateAndReport(cmd.Context(), url, regions, func(why error, in time.Duration) {
				warnf(cmd, "%v: retrying in %s", why, in.Round(time.Second))
			})
			for _, name := range migrations {
				err = cmp.Or(printf(cmd, "done: %s\n", name), err)
			}
			if err == nil && len(migrations) == 0 {
				err = printf(cmd, "nothing to do\n")
			}
			if err != nil {
				return err
			}
			unusable, err := store.CheckOwner(cmd.Context(), url)
			if err != nil { // only a warning, because the migration is complete
				unusable = append(unusable, "cannot check who owns the tables: "+err.Error())
			}
			misplaced, err := store.CheckPlacement(cmd.Context(), url, zones)
			if err != nil {
				misplaced = append(misplaced, "cannot check the database's placement: "+err.Error())
			}
			sampled, err := store.CheckStatistics(cmd.Context(), url)
			if err != nil {
				sampled = append(sampled, "cannot check the database's statistics: "+err.Error())
			}
			for _, warning := range slices.Concat(warnings, unusable, misplaced, sampled) {
				warnf(cmd, "%s", warning)
			}
			return nil
		},
	}
	c.Flags().StringVar(&url, "store", "", "`URL` of the database (default: $PARLEY_STORE_URL)")
	c.Flags().StringSliceVar(&regions.Names, "region", nil, "comma-separated `REGION` names to add")
	c.Flags().StringVar(&regions.Survive, "survive", "", "CockroachDB survival goal: zone or region")
	c.Flags().StringVar(&file, "config", "", "a node's configuration `FILE`, with the database and the zones to check")
	c.Flags().StringArrayVar(&zoneFlags, "zone", nil, "zone to check, as `NAME=REGION,...`; repeatable")
	return c
}

// declaredZones returns the zones in the values of --zone and in a configuration, which may be nil. It also returns
// warnings about its store.zone.
func declaredZones(
	flags []string, c *config.Config, databaseURL string,
) (zones []store.Zone, warnings []string, err error) {
	for _, flag := range flags {
		name, list, _ := strings.Cut(flag, "=")
		regions := strings.Split(list, ",")
		if slices.ContainsFunc(append(regions, name), func(s string) bool { return event.CheckRegion(s) != nil }) {
			return nil, nil, usagef("--zone %q: want a name and its regions, such as eu=eu-west,eu-central", flag)
		}
		zones = append(zones, store.Zone{Name: name, Regions: regions})
	}
	if c == nil {
		return zones, nil, nil
	}

	for _, name := range slices.Sorted(maps.Keys(c.Zones)) {
		zones = append(zones, store.Zone{Name: name, Regions: c.Zones[name]})
	}
	if err := node.CheckDatabaseZone(c, databaseURL); err != nil {
		warnings = append(warnings, err.Error())
	}

	return zones, warnings, nil
}
