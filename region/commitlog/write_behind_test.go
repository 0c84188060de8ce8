package commitlog

import (
	"errors"
	"io"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// syncTime is how long a slow disk takes for a sync.
const syncTime = 40 * time.Millisecond

var errDiskFailed = errors.New("the disk has failed")

// slowStore is a log on a slow disk. It has entries only once their sync has ended, like a disk after a power failure.
type slowStore struct {
	*raft.InmemStore
	isStuck, isFailing atomic.Bool
}

func (*slowStore) IsMonotonic() bool { return true }

func (s *slowStore) StoreLogs(entries []*raft.Log) error {
	for isFirst := true; !s.isFailing.Load(); isFirst = false {
		if !isFirst && !s.isStuck.Load() {
			return s.InmemStore.StoreLogs(entries)
		}
		time.Sleep(syncTime) // virtual time
	}
	return errDiskFailed
}

// has reports whether a command is on the disk.
func (s *slowStore) has(command string) bool {
	last, _ := s.LastIndex()
	for i := range last {
		var entry raft.Log
		if s.GetLog(i+1, &entry) == nil && string(entry.Data) == command {
			return true
		}
	}
	return false
}

// noState is a state machine without a state.
type noState struct{}

func (noState) Apply(*raft.Log) any                 { return nil }
func (noState) Snapshot() (raft.FSMSnapshot, error) { return flushedSnapshot{}, nil }
func (noState) Restore(io.ReadCloser) error         { return nil }

// slowVoter is Raft with a shard's log store and transport, for tests in virtual time.
type slowVoter struct {
	*raft.Raft
	disk   *slowStore
	link   *raft.InmemTransport
	behind *writeBehindLog
}

// newSlowVoters starts three voters, of which the first leads.
func newSlowVoters(t *testing.T) (a, b, c *slowVoter) {
	var all []*slowVoter
	var members raft.Configuration
	for _, name := range []string{"a", "b", "c"} {
		address, link := raft.NewInmemTransport(raft.ServerAddress(name))
		v := &slowVoter{disk: &slowStore{InmemStore: raft.NewInmemStore()}, link: link}
		for _, other := range all {
			v.connect(other)
		}
		s := &Shard{name: name}
		v.behind = newWriteBehindLog(v.disk, s.leadsOthers, s.stepDownAfterFailedWrite)
		cfg := raftConfig(Config{Node: name, Peers: voter{}, Logger: discard, SnapshotEvery: snapshotEvery})
		var err error
		v.Raft, err = raft.NewRaft(cfg, noState{}, v.behind, v.behind, raft.NewInmemSnapshotStore(),
			withholdingTransport{link, v.behind})
		require.NoError(t, err)
		s.started.Store(v.Raft)
		t.Cleanup(func() {
			v.disk.isFailing.Store(true)
			require.NoError(t, v.Shutdown().Error())
			v.behind.close()
		})
		all = append(all, v)
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(name), Address: address})
	}
	require.NoError(t, all[0].BootstrapCluster(members).Error()) // the others have no configuration to campaign with
	settle()
	require.Equal(t, raft.Leader, all[0].State())
	return all[0], all[1], all[2]
}

func (v *slowVoter) connect(other *slowVoter) {
	v.link.Connect(other.link.LocalAddr(), other.link)
	other.link.Connect(v.link.LocalAddr(), v.link)
}

func (v *slowVoter) disconnect(other *slowVoter) {
	v.link.Disconnect(other.link.LocalAddr())
	other.link.Disconnect(v.link.LocalAddr())
}

// propose returns a channel that receives the outcome of a command.
func (v *slowVoter) propose(command string) <-chan error {
	f, outcome := v.Apply([]byte(command), 0), make(chan error, 1)
	go func() { outcome <- f.Error() }()
	return outcome
}

// settle waits for much longer than elections and retries take.
func settle() {
	time.Sleep(30 * time.Second) // virtual time
	synctest.Wait()
}

func TestCommitWaitsForOneSync(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		a, b, c := newSlowVoters(t)
		start := time.Now()
		require.NoError(t, <-a.propose("x"))
		require.Equal(t, syncTime, time.Since(start))
		require.True(t, a.disk.has("x"))
		require.True(t, b.disk.has("x") || c.disk.has("x"))
	})
}

