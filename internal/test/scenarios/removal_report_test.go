package scenarios

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/slo/sloreport"
	"github.com/parley-chat/parley/internal/test/worldtest"
)

func withDefaultProbes(c *config.Config) { c.Probes = config.Defaults().Probes }

// sloReport returns a region's SLO report on the latest period.
func (s *site) sloReport(period time.Duration) *sloreport.Report {
	s.t.Helper()
	objectives, err := config.LoadObjectives("")
	require.NoError(s.t, err)

	from := time.Now().Add(-period)
	b := sloreport.New(sloreport.Config{Objectives: objectives, From: from, To: time.Now()})
	require.NoError(s.t, s.nodes.Admin().Measurements(s.t.Context(), from, b.AddPart))
	return b.Report()
}

// availabilityOf returns a region's availability in a report, which is zero if the report doesn't have the region.
func availabilityOf(r *sloreport.Report, region string) sloreport.RegionAvailability {
	for _, a := range r.Availability {
		if a.Region == region {
			return a
		}
	}
	return sloreport.RegionAvailability{}
}

// reportedDowntime returns the seconds of downtime that aa's SLO report on the latest period has for a region.
func (w *world) reportedDowntime(region string, period time.Duration) uint64 {
	w.t.Helper()
	return availabilityOf(w.aa.sloReport(period), region).DownSeconds
}

// requireOnlyOutage requires that a region's outage of about a length is a report's only cause, and that no link is
// blamed for it.
func requireOnlyOutage(t *testing.T, r *sloreport.Report, region string, seconds float64) {
	t.Helper()
	require.InDelta(t, seconds, availabilityOf(r, region).DownSeconds, 6)
	require.Len(t, r.Causes, 1)
	require.Equal(t, slo.KindOutage, r.Causes[0].Incident.Kind)
	require.Equal(t, region, r.Causes[0].Incident.Region)
	for _, i := range r.Incidents {
		require.NotEqual(t, slo.KindLinkDown, i.Kind, i.Text)
	}
}

func TestStoppingARemovedRegionIsNoDowntime(t *testing.T) {
	run(t, worldtest.Config{Configure: withDefaultProbes}, func(t *testing.T, w *world) {
		time.Sleep(21 * time.Second) // virtual time: probes succeed, and the next one comes after the stop
		_, err := w.cc.removeRegion(admin.RemovalRequest{Region: "cc", To: "aa"})
		require.NoError(t, err)
		w.cc.stop()

		time.Sleep(2 * time.Minute) // virtual time
		require.Zero(t, w.reportedDowntime("cc", time.Hour))
		require.Zero(t, w.reportedDowntime("cc", time.Minute), "in a period that begins after the removal")

		w.unlink(w.cc, w.aa, w.bb)
		require.Zero(t, w.reportedDowntime("cc", time.Hour), "once it is unlinked")
	})
}

func TestRegionThatIsKeptAfterItsRemovalHasDowntimeAgain(t *testing.T) {
	run(t, worldtest.Config{Configure: withDefaultProbes}, func(t *testing.T, w *world) {
		_, err := w.cc.removeRegion(admin.RemovalRequest{Region: "cc", To: "aa"})
		require.NoError(t, err)
		w.cc.sendNewUsersTo("cc")
		time.Sleep(90 * time.Second) // virtual time

		w.cc.stop()
		time.Sleep(time.Minute) // virtual time
		require.InDelta(t, 60, w.reportedDowntime("cc", time.Hour), 10)
	})
}

// withAndWithoutProbes runs a test twice.
func withAndWithoutProbes(t *testing.T, test func(*testing.T, *world)) {
	t.Run("with probes", func(t *testing.T) { run(t, worldtest.Config{Configure: withDefaultProbes}, test) })
	t.Run("without probes", func(t *testing.T) { run(t, worldtest.Config{}, test) })
}

func TestOutageOfALostRegionOutlastsItsRemovalAndRebuild(t *testing.T) {
	withAndWithoutProbes(t, func(t *testing.T, w *world) {
		time.Sleep(90 * time.Second) // virtual time, as in all of this test
		w.cc.destroy()
		time.Sleep(100 * time.Second) // virtual time
		w.aa.removeLost("cc")
		time.Sleep(30 * time.Second) // virtual time
		requireOnlyOutage(t, w.aa.sloReport(time.Hour), "cc", 100)

		w.unlink(w.cc, w.aa, w.bb)
		time.Sleep(30 * time.Second) // virtual time
		requireOnlyOutage(t, w.aa.sloReport(time.Hour), "cc", 100)

		w.unlinked = nil
		w.aa.restart()
		w.bb.restart()
		time.Sleep(30 * time.Second) // virtual time
		w.cc.start()
		time.Sleep(2 * time.Minute) // virtual time

		r := w.aa.sloReport(time.Hour)
		requireOnlyOutage(t, r, "cc", 100)
		require.InDelta(t, 90+100+120, availabilityOf(r, "cc").Seconds, 10, "it didn't exist in between")
		require.Len(t, r.Removed, 1)
		require.NotNil(t, r.Removed[0].Rebuilt)

		w.cc.stop()
		time.Sleep(3 * time.Minute) // virtual time
		require.InDelta(t, 60, w.reportedDowntime("cc", time.Minute), 1, "the new region's outage is not the removal")
	})
}

func TestDowntimeOutlastsAPlannedRemoval(t *testing.T) {
	withAndWithoutProbes(t, func(t *testing.T, w *world) {
		time.Sleep(45 * time.Second) // virtual time, as in all of this test
		w.cc.stop()
		time.Sleep(130 * time.Second) // virtual time
		w.cc.start()
		time.Sleep(90 * time.Second) // virtual time
		requireOnlyOutage(t, w.aa.sloReport(time.Hour), "cc", 130)

		_, err := w.cc.removeRegion(admin.RemovalRequest{Region: "cc", To: "aa"})
		require.NoError(t, err)
		w.cc.stop()
		time.Sleep(time.Minute) // virtual time
		requireOnlyOutage(t, w.aa.sloReport(time.Hour), "cc", 130)

		w.unlink(w.cc, w.aa, w.bb)
		r := w.aa.sloReport(time.Hour)
		requireOnlyOutage(t, r, "cc", 130)
		require.Empty(t, r.Missing)
		require.Len(t, r.Removed, 1)
	})
}
