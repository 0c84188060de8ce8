package screen

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
	"unicode/utf8"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// A conversation with all that there can be in one.
func TestConversationMatchesGoldenScreens(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		old := bob(room.ID, 1, "yesterday's word")
		old.Stamp.TS -= 24 * time.Hour.Milliseconds()
		p.logs[room.ID] = []*event.Event{old}
		p.join(room, dm)
		first := bob(room.ID, 2, "Hello everyone, this is a message that needs more than one line of a narrow terminal")
		typo, gone, emoji := bob(room.ID, 3, "a tpyo"), bob(room.ID, 4, "said in haste"), bob(room.ID, 5, "漢字テスト שלום 👩‍👩‍👧 ok")
		p.deliver(first, typo, gone, emoji,
			by(bob(room.ID, 6, "an answer"), "carol", event.KindMessage, first.ID()),
			by(bob(room.ID, 7, "a typo, mended"), "bob", event.KindEdit, typo.ID()),
			by(bob(room.ID, 8, ""), "bob", event.KindDelete, gone.ID()),
			by(bob(room.ID, 9, "👍"), "carol", event.KindReaction, first.ID()),
			by(bob(room.ID, 10, "👍"), "alice", event.KindReaction, first.ID()),
			by(bob(room.ID, 11, "dan eve"), "bob", event.KindJoin, event.ID{}),
			bob(dm.ID, 1, "psst"), bob(dm.ID, 2, "hey"))
		settle()
		p.in.put(&wire.TypingNotice{Conv: room.ID, From: "carol"})
		p.in.put(&wire.Presence{User: "bob", Status: wire.Away})
		p.golden("conversation")
		p.write("being written")
		p.keys("alt+enter")
		p.write("on two lines")
		p.golden("input")
		p.keys("ctrl+k")
		p.write("bo")
		p.golden("switch")
		p.keys("esc", "f1")
		p.golden("help")
	})
}

// What others write never steers the terminal, in whatever field it comes; nor does what is pasted or edited.
func TestControlCharactersNeverReachTheTerminal(t *testing.T) {
	const evil = "\x1b]0;owned\x07\x1b[2J\u202e\u009b31m\r\x00"
	perform(t, Config{}, func(t *testing.T, p *play) {
		bad := *room
		bad.Name = evil
		e := bob(room.ID, 2, "text "+evil+"\n\x1b[31mnext line\x9b")
		p.logs[room.ID] = []*event.Event{bob(room.ID, 1, evil), e, by(bob(room.ID, 3, "re"), "carol", event.KindMessage, e.ID()),
			by(bob(room.ID, 4, evil), "carol", event.KindReaction, e.ID()), by(bob(room.ID, 5, evil), evil, event.KindJoin, event.ID{}),
			by(bob(room.ID, 6, "mine "+evil), "alice", event.KindMessage, event.ID{})}
		p.join(&bad, &wire.Conversation{ID: dm.ID, Kind: event.ConvDM, Members: []wire.Member{{User: evil}}})
		harmless := func() {
			t.Helper()
			p.look(func(m *model) {
				view := m.View()
				shown := ansi.Strip(view.Content) // all that is left are colours
				require.NotContains(t, shown+view.WindowTitle, "\x1b")
				for _, r := range shown + view.WindowTitle {
					require.False(t, r != '\n' && isControl(r), "%q", view.Content)
				}
				require.NotContains(t, view.Content, "\x1b]")
				require.NotContains(t, view.Content, "\x1b[2J")
			})
		}
		p.in.put(&wire.Error{Code: wire.CodeForbidden, Message: evil})
		p.in.put(&wire.TypingNotice{Conv: room.ID, From: evil})
		harmless()
		require.Contains(t, p.screen(), "next line")
		for _, key := range []string{"tab", "e", "esc", "ctrl+k", "esc", "tab", "d", "n"} {
			p.keys(key)
			harmless()
		}
		p.do(tea.PasteMsg{Content: evil})
		harmless()
	})
}

