package sendqueue

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/internal/workers"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/event"
)

func newTestGroup(maxEvents int) *Group {
	return &Group{MaxEvents: maxEvents, Budget: DefaultBudget, Workers: new(workers.Pool), OnWrite: func([]*Message) {}}
}

func newTestQueue(t *testing.T, g *Group, user string, c Client) *Queue {
	ctx, cancel := context.WithCancel(t.Context())
	q := g.NewQueue(&Recipient{Context: ctx, User: user, Log: slog.New(slog.DiscardHandler)}, c, cancel, false)
	q.OnSpace(func() {})
	return q
}

// fill fills a queue whose client does not read.
func fill(q *Queue) {
	for q.Offer(&Message{Frame: &wire.OK{Re: 1}}) {
		continue
	}
}

// recorder is a client that counts what is written to it. While isStalled is not nil, a write waits for the close.
type recorder struct {
	isStalled chan struct{}

	mu               sync.Mutex
	writes, messages int
	code             int
}

func (r *recorder) Write(batch []*Message) error {
	if r.isStalled != nil {
		<-r.isStalled
		return context.Canceled
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.writes, r.messages = r.writes+1, r.messages+len(batch)
	return nil
}

func (r *recorder) CloseWith(code int, _ string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.code == 0 && r.isStalled != nil {
		close(r.isStalled)
	}
	r.code = code
}

// counts returns the number of writes and of messages, and the close code.
func (r *recorder) counts() (writes, messages, code int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.writes, r.messages, r.code
}

// The writer needs the hub only for a replay, and no second writer starts while it waits for the hub.
func TestQueueHasOneWriter(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		c, release := &recorder{}, make(chan struct{})
		q := newTestQueue(t, newTestGroup(4), "ann", c)
		var replays atomic.Int32
		q.OnSpace(func() { // waits, as for the lock of the hub
			replays.Add(1)
			<-release
		})
		m := &Message{Event: &event.Event{}}
		for range 100 {
			require.True(t, q.PushEvent(m))
			q.group.Flush()
			synctest.Wait()
		}
		require.Zero(t, replays.Load())

		q.isWriting = true // as if the client did not read
		for q.PushEvent(m) {
			continue
		}
		go q.write()
		for range 100 {
			synctest.Wait()
			q.Push(m)
		}
		_, written, _ := c.counts()
		require.Equal(t, 100+4, written, "the one writer waits")
		close(release)
		synctest.Wait()
		_, written, _ = c.counts()
		require.Equal(t, 100+4+100, written)
		require.EqualValues(t, 1, replays.Load())
		require.False(t, q.isWriting)
	})
}
