package commitlog

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/damagetest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// withVoters runs a test in virtual time, with three voters whose logs have small segments and are not truncated.
func withVoters(t *testing.T, test func(*testing.T, *voters)) {
	clocktest.Bubble(t, func(t *testing.T) {
		time.Sleep(27 * 365 * 24 * time.Hour) // virtual time: a bubble begins before any valid clock
		t.Cleanup(func() {
			time.Sleep(time.Hour) // virtual time, for goroutines that wait for a timeout
		})
		test(t, newVotersWith(t, func(_ string, cfg *Config) {
			cfg.SegmentBytes, cfg.SnapshotEvery, cfg.TrailingEntries = 4<<10, 0, 0
		}))
	})
}

// readCopy reads a copy of a shard's state, as a backup does.
func readCopy(s *Shard) error {
	archive, err := s.state.Archive(s.snapshots.path(workPrefix + "test"))
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, archive)
	return errors.Join(err, archive.Close())
}

// replace follows the remedy for a damaged voter.
func (v *voters) replace(name string) {
	require.NoError(v.t, os.Rename(filepath.Join(v.dir, name), filepath.Join(v.dir, "aside")))
	v.start(name)
	v.admit(name)
}

// n3 misses messages, one file of n1 is damaged, and n2 starts last. If n1 voted without all its entries, it would
// elect a leader that lacks them.
func TestDamageOnOneVoterChangesNoAcknowledgedMessage(t *testing.T) {
	rounds := 1
	if slowtest.Enabled("check-disk") {
		rounds = 6 * len(damagetest.Kinds)
	}
	for i, pattern := range []string{
		"raft/*.wal", "raft/*.wal", "raft/wal-meta.db", "snapshots/mark", "raft/*.wal",
		"state/*.sst", "state/MANIFEST-*", "state/OPTIONS-*", "state/*.sst", "state/marker.*", "raft/watermark",
	} {
		for round := range rounds {
			kind := damagetest.Kinds[(i+round)%len(damagetest.Kinds)]
			t.Run(fmt.Sprint(pattern, " ", kind), func(t *testing.T) {
				withVoters(t, func(t *testing.T, v *voters) {
					random := rand.New(rand.NewPCG(uint64(i), uint64(round)))
					damageOneVoter(t, v, func(dir string) string {
						names := damagetest.Glob(t, filepath.Join(dir, pattern))
						name := names[random.IntN(len(names))]
						t.Log(name, "at", kind.Anywhere(t, name, random))
						return filepath.Join(dir, strings.Split(pattern, "*")[0])
					})
				})
			})
		}
	}
}

func TestVoterThatLostAFolderDoesNotVote(t *testing.T) {
	for _, folder := range []string{"raft", "state"} {
		withVoters(t, func(t *testing.T, v *voters) {
			require.True(t, damageOneVoter(t, v, func(dir string) string {
				require.NoError(t, os.RemoveAll(filepath.Join(dir, folder)))
				return filepath.Join(dir, folder)
			}))
		})
	}
}

// damageOneVoter lets damage change the folder of n1's shard, and return what an error must name. It reports whether
// n1 had to be replaced.
func damageOneVoter(t *testing.T, v *voters, damage func(dir string) string) bool {
	v.say(10)
	require.NoError(t, v.lead("n1").shard.raft.Snapshot().Error())
	v.stop("n3")
	v.say(40)
	v.stop("n1")
	v.stop("n2")
	dir := filepath.Join(v.dir, "n1", "shard-0")
	named := damage(dir)

	v.start("n3")
	l, err := Open(v.ctx, v.config("n1"))
	if err == nil {
		v.logs["n1"] = l
		if err = readCopy(l.Shard(0)); err == nil {
			v.holds(v.leader().Reader) // the damage was harmless
		} else {
			require.Error(t, l.Shard(0).CheckFitness(), "after %v", err)
			v.stop("n1")
		}
	}

	v.start("n2")
	if err != nil {
		_, err := Open(v.ctx, v.config("n1"))
		require.ErrorContains(t, err, named)
		require.ErrorContains(t, err, "While the other voters are healthy, move data_dir")
		v.replace("n1")
	}
	v.say(1)
	for _, name := range []string{"n1", "n2", "n3"} {
		v.holds(v.lead(name).Reader)
	}
	return err != nil
}