// Whatever others write, the screen has its size and nothing steers the terminal.
func FuzzDraw(f *testing.F) {
	for _, s := range []string{"plain", "\x1b[2J\u009b2J\u202e", "漢字テスト 👩‍👩‍👧", strings.Repeat("x", 200), "a\r\nb\tc", strings.Repeat("e\u0301\u0301", 50), strings.Repeat("👩‍👩‍👧", 20), "\u2028\x7f\xff", "🏴\U000e0067\U000e007f"} {
		f.Add(s, s, uint8(40))
		f.Add(s, "bob", uint8(9))
	}
	f.Fuzz(func(t *testing.T, text, name string, width uint8) {
		m := newModel(Config{Location: time.UTC}, newInbox())
		m.width, m.height, m.online = int(width)+1, 24, true
		m.resize()
		th := m.conversationOf(room.ID)
		th.describe(&wire.Conversation{ID: room.ID, Kind: event.ConvRoom, Name: name})
		e := bob(room.ID, 1, text)
		e.From = name
		th.addEarlierPage([]*event.Event{e, by(bob(room.ID, 2, text), name, event.KindMessage, e.ID()), by(bob(room.ID, 3, text), name, event.KindReaction, e.ID())}, false)
		m.open = room.ID
		for _, m.cells = range []cells{{ansi.GraphemeWidth}, {ansi.WcWidth}} {
			lines, _ := m.screen()
			require.Len(t, lines, m.height)
			for _, l := range lines {
				require.Equal(t, m.width, m.cells.StringWidth(l), "%q", l)
				require.True(t, utf8.ValidString(l), "%q", l)
				require.False(t, strings.ContainsFunc(ansi.Strip(l), isControl), "%q", l)
			}
		}
	})
}

// What is said shows at once; it is marked until it is answered, refused or not, and stands there once.
func TestSentMessageShowsItsState(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.join(room)
		p.enter("first")
		require.Regexp(t, `alice: first +sending\n`, p.screen())
		first := p.takePosts()[0]
		first.answer(&wire.Sent{}, nil)
		require.Regexp(t, `alice: first +sent\n`, p.screen())
		p.deliver(echo(first.Send, 1))
		require.Regexp(t, `alice: first\n`, p.screen())
		require.Equal(t, 1, strings.Count(p.screen(), "first"))

		p.in.put(client.State{Err: errors.New("cut"), Retry: time.Minute})
		require.Contains(t, p.screen(), "○ Offline. Reconnecting in 1m0s (any key to retry)")
		p.enter("second")
		require.Regexp(t, `alice: second +queued\n`, p.screen())
		require.Contains(t, p.screen(), "○ Connecting…")
		require.Equal(t, 1, p.retried, "typing does not try again with each key")
		p.join(room)
		second := p.takePosts()[0]
		second.answer(nil, &wire.Error{Code: wire.CodeForbidden, Message: "text: not here"})
		require.Regexp(t, `alice: second +not sent\n.* Not here\.\n`, p.screen())
		p.enter("/retry")
		again := p.takePosts()[0]
		require.Equal(t, second.Key, again.Key, "should it be in the log all the same, it is not said twice")
		p.deliver(echo(again.Send, 2))
		again.answer(&wire.Sent{Dup: true}, nil)
		require.Regexp(t, `alice: second\n`, p.screen())

		p.keys("up", "up")
		require.Contains(t, p.screen(), "> second")
		p.keys("enter")
		require.Equal(t, "second", p.takePosts()[0].Text)
		p.do(tea.PasteMsg{Content: "two\r\nlines"})
		p.keys("enter")
		require.Equal(t, "two\nlines", p.takePosts()[0].Text)
	})
}

