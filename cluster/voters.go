package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/cluster/internal/clusterpb"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/shard"
)

// Voters describes the voters of one shard.
type Voters struct {
	Leader string            `json:"leader"`
	Voters []commitlog.Voter `json:"voters"` // by name
	Format commitlog.Format  `json:"format"`
}

func toVoters(r *clusterpb.VotersReply) Voters {
	all := Voters{Leader: r.GetLeader(), Format: commitlog.Format{InUse: r.GetInUse(), Possible: r.GetPossible()}}
	for _, v := range r.GetVoters() {
		all.Voters = append(all.Voters, commitlog.Voter{Name: v.GetNode(), Votes: v.GetVotes()})
	}
	return all
}

// namesOf returns the members of a shard, with or without a vote.
func namesOf(r *clusterpb.VotersReply) (names []string) {
	for _, v := range r.GetVoters() {
		names = append(names, v.GetNode())
	}
	return names
}

// memberOf returns a member of a shard, or nil.
func memberOf(r *clusterpb.VotersReply, name string) *clusterpb.Voter {
	if i := slices.Index(namesOf(r), name); i >= 0 {
		return r.GetVoters()[i]
	}
	return nil
}

// askLeaderForVoters asks the leader of a shard for its members, once. If committed is false, a leader that is cut off
// may return an outdated list.
func (c *Cluster) askLeaderForVoters(ctx context.Context, shard int, committed bool) (*clusterpb.VotersReply, error) {
	client, err := c.leaderClient(ctx, shard)
	if err != nil {
		return nil, err
	}
	r, err := client.Voters(ctx, &clusterpb.VotersRequest{Shard: uint32(shard), Committed: committed})
	return r, fromStatus(err)
}

// Voters returns the voters of each shard, by number. In a placed region, a shard may have no leader.
func (c *Cluster) Voters(ctx context.Context) ([]Voters, error) {
	if table := c.Placement(); table != nil {
		return c.placedVoters(ctx, table), nil
	}
	return c.voters(ctx, func(shard uint32) *clusterpb.VotersRequest { return &clusterpb.VotersRequest{Shard: shard} })
}

// callTimeout returns how long operators' requests wait for the leader of a shard.
func (c *Cluster) callTimeout() time.Duration { return 2 * c.leaderTimeout() }

// changeTimeout is callTimeout for adding or removing a voter. Either may cause an election, which is slow on a busy
// machine.
func (c *Cluster) changeTimeout() time.Duration { return 6 * c.leaderTimeout() }

// AddVoter makes a node a voter of all shards. The node gets its vote once it has caught up. In a placed region,
// AddVoter adds the node to the pool, and shards move to it afterward.
func (c *Cluster) AddVoter(ctx context.Context, node string) ([]Voters, error) {
	if _, err := c.address(node); err != nil {
		return nil, fmt.Errorf("%w: start it first", err)
	}
	if c.IsPlaced() {
		return c.changePool(ctx, &clusterpb.VotersRequest{Add: node})
	}
	return c.voters(ctx, func(shard uint32) *clusterpb.VotersRequest {
		return &clusterpb.VotersRequest{Shard: shard, Add: node}
	})
}

// RemoveVoter removes a voter permanently. The node moves its log aside and continues to serve clients. After an error,
// the node may still be a voter of some shards. In a placed region, RemoveVoter marks the node as leaving, and its
// shards move to others afterward.
func (c *Cluster) RemoveVoter(ctx context.Context, node string) ([]Voters, error) {
	if c.IsPlaced() {
		return c.changePool(ctx, &clusterpb.VotersRequest{Remove: node})
	}
	return c.voters(ctx, func(shard uint32) *clusterpb.VotersRequest {
		return &clusterpb.VotersRequest{Shard: shard, Remove: node}
	})
}

