package drill

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/slo/sloreport"
)

// tolerance is by how much a report's figure may differ from the clients'.
const tolerance = 0.05

// heartbeatSeconds is how often a region records that it is up.
const heartbeatSeconds = 2

// p99Resolution is in milliseconds. Nodes measure up to the write to a socket, and the clients share their CPUs with
// nine nodes.
const p99Resolution = 40

// figures are the columns of a comparison. A figure with a resolution may also differ by that much.
var figures = []struct {
	name       string
	of         func(counts) float64
	resolution float64
}{
	{name: "deliveries", of: func(c counts) float64 { return c.Deliveries }},
	// A message that is close to a limit may be on either side of it.
	{name: "late", of: func(c counts) float64 { return c.Late }, resolution: 2},
	{name: "catch-ups", of: func(c counts) float64 { return c.CatchUps }, resolution: 2},
	{name: "p99 ms", of: func(c counts) float64 { return c.P99MS }, resolution: p99Resolution},
	{name: "waits", of: func(c counts) float64 { return c.Waits }},
	{name: "longest ms", of: func(c counts) float64 { return c.LongestWaitMS }},
	{name: "down s", of: func(c counts) float64 { return c.DownSeconds }, resolution: heartbeatSeconds},
}

// blindSpots has, by fault, the figures for which a report is only a lower bound.
var blindSpots = map[string][]string{
	// A delivery ends with the write to a client's socket, before any retransmission.
	"loss": {"late", "p99 ms"},
	// Without a connected client, it ends before the first one is back. The catch-ups have that delay.
	// Downtime ends then, too, while the clients still wait to reconnect.
	"majority": {"late", "p99 ms", "down s"},
}

// incidentKinds has the kind of incident that each fault is.
var incidentKinds = map[string]string{
	"kill": slo.KindNodeDown, "leader": slo.KindNodeDown, "wipe": slo.KindNodeDown, "move": slo.KindNodeDown,
	"drop": slo.KindNodeCutOff, "deaf": slo.KindNodeCutOff, "partial": slo.KindNodeCutOff,
	"pause": slo.KindNodeHung, "loss": slo.KindPacketLoss, "disk": slo.KindDisk, "clock": slo.KindClock,
	"database": slo.KindDatabase, "restart": slo.KindDrain, "voters": slo.KindDrain,
	"majority": slo.KindOutage, "region": slo.KindOutage, "power": slo.KindOutage, "drain": slo.KindOutage,
	"cut": slo.KindLinkDown, "one-way": slo.KindLinkDown, "isolate": slo.KindLinkDown,
	"slow": slo.KindLinkSlow, "narrow": slo.KindLinkSlow, "flap": slo.KindLinkFlapping,
}

// comparison is a recording, and what its report claims.
type comparison struct {
	*recording
	claimed counts
	causes  []sloreport.Cause
}

func (rec *recording) compare(t *testing.T) *comparison {
	r := rec.report(t)
	require.Empty(t, r.Missing)
	claimed := counts{Deliveries: float64(r.Summary.Messages), Late: float64(r.Summary.Late)}
	if p99 := r.Summary.P99MS; p99 != nil {
		claimed.P99MS = *p99
	}
	for _, w := range r.Waits {
		if claimed.Waits += float64(w.Reported); w.LongestMS != nil {
			claimed.LongestWaitMS = max(claimed.LongestWaitMS, *w.LongestMS)
		}
	}
	for _, c := range r.CatchUps {
		claimed.CatchUps += float64(c.Messages)
	}
	for _, a := range r.Availability {
		claimed.DownSeconds += float64(a.DownSeconds)
	}
	return &comparison{recording: rec, claimed: claimed, causes: r.Causes}
}

// mismatches returns the differences outside the blind spots.
func (c *comparison) mismatches() map[string]string {
	all := c.differences()
	for _, f := range figures {
		if slices.Contains(blindSpots[c.Fault], f.name) && f.of(c.claimed) < f.of(c.Clients) {
			delete(all, f.name)
		}
	}
	lasted := c.End.Sub(c.Start).Round(time.Second).Seconds()
	if c.Fault == "majority" && c.claimed.DownSeconds < lasted-heartbeatSeconds {
		all["down s"] = fmt.Sprintf("the report has %.0f, the fault lasted %.0f", c.claimed.DownSeconds, lasted)
	}
	return all
}

// differences describes where the report differs from what happened, by column.
func (c *comparison) differences() map[string]string {
	all := make(map[string]string)
	for _, f := range figures {
		claimed, seen := f.of(c.claimed), f.of(c.Clients)
		if math.Abs(claimed-seen) > max(tolerance*seen, f.resolution) {
			all[f.name] = fmt.Sprintf("the report has %.0f, the clients saw %.0f", claimed, seen)
		}
	}
	if c.Clients.Late+c.Clients.Waits+c.Clients.DownSeconds > 0 {
		if len(c.causes) == 0 || !c.isFault(c.causes[0]) {
			all["first cause"] = fmt.Sprintf("%s, want %s at %s", c.firstCause(), incidentKinds[c.Fault], c.place())
		}
	} else if i := slices.IndexFunc(c.causes, c.isFault); i >= 0 {
		all["blame"] = "the fault delayed nobody, but is blamed for " + c.causes[i].Text
	}
	return all
}

// isFault reports whether a cause has the kind, the place and the time of the recorded fault.
func (rec *recording) isFault(cause sloreport.Cause) bool {
	i := cause.Incident
	if i == nil || i.Kind != incidentKinds[rec.Fault] {
		return false
	}
	switch {
	case i.Start.After(rec.End) || i.End == nil || i.End.Before(rec.Start):
		return false
	case len(rec.Regions) == 2:
		return slices.Contains(rec.Regions, i.Region) && slices.Contains(rec.Regions, i.Peer)
	case rec.Node != "":
		return rec.Node == i.Node || rec.Node == i.OtherNode || rec.Spare != "" && rec.Spare == i.Node
	default:
		return rec.Regions[0] == i.Region || rec.Regions[0] == i.Peer
	}
}

func (rec *recording) place() string {
	if rec.Node != "" {
		return rec.Node
	}
	return strings.Join(rec.Regions, ", ")
}

func (c *comparison) firstCause() string {
	if len(c.causes) == 0 {
		return "none"
	}
	return c.causes[0].Text
}

// writeComparisons writes a table. Each figure is the report's, followed by the clients'. It skips nil comparisons.
func writeComparisons(out io.Writer, all []*comparison) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprint(w, "Report/clients:\nFAULT\tWHERE\tRESULT\t")
	for _, f := range figures {
		fmt.Fprint(w, strings.ToUpper(f.name), "\t")
	}
	fmt.Fprintln(w, "FIRST CAUSE")
	for _, c := range all {
		if c == nil {
			continue
		}
		result := "ok"
		if len(c.mismatches()) > 0 {
			result = "MISMATCH"
		} else if len(c.differences()) > 0 {
			result = "blind spot"
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t", c.Fault, c.place(), result)
		for _, f := range figures {
			fmt.Fprintf(w, "%.0f/%.0f\t", f.of(c.claimed), f.of(c.Clients))
		}
		fmt.Fprintln(w, c.firstCause())
	}
	return w.Flush()
}
