package screen

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

func (f *fake) Profiles(_ context.Context, users ...string) (found []wire.Profile, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.directory.failures > 0 {
		f.directory.failures--
		return nil, client.ErrUnanswered
	}
	for _, user := range users {
		x := wire.Profile{User: user}
		if i := slices.IndexFunc(f.directory.people, func(x wire.Profile) bool { return x.User == user }); i >= 0 {
			x = f.directory.people[i]
		}
		found = append(found, x)
	}
	return found, nil
}

// joinTeam connects to a room whose members have display names, and to a direct conversation.
func (p *play) joinTeam() {
	p.directory.members = []string{"bob", "boris", "u7", "sam1", "sam2"}
	p.directory.people = []wire.Profile{
		{User: "alice", Name: "Alice Ng"}, {User: "bob", Name: "Bob Lee"}, {User: "u7", Name: "Zoë Park"},
		{User: "sam1", Name: "Sam"}, {User: "sam2", Name: "sam"}, {User: "dan", Name: "Dan Ito"},
		{User: "bob:ci", Name: "Builds", IsBot: true},
	}
	p.join(room, dm)
}

// input returns the text in the input.
func (p *play) input() (text string) {
	p.look(func(m *model) { text = m.input.Value() })
	return text
}

func TestDisplayNamesAreShownEverywhere(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.convs[room.ID] = room
		p.joinTeam()
		hello := bob(room.ID, 1, "@u7, @Bob Lee, @ALICE: `@u7` a@u7")
		hello.Mentions = []string{"u7", "bob", "alice"}
		p.deliver(hello,
			by(bob(room.ID, 2, "me too"), "sam2", event.KindMessage, hello.ID()),
			by(bob(room.ID, 3, "green"), "bob:ci", event.KindMessage, event.ID{}),
			by(bob(room.ID, 4, "dan boris"), "bob", event.KindJoin, event.ID{}),
			by(bob(room.ID, 5, "owner u7"), "bob", event.KindRole, event.ID{}),
			by(bob(room.ID, 6, "banned dan"), "bob", event.KindSetting, event.ID{}))
		p.in.put(&wire.TypingNotice{Conv: room.ID, From: "u7"})
		p.do(tea.WindowSizeMsg{Width: 120, Height: 24})
		for _, want := range []string{
			"Bob Lee: @Zoë Park, @Bob Lee, @Alice Ng: `@u7` a@u7", "╭ Bob Lee: @Zoë Park", "sam (@sam2): me too",
			"Builds (bot): green", "Bob Lee added Dan Ito, boris", "Bob Lee made Zoë Park an owner",
			"Bob Lee banned Dan Ito", "Zoë Park is typing…",
		} {
			require.Contains(t, p.screen(), want)
		}
		p.enter("/members")
		require.Contains(t, p.screen(), "Zoë Park (@u7) · member · eu-west")
		p.enter("/search green")
		require.Contains(t, p.screen(), "#plans Builds (bot): green")
		p.keys("ctrl+k")
		p.enter("lee")
		require.Regexp(t, `│ Bob Lee +@bob\n`, p.screen())
		p.in.put(&wire.Profile{User: "bob", Name: "#plans\x1b[2J"})
		require.Contains(t, p.screen(), "›  #plans\ufffd[2J", "a name passes for neither a room nor a control sequence")
	})
}

func TestNameThatPassesForSomeoneElseShowsItsUsername(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.joinTeam()
		for _, name := range []string{
			"Bob\u200d Lee", "Bob Lee \ufe0f", "\u3164", "Sam (@sam1)", "＠dan", "#plans", "An administrator", "You",
		} {
			p.look(func(m *model) {
				m.learn(wire.Profile{User: "bob", Name: "Bob Lee"}, wire.Profile{User: "eve", Name: name})
				require.Equal(t, name+" (@eve)", m.name("eve"))
			})
		}
	})
}

func TestMembersAreRequestedOneAtATime(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.joinTeam()
		p.look(func(m *model) {
			m.handleEvent(by(bob(room.ID, 1, "dan"), "bob", event.KindJoin, event.ID{}))
			first := m.fetchRoster()
			require.NotNil(t, first)
			m.handleEvent(by(bob(room.ID, 2, "eve"), "bob", event.KindJoin, event.ID{}))
			require.Nil(t, m.fetchRoster())
			first().(answerMsg)(m)
			require.NotNil(t, m.fetchRoster(), "the first response may lack eve")
		})
	})
}

func TestProfilesAreRequestedAgainAfterAFailure(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.directory.failures = 1
		p.joinTeam()
		require.NotContains(t, p.screen(), "Bob Lee")
		<-time.After(retryPage)
		require.Contains(t, p.screen(), "Bob Lee")
	})
}

