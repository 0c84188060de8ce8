package sendqueue

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/event"
)

// bufferedLink is a CheckpointClient behind a narrow link with an unlimited buffer.
type bufferedLink struct {
	recorder
	kbits     int // per second
	roundTrip time.Duration
	isSilent  bool // it reports no checkpoint

	// Guarded by recorder.mu.
	emptyAt time.Time     // when the buffer will be empty
	longest time.Duration // the most that it has held
}

func (l *bufferedLink) timeFor(bytes int) time.Duration {
	return time.Duration(bytes) * 8 * time.Millisecond / time.Duration(l.kbits)
}

func (l *bufferedLink) Write(batch []*Message) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	backlog := max(0, time.Until(l.emptyAt))
	for _, m := range batch {
		backlog += l.timeFor(m.size())
	}
	l.emptyAt, l.longest = time.Now().Add(backlog), max(l.longest, backlog)
	return nil
}

func (l *bufferedLink) Checkpoint(onReached func()) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.isSilent {
		time.AfterFunc(time.Until(l.emptyAt)+l.roundTrip, onReached)
	}
	return nil
}

// replay queues a number of bytes as the hub does, and returns when they are written.
func replay(q *Queue, bytes int) {
	e, done := &event.Event{Text: strings.Repeat("x", 800)}, make(chan struct{})
	var mu sync.Mutex
	q.OnSpace(func() {
		mu.Lock()
		defer mu.Unlock()
		for bytes > 0 && q.HasSpaceForReplay() {
			n := q.ReservePage() / e.Size()
			q.PushPage(slices.Repeat([]*event.Event{e}, n))
			bytes -= n * e.Size()
			if bytes <= 0 {
				close(done)
			}
		}
	})
	q.startReplay()
	<-done
	synctest.Wait()
}

func TestReplayKeepsALinkBusyAndItsBufferShort(t *testing.T) {
	for _, kbits := range []int{128, 400, 10_000} {
		for _, roundTrip := range []time.Duration{time.Millisecond, 600 * time.Millisecond} {
			t.Run(fmt.Sprint(kbits, " kbit at ", roundTrip), func(t *testing.T) {
				clocktest.Bubble(t, func(t *testing.T) {
					link, start := &bufferedLink{kbits: kbits, roundTrip: roundTrip}, time.Now()
					replay(newTestQueue(t, newTestGroup(256), "ann", link), 60*kbits*1000/8)
					require.Less(t, link.emptyAt.Sub(start), 66*time.Second)
					require.Less(t, link.longest, 2*time.Second)
				})
			})
		}
	}
}

// Reads from another region may be so slow that only one page is ever on its way.
func TestPagesGrowForAFastClientIfReadsAreSlow(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		link := &bufferedLink{kbits: 100_000, roundTrip: 200 * time.Millisecond}
		q := newTestQueue(t, newTestGroup(256), "ann", link)
		for range 10 {
			q.PushPage([]*event.Event{{Text: strings.Repeat("x", q.ReservePage())}})
			time.Sleep(time.Second) // virtual time
		}
		require.Greater(t, q.ReservePage(), 32<<10)
	})
}

func TestReplayWaitsOnceForAClientThatAnswersNoPings(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		start := time.Now()
		replay(newTestQueue(t, newTestGroup(256), "ann", &bufferedLink{kbits: 400, isSilent: true}), 4*maxWindow)
		require.Equal(t, checkpointTimeout, time.Since(start))
	})
}

func TestFailedReadsDoNotUseUpTheWindow(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		q, start := newTestQueue(t, newTestGroup(256), "ann", &bufferedLink{kbits: 8000}), time.Now()
		for range 2 * windowPages {
			q.ReservePage()
		}
		replay(q, 1_000_000)
		require.Less(t, time.Since(start), time.Second)
	})
}

func TestReplayLeavesTheQueueOpenForLiveEvents(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		q := newTestQueue(t, newTestGroup(2), "ann", &recorder{})
		q.isWriting = true // as if the client did not read
		q.ReservePage()
		q.PushPage([]*event.Event{{}, {}, {}})
		require.False(t, q.HasSpaceForReplay())
		for _, fits := range []bool{true, true, false} {
			require.Equal(t, fits, q.PushEvent(numbered(1)))
		}
	})
}
