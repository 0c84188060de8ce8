package scenarios

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/rooms"
	"github.com/parley-chat/parley/region/shard"
)

// publicRoom has a user create a public room, pinned to a zone unless that is "".
func (w *world) publicRoom(owner, name, zone string) *room {
	w.t.Helper()
	create := wire.Create{Kind: event.ConvRoom, Name: name, Public: true, Zone: zone}
	created, err := w.homeOf(owner).user(owner).Create(w.ctx, create)
	require.NoError(w.t, err)
	return &room{id: created.ID}
}

// directory returns the names of all public rooms, which it reads one by one, and then the unreachable regions.
func (s *site) directory() (names []string) {
	s.t.Helper()
	all, err := s.Rooms.ListAll(s.w.ctx, rooms.Query{Limit: 1})
	require.NoError(s.t, err)
	for _, r := range all.Rooms {
		names = append(names, r.GetName())
	}
	return append(names, all.Unreachable...)
}

// waitForNewcomers waits until all users so far have been added to the default rooms.
func (w *world) waitForNewcomers() {
	w.t.Helper()
	for _, s := range w.sites {
		for _, sh := range s.Shards() {
			w.Eventually(s.Name()+" has welcomed its new users", func() bool {
				var waiting []*logpb.Newcomer
				err := sh.ReadAsLeader(w.ctx, func(view commitlog.LeaderView) (err error) {
					waiting, err = view.Newcomers(time.Now().Add(time.Hour).UnixMilli())
					return err
				})
				return err == nil && len(waiting) == 0
			})
		}
	}
}

func TestRoomsOfAllRegionsAreListedJoinedAndDeleted(t *testing.T) {
	run(t, zoneHeldBy("aa", "bb"), func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		tea, art := w.publicRoom("ann", "tea", ""), w.publicRoom("ben", "art", "")
		legal := w.publicRoom("ann", "legal", "ab")
		_, err := cc.user("cid").JoinRoom(w.ctx, tea.id)
		require.NoError(t, err)
		cc.waitForRole(tea, "cid", event.RoleMember)
		require.Equal(t, []string{"art", "legal", "tea"}, bb.directory())
		require.Equal(t, []string{"art", "tea"}, cc.directory())
		cid := &logpb.Member{User: "cid", Home: "cc"}
		require.Equal(t, state.NotPublic(), cc.Rooms.Join(w.ctx, legal.id, cid))

		w.waitForNewcomers() // or they would join the default rooms, and their regions would list those
		require.NoError(t, cc.nodes.Admin().SetDefaultRoom(w.ctx, art.id.String(), true))
		require.NoError(t, bb.nodes.Admin().SetDefaultRoom(w.ctx, legal.id.String(), true))
		bb.stop()
		aa.user("amy")
		aa.waitForRole(legal, "amy", event.RoleMember)
		require.Equal(t, []string{"tea", "bb"}, cc.directory())
		require.ErrorIs(t, cc.Rooms.Join(w.ctx, art.id, cid), shard.ErrUnavailable)
		bb.start()
		aa.waitForRole(art, "amy", event.RoleMember)

		cc.stop()
		aa.say(tea, "ann", "secret")
		require.NoError(t, aa.nodes.Admin().DeleteRoom(w.ctx, tea.id.String()))
		cc.start()
		cc.waitForRole(tea, "cid", "")
		aa.waitForSettings(tea, (*logpb.RoomSettings).IsDeleted)
		request := history.Request{Query: history.Query{Limit: 10}, AskedRegions: []string{"cc"}}
		page, err := aa.History.Answer(w.ctx, tea.id, request)
		require.NoError(t, err, "a region that still fetches events must not wait for them")
		require.Empty(t, page.Events)
	})
}

