package commitlog

import (
	"errors"
	"fmt"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/types"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
)

// fakeDisk is a disk whose free space a test sets.
type fakeDisk struct {
	vfs.FS
	free atomic.Uint64 // free space that it reports
	full atomic.Bool   // all writes fail
}

const driveBytes = 1 << 40

func newDrive() *fakeDisk {
	d := &fakeDisk{FS: vfs.Default}
	d.free.Store(driveBytes)
	return d
}

func (d *fakeDisk) use(cfg *Config) { cfg.FS, cfg.RaftFS = d, raftDrive{fs.New(), d} }

func (d *fakeDisk) check() error {
	if d.full.Load() {
		return syscall.ENOSPC
	}
	return nil
}

func (d *fakeDisk) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{AvailBytes: d.free.Load(), TotalBytes: driveBytes}, nil
}

func (d *fakeDisk) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if err := d.check(); err != nil {
		return nil, err
	}
	f, err := d.FS.Create(name, category)
	return driveFile{f, d}, err
}

type driveFile struct {
	vfs.File
	d *fakeDisk
}

func (f driveFile) Write(p []byte) (int, error) {
	if err := f.d.check(); err != nil {
		return 0, err
	}
	return f.File.Write(p)
}

// raftDrive is a fakeDisk for raft-wal.
type raftDrive struct {
	types.VFS
	d *fakeDisk
}

func (r raftDrive) Create(dir, name string, size uint64) (types.WritableFile, error) {
	if err := r.d.check(); err != nil {
		return nil, err
	}
	f, err := r.VFS.Create(dir, name, size)
	return raftFile{f, r.d}, err
}

func (r raftDrive) OpenWriter(dir, name string) (types.WritableFile, error) {
	f, err := r.VFS.OpenWriter(dir, name)
	return raftFile{f, r.d}, err
}

type raftFile struct {
	types.WritableFile
	d *fakeDisk
}

func (f raftFile) WriteAt(p []byte, at int64) (int, error) {
	if err := f.d.check(); err != nil {
		return 0, err
	}
	return f.WritableFile.WriteAt(p, at)
}

// eventually waits until a condition holds.
func eventually(t *testing.T, what string, is func() bool) {
	t.Helper()
	late := time.After(time.Minute) // much longer than necessary
	for !is() {
		select {
		case <-time.After(5 * time.Millisecond):
		case <-late:
			t.Fatal("not within a minute: ", what)
		}
	}
}

// newDrives starts three voters, each with its own disk.
func newDrives(t *testing.T) (*voters, map[string]*fakeDisk) {
	drives := map[string]*fakeDisk{"n1": newDrive(), "n2": newDrive(), "n3": newDrive()}
	v := newVotersWith(t, func(name string, cfg *Config) { drives[name].use(cfg) })
	t.Cleanup(func() { // before the voters are closed, which writes to the disks
		for _, d := range drives {
			d.full.Store(false)
		}
	})
	return v, drives
}

// While the leader's disk is full, another voter leads, and the voter with the full disk returns the reason. When
// there is space again, it catches up and can lead without a restart.
func TestVoterWithFullDiskHandsOverLeadership(t *testing.T) {
	t.Parallel()
	v, drives := newDrives(t)
	v.say(5)
	l := v.leader()
	drives[l.shard.name].full.Store(true)
	v.say(20)
	require.NotEqual(t, l.shard.name, v.leader().shard.name)
	eventually(t, "the voter says why", func() bool { return l.shard.CheckFitness() != nil })
	require.ErrorContains(t, l.shard.CheckFitness(), "is full")

	drives[l.shard.name].full.Store(false)
	eventually(t, "the voter recovers", func() bool { return l.shard.CheckFitness() == nil })
	v.say(5)
	v.holds(v.lead(l.shard.name).Reader)
}

// Pebble retries a failed flush without end, and blocks writers meanwhile. This does not block others: requests that
// wait for the state get an answer, and another voter leads until the flush succeeds.
func TestVoterWithBlockedStateDelaysNobody(t *testing.T) {
	t.Parallel()
	v, drives := newDrives(t)
	v.say(5)
	l := v.leader()
	d := drives[l.shard.name]
	d.full.Store(true)
	flushed := make(chan error, 1)
	go func() { flushed <- l.shard.state.Flush() }()
	eventually(t, "the voter notices", func() bool { return l.shard.CheckFitness() != nil })
	<-l.Done()
	v.say(5)
	require.NotEqual(t, l.shard.name, v.leader().shard.name)
	d.full.Store(false)
	require.NoError(t, <-flushed)
	eventually(t, "the voter recovers", func() bool { return l.shard.CheckFitness() == nil })
	v.holds(v.lead(l.shard.name).Reader)
}

