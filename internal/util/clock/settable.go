package clock

import (
	"sync/atomic"
	"time"
	"unsafe"
)

// Settable is the machine's clock, with a wall clock that Step sets to another time. Tests and drills use it. In a
// synctest bubble it is the clock of the bubble.
type Settable struct{ ahead, skipped atomic.Int64 }

// Step sets the wall clock forward by d, or back. The monotonic clock goes on.
func (s *Settable) Step(d time.Duration) { s.ahead.Add(int64(d)) }

// Skip moves both the wall clock and the monotonic clock forward by d, as if that time had passed. No timer fires.
func (s *Settable) Skip(d time.Duration) { s.skipped.Add(int64(d)) }

// Now returns what time.Now would return on a machine whose wall clock was set with Step.
func (s *Settable) Now() time.Time {
	now := time.Now().Add(time.Duration(s.skipped.Load()))
	unix := now.UnixNano()
	wall := time.Duration(unix-year1885) + time.Duration(s.ahead.Load())
	r := (*reading)(unsafe.Pointer(&now))
	if r.wall&hasMonotonic == 0 {
		r.monotonic = unix // a bubble has no other clock
	}
	r.wall = hasMonotonic | uint64(wall/time.Second)<<nanosecondBits | uint64(wall%time.Second)
	return now
}

// reading is the layout of a time.Time. If the time has a monotonic reading, wall consists of a set bit, 33 bits of
// seconds since 1885 and 30 bits of nanoseconds.
type reading struct {
	wall      uint64
	monotonic int64
	_         *time.Location
}

const (
	hasMonotonic   = 1 << 63
	nanosecondBits = 30
)

// year1885 is the beginning of that year, in nanoseconds since 1970.
var year1885 = time.Date(1885, 1, 1, 0, 0, 0, 0, time.UTC).UnixNano()
