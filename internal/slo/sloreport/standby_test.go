package sloreport

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo"
)

func TestOutageIsNoDowntimeWhileAStandbyServes(t *testing.T) {
	o, err := config.LoadObjectives("")
	require.NoError(t, err)
	outage := func(node string, start, end int) slo.Incident { return observed(node, slo.KindOutage, "", start, end) }
	window := func(start, end int) slo.Incident { return observed("b1", slo.KindStandby, "a", start, end) }

	for name, c := range map[string]struct {
		records []slo.Incident
		want    []uint64 // the downtime of each cause in region a
	}{
		"maintenance":        {[]slo.Incident{outage("a1", 20, 50), window(10, 60)}, nil},
		"a takeover":         {[]slo.Incident{outage("a1", 20, 50), window(28, 60)}, []uint64{8}},
		"a change of leader": {[]slo.Incident{outage("a1", 20, 50), window(10, 30), window(10, 60)}, nil},
		"an early return":    {[]slo.Incident{outage("a1", 20, 50), window(10, 45)}, []uint64{5}},
		"two outages":        {[]slo.Incident{outage("a1", 0, 7), outage("a1", 20, 50), window(10, 60)}, []uint64{7}},
		"the standby fails": {
			[]slo.Incident{outage("a1", 20, 50), window(10, 60), outage("b1", 30, 40)}, []uint64{10},
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := reportOfRecords(o, c.records)
			var got []uint64
			var sum uint64
			for _, cause := range r.Causes {
				if cause.Incident.Region == "a" {
					got = append(got, cause.Effects[0].Bad)
					sum += cause.Effects[0].Bad
				}
			}
			require.Equal(t, c.want, got)
			require.Equal(t, sum, r.Availability[0].DownSeconds)
			require.Len(t, r.StandbyWindows, 1)
		})
	}
}

func TestReportsShowAStandbyWindowInsteadOfItsSymptoms(t *testing.T) {
	o, err := config.LoadObjectives("")
	require.NoError(t, err)
	r := reportOfRecords(o, []slo.Incident{
		observed("b1", slo.KindStandby, "a", 10, 60), observed("a1", slo.KindOutage, "", 20, 50),
		observed("b1", slo.KindLinkDown, "a", 20, 51), observed("c1", slo.KindLinkDown, "a", 19, 52),
	})
	require.Empty(t, r.Causes)
	require.Len(t, r.Incidents, 1)

	var asJSON strings.Builder
	require.NoError(t, r.JSON(&asJSON))
	for _, text := range []string{markdownOf(t, r), htmlOf(t, r), asJSON.String()} {
		require.Regexp(t, `Standby b served the users of a for 50.s, starting at 06:59\.`, text)
	}
}
