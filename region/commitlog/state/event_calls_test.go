package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// startDirect returns two regions of a version, with the direct conversation of a user in each.
func startDirect(t *testing.T, version uint32) (aa, bb *testRegion, dm event.Conv) {
	t.Helper()
	rs := newTestRegions(t, "aa", "bb")
	t.Cleanup(rs.close)
	aa, bb, dm = rs.at("aa"), rs.at("bb"), event.Direct("a0", "b0")
	aa.version, bb.version = version, version
	create := membership(dm, "a0", "a0", "b0")
	create.Kind = event.ConvDM
	aa.do(&logpb.Command{CreateConversation: create})
	rs.replicateAll(true)
	return aa, bb, dm
}

// endCall reports the end of the call "c".
func (s *testRegion) endCall(conv event.Conv, from, kind string) Result {
	c := event.Call{Kind: kind}
	x := &logpb.Event{Conv: conv[:], From: from, Key: c.Key("c"), Kind: kind, Text: c.Text()}
	result := s.append(&logpb.Command{PostEvent: x})[0]
	require.Nil(s.w.t, result.Refusal)
	return result
}

func TestCallFromAnotherRegionReopensTheConversationAndEndsOnce(t *testing.T) {
	t.Parallel()
	aa, bb, dm := startDirect(t, versionCalls)
	bb.do(&logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: dm[:], By: "b0", Kind: LeaveDM}})
	missed := aa.endCall(dm, "a0", event.KindCallMissed)
	aa.w.replicateAll(true)

	declined := bb.endCall(dm, "b0", event.KindCallDeclined)
	require.True(t, declined.Dup)
	require.Equal(t, missed.ID, declined.ID)
	view, err := bb.View(dm, "b0")
	require.NoError(t, err)
	require.False(t, view.Hidden)
	require.Equal(t, missed.ID, view.Last.ID())
	require.Equal(t, 1, view.Unread.Messages)
}

// A released voter must compute the same state from the entries of its version.
func TestCallsHaveNoEffectInEarlierVersions(t *testing.T) {
	t.Parallel()
	aa, bb, dm := startDirect(t, versionCalls-1)
	aa.endCall(dm, "a0", event.KindCallMissed)
	aa.w.replicateAll(true)
	require.False(t, bb.endCall(dm, "b0", event.KindCallDeclined).Dup)
	view, err := bb.View(dm, "b0")
	require.NoError(t, err)
	require.Equal(t, event.KindJoin, view.Last.Kind)
}
