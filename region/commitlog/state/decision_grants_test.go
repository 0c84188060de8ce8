package state

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// names returns the members of a room.
func (s *testRegion) names(conv event.Conv) (names []string) {
	members, _, err := s.Members(conv, "", 10_000)
	require.NoError(s.w.t, err)
	for _, m := range members {
		names = append(names, m.User)
	}
	return names
}

// try applies a command, and returns the code of its refusal or "".
func (s *testRegion) try(cmd *logpb.Command) coded.Code {
	if r := s.append(cmd)[0]; r.Refusal != nil {
		return r.Refusal.Code
	}
	return ""
}

// link returns the command by which a user makes an invitation. Its secret is the user's name.
func link(conv event.Conv, by string) *logpb.Command {
	x := &logpb.Invitation{Conv: conv[:], Secret: by, By: by, Uses: 1000, Expires: MaxInvitationAge}
	return &logpb.Command{Invitation: &logpb.InvitationChange{Invitation: x}}
}

// follow returns the command by which a user joins by the link of another.
func follow(conv event.Conv, maker, user string) *logpb.Command {
	return &logpb.Command{Invitation: &logpb.InvitationChange{
		Invitation: &logpb.Invitation{Conv: conv[:], Secret: maker}, Joins: membership(conv, "", user).GetMembers()[0],
	}}
}

// tick advances all clocks.
func (rs *testRegions) tick() {
	for _, s := range rs.sites {
		s.clock += 100
	}
}

func TestBotsLeaveARoomWithTheirCreator(t *testing.T) {
	for _, by := range []string{"a0", "b0"} {
		interleave(t, "removed by "+by, func(t *testing.T, aa, bb, cc, _ *testRegion) {
			room := aa.room("a0", "b0", "b0:hook", "b0:reader", "b00:other", "c0")
			aa.w.replicateAll(true)
			at := aa.w.at(member(by).Home)
			at.remove(room, by, "b0")
			require.Equal(t, []string{"a0", "b00:other", "c0"}, at.names(room))
			written := len(aa.w.said[room])
			for range 5 { // no region finds a bot without its creator, wherever a batch ends
				cc.pull(at, 1, true)
			}
			aa.w.replicateAll(true)
			require.Len(t, aa.w.said[room], written)
			require.Equal(t, coded.NotFound, bb.try(&logpb.Command{AddMembers: membership(room, "b0:reader", "b0")}))

			aa.add(room, "a0", "b0:reader") // knowing that its creator has left
			aa.w.replicateAll(true)
			require.Contains(t, cc.names(room), "b0:reader")
			require.Equal(t, coded.Forbidden, bb.try(&logpb.Command{AddMembers: membership(room, "b0:reader", "b0")}))
		})
	}
}

func TestBotCannotInviteItsCreatorBack(t *testing.T) {
	for version, refused := range map[uint32]coded.Code{3: "", 4: coded.Forbidden} {
		rs := newTestRegions(t, "aa")
		aa := rs.at("aa")
		aa.version = version
		room := aa.room("a0", "a1")
		aa.remove(room, "a0", "a1")
		aa.add(room, "a0", "a1:bot")
		aa.do(link(room, "a1:bot"))
		require.Equal(t, refused, aa.try(follow(room, "a1:bot", "a1")))
		if version >= versionGrants {
			both := &logpb.Joins{Conv: room[:], Secret: "a1:bot", Members: membership(room, "", "a2", "a1").GetMembers()}
			require.Equal(t, coded.Forbidden, aa.try(&logpb.Command{Joins: both}))
			require.Empty(t, aa.try(follow(room, "a1:bot", "a2")), "the rest of the batch is retried singly")
			require.Equal(t, []string{"a0", "a1:bot", "a2"}, aa.names(room))
		}
		rs.close()
	}
}

func TestInvitationEndsForGoodWhenItsMakerLeaves(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, _, _ *testRegion) {
		room := aa.room("a0", "b0", "b1")
		aa.w.replicateAll(true)
		bb.do(link(room, "b0"))
		bb.do(link(room, "b1"))
		aa.remove(room, "a0", "b0")
		aa.add(room, "a0", "b0")
		aa.w.replicateAll(true)
		require.Equal(t, coded.NotFound, bb.try(follow(room, "b0", "c0")))
		require.Empty(t, bb.try(follow(room, "b1", "c0")))
	})
}

