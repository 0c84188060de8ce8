package status

import (
	"slices"
	"strings"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/slo"
)

// lossInRegion returns the highest packet loss between the region's nodes, or 0, and the slo.NodesAtFault.
func lossInRegion(s *admin.Status) (percent float64, atFault []string) {
	var paths [][2]string
	for _, n := range s.Nodes {
		for _, loss := range n.NodeLoss {
			paths = append(paths, [2]string{n.Name, loss.To})
			percent = max(percent, loss.Percent)
		}
	}
	return percent, slo.NodesAtFault(paths)
}

// addNodeLoss adds the packet loss within the region, for the node at fault if there is one.
func (l *problemList) addNodeLoss(s *admin.Status) {
	percent, nodes := lossInRegion(s)
	if percent == 0 {
		return
	}

	const lost = "up to %.0f%% of the packets %s are lost, so messages are slow: check %s"
	switch len(nodes) {
	case 0:
		l.add("packet_loss", s.Name, lost, percent, "between its nodes", "the region's network")
	case 1:
		l.add("packet_loss", nodes[0], lost, percent, "to or from this node", "its network interface and its host")
	default:
		l.add("packet_loss", nodes[0],
			lost, percent, "between this node and "+nodes[1], "both nodes' network interfaces")
	}
}

// addLinkLoss adds a link's packet loss in either direction, and reports whether it explains the congestion that the
// asked node may see. The link isn't blamed for a node that also loses packets within the region.
func (l *problemList) addLinkLoss(s *admin.Status, link admin.LinkStatus) (explainsCongestion bool) {
	inRegion, atFault := lossInRegion(s)
	isWidespread := inRegion > 0 && len(atFault) == 0

	var percent float64
	var senders, withoutBBR []string
	count := func(localEnd, sender string, loss report.PacketLoss) {
		if !isWidespread && !slices.Contains(atFault, localEnd) {
			senders = append(senders, sender)
			percent = max(percent, loss.Percent)
		}
		if loss.LacksBBR {
			withoutBBR = append(withoutBBR, sender)
		}
	}

	if link.LossPercent > 0 {
		explainsCongestion = true
		count(s.Asked, link.Node, report.PacketLoss{Percent: link.LossPercent, LacksBBR: link.LacksBBR})
	}
	for _, n := range s.Nodes {
		for _, loss := range n.LinkLoss {
			if loss.To != link.Region {
				continue
			}
			count(n.Name, n.Name, loss)
			if n.Name == s.Asked && loss.LacksBBR { // its requests queue behind what it sends
				explainsCongestion = true
			}
		}
	}

	if percent > 0 {
		slices.Sort(senders)
		l.add("packet_loss", link.Region, "the direct link loses up to %.0f%% of the packets from %s: "+
			"check the path for faults, rate limits and overload", percent, strings.Join(senders, ", "))
	}
	if len(withoutBBR) > 0 {
		slices.Sort(withoutBBR)
		l.add("packet_loss", link.Region, "BBR is unavailable on %s, so packet loss makes the link much slower: "+
			"run modprobe tcp_bbr there, and restart Parley", strings.Join(withoutBBR, ", "))
	}
	return explainsCongestion
}
