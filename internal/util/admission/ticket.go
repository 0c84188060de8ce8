package admission

import (
	"context"
	"sync/atomic"
	"time"
)

// maxHold is how long a ticket keeps its slot. Its work then continues without one.
const maxHold = time.Second

// Ticket is a slot of a Queue. It is safe for concurrent use. A nil Ticket has no slot.
type Ticket struct {
	queue   *Queue
	user    string
	since   time.Time
	expiry  *time.Timer
	hasLeft atomic.Bool
}

func (q *Queue) newTicket(user string) *Ticket {
	t := &Ticket{queue: q, user: user, since: time.Now()}
	t.expiry = time.AfterFunc(maxHold, t.release)
	return t
}

// IsHeld reports whether the ticket still has its slot.
func (t *Ticket) IsHeld() bool { return t != nil && !t.hasLeft.Load() }

// Leave frees the slot. It is idempotent.
func (t *Ticket) Leave() {
	if t != nil {
		t.expiry.Stop()
		t.release()
	}
}

func (t *Ticket) release() {
	if t.hasLeft.CompareAndSwap(false, true) {
		t.queue.release(t.user, time.Since(t.since))
	}
}

type ticketKey struct{}

// WithTicket returns the context for a ticket's work.
func WithTicket(ctx context.Context, t *Ticket) context.Context {
	return context.WithValue(ctx, ticketKey{}, t)
}

// Leave frees the slot of the work that ctx belongs to, if it has one. Call it before waiting for another region, the
// database or an election.
func Leave(ctx context.Context) {
	t, _ := ctx.Value(ticketKey{}).(*Ticket)
	t.Leave()
}