// Messages are chosen to be answered, edited, deleted or reacted to. What was being written comes back after it.
func TestMessagesCanBeEditedDeletedAndReactedTo(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		mine, theirs := by(bob(room.ID, 2, "mien"), "alice", event.KindMessage, event.ID{}), bob(room.ID, 1, "theirs")
		p.logs[room.ID] = []*event.Event{theirs, mine}
		p.join(room)
		p.write("half a thought")
		for _, c := range []struct {
			keys             []string
			write            string
			kind, text, left string
			ref              event.ID
		}{
			{[]string{"tab", "e", "backspace", "backspace"}, "ne", event.KindEdit, "mine", "half a thought", mine.ID()},
			{[]string{"tab", "up", "+"}, "👍", event.KindReaction, "👍", "half a thought", theirs.ID()},
			{[]string{"tab", "d"}, "y", event.KindDelete, "", "half a thought", mine.ID()},
			{[]string{"tab", "up", "r"}, "!", event.KindMessage, "half a thought!", "", theirs.ID()},
		} {
			p.keys(c.keys...)
			p.write(c.write)
			if c.kind != event.KindDelete {
				p.keys("enter")
			}
			said := p.takePosts()
			require.Len(t, said, 1)
			require.Equal(t, []any{c.kind, c.text, c.ref}, []any{said[0].Kind, said[0].Text, said[0].Ref})
			p.look(func(m *model) { require.Equal(t, c.left, m.input.Value()) })
		}
		p.keys("tab", "up", "e")
		require.Contains(t, p.screen(), "! You can only edit your own messages.")
	})
}

// An edit replaces the mentions of its message, so it has them too. A reaction has none.
func TestMessagesAndEditsHaveTheirMentions(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.logs[room.ID] = []*event.Event{by(bob(room.ID, 1, "@bob"), "alice", event.KindMessage, event.ID{})}
		p.join(room)
		for _, c := range []struct {
			keys  []string
			write string
			want  []string
		}{
			{nil, "@bob, @room!", []string{"bob", event.MentionRoom}},
			{[]string{"tab", "e"}, " @cem", []string{"bob", "cem"}},
			{[]string{"tab", "+"}, "@bob", nil},
		} {
			p.keys(c.keys...)
			p.write(c.write)
			p.keys("enter")
			posts := p.takePosts()
			require.Len(t, posts, 1)
			require.Equal(t, c.want, posts[0].Mentions, c.write)
		}
	})
}

// Ctrl-K leads to conversations, and to people with whom there is none. What is typed until it is open is for it.
func TestSwitcherOpensConversations(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.join(room)
		p.write("for the room")
		p.keys("ctrl+k")
		p.enter("nobody")
		require.Contains(t, p.screen(), "! No such conversation.")
		p.convs[dm.ID] = dm
		p.keys("ctrl+k")
		p.write("bob")
		p.msgs <- tea.KeyPressMsg{Code: tea.KeyEnter}
		p.msgs <- tea.KeyPressMsg{Code: 'h', Text: "h"}
		p.enter("i")
		said := p.takePosts()
		require.Len(t, said, 1)
		require.Equal(t, []any{dm.ID, "hi"}, []any{said[0].Conv, said[0].Text})
		require.Equal(t, []string{"bob"}, p.watched)
		p.keys("alt+up")
		require.Contains(t, p.screen(), "> for the room")
		p.deliver(bob(dm.ID, 1, "the latest comes first"))
		require.Regexp(t, `(?m)^   bob +1 │.*\n›# plans `, p.screen())
		long := *room
		long.ID, long.Name, long.Head, long.Unread = event.Conv{0xbb}, "cellar", event.Cursor{{Origin: "eu-west.a", Seq: 50}}, &wire.Unread{Messages: 3}
		p.in.put(&long)
		p.deliver(bob(long.ID, 51, "the fourth"))
		require.Regexp(t, `# cellar +4 │`, p.screen(), "reactions do not count")
	})
}

// Pages come as the view nears the oldest line, and what is looked at stays.
func TestScrollingBackLoadsEarlierPages(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		for i := range 120 {
			p.logs[room.ID] = append(p.logs[room.ID], bob(room.ID, uint64(i+1), fmt.Sprintf("message %d.", i+1)))
		}
		p.joinAt(cursor(0, 120), cursor(0, 120))
		p.keys("pgup")
		before := strings.Split(p.screen(), "\n")[2:20]
		require.Contains(t, before[0], "message 83.")
		p.deliver(bob(room.ID, 121, "a new one"))
		require.Equal(t, before, strings.Split(p.screen(), "\n")[2:20], "what comes does not move what is looked at")
		require.Contains(t, p.screen(), "1 unread below")
		p.do(tea.WindowSizeMsg{Width: 40, Height: 24})
		require.Contains(t, p.screen(), "message 82.")
		p.do(tea.WindowSizeMsg{Width: 80, Height: 24})

		p.keys("home", "home", "home")
		require.Contains(t, p.screen(), "message 1.")
		asked := p.asked
		p.keys("home")
		require.Equal(t, asked, p.asked, "there is nothing before the beginning to ask for")
		p.keys("end")
		require.Contains(t, p.screen(), "a new one")
	})
}

