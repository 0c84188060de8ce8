package sendqueue

import (
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/event"
)

// However many clients stall, their queues stay within the budget: pages shrink, and the longest queues end.
func TestQueuesShareOneBudget(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		const size = 100 << 10
		g := newTestGroup(256)
		g.Budget = 10 * size
		page := &wire.Page{Events: []*event.Event{{Text: strings.Repeat("x", size)}}}
		stall := func(pages int) (*Queue, *recorder) {
			c := &recorder{isStalled: make(chan struct{})}
			t.Cleanup(func() { c.CloseWith(wire.CloseGoingAway, "") })
			q := newTestQueue(t, g, "ann", c)
			for range pages {
				q.Send(page)
			}
			return q, c
		}
		short, shortClient := stall(2)
		require.Equal(t, wire.PageBytes, g.PageBytes())
		require.True(t, short.HasSpaceForReplay())
		long, longClient := stall(9)
		require.Equal(t, queueShare, g.PageBytes())
		require.False(t, short.HasSpaceForReplay())
		require.True(t, newTestQueue(t, g, "ben", &recorder{}).HasSpaceForReplay(), "who reads is served")

		closes := func() [2]int {
			synctest.Wait()
			g.EnforceBudget(slices.Values([]*Queue{short, long}), time.Now())
			synctest.Wait()
			_, _, ofShort := shortClient.counts()
			_, _, ofLong := longClient.counts()
			return [2]int{ofShort, ofLong}
		}
		require.Zero(t, closes(), "nobody is stalled yet")
		time.Sleep(StallTimeout) // virtual time
		require.Equal(t, [2]int{0, wire.CloseSlowReader}, closes())
		require.Equal(t, wire.PageBytes, g.PageBytes())
		shortClient.CloseWith(wire.CloseGoingAway, "")
		synctest.Wait()
		require.Zero(t, g.Charged())
	})
}

// Every large answer counts toward the budget, and so do the events of a large room that only a stalled client still needs.
func TestBudgetCountsAllThatAQueueKeeps(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		const size = 100 << 10
		g, c := newTestGroup(256), &recorder{isStalled: make(chan struct{})}
		q, large := newTestQueue(t, g, "ann", c), &event.Event{Text: strings.Repeat("x", size)}
		q.Push(NewResponse(&wire.Found{Results: []wire.FoundMessage{{Event: large}}}))
		synctest.Wait()
		answer := g.Charged()
		require.Greater(t, answer, int64(size))
		q.PushEvent(&Message{Event: large, IsPaced: true, QueuedAt: time.Now()})
		require.Equal(t, answer, g.Charged(), "all members share it")
		time.Sleep(StallTimeout) // virtual time
		q.PushEvent(&Message{Event: large, IsPaced: true, QueuedAt: time.Now()})
		require.Greater(t, g.Charged(), answer+size)
		c.CloseWith(wire.CloseGoingAway, "")
		synctest.Wait()
		require.Zero(t, g.Charged())
	})
}

func TestStalledWelcomesStayWithinTheBudget(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		const size = 100 << 10
		g := newTestGroup(256)
		g.Budget = size
		signIn := func(c Client) (*Queue, time.Duration) {
			q, began := newTestQueue(t, g, "ann", c), time.Now()
			q.Push(NewWelcome(&wire.Welcome{Conversations: []*wire.Conversation{{Topic: strings.Repeat("x", size)}}}))
			q.WaitForBudget()
			return q, time.Since(began)
		}

		stalled, waited := signIn(&recorder{isStalled: make(chan struct{})})
		require.Equal(t, StallTimeout, waited)
		_, waited = signIn(&recorder{})
		require.LessOrEqual(t, waited, budgetCheckInterval, "a client that reads doesn't wait for others")

		g.EnforceBudget(slices.Values([]*Queue{stalled}), time.Now())
		require.Zero(t, g.Charged())
	})
}

func TestRelayedFramesCountTowardTheBudget(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		g, c := newTestGroup(256), &recorder{isStalled: make(chan struct{})}
		g.Budget = 100 << 10
		batch, log := []*Message{Encoded(make([]byte, g.Budget))}, slog.New(slog.DiscardHandler)
		require.NoError(t, g.WriteRelayed(&recorder{}, batch, log))
		require.Zero(t, g.Charged())

		time.AfterFunc(StallTimeout, func() { g.EnforceBudget(slices.Values([]*Queue{}), time.Now()) })
		require.Error(t, g.WriteRelayed(c, batch, log))
		_, _, code := c.counts()
		require.Equal(t, wire.CloseSlowReader, code)
		require.Zero(t, g.Charged())
	})
}
