package clock

import "time"

// started is the wall clock at the start of the process.
var started = time.Now().Round(0)

// Tick returns a channel that receives the time at the next multiple of d since the start of the process. Periodic work
// that uses it instead of a time.Ticker runs at the same moments, so that an idle node seldom wakes up.
func Tick(d time.Duration) <-chan time.Time { return time.After(UntilTick(d)) }

// UntilTick returns the time until the next multiple of d since the start of the process. In virtual time, which begins
// before that, it returns d.
func UntilTick(d time.Duration) time.Duration {
	until := d - max(time.Now().Round(0).Sub(started), 0)%d
	if until < time.Millisecond { // the timer of the previous tick may have been early by the correction of the clock
		until += d
	}
	return until
}

// UntilSharedTick returns the time until the wall clock is next at a multiple of d. All nodes whose clocks agree reach
// it together, so what they send then can be processed in one batch.
func UntilSharedTick(d time.Duration) time.Duration {
	now := time.Now()
	return now.Truncate(d).Add(d).Sub(now)
}
