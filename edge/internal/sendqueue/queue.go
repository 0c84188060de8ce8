package sendqueue

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
)

const (
	// queueBytes bounds the queued events of a session by size, as Group.MaxEvents does by number. Beyond that
	// the session stores replay positions instead.
	queueBytes = 1 << 20
	// maxQueuedResponses and maxResponseBytes bound the whole queue. Beyond them no further requests are read.
	maxQueuedResponses = 4096
	maxResponseBytes   = 8 * queueBytes
	// StallTimeout is how long a client may take to read a batch before it counts as stalled.
	StallTimeout = time.Second
	// batchMessages and batchBytes bound the messages that are written at once. A single message may be larger. A
	// client that does not read costs the memory of one batch.
	batchMessages = 64
	batchBytes    = 64 << 10
)

// Client is the connection that a queue writes to.
type Client interface {
	// Write writes messages in order, and returns when they are handed to the network. Only one goroutine may call it.
	Write(batch []*Message) error
	// CloseWith closes the connection with a close code of the protocol, or with none for 0. Only the first call
	// counts.
	CloseWith(code int, reason string)
}

// CloseTimeout bounds the time for the last messages to a client.
const CloseTimeout = time.Second

// Recipient is the session that a queue belongs to.
type Recipient struct {
	Context context.Context // ends with the session; nothing is written afterward
	User    string
	Scope   *policy.Scope // nil for a person
	Log     *slog.Logger
	// ID is the session's ID, as in its welcome.
	ID string
	// WantsCalls means that the client has asked for signals.
	WantsCalls bool
	// NoRoomReceipts means that the client has declined the read marks of others, except in one-to-one conversations.
	NoRoomReceipts bool
}

// Queue has the messages that wait to be written to one client. At most one goroutine writes them, and an idle queue
// has no goroutine. It drops messages that the recipient's scope does not permit.
type Queue struct {
	group       *Group
	to          *Recipient
	client      Client
	cancel      context.CancelFunc // ends the session after a write has failed
	mergesMarks bool
	latestWrite *latestWrite // in Group.writes

	mu             sync.Mutex
	messages       []*Message
	buffer         *buffer          // holds the first messages and batch; nil while the queue is idle
	bytes          int              // size of messages
	isWriting      bool             // a goroutine is in write or writeInline
	isDue          bool             // Group.Flush will call writeInline
	hasWaitingSent bool             // a sent frame in messages waits for its event
	isScheduled    [len(rests)]bool // by pace: that pacer will call flush
	wantsReplay    bool             // the writer has to call startReplay
	startReplay    func()           // see OnSpace
	drained        chan struct{}    // closed when the queue is empty, if a goroutine waits for that

	batch        []*Message // the messages that are being written
	writeStarted time.Time  // of batch
	// excludedMessages is the number of messages in batch and messages, from the front, that ExcludeIfStalled has
	// counted as written.
	excludedMessages int
	wait             clientWait

	window        *replayWindow // nil until the first replay
	replayed      int           // number of replayed events in messages
	replayedBytes int           // their size

	charge charge
	held   held
}

// buffer is the memory for a short queue.
type buffer [16]*Message

var buffers = sync.Pool{New: func() any { return new(buffer) }}

// NewQueue returns the queue of a session. It calls cancel when a write fails. mergesMarks means that the client
// accepts frames with the read marks of several members.
func (g *Group) NewQueue(to *Recipient, c Client, cancel context.CancelFunc, mergesMarks bool) *Queue {
	return &Queue{
		group:       g,
		to:          to,
		client:      c,
		cancel:      cancel,
		mergesMarks: mergesMarks,
		latestWrite: g.writes.slotOf(to.User),
	}
}

// OnSpace sets the function that the writer calls once the queue is empty, if PushEvent or HasSpaceForReplay has found
// it full, or the client has reached a checkpoint. Call OnSpace before using the queue. The writer holds no lock during
// the call.
func (q *Queue) OnSpace(startReplay func()) { q.startReplay = startReplay }

// Send queues a small frame, even if the queue is full. WaitForSpace limits the requests instead.
func (q *Queue) Send(f wire.ServerFrame) { q.Push(&Message{Frame: f}) }

