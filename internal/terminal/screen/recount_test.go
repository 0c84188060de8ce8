package screen

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// An answer that is a minimum too, or a refusal, is final. Otherwise the screen would never settle.
func TestUnreadCountsThatWereCutShortAreRequested(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.joinAt(nil, nil)
		describe := func(id byte, unread int) *wire.Conversation {
			about := *room
			about.ID, about.Name, about.Head = event.Conv{id}, "cellar", cursor(0, 50)
			about.Unread = &wire.Unread{Messages: unread, More: true}
			return &about
		}
		for id := byte(2); id <= 7; id++ { // the first is not found
			p.convs[event.Conv{id}] = describe(id, int(id))
		}
		for id := byte(1); id <= 7; id++ {
			p.in.put(describe(id, 0))
		}
		for _, badge := range "234567" {
			require.Regexp(t, `# cellar +`+string(badge)+` │`, p.screen())
		}
	})
}
