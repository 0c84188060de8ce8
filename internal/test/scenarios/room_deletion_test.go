package scenarios

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/homes"
)

// waitForSettings waits until a room is in a state here, such as (*logpb.RoomSettings).IsHidden.
func (s *site) waitForSettings(r *room, isWanted func(*logpb.RoomSettings) bool) {
	s.t.Helper()
	s.w.Eventually(s.Name()+" has the room's settings", func() bool {
		v, err := s.ShardOf(r.id).Conversation(s.w.ctx, r.id)
		return err == nil && v != nil && isWanted(v.Settings)
	})
}

// injectServerEvent writes an event that no request can cause, as if the region's database had it.
func (s *site) injectServerEvent(r *room, e *event.Event) {
	s.t.Helper()
	bootstrap, err := s.ShardOf(r.id).Bootstrap(s.w.ctx)
	require.NoError(s.t, err)
	e.Conv, e.Origin, e.From, e.Before = r.id, bootstrap.GetOrigin(), event.Administrator, s.view(r.id).Head
	e.Seq, e.Stamp = e.Before.Get(e.Origin)+1, s.page(r, history.Query{Limit: 1}).Events[0].Stamp.Next()
	e.Key = e.ID().String()
	batch := &logpb.ReplicationBatch{Database: true, Items: []*logpb.ReplicationItem{{Event: logpb.FromEvent(e)}}}
	result, err := s.ShardOf(r.id).Replicate(s.w.ctx, batch)
	require.NoError(s.t, err)
	require.Nil(s.t, result.Refusal)
}

// watch connects another client of a user. It returns a function that waits for the next thing that this client hears
// about deletions: the text of a setting event, the code of an error, or the name of an announced room.
func (s *site) watch(user string) (next func() string) {
	heard := make(chan string, 100)
	u := s.w.Connect(user, client.Config{
		URLs: s.nodes.URLs(), Token: client.StaticToken(s.w.Token(user, s.Name())),
		Handlers: client.Handlers{
			Event: func(e *event.Event) {
				if e.Kind == event.KindSetting {
					heard <- e.Text
				}
			},
			Conversation: func(c *wire.Conversation) { heard <- c.Name },
			Notice: func(f wire.ServerFrame) {
				if refusal, ok := f.(*wire.Error); ok {
					heard <- refusal.Code
				}
			},
		},
	})
	_, err := u.Connected(s.w.ctx)
	require.NoError(s.t, err)
	return func() string {
		s.w.Eventually(user+" hears something", func() bool { return len(heard) > 0 })
		return <-heard
	}
}

// deleteWithoutCC has ann delete a room that she shares with ben, while cc is down.
func (w *world) deleteWithoutCC(r *room) {
	w.t.Helper()
	w.cc.stop()
	require.NoError(w.t, w.aa.user("ann").DeleteRoom(w.ctx, r.id))
	w.bb.waitForSettings(r, (*logpb.RoomSettings).IsHidden)
}

func TestDeletionWaitsForARegionOutsideTheRoomsZone(t *testing.T) {
	run(t, zoneHeldBy("aa", "bb"), func(t *testing.T, w *world) {
		legal := w.publicRoom("ann", "legal", "ab")
		w.bb.user("ben")
		w.add(legal, "ann", "ben")
		w.aa.say(legal, "ann", "secret")
		w.deleteWithoutCC(legal)
		w.waitUntilUnreachable(w.aa, "cc")
		w.aa.restart() // the next leader continues
		require.True(t, w.aa.view(legal.id).Settings.IsHidden())

		w.cc.start()
		w.aa.waitForSettings(legal, (*logpb.RoomSettings).IsDeleted)
		w.bb.waitForSettings(legal, (*logpb.RoomSettings).IsDeleted)
		w.cc.requireNoTrace(legal)
	})
}

