package commitlog

import (
	"bytes"
	"encoding/base64"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/damagetest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// onlyVoter is n1 without other voters.
type onlyVoter struct {
	*voters
	failures chan error
	files    vfs.FS // for the next start
}

// newOnlyVoter starts n1, with a room that has needle.
func newOnlyVoter(t *testing.T) *onlyVoter {
	v := &onlyVoter{
		voters:   &voters{t: t, ctx: t.Context(), dir: t.TempDir(), logs: make(map[string]*Log)},
		failures: make(chan error, 10),
	}
	v.change = func(_ string, cfg *Config) {
		cfg.Peers, cfg.FS, cfg.SnapshotEvery = nil, v.files, 0
		cfg.OnFailure = func(err error) { v.failures <- err }
	}
	t.Cleanup(func() {
		if v.logs["n1"] != nil {
			v.stop("n1")
		}
	})
	v.start("n1")
	v.leader()
	v.conv = room(t, v.logs["n1"])
	v.sayAroundNeedle()
	return v
}

func (v *onlyVoter) path(name string) string { return filepath.Join(v.dir, "n1", "shard-0", name) }

// crashAfter stops n1 with more messages, which only its Raft log has.
func (v *onlyVoter) crashAfter(messages int) {
	flushed := filepath.Join(v.dir, "flushed")
	require.NoError(v.t, v.leader().shard.state.Checkpoint(flushed))
	v.say(messages)
	v.stop("n1")
	require.NoError(v.t, os.RemoveAll(v.path("state")))
	require.NoError(v.t, os.Rename(flushed, v.path("state")))
}

func TestOnlyVoterReplacesRaftFilesIfThatLosesNothing(t *testing.T) {
	t.Parallel()
	for pattern, text := range map[string]string{"raft/*.wal": needle, "raft/wal-meta.db": "", "snapshots/mark": "Index"} {
		v := newOnlyVoter(t)
		before := origin(t, v.leader())
		require.NoError(t, v.leader().shard.raft.Snapshot().Error())
		v.crashAfter(5)
		kind := damagetest.FlipBit
		if text == "" {
			kind = damagetest.Truncate
		}
		name := kind.AtText(t, v.path(pattern), text)

		v.start("n1")
		require.ErrorContains(t, v.logs["n1"].Damage(), name+" is damaged")
		require.Len(t, MovedAside(filepath.Join(v.dir, "n1")), 1)
		v.say(1)
		v.stop("n1")

		v.start("n1")
		require.NoError(t, v.logs["n1"].Damage())
		v.holds(v.leader().Reader)
		require.Equal(t, before, origin(t, v.leader()))
	}
}

func TestOnlyVoterGivesUpEntriesOnlyInARecovery(t *testing.T) {
	t.Parallel()
	for _, kind := range []damagetest.Kind{damagetest.FlipBit, damagetest.ZeroRest, damagetest.Truncate, damagetest.Delete} {
		v := newOnlyVoter(t)
		before, kept := origin(t, v.leader()), len(v.said)
		v.crashAfter(5)
		if kind != damagetest.Delete {
			kept += 2
		}
		name := kind.AtText(t, v.path("raft/*.wal"), v.said[kept])

		for range 2 {
			_, err := Open(t.Context(), v.config("n1"))
			require.ErrorContains(t, err, name)
			require.ErrorContains(t, err, "from a backup, and keep "+filepath.Join(v.dir, "n1", "files"))
		}

		require.NoError(t, Recover(t.Context(), v.config("n1"), nil, nil))
		v.start("n1")
		require.NotEqual(t, before, origin(t, v.leader()), "IDs would be reused")
		events, _, err := v.leader().Page(v.conv, state.Query{Limit: 1})
		require.NoError(t, err)
		require.Equal(t, v.said[kept-1], events[0].Text)
	}
}

func TestOnlyVoterServesAroundADamagedTable(t *testing.T) {
	t.Parallel()
	v := newOnlyVoter(t)
	v.stop("n1")
	name := damagetest.FlipBit.InTable(t, v.path("state/*.sst"), needle)
	for range 2 {
		require.ErrorContains(t, readCopy(v.start("n1")), name+" is damaged")
		_, _, err := v.leader().Page(v.conv, state.Query{Limit: 1000})
		require.NotNil(t, engine.DamageOf(err), err)
		views, err := v.leader().Conversations("ben", 10)
		require.NoError(t, err, "a member who hasn't read the damaged message can't sign in")
		require.True(t, views[0].Unread.More)
		v.say(3)
		v.stop("n1")
	}

	v.start("n1")
	require.ErrorContains(t, v.logs["n1"].Damage(), name+" is damaged", "a restart has ended the alert")
	for range 15 { // more tables than Pebble normally allows without a compaction
		v.say(1)
		require.NoError(t, v.leader().shard.state.Flush())
	}
	require.Empty(t, v.failures)

	require.Error(t, v.leader().shard.Purge(t.Context(), Deletion{Entry: 100}))
	v.stop("n1")
	require.NoError(t, os.RemoveAll(v.path("state")))
	v.start("n1")
	v.holds(v.leader().Reader)
}

func TestCopyIsWholeOrFailsIfAFileIsDamagedWhileTheStateIsOpen(t *testing.T) {
	t.Parallel()
	for _, pattern := range []string{"*.sst", "MANIFEST-*"} {
		for _, kind := range damagetest.Kinds {
			v := newOnlyVoter(t)
			v.stop("n1") // ends the compactions, which would replace the files
			v.start("n1")
			kind.At(t, slices.Max(damagetest.Glob(t, v.path("state/"+pattern))), 20)

			var content []byte
			backup, err := v.logs["n1"].Shard(0).state.Archive(v.path("copy"))
			if err == nil {
				content, err = io.ReadAll(backup)
				require.NoError(t, backup.Close())
			}
			if err != nil {
				require.ErrorContains(t, v.logs["n1"].Damage(), strings.Trim(pattern, "*"), "%s: %v", kind, err)
				continue
			}
			// Pebble may have replaced the file in time.
			require.NoError(t, state.Inspect(bytes.NewReader(content), t.TempDir(), "us-east", func(r state.Reader) error {
				v.holds(r)
				return nil
			}))
		}
	}
}

func TestDamagedManifestCostsNoTable(t *testing.T) {
	t.Parallel()
	v := newOnlyVoter(t)
	require.NoError(t, v.leader().shard.raft.Snapshot().Error())
	v.stop("n1")
	for _, name := range damagetest.Glob(t, v.path("state/MANIFEST-*")) {
		damagetest.ZeroRest.At(t, name, 50)
	}
	before := damagetest.Glob(t, v.path("state/*"))
	_, err := Open(t.Context(), v.config("n1"))
	require.Regexp(t, `MANIFEST-\d+ is damaged`, err)
	require.Equal(t, before, damagetest.Glob(t, v.path("state/*")))
}

func TestVoterThatCannotReadWhatAnEntryNeedsStopsUntilItIsRestarted(t *testing.T) {
	t.Parallel()
	v := newOnlyVoter(t)
	v.stop("n1")
	var isFailing atomic.Bool
	v.files = failingReads(&isFailing)
	v.start("n1")
	leader := v.leader()

	isFailing.Store(true)
	require.NoError(t, leader.Append(t.Context(), say(v.conv, "ann", "key", needle), func(state.Result, error) {}))
	require.ErrorIs(t, <-v.failures, syscall.EIO)

	isFailing.Store(false)
	v.stop("n1")
	v.start("n1")
	v.holds(v.leader().Reader)
	require.NoError(t, v.logs["n1"].Damage())
}

func TestLogWithoutItsLastShardDoesNotOpen(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	require.NoError(t, open(t, dir, 2).Close())
	require.NoError(t, os.RemoveAll(filepath.Join(dir, "shard-1")))
	_, err := Open(t.Context(), configWith(dir, stubPeers{}))
	require.ErrorContains(t, err, "shard-1 is missing. While the other voters are healthy")
}

func TestDamagedListOfShardsDeletesNoShard(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	l := open(t, dir, 2)
	require.NoError(t, l.DropShard(0))
	require.NoError(t, l.Close())
	name := filepath.Join(dir, manifestFile)
	list, err := os.ReadFile(name)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(name, []byte(strings.Replace(string(list), "[1]", "[0]", 1)), 0o600))

	_, err = Open(t.Context(), configWith(dir, stubPeers{}))
	require.ErrorContains(t, err, name+" is damaged")
	require.DirExists(t, filepath.Join(dir, "shard-1"))
}

