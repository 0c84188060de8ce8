package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// bookmarked returns a change of a0's settings for a message. A seq of 0 names none.
func bookmarked(seq uint64, x *logpb.NotificationChange) *logpb.NotificationChange {
	conv := event.Conv{1}
	if x.User, x.Conv = "a0", conv[:]; seq > 0 {
		x.Message = &logpb.Pos{Origin: "aa.1", Seq: seq}
	}
	return x
}

func (s *testRegion) setSaved(seq uint64, isSaved bool) {
	s.w.t.Helper()
	s.changeSettings(bookmarked(seq, &logpb.NotificationChange{Saved: &isSaved}))
}

func (s *testRegion) markUnread(seq uint64, isMarked bool) {
	s.w.t.Helper()
	s.changeSettings(bookmarked(seq, &logpb.NotificationChange{MarkedUnread: &isMarked}))
}

func (s *testRegion) savedSeqs() []uint64 {
	return seqsOfBookmarks(s.settings().GetBookmarks().GetSaved())
}

func seqsOfBookmarks(bookmarks []*logpb.Bookmark) (seqs []uint64) {
	for _, b := range bookmarks {
		seqs = append(seqs, b.GetMessage().GetSeq())
	}
	return seqs
}

func TestMessagesSavedOnBothSidesOfAPartitionAreKept(t *testing.T) {
	withStandby(t, func(t *testing.T, aa, bb *testRegion, replicate func()) {
		aa.setSaved(1, true)
		replicate()
		aa.setSaved(3, true)
		bb.setSaved(2, true)
		bb.setSaved(1, false)
		aa.changeSettings(&logpb.NotificationChange{Level: NotifyAll})
		replicate()
		require.Equal(t, []uint64{3, 2}, aa.savedSeqs())
		require.Equal(t, []uint64{3, 2}, bb.savedSeqs())

		aa.subscribeWith("a0", "phone")
		aa.revoke(&logpb.Revocation{User: "a0", Upto: 10})
		require.Equal(t, []uint64{3, 2}, aa.savedSeqs(), "a revocation leaves them")

		bb.setSaved(4, true)
		aa.changeSettings(&logpb.NotificationChange{Erase: true})
		replicate()
		require.Empty(t, aa.savedSeqs())
		require.Empty(t, bb.savedSeqs())
	})
}

func TestStandbyOfAnEarlierVersionRemovesNoBookmark(t *testing.T) {
	for _, version := range []uint32{3, 4} {
		withStandby(t, func(t *testing.T, aa, bb *testRegion, replicate func()) {
			bb.version, bb.meta.Version = version, version
			aa.setSaved(1, true)
			replicate()
			bb.changeSettings(&logpb.NotificationChange{Level: NotifyAll})
			replicate()
			require.Equal(t, NotifyAll, aa.settings().GetLevel())
			require.Equal(t, []uint64{1}, aa.savedSeqs())
			bb.version = Version
			bb.do(&logpb.Command{Upgrade: true})
			bb.compare(aa)
			require.Equal(t, []uint64{1}, bb.savedSeqs())
		})
	}
}

func TestErasureInARegionOfVersion4RemovesBookmarks(t *testing.T) {
	withStandby(t, func(t *testing.T, aa, bb *testRegion, replicate func()) {
		bb.version, bb.meta.Version = 4, 4
		aa.setSaved(1, true)
		replicate()
		bb.changeSettings(&logpb.NotificationChange{Erase: true})
		replicate()
		require.Empty(t, aa.savedSeqs())
	})
}

// Version 3 stamps the whole record, so each of two copies with the same stamp removes the fields of the other.
func TestSettingsThatEmptyEachOtherRemoveNoBookmark(t *testing.T) {
	for _, version := range []uint32{Version, versionBookmarks} {
		withStandby(t, func(t *testing.T, aa, bb *testRegion, replicate func()) {
			bb.version = version
			aa.setSaved(1, true)
			later := aa.clock + 1
			bb.mergeRecords(
				&logpb.NotificationSettings{User: "a0", Level: NotifyAll, Ts: later},
				&logpb.NotificationSettings{User: "a0", UnsubscribeKey: "key", Ts: later},
			)
			if version < versionEmptySettings {
				require.True(t, looksErased(bb.settings()))
				return
			}
			replicate()
			require.Equal(t, []uint64{1}, aa.savedSeqs())
			require.Equal(t, []uint64{1}, bb.savedSeqs())
		})
	}
}

func TestFirstUnreadMessageEndsWithTheFlag(t *testing.T) {
	withStandby(t, func(t *testing.T, aa, bb *testRegion, replicate func()) {
		aa.markUnread(5, true)
		aa.markUnread(3, true)
		replicate()
		require.Equal(t, []uint64{3}, seqsOfBookmarks(UnreadFrom(bb.settings())))
		bb.markUnread(0, false)
		require.Empty(t, bb.settings().GetBookmarks().GetUnreadFrom())
		aa.markUnread(0, true)
		replicate()
		require.NotEmpty(t, bb.settings().GetMarkedUnread())
		require.Empty(t, UnreadFrom(bb.settings()))
	})
}

func TestNumberOfSavedMessagesIsLimited(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.at("aa")
	refusal := func(seq uint64) *coded.Error {
		change := bookmarked(seq, &logpb.NotificationChange{Saved: new(true)})
		return aa.append(&logpb.Command{ChangeNotifications: change})[0].Refusal
	}
	for seq := range uint64(maxSaved) {
		require.Nil(t, refusal(seq+1))
	}
	require.Nil(t, refusal(1), "it is saved already")
	require.Equal(t, coded.Conflict, refusal(maxSaved+1).Code)
	require.Equal(t, coded.BadRequest, refusal(0).Code)
}
