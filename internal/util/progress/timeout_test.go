package progress_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/internal/util/progress"
)

func TestProgressRestartsAllEnclosingTimeouts(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		outer, cancelOuter := progress.WithTimeout(t.Context(), 2*time.Second)
		defer cancelOuter()
		inner, cancelInner := progress.WithTimeout(outer, 3*time.Second)
		defer cancelInner()
		derived, cancel := context.WithCancel(inner)
		defer cancel()
		start := time.Now()
		for range 10 {
			time.Sleep(time.Second) // virtual time
			progress.Report(derived)
		}
		<-derived.Done()
		require.Equal(t, 12*time.Second, time.Since(start))
		for _, ctx := range []context.Context{outer, inner, derived} {
			require.Equal(t, context.DeadlineExceeded, ctx.Err())
			require.Equal(t, context.DeadlineExceeded, context.Cause(ctx))
		}
	})
}

func TestAFixedDeadlineHoldsDespiteProgress(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		fixed, cancel := context.WithTimeout(t.Context(), 2500*time.Millisecond)
		defer cancel()
		ctx, timer := progress.WithTimer(fixed, 2*time.Second)
		defer timer.Cancel()
		for range 3 {
			progress.Report(ctx)
			time.Sleep(time.Second) // virtual time
		}
		require.Equal(t, context.DeadlineExceeded, ctx.Err())
		require.False(t, timer.HasExpired())
	})
}

func TestProgressDoesNotStartAPausedTimer(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		ctx, timer := progress.WithTimer(t.Context(), time.Second)
		defer timer.Cancel()
		timer.Pause()
		progress.Report(ctx)
		time.Sleep(time.Minute) // virtual time
		require.NoError(t, ctx.Err())
		timer.Restart()
		<-ctx.Done()
		require.True(t, timer.HasExpired())
	})
}

func TestCancelingIsNotATimeout(t *testing.T) {
	ctx, cancel := progress.WithTimeout(t.Context(), time.Hour)
	cancel()
	require.Equal(t, context.Canceled, ctx.Err())
}

func BenchmarkWithTimeout(b *testing.B) {
	for name, with := range map[string]func(context.Context, time.Duration) (context.Context, context.CancelFunc){
		"context":  context.WithTimeout,
		"progress": progress.WithTimeout,
	} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				_, cancel := with(b.Context(), time.Hour)
				cancel()
			}
		})
	}
}
