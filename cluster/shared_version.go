package cluster

import (
	"fmt"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// followVersions updates the shared version without waiting for the next check, which may come after a new region's
// first clients. It returns a channel that is closed when gossip has news.
func (m *voterManager) followVersions() (changed <-chan struct{}, err error) {
	changed = m.cluster.cfg.Members.Changed()
	if log := m.cluster.currentLog(); log != nil {
		err = m.updateSharedVersion(log)
	}
	return changed, err
}

// updateSharedVersion determines the highest version of entries that all voters of all shards can read. This node
// writes that version as a leader.
func (m *voterManager) updateSharedVersion(log *commitlog.Log) error {
	lowest := uint32(state.Version)
	for _, s := range log.Shards() {
		voters, err := s.Voters()
		if err != nil {
			return fmt.Errorf("shard %d: %w", s.Number(), err)
		}
		lowest = min(lowest, m.sharedVersionOf(voters))
	}

	if table := m.cluster.Placement(); table != nil {
		lowest = min(lowest, m.sharedVersionOf(poolOf(table))) // any voter of the pool may receive a shard
	}

	m.cluster.sharedVersion.Store(lowest)
	return nil
}

// poolOf returns the voters in the pool of a table, which may be nil.
func poolOf(table *logpb.Placement) (voters []commitlog.Voter) {
	for _, v := range table.GetVoters() {
		voters = append(voters, commitlog.Voter{Name: v.GetName()})
	}
	return voters
}

// sharedVersionOf returns the highest version of entries that all voters of a shard can read. For an absent voter it
// uses the last known version. It returns state.MinVersion if the version of a voter is unknown, or if this node does
// not know the voters yet.
func (m *voterManager) sharedVersionOf(voters []commitlog.Voter) uint32 {
	if len(voters) == 0 {
		return state.MinVersion
	}

	lowest := uint32(state.Version)
	for _, v := range voters {
		if n, found := m.cluster.cfg.Members.Find(v.Name); found {
			m.maxEntryVersions[v.Name] = n.MaxEntryVersion
		}
		lowest = min(lowest, max(m.maxEntryVersions[v.Name], state.MinVersion))
	}
	return lowest
}
