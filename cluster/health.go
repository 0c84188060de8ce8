package cluster

import (
	"errors"
	"maps"
	"time"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/engine"
)

// Responding returns the other nodes that should be running, and whether each responds. These are the voters, and the
// nodes with which this node compares its clock every second. A voter outside that comparison counts as responding as
// long as gossip lists it.
func (c *Cluster) Responding() map[string]bool {
	all := make(map[string]bool)
	add := func(voter string) { _, all[voter] = c.cfg.Members.Find(voter) }
	for _, v := range c.Placement().GetVoters() {
		add(v.GetName())
	}
	if local := c.LocalShards(); len(local) > 0 && !c.IsPlaced() {
		voters, _ := local[0].Voters() // none while the commit log is closing
		for _, v := range voters {
			add(v.Name)
		}
	}

	if answered := c.clocks.answered.Load(); answered != nil {
		maps.Copy(all, *answered)
	}
	delete(all, c.cfg.Node)
	return all
}

// DiskError returns an error while this voter cannot write or apply entries.
func (c *Cluster) DiskError() error {
	var wrong *wrongClock
	for _, s := range c.LocalShards() {
		if err := s.CheckFitness(); err != nil && !errors.As(err, &wrong) {
			return err
		}
	}
	return nil
}

// DiskSpeed returns the speed of this voter's disk, which is zero on a non-voter.
func (c *Cluster) DiskSpeed() commitlog.DiskSpeed {
	if log := c.currentLog(); log != nil {
		return log.DiskSpeed()
	}
	return commitlog.DiskSpeed{}
}

// CheckDiskResponds returns an error while this voter's disk hangs.
func (c *Cluster) CheckDiskResponds() error {
	if log := c.currentLog(); log != nil {
		return log.CheckDiskResponds()
	}
	return nil
}

// IsOnlyVoter reports whether this node holds all shards, and no other node has a vote in any.
func (c *Cluster) IsOnlyVoter() bool {
	log := c.currentLog()
	return log != nil && log.IsOnlyVoter()
}

// Damage returns the data corruption that this voter has detected but keeps running with, or nil.
func (c *Cluster) Damage() error {
	if log := c.currentLog(); log != nil {
		return log.Damage()
	}
	return nil
}

// announceDamage tells the other nodes if damage is why this voter stops, because they can't ask it afterward.
func (c *Cluster) announceDamage(cause error) error {
	if engine.DamageOf(cause) == nil {
		return nil
	}
	return c.cfg.Members.UpdateSelf(func(n *gossip.Node) { n.Damaged = true })
}

// PacketLoss returns the meter of the packets that this node sends to the other nodes of its region.
func (c *Cluster) PacketLoss() *transport.LossMeter { return &c.loss }

// MajorityTime is like Time, but is also correct on a node whose clock has been wrong since it started.
func (c *Cluster) MajorityTime() time.Time {
	if wrong := c.clocks.wrong.Load(); wrong != nil {
		return wrong.at.Add(wrong.majorityAhead + c.clocks.now().Sub(wrong.at))
	}
	return c.Time()
}
