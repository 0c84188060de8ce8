package history_test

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
	"github.com/parley-chat/parley/region/history"
)

func TestNoBackfillHoldsUpAnother(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		hung, endless, wanted := event.NewRoom(), event.NewRoom(), event.NewRoom()
		done := make(chan struct{})
		queue := history.NewBackfillQueue(func(ctx context.Context, conv event.Conv) (bool, error) {
			switch conv {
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
		ctx, cancel := context.WithCancel(t.Context())
		defer queue.Wait()
		defer cancel()

		queue.Add(ctx, hung, "bb")
		queue.Add(ctx, endless, "cc")
		for range 20 {
			queue.Add(ctx, event.NewRoom(), "cc")
		}
		time.Sleep(time.Hour) // virtual time
		require.ErrorContains(t, queue.Err(), "(failing conversations: 21)")

		added := time.Now()
		queue.Add(ctx, wanted, "cc")
		<-done
		require.LessOrEqual(t, time.Since(added), 2*time.Second, "it waits only for pages of the endless one")
	})
}

func TestFailedBackfillIsRetriedUntilItSucceeds(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		conv, steps := event.NewRoom(), 0
		queue := history.NewBackfillQueue(func(context.Context, event.Conv) (bool, error) {
			steps++
			if steps <= 3 {
				return false, errors.New("unreachable")
			}
			return steps < 5, nil
		})

		queue.Add(t.Context(), conv, "bb")
		queue.Add(t.Context(), conv, "bb")
		queue.Wait()

		require.Equal(t, 5, steps)
		require.NoError(t, queue.Err())
		require.False(t, queue.Has(conv))
	})
}

func TestBackfillFailsOnceItMakesNoProgress(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		hangsAt := time.Now().Add(time.Hour)
		queue := history.NewBackfillQueue(func(ctx context.Context, _ event.Conv) (bool, error) {
			for time.Now().Before(hangsAt) && retry.Sleep(ctx, time.Minute) {
				progress.Report(ctx)
			}
			<-ctx.Done()
			return false, ctx.Err()
		})
		t.Cleanup(queue.Wait)

		queue.Add(t.Context(), event.NewRoom(), "bb")
		time.Sleep(time.Hour) // virtual time
		require.NoError(t, queue.Err())
		time.Sleep(5 * time.Minute) // virtual time
		require.ErrorIs(t, queue.Err(), context.DeadlineExceeded)
	})
}
