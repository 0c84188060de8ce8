package sloreport

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo"
)

func march(day int) time.Time { return time.Date(2026, time.March, day, 0, 0, 0, 0, time.UTC) }

// newMarch returns a Builder for all of March, with one region that is older.
func newMarch(t *testing.T, now time.Time) *Builder {
	o, err := config.LoadObjectives("")
	require.NoError(t, err)
	b := New(Config{Objectives: o, From: march(1), To: march(32), Now: now, JudgesWholePeriod: true})
	b.AddRegion("us-east", "")
	b.AddHeartbeat("us-east", march(-100))
	return b
}

func TestCalendarMonthIsJudgedFromItsFirstDayToItsLast(t *testing.T) {
	b := newMarch(t, march(34))
	for _, at := range []time.Time{march(0), march(1), march(32).Add(-time.Minute), march(32)} {
		require.NoError(t, b.Add(cells(at, "us-east", "us-east", 0, time.Second).Aggregates))
		b.AddIncident(slo.Incident{Start: at, End: at.Add(10 * time.Second), Region: "us-east", Kind: slo.KindOutage})
	}
	r := b.Report()
	require.Len(t, r.Incidents, 2)
	bad := make(map[string]uint64)
	for _, o := range r.Objectives {
		require.EqualValues(t, 31*24, o.Hours)
		bad[o.Measure] = o.Bad
	}
	require.EqualValues(t, 2, bad[config.InRegion])
	require.EqualValues(t, 20, bad[config.Availability])
}

func TestIncidentOfACrashedObserverIsNotOngoingInAPastPeriod(t *testing.T) {
	b := newMarch(t, march(34))
	b.AddIncident(slo.Incident{Start: march(31), End: march(33), IsOngoing: true, Region: "us-east", Kind: slo.KindDisk})
	require.NotNil(t, b.Report().Incidents[0].End)
}

func TestExpiredDaysOfAPastPeriodAreNoUptime(t *testing.T) {
	for now, days := range map[time.Time]int{march(46): 21, march(100): 0} {
		r := newMarch(t, now).Report()
		require.EqualValues(t, days*24*3600, r.Availability[0].Seconds)
		var text strings.Builder
		require.NoError(t, r.Markdown(&text))
		require.Contains(t, text.String(), "no data before "+now.Add(-slo.Retention).Format("Jan 2"))
	}
}