func TestLeaderWithAStuckDiskCommitsNothingAndSendsHeartbeats(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		a, b, c := newSlowVoters(t)
		a.disk.isStuck.Store(true)
		outcome := a.propose("x")
		settle()
		require.True(t, b.disk.has("x") && c.disk.has("x"))
		require.Empty(t, outcome)
		require.NoError(t, a.VerifyLeader().Error())
		a.disk.isStuck.Store(false)
		require.NoError(t, <-outcome)
	})
}

func TestLastVoterWritesSynchronously(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		a, _, _ := newSlowVoters(t)
		require.NoError(t, a.DemoteVoter("c", 0, 0).Error())
		for _, demotes := range []bool{true, false} { // with an entry pending during the change, and after the change
			a.disk.isStuck.Store(true)
			committed := a.CommitIndex()
			outcome := a.propose("x")
			synctest.Wait()
			if demotes {
				a.DemoteVoter("b", 0, 0)
			}
			settle()
			require.Equal(t, committed, a.CommitIndex())
			a.disk.isStuck.Store(false)
			require.NoError(t, <-outcome)
			settle()
			require.Equal(t, raft.Nonvoter, a.GetConfiguration().Configuration().Servers[1].Suffrage)
		}
	})
}

// The former leader has an entry only in memory when the next leader needs it for a majority.
func TestFormerLeaderCountsOnlyOnceItHasSynced(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		a, b, c := newSlowVoters(t)
		c.disconnect(a)
		c.disconnect(b)
		a.disk.isStuck.Store(true)
		outcome := a.propose("x")
		settle()
		index := a.LastIndex()
		q := &raft.TimeoutNowRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}}
		require.NoError(t, a.link.TimeoutNow("b", "b", q, &raft.TimeoutNowResponse{}))
		require.ErrorIs(t, <-outcome, raft.ErrLeadershipLost)
		time.Sleep(5 * syncTime) // virtual time
		require.Equal(t, raft.Leader, b.State())
		require.Less(t, b.CommitIndex(), index)
		a.disk.isStuck.Store(false)
		require.NoError(t, <-b.propose("y"))
		require.True(t, a.disk.has("x") && a.disk.has("y"))
	})
}

// Raft replaces the entry that the former leader could not write, and its log continues without a restart.
func TestLeaderStepsDownAfterAFailedWriteAndRecovers(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		a, b, c := newSlowVoters(t)
		a.disconnect(b)
		a.disconnect(c)
		a.disk.isFailing.Store(true)
		start := time.Now()
		require.ErrorIs(t, <-a.propose("lost"), raft.ErrLeadershipLost)
		require.Zero(t, time.Since(start), "it does not wait for its lease to end")
		settle()
		a.connect(b)
		a.connect(c)
		next := b
		if c.State() == raft.Leader {
			next = c
		}
		require.NoError(t, <-next.propose("kept"))
		settle()
		a.disk.isFailing.Store(false)
		settle()
		require.True(t, a.disk.has("kept"))
		require.False(t, a.disk.has("lost"))
	})
}

func TestPendingEntriesAreReadableAndBounded(t *testing.T) {
	for size, fit := range map[int]uint64{1: maxBehindEntries, maxBehindBytes / 4: 4} {
		clocktest.Bubble(t, func(t *testing.T) {
			disk := &slowStore{InmemStore: raft.NewInmemStore()}
			disk.isStuck.Store(true)
			log := newWriteBehindLog(disk, func() bool { return true }, nil)
			defer log.close()
			data := make([]byte, size)
			var storing sync.WaitGroup
			storing.Go(func() {
				for i := range fit + 1 {
					if err := log.StoreLog(&raft.Log{Index: i + 1, Data: data}); err != nil {
						t.Error(err)
					}
				}
			})
			settle()
			first, _ := log.FirstIndex()
			last, _ := log.LastIndex()
			var entry raft.Log
			err := log.GetLog(fit, &entry)
			disk.isStuck.Store(false)
			storing.Wait()
			require.NoError(t, err)
			require.Equal(t, []uint64{1, fit, fit}, []uint64{first, last, entry.Index})
			last, _ = disk.LastIndex()
			require.Equal(t, fit+1, last)
		})
	}
}
