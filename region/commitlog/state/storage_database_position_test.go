package state

import (
	"encoding/binary"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state/internal/kv"
)

func TestStorePositionHasTheTimeOfTheFirstRowThatWaits(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.at("aa")
	do := func(cmd *logpb.Command) {
		require.Nil(t, aa.apply(&logpb.Entry{Commands: []*logpb.Command{cmd}})[0].Refusal)
	}
	position := func() StorePosition {
		p, err := aa.StorePosition()
		require.NoError(t, err)
		return p
	}
	room := aa.room("a0", "a1")
	aa.say(room, "a0", "stored")
	stored := uint64(len(aa.live))
	do(&logpb.Command{TrimContent: &logpb.TrimContent{Upto: stored}})
	do(&logpb.Command{Compact: &logpb.Compact{}})
	require.Equal(t, StorePosition{Row: stored, IsUntrimmed: true}, position())

	aa.clock += 60_000
	last := aa.live[stored-1].Event()
	do(&logpb.Command{ReadMark: &logpb.ReadMark{Conv: room[:], User: "a1", Upto: []*logpb.Pos{{Origin: last.Origin, Seq: last.Seq}}}})
	do(&logpb.Command{Compact: &logpb.Compact{}})
	notedAt := aa.clock
	aa.clock += 60_000
	aa.say(room, "a0", "waits")
	require.Equal(t, stored, position().Row)
	since, err := aa.TimeAfter(stored)
	require.NoError(t, err)
	require.InDelta(t, notedAt, since, 10, "a read mark has no time")
}

func TestTimeAfterSkipsMostAgeMarkers(t *testing.T) {
	s, _ := newCrowd(t, 0)
	const week = 7 * 24 * 60
	s.writeKeys(func(x *txn) {
		for minute := range uint64(week + 1) {
			require.NoError(t, x.set(kv.TimeKey(tableAge, int64(minute)*60_000, ""), binary.BigEndian.AppendUint64(nil, minute)))
		}
		require.NoError(t, x.set(kv.TimeKey(tableAge, 50*week*60_000, ""), make([]byte, 8)), "from a wrong clock")
	})

	for stored, minute := range map[uint64]int64{0: 1, 178: 179, 179: 180, 180: 181, week - 2: week - 1, week - 1: week, week: 0} {
		keys := s.keysReadBy(func() {
			since, err := s.TimeAfter(stored)
			require.NoError(t, err)
			require.Equal(t, minute*60_000, since)
		})
		require.Less(t, keys, 500)
	}
}
