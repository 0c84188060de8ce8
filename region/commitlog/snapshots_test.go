package commitlog

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/internal/raftlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// voters has the voters of a log with one shard, in one process.
type voters struct {
	admittedAt uint64 // BootstrapPlan.Committed for voters that are admitted

	t    testing.TB
	ctx  context.Context // ends when the test has taken so long that it would never end
	dir  string
	conv event.Conv
	said []string // accepted messages

	mu    sync.Mutex
	links map[string]*raft.InmemTransport // of running voters
	logs  map[string]*Log

	unannouncedFrom  atomic.Uint64                  // leaders do not announce the commit of entries from this one on, unless it is 0
	promotionOnlyFor atomic.Value                   // a name: other followers receive no change of the voters that gives it a vote
	largest          atomic.Int64                   // size of the largest request that a leader has sent
	change           func(name string, cfg *Config) // changes the configuration of a voter before its start; may be nil
}

// voter implements Peers for one voter.
type voter struct {
	*voters
	name string
}

func (v voter) CheckCurrent(LogID) error { return nil }

func (v voter) Bootstrap(context.Context, int) (BootstrapPlan, error) {
	if v.said != nil {
		var b BootstrapPlan
		err := v.led(func(l *Leader) error {
			a, err := l.AdmitVoter(v.name, true, 0)
			b = BootstrapPlan{Leader: l.shard.name, Term: a.Term, Committed: v.admittedAt}
			return err
		})
		return b, err
	}
	if v.name == "n1" {
		return BootstrapPlan{Voters: []string{"n1", "n2", "n3"}}, nil
	}
	return BootstrapPlan{}, nil
}

func (v voter) Transport(int, func() int64) Transport {
	_, mine := raft.NewInmemTransport(raft.ServerAddress(v.name))
	v.mu.Lock()
	defer v.mu.Unlock()
	for name, other := range v.links {
		mine.Connect(raft.ServerAddress(name), other)
		other.Connect(raft.ServerAddress(v.name), mine)
	}
	v.links[v.name] = mine
	return silentTransport{mine, v.voters}
}

// newVoters starts three voters and creates a room.
func newVoters(t *testing.T) *voters { return newVotersWith(t, nil) }

func newVotersWith(t testing.TB, change func(name string, cfg *Config)) *voters {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	v := &voters{t: t, ctx: ctx, change: change, dir: t.TempDir(), conv: event.NewRoom(), links: make(map[string]*raft.InmemTransport), logs: make(map[string]*Log)}
	t.Cleanup(func() {
		cancel()
		for name := range v.logs {
			v.stop(name)
		}
	})
	for _, name := range []string{"n1", "n2", "n3"} {
		v.start(name)
	}
	members := []event.Member{{User: "ann", Home: "us-east"}}
	v.do(&logpb.Command{CreateConversation: &logpb.ConversationChange{Conv: v.conv[:], By: "ann", Kind: event.ConvRoom, Members: logpb.FromMembers(members)}})
	return v
}

func (v *voters) start(name string) *Shard {
	v.t.Helper()
	l, err := Open(v.ctx, v.config(name))
	require.NoError(v.t, err)
	v.logs[name] = l
	return l.Shards()[0]
}

func (v *voters) config(name string) Config {
	cfg := Config{
		Region: "us-east", Dir: filepath.Join(v.dir, name), Shards: 1, Node: name, Peers: voter{v, name},
		SegmentBytes: segmentBytes, SnapshotEvery: 10, TrailingEntries: 1, Logger: slog.New(slog.DiscardHandler),
	}
	if v.change != nil {
		v.change(name, &cfg)
	}
	return cfg
}

func (v *voters) stop(name string) {
	v.mu.Lock()
	delete(v.links, name)
	for _, other := range v.links {
		other.Disconnect(raft.ServerAddress(name))
	}
	v.mu.Unlock()
	l := v.logs[name]
	delete(v.logs, name)
	require.NoError(v.t, l.Close())
}

// leader waits until there is a leader. All retries call it, so its timeout ends a test that hangs.
func (v *voters) leader() *Leader {
	v.t.Helper()
	ctx, cancel := context.WithCancel(v.ctx)
	defer cancel()
	found := make(chan *Leader, len(v.logs))
	for _, l := range v.logs {
		s := l.Shard(0)
		if s == nil {
			continue
		}
		go func() {
			if leader, err := s.WaitLeadership(ctx); err == nil {
				found <- leader
			}
		}()
	}
	if v.ctx.Err() == nil {
		select {
		case leader := <-found:
			return leader
		case <-v.ctx.Done():
		}
	}
	for name, l := range v.logs {
		v.t.Log(name, l.Shards()[0].raft.Stats())
	}
	v.t.Fatal("the voters have not come to what the test waits for")
	return nil
}

