package state

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

func configure(conv event.Conv, by string, settings ...string) *logpb.Command {
	return &logpb.Command{ConfigureRoom: &logpb.ConversationChange{Conv: conv[:], By: by, Settings: settings}}
}

func administer(conv event.Conv, setting string) *logpb.Command {
	return &logpb.Command{AdministerRoom: &logpb.ConversationChange{Conv: conv[:], Settings: []string{setting}}}
}

func enter(conv event.Conv, users ...string) *logpb.Command {
	return &logpb.Command{Joins: &logpb.Joins{Conv: conv[:], Members: membership(conv, "", users...).GetMembers()}}
}

func attempt(conv event.Conv, from, kind string, ref event.ID) *logpb.Command {
	e := &event.Event{Conv: conv, From: from, Key: kind + ref.String(), Kind: kind, Text: "text", Ref: ref}
	return &logpb.Command{PostEvent: logpb.FromEvent(e)}
}

// publicRoom creates a public room. The first user owns it.
func (s *testRegion) publicRoom(name string, users ...string) event.Conv {
	s.w.t.Helper()
	m := membership(event.KeyedRoom(users[0], name), users[0], users...)
	m.Name, m.Settings = name, []string{event.SettingPublic}
	s.do(&logpb.Command{CreateConversation: m})
	return event.Conv(m.GetConv())
}

// listed returns the names in all pages of a query, which have two rooms each.
func (s *testRegion) listed(scope logpb.RoomsQuery_Scope, text string) (names []string) {
	for q := (&logpb.RoomsQuery{Scope: scope, Text: text, Limit: 2}); ; {
		page, err := s.Rooms(q)
		require.NoError(s.w.t, err)
		for _, room := range page.GetRooms() {
			names, q.After = append(names, room.GetName()), room.GetPosition()
		}
		if !page.GetMore() {
			return names
		}
	}
}

func newRoomRegions(t *testing.T) (aa, bb, cc *testRegion) {
	rs := newTestRegions(t, regions...)
	t.Cleanup(rs.close)
	return rs.at("aa"), rs.at("bb"), rs.at("cc")
}

func TestDirectoryFollowsNamesTopicsAndSettings(t *testing.T) {
	aa, bb, _ := newRoomRegions(t)
	const public, all = logpb.RoomsQuery_PUBLIC, logpb.RoomsQuery_ALL
	cafe, zoo := aa.publicRoom("Café", "a0", "b0"), aa.publicRoom("Zoo", "a0")
	books, hidden := aa.publicRoom("books", "a0"), aa.publicRoom("hidden", "a0")
	aa.do(configure(hidden, "a0", event.SettingPrivate))
	erase := aa.changeTopic(zoo, "a0", "Lions and TIGERS")
	require.Equal(t, []string{"books", "Café", "Zoo"}, aa.listed(public, ""))
	require.Equal(t, []string{"books", "Café", "hidden", "Zoo"}, aa.listed(all, ""))
	require.Equal(t, []string{"Café"}, aa.listed(public, "CAFE"))
	require.Equal(t, []string{"Zoo"}, aa.listed(public, " tiger oo "))
	require.Empty(t, aa.listed(all, "tiger"), "administrators don't search topics")

	aa.apply(erase)
	require.False(t, aa.stores("tigers"))
	aa.do(&logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: zoo[:], By: "a0", Kind: event.KindRename, Name: "Ark"}})
	aa.do(configure(books, "a0", event.SettingArchived))
	require.Equal(t, []string{"Ark", "books", "Café"}, aa.listed(public, ""))

	aa.w.replicateAll(true)
	require.Equal(t, []string{"Café"}, bb.listed(public, ""))
	bb.remove(cafe, "b0", "b0")
	require.Empty(t, bb.listed(all, ""), "bb would not learn that the room is private")
	require.Equal(t, coded.NotFound, bb.try(enter(cafe, "b1")))

	page, err := aa.Rooms(&logpb.RoomsQuery{Scope: all, Conv: hidden[:]})
	require.NoError(t, err)
	require.Equal(t, []string{"a0"}, page.GetRooms()[0].GetOwners())
}

