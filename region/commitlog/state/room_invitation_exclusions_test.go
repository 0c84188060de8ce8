package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// wayToExclude is a way in which a0, who owns a room, or an operator excludes a user.
type wayToExclude func(s *testRegion, room event.Conv, user string, keepsInvitations bool)

func removeByOwner(s *testRegion, room event.Conv, user string, keepsInvitations bool) {
	change := membership(room, "a0", user)
	change.KeepsInvitations = keepsInvitations
	s.do(&logpb.Command{RemoveMembers: change})
}

func banByOwner(s *testRegion, room event.Conv, user string, keepsInvitations bool) {
	cmd := setBan(room, "a0", user, true)
	cmd.ConfigureRoom.KeepsInvitations = keepsInvitations
	s.do(cmd)
}

func banByOperator(s *testRegion, room event.Conv, user string, keepsInvitations bool) {
	cmd := setBan(room, event.Administrator, user, true)
	cmd.AdministerRoom.KeepsInvitations = keepsInvitations
	s.do(cmd)
}

func deactivateByOperator(s *testRegion, _ event.Conv, user string, keepsInvitations bool) {
	a, err := s.AccountToChange(user)
	require.NoError(s.w.t, err)
	a.Deactivated = max(s.clock, a.GetReactivated())
	lockOut := &logpb.RightChange{Right: logpb.Right_ACTIVE_ACCOUNT, User: user, WasHeld: true}
	require.NoError(s.w.t, Decide(a, s.origin, s.clock, &logpb.Basis{KeepsInvitations: keepsInvitations}, lockOut))
	s.do(&logpb.Command{PutAccount: a})
}

var waysToExclude = map[string]wayToExclude{
	"removal":        removeByOwner,
	"owner's ban":    banByOwner,
	"operator's ban": banByOperator,
	"deactivation":   deactivateByOperator,
}

// revocationNotices returns the texts of the events that say that an invitation was revoked.
func (s *testRegion) revocationNotices(room event.Conv) (texts []string) {
	events, _, err := s.Page(room, Query{Limit: 100})
	require.NoError(s.w.t, err)
	for _, e := range events {
		if _, user := event.ParseRevoked(e.Text); user != "" {
			texts = append(texts, e.Text)
		}
	}
	return texts
}

// The link of b0 is in bb, and the exclusion is decided in aa.
func TestExclusionRevokesTheInvitationThatItsUserJoinedBy(t *testing.T) {
	for name, exclude := range waysToExclude {
		for _, c := range []struct {
			name            string
			isPublic, keeps bool
			isRevoked       bool
		}{
			{name: "private", isRevoked: true},
			{name: "private and kept", keeps: true},
			{name: "public", isPublic: true, isRevoked: name == "deactivation"},
			{name: "public and kept", isPublic: true, keeps: true},
		} {
			t.Run(name+", "+c.name, func(t *testing.T) {
				aa, bb, _ := newRoomRegions(t)
				room := aa.room("a0", "b0", "b1")
				if c.isPublic {
					aa.do(configure(room, "a0", event.SettingPublic))
				}
				aa.w.replicateAll(true)
				bb.do(link(room, "b0"))
				bb.do(link(room, "b1"))
				bb.do(follow(room, "b0", "c0"))
				bb.do(follow(room, "b1", "c1"))
				aa.w.replicateAll(true)

				exclude(aa, room, "c0", c.keeps)
				aa.w.replicateAll(true)

				require.Empty(t, bb.try(follow(room, "b1", "c2")), "another link stays valid")
				if c.isRevoked {
					require.Equal(t, coded.NotFound, bb.try(follow(room, "b0", "c3")))
					require.Equal(t, []string{"revoked b0 c0"}, aa.revocationNotices(room))
				} else {
					require.Empty(t, bb.try(follow(room, "b0", "c3")))
					require.Empty(t, aa.revocationNotices(room))
				}
			})
		}
	}
}

