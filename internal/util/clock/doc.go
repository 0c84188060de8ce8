// Package clock handles jumps of the wall clock. A machine has two clocks: the wall clock returns the time of day and
// can be set at any moment. The monotonic clock measures elapsed time only.
//
// A time.Time from time.Now contains both readings. Sub, Before and Compare use the monotonic one. It is lost if a
// time is rounded, converted to milliseconds, stored or sent. Code that depends on elapsed time must therefore store
// a time.Time or an AtomicTime.
//
// A Steady returns the time for new events and for measurements. It does not follow a jump of the wall clock until the
// new time is confirmed. Majority compares this node's clock with others. A Settable is a clock for tests and drills.
//
// All types are safe for concurrent use.
package clock
