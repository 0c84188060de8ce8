package link

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/link/linkpb"
	"github.com/parley-chat/parley/region/purge/purgetest"
	"github.com/parley-chat/parley/region/storage"
)

// zoneAB is a zone of the regions aa and bb.
var zoneAB = map[string][]string{"ab": {"aa", "bb"}}

// startZones starts the regions aa, bb and cc with the zones that they hold, and waits until they are linked.
func (w *testRegions) startZones(held map[string]map[string][]string) (aa, bb, cc *testRegion) {
	w.names, w.zones = []string{"aa", "bb", "cc"}, held
	for _, name := range w.names {
		w.start(name)
	}
	for _, name := range w.names {
		w.compared(name, event.Conv{})
	}
	return w.sites["aa"], w.sites["bb"], w.sites["cc"]
}

// pin creates a room of ann and others in zoneAB, with the message "top secret".
func (s *testRegion) pin(homes map[string]string) event.Conv {
	s.t.Helper()
	conv := event.PinnedRoom("ann", "", "ab")
	m := members(conv, "ann", homes)
	m.Zone = &logpb.Zone{Name: "ab", Regions: zoneAB["ab"]}
	s.do(conv, &logpb.Command{CreatePinnedRoom: m})
	s.do(conv, &logpb.Command{SetRetention: &logpb.Retention{Conv: conv[:], Days: 30, Zone: m.GetZone()}})
	s.say(conv, "ann", "top secret")
	return conv
}

// lacks checks that no file of a region has the ID or the text of a room, once it has read all that aa has about the room.
func (w *testRegions) lacks(name string, conv event.Conv) {
	w.t.Helper()
	end, err := w.sites["aa"].ShardOf(conv).LastRow(w.t.Context())
	require.NoError(w.t, err)
	eventually(w.t, name+" has read the log of aa", func() bool {
		p, err := w.sites[name].ShardOf(conv).LinkPosition(w.t.Context(), "aa")
		return err == nil && p.GetRow() >= end
	})
	for _, text := range []string{"top secret", string(conv[:])} {
		require.Empty(w.t, purgetest.Find(w.t, filepath.Join(w.dir, name), text), "%q in %s", text, name)
	}
}

// A region that a room lists gets it only while it holds the zone, and catches up when it does again.
func TestRegionGetsPinnedRoomsOnlyWhileItHoldsTheirZone(t *testing.T) {
	t.Parallel()
	w := newTestRegions(t)
	aa, _, _ := w.startZones(map[string]map[string][]string{"aa": zoneAB})
	conv := aa.pin(map[string]string{"ann": "aa", "ben": "bb"})
	w.lacks("bb", conv)
	w.lose("bb")
	w.start("bb") // it reconciles
	bb := w.sites["bb"]
	w.lacks("bb", conv)
	require.NotEmpty(t, purgetest.Find(t, filepath.Join(w.dir, "aa"), "top secret"))
	eventually(t, "a known refusal", func() bool {
		return aa.Zones.CheckJoin(t.Context(), conv, &logpb.Member{User: "bob", Home: "bb"}) != nil
	})

	for _, text := range []string{"one", "two"} {
		bb.Zones.Set(nil)
		eventually(t, "a link without the zone", func() bool {
			p, err := bb.ShardOf(conv).LinkPosition(t.Context(), "aa")
			return err == nil && len(p.GetZones()) == 0
		})
		said := aa.say(conv, "ann", text)
		bb.Zones.Set(zoneAB)
		bb.waitFor(conv, event.Cursor{{Origin: said.Origin, Seq: said.Seq}})
	}
	require.Equal(t, aa.eventTexts(conv, nil), bb.eventTexts(conv, nil))
}

