package state

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/parley-chat/parley/region/commitlog/internal/authority"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// decideAccount gives or takes a right of an account, as an administrator or, if by is "", as an operator.
// Administrators are as senior as their names are early.
func (s *testRegion) decideAccount(by, user string, right logpb.Right, isGrant bool) {
	a, err := s.AccountToChange(user)
	require.NoError(s.w.t, err)
	basis := &logpb.Basis{}
	if by != "" {
		basis = &logpb.Basis{User: by, Rank: logpb.Basis_ADMINISTRATOR}
	}
	changes := []*logpb.RightChange{{Right: right, User: user, IsGrant: isGrant, WasHeld: s.isAdministrator(user)}}
	if right == logpb.Right_ACTIVE_ACCOUNT {
		changes[0].WasHeld = !IsDeactivated(a)
		if isGrant {
			a.Reactivated = max(s.clock, a.GetDeactivated()+1)
		} else {
			a.Deactivated = max(s.clock, a.GetReactivated())
			changes = append(changes,
				&logpb.RightChange{Right: logpb.Right_ADMINISTRATOR_ROLE, User: user, WasHeld: s.isAdministrator(user)})
		}
	}
	require.NoError(s.w.t, Decide(a, s.origin, s.clock, basis, changes...))
	s.do(&logpb.Command{PutAccount: a})
	if right == logpb.Right_ADMINISTRATOR_ROLE {
		role := &logpb.LoginField{Name: FieldAdministrator, Removed: !isGrant}
		s.do(&logpb.Command{ChangeLogin: &logpb.LoginChange{User: user, Set: []*logpb.LoginField{role}}})
	}
}

func (s *testRegion) setRole(by, user string, isAdministrator bool) {
	s.decideAccount(by, user, logpb.Right_ADMINISTRATOR_ROLE, isAdministrator)
}

func (s *testRegion) isAdministrator(user string) bool {
	l, err := s.currentLogin(user)
	require.NoError(s.w.t, err)
	return LoginField(l, FieldAdministrator) != nil
}

func (s *testRegion) settingsOf(room event.Conv) *logpb.RoomSettings {
	c, err := s.conversation(room)
	require.NoError(s.w.t, err)
	return c.settings
}

// inEachOrder runs a story once for each region that is the first to learn of both sides, row by row. check must hold
// there at once, and everywhere in the end.
func inEachOrder(t *testing.T, story func(t *testing.T, aa, bb *testRegion) (check func(*testRegion))) {
	for _, order := range [][]string{{"aa", "bb"}, {"bb", "aa"}, {"cc", "aa", "bb"}, {"cc", "bb", "aa"}} {
		interleave(t, fmt.Sprint(order), func(t *testing.T, aa, bb, cc, _ *testRegion) {
			check, first := story(t, aa, bb), aa.w.at(order[0])
			for _, from := range order[1:] {
				for first.pull(aa.w.at(from), 1, true) {
				}
			}
			check(first)
			aa.w.replicateAll(true)
			for _, s := range []*testRegion{aa, bb, cc} {
				check(s)
			}
		})
	}
}

func TestDecisionsOfAnOwnerWhoHasLostHerAuthorityAreVoid(t *testing.T) {
	for name, withdraw := range map[string]func(aa *testRegion, room event.Conv){
		"removed":     func(aa *testRegion, room event.Conv) { aa.remove(room, "a0", "b0") },
		"banned":      func(aa *testRegion, room event.Conv) { aa.do(setBan(room, event.Administrator, "b0", true)) },
		"deactivated": func(aa *testRegion, _ event.Conv) { aa.setActive("b0", false) },
	} {
		t.Run(name, func(t *testing.T) {
			inEachOrder(t, func(t *testing.T, aa, bb *testRegion) func(*testRegion) {
				room := aa.room("a0", "a1", "b0", "b1", "c0")
				aa.do(role(room, "a0", event.RoleOwner, "b0"))
				aa.do(&logpb.Command{ChangeRoom: &logpb.ConversationChange{
					Conv: room[:], By: "a0", Kind: event.KindRename, Name: "tea",
				}})
				aa.w.replicateAll(true)
				withdraw(aa, room)
				aa.w.tick() // the later stamps would win
				bb.do(configure(room, "b0", event.SettingPublic))
				bb.do(enter(room, "b2"))
				bb.add(room, "b2", "b3")
				bb.do(role(room, "b0", event.RoleOwner, "b1"))
				bb.do(setBan(room, "b1", "a1", true))
				bb.remove(room, "b0", "a0")
				bb.remove(room, "b1", "b1")
				return func(s *testRegion) {
					others := slices.DeleteFunc(s.names(room), func(user string) bool { return user == "b0" })
					require.Equal(t, []string{"a0", "a1", "c0"}, others, s.region)
					require.Equal(t, []string{"a0"}, s.owners(room), s.region)
					require.NotContains(t, s.banned(room), "a1", s.region)
					require.False(t, s.settingsOf(room).IsPublic(), s.region)
				}
			})
		})
	}
}

