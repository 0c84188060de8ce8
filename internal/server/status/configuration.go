package status

import (
	"fmt"
	"strings"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/text/escape"
	"github.com/parley-chat/parley/region/peers"
)

// None of these problems fails the gate: each arises during a rolling change, and most need a restart to end.

// addConfiguration adds the settings that differ, or that the region's data needs.
func (l *problemList) addConfiguration(s *admin.Status) {
	for _, a := range s.Unlinked {
		l.addUnlinked(s, a)
	}
	for _, link := range s.Links {
		if link.OneSided {
			l.add("configuration", link.Region,
				"the link is one-sided, so that region gets nothing from %s, and can't serve its "+
					"users: add %[1]s to links there, and reload its nodes", s.Name)
		}
	}

	for _, d := range s.Differences {
		l.addDifference(d)
	}

	if s.LacksDatabase {
		l.add("configuration", s.Asked,
			"store.url is not set, but the region's older messages are in a database, so reading them "+
				"fails and moves wait: set it again, and restart the nodes. If that database is gone, set it to an "+
				"empty one, and then run parley admin adopt-database")
	}
	if s.DatabaseIsBehind {
		l.add("configuration", s.Asked,
			"its database is an earlier copy, so old messages may be unavailable: after a restore, wait "+
				"for the region to update it. Otherwise, give this node the store.url of the others")
	}
	if s.PendingMigrations > 0 {
		l.add("migrations", "database",
			"migrations that have not run: %d. Run parley store migrate with the binary of %s",
			s.PendingMigrations, s.Asked)
	}
}

func (l *problemList) addUnlinked(s *admin.Status, a peers.Absentee) {
	const relink = "add it to links, and reload the nodes"
	confirm := peers.RemovalCommand(a.Region, s.Name)
	switch {
	case a.WasRemoved:
		l.add("configuration", a.Region, "was removed, but is running: stop its nodes. If it is a new region, "+relink)
	case a.IsRunning:
		l.add("configuration", a.Region,
			"the link is one-sided: it links %s, but its users and messages are unavailable here "+
				"until you "+relink, s.Name)
	case len(a.LinkedBy) > 0:
		l.add("configuration", a.Region,
			"is linked in %s, but its users and messages are unavailable here until you "+relink,
			someOf(a.LinkedBy))
	case a.IsListed:
		l.add("configuration", a.Region,
			"was never removed, so its users and messages are unavailable until you "+relink+
				". If it is gone for good, run %s", confirm)
	default:
		l.add("configuration", a.Region,
			"is not linked, and no removal is recorded. If it is gone for good, confirm that with %s. "+
				"Otherwise, "+relink, confirm)
	}
}

// remedies says who must agree on a setting.
var remedies = map[config.Scope]string{
	config.Voters:          "configure all of the region's voters alike",
	config.Nodes:           "configure all of the region's nodes alike",
	config.NodesAndStandby: "set it on all nodes of the region and of its standby",
	config.Regions:         "configure all nodes in all regions alike",
}

// effectsIfNotSet has the effects that nothing else would bring to an operator's attention.
var effectsIfNotSet = map[string]string{
	"send_hook.url": "has no send hook, so its users' messages are sent unchecked",
	"files.to":      "has no file storage, so it can't keep or serve its users' files",
}

// addDifference adds each node or region whose value isn't the first.
func (l *problemList) addDifference(d admin.Difference) {
	usual := d.Values[0]
	for _, v := range d.Values[1:] {
		what := fmt.Sprintf("%s is %s, but %s on %s", d.Setting, v.Value, usual.Value, someOf(usual.On))
		if effect := effectsIfNotSet[d.Setting]; effect != "" && v.Value == config.NotSet {
			what = effect + ". " + what
		}
		for _, name := range v.On {
			l.add("configuration", name, "%s%s", escape.Line(what), because(remedies[config.ScopeOf(d.Setting)]))
		}
	}
}

// maxNamed is how many nodes or regions someOf names.
const maxNamed = 3

// someOf lists the first few names, and counts the rest.
func someOf(names []string) string {
	if len(names) <= maxNamed {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:maxNamed], ", "), len(names)-maxNamed)
}
