package screen

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// The fake server keeps its first description and members, so a request would undo the changes.
func TestChangesWithAnEffectNeedNoRequest(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.convs[room.ID] = room
		p.join(room)
		confirm := func(seq uint64, kind, text string, effect *wire.Effect) {
			e := by(bob(room.ID, seq, text), "bob", kind, event.ID{})
			p.in.handlers().Effect(e, effect)
			p.deliver(e)
		}

		confirm(1, event.KindJoin, "dan", &wire.Effect{MemberCount: 2, Joined: []wire.Member{{User: "dan"}}})
		confirm(2, event.KindRename, "ideas", &wire.Effect{})
		confirm(3, event.KindSetting, "banned eve", &wire.Effect{})
		require.Regexp(t, `#ideas +2 members`, p.screen())
		var users []string
		p.look(func(m *model) { users = m.currentConversation().roster.users })
		require.Equal(t, []string{"alice", "dan"}, users)

		p.deliver(by(bob(room.ID, 4, "dan"), "bob", event.KindLeave, event.ID{}))
		require.Regexp(t, `#plans +3 members`, p.screen())
	})
}