// voters sends a request about voters to the leader of each shard, and returns the voters afterwards.
func (c *Cluster) voters(
	ctx context.Context, newRequest func(shard uint32) *clusterpb.VotersRequest,
) ([]Voters, error) {
	all := make([]Voters, len(c.shards))
	for i := range all {
		request := newRequest(uint32(i))
		timeout := c.callTimeout()
		if request.GetAdd() != "" || request.GetRemove() != "" {
			timeout = c.changeTimeout()
		}

		err := c.callLeader(ctx, timeout, i, func(leader clusterpb.NodeClient) error {
			r, err := leader.Voters(ctx, request)
			all[i] = toVoters(r)
			return fromStatus(err)
		})
		if err == nil {
			continue
		}

		isOutcomeUnknown := errors.Is(err, shard.ErrUnavailable)
		err = fmt.Errorf("commit log shard %d: %w", i, err)
		if name := request.GetRemove(); name != "" && (i > 0 || isOutcomeUnknown) {
			err = fmt.Errorf("%w. Some shards may already have removed %s: once every shard has a leader, "+
				"run parley admin voters --remove %s again", err, name, name)
		}
		if request.GetUpgrade() && (i > 0 || isOutcomeUnknown) {
			err = fmt.Errorf("%w. Some shards may already be finalized, in which case the rest will follow: "+
				"check parley status before rolling back a node. It is safe to run this command again", err)
		}
		return nil, err
	}
	return all, nil
}

// callLeader sends a request to the leader of a shard, which may be this node, and to the next leader if the leadership
// changes, until the timeout.
func (c *Cluster) callLeader(
	ctx context.Context, timeout time.Duration, shardNum int, ask func(leader clusterpb.NodeClient) error,
) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	for {
		client, err := c.leaderClient(ctx, shardNum)
		if err == nil {
			err = ask(client)
		}
		if err == nil || !errors.Is(err, shard.ErrUnavailable) || !retry.Sleep(ctx, retryDelay) {
			return err
		}
	}
}

// leaderClient returns a client for the leader of a shard.
func (c *Cluster) leaderClient(ctx context.Context, shard int) (clusterpb.NodeClient, error) {
	name, err := c.Leader(ctx, shard)
	if err != nil {
		return nil, err
	}
	return c.client(name)
}

// Leader returns the name of the node that leads a shard. If this node does not know, it asks the voters.
func (c *Cluster) Leader(ctx context.Context, shard int) (string, error) {
	var notLeader *commitlog.NotLeader
	if local, err := c.localShard(shard); err == nil {
		if _, err := local.Leader(); err == nil {
			return c.cfg.Node, nil
		} else if errors.As(err, &notLeader) && notLeader.Leader != "" {
			return notLeader.Leader, nil
		}
	}
	return c.findLeader(ctx, shard)
}

// Admit implements the gRPC service.
func (s *service) Admit(_ context.Context, q *clusterpb.AdmitRequest) (*clusterpb.AdmitReply, error) {
	l, err := s.localLeader(q.GetShard())
	if err != nil {
		return nil, err
	}

	a, err := l.AdmitVoter(q.GetNode(), q.GetLost(), q.GetLast())
	if errors.Is(err, commitlog.ErrNoVoter) {
		return nil, status.Error(codes.NotFound, err.Error())
	}
	return &clusterpb.AdmitReply{Votes: a.Votes, Term: a.Term, Leader: s.cluster.cfg.Node, Committed: a.Committed},
		toStatus(err)
}

// Voters implements the gRPC service.
func (s *service) Voters(ctx context.Context, q *clusterpb.VotersRequest) (*clusterpb.VotersReply, error) {
	l, err := s.localLeader(q.GetShard())
	if err != nil {
		return nil, err
	}
	local, err := s.cluster.localShard(int(q.GetShard()))
	if err != nil {
		return nil, toStatus(err)
	}

	if q.GetAdd() != "" || q.GetRemove() != "" {
		err = s.changeVoters(ctx, local, l, q.GetAdd(), q.GetRemove())
	}
	if q.GetUpgrade() {
		err = s.upgrade(ctx, local, l)
	}
	if err != nil {
		return nil, toStatus(err)
	}

	r, err := s.describe(local, l, q.GetCommitted())
	return r, toStatus(err)
}

// changeVoters adds or removes a voter as an operator has asked.
func (s *service) changeVoters(
	ctx context.Context, local *commitlog.Shard, l *commitlog.Leader, add, remove string,
) error {
	switch isPlaced := s.cluster.IsPlaced(); {
	case isPlaced && local.Number() == 0:
		return s.cluster.editPool(ctx, local, add, remove)
	case isPlaced: // the caller does not know the table, and has asked the leader of shard 0 already
		return nil
	case remove != "":
		return s.remove(ctx, local.Number(), local, l, remove)
	}

	for _, other := range s.cluster.LocalShards() { // all of them, because only some may be finalized yet
		if err := s.cluster.checkVersion(add, other.Format().InUse); err != nil {
			return err
		}
	}
	if err := s.cluster.checkVoter(ctx, add); err != nil {
		return err
	}
	return l.AddVoter(add)
}

