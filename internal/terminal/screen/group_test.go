package screen

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

var trio = &wire.Conversation{
	ID: event.Group("alice", "bob", "carol"), Kind: event.ConvRoom, Group: true, MemberCount: 3,
	Members: []wire.Member{{User: "alice"}, {User: "bob"}, {User: "carol"}},
}

func TestGroupIsADirectConversationNamedAfterTheOthers(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.convs[trio.ID] = trio
		p.join(room)
		p.enter("/group carol alice @bob")
		require.Regexp(t, `│ bob, carol +3 members`, p.screen())

		p.look(func(m *model) { m.learn(wire.Profile{User: "bob", Name: "Zed"}) })
		require.Regexp(t, `│ carol, Zed +3 members`, p.screen())

		for command, want := range map[string]string{
			"/add dave":        "This command only works in rooms.",
			"/name Tea":        "This command only works in rooms.",
			"/block":           "Enter the name of one other user",
			"/group alice bob": "Enter 2 to 8 other people.",
		} {
			p.enter(command)
			require.Contains(t, p.screen(), want, command)
			p.keys("ctrl+x")
		}
		p.enter("/leave")
		require.Contains(t, p.screen(), "A new message will reopen it.")
	})
}
