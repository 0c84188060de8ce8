package screen

import (
	"fmt"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

// send sends a message, and returns its ID.
func send(t *testing.T, from *worldtest.User, f wire.Send) event.ID {
	t.Helper()
	f.Kind = event.KindMessage
	sent, err := from.Send(t.Context(), f)
	require.NoError(t, err)
	return sent.ID
}

// readElsewhere reads a message ahead, as the web client does.
func readElsewhere(t *testing.T, user *worldtest.User, conv event.Conv, id event.ID) {
	t.Helper()
	_, err := user.MarkThread(t.Context(), conv, id, event.Cursor(nil).With(id.Origin, id.Seq))
	require.NoError(t, err)
}

// openDirect returns the direct conversation of two users.
func openDirect(t *testing.T, user, other *worldtest.User) event.Conv {
	t.Helper()
	about, err := user.Create(t.Context(), wire.Create{Kind: event.ConvDM, Members: []string{other.Name}})
	require.NoError(t, err)
	return about.ID
}

// fillScreen sends more messages than fit on the screen of openTerminal.
func fillScreen(from *worldtest.User, conv event.Conv) {
	for i := range 40 {
		from.Say(conv, fmt.Sprint("line ", i))
	}
}

func TestDirectMessagesThatWereReadAheadElsewhereAreNotCounted(t *testing.T) {
	inWorld(t, func(t *testing.T, w *worldtest.World) {
		phone, bob := w.Region("us-east").SignIn("alice"), w.Region("us-east").SignIn("bob")
		conv := openDirect(t, bob, phone)
		var said []event.ID
		for i := range 5 {
			said = append(said, bob.Say(conv, fmt.Sprint("line ", i)))
		}
		readElsewhere(t, phone, conv, said[4])
		<-time.After(time.Second) // in virtual time
		phone.Say(phone.CreateRoom("lobby"), "the latest conversation opens first")

		alice := openTerminal(t, clientOf(w, "alice", "us-east"))
		alice.shows(`bob 4 `)
		readElsewhere(t, phone, conv, said[3])
		alice.shows(`bob 3 `)

		alice.play.msgs <- tea.BlurMsg{} // so that opening it reads nothing
		alice.press(tea.KeyPressMsg{Code: tea.KeyDown, Mod: tea.ModAlt})
		alice.shows(`bob 3 .*line 4`)
		readElsewhere(t, phone, conv, said[2])
		alice.shows(`bob 2 `)
	})
}

func TestMentionThatWasReadAheadElsewhereLosesItsSign(t *testing.T) {
	inWorld(t, func(t *testing.T, w *worldtest.World) {
		phone, bob := w.Region("us-east").SignIn("alice"), w.Region("us-east").SignIn("bob")
		conv := bob.CreateRoom("plans", phone)
		alice := openTerminal(t, clientOf(w, "alice", "us-east"))
		alice.shows("start of the conversation")
		alice.play.msgs <- tea.BlurMsg{}

		bob.Say(conv, "skipped")
		mention := send(t, bob, wire.Send{Conv: conv, Text: "@alice", Mentions: []string{"alice"}})
		fillScreen(bob, conv)
		count := alice.shows(`↑ (\d+) new messages above @ .*line 39`)
		readElsewhere(t, phone, conv, mention)
		alice.shows("↑ " + count + " new messages above Ctrl-O")
	})
}

func TestEstimateLeavesOutDirectMessagesThatWereReadAhead(t *testing.T) {
	c, about := newConversation(dm.ID), *dm
	about.Head = cursor(0, 9)
	about.Unread = &wire.Unread{Messages: 7, ReadAhead: []event.ID{{Origin: "eu-west.a", Seq: 2}, {Origin: "eu-west.a", Seq: 9}}}
	c.describe(&about)
	c.readUpTo(cursor(0, 3)) // the server's count no longer applies
	require.Equal(t, 5, c.unread("alice"))
}
