package hub

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/event"
)

// slowClient takes a second for each write.
type slowClient struct{ recorder }

func (*slowClient) Write([]*sendqueue.Message) error {
	time.Sleep(time.Second) // virtual time
	return nil
}

func TestResumeLeavesOutOnlyTheWaitForTheClient(t *testing.T) {
	for name, c := range map[string]struct {
		budget     int64
		clientWait time.Duration
	}{
		"enough memory": {budget: sendqueue.DefaultBudget, clientWait: time.Second},
		"low on memory": {budget: 1},
	} {
		t.Run(name, func(t *testing.T) {
			clocktest.Bubble(t, func(t *testing.T) {
				h, resumed := newTestHub(), make(chan time.Duration, 1)
				h.cfg.Queues.Budget, h.isLost[0] = c.budget, true
				s := newTestSubscriber(t, h, "ann", &slowClient{}, false)
				s.resume.onEnd = func(clientWait time.Duration) { resumed <- clientWait }
				s.setPositionLocked(event.Conv{}, &replayPosition{isBehind: true})
				s.queue.ReservePage()
				s.queue.PushPage([]*event.Event{{Text: strings.Repeat("x", 32<<10)}}) // fills the window
				s.startReplay()
				time.Sleep(5 * time.Second) // virtual time
				require.Empty(t, resumed, "the rest can't be read yet")

				h.mu.Lock()
				clear(s.positions)
				h.mu.Unlock()
				s.startReplay()
				require.Equal(t, c.clientWait, <-resumed)
			})
		})
	}
}

func TestResumeIsReportedOnceIfTheClientLeavesFirst(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var waits []time.Duration
		s := newTestSubscriber(t, newTestHub(), "ann", &recorder{}, false)
		s.resume = resume{onEnd: func(wait time.Duration) { waits = append(waits, wait) }, waitingSince: time.Now()}
		time.Sleep(3 * time.Second) // virtual time
		s.Close()
		s.Close()
		require.Equal(t, []time.Duration{3 * time.Second}, waits)
	})
}
