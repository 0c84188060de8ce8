package clock

import (
	"sync"
	"time"
)

// If no other clock is reachable, Steady accepts a new time only after the wall clock has kept it for this long. Until
// then NTP has usually corrected a wrong time. The wait is longer after a step forward, because a wrong time in the
// future causes more harm.
const (
	unconfirmedAhead = time.Minute
	unconfirmedBack  = 5 * time.Second
)

// SetBetween returns by how much the wall clock was set forward between two readings. The result is negative if it
// was set back.
func SetBetween(earlier, later time.Time) time.Duration {
	return later.Round(0).Sub(earlier.Round(0)) - later.Sub(earlier)
}

// Steady is a wall clock that does not jump. If the machine's clock was set by more than MaxOffset, Steady continues
// from the last accepted reading with the monotonic clock, until Confirm or AcceptAfterWait accepts the new time.
type Steady struct {
	now func() time.Time

	mu       sync.Mutex
	last     time.Time // the last accepted reading
	jumpedAt time.Time // when the jump was first noticed; zero without a jump
}

// NewSteady returns a Steady that reads now, for example time.Now.
func NewSteady(now func() time.Time) *Steady { return &Steady{now: now, last: now()} }

// Now returns the time of day, without a monotonic reading.
func (s *Steady) Now() time.Time { return s.Read().Round(0) }

// Read is like Now, but keeps the monotonic reading.
func (s *Steady) Read() time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.now()
	if s.jumpedLocked(now) {
		return s.last.Add(now.Sub(s.last))
	}
	return now
}

// Jump returns how far the wall clock is ahead of s. It is 0 unless the clock was set to a time that s hasn't accepted.
func (s *Steady) Jump() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.now()
	if s.jumpedLocked(now) {
		return SetBetween(s.last, now)
	}
	return 0
}

// jumpedLocked reports whether the wall clock was set since the last accepted reading. If not, it accepts now.
func (s *Steady) jumpedLocked(now time.Time) bool {
	if SetBetween(s.last, now).Abs() <= MaxOffset {
		s.last, s.jumpedAt = now, time.Time{}
		return false
	}
	if s.jumpedAt.IsZero() {
		s.jumpedAt = now
	}
	return true
}

// Jumped reports whether the wall clock was set and the new time is not accepted yet.
func (s *Steady) Jumped() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.jumpedLocked(s.now())
}

// Confirm accepts the time of a reading, because other clocks agree with it.
func (s *Steady) Confirm(at time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.last, s.jumpedAt = at, time.Time{}
}

// AcceptAfterWait accepts the new time if the wall clock has kept it for a minute, or for 5 s if it was set back. It
// must be called repeatedly while no other clock is reachable.
func (s *Steady) AcceptAfterWait() {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.now()
	if !s.jumpedLocked(now) {
		return
	}
	wait := unconfirmedAhead
	if SetBetween(s.last, now) < 0 {
		wait = unconfirmedBack
	}
	if now.Sub(s.jumpedAt) >= wait {
		s.last, s.jumpedAt = now, time.Time{}
	}
}
