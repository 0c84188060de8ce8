package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/internal/clusterpb"
	"github.com/parley-chat/parley/cluster/internal/placement"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/shard"
)

// placedNodes are the nodes of a region with three replicas of each shard.
type placedNodes struct {
	*nodes
	replaceAfter time.Duration
	networks     map[string]*severableNetwork
	isIndexing   atomic.Bool // no search index gets finished
	trap         atomic.Pointer[moveTrap]
}

// moveTrap stops the controller when a move reaches a stage.
type moveTrap struct {
	stage   logpb.ReplicaMove_Stage
	caught  chan *logpb.ReplicaMove
	release chan struct{}
}

// severableNetwork is a network whose outgoing connections can be cut for good.
type severableNetwork struct {
	transport.Network
	severed context.Context // ends with the network
	sever   context.CancelFunc
}

func (n *severableNetwork) Dial(ctx context.Context, addr string) (net.Conn, error) {
	if n.severed.Err() != nil {
		return nil, net.ErrClosed
	}
	conn, err := n.Network.Dial(ctx, addr)
	if err == nil {
		context.AfterFunc(n.severed, func() { _ = conn.Close() })
	}
	return conn, err
}

func newPlacedNodes(t *testing.T, voters ...string) *placedNodes {
	r := &placedNodes{nodes: newNodes(t, voters...), networks: make(map[string]*severableNetwork)}
	r.replicas = 3
	r.configure = func(cfg *Config) {
		network := &severableNetwork{Network: cfg.Network}
		network.severed, network.sever = context.WithCancel(context.Background())
		cfg.Network, r.networks[cfg.Node] = network, network
		cfg.ReplaceAfter, cfg.beforeStep = r.replaceAfter, r.beforeStep
		cfg.Log.SnapshotEvery, cfg.Log.TrailingEntries, cfg.Log.TruncateBytes = 8, 4, 1<<10 // moves need snapshots
		cfg.IndexProgress = func(int) float64 {
			if r.isIndexing.Load() {
				return 0.5
			}
			return 1
		}
		if os.Getenv("WORLD_LOG") != "" {
			cfg.Logger = slog.New(slog.NewTextHandler(os.Stderr, nil)).With("test", t.Name(), "node", cfg.Node)
		}
	}
	return r
}

func startPlacedNodes(t *testing.T, voters ...string) *placedNodes {
	r := newPlacedNodes(t, voters...)
	r.bootstrap()
	r.settle("a", voters...)
	return r
}

func (r *placedNodes) beforeStep(ctx context.Context, move *logpb.ReplicaMove) {
	if trap := r.trap.Load(); trap != nil && move.GetStage() >= trap.stage && r.trap.CompareAndSwap(trap, nil) {
		trap.caught <- move
		select {
		case <-trap.release:
		case <-ctx.Done():
		}
	}
}

// addUntil adds a voter, and stops the first move at a stage until release is called.
func (r *placedNodes) addUntil(name string, stage logpb.ReplicaMove_Stage) (_ *logpb.ReplicaMove, release func()) {
	trap := &moveTrap{stage: stage, caught: make(chan *logpb.ReplicaMove, 1), release: make(chan struct{})}
	r.trap.Store(trap)
	r.isIndexing.Store(stage == logpb.ReplicaMove_INDEX)
	_, err := r.all[name].AddVoter(r.ctx, name)
	require.NoError(r.t, err)
	r.await("a move at stage "+stage.String(), func() bool { return len(trap.caught) > 0 })
	return <-trap.caught, func() {
		r.isIndexing.Store(false)
		close(trap.release)
	}
}

// crash stops a node without a word to the others.
func (r *placedNodes) crash(name string) {
	r.networks[name].sever()
	r.found[name].Close()
	_ = r.all[name].Close() // its connections are closed already
	delete(r.all, name)
	delete(r.found, name)
}