// Region bb does not know that a0 has removed b0 in aa.
// inVersion is interleave for regions that write entries of a version.
func inVersion(t *testing.T, version uint32, name string, story func(t *testing.T, aa, bb *testRegion)) {
	interleave(t, fmt.Sprintf("%s in version %d", name, version), func(t *testing.T, aa, bb, _, _ *testRegion) {
		for _, s := range aa.w.sites {
			s.version = version
		}
		story(t, aa, bb)
	})
}

func inBothVersions(t *testing.T, name string, story func(t *testing.T, aa, bb *testRegion)) {
	inVersion(t, versionGrants, name, story)
	inVersion(t, Version, name, story)
}

func TestWhatARemovedMemberLetsInDuringAPartitionEnds(t *testing.T) {
	crowd := make([]string, maxEvicted+50)
	for i := range crowd {
		crowd[i] = fmt.Sprint("d", i)
	}
	for name, act := range map[string]func(bb *testRegion, room event.Conv){
		"by a link": func(bb *testRegion, room event.Conv) { bb.do(follow(room, "b0", "d0")) },
		"added":     func(bb *testRegion, room event.Conv) { bb.add(room, "b0", "d0") },
		"many in one join": func(bb *testRegion, room event.Conv) {
			bb.do(&logpb.Command{Joins: &logpb.Joins{Conv: room[:], Secret: "b0", Members: membership(room, "", crowd...).GetMembers()}})
		},
		"a new bot":     func(bb *testRegion, room event.Conv) { bb.add(room, "b0", "b0:new") },
		"through a bot": func(bb *testRegion, room event.Conv) { bb.add(room, "b0:old", "d0") },
		"their bot, by another member": func(bb *testRegion, room event.Conv) {
			bb.add(room, "b1", "b0:new")
		},
		"a chain": func(bb *testRegion, room event.Conv) {
			bb.add(room, "b0", "b2")
			bb.add(room, "b2", "b3", "b2:bot")
			bb.add(room, "b3", "d0")
		},
		"themselves, through an accomplice": func(bb *testRegion, room event.Conv) {
			bb.add(room, "b0", "b2")
			bb.remove(room, "b0", "b0")
			bb.add(room, "b2", "b0")
			bb.add(room, "b0", "d0")
		},
	} {
		for _, first := range []string{"aa", "bb", "cc"} {
			inBothVersions(t, name+", found in "+first, func(t *testing.T, aa, bb *testRegion) {
				room := aa.room("a0", "b0", "b0:old", "b1", "c0")
				aa.w.replicateAll(true)
				bb.do(link(room, "b0"))
				bb.do(follow(room, "b0", "c1")) // before the removal, although aa does not know of it
				aa.w.tick()
				aa.remove(room, "a0", "b0")
				aa.w.tick()
				act(bb, room)
				bb.add(room, "b1", "c2")
				aa.w.tick()

				want, s := []string{"a0", "b1", "c0", "c2"}, aa.w.at(first)
				if aa.version < versionDecisions { // the stamps decide
					want = slices.Insert(want, 3, "c1")
				}
				for _, from := range []*testRegion{bb, aa} {
					for s != from && s.pull(from, 1, true) {
					}
				}
				require.Equal(t, want, s.names(room), "without any help from another region")
				aa.w.replicateAll(true)
				require.Equal(t, want, bb.names(room))

				aa.add(room, "a0", "d0")
				aa.w.replicateAll(true)
				require.Contains(t, bb.names(room), "d0", "a member can let them in again")
			})
		}
	}
}

// The join depends on the return of its backer, which reaches aa later.
func TestJoinByAMemberWhoHasReturnedStays(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, cc, _ *testRegion) {
		room := aa.room("a0", "b0", "b1", "c0")
		aa.remove(room, "a0", "b0")
		aa.w.replicateAll(true)
		cc.add(room, "c0", "b0")
		bb.pull(cc, all, true)
		bb.add(room, "b0", "d0", "b0:bot")
		aa.pull(bb, all, true)
		aa.w.replicateAll(true)
		require.Equal(t, []string{"a0", "b0", "b0:bot", "b1", "c0", "d0"}, aa.names(room))
	})
}

