package link

import (
	"errors"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// On a congested link, a request waits behind the backlog for longer than parley status or Prometheus would. So the
// node then asks for the other region's positions in the background, and the status uses the latest response.

const (
	// congestionMemory is how long a link counts as congested after its connection last said so. Lost packets cause gaps.
	congestionMemory = 2 * time.Second
	// lagInterval is the pause between two requests for the positions.
	lagInterval = 2 * time.Second
	// lagMemory is how long a congestion explains a late response, and its latest positions remain useful.
	lagMemory = 10 * time.Second
)

var errLagUnknown = errors.New("the link is congested, and its lag has not been measured yet")

// congestion records whether data is queuing on a link. It is safe for concurrent use.
type congestion struct {
	noted chan struct{} // wakes watchLag; has room for one signal

	mu        sync.Mutex
	notedAt   time.Time
	positions *linkpb.GreetReply // the latest response during this congestion, or nil
	roundTrip time.Duration      // of that response
}

// NoteCongestion implements rpc.Pace.
func (c *congestion) NoteCongestion() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.notedAt) > lagMemory {
		c.positions, c.roundTrip = nil, 0
	}
	c.notedAt = time.Now()
	select {
	case c.noted <- struct{}{}:
	default:
	}
}

func (c *congestion) isCongested() bool { return c.wasCongestedWithin(congestionMemory) }

func (c *congestion) wasCongestedWithin(period time.Duration) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return time.Since(c.notedAt) <= period
}

func (c *congestion) setPositions(positions *linkpb.GreetReply, roundTrip time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.positions, c.roundTrip = positions, roundTrip
}

func (c *congestion) latestPositions() (_ *linkpb.GreetReply, roundTrip time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.positions, c.roundTrip
}

// watchLag asks for the region's positions while the link is congested.
func (p *peer) watchLag() {
	for {
		select {
		case <-p.conn.pace.noted:
		case <-p.ctx.Done():
			return
		}
		ctx, cancel := progress.WithTimeout(p.ctx, askTimeout)
		start := time.Now()
		positions, _ := p.requestPositions(ctx) // nil makes the lag unknown
		cancel()
		p.conn.pace.setPositions(positions, time.Since(start))
		retry.Sleep(p.ctx, lagInterval)
	}
}
