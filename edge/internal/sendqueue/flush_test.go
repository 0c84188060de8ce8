package sendqueue

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/event"
)

// fakeSocket is an InlineClient. It records the sequence numbers of events and the request IDs of responses.
type fakeSocket struct {
	recorder
	// try decides on a TryWrite: whether the batch is taken, and whether it is complete. Nil means both.
	try func() (isTaken, isDone bool)

	numbers []uint64 // guarded by recorder.mu, as is inline
	inline  int      // number of complete inline writes
}

func (s *fakeSocket) record(batch []*Message) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, m := range batch {
		switch f := m.Frame.(type) {
		case nil:
			s.numbers = append(s.numbers, m.Event.Seq)
		case *wire.Sent:
			s.numbers = append(s.numbers, f.Re)
		}
	}
}

func (s *fakeSocket) Write(batch []*Message) error {
	s.record(batch)
	return s.recorder.Write(batch)
}

func (s *fakeSocket) TryWrite(batch []*Message) (rest []*Message, isDone bool) {
	isTaken, isDone := true, true
	if s.try != nil {
		isTaken, isDone = s.try()
	}
	if !isTaken {
		return batch, false
	}
	s.record(batch)
	if isDone {
		s.mu.Lock()
		s.inline++
		s.mu.Unlock()
	}
	return nil, isDone
}

// written returns what was written so far, and in how many writes of either kind.
func (s *fakeSocket) written() (numbers []uint64, inline, queued int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.numbers), s.inline, s.writes
}

func numbered(seq uint64) *Message { return &Message{Event: &event.Event{Seq: seq}} }

func TestFlushWritesOnceToEachClient(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		g, relay := newTestGroup(256), &recorder{}
		sockets := make([]fakeSocket, 2*maxInlineWrites+1)
		queues := []*Queue{newTestQueue(t, g, "ann", relay)}
		for i := range sockets {
			queues = append(queues, newTestQueue(t, g, "ben", &sockets[i]))
		}
		for seq := range uint64(3) {
			for _, q := range queues {
				require.True(t, q.PushEvent(numbered(seq)))
			}
			synctest.Wait()
		}
		g.Flush()
		synctest.Wait()
		for i := range sockets {
			numbers, inline, queued := sockets[i].written()
			require.Equal(t, []uint64{0, 1, 2}, numbers)
			require.Equal(t, [2]int{1, 0}, [2]int{inline, queued})
		}
		writes, messages, _ := relay.counts()
		require.Equal(t, [2]int{1, 3}, [2]int{writes, messages})
		for _, q := range queues {
			require.Nil(t, q.buffer, "an idle queue has no buffer")
		}
	})
}

func TestLongBatchDoesNotFillAQueue(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		q := newTestQueue(t, newTestGroup(16), "ann", &fakeSocket{})
		for seq := range uint64(100) {
			require.True(t, q.PushEvent(numbered(seq)))
			synctest.Wait()
		}
	})
}

// Whoever writes a message, and however much the socket takes, the client receives each one once and in order.
func TestOrderHoldsAcrossInlineAndQueuedWrites(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		random, ofSocket := rand.New(rand.NewPCG(1, 1)), rand.New(rand.NewPCG(2, 2))
		c := &fakeSocket{try: func() (bool, bool) { return ofSocket.IntN(4) > 0, ofSocket.IntN(4) > 0 }}
		g := newTestGroup(1 << 20)
		q := newTestQueue(t, g, "ann", c)
		var (
			want     []uint64
			flushing sync.WaitGroup
		)
		for n := range uint64(2000) {
			want = append(want, n)
			switch m := numbered(n); random.IntN(8) {
			case 0:
				q.Push(m)
			case 1:
				q.SendSent(&wire.Sent{Re: n}, random.IntN(2) == 0)
			default:
				m.IsPaced = random.IntN(4) == 0
				require.True(t, q.PushEvent(m))
				flushing.Go(g.Flush) // as by several shards
			}
			if random.IntN(4) == 0 {
				synctest.Wait()
			}
		}
		flushing.Wait()
		time.Sleep(rests[roomPace].limit) // virtual time
		synctest.Wait()
		got, inline, queued := c.written()
		require.Equal(t, want, got)
		require.NotZero(t, inline)
		require.NotZero(t, queued)
	})
}

// A client that stalls in an inline write delays nobody, counts toward the budget, and is disconnected for it.
func TestPartialInlineWriteCountsTowardTheBudget(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		g, quick := newTestGroup(256), &fakeSocket{}
		slow := &fakeSocket{try: func() (bool, bool) { return true, false }}
		slow.isStalled, g.Budget = make(chan struct{}), queueShare
		queues := []*Queue{newTestQueue(t, g, "ann", slow), newTestQueue(t, g, "ben", quick)}
		m := &Message{Event: &event.Event{Text: strings.Repeat("x", 3*queueShare)}}
		for _, q := range queues {
			q.PushEvent(m)
		}
		g.Flush()
		_, inline, _ := quick.written()
		require.Equal(t, 1, inline)
		require.EqualValues(t, m.size()-queueShare, g.Charged())

		time.Sleep(StallTimeout) // virtual time
		g.EnforceBudget(slices.Values(queues), time.Now())
		synctest.Wait()
		_, _, code := slow.counts()
		require.Equal(t, wire.CloseSlowReader, code)
		require.ErrorIs(t, queues[0].to.Context.Err(), context.Canceled)
		require.Zero(t, g.Charged())
	})
}

func TestCloseFollowsAnInlineWrite(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		g, c := newTestGroup(256), &fakeSocket{}
		q := newTestQueue(t, g, "ann", c)
		c.try = func() (bool, bool) {
			q.Push(numbered(2))
			q.Close(wire.CloseRevoked, "")
			return true, true
		}
		q.PushEvent(numbered(1))
		g.Flush()
		synctest.Wait()
		numbers, _, _ := c.written()
		require.Equal(t, []uint64{1, 2}, numbers)
		_, _, code := c.counts()
		require.Equal(t, wire.CloseRevoked, code)
	})
}

// discarding is an InlineClient that is always ready.
type discarding struct{ recorder }

func (*discarding) TryWrite([]*Message) ([]*Message, bool) { return nil, true }

// BenchmarkFlush measures the delivery of an event to ten members, without the system calls.
func BenchmarkFlush(b *testing.B) {
	g, m := newTestGroup(256), numbered(1)
	queues := make([]*Queue, 10)
	for i := range queues {
		queues[i] = g.NewQueue(&Recipient{Context: b.Context()}, &discarding{}, func() {}, false)
	}
	b.ReportAllocs()
	for b.Loop() {
		for _, q := range queues {
			q.PushEvent(m)
		}
		g.Flush()
	}
}
