package processtest

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/latency/latencypb"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/slo/sloreport"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/tools/dev"
	"github.com/parley-chat/parley/internal/tools/dev/devtest"
	"github.com/parley-chat/parley/region/event"
)

// missingRegion is a region whose measurements are incomplete.
type missingRegion struct{ Region, Why string }

// measurements are those of a period, in the order of time.
type measurements struct {
	Aggregates []slo.Aggregate
	Incidents  []slo.Incident
}

// fetchMeasurements returns the measurements of all regions since a time, up to a minute ago, from a node's admin
// listener. It also returns the regions whose measurements are missing in whole or in part.
func fetchMeasurements(
	ctx context.Context, admin string, since time.Time,
) (r measurements, missing []missingRegion, err error) {
	sum := slo.NewSum()
	err = adminAt(admin).Measurements(ctx, since, func(p *latencypb.RecordPart) error {
		if p.GetMissing() != "" {
			missing = append(missing, missingRegion{Region: p.GetRegion(), Why: p.GetMissing()})
		}
		for _, m := range p.GetMeasured().GetMinutes() {
			if err := sum.Add(m); err != nil {
				return err
			}
		}
		for _, i := range p.GetMeasured().GetIncidents() {
			r.Incidents = append(r.Incidents, slo.UnpackIncident(i))
		}
		return nil
	})
	r.Aggregates = sum.Aggregates()
	slices.SortFunc(r.Incidents, func(a, b slo.Incident) int { return a.Start.Compare(b.Start) })
	slices.SortFunc(missing, func(a, b missingRegion) int { return strings.Compare(a.Region, b.Region) })
	return r, missing, err
}

// With clocks that differ by ten seconds, the measured latency is right within its recorded uncertainty.
func TestLatencyIsWithinItsUncertaintyWithSkewedClocks(t *testing.T) {
	const way, skew, said = 40 * time.Millisecond, 5 * time.Second, 10
	d, secret := devtest.StartMeasured(t, way, dev.Config{
		Regions: []string{"us-east", "eu-west"}, Nodes: 1,
		Clocks: map[string]func() time.Time{
			"us-east": func() time.Time { return time.Now().Add(-skew) },
			"eu-west": func() time.Time { return time.Now().Add(skew) },
		},
	})
	here, there := d.Regions[0].Nodes[0], d.Regions[1].Nodes[0]
	alice, bob := connect(t, secret, "alice", "", here.URL), connect(t, secret, "bob", "", there.URL)
	room, err := alice.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Members: []string{"bob"}})
	require.NoError(t, err)
	bob.waitFor(room.ID, 1)
	longest := time.Duration(0) // from before a user sends until after the other one receives
	for i := range said {
		start := time.Now()
		alice.say(room.ID, "hello")
		bob.waitFor(room.ID, i+2)
		longest = max(longest, time.Since(start))
	}

	until(t, func() string {
		r, missing, err := fetchMeasurements(t.Context(), here.Admin, time.Now().Add(-time.Minute))
		require.NoError(t, err)
		require.Empty(t, missing)
		sum, uncertainty := slo.NewTimes(), time.Duration(0)
		for _, c := range r.Aggregates {
			if slo.SkipReason(c.What) == "" { // a probe is skipped if it arrives while its target is starting
				require.Zero(t, c.Bad, "%+v", c)
			}
			if c.What == slo.Delivery && c.From == "us-east" && c.To == "eu-west" {
				require.NoError(t, sum.MergeWith(c.Times))
				uncertainty = max(uncertainty, c.Skew)
			}
		}
		if sum.GetCount() < said {
			return fmt.Sprintf("%v of %d are measured", sum.GetCount(), said)
		}
		most, err := sum.GetMaxValue()
		require.NoError(t, err)
		least, err := sum.GetMinValue()
		require.NoError(t, err)
		t.Logf("%.1f to %.1f ms, ± %v; at most %v", 1000*least, 1000*most, uncertainty, longest)
		require.Less(t, uncertainty, skew)
		require.GreaterOrEqual(t, least*(1+slo.Accuracy), (way - uncertainty).Seconds())
		// A node counts a delivery after it has written it, when the client may have had it for a while. But it does
		// so before it writes the next one, so the shortest delivery is within two.
		require.LessOrEqual(t, least*(1-slo.Accuracy), (2*longest + uncertainty).Seconds())
		require.Less(t, most, skew.Seconds())
		return ""
	})
}

