package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

func (s *testRegion) hiddenRooms() []*logpb.HiddenRoom {
	rooms, err := s.HiddenRooms()
	require.NoError(s.w.t, err)
	return rooms
}

// finalizeDeletions makes the deletions of all rooms that are hidden here final. It reports whether there were any.
func (s *testRegion) finalizeDeletions() bool {
	rooms := s.hiddenRooms()
	for _, x := range rooms {
		s.do(&logpb.Command{FinalizeDeletion: x})
	}
	return len(rooms) > 0
}

// decide writes a setting event that no request can cause. It is not in the region's list of entries.
func (s *testRegion) decide(conv event.Conv, text string) {
	t := newTxn(s.State)
	t.version, t.now = s.version, s.clock
	c, err := t.loadConversation(conv)
	require.NoError(s.w.t, err)
	r, err := t.writeSetting(c, event.Administrator, text)
	require.NoError(s.w.t, err)
	require.Nil(s.w.t, r.Refusal)
	require.NoError(s.w.t, t.commit(s.meta.GetApplied()))
	s.live = append(s.live, t.rows...)
	require.NoError(s.w.t, t.close())
}

// shows reports whether a user sees a room, and checks that all reads agree on that. other is another member.
func (s *testRegion) shows(conv event.Conv, user, other string) bool {
	t := s.w.t
	view, err := s.View(conv, user)
	require.NoError(t, err)
	list, err := s.Conversations(user, 10)
	require.NoError(t, err)
	updated, err := s.UpdateConversations(user, nil, map[event.Conv]struct{}{conv: {}}, 10)
	require.NoError(t, err)
	contacts, err := s.Contacts(user, []string{other})
	require.NoError(t, err)
	notified, err := s.LocalMembers(conv)
	require.NoError(t, err)
	for name, has := range map[string]bool{
		"list":          len(list) > 0,
		"updated list":  len(updated) > 0,
		"contacts":      len(contacts) > 0,
		"notifications": len(notified) > 0,
		"membership":    s.CheckMember(conv, user) == nil,
		"directory":     len(s.listed(logpb.RoomsQuery_PUBLIC, "")) > 0,
		"all rooms":     len(s.listed(logpb.RoomsQuery_ALL, "")) > 0,
	} {
		require.Equal(t, view != nil, has, "%s in %s", name, s.region)
	}
	return view != nil
}

func TestDeletedRoomIsHiddenUntilItIsRestored(t *testing.T) {
	for _, live := range []bool{true, false} {
		aa, bb, _ := newRoomRegions(t)
		room := aa.publicRoom("tea", "a0", "b0")
		aa.say(room, "a0", "secret")
		aa.do(configure(room, "a0", event.SettingDeleted))
		aa.w.replicateAll(live)
		require.False(t, aa.shows(room, "a0", "b0"))
		require.False(t, bb.shows(room, "b0", "a0"))
		stored, err := bb.StoredConversations("b0")
		require.NoError(t, err)
		require.Len(t, stored, 1)

		bb.decide(room, event.SettingRestored)
		_, info := infoOf(bb.live[len(bb.live)-1])
		require.Equal(t, []string{"b0"}, info.Joined)
		aa.w.replicateAll(live)
		require.True(t, aa.shows(room, "a0", "b0"))
		require.True(t, bb.shows(room, "b0", "a0"))
		require.True(t, aa.stores("secret"))
		require.Empty(t, aa.hiddenRooms())
	}
}

func TestHiddenRoomAnswersRequestsLikeADeletedOne(t *testing.T) {
	aa, _, _ := newRoomRegions(t)
	room := aa.publicRoom("tea", "a0", "a1")
	invitation := &logpb.Invitation{Conv: room[:], By: "a0", Secret: "s", Uses: 5, Expires: aa.clock + 1e6}
	aa.do(&logpb.Command{Invitation: &logpb.InvitationChange{Invitation: invitation}})
	aa.do(configure(room, "a0", event.SettingDeleted))
	answers := func() (codes []coded.Code) {
		for _, cmd := range []*logpb.Command{
			attempt(room, "a0", event.KindMessage, event.ID{}),
			configure(room, "a0", event.SettingRestored),
			configure(room, "a0", event.SettingDeleted),
			administer(room, event.SettingRestored),
			enter(room, "a2"),
			{Joins: &logpb.Joins{Conv: room[:], Secret: "s", Members: membership(room, "", "a2").GetMembers()}},
			{AddMembers: membership(room, "a0", "a2")},
			{RemoveMembers: membership(room, "a1", "a1")},
			{CreateConversation: membership(room, "a0", "a0")},
			{ReadMark: &logpb.ReadMark{Conv: room[:], User: "a0"}},
		} {
			codes = append(codes, aa.try(cmd))
		}
		invitations, err := aa.Invitations(room)
		require.NoError(t, err)
		require.Empty(t, invitations)
		return codes
	}
	hidden := answers()
	require.NotContains(t, hidden, coded.Code(""))
	require.True(t, aa.finalizeDeletions())
	require.Equal(t, answers(), hidden)
}

