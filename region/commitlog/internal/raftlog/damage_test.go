package raftlog_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/damagetest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/commitlog/internal/raftlog"
)

// opener opens a log on real files.
type opener func(dir string) (*wal.WAL, error)

func openChecked(dir string) (*wal.WAL, error) {
	return raftlog.Open(dir, raftlog.Config{SegmentBytes: segmentBytes})
}

// openUnchecked opens a log with raft-wal's own stores, as released versions do.
func openUnchecked(dir string) (*wal.WAL, error) {
	return wal.Open(dir, wal.WithSegmentSize(segmentBytes))
}

// extend takes some steps in the log in dir, and returns what it held before and after them.
func extend(t *testing.T, open opener, dir string, steps ...step) (before, after string) {
	t.Helper()
	log, err := open(dir)
	require.NoError(t, err)
	defer func() { require.NoError(t, log.Close()) }()
	before = holding(t, log)
	for _, step := range append(steps, remove(1<<60, 1<<60)) { // the last step waits for a rotation
		require.NoError(t, step(log))
	}
	return before, holding(t, log)
}

func readSegments(t *testing.T, dir string) (all [][]byte) {
	for _, name := range damagetest.Glob(t, filepath.Join(dir, "*.wal")) {
		data, err := os.ReadFile(name)
		require.NoError(t, err)
		all = append(all, data)
	}
	return all
}

func TestDamagedLogOpensWholeOrNotAtAll(t *testing.T) {
	rounds := 4
	if slowtest.Enabled("check-disk") {
		rounds = 200
	}
	intact, random := t.TempDir(), rand.New(rand.NewPCG(1, 0))
	_, want := extend(t, openChecked, intact, append(add(1, 33, 1), vote(2))...)
	dir := filepath.Join(t.TempDir(), "copy")
	for _, original := range damagetest.Glob(t, filepath.Join(intact, "*")) {
		for i := range rounds * len(damagetest.Kinds) {
			require.NoError(t, os.RemoveAll(dir))
			require.NoError(t, os.CopyFS(dir, os.DirFS(intact)))
			name, kind := filepath.Join(dir, filepath.Base(original)), damagetest.Kinds[i%len(damagetest.Kinds)]
			what := fmt.Sprint(name, ": ", kind, " at ", kind.Anywhere(t, name, random))
			damaged := readSegments(t, dir)

			log, err := openChecked(dir)
			if err != nil {
				require.Regexp(t, name+" is (damaged|missing)", err.Error(), what)
				require.Equal(t, damaged, readSegments(t, dir), what)
				continue
			}
			require.Equal(t, want, holding(t, log), what)
			require.NoError(t, log.Close())
		}
	}
}

func TestEntryThatIsDamagedWhileTheLogIsOpenIsNeitherReadNorCopied(t *testing.T) {
	for _, index := range []uint64{5, 32} { // in a sealed segment, and in the tail
		dir := t.TempDir()
		extend(t, openUnchecked, dir, add(1, 30, 1)...)
		log, err := raftlog.OpenReopening(dir, raftlog.Config{SegmentBytes: segmentBytes})
		require.NoError(t, err)
		require.NoError(t, log.StoreLogs([]*raft.Log{entry(31, 1), entry(32, 1)}))
		require.NoError(t, log.DeleteRange(1, 2))

		name := damagetest.FlipBit.AtText(t, filepath.Join(dir, "*.wal"), string(entry(index, 1).Data))
		require.ErrorContains(t, log.GetLog(index, &raft.Log{}), name+" is damaged")
		require.ErrorContains(t, log.Purge(), name+" is damaged")
		require.NoError(t, log.GetLog(index-1, &raft.Log{}))
		require.NoError(t, log.StoreLog(entry(33, 1)))
		require.NoError(t, log.Close())
	}
}

func TestVersionsWithAndWithoutChecksumsCanTakeTurns(t *testing.T) {
	dir, want := t.TempDir(), "vote 0:"
	for i, open := range []opener{openUnchecked, openChecked, openUnchecked, openChecked, openChecked} {
		first, term := uint64(18*i+1), uint64(i+1)
		before, after := extend(t, open, dir, append(add(first, first+17, term), vote(term))...)
		require.Equal(t, want, before)
		want = after
	}
}

func TestWriteThatWasNotAcknowledgedMayBeTorn(t *testing.T) {
	dir := t.TempDir()
	_, want := extend(t, openChecked, dir, add(1, 3, 1)...)
	extend(t, openUnchecked, dir, add(4, 6, 1)...) // leaves the watermark behind, as a crash before the sync does
	damagetest.ZeroRest.AtText(t, filepath.Join(dir, "*.wal"), "5/1")
	got, _ := extend(t, openChecked, dir, add(4, 6, 2)...)
	require.Equal(t, want, got)
}

func TestTruncationIsDamageEvenWithoutAWatermark(t *testing.T) {
	dir := t.TempDir()
	extend(t, openUnchecked, dir, add(1, 9, 1)...)
	name := damagetest.Truncate.AtText(t, filepath.Join(dir, "*.wal"), "5/1")
	_, err := openChecked(dir)
	require.ErrorContains(t, err, name+" is damaged")
}

// BenchmarkChecking compares appending and reading an entry with and without checksums and the watermark.
func BenchmarkChecking(b *testing.B) {
	for name, open := range map[string]opener{
		"on":  func(dir string) (*wal.WAL, error) { return raftlog.Open(dir, raftlog.Config{}) },
		"off": func(dir string) (*wal.WAL, error) { return wal.Open(dir) },
	} {
		b.Run(name, func(b *testing.B) {
			log, err := open(b.TempDir())
			require.NoError(b, err)
			b.ReportAllocs()
			e := &raft.Log{Term: 1, Data: make([]byte, 400)}
			for b.Loop() {
				e.Index++
				if log.StoreLog(e) != nil || log.GetLog(e.Index, e) != nil {
					b.Fatal("cannot use entry", e.Index)
				}
			}
			require.NoError(b, log.Close())
		})
	}
}
