package raftlog_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog/internal/raftlog"
)

// segmentBytes has a segment full after about a dozen entries.
const segmentBytes = 4 << 10

// entry is a log entry whose content follows from its index and term.
func entry(index, term uint64) *raft.Log {
	return &raft.Log{Index: index, Term: term, Type: raft.LogCommand, Data: bytes.Repeat(fmt.Appendf(nil, "%d/%d ", index, term), 60)}
}

// holding says what a log holds: the vote, then index/term of each entry.
func holding(t *testing.T, log *wal.WAL) string {
	t.Helper()
	var b strings.Builder
	vote, err := log.GetUint64([]byte("vote"))
	require.NoError(t, err)
	fmt.Fprintf(&b, "vote %d:", vote)
	first, err := log.FirstIndex()
	require.NoError(t, err)
	last, err := log.LastIndex()
	require.NoError(t, err)
	for i := first; i <= last && last > 0; i++ {
		var got raft.Log
		require.NoError(t, log.GetLog(i, &got), "entry %d", i)
		require.Equal(t, entry(i, got.Term).Data, got.Data, "entry %d", i)
		fmt.Fprintf(&b, " %d/%d", i, got.Term)
	}
	return b.String()
}

// step is one thing that Raft does to its log.
type step func(*wal.WAL) error

// add appends entries first..last, three at a time.
func add(first, last, term uint64) (steps []step) {
	for i := first; i <= last; i += 3 {
		steps = append(steps, func(log *wal.WAL) error {
			return log.StoreLogs([]*raft.Log{entry(i, term), entry(i+1, term), entry(i+2, term)})
		})
	}
	return steps
}

func remove(first, last uint64) step {
	return func(log *wal.WAL) error { return log.DeleteRange(first, last) }
}

func vote(term uint64) step {
	return func(log *wal.WAL) error { return log.SetUint64([]byte("vote"), term) }
}

// workload is everything that Raft does to its log, over several segments.
func workload() []step {
	return slices.Concat(
		add(1, 15, 1), []step{vote(2)},
		[]step{remove(11, 15)}, add(11, 25, 2), // another leader knows better
		[]step{remove(1, 13)}, add(26, 28, 2), // a snapshot was made
		[]step{remove(14, 28), vote(3)}, add(90, 101, 3), // a later one was received
	)
}

// do takes the steps until one fails, and returns how many did not. raft-wal begins a new segment on another
// goroutine: it is waited for, so that the operations on the disk always have the same order.
func do(log *wal.WAL, steps []step) int {
	for i, step := range steps {
		err := step(log)
		synctest.Wait()
		if err != nil {
			return i
		}
	}
	return len(steps)
}

// open opens the log on the disk. A test that fails leaves it to be closed at the end.
func open(t *testing.T, d *disk) (*wal.WAL, error) {
	log, err := raftlog.Open("", raftlog.Config{SegmentBytes: segmentBytes, VFS: d, Meta: d})
	if err == nil {
		t.Cleanup(func() { _ = log.Close() })
	}
	return log, err
}

func mustOpen(t *testing.T, d *disk) *wal.WAL {
	t.Helper()
	log, err := open(t, d)
	require.NoError(t, err)
	return log
}

// TestEveryCrashLeavesALogThatGoesOn stops the disk within each of the operations of a workload, and again
// within the Open that follows, by a kill or a power failure each time.
func TestEveryCrashLeavesALogThatGoesOn(t *testing.T) {
	steps := workload()
	var held []string // before each step, and after the last
	clocktest.Bubble(t, func(t *testing.T) {
		log := mustOpen(t, newDisk())
		for i := range steps {
			held = append(held, holding(t, log))
			require.Equal(t, 1, do(log, steps[i:i+1]), "step %d", i)
		}
		held = append(held, holding(t, log))
	})
	at := 1
	for stopped := true; stopped; at++ {
		for _, ends := range [][2]end{{kill, powerFailure}, {powerFailure, kill}, {powerFailure, powerFailure}} {
			clocktest.Bubble(t, func(t *testing.T) {
				defer func() {
					if t.Failed() {
						t.Logf("stopped within operation %d, ends %v", at, ends)
					}
				}()
				stopped = crash(t, at, ends, steps, held)
			})
		}
	}
	require.Greater(t, at, 50)
}

