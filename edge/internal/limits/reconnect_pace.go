package limits

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/util/retry"
)

const (
	// MinReconnectDelay is the minimum delay before a client reconnects.
	MinReconnectDelay = 100 * time.Millisecond
	// maxSignInWait is how long a new client waits for its turn to sign in. A client whose turn is later must reconnect
	// for it. This is well below the time that clients wait for a welcome.
	maxSignInWait = 3 * time.Second
	// idleCredit is how far in the past a turn may be. It allows a small burst of sign-ins after a quiet period, so
	// that a lone client never waits.
	idleCredit = 100 * time.Millisecond
	// drainTimeout is how long a draining node disconnects its clients one by one. The remaining ones are then
	// disconnected at once, each with its own retry delay.
	drainTimeout = 5 * time.Second
	// maxRefusalDelay is the longest average retry delay during an Outage while few clients are refused. It is short
	// because a client may know a node that works. maxPacedDelay is the longest delay while many clients are refused.
	maxRefusalDelay, maxPacedDelay = time.Second, 30 * time.Second
)

// timeSlots hands out times at a constant rate. It is safe for concurrent use.
type timeSlots struct {
	mu   sync.Mutex
	next time.Time
}

// reserve takes the next free time that is not before earliest. If that time is after latest, it takes nothing and
// returns false; a zero latest permits any time. perSecond is the rate; 0 means no limit.
func (t *timeSlots) reserve(earliest, latest time.Time, perSecond int) (at time.Time, ok bool) {
	if perSecond == 0 {
		return earliest, true
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	if t.next.Before(earliest) {
		t.next = earliest
	}
	if !latest.IsZero() && t.next.After(latest) {
		return time.Time{}, false
	}

	at = t.next
	t.next = at.Add(time.Second / time.Duration(perSecond))
	return at, true
}

// ReconnectPace spreads the clients that connect after many have lost their connections at once. The zero value is
// ready.
type ReconnectPace struct {
	signIns    timeSlots // of clients that wait at this node
	reconnects timeSlots // of clients that must reconnect: for their sign-in here, or at another node
	departures timeSlots // of clients that are sent to another region
}

// WaitForSignIn waits for a client's turn to sign in, and returns 0. If the turn is more than maxSignInWait away, it
// returns at once, with the delay after which the client must reconnect.
func (p *ReconnectPace) WaitForSignIn(ctx context.Context, perSecond int) (reconnectAfter time.Duration) {
	now := time.Now()
	at, ok := p.signIns.reserve(now.Add(-idleCredit), now.Add(maxSignInWait), perSecond)
	if !ok {
		return p.ReconnectDelay(maxSignInWait, perSecond)
	}

	if wait := at.Sub(now); wait > 0 {
		retry.Sleep(ctx, wait)
	}
	return 0
}

// ReconnectDelay returns the retry delay for a client that must reconnect: minDelay, or longer if many clients must.
func (p *ReconnectPace) ReconnectDelay(minDelay time.Duration, perSecond int) time.Duration {
	now := time.Now()
	at, _ := p.reconnects.reserve(now.Add(minDelay), time.Time{}, perSecond)
	return at.Sub(now)
}

// WaitToLeave waits for the turn of a client that is sent to another region. It returns false if ctx ends first.
func (p *ReconnectPace) WaitToLeave(ctx context.Context, perSecond int) bool {
	now := time.Now()
	at, _ := p.departures.reserve(now.Add(-idleCredit), time.Time{}, perSecond)
	if wait := at.Sub(now); wait > 0 {
		return retry.Sleep(ctx, wait)
	}
	return ctx.Err() == nil
}

// DrainSlot returns how long after the start of the drain client i is disconnected, and the client's retry delay.
// perSecond is the rate at which clients reconnect; 0 means no limit.
func DrainSlot(i, perSecond int) (at, retry time.Duration) {
	if perSecond == 0 {
		return 0, MinReconnectDelay
	}
	at = time.Duration(i) * time.Second / time.Duration(perSecond)
	if at < drainTimeout {
		return at, MinReconnectDelay
	}
	return drainTimeout, MinReconnectDelay + at - drainTimeout
}

// Outage spreads the clients that a node refuses while it cannot serve any.
type Outage struct {
	Since   time.Time
	retries timeSlots
}

// RetryDelay returns the delay for a refused client. It grows with the outage, and all clients together return at no
// more than perSecond, so that a region without a majority is not flooded.
func (o *Outage) RetryDelay(perSecond int) time.Duration {
	now := time.Now()
	d := min(MinReconnectDelay+now.Sub(o.Since)/4, maxRefusalDelay)
	if at, ok := o.retries.reserve(now, now.Add(maxPacedDelay), perSecond); ok {
		return at.Sub(now) + d/2 + rand.N(d) //nolint:gosec // jitter
	}
	return maxPacedDelay + rand.N(maxPacedDelay) //nolint:gosec // jitter
}