func TestRemovalByAnAdministratorIsShown(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.convs[room.ID] = room
		p.join(room)
		p.deliver(by(bob(room.ID, 1, "dan"), event.Administrator, event.KindLeave, event.ID{}))
		require.Contains(t, p.screen(), "An administrator removed dan")
	})
}

// Who comes and goes is counted anew, and whoever it happens to is told.
func TestMemberChangesUpdateTheCount(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		more, other := *room, *room
		more.MemberCount, other.ID, other.Name = 4, event.Conv{0xbb}, "cellar"
		p.convs[room.ID] = &more
		p.join(room)
		p.deliver(by(bob(room.ID, 1, "dan"), "bob", event.KindJoin, event.ID{}))
		require.Regexp(t, `#plans +4 members`, p.screen())
		p.in.put(&other)
		p.deliver(by(bob(other.ID, 1, "alice dan"), "bob", event.KindJoin, event.ID{}))
		require.Contains(t, p.screen(), "bob added you to #cellar")
		p.deliver(by(bob(room.ID, 2, "alice"), "bob", event.KindLeave, event.ID{}))
		require.Contains(t, p.screen(), "You're no longer a member of #plans")
		p.in.put(&wire.Error{Conv: other.ID, Code: wire.CodeNotFound, Message: "not a member"}) // while there was no connection
		p.deliver()
		require.Contains(t, p.screen(), "You're no longer a member of #cellar")
	})
}

func TestHeaderShowsTheZoneOfAPinnedRoom(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		about := *room
		about.Zone = "eu"
		p.join(&about)
		require.Regexp(t, `#plans +stored in eu · \d+ members?`, p.screen())
	})
}

// Messages that match a query are listed with their place and sender, and the pinned messages of a room.
func TestSearchListsMessages(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.logs[room.ID] = []*event.Event{bob(room.ID, 1, "tea at five"), bob(room.ID, 2, "or later")}
		about := *room
		about.Topic = "Scones"
		p.join(&about)
		require.Contains(t, p.screen(), "#plans  Scones")
		p.write("/pins")
		p.keys("enter")
		require.Contains(t, p.screen(), "Pinned messages in #plans")
		require.Contains(t, p.screen(), "bob: or later")
		p.keys("esc")
		p.write("/search tea")
		p.keys("enter")
		require.Contains(t, p.screen(), "#plans bob: tea at five")
		require.NotContains(t, p.screen(), "or later")
		require.Contains(t, p.screen(), "before:DATE")
	})
}

// A user is blocked from their conversation or by name, and a conversation that was left returns with its next message.
func TestLeftConversationReturnsWithTheNextMessage(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.join(room, dm)
		p.write("/block")
		p.keys("enter")
		require.Contains(t, p.screen(), "Enter the name of one other user")
		p.keys("ctrl+u")
		p.write("/block bob")
		p.keys("enter")
		require.True(t, p.blocked[dm.ID])
		p.keys("alt+down")
		require.Regexp(t, `bob +blocked`, p.screen())
		p.write("/unblock")
		p.keys("enter")
		require.False(t, p.blocked[dm.ID])
		require.NotRegexp(t, `bob +blocked`, p.screen())
		p.write("/leave")
		p.keys("enter")
		require.Regexp(t, `bob +not a member`, p.screen())
		p.deliver(bob(dm.ID, 1, "still there?"))
		require.NotContains(t, p.screen(), "not a member")
	})
}