func (r *placedNodes) await(what string, isDone func() bool) {
	r.t.Helper()
	for !isDone() {
		if !retry.Sleep(r.ctx, 50*time.Millisecond) {
			for name, c := range r.all {
				r.t.Log(name, "has", shardNumbers(c), "and the table", c.Placement())
			}
			r.t.Fatal("still waiting for", what)
		}
	}
}

func shardNumbers(c *Cluster) (numbers []int) {
	for _, s := range c.LocalShards() {
		numbers = append(numbers, s.Number())
	}
	return numbers
}

// settle posts through a node until the shards are balanced over these voters, and checks that nothing was lost.
func (r *placedNodes) settle(node string, voters ...string) {
	r.t.Helper()
	r.await(fmt.Sprint("the shards to settle on ", voters), func() bool {
		if r.said < 900 { // what holds reads
			r.say(node, 1)
		}
		return r.isSettled(node, voters)
	})
	r.holds(node)
}

// isSettled reports whether the table is balanced over these voters, and Raft and the running nodes' disks match it.
func (r *placedNodes) isSettled(node string, voters []string) bool {
	table := r.all[node].Placement()
	if table == nil || table.GetMove() != nil {
		return false
	}
	var counts []int
	for _, name := range voters {
		counts = append(counts, len(table.ShardsOf(name)))
	}
	all, err := r.all[node].Voters(r.ctx)
	require.NoError(r.t, err)
	for i, s := range table.GetShards() {
		var want []commitlog.Voter
		for _, name := range s.GetVoters() {
			if !slices.Contains(voters, name) {
				return false
			}
			want = append(want, commitlog.Voter{Name: name, Votes: true})
		}
		if len(want) != r.replicas || !slices.Equal(all[i].Voters, want) || all[i].Leader != s.GetLeader() {
			return false
		}
	}
	for name, c := range r.all {
		dirs, err := filepath.Glob(filepath.Join(r.data(name), "shard-*"))
		require.NoError(r.t, err)
		if want := table.ShardsOf(name); !slices.Equal(shardNumbers(c), want) || len(dirs) != len(want) {
			return false
		}
	}
	return slices.Max(counts)-slices.Min(counts) <= 1
}

func TestPlacedRegionGrowsAndShrinks(t *testing.T) {
	t.Parallel()
	r := startPlacedNodes(t, "a", "b", "c", "d") // d does not take part in the bootstrap
	r.start("e")
	_, err := r.all["e"].AddVoter(r.ctx, "e")
	require.NoError(t, err)
	r.settle("e", "a", "b", "c", "d", "e")

	for _, name := range []string{"a", "b"} {
		_, err = r.all["e"].RemoveVoter(r.ctx, name)
		require.NoError(t, err)
	}
	_, err = r.all["e"].RemoveVoter(r.ctx, "c")
	require.ErrorContains(t, err, "removing c would leave 2 voters, but each shard needs 3")
	r.settle("a", "c", "d", "e")
	r.await("a and b to leave the pool", func() bool {
		return len(r.all["a"].Placement().GetVoters()) == 3 && !commitlog.Exists(r.data("a"))
	})

	// Other nodes cannot write the table.
	_, err = r.all["a"].Shards()[0].Execute(r.ctx, &logpb.Command{SetPlacement: r.all["a"].Placement()})
	require.ErrorContains(t, err, "only the leader of shard 0 writes it")
}

// A voter that dies before it has its vote holds up no other move, and leaves nothing in Raft's configuration.
func TestMoveIsGivenUpWhenItsTargetDies(t *testing.T) {
	t.Parallel()
	r := startPlacedNodes(t, "a", "b", "c")
	r.start("d")
	move, release := r.addUntil("d", logpb.ReplicaMove_INDEX)
	number := int(move.GetShard())
	members, err := r.all["a"].askLeaderForVoters(r.ctx, number, true)
	require.NoError(t, err)
	require.Contains(t, toVoters(members).Voters, commitlog.Voter{Name: "d"}, "no vote without a search index")
	stale := r.all["d"].Placement()
	r.crash("d")
	release()
	r.settle("a", "a", "b", "c")

	r.start("d") // and a controller that has missed all this cannot add it again
	_, err = (&controller{cluster: r.all["a"]}).step(r.ctx, stale, number)
	require.ErrorIs(t, err, shard.ErrUnavailable)
	r.settle("d", "a", "b", "c", "d")
}

