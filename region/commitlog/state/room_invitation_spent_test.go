package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// The other region is no standby, and has no replica of the room.
func TestInvitationStaysEndedAfterARecoveryFromAnOlderBackup(t *testing.T) {
	const secret = "the secret of the link"
	change := func(room event.Conv, x *logpb.InvitationChange) *logpb.Command {
		if x.Invitation == nil {
			x.Invitation = &logpb.Invitation{}
		}
		x.Invitation.Conv, x.Invitation.Secret = room[:], secret
		return &logpb.Command{Invitation: x}
	}
	join := func(room event.Conv, user string) *logpb.Command {
		return change(room, &logpb.InvitationChange{Joins: &logpb.Member{User: user, Home: "aa", Role: event.RoleMember}})
	}
	for name, c := range map[string]struct {
		since    func(aa *testRegion, room event.Conv)
		usesLeft int
	}{
		"untouched": {func(*testRegion, event.Conv) {}, 2},
		"withdrawn": {func(aa *testRegion, room event.Conv) {
			aa.do(change(room, &logpb.InvitationChange{WithdrawnBy: "a0"}))
		}, 0},
		"used once": {func(aa *testRegion, room event.Conv) { aa.do(join(room, "a2")) }, 1},
		"its maker was removed": {func(aa *testRegion, room event.Conv) {
			aa.remove(room, "a0", "a1")
		}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			rs := newTestRegions(t, "aa", "bb")
			defer rs.close()
			aa := rs.at("aa")
			room := aa.room("a0", "a1")
			aa.do(change(room, &logpb.InvitationChange{Invitation: &logpb.Invitation{By: "a1", Uses: 2, Expires: MaxInvitationAge}}))
			aa.save()
			c.since(aa, room)
			rs.replicateAll(true)
			require.False(t, rs.at("bb").stores(secret) || rs.at("bb").stores(string(room[:])))
			aa.lose(0)
			rs.replicateAll(true)

			listed, err := aa.Invitations(room)
			require.NoError(t, err)
			require.Equal(t, c.usesLeft == 0, HasEnded(listed[0], aa.clock))
			users := []string{"a3", "a4", "a5"}
			for _, user := range users[:c.usesLeft] {
				require.Empty(t, aa.try(join(room, user)))
			}
			require.Equal(t, coded.NotFound, aa.try(join(room, users[c.usesLeft])))
		})
	}
}
