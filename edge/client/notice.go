package client

import (
	"slices"
	"strings"

	"github.com/parley-chat/parley/region/event"
)

// RoomChange describes in words how an event has changed a room's name, topic, settings, owners or pinned messages. It
// returns "" for any other event. The name and the topic are as their author wrote them, including control characters.
func RoomChange(e *event.Event) string {
	if text := Undone(e, nil); text != "" && e.ChangesRoom() {
		return text
	}

	switch e.Kind {
	case event.KindRename:
		if e.Text == "" {
			return e.From + " removed the room name"
		}
		return e.From + " renamed the room to " + e.Text
	case event.KindTopic:
		if e.Text == "" {
			return e.From + " cleared the topic"
		}
		return e.From + " set the topic to " + e.Text
	case event.KindSetting:
		return settingChange(Actor(e.From), e.Text)
	case event.KindPin:
		return e.From + " pinned a message"
	case event.KindUnpin:
		return e.From + " unpinned a message"
	case event.KindRole:
		role, names, _ := strings.Cut(e.Text, " ")
		users := slices.DeleteFunc(strings.Fields(names), func(name string) bool { return name == e.From })
		by := Actor(e.From)
		who := strings.Join(users, ", ")
		switch {
		case role == event.RoleOwner && who == "":
			return by + " is now an owner"
		case role == event.RoleOwner && len(users) == 1:
			return by + " made " + who + " an owner"
		case role == event.RoleOwner:
			return by + " made " + who + " owners"
		case who == "":
			return by + " is no longer an owner"
		case len(users) == 1:
			return by + " removed " + who + " as an owner"
		}
		return by + " removed " + who + " as owners"
	}
	return ""
}

// Actor names the sender of an event at the start of a sentence. event.Administrator becomes "An administrator".
func Actor(from string) string {
	if from == event.Administrator {
		return "An administrator"
	}
	return from
}

// settingChange describes an event of event.KindSetting. It returns "" for an unknown setting.
func settingChange(who, setting string) string {
	if user, _ := event.ParseBan(setting); user != "" {
		return who + " " + setting
	}
	if inviter, user := event.ParseRevoked(setting); user != "" {
		return inviter + "'s invite link was revoked because " + user + " joined with it and has lost access"
	}

	return map[string]string{
		event.SettingPublic:       who + " made this room public",
		event.SettingPrivate:      who + " made this room private",
		event.SettingAnnouncement: who + " limited posting to owners",
		event.SettingDiscussion:   who + " allowed all members to post",
		event.SettingArchived:     who + " archived this room",
		event.SettingUnarchived:   who + " unarchived this room",
		event.SettingDeleted:      who + " deleted this room",
		event.SettingRestored:     "This room was restored because its deletion was no longer authorized",
		event.SettingDefault:      "New users now join this room automatically",
		event.SettingOptional:     "New users no longer join this room automatically",
	}[setting]
}

// Undone describes in words what an event with event.Undo has reversed, and why. It returns "" for any other event. It
// doesn't mention the sender, who had no part in it. nameOf returns a user's display name, and may be nil.
func Undone(e *event.Event, nameOf func(user string) string) string {
	if string(e.Data) != event.Undo {
		return ""
	}

	// say returns the names of users, followed by the words for one or for several.
	say := func(users, one, several string) string {
		names := strings.Fields(users)
		for i := 0; nameOf != nil && i < len(names); i++ {
			names[i] = nameOf(names[i])
		}
		if len(names) == 1 {
			return names[0] + " " + one
		}
		return strings.Join(names, ", ") + " " + several
	}

	var outcome string
	switch word, users, _ := strings.Cut(e.Text, " "); {
	case e.Kind == event.KindJoin:
		outcome = say(e.Text, "was added back", "were added back")
	case e.Kind == event.KindLeave:
		outcome = say(e.Text, "was removed", "were removed")
	case e.Kind == event.KindRole && word == event.RoleOwner:
		outcome = say(users, "is an owner again", "are owners again")
	case e.Kind == event.KindRole:
		outcome = say(users, "is no longer an owner", "are no longer owners")
	case e.Kind != event.KindSetting:
	case word == event.SettingBanned:
		outcome = say(users, "is banned again", "are banned again")
	case word == event.SettingUnbanned:
		outcome = say(users, "is no longer banned", "are no longer banned")
	default:
		outcome = restoredSettings[e.Text]
	}

	if outcome == "" {
		return ""
	}
	return outcome + " because of a conflicting change in another region"
}

// restoredSettings describes each setting that an event with event.Undo can bring back.
var restoredSettings = map[string]string{
	event.SettingPublic:       "This room is public again",
	event.SettingPrivate:      "This room is private again",
	event.SettingAnnouncement: "Posting is limited to owners again",
	event.SettingDiscussion:   "All members can post again",
	event.SettingArchived:     "This room is archived again",
	event.SettingUnarchived:   "This room is no longer archived",
	event.SettingDefault:      "New users join this room automatically again",
	event.SettingOptional:     "New users no longer join this room automatically",
}
