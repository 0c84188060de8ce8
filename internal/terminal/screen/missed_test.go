package screen

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// settle lets the virtual time pass after which new messages on the screen count as seen.
func settle() {
	synctest.Wait()
	<-time.After(2 * settleTime)
	synctest.Wait()
}

// written returns the messages from..to of a region, one per second from the given second after noon.
func written(region string, from, to, second int) (out []*event.Event) {
	noon := time.Date(1999, 12, 31, 12, 0, second-from, 0, time.UTC)
	for seq := from; seq <= to; seq++ {
		e := bob(room.ID, uint64(seq), fmt.Sprintf("%s says %d.", region, seq))
		e.Origin, e.Stamp = region+".a", event.Stamp{TS: noon.Add(time.Duration(seq) * time.Second).UnixMilli()}
		out = append(out, e)
	}
	return out
}

// cursor covers events of us-east and eu-west.
func cursor(us, eu uint64) event.Cursor {
	return event.Cursor(nil).With("us-east.a", us).With("eu-west.a", eu)
}

// store adds events to the room's log, in their order.
func (p *play) store(events ...*event.Event) {
	p.fake.mu.Lock()
	defer p.fake.mu.Unlock()
	p.logs[room.ID] = slices.SortedFunc(slices.Values(slices.Concat(p.logs[room.ID], events)), event.Order)
}

// arrive stores events, and delivers them one at a time, as a link does.
func (p *play) arrive(events ...*event.Event) {
	p.store(events...)
	for _, e := range events {
		p.in.put(e)
		synctest.Wait()
	}
	settle()
}

// joinAt connects to the room with a read mark.
func (p *play) joinAt(read, head event.Cursor) {
	about := *room
	about.Read, about.Head = read, head
	p.join(&about)
}

// mark returns the latest read mark that was sent.
func (p *play) mark() event.Cursor {
	synctest.Wait()
	if len(p.marks) == 0 {
		return nil
	}
	return p.marks[len(p.marks)-1]
}

func TestLateMessagesHoldBackTheirOriginUntilSeen(t *testing.T) {
	for name, local := range map[string]int{"among the loaded messages": 45, "before them": 300} {
		t.Run(name, func(t *testing.T) {
			perform(t, Config{}, func(t *testing.T, p *play) {
				n := uint64(local)
				p.store(written("us-east", 1, local, 0)...)
				p.joinAt(cursor(n, 0), cursor(n, 0))
				p.arrive(written("eu-west", 1, 2, 1)...)
				p.arrive(append(written("eu-west", 3, 3, 400), written("us-east", local+1, local+1, 401)...)...)
				p.keys("pgup", "end")
				require.Regexp(t, `›# plans +2 │ ↑ 2 earlier messages arrived +Ctrl-O jump · Esc dismiss`, p.screen())
				require.Equal(t, cursor(n+1, 0), p.mark())

				p.keys("ctrl+o")
				require.Regexp(t, `New messages.*\n.*eu-west says 1\. +delayed · eu-west\n.*us-east says 2\.`, p.screen())
				require.NotContains(t, p.screen(), "earlier")
				require.Equal(t, cursor(n+1, 3), p.mark())
				p.keys("end")
				require.Regexp(t, `eu-west says 3\. +eu-west\n`, p.screen())
			})
		})
	}
}

func TestLateMessagesSurviveARestartAndEnd(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.store(written("us-east", 1, 300, 0)...)
		p.store(slices.Concat(written("eu-west", 1, 1, 5), written("eu-west", 2, 2, 100))...)
		p.joinAt(cursor(200, 0), cursor(300, 2))
		require.Regexp(t, `eu-west says 1\. +delayed`, p.screen(), "the room opens at its first unread message")
		require.Equal(t, cursor(200, 1), p.mark())
		p.keys("end")
		require.Contains(t, p.screen(), "1 earlier message arrived")
		require.Equal(t, cursor(300, 1), p.mark(), "End skips only the messages that aren't late")
		p.keys("esc")
		require.Regexp(t, `›# plans +│`, p.screen())
		require.Equal(t, cursor(300, 2), p.mark())
	})
}