func TestAnEmptyPublicRoomStaysOpenInItsLastRegion(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		tea := w.publicRoom("ann", "tea", "")
		_, err := bb.user("ben").JoinRoom(w.ctx, tea.id)
		require.NoError(t, err)
		aa.waitForRole(tea, "ben", event.RoleMember)
		w.waitForNewcomers()
		require.NoError(t, aa.nodes.Admin().SetDefaultRoom(w.ctx, tea.id.String(), true))
		aa.say(tea, "ann", "one")
		aa.remove(tea, "ann", "ann")
		bb.waitForRole(tea, "ben", event.RoleOwner)
		require.NoError(t, bb.user("ben").Rename(w.ctx, tea.id, "green tea"))
		bb.say(tea, "ben", "two")
		bb.remove(tea, "ben", "ben")
		w.waitUntilReplicated()
		for _, s := range w.sites {
			require.Equal(t, []string{"green tea"}, s.directory())
			listed, err := s.nodes.Admin().Rooms(w.ctx, admin.PageRequest{})
			require.NoError(t, err)
			require.Len(t, listed.Rooms, 1)
			require.Equal(t, "green tea", listed.Rooms[0].Name)
			members, err := s.nodes.Admin().Members(w.ctx, admin.MembersRequest{Room: tea.id.String()})
			require.NoError(t, err)
			require.Empty(t, members.Members)
		}

		bb.stop() // a former replica must not take a change that the keeper would miss
		require.Error(t, aa.nodes.Admin().ArchiveRoom(w.ctx, tea.id.String()))
		bb.start()

		cid := cc.user("cid") // a newcomer, in a region that never had the room
		cc.waitForRole(tea, "cid", event.RoleOwner)
		cc.waitForHistory(tea)
		require.Equal(t, []string{"one", "two"}, cid.Messages(tea.id))
		cc.say(tea, "cid", "three")
		cc.remove(tea, "cid", "cid")
		w.waitUntilReplicated()

		_, err = aa.user("ann").JoinRoom(w.ctx, tea.id) // in a former replica
		require.NoError(t, err)
		aa.waitForHistory(tea)
		require.Equal(t, []string{"one", "two", "three"}, aa.user("ann").Messages(tea.id))
	})
}

func TestPublicRoomsAreFoundAndToldApartByHowTheirNamesLook(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		w.publicRoom("ann", "dev-ops", "")
		street := w.publicRoom("ann", "Straße", "")
		ben := w.bb.user("ben")
		for query, want := range map[string]string{"#dev-ops": "dev-ops", "strasse": "Straße", "STRAß": "Straße"} {
			found, err := ben.Rooms(w.ctx, wire.ListRooms{Query: query})
			require.NoError(t, err)
			require.Len(t, found.Rooms, 1, query)
			require.Equal(t, want, found.Rooms[0].Name)
		}

		const taken = "A public room named “Straße” already exists"
		_, err := ben.Create(w.ctx, wire.Create{Kind: event.ConvRoom, Name: "#strasse", Public: true})
		require.ErrorContains(t, err, taken)
		require.ErrorContains(t, ben.Rename(w.ctx, w.publicRoom("ben", "road", "").id, "STRASSE"), taken)
		private := ben.CreateRoom("Strásse")
		require.ErrorContains(t, ben.Configure(w.ctx, wire.Configure{Conv: private, Public: new(true)}), taken)
		require.NoError(t, w.aa.user("ann").Rename(w.ctx, street.id, "strasse"))

		w.publicRoom("ann", "\u0422eam mail", "")
		for _, name := range []string{"d\u0435v-ops", "DEV-0PS\u2800", "Team mail", "Team maiI"} {
			_, err = ben.Create(w.ctx, wire.Create{Kind: event.ConvRoom, Name: name, Public: true})
			require.ErrorContains(t, err, "already exists", name)
		}
		mall := w.publicRoom("ben", "team mall", "").id
		for _, name := range []string{"\u200b", "\u3164", "\u2800"} {
			_, err = ben.Create(w.ctx, wire.Create{Kind: event.ConvRoom, Name: name, Public: true})
			require.ErrorContains(t, err, "invisible")
			require.ErrorContains(t, ben.Rename(w.ctx, mall, name), "invisible")
		}
		require.ErrorContains(t, ben.SetProfile(w.ctx, wire.SetProfile{Name: new("\u3164")}), "invisible")

		old := w.publicRoom("ben", "lane", "").id
		require.NoError(t, ben.Configure(w.ctx, wire.Configure{Conv: old, Archived: new(true)}))
		w.publicRoom("ann", "Lane", "")
		require.ErrorContains(t, ben.Configure(w.ctx, wire.Configure{Conv: old, Archived: new(false)}), "“Lane”")

		w.Isolate("aa")
		require.NoError(t, ben.Configure(w.ctx, wire.Configure{Conv: private, Public: new(true)}))
	})
}
