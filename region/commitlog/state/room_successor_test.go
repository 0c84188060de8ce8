package state

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

func administerAs(room event.Conv, by, setting string) *logpb.Command {
	change := &logpb.ConversationChange{Conv: room[:], Administrator: by, Settings: []string{setting}}
	return &logpb.Command{AdministerRoom: change}
}

// aa is cut off, and demotes the administrator b0. In bb, she makes c0 the successor in a room of a0.
func TestInheritedAuthorityFallsWithItsCause(t *testing.T) {
	deactivate := func(bb *testRegion, user string) { bb.decideAccount("b0", user, logpb.Right_ACTIVE_ACCOUNT, false) }
	for name, inherit := range map[string]func(bb, cc *testRegion, room event.Conv){
		"the owner is deactivated": func(bb, _ *testRegion, _ event.Conv) { deactivate(bb, "a0") },
		"a member's leave announces the heir": func(bb, cc *testRegion, room event.Conv) {
			deactivate(bb, "a0")
			cc.pull(bb, all, true)
			cc.remove(room, "c1", "c1")
		},
		"an operator deactivates the other owner": func(bb, cc *testRegion, room event.Conv) {
			cc.do(role(room, "a0", event.RoleOwner, "c1"))
			bb.pull(cc, all, true)
			deactivate(bb, "a0")
			cc.pull(bb, all, true)
			cc.setActive("c1", false)
		},
		"the owner is banned, and the other one leaves": func(bb, cc *testRegion, room event.Conv) {
			cc.do(role(room, "a0", event.RoleOwner, "c1"))
			cc.do(administerAs(room, "b0", event.BanSetting("a0", true)))
			cc.remove(room, "c1", "c1")
		},
	} {
		for _, isDemoted := range []bool{true, false} {
			interleave(t, name, func(t *testing.T, aa, bb, cc, _ *testRegion) {
				room := aa.publicRoom("tea", "a0", "c0", "c1", "a1")
				aa.remove(room, "a0", "a1")
				aa.add(room, "a0", "a1") // junior to c0
				aa.setRole("", "b0", true)
				aa.w.replicateAll(true)
				if isDemoted {
					aa.setRole("", "b0", false)
				}
				inherit(bb, cc, room)
				cc.pull(bb, all, true)
				cc.do(configure(room, "c0", event.SettingAnnouncement))
				cc.do(setBan(room, "c0", "a1", true))
				cc.do(role(room, "c0", event.RoleOwner, "c0"))
				aa.w.replicateAll(true)
				for _, s := range []*testRegion{aa, cc} {
					require.Equal(t, !isDemoted, s.settingsOf(room).IsAnnouncement(), s.region)
					require.Equal(t, isDemoted, len(s.names(room)) > 1 && s.names(room)[1] == "a1", s.region)
					require.Equal(t, []string{map[bool]string{true: "a0", false: "c0"}[isDemoted]}, s.owners(room))
				}
			})
		}
	}
}

func TestHeirKeepsTheRoomIfOnlyAJuniorMemberReturns(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, _, _ *testRegion) {
		room := bb.publicRoom("tea", "b1", "b2")
		bb.add(room, "b1", "b3", "b4")
		aa.setRole("", "b0", true)
		aa.w.replicateAll(true)
		aa.setRole("", "b0", false)
		bb.do(administerAs(room, "b0", event.BanSetting("b3", true)))
		bb.decideAccount("b0", "b4", logpb.Right_ACTIVE_ACCOUNT, false)
		bb.remove(room, "b1", "b1")
		bb.do(configure(room, "b2", event.SettingAnnouncement))
		aa.w.replicateAll(true)
		require.Equal(t, []string{"b2", "b3", "b4"}, bb.names(room))
		require.True(t, bb.settingsOf(room).IsAnnouncement())
	})
}

// interleave fails unless the regions agree, and stop writing.
func TestRegionsOfVersions5And6AgreeAboutAnHeir(t *testing.T) {
	for _, old := range []string{"aa", "cc"} {
		interleave(t, old, func(t *testing.T, aa, bb, cc, _ *testRegion) {
			aa.w.at(old).version = versionDecisions
			room := aa.publicRoom("tea", "a0", "c0")
			aa.setRole("", "b0", true)
			aa.w.replicateAll(true)
			aa.setRole("", "b0", false)
			bb.decideAccount("b0", "a0", logpb.Right_ACTIVE_ACCOUNT, false)
			cc.pull(bb, all, true)
			cc.do(setBan(room, "c0", "a0", true))
			aa.w.replicateAll(true)
			require.Equal(t, aa.banned(room), cc.banned(room))
		})
	}
}