func TestPlacementSurvivesACrashAtEachStage(t *testing.T) {
	slowtest.Mark(t, "check-placement")
	for _, stage := range []logpb.ReplicaMove_Stage{
		logpb.ReplicaMove_COPY, logpb.ReplicaMove_INDEX, logpb.ReplicaMove_PROMOTE, logpb.ReplicaMove_REMOVE,
	} {
		for _, role := range []string{"controller", "leader", "source", "target"} {
			t.Run(stage.String()+"/"+role, func(t *testing.T) {
				t.Parallel()
				r := startPlacedNodes(t, "a", "b", "c")
				r.start("d", "e") // e only serves clients
				move, release := r.addUntil("d", stage)
				var victim string
				r.await("the leaders", func() bool {
					all, err := r.all["e"].Voters(r.ctx)
					require.NoError(t, err)
					victim = map[string]string{
						"controller": all[0].Leader,
						"leader":     all[move.GetShard()].Leader,
						"source":     move.GetFrom(),
						"target":     move.GetTo(),
					}[role]
					return victim != ""
				})
				r.crash(victim)
				release()
				r.say("e", 3)
				r.start(victim)
				r.settle("e", "a", "b", "c", "d")
			})
		}
	}
}

func TestPlacementReplacesAVoterThatStaysDown(t *testing.T) {
	slowtest.Mark(t, "check-placement")
	t.Parallel()
	r := newPlacedNodes(t, "a", "b", "c", "d")
	r.replaceAfter = time.Second
	r.bootstrap()
	r.settle("a", "a", "b", "c", "d")
	lost := r.all["a"].Placement().GetShards()[0].GetLeader()
	rest := slices.DeleteFunc([]string{"a", "b", "c", "d"}, func(name string) bool { return name == lost })
	r.crash(lost)
	r.settle(rest[0], rest...)
	r.start(lost)
	r.settle(lost, "a", "b", "c", "d")
}

func TestPlacementReadmitsAVoterThatLostItsDisk(t *testing.T) {
	slowtest.Mark(t, "check-placement")
	t.Parallel()
	r := startPlacedNodes(t, "a", "b", "c", "d", "e")
	for _, name := range []string{"a", "e"} { // only the first took part in the bootstrap
		r.crash(name)
		require.NoError(t, os.RemoveAll(r.data(name)))
		r.start(name)
		r.settle(name, "a", "b", "c", "d", "e")
	}
}

func TestPlacementBeginsInARegionOfFiveVoters(t *testing.T) {
	slowtest.Mark(t, "check-placement")
	t.Parallel()
	all := []string{"a", "b", "c", "d", "e"}
	r := newPlacedNodes(t, all...)
	r.replicas = 0
	r.bootstrap()
	r.say("a", 10)
	require.False(t, r.all["a"].IsPlaced())
	for _, replicas := range []int{3, 5} {
		r.replicas = replicas
		for _, name := range all {
			r.stop(name)
			r.start(name)
		}
		r.settle("a", all...)
	}
}

