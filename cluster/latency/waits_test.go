package latency

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/internal/slo"
)

// waitRecorder is a recorder whose clock the test sets.
type waitRecorder struct {
	*Recorder
	now time.Time
}

func newWaitRecorder(t *testing.T) *waitRecorder {
	r := &waitRecorder{Recorder: newTally(t), now: time.Unix(1_800_000_000, 0)}
	r.cfg.Now = func() time.Time { return r.now }
	return r
}

func (r *waitRecorder) report(user string, n int) {
	for range n {
		r.AddWait(user, 40_000, "us-east-2")
	}
}

// counts returns and removes the number of measurements of each kind.
func (r *waitRecorder) counts() map[string]int {
	counts := make(map[string]int)
	for _, a := range r.requests.Drain() {
		counts[a.What] += int(a.Times.GetCount())
	}
	return counts
}

func TestUserCountsNoMoreWaitsThanTheRunnerUp(t *testing.T) {
	r, reported := newWaitRecorder(t), slo.ReportedWait("")
	r.report("ann", 100_000)
	require.Equal(t, map[string]int{reported: maxUserWaits}, r.counts(), "a user alone")
	r.report("ben", 3)
	require.Equal(t, map[string]int{reported: 3, slo.Wait: 3 + 3}, r.counts())
	r.report("cat", 5)
	require.Equal(t, map[string]int{reported: 5, slo.Wait: 5 + 2}, r.counts())

	r.now = r.now.Add(waitPeriod)
	r.report("ann", 2)
	require.Equal(t, map[string]int{reported: 2}, r.counts(), "a new period")
	r.report("ben", 4)
	r.report("ann", 1)
	require.Equal(t, map[string]int{reported: 5, slo.Wait: 3 + 3}, r.counts(), "the lead changes")
}

func TestWaitIsCappedAndBelongsToTheMinuteOfItsStart(t *testing.T) {
	r := newWaitRecorder(t)
	for _, ms := range []int64{math.MinInt64, 999, math.MaxInt64} {
		r.AddWait("ann", ms, "")
	}
	all := r.requests.Drain()
	require.Len(t, all, 1)
	require.WithinDuration(t, r.now.Add(-slo.MaxWait), all[0].Minute, 0)
	require.InEpsilon(t, slo.MaxWait.Seconds(), all[0].Times.GetSum(), slo.Accuracy)
}

func TestWaitNamesOnlyARecentNodeOfTheRegion(t *testing.T) {
	r := newWaitRecorder(t)
	r.waits.notePresent([]gossip.Node{{Name: "us-east-2"}}, r.now)
	r.waits.notePresent(nil, r.now.Add(time.Minute))
	r.report("ann", 1)
	r.AddWait("ann", 2000, "<b>hello</b>")
	require.Equal(t, map[string]int{slo.ReportedWait("us-east-2"): 1, slo.ReportedWait(""): 1}, r.counts())

	r.waits.notePresent(nil, r.now.Add(nodeMemory+time.Second))
	r.report("ann", 1)
	require.Equal(t, map[string]int{slo.ReportedWait(""): 1}, r.counts())
}

func TestLateCatchUpsAreRecordedUpToAUsersLimit(t *testing.T) {
	r := newWaitRecorder(t)
	r.AddCatchUp("ben", slo.MinWait-1)
	for range 2 * maxUserWaits {
		r.AddCatchUp("ann", time.Hour)
	}
	r.report("ann", 1)
	require.Equal(t, map[string]int{slo.CatchUp: maxUserWaits, slo.ReportedWait(""): 1}, r.counts())
}