func TestOwnersWhoRemoveEachOtherLeaveTheSeniorOne(t *testing.T) {
	inEachOrder(t, func(t *testing.T, aa, bb *testRegion) func(*testRegion) {
		room := bb.room("b0", "a0", "a1", "b1", "c0")
		bb.do(role(room, "b0", event.RoleOwner, "a0"))
		aa.w.replicateAll(true)
		aa.do(setBan(room, "a0", "b0", true))
		aa.w.tick()
		bb.remove(room, "b0", "a0")
		return func(s *testRegion) {
			require.Equal(t, []string{"a1", "b0", "b1", "c0"}, s.names(room), s.region)
			require.Equal(t, []string{"b0"}, s.owners(room), s.region)
			require.Empty(t, s.banned(room), s.region)
		}
	})
}

func TestAdministratorsWhoLockEachOtherOutLeaveOne(t *testing.T) {
	inEachOrder(t, func(t *testing.T, aa, bb *testRegion) func(*testRegion) {
		room := aa.room("a0", "a1", "b1", "c0")
		aa.setRole("", "a0", true)
		aa.setRole("", "b0", true)
		aa.w.replicateAll(true)
		aa.setRole("a0", "b0", false)
		aa.w.tick()
		bb.decideAccount("b0", "a0", logpb.Right_ACTIVE_ACCOUNT, false)
		bb.setRole("b0", "b1", true)
		bb.do(&logpb.Command{AdministerRoom: &logpb.ConversationChange{
			Conv: room[:], Administrator: "b0", Settings: []string{event.SettingArchived},
		}})
		return func(s *testRegion) {
			require.False(t, s.isLockedOut("a0"), s.region)
			require.True(t, s.isAdministrator("a0"), s.region)
			require.False(t, s.isAdministrator("b0") || s.isAdministrator("b1"), s.region)
			require.Equal(t, []string{"a0"}, s.owners(room), "in %s, the deactivation has handed it over", s.region)
			require.False(t, s.settingsOf(room).IsArchived(), s.region)
			listed, err := s.List(&logpb.ListQuery{Kind: logpb.ListQuery_AUDIT, Limit: 10})
			require.NoError(t, err)
			require.Len(t, listed, 2, "the audit log of %s has what was undone", s.region)
		}
	})
}

func TestVoidDeletionIsUndone(t *testing.T) {
	inEachOrder(t, func(t *testing.T, aa, bb *testRegion) func(*testRegion) {
		room := aa.room("a0", "b0", "b1", "c0")
		aa.do(role(room, "a0", event.RoleOwner, "b0"))
		aa.w.replicateAll(true)
		aa.do(role(room, "a0", event.RoleMember, "b0"))
		bb.do(configure(room, "b0", event.SettingDeleted))
		return func(s *testRegion) {
			require.False(t, s.settingsOf(room).IsHidden(), s.region)
			require.Equal(t, []string{"a0"}, s.owners(room), s.region)
		}
	})
}

