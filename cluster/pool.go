package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/cluster/internal/clusterpb"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/shard"
)

// changePool asks the leader of shard 0 to add a voter to the pool or to remove one, and returns the voters of the
// shards. The controller moves the shards afterward.
func (c *Cluster) changePool(ctx context.Context, request *clusterpb.VotersRequest) ([]Voters, error) {
	var leader string
	err := c.callLeader(ctx, c.changeTimeout(), 0, func(client clusterpb.NodeClient) error {
		r, err := client.Voters(ctx, request)
		leader = r.GetLeader()
		return fromStatus(err)
	})
	if err != nil {
		return nil, fmt.Errorf("commit log shard 0: %w", err)
	}

	_ = c.fetchTable(ctx, leader, true) // if it fails, this node's table shows the change a moment later
	return c.Voters(ctx)
}

// placedVoters returns the voters of each shard. For a shard without a leader, it returns the voters that the table
// lists.
func (c *Cluster) placedVoters(ctx context.Context, table *logpb.Placement) []Voters {
	shards := table.GetShards()
	ask := func(ctx context.Context, i int) (voters Voters, _ error) {
		err := c.callLeader(ctx, c.cfg.Log.ElectionTime(), i, func(leader clusterpb.NodeClient) error {
			r, err := leader.Voters(ctx, &clusterpb.VotersRequest{Shard: uint32(i)})
			voters = toVoters(r)
			return fromStatus(err)
		})
		if err != nil {
			for _, name := range shards[i].GetVoters() {
				voters.Voters = append(voters.Voters, commitlog.Voter{Name: name, Votes: true})
			}
		}
		return voters, err
	}

	all, _ := fanout.Partial(ctx, shard.Timeout, fanout.Numbers(len(shards)), ask)
	return all
}

// editPool adds a voter to the pool, or marks one as leaving. This node leads shard 0.
func (c *Cluster) editPool(ctx context.Context, local *commitlog.Shard, add, remove string) error {
	if add != "" {
		if err := c.checkVersion(add, local.Format().InUse); err != nil {
			return err
		}
		if err := c.checkVoter(ctx, add); err != nil {
			return err
		}
	}

	before, err := c.readTable(ctx, local)
	if err != nil {
		return err
	}
	if before == nil {
		return errTableChanged
	}

	table := proto.CloneOf(before)
	if add != "" {
		addToPool(table, add).Leaving = false
	}
	if v := table.Voter(remove); v != nil && !v.GetLeaving() {
		v.Leaving = true
		if countStaying(table) < table.GetReplicas() {
			return status.Errorf(codes.InvalidArgument,
				"removing %s would leave %d voters, but each shard needs %d (log.replicas): add a voter first",
				remove, countStaying(table), table.GetReplicas())
		}
	}

	return c.writeTable(ctx, local, before, table)
}

// addToPool returns a voter of the pool, after adding it if necessary.
func addToPool(table *logpb.Placement, name string) *logpb.PoolVoter {
	i, found := slices.BinarySearchFunc(table.GetVoters(), name, func(v *logpb.PoolVoter, name string) int {
		return strings.Compare(v.GetName(), name)
	})
	if !found {
		table.Voters = slices.Insert(table.GetVoters(), i, &logpb.PoolVoter{Name: name})
	}
	return table.GetVoters()[i]
}

// countStaying returns the number of voters in the pool that are not leaving.
func countStaying(table *logpb.Placement) (count uint32) {
	for _, v := range table.GetVoters() {
		if !v.GetLeaving() {
			count++
		}
	}
	return count
}

// readTable returns the table in shard 0, which this node leads, or nil if there is none.
func (c *Cluster) readTable(ctx context.Context, local *commitlog.Shard) (*logpb.Placement, error) {
	table, err := shard.Shard{Client: shard.Local(local)}.Placement(ctx)
	if err != nil {
		return nil, err
	}
	if err := c.learnTable(table, c.logID().BootstrappedAt); err != nil {
		c.cfg.Logger.Warn("cannot update the placement table", "err", err)
	}
	return table, nil
}

// errTableChanged means that the table was written by someone else after it was read.
var errTableChanged = fmt.Errorf("%w: the placement table has changed", shard.ErrUnavailable)

// writeTable replaces the previous table (before) with table in shard 0, which this node leads, unless the two are
// equal. It sets table's revision.
func (c *Cluster) writeTable(ctx context.Context, local *commitlog.Shard, before, table *logpb.Placement) error {
	if proto.Equal(before, table) {
		return nil
	}

	table.Revision = before.GetRevision() + 1
	_, err := shard.Shard{Client: shard.Local(local)}.Execute(ctx, &logpb.Command{SetPlacement: table})
	if coded.CodeOf(err) == coded.Conflict {
		return errTableChanged
	}

	if err == nil {
		_, err = c.readTable(ctx, local)
	}
	return err
}