// In each story, a2 has joined by the link of a1, who is an ordinary member.
func TestWhatRevokesAnInvitation(t *testing.T) {
	setPublic := func(aa *testRegion, room event.Conv) { aa.do(configure(room, "a0", event.SettingPublic)) }
	setPrivate := func(aa *testRegion, room event.Conv) { aa.do(configure(room, "a0", event.SettingPrivate)) }
	for name, c := range map[string]struct {
		story     func(aa *testRegion, room event.Conv)
		isRevoked bool
	}{
		"a leave": {func(aa *testRegion, room event.Conv) { aa.remove(room, "a2", "a2") }, false},
		"a ban after a leave": {func(aa *testRegion, room event.Conv) {
			aa.remove(room, "a2", "a2")
			banByOwner(aa, room, "a2", false)
		}, true},
		"a removal after a leave and an addition": {func(aa *testRegion, room event.Conv) {
			aa.remove(room, "a2", "a2")
			aa.add(room, "a0", "a2")
			aa.remove(room, "a0", "a2")
		}, true},
		"a ban after a removal that kept it": {func(aa *testRegion, room event.Conv) {
			removeByOwner(aa, room, "a2", true)
			banByOwner(aa, room, "a2", false)
		}, true},
		"the removal of someone who was added": {func(aa *testRegion, room event.Conv) {
			aa.add(room, "a1", "a3")
			aa.remove(room, "a0", "a3")
		}, false},
		"the removal of the user's bot": {func(aa *testRegion, room event.Conv) {
			aa.add(room, "a2", "a2:bot")
			aa.remove(room, "a0", "a2:bot")
		}, false},
		"the deactivation of someone whose bot joined by it": {func(aa *testRegion, room event.Conv) {
			aa.add(room, "a0", "a3")
			aa.do(follow(room, "a1", "a3:bot"))
			aa.setActive("a3", false)
		}, true},
		"a deactivation after a ban from a public room": {func(aa *testRegion, room event.Conv) {
			setPublic(aa, room)
			banByOwner(aa, room, "a2", false)
			aa.setActive("a2", false)
		}, true},
		"a deactivation that ended before the join": {func(aa *testRegion, room event.Conv) {
			aa.setActive("a3", false)
			aa.setActive("a3", true)
			aa.do(follow(room, "a1", "a3"))
		}, false},
		"a room that becomes private": {func(aa *testRegion, room event.Conv) {
			setPublic(aa, room)
			setPrivate(aa, room)
		}, false},
		"a room that becomes private after a ban": {func(aa *testRegion, room event.Conv) {
			setPublic(aa, room)
			banByOwner(aa, room, "a2", false)
			setPrivate(aa, room)
		}, true},
		"a room that becomes public after a removal": {func(aa *testRegion, room event.Conv) {
			aa.remove(room, "a0", "a2")
			setPublic(aa, room)
		}, true},
		"a removal while the room is archived": {func(aa *testRegion, room event.Conv) {
			aa.do(configure(room, "a0", event.SettingArchived))
			aa.remove(room, "a0", "a2")
			aa.do(configure(room, "a0", event.SettingUnarchived))
		}, true},
	} {
		t.Run(name, func(t *testing.T) {
			aa, _, _ := newRoomRegions(t)
			room := aa.room("a0", "a1")
			aa.do(link(room, "a1"))
			aa.do(follow(room, "a1", "a2"))

			c.story(aa, room)

			require.Equal(t, c.isRevoked, aa.try(follow(room, "a1", "a9")) == coded.NotFound)
		})
	}
}

func TestRemovedUserNeedsANewerInvitation(t *testing.T) {
	aa, bb, _ := newRoomRegions(t)
	room := aa.room("a0", "a1", "a2", "a3", "a4", "b0")
	aa.w.replicateAll(true)
	aa.do(link(room, "a0"))
	aa.remove(room, "a0", "a2")
	aa.remove(room, "a3", "a3")
	banByOwner(aa, room, "a4", false)
	bb.clock += 60_000
	bb.do(link(room, "b0")) // later by the clock, but without knowing of the removal
	aa.w.replicateAll(true)

	removed := coded.New(coded.Forbidden, sentence.InviteBeforeRemoval)
	require.Equal(t, removed, aa.append(follow(room, "a0", "a2"))[0].Refusal)
	require.Equal(t, removed, aa.append(follow(room, "a0", "a2:bot"))[0].Refusal)
	require.Equal(t, removed, bb.append(follow(room, "b0", "a2"))[0].Refusal)
	require.Empty(t, aa.try(follow(room, "a0", "a3")), "a3 has left by choice")

	require.Equal(t, sentence.YouAreBanned, aa.append(follow(room, "a0", "a4"))[0].Refusal.Text)
	aa.do(setBan(room, "a0", "a4", false))
	require.Equal(t, removed, aa.append(follow(room, "a0", "a4"))[0].Refusal)

	aa.do(link(room, "a1"))
	require.Empty(t, aa.try(follow(room, "a1", "a2")))
	require.Empty(t, aa.try(follow(room, "a1", "a4")))
	require.Empty(t, aa.revocationNotices(room))
}

func TestInvitationReadmitsARemovedUserToAPublicRoom(t *testing.T) {
	aa, _, _ := newRoomRegions(t)
	room := aa.publicRoom("plaza", "a0", "a1")
	aa.do(link(room, "a0"))
	aa.remove(room, "a0", "a1")
	require.Empty(t, aa.try(follow(room, "a0", "a1")))
}

func TestExclusionRevokesTheInvitationOfAConcurrentJoin(t *testing.T) {
	for _, name := range []string{"operator's ban", "deactivation"} {
		t.Run(name, func(t *testing.T) {
			aa, bb, _ := newRoomRegions(t)
			room := aa.room("a0", "b0")
			aa.w.replicateAll(true)
			bb.do(link(room, "b0"))

			waysToExclude[name](aa, room, "b1", false)
			bb.do(follow(room, "b0", "b1"))
			aa.w.replicateAll(true)

			require.Equal(t, coded.NotFound, bb.try(follow(room, "b0", "b2")))
		})
	}
}

