package state

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// joinLate gives bb a replica of a room of aa, and backfills it in pages of some size.
func (rs *testRegions) joinLate(conv event.Conv, pageSize int) {
	aa, bb := rs.at("aa"), rs.at("bb")
	aa.add(conv, "ann", "ben")
	for bb.pull(aa, 100, false) {
	}

	for {
		v, err := bb.Conversation(conv)
		require.NoError(rs.t, err)
		if len(v.HistoryStart) == 0 {
			return
		}

		events, more, err := aa.Page(conv, Query{Upto: v.HistoryStart, Limit: pageSize})
		require.NoError(rs.t, err)
		backfill := &logpb.Backfill{Conv: conv[:], HistoryStart: logpb.FromCursor(v.HistoryStart), More: more}
		for _, e := range events {
			backfill.Events = append(backfill.Events, logpb.FromEvent(e))
		}
		require.Nil(rs.t, bb.append(&logpb.Command{Backfill: backfill})[0].Refusal)
	}
}

func (s *testRegion) derivedState(conv event.Conv) []string {
	entries, err := s.DerivedState(conv)
	require.NoError(s.w.t, err)
	return entries
}

func TestBackfillGivesTheIndexesOfLiveEvents(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rs := newTestRegions(t, "aa", "bb")
		defer rs.close()
		aa := rs.at("aa")
		conv := aa.room("ann", "amy")

		ids := []event.ID{aa.say(conv, "ann", "first")}
		for i := range rapid.IntRange(1, 25).Draw(t, "events") {
			aa.clock++
			x := &logpb.Event{
				Conv:     conv[:],
				From:     rapid.SampledFrom([]string{"ann", "amy"}).Draw(t, "from"),
				Key:      fmt.Sprint(i),
				Kind:     rapid.SampledFrom([]string{"message", "message", "reaction", "edit", "delete"}).Draw(t, "kind"),
				Text:     "text",
				Mentions: rapid.SliceOfN(rapid.SampledFrom([]string{"ann", "amy"}), 0, 1).Draw(t, "mentions"),
			}
			if x.GetKind() != event.KindMessage || rapid.Bool().Draw(t, "isReply") {
				ref := rapid.SampledFrom(ids).Draw(t, "ref")
				x.RefOrigin, x.RefSeq = ref.Origin, ref.Seq
			}
			if r := aa.append(&logpb.Command{PostEvent: x})[0]; r.Refusal == nil {
				ids = append(ids, r.ID)
			}
		}

		rs.joinLate(conv, rapid.IntRange(1, 8).Draw(t, "pageSize"))
		require.Equal(t, aa.derivedState(conv), rs.at("bb").derivedState(conv))
	})
}

func TestReactionFromAThirdRegionWaitsForItsMessage(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb", "cc")
	defer rs.close()
	aa, bb, cc := rs.at("aa"), rs.at("bb"), rs.at("cc")
	conv := aa.room("ann", "ben", "cid")
	bb.pull(aa, 100, false)
	cc.pull(aa, 100, false)

	message := aa.say(conv, "ann", "first")
	bb.pull(aa, 100, false)
	bb.refer(conv, "ben", event.KindReaction, "early", message)
	cc.pull(bb, 100, false)
	cc.pull(aa, 100, false)
	require.Equal(t, bb.derivedState(conv), cc.derivedState(conv))
}

func TestUpgradeMovesTheReactionsOfEarlierBackfills(t *testing.T) {
	rs := newTestRegionsAt(t, versionEarlyReactions-1, "aa", "bb")
	defer rs.close()
	aa, bb := rs.at("aa"), rs.at("bb")
	bb.indexAll(bb.version)

	conv := aa.room("ann", "amy")
	message := aa.say(conv, "ann", "first")
	for i := range maxIndexed + 1 {
		aa.refer(conv, "amy", event.KindReaction, fmt.Sprint(i), message)
	}
	rs.joinLate(conv, 200)
	require.NotEqual(t, aa.derivedState(conv), bb.derivedState(conv))

	bb.indexAll(versionEarlyReactions)
	require.Equal(t, aa.derivedState(conv), bb.derivedState(conv))
}

func TestStoredRowsSayThatTheirEventsWereBackfilled(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa, bb := rs.at("aa"), rs.at("bb")
	conv := aa.room("ann")
	aa.say(conv, "ann", "old")
	rs.joinLate(conv, 10)

	rows, err := bb.Rows(0, 100)
	require.NoError(t, err)
	var all, recent []string
	for _, row := range rows {
		if e := row.Event(); e != nil {
			all = append(all, e.Kind)
		}
		if e := row.NewEvent(); e != nil {
			recent = append(recent, e.Kind)
		}
	}
	require.Equal(t, []string{event.KindJoin, event.KindJoin, event.KindMessage}, all)
	require.Equal(t, []string{event.KindJoin}, recent)
}

func TestMessageThatExpiredBeforeItsBackfillIsNotPinned(t *testing.T) {
	for _, pageSize := range []int{1, 10} {
		rs := newRetentionRegions(t, "aa", "bb")
		aa := rs.at("aa")
		conv := aa.room("ann")
		aa.do(pin(conv, "ann", event.KindPin, aa.say(conv, "ann", "old")))
		aa.keep(nil, 7)
		aa.wait(8 * dayMillis)
		aa.requirePins(conv)

		rs.joinLate(conv, pageSize)
		rs.at("bb").requirePins(conv)
	}
}
