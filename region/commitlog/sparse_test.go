package commitlog

import (
	"context"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
)

// stubPeers implements Peers for a voter that reaches no other.
type stubPeers struct {
	bootstrap func(context.Context) (BootstrapPlan, error)
	current   func(LogID) error
}

func (stubPeers) Transport(int, func() int64) Transport {
	_, transport := raft.NewInmemTransport("us-east")
	return transport
}

func (p stubPeers) Bootstrap(ctx context.Context, _ int) (BootstrapPlan, error) {
	return p.bootstrap(ctx)
}

func (p stubPeers) CheckCurrent(id LogID) error {
	if p.current == nil {
		return nil
	}
	return p.current(id)
}

func admitted(context.Context) (BootstrapPlan, error) {
	return BootstrapPlan{Leader: "other", Term: 7}, nil
}

func configWith(dir string, peers Peers) Config {
	return Config{Region: "us-east", Dir: dir, Shards: 1, Peers: peers, SegmentBytes: segmentBytes, Logger: discard}
}

func numbersOf(l *Log) (numbers []int) {
	for _, s := range l.Shards() {
		numbers = append(numbers, s.Number())
	}
	return numbers
}

func TestSparseLogKeepsItsIdentityWithoutShardZero(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	l := open(t, dir, 3)
	id := l.ID()
	require.NoError(t, l.DropShard(0))
	require.NoError(t, l.DropShard(0), "it is idempotent")
	require.ErrorContains(t, l.DropShard(3), "want 0 to 2")
	require.NoDirExists(t, filepath.Join(dir, "shard-0"))
	require.Nil(t, l.Shard(0))
	require.NoError(t, l.Close())
	require.ErrorIs(t, l.DropShard(1), ErrUnavailable)

	l, err := Open(t.Context(), configWith(dir, stubPeers{}))
	require.NoError(t, err)
	require.Equal(t, []int{1, 2}, numbersOf(l))
	require.Equal(t, 3, l.ShardCount())
	require.Equal(t, id, l.ID())
	require.Empty(t, l.Lost())
	require.NoError(t, l.Close())

	owner, err := os.ReadFile(filepath.Join(dir, ownerFile))
	require.NoError(t, err)
	require.NotEqual(t, "us-east us-east\n", string(owner), "a released binary would open the log")

	_, err = Open(t.Context(), configWith(dir, stubPeers{current: func(checked LogID) error {
		require.Equal(t, id, checked)
		return ErrSuperseded
	}}))
	require.ErrorIs(t, err, ErrSuperseded)
	_, err = MoveAside(dir, "void")
	require.NoError(t, err)
	require.False(t, Exists(dir))
	require.Len(t, MovedAside(dir), 1)
	require.NoError(t, open(t, dir, 1).Close())
	require.NoError(t, open(t, dir, 1).Close(), "the owner of the sparse log does not outlive it")
}

func TestSparseLogTellsLostShardsFromDroppedOnes(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	l := open(t, dir, 4)
	require.NoError(t, l.MakeSparse())
	require.NoError(t, l.setHeld(0, false)) // as if DropShard had crashed
	require.NoError(t, l.Close())
	for _, name := range []string{"shard-0/state", "shard-1", "shard-2/raft"} {
		require.NoError(t, os.RemoveAll(filepath.Join(dir, name)))
	}

	admissions := 0
	l, err := Open(t.Context(), configWith(dir, stubPeers{bootstrap: func(ctx context.Context) (BootstrapPlan, error) {
		admissions++
		return admitted(ctx)
	}}))
	require.NoError(t, err)
	require.Zero(t, admissions, "Open must not wait for the leader of a lost shard")
	require.Equal(t, []int{3}, numbersOf(l))
	require.Equal(t, []int{1, 2}, l.Lost())
	require.NoDirExists(t, filepath.Join(dir, "shard-0"))

	require.NoError(t, l.DropShard(1))
	require.NoError(t, l.AddShard(t.Context(), 2))
	require.NoError(t, l.AddShard(t.Context(), 2), "it is idempotent")
	require.Equal(t, 1, admissions)
	require.Equal(t, []int{2, 3}, numbersOf(l))
	require.Empty(t, l.Lost())
	require.Zero(t, l.Shard(2).Status().Applied, "the state that outlived its Raft log is gone")
	require.EqualValues(t, 7, l.Shard(2).raft.CurrentTerm(), "it cannot vote again in an earlier term")
	require.NoError(t, l.Close())

	require.NoError(t, os.WriteFile(filepath.Join(dir, manifestFile), []byte(`{"shards":4}`), 0o600))
	_, err = Open(t.Context(), configWith(dir, stubPeers{}))
	require.ErrorContains(t, err, "shards.json is damaged")
	require.NoError(t, os.Remove(filepath.Join(dir, manifestFile)))
	_, err = Open(t.Context(), configWith(dir, stubPeers{}))
	require.ErrorContains(t, err, "shards.json is missing")
	require.DirExists(t, filepath.Join(dir, "shard-3"))
}

