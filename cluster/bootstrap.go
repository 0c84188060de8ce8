package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/parley-chat/parley/cluster/internal/clusterpb"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/shard"
)

// bootstrapPollInterval is how often a voter without a log polls the other voters.
const bootstrapPollInterval = 200 * time.Millisecond

// Founders returns the voters that bootstrap a new log, sorted by name. If replicas is not 0, it returns at most that
// many. Otherwise it returns all voters.
func Founders(voters []string, replicas int) []string {
	sorted := slices.Sorted(slices.Values(voters))
	if replicas > 0 && replicas < len(sorted) {
		return sorted[:replicas]
	}
	return sorted
}

// errPlaced means that a node without a log must wait for the placement table to give it shards.
var errPlaced = fmt.Errorf("%w: the region is placed", commitlog.ErrNoVoter)

// isRegionPlaced reports whether this node or a present voter knows a placement table.
func (c *Cluster) isRegionPlaced() bool {
	return c.IsPlaced() || slices.ContainsFunc(c.cfg.Members.Nodes(), hasPlacedLog)
}

// awaitsFirstShard reports whether this node is a configured voter that is not a founder and has no log. It checks the
// disk, because the log may not be open yet.
func (c *Cluster) awaitsFirstShard() bool {
	return slices.Contains(c.cfg.Voters, c.cfg.Node) &&
		!slices.Contains(Founders(c.cfg.Voters, c.cfg.Replicas), c.cfg.Node) && !commitlog.Exists(c.cfg.Log.Dir)
}

// shardBootstrap is a shard for which this voter has no log yet.
type shardBootstrap struct {
	markFile string        // a file that records that this voter took part in the bootstrap
	started  chan struct{} // closed when the first voter bootstraps the log
	starting sync.Mutex    // serializes start
}

// Bootstrap implements commitlog.Peers. Voters without a log wait for each other. When all are ready, the first by
// name bootstraps the log, and the others join it. A voter that has lost its log could vote twice in a term, so the
// others must admit it again. The founders also wait for the other configured voters, to which the shards of an
// existing log may have moved.
func (p raftPeers) Bootstrap(ctx context.Context, shardNum int) (_ commitlog.BootstrapPlan, err error) {
	if p.cluster.currentLog() != nil { // the shard is added to an open log, see addReplica
		r, err := p.cluster.admit(ctx, shardNum, true, 0)
		return commitlog.BootstrapPlan{Leader: r.GetLeader(), Term: r.GetTerm(), Committed: r.GetCommitted()}, err
	}

	dir := filepath.Join(p.cluster.cfg.Log.Dir, "shard-"+strconv.Itoa(shardNum))
	f := &shardBootstrap{markFile: filepath.Join(dir, "founded"), started: make(chan struct{})}
	_, err = os.Stat(f.markFile)
	hasMark := err == nil

	p.cluster.mu.Lock()
	p.cluster.bootstrapping[shardNum] = f
	p.cluster.mu.Unlock()

	voters := Founders(p.cluster.cfg.Voters, p.cluster.cfg.Replicas)
	var none commitlog.BootstrapPlan
	p.cluster.cfg.Members.JoinNow() // a voter that has lost its disk may not know any other node yet

	failures := retry.NewFailureLog(p.cluster.cfg.Logger.With("shard", shardNum), "waiting for other voters")
	defer func() {
		if err == nil {
			failures.Record(nil)
		}
	}()

	for {
		if shardNum == 0 { // the voter manager isn't running
			if err := p.cluster.updateSide(); err != nil {
				return none, err
			}
		}

		othersHaveLog, missing := p.poll(ctx, shardNum, p.cluster.cfg.Voters, false)
		reason := "all voters must be running to bootstrap the commit log"
		if len(missing) > 0 {
			reason += "; still waiting for " + strings.Join(missing, ", ")
		}

		switch {
		case othersHaveLog && hasMark:
			// This voter has lost nothing: it took part in the bootstrap, and stopped before its first write.
			return none, nil
		case p.cluster.isRegionPlaced():
			return none, errPlaced
		case othersHaveLog:
			r, err := p.cluster.admit(ctx, shardNum, true, 0)
			if err == nil {
				p.cluster.cfg.Logger.Warn("voter has no commit log: waiting for the leader to add it back",
					"shard", shardNum)
				return commitlog.BootstrapPlan{Leader: r.GetLeader(), Term: r.GetTerm()}, nil
			}
			if !errors.Is(err, shard.ErrUnavailable) {
				return none, err
			}
			reason = "this voter lost its commit log, and too few other voters are up to add it back"
		case len(missing) == 0 && len(voters) == 1 && hasMovedLog(p.cluster.cfg.Log.Dir):
			return none, commitlog.ErrNoVoter // other voters have continued the log that this node bootstrapped
		case len(missing) == 0 && voters[0] == p.cluster.cfg.Node:
			if _, missing := p.poll(ctx, shardNum, voters, true); len(missing) == 0 {
				return commitlog.BootstrapPlan{Voters: voters}, f.writeMark()
			}
		}

		failures.Record(errors.New(reason))
		t := time.NewTimer(bootstrapPollInterval)
		select {
		case <-f.started:
			t.Stop()
			return none, nil
		case <-t.C:
		case <-ctx.Done():
			t.Stop()
			return none, errors.Join(errors.New(reason), ctx.Err())
		}
	}
}

