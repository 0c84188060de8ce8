package routing

import (
	"context"
	"maps"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/internal/util/clock"
)

// Monitoring a link closely takes a dozen packets a second. A region with many links does that only for the links on
// which people would notice a fault, which are called alert. The other links are quiet: a cut ends their connection
// within 5 s instead of 2 s, which makes them suspect. Only a few suspect links are alert at a time: when a node is
// CPU-starved, all of its links look slow or broken, and monitoring them closely would prolong the overload.
//
// Messages cross a quiet link without delay, but its incidents are recorded late. The link between a region and its
// standby is never quiet.

const (
	// maxAlertLinks is how many links a node can have before any of them goes quiet. It is also the maximum number of
	// suspect links that are alert at once.
	maxAlertLinks = 4
	// quietAfter is how long a link stays alert after an event, a relayed frame or a failure.
	quietAfter = 10 * time.Second
	// quietProbeInterval replaces probeInterval on a quiet link. It keeps round trips and offers of detours current.
	quietProbeInterval = 30 * time.Second
)

// attention is the state that the paces of a node's links share. It is safe for concurrent use.
type attention struct {
	hasManyLinks atomic.Bool // if true, some links may be quiet
	// haste shortens quiet intervals. It differs between nodes, so that nodes in the same process don't all ask at
	// once.
	haste float64

	mu       sync.Mutex
	suspects map[*Pace]time.Time // when each was last suspected
}

func newAttention() *attention {
	return &attention{haste: 1 - rand.Float64()/4, suspects: make(map[*Pace]time.Time)} //nolint:gosec // jitter
}

// admit reports whether a suspect may be alert.
func (a *attention) admit(p *Pace) bool {
	a.mu.Lock()
	defer a.mu.Unlock()

	maps.DeleteFunc(a.suspects, func(other *Pace, at time.Time) bool {
		return other == p || time.Since(at) >= quietAfter
	})
	if len(a.suspects) >= maxAlertLinks {
		return false
	}

	a.suspects[p] = time.Now()
	return true
}

// Pace decides whether a link is alert or quiet. It is safe for concurrent use.
type Pace struct {
	congestion

	node *attention

	mu        sync.Mutex
	isPinned  bool
	alertedAt time.Time
	wokenAt   time.Time
	alerted   chan struct{} // closed to end the quiet waits; nil while there are none
}

func newPace(node *attention) *Pace {
	return &Pace{node: node, congestion: congestion{noted: make(chan struct{}, 1)}}
}

// Alert keeps the link alert for quietAfter.
func (p *Pace) Alert() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.alertedAt = time.Now()
	p.wakeLocked()
}

// Pin sets whether the link stays alert whatever happens.
func (p *Pace) Pin(isPinned bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.isPinned = isPinned
	if isPinned {
		p.wakeLocked()
	}
}

// Suspect implements rpc.Pace. It is called after a failure or a slow probe, and calls Alert, or only refresh if too
// many links are already suspect.
func (p *Pace) Suspect() {
	if p.node.admit(p) {
		p.Alert()
	} else {
		p.refresh()
	}
}

// refresh triggers a single probe of a quiet link, at most once per searchPause.
func (p *Pace) refresh() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(p.wokenAt) >= searchPause {
		p.wakeLocked()
	}
}

func (p *Pace) wakeLocked() {
	if p.alerted != nil {
		close(p.alerted)
		p.alerted = nil
		p.wokenAt = time.Now()
	}
}

// IsQuiet implements rpc.Pace.
func (p *Pace) IsQuiet() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.isQuietLocked()
}

func (p *Pace) isQuietLocked() bool {
	return p.node.hasManyLinks.Load() && !p.isPinned && time.Since(p.alertedAt) >= quietAfter
}

// Wait waits for the next tick of the alert or the quiet interval, depending on the link's state. Alert and refresh cut
// a quiet wait short.
func (p *Pace) Wait(ctx context.Context, alert, quiet time.Duration) (wasQuiet bool) {
	var alerted <-chan struct{}
	interval := alert
	p.mu.Lock()
	if p.isQuietLocked() {
		if p.alerted == nil {
			p.alerted = make(chan struct{})
		}
		interval = time.Duration(float64(quiet) * p.node.haste)
		alerted = p.alerted
	}
	p.mu.Unlock()

	select {
	case <-clock.Tick(interval):
	case <-alerted:
	case <-ctx.Done():
	}
	return alerted != nil
}
