package raftlog_test

import (
	"bytes"
	"math/rand/v2"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog/internal/raftlog"
)

// contains reports whether a file on the disk has the data of an entry.
func (d *disk) contains(index uint64) bool {
	for _, c := range d.files {
		if bytes.Contains(c.data, entry(index, 1).Data) {
			return true
		}
	}
	return false
}

// Purge removes the deleted entries from the tail or from a sealed segment. A crash at any point of it loses no entry.
func TestPurgeRemovesDeletedEntriesAndSurvivesEveryCrash(t *testing.T) {
	for name, last := range map[string]uint64{"tail": 6, "sealed": 30} {
		t.Run(name, func(t *testing.T) {
			at := 1
			for stopped := true; stopped; at++ {
				for _, how := range []end{kill, powerFailure} {
					clocktest.Bubble(t, func(t *testing.T) { stopped = crashInPurge(t, last, at, how) })
				}
			}
			require.Greater(t, at, 5)
		})
	}
}

// crashInPurge stops the disk within one operation of Purge, and reports whether there were as many.
func crashInPurge(t *testing.T, last uint64, at int, how end) (stopped bool) {
	d := newDisk()
	before := mustOpen(t, d)
	do(before, append(add(1, last, 1), remove(1, 4)))
	want := holding(t, before)
	require.NoError(t, before.Close())
	require.True(t, d.contains(4), "DeleteRange leaves the entry in its segment")
	reopen := func() *raftlog.ReopeningLog {
		log, err := raftlog.OpenReopening("", raftlog.Config{SegmentBytes: segmentBytes, VFS: d, Meta: d})
		require.NoError(t, err)
		return log
	}

	log := reopen()
	d.stopWithin(at)
	_ = log.Purge() // fails if the disk stops
	synctest.Wait()
	require.NoError(t, log.Close())
	stopped = d.stopped
	d.restart(how, rand.New(rand.NewPCG(uint64(at), 0)))
	after := mustOpen(t, d)
	require.Equal(t, want, holding(t, after))
	require.NoError(t, after.Close())

	log = reopen()
	require.NoError(t, log.Purge())
	require.False(t, d.contains(4))
	require.NoError(t, log.StoreLog(entry(last+1, 1)))
	synctest.Wait()
	require.NoError(t, log.Close())
	require.Contains(t, holding(t, mustOpen(t, d)), want+" ")
	return stopped
}