// hasMovedLog reports whether a node has moved a log aside.
func hasMovedLog(dir string) bool {
	for _, prefix := range []string{"removed-", "void-"} {
		if found, err := filepath.Glob(filepath.Join(dir, prefix+"*")); err == nil && len(found) > 0 {
			return true
		}
	}
	return false
}

// poll asks all other voters. It reports whether one of them has a log, and which are not ready for the bootstrap. If
// begin is true, voters that are ready start the bootstrap.
func (p raftPeers) poll(
	ctx context.Context, shard int, voters []string, begin bool,
) (othersHaveLog bool, missing []string) {
	nodes := slices.Clone(voters)
	for _, n := range p.cluster.cfg.Members.Nodes() {
		if n.Voter && !slices.Contains(nodes, n.Name) {
			nodes = append(nodes, n.Name) // a voter that was added later, and has a log
		}
	}

	for _, name := range nodes {
		if name == p.cluster.cfg.Node {
			continue
		}
		client, err := p.cluster.client(name)
		if err != nil {
			missing = append(missing, name)
			continue
		}

		pollCtx, cancel := context.WithTimeout(ctx, p.cluster.leaderTimeout())
		reply, err := client.Found(pollCtx, &clusterpb.FoundRequest{Shard: uint32(shard), Begin: begin})
		cancel()
		othersHaveLog = othersHaveLog || reply.GetHas()
		if err != nil || !reply.GetReady() {
			missing = append(missing, name)
		}
	}

	return othersHaveLog, missing
}

// start records durably that the bootstrap has begun, and closes started.
func (f *shardBootstrap) start() error {
	f.starting.Lock()
	defer f.starting.Unlock()

	select {
	case <-f.started:
		return nil
	default:
	}

	if err := f.writeMark(); err != nil {
		return err
	}
	close(f.started)
	return nil
}

// writeMark records durably that this voter took part in the bootstrap.
func (f *shardBootstrap) writeMark() error {
	file, err := os.Create(f.markFile)
	if err != nil {
		return err
	}
	return errors.Join(file.Sync(), file.Close())
}

// Found implements the gRPC service. It tells another voter whether this node has a log, or is ready to bootstrap one.
// If Begin is set, this voter starts the bootstrap.
func (s *service) Found(_ context.Context, q *clusterpb.FoundRequest) (*clusterpb.FoundReply, error) {
	number := int(q.GetShard())
	if local, err := s.cluster.localShard(number); err == nil {
		return &clusterpb.FoundReply{
			Has: !local.IsEmpty(), Ready: local.IsEmpty(), Last: local.LastEntry(),
			Failed:       local.CheckFitness() != nil || local.IsDiskLow() || s.cluster.isLeadershipDeclined(number),
			DiskWaitMs:   new(s.cluster.DiskSpeed().Mean.Milliseconds()),
			FreeReserves: new(s.cluster.freeReserves(local)),
			Committed:    new(local.LastCommitted()),
		}, nil
	}

	s.cluster.mu.Lock()
	f := s.cluster.bootstrapping[number]
	s.cluster.mu.Unlock()

	if s.cluster.IsPlaced() {
		return &clusterpb.FoundReply{}, nil // other voters store the shard
	}
	if f == nil { // this node is not a founder, or has not started to open the shard
		return &clusterpb.FoundReply{Ready: !q.GetBegin() && s.cluster.awaitsFirstShard()}, nil
	}

	if q.GetBegin() {
		if err := f.start(); err != nil {
			return nil, toStatus(err)
		}
	}
	return &clusterpb.FoundReply{Ready: true}, nil
}
