package scenarios

import (
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/status"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog/state"
)

func TestRollingChangeIsNamedAndPassesTheGate(t *testing.T) {
	run(t, worldtest.Config{Regions: []string{"aa"}, Voters: 3}, func(t *testing.T, w *world) {
		aa := w.aa.nodes
		aa.Configure = func(c *config.Config) { c.Limits.SendBurst = 300 }
		for i, want := range []string{"aa-1 limits.send_burst is 300, but 200", "aa-3 limits.send_burst is 200", ""} {
			aa.Nodes[i].Stop()
			aa.Nodes[i].Start()
			w.aa.waitForProblem(want)
			w.Eventually("the gate is open", func() bool { return status.CheckGate(w.aa.status()) == nil })
		}
	})
}

func TestStatusNamesWhatARegionOrItsStandbyLacks(t *testing.T) {
	cfg := worldtest.Config{Regions: []string{"aa", "bb"}, Standbys: withStandby.Standbys, Zones: zoneAB}
	run(t, cfg, func(t *testing.T, w *world) {
		w.bb.waitFor(w.pin("ann", "ben"))
		w.bb.reconfigure(func(c *config.Config) {
			c.Zones = nil
			c.Files.FileBytes = 0
		})
		for _, s := range w.sites {
			s.waitForProblem("bb zones is not set, but [ab: [aa, bb]] on aa")
			s.waitForProblem("bb has no file storage")
		}
		w.bb.waitForProblem("zone ab zones does not define it")

		w.bb.reconfigure(nil)
		w.aa.reconfigure(func(c *config.Config) { c.Files.FileBytes = 0 }) // a standby may offer more
		w.aa.waitForProblem("")
		w.bb.waitForProblem("")
	})
}

func TestStatusNamesAForgottenDatabaseOrMigration(t *testing.T) {
	withOldDump(t, func(t *testing.T, d *oldDump) {
		d.home.waitForProblem("")
		d.home.w.cc.waitForProblem("") // it never had a database

		conn, err := pgx.Connect(t.Context(), d.database)
		require.NoError(t, err)
		_, err = conn.Exec(t.Context(),
			"DELETE FROM goose_db_version WHERE version_id = (SELECT max(version_id) FROM goose_db_version)")
		require.NoError(t, err)
		require.NoError(t, conn.Close(t.Context()))
		d.home.waitForProblem("migrations that have not run: 1. Run parley store migrate")

		d.home.reconfigure(func(c *config.Config) { c.Store.URL = "" })
		d.home.waitForProblem("store.url is not set, but the region's older messages are in a database")
	})
}

func TestStatusNamesARegionThatHasYetToFinalize(t *testing.T) {
	cfg := twoRegions
	cfg.EntryVersions = map[string]uint32{"bb": state.Version - 1}
	run(t, cfg, func(t *testing.T, w *world) {
		w.aa.waitForProblem(fmt.Sprintf("bb uses entry version %d while aa uses", state.Version-1))
		require.NoError(t, status.CheckGate(w.aa.status()))

		w.bb.nodes.EntryVersion = 0
		w.bb.restart()
		w.finalize()
		w.aa.waitForProblem("")
		require.NotEmpty(t, w.aa.status().Links[0].Version)
	})
}
