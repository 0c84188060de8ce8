package clock

import (
	"sync/atomic"
	"time"
)

// start is the time to which the values of AtomicTime are relative. It has a monotonic reading.
var start = time.Now()

// AtomicTime is a time.Time that is stored and loaded atomically, with its monotonic reading. So the elapsed time is
// correct even if the wall clock is set. Its time of day may be wrong and should not be displayed. The zero value is
// the start of the program.
type AtomicTime struct{ sinceStart atomic.Int64 }

// Store sets the time to t, which must have a monotonic reading.
func (a *AtomicTime) Store(t time.Time) { a.sinceStart.Store(int64(t.Sub(start))) }

// Load returns the time that was stored last.
func (a *AtomicTime) Load() time.Time { return start.Add(time.Duration(a.sinceStart.Load())) }