// giveUpBacklogs makes conversations open from their newest page, as after a backlog that has timed out.
func (p *play) giveUpBacklogs() { p.look(func(m *model) { m.backlogGivenUpAt = time.Now() }) }

func TestBacklogOfTwoRegionsIsNotLate(t *testing.T) {
	for backlog, want := range map[int]string{150: "us-east says 1.", 1500: "1000+ new messages"} {
		t.Run(fmt.Sprint(backlog), func(t *testing.T) {
			perform(t, Config{}, func(t *testing.T, p *play) {
				if backlog > maxUnread {
					p.giveUpBacklogs()
				}
				p.store(slices.Concat(written("us-east", 1, backlog, 0), written("eu-west", 1, 1, backlog))...)
				p.joinAt(nil, cursor(uint64(backlog), 1))
				require.Contains(t, p.screen(), want)
				require.NotRegexp(t, "earlier|delayed", p.screen())
				require.Zero(t, p.mark().Get("eu-west.a"))
			})
		})
	}
}

func TestMessagesThatRushPastStayUnread(t *testing.T) {
	for name, away := range map[string]tea.Msg{"in a burst": tea.FocusMsg{}, "without the focus": tea.BlurMsg{}} {
		t.Run(name, func(t *testing.T) {
			perform(t, Config{}, func(t *testing.T, p *play) {
				p.join(room)
				p.do(away)
				p.arrive(written("eu-west", 1, 30, 0)...)
				p.do(tea.FocusMsg{})
				p.enter("sending reads nothing")
				p.arrive(echo(p.takePosts()[0].Send, 1))
				require.Contains(t, p.screen(), "↑ 11 new messages above")
				require.Empty(t, p.marks)
				p.keys("pgup")
				require.Equal(t, cursor(1, 30), p.mark())
			})
		})
	}
}

func TestOnlyMessagesThatCanBeSeenHoldBackTheMark(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		local, late := written("us-east", 1, 40, 0), written("eu-west", 1, 6, 1)
		p.store(local...)
		p.joinAt(cursor(40, 0), cursor(40, 0))
		by(late[0], "bob", event.KindReaction, local[0].ID())
		late[1].From = "alice"
		late[2].Key = local[2].Key
		by(late[4], "bob", event.KindDelete, late[3].ID())
		late[5].Mentions = []string{"alice"}
		p.arrive(late...)
		require.Contains(t, p.screen(), "1 earlier message arrived @")
		require.Equal(t, cursor(40, 5), p.mark())
		p.in.put(&wire.MarkNotice{Conv: room.ID, From: "alice", Upto: cursor(40, 6)})
		require.NotContains(t, p.screen(), "earlier", "another device has read it")
	})
}

func TestLongBacklogThatIsGivenUpIsNeitherLoadedNorMarkedRead(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.giveUpBacklogs()
		p.store(written("eu-west", 1, 1500, 0)...)
		p.joinAt(nil, cursor(0, 1500))
		require.Contains(t, p.screen(), "1000+ new messages")
		require.Contains(t, p.screen(), "eu-west says 1500.")
		require.Empty(t, p.marks)
		p.keys("esc")
		require.Equal(t, cursor(0, 1500), p.mark())
	})
}

func TestTrimmingLateEventsLeavesNoHole(t *testing.T) {
	th, page := newConversation(room.ID), written("us-east", 51, 60, 50)
	th.addEarlierPage(page, true)
	for _, e := range written("eu-west", 1, 5, 0) {
		th.addDelivered(e, "alice")
	}
	th.trim(12)
	require.Equal(t, page[0].ID(), th.oldest, "the next page fills the hole after the late events")
}

func TestMissedMentionFollowsItsEdit(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.store(written("us-east", 1, 40, 0)...)
		p.joinAt(cursor(40, 0), cursor(40, 0))
		late := written("eu-west", 1, 3, 1)
		by(late[1], late[0].From, event.KindEdit, late[0].ID())
		by(late[2], late[0].From, event.KindEdit, late[0].ID())
		late[1].Mentions = []string{"alice"}

		p.arrive(late[:2]...)
		require.Contains(t, p.screen(), "1 earlier message arrived @")
		p.arrive(late[2])
		require.NotContains(t, p.screen(), "arrived @")
	})
}
