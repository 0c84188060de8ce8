package commitlog

import (
	"errors"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/types"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/state"
)

// volatileDisk is a disk for raft-wal whose syncs a test can delay or fail. A failed sync discards the file's unsynced
// writes, as a power failure does.
type volatileDisk struct {
	types.VFS
	beforeSync atomic.Pointer[func() error]
}

func (d *volatileDisk) onSync(f func() error) { d.beforeSync.Store(&f) }

func (d *volatileDisk) Create(dir, name string, size uint64) (types.WritableFile, error) {
	f, err := d.VFS.Create(dir, name, size)
	return &volatileFile{WritableFile: f, disk: d}, err
}

func (d *volatileDisk) OpenWriter(dir, name string) (types.WritableFile, error) {
	f, err := d.VFS.OpenWriter(dir, name)
	return &volatileFile{WritableFile: f, disk: d}, err
}

type volatileFile struct {
	types.WritableFile
	disk     *volatileDisk
	unsynced [][2]int64 // offsets and lengths
}

func (f *volatileFile) WriteAt(p []byte, at int64) (int, error) {
	f.unsynced = append(f.unsynced, [2]int64{at, int64(len(p))})
	return f.WritableFile.WriteAt(p, at)
}

func (f *volatileFile) Sync() (err error) {
	if before := f.disk.beforeSync.Load(); before != nil {
		err = (*before)()
	}
	if err != nil {
		for _, w := range f.unsynced {
			_, failed := f.WritableFile.WriteAt(make([]byte, w[1]), w[0])
			err = errors.Join(err, failed)
		}
	}
	f.unsynced = nil
	return err
}

// The leader loses power when only one follower has synced a message, and that follower never returns. The other two
// voters are a majority without the message, so it must not have been acknowledged.
func TestPowerFailureOfTheLeaderLosesNoAcknowledgedMessage(t *testing.T) {
	t.Parallel()
	disk := &volatileDisk{VFS: fs.New()}
	v := newVotersWith(t, func(name string, cfg *Config) {
		if cfg.SnapshotEvery, cfg.TrailingEntries = 0, 0; name == "n1" {
			cfg.RaftFS = disk
		}
	})
	v.say(3)
	v.stop("n3")
	powerOff := make(chan struct{})
	cutPower := sync.OnceFunc(func() { close(powerOff) })
	defer cutPower()
	l, follower := v.lead("n1"), v.logs["n2"].Shards()[0]
	synced := l.shard.LastEntry()
	disk.onSync(func() error {
		<-powerOff
		return errDiskFailed
	})
	outcome := make(chan error, 1)
	answer := func(_ state.Result, err error) { outcome <- err }
	require.NoError(t, l.Append(t.Context(), say(v.conv, "ann", "last", "last"), answer))
	eventually(t, "the follower syncs the message", func() bool { return follower.LastEntry() > synced })
	for range 3 { // round trips to the follower, which its acknowledgment precedes
		_ = l.shard.raft.VerifyLeader().Error() // a lost leadership acknowledges nothing either
	}
	v.stop("n2")
	cutPower()
	if <-outcome == nil {
		v.said = append(v.said, "last")
	}
	v.stop("n1")
	require.Equal(t, synced, v.last("n1"), "the disk has discarded the unsynced write")

	disk.beforeSync.Store(nil)
	v.start("n1")
	v.start("n3")
	v.say(1)
	v.holds(v.lead("n3").Reader)
}

// BenchmarkCommitWithSlowDisks measures the latency of a commit on three voters, in syncs: for one sender, and for
// several whose messages overlap.
func BenchmarkCommitWithSlowDisks(b *testing.B) {
	for _, senders := range []int{1, 16} {
		b.Run("senders="+strconv.Itoa(senders), func(b *testing.B) {
			disk := &volatileDisk{VFS: fs.New()}
			v := newVotersWith(b, func(_ string, cfg *Config) { cfg.RaftFS, cfg.SnapshotEvery = disk, 0 })
			disk.onSync(func() error {
				<-time.After(syncTime)
				return nil
			})
			l := v.leader()
			var sent, waited atomic.Int64
			var sending sync.WaitGroup
			b.ReportAllocs()
			b.ResetTimer()
			for range senders {
				sending.Go(func() {
					for i := sent.Add(1); i <= int64(b.N); i = sent.Add(1) {
						start, cmd := time.Now(), say(v.conv, "ann", strconv.FormatInt(i, 10), "a text")
						if _, err := l.AppendSync(b.Context(), cmd); err != nil {
							b.Error(err)
						}
						waited.Add(int64(time.Since(start)))
					}
				})
			}
			sending.Wait()
			b.ReportMetric(float64(waited.Load())/float64(b.N)/float64(syncTime), "syncs/commit")
		})
	}
}