func TestHiddenRoomIsGoneForEveryoneUntilItIsRestored(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		tea, ben := w.publicRoom("ann", "tea", ""), w.bb.user("ben")
		w.add(tea, "ann", "ben")
		w.aa.say(tea, "ann", "secret")
		ben.WaitFor(tea.id, "secret")
		w.bb.user("bob")
		benHears, bobHears := w.bb.watch("ben"), w.bb.watch("bob")
		w.deleteWithoutCC(tea)
		for benHears() != event.SettingDeleted { // what he heard on connecting
		}
		require.Equal(t, "not_found", benHears())

		bob := []event.Member{{User: "bob", Home: "bb", Role: event.RoleMember}}
		w.bb.injectServerEvent(tea, &event.Event{Kind: event.KindJoin, Text: "bob", Members: bob})
		_, err := ben.ReadAll(w.ctx, tea.id)
		require.ErrorIs(t, err, &wire.Error{Code: wire.CodeNotFound})
		require.False(t, slices.Contains(w.bb.directory(), "tea"))
		_, err = w.bb.nodes.Admin().Members(w.ctx, admin.MembersRequest{Room: tea.id.String()})
		require.Error(t, err)
		w.publicRoom("bob", "art", "")
		require.Equal(t, "art", bobHears(), "nobody announces a hidden room")
		require.Equal(t, event.SettingPublic, bobHears())

		w.bb.injectServerEvent(tea, &event.Event{Kind: event.KindSetting, Text: event.SettingRestored})
		require.Equal(t, "tea restored", strings.Join([]string{benHears(), benHears()}, " "))
		require.Equal(t, "tea", bobHears())
		w.cc.start()
		w.aa.waitForRole(tea, "ann", event.RoleOwner)
		w.aa.say(tea, "ann", "again")
		ben.WaitFor(tea.id, "again")
		require.Equal(t, []string{"secret", "again"}, ben.Messages(tea.id))
	})
}

func TestStandbyCopiesAHiddenRoom(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		tea := w.createRoom("ann")
		w.aa.say(tea, "ann", "secret")
		w.Cut("aa", "cc")
		require.NoError(t, w.aa.user("ann").DeleteRoom(w.ctx, tea.id))
		w.addStandby()
		w.waitForStandbyOf("ann")
		w.bb.waitForSettings(tea, (*logpb.RoomSettings).IsHidden)
		w.bb.waitForHistory(tea)
		w.aa.injectServerEvent(tea, &event.Event{Kind: event.KindSetting, Text: event.SettingRestored})
		w.bb.waitForRole(tea, "ann", event.RoleOwner)
		require.Equal(t, []string{"secret"}, w.bb.messages(tea, history.Query{Limit: 10, LocalOnly: true}))
	})
}

func TestRestoredRoomLacksWhatWasDeletedWhileItWasHidden(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		aa, token := w.aa, w.Token("ann", "aa")
		tea := w.publicRoom("ann", "tea", "")
		w.bb.user("ben")
		w.add(tea, "ann", "ben")
		code, response := aa.api(http.MethodPost, "/v1/bots", token, `{"name": "x", "convs": ["`+tea.id.String()+`"]}`)
		require.Equal(t, http.StatusOK, code, response)
		aa.say(tea, "ann", "secret")
		w.deleteWithoutCC(tea)

		code, response = aa.api(http.MethodDelete, "/v1/bots/x", token, "")
		require.Equal(t, http.StatusNoContent, code, response)
		_, err := aa.Eraser.EraseLocal(w.ctx, "ann", false)
		require.NoError(t, err)
		aa.injectServerEvent(tea, &event.Event{Kind: event.KindSetting, Text: event.SettingRestored})
		w.bb.waitForRole(tea, "ben", event.RoleMember)
		for _, s := range []*site{aa, w.bb} {
			w.Eventually(s.Name()+" has the restored room", func() bool { return !s.view(tea.id).Settings.IsHidden() })
			require.Equal(t, 2, s.view(tea.id).MemberCount)
			require.False(t, s.showsSecret(tea))
		}
	})
}

func TestMoveOutOfAZoneWaitsUntilADeletionIsFinal(t *testing.T) {
	run(t, zoneHeldBy("aa"), func(t *testing.T, w *world) {
		legal := w.publicRoom("ann", "legal", "ab")
		w.cc.stop()
		require.NoError(t, w.aa.user("ann").DeleteRoom(w.ctx, legal.id))
		err := w.aa.Moves.CheckMove(w.ctx, "ann", "cc")
		require.ErrorIs(t, err, homes.ErrOutsideZone)
		require.ErrorContains(t, err, "was deleted but may still be restored")
		require.ErrorContains(t, err, time.Now().Add(24*time.Hour).UTC().Format(time.DateOnly))

		w.cc.start()
		w.aa.waitForSettings(legal, (*logpb.RoomSettings).IsDeleted)
		require.NoError(t, w.aa.Moves.CheckMove(w.ctx, "ann", "cc"))
	})
}
