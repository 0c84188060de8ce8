package request

import (
	"context"
	"errors"
	"time"

	"github.com/parley-chat/parley/edge/internal/connection"
	"github.com/parley-chat/parley/edge/internal/limits"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/util/admission"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/shard"
)

// MalformedType is the label in Node.Received for messages that are not valid frames.
const MalformedType = "bad"

// Dispatcher passes the frames of one session to their handlers, as declared. It belongs to the goroutine that
// reads from the client.
type Dispatcher struct {
	session   *Session
	limit     *limits.User
	flood     limits.FloodDetector
	badFrames limits.BadFrames
}

// NewDispatcher returns the Dispatcher of a session, whose requests count toward limit.
func NewDispatcher(s *Session, limit *limits.User) *Dispatcher {
	s.order = newOrdering()
	return &Dispatcher{session: s, limit: limit}
}

// Handle processes a frame. It returns when the next frame may be read, and an error if the session must end.
func (d *Dispatcher) Handle(msg []byte) error {
	s := d.session
	f, err := wire.DecodeClient(msg)
	if err != nil {
		s.Received.WithLabelValues(MalformedType).Inc()
		return d.rejectMalformed(err)
	}

	s.Received.WithLabelValues(f.Type()).Inc()
	s.Whereabouts.Observe(f)

	s.Queue.WaitForSpace()
	r := frameTypes[f.Type()]
	q := r.request(s, f)
	if isAdmitted, err := d.admit(f.RequestID(), q, r.onLimited); !isAdmitted {
		return err
	}

	switch r.order {
	case inline:
		s.run(s.Context, r, f, q, turn{})
	case parallel:
		d.startParallel(r, f, q)
	case inParts:
		return d.startSync(f.(*wire.Sync))
	default:
		d.startOrdered(r, f, q)
	}
	return nil
}

// rejectMalformed responds to a frame that is invalid. It returns an error if the connection must end.
func (d *Dispatcher) rejectMalformed(err error) error {
	if errors.Is(err, wire.ErrNotUTF8) {
		return connection.ErrNotUTF8
	}
	var invalid *wire.Error
	if !errors.As(err, &invalid) {
		return err
	}

	d.session.Queue.Send(invalid)
	if invalid.Code == wire.CodeBadFrame && d.badFrames.Add(time.Now()) {
		return connection.ErrBadFrames
	}
	return nil
}

// admit reports whether a frame is admitted, and responds to a refused frame. It returns an error for a client that
// ignores retry delays, or whose token is no longer valid.
func (d *Dispatcher) admit(id uint64, q request, onLimited limitedAction) (isAdmitted bool, err error) {
	s := d.session
	for {
		if err := s.Token.Err(); err != nil { // the connection stays open for its last responses
			return false, err
		}

		now := time.Now()
		r := s.admit(q, s.Role, s.Scope, d.limit, now)
		switch {
		case r.reason == "":
			return true, nil
		case r.reason == refusedForAccess:
			s.Queue.Send(s.reject(id, q, r))
			return false, nil
		case !r.isReserved:
			var ok bool
			if r.wait, ok = d.flood.NextRetry(now, r.wait); !ok {
				return false, connection.ErrFlood
			}
		}

		if onLimited == waitForTurn {
			if !retry.Sleep(s.Context, r.wait) {
				return false, nil
			}
			continue
		}

		if q.Bucket == policy.Sends && r.reason == RefusedForLoad {
			s.Latency.Failed(slo.Send, s.Latency.Now())
		}
		if e := s.reject(id, q, r); onLimited == respondWithError {
			s.Queue.Send(e)
		}
		return false, nil
	}
}

// startParallel calls run on its own goroutine. That goroutine waits for its place, so that the session's messages and
// changes pass slow reads.
func (d *Dispatcher) startParallel(r *frameType, f wire.ClientFrame, q request) {
	s := d.session
	if !s.order.parallel.take(s.Context) {
		return
	}

	go func() {
		defer s.order.parallel.release()
		if !s.order.running.take(s.Context) {
			return
		}
		defer s.order.running.release()

		s.Queue.WaitForSpace()
		switch {
		case q.Priority == policy.Reads:
			s.runRead(r, f, q)
		case s.Token.Err() == nil:
			s.run(s.Context, r, f, q, turn{})
		}
	}()
}

// runRead is run for a read, which first waits in the node's queue.
func (s *Session) runRead(r *frameType, f wire.ClientFrame, q request) {
	ctx, ticket, err := s.awaitReadSlot()
	defer ticket.Leave()

	if busy, ok := errors.AsType[*admission.BusyError](err); ok {
		s.Queue.Send(s.failure(f.RequestID(), q, busy))
	} else if err == nil && s.Token.Err() == nil {
		s.run(ctx, r, f, q, turn{})
	}
}

// awaitReadSlot waits in the node's queue of reads, and returns the context for a read. The caller leaves the ticket.
func (s *Session) awaitReadSlot() (context.Context, *admission.Ticket, error) {
	account := s.Scope.Account(s.User)
	ticket, err := s.Reads.Enter(s.Context, account, limits.Patience(progress.IsObserved(s.Context)))
	return shard.WithReader(admission.WithSlot(s.Context, ticket), account), ticket, err
}

// startOrdered calls run on its own goroutine, once fewer than maxRequests ordered requests are in progress.
func (d *Dispatcher) startOrdered(r *frameType, f wire.ClientFrame, q request) {
	s := d.session
	t, ok := s.order.begin(s.Context, r.order)
	if !ok {
		return
	}

	go func() {
		s.run(s.Context, r, f, q, t)
		s.order.end(t)
	}()
}

// run handles a frame, and queues the response.
func (s *Session) run(ctx context.Context, r *frameType, f wire.ClientFrame, q request, t turn) {
	if response := s.answer(ctx, r, f, q, t); response != nil {
		s.Queue.SendResponse(response)
	}
}

// answer handles a frame in its turn and within its deadline. It returns the response, or nil as a handler does.
func (s *Session) answer(ctx context.Context, r *frameType, f wire.ClientFrame, q request, t turn) wire.ServerFrame {
	if q.Deadline != policy.NoDeadline {
		var cancel context.CancelFunc
		ctx, cancel = progress.WithTimeout(ctx, q.Deadline)
		defer cancel()
	}

	if err := t.wait(ctx); err != nil {
		return s.failure(f.RequestID(), q, err)
	}
	if refused := refusePinned(ctx, s, r, f.RequestID(), q); refused != nil {
		return refused
	}

	response, err := r.respond(ctx, s, f, q.conv)
	if err != nil {
		return s.failure(f.RequestID(), q, err)
	}
	return response
}

// failure returns the response to a request that has failed, or for which this node or a voter has no time.
func (s *Session) failure(id uint64, q request, err error) *wire.Error {
	if busy, ok := errors.AsType[*admission.BusyError](err); ok {
		return s.reject(id, q, overloaded(busy.RetryAfter))
	}
	return s.errorFrame(id, q.conv, err)
}