// a0's leave stands, but the role that it gives c0 falls with her deactivation. c0 is the successor all the same.
func TestSuccessorWhoseRoleWasVoidCanDecide(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, cc, dd *testRegion) {
		room := aa.publicRoom("tea", "a0", "c0")
		aa.add(room, "a0", "a1", "b0")
		aa.w.replicateAll(true)
		aa.remove(room, "a0", "a0")
		dd.setActive("a0", false)
		aa.w.replicateAll(true)
		cc.do(configure(room, "c0", event.SettingAnnouncement))
		aa.add(room, "a1", "a2") // a conflict makes the regions judge the room
		bb.do(setBan(room, event.Administrator, "a1", true))
		aa.w.replicateAll(true)
		require.True(t, cc.settingsOf(room).IsAnnouncement())
	})
}

func TestVisitorWhoInheritsARoomFallsWithTheOwnerWhoEmptiedIt(t *testing.T) {
	for _, isDemoted := range []bool{true, false} {
		interleave(t, "", func(t *testing.T, aa, bb, _, _ *testRegion) {
			room := aa.publicRoom("tea", "a0", "b0")
			aa.do(role(room, "a0", event.RoleOwner, "b0"))
			aa.w.replicateAll(true)
			if isDemoted {
				aa.do(role(room, "a0", event.RoleMember, "b0"))
			}
			bb.remove(room, "b0", "a0")
			bb.remove(room, "b0", "b0")
			bb.do(enter(room, "b1"))
			bb.do(setBan(room, "b1", "a0", true))
			aa.w.replicateAll(true)
			require.Equal(t, []string{map[bool]string{true: "a0", false: "b1"}[isDemoted]}, bb.owners(room))
			require.Equal(t, isDemoted, len(bb.banned(room)) == 0)
		})
	}
}

func TestUpgradeListsInheritedDecisionsUnderTheirAccounts(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb", "cc")
	defer rs.close()
	aa, bb, cc := rs.at("aa"), rs.at("bb"), rs.at("cc")
	aa.version = versionDecisions
	room := aa.publicRoom("tea", "a0", "c0")
	aa.setRole("", "b0", true)
	rs.replicateAll(true)
	bb.decideAccount("b0", "a0", logpb.Right_ACTIVE_ACCOUNT, false)
	cc.pull(bb, all, true)
	cc.do(configure(room, "c0", event.SettingAnnouncement))
	rs.replicateAll(true)
	aa.meta.Version = versionDecisions
	aa.upgrade()
	rs.replicateAll(true)
	want, err := cc.authoredBy("a0", tableDecision)
	require.NoError(t, err)
	got, err := aa.authoredBy("a0", tableDecision)
	require.NoError(t, err)
	require.ElementsMatch(t, want, got)
}

// coOwnedRoom returns a room of the owners a0 and b0, with b1 next in line.
func coOwnedRoom(aa *testRegion) event.Conv {
	room := aa.publicRoom("tea", "a0", "b0", "b1")
	aa.add(room, "a0", "a1", "b2", "c0")
	aa.do(role(room, "a0", event.RoleOwner, "b0"))
	aa.w.replicateAll(true)
	return room
}

// requireHeir has b1 decide as the heir, heals the partition, and checks who owns the room.
func requireHeir(t *testing.T, bb *testRegion, room event.Conv, owner string) {
	t.Helper()
	require.Contains(t, bb.owners(room), "b1")
	bb.do(configure(room, "b1", event.SettingAnnouncement))
	bb.do(setBan(room, "b1", "b2", true))
	bb.w.replicateAll(true)
	for _, s := range []*testRegion{bb, bb.w.at("cc")} {
		require.Equal(t, []string{owner}, s.owners(room), s.region)
		require.Equal(t, owner == "b1", s.settingsOf(room).IsAnnouncement(), s.region)
		require.Equal(t, owner == "b1", slices.Contains(s.banned(room), "b2"), s.region)
	}
}

// In bb, b0 ousts the other owner a0, and is then ousted herself. Meanwhile, aa may have taken her role.
func TestHeirFallsWithTheVoidRemovalOfAnotherOwner(t *testing.T) {
	type step func(s *testRegion, room event.Conv)
	ousts := map[string]step{
		"demoted": func(bb *testRegion, room event.Conv) { bb.do(role(room, "b0", event.RoleMember, "a0")) },
		"removed": func(bb *testRegion, room event.Conv) { bb.remove(room, "b0", "a0") },
		"banned":  func(bb *testRegion, room event.Conv) { bb.do(setBan(room, "b0", "a0", true)) },
	}
	ends := map[string]step{
		"banned":      func(bb *testRegion, room event.Conv) { bb.do(setBan(room, event.Administrator, "b0", true)) },
		"deactivated": func(bb *testRegion, _ event.Conv) { bb.setActive("b0", false) },
	}
	withdrawals := map[string]step{
		"nothing":  func(*testRegion, event.Conv) {},
		"demotion": func(aa *testRegion, room event.Conv) { aa.do(role(room, "a0", event.RoleMember, "b0")) },
		"ban":      func(aa *testRegion, room event.Conv) { aa.do(setBan(room, event.Administrator, "b0", true)) },
	}
	for how, oust := range ousts {
		for then, end := range ends {
			for despite, withdraw := range withdrawals {
				interleave(t, how+", "+then+", "+despite, func(t *testing.T, aa, bb, _, _ *testRegion) {
					room := aa.publicRoom("tea", "b1", "b2", "c0")
					aa.add(room, "b1", "a0", "b0")
					aa.do(role(room, "b1", event.RoleOwner, "a0"))
					aa.do(role(room, "a0", event.RoleOwner, "b0"))
					aa.do(role(room, "b1", event.RoleMember, "b1"))
					aa.w.replicateAll(true)
					withdraw(aa, room)
					oust(bb, room)
					end(bb, room)
					requireHeir(t, bb, room, map[bool]string{true: "b1", false: "a0"}[despite == "nothing"])
				})
			}
		}
	}
}

