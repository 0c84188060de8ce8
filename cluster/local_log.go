package cluster

import (
	"cmp"
	"fmt"

	"github.com/parley-chat/parley/region/commitlog"
)

// LocalShards returns the shards of this node's own log in ascending order, or none if it is not a voter. In a placed
// region these are only some of the shards.
func (c *Cluster) LocalShards() []*commitlog.Shard {
	if log := c.currentLog(); log != nil {
		return log.Shards()
	}
	return nil
}

// CheckHealth returns an error while this node should not serve clients: its clock is wrong, or its voter cannot
// work.
func (c *Cluster) CheckHealth() error {
	if err := c.ClockError(); err != nil {
		return err
	}
	for _, s := range c.LocalShards() {
		if err := s.CheckFitness(); err != nil {
			return fmt.Errorf("commit log shard %d: %w", s.Number(), err)
		}
	}
	return nil
}

// SharedVersion returns the version of the entries that this node writes as a leader: the highest that all voters can
// read, as far as it knows. After a start the version is low until gossip has listed each voter.
func (c *Cluster) SharedVersion() uint32 {
	shared := c.sharedVersion.Load()
	return min(shared, cmp.Or(c.cfg.MaxEntryVersion, shared))
}