func TestRoomsFromBeforeTheUpgradeAreListed(t *testing.T) {
	s := &testRegion{w: newTestRegions(t), region: "aa", origin: "aa.1", version: 3, fs: vfs.NewCrashableMem()}
	s.open("state")
	defer func() { require.NoError(t, s.Close()) }()
	s.apply(&logpb.Entry{Bootstrap: &logpb.Bootstrap{Origin: s.origin, Shards: 1}})
	room := s.publicRoom("old", "a0")
	require.Equal(t, coded.Unsupported, s.try(configure(room, "a0", event.SettingPublic)))
	require.Empty(t, s.listed(logpb.RoomsQuery_ALL, ""))
	s.indexAll(versionRooms)
	require.Equal(t, []string{"old"}, s.listed(logpb.RoomsQuery_ALL, ""))
	require.Empty(t, s.listed(logpb.RoomsQuery_PUBLIC, ""), "version 3 ignores settings")
}

func TestSettingsDecideWhoMayDoWhat(t *testing.T) {
	aa, _, _ := newRoomRegions(t)
	room := aa.publicRoom("news", "a0", "a1", "a0:feed", "a1:feed")
	own, none := aa.say(room, "a1", "early"), event.ID{}
	aa.do(link(room, "a0"))
	unnamed := membership(event.KeyedRoom("a0", "unnamed"), "a0", "a0")
	unnamed.Name, unnamed.Settings = " ", []string{event.SettingPublic}
	change := func(kind string) *logpb.Command {
		return &logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: room[:], By: "a0", Kind: kind}}
	}
	for i, step := range []struct {
		command *logpb.Command
		want    coded.Code
	}{
		{change(event.KindRename), coded.BadRequest},
		{configure(room, "a1", event.SettingAnnouncement), coded.Forbidden},
		{configure(room, "a1", event.SettingDeleted), coded.Forbidden},
		{configure(room, "a2", event.SettingDeleted), coded.NotFound},
		{configure(room, "a0", "purple"), coded.BadRequest},
		{&logpb.Command{CreateConversation: unnamed}, coded.BadRequest},

		{configure(room, "a0", event.SettingAnnouncement), ""},
		{attempt(room, "a1", event.KindMessage, none), coded.Forbidden},
		{attempt(room, "a1", event.KindMessage, own), coded.Forbidden},
		{attempt(room, "a1", event.KindEdit, own), coded.Forbidden},
		{attempt(room, "a1:feed", event.KindMessage, none), coded.Forbidden},
		{attempt(room, "a1", event.KindReaction, own), ""},
		{attempt(room, "a0:feed", event.KindMessage, none), ""},
		{attempt(room, "a0", event.KindMessage, none), ""},

		{administer(room, event.SettingArchived), ""},
		{attempt(room, "a0", event.KindMessage, own), coded.Forbidden},
		{attempt(room, "a0", event.KindReaction, own), coded.Forbidden},
		{change(event.KindTopic), coded.Forbidden},
		{&logpb.Command{AddMembers: membership(room, "a0", "a2")}, coded.Forbidden},
		{link(room, "a1"), coded.Forbidden},
		{follow(room, "a0", "a2"), coded.Forbidden},
		{enter(room, "a4"), ""},
		{attempt(room, "a4", event.KindMessage, none), coded.Forbidden},
		{administer(room, event.SettingDefault), coded.Conflict},
		{posting(room, "a1", "undo", event.Event{Kind: event.KindDelete, Ref: own}), ""},

		{configure(room, "a0", event.SettingDiscussion, event.SettingUnarchived), ""},
		{enter(room, "a2"), ""},
		{attempt(room, "a2", event.KindMessage, none), ""},
		{configure(room, "a0", event.SettingPrivate), ""},
		{enter(room, "a3"), coded.NotFound},
	} {
		require.Equal(t, step.want, aa.try(step.command), "step %d: %v", i, step.command)
	}
	require.NotZero(t, aa.do(configure(room, "a0", event.SettingPrivate)), "another region may void the first")
}