// describe returns the members of a shard that this node leads. If committed is true, a majority confirms them first.
func (s *service) describe(
	local *commitlog.Shard, l *commitlog.Leader, committed bool,
) (*clusterpb.VotersReply, error) {
	read := local.Voters
	if committed {
		read = l.CommittedVoters
	}
	voters, err := read()
	if err != nil {
		return nil, err
	}

	format := local.Format()
	r := &clusterpb.VotersReply{
		Leader:   s.cluster.cfg.Node,
		InUse:    format.InUse,
		Possible: format.Possible,
		Placed:   s.cluster.IsPlaced(),
		Copied:   s.cluster.copied.Load(),
		Bytes:    local.StateBytes(),
	}
	for _, v := range voters {
		r.Voters = append(r.Voters, &clusterpb.Voter{Node: v.Name, Votes: v.Votes})
	}
	return r, nil
}

// checkVoter connects to a node, and returns an error if its certificate does not allow it to be a voter.
func (c *Cluster) checkVoter(ctx context.Context, node string) error {
	address, err := c.address(node)
	if err != nil {
		return err
	}
	conn, err := transport.Expect(c.cfg.Network, c.cfg.Log.Region, node).Dial(ctx, address)
	if err != nil {
		return fmt.Errorf("%w: connect to %s: %w", shard.ErrUnavailable, node, err)
	}

	err = transport.IdentityOf(conn).CheckVoter()
	_ = conn.Close() // nothing was sent
	if err != nil {
		return status.Error(codes.InvalidArgument, err.Error())
	}
	return nil
}

// remove removes a voter, unless the remaining voters would have no majority present.
func (s *service) remove(
	ctx context.Context, number int, local *commitlog.Shard, l *commitlog.Leader, name string,
) error {
	voters, err := local.Voters()
	if err != nil {
		return err
	}

	var remaining []string
	for _, v := range voters {
		if v.Votes && v.Name != name {
			remaining = append(remaining, v.Name)
		}
	}
	absent := s.cluster.absentVoters(ctx, number, remaining)

	switch {
	case !slices.ContainsFunc(voters, func(v commitlog.Voter) bool { return v.Name == name }):
		return nil
	case len(remaining) == 0:
		return status.Errorf(codes.InvalidArgument, "%s is the only voter: add another one first", name)
	case 2*len(absent) >= len(remaining):
		return status.Errorf(codes.InvalidArgument,
			"removing this voter would leave %s without a majority, because %s down: start or add a voter first",
			strings.Join(remaining, ", "), namesWithVerb(absent))
	case name == s.cluster.cfg.Node:
		to := s.cluster.findSuccessor(ctx, local, remaining, anyDisk)
		if to == "" {
			return fmt.Errorf("%w: no other voter has caught up yet", shard.ErrUnavailable)
		}
		s.cluster.declineLeadership(number)
		if err := transfer(l, to); err != nil {
			return err
		}
		return &commitlog.NotLeader{Leader: to} // the next leader removes this node
	}
	return l.RemoveVoter(name)
}

// declineLeadership keeps other voters from handing a shard to this node for as long as its removal may take. If this
// node is the preferred leader, the next leader would otherwise hand the shard back before it has removed this node.
func (c *Cluster) declineLeadership(shard int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.declinedUntil[shard] = time.Now().Add(c.changeTimeout())
}

// isLeadershipDeclined reports whether declineLeadership is in effect for a shard.
func (c *Cluster) isLeadershipDeclined(shard int) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return time.Now().Before(c.declinedUntil[shard])
}

// absentVoters returns the voters that do not answer or have no log. It asks each voter, because gossip and Raft detect
// a crashed voter only after a second or more.
func (c *Cluster) absentVoters(ctx context.Context, shard int, names []string) []string {
	hasLog := func(ctx context.Context, name string) (bool, error) {
		if name == c.cfg.Node {
			return true, nil
		}
		client, err := c.client(name)
		if err != nil {
			return false, err
		}
		reply, err := client.Found(ctx, &clusterpb.FoundRequest{Shard: uint32(shard)})
		return reply.GetHas(), err
	}

	var absent []string
	for _, a := range fanout.Each(ctx, c.leaderTimeout()/5, names, hasLog) {
		if a.Err != nil || !a.Value {
			absent = append(absent, a.From)
		}
	}
	return absent
}

// namesWithVerb returns "a is" for one name, and "a, b are" for several.
func namesWithVerb(names []string) string {
	if len(names) == 1 {
		return names[0] + " is"
	}
	return strings.Join(names, ", ") + " are"
}
