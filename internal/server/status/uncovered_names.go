package status

import (
	"strings"

	"github.com/parley-chat/parley/internal/server/admin"
)

// addUncoveredNames adds the nodes whose certificate lacks a name that clients use.
func (l *problemList) addUncoveredNames(s *admin.Status) {
	for _, n := range s.Nodes {
		if len(n.UncoveredNames) > 0 {
			l.add(n.Name, "edge.tls certificate is not valid for %s, which clients use: "+
				"replace it with one that covers every name of the service", strings.Join(n.UncoveredNames, ", "))
		}
	}
}
