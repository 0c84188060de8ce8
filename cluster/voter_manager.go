package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/cluster/internal/clusterpb"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// defaultManageInterval is the default of Config.ManageInterval.
	defaultManageInterval = time.Second
	// maxLeaderlessChecks is how many checks a voter may be without a leader before it asks whether it is still a
	// voter.
	maxLeaderlessChecks = 5
)

// voterManager manages this node's role as a voter. It opens the log when the node was made a voter, requests the
// vote when the log has caught up, moves the log aside when the node was removed, and balances leaderships. In a
// placed region it does that shard by shard, see replicas.go.
type voterManager struct {
	cluster          *Cluster
	leaderlessChecks map[int]int          // consecutive checks without a leader, by shard
	handovers        map[int]handoverWait // by shard that this node leads
	maxEntryVersions map[string]uint32    // by voter: the highest version of entries that it can read, as last known
}

// run manages the voter until ctx ends.
func (m *voterManager) run(ctx context.Context) {
	changed, err := m.followVersions()
	for tick := clock.Tick(m.cluster.cfg.ManageInterval); ; {
		if isUnexpected(err) && ctx.Err() == nil {
			m.cluster.cfg.Logger.Warn("cannot manage this node's commit log", "err", err)
		}

		select {
		case <-changed:
			changed, err = m.followVersions()
		case <-tick:
			err = m.check(ctx)
			tick = clock.Tick(m.cluster.cfg.ManageInterval)
		case <-m.cluster.moving:
			err = m.manageMove(ctx)
		case <-ctx.Done():
			return
		}
	}
}

// isUnexpected reports whether err is an error other than a shard or a node being unavailable.
func isUnexpected(err error) bool { return err != nil && !errors.Is(err, shard.ErrUnavailable) }

func (m *voterManager) check(ctx context.Context) error {
	isServing := m.cluster.noteServing()
	if err := m.cluster.updateSide(); err != nil {
		return err
	}

	if log := m.cluster.currentLog(); log != nil {
		return m.manageLog(ctx, log, isServing)
	}
	if table := m.cluster.Placement(); table != nil {
		return m.createIfPlaced(ctx, table)
	}
	return m.openIfVoter(ctx)
}

// openIfVoter opens a log if this node has none and was made a voter.
func (m *voterManager) openIfVoter(ctx context.Context) error {
	r, err := m.cluster.askLeaderForVoters(ctx, 0, false)
	if err != nil || r.GetPlaced() || memberOf(r, m.cluster.cfg.Node) == nil {
		return err // in a placed region, the table is on its way
	}

	m.cluster.cfg.Logger.Info("this node is becoming a voter")
	if err := m.cluster.openLog(ctx); !errors.Is(err, commitlog.ErrNoVoter) {
		return err
	}
	return nil // the node was added to some of the shards only
}

func (m *voterManager) manageLog(ctx context.Context, log *commitlog.Log, isServing bool) error {
	id, err := m.cluster.advertiseLog(log)
	if err != nil {
		return err
	}

	if !isServing && id.FirstOrigin != "" {
		if isSuperseded, err := m.cluster.mustGiveWay(log.LastWrite); err != nil {
			return err
		} else if isSuperseded {
			return m.cluster.giveWay()
		}
	}

	if err := m.updateSharedVersion(log); err != nil {
		return err
	}
	if table := m.cluster.Placement(); table != nil && bootstrapOf(table) == id.BootstrappedAt {
		return m.manageReplicas(ctx, log, table)
	}
	if log.IsSparse() {
		return nil // the table is on its way
	}

	removed := 0
	for i, s := range log.Shards() {
		err := m.manageShard(ctx, i, s)
		if errors.Is(err, commitlog.ErrNoVoter) {
			removed++
			continue
		}
		if err != nil {
			return fmt.Errorf("shard %d: %w", i, err)
		}
	}
	if removed == len(log.Shards()) {
		return m.cluster.moveLogAside("this node is no longer a voter", "removed")
	}
	return nil
}

func (m *voterManager) manageShard(ctx context.Context, number int, s *commitlog.Shard) error {
	voters, err := s.Voters()
	if err != nil {
		return err
	}

	leader, err := s.Leader()
	if err == nil {
		m.leaderlessChecks[number] = 0
		voting := slices.DeleteFunc(voters, func(v commitlog.Voter) bool { return !v.Votes })
		return m.balanceLeaders(ctx, s, leader, voting, voting[number%len(voting)].Name)
	}

	delete(m.handovers, number)
	var notLeader *commitlog.NotLeader
	if errors.As(err, &notLeader) && notLeader.Leader == "" {
		m.leaderlessChecks[number]++
	} else {
		m.leaderlessChecks[number] = 0
	}

	if slices.Contains(voters, commitlog.Voter{Name: m.cluster.cfg.Node, Votes: true}) &&
		m.leaderlessChecks[number] < maxLeaderlessChecks {
		return nil
	}
	_, err = m.cluster.admit(ctx, number, false, s.LastEntry())
	return err
}

// admit asks the leader of a shard to let this node vote. lost means that this node has lost its log, and last is the
// index of the last entry in its log.
func (c *Cluster) admit(ctx context.Context, shard int, lost bool, last uint64) (*clusterpb.AdmitReply, error) {
	client, err := c.leaderClient(ctx, shard)
	if err != nil {
		return nil, err
	}

	r, err := client.Admit(ctx, &clusterpb.AdmitRequest{Shard: uint32(shard), Node: c.cfg.Node, Lost: lost, Last: last})
	if status.Code(err) == codes.NotFound {
		return nil, commitlog.ErrNoVoter
	}
	return r, fromStatus(err)
}

// openLog opens this node's log. It first moves the log aside if a recovered log has superseded it.
func (c *Cluster) openLog(ctx context.Context) error {
	open := func() (*commitlog.Log, error) {
		if !commitlog.Exists(c.cfg.Log.Dir) && c.isRegionPlaced() {
			return nil, errPlaced
		}
		return commitlog.Open(ctx, c.cfg.Log)
	}

	if c.cfg.Replicas > 0 && !commitlog.Exists(c.cfg.Log.Dir) {
		c.cfg.Members.JoinNow() // to learn whether the region is placed
	}

	log, err := open()
	for errors.Is(err, commitlog.ErrSuperseded) {
		if err := c.resolveSuperseded(ctx); err != nil {
			return err
		}
		log, err = open()
	}
	if err != nil {
		return err
	}

	c.setLog(log)
	id, err := c.advertiseLog(log)
	return errors.Join(err, c.learnTable(nil, id.BootstrappedAt)) // forgets a table from before a recovery
}

// moveLogAside closes this node's log and moves it into a folder whose name begins with reason. message is for
// the operator.
func (c *Cluster) moveLogAside(message, reason string) error {
	log := c.currentLog()
	c.setLog(nil)
	aside, err := log.Retire(reason)
	c.cfg.Logger.Warn(message+": the local commit log was moved aside", "folder", aside, "err", err)
	return errors.Join(err, c.advertiseNoLog())
}

// currentLog returns this node's log, or nil.
func (c *Cluster) currentLog() *commitlog.Log {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.log
}

// setLog sets this node's log. It is also called after the log has gained or lost a shard.
func (c *Cluster) setLog(log *commitlog.Log) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.log = log
	close(c.changed)
	c.changed = make(chan struct{})
}
