package history

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/event"
)

const testRoundTrip = 100 * time.Millisecond

// crossLink reads a page over a link of some speed, and returns for how long the page has occupied it.
func crossLink(t *testing.T, p *pacer, bytesPerSecond int) (transfer time.Duration) {
	_, err := p.read(t.Context(), testRoundTrip, func(_ context.Context, maxBytes int) (Page, error) {
		e := &event.Event{}
		e.Text = strings.Repeat(".", maxBytes-e.Size())
		transfer = time.Duration(maxBytes) * time.Second / time.Duration(bytesPerSecond)
		time.Sleep(testRoundTrip + transfer) // virtual time
		return Page{Events: []*event.Event{e}}, nil
	})
	require.NoError(t, err)
	return transfer
}

func TestPagesFollowTheSpeedOfTheLink(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		p := newPacer()
		for _, speed := range []int{20_000, 1_000_000, 50_000} {
			crossLink(t, p, speed)
			start := time.Now()
			var busy, last time.Duration
			for range 20 {
				last = crossLink(t, p, speed)
				busy += last
				require.LessOrEqual(t, last, targetTransfer)
			}
			require.InEpsilon(t, targetTransfer, last, 0.01)
			require.Less(t, busy, time.Since(start)/2)
		}

		time.Sleep(time.Minute) // virtual time
		require.Equal(t, minPacedBytes, p.nextSize(), "the route may have changed")
	})
}

func TestPageThatHangsGivesUpItsTurn(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		p := newPacer()
		go func() {
			_, _ = p.read(t.Context(), 0, func(ctx context.Context, _ int) (Page, error) {
				<-ctx.Done()
				return Page{}, ctx.Err()
			})
		}()
		synctest.Wait()

		start := time.Now()
		transfer := crossLink(t, p, 20_000)
		require.Equal(t, regionPatience+testRoundTrip+transfer, time.Since(start))
	})
}