func TestNoRequestHidesOrRestoresARoom(t *testing.T) {
	aa, _, _ := newRoomRegions(t)
	room := aa.room("a0")
	for _, text := range visibilityPair {
		require.Equal(t, coded.BadRequest, aa.try(configure(room, "a0", text)))
		require.Equal(t, coded.BadRequest, aa.try(administer(room, text)))
	}
}

func TestOnlyTheDeletionInForceBecomesFinal(t *testing.T) {
	aa, bb, _ := newRoomRegions(t)
	room := aa.room("a0", "b0")
	aa.do(configure(room, "a0", event.SettingDeleted))
	first := &logpb.Command{FinalizeDeletion: aa.hiddenRooms()[0]}
	aa.w.replicateAll(true)
	for _, text := range []string{event.SettingRestored, event.SettingDeleted} {
		bb.decide(room, text)
		aa.w.replicateAll(true)
		aa.do(first)
		require.False(t, aa.isBuried(room), text)
	}
	require.Equal(t, bb.origin, aa.hiddenRooms()[0].GetDeletion().GetOrigin())
	aa.finalizeDeletions()
	aa.w.replicateAll(true)
	bb.checkBuried(room)
}

func TestDeletionIsFinalAtOnceWithoutLinksOrBeforeTheUpgrade(t *testing.T) {
	alone := newRetentionRegions(t, "aa").at("aa")
	earlier, _, _ := newRoomRegions(t)
	earlier.version = versionHiddenRooms - 1
	for _, s := range []*testRegion{alone, earlier} {
		room := s.room("a0")
		s.do(configure(room, "a0", event.SettingDeleted))
		s.checkBuried(room)
	}
}

func TestRegionHidesARoomOnlyAfterItsUpgrade(t *testing.T) {
	aa, bb, _ := newRoomRegions(t)
	bb.version, bb.meta.Version = versionHiddenRooms-1, versionHiddenRooms-1
	room := aa.publicRoom("tea", "a0", "b0")
	aa.do(configure(room, "a0", event.SettingDeleted))
	aa.w.replicateAll(true)
	require.True(t, bb.shows(room, "b0", "a0"))
	bb.indexAll(versionHiddenRooms)
	aa.w.replicateAll(true)
	require.False(t, bb.shows(room, "b0", "a0"))
}

func TestNewReplicaOfAHiddenRoomIsHidden(t *testing.T) {
	aa, bb, cc := newRoomRegions(t)
	room := aa.publicRoom("tea", "a0", "b0")
	aa.w.replicateAll(true)
	aa.do(configure(room, "a0", event.SettingDeleted))
	bb.add(room, "b0", "c0")
	aa.pull(bb, 100, true)
	cc.pull(aa, 100, true)
	require.Len(t, cc.hiddenRooms(), 1)
	aa.decide(room, event.SettingRestored)
	aa.w.replicateAll(true)
	require.True(t, cc.shows(room, "c0", "a0"))
}

// The region of a removed owner gets no more events, and would otherwise make her deletion final.
func TestFormerReplicaLearnsThatARoomWasRestored(t *testing.T) {
	for _, isReconciled := range []bool{false, true} {
		aa, bb, _ := newRoomRegions(t)
		room := aa.room("a0", "b0")
		aa.w.replicateAll(true)
		bb.do(administer(room, event.SettingBanned+" a0"))
		aa.do(configure(room, "a0", event.SettingDeleted))
		bb.pull(aa, 100, true)
		bb.decide(room, event.SettingRestored)
		if isReconciled {
			aa.apply(&logpb.Entry{Bootstrap: &logpb.Bootstrap{Origin: "aa.2", Shards: 1}})
		}
		aa.pull(bb, 100, true)
		require.Empty(t, aa.hiddenRooms())
	}
}

func TestFormerReplicaThatRecoversAVoidDeletionIsCorrected(t *testing.T) {
	aa, bb, _ := newRoomRegions(t)
	room := aa.room("a0", "b0")
	aa.remove(room, "a0", "a0")
	aa.w.replicateAll(true)
	bb.decide(room, event.SettingDeleted)
	deletion := bb.live[len(bb.live)-1].Event()
	bb.decide(room, event.SettingRestored)
	items := []*logpb.ReplicationItem{{Event: logpb.FromEvent(deletion)}}
	aa.apply(&logpb.Entry{Replicated: &logpb.ReplicationBatch{Database: true, Items: items}})
	require.Len(t, aa.hiddenRooms(), 1)

	written := len(bb.live)
	bb.pull(aa, 100, true)
	require.Len(t, bb.live, written+1)
	require.True(t, bb.live[written].IsFor("aa"))
	require.True(t, bb.live[written].Change.(*SnapshotSent).Snapshot.GetSettings().Has(event.SettingRestored))
}

func TestRecoveryRestartsTheWaitOfADeletion(t *testing.T) {
	aa, _, _ := newRoomRegions(t)
	aa.do(configure(aa.room("a0"), "a0", event.SettingDeleted))
	aa.clock += 1e9
	aa.apply(&logpb.Entry{Bootstrap: &logpb.Bootstrap{Origin: "aa.2", Shards: 1}})
	require.Equal(t, aa.clock, aa.hiddenRooms()[0].GetSince())
}