func TestPlacementLetsNodesStartWithoutShardZero(t *testing.T) {
	slowtest.Mark(t, "check-placement")
	t.Parallel()
	all := []string{"a", "b", "c", "d", "e", "f", "g", "h", "i"}
	r := startPlacedNodes(t, all...) // each has one replica
	table := r.all["a"].Placement()
	down, restarted := table.GetShards()[0].GetVoters()[:2], table.GetShards()[1].GetVoters()[0]
	for _, name := range append([]string{restarted}, down...) {
		r.crash(name)
	}
	r.start(restarted, "new")
	for _, name := range []string{restarted, "new"} {
		require.True(t, r.all[name].IsPlaced())
		for _, room := range r.rooms[1:] {
			page, err := r.all[name].Shards()[room.Shard(3)].Page(r.ctx, room, state.Query{Limit: 1000})
			require.NoError(t, err)
			require.Len(t, page.Events, 1+r.said)
		}
	}
	voters, err := r.all["new"].Voters(r.ctx)
	require.NoError(t, err)
	require.Empty(t, voters[0].Leader)
	require.NotEmpty(t, voters[1].Leader)
	r.await("shard 0 is leaderless", func() bool { return r.all["new"].IsLeaderless(r.ctx, 0) })
	r.await("shard 1 has a leader", func() bool { return !r.all["new"].IsLeaderless(r.ctx, 1) })
	r.start(down...)
	r.settle("new", all...)
}

func TestPlacementBeginsAgainAfterARecovery(t *testing.T) {
	slowtest.Mark(t, "check-placement")
	t.Parallel()
	r := startPlacedNodes(t, "a", "b", "c")
	cfg := r.all["a"].cfg.Log
	for _, name := range []string{"a", "b", "c"} {
		r.crash(name)
	}
	require.ErrorContains(t, commitlog.Recover(r.ctx, cfg, nil, nil), "no data from b, c")
	cfg.LostVoters = []string{"b", "c"}
	require.NoError(t, commitlog.Recover(r.ctx, cfg, nil, nil))
	r.start("a")
	r.start("b", "c") // with their old logs and tables
	r.settle("b", "a", "b", "c")
}

func TestPlacementSkipsAVoterThatIsLowOnDisk(t *testing.T) {
	slowtest.Mark(t, "check-placement")
	t.Parallel()
	r := newPlacedNodes(t, "a", "b", "c", "d", "e")
	r.change = func(name string, cfg *commitlog.Config) {
		if name == "d" {
			cfg.ReserveBytes = 1 << 60
		}
	}
	r.bootstrap()
	r.settle("a", "a", "b", "c", "e")
}

func TestPlacementPlansNoMoveToAVoterThatIsLowOnDisk(t *testing.T) {
	slowtest.Mark(t, "check-placement")
	t.Parallel()
	r := newPlacedNodes(t, "a", "b", "c")
	r.change = func(name string, cfg *commitlog.Config) {
		if name == "b" {
			cfg.ReserveBytes = 1 << 60
		}
	}
	r.bootstrap()
	r.await("the table", r.all["a"].IsPlaced)
	table := tableOf("abc")
	table.Revision, table.Shards = r.all["a"].Placement().GetRevision(), []*logpb.PlacedShard{{Voters: []string{"a"}}}
	var observed placement.Observed
	r.await("a move to c, although b is first by name", func() bool {
		observed.Voters = map[string]placement.Health{"a": placement.Up, "b": placement.Up, "c": placement.Up}
		err := (&controller{cluster: r.all["a"]}).chooseMove(r.ctx, table, observed)
		return err == nil && table.GetMove().GetTo() == "c"
	})
	require.Equal(t, placement.LowDisk, observed.Voters["b"])
}

func TestPlacementPlansNoMoveThatDoesNotFit(t *testing.T) {
	slowtest.Mark(t, "check-placement")
	t.Parallel()
	const reserve = 1 << 30
	drive := &fakeDisk{FS: vfs.Default}
	drive.free.Store(2*reserve + 1) // not low, but too small for any shard
	r := newPlacedNodes(t, "a", "b", "c")
	r.change = func(name string, cfg *commitlog.Config) {
		if name == "d" {
			cfg.FS, cfg.ReserveBytes = drive, reserve
		}
	}
	r.bootstrap()
	r.start("d") // has no log yet
	r.await("the table", r.all["a"].IsPlaced)
	table := tableOf("ad")
	table.Shards = []*logpb.PlacedShard{{Voters: []string{"a"}}}
	choose := func() error {
		observed := placement.Observed{Voters: map[string]placement.Health{"a": placement.Up, "d": placement.Up}}
		return (&controller{cluster: r.all["a"]}).chooseMove(r.ctx, table, observed)
	}
	r.await("the shard not to fit", func() bool { return errors.Is(choose(), errTargetUnfit) })
	require.Nil(t, table.GetMove())
	drive.free.Store(3 * reserve)
	require.NoError(t, choose())
	require.Equal(t, "d", table.GetMove().GetTo())
}

