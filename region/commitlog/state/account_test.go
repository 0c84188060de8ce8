package state

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// setActive deactivates or reactivates a user.
func (s *testRegion) setActive(user string, isActive bool) {
	s.decideAccount("", user, logpb.Right_ACTIVE_ACCOUNT, isActive)
}

func (s *testRegion) isLockedOut(user string) bool {
	x, err := s.RevocationInForce(&logpb.Revocation{User: user})
	require.NoError(s.w.t, err)
	return IsDeactivation(x)
}

func newBot(user string) *logpb.Command {
	return &logpb.Command{PutBot: &logpb.Bot{User: user, Hash: bytes.Repeat([]byte{1}, 32)}}
}

// validBots returns the bots of a user that have not ended.
func (s *testRegion) validBots(user string) (names []string) {
	bots, err := s.Bots(user)
	require.NoError(s.w.t, err)
	for _, b := range bots {
		if !b.GetRemoved() {
			names = append(names, b.GetUser())
		}
	}
	return names
}

// deliveries returns the endpoints and the address to which a user's notifications go.
func (s *testRegion) deliveries(user string) (to []string) {
	all, err := s.Notifications([]string{user})
	require.NoError(s.w.t, err)
	for _, x := range all {
		for _, subscription := range x.GetSubscriptions() {
			to = append(to, subscription.GetEndpoint())
		}
		if x.GetEmail() != "" {
			to = append(to, x.GetEmail())
		}
	}
	return to
}

// subscribeWith adds a subscription whose endpoint is the ID of its token.
func (s *testRegion) subscribeWith(user, tokenID string) {
	subscription := &logpb.PushSubscription{Endpoint: tokenID, TokenId: tokenID, Issued: 10}
	s.do(&logpb.Command{ChangeNotifications: &logpb.NotificationChange{User: user, Subscribe: subscription}})
}

func (s *testRegion) setEmail(user, address string, issued int64) {
	s.do(&logpb.Command{ChangeNotifications: &logpb.NotificationChange{User: user, Email: &address, Issued: issued}})
}

// giveStandby registers a user of this region with a standby.
func (s *testRegion) giveStandby(user string, standby *testRegion) {
	s.do(&logpb.Command{RegisterUser: &logpb.UserHome{User: user, Home: s.region, NextHome: standby.region, Moves: 1}})
}

func TestDeactivationEndsWhatAUserHasSetUp(t *testing.T) {
	for _, asked := range []string{"aa", "bb", "dd"} { // the user's home, another replica, and a region without one
		interleave(t, "in "+asked, func(t *testing.T, aa, bb, _, _ *testRegion) {
			rs := aa.w
			room := aa.room("a0", "a0:hook", "c9:bot")
			aa.add(room, "a0", "b0")
			aa.do(newBot("a0:hook"))
			aa.do(link(room, "a0"))
			aa.subscribeWith("a0", "phone")
			aa.setEmail("a0", "a0@example.net", 10)
			rs.replicateAll(true)
			rs.tick()
			before := len(rs.said[room])
			rs.at(asked).setActive("a0", false)
			rs.replicateAll(true)
			require.Len(t, rs.said[room], before+3, "one region writes two roles and the bot's leave")
			for _, s := range rs.sites {
				require.True(t, s.isLockedOut("a0") && s.isLockedOut("a0:hook") && !s.isLockedOut("a00"))
			}
			notified, err := aa.LocalMembers(room)
			require.NoError(t, err)
			require.Empty(t, notified)
			require.Equal(t, coded.Forbidden, aa.try(newBot("a0:late")))
			require.Equal(t, coded.Forbidden, aa.try(link(room, "a0")))
			require.Equal(t, coded.Forbidden, bb.try(role(room, "b0", event.RoleOwner, "a0")))

			rs.tick()
			bb.setActive("a0", true)
			rs.replicateAll(true)
			for _, s := range rs.sites {
				require.False(t, s.isLockedOut("a0"))
				require.Empty(t, s.validBots("a0"))
			}
			require.Equal(t, []string{"a0", "b0", "c9:bot"}, aa.names(room))
			require.Equal(t, []string{"b0"}, aa.owners(room))
			require.Equal(t, coded.NotFound, aa.try(follow(room, "a0", "a1")))
			require.Empty(t, aa.deliveries("a0"))
			aa.do(newBot("a0:hook"))
			rs.replicateAll(true)
			require.Equal(t, []string{"a0:hook"}, bb.validBots("a0"))
		})
	}
}

func TestWhatADeactivatedUserSetsUpDuringAPartitionEnds(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, cc, _ *testRegion) {
		room := aa.room("a0", "b0")
		aa.do(link(room, "a0"))
		aa.do(follow(room, "a0", "a1"))
		aa.w.replicateAll(true)
		aa.w.tick()
		bb.setActive("a0", false)
		require.Equal(t, []string{"b0"}, bb.owners(room))
		aa.w.tick()
		aa.do(newBot("a0:late"))
		aa.add(room, "a0", "a0:late")
		aa.do(follow(room, "a0", "a2"))
		aa.add(room, "a2", "a3")
		aa.subscribeWith("a0", "phone")
		aa.w.replicateAll(true)
		require.Equal(t, []string{"a0", "a1", "b0"}, bb.names(room))
		require.Empty(t, aa.deliveries("a0"))
		cc.clock += 100
		cc.setActive("a0", true)
		aa.w.replicateAll(true)
		require.Empty(t, cc.validBots("a0"))
	})
}

