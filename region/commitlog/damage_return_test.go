package commitlog

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/damagetest"
	"github.com/parley-chat/parley/region/internal/disk"
)

// misread makes a shard act as if one read of a file had returned wrong bytes.
func misread(s *Shard, name string) {
	s.damage.observe(disk.Damaged(filepath.Join(s.dir, name), errors.New("checksum mismatch")))
}

// saveFolder copies a folder, and returns a function that puts the copy back.
func saveFolder(t *testing.T, dir string) (restore func()) {
	saved := t.TempDir()
	require.NoError(t, os.CopyFS(saved, os.DirFS(dir)))
	return func() {
		require.NoError(t, os.RemoveAll(dir))
		require.NoError(t, os.CopyFS(dir, os.DirFS(saved)))
	}
}

func TestDamagedVoterReturnsOnlyIfItHasLostNothing(t *testing.T) {
	withVoters(t, func(t *testing.T, v *voters) {
		dir := filepath.Join(v.dir, "n1", "shard-0")
		v.sayAroundNeedle()
		v.lead("n1")
		v.stop("n1")
		restoreOlder := saveFolder(t, dir)
		n1 := v.start("n1")
		v.lead("n2")
		v.stop("n3")
		v.say(1)
		misread(n1, "raft/1.wal")
		require.Error(t, n1.CheckFitness())
		v.say(1) // n1 acknowledges this while it is stopping
		v.stop("n1")
		v.stop("n2")
		restore := saveFolder(t, dir)

		for _, c := range []struct {
			want   string
			change func()
		}{
			{"but had entry", restoreOlder},
			{"but had entry", func() { // looks like a torn write
				require.NoError(t, os.Remove(filepath.Join(dir, "raft", "watermark")))
				damagetest.ZeroRest.AtText(t, filepath.Join(dir, "raft", "*.wal"), v.said[len(v.said)-1])
			}},
			{"but had reached term", func() {
				log, err := v.config("n1").openRaft(dir)
				require.NoError(t, err)
				require.NoError(t, errors.Join(log.SetUint64(currentTerm, 1), log.Close()))
			}},
			{"raft is missing", func() { require.NoError(t, os.RemoveAll(filepath.Join(dir, "raft"))) }},
			{".sst is damaged", func() { damagetest.FlipBit.InTable(t, filepath.Join(dir, "state", "*.sst"), needle) }},
		} {
			c.change()
			for range 2 {
				_, err := Open(v.ctx, v.config("n1"))
				require.ErrorContains(t, err, c.want)
			}
			restore()
		}

		log, err := v.config("n1").openRaft(dir)
		require.NoError(t, err)
		require.NoError(t, errors.Join(log.SetUint64(lastVoteTerm, 0), log.Close()))
		n1 = v.start("n1")
		voted, err := n1.store.GetUint64(lastVoteTerm)
		require.NoError(t, err)
		require.Equal(t, n1.raft.CurrentTerm(), voted, "it could vote twice in one term")

		require.NoFileExists(t, filepath.Join(v.dir, "n1", damageFile))
		v.start("n3")
		v.holds(v.leader().Reader)
	})
}

func TestRecordWithoutProgressForgivesOnlyTheState(t *testing.T) {
	withVoters(t, func(t *testing.T, v *voters) {
		v.say(3)
		v.stop("n1")
		name := filepath.Join(v.dir, "n1", damageFile)
		for _, record := range []string{`{"file":"shard-0/raft/1.wal","problem":"missing"}`, `{"file":"sha`} {
			require.NoError(t, writeFile(name, []byte(record)))
			_, err := Open(v.ctx, v.config("n1"))
			require.ErrorContains(t, err, "is damaged")
		}

		require.NoError(t, writeFile(name, []byte(`{"file":"shard-0/state/000002.log","problem":"missing"}`)))
		v.start("n1")
		v.holds(v.lead("n1").Reader)
	})
}
