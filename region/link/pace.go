package link

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/region/clock"
)

// Watching a link closely takes a dozen packets a second. A region with many links does that only for those on which
// people would notice a fault. The others are quiet: a cut ends their connection within 5 s instead of 2 s, which
// makes them alert again.

const (
	// maxAlertLinks is the number of links up to which none is ever quiet.
	maxAlertLinks = 4
	// quietAfter is how long a link stays alert after an event, a relayed frame or a failure.
	quietAfter = 10 * time.Second
	// quietProbeInterval replaces probeInterval on a quiet link. It keeps round trips and offers of detours current.
	quietProbeInterval = 30 * time.Second
	// sparseHeartbeat is how often a region with many links confirms that an idle feed works. It is below maxSilence.
	sparseHeartbeat = 3 * time.Second
)

// pace decides whether a link is alert or quiet. It is safe for concurrent use.
type pace struct {
	hasManyLinks *atomic.Bool

	mu        sync.Mutex
	alertedAt time.Time
	wokenAt   time.Time
	alerted   chan struct{} // closed to end the quiet waits; nil while there are none
}

// Alert keeps the link alert for quietAfter.
func (p *pace) Alert() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.alertedAt = time.Now()
	p.wakeLocked()
}

// refresh has a quiet link probed once, at most in each searchPause.
func (p *pace) refresh() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(p.wokenAt) >= searchPause {
		p.wakeLocked()
	}
}

func (p *pace) wakeLocked() {
	if p.alerted != nil {
		close(p.alerted)
		p.alerted, p.wokenAt = nil, time.Now()
	}
}

// IsQuiet implements rpc.Pace.
func (p *pace) IsQuiet() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.isQuietLocked()
}

func (p *pace) isQuietLocked() bool {
	return p.hasManyLinks.Load() && time.Since(p.alertedAt) >= quietAfter
}

// wait waits for the next tick of one of two intervals. Alert and refresh end a wait that is quiet.
func (p *pace) wait(ctx context.Context, alert, quiet time.Duration) (wasQuiet bool) {
	var alerted <-chan struct{}
	interval := alert
	p.mu.Lock()
	if p.isQuietLocked() {
		if p.alerted == nil {
			p.alerted = make(chan struct{})
		}
		interval, alerted = quiet, p.alerted
	}
	p.mu.Unlock()
	select {
	case <-clock.Tick(interval):
	case <-alerted:
	case <-ctx.Done():
	}
	return alerted != nil
}