// Region bb learns in one batch that b0 was removed and added again, before b0 let anybody in.
func TestJoinStaysIfItsBackerReturnedDuringThePartition(t *testing.T) {
	for _, first := range []string{"aa", "bb"} {
		inVersion(t, versionGrants, "found in "+first, func(t *testing.T, aa, bb *testRegion) {
			room := aa.room("a0", "b0")
			aa.w.replicateAll(true)
			aa.remove(room, "a0", "b0")
			aa.add(room, "a0", "b0")
			aa.w.tick()
			bb.add(room, "b0", "b1")
			bb.add(room, "b1", "b2")
			if first == "bb" {
				bb.pull(aa, all, true)
			} else {
				aa.pull(bb, all, true)
			}
			bb.add(room, "b2", "b3")
			aa.w.replicateAll(true)
			require.Equal(t, []string{"a0", "b0", "b1", "b2", "b3"}, aa.names(room))
		})
	}
}

func TestValidJoinOutlastsALaterVoidOne(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, _, _ *testRegion) {
		room := aa.room("a0", "b0", "b1")
		aa.w.replicateAll(true)
		bb.do(link(room, "b0"))
		aa.remove(room, "a0", "b0")
		aa.add(room, "a0", "b2")
		aa.w.tick()
		bb.do(follow(room, "b0", "b2"))
		aa.w.replicateAll(true)
		require.Equal(t, []string{"a0", "b1", "b2"}, bb.names(room))
	})
}

func TestEntriesOfVersion3EndNothingWithAMember(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa, bb := rs.at("aa"), rs.at("bb")
	aa.version = 3
	room := aa.room("a0", "a0:bot", "a1", "b0")
	aa.do(link(room, "a0"))
	aa.remove(room, "a0", "a0")
	require.Equal(t, []string{"a0:bot"}, aa.owners(room))
	aa.add(room, "a0:bot", "a0")
	require.Empty(t, aa.try(follow(room, "a0", "a2")))
	aa.remove(room, "a0", "a0")
	require.Equal(t, coded.Forbidden, aa.try(&logpb.Command{RemoveMembers: membership(room, "a1", "a0:bot")}))

	rs.replicateAll(true)
	for _, s := range []*testRegion{aa, bb} {
		require.Equal(t, []string{"a1", "a2", "b0"}, s.names(room), "a region of version 4 removes the bot for all")
	}
}

func TestPeopleInheritARoomBeforeBots(t *testing.T) {
	interleave(t, "the owner leaves", func(t *testing.T, aa, bb, _, _ *testRegion) {
		room := aa.room("a0", "c0:bot")
		aa.add(room, "a0", "b0")
		aa.remove(room, "a0", "a0")
		aa.w.replicateAll(true)
		require.Equal(t, []string{"b0"}, bb.owners(room))
	})
	interleave(t, "only a bot was left", func(t *testing.T, aa, _, _, _ *testRegion) {
		room := aa.room("a0", "a9:bot")
		aa.remove(room, "a0", "a0")
		aa.add(room, "a9:bot", "a1")
		require.Equal(t, []string{"a1"}, aa.owners(room))
	})
	interleave(t, "a bot has the role", func(t *testing.T, aa, _, _, _ *testRegion) {
		room := aa.room("a0", "a1", "a2", "a8:bot", "a9:bot")
		aa.do(role(room, "a0", event.RoleOwner, "a9:bot"))
		remove := func(by, user string) coded.Code {
			return aa.try(&logpb.Command{RemoveMembers: membership(room, by, user)})
		}
		require.Equal(t, coded.Forbidden, remove("a2", "a9:bot"), "a person owns the room")
		aa.remove(room, "a0", "a0")
		require.Equal(t, coded.Forbidden, remove("a2", "a1"))
		require.Equal(t, coded.Forbidden, remove("a8:bot", "a9:bot"))
		require.Empty(t, remove("a2", "a9:bot"))
		require.Equal(t, []string{"a1"}, aa.owners(room))
	})
}

