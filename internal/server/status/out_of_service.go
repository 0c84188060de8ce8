package status

import (
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/text/escape"
)

// addDrains adds the drained regions, so that none is forgotten.
func (l *problemList) addDrains(s *admin.Status) {
	for _, d := range s.Drains {
		effect := ""
		switch {
		case d.IsSuspended:
			effect = " It stays in DNS, because no other region can take its clients."
		case d.Region == s.Name && s.IsServedForDrain:
			effect = " " + s.ServedBy + " serves its users."
		}

		l.add("drain", d.Region,
			"drained by %s at %s UTC%s.%s To put it back, run parley admin drain --region %s --undo",
			escape.Line(d.By), d.Since.Format(time.DateTime), because(escape.Line(d.Reason)), effect, d.Region)
	}
}

// addRemoved adds the regions that were removed, but are still there.
func (l *problemList) addRemoved(s *admin.Status) {
	for _, name := range s.Retired {
		l.add("removed_region", name,
			"was removed, so it only relays clients: stop its nodes, and remove it from links. To keep it, "+
				"run parley admin rehome --from %s --to %[1]s there", name)
		if s.Standby != nil && s.Standby.Region == name {
			l.add("removed_region", name,
				"can't be the standby, because it was removed: change standby, and restart the nodes")
		}
	}
}
