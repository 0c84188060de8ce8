package state

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state/internal/audit"
	"github.com/parley-chat/parley/region/commitlog/state/internal/kv"
	"github.com/parley-chat/parley/region/commitlog/state/internal/measurements"
)

// writeKeys changes keys without an entry.
func (s *testRegion) writeKeys(change func(*txn)) {
	t := newTxn(s.State)
	change(t)
	require.NoError(s.w.t, t.b.Commit(pebble.NoSync))
	require.NoError(s.w.t, t.close())
}

// sizeOfTable scans a table, and returns the number of its keys.
func (s *testRegion) sizeOfTable(table byte) (n int) {
	require.NoError(s.w.t, s.scan([]byte{table}, []byte{table + 1}, func(_, _ []byte) (bool, error) {
		n++
		return true, nil
	}))
	return n
}

// flushRangeTombstones flushes the state, and returns how many fragments of range tombstones it has.
func (s *testRegion) flushRangeTombstones() (n uint64) {
	require.NoError(s.w.t, s.Flush())
	levels, err := engine.Pebble(s.DB).SSTables(pebble.WithProperties())
	require.NoError(s.w.t, err)
	for _, table := range slices.Concat(levels...) {
		n += table.Properties.NumRangeDeletions
	}
	return n
}

func TestChoresOfAQuietShardWriteNoRangeTombstones(t *testing.T) {
	const day = 24 * 60 * 60 * 1000
	for _, version := range []uint32{versionDecisions, Version} {
		s, _ := newCrowd(t, 0)
		s.version, s.meta.Version = version, version
		defer s.Snapshot().Close() // keeps Pebble from dropping tombstones
		room := s.room("a0", "a1")
		for i := range 20 {
			s.clock += day
			s.say(room, "a0", fmt.Sprint(i))
			minute := s.clock / 60_000
			for _, result := range s.apply(&logpb.Entry{ReceivedAt: 1, Commands: []*logpb.Command{
				{Compact: &logpb.Compact{Oldest: 7 * day, Bytes: math.MaxUint64, Upto: math.MaxUint64}},
				{MailQuota: &logpb.MailQuota{Subject: []byte("a0"), Limit: 1}, RequestId: []byte{byte(i)}},
				{Measurements: &logpb.Measurements{
					Minutes: []*logpb.Minute{{Minute: minute}}, Incidents: []*logpb.Incident{{Start: s.clock}}, RemoveBefore: minute,
				}},
			}}) {
				require.Nil(t, result.Refusal)
			}
		}
		s.writeKeys(func(x *txn) { require.NoError(t, x.clearRoomTables(room)) })

		for table, want := range map[byte]int{
			tableAge: 8, tableRow: 1, tableMailCount: 1, tableOutcome: 2, measurements.MinuteTable: 1, measurements.IncidentTable: 1, tableMembership: 0,
		} {
			require.Equal(t, want, s.sizeOfTable(table), "table %c", table)
		}
		require.Zero(t, s.flushRangeTombstones())
	}
}

func TestRangeTombstonesDoNotOverlap(t *testing.T) {
	s, _ := newCrowd(t, 0)
	const rounds, keys = 4, maxPointDeletions + 10
	for round := range int64(rounds) {
		defer s.Snapshot().Close() // keeps Pebble from merging tombstones
		s.writeKeys(func(x *txn) {
			for i := range int64(keys) {
				require.NoError(t, x.set(kv.TimeKey(measurements.MinuteTable, round*keys+i+1, ""), nil))
			}
			require.NoError(t, x.deleteRange([]byte{measurements.MinuteTable}, kv.TimeKey(measurements.MinuteTable, (round+1)*keys, "")))
		})
		require.Equal(t, 1, s.sizeOfTable(measurements.MinuteTable))
	}
	require.EqualValues(t, rounds, s.flushRangeTombstones())
}

func TestRepeatedScansStopSteppingOverThePast(t *testing.T) {
	for name, c := range map[string]struct {
		write func(x *txn, i int64) error
		scan  func(s *testRegion)
	}{
		"a queue": {
			write: func(x *txn, i int64) error { return x.delete(noticeDuePrefix("aa", false, i)) },
			scan: func(s *testRegion) {
				view := s.Snapshot()
				defer view.Close()
				_, err := view.DueNotices("aa", false, math.MaxInt64, 1, nil)
				require.NoError(t, err)
			},
		},
		"an overwritten key": {
			write: func(x *txn, _ int64) error { return x.set(linkKey("bb"), nil) },
			scan:  func(s *testRegion) { require.Equal(t, 1, s.sizeOfTable(tableLink)) },
		},
		"the audit log": {
			write: func(x *txn, i int64) error { return x.delete(kv.TimeKey(tableAudit, i, "")) },
			scan:  func(s *testRegion) { s.writeKeys(func(x *txn) { require.NoError(t, audit.Prune(x.forFeature())) }) },
		},
	} {
		s, _ := newCrowd(t, 0)
		s.room("a0", "a1")
		require.NoError(t, s.Flush())
		s.cleaner.Budget = 1_500
		for range 2 {
			s.writeKeys(func(x *txn) {
				for i := range int64(1_000) {
					require.NoError(t, c.write(x, i))
				}
			})
			c.scan(s)
			require.Greater(t, s.cleaner.Wasted(), 900, name)

			c.scan(s)
			s.cleaner.Wasted() // waits for the compaction
			c.scan(s)
			require.Zero(t, s.cleaner.Wasted(), name)
		}
	}
}
