package node

import (
	"slices"
	"strconv"
	"time"

	"github.com/parley-chat/parley/region/commitlog"
)

// placementGauges exports how many replicas the shards have and should have, and the move in progress.
func (n *Node) placementGauges() *gauges {
	g := &gauges{}
	var (
		up     = g.add("parley_shard_replicas", "Voters of the shard that have a vote and are seen in gossip.", "shard")
		wanted = g.add("parley_placement_replicas", "Voters that each shard should have, or 0 without a placement.")
		moving = g.add("parley_placement_move_seconds", "Age of the current move of a replica, or 0 if there is none.")
	)

	isUp := func(name string) bool {
		_, found := n.members.Find(name)
		return found || name == n.cfg.Node
	}

	g.collect = func(emit emitFunc) {
		table, local := n.cluster.Placement(), n.cluster.LocalShards()
		emit(wanted, float64(table.GetReplicas()))

		var age time.Duration
		if m := table.GetMove(); m != nil {
			age = max(0, time.Since(time.UnixMilli(m.GetStart())))
		}
		emit(moving, age.Seconds())

		for _, s := range local {
			voters, err := s.Voters()
			if err != nil {
				continue // the shard is closing
			}
			voters = slices.DeleteFunc(voters, func(v commitlog.Voter) bool { return !v.Votes || !isUp(v.Name) })
			emit(up, float64(len(voters)), strconv.Itoa(s.Number()))
		}

		// A shard whose voters are all down would otherwise have no series to alert on.
		for number, placed := range table.GetShards() {
			isLocal := slices.ContainsFunc(local, func(s *commitlog.Shard) bool { return s.Number() == number })
			if !isLocal && !slices.ContainsFunc(placed.GetVoters(), isUp) {
				emit(up, 0, strconv.Itoa(number))
			}
		}
	}

	return g
}