// A region without the room can't name its events, so its position in the other log says what it knew.
func TestDeactivationKeepsTheDecisionsThatItsRegionHadRead(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, _, _, dd *testRegion) {
		room := aa.room("a0", "a1")
		aa.add(room, "a0", "a2")
		aa.w.replicateAll(true)
		aa.add(room, "a0", "a3")
		dd.clock += 1000 // the clocks don't matter
		dd.setActive("a0", false)
		aa.w.replicateAll(true)
		require.Equal(t, []string{"a0", "a1", "a2"}, aa.names(room))
	})
}

// cc can't reach aa. It gets the removal through bb, ahead of what bb writes afterward.
func TestExcludedMemberLeavesBeforeTheNextEvent(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, cc, _ *testRegion) {
		room := aa.publicRoom("tea", "a0", "b0", "c0")
		aa.w.replicateAll(true)
		cc.do(enter(room, "c1"))
		aa.do(configure(room, "a0", event.SettingPrivate))
		bb.pull(aa, all, true)
		bb.do(&logpb.Command{PostEvent: &logpb.Event{Conv: room[:], From: "b0", Key: "k", Kind: event.KindMessage}})
		before := len(cc.live)
		cc.pull(bb, all, true)
		var kinds []string
		for _, r := range cc.live[before:] {
			if e := r.Event(); e != nil {
				kinds = append(kinds, e.Kind+" "+e.Text)
			}
		}
		require.Equal(t, []string{"setting private", "leave c1", "message "}, kinds)
	})
}

// bb learns of the ban last, and adds b1 back a second time, after aa has made b1 an owner.
func TestLateUndoKeepsANewerRole(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, _, _ *testRegion) {
		room := aa.room("a0", "b0", "b1", "b2")
		aa.do(role(room, "a0", event.RoleOwner, "b0"))
		aa.w.replicateAll(true)
		aa.do(setBan(room, "a0", "b0", true))
		bb.remove(room, "b0", "b1")
		aa.pull(bb, all, true)
		aa.do(role(room, "a0", event.RoleOwner, "b1"))
		aa.w.tick()
		for bb.pull(aa, 1, true) {
		}
		aa.w.replicateAll(true)
		require.Equal(t, []string{"a0", "b1"}, bb.owners(room))
	})
}

// No decision takes the role, but the second join has the latest stamp.
func TestRoomFollowsItsLedgerWithoutAConflict(t *testing.T) {
	inEachOrder(t, func(t *testing.T, aa, bb *testRegion) func(*testRegion) {
		room := aa.room("a0", "b0", "c0")
		aa.w.replicateAll(true)
		aa.add(room, "a0", "a1")
		aa.do(role(room, "a0", event.RoleOwner, "a1"))
		aa.w.tick()
		bb.add(room, "b0", "a1")
		return func(s *testRegion) { require.Equal(t, []string{"a0", "a1"}, s.owners(room), s.region) }
	})
}

func TestDeactivationKeepsJoinsFromARegionOfVersion4(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, _, _ *testRegion) {
		bb.version = versionGrants
		room := bb.room("b0", "a0")
		bb.add(room, "b0", "a1")
		aa.w.replicateAll(true)
		aa.setActive("b0", false)
		require.Equal(t, []string{"a0", "a1", "b0"}, aa.names(room))
	})
}

// Both commands read the accounts before either is applied.
func TestAdministratorsInOneRegionCannotBothDemoteTheOther(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, _, _, _ *testRegion) {
		aa.setRole("", "a0", true)
		aa.setRole("", "a1", true)
		var commands []*logpb.Command
		for i, pair := range [][2]string{{"a1", "a0"}, {"a0", "a1"}} {
			a, err := aa.AccountToChange(pair[1])
			require.NoError(t, err)
			basis := &logpb.Basis{User: pair[0], Rank: logpb.Basis_ADMINISTRATOR}
			demotion := rightChange(logpb.Right_ADMINISTRATOR_ROLE, pair[1], false)
			require.NoError(t, Decide(a, aa.origin, aa.clock+100+int64(i), basis, demotion))
			removal := []*logpb.LoginField{{Name: FieldAdministrator, Removed: true}}
			commands = slices.Insert(commands, 0, &logpb.Command{PutAccount: a})
			commands = append(commands, &logpb.Command{ChangeLogin: &logpb.LoginChange{User: pair[1], Set: removal}})
		}
		aa.append(commands...)
		require.True(t, aa.isAdministrator("a0"))
		require.False(t, aa.isAdministrator("a1"))
	})
}

