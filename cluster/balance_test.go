package cluster

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/types"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/region/commitlog"
)

// delayedDisk is a disk whose syncs take as long as a test says.
type delayedDisk struct {
	wait atomic.Pointer[func()]
}

func (d *delayedDisk) set(wait func()) { d.wait.Store(&wait) }

func (d *delayedDisk) repair() { d.set(func() {}) }

// stateFiles is a delayedDisk for Pebble and the probe.
type stateFiles struct {
	vfs.FS
	disk *delayedDisk
}

func (s stateFiles) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := s.FS.Create(name, category)
	return stateFile{f, s.disk}, err
}

type stateFile struct {
	vfs.File
	disk *delayedDisk
}

func (f stateFile) SyncData() error {
	(*f.disk.wait.Load())()
	return nil
}

// raftFiles is a delayedDisk for raft-wal.
type raftFiles struct {
	types.VFS
	disk *delayedDisk
}

func (r raftFiles) Create(dir, name string, size uint64) (types.WritableFile, error) {
	f, err := r.VFS.Create(dir, name, size)
	return raftFile{f, r.disk}, err
}

type raftFile struct {
	types.WritableFile
	disk *delayedDisk
}

func (f raftFile) Sync() error {
	(*f.disk.wait.Load())()
	return nil
}

// withDelayedDisks runs a test in virtual time, with the voters a, b and c, each of which leads one shard.
func withDelayedDisks(t *testing.T, test func(*testing.T, *nodes, map[string]*delayedDisk)) {
	withLink(t, func(t *testing.T, link *wan.WAN) {
		disks := map[string]*delayedDisk{"a": {}, "b": {}, "c": {}}
		r := newLinkedNodes(t, link, "a", "b", "c")
		r.configure = func(cfg *Config) { cfg.ManageInterval = defaultManageInterval }
		r.change = func(name string, cfg *commitlog.Config) {
			disks[name].repair()
			t.Cleanup(disks[name].repair)
			cfg.FS, cfg.RaftFS = stateFiles{vfs.Default, disks[name]}, raftFiles{fs.New(), disks[name]}
		}
		r.bootstrap()
		r.awaitOneShardEach()
		test(t, r, disks)
	})
}

func (r *nodes) awaitOneShardEach() {
	r.t.Helper()
	r.until("b", "want each to lead one", func(shard int, v Voters) bool { return v.Leader == string(rune('a'+shard)) })
}

// talkWhileHealthy posts messages for some time, during which all nodes must stay healthy. It returns the last term of
// each shard.
func (r *nodes) talkWhileHealthy(d time.Duration) (terms []uint64) {
	r.t.Helper()
	for start := time.Now(); time.Since(start) < d; {
		r.say("b", 1)
		for _, c := range r.all {
			require.NoError(r.t, c.CheckHealth())
		}
		time.Sleep(500 * time.Millisecond) // virtual time
	}
	for _, s := range r.all["b"].LocalShards() {
		terms = append(terms, s.Status().Last.Term)
	}
	return terms
}

func TestOthersLeadWhileADiskHangs(t *testing.T) {
	for name, meanwhile := range map[string]func(*nodes){
		"idle":          func(*nodes) {},
		"with messages": func(r *nodes) { r.say("b", 1) },
		"with Raft's main goroutine waiting for it": func(r *nodes) {
			leader, err := r.all["a"].LocalShards()[0].Leader()
			require.NoError(r.t, err)
			go func() { _, _ = leader.CommittedVoters() }() // Raft itself writes a barrier
			r.say("a", 1)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withDelayedDisks(t, func(t *testing.T, r *nodes, disks map[string]*delayedDisk) {
				hang, endHang := context.WithCancel(t.Context())
				defer endHang()
				start := time.Now()
				disks["a"].set(func() { <-hang.Done() })
				meanwhile(r)
				for leader := ""; leader != "b" && leader != "c"; leader = r.all["b"].LocalShards()[0].Status().Leader {
					require.Less(t, time.Since(start), 20*time.Second, "elections may have to be repeated")
					time.Sleep(100 * time.Millisecond) // virtual time
				}
				require.ErrorContains(t, r.all["a"].CheckHealth(), "the disk for "+r.data("a")+" is not responding")
				require.Empty(t, r.all["a"].LocalShards()[0].Status().Leader)
				require.Nil(t, r.all["a"].port.raftListener(0, 0), "requests must not pile up")
				r.say("b", 3)

				endHang()
				r.awaitOneShardEach()
				require.NoError(t, r.all["a"].CheckHealth())
				r.holds("a")
			})
		})
	}
}

func TestSlowDiskHandsOverItsShardsUntilItIsFast(t *testing.T) {
	for name, wait := range map[string]func(){
		"each write takes 500 ms": func() {
			time.Sleep(500 * time.Millisecond) // virtual time
		},
		"it stalls for 3 s in every 10": func() {
			time.Sleep(3*time.Second - time.Since(time.Now().Truncate(10*time.Second))) // virtual time
		},
	} {
		t.Run(name, func(t *testing.T) {
			withDelayedDisks(t, func(t *testing.T, r *nodes, disks map[string]*delayedDisk) {
				disks["a"].set(wait)
				terms := r.talkWhileHealthy(55 * time.Second)
				require.NotEqual(t, "a", r.all["b"].LocalShards()[0].Status().Leader)
				require.Equal(t, terms, r.talkWhileHealthy(30*time.Second), "balancing has moved a shard")

				disks["a"].repair()
				r.awaitOneShardEach()
				r.holds("a")
			})
		})
	}
}

func TestEquallySlowDisksCauseNoElection(t *testing.T) {
	withDelayedDisks(t, func(t *testing.T, r *nodes, disks map[string]*delayedDisk) {
		terms := r.talkWhileHealthy(time.Second)
		for _, d := range disks {
			d.set(func() {
				time.Sleep(200 * time.Millisecond) // virtual time
			})
		}
		require.Equal(t, terms, r.talkWhileHealthy(45*time.Second))
		require.Positive(t, r.all["a"].DiskSpeed().SlowFor)

		for _, d := range disks {
			d.repair()
		}
		require.Equal(t, terms, r.talkWhileHealthy(35*time.Second))
	})
}

// After an outage, Raft waits up to 10 seconds before it sends entries to the voter again. A transfer in that time
// would fail, and leave the shard without a leader meanwhile.
func TestReturningVoterGetsItsShardOnlyOnceItReceivesEntries(t *testing.T) {
	withDelayedDisks(t, func(t *testing.T, r *nodes, _ map[string]*delayedDisk) {
		leaderOf := func(node string) string { return r.all[node].LocalShards()[0].Status().Leader }
		r.stop("a")
		time.Sleep(14 * time.Second) // virtual time: the longest wait has just begun
		interim, err := r.all[leaderOf("b")].LocalShards()[0].Leader()
		require.NoError(t, err)

		r.start("a")
		<-interim.Done()
		time.Sleep(time.Second) // virtual time: less than the interval between attempts
		require.Equal(t, "a", leaderOf("b"))
	})
}
