package screen

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

func (f *fake) Configure(_ context.Context, settings wire.Configure) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.directory.settings = append(f.directory.settings, settings)
	return nil
}

func (f *fake) DeleteRoom(_ context.Context, conv event.Conv) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.directory.deleted = append(f.directory.deleted, conv)
	return nil
}

func setting(seq uint64, text string) *event.Event {
	return by(bob(room.ID, seq, text), "bob", event.KindSetting, event.ID{})
}

func TestCommandsChangeOneSettingEach(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.join(room)
		for _, command := range []string{"public", "private", "announce on", "announce off", "archive", "unarchive"} {
			p.enter("/" + command)
		}
		p.enter("/announce maybe")
		require.Contains(t, p.screen(), "Usage: /announce on|off")
		on, off := new(true), new(false)
		require.Equal(t, []wire.Configure{
			{Conv: room.ID, Public: on}, {Conv: room.ID, Public: off},
			{Conv: room.ID, Announcement: on}, {Conv: room.ID, Announcement: off},
			{Conv: room.ID, Archived: on}, {Conv: room.ID, Archived: off},
		}, p.directory.settings)
	})
}

func TestReadOnlyRoomSaysWhyAndKeepsTheText(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		announcements := *room
		announcements.Announcement, announcements.Role = true, event.RoleMember
		p.convs[room.ID] = &announcements
		p.join(room)
		p.deliver(setting(1, event.SettingAnnouncement), setting(2, "a later one"), bob(room.ID, 3, "news"))
		require.Contains(t, p.screen(), "bob limited posting to owners")
		require.Contains(t, p.screen(), "│ Only owners can post in this room.")
		p.enter("hello")
		require.Contains(t, p.screen(), "! Only owners can post in this room.")
		require.Contains(t, p.screen(), "> hello")
		require.Empty(t, p.takePosts())
		require.Zero(t, p.typing)
		p.keys("tab", "+")
		p.enter("👍")
		require.Len(t, p.takePosts(), 1, "members can react")

		archived := *room
		archived.Archived, archived.Role = true, event.RoleOwner
		p.in.put(&archived)
		require.Contains(t, p.screen(), "archived · 3 members")
		p.keys("enter")
		require.Contains(t, p.screen(), "! This room is archived.")
	})
}

func TestDeletingARoomTakesItsName(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.join(room)
		p.enter("/delete-room")
		require.Contains(t, p.screen(), "This permanently deletes")
		require.Empty(t, p.directory.deleted)
		p.enter(" plans")
		require.Contains(t, p.screen(), "You deleted #plans.")
		require.Equal(t, []event.Conv{room.ID}, p.directory.deleted)
	})
}

func TestDeletedRoomComesBackOnlyWhenItIsRestored(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.join(room)
		p.enter("in flight")
		p.write("a draft")
		p.deliver(setting(1, event.SettingDeleted))
		gone := &wire.Error{Code: wire.CodeNotFound, Conv: room.ID, Message: "conv: no such conversation"}
		p.in.put(gone)
		p.deliver(by(bob(room.ID, 2, "alice"), "bob", event.KindLeave, event.ID{}))
		p.takePosts()[0].answer(nil, gone)
		p.in.put(gone)
		require.Contains(t, p.screen(), "bob deleted #plans.")
		for _, text := range []string{"# plans", "in flight", "a draft"} {
			require.NotContains(t, p.screen(), text)
		}
		p.in.put(room)
		require.Contains(t, p.screen(), "# plans")
	})
}

func TestReplayOfAVoidDeletionKeepsTheRoom(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.join(room)
		p.write("a draft")
		p.deliver(setting(1, event.SettingDeleted), setting(2, event.SettingRestored))
		for _, text := range []string{"bob deleted this room", "This room was restored", "a draft"} {
			require.Contains(t, p.screen(), text)
		}
	})
}
