package node

import (
	"slices"
	"time"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/internal/server/systemd"
)

// Operators start voters one after the other, so systemctl start must return without the others. These are the times
// after which a node that is still opening the commit log counts as started.
const (
	waitForMissingVoters = 5 * time.Second
	waitForLeaders       = time.Minute // all voters run, so the node normally serves or exits long before
)

// notifyIfWaiting tells systemd that the node has started if it keeps waiting for other nodes, unless stop is called
// first. A lone node and a recovery wait for nobody, so their start lasts as long as it needs.
func (n *Node) notifyIfWaiting() (stop func()) {
	if !n.cfg.Gossip.Enabled() || n.recovery.Requested {
		return func() {}
	}

	notify := func() { systemd.NotifyStarted(n.log, "Waiting for the region's voters") }
	isMissing := func(voter string) bool {
		return !slices.ContainsFunc(n.members.Nodes(), func(other gossip.Node) bool { return other.Name == voter })
	}

	soon := time.AfterFunc(waitForMissingVoters, func() {
		if slices.ContainsFunc(n.cfg.Log.Voters, isMissing) {
			notify()
		}
	})
	late := time.AfterFunc(waitForLeaders, notify)

	return func() {
		soon.Stop()
		late.Stop()
	}
}