// Lines break where the script allows it. What fits no line begins where it stands.
func TestLinesWrapAtWordBoundaries(t *testing.T) {
	for _, c := range []struct {
		text string
		want []string
	}{
		{"ann: some words", []string{"ann: some", "words"}},
		{"ann: 漢字テスト", []string{"ann: 漢字", "テスト"}},
		{"ann: 0123456789abcdef", []string{"ann: 01234", "56789abcde", "f"}},
		{"  in\n\nout", []string{"  in", "", "out"}},
		{"", []string{""}},
	} {
		require.Equal(t, c.want, cells{ansi.GraphemeWidth}.wrap(c.text, 10), "%q", c.text)
	}
}

// What was in view while the terminal had the focus is read, and what was read on another device.
func TestOnlyMessagesInViewAreMarkedRead(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.join(room)
		p.do(tea.BlurMsg{})
		p.deliver(bob(room.ID, 1, "while away"))
		require.Regexp(t, `›# plans +1 │`, p.screen())
		require.Empty(t, p.marks)
		p.do(tea.FocusMsg{})
		require.Regexp(t, `›# plans +│`, p.screen())
		require.Equal(t, []event.Cursor{{{Origin: "eu-west.a", Seq: 1}}}, p.marks)
		p.do(tea.BlurMsg{})
		p.deliver(bob(room.ID, 2, "more"), bob(room.ID, 3, "and more"))
		require.Regexp(t, `›# plans +2 │`, p.screen())
		p.in.put(&wire.MarkNotice{Conv: room.ID, From: "bob", Upto: event.Cursor{{Origin: "eu-west.a", Seq: 3}}})
		require.Regexp(t, `›# plans +2 │`, p.screen())
		p.in.put(&wire.MarkNotice{Conv: room.ID, From: "alice", Upto: event.Cursor{{Origin: "eu-west.a", Seq: 2}}})
		require.Regexp(t, `›# plans +1 │`, p.screen())
		require.Len(t, p.marks, 1)
	})
}

// The end waits for answers, and names what got none, what was refused, and what was being written.
func TestQuitListsUnsentMessages(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.join(room)
		p.enter("answered")
		p.enter("never answered")
		p.write("half a thought")
		p.keys("ctrl+c", "ctrl+c")
		require.Contains(t, p.screen(), "Still sending 2 messages.")
		p.takePosts()[0].answer(&wire.Sent{}, nil)
		require.Contains(t, p.screen(), "Still sending 1 message.")
		time.Sleep(quitTimeout + time.Second) // virtual time
		p.look(func(m *model) {
			require.True(t, p.quit)
			require.ErrorIs(t, m.result(), ErrNotSent)
		})
		require.Equal(t, "Not sent to #plans: \"never answered\"\n  The server didn't respond.\n"+
			"Unsent draft for #plans: \"half a thought\"\n", p.told.String())
	})
}

// A window may have any size.
func TestEveryTerminalSizeIsDrawn(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.logs[room.ID] = []*event.Event{bob(room.ID, 1, "漢字テスト 👩‍👩‍👧 "), bob(room.ID, 2, "https://example.net/a/long/address/that/cannot/be/broken/anywhere")}
		p.join(room, dm)
		p.write("漢字テスト being written, and longer than some of these are wide")
		for _, keys := range [][]string{nil, {"ctrl+k"}, {"esc", "f1"}, {"esc", "tab"}} {
			p.keys(keys...)
			for w := 1; w < 100; w += 7 {
				for h := 1; h < 30; h += 5 {
					p.do(tea.WindowSizeMsg{Width: w, Height: h})
					p.screen() // holds each line against the width
				}
			}
		}
	})
}

func TestOutageIsExplainedUntilItEnds(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.join(room)
		for want, convs := range map[string][]event.Conv{
			"Some conversations are temporarily unavailable.": {event.NewRoom()},
			"This conversation is temporarily unavailable.":   {room.ID},
		} {
			p.in.put(&wire.Outage{Convs: convs})
			synctest.Wait()
			require.Contains(t, p.screen(), want)
			require.Contains(t, p.screen(), "#plans")
		}
		p.in.put(&wire.Outage{})
		synctest.Wait()
		require.NotContains(t, p.screen(), "unavailable")
	})
}
