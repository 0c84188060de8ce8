package status

import (
	"strings"

	"github.com/parley-chat/parley/internal/server/admin"
)

// addPendingSettings adds the nodes that have reloaded settings that only a restart applies.
func (l *problemList) addPendingSettings(s *admin.Status) {
	for _, n := range s.Nodes {
		if len(n.PendingSettings) > 0 {
			l.add(n.Name, "needs a restart to apply changes to %s: run parley admin restart",
				strings.Join(n.PendingSettings, ", "))
		}
	}
}
