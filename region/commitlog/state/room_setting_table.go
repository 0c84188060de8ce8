package state

import (
	"fmt"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// roomSettings declares each setting of a room. Commands, events, snapshots, decisions and undos learn about settings
// only from this table, and see only the settings that their entry's version supports. A released declaration never
// changes.
var roomSettings = settingTable{{
	on:    event.SettingPublic,
	off:   event.SettingPrivate,
	right: logpb.Right_PUBLIC_ROOM,
	grant: event.SettingPublic,
	since: versionRooms,
}, {
	on:    event.SettingAnnouncement,
	off:   event.SettingDiscussion,
	right: logpb.Right_DISCUSSION_ROOM,
	grant: event.SettingDiscussion,
	since: versionRooms,
}, {
	on:    event.SettingArchived,
	off:   event.SettingUnarchived,
	right: logpb.Right_UNARCHIVED_ROOM,
	grant: event.SettingUnarchived,
	since: versionRooms,
}, {
	on:    event.SettingDefault,
	off:   event.SettingOptional,
	right: logpb.Right_DEFAULT_ROOM,
	grant: event.SettingDefault,
	since: versionRooms,
}}

// roomDeletion is decided and undone like a setting. But no request can restore a room, and the state stores a deletion
// in its own way: see room_hidden.go.
var roomDeletion = roomSetting{
	on:    event.SettingDeleted,
	off:   event.SettingRestored,
	right: logpb.Right_UNDELETED_ROOM,
	grant: event.SettingRestored,
	since: versionHiddenRooms,
}

// roomSetting declares a setting. All fields are required.
type roomSetting struct {
	on, off string      // the texts of the events that change it; it is off at first
	right   logpb.Right // what a change grants or restricts
	grant   string      // on or off, whichever allows more; the other value is a restriction, and wins a conflict
	since   uint32      // the first entry version that knows the setting
}

// has reports whether text is one of the setting's values.
func (s roomSetting) has(text string) bool { return text == s.on || text == s.off }

// textOf returns the value that grants the setting's right, or the one that restricts it.
func (s roomSetting) textOf(isGrant bool) string {
	if isGrant == (s.grant == s.on) {
		return s.on
	}
	return s.off
}

// String returns the setting's values, for refusals.
func (s roomSetting) String() string { return fmt.Sprint([]string{s.on, s.off}) }

// settingTable is a list of settings.
type settingTable []roomSetting

// settingsIn returns the settings that entries of the given version know. They treat any other setting as the binaries
// of that version do: they refuse it in a command, store its events without applying them, and skip it in a snapshot.
// After an upgrade, the region gets what it has skipped by reconciling.
func settingsIn(version uint32) settingTable {
	return slices.DeleteFunc(slices.Clone(roomSettings), func(s roomSetting) bool { return s.since > version })
}

// decidedSettingsIn returns the settings whose changes are decisions in entries of the given version.
func decidedSettingsIn(version uint32) settingTable { return append(settingsIn(version), roomDeletion) }

// byText returns the setting that has text as one of its values, or the zero value and false.
func (table settingTable) byText(text string) (roomSetting, bool) {
	return table.find(func(s roomSetting) bool { return s.has(text) })
}

// byRight returns the setting that controls the given right, or the zero value and false.
func (table settingTable) byRight(right logpb.Right) (roomSetting, bool) {
	return table.find(func(s roomSetting) bool { return s.right == right })
}

func (table settingTable) find(matches func(roomSetting) bool) (roomSetting, bool) {
	if i := slices.IndexFunc(table, matches); i >= 0 {
		return table[i], true
	}
	return roomSetting{}, false
}

// SettingText returns the text of the event that turns a setting on or off. setting is one of its values, such as
// event.SettingPublic.
func SettingText(setting string, isOn bool) string {
	s, _ := roomSettings.byText(setting)
	if isOn {
		return s.on
	}
	return s.off
}

// SettingsVersion returns the first entry version that knows the settings with these texts, and at least versionRooms.
func SettingsVersion(texts ...string) uint32 {
	version := uint32(versionRooms)
	for _, text := range texts {
		s, _ := roomSettings.byText(text)
		version = max(version, s.since)
	}
	return version
}
