package screen

import (
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"
	"github.com/stretchr/testify/require"
)

func TestPastedTabsAreSentAsTabs(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		const text = "all:\n\tgo build\t# fast"
		p.join(room)
		p.do(tea.PasteMsg{Content: text})
		require.Contains(t, p.screen(), "   go build # fast")
		p.keys("enter", "up", "enter")
		posts := p.takePosts()
		require.Equal(t, []string{text, text}, []string{posts[0].Text, posts[1].Text})
	})
}

func TestOneKeyDiscardsALargePaste(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		text := strings.Repeat("a line of a log\n", 100)
		p.join(room)
		p.do(tea.PasteMsg{Content: text})
		p.keys("ctrl+x")
		require.Empty(t, p.input())
		p.keys("up")
		require.Equal(t, text, p.input())
	})
}
