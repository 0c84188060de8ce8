package screen

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

func TestEmojiCodesAreSentAsEmoji(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.join(room)
		p.write("Shipped :tada: `:tada:`")
		p.keys("enter")
		posts := p.takePosts()
		require.Len(t, posts, 1)
		require.Equal(t, "Shipped 🎉 `:tada:`", posts[0].Text)
	})
}

func TestRepeatingAReactionByItsCodeRemovesIt(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.join(room)
		message := bob(room.ID, 1, "Shipped")
		reaction := by(bob(room.ID, 2, "🎉"), "alice", event.KindReaction, message.ID())
		p.deliver(message, reaction)
		require.Contains(t, p.screen(), "🎉")
		p.keys("tab", "+")
		p.enter(":tada:")
		sent := p.takePosts()[0]
		require.Equal(t, []any{event.KindDelete, reaction.ID()}, []any{sent.Kind, sent.Ref})
	})
}