// Below the disk's reserve, a voter without others refuses messages, and nothing else.
func TestDiskReserveIsKeptForReplication(t *testing.T) {
	t.Parallel()
	d := newDrive()
	cfg := Config{Region: "us-east", Dir: t.TempDir(), Shards: 1, SegmentBytes: segmentBytes, ReserveBytes: 1 << 30, Logger: discard}
	d.use(&cfg)
	l, err := Open(t.Context(), cfg)
	require.NoError(t, err)
	defer func() { require.NoError(t, l.Close()) }()
	require.NoError(t, l.WaitLeadership(t.Context()))
	id := room(t, l)
	tries := 0
	refused := func() bool {
		tries++
		r, err := shardOf(t, l, id).AppendSync(t.Context(), say(id, "ann", fmt.Sprint(tries), "hello"))
		require.NoError(t, err)
		if r.Refusal != nil {
			require.Equal(t, coded.BacklogFull, r.Refusal.Code)
		}
		return r.Refusal != nil
	}
	require.False(t, refused())
	d.free.Store(1<<30 - 1)
	eventually(t, "messages are refused", refused)
	room(t, l)
	d.free.Store(1 << 31)
	eventually(t, "messages are taken again", func() bool { return !refused() })
}

// A process can end while its disk is full, and the log has all messages after the next start.
func TestExitDoesNotWaitForAFullDisk(t *testing.T) {
	t.Parallel()
	d := newDrive()
	cfg := Config{Region: "us-east", Dir: t.TempDir(), Shards: 1, SegmentBytes: segmentBytes, Logger: discard}
	d.use(&cfg)
	l, err := Open(t.Context(), cfg)
	require.NoError(t, err)
	require.NoError(t, l.WaitLeadership(t.Context()))
	id := room(t, l)
	_, err = shardOf(t, l, id).AppendSync(t.Context(), say(id, "ann", "key", "not flushed"))
	require.NoError(t, err)
	rows := shardOf(t, l, id).LastRow()
	d.full.Store(true)
	require.NoError(t, l.CloseForExit())

	d.full.Store(false)
	eventually(t, "the folder is free", func() bool { l, err = Open(t.Context(), cfg); return err == nil })
	require.NoError(t, l.WaitLeadership(t.Context()))
	require.Equal(t, rows, shardOf(t, l, id).LastRow())
	require.NoError(t, l.Close())
}

// A start on a full disk fails with an error that names the disk.
func TestStartOnFullDiskNamesIt(t *testing.T) {
	t.Parallel()
	d := newDrive()
	cfg := Config{Region: "us-east", Dir: t.TempDir(), Shards: 1, SegmentBytes: segmentBytes, Logger: discard}
	d.use(&cfg)
	l, err := Open(t.Context(), cfg)
	require.NoError(t, err)
	require.NoError(t, l.WaitLeadership(t.Context()))
	room(t, l)
	require.NoError(t, l.Close())
	d.full.Store(true)
	_, err = Open(t.Context(), cfg)
	require.ErrorContains(t, err, "the disk for "+cfg.Dir+" is full")
	require.ErrorIs(t, err, syscall.ENOSPC)
}

// A voter that cannot apply entries does not report them as applied, returns the reason, and does not lead.
func TestVoterThatCannotApplyIsBehind(t *testing.T) {
	t.Parallel()
	v := newVoters(t)
	v.say(5)
	v.lead("n1")
	n1, n2 := v.logs["n1"].Shards()[0], v.logs["n2"].Shards()[0]
	eventually(t, "both have applied all", func() bool { return n1.Status().Applied == n2.Status().Applied })
	n2.tail.fail(errors.New("an entry is of version 9: run a newer program"))
	before := n2.Status().Applied
	v.say(5)
	last := n1.Status().Applied
	eventually(t, "Raft has handed over all", func() bool { return n2.raft.AppliedIndex() >= last })
	require.Equal(t, before, n2.Status().Applied)
	require.Greater(t, last, before)
	require.ErrorContains(t, n2.CheckFitness(), "run a newer program")
}

// If two of three voters cannot lead, they do not hand the shard to each other forever: the third one leads.
func TestOnlyVoterThatCanLeadComesToLead(t *testing.T) {
	t.Parallel()
	unfit := map[string]*atomic.Bool{"n1": {}, "n2": {}, "n3": {}}
	v := newVotersWith(t, func(name string, cfg *Config) {
		cfg.CheckFitness = func() error {
			if unfit[name].Load() {
				return errors.New("its clock is wrong")
			}
			return nil
		}
	})
	for _, only := range []string{"n3", "n1", "n2"} {
		for name, is := range unfit {
			is.Store(name != only)
		}
		eventually(t, only+" leads", func() bool {
			_, err := v.logs[only].Shards()[0].Leader()
			return err == nil
		})
		v.say(1)
	}
}
