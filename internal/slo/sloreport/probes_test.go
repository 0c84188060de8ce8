package sloreport

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo"
)

func TestProbesBlameOnlyARegionThatNobodyReaches(t *testing.T) {
	type probes struct {
		from, to, what string
		good, bad      int
	}
	type verdict struct {
		probes, failed, standby uint64
		notProbed               string
	}
	for name, c := range map[string]struct {
		recorded []probes
		want     verdict // on region b
	}{
		"it is down": {
			[]probes{{"a", "b", slo.Probe, 2, 4}, {"c", "b", slo.Probe, 2, 4}}, verdict{6, 4, 0, ""},
		},
		"one path is down": {
			[]probes{{"a", "b", slo.Probe, 2, 4}, {"c", "b", slo.Probe, 6, 0}}, verdict{6, 0, 0, ""},
		},
		"one prober has missed the outage": {
			[]probes{{"a", "b", slo.Probe, 2, 4}, {"c", "b", slo.Probe, 1, 0}}, verdict{6, 4, 0, ""},
		},
		"two regions are partitioned": {
			[]probes{{"a", "b", slo.Probe, 2, 4}, {"b", "a", slo.Probe, 3, 3}}, verdict{2, 0, 0, ""},
		},
		"both client URLs are dead": {
			[]probes{{"a", "b", slo.Probe, 2, 4}, {"b", "a", slo.Probe, 3, 3}}, verdict{6, 4, 0, ""},
		},
		"it is cut off": {
			[]probes{{"a", "b", slo.Probe, 0, 6}, {"b", "a", slo.ProbeCutOff, 0, 6}}, verdict{6, 6, 0, ""},
		},
		"its standby takes over": {
			[]probes{{"a", "b", slo.Probe, 1, 1}, {"a", "b", slo.ProbeStandby, 0, 4}}, verdict{6, 1, 4, ""},
		},
		"it rejects probes": {
			[]probes{{"a", "b", slo.ProbeRejected, 0, 6}}, verdict{notProbed: slo.SkipReason(slo.ProbeRejected)},
		},
		"nobody probes it": {
			[]probes{{"b", "a", slo.Probe, 6, 0}}, verdict{notProbed: "no other region has recorded a probe of it"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			start, recorded := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC), slo.NewAggregator()
			for _, p := range c.recorded {
				for range p.good {
					recorded.Add(start, p.to, p.from, 0, slo.Timing{What: p.what, Time: time.Second})
				}
				for range p.bad {
					recorded.AddFailure(start, p.to, p.from, p.what)
				}
			}
			objectives, err := config.LoadObjectives("")
			require.NoError(t, err)
			b := New(Config{Objectives: objectives, From: start, To: start.Add(time.Minute)})
			require.NoError(t, b.Add(recorded.Drain()))
			if strings.Contains(name, "partitioned") {
				b.AddIncident(slo.Incident{
					Start: start, End: start.Add(time.Minute), Region: "a", Peer: "b", Kind: slo.KindLinkDown,
				})
			}
			r := b.Report()
			got := r.Probes[1]
			require.Equal(t, c.want, verdict{got.Probes, got.Failed, got.Standby, got.NotProbed})
			if require.Equal(t, got.Probes == 0, got.Availability == nil); got.Probes > 0 {
				require.InDelta(t, 1-float64(c.want.failed)/float64(c.want.probes), *got.Availability, 1e-9)
			}
			for _, d := range r.Deliveries {
				require.Zero(t, d.Events)
			}
		})
	}
}