func TestAddShardNeverCreatesAShard(t *testing.T) {
	t.Parallel()
	dir, id := t.TempDir(), LogID{FirstOrigin: "us-east.1", BootstrappedAt: 1}
	plans, waiting := make(chan BootstrapPlan, 1), make(chan struct{})
	cfg := configWith(dir, stubPeers{bootstrap: func(ctx context.Context) (BootstrapPlan, error) {
		if len(plans) > 0 {
			return <-plans, nil
		}
		close(waiting)
		<-ctx.Done()
		return BootstrapPlan{}, ctx.Err()
	}})
	l, err := CreateSparse(t.Context(), cfg, id, 12)
	require.NoError(t, err)
	for _, plan := range []BootstrapPlan{{}, {Voters: []string{"us-east"}}} {
		plans <- plan
		require.ErrorIs(t, l.AddShard(t.Context(), 5), errNotAdmitted)
		require.NoDirExists(t, filepath.Join(dir, "shard-5"))
	}
	added := make(chan error)
	go func() { added <- l.AddShard(t.Context(), 5) }()
	<-waiting
	require.NoError(t, l.DropShard(6), "another shard does not wait")
	require.NoError(t, l.Close())
	require.ErrorIs(t, <-added, context.Canceled)

	_, err = CreateSparse(t.Context(), cfg, id, 12)
	require.ErrorContains(t, err, "already contains a commit log")
	l, err = Open(t.Context(), cfg)
	require.NoError(t, err)
	require.Empty(t, l.Shards(), "a sparse log without shards is not bootstrapped")
	require.Equal(t, id, l.ID())
	_, err = l.Retire("removed")
	require.NoError(t, err)
	require.Empty(t, MovedAside(dir), "there is nothing for an operator to delete")
}

func TestReadersOfADroppedShardEnd(t *testing.T) {
	t.Parallel()
	l := open(t, t.TempDir(), 1)
	defer func() { require.NoError(t, l.Close()) }()
	s, leader := l.Shard(0), shardOf(t, l, room(t, l))
	feed, err := leader.Feed(leader.LastRow(), "")
	require.NoError(t, err)
	defer feed.Close()

	var (
		running          sync.WaitGroup
		readErr, feedErr error
		reading          = make(chan struct{})
	)
	running.Go(func() {
		readErr = leader.Read(func(view LeaderView) error {
			close(reading)
			for s.acquire() { // nested, until the shard is being dropped
				s.release()
			}
			_, err := view.Meta()
			return err
		})
	})
	running.Go(func() {
		for feedErr == nil {
			_, feedErr = feed.Next(t.Context())
		}
	})
	<-reading
	require.NoError(t, l.DropShard(0))
	running.Wait()
	require.NoError(t, readErr, "the state stays open for a read that has begun")
	require.ErrorIs(t, feedErr, ErrUnavailable)

	<-s.Done()
	require.ErrorIs(t, leader.Read(func(LeaderView) error { return nil }), ErrUnavailable)
	_, err = leader.Feed(0, "")
	require.ErrorIs(t, err, ErrUnavailable)
	_, err = leader.Origin()
	require.ErrorIs(t, err, ErrUnavailable)
	_, err = leader.Copy()
	require.ErrorIs(t, err, ErrUnavailable)
	_, err = s.WaitLeadership(t.Context())
	require.ErrorIs(t, err, ErrUnavailable)
	require.ErrorIs(t, s.Purge(t.Context(), Deletion{Entry: 1}), ErrUnavailable)
}

func TestShardThatWasDroppedReturnsWithoutAVote(t *testing.T) {
	t.Parallel()
	v := newVoters(t)
	v.say(5)
	v.lead("n3") // so that it has the bootstrap
	v.remove("n3")
	n3 := v.logs["n3"]
	require.NoError(t, n3.DropShard(0))
	require.ErrorIs(t, n3.AddShard(v.ctx, 0), ErrNoVoter)
	v.say(5)

	require.NoError(t, v.led(func(l *Leader) error { return l.AddVoter("n3") }))
	require.NoError(t, n3.AddShard(v.ctx, 0))
	voters, err := v.leader().shard.Voters()
	require.NoError(t, err)
	require.Contains(t, voters, Voter{"n3", false})
	v.admit("n3")
	v.stop("n3")
	v.start("n3")
	v.holds(v.lead("n3").Reader)
}

// closeRecorder is Peers with a single transport, which notes that it was closed.
type closeRecorder struct {
	stubPeers
	*raft.InmemTransport
	isClosed bool
}

func (r *closeRecorder) Transport(int, func() int64) Transport { return r }

func (r *closeRecorder) Close() error {
	r.isClosed = true
	return r.InmemTransport.Close()
}

func TestFailedStartClosesTheTransport(t *testing.T) {
	t.Parallel()
	peers := &closeRecorder{}
	_, peers.InmemTransport = raft.NewInmemTransport("us-east")
	peers.bootstrap = func(context.Context) (BootstrapPlan, error) {
		return BootstrapPlan{Voters: []string{"us-east", "us-east"}}, nil
	}

	_, err := Open(t.Context(), configWith(t.TempDir(), peers))
	require.ErrorContains(t, err, "duplicate ID")
	require.True(t, peers.isClosed)
}
