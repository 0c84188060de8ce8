package state

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Rows are kept until all readers have them, unless they exceed a limit. A reader that needs removed rows gets an
// error, and removed rows do not count for any size.
func TestCompactRemovesWhatAllReadersHave(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb", "cc")
	defer rs.close()
	aa := rs.at("aa")
	room := aa.room("a0", "b0")
	for i := range 8 {
		aa.clock += 10
		aa.say(room, "a0", fmt.Sprint(i))
	}
	require.Len(t, aa.live, 10) // with the snapshot for bb and the join
	compact := func(change func(*logpb.Compact)) uint64 {
		t.Helper()
		x := &logpb.Compact{Regions: []string{"bb", "cc"}, Oldest: math.MaxUint64, Bytes: math.MaxUint64, Upto: math.MaxUint64}
		change(x)
		return aa.apply(&logpb.Entry{Commands: []*logpb.Command{{Compact: x}}})[0].Progress
	}
	all := func(*logpb.Compact) {}
	reached := func(region string, row uint64) *coded.Error {
		return aa.apply(&logpb.Entry{Commands: []*logpb.Command{{ReaderPosition: &logpb.ReaderPosition{Region: region, Row: row}}}})[0].Refusal
	}
	require.Zero(t, compact(all), "two regions have said nothing")
	require.Nil(t, reached("bb", 4))
	require.Zero(t, compact(all), "one region has said nothing")
	require.Nil(t, reached("cc", 3))
	require.NotNil(t, reached("cc", 11), "there is no such row")
	require.Equal(t, uint64(2), compact(func(x *logpb.Compact) { x.Upto = 2 }), "the database lacks the others")
	size, err := aa.BytesAfter(2)
	require.NoError(t, err)
	require.Equal(t, uint64(3), compact(all))

	_, err = aa.Rows(2, 1)
	require.ErrorIs(t, err, ErrCompacted)
	rows, err := aa.Rows(3, 1)
	require.NoError(t, err)
	require.Equal(t, uint64(4), rows[0].N)
	left, err := aa.BytesAfter(0)
	require.NoError(t, err)
	require.Equal(t, size-uint64(aa.live[2].Size()), left, "what is gone waits for nobody")

	aa.clock += 1_000
	require.Equal(t, uint64(3), compact(func(x *logpb.Compact) { x.Oldest = 1_001 }))
	require.Equal(t, uint64(6), compact(func(x *logpb.Compact) { x.Bytes = uint64(aa.live[6].Size()*3 + 1) }))
	require.Equal(t, uint64(9), compact(func(x *logpb.Compact) { x.Oldest = 1_000 }), "the last row stays")
	aa.reopen()
	rows, err = aa.Rows(9, 10)
	require.NoError(t, err)
	require.Len(t, rows, 1)
}

// An alias is a valid origin, differs from those of other minutes, and identifies only its own log.
func TestAliasNamesTheSameLog(t *testing.T) {
	now := time.Unix(1_790_000_000, 0)
	for _, origin := range []string{"us-east.mfr4tz00", "us-east.1"} {
		a := Alias(origin, now)
		b := Alias(a, now.Add(time.Minute))
		require.NotEqual(t, a, b)
		for _, name := range []string{origin, a, b} {
			require.True(t, SameLog(name, a), name)
			require.True(t, SameLog(origin, name), name)
			require.False(t, SameLog(name, "us-east.mfr4tz01"), name)
			require.False(t, SameLog(name, "us-west"+origin[len("us-east"):]), name)
		}
	}
	require.False(t, SameLog("", "us-east.1"))
}