func TestJoinsAreUndoneIfTheRoomBecamePrivateElsewhere(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, _, _ *testRegion) {
		room := aa.publicRoom("tea", "a0", "b0")
		aa.w.replicateAll(true)
		bb.do(enter(room, "b1"))
		aa.w.tick()
		aa.do(configure(room, "a0", event.SettingPrivate))
		aa.w.tick()
		bb.do(enter(room, "b2", "b3"))
		bb.add(room, "b3", "b4")
		aa.w.replicateAll(true)
		require.Equal(t, []string{"a0", "b0"}, aa.names(room), "whatever the clocks say")
	})
}

func TestNewcomersJoinADefaultRoomOnce(t *testing.T) {
	aa, _, _ := newRoomRegions(t)
	for _, u := range []*logpb.UserHome{
		{User: "a1", Home: "aa"},
		{User: "a1:bot", Home: "aa"},
		{User: ProbePrefix + "aa", Home: "aa"},
		{User: "a2", Home: "aa", Existing: true},
		{User: "b1", Home: "bb"},
	} {
		aa.do(&logpb.Command{RegisterUser: u})
	}
	due := func(after int64) []*logpb.Newcomer {
		found, err := aa.Newcomers(aa.clock + after)
		require.NoError(t, err)
		return found
	}
	require.Len(t, due(0), 1)
	require.Equal(t, "a1", due(0)[0].GetUser())
	aa.do(&logpb.Command{Welcomed: &logpb.Newcomers{Users: due(0), Failed: true}})
	require.Empty(t, due(0))
	again := due(firstWelcomeDelay.Milliseconds())
	require.Len(t, again, 1)
	aa.do(&logpb.Command{Welcomed: &logpb.Newcomers{Users: again}})
	require.Empty(t, due(maxWelcomeDelay.Milliseconds()))

	room := aa.publicRoom("general", "a0")
	join := &logpb.Command{JoinDefaultRoom: enter(room, "a1").GetJoins()}
	require.Equal(t, coded.NotFound, aa.try(join))
	aa.do(administer(room, event.SettingDefault))
	aa.do(join)
	require.Equal(t, []string{"a0", "a1"}, aa.names(room))
	aa.remove(room, "a1", "a1")
	aa.do(join)
	require.Equal(t, []string{"a0"}, aa.names(room))
}

// isBuried reports whether the region has the tombstone of a room.
func (s *testRegion) isBuried(conv event.Conv) bool {
	c, err := s.conversation(conv)
	require.NoError(s.w.t, err)
	return c != nil && c.settings.IsDeleted()
}

// checkBuried checks that the region has nothing of a deleted room but the tombstone, and records without content.
func (s *testRegion) checkBuried(conv event.Conv) {
	t := s.w.t
	require.Equal(t, zones[conv].Allows(s.region), s.isBuried(conv), "the tombstone in %s", s.region)
	for text, value := range s.dump() {
		key := []byte(text)
		isAllowed := slices.Contains([]byte{tableConv, tableNotice, tableNoticeDue}, key[0]) ||
			key[0] == tableFile && bytes.Equal(value, deletedFile) ||
			key[0] == tableEvent && bytes.Contains(value, []byte(event.SettingDeleted))
		require.True(t, isAllowed || !bytes.Contains(key, conv[:]), "%s has %q: %q", s.region, key, value)
	}
}

func TestDeletionReachesEveryRegionAndWinsAgainstLaterWrites(t *testing.T) {
	for _, live := range []bool{true, false} {
		aa, bb, cc := newRoomRegions(t)
		room := aa.publicRoom("tea", "a0", "b0")
		aa.changeTopic(room, "a0", "secret topic")
		aa.say(room, "a0", "secret one")
		aa.w.replicateAll(live)
		bb.save()
		aa.say(room, "a0", "secret two")
		aa.do(configure(room, "a0", event.SettingDeleted))
		aa.finalizeDeletions()

		bb.add(room, "b0", "c0") // aa doesn't know of this replica
		file := []event.File{{ID: "bb.file", Name: "secret.txt", Type: "text/plain", Size: 1}}
		bb.do(&logpb.Command{PostEvent: logpb.FromEvent(&event.Event{
			Conv: room, From: "b0", Key: "k", Kind: event.KindMessage, Files: file,
		})})
		cc.pull(bb, 100, live)
		bb.pull(aa, 100, live)
		cc.pull(bb, 100, live)
		require.True(t, cc.isBuried(room), "bb passes it on")
		files, err := bb.DeletedFiles(10)
		require.NoError(t, err)
		require.Equal(t, []string{"bb.file"}, files)

		bb.lose(0)
		aa.w.replicateAll(live)
		for _, s := range aa.w.sites {
			s.checkBuried(room)
			require.False(t, s.stores("secret"), s.region)
		}
		require.Equal(t, coded.NotFound, bb.try(attempt(room, "b0", event.KindMessage, event.ID{})))
		require.Equal(t, coded.Forbidden, aa.try(&logpb.Command{CreateConversation: membership(room, "a0", "a0")}))
	}
}

