package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/internal/clusterpb"
	"github.com/parley-chat/parley/cluster/internal/placement"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// The controller's durations are in units of Config.ManageInterval, which defaults to a second.
const (
	// surveyChecks is how often the shards are compared with the table while neither the table nor gossip changes.
	surveyChecks = 5
	// maxPauseChecks bounds the pause after a move, which is a quarter of the time that the move took.
	maxPauseChecks = 60
	// shunChecks is how long a running voter is assigned no new shards after a move to it was abandoned.
	shunChecks = 600
)

// controller creates the placement table, and moves replicas, while this node leads shard 0. It derives each step from
// the table and from Raft's configurations, so the next leader can resume the work.
type controller struct {
	cluster *Cluster
	local   *commitlog.Shard // shard 0

	watch   moveWatch            // watches the move in progress
	shunned map[string]time.Time // by voter: when it may be assigned shards again

	// The last survey that found nothing to do.
	surveyedAt       time.Time
	surveyedRevision uint64
	surveyedNodes    []gossip.Node
}

// control runs a controller whenever this node leads shard 0, until ctx ends.
func (c *Cluster) control(ctx context.Context) {
	select {
	case <-c.opened:
	case <-ctx.Done():
		return
	}

	for {
		deposed, err := c.WaitLeadership(ctx, 0)
		if local, localErr := c.localShard(0); err == nil && localErr == nil {
			p := &controller{cluster: c, local: local, shunned: make(map[string]time.Time)}
			p.run(ctx, deposed)
		}
		if !retry.Sleep(ctx, c.cfg.ManageInterval/10) {
			return
		}
	}
}

// run controls the placement until ctx ends or deposed is closed.
func (p *controller) run(ctx context.Context, deposed <-chan struct{}) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() { // ends with ctx
		select {
		case <-deposed:
			cancel()
		case <-ctx.Done():
		}
	}()

	failures := retry.NewFailureLog(p.cluster.cfg.Logger, "cannot place the shards yet")
	for {
		wait, err := p.check(ctx)
		if ctx.Err() == nil {
			failures.Record(err)
		}
		if !retry.Sleep(ctx, wait) {
			return
		}
	}
}

// check takes the next step, and returns how long to wait before the following step.
func (p *controller) check(ctx context.Context) (wait time.Duration, err error) {
	c := p.cluster
	ctx, cancel := context.WithTimeout(ctx, c.callTimeout())
	defer cancel()

	table, err := c.readTable(ctx, p.local)
	switch {
	case err != nil:
	case table == nil:
		err = p.createTable(ctx)
	case table.GetMove() != nil:
		return p.continueMove(ctx, table)
	default:
		err = p.plan(ctx, table)
		if c.Placement().GetMove() != nil {
			return 0, err
		}
	}
	return c.cfg.ManageInterval, err
}

// createTable creates the table from Raft's configurations, if log.replicas is set.
func (p *controller) createTable(ctx context.Context) error {
	c := p.cluster
	if c.cfg.Replicas == 0 {
		return nil
	}

	table := &logpb.Placement{Replicas: uint32(c.cfg.Replicas)}
	for _, name := range c.cfg.Voters {
		addToPool(table, name)
	}
	for number, r := range p.survey(ctx) {
		if r == nil {
			return fmt.Errorf("shard %d has no leader", number)
		}
		table.Shards = append(table.Shards, &logpb.PlacedShard{})
		adoptVoters(table, number, namesOf(r))
	}

	if err := c.writeTable(ctx, p.local, nil, table); err != nil {
		return err
	}
	c.cfg.Logger.Info("created the placement table", "replicas", c.cfg.Replicas, "voters", len(table.GetVoters()))
	return nil
}

// survey returns the voters of each shard as its leader knows them, or nil for a shard whose leader does not answer.
func (p *controller) survey(ctx context.Context) []*clusterpb.VotersReply {
	ask := func(ctx context.Context, number int) (*clusterpb.VotersReply, error) {
		return p.cluster.askLeaderForVoters(ctx, number, false)
	}
	all, _ := fanout.Partial(ctx, p.cluster.cfg.Log.ElectionTime(), fanout.Numbers(len(p.cluster.shards)), ask)
	return all
}

