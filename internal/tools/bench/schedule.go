package bench

import (
	"context"
	"time"
)

// callAtRate calls f for the numbers from 0 to n-1 at a constant rate per second. Late calls follow at once.
func callAtRate(ctx context.Context, begin time.Time, rate float64, n int, f func(i int) error) error {
	return callSomeAtRate(ctx, begin, rate, n, func(int) bool { return true }, f)
}

// callSomeAtRate is callAtRate for the numbers that isOwn selects. It does not wake up for the others.
func callSomeAtRate(
	ctx context.Context, begin time.Time, rate float64, n int, isOwn func(i int) bool, f func(i int) error,
) error {
	timer, err := newPreciseTimer()
	if err != nil {
		return err
	}
	defer timer.close()
	defer context.AfterFunc(ctx, timer.close)()

	for i := range n {
		if !isOwn(i) {
			continue
		}

		if wait := time.Until(dueAt(begin, rate, i)); wait > 0 {
			err = timer.sleep(wait)
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err != nil {
			return err
		}

		if err := f(i); err != nil {
			return err
		}
	}
	return nil
}

// dueAt returns when the i-th call is due.
func dueAt(begin time.Time, rate float64, i int) time.Time {
	return begin.Add(time.Duration(float64(i) / rate * float64(time.Second)))
}
