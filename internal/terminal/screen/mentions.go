package screen

import (
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/internal/terminal/mention"
)

// mentionsIn returns whom a text mentions. Display names count if all members of the conversation are known.
func (m *model) mentionsIn(c *conversation, text string) []string {
	users, areAll := m.members(c)
	members := mention.People{Users: users, AreAll: areAll, Profiles: m.people.profiles}
	return client.TypedMentions(members.WithUsernames(text))
}

// withNames returns a text with the display names of the users that it mentions.
func (m *model) withNames(text string, mentioned []string) string {
	people := mention.People{Users: mentioned, Profiles: m.people.profiles}
	return people.Replace(text, func(user, _ string) string { return m.name(user) })
}
