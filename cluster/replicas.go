package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/internal/clusterpb"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// This file contains the voter manager's work in a placed region: it opens the shards that the table assigns to this
// node, and drops the shards whose Raft group has removed this node.

// createIfPlaced creates a log without shards once the table gives this node a shard.
func (m *voterManager) createIfPlaced(ctx context.Context, table *logpb.Placement) error {
	c := m.cluster
	if len(table.ShardsOf(c.cfg.Node)) == 0 && table.GetMove().GetTo() != c.cfg.Node {
		return nil
	}
	nodes := c.cfg.Members.Nodes()
	i := slices.IndexFunc(nodes, func(n gossip.Node) bool { return n.BootstrappedAt == bootstrapOf(table) })
	if i < 0 || c.pendingRecovery() != 0 {
		return nil // no voter of this table's log is up
	}

	if commitlog.Exists(c.cfg.Log.Dir) { // left over from an attempt to join all shards
		if _, err := commitlog.MoveAside(c.cfg.Log.Dir, "removed"); err != nil {
			return err
		}
	}
	log, err := commitlog.CreateSparse(ctx, c.cfg.Log, logIDOf(nodes[i]), len(table.GetShards()))
	if err != nil {
		return err
	}

	c.cfg.Logger.Info("this node is becoming a voter")
	c.setLog(log)
	_, err = c.advertiseLog(log)
	return err
}

// manageReplicas manages all shards. An unavailable shard does not hold up the others.
func (m *voterManager) manageReplicas(ctx context.Context, log *commitlog.Log, table *logpb.Placement) error {
	if err := log.MakeSparse(); err != nil {
		return err
	}

	var errs []error
	for number := range table.GetShards() {
		if err := m.manageReplica(ctx, log, table, number); isUnexpected(err) {
			errs = append(errs, fmt.Errorf("shard %d: %w", number, err))
		}
	}

	if len(log.Shards()) == 0 && table.Voter(m.cluster.cfg.Node) == nil {
		errs = append(errs, m.cluster.moveLogAside("this node is no longer a voter", "removed"))
	}
	return errors.Join(errs...)
}

// manageMove manages only the shard that moves to this node, so that a move does not wait for the next check.
func (m *voterManager) manageMove(ctx context.Context) error {
	c := m.cluster
	table := c.Placement()
	if table.GetMove().GetTo() != c.cfg.Node {
		return nil
	}

	if c.currentLog() == nil {
		if err := m.createIfPlaced(ctx, table); err != nil {
			return err
		}
	}

	if log := c.currentLog(); log != nil && log.IsSparse() && log.ID().BootstrappedAt == bootstrapOf(table) {
		return m.manageReplica(ctx, log, table, int(table.GetMove().GetShard()))
	}
	return nil
}

// manageReplica takes the next step for one shard, which this node may or may not have.
func (m *voterManager) manageReplica(
	ctx context.Context, log *commitlog.Log, table *logpb.Placement, number int,
) error {
	c := m.cluster
	ctx, cancel := context.WithTimeout(ctx, c.leaderTimeout())
	defer cancel()

	s := log.Shard(number)
	isWanted := slices.Contains(replicasOf(table, number), c.cfg.Node)
	if s == nil {
		if isWanted {
			return c.addReplica(ctx, log, number)
		}
		if slices.Contains(log.Lost(), number) {
			return c.dropIfRemoved(ctx, log, number)
		}
		return nil
	}

	voters, err := s.Voters()
	if err != nil {
		return err
	}
	if leader, err := s.Leader(); err == nil {
		preferred := table.GetShards()[number].GetLeader()
		if move := table.GetMove(); move != nil && int(move.GetShard()) == number {
			preferred = "" // another leader would start the copy over
		}
		return m.balanceLeaders(ctx, s, leader, voters, preferred)
	}

	delete(m.handovers, number)
	switch {
	case !isWanted:
		return c.dropIfRemoved(ctx, log, number)
	case slices.Contains(voters, commitlog.Voter{Name: c.cfg.Node}):
		return c.requestVote(ctx, s)
	}
	return nil
}