// SendResponse is Send for a frame that may be large. It counts toward the budget with its actual size.
func (q *Queue) SendResponse(f wire.ServerFrame) { q.Push(NewResponse(f)) }

// Close closes the connection after the queued messages, or after CloseTimeout if the client does not read.
func (q *Queue) Close(code int, reason string) {
	q.Push(&Message{closeAfter: &closing{code, reason}})
	time.AfterFunc(CloseTimeout, func() { q.client.CloseWith(code, reason) })
}

// GoAway tells the client to reconnect, and closes the connection.
func (q *Queue) GoAway(f *wire.Goaway) {
	q.Send(f)
	q.Close(wire.CloseGoingAway, f.Reason)
}

// Push queues a message, even if the queue is full.
func (q *Queue) Push(m *Message) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.pushLocked(m)
}

// Offer queues a message that may be lost. It returns false if the queue is full or the session has ended.
func (q *Queue) Offer(m *Message) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return !q.isFullLocked() && q.pushLocked(m)
}

// PushSignal is Offer without a goroutine for the write. Group.Flush must follow.
func (q *Queue) PushSignal(m *Message) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return !q.isFullLocked() && q.deferLocked(m)
}

// PushEvent is Offer for a message that a replay can send later. Group.Flush must follow. If the queue is full, the
// OnSpace callback is called later.
func (q *Queue) PushEvent(m *Message) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.isFullLocked() {
		q.wantsReplay = true
		return false
	}
	return q.deferLocked(m)
}

// isFullLocked leaves out replayed events, so that a replay doesn't make other conversations fall behind.
func (q *Queue) isFullLocked() bool {
	return q.exceedsLimits(len(q.messages)-q.replayed, q.bytes-q.replayedBytes)
}

func (q *Queue) exceedsLimits(messages, bytes int) bool {
	return messages >= q.group.MaxEvents || bytes >= queueBytes
}

// pushLocked queues a message and has it written. It returns false if the session has ended.
func (q *Queue) pushLocked(m *Message) bool {
	if q.to.Context.Err() != nil {
		return false
	}
	if q.appendLocked(m) {
		q.startWritingLocked()
	}
	return true
}

// appendLocked adds a message, and reports whether the token permits it.
func (q *Queue) appendLocked(m *Message) bool {
	if !m.isPermitted(q.to.Scope) {
		return false
	}

	if m.Event != nil && len(q.held.dmSettings) > 0 {
		q.held.reopen(m.Event.Conv)
	}

	if q.buffer == nil {
		q.buffer, _ = buffers.Get().(*buffer)
		q.messages = q.buffer[:0]
	}

	size := m.size()
	former := q.messages
	q.messages = append(q.messages, m)
	q.bytes += size
	if len(former) == cap(former) {
		clear(former) // they were copied, and buffer or batch keeps the array
	}

	switch {
	case !m.IsPaced:
		q.chargeLocked(size)
	case q.isStalledLocked(m.QueuedAt): // the other members will have read it, and this queue alone keeps it
		q.charge.batch += size
		q.chargeLocked(size)
	}
	return true
}

func (q *Queue) startWritingLocked() {
	if !q.isWriting {
		q.isWriting = true
		q.group.Workers.Run(q.write)
	}
}

// flush writes the queue on the caller's goroutine, unless another goroutine is already writing. A pacer calls it.
func (q *Queue) flush(by pace) {
	q.mu.Lock()
	isWriting := q.isWriting
	q.isWriting = true
	q.isScheduled[by] = false
	q.mu.Unlock()

	if !isWriting {
		q.write()
	}
}

// write writes until the queue is empty. The caller has set isWriting.
func (q *Queue) write() {
	for {
		switch batch, startsReplay := q.next(); {
		case len(batch) > 0:
			q.writeBatch(batch)
		case startsReplay:
			q.startReplay() // this goroutine remains the writer, so that no others pile up behind the hub's lock
		default:
			return
		}
	}
}