func TestHeirFallsOnlyIfAVoidDecisionHasClearedTheWay(t *testing.T) {
	for name, test := range map[string]struct {
		story func(aa, bb, cc *testRegion, room event.Conv) // afterward, aa and bb both ban b0
		owner string
	}{
		"the other owner has left": {owner: "b1", story: func(aa, bb, _ *testRegion, room event.Conv) {
			aa.remove(room, "a0", "a0")
			bb.pull(aa, all, true)
			bb.remove(room, "b0", "a0")
		}},
		"the other owner has left meanwhile": {owner: "b1", story: func(aa, bb, _ *testRegion, room event.Conv) {
			aa.remove(room, "a0", "a0")
			aa.w.tick()
			bb.remove(room, "b0", "a0")
			bb.pull(aa, all, true)
		}},
		"a concurrent grant follows the removal": {owner: "a0", story: func(aa, bb, cc *testRegion, room event.Conv) {
			aa.do(role(room, "a0", event.RoleOwner, "c0"))
			aa.w.replicateAll(true)
			bb.remove(room, "b0", "a0")
			aa.w.tick()
			cc.do(role(room, "c0", event.RoleOwner, "a0"))
			cc.add(room, "c0", "a0")
			cc.do(role(room, "c0", event.RoleMember, "c0"))
			bb.pull(cc, all, true)
		}},
	} {
		interleave(t, name, func(t *testing.T, aa, bb, cc, _ *testRegion) {
			room := coOwnedRoom(aa)
			test.story(aa, bb, cc, room)
			aa.do(setBan(room, event.Administrator, "b0", true))
			bb.do(setBan(room, event.Administrator, "b0", true))
			requireHeir(t, bb, room, test.owner)
		})
	}
}

// b0's role is void when she removes a0, but valid when she removes b3.
func TestHeirFallsWithAnEarlierRemovalByTheSameOwner(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, _, _ *testRegion) {
		room := aa.publicRoom("tea", "a0", "b1")
		aa.add(room, "a0", "b0", "b2", "b3", "b4", "c0")
		aa.do(role(room, "a0", event.RoleOwner, "b3", "b4"))
		aa.w.replicateAll(true)
		aa.do(setBan(room, event.Administrator, "b4", true))
		bb.do(role(room, "b4", event.RoleOwner, "b0"))
		bb.remove(room, "b0", "a0")
		bb.do(role(room, "b3", event.RoleOwner, "b0"))
		bb.remove(room, "b0", "b3")
		bb.remove(room, "b4", "b4")
		bb.do(setBan(room, event.Administrator, "b0", true))
		requireHeir(t, bb, room, "a0")
	})
}

func TestVersion5KeepsAnHeirAfterAVoidRemoval(t *testing.T) {
	for _, old := range [][]string{{"aa"}, {"bb"}, {"cc"}, {"aa", "bb", "cc", "dd"}} {
		interleave(t, fmt.Sprint(old), func(t *testing.T, aa, bb, _, _ *testRegion) {
			for _, region := range old {
				aa.w.at(region).version = versionDecisions
			}
			room := coOwnedRoom(aa)
			aa.do(role(room, "a0", event.RoleMember, "b0"))
			bb.remove(room, "b0", "a0")
			bb.do(setBan(room, event.Administrator, "b0", true))
			aa.w.replicateAll(true) // interleave fails unless the regions agree, and stop writing
			if slices.Contains(old, "bb") {
				require.Equal(t, []string{"a0", "b1"}, aa.owners(room))
			}
		})
	}
}

// The command that bans a0 also announces c0, whose way only that ban has then cleared.
func TestHeirFallsWithHisOwnVoidBanOfTheOwner(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, cc, _ *testRegion) {
		room := aa.publicRoom("tea", "a0", "c0")
		aa.setRole("", "b0", true)
		aa.w.replicateAll(true)
		aa.setRole("", "b0", false)
		bb.decideAccount("b0", "a0", logpb.Right_ACTIVE_ACCOUNT, false)
		cc.pull(bb, all, true)
		cc.do(setBan(room, "c0", "a0", true))
		aa.w.replicateAll(true)
		require.Equal(t, []string{"a0"}, cc.owners(room))
	})
}
