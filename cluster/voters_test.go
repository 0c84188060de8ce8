package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/internal/clusterpb"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// nodes has the nodes of a region in one process. Its log has three shards.
type nodes struct {
	t     *testing.T
	ctx   context.Context // ends when the test has taken so long that it would never end
	dir   string
	first []string // nodes that bootstrapped the log
	all   map[string]*Cluster
	found map[string]*gossip.Members
	clock map[string]*clock.Settable
	rooms []event.Conv // one in each shard
	said  int          // number of messages in each room

	change    func(name string, cfg *commitlog.Config) // may be nil
	configure func(*Config)                            // may be nil
	replicas  int
	// connect returns the networks of a node. Nil means real sockets.
	connect func(name string) (transport.Network, memberlist.Transport)
}

func startNodes(t *testing.T, founders ...string) *nodes { return startNodesWith(t, nil, founders...) }

// startNodesWith starts nodes after change has changed the configuration of each log.
func startNodesWith(t *testing.T, change func(name string, cfg *commitlog.Config), founders ...string) *nodes {
	r := newNodes(t, founders...)
	r.change = change
	r.bootstrap()
	return r
}

// runningRegions bounds the regions that run at the same time. With the race detector and half a core, the idle work of
// six regions leaves none of them the time to finish an election.
var runningRegions = make(chan struct{}, 2)

func newNodes(t *testing.T, founders ...string) *nodes {
	runningRegions <- struct{}{}
	t.Cleanup(func() { <-runningRegions })
	ctx, cancel := context.WithTimeout(t.Context(), 6*time.Minute) // only ends a hang, even on a starved machine
	r := &nodes{t: t, ctx: ctx, dir: t.TempDir(), first: founders, all: make(map[string]*Cluster), found: make(map[string]*gossip.Members), clock: make(map[string]*clock.Settable)}
	t.Cleanup(func() {
		cancel()
		for name := range r.all {
			r.stop(name)
		}
	})
	return r
}

// bootstrap starts the first nodes, and creates the rooms.
func (r *nodes) bootstrap() {
	r.start(r.first...)
	for shard := range 3 {
		room := event.NewRoom()
		for room.Shard(3) != shard {
			room = event.NewRoom()
		}
		r.rooms = append(r.rooms, room)
		members := []event.Member{{User: "ann", Home: "us-east", Role: event.RoleOwner}}
		r.do("a", room, &logpb.Command{CreateConversation: &logpb.ConversationChange{Conv: room[:], By: "ann", Kind: event.ConvRoom, Members: logpb.FromMembers(members)}})
	}
}

// start starts nodes, and waits until they can serve clients.
func (r *nodes) start(names ...string) {
	r.t.Helper()
	type started struct {
		name string
		c    *Cluster
		err  error
	}
	ready := make(chan started, len(names))
	for _, name := range names {
		logger := slog.New(slog.DiscardHandler)
		network, packets := transport.TCP(), memberlist.Transport(nil)
		if r.connect != nil {
			network, packets = r.connect(name)
		}
		port, err := network.Listen(r.ctx, "127.0.0.1:0")
		require.NoError(r.t, err)
		cfg := gossip.Config{
			Region: "us-east", Listen: "127.0.0.1:0", Transport: packets, Logger: logger,
			Node: gossip.Node{Name: name, Peer: port.Addr().String(), Version: "test", MaxEntryVersion: state.Version, Replicas: r.replicas},
		}
		for _, m := range r.found {
			cfg.Join = append(cfg.Join, m.Addr())
		}
		m, err := gossip.Start(cfg)
		require.NoError(r.t, err)
		r.found[name] = m
		clock := &clock.Settable{}
		r.clock[name] = clock
		log := commitlog.Config{Region: "us-east", Dir: r.data(name), Shards: 3, SegmentBytes: 1 << 20, Now: clock.Now, Logger: logger}
		if r.change != nil {
			r.change(name, &log)
		}
		node := Config{
			Node: name, Members: m, Network: network, Listener: port, Server: rpc.NewServer(), Voters: r.first,
			Replicas: r.replicas, Log: log, ManageInterval: 50 * time.Millisecond, Logger: logger,
		}
		if r.configure != nil {
			r.configure(&node)
		}
		go func() {
			c, err := Start(r.ctx, node)
			ready <- started{name, c, err}
		}()
	}
	for range names {
		s := <-ready
		require.NoError(r.t, s.err, s.name)
		r.all[s.name] = s.c
	}
}

func (r *nodes) data(name string) string { return filepath.Join(r.dir, name) }

func (r *nodes) stop(name string) {
	r.found[name].Leave(context.Background())
	require.NoError(r.t, r.all[name].Close())
	delete(r.all, name)
	delete(r.found, name)
}

// do writes a command through a node.
func (r *nodes) do(node string, room event.Conv, cmd *logpb.Command) {
	r.t.Helper()
	for {
		result, err := r.all[node].Shards()[room.Shard(3)].AppendSync(r.ctx, cmd)
		if errors.Is(err, shard.ErrUnavailable) {
			require.True(r.t, retry.Sleep(r.ctx, retryDelay), "through %s: %v", node, err)
			continue // the outcome is unknown; the key prevents a duplicate
		}
		require.NoError(r.t, err)
		require.Nil(r.t, result.Refusal)
		return
	}
}

// say posts messages in each room, through a node.
func (r *nodes) say(node string, times int) {
	r.t.Helper()
	for range times {
		r.said++
		for _, room := range r.rooms {
			text := fmt.Sprint("message ", r.said)
			r.do(node, room, &logpb.Command{PostEvent: &logpb.Event{Conv: room[:], From: "ann", Key: text, Kind: event.KindMessage, Text: text}})
		}
	}
}