func TestPlacementKeepsADamagedShardWhileItHasNoMajority(t *testing.T) {
	slowtest.Mark(t, "check-placement")
	t.Parallel()
	r := startPlacedNodes(t, "a", "b", "c")
	for _, name := range []string{"a", "b", "c"} {
		r.crash(name)
	}
	dir := filepath.Join(r.data("a"), "shard-1")
	require.NoError(t, os.RemoveAll(filepath.Join(dir, "raft")))
	r.start("a")
	a := r.all["a"]
	require.ErrorIs(t, a.addReplica(r.ctx, a.currentLog(), 1), shard.ErrUnavailable)
	require.DirExists(t, filepath.Join(dir, "state"))
	r.start("b", "c")
	r.settle("a", "a", "b", "c")
}

func TestFounderOfAPlacedRegionDoesNotBootstrapAgain(t *testing.T) {
	c := &Cluster{bootstrapping: map[int]*shardBootstrap{0: {}}}
	isReady := func() bool {
		reply, err := (&service{cluster: c}).Found(t.Context(), &clusterpb.FoundRequest{})
		require.NoError(t, err)
		return reply.GetReady()
	}
	require.True(t, isReady())
	c.table.Store(tableOf("def"))
	require.False(t, isReady(), "the shard has moved to others")
}

func TestFoundersWaitForVotersThatMayHaveTheShards(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	members := gossip.NewFixed(gossip.Node{Name: "a"})
	founder := &Cluster{bootstrapping: make(map[int]*shardBootstrap), cfg: Config{
		Node: "a", Voters: []string{"a", "b", "c", "d"}, Replicas: 3,
		Members: members, Logger: slog.New(slog.DiscardHandler),
	}}
	founder.cfg.Log.Dir = t.TempDir()
	_, err := raftPeers{founder}.Bootstrap(ctx, 0)
	require.ErrorContains(t, err, "still waiting for b, c, d")

	other := &Cluster{cfg: founder.cfg}
	other.cfg.Node = "d"
	isReady := func() bool {
		reply, err := (&service{cluster: other}).Found(t.Context(), &clusterpb.FoundRequest{})
		require.NoError(t, err)
		return reply.GetReady()
	}
	require.True(t, isReady())
	require.NoError(t, os.MkdirAll(filepath.Join(other.cfg.Log.Dir, "shard-0", "raft"), 0o750))
	require.False(t, isReady(), "it has yet to open its log")
}

func TestOlderBinaryGetsNoShard(t *testing.T) {
	c := &Cluster{cfg: Config{Members: gossip.NewFixed(
		gossip.Node{Name: "new", MaxEntryVersion: state.Version},
		gossip.Node{Name: "old", MaxEntryVersion: state.MinVersion, Version: "v1"},
	)}}
	require.NoError(t, c.checkVersion("new", state.Version))
	require.ErrorContains(t, c.checkVersion("old", state.Version), "node old runs an older version (v1)")
}

func TestLeaderIsFoundWithAnOutdatedTable(t *testing.T) {
	replica, other := &voter{}, &voter{}
	b, _ := serve(t, "b", replica)
	c, _ := serve(t, "c", other)
	cluster := shardAmongVoters(t, b, c).cluster
	cluster.table.Store(&logpb.Placement{Shards: []*logpb.PlacedShard{{Voters: []string{"b", "gone"}}}})
	replicas, others := cluster.candidates(0)
	require.Equal(t, [][]string{{"b"}, {"c"}}, [][]string{replicas, others})
	other.leads.Store(true)
	leader, err := cluster.Leader(t.Context(), 0)
	require.NoError(t, err)
	require.Equal(t, "c", leader)
}
