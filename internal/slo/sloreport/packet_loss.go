package sloreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/slo"
)

// lossSlack is how far apart senders can notice the start or the end of a loss. One that sends little takes longer.
const lossSlack = 20 * time.Second

// regionLoss is packet loss between the nodes of a region.
type regionLoss struct {
	slo.Incident
	nodes []string        // the slo.NodesAtFault; empty if the whole region loses packets
	peers map[string]bool // the regions to which those nodes have lost packets meanwhile
}

// locatePacketLoss turns what senders have recorded into incidents of the place that loses the packets: a link, a node
// or a region.
func locatePacketLoss(records []slo.Incident, now time.Time) (located []slo.Incident) {
	var inRegions, onLinks []slo.Incident
	for _, i := range records {
		switch i.Kind {
		case slo.KindPacketLoss:
			inRegions = append(inRegions, i)
		case slo.KindLinkLossy:
			i.Region, i.Peer = i.Peer, i.Region
			onLinks = append(onLinks, i)
		default:
			located = append(located, i)
		}
	}

	slices.SortFunc(inRegions, func(a, b slo.Incident) int {
		return cmp.Or(strings.Compare(a.Region, b.Region), a.Start.Compare(b.Start))
	})
	var losses []*regionLoss
	for len(inRegions) > 0 {
		var merged *regionLoss
		merged, inRegions = mergePacketLoss(inRegions, now)
		losses = append(losses, merged)
		located = append(located, merged.Incident)
	}

	onLinks = join(onLinks, true)
	slices.SortStableFunc(onLinks, compareStarts)
	onLinks = removeClaimed(onLinks, losses, (*regionLoss).claimSent)
	onLinks = removeClaimed(onLinks, losses, (*regionLoss).claimReceived)
	return append(located, onLinks...)
}

// removeClaimed removes those sorted records of lossy links that a loss in a region covers and claims as its symptoms.
func removeClaimed(
	links []slo.Incident, losses []*regionLoss, claim func(*regionLoss, slo.Incident) bool,
) []slo.Incident {
	near := newSweep(losses, func(l *regionLoss) (start, end time.Time) { return l.Start, l.End })
	return slices.DeleteFunc(links, func(link slo.Incident) bool {
		return slices.ContainsFunc(near.during(link.Start, link.Start.Add(lossSlack)), func(l *regionLoss) bool {
			return link.End.Sub(l.End) <= lossSlack && claim(l, link)
		})
	})
}

// claimSent reports whether a node at fault has sent a link's lost packets. If so, it adds their region to l.peers.
func (l *regionLoss) claimSent(link slo.Incident) bool {
	isAtFault := len(l.nodes) == 0 || slices.Contains(l.nodes, link.Observer)
	if l.Region != link.Peer || !isAtFault {
		return false
	}

	l.peers[link.Region] = true
	return true
}

// claimReceived reports whether a link's lost packets were probably meant for a node at fault. Records don't name the
// receiver, so that takes evidence: both losses began together, or the node also loses what it sends on that link.
func (l *regionLoss) claimReceived(link slo.Incident) bool {
	beganTogether := link.Start.Sub(l.Start) <= lossSlack
	return l.Region == link.Region && (len(l.nodes) == 0 || beganTogether || l.peers[link.Peer])
}

// mergePacketLoss merges the first of some sorted records with those that overlap it, or nearly do.
func mergePacketLoss(records []slo.Incident, now time.Time) (merged *regionLoss, rest []slo.Incident) {
	merged = &regionLoss{Incident: records[0], peers: make(map[string]bool)}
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
	merged.nodes = slo.NodesAtFault(paths)
	switch nodes := merged.nodes; len(nodes) {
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
