package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Nobody joins by an invitation after its end or its last use, and the refusal says what to do.
func TestEndedInvitationIsRefused(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa, room := rs.at("aa"), event.NewRoom()
	change := func(secret string, x *logpb.InvitationChange) *coded.Error {
		if x.Invitation == nil {
			x.Invitation = &logpb.Invitation{}
		}
		x.Invitation.Conv, x.Invitation.Secret = room[:], secret
		return aa.apply(&logpb.Entry{Commands: []*logpb.Command{{Invitation: x}}})[0].Refusal
	}
	join := func(secret, user string) *coded.Error {
		return change(secret, &logpb.InvitationChange{Joins: &logpb.Member{User: user, Home: "aa", Role: event.RoleMember}})
	}
	aa.apply(&logpb.Entry{Commands: []*logpb.Command{{CreateConversation: &logpb.ConversationChange{
		Conv: room[:], By: "a0", Kind: event.ConvRoom, Members: []*logpb.Member{{User: "a0", Home: "aa", Role: event.RoleOwner}},
	}}}})
	for secret, uses := range map[string]uint32{"one use": 1, "many uses": 100} {
		require.Nil(t, change(secret, &logpb.InvitationChange{Invitation: &logpb.Invitation{By: "a0", Uses: uses, Expires: aa.clock + 1_000}}))
	}
	ended := coded.New(coded.NotFound, sentence.InviteExpired)
	require.Nil(t, join("one use", "a1"))
	require.Equal(t, ended, join("one use", "a2"))
	aa.clock += 999
	require.Nil(t, join("many uses", "a2"))
	aa.clock++
	require.Equal(t, ended, join("many uses", "a3"))
	require.Nil(t, join("many uses", "a2"), "a member is in the room already")
}

func TestNewcomerSpendsAUseBeforeEnteringTheRoom(t *testing.T) {
	for _, version := range []uint32{versionSignUp - 1, versionSignUp} {
		aa, _, _ := newRoomRegions(t)
		aa.version = version
		room := aa.room("a0")
		invitation := &logpb.Invitation{Conv: room[:], By: "a0", Secret: "s", Uses: 1, Expires: aa.clock + 1e6}
		aa.do(&logpb.Command{Invitation: &logpb.InvitationChange{Invitation: invitation}})
		take := func(step logpb.InvitationChange_Step, user string) coded.Code {
			joins := &logpb.Member{User: user, Home: "aa", Role: event.RoleMember}
			x := &logpb.InvitationChange{Invitation: invitation, Joins: joins, Step: step}
			return aa.try(&logpb.Command{Invitation: x})
		}
		aa.do(setBan(room, event.Administrator, "a3", true))
		require.Equal(t, coded.Forbidden, take(logpb.InvitationChange_SPEND, "a3"))
		require.Empty(t, take(logpb.InvitationChange_SPEND, "a1"))
		require.Equal(t, version < versionSignUp, aa.CheckMember(room, "a1") == nil)
		require.Equal(t, coded.NotFound, take(logpb.InvitationChange_SPEND, "a2"))
		require.Empty(t, take(logpb.InvitationChange_ENTER, "a1"))
		require.Equal(t, []string{"a0", "a1"}, aa.names(room))
	}
}
