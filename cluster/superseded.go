package cluster

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// After a region was recovered without some of its voters, the logs of these voters are superseded, and give way to the
// recovered one. But a recovery may be a mistake, such as a backup that was restored beside a working region. So a log
// that has outlived a recovery, by serving after it, never gives way to it. The two then stay apart: see side.go.
//
// A log that is serving when it meets the recovered log has outlived the recovery, whatever the clocks say. Otherwise
// only clocks can tell whether it served before or after. A recovery begins with six seconds in which no other node
// answers, so ordinary clock errors don't matter.

// CheckCurrent implements commitlog.Peers. It waits for answers from the other nodes, which may know of a newer log.
func (p raftPeers) CheckCurrent(id commitlog.LogID) error {
	c := p.cluster
	c.cfg.Members.AwaitFirstJoin()

	c.side.choose(id.BootstrappedAt)
	announce := func(n *gossip.Node) {
		n.FirstOrigin = id.FirstOrigin
		n.BootstrappedAt = id.BootstrappedAt
		n.Follows = id.BootstrappedAt
		n.Outlived = c.side.Outlived
	}
	if err := errors.Join(c.cfg.Members.UpdateSelf(announce), c.publishSide()); err != nil {
		return err
	}

	if c.pendingRecovery() != 0 {
		return commitlog.ErrSuperseded
	}
	return nil
}

// pendingRecovery returns the time of the latest recovery that supersedes this node's log, unless the log is known to
// have outlived that recovery. It returns 0 if there is no such recovery.
func (c *Cluster) pendingRecovery() int64 {
	if at := latestRecovery(c.side.Log, c.cfg.Members.Rivals()); at > c.side.Outlived {
		return at
	}
	return 0
}

// mustGiveWay reports whether this voter's log must be abandoned in favor of a recovered log. If this voter's log was
// still in use after the recovery, mustGiveWay records that the log has outlived it.
func (c *Cluster) mustGiveWay(lastWrite func() (int64, error)) (bool, error) {
	recoveredAt := c.pendingRecovery()
	if recoveredAt == 0 {
		return false, nil
	}

	wroteAt, err := lastWrite()
	if err != nil {
		return false, err
	}
	isInFuture := recoveredAt > c.cfg.Log.Now().Add(clock.MaxOffset).UnixMilli() // so the clocks prove nothing
	if max(wroteAt, c.side.ServedAt) < recoveredAt && !isInFuture {
		return true, nil
	}

	c.side.Outlived = recoveredAt
	return false, c.publishSide()
}

// giveWay moves this node's superseded log aside, or makes the process exit if clients may have received its events.
func (c *Cluster) giveWay() error {
	select {
	case <-c.opened:
		c.supersededOnce.Do(func() { close(c.superseded) })
		return errSuperseded
	default:
		err := c.moveLogAside(commitlog.ErrSuperseded.Error(), "void")
		return errors.Join(err, c.leaveSide())
	}
}

// resolveSuperseded decides what to do with a closed log for which CheckCurrent has failed. It either moves the log
// aside, or records that the log has outlived the recovery.
func (c *Cluster) resolveSuperseded(ctx context.Context) error {
	lastWrite := sync.OnceValues(func() (int64, error) { return commitlog.ReadLastWrite(c.cfg.Log) })
	if isSuperseded, err := c.mustGiveWay(lastWrite); err != nil || !isSuperseded {
		return err
	}

	// Another voter of the log may have later entries. Give that voter time to start or, if it is serving, to complete
	// two checks.
	isFellow := func(n gossip.Node) bool { return n.Name != c.cfg.Node && c.side.mayBeVoter(n) }
	if slices.ContainsFunc(c.cfg.Members.Nodes(), isFellow) && !retry.Sleep(ctx, 3*c.cfg.ManageInterval) {
		return ctx.Err()
	}
	c.cfg.Members.JoinNow()
	if err := c.publishSide(); err != nil {
		return err
	}

	if isSuperseded, err := c.mustGiveWay(lastWrite); err != nil || !isSuperseded {
		return err
	}

	aside, err := commitlog.MoveAside(c.cfg.Log.Dir, "void")
	if err != nil {
		return err
	}
	c.cfg.Logger.Warn(commitlog.ErrSuperseded.Error()+": the local commit log was moved aside", "folder", aside)
	return c.leaveSide()
}

// leaveSide chooses another side after this node's log was superseded.
func (c *Cluster) leaveSide() error {
	c.side.choose(0)
	forget := func(n *gossip.Node) {
		n.FirstOrigin = ""
		n.BootstrappedAt = 0
	}
	return errors.Join(c.cfg.Members.UpdateSelf(forget), c.updateSide())
}

// latestRecovery returns the time of the latest recovery after bootstrappedAt among the nodes' logs, or 0. The
// recovered log need not share an origin with the log that was bootstrapped then: the region may have been started with
// an empty log before a backup was found.
func latestRecovery(bootstrappedAt int64, nodes []gossip.Node) (latest int64) {
	for _, n := range nodes {
		if bootstrappedAt != 0 && logIDOf(n).IsRecovered() && n.BootstrappedAt > bootstrappedAt {
			latest = max(latest, n.BootstrappedAt)
		}
	}
	return latest
}

func logIDOf(n gossip.Node) commitlog.LogID {
	return commitlog.LogID{FirstOrigin: n.FirstOrigin, BootstrappedAt: n.BootstrappedAt}
}

// advertiseLog announces this node's log to the others, and returns its identity.
func (c *Cluster) advertiseLog(log *commitlog.Log) (commitlog.LogID, error) {
	id := log.ID()
	return id, c.cfg.Members.UpdateSelf(func(n *gossip.Node) {
		n.Voter = true
		n.FirstOrigin = id.FirstOrigin
		n.BootstrappedAt = id.BootstrappedAt
		n.MaxEntryVersion = state.Version
	})
}

// advertiseNoLog announces to the others that this node has no log.
func (c *Cluster) advertiseNoLog() error {
	return c.cfg.Members.UpdateSelf(func(n *gossip.Node) {
		n.Voter = false
		n.FirstOrigin = ""
		n.BootstrappedAt = 0
	})
}

// Superseded returns a channel that is closed if this node, which has served clients before the recovery, finds its log
// superseded. The process must then exit: its next start moves the log aside.
func (c *Cluster) Superseded() <-chan struct{} { return c.superseded }

var errSuperseded = errors.New("the region was recovered without this node")
