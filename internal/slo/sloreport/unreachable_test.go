package sloreport

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo"
)

func TestFailedProbesSpendAvailabilityOnce(t *testing.T) {
	start := morning.Add(-10 * time.Minute)
	at := func(second int) time.Time { return start.Add(time.Duration(second) * time.Second) }
	incident := func(kind, node string, from, to int) []slo.Incident {
		i := slo.Incident{Start: at(from), End: at(to), Region: "a", Kind: kind, Node: node, Observer: "a2"}
		i.Text = i.Describe()
		return []slo.Incident{i}
	}
	const url = "client URL of a unreachable"
	for name, c := range map[string]struct {
		every, from, to int // in seconds: the interval of the probes, and when those of region a fail
		isOnePath       bool
		records         []slo.Incident
		want            []string
		down            uint64
		cause           string
	}{
		"a dead load balancer": {every: 10, from: 105, to: 255, want: []string{url + " 110-260"}, down: 150, cause: url},
		"frequent probes":      {every: 2, from: 100, to: 250, want: []string{url + " 100-250"}, down: 150, cause: url},
		"across a minute":      {every: 10, from: 110, to: 130, want: []string{url + " 110-130"}, down: 20, cause: url},
		"it still lasts":       {every: 10, from: 400, to: 600, want: []string{url + " 400-"}, down: 200, cause: url},
		"a single failure":     {every: 10, from: 100, to: 110},
		"a short election":     {every: 1, from: 100, to: 103},
		"one path":             {every: 10, from: 100, to: 250, isOnePath: true},
		"an outage": {
			every: 10, from: 100, to: 155, records: incident(slo.KindOutage, "", 102, 142),
			want: []string{"region a down 102-142"}, down: 40, cause: "region a down",
		},
		"it outlasts an outage": {
			every: 10, from: 100, to: 300, records: incident(slo.KindOutage, "", 102, 142),
			want: []string{url + " 142-300", "region a down 102-142"}, down: 198, cause: url,
		},
		"probes move to another node": {
			every: 1, from: 100, to: 107, records: incident(slo.KindNodeHung, "a1", 100, 125),
			want: []string{"node a1 unresponsive 100-125"},
		},
		"its URL leads to a failed node": {
			every: 10, from: 100, to: 130, records: incident(slo.KindNodeHung, "a1", 95, 125),
			want: []string{url + " 100-130", "node a1 unresponsive 95-125"}, down: 30, cause: "node a1 unresponsive",
		},
	} {
		t.Run(name, func(t *testing.T) {
			o, err := config.LoadObjectives("")
			require.NoError(t, err)
			b, recorded := New(Config{Objectives: o, From: start, To: morning}), slo.NewAggregator()
			b.AddHeartbeat("a", start)
			for s := 0; s < 540; s += c.every { // the last minute is not written yet
				for _, from := range []string{"b", "c"} {
					if s >= c.from && s < c.to && (from == "b" || !c.isOnePath) {
						recorded.AddFailure(at(s), "a", from, slo.Probe)
					} else {
						recorded.Add(at(s), "a", from, 0, slo.Timing{What: slo.Probe, Time: time.Second})
					}
				}
			}
			require.NoError(t, b.Add(recorded.Drain()))
			for _, i := range c.records {
				b.AddIncident(i)
			}
			r := b.Report()
			var got []string
			for _, i := range r.Incidents {
				text := fmt.Sprintf("%s %.0f-", i.Text, i.Start.Sub(start).Seconds())
				if i.End != nil {
					text += fmt.Sprintf("%.0f", i.End.Sub(start).Seconds())
				}
				got = append(got, text)
			}
			require.Equal(t, c.want, got)
			result := find(t, r, "availability", Pair{"a", "a"})
			require.Equal(t, []uint64{600, c.down}, []uint64{result.Events, result.Bad})
			require.Equal(t, c.down > 0, result.State == Spent)
			require.Contains(t, r.Summary.Text, c.cause)
		})
	}
}