func TestNameOfADeletedRoomIsPurgedAfterCompaction(t *testing.T) {
	aa, _, _ := newRoomRegions(t)
	aa.do(configure(aa.publicRoom("secret plans", "a0"), "a0", event.SettingDeleted))
	aa.finalizeDeletions()
	require.True(t, aa.recordsDeletion(func() { aa.do(&logpb.Command{Compact: &logpb.Compact{Upto: math.MaxUint64}}) }))
	require.False(t, aa.stores("secret plans"))
}

// A node that hasn't reached a region since it started doesn't know its version, and accepts settings and deletions.
func TestRegionThatFinalizesLateGetsSettingsAndDeletions(t *testing.T) {
	aa, bb, _ := newRoomRegions(t)
	bb.version, bb.meta.Version = 3, 3
	archived, deleted := aa.publicRoom("tea", "a0", "b0"), aa.publicRoom("cake", "a0", "b0")
	aa.say(deleted, "a0", "secret")
	aa.do(configure(archived, "a0", event.SettingArchived))
	aa.do(configure(deleted, "a0", event.SettingDeleted))
	aa.finalizeDeletions()
	aa.w.replicateAll(true)
	bb.say(archived, "b0", "still allowed")
	require.False(t, bb.isBuried(deleted))

	bb.indexAll(versionRooms)
	aa.w.replicateAll(true)
	require.Equal(t, coded.Forbidden, bb.try(attempt(archived, "b0", event.KindMessage, event.ID{})))
	bb.checkBuried(deleted)
}

func TestLargeRoomIsEmptiedInSteps(t *testing.T) {
	aa, _, _ := newRoomRegions(t)
	room := aa.room("a0")
	posts := &logpb.Entry{}
	for i := range maxDropEvents {
		posts.Commands = append(posts.Commands, &logpb.Command{PostEvent: &logpb.Event{
			Conv: room[:], From: "a0", Key: fmt.Sprint(i), Kind: event.KindMessage, Text: "secret",
		}})
	}
	aa.apply(posts)
	aa.do(configure(room, "a0", event.SettingDeleted))
	aa.finalizeDeletions()
	pending, err := aa.DeletedRoom()
	require.NoError(t, err)
	require.Equal(t, room, pending)
	require.Error(t, aa.CheckMember(room, "a0"))

	aa.do(&logpb.Command{EmptyRoom: room[:]})
	aa.checkBuried(room)
	require.Equal(t, &ReplicaDropped{room}, aa.live[len(aa.live)-1].Change)
}

// BenchmarkRooms reads the directory of a shard with 100,000 public rooms.
func BenchmarkRooms(b *testing.B) {
	rs := newTestRegions(b, "aa")
	defer rs.close()
	aa := rs.at("aa")
	for i := range 100 {
		entry := &logpb.Entry{}
		for j := range 1_000 {
			name := fmt.Sprint("Project ", i*1_000+j)
			m := membership(event.KeyedRoom("a0", name), "a0", "a0")
			m.Name, m.Settings = name, []string{event.SettingPublic}
			entry.Commands = append(entry.Commands, &logpb.Command{CreateConversation: m})
		}
		aa.apply(entry)
	}
	for name, text := range map[string]string{"page": "", "search to the limit": "project 99999"} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				page, err := aa.Rooms(&logpb.RoomsQuery{Text: text, Limit: 50})
				require.NoError(b, err)
				require.NotEmpty(b, page.GetRooms())
			}
		})
	}
}
