package history

import (
	"context"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/event"
)

const pacedRoundTrip = 100 * time.Millisecond

// pacedLink is a link with one queue, in virtual time.
type pacedLink struct {
	bytesPerSecond int
	roomBytes      int           // bounds a page
	work           time.Duration // that a page takes at its source

	mu           sync.Mutex
	busyUntil    time.Time
	longestQueue time.Duration
	sent         int
}

func (l *pacedLink) readPage(_ context.Context, maxBytes int) (timedPage, error) {
	size := min(maxBytes, l.roomBytes)
	time.Sleep(l.work) // virtual time

	l.mu.Lock()
	queue := max(time.Until(l.busyUntil), 0) + time.Duration(size)*time.Second/time.Duration(l.bytesPerSecond)
	l.busyUntil = time.Now().Add(queue)
	l.longestQueue = max(l.longestQueue, queue)
	l.sent += size
	l.mu.Unlock()

	time.Sleep(queue + pacedRoundTrip) // virtual time
	events := []*event.Event{{Text: strings.Repeat(".", size)}}
	return timedPage{Page{Events: events}, l.work}, nil
}

// backfill has some shards read pages for a minute, and returns their bytes per second.
func (l *pacedLink) backfill(t *testing.T, p *pacer, shards int) int {
	var reading sync.WaitGroup
	start := time.Now()
	for range shards {
		reading.Go(func() {
			for time.Since(start) < time.Minute {
				_, err := p.read(t.Context(), pacedRoundTrip, l.readPage)
				assert.NoError(t, err)
			}
		})
	}

	reading.Wait()
	return int(float64(l.sent) / time.Since(start).Seconds())
}

func TestBackfillsFillALinkWithoutALongQueue(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		p := newPacer()
		for _, shards := range []int{1, 16} {
			for _, speed := range []int{1_000_000, 20_000} {
				l := &pacedLink{bytesPerSecond: speed, roomBytes: 1 << 20}
				require.Greater(t, l.backfill(t, p, shards), speed*2/3)
				require.Less(t, l.longestQueue, 2*targetDelay)
				time.Sleep(time.Minute) // virtual time, in which the route changes
			}
		}
	})
}

func TestSmallRoomsAreBackfilledSideBySide(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		l := &pacedLink{bytesPerSecond: 10_000_000, roomBytes: 100}
		roomsPerRoundTrip := float64(l.backfill(t, newPacer(), 16)/l.roomBytes) * pacedRoundTrip.Seconds()
		require.Greater(t, roomsPerRoundTrip, 14.0)
	})
}

func TestSlowSourceIsNoNarrowLink(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		l := &pacedLink{bytesPerSecond: 10_000_000, roomBytes: 1 << 20, work: time.Second}
		require.Greater(t, l.backfill(t, newPacer(), 1), 500_000)
	})
}

func TestPageThatHangsGivesUpItsPartOfTheWindow(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		p := newPacer()
		go func() {
			_, _ = p.read(t.Context(), 0, func(ctx context.Context, _ int) (timedPage, error) {
				<-ctx.Done()
				return timedPage{}, ctx.Err()
			})
		}()
		synctest.Wait()

		start := time.Now()
		_, err := p.read(t.Context(), 0, (&pacedLink{bytesPerSecond: 1}).readPage)
		require.NoError(t, err)
		require.Equal(t, pacedStall+pacedRoundTrip, time.Since(start))
	})
}
