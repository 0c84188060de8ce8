package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A user who is blocked in one region cannot write in another one either, once that has replicated the block. A later
// read mark does not change it.
func TestBlockHoldsInAllRegions(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, _, _ *testRegion) {
		dm := event.Direct("a0", "b0")
		create := membership(dm, "a0", "a0", "b0")
		create.Kind = event.ConvDM
		aa.do(&logpb.Command{CreateConversation: create})
		aa.w.replicateAll(true)
		stand := func(kind string) *logpb.Command {
			return &logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: dm[:], By: "b0", Kind: kind}}
		}
		say := &logpb.Command{PostEvent: &logpb.Event{Conv: dm[:], From: "a0", Key: "k", Kind: event.KindMessage, Text: "x"}}
		bb.do(stand(BlockUser))
		aa.pull(bb, all, true)
		bb.do(&logpb.Command{ReadMark: &logpb.ReadMark{Conv: dm[:], User: "b0", Upto: logpb.FromCursor(event.Cursor{{Origin: aa.origin, Seq: 1}})}})
		aa.pull(bb, all, true)
		require.Equal(t, coded.Forbidden, aa.append(say)[0].Refusal.Code)
		bb.do(stand(UnblockUser))
		aa.pull(bb, all, true)
		aa.do(say)
	})
}

// groupToHide creates a group of a0, b0 and c0 in all their regions, and returns the command with which c0 hides it.
func groupToHide(aa *testRegion) (group event.Conv, hide *logpb.Command) {
	group = event.Group("a0", "b0", "c0")
	create := membership(group, "a0", "a0", "b0", "c0")
	create.Kind, create.Name = event.ConvDM, ""
	aa.do(&logpb.Command{CreateConversation: create})
	aa.w.replicateAll(true)
	return group, &logpb.Command{RemoveMembers: membership(group, "c0", "c0")}
}

func (s *testRegion) isHiddenForC0(conv event.Conv) bool {
	s.w.t.Helper()
	v, err := s.View(conv, "c0")
	require.NoError(s.w.t, err)
	return v.Hidden
}

func TestUnseenMessageBringsAHiddenConversationBack(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, cc, _ *testRegion) {
		group, hide := groupToHide(aa)
		aa.say(group, "a0", "unseen")
		cc.clock += 100
		last := cc.say(group, "c0", "sorts last")
		cc.do(hide)
		bb.pull(cc, all, true)
		bb.refer(group, "b0", event.KindReaction, "reaction", last)
		cc.pull(bb, all, true)
		require.True(t, bb.isHiddenForC0(group), "a reaction is no message")
		require.True(t, cc.isHiddenForC0(group), "a reaction is no message")

		aa.w.replicateAll(true)
		for _, s := range []*testRegion{aa, bb, cc} {
			require.False(t, s.isHiddenForC0(group), s.region)
		}
		cc.do(hide)
		aa.w.replicateAll(true)
		require.True(t, aa.isHiddenForC0(group))
	})
}

// A standby or a new home lacks the events before its history start until it has copied them.
func TestReplicaShowsAHiddenConversationWhoseLaterEventsItLacks(t *testing.T) {
	left := event.Cursor{{Origin: "aa.1", Seq: 3}}
	mark := &logpb.ReadMark{DmSettings: &logpb.DMSettings{Left: logpb.FromCursor(left)}}
	for seq, want := range map[uint64]bool{3: true, 4: false} {
		heads := left.With("aa.1", seq)
		isHidden, err := Reader{}.isStillHidden(&conversation{heads: heads, historyStart: heads}, mark)
		require.NoError(t, err)
		require.Equal(t, want, isHidden, "the history starts after %d", seq)
	}
}

func (s *testRegion) directWith(user, other string) event.Conv {
	dm := event.Direct(user, other)
	create := membership(dm, user, user, other)
	create.Kind = event.ConvDM
	s.clock++
	s.do(&logpb.Command{CreateConversation: create})
	s.say(dm, other, "hello")
	return dm
}

func (s *testRegion) hideDM(dm event.Conv, user string) {
	s.do(&logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: dm[:], By: user, Kind: LeaveDM}})
}

func TestHiddenDMsDoNotUseUpTheCompleteViews(t *testing.T) {
	aa := newRetentionRegions(t, "aa").at("aa")
	aa.directWith("a0", "a1")
	aa.hideDM(aa.directWith("a0", "a2"), "a0")
	latest := aa.directWith("a0", "a3")
	before, err := aa.Conversations("a0", 1)
	require.NoError(t, err)
	aa.hideDM(latest, "a0")

	updated, err := aa.UpdateConversations("a0", before, map[event.Conv]struct{}{latest: {}}, 1)
	require.NoError(t, err)
	listed, err := aa.Conversations("a0", 1)
	require.NoError(t, err)
	for _, views := range [][]*View{listed, updated} {
		require.True(t, views[0].Hidden)
		require.True(t, views[1].Hidden)
		require.Len(t, views[2].DirectMembers, 2)
	}
}

func TestOnlyANewMessageBringsAHiddenConversationBack(t *testing.T) {
	r := newAgedRoom(t, Version)
	defer r.w.close()
	r.conv = event.Direct("a0", "c0")
	create := membership(r.conv, "a0", "a0", "c0")
	create.Kind, create.Members[1].Home = event.ConvDM, "aa"
	r.do(&logpb.Command{CreateConversation: create})
	message := event.Event{Kind: event.KindMessage, Text: "hello"}
	first := r.write(1, message)[0]
	r.hideDM(r.conv, "c0")

	r.write(maxCounted+1, event.Event{Kind: event.KindEdit, Ref: first, Text: "draft"})
	require.True(t, r.isHiddenForC0(r.conv))

	r.deleteAll(r.write(1, message))
	require.False(t, r.isHiddenForC0(r.conv), "deleting the message doesn't hide it again")
}
