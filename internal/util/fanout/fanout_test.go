package fanout

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

const timeout = 10 * time.Second

// target responds after a delay, with that delay or with an error.
type target struct {
	delay time.Duration
	err   error
}

var (
	errEarly, errLate = errors.New("early"), errors.New("late")

	near, far, silent     = target{delay: time.Second}, target{delay: 4 * time.Second}, target{delay: time.Hour}
	failsEarly, failsLate = target{2 * time.Second, errEarly}, target{3 * time.Second, errLate}
)

func ask(ctx context.Context, to target) (time.Duration, error) {
	select {
	case <-ctx.Done():
		return 0, ctx.Err()
	case <-time.After(to.delay):
	}
	if to.err != nil {
		return 0, to.err
	}
	return to.delay, nil
}

// takes runs a test in virtual time, and checks its duration.
func takes(t *testing.T, want time.Duration, test func(*testing.T)) {
	t.Helper()
	clocktest.Bubble(t, func(t *testing.T) {
		start := time.Now()
		test(t)
		require.Equal(t, want, time.Since(start))
	})
}

func TestEachHasAnAnswerFromEveryTargetByTheDeadline(t *testing.T) {
	takes(t, timeout, func(t *testing.T) {
		require.Equal(t, []Answer[target, time.Duration]{
			{From: silent, Err: context.DeadlineExceeded},
			{From: far, Value: far.delay},
			{From: failsEarly, Err: errEarly},
		}, Each(t.Context(), timeout, []target{silent, far, failsEarly}, ask))
	})
}

func TestPartialWaitsForTheOthersAfterAnError(t *testing.T) {
	takes(t, far.delay, func(t *testing.T) {
		values, err := Partial(t.Context(), timeout, []target{far, failsLate, failsEarly, near}, ask)
		require.Equal(t, []time.Duration{far.delay, 0, 0, near.delay}, values)
		require.Equal(t, errEarly, err)
	})
}

func TestAllTakesAsLongAsTheSlowestTarget(t *testing.T) {
	takes(t, far.delay, func(t *testing.T) {
		values, err := All(t.Context(), timeout, []target{far, near}, ask)
		require.NoError(t, err)
		require.Equal(t, []time.Duration{far.delay, near.delay}, values)
	})
}

func TestAllEndsAtTheFirstError(t *testing.T) {
	takes(t, failsEarly.delay, func(t *testing.T) {
		values, err := All(t.Context(), timeout, []target{silent, near, failsEarly}, ask)
		require.Nil(t, values)
		require.Equal(t, errEarly, err)
	})
}

func TestLeavingAStreamEndsTheOtherRequests(t *testing.T) {
	takes(t, near.delay, func(t *testing.T) {
		var ended atomic.Int32
		counted := func(ctx context.Context, to target) (time.Duration, error) {
			defer ended.Add(1)
			return ask(ctx, to)
		}
		for i, a := range Stream(t.Context(), timeout, []target{silent, near, far}, counted) {
			require.Equal(t, 1, i)
			require.Equal(t, near, a.From)
			break
		}
		require.EqualValues(t, 3, ended.Load())
	})
}
