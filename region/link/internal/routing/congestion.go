package routing

import (
	"sync"
	"time"
)

const (
	// congestionMemory is how long a link counts as congested after its connection last reported congestion. Packet
	// loss causes gaps between those reports.
	congestionMemory = 2 * time.Second
	// lagMemory is how long after congestion a late response is still attributed to it, and how long a period of
	// congestion outlasts its latest report.
	lagMemory = 10 * time.Second
)

// congestion records whether data is queuing on a link. It is safe for concurrent use.
type congestion struct {
	noted chan struct{} // see Congested; has room for one signal

	mu       sync.Mutex
	notedAt  time.Time
	loadedAt time.Time // when a connection last reported load
	period   int       // see CongestionPeriod
}

// NoteCongestion implements rpc.Pace.
func (c *congestion) NoteCongestion() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.notedAt) > lagMemory {
		c.period++
	}

	c.notedAt = time.Now()
	select {
	case c.noted <- struct{}{}:
	default:
	}
}

// NoteLoad implements rpc.Pace.
func (c *congestion) NoteLoad() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.loadedAt = time.Now()
}

// NoteLateGreeting counts an unanswered greeting as congestion if the link is under load. The connection itself doesn't
// notice congestion at the start of a backlog, or when the backlog is on a connection that the other region has dialed.
// It reports whether congestion explains the delay.
func (c *congestion) NoteLateGreeting() (isExplained bool) {
	c.mu.Lock()
	isLoaded := time.Since(c.loadedAt) <= congestionMemory
	c.mu.Unlock()
	if isLoaded {
		c.NoteCongestion()
	}
	return c.wasCongestedWithin(lagMemory)
}

// IsCongested reports whether a request would wait behind a backlog.
func (c *congestion) IsCongested() bool { return c.wasCongestedWithin(congestionMemory) }

func (c *congestion) wasCongestedWithin(period time.Duration) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return time.Since(c.notedAt) <= period
}

// Congested returns a channel that gets a signal after each report of congestion. It is for one receiver.
func (c *congestion) Congested() <-chan struct{} { return c.noted }

// CongestionPeriod returns the number of the latest period of congestion, or 0 before the first.
func (c *congestion) CongestionPeriod() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.period
}
