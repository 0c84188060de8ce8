package edge

import (
	"cmp"
	"context"
	"time"

	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/retry"
	"github.com/parley-chat/parley/region/slo"
)

// maxRequests is how many requests of a session are processed in parallel; the next one waits. Sends do not count: they
// only wait for the log, in order.
const maxRequests = 8

// handle processes a frame as its record says. It returns when the next frame may be read, and an error if the session must
// end.
func (s *session) handle(msg []byte) error {
	f, err := wire.DecodeClient(msg)
	if err != nil {
		s.srv.metrics.received.WithLabelValues(malformedType).Inc()
		return s.malformed(err)
	}
	s.srv.metrics.received.WithLabelValues(f.Type()).Inc()
	s.queue.waitForSpace(s.ctx.Done())
	record := frameRecords[f.Type()]
	q := record.request(s, f)
	if isAdmitted, err := s.admit(f.RequestID(), q, record.onLimited); !isAdmitted {
		return err
	}
	if record.order == inline {
		s.run(record, f, q, nil, nil)
		return nil
	}
	var lastChange, lastWatch, done chan struct{}
	switch record.order {
	case serial:
		done = make(chan struct{})
		lastChange, s.lastChangeDone = s.lastChangeDone, done
	case afterChanges:
		done = make(chan struct{})
		lastChange, lastWatch, s.lastWatchDone = s.lastChangeDone, s.lastWatchDone, done
	}
	s.start(record, f, q, lastChange, lastWatch, done)
	return nil
}

// admit reports whether a frame is admitted, and answers it otherwise. It returns an error for a client that ignores retry
// delays, or whose token is no longer valid.
func (s *session) admit(id uint64, q request, onLimited limitedAction) (isAdmitted bool, err error) {
	for {
		if why := s.validity.invalidReason.Load(); why != nil { // the connection stays open for its last answers
			return false, why
		}
		now := time.Now()
		r := s.srv.admit(q, s.scope, s.limit, now)
		switch {
		case r.reason == "":
			return true, nil
		case r.reason == refusedForAccess:
			s.answer(s.srv.reject(id, q, r))
			return false, nil
		case !r.isReserved:
			if r.wait, err = s.flood.nextRetry(now, r.wait); err != nil {
				return false, err
			}
		}
		if onLimited == waitForTurn {
			if !retry.Sleep(s.ctx, r.wait) {
				return false, nil
			}
			continue
		}
		if q.Bucket == policy.Sends && r.reason == refusedForLoad {
			s.srv.cfg.Latency.Failed(slo.Send, s.srv.cfg.Latency.Now())
		}
		if e := s.srv.reject(id, q, r); onLimited == answerError {
			s.answer(e)
		}
		return false, nil
	}
}

// start calls run on its own goroutine, once fewer than maxRequests are in progress. It closes done afterwards, unless that
// is nil.
func (s *session) start(record *frameRecord, f wire.ClientFrame, q request, lastChange, lastWatch, done chan struct{}) {
	select {
	case s.requestSlots <- struct{}{}:
	case <-s.ctx.Done():
		return
	}
	go func() {
		s.run(record, f, q, lastChange, lastWatch)
		if <-s.requestSlots; done != nil {
			close(done)
		}
	}()
}

// run handles a frame within its deadline, after both channels are closed, and queues its answer.
func (s *session) run(record *frameRecord, f wire.ClientFrame, q request, lastChange, lastWatch <-chan struct{}) {
	ctx := s.ctx
	if q.Deadline != policy.NoDeadline {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, q.Deadline)
		defer cancel()
	}
	var answer wire.ServerFrame
	err := cmp.Or(waitFor(ctx, lastChange), waitFor(ctx, lastWatch))
	if err == nil {
		if refusal := s.refusePinned(ctx, f.RequestID(), q); refusal != nil {
			answer = refusal
		} else {
			answer, err = record.handle(s, ctx, f)
		}
	}
	if err != nil {
		answer = s.errorFrame(f.RequestID(), q.conv, err)
	}
	if answer != nil {
		s.queue.push(newAnswer(answer))
	}
}

// waitFor waits until a channel is closed. A nil channel counts as closed.
func waitFor(ctx context.Context, done <-chan struct{}) error {
	if done == nil {
		return nil
	}
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
