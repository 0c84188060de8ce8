package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// The former region of an invitation may repeat a step, and may not know that the invitation has ended.
func TestAdoptionNeverRevivesAnInvitation(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa, room := rs.at("aa"), event.NewRoom()
	do := func(cmd *logpb.Command) *coded.Error {
		aa.clock++
		return aa.apply(&logpb.Entry{Commands: []*logpb.Command{cmd}})[0].Refusal
	}
	change := func(by string, users ...string) *logpb.ConversationChange {
		x := &logpb.ConversationChange{Conv: room[:], By: by, Kind: event.ConvRoom}
		for _, user := range users {
			x.Members = append(x.Members, &logpb.Member{User: user, Home: "aa", Role: event.RoleMember})
		}
		return x
	}
	require.Nil(t, do(&logpb.Command{CreateConversation: change("owner", "owner", "maker")}))
	joined, expires := aa.clock, aa.clock+100_000
	invitation := func(secret string) *logpb.Invitation {
		return &logpb.Invitation{Conv: room[:], Secret: secret, By: "maker", Uses: 2, Used: 1, Expires: expires, Moves: 1, MadeIn: "bb", Joined: joined}
	}
	adopt := func(secret string) {
		require.Nil(t, do(&logpb.Command{MoveInvitation: &logpb.InvitationMove{Invitation: invitation(secret), Adopt: true}}))
	}
	admits := func(secret, user string) bool {
		joins := &logpb.Member{User: user, Home: "aa"}
		return do(&logpb.Command{Invitation: &logpb.InvitationChange{Invitation: invitation(secret), Joins: joins}}) == nil
	}

	adopt("used")
	require.True(t, admits("used", "a1"))
	adopt("used")
	require.False(t, admits("used", "a2"))

	adopt("withdrawn")
	require.Nil(t, do(&logpb.Command{Invitation: &logpb.InvitationChange{Invitation: invitation("withdrawn"), WithdrawnBy: "maker"}}))
	adopt("withdrawn")
	require.False(t, admits("withdrawn", "a2"))

	adopt("moving on")
	require.Nil(t, do(&logpb.Command{MoveInvitation: &logpb.InvitationMove{Invitation: invitation("moving on"), To: "cc"}}))
	adopt("moving on")
	require.False(t, admits("moving on", "a2"))

	require.Nil(t, do(&logpb.Command{RemoveMembers: change("maker", "maker")}))
	require.Nil(t, do(&logpb.Command{AddMembers: change("owner", "maker")}))
	adopt("from before the leave")
	require.False(t, admits("from before the leave", "a2"))
}
