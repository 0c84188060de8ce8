package client

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/time/rate"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

var (
	// ErrUnanswered is wrapped in an error if the connection was lost, or the request was given up, after it had been
	// sent. The server may have processed it. A message that is repeated with the same key is still one message.
	ErrUnanswered     = errors.New("no response")
	errConnectionLost = errors.New("connection lost")
	// ErrBusy means that Config.MaxWaiting messages and requests are waiting for an answer.
	ErrBusy = errors.New("too many pending messages and requests")
)

// minPause is the shortest delay after a refusal.
const minPause = 10 * time.Millisecond

// request is a frame to send, with the handler for its answer.
type request struct {
	id  uint64 // repeated in the answer; 0 if there is none
	msg []byte
	// conv is set for messages. Messages in the same conversation are sent one after the other, so that they stay in
	// order if one is refused or lost.
	conv      event.Conv
	markConv  event.Conv // the conversation of a read mark; a later mark replaces it
	notBefore time.Time  // not sent earlier
	// isThrottled requests wait while the server has asked for a pause. These are messages and pages.
	isThrottled bool
	isJoin      bool      // the answer may also be the announcement of a room
	isInFlight  bool      // sent on this connection and not answered
	wasSent     bool      // sent at least once
	sentAt      time.Time // when it was last sent
	queuedAt    time.Time
	node        string       // of the latest welcome at queuedAt
	watch       *watchChange // set for a watch or an unwatch
	// answer is called once, by the goroutine of run or by overrideWatchesLocked, unless the request is given up.
	answer func(wire.ServerFrame, error)
}

func (r *request) fail(cause error) {
	if r.answer == nil {
		return
	}
	if r.wasSent {
		cause = fmt.Errorf("%w: %w", ErrUnanswered, cause)
	}
	r.answer(nil, cause)
}

// queue holds the requests without an answer, in the order given. It is guarded by Client.mu.
type queue struct {
	list        []*request
	sending     map[event.Conv]bool // conversations with a message in flight
	pace        *rate.Limiter       // for messages
	pausedUntil time.Time           // no throttled request is sent earlier
	// During an outage, a message that is refused as unavailable delays only its own conversation.
	outage    Outage
	heldUntil map[event.Conv]time.Time
}

func newQueue() queue {
	return queue{
		sending:   make(map[event.Conv]bool),
		pace:      rate.NewLimiter(rate.Inf, 0),
		heldUntil: make(map[event.Conv]time.Time),
	}
}

// next returns the next request to send, or how long to wait for one; 0 means until the queue changes.
func (q *queue) next(now time.Time) (r *request, wait time.Duration) {
	for i, r := range q.list {
		if r.isInFlight || q.sending[r.conv] {
			continue
		}

		left := r.notBefore.Sub(now)
		if r.isThrottled {
			left = max(left, q.pausedUntil.Sub(now), q.heldUntil[r.conv].Sub(now))
		}
		if left > 0 {
			wait = sooner(wait, left)
			continue
		}

		if r.isMessage() {
			token := q.pace.ReserveN(now, 1)
			if left := token.DelayFrom(now); left > 0 {
				token.CancelAt(now)
				wait = sooner(wait, left)
				continue
			}
			q.sending[r.conv] = true
		}

		if r.watch != nil {
			r.msg = r.watch.encode(r.id) // it may have lost users
		}
		r.isInFlight = true
		r.wasSent = true
		r.sentAt = now
		if r.id == 0 {
			q.list = slices.Delete(q.list, i, i+1)
		}
		return r, 0
	}

	return nil, wait
}

// sooner returns the shorter of two delays. The first may be 0 for none.
func sooner(wait, left time.Duration) time.Duration {
	if wait == 0 {
		return left
	}
	return min(wait, left)
}

func (r *request) isMessage() bool { return !r.conv.IsZero() }

// pause delays throttled requests for as long as the server has asked in its refusal of r.
func (q *queue) pause(r *request, refusal *wire.Error) {
	until := time.Now().Add(max(time.Duration(refusal.RetryMS)*time.Millisecond, minPause))
	if refusal.Code == wire.CodeUnavailable && q.outage.IsActive() {
		q.heldUntil[r.conv] = until
	} else if until.After(q.pausedUntil) {
		q.pausedUntil = until
	}
}

// stepAside delays a forward whose original is unavailable, by about as long as it has waited so far. Later messages
// overtake it, or they would wait for the whole outage.
func (r *request) stepAside(refusal *wire.Error) {
	asked := time.Duration(refusal.RetryMS) * time.Millisecond
	r.notBefore = time.Now().Add(max(asked, minPause) + min(time.Since(r.queuedAt), maxFailureWait))
	r.isInFlight = false
}

// indexAnswered returns the position of the request that f answers, or -1.
func (q *queue) indexAnswered(f wire.ServerFrame) int {
	return slices.IndexFunc(q.list, func(r *request) bool { return r.isInFlight && r.id == f.Answers() })
}

// takeAnswered removes and returns the request that f answers. A message that was refused temporarily stays in the
// queue to be sent again, and so does any request that was refused by a rate limit.
func (q *queue) takeAnswered(f wire.ServerFrame) *request {
	i := q.indexAnswered(f)
	if i < 0 {
		return nil
	}
	r := q.list[i]
	delete(q.sending, r.conv)

	refusal, ok := f.(*wire.Error)
	if ok && r.isMessage() && refusal.Reason == wire.ReasonHistory {
		if r.answer != nil {
			r.stepAside(refusal)
			return nil
		}
	} else if ok && r.isThrottled && refusal.Retryable() && (r.isMessage() || refusal.Code == wire.CodeRateLimited) {
		q.pause(r, refusal)
		if r.isMessage() && r.answer != nil {
			r.isInFlight = false
			return nil
		}
	}

	if ok && !r.isThrottled && refusal.Code == wire.CodeRateLimited && r.answer != nil {
		r.isInFlight = false
		r.wasSent = false // the server has not processed it
		r.notBefore = time.Now().Add(max(time.Duration(refusal.RetryMS)*time.Millisecond, minPause))
		return nil
	}

	q.list = slices.Delete(q.list, i, i+1)
	return r
}

// giveUp discards the answer to r. It returns false if r was answered already.
func (q *queue) giveUp(r *request) bool {
	i := slices.Index(q.list, r)
	if i < 0 {
		return false
	}

	r.answer = nil
	if !r.isInFlight { // a request in flight stays: later messages must wait for its answer
		q.list = slices.Delete(q.list, i, i+1)
	}
	return true
}

// reset resets the queue after a connection. Messages in flight stay in their place to be sent again. Other
// requests in flight, and pages, are removed and returned.
func (q *queue) reset() (failed []*request) {
	clear(q.sending)
	clear(q.heldUntil)
	q.outage = Outage{}

	q.list = slices.DeleteFunc(q.list, func(r *request) bool {
		isInterrupted := r.isInFlight || r.isThrottled
		isFailed := (!r.isMessage() && isInterrupted) || (r.answer == nil && r.isInFlight)
		if isFailed {
			failed = append(failed, r)
		}
		r.isInFlight = false
		return isFailed
	})
	return failed
}