// addReplica opens an empty shard, if its leader lists this node as a member.
func (c *Cluster) addReplica(ctx context.Context, log *commitlog.Log, number int) error {
	if slices.Contains(log.Lost(), number) {
		// AddShard deletes what is left of the shard, which may be the last copy unless a majority answers.
		if _, err := c.askLeaderForVoters(ctx, number, true); err != nil {
			return err
		}
	}

	err := log.AddShard(ctx, number)
	if errors.Is(err, commitlog.ErrNoVoter) {
		return nil // the controller has yet to add this node, or the table is outdated
	}
	if err == nil {
		c.cfg.Logger.Info("copying a shard to this node", "shard", number)
		c.setLog(log)
	}
	return err
}

// requestVote asks for this node's vote once it has caught up and built its search index.
func (c *Cluster) requestVote(ctx context.Context, s *commitlog.Shard) error {
	p := c.progressOf(s)
	if !p.GetHasCopy() || p.GetIndexed() < 1 {
		return nil
	}

	_, err := c.admit(ctx, s.Number(), false, p.GetApplied())
	if errors.Is(err, commitlog.ErrNoVoter) {
		return nil // the move was abandoned, as the next table will show
	}
	return err
}

// dropIfRemoved deletes a shard if its leader confirms that this node is not a member.
func (c *Cluster) dropIfRemoved(ctx context.Context, log *commitlog.Log, number int) error {
	r, err := c.askLeaderForVoters(ctx, number, true)
	if err != nil || memberOf(r, c.cfg.Node) != nil {
		return err
	}

	if err := log.DropShard(number); err != nil {
		return err
	}
	c.cfg.Logger.Info("deleted a shard that is no longer placed on this node", "shard", number)
	c.setLog(log)
	return nil
}

// progressOf returns this node's progress in copying and indexing a shard.
func (c *Cluster) progressOf(s *commitlog.Shard) *clusterpb.ProgressReply {
	// After a snapshot, the state may be ahead of the log.
	p := &clusterpb.ProgressReply{Applied: min(s.Status().Applied, s.LastEntry())}
	p.HasCopy = p.GetApplied() >= s.AdmittedAt()
	if p.GetHasCopy() { // before that, there is little to index
		p.Indexed = 1
		if c.cfg.IndexProgress != nil {
			p.Indexed = c.cfg.IndexProgress(s.Number())
		}
	}
	return p
}

// progressTimeout bounds HaveVotersApplied. It is short, because a purge asks for one shard after another.
const progressTimeout = 2 * time.Second

// HaveVotersApplied reports whether all other voters of a shard confirm that they have applied an entry. That includes
// voters that are still catching up.
func (c *Cluster) HaveVotersApplied(ctx context.Context, s *commitlog.Shard, entry uint64) bool {
	voters, err := s.Voters()
	if err != nil {
		return false
	}

	ctx, cancel := context.WithTimeout(ctx, progressTimeout)
	defer cancel()
	request := &clusterpb.ProgressRequest{Shard: uint32(s.Number()), Revision: c.Placement().GetRevision()}
	for _, v := range voters {
		if v.Name == c.cfg.Node {
			continue
		}
		client, err := c.client(v.Name)
		if err != nil {
			return false
		}
		progress, err := client.Progress(ctx, request)
		if err != nil || progress.GetApplied() < entry {
			return false
		}
	}
	return true
}

// Progress implements the gRPC service.
func (s *service) Progress(ctx context.Context, q *clusterpb.ProgressRequest) (*clusterpb.ProgressReply, error) {
	c := s.cluster
	if c.Placement().GetRevision() != q.GetRevision() {
		if _, err := c.refreshTable(ctx, ""); err != nil {
			return nil, toStatus(err)
		}
	}

	select {
	case c.moving <- struct{}{}:
	default:
	}

	p := &clusterpb.ProgressReply{}
	if local, err := c.localShard(int(q.GetShard())); err == nil {
		p = c.progressOf(local)
	}

	p.IsUnfit = c.CheckHealth() != nil || slices.ContainsFunc(c.LocalShards(), (*commitlog.Shard).IsDiskLow)
	if q.Bytes != nil && !p.GetIsUnfit() {
		hasSpace, err := c.cfg.Log.HasSpaceFor(q.GetBytes())
		if err != nil {
			return nil, toStatus(err)
		}
		p.IsUnfit = !hasSpace
	}
	return p, nil
}
