package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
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
	require.InDelta(t, notedAt, position().UnstoredSince, 10, "a read mark has no time")
}
