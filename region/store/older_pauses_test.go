package store

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/shard"
)

func TestUnfinishedTaskIsRepeatedLessAndLessOften(t *testing.T) {
	for name, c := range map[string]struct {
		err             error
		pages, attempts int
	}{
		"a region is down":                {shard.ErrUnavailable, 1, 160},
		"a region is down, a large room":  {shard.ErrUnavailable, 2000, 49},
		"missing content":                 {nil, 1, 142},
		"missing content in a large room": {nil, 2000, 48},
	} {
		t.Run(name, func(t *testing.T) {
			clocktest.Bubble(t, func(t *testing.T) {
				pauses := make(olderPauses)
				attempts := 0
				run := func(_ context.Context, task *olderTask) error {
					attempts++
					task.Missing = 1
					task.pagesToRepeat = c.pages
					return c.err
				}

				for start := time.Now(); time.Since(start) < 24*time.Hour; {
					require.ErrorIs(t, pauses.runIfDue(t.Context(), &olderTask{}, run), c.err, "also during a pause")
					pauses.forgetUnlisted(time.Now())
					time.Sleep(10 * time.Second) // virtual time
				}
				require.InDelta(t, c.attempts, attempts, 5)

				attempts = 0
				require.ErrorIs(t, pauses.runIfDue(t.Context(), &olderTask{Requested: new(time.Now())}, run), c.err)
				require.Equal(t, 1, attempts, "a new request doesn't wait")

				pauses.forgetUnlisted(time.Now().Add(2 * time.Hour))
				require.Empty(t, pauses)
			})
		})
	}
}

func TestOneErrorDoesNotPauseALargeRoom(t *testing.T) {
	pauses := make(olderPauses)
	fail := func(_ context.Context, task *olderTask) error {
		task.pagesToRepeat = 2000
		return shard.ErrUnavailable
	}
	succeed := func(context.Context, *olderTask) error { return nil }

	require.Error(t, pauses.runIfDue(t.Context(), &olderTask{}, fail))
	require.NoError(t, pauses.runIfDue(t.Context(), &olderTask{}, succeed))
	require.Empty(t, pauses)
}
