package history

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/event"
)

func TestNoBackfillHoldsUpAnother(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		hung, endless, wanted := event.NewRoom(), event.NewRoom(), event.NewRoom()
		done := make(chan struct{})
		queue := newBackfillQueue(t.Context(), func(ctx context.Context, task backfill) (bool, error) {
			switch task.conv {
			case hung:
				<-ctx.Done()
				return false, ctx.Err()
			case endless:
				return retry.Sleep(ctx, time.Second), nil
			case wanted:
				close(done)
				return false, nil
			}
			retry.Sleep(ctx, time.Minute)
			return false, errors.New("timed out")
		})
		t.Cleanup(queue.wait)

		queue.add(backfill{hung, requested}, "bb")
		queue.add(backfill{endless, requested}, "cc")
		for range 20 {
			queue.add(backfill{event.NewRoom(), requested}, "cc")
		}
		time.Sleep(time.Hour) // virtual time
		require.ErrorContains(t, queue.errOf(requested), "(failing conversations: 21)")

		for range 20 {
			queue.add(backfill{event.NewRoom(), inBackground}, "cc")
		}
		added := time.Now()
		queue.add(backfill{wanted, requested}, "cc")
		<-done
		require.LessOrEqual(t, time.Since(added), 2*time.Second, "it waits only for pages of the endless one")
	})
}

func TestFailedBackfillIsRetriedUntilItSucceeds(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		conv, steps := event.NewRoom(), 0
		queue := newBackfillQueue(t.Context(), func(context.Context, backfill) (bool, error) {
			steps++
			if steps <= 3 {
				return false, errors.New("unreachable")
			}
			return steps < 5, nil
		})

		queue.add(backfill{conv, requested}, "bb")
		queue.add(backfill{conv, requested}, "bb")
		queue.wait()

		require.Equal(t, 5, steps)
		require.NoError(t, queue.errOf(requested))
		require.False(t, queue.has(backfill{conv, requested}))
	})
}

func TestBackfillFailsOnceItMakesNoProgress(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		hangsAt := time.Now().Add(time.Hour)
		queue := newBackfillQueue(t.Context(), func(ctx context.Context, _ backfill) (bool, error) {
			for time.Now().Before(hangsAt) && retry.Sleep(ctx, time.Minute) {
				progress.Report(ctx)
			}
			<-ctx.Done()
			return false, ctx.Err()
		})
		t.Cleanup(queue.wait)

		queue.add(backfill{event.NewRoom(), requested}, "bb")
		time.Sleep(time.Hour) // virtual time
		require.NoError(t, queue.errOf(requested))
		time.Sleep(5 * time.Minute) // virtual time
		require.ErrorIs(t, queue.errOf(requested), context.DeadlineExceeded)
	})
}

func TestBackfillThatIsAddedDuringItsLastStepGetsAnother(t *testing.T) {
	steps := 0
	var queue *backfillQueue
	queue = newBackfillQueue(t.Context(), func(_ context.Context, task backfill) (bool, error) {
		steps++
		if steps == 1 {
			queue.add(task, "bb")
		}
		return false, nil
	})

	queue.add(backfill{event.NewRoom(), inBackground}, "bb")
	queue.wait()
	require.Equal(t, 2, steps)
}
