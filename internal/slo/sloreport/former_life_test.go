package sloreport

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo"
)

func TestOutagesOfARemovedRegionComeFromItsWitnesses(t *testing.T) {
	start := morning.Add(-10 * time.Minute)
	at := func(second int) time.Time { return start.Add(time.Duration(second) * time.Second) }
	record := func(region, kind, peer string, from, to int) slo.Incident {
		i := slo.Incident{Start: at(from), End: at(to), Region: region, Kind: kind, Peer: peer, Observer: region + "1"}
		i.Text = i.Describe()
		return i
	}
	cut := func(witness string, from, to int) slo.Incident {
		return record(witness, slo.KindLinkDown, "a", from, to)
	}
	crash := record("b", slo.KindNodeDown, "", 153, 170)
	crash.Node = "b1"
	planned, lost := slo.Removal("a", at(400)), slo.LostRemoval("a", at(400))

	for name, c := range map[string]struct {
		records       []slo.Incident
		since         map[string]int // when regions began to record; b and c began at 0 unless they are listed
		answersUntil  int            // region a answers probes until then, and is not probed afterward
		want          []string       // the outages of region a
		seconds, down uint64
	}{
		"an outage": {
			records: []slo.Incident{cut("b", 100, 231), cut("c", 99, 230), planned},
			want:    []string{"100-230"}, seconds: 400, down: 130,
		},
		"two outages in quick succession": {
			records: []slo.Incident{
				cut("b", 100, 150), cut("b", 162, 230), cut("c", 100, 150), cut("c", 162, 230), planned,
			},
			want: []string{"162-230", "100-150"}, seconds: 400, down: 118,
		},
		"a witness's node crashes": {
			records: []slo.Incident{cut("b", 100, 150), crash, cut("b", 162, 230), cut("c", 100, 230), planned},
			want:    []string{"100-230"}, seconds: 400, down: 130,
		},
		"one link": {records: []slo.Incident{cut("b", 100, 230), planned}, seconds: 400},
		"a partition": {
			records:      []slo.Incident{cut("b", 100, 230), cut("c", 100, 230), planned},
			answersUntil: 400, seconds: 400,
		},
		"a witness is down": {
			records: []slo.Incident{cut("b", 100, 230), record("c", slo.KindOutage, "", 50, 300), planned},
			want:    []string{"100-230"}, seconds: 400, down: 130,
		},
		"all witnesses are down for a while": {
			records: []slo.Incident{
				cut("b", 100, 150), record("b", slo.KindOutage, "", 152, 180), cut("b", 181, 230),
				record("c", slo.KindOutage, "", 50, 300), planned,
			},
			want: []string{"100-230"}, seconds: 400, down: 130,
		},
		"a witness is new": {
			records: []slo.Incident{cut("b", 100, 230), planned}, since: map[string]int{"c": 150},
			want: []string{"100-230"}, seconds: 400, down: 130,
		},
		"it is rebuilt": {
			records: []slo.Incident{cut("b", 300, 401), cut("c", 300, 402), lost, cut("b", 450, 503)},
			since:   map[string]int{"a": 500},
			want:    []string{"300-400"}, seconds: 500, down: 100,
		},
		"it is unlinked before it is removed as lost": {
			records: []slo.Incident{cut("b", 130, 200), cut("c", 130, 200), lost}, answersUntil: 130,
			want: []string{"130-400"}, seconds: 400, down: 270,
		},
		"the removal is repeated": {
			records: []slo.Incident{cut("b", 300, 401), cut("c", 300, 402), slo.LostRemoval("a", at(550)), lost},
			want:    []string{"300-400"}, seconds: 400, down: 100,
		},
	} {
		t.Run(name, func(t *testing.T) {
			o, err := config.LoadObjectives("")
			require.NoError(t, err)
			b := New(Config{Objectives: o, From: start, To: morning})
			for _, region := range []string{"a", "b", "c"} {
				if since, ok := c.since[region]; ok || region != "a" {
					b.AddRegion(region, "")
					b.AddHeartbeat(region, at(since))
				}
			}
			for _, i := range c.records {
				b.AddIncident(i)
			}
			probes := slo.NewAggregator()
			for s := 0; s < c.answersUntil; s += 10 {
				probes.Add(at(s), "a", "b", 0, slo.Timing{What: slo.Probe, Time: time.Second})
			}
			require.NoError(t, b.Add(probes.Drain()))

			r := b.Report()
			var got []string
			for _, i := range r.outagesOf("a") {
				got = append(got, fmt.Sprintf("%.0f-%.0f", i.Start.Sub(start).Seconds(), i.End.Sub(start).Seconds()))
			}
			require.Equal(t, c.want, got)
			require.Equal(t, c.seconds, r.Availability[0].Seconds)
			require.Equal(t, c.down, r.Availability[0].DownSeconds)
			for _, i := range r.Incidents {
				require.False(t, c.down > 0 && i.Kind == slo.KindLinkDown, "the outage explains %s", i.Text)
			}
		})
	}
}

func TestMeasurementsThatARemovalTookDoNotFailTheGate(t *testing.T) {
	o, err := config.LoadObjectives("")
	require.NoError(t, err)
	report := func(removedAt time.Time) *Report {
		b, s := New(Config{Objectives: o, From: morning.Add(-time.Hour), To: morning}), newScene()
		b.AddHeartbeat("us-east", morning.Add(-24*time.Hour))
		b.AddIncident(slo.Removal("eu-west", removedAt))
		s.deliver(Pair{"us-east", "us-east"}, 100, 0, time.Millisecond, "")
		require.NoError(t, b.Add(s.Drain()))
		return b.Report()
	}

	r := report(morning.Add(-time.Minute))
	require.NoError(t, r.CheckGate(1))
	require.True(t, find(t, r, "in-region", Pair{"eu-west", "eu-west"}).Removed)
	require.Contains(t, r.Notes(), Note{false, r.Removed[0].Text})
	require.Contains(t, markdownOf(t, r), "Region eu-west was removed on Dec 23 06:59 UTC")

	r = report(morning.Add(-2 * time.Hour))
	require.Equal(t, []string{"us-east"}, r.Regions, "it was removed before the period")
	require.Empty(t, r.Removed)
}