func TestDeactivationRevokesAnInvitationEvenIfItsEndArrivesWithIt(t *testing.T) {
	aa, bb, _ := newRoomRegions(t)
	room := bb.room("b0")
	bb.do(link(room, "b0"))
	bb.do(follow(room, "b0", "b1"))
	aa.w.replicateAll(true)

	aa.setActive("b1", false)
	aa.setActive("b1", true)
	aa.w.replicateAll(true)

	require.Equal(t, coded.NotFound, bb.try(follow(room, "b0", "b2")))
}

func TestVoidRemovalRevokesNoInvitation(t *testing.T) {
	aa, bb, _ := newRoomRegions(t)
	room := aa.room("a0", "b0")
	aa.w.replicateAll(true)
	bb.do(link(room, "b0"))
	bb.do(follow(room, "b0", "b1"))
	aa.w.replicateAll(true)

	aa.remove(room, "a0", "b1")
	banByOperator(bb, room, "a0", false)
	aa.w.replicateAll(true)

	require.Empty(t, bb.try(follow(room, "b0", "b2")))
	require.Equal(t, []string{"b0", "b1", "b2"}, bb.names(room))
}

// The new region of an invitation knows of an exclusion that the former region never gets to act on.
func TestAdoptionRevokesTheInvitationOfAnExcludedUser(t *testing.T) {
	for name, exclude := range waysToExclude {
		t.Run(name, func(t *testing.T) {
			aa, bb, _ := newRoomRegions(t)
			room := aa.room("a0", "b0")
			aa.w.replicateAll(true)
			bb.do(link(room, "b0"))
			bb.do(follow(room, "b0", "b1"))
			aa.w.replicateAll(true)
			x := link(room, "b0").GetInvitation().GetInvitation()
			bb.do(&logpb.Command{MoveInvitation: &logpb.InvitationMove{Invitation: x, To: "aa"}})
			moving, err := bb.Invitations(room)
			require.NoError(t, err)

			exclude(aa, room, "b1", false)
			aa.do(&logpb.Command{MoveInvitation: &logpb.InvitationMove{Invitation: moving[0], Adopt: true}})

			require.Equal(t, coded.NotFound, aa.try(follow(room, "b0", "b2")))
			require.Equal(t, []string{"revoked b0 b1"}, aa.revocationNotices(room))
		})
	}
}

// The backup has the invitation, but neither the join nor the exclusion.
func TestRecoveredRegionRevokesTheInvitationOfAnExcludedUser(t *testing.T) {
	for name, exclude := range waysToExclude {
		t.Run(name, func(t *testing.T) {
			aa, bb, _ := newRoomRegions(t)
			room := aa.room("a0", "b0")
			aa.w.replicateAll(true)
			bb.do(link(room, "b0"))
			bb.save()
			bb.do(follow(room, "b0", "b1"))
			aa.w.replicateAll(true)

			exclude(aa, room, "b1", false)
			bb.lose(0)
			aa.w.replicateAll(true)

			require.Equal(t, coded.NotFound, bb.try(follow(room, "b0", "b2")))
		})
	}
}

func TestEntriesOfVersion10LeaveInvitationsToExcludedUsers(t *testing.T) {
	rs := newTestRegionsAt(t, versionExclusions-1, "aa")
	defer rs.close()
	aa := rs.at("aa")
	room := aa.room("a0")
	aa.do(link(room, "a0"))
	aa.do(follow(room, "a0", "a1"))
	aa.remove(room, "a0", "a1")
	require.Empty(t, aa.try(follow(room, "a0", "a1")))

	keeping := &logpb.ConversationChange{KeepsInvitations: true}
	for _, cmd := range []*logpb.Command{{RemoveMembers: keeping}, {ConfigureRoom: keeping}, {AdministerRoom: keeping}} {
		require.False(t, Supports(versionExclusions-1, cmd), "a region that is upgraded would revoke the invitation")
		require.True(t, Supports(versionExclusions, cmd))
	}

	aa.version = versionExclusions
	aa.remove(room, "a0", "a1")
	require.Equal(t, coded.Forbidden, aa.try(follow(room, "a0", "a1")), "an invitation from before the upgrade")
}

func TestDeletedRoomListsNoJoinsUnderItsUsers(t *testing.T) {
	aa, _, _ := newRoomRegions(t)
	room := aa.room("a0")
	aa.do(link(room, "a0"))
	aa.do(follow(room, "a0", "a1"))
	listed, err := aa.authoredBy("a1", tableInvitation)
	require.NoError(t, err)
	require.Len(t, listed, 1)

	aa.do(administer(room, event.SettingDeleted))

	listed, err = aa.authoredBy("a1", tableInvitation)
	require.NoError(t, err)
	require.Empty(t, listed)
}