func TestBlockedUserCanOnlyDeleteTheirMessages(t *testing.T) {
	for version, refused := range map[uint32]coded.Code{3: "", 4: coded.Forbidden} {
		rs := newTestRegions(t, "aa")
		aa, dm := rs.at("aa"), event.Direct("a0", "a1")
		aa.version = version
		create := membership(dm, "a0", "a0", "a1")
		create.Kind = event.ConvDM
		aa.do(&logpb.Command{CreateConversation: create})
		change := func(by, kind string, id event.ID) coded.Code {
			pos := &logpb.Pos{Origin: id.Origin, Seq: id.Seq}
			return aa.try(&logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: dm[:], By: by, Kind: kind, Event: pos}})
		}
		remove := func(key string, id event.ID, x *logpb.Event) coded.Code {
			x.Conv, x.From, x.Key, x.Kind, x.RefOrigin, x.RefSeq = dm[:], "a1", key, event.KindDelete, id.Origin, id.Seq
			return aa.try(&logpb.Command{PostEvent: x})
		}
		pinned, own := aa.say(dm, "a0", "pinned"), aa.say(dm, "a1", "own")
		require.Empty(t, change("a0", event.KindPin, pinned))
		require.Empty(t, change("a0", BlockUser, event.ID{}))

		require.Equal(t, refused, change("a1", event.KindUnpin, pinned))
		require.Empty(t, change("a0", event.KindUnpin, pinned))
		for key, x := range map[string]*logpb.Event{"text": {Text: "psst"}, "data": {Data: []byte{1}}, "mentions": {Mentions: []string{"a0"}}} {
			require.Equal(t, refused, remove(key, own, x), key)
		}
		require.Empty(t, remove("plain", own, &logpb.Event{}))
		require.Empty(t, remove("plain", own, &logpb.Event{}), "a repeated request")
		require.Equal(t, refused, remove("a key can carry text too", own, &logpb.Event{}))
		rs.close()
	}
}

// Whatever members and operators do in three regions, and in whatever order the links carry it: all regions end with the
// same members and owners, and nobody stays who was let in by a member who had been removed.
func TestGrantsConverge(t *testing.T) {
	everybody := []string{"a0", "a1", "b0", "b1", "c0", "c1", "a0:x", "b0:x", "c1:x"}
	rapid.Check(t, func(t *rapid.T) {
		rs := newTestRegions(t, regions...)
		defer rs.close()
		for _, s := range rs.sites {
			s.version = versionGrants // TestRoomsAndAccountsFollowTheirDecisions covers later ones
		}
		// Each region keeps a member, so that the room does not split.
		room := rs.at("aa").room("a9", "b9", "c9", "a0", "b0", "b0:x")
		rs.at("aa").do(role(room, "a9", event.RoleOwner, "b9", "c9", "b0"))
		rs.replicateAll(true)
		for range rapid.IntRange(5, 30).Draw(t, "steps") {
			rs.tick()
			user, other := rapid.SampledFrom(everybody).Draw(t, "user"), rapid.SampledFrom(everybody).Draw(t, "other")
			home, s := rs.at(member(user).Home), rs.at(rapid.SampledFrom(regions).Draw(t, "region"))
			switch what := rapid.IntRange(0, 9).Draw(t, "what"); {
			case what < 4:
				home.try(&logpb.Command{AddMembers: membership(room, user, other, rapid.SampledFrom(everybody).Draw(t, "third"))})
			case what < 6:
				s.try(&logpb.Command{RemoveMembers: membership(room, s.region[:1]+"9", user)})
			case what == 6:
				s.setActive(user, rapid.Bool().Draw(t, "is active"))
			case s != home:
				s.pull(home, rapid.IntRange(1, 6).Draw(t, "rows"), rapid.Bool().Draw(t, "live"))
			}
		}
		rs.replicateAll(true)
		rs.check()
		rs.at("bb").replayed(t)

		u := expectedOf(rs.said[room])
		for _, m := range u.members {
			join := u.joined[m.User]
			for _, backer := range []string{join.From, BotCreator(m.User)} {
				last := lastChangeOf(u.events, backer, join)
				isUnbacked := last != nil && last.Kind == event.KindLeave && join.Before.Get(last.Origin) < last.Seq
				require.False(t, isUnbacked, "%s stays by %s, although %s had left", m.User, join.ID(), backer)
			}
		}
	})
}

// lastChangeOf returns the latest join or leave of a user before an event, or nil.
func lastChangeOf(sorted []*event.Event, user string, before *event.Event) (last *event.Event) {
	for _, e := range sorted {
		isNamed := slices.ContainsFunc(e.Members, func(m event.Member) bool { return m.User == user })
		if e.ServerMade() && isNamed && event.Order(e, before) < 0 {
			last = e
		}
	}
	return last
}