// failingReads returns a file system whose reads of tables fail while a test says so.
func failingReads(isFailing *atomic.Bool) vfs.FS {
	return errorfs.Wrap(vfs.Default, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpFileReadAt && isFailing.Load() {
			return syscall.EIO
		}
		return nil
	}))
}

func TestTableThatIsTruncatedWhileItIsOpenIsDamaged(t *testing.T) {
	t.Parallel()
	v := newOnlyVoter(t)
	v.stop("n1")
	v.start("n1")
	v.leader()
	name := damagetest.Truncate.InTable(t, v.path("state/*.sst"), needle) // the idempotency keys aren't cached yet

	require.NoError(t, v.leader().Append(t.Context(), say(v.conv, "ann", "key", needle), func(state.Result, error) {}))
	require.ErrorContains(t, <-v.failures, name+" is damaged")
}

func TestSalvageContinuesAfterAFullDisk(t *testing.T) {
	t.Parallel()
	v := newOnlyVoter(t)
	v.stop("n1")
	damagetest.FlipBit.AtText(t, v.path("raft/*.wal"), needle)
	cfg, drive := v.config("n1"), newDrive()
	drive.use(&cfg)
	cfg.FS = nil // only Raft's new segment doesn't fit
	drive.full.Store(true)
	_, err := Open(t.Context(), cfg)
	require.ErrorIs(t, err, syscall.ENOSPC)

	v.start("n1")
	v.holds(v.leader().Reader)
	require.NoFileExists(t, v.path(salvagedFile))
}

func TestOnlyVoterServesAroundAMissingTable(t *testing.T) {
	slowtest.Mark(t, "check-disk")
	v := newOnlyVoter(t)
	random, noise := rand.NewChaCha8([32]byte{}), make([]byte, event.MaxText/4*3)
	count := (14 << 20) / event.MaxText // several tables
	for i := range count {
		_, _ = random.Read(noise) // never fails
		v.said = append(v.said, base64.StdEncoding.EncodeToString(noise))
		v.do(say(v.conv, "ann", strconv.Itoa(i), v.said[len(v.said)-1]))
	}
	require.NoError(t, v.leader().shard.state.Purge(t.Context())) // compacts them
	v.stop("n1")
	name := damagetest.Delete.InTable(t, v.path("state/*.sst"), v.said[len(v.said)-count/2])

	require.Error(t, readCopy(v.start("n1")))
	require.ErrorContains(t, v.logs["n1"].Damage(), name+" is missing")
	v.say(1)
	require.NoError(t, v.leader().shard.state.Flush())
	require.NoError(t, v.leader().shard.CheckFitness())
}