// do writes a command through the present leader.
func (v *voters) do(cmd *logpb.Command) {
	v.t.Helper()
	for {
		r, err := v.leader().AppendSync(context.Background(), cmd)
		if errors.Is(err, ErrUnavailable) {
			continue // the outcome is unknown; the key prevents a duplicate
		}
		require.NoError(v.t, err)
		require.Nil(v.t, r.Refusal)
		return
	}
}

func (v *voters) say(events int) {
	v.t.Helper()
	for range events {
		text := fmt.Sprint("message ", len(v.said))
		v.do(say(v.conv, "ann", text, text))
		v.said = append(v.said, text)
	}
}

// cut writes until none of the running voters has the entries that a stopped one lacks.
func (v *voters) cut(stopped string) {
	v.t.Helper()
	last := v.last(stopped)
	for _, l := range v.logs {
		s := l.Shards()[0]
		for {
			first, err := s.wal.FirstIndex()
			require.NoError(v.t, err)
			if first > last+1 {
				break
			}
			v.say(3)
			_ = s.raft.Snapshot().Error() // fails while a follower still needs entries
		}
	}
}

// last returns the last entry in the log of a stopped voter.
func (v *voters) last(name string) uint64 {
	v.t.Helper()
	log, err := raftlog.Open(filepath.Join(v.dir, name, "shard-0", "raft"), raftlog.Config{SegmentBytes: segmentBytes})
	require.NoError(v.t, err)
	last, err := log.LastIndex()
	require.NoError(v.t, errors.Join(err, log.Close()))
	return last
}

// lead makes a voter the leader. For that it must have all entries.
func (v *voters) lead(name string) *Leader {
	v.t.Helper()
	for {
		l := v.leader()
		if l.shard.name == name {
			return l
		}
		_ = l.shard.raft.LeadershipTransferToServer(raft.ServerID(name), raft.ServerAddress(name)).Error() // repeated after an error
	}
}

// holds checks that a state has all accepted messages, once and in order.
func (v *voters) holds(r state.Reader) {
	v.t.Helper()
	events, more, err := r.Page(v.conv, state.Query{Forward: true, Limit: 10_000})
	require.NoError(v.t, err)
	require.False(v.t, more)
	texts := make([]string, 0, len(events))
	for _, e := range events[1:] { // without the creation of the room
		texts = append(texts, e.Text)
	}
	require.Equal(v.t, v.said, texts)
	rows, err := r.Rows(0, 10_000)
	require.NoError(v.t, err)
	require.Len(v.t, rows, len(events))
}

// A voter that lacks entries which the others have truncated receives a copy of the state, and can lead afterwards.
func TestVoterBroughtUpBySnapshot(t *testing.T) {
	t.Parallel()
	v := newVoters(t)
	v.say(5)
	v.stop("n3")
	v.cut("n3")
	v.start("n3")
	v.say(5)
	leader := v.lead("n3")
	v.holds(leader.Reader)
	v.say(5)
	v.holds(v.lead("n3").Reader)
	require.Equal(t, v.lead("n3").LastRow(), uint64(len(v.said)+1))

	v.stop("n3")
	v.start("n3")
	v.holds(v.lead("n3").Reader)
}

// A voter that stops between receiving and restoring a snapshot starts with the received state, even if its former
// state is lost.
func TestReceivedSnapshotIsRestoredAfterRestart(t *testing.T) {
	t.Parallel()
	v := newVoters(t)
	v.say(5)
	v.stop("n3")
	v.cut("n3")

	leader := v.leader().shard.raft
	taken := leader.Snapshot()
	require.NoError(t, taken.Error())
	meta, content, err := taken.Open()
	require.NoError(t, err)
	require.ErrorContains(t, leader.Snapshot().Error(), raft.ErrNothingNewToSnapshot.Error(), "the log is cut while a copy is sent")
	dir := filepath.Join(v.dir, "n3", "shard-0")
	received := &snapshots{fs: vfs.Default, dir: filepath.Join(dir, "snapshots")}
	receive(t, received, meta, content)
	require.NoError(t, content.Close())
	require.NoError(t, os.RemoveAll(filepath.Join(dir, "state")))

	n3 := v.start("n3")
	v.holds(n3.state.Reader)
	v.say(5)
	v.holds(v.lead("n3").Reader)
}

// receive stores a snapshot like Raft does when the leader sends one.
func receive(t *testing.T, s *snapshots, meta *raft.SnapshotMeta, content io.Reader) string {
	t.Helper()
	k, err := s.Create(meta.Version, meta.Index, meta.Term, meta.Configuration, meta.ConfigurationIndex, nil)
	require.NoError(t, err)
	n, err := io.Copy(k, content)
	require.NoError(t, err)
	require.Equal(t, meta.Size, n)
	require.NoError(t, k.Close())
	return k.ID()
}

