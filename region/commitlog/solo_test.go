package commitlog

import (
	"context"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// failingStore is a Raft log whose next write can be made to fail.
type failingStore struct {
	*raft.InmemStore

	failsOnce atomic.Bool
}

func (s *failingStore) StoreLogs(logs []*raft.Log) error {
	if s.failsOnce.Swap(false) {
		return syscall.ENOSPC
	}
	return s.InmemStore.StoreLogs(logs)
}

func TestOnlyVoterHasALongLeaseButLeadsAtOnce(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		c := raftConfig(Config{Node: "a", Logger: discard})
		require.GreaterOrEqual(t, c.LeaderLeaseTimeout, time.Second, "an idle leader wakes up once in each lease")
		s := &Shard{name: "a", transport: newSoloTransport("a")}
		store, snapshots := &failingStore{InmemStore: raft.NewInmemStore()}, raft.NewDiscardSnapshotStore()
		alone := raft.Configuration{Servers: []raft.Server{{ID: "a", Address: "a"}}}
		require.NoError(t, raft.BootstrapCluster(c, store, store, snapshots, s.transport, alone))
		var err error
		s.raft, err = raft.NewRaft(c, &raft.MockFSM{}, store, store, snapshots, s.transport)
		require.NoError(t, err)
		s.stopped, s.stop = context.WithCancel(t.Context())
		s.running.Go(s.campaignAlone)
		defer func() {
			s.stop()
			s.running.Wait()
			require.NoError(t, s.raft.Shutdown().Error())
		}()

		start := time.Now() // virtual time
		require.True(t, <-s.raft.LeaderCh())
		require.NoError(t, s.raft.Barrier(0).Error())
		require.Zero(t, time.Since(start))

		store.failsOnce.Store(true)
		require.ErrorIs(t, s.raft.Barrier(0).Error(), syscall.ENOSPC)
		require.False(t, <-s.raft.LeaderCh())
		require.True(t, <-s.raft.LeaderCh())
		require.Equal(t, soloRetry, time.Since(start))
	})
}
