package screen

import (
	"slices"
	"strings"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// applyRoomChange updates a room's description and roster after an event. The server is asked unless it has confirmed
// the effect, or if a pending response may overwrite the result.
func (m *model) applyRoomChange(c *conversation, e *event.Event) {
	if e.Kind == event.KindPin || e.Kind == event.KindUnpin {
		return
	}
	var effect *wire.Effect
	if c.confirmed.Event == e && !slices.Contains(strings.Fields(e.Text), m.user) {
		effect = c.confirmed.Effect
	}

	isApplied := false
	if c.info != nil {
		about := *c.info
		isApplied = applyToDescription(&about, e, effect)
		c.info = &about
	}
	if !isApplied || c.counting || m.recounts > 0 {
		c.hasMemberChanges = true
	}

	if e.ServerMade() {
		c.roster.apply(e, effect)
	}
}

// applyToDescription changes a description as an event says, and reports whether the result is certain. effect may be
// nil.
func applyToDescription(about *wire.Conversation, e *event.Event, effect *wire.Effect) bool {
	switch {
	case e.Kind == event.KindRename:
		about.Name = e.Text
	case e.Kind == event.KindTopic:
		about.Topic = e.Text
	case effect == nil:
	case e.ServerMade():
		about.MemberCount = effect.MemberCount
	case e.Kind == event.KindSetting:
		return applySetting(about, e.Text)
	}
	return effect != nil
}

// applySetting changes a setting in a description. It returns false if it doesn't know the setting.
func applySetting(about *wire.Conversation, text string) bool {
	switch word, _, _ := strings.Cut(text, " "); word {
	case event.SettingPublic, event.SettingPrivate:
		about.Public = word == event.SettingPublic
	case event.SettingAnnouncement, event.SettingDiscussion:
		about.Announcement = word == event.SettingAnnouncement
	case event.SettingArchived, event.SettingUnarchived:
		about.Archived = word == event.SettingArchived
	case event.SettingDefault, event.SettingOptional, event.SettingBanned, event.SettingUnbanned, event.SettingRevoked:
	default:
		return false
	}
	return true
}

// apply updates the roster after a join or leave, or has it fetched again. effect may be nil.
func (r *roster) apply(e *event.Event, effect *wire.Effect) {
	if effect == nil || !r.isCurrent || r.isFetching {
		r.isCurrent = false
		return
	}

	named := strings.Fields(e.Text)
	users := slices.DeleteFunc(slices.Clone(r.users), func(user string) bool { return slices.Contains(named, user) })
	users = append(users, usersOf(effect.Joined)...)
	slices.Sort(users)

	r.users = users[:min(len(users), 2*wire.MaxPage)]
	r.isComplete = len(r.users) == effect.MemberCount
	r.isCurrent = r.isComplete || effect.MemberCount > wire.MaxPage
}
