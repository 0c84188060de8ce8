package screen

import (
	"testing"

	"github.com/stretchr/testify/require"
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
