package link

import (
	"context"
	"log/slog"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config/slowtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/rooms"
	"github.com/parley-chat/parley/region/shard"
)

// publicRoom creates a public room of the region's first user, pinned to a zone unless that is nil.
func (s *testRegion) publicRoom(name string, zone *logpb.Zone) event.Conv {
	owner := &logpb.Member{User: s.Name()[:1] + "0", Home: s.Name(), Role: event.RoleOwner}
	m := &logpb.ConversationChange{
		By: owner.GetUser(), Kind: event.ConvRoom, Name: name, Members: []*logpb.Member{owner},
		Settings: []string{event.SettingPublic}, Zone: zone,
	}
	conv, command := event.NewRoom(), &logpb.Command{CreateConversation: m}
	if zone != nil {
		conv, command = event.PinnedRoom(m.GetBy(), name, zone.GetName()), &logpb.Command{CreatePinnedRoom: m}
	}
	m.Conv = conv[:]
	s.do(conv, command)
	return conv
}

// directory returns the names of all public rooms, which it reads one by one, and then the unreachable regions.
func (s *testRegion) directory() (names []string) {
	all, err := s.Rooms.ListAll(s.t.Context(), rooms.Query{Limit: 1})
	require.NoError(s.t, err)
	for _, room := range all.Rooms {
		names = append(names, room.GetName())
	}
	return append(names, all.Unreachable...)
}

func (s *testRegion) waitForMember(conv event.Conv, user string, isMember bool) {
	s.until(conv, func(sh shard.Shard) bool {
		view, err := sh.View(s.t.Context(), conv, user)
		require.NoError(s.t, err)
		return view != nil == isMember
	})
}

func TestRoomsOfAllRegionsAreListedJoinedAndDeleted(t *testing.T) {
	t.Parallel()
	w, ctx := newTestRegions(t), t.Context()
	aa, bb, cc := w.startZones(map[string]map[string][]string{"aa": zoneAB, "bb": zoneAB})
	tea, legal := aa.publicRoom("tea", nil), aa.publicRoom("legal", &logpb.Zone{Name: "ab", Regions: zoneAB["ab"]})
	art := bb.publicRoom("art", nil)
	c0 := &logpb.Member{User: "c0", Home: "cc"}
	require.NoError(t, cc.Rooms.Join(ctx, tea, c0))
	cc.waitForMember(tea, "c0", true)
	require.Equal(t, []string{"art", "legal", "tea"}, bb.directory())
	require.Equal(t, []string{"art", "tea"}, cc.directory())
	require.Equal(t, state.NotPublic(), cc.Rooms.Join(ctx, legal, c0))

	require.NoError(t, cc.Rooms.Administer(ctx, art, event.SettingDefault))
	require.NoError(t, bb.Rooms.Administer(ctx, legal, event.SettingDefault))
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	leads := func(context.Context, int) (<-chan struct{}, error) { return nil, nil } //nolint:nilnil // for good
	running.Go(func() { aa.Rooms.Run(ctx, leads, slog.New(slog.DiscardHandler)) })
	w.stop("bb")
	_, err := aa.Homes.RegisterAt(ctx, "a1", "aa")
	require.NoError(t, err)
	aa.waitForMember(legal, "a1", true)
	require.Equal(t, []string{"tea", "bb"}, cc.directory())
	require.ErrorIs(t, cc.Rooms.Join(ctx, art, c0), shard.ErrUnavailable)
	if !slowtest.Enabled("check-residency") {
		return // make check-residency also waits for regions to come back
	}
	w.start("bb")
	aa.waitForMember(art, "a1", true)

	w.stop("cc")
	aa.say(tea, "a0", "secret")
	require.NoError(t, aa.Rooms.Administer(ctx, tea, event.SettingDeleted))
	w.start("cc")
	w.sites["cc"].waitForMember(tea, "c0", false)
	page, err := aa.History.Page(ctx, tea, history.Query{Limit: 10, AskedRegions: []string{"cc"}})
	require.NoError(t, err, "a region that still fetches events must not wait for them")
	require.Empty(t, page.Events)
}