// A log of a released version would store a room without its zone, and pass it on to any region.
func TestRegionGetsPinnedRoomsOnlyAfterItsUpgrade(t *testing.T) {
	t.Parallel()
	w := newTestRegions(t)
	w.versions = map[string]uint32{"bb": 3}
	aa, _, _ := w.startZones(map[string]map[string][]string{"aa": zoneAB, "bb": zoneAB})
	conv := aa.pin(map[string]string{"ann": "aa", "ben": "bb"})
	w.lacks("bb", conv)
	eventually(t, "a known refusal", func() bool {
		return aa.Zones.CheckJoin(t.Context(), conv, &logpb.Member{User: "bob", Home: "bb"}) != nil
	})

	w.stop("bb")
	w.versions = nil
	w.start("bb")
	bb := w.sites["bb"]
	bb.do(conv, &logpb.Command{Upgrade: true})
	said := aa.say(conv, "ann", "welcome")
	bb.waitFor(conv, event.Cursor{{Origin: said.Origin, Seq: said.Seq}})
	require.Contains(t, bb.eventTexts(conv, nil), "message top secret")
}

// The room's own regions count, also if all configurations have added another one to its zone since.
func TestRegionThatARoomDoesNotListGetsNothingOfIt(t *testing.T) {
	t.Parallel()
	w := newTestRegions(t)
	wider := map[string][]string{"ab": {"aa", "bb", "cc"}}
	aa, bb, cc := w.startZones(map[string]map[string][]string{"aa": wider, "bb": wider, "cc": wider})
	require.NoError(t, aa.Homes.RegisterLocally(t.Context(), "ann"))
	conv := aa.pin(map[string]string{"ann": "aa"})

	err := aa.Moves.MoveUser(t.Context(), "ann", "cc", func(s homes.Stage) { t.Errorf("stage %s of a refused move", s) })
	require.ErrorIs(t, err, homes.ErrOutsideZone)
	require.ErrorContains(t, err, "ann is in room "+conv.String()+" of zone ab (aa, bb): choose one of those regions")

	invitation := &logpb.Invitation{Conv: conv[:], Secret: "s", By: "ann", Uses: 1, Expires: time.Now().Add(time.Hour).UnixMilli()}
	require.NoError(t, aa.Invitations.Change(t.Context(), "aa", &logpb.InvitationChange{Invitation: invitation}))
	var refusal *state.Refusal
	join := &logpb.InvitationChange{Invitation: invitation, Joins: &logpb.Member{User: "cid", Home: "cc"}}
	require.ErrorAs(t, cc.Invitations.Change(t.Context(), "aa", join), &refusal)
	require.Contains(t, refusal.Message, "cid can't join this room. It's stored only in the ab zone")

	service := &Service{opened: make(chan struct{})}
	service.Open(aa.Region, nil)
	for _, from := range []struct {
		region    string
		zones     []string
		isAllowed bool
	}{{"bb", []string{"ab"}, true}, {"bb", nil, false}, {"cc", []string{"ab"}, false}, {"", nil, false}} {
		_, err := service.Page(t.Context(), &linkpb.PageRequest{Conv: conv[:], Limit: 10, Region: from.region, Zones: from.zones})
		require.Equal(t, from.isAllowed, err == nil, "a page for %v: %v", from, err)
		_, err = service.Introduce(t.Context(), &linkpb.IntroduceRequest{Conv: conv[:], Region: from.region, Zones: from.zones})
		require.Equal(t, from.isAllowed, err == nil, "a snapshot for %v: %v", from, err)
	}

	require.NoError(t, aa.Moves.MoveUser(t.Context(), "ann", "bb", func(homes.Stage) {}))
	require.True(t, bb.hasHistory(conv))
	w.lacks("cc", conv)
}