func TestLeaderSendsNoDamagedEntry(t *testing.T) {
	withVoters(t, func(t *testing.T, v *voters) {
		n1 := v.lead("n1")
		v.stop("n3")
		v.say(recentEntries + 10)
		name := damagetest.FlipBit.AtText(t, filepath.Join(n1.shard.dir, "raft", "*.wal"), "message 3")
		v.start("n3")
		<-n1.Done()
		require.ErrorContains(t, n1.shard.CheckFitness(), name+" is damaged")

		v.stop("n1")
		v.holds(v.lead("n3").Reader)
	})
}

func TestReadOfADamagedTableGoesToTheNextLeader(t *testing.T) {
	withVoters(t, func(t *testing.T, v *voters) {
		v.sayAroundNeedle()
		require.NoError(t, v.lead("n1").shard.state.Flush())
		v.stop("n1")
		name := damagetest.FlipBit.InTable(t, filepath.Join(v.dir, "n1", "shard-0", "state", "*.sst"), needle)
		v.start("n1")

		err := v.lead("n1").Read(func(l LeaderView) error {
			_, _, err := l.Page(v.conv, state.Query{Limit: 1000})
			return err
		})
		require.ErrorAs(t, err, new(*NotLeader))
		v.holds(v.leader().Reader)

		v.stop("n1")
		_, err = Open(v.ctx, v.config("n1"))
		require.ErrorContains(t, err, name+" is damaged")
		require.FileExists(t, name)
	})
}

// needle is the message that gets damaged.
const needle = "pay 100 dollars"

// sayAroundNeedle posts needle among so many messages that a block of a table has nothing else.
func (v *voters) sayAroundNeedle() {
	v.say(90)
	v.do(say(v.conv, "ann", "key", needle))
	v.said = append(v.said, needle)
	v.say(90)
}

func TestShardThatIsDroppedDuringACopyIsNotDamaged(t *testing.T) {
	withVoters(t, func(t *testing.T, v *voters) {
		leader := v.lead("n1")
		backup, err := leader.Copy()
		require.NoError(t, err)
		require.NoError(t, v.logs["n1"].DropShard(0))

		_, err = io.Copy(io.Discard, backup)
		require.ErrorIs(t, err, os.ErrNotExist)
		require.NoError(t, backup.Close())
		require.NoError(t, leader.shard.failure())
	})
}

func TestVoterWhoseReadsFailLetsOthersLeadForAWhile(t *testing.T) {
	withVoters(t, func(t *testing.T, v *voters) {
		v.sayAroundNeedle()
		v.lead("n1")
		v.stop("n1")
		var isFailing atomic.Bool
		v.change = func(_ string, cfg *Config) { cfg.FS = failingReads(&isFailing) }
		v.start("n1")
		n1 := v.lead("n1")

		isFailing.Store(true)
		_, _, err := n1.Page(v.conv, state.Query{Limit: 1000})
		require.Error(t, err)
		require.ErrorContains(t, n1.shard.CheckFitness(), "is failing")
		v.holds(v.leader().Reader)

		isFailing.Store(false)
		eventually(t, "the voter recovers", func() bool { return n1.shard.CheckFitness() == nil })
		v.holds(v.lead("n1").Reader)
	})
}

func TestFilesWithoutDataMayBeDeleted(t *testing.T) {
	withVoters(t, func(t *testing.T, v *voters) {
		v.say(3)
		for _, pattern := range []string{"*.log", "OPTIONS-*"} {
			for _, name := range damagetest.Glob(t, filepath.Join(v.dir, "*", "shard-0", "state", pattern)) {
				require.NoError(t, os.Remove(name))
			}
		}

		backup, err := v.lead("n1").Copy()
		require.NoError(t, err)
		content, err := io.ReadAll(backup)
		require.NoError(t, errors.Join(err, backup.Close()))
		require.NoError(t, state.Inspect(bytes.NewReader(content), t.TempDir(), "us-east", func(r state.Reader) error {
			v.holds(r)
			return nil
		}))

		v.stop("n1")
		v.start("n1")
		v.holds(v.lead("n1").Reader)
	})
}