func TestRoomIsHandedOverWhileItsOwnersHomeIsDown(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, _, dd *testRegion) {
		room := aa.room("a0", "b0", "b1")
		aa.w.replicateAll(true)
		dd.setActive("a0", false)
		bb.pull(dd, all, true)
		bb.remove(room, "b0", "b1")
	})
}

// A bot that was created after a reactivation may reach a region before the deactivation does.
func TestLateDeactivationDoesNotEndLaterBots(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, cc, _ *testRegion) {
		bb.setActive("a0", false)
		aa.w.tick()
		bb.setActive("a0", true)
		aa.pull(bb, all, true)
		aa.do(newBot("a0:new"))
		cc.pull(aa, all, true)
		cc.pull(bb, 2, true)
		aa.w.replicateAll(true)
		require.Equal(t, []string{"a0:new"}, cc.validBots("a0"))
	})
}

func TestPushesAndDigestsEndWithTheirToken(t *testing.T) {
	for _, order := range []string{"settings first", "revocation first"} {
		t.Run(order, func(t *testing.T) {
			rs := newTestRegions(t, "aa", "bb", "cc")
			defer rs.close()
			home, standby, third := rs.sites[0], rs.sites[1], rs.sites[2]
			home.giveStandby("a0", standby)
			end := func(x *logpb.Revocation, setUp func(), want ...string) {
				t.Helper()
				rs.tick()
				third.revoke(x)
				setUp() // the home does not know of the revocation yet
				sources := []*testRegion{home, third}
				if order == "revocation first" {
					sources = []*testRegion{third, home}
				}
				for _, from := range sources {
					standby.pull(from, all, true)
				}
				require.Equal(t, want, standby.deliveries("a0"), "in the standby")
				rs.replicateAll(true)
				require.Equal(t, want, home.deliveries("a0"))
			}
			end(&logpb.Revocation{TokenId: "phone"}, func() {
				home.subscribeWith("a0", "phone")
				home.subscribeWith("a0", "laptop")
				home.setEmail("a0", "old@example.net", 10)
			}, "laptop", "old@example.net")
			end(&logpb.Revocation{User: "a0", Upto: 10}, func() { home.setEmail("a0", "thief@example.net", 10) })
			// A later token doesn't help while its region has missed the sign-out.
			end(&logpb.Revocation{User: "a0", Upto: 11}, func() { home.setEmail("a0", "early@example.net", 12) })
			setUp := func() { home.setEmail("a0", "new@example.net", 12) }
			end(&logpb.Revocation{TokenId: "tablet"}, setUp, "new@example.net")
		})
	}
}

func TestAddressFromVersion3EndsWithARevocationOfVersion4(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.at("aa")
	aa.version, aa.clock = 3, 20_000
	aa.revoke(&logpb.Revocation{User: "a0", Upto: 5})
	aa.setEmail("a0", "a0@example.net", 0)
	aa.setEmail("a1", "a1@example.net", 0)
	aa.revoke(&logpb.Revocation{User: "a1", Upto: 30})
	require.NotEmpty(t, aa.deliveries("a1"))
	aa.version, aa.clock = 4, 40_000
	aa.subscribeWith("a0", "phone")
	require.Contains(t, aa.deliveries("a0"), "a0@example.net", "it was set after the revocation")
	aa.revoke(&logpb.Revocation{User: "a0", Upto: 30})
	require.Empty(t, aa.deliveries("a0"))
}

func TestGrantsLeaveRoomForRestrictions(t *testing.T) {
	a := &logpb.Account{User: "a0"}
	decide := func(right logpb.Right, isGrant, wasHeld bool) error {
		change := &logpb.RightChange{Right: right, User: "a0", IsGrant: isGrant, WasHeld: wasHeld}
		return Decide(a, "aa.1", 0, &logpb.Basis{User: "a1", Rank: logpb.Basis_ADMINISTRATOR}, change)
	}
	for range maxAccountDecisions {
		require.NoError(t, decide(logpb.Right_ADMINISTRATOR_ROLE, true, true))
	}
	require.Error(t, decide(logpb.Right_ADMINISTRATOR_ROLE, true, true))
	require.NoError(t, decide(logpb.Right_ADMINISTRATOR_ROLE, false, true))
	require.NoError(t, decide(logpb.Right_ADMINISTRATOR_ROLE, false, false), "an incomplete demotion is repeated")
	for decide(logpb.Right_ADMINISTRATOR_ROLE, false, false) == nil {
		require.Less(t, len(a.GetDecisions()), 2*maxAccountDecisions)
	}
	require.NoError(t, decide(logpb.Right_ACTIVE_ACCOUNT, false, true), "repeats leave room too")
}
