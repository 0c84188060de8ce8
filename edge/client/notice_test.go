package client

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

// RoomChange describes changes of a room in words.
func TestRoomChangeInPlainWords(t *testing.T) {
	for _, test := range []struct{ kind, text, want string }{
		{event.KindRename, "Tea", "ann renamed the room to Tea"},
		{event.KindRename, "", "ann removed the room name"},
		{event.KindTopic, "Scones", "ann set the topic to Scones"},
		{event.KindTopic, "", "ann cleared the topic"},
		{event.KindPin, "us-east.k3f9ab/17", "ann pinned a message"},
		{event.KindRole, "owner ben", "ann made ben an owner"},
		{event.KindRole, "owner ben cyd ann", "ann made ben, cyd owners"},
		{event.KindRole, "owner ann", "ann is now an owner"},
		{event.KindRole, "member ann", "ann is no longer an owner"},
		{event.KindRole, "member ben", "ann removed ben as an owner"},
		{event.KindRole, "member ben cyd", "ann removed ben, cyd as owners"},
		{event.KindSetting, event.SettingArchived, "ann archived this room"},
		{event.KindSetting, "a later one", ""},
		{event.KindMessage, "hello", ""},
	} {
		require.Equal(t, test.want, RoomChange(&event.Event{From: "ann", Kind: test.kind, Text: test.text}))
	}
	byAdministrator := &event.Event{From: event.Administrator, Kind: event.KindSetting, Text: event.SettingPrivate}
	require.Equal(t, "An administrator made this room private", RoomChange(byAdministrator))
	byAdministrator.Kind, byAdministrator.Text = event.KindRole, "owner bob"
	require.Equal(t, "An administrator made bob an owner", RoomChange(byAdministrator))
	ban := &event.Event{From: "ann", Kind: event.KindSetting, Text: event.BanSetting("bob", true)}
	require.Equal(t, "ann banned bob", RoomChange(ban))
	revoked := &event.Event{From: event.Administrator, Kind: event.KindSetting, Text: event.RevokedSetting("ann", "bob")}
	require.Equal(t, "ann's invite link was revoked because bob joined with it and has lost access", RoomChange(revoked))
}

func TestUndoneSaysWhatAndWhyButNotWho(t *testing.T) {
	for _, test := range []struct{ kind, text, want string }{
		{event.KindJoin, "eve", "eve was added back"},
		{event.KindLeave, "ann", "ann was removed"},
		{event.KindLeave, "ann cid", "ann, cid were removed"},
		{event.KindRole, "owner ben", "ben is an owner again"},
		{event.KindRole, "member ann ben", "ann, ben are no longer owners"},
		{event.KindSetting, "private", "This room is private again"},
		{event.KindSetting, "banned ben", "ben is banned again"},
		{event.KindSetting, "unbanned ben", "ben is no longer banned"},
	} {
		e := &event.Event{From: "ann", Kind: test.kind, Text: test.text}
		require.Empty(t, Undone(e, nil))
		e.Data = []byte(event.Undo)
		require.Equal(t, test.want+" because of a conflicting change in another region", Undone(e, nil))
		if e.ChangesRoom() {
			require.Equal(t, Undone(e, nil), RoomChange(e))
		}
	}
	require.Empty(t, Undone(&event.Event{Kind: event.KindMessage, Text: "private", Data: []byte(event.Undo)}, nil))
	require.Empty(t, Undone(&event.Event{Kind: event.KindSetting, Text: "a later one", Data: []byte(event.Undo)}, nil))
}
