package sloreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/slo"
)

// locatePacketLoss turns what senders have recorded into incidents of the place that loses the packets: a link, a node
// or a region.
func locatePacketLoss(records []slo.Incident, now time.Time) (located []slo.Incident) {
	var inRegions []slo.Incident
	for _, i := range records {
		switch i.Kind {
		case slo.KindPacketLoss:
			inRegions = append(inRegions, i)
			continue
		case slo.KindLinkLossy:
			i.Region, i.Peer = i.Peer, i.Region
		}
		located = append(located, i)
	}

	slices.SortFunc(inRegions, func(a, b slo.Incident) int {
		return cmp.Or(strings.Compare(a.Region, b.Region), a.Start.Compare(b.Start))
	})
	for len(inRegions) > 0 {
		var merged slo.Incident
		merged, inRegions = mergePacketLoss(inRegions, now)
		located = append(located, merged)
	}
	return located
}

// mergePacketLoss merges the first of some sorted records with those that overlap it, or nearly do.
func mergePacketLoss(records []slo.Incident, now time.Time) (merged slo.Incident, rest []slo.Incident) {
	merged = records[0]
	lossyFor := make(map[[2]string]time.Duration)
	for rest = records; len(rest) > 0; rest = rest[1:] {
		i := rest[0]
		if len(rest) < len(records) && (i.Region != merged.Region || i.Start.Sub(merged.End) > noticeSlack) {
			break
		}

		merged.End = later(merged.End, i.End)
		if i.Node != "" { // released binaries name no node
			lossyFor[[2]string{i.Observer, i.Node}] += earlier(i.End, now).Sub(i.Start)
		}
	}

	var paths [][2]string
	for path, lasted := range lossyFor {
		if lasted >= earlier(merged.End, now).Sub(merged.Start)/10 { // a stray record must not clear the node at fault
			paths = append(paths, path)
		}
	}

	merged.Node = ""
	switch nodes := slo.NodesAtFault(paths); len(nodes) {
	case 0:
		merged.Text = merged.Describe()
	case 1:
		merged.Node = nodes[0]
		merged.Text = fmt.Sprintf("node %s losing packets", nodes[0])
	default:
		merged.Text = fmt.Sprintf("packet loss between nodes %s and %s", nodes[0], nodes[1])
	}
	return merged, rest
}