// Whatever owners, members, administrators and operators decide in three regions, and in whatever order it arrives:
// all regions reach the same verdicts, stop writing, and have the room that follows from the complete history. Some
// regions start with entries of version 5, and may be upgraded at any time.
func TestRoomsAndAccountsFollowTheirDecisions(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rs := newTestRegions(t, regions...)
		defer rs.close()
		if rapid.Bool().Draw(t, "upgrading") {
			for _, s := range rs.sites[:rapid.IntRange(1, 3).Draw(t, "earlier")] {
				s.version, s.meta.Version = versionDecisions, versionDecisions
			}
		}
		room := rs.at("aa").publicRoom("tea", "a0", "a9", "b9", "c9", "b0", "c0", "b0:x") // a9, b9 and c9 stay
		rs.at("aa").do(role(room, "a0", event.RoleOwner, "b0", "c0"))
		rs.replicateAll(true)
		isUpgrading := rs.sites[0].version < Version
		for range rapid.IntRange(5, 60).Draw(t, "steps") {
			rs.tick()
			drawDecision(t, rs, room)
			if i := rapid.IntRange(0, 30).Draw(t, "upgraded") - 10; i >= 0 && i < len(rs.sites) {
				rs.sites[i].upgrade()
			}
		}
		rs.replicateAll(true)
		rs.check()
		if !isUpgrading { // otherwise the test has changed the state's version outside the log
			rs.at("bb").replayed(t)
		}
		for _, s := range rs.sites {
			if s.version < Version { // it has ignored the confirmations, and fetches them now
				s.upgrade()
			}
		}
		rs.replicateAll(true)
		rs.check()
		history := rs.sites[0].decisionsOf(room)
		for _, s := range rs.sites {
			require.Len(t, s.decisionsOf(room), len(history))
			s.requireVerdicts(t, room, history)
			for _, user := range deciders {
				require.Equal(t, rs.sites[0].isLockedOut(user), s.isLockedOut(user), user)
				require.Equal(t, rs.sites[0].isAdministrator(user), s.isAdministrator(user), user)
			}
		}
	})
}

var deciders = []string{"a0", "a1", "b0", "b1", "c0", "c1"}

func drawDecision(t *rapid.T, rs *testRegions, room event.Conv) {
	user := rapid.SampledFrom(deciders).Draw(t, "user")
	other := rapid.SampledFrom(append([]string{"b0:x"}, deciders...)).Draw(t, "other")
	s, isOn := rs.at(member(user).Home), rapid.Bool().Draw(t, "on")
	pick := func(on, off string) string { return map[bool]string{true: on, false: off}[isOn] }
	by := ""
	if s.isAdministrator(user) && user != other {
		by = user
	}
	switch rapid.IntRange(0, 10).Draw(t, "what") {
	case 0:
		s.try(&logpb.Command{AddMembers: membership(room, user, other)})
	case 1:
		s.try(&logpb.Command{RemoveMembers: membership(room, user, other)})
	case 2:
		s.try(role(room, user, pick(event.RoleOwner, event.RoleMember), other))
	case 3:
		s.try(setBan(room, rapid.SampledFrom([]string{user, event.Administrator}).Draw(t, "by"), other, isOn))
	case 4:
		s.try(configure(room, user, pick(event.SettingPublic, event.SettingPrivate)))
	case 5:
		s.try(enter(room, user))
	case 6:
		if !MayBeBot(other) {
			s.decideAccount(by, other, logpb.Right_ACTIVE_ACCOUNT, isOn)
		}
	case 7:
		if !MayBeBot(other) && !s.isLockedOut(other) {
			s.setRole(by, other, isOn)
		}
	default:
		if from := rs.at(member(other).Home); from != s {
			s.pull(from, rapid.IntRange(1, 6).Draw(t, "rows"), rapid.Bool().Draw(t, "live"))
		}
	}
}

