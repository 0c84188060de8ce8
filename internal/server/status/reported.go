package status

import (
	"slices"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/util/condition"
)

// addReported adds the conditions that the nodes report. It leaves out those that another problem explains, and files
// those about another region under that region, once.
func (l *problemList) addReported(s *admin.Status) {
	isDatabaseDown := slices.ContainsFunc(s.Shards, func(shard report.Shard) bool { return isStuck(shard.Backlog) })
	for _, n := range s.Nodes {
		for _, c := range n.AllConditions() {
			switch c.Kind {
			case report.LinkIsStuck.Name: // the link's status has it
			case report.DatabaseUnreachable.Name:
				if !isDatabaseDown {
					l.add(c.Kind, n.Name, "%s", c.Text)
				}
			case report.ProbesFail.Name:
				isUp := func(link admin.LinkStatus) bool { return link.Region == c.Subject && !link.IsDown() }
				if slices.ContainsFunc(s.Links, isUp) {
					l.addOnce(c.Kind, c.Subject, c.Text)
				}
			case report.RemovedRegionsRun.Name:
				for _, region := range c.Names() {
					l.addOnce(c.Kind, region, c.Text)
				}
			default:
				l.add(c.Kind, n.Name, "%s", c.Text)
			}
		}
	}
}

// addOnce adds a problem unless another node has reported one of that kind for the same place.
func (l *problemList) addOnce(kind, where, text string) {
	if !slices.ContainsFunc(*l, func(c condition.Condition) bool { return c.Kind == kind && c.Subject == where }) {
		l.add(kind, where, "%s", text)
	}
}
