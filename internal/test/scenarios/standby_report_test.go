package scenarios

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/slo/sloreport"
)

// withProbedStandby runs a test in which bb is prepared to serve ann, who shares a room with ben and cid.
func withProbedStandby(t *testing.T, standbyAfter time.Duration, test func(t *testing.T, w *world, tea *room)) {
	cfg := withStandby
	cfg.Configure = func(c *config.Config) {
		withDefaultProbes(c)
		c.StandbyAfter = standbyAfter
	}
	run(t, cfg, func(t *testing.T, w *world) {
		tea := w.open("ann", "ben", "cid")
		w.waitUntilStandbyIsPrepared()
		time.Sleep(30 * time.Second) // virtual time, in which probes succeed
		test(t, w, tea)
	})
}

// chatWithoutAA has ben and cid write to a room for 40 s.
func (w *world) chatWithoutAA(r *room) {
	w.t.Helper()
	for range 10 {
		w.bb.say(r, "ben", "from the standby")
		w.cc.say(r, "cid", "from a third region")
		time.Sleep(4 * time.Second) // virtual time
	}
}

// reportAfterReturn waits until aa serves ann again, has ben write to her, and returns a report that includes that.
func (w *world) reportAfterReturn(r *room) *sloreport.Report {
	w.t.Helper()
	w.waitUntilServedBy("ann", "aa")
	time.Sleep(2 * time.Second) // virtual time
	w.bb.say(r, "ben", "welcome back")
	time.Sleep(2 * time.Minute) // virtual time, in which the measurements are stored
	return w.cc.sloReport(time.Hour)
}

// requireNoLateDelivery requires that aa counted only the message that was sent after its users had returned.
func requireNoLateDelivery(t *testing.T, r *sloreport.Report) {
	t.Helper()
	require.Zero(t, r.Summary.Late)
	require.Less(t, *r.Summary.P99WithWaitsMS, 100.0)
	require.Empty(t, r.CatchUps)
	for _, trace := range r.Traces {
		require.Less(t, trace.TotalMS, 100.0)
	}
	for _, d := range r.Deliveries {
		if d.Pair == (sloreport.Pair{From: "bb", To: "aa"}) {
			require.EqualValues(t, 1, d.Events)
		}
	}
}

func TestStoppingARegionThatItsStandbyServesSpendsNoBudget(t *testing.T) {
	withProbedStandby(t, 2*time.Second, func(t *testing.T, w *world, tea *room) {
		require.NoError(t, w.bb.nodes.Admin().Failover(w.ctx, admin.FailoverRequest{Region: "aa"}))
		w.waitUntilServedBy("ann", "bb")
		time.Sleep(5 * time.Second) // virtual time
		w.aa.stop()
		w.chatWithoutAA(tea)

		r := w.cc.sloReport(time.Hour)
		require.Zero(t, availabilityOf(r, "aa").DownSeconds, "while it is stopped")
		require.Empty(t, r.Causes)
		require.Len(t, r.StandbyWindows, 1)
		require.Nil(t, r.StandbyWindows[0].End)

		w.aa.start()
		require.NoError(t, w.bb.nodes.Admin().Failover(w.ctx, admin.FailoverRequest{Region: "aa", Back: true}))
		r = w.reportAfterReturn(tea)
		requireNoLateDelivery(t, r)
		require.Zero(t, availabilityOf(r, "aa").DownSeconds)
		require.Empty(t, r.Causes)
		require.NoError(t, r.CheckGate(1))
		require.Len(t, r.StandbyWindows, 1)
		require.NotNil(t, r.StandbyWindows[0].End)

		w.bb.stop()
		require.Zero(t, availabilityOf(w.cc.sloReport(time.Hour), "aa").DownSeconds, "without the standby's record")
	})
}

func TestTimeUntilAStandbyTakesOverIsDowntime(t *testing.T) {
	withProbedStandby(t, 10*time.Second, func(t *testing.T, w *world, tea *room) {
		w.aa.stop()
		w.chatWithoutAA(tea)
		w.aa.start()

		r := w.reportAfterReturn(tea)
		requireNoLateDelivery(t, r)
		require.InDelta(t, 10, availabilityOf(r, "aa").DownSeconds, 3)
		require.Len(t, r.Causes, 1)
	})
}

func TestBacklogOfACutOffRegionThatItsStandbyServesIsNoDelivery(t *testing.T) {
	withProbedStandby(t, 2*time.Second, func(t *testing.T, w *world, tea *room) {
		w.Isolate("aa")
		w.chatWithoutAA(tea)
		w.Heal()
		w.Eventually("the users return", func() bool { return len(w.bb.Failovers.Lost()) == 0 })
		requireNoLateDelivery(t, w.reportAfterReturn(tea))
	})
}
