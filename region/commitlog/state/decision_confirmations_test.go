package state

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

// repeatable has requests that change nothing the second time, and how to tell that one is in force.
var repeatable = map[string]struct {
	request   func(s *testRegion, room event.Conv, by string)
	isInForce func(s *testRegion, room event.Conv) bool
}{
	"add": {
		func(s *testRegion, room event.Conv, by string) { s.add(room, by, "b7") },
		func(s *testRegion, room event.Conv) bool { return slices.Contains(s.names(room), "b7") },
	},
	"role": {
		func(s *testRegion, room event.Conv, by string) { s.do(role(room, by, event.RoleOwner, "b2")) },
		func(s *testRegion, room event.Conv) bool { return slices.Contains(s.owners(room), "b2") },
	},
	"unban": {
		func(s *testRegion, room event.Conv, by string) { s.do(setBan(room, by, "b3", false)) },
		func(s *testRegion, room event.Conv) bool { return !slices.Contains(s.banned(room), "b3") },
	},
	"setting": {
		func(s *testRegion, room event.Conv, by string) { s.do(configure(room, by, event.SettingDiscussion)) },
		func(s *testRegion, room event.Conv) bool { return !s.settingsOf(room).IsAnnouncement() },
	},
	"removal": {
		func(s *testRegion, room event.Conv, by string) { s.remove(room, by, "b2") },
		func(s *testRegion, room event.Conv) bool { return !slices.Contains(s.names(room), "b2") },
	},
}

// roomOfTwoOwners returns a public announcement room that b0 and b1 own, and from which b3 is banned.
func roomOfTwoOwners(bb *testRegion, others ...string) event.Conv {
	room := bb.publicRoom("tea", append([]string{"b0", "b1", "b2", "b3"}, others...)...)
	bb.do(role(room, "b0", event.RoleOwner, "b1"))
	bb.do(setBan(room, "b0", "b3", true))
	bb.do(configure(room, "b0", event.SettingAnnouncement))
	bb.w.replicateAll(true)
	return room
}

func TestRepeatedRequestStandsWhenTheFirstIsVoid(t *testing.T) {
	for name, c := range repeatable {
		interleave(t, name, func(t *testing.T, aa, bb, _, _ *testRegion) {
			room := roomOfTwoOwners(bb, "a0")
			aa.do(setBan(room, event.Administrator, "b1", true))
			c.request(bb, room, "b1")
			c.request(bb, room, "b0")
			for aa.pull(bb, 1, true) {
			}
			aa.w.replicateAll(true)
			require.True(t, c.isInForce(aa, room) && c.isInForce(bb, room))
		})
		interleave(t, name+" in a room of one region", func(t *testing.T, aa, bb, _, _ *testRegion) {
			room := roomOfTwoOwners(bb)
			aa.setActive("b1", false)
			c.request(bb, room, "b1")
			c.request(bb, room, "b0")
			aa.w.replicateAll(true)
			require.True(t, c.isInForce(bb, room))
		})
		interleave(t, name+" by the same void author", func(t *testing.T, aa, bb, _, _ *testRegion) {
			room := roomOfTwoOwners(bb, "a0")
			aa.do(setBan(room, event.Administrator, "b1", true))
			c.request(bb, room, "b1")
			c.request(bb, room, "b1")
			aa.w.replicateAll(true)
			require.False(t, c.isInForce(aa, room) || c.isInForce(bb, room))
		})
	}
}

func TestMemberWhoJoinsAPublicRoomAgainStaysWhenHerAdditionIsVoid(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, _, _ *testRegion) {
		room := roomOfTwoOwners(bb, "a0")
		aa.do(setBan(room, event.Administrator, "b1", true))
		bb.add(room, "b1", "b7", "b8")
		bb.do(enter(room, "b7"))
		bb.add(room, "b8", "b8")
		aa.w.replicateAll(true)
		require.Equal(t, []string{"a0", "b0", "b2", "b7"}, aa.names(room))
	})
}

func TestConfirmationLosesToAConcurrentRestriction(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, _, _ *testRegion) {
		room := aa.room("a0", "b0", "b1")
		aa.w.replicateAll(true)
		aa.remove(room, "a0", "b1")
		aa.w.tick()
		bb.add(room, "b0", "b1")
		aa.w.replicateAll(true)
		require.Equal(t, []string{"a0", "b0"}, bb.names(room))
	})
}

func TestRegionsOfVersions5And6AgreeAboutAConfirmation(t *testing.T) {
	for _, old := range []string{"aa", "bb"} {
		interleave(t, old, func(t *testing.T, aa, bb, _, _ *testRegion) {
			aa.w.at(old).version = versionDecisions
			room := roomOfTwoOwners(bb, "a0")
			aa.do(setBan(room, event.Administrator, "b1", true))
			bb.add(room, "b1", "b7")
			bb.add(room, "b0", "b7")
			aa.w.replicateAll(true)
			require.Equal(t, aa.names(room), bb.names(room))
		})
	}
}

func TestRepeatedRequestWritesNothingWithoutOtherRegions(t *testing.T) {
	rs := newTestRegions(t, "bb")
	defer rs.close()
	bb := rs.at("bb")
	room := roomOfTwoOwners(bb)
	for _, name := range slices.Sorted(maps.Keys(repeatable)) {
		if name == "role" { // its user has been removed
			bb.add(room, "b0", "b2")
		}
		repeatable[name].request(bb, room, "b1")
		rows := len(bb.live)
		repeatable[name].request(bb, room, "b0")
		require.Len(t, bb.live, rows, name)
	}
}

// Otherwise one link with a single use could keep any number of people in a room.
func TestFollowingAnInvitationConfirmsNobody(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, _, _ *testRegion) {
		room := roomOfTwoOwners(bb, "a0")
		aa.do(setBan(room, event.Administrator, "b1", true))
		bb.do(link(room, "b0"))
		bb.add(room, "b1", "b7")
		bb.do(follow(room, "b0", "b7"))
		aa.w.replicateAll(true)
		require.NotContains(t, bb.names(room), "b7")
	})
}

func TestAnAuthorConfirmsARightOnceBetweenRestrictions(t *testing.T) {
	interleave(t, "", func(t *testing.T, _, bb, _, _ *testRegion) {
		room := roomOfTwoOwners(bb, "a0")
		writes := func() bool {
			rows := len(bb.live)
			bb.add(room, "b2", "b1")
			return len(bb.live) > rows
		}
		require.True(t, writes())
		require.False(t, writes())
		bb.remove(room, "b0", "a0")
		require.True(t, writes())
		bb.do(configure(room, "b0", event.SettingArchived))
		require.False(t, writes())
	})
}
