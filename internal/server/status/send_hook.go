package status

import "github.com/parley-chat/parley/internal/server/admin"

// addMissingSendHooks adds the nodes and regions that have no send hook while others do. A node that doesn't say,
// because it is down or runs an earlier version, counts for neither side.
func (l *problemList) addMissingSendHooks(s *admin.Status) {
	var with, without []string
	classify := func(name string, hasHook *bool) {
		switch {
		case hasHook == nil:
		case *hasHook:
			with = append(with, name)
		default:
			without = append(without, name)
		}
	}

	for _, n := range s.Nodes {
		classify(n.Name, n.HasSendHook)
	}
	if len(without) > 0 && len(without) == len(s.Nodes) {
		without = []string{s.Name}
	}
	for _, link := range s.Links {
		classify(link.Region, link.HasSendHook)
	}
	if len(with) == 0 {
		return
	}

	for _, name := range without {
		l.add(name, "has no send hook while others do, so its users' messages are sent unchecked: "+
			"set send_hook on every node in every region, and reload them")
	}
}