// Such a room would stop the region's database, file storage and backups, for all rooms.
func TestRegionTakesOnNoRoomThatItsStorageMayNotHold(t *testing.T) {
	t.Parallel()
	w := newTestRegions(t)
	aa, bb, _ := w.startZones(map[string]map[string][]string{"aa": zoneAB})
	wider := map[string][]string{"ab": {"aa", "bb", "cc"}}
	declare := func(storageAt []string, want ...string) {
		bb.Zones.Set(wider, storageAt...)
		for _, shard := range bb.Shards() {
			eventually(t, "a link with the new zones", func() bool {
				p, err := shard.LinkPosition(t.Context(), "aa")
				return err == nil && slices.Equal(p.GetZones(), want)
			})
		}
	}
	declare(wider["ab"], "@aa", "@cc", "ab")
	conv := aa.pin(map[string]string{"ann": "aa", "ben": "bb"})
	w.lacks("bb", conv)
	require.NoError(t, bb.Zones.CheckStorage(t.Context(), storage.Place{Regions: wider["ab"]}))
	bob := &logpb.Member{User: "bob", Home: "bb"}
	eventually(t, "a known refusal", func() bool { return aa.Zones.CheckJoin(t.Context(), conv, bob) != nil })

	declare([]string{"bb"}, "ab")
	said := aa.say(conv, "ann", "inside")
	bb.waitFor(conv, event.Cursor{{Origin: said.Origin, Seq: said.Seq}})

	bb.Zones.Set(wider, wider["ab"]...) // a room that it has already gets its messages
	said = aa.say(conv, "ann", "outside again")
	bb.waitFor(conv, event.Cursor{{Origin: said.Origin, Seq: said.Seq}})
}

func TestInvitationDoesNotFollowItsCreatorOutOfTheZone(t *testing.T) {
	t.Parallel()
	w := newTestRegions(t)
	aa, _, _ := w.startZones(map[string]map[string][]string{"aa": zoneAB})
	require.NoError(t, aa.Homes.RegisterLocally(t.Context(), "ann"))
	conv := aa.pin(map[string]string{"ann": "aa"})
	link := w.invite(&room{id: conv}, "s", 1)
	for _, shard := range aa.Shards() { // as if the room was created during the last step of a move
		_, err := shard.Execute(t.Context(), &logpb.Command{MoveUser: &logpb.UserHome{User: "ann", Home: "cc", Moves: 1}})
		require.NoError(t, err)
	}
	requireEnded(t, link.join(aa, "bob"))
	w.lacks("cc", conv)
}

func TestMoveIsRevertedIfItsUserJoinsAPinnedRoomMeanwhile(t *testing.T) {
	t.Parallel()
	w := newTestRegions(t)
	aa, _, _ := w.startZones(map[string]map[string][]string{"aa": zoneAB, "bb": zoneAB})
	require.NoError(t, aa.Homes.RegisterLocally(t.Context(), "ann"))
	var conv event.Conv
	err := aa.Moves.MoveUser(t.Context(), "ann", "cc", func(s homes.Stage) {
		if s == homes.Copying {
			conv = aa.pin(map[string]string{"ann": "aa"})
		}
	})
	require.ErrorIs(t, err, homes.ErrOutsideZone)
	u, err := aa.UserShard("ann").UserHome(t.Context(), "ann")
	require.NoError(t, err)
	require.Equal(t, []string{"aa", ""}, []string{u.GetHome(), u.GetNextHome()})
	w.lacks("cc", conv)
}

func TestReaderRefusesPinnedRoomsBeforeItWritesThem(t *testing.T) {
	t.Parallel()
	conv := event.PinnedRoom("ann", "", "ab")
	items := []*logpb.ReplicationItem{{Snapshot: &logpb.ConversationSnapshot{
		Conv: conv[:], Zone: &logpb.Zone{Name: "ab", Regions: zoneAB["ab"]},
	}}}
	check := func(name string, zones ...string) error {
		return (&reader{peer: &peer{name: "aa", now: time.Now}, region: region.New(name, nil, nil), zones: zones}).check(items)
	}
	require.NoError(t, check("bb", "ab"))
	require.Error(t, check("bb", "other"))
	require.Error(t, check("cc", "ab"))
	items = []*logpb.ReplicationItem{{ReadMark: &logpb.ReadMark{Conv: conv[:]}}}
	require.Error(t, check("bb"))
}