// Whenever the power fails while a snapshot is received and restored, the voter starts with the state before or after
// it.
func TestPowerFailureDuringRestoreLeavesAWholeState(t *testing.T) {
	t.Parallel()
	logger := slog.New(slog.DiscardHandler)
	open := func(fs vfs.FS) (*state.State, *snapshots) {
		st, err := state.Open(engine.Config{Dir: "state", Region: "us-east", FS: fs, Logger: logger})
		require.NoError(t, err)
		log := raft.NewInmemStore()
		require.NoError(t, log.StoreLog(&raft.Log{Index: 1}))
		s, err := openSnapshots(fs, "snapshots", st, log, logger)
		require.NoError(t, err)
		return st, s
	}
	apply := func(st *state.State, upto uint64) {
		for i := uint64(1); i <= upto; i++ {
			e := &logpb.Entry{Bootstrap: &logpb.Bootstrap{Origin: "us-east.1", Shards: 1}}
			if i > 1 {
				e = &logpb.Entry{Commands: []*logpb.Command{{RegisterUser: &logpb.UserHome{User: fmt.Sprint("user", i), Home: "us-east"}}}}
			}
			_, _, err := st.Apply([]state.Entry{{Index: i, Decoded: e}})
			require.NoError(t, err)
		}
	}
	mark := func(s *snapshots, index uint64) *raft.SnapshotMeta {
		k, err := s.Create(1, index, 1, raft.Configuration{}, 1, nil)
		require.NoError(t, err)
		require.NoError(t, k.Close())
		list, err := s.List()
		require.NoError(t, err)
		require.Equal(t, index, list[0].Index)
		return list[0]
	}
	const before, after = 10, 100
	leader, sent := open(vfs.NewMem())
	defer func() { require.NoError(t, leader.Close()) }()
	apply(leader, after)
	meta, content, err := sent.Open(mark(sent, after).ID)
	require.NoError(t, err)

	disk := vfs.NewCrashableMem()
	var (
		mu       sync.Mutex // Pebble removes files in the background
		watched  bool
		failures []*vfs.MemFS
	)
	watch := func(on bool) {
		mu.Lock()
		defer mu.Unlock()
		watched = on
	}
	st, s := open(errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		switch op.Kind {
		case errorfs.OpFileSync, errorfs.OpRename, errorfs.OpRemove, errorfs.OpLink:
			mu.Lock()
			defer mu.Unlock()
			if watched {
				failures = append(failures, disk.CrashClone(vfs.CrashCloneCfg{}))
			}
		default:
		}
		return nil
	})))
	apply(st, before)
	mark(s, before)
	watch(true)
	_, arrived, err := s.Open(receive(t, s, meta, content))
	require.NoError(t, err)
	require.NoError(t, s.restore(arrived))
	require.NoError(t, errors.Join(arrived.Close(), content.Close()))
	watch(false)
	failures = append(failures, disk.CrashClone(vfs.CrashCloneCfg{}))
	require.NoError(t, st.Close())

	found := make(map[uint64]int)
	for _, fs := range failures {
		st, s := open(fs)
		now, err := st.Meta()
		require.NoError(t, err)
		list, err := s.List()
		require.NoError(t, err)
		require.GreaterOrEqual(t, now.GetApplied(), list[0].Index)
		home, err := st.Home(fmt.Sprint("user", now.GetApplied()))
		require.NoError(t, err)
		require.Equal(t, "us-east", home)
		found[list[0].Index]++
		require.NoError(t, st.Close())
	}
	require.Len(t, found, 2, "%v", found)
	require.NotZero(t, found[before])
	require.NotZero(t, found[after])
}

func TestLogIsKeptForTheReceiverOfSlowCopy(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		fs, logger := vfs.NewMem(), slog.New(slog.DiscardHandler)
		st, err := state.Open(engine.Config{Dir: "state", Region: "us-east", FS: fs, Logger: logger})
		require.NoError(t, err)
		defer func() { require.NoError(t, st.Close()) }()
		s, err := openSnapshots(fs, "snapshots", st, raft.NewInmemStore(), logger)
		require.NoError(t, err)
		require.NoError(t, s.flushAndMark(raft.SnapshotMeta{Index: 1}))

		sendSlowly := func() {
			_, sent, err := s.Open("")
			require.NoError(t, err)
			time.Sleep(time.Minute) // virtual time
			_, err = io.Copy(io.Discard, sent)
			require.NoError(t, errors.Join(err, sent.Close()))
		}
		sendSlowly()
		sendSlowly()
		require.NoError(t, s.flushAndMark(raft.SnapshotMeta{Index: 2}), "the receiver keeps failing")

		sendSlowly()
		time.Sleep(time.Minute - time.Second) // virtual time
		require.ErrorContains(t, s.flushAndMark(raft.SnapshotMeta{Index: 3}), "postponed")
		time.Sleep(time.Second) // virtual time
		require.NoError(t, s.flushAndMark(raft.SnapshotMeta{Index: 3}))
	})
}
