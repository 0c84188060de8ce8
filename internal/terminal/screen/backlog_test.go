package screen

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// joinBacklog opens a room with 550 unread messages. The first and the 110th were edited much later.
func (p *play) joinBacklog() {
	p.store(slices.Concat(written("us-east", 1, 150, -200), written("eu-west", 1, 550, 1),
		changed(event.KindEdit, 1, 551, 599), changed(event.KindEdit, 110, 600, 600))...)
	about := *room
	about.Read, about.Head, about.Unread = cursor(150, 0), cursor(150, 600), &wire.Unread{Messages: 550}
	p.join(&about)
}

func TestBacklogOpensInTwoRequests(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.joinBacklog()
		require.Regexp(t, `New messages.*\n.*says 599\. \(edited\)`, p.screen())
		require.Equal(t, 2, p.asked)
		require.Less(t, p.bytes, 100_000)

		read := int(p.mark().Get("eu-west.a"))
		require.InDelta(t, 15, read, 10)
		p.arrive(written("eu-west", 601, 601, 601)...)
		p.look(func(m *model) { require.Equal(t, 551-read, m.unread()) })

		p.keys("end")
		require.Contains(t, p.screen(), "says 601.")
		require.Equal(t, cursor(150, 601), p.mark())
		require.Equal(t, 3, p.asked)
	})
}

func TestBacklogIsReadPageByPageInItsCurrentState(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.joinBacklog()
		p.arrive(echo(wire.Send{Conv: room.ID, Key: "mine", Text: "from my phone"}, 151))
		for range 40 {
			p.keys("pgdown")
			require.NotRegexp(t, `eu-west says 110\.|delayed|↑ \d`, p.screen())
		}
		require.Equal(t, cursor(151, 600), p.mark())
	})
}

func TestEndDoesNotSkipAMessageThatArrivesLateInABacklog(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.joinBacklog()
		p.arrive(written("ap-south", 1, 1, -190)...)
		p.keys("end")
		require.Contains(t, p.screen(), "1 earlier message arrived")
		require.Equal(t, cursor(150, 600), p.mark())
	})
}

func TestReadingABacklogDoesNotUseUpACappedCount(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.store(written("eu-west", 1, 700, 1)...)
		about := *room
		about.Read, about.Head, about.Unread = cursor(0, 50), cursor(0, 700), &wire.Unread{Messages: 200, More: true}
		p.join(&about)
		p.keys("pgdown")

		require.Greater(t, p.mark().Get("eu-west.a"), uint64(50))
		p.look(func(m *model) { require.Equal(t, 200, m.conversations[room.ID].info.Unread.Messages) })
	})
}
