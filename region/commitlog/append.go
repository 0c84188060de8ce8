package commitlog

import (
	"context"
	"errors"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

const (
	// maxPendingBytes bounds the total size of a shard's unanswered requests. Append blocks at this limit.
	maxPendingBytes = 32 << 20
	// minRequestBytes is the least that a request counts toward maxPendingBytes, so that the number of requests is
	// bounded too.
	minRequestBytes = 4 << 10
)

// ErrUnavailable means that the log could not be written, or that the outcome of a write is unknown. Callers repeat
// the request with the same idempotency keys.
var ErrUnavailable = errors.New("unavailable")

// ResultFunc receives the result of a command. The log calls it in the order of the commands. It must not block: for an
// applied command it runs on the state machine's goroutine, before the feeds are woken.
type ResultFunc func(state.Result, error)

// request is a command or a replication batch on its way into the log.
type request struct {
	command    *logpb.Command
	replicated *logpb.ReplicationBatch
	receivedAt time.Time
	size       int64 // encoded size in bytes
	answer     ResultFunc
	isAwaited  bool // the caller sends nothing more until it has the result, so the tick would only slow it down
}

// space returns the request's share of pendingSpace.
func (r *request) space() int64 { return min(max(r.size, minRequestBytes), maxPendingBytes) }

// hasReadMarks reports whether the request raises read marks, for which no client awaits a response.
func (r *request) hasReadMarks() bool {
	return r.command.GetReadMark() != nil || len(r.command.GetReadMarks()) > 0
}

// finish passes a request's result to its callback, and releases its space.
func (s *Shard) finish(r *request, result state.Result, err error) {
	s.pendingSpace.Release(r.space())
	s.tick.unanswered.Add(-1)
	r.answer(result, err)
}

// reserve waits until the unanswered requests of the shard leave space for a request of this size. Callers are served
// in order.
func (l *Leader) reserve(ctx context.Context, size int64) error {
	if l.shard.pendingSpace.TryAcquire(size) {
		return nil
	}

	reserveCtx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(l.ctx, cancel)()

	if l.shard.pendingSpace.Acquire(reserveCtx, size) == nil {
		return nil
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return &NotLeader{}
}

// Append writes a command, and calls answer once a majority of voters has it on disk. Commands of one caller are
// written in the order of its calls. Append blocks while the shard has too many unanswered requests. If it returns an
// error, answer is not called. On a busy node the command first waits to be batched with other commands: see
// commitTick.
func (l *Leader) Append(ctx context.Context, cmd *logpb.Command, answer ResultFunc) error {
	return l.enqueue(ctx, request{command: cmd, answer: answer})
}

// AppendSync appends a command and waits for its result.
func (l *Leader) AppendSync(ctx context.Context, cmd *logpb.Command) (state.Result, error) {
	return l.enqueueAndWait(ctx, request{command: cmd})
}

// Replicate writes a batch that a link has read from another region's log, and waits for the result.
func (l *Leader) Replicate(ctx context.Context, t *logpb.ReplicationBatch) (state.Result, error) {
	return l.enqueueAndWait(ctx, request{replicated: t})
}

func (l *Leader) enqueueAndWait(ctx context.Context, r request) (state.Result, error) {
	type outcome struct {
		state.Result
		err error
	}
	done := make(chan outcome, 1)
	r.isAwaited = true
	r.answer = func(result state.Result, err error) { done <- outcome{result, err} }

	if err := l.enqueue(ctx, r); err != nil {
		return state.Result{}, err
	}

	select {
	case o := <-done:
		return o.Result, o.err
	case <-ctx.Done():
		return state.Result{}, ctx.Err()
	}
}

// enqueue accepts a request. If it returns nil, another goroutine calls r.answer once, perhaps before enqueue returns.
func (l *Leader) enqueue(ctx context.Context, r request) error {
	if !l.shard.acquire() {
		return &NotLeader{}
	}
	defer l.shard.release()

	if l.ctx.Err() != nil {
		return &NotLeader{}
	}

	if r.command != nil && !state.Supports(l.shard.version(), r.command) {
		r.command = &logpb.Command{} // the state refuses an empty command when its turn comes
	}
	if (r.command.GetPostEvent() != nil || r.command.GetImportHistory() != nil) && l.shard.refusesMessages() {
		r.command = &logpb.Command{BacklogFull: true}
	}

	size := r.replicated.SizeVT()
	if r.command != nil {
		size = r.command.SizeVT()
	}
	r.size = int64(size)
	if err := l.reserve(ctx, r.space()); err != nil {
		return err
	}

	r.receivedAt = l.shard.now()
	if !l.propose(r) {
		l.shard.pendingSpace.Release(r.space())
		return &NotLeader{}
	}
	return nil
}
