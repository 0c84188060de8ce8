package screen

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// outage is a fake whose database is silent, so that the events up to a number are unavailable.
type outage struct {
	*fake
	upto    atomic.Uint64
	waiting atomic.Int32 // requests that the server has yet to fail
}

func (p *play) beginOutage(upto uint64) *outage {
	o := &outage{fake: p.fake}
	o.upto.Store(upto)
	p.look(func(m *model) { m.client = o })
	return o
}

// awaitRetry lets the virtual time pass in which a request fails and is repeated.
func awaitRetry() { <-time.After(2*slowestFailure + 2*longestRetry) }

func (o *outage) end() {
	o.upto.Store(0)
	awaitRetry()
}

func (o *outage) isOld(e *event.Event) bool { return e.Seq <= o.upto.Load() }

func (o *outage) History(ctx context.Context, h wire.History) (*wire.Page, error) {
	page, err := o.fake.History(ctx, h)
	recent := slices.DeleteFunc(slices.Clone(page.Events), o.isOld)
	switch {
	case len(recent) == len(page.Events):
		return page, err
	case len(recent) > 0 && !h.Onward:
		page.Events, page.More, page.OlderUnavailable = recent, true, true
		return page, err
	}

	o.waiting.Add(1)
	time.AfterFunc(slowestFailure, func() { o.waiting.Add(-1) })
	select {
	case <-time.After(slowestFailure):
		return nil, &wire.Error{Code: wire.CodeUnavailable, Reason: wire.ReasonHistory}
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (o *outage) Search(ctx context.Context, q wire.Search) (*wire.Found, error) {
	found, err := o.fake.Search(ctx, q)
	found.Results = slices.DeleteFunc(found.Results, func(r wire.FoundMessage) bool { return o.isOld(r.Event) })
	found.Incomplete = o.upto.Load() > 0
	return found, err
}

func TestUnavailableBacklogShowsTheNewestMessagesAndStaysUnread(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.store(written("eu-west", 1, 100, 1)...)
		o := p.beginOutage(95)
		p.joinAt(cursor(0, 10), cursor(0, 100))
		<-time.After(2 * backlogTimeout)
		require.Regexp(t, `Older messages are temporarily unavailable.\n(.*\n){2}.*says 96`, p.screen())

		awaitRetry()
		p.keys("end")
		require.Contains(t, p.screen(), unreadUnavailable)

		o.end()
		require.Regexp(t, `(?s)new messages above.*says 95.*says 100`, p.screen())
		require.NotContains(t, p.screen(), "unavailable")
		require.Empty(t, p.mark())
	})
}

func TestScrollingBackToUnavailableMessagesSaysSo(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.store(written("eu-west", 1, 100, 1)...)
		p.joinAt(cursor(0, 100), cursor(0, 100))
		o := p.beginOutage(50)
		p.keys("home")
		awaitRetry()
		require.Contains(t, p.screen(), "Older messages are temporarily unavailable.")

		o.end()
		require.Regexp(t, `says 50.*\n.*says 51`, p.screen())
	})
}

// lateOutage is an outage in which the region still has an event that sorts before all others.
type lateOutage struct {
	*outage
	late *event.Event
}

func (o lateOutage) History(ctx context.Context, h wire.History) (*wire.Page, error) {
	if h.LocalOnly {
		return &wire.Page{Conv: h.Conv, Current: true, Events: []*event.Event{o.late}}, nil
	}
	return o.outage.History(ctx, h)
}

func TestLateMessageIsShownAboveUnavailableOnes(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		late := written("us-east", 1, 1, 1)[0]
		late.Text = "arrived late"
		p.store(late)
		p.store(written("eu-west", 1, 6, 10)...)
		o := p.beginOutage(4)
		p.look(func(m *model) { m.client = lateOutage{o, late} })
		p.joinAt(cursor(1, 6), cursor(1, 6))
		require.Regexp(t, `(?s)arrived late.*Some messages are temporarily unavailable.*says 5`, p.screen())

		o.end()
		require.Regexp(t, `(?s)arrived late.*says 1.*says 6`, p.screen())
		require.Equal(t, 1, strings.Count(p.screen(), "arrived late"))
	})
}

func TestEndDoesNotSkipTheUnavailableRestOfABacklog(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.joinBacklog()
		p.beginOutage(540)
		p.keys(slices.Repeat([]string{"pgdown"}, 10)...)
		awaitRetry()
		require.Contains(t, p.screen(), "The next messages are temporarily unavailable.")

		p.keys("end")
		require.Contains(t, p.screen(), "says 550.")
		require.Less(t, p.mark().Get("eu-west.a"), uint64(200))
	})
}

func TestStalledConversationShowsNewMessagesAndItsHole(t *testing.T) {
	for name, upto := range map[string]uint64{"some missed messages are recent": 103, "all are old": 104} {
		t.Run(name, func(t *testing.T) {
			perform(t, Config{}, func(t *testing.T, p *play) {
				all := written("eu-west", 1, 105, 1)
				p.store(all[:100]...)
				p.joinAt(cursor(0, 100), cursor(0, 100))

				o := p.beginOutage(upto)
				p.store(all[100:104]...)
				p.joinAt(cursor(0, 100), cursor(0, 104))
				p.in.put(stallMsg{room.ID, true})
				awaitRetry()
				p.store(all[104])
				p.in.put(earlyMsg{all[104]})
				hole := `says 100.*\n.*Some messages are temporarily unavailable.\n.*` + all[upto].Text
				require.Regexp(t, hole, p.screen())
				require.Contains(t, p.screen(), "says 105")
				awaitRetry()
				require.Empty(t, p.mark())

				for _, e := range all[100:] {
					p.in.put(e)
				}
				p.in.put(stallMsg{room.ID, false})
				o.end()
				for _, e := range all[99:] {
					require.Equal(t, 1, strings.Count(p.screen(), e.Text), e.Text)
				}
				require.NotRegexp(t, "unavailable|delayed", p.screen())
				require.Equal(t, cursor(0, 105), p.mark())
			})
		})
	}
}

func TestBrowsingInAnOutageLeavesRequestSlotsFree(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		var rooms []*wire.Conversation
		for i := range byte(10) {
			about := *room
			about.ID, about.Head = event.Conv{i + 1}, cursor(0, 100)
			p.logs[about.ID] = written("eu-west", 1, 100, 1)
			rooms = append(rooms, &about)
		}
		o := p.beginOutage(95)
		p.join(rooms...)
		<-time.After(2 * backlogTimeout)

		for range rooms {
			p.keys("alt+down")
			require.Contains(t, p.screen(), "says 100")
		}
		require.EqualValues(t, maxRetries+1, o.waiting.Load())
	})
}

func TestOpenSearchResultsFillIn(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		p.store(written("eu-west", 1, 2, 1)...)
		p.join(room)
		o := p.beginOutage(1)
		p.enter("/search says")
		require.Regexp(t, `(?s)says 2.*can't be searched`, p.screen())

		o.end()
		require.Contains(t, p.screen(), "says 1")
		require.NotContains(t, p.screen(), "can't be searched")
	})
}