// next finishes the previous batch, and returns the writer's next task. If there is none, the queue has no writer.
func (q *Queue) next() (batch []*Message, startsReplay bool) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.noteWaitLocked(time.Now())
	if q.to.Context.Err() != nil { // nothing more is written
		q.batch = append(q.batch, q.messages...)
		q.messages = nil
		q.wantsReplay = false
		q.held = held{}
		q.bytes = 0
		q.charge.batch = q.charge.own
		q.replayed = 0
		q.replayedBytes = 0
	}
	q.finishBatchLocked()

	switch {
	case len(q.messages) > 0:
		return q.takeBatchLocked(), false
	case q.wantsReplay:
		q.becomeIdleLocked()
		q.isWriting = true
		q.wantsReplay = false
		return nil, true
	}

	q.becomeIdleLocked()
	return nil, false
}

// becomeIdleLocked releases the memory and the writer of an empty queue.
func (q *Queue) becomeIdleLocked() {
	if q.drained != nil {
		close(q.drained)
	}
	if q.buffer != nil {
		clear(q.buffer[:])
		buffers.Put(q.buffer)
	}

	q.messages = nil
	q.buffer = nil
	q.drained = nil
	q.isWriting = false
	q.wait = clientWait{}
}

// takeBatchLocked moves the first messages to batch.
func (q *Queue) takeBatchLocked() []*Message {
	var n, size, shared int
	now := time.Now()
	isMeasured := false
	for _, m := range q.messages[:min(len(q.messages), batchMessages)] {
		if n > 0 && size+m.size() > batchBytes {
			break
		}

		n++
		size += m.size()
		if m.IsPaced {
			shared += m.size()
		}
		if m.Waits != nil && !isMeasured {
			m.Waits.Add(now.Sub(m.QueuedAt))
			isMeasured = true
		}
		if m.isReplayed {
			q.replayed--
			q.replayedBytes -= m.size()
		}

		if m.closeAfter != nil || m.checkpoint != nil {
			break
		}
	}

	q.batch = q.messages[:n:n]
	q.charge.batch = size
	q.writeStarted = now
	q.messages = q.messages[n:]
	q.bytes -= size
	q.hasWaitingSent = false
	q.chargeLocked(shared) // the connection copies them
	return q.batch
}

// finishBatchLocked removes the batch and records that it is written. If that empties the queue, it queues what was
// held back.
func (q *Queue) finishBatchLocked() {
	if len(q.batch) > 0 && q.wait.start.IsZero() {
		q.latestWrite.record(q.writeStarted, false)
	}
	for _, m := range q.batch[min(q.excludedMessages, len(q.batch)):] {
		m.countWritten(q.wait, &q.group.writes)
	}

	q.excludedMessages = max(0, q.excludedMessages-len(q.batch))
	q.chargeLocked(-q.charge.batch)
	clear(q.batch)
	q.batch = nil
	q.charge.batch = 0

	if len(q.messages) == 0 {
		q.appendHeldLocked()
	}
}

func (q *Queue) writeBatch(batch []*Message) {
	last := batch[len(batch)-1]
	closeAfter := last.closeAfter
	if closeAfter != nil {
		batch = batch[:len(batch)-1]
	}

	q.group.OnWrite(batch)
	q.writeToClient(batch)

	if last.checkpoint != nil {
		q.writeCheckpoint(*last.checkpoint)
	}
	if closeAfter != nil {
		q.client.CloseWith(closeAfter.code, closeAfter.reason)
	}
}

func (q *Queue) writeToClient(batch []*Message) {
	if err := q.client.Write(batch); err != nil {
		q.cancel()
	}
}

// WaitForSpace waits until the queue is written or the session ends, if the queue is very long. So a client that does
// not read its responses cannot send further requests.
func (q *Queue) WaitForSpace() {
	q.mu.Lock()
	if len(q.messages) < maxQueuedResponses && q.bytes < maxResponseBytes && !q.isOverShareLocked() {
		q.mu.Unlock()
		return
	}

	if q.drained == nil {
		q.drained = make(chan struct{})
	}
	drained := q.drained
	q.mu.Unlock()

	select {
	case <-drained:
	case <-q.to.Context.Done():
	}
}

// isStalledLocked reports whether the client has been reading one batch for StallTimeout.
func (q *Queue) isStalledLocked(now time.Time) bool {
	return len(q.batch) > 0 && now.Sub(q.writeStarted) >= StallTimeout
}
