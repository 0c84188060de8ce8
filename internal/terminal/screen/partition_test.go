package screen

import (
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

// inWorld runs a test with the regions us-east and eu-west.
func inWorld(t *testing.T, test func(*testing.T, *worldtest.World)) {
	worldtest.InVirtualTime(t, func(t *testing.T) {
		t.Cleanup(func() { <-time.After(time.Minute) }) // in virtual time, for the screens' timers
		test(t, worldtest.New(t, worldtest.Config{Regions: []string{"us-east", "eu-west"}, Shards: 1, HasTightDisks: true}))
	})
}

func clientOf(w *worldtest.World, user, region string) client.Config {
	return client.Config{URLs: w.Region(region).URLs(), Token: client.StaticToken(w.Token(user, region)), Dial: w.Dial}
}

func TestBlockedResumeAndPinsInAPartition(t *testing.T) {
	inWorld(t, func(t *testing.T, w *worldtest.World) {
		bob, carol := w.Region("eu-west").SignIn("bob"), w.Region("us-east").SignIn("carol")
		w.Region("us-east").SignIn("alice")
		conv := bob.CreateRoom("plans")
		old := bob.Say(conv, "old")
		require.NoError(t, bob.Pin(t.Context(), conv, old))
		w.WaitLinked() // so that the link passes over the room's beginning
		require.NoError(t, bob.Add(t.Context(), conv, "alice", "carol"))
		w.WaitLinked()
		require.NoError(t, carol.Pin(t.Context(), conv, carol.Say(conv, "recent")))
		w.Isolate("eu-west")

		cfg := clientOf(w, "alice", "us-east")
		cfg.Cursors = map[event.Conv]event.Cursor{conv: event.Cursor(nil).With(old.Origin, old.Seq-1)}
		alice := openTerminal(t, cfg)
		alice.shows("Older messages are temporarily unavailable.*carol: recent")
		carol.Say(conv, "live")
		alice.shows("carol: live")
		alice.enter("mine")
		alice.shows(`carol: live \S+ alice: mine >`)
		require.Equal(t, cfg.Cursors, alice.client.Cursors())

		alice.enter("/pins")
		alice.shows("carol: recent 1 pinned message is temporarily unavailable")
		w.Heal()
		alice.shows("carol: recent .* bob: old Esc")

		w.Eventually("delivery catches up", func() bool { return len(alice.client.Cursors()[conv]) == 2 })
		alice.press(tea.KeyPressMsg{Code: tea.KeyEscape})
		alice.shows(`start of the conversation.*bob: old.*pinned a message \S+ carol: live \S+ alice: mine >`)
	})
}

func TestEncryptedRoomInAPartition(t *testing.T) {
	inWorld(t, func(t *testing.T, w *worldtest.World) {
		alice, bob := openTerminal(t, clientOf(w, "alice", "us-east")), openTerminal(t, clientOf(w, "bob", "eu-west"))
		for _, x := range []*terminal{alice, bob} {
			x.enter("/encryption setup")
			x.saveCode()
		}
		alice.enter("/room lobby") // so that the next room doesn't open by itself
		alice.shows("#lobby 1 member")
		bob.enter("/encryption room plans")
		bob.shows("#plans encrypted")
		bob.enter("old")
		bob.shows("bob: old >")
		w.WaitLinked()
		bob.enter("/add alice")
		bob.shows("2 members")
		bob.enter("recent")
		bob.shows("bob: recent >")
		w.WaitLinked()
		w.Isolate("eu-west")

		alice.press(tea.KeyPressMsg{Code: tea.KeyUp, Mod: tea.ModAlt})
		alice.shows("Older messages are temporarily unavailable.*bob: recent")
		alice.enter("/search recent")
		alice.shows("bob: recent Older messages are temporarily unavailable, so")
		w.Heal()
		alice.shows("bob: recent Messages that this device can't read")
	})
}

func TestUserPicksANameInAPartition(t *testing.T) {
	inWorld(t, func(t *testing.T, w *worldtest.World) {
		us := w.Region("us-east")
		erin := w.Region("eu-west").SignIn("ed")
		require.NoError(t, erin.SetProfile(t.Context(), wire.SetProfile{Name: new("Erin Diaz")}))
		us.SignIn("alice").CreateRoom("lobby", us.SignIn("carol"), w.Region("eu-west").SignIn("dave"), erin)
		w.WaitLinked()
		alice := openTerminal(t, clientOf(w, "alice", "us-east"))
		alice.shows("alice .*carol")
		w.Isolate("eu-west")
		enter := tea.KeyPressMsg{Code: tea.KeyEnter}
		pick := func(name string) {
			alice.shows(`Who do you mean by "` + name)
			alice.press(enter, tea.KeyPressMsg{Code: tea.KeyDown}, enter) // the first Enter picks nobody
		}

		alice.press(tea.KeyPressMsg{Code: 'k', Mod: tea.ModCtrl}, tea.KeyPressMsg{Code: 'C', Text: "Carol"}, enter)
		pick("Carol")
		alice.shows("Conversations carol .*start of the conversation")

		alice.enter("/room plans")
		alice.shows("#plans 1 member")
		alice.enter("/add Carol Dave")
		pick("Carol")
		pick("Dave")
		alice.shows("#plans 3 members")

		alice.enter(`/add "Erin Diaz"`)
		pick("Erin Diaz")
		alice.shows("#plans 4 members")
	})
}