// holds checks through a node that all messages exist once.
func (r *nodes) holds(node string) {
	r.t.Helper()
	for _, room := range r.rooms {
		page, err := r.all[node].Shards()[room.Shard(3)].Page(r.ctx, room, state.Query{Limit: 1000})
		require.NoError(r.t, err)
		require.Len(r.t, page.Events, 1+r.said)
	}
}

// until waits until the voters of all shards satisfy a condition, as a node reports them.
func (r *nodes) until(node, want string, right func(shard int, v Voters) bool) {
	r.t.Helper()
	ctx, cancel := context.WithTimeout(r.ctx, time.Minute) // much longer than necessary; the error shows what is wrong
	defer cancel()
	for {
		all, err := r.all[node].Voters(ctx)
		wrong := err != nil
		for shard, v := range all {
			wrong = wrong || !right(shard, v)
		}
		if !wrong {
			return
		}
		if !retry.Sleep(ctx, 10*time.Millisecond) {
			r.t.Fatalf("%s; the voters are %+v, %v", want, all, err)
		}
	}
}

// vote waits until all shards have exactly these voters.
func (r *nodes) vote(node string, names ...string) {
	r.t.Helper()
	want := make([]commitlog.Voter, len(names))
	for i, name := range names {
		want[i] = commitlog.Voter{Name: name, Votes: true}
	}
	r.until(node, fmt.Sprint("want ", names), func(_ int, v Voters) bool { return slices.Equal(v.Voters, want) })
}

// A voter that has lost its disk is admitted again, and then forms a majority with any other. Leaderships are
// distributed over the voters whenever all are present.
func TestVoterRejoinsAfterLosingItsDisk(t *testing.T) {
	t.Parallel()
	r := startNodes(t, "a", "b", "c")
	spread := func(shard int, v Voters) bool { return v.Leader == string(rune('a'+shard)) }
	r.until("a", "want each to lead one", spread)
	r.say("a", 10)
	r.stop("c")
	require.NoError(t, os.RemoveAll(r.data("c")))
	r.say("a", 10)
	r.start("c")
	r.vote("c", "a", "b", "c")
	r.until("a", "want each to lead one", spread)
	r.stop("a")
	r.say("c", 10)
	r.holds("b")
}

// The only voter that bootstrapped a log, which others have too by now, does not bootstrap another one when it has
// lost its disk.
func TestFirstVoterWithoutDiskDoesNotBootstrapAgain(t *testing.T) {
	t.Parallel()
	r := startNodes(t, "a")
	r.start("b", "c")
	for _, name := range []string{"b", "c"} {
		_, err := r.all["a"].AddVoter(t.Context(), name)
		require.NoError(t, err)
	}
	r.vote("a", "a", "b", "c")
	r.say("a", 10)
	r.stop("a")
	require.NoError(t, os.RemoveAll(r.data("a")))
	r.start("a")
	r.vote("a", "a", "b", "c")
	r.stop("b")
	r.say("a", 10)
	r.holds("a")
}

// An operator replaces a voter with another node. The removed one moves its log aside and continues to serve clients.
func TestReplaceVoter(t *testing.T) {
	t.Parallel()
	r := startNodes(t, "a", "b", "c")
	r.say("a", 10)
	r.start("d")
	r.vote("d", "a", "b", "c")
	r.holds("d")
	_, err := r.all["d"].AddVoter(t.Context(), "e")
	require.ErrorContains(t, err, "node e is down or unreachable: start it first")
	_, err = r.all["d"].AddVoter(t.Context(), "d")
	require.NoError(t, err)
	r.vote("d", "a", "b", "c", "d")
	_, err = r.all["d"].RemoveVoter(t.Context(), "a")
	require.NoError(t, err)
	r.vote("a", "b", "c", "d")
	for commitlog.Exists(r.data("a")) {
		require.True(t, retry.Sleep(r.ctx, 10*time.Millisecond), "the log of a is still there")
	}
	r.say("a", 10)
	r.holds("a")

	r.stop("a")
	r.start("a")                           // with its former configuration, and not as a voter
	require.NoError(t, r.all["c"].Close()) // it crashes: the others still see it as present
	delete(r.all, "c")
	_, err = r.all["a"].RemoveVoter(t.Context(), "d")
	require.ErrorContains(t, err, "removing this voter would leave b, c without a majority, because c is down")
	r.say("a", 10)
	r.holds("d")
}

// A leader that steps down to be removed does not get the shard back, although it is the preferred leader.
func TestVoterThatIsBeingRemovedDeclinesLeadership(t *testing.T) {
	t.Parallel()
	r := startNodes(t, "a", "b")
	a, err := r.all["b"].client("a")
	require.NoError(t, err)
	declines := func(shard uint32) bool {
		reply, err := a.Found(r.ctx, &clusterpb.FoundRequest{Shard: shard})
		require.NoError(t, err)
		return reply.GetFailed()
	}
	for !declines(0) { // the request has no effect while a does not lead
		require.True(t, retry.Sleep(r.ctx, 10*time.Millisecond), "a still accepts the leadership")
		_, err := a.Voters(r.ctx, &clusterpb.VotersRequest{Shard: 0, Remove: "a"})
		require.ErrorIs(t, fromStatus(err), shard.ErrUnavailable)
	}
	require.False(t, declines(2), "other shards are not affected")
}