// Each event counts once when the leadership changes: the next leader continues where the last one has stopped.
func TestEachEventCountsOnceAcrossLeaders(t *testing.T) {
	slowtest.Mark(t, "check-slo")
	d, secret := devtest.StartMeasured(t, 0, dev.Config{Regions: []string{"us-east"}, Nodes: 3})
	nodes := d.Regions[0].Nodes
	urls := []string{nodes[0].URL, nodes[1].URL, nodes[2].URL}
	alice, bob := connect(t, secret, "alice", "", urls...), connect(t, secret, "bob", "", urls[1], urls[2])
	room, err := alice.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Members: []string{"bob"}})
	require.NoError(t, err)
	leader, err := nodes[0].Running.Cluster().Leader(t.Context(), room.ID.Shard(2))
	require.NoError(t, err)
	const said = 20
	admin := ""
	for i := range said {
		for _, n := range nodes {
			if i != said/2 {
				break
			}
			if n.Name != leader {
				admin = n.Admin
				continue
			}
			require.NoError(t, n.Running.Close())
			n.Running = nil
		}
		alice.say(room.ID, strconv.Itoa(i))
	}
	bob.waitFor(room.ID, 1+said)
	until(t, func() string {
		r, missing, err := fetchMeasurements(t.Context(), admin, time.Now().Add(-time.Hour))
		require.NoError(t, err)
		require.Empty(t, missing)
		counted := 0
		for _, c := range r.Aggregates {
			if c.What == slo.Delivery {
				counted += int(c.Times.GetCount()) + int(c.Bad)
			}
		}
		require.LessOrEqual(t, counted, 1+said)
		if counted < 1+said {
			return fmt.Sprintf("%d of %d are counted", counted, 1+said)
		}
		return ""
	})
}

func TestTracesAndTrafficComeFromRunningRegions(t *testing.T) {
	cfg := dev.Config{Regions: []string{"us-east", "eu-west"}, Nodes: 1}
	d, secret := devtest.StartMeasured(t, 5*time.Millisecond, cfg)
	here, there := d.Regions[0].Nodes[0], d.Regions[1].Nodes[0]
	alice, bob := connect(t, secret, "alice", "", here.URL), connect(t, secret, "bob", "", there.URL)
	room, err := alice.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Members: []string{"bob"}})
	require.NoError(t, err)
	bob.waitFor(room.ID, 1)
	alice.say(room.ID, "hello")
	bob.waitFor(room.ID, 2)

	want := "us-east-1: commit us-east-1, link us-east-1 to eu-west-1, remote commit eu-west-1, delivery eu-west-1,"
	until(t, func() string {
		var found sloreport.TraceList
		list := parley(t, "slo", "trace", "--admin", here.Admin, "--json")
		require.NoError(t, json.Unmarshal([]byte(list.Out), &found))
		ways := ""
		for _, trace := range found.Traces {
			ways += "\n" + trace.AcceptedBy + ":"
			for _, s := range trace.Stages {
				ways += " " + s.Name() + " " + s.Where() + ","
			}
		}
		if !strings.Contains(ways, want) {
			return "no trace has all stages:" + ways
		}
		var r sloreport.Report
		report := parley(t, "slo", "report", "--admin", here.Admin, "--since", "1h", "--format", "json")
		require.NoError(t, json.Unmarshal([]byte(report.Out), &r))
		isIncomplete := func(x sloreport.Traffic) bool { return x.Partial || x.Bytes == 0 }
		if len(r.Traffic) != 2 || slices.ContainsFunc(r.Traffic, isIncomplete) {
			return fmt.Sprintf("the traffic is incomplete: %+v", r.Traffic)
		}
		return ""
	})
}