// plan brings the table up to date with Raft and gossip, and starts the next move if there is one.
func (p *controller) plan(ctx context.Context, before *logpb.Placement) error {
	c := p.cluster
	nodes := c.cfg.Members.Nodes()
	if before.GetRevision() == p.surveyedRevision && slices.Equal(nodes, p.surveyedNodes) &&
		time.Since(p.surveyedAt) < surveyChecks*c.cfg.ManageInterval {
		return nil
	}

	p.watch = moveWatch{}
	table := proto.CloneOf(before)
	var observed placement.Observed
	for number, r := range p.survey(ctx) {
		if r != nil && !slices.Equal(namesOf(r), table.GetShards()[number].GetVoters()) {
			// This removes the target of an abandoned move, unless the target already has its vote.
			r, _ = p.step(ctx, before, number)
			if r != nil && !hasStray(r, table.GetShards()[number]) {
				adoptVoters(table, number, namesOf(r))
			} else {
				r = nil
			}
		}
		if r == nil {
			observed.Stalled = append(observed.Stalled, number)
		}
	}

	updatePool(table, nodes)
	observed.Voters = p.observeVoters(table)
	for number, leader := range placement.Leaders(table, observed) {
		table.GetShards()[number].Leader = leader
	}

	blocked := p.chooseMove(ctx, table, observed)
	if table.GetMove() != nil {
		table.Move.Start = c.Time().UnixMilli()
		if table.GetMove().GetTo() == "" {
			table.Move.Stage = logpb.ReplicaMove_REMOVE
		}
	}

	if err := c.writeTable(ctx, p.local, before, table); err != nil {
		return err
	}
	if move := table.GetMove(); move != nil {
		p.logger(move).Info("moving a replica")
	} else if len(observed.Stalled) == 0 && blocked == nil {
		p.surveyedAt = time.Now()
		p.surveyedRevision = table.GetRevision()
		p.surveyedNodes = nodes
	}
	return blocked
}

// chooseMove sets the table's next move, if there is one. Gossip does not say who has space for a shard, so chooseMove
// asks the target, and plans again if the target is unfit. A target that does not answer fails its move instead.
// chooseMove returns an error if there is no move only because of an unfit target.
func (p *controller) chooseMove(ctx context.Context, table *logpb.Placement, observed placement.Observed) error {
	ctx, cancel := context.WithTimeout(ctx, p.cluster.cfg.Log.ElectionTime())
	defer cancel()

	var blocked error
	for {
		table.Move = placement.Next(table, observed)
		if table.GetMove() == nil {
			return blocked
		}

		number := int(table.GetMove().GetShard())
		to := table.GetMove().GetTo()
		if to == "" {
			return nil
		}

		source, _ := p.cluster.askLeaderForVoters(ctx, number, false) // without a leader, the move fails anyway
		bytes := source.GetBytes()
		if _, err := p.askTarget(ctx, table, &bytes); !errors.Is(err, errTargetUnfit) {
			return nil
		}
		blocked = fmt.Errorf("shard %d (%d MiB) cannot move to %s: %w", number, bytes>>20, to, errTargetUnfit)
		observed.Voters[to] = placement.LowDisk
	}
}

// hasStray reports whether a shard has a non-voting member that the table does not list.
func hasStray(r *clusterpb.VotersReply, s *logpb.PlacedShard) bool {
	return slices.ContainsFunc(r.GetVoters(), func(v *clusterpb.Voter) bool {
		return !v.GetVotes() && !slices.Contains(s.GetVoters(), v.GetNode())
	})
}

// adoptVoters makes the table list the members of a shard's Raft group.
func adoptVoters(table *logpb.Placement, number int, members []string) {
	s := table.GetShards()[number]
	s.Voters = members
	if !slices.Contains(members, s.GetLeader()) {
		s.Leader = ""
	}
	for _, name := range members {
		addToPool(table, name)
	}
}

// updatePool takes the zones from gossip, and drops the leaving voters that have no shard left. It changes the number
// of replicas once all present voters agree on a new value, so that the number does not flip during a rolling restart.
func updatePool(table *logpb.Placement, nodes []gossip.Node) {
	table.Voters = slices.DeleteFunc(slices.Clone(table.GetVoters()), func(v *logpb.PoolVoter) bool {
		return v.GetLeaving() && len(table.ShardsOf(v.GetName())) == 0
	})

	var replicas []uint32
	for _, n := range nodes {
		if v := table.Voter(n.Name); v != nil {
			v.Zone = n.AvailabilityZone
			replicas = append(replicas, uint32(n.Replicas))
		}
	}

	replicas = slices.Compact(replicas)
	if len(replicas) == 1 && replicas[0] != 0 && replicas[0] <= countStaying(table) {
		table.Replicas = replicas[0]
	}
}

// observeVoters returns the health of the voters in the pool. A voter whose binary cannot read the log counts as down.
func (p *controller) observeVoters(table *logpb.Placement) map[string]placement.Health {
	c := p.cluster
	now := time.Now()
	health := make(map[string]placement.Health)
	for _, v := range table.GetVoters() {
		name := v.GetName()
		switch absent, isOverdue := c.absences.health(name); {
		case isOverdue:
			health[name] = absent
		case c.checkVersion(name, p.local.Format().InUse) != nil, c.cfg.Members.IsDamaged(name):
			health[name] = placement.Down
		case now.Before(p.shunned[name]):
			health[name] = placement.LowDisk
		default:
			health[name] = placement.Up
		}
	}
	return health
}

// step asks a shard's leader to make its membership match the table, and returns the members once they are committed.
func (p *controller) step(ctx context.Context, table *logpb.Placement, number int) (*clusterpb.VotersReply, error) {
	client, err := p.cluster.leaderClient(ctx, number)
	if err != nil {
		return nil, err
	}
	request := &clusterpb.StepRequest{Shard: uint32(number), Revision: table.GetRevision()}
	r, err := client.Step(ctx, request)
	return r, fromStatus(err)
}