func TestTypedDisplayNamesMeanTheirUsers(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.joinTeam()
		for text, want := range map[string][]string{
			"@zoë park, @Bob Lee. @here": {"u7", "bob", event.MentionActive},
			"@Zoë Parker":                {"Zo"},
			"@Zoë Parkさん":                {"u7"},
			"`@Zoë Park`":                nil,
			"@Sam @sam":                  {"sam1", "sam2"},
			"@SAM":                       {"SAM"},
		} {
			p.enter(text)
			sent := p.takePosts()[0]
			require.Equal(t, text, sent.Text)
			require.Equal(t, want, sent.Mentions, text)
		}
		p.enter(`/remove "zoë park", @BORIS`)
		require.Equal(t, []string{"u7", "boris"}, p.named)
		require.Contains(t, p.screen(), "Removed Zoë Park, boris.")
		p.enter("/remove --keep-link @BORIS")
		require.Equal(t, []string{"boris", "keeping the link"}, p.named)
		p.enter(`/block "Bob Lee"`)
		require.True(t, p.blocked[dm.ID])
		p.enter("/remove Sam")
		require.Contains(t, p.screen(), "Several people have this name: Sam (@sam1), sam (@sam2).")
	})
}

func TestRevokedLinkIsAnnouncedWithDisplayNames(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.joinTeam()
		e := &event.Event{From: event.Administrator, Kind: event.KindSetting, Text: event.RevokedSetting("u7", "bob")}
		require.Equal(t, "Zoë Park's invite link was revoked because Bob Lee joined with it and has lost access",
			p.model.roomChangeText(e))
	})
}

func TestTabCompletesNamesAndCommands(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.joinTeam()
		p.deliver(by(bob(room.ID, 1, "hi"), "boris", event.KindMessage, event.ID{}))
		for typed, want := range map[string]string{
			"ask @par":       "ask @u7 ",
			"@Zoë P":         "@u7 ",
			"(@ro":           "(@room ",
			"@dan":           "@dan",
			"/unar":          "/unarchive ",
			"/add bob,da":    "/add bob,dan ",
			"/owner @zo":     "/owner u7 ",
			"/search from:z": "/search from:u7 ",
		} {
			p.write(typed)
			p.keys("tab")
			require.Equal(t, want, p.input())
			p.keys("ctrl+u")
		}

		p.write("@bo!")
		p.keys("ctrl+b", "tab")
		require.Equal(t, "@boris !", p.input(), "who wrote last comes first")
		require.Contains(t, p.screen(), "[boris] · Bob Lee (@bob)")
		p.keys("tab")
		require.Equal(t, "@bob !", p.input())
		p.do(tea.KeyPressMsg{Code: tea.KeyTab, Mod: tea.ModShift})
		require.Equal(t, "@boris !", p.input())
		p.write("hello")
		p.keys("tab")
		require.Contains(t, p.screen(), "r reply", "with nothing to complete, Tab selects a message")
	})
}

func TestOnlyBansAmongSettingsNameAUser(t *testing.T) {
	for text, want := range map[string][]string{
		event.BanSetting("bob", true):  {"alice", "bob"},
		event.BanSetting("bob", false): {"alice", "bob"},
		event.SettingPublic:            {"alice"},
		"confirmed member bob carol":   {"alice"},
		"confirmed owner bob":          {"alice"},
		"confirmed public":             {"alice"},
	} {
		require.Equal(t, want, namedIn(&event.Event{From: "alice", Kind: event.KindSetting, Text: text}), text)
	}
}

func TestFormerMemberHasTheNameFromAPage(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		hello := bob(room.ID, 1, "hello")
		p.logs[room.ID] = []*event.Event{hello}
		p.authors = []wire.Author{{User: "bob", Name: "Bob Lee"}}
		ticket := *room
		ticket.Head = event.Cursor{event.Pos(hello.ID())}
		p.join(&ticket)
		require.Contains(t, p.screen(), "Bob Lee: hello")

		p.in.put(&wire.Profile{User: "bob"})
		synctest.Wait()
		require.Contains(t, p.screen(), "bob: hello")
	})
}

func TestFormerMemberKeepsTheNameUntilItIsErased(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		hello := bob(room.ID, 1, "hello")
		p.logs[room.ID] = []*event.Event{hello}
		p.authors = []wire.Author{{User: "bob", Name: "Bob Lee"}}
		ticket := *room
		ticket.Head = event.Cursor{event.Pos(hello.ID())}
		p.join(&ticket)
		mentionLater := func(seq uint64) {
			time.Sleep(profileAge + time.Second) // virtual time
			e := bob(room.ID, seq, "where is he?")
			e.From, e.Mentions = "carol", []string{"bob"}
			p.in.put(e)
			synctest.Wait()
		}

		mentionLater(2)
		require.Contains(t, p.screen(), "Bob Lee: hello")

		p.authors = []wire.Author{{User: "bob"}}
		mentionLater(3)
		require.Contains(t, p.screen(), "bob: hello")
	})
}
