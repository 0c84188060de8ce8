package slo

import (
	"sync"
	"time"
)

const (
	// drift is the maximum relative drift between two clocks. Clocks that are synchronized by NTP stay far below it.
	drift = 50e-6
	// comparisons is the number of comparisons that are stored. There is one every few seconds.
	comparisons = 32
)

// Clock estimates the offset between the clock of another node and the local clock with the method of NTP, from the
// times of requests and answers. It is safe for concurrent use.
type Clock struct {
	mu     sync.Mutex
	node   string
	latest [comparisons]comparison
	next   int
}

type comparison struct {
	at                  time.Time
	offset, uncertainty time.Duration
}

// Compare adds the times of a request and its answer. sentAt and returnedAt are local times: when the request was sent
// and when the answer arrived. receivedAt and answeredAt are times of the other node: when the request arrived and when
// the answer was sent. Compare discards earlier comparisons with another node, and those that contradict the new one
// because a clock was set.
func (c *Clock) Compare(node string, sentAt, receivedAt, answeredAt, returnedAt time.Time) {
	trip := returnedAt.Sub(sentAt) - answeredAt.Sub(receivedAt)
	if trip < 0 {
		return // a clock was set during the request
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.node != node {
		c.node, c.latest, c.next = node, [comparisons]comparison{}, 0
	}

	latest := comparison{
		at:          returnedAt,
		offset:      (receivedAt.Sub(sentAt) + answeredAt.Sub(returnedAt)) / 2,
		uncertainty: trip / 2,
	}
	for i := range c.latest {
		if c.latest[i].contradicts(latest) {
			c.latest[i] = comparison{}
		}
	}

	c.latest[c.next] = latest
	c.next = (c.next + 1) % comparisons
}

// contradicts reports whether no offset is possible for both comparisons, even with the maximum drift.
func (c comparison) contradicts(later comparison) bool {
	// Answers contain whole microseconds.
	return !c.at.IsZero() &&
		(c.offset-later.offset).Abs() > c.uncertaintyAt(later.at)+later.uncertainty+time.Microsecond
}

// uncertaintyAt returns the maximum error of the comparison at a later time.
func (c comparison) uncertaintyAt(now time.Time) time.Duration {
	return c.uncertainty + time.Duration(drift*float64(now.Sub(c.at).Abs()))
}

// Ahead returns how far the other clock is ahead, and the maximum error. The error is half of the shortest round
// trip, because the two directions may take different times, plus the drift since then. known is false before the
// first comparison.
func (c *Clock) Ahead(now time.Time) (ahead, uncertainty time.Duration, known bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, one := range c.latest {
		if one.at.IsZero() {
			continue
		}
		if d := one.uncertaintyAt(now); !known || d < uncertainty {
			ahead, uncertainty, known = one.offset, d, true
		}
	}
	return ahead, uncertainty, known
}
