package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/parley-chat/parley/region/commitlog/state"
)

// A log below state.MinVersion is converted by its first leader with this binary, and older binaries can't read it
// afterward. So a node refuses to start beside nodes or regions that the conversion would break. It can find them at
// three points: in gossip before it opens its log, in the answer of a shard's leader, and when it is elected itself.

// ErrTooOld means that a node refuses to start because it was upgraded while older nodes or regions were running.
var ErrTooOld = errors.New("a rolling upgrade is possible only from the previous release, once that is finalized: " +
	"stop all nodes of all regions first. See docs/operate/upgrades.md#upgrade-from-an-older-release")

// checkMembers returns ErrTooOld if a running node can't read an entry version.
func (c *Cluster) checkMembers(version uint32) error {
	for _, n := range slices.Concat(c.cfg.Members.Nodes(), c.cfg.Members.Rivals()) {
		if n.Name != c.cfg.Node && n.MaxEntryVersion < version {
			return fmt.Errorf("%s is running an older release (%s), and %w", n.Name, n.Version, ErrTooOld)
		}
	}
	return nil
}

// checkLeader returns ErrTooOld if a shard's leader, which then runs an older binary, writes too old a version.
func checkLeader(inUse uint32) error {
	if inUse < state.MinVersion {
		return fmt.Errorf("its leader uses entry version %d, and %w", inUse, ErrTooOld)
	}
	return nil
}

// checkConversion returns ErrTooOld unless all running nodes have this binary's entry version, and no other region that
// answers is too old. The nodes whose votes have elected this one are among the running nodes.
func (c *Cluster) checkConversion(ctx context.Context) error {
	if err := c.checkMembers(state.Version); err != nil {
		return err
	}
	if c.cfg.CheckRegions == nil {
		return nil
	}

	if err := c.cfg.CheckRegions(ctx); err != nil {
		return fmt.Errorf("%w, and %w", err, ErrTooOld)
	}
	return nil
}

// checkOnce is sync.OnceValue for a check that waits for the network. Other callers wait for its result on a channel,
// because virtual time stands still while a goroutine waits for a mutex.
func checkOnce(check func() error) func() error {
	result := sync.OnceValue(check)
	turn := make(chan struct{}, 1)
	return func() error {
		turn <- struct{}{}
		defer func() { <-turn }()
		return result()
	}
}
