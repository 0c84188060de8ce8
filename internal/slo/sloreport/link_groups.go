package sloreport

import (
	"fmt"
	"slices"

	"github.com/parley-chat/parley/internal/slo"
)

// A fault in one region's network shows on both ends of each of its links: with 32 regions, in 62 records. This file
// turns those into one incident of that region, which has no Peer.

// linkStates describes the kinds of incidents that can affect most links of a region at once.
var linkStates = map[string]string{
	slo.KindLinkDown:     "down",
	slo.KindLinkSlow:     "slow",
	slo.KindLinkFlapping: "flapping",
	slo.KindLinkLossy:    "losing packets",
}

// isLinkGroup reports whether the incident stands for incidents on most of its region's links.
func (i Incident) isLinkGroup() bool { return i.Peer == "" && linkStates[i.Kind] != "" }

// groupLinks merges the records of links that failed together, if they are most of the links of one region.
func groupLinks(records []slo.Incident, regions int) (grouped []slo.Incident) {
	if regions <= maxFewRegions {
		return records
	}

	slices.SortStableFunc(records, func(a, b slo.Incident) int { return a.Start.Compare(b.Start) })
	isMerged := make([]bool, len(records))
	for n, first := range records {
		if isMerged[n] {
			continue
		}

		for _, region := range []string{first.Region, first.Peer} {
			group, peers := first, make(map[string]bool)
			members := failedTogether(records[n:], isMerged[n:], region)
			for _, m := range members {
				i := records[n+m]
				group.End, peers[i.Region], peers[i.Peer] = later(group.End, i.End), true, true
			}
			delete(peers, region)
			if 2*len(peers) < regions || members[0] != 0 {
				continue
			}

			for _, m := range members {
				isMerged[n+m] = true
			}
			group.Region, group.Peer = region, ""
			group.Text = fmt.Sprintf("links between %s and %d regions %s", region, len(peers), linkStates[first.Kind])
			first = group
			break
		}

		grouped = append(grouped, first)
	}

	return grouped
}

// failedTogether returns the indexes of the records of a region's links that began with the first record and are of its
// kind. It leaves out those that outlasted most others, which have a cause of their own.
func failedTogether(records []slo.Incident, isMerged []bool, region string) (members []int) {
	first := records[0]
	if linkStates[first.Kind] == "" || first.Peer == "" {
		return nil
	}

	for n, i := range records {
		if i.Start.Sub(first.Start) > reactionTime {
			break
		}
		if !isMerged[n] && i.Kind == first.Kind && (i.Region == region || i.Peer == region) {
			members = append(members, n)
		}
	}

	byEnd := slices.SortedFunc(slices.Values(members), func(a, b int) int {
		return records[a].End.Compare(records[b].End)
	})
	usualEnd := records[byEnd[len(byEnd)/2]].End
	return slices.DeleteFunc(members, func(n int) bool { return records[n].End.Sub(usualEnd) > recoverySlack })
}
