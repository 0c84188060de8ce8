package status

import (
	"fmt"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
)

// addConflicts adds commit logs that compete for the region, and processes that competed for a node's name.
func (l *problemList) addConflicts(s *admin.Status) {
	var logs []string
	for _, log := range s.CommitLogs {
		how := "began"
		if log.Recovered {
			how = "was recovered"
		}
		logs = append(logs, fmt.Sprintf("The one on %s %s at %s.",
			strings.Join(log.Nodes, ", "), how, log.Began.Format(time.RFC3339)))
	}
	if len(logs) > 0 {
		l.add("commit_logs", s.Name,
			"the region has %d commit logs, and their users don't see each other's messages. %s "+
				"Choose the one to keep, stop all other nodes, then empty their data_dir and start them",
			len(logs), strings.Join(logs, " "))
	}

	for _, d := range s.Duplicates {
		l.add("duplicate_node", d.Name, "a second node with this name started at %s within the last hour, and exited. "+
			"The one at %s kept the name. Remove the second node, or give it its own name and an empty data_dir",
			d.Address, d.Original)
	}
}
