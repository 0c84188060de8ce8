package logqueue

import (
	"bytes"
	"io"
	"sync"
	"sync/atomic"
	"time"
)

const (
	maxBytes = 1 << 20 // of queued text

	maxWait    = 100 * time.Millisecond
	waitFactor = 10 // a wait is paid off after this many times its duration

	flushTimeout = 2 * time.Second
	tailBytes    = 8 << 10 // what Flush keeps for an output that is too slow for the whole queue
)

// Queue is a writer that outlasts a blocked output. It treats each write as one line.
type Queue struct {
	out     io.Writer
	dropped atomic.Uint64

	reported uint64 // of dropped; owned by drain

	mu       sync.Mutex
	lines    []line
	size     int           // of the lines' text
	drained  chan struct{} // closed when drain returns; nil unless it is running
	isBehind bool          // a wait has timed out since the queue was last empty
	paidOff  time.Time     // when Write may wait for all of maxWait again
	notice   func(dropped uint64) []byte
}

type line struct {
	text []byte
	done chan struct{} // closed when the line is written or dropped
}

// New returns a queue in front of out.
func New(out io.Writer) *Queue { return &Queue{out: out} }

// SetNotice sets the function that formats the line that replaces dropped ones.
func (q *Queue) SetNotice(notice func(dropped uint64) []byte) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.notice = notice
}

// Dropped returns the number of lines that didn't fit in the queue, or that the output rejected.
func (q *Queue) Dropped() uint64 { return q.dropped.Load() }

// Write implements io.Writer. It never fails.
func (q *Queue) Write(text []byte) (int, error) {
	if len(text) > maxBytes {
		q.dropped.Add(1)
		return len(text), nil
	}

	l := line{text: bytes.Clone(text), done: make(chan struct{})}
	timeout := q.push(l)
	if timeout > 0 {
		start := time.Now()
		isDone := await(l.done, timeout)
		q.recordWait(start, min(time.Since(start), timeout), isDone)
	}
	return len(text), nil
}

// push queues a line, and returns how long its writer may wait for it.
func (q *Queue) push(l line) time.Duration {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.lines = append(q.lines, l)
	q.size += len(l.text)
	q.trim(maxBytes)
	if q.drained == nil {
		q.drained = make(chan struct{})
		go q.drain()
	}

	if q.isBehind {
		return 0
	}
	return maxWait - max(time.Until(q.paidOff), 0)/waitFactor
}

// recordWait shortens the next waits. Otherwise, an output that takes just under maxWait would set the process's pace.
func (q *Queue) recordWait(start time.Time, waited time.Duration, isDone bool) {
	q.mu.Lock()
	defer q.mu.Unlock()

	if q.paidOff.Before(start) {
		q.paidOff = start
	}
	q.paidOff = q.paidOff.Add(waited * waitFactor)
	if !isDone && q.drained != nil {
		q.isBehind = true
	}
}

// trim drops the oldest lines until the rest fit in size, but never the newest. The caller holds mu.
func (q *Queue) trim(size int) {
	for q.size > size && len(q.lines) > 1 {
		close(q.pop().done)
		q.dropped.Add(1)
	}
}

// pop removes the oldest line. The caller holds mu.
func (q *Queue) pop() line {
	l := q.lines[0]
	q.lines[0] = line{}
	q.lines = q.lines[1:]
	q.size -= len(l.text)
	return l
}

// drain writes lines until there are none.
func (q *Queue) drain() {
	q.mu.Lock()
	for len(q.lines) > 0 {
		l := q.pop()
		notice, dropped := q.notice, q.Dropped()
		q.mu.Unlock()

		if notice != nil && dropped > q.reported {
			if _, err := q.out.Write(notice(dropped - q.reported)); err == nil {
				q.reported = dropped
			}
		}
		if _, err := q.out.Write(l.text); err != nil {
			q.dropped.Add(1)
		}

		q.mu.Lock()
		close(l.done)
	}

	close(q.drained)
	q.drained = nil
	q.isBehind = false
	q.mu.Unlock()
}

// Flush waits for the queued lines before an exit. Halfway to its timeout, it skips to the last ones.
func (q *Queue) Flush() {
	q.mu.Lock()
	drained := q.drained
	q.mu.Unlock()
	if drained == nil || await(drained, flushTimeout/2) {
		return
	}

	q.mu.Lock()
	q.trim(tailBytes)
	q.mu.Unlock()
	await(drained, flushTimeout/2)
}

// await reports whether done is closed within a timeout.
func await(done <-chan struct{}, timeout time.Duration) bool {
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case <-done:
		return true
	case <-timer.C:
		return false
	}
}