// requireVerdicts checks that a room is as a fresh judgment of some decisions says.
func (s *testRegion) requireVerdicts(t require.TestingT, room event.Conv, decisions []*logpb.Decision) {
	tx := newTxn(s.State)
	defer func() { require.NoError(t, tx.close()) }()
	tx.version = s.version
	c, err := tx.loadConversation(room)
	require.NoError(t, err)
	ledger := authority.NewLedger(decisions)
	ledger.HeedsGaps = s.version >= versionUnseen
	ledger.Resolve(tx.needsOf)
	for _, d := range decisions {
		for _, x := range d.GetChanges() {
			want, isKnown, err := tx.undoerOf(c, ledger).holds(authority.RightOf(x))
			require.NoError(t, err)
			isHeld, _, err := tx.stateOf(c, authority.RightOf(x))
			require.NoError(t, err)
			if x.GetRight() == logpb.Right_OWNERSHIP && !slices.Contains(s.names(room), x.GetUser()) {
				continue
			}
			require.True(t, !isKnown || want == isHeld, "in %s, %v is %v", s.region, authority.RightOf(x), isHeld)
		}
	}
}

func TestBotThatLeavesAfterAVoidRemovalStaysOut(t *testing.T) {
	inEachOrder(t, func(t *testing.T, aa, bb *testRegion) func(*testRegion) {
		room := aa.room("a0", "b0", "b1", "b1:x", "c0")
		aa.do(role(room, "a0", event.RoleOwner, "b0"))
		aa.w.replicateAll(true)
		aa.remove(room, "a0", "b0")
		bb.remove(room, "b0", "b1:x")
		require.NotZero(t, bb.remove(room, "b1:x", "b1:x"))
		require.Zero(t, bb.remove(room, "b1:x", "b1:x"), "it can't go on writing to the room")
		return func(s *testRegion) { require.Equal(t, []string{"a0", "b1", "c0"}, s.names(room), s.region) }
	})
}

// The removal of b1 doesn't name her bot, which b0 has removed already, but without authority.
func TestBotStaysOutWithItsCreatorWhenItsOwnRemovalIsVoid(t *testing.T) {
	for name, exclude := range map[string]func(room event.Conv) *logpb.Command{
		"banned": func(room event.Conv) *logpb.Command { return setBan(room, event.Administrator, "b1", true) },
		"left": func(room event.Conv) *logpb.Command {
			return &logpb.Command{RemoveMembers: membership(room, "b1", "b1")}
		},
	} {
		t.Run(name, func(t *testing.T) {
			inEachOrder(t, func(t *testing.T, aa, bb *testRegion) func(*testRegion) {
				room := aa.room("a0", "b0", "b1", "b1:x", "b2", "c0")
				aa.do(role(room, "a0", event.RoleOwner, "b0"))
				aa.w.replicateAll(true)
				aa.remove(room, "a0", "b0")
				bb.remove(room, "b0", "b1:x")
				bb.do(exclude(room))
				return func(s *testRegion) {
					require.Equal(t, []string{"a0", "b2", "c0"}, s.names(room), s.region)
					s.requireVerdicts(t, room, s.decisionsOf(room))
				}
			})
		})
	}
}

func TestBotReturnsWithItsCreatorWhenBothRemovalsAreVoid(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, cc, _ *testRegion) {
		room := aa.room("a0", "b0", "b1", "b1:x", "b2", "c0")
		aa.do(role(room, "a0", event.RoleOwner, "b0", "b2", "c0"))
		aa.w.replicateAll(true)
		bb.remove(room, "b0", "b1:x")
		bb.remove(room, "b2", "b1")
		aa.remove(room, "a0", "b0")
		cc.remove(room, "c0", "b2")
		aa.pull(bb, all, true)
		bb.pull(aa, all, true)
		aa.w.replicateAll(true)
		require.Equal(t, []string{"a0", "b1", "b1:x", "c0"}, aa.names(room))
	})
}
