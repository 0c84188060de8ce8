package status

import (
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/text/escape"
)

// addFailingProbes adds the regions that fail this region's probes, unless their link is down too.
func (l *problemList) addFailingProbes(s *admin.Status) {
	for _, link := range s.Links {
		if link.IsDown() {
			continue
		}

		for _, n := range s.Nodes {
			if why := n.FailingProbes[link.Region]; why != "" {
				l.add(link.Region, "probes are failing, so clients may be unable to chat there (%s): "+
					"check its load balancer, DNS name and certificate, and run parley status there", escape.Line(why))
				break // two nodes may report it while the leader changes
			}
		}
	}
}