// crash stops the disk within one operation, and reports whether there were as many. What the log then
// holds is what it held before the step that was cut off, or after it, and a power failure cannot take it.
func crash(t *testing.T, at int, ends [2]end, steps []step, held []string) (stopped bool) {
	random := rand.New(rand.NewPCG(uint64(at), 0))
	d := newDisk()
	d.stopWithin(at)
	done := 0
	if log, err := open(t, d); err == nil {
		done = do(log, steps)
		require.NoError(t, log.Close())
	}
	stopped = d.stopped
	d.restart(ends[0], random)

	d.stopWithin(1 + random.IntN(4))
	if log, err := open(t, d); err == nil {
		require.NoError(t, log.Close())
	}
	d.restart(ends[1], random)

	log := mustOpen(t, d)
	found := holding(t, log)
	require.Contains(t, held[done:min(done+2, len(held))], found)
	require.NoError(t, log.Close())
	d.restart(powerFailure, random)

	log = mustOpen(t, d)
	require.Equal(t, found, holding(t, log))
	last, err := log.LastIndex()
	require.NoError(t, err)
	more := add(last+1, last+15, 4)
	require.Equal(t, len(more), do(log, more), "steps")
	holding(t, log)
	require.NoError(t, log.Close())
	require.Zero(t, d.open, "Close has left something open")
	return stopped
}

// TestTornRotationIsRepaired damages the last write to a segment, which has the segment's index in it, at one place
// after the other. The entries of that write are gone then, and so must be the index.
func TestTornRotationIsRepaired(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		d := newDisk()
		log := mustOpen(t, d)
		last, held := uint64(0), "" // before that write
		for do(log, add(last+1, last+3, 1)); len(d.files) == 1; do(log, add(last+1, last+3, 1)) {
			held = holding(t, log)
			last += 3
		}
		for at, size := 0, 1; at < size; at += 16 {
			d := newDisk()
			log := mustOpen(t, d)
			do(log, add(1, last, 1))
			d.stopWithin(2) // after the write, before the end of its fsync
			require.Zero(t, do(log, add(last+1, last+3, 1)))
			require.NoError(t, log.Close())
			for _, tail := range d.files { // there is one
				tail.data[tail.from+at] ^= 1
				size = tail.to - tail.from
			}
			d.restart(kill, nil)

			log = mustOpen(t, d)
			require.Equal(t, held, holding(t, log), "byte %d", at)
			require.Equal(t, 5, do(log, add(last+1, last+15, 2)), "byte %d", at)
			holding(t, log)
			require.NoError(t, log.Close())
		}
	})
}

// TestCorruptedEntriesAreNotRepaired breaks every entry in a log: no crash does that.
func TestCorruptedEntriesAreNotRepaired(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		d := newDisk()
		log := mustOpen(t, d)
		require.Equal(t, 3, do(log, add(1, 9, 1)))
		require.NoError(t, log.Close())
		for _, tail := range d.files { // there is one
			tail.data = bytes.ReplaceAll(tail.data, []byte("/"), []byte("|"))
			damaged := bytes.Clone(tail.data)
			_, err := open(t, d)
			require.ErrorContains(t, err, ".wal is damaged")
			require.Equal(t, damaged, tail.data)
		}
	})
}

// TestClosedLogCanBeOpenedAgain closes and opens a log on real files, also right after a segment was filled. Something left
// locked would have it wait forever.
func TestClosedLogCanBeOpenedAgain(t *testing.T) {
	dir := t.TempDir()
	want := "vote 0:"
	for i := range uint64(30) {
		log, err := raftlog.Open(dir, raftlog.Config{SegmentBytes: segmentBytes})
		require.NoError(t, err)
		require.Equal(t, want, holding(t, log))
		require.NoError(t, log.StoreLog(entry(i+1, 1)))
		want += fmt.Sprintf(" %d/1", i+1)
		require.NoError(t, log.Close())
	}
	_, err := raftlog.Open(filepath.Join(dir, "missing"), raftlog.Config{})
	require.Error(t, err)
}
