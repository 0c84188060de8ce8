package hub

import (
	"context"
	"fmt"
	"log/slog"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/internal/limits"
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/internal/workers"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// newTestHub returns a hub with one shard, which it does not read.
func newTestHub() *Hub {
	queues := &sendqueue.Group{
		MaxEvents: 256,
		Budget:    sendqueue.DefaultBudget,
		Workers:   new(workers.Pool),
		OnWrite:   func([]*sendqueue.Message) {},
	}
	return &Hub{
		cfg:           Config{Queues: queues, Overload: limits.NewOverload(1)},
		shards:        []*shardReader{{}},
		isLost:        make([]bool, 1),
		users:         make(map[string]*user),
		conversations: make(map[event.Conv]*localConversation),
	}
}

// newTestSubscriber returns a session of such a hub that has its welcome.
func newTestSubscriber(t *testing.T, h *Hub, user string, c sendqueue.Client, mergesMarks bool) *Subscriber {
	ctx, cancel := context.WithCancel(t.Context())
	to := &sendqueue.Recipient{Context: ctx, User: user, Log: slog.New(slog.DiscardHandler)}
	s := NewSubscriber(h.NewWatchList(to, h.cfg.Queues.NewQueue(to, c, cancel, mergesMarks), nil))
	s.hasAnswered[0], s.welcomed = true, true
	return s
}

func guest(i int) string { return fmt.Sprint("guest-", i) }

// recorder is a client that counts what is written to it. While isStalled is not nil, a write waits for the close.
type recorder struct {
	isStalled chan struct{}

	mu               sync.Mutex
	writes, messages int
	code             int
}

func (r *recorder) Write(batch []*sendqueue.Message) error {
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

// slowRecorder is a recorder whose writes take time, and which tracks how many are in progress.
type slowRecorder struct {
	recorder
	writers, mostWriters *atomic.Int32
}

func (r *slowRecorder) Write(batch []*sendqueue.Message) error {
	if r.isStalled == nil {
		if n := r.writers.Add(1); n > r.mostWriters.Load() {
			r.mostWriters.Store(n)
		}
		time.Sleep(100 * time.Microsecond) // virtual time
		r.writers.Add(-1)
	}
	return r.recorder.Write(batch)
}

func TestNewSessionGetsNoEventThatItsWelcomeCovers(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		h, conv := newTestHub(), event.NewRoom()
		apply := func(origin string, seq uint64) {
			e := &event.Event{Conv: conv, Origin: origin, Seq: seq, Kind: event.KindMessage}
			h.Apply(0, commitlog.Batch{Rows: []*state.Row{{Change: &state.EventAdded{Event: e}}}})
			synctest.Wait()
		}
		alice := &user{name: "alice", conversations: make(map[event.Conv]*localConversation)}
		h.users[alice.name] = alice
		toFirst, toSecond := &recorder{}, &recorder{}
		alice.sessions = []*Subscriber{newTestSubscriber(t, h, alice.name, toFirst, false)}
		h.addLocalMemberLocked(0, alice, conv, event.ConvRoom, nil)

		// A snapshot has raised the head to 2, and those events arrive only after the second session has started.
		second := newTestSubscriber(t, h, alice.name, toSecond, false)
		second.hasAnswered[0], second.onListed = false, func([]*state.View) {}
		alice.sessions = append(alice.sessions, second)
		head := event.Cursor(nil).With("old.1", 2)
		views := []*state.View{{ID: conv, Kind: event.ConvRoom, Head: head}}
		answer := commitlog.UserConversations{User: alice.name, Conversations: views}
		h.Apply(0, commitlog.Batch{Conversations: []commitlog.UserConversations{answer}})

		apply("new.1", 1)
		listed := []*wire.Conversation{{ID: conv}}
		second.SetHeads(listed)
		require.Equal(t, head.With("new.1", 1), listed[0].Head)

		for seq := range uint64(3) {
			apply("old.1", seq+1)
		}
		_, frames, _ := toFirst.counts()
		require.Equal(t, 4, frames, "all four events")
		_, frames, _ = toSecond.counts()
		require.Equal(t, 2, frames, "the two events beyond the head")
	})
}

// A large room takes few goroutines and fewer writes than events, and members who do not read delay nobody for long.
func TestLargeRoomIsPaced(t *testing.T) {
	for _, stalled := range []int{0, limits.LargeRoom} {
		t.Run(fmt.Sprint(stalled, " members are stalled"), func(t *testing.T) {
			clocktest.Bubble(t, func(t *testing.T) {
				const events = 50
				h, conv := newTestHub(), event.NewRoom()
				var writers, mostWriters atomic.Int32
				clients := make([]*slowRecorder, 2*limits.LargeRoom)
				for i := range clients {
					c := &slowRecorder{writers: &writers, mostWriters: &mostWriters}
					if clients[i] = c; i < stalled {
						c.isStalled = make(chan struct{})
						t.Cleanup(func() { c.CloseWith(wire.CloseGoingAway, "") })
					}
					u := &user{name: guest(i), conversations: make(map[event.Conv]*localConversation)}
					u.sessions = []*Subscriber{newTestSubscriber(t, h, u.name, c, false)}
					h.addLocalMemberLocked(0, u, conv, event.ConvRoom, nil)
				}
				for seq := range uint64(events) {
					e := &event.Event{Conv: conv, Origin: "x.1", Seq: seq + 1, Kind: event.KindMessage}
					h.Apply(0, commitlog.Batch{Rows: []*state.Row{{Change: &state.EventAdded{Event: e}}}})
					// The pause is longer than a write. Otherwise one client could keep a writer busy
					// until the pacer takes that writer for blocked, and starts others.
					time.Sleep(170 * time.Microsecond) // virtual time
				}
				time.Sleep(400 * time.Millisecond) // virtual time; four of the pacer's longest rests
				allWrites := 0
				for _, c := range clients[stalled:] {
					writes, messages, _ := c.counts()
					require.Equal(t, events, messages)
					allWrites += writes
				}
				if stalled == 0 {
					require.Less(t, allWrites, len(clients)*events/2)
					require.LessOrEqual(t, int(mostWriters.Load()), runtime.GOMAXPROCS(0))
				}
			})
		})
	}
}

// However many members read a message, each client receives few frames, and finally the marks of all members. A
// client that does not support merged frames receives one for each member.
func TestReadReceiptsAreMerged(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		const members, minute = 100, 60
		h, conv := newTestHub(), event.NewRoom()
		clients := make([]*marked, members)
		lc := &localConversation{id: conv, users: make(map[*user]struct{})}
		h.conversations[conv] = lc
		for i := range clients {
			clients[i] = &marked{read: make(map[string]uint64)}
			u := &user{name: guest(i), conversations: map[event.Conv]*localConversation{conv: lc}}
			u.sessions = []*Subscriber{newTestSubscriber(t, h, u.name, clients[i], i > 0)}
			h.users[u.name], lc.users[u] = u, struct{}{}
		}
		reads := func(i int, seq uint64) {
			m := &logpb.ReadMark{Conv: conv[:], User: guest(i), Upto: []*logpb.Pos{{Origin: "x.1", Seq: seq}}, Members: members}
			h.Apply(0, commitlog.Batch{Rows: []*state.Row{{Change: &state.ReadMarksRaised{Marks: []*logpb.ReadMark{m}}}}})
		}
		says := func(seq uint64) {
			e := &event.Event{Conv: conv, Origin: "x.1", Seq: seq, Kind: event.KindMessage}
			h.Apply(0, commitlog.Batch{Rows: []*state.Row{{Change: &state.EventAdded{Event: e}}}})
		}
		for seq := range uint64(3) {
			says(seq + 1)
			for i := range members {
				reads(i, seq+1)
				time.Sleep(minute * time.Second / members) // virtual time, as below
			}
			for _, c := range clients[1:] {
				require.LessOrEqual(t, c.take(), 7+1, "in the first minute, and one of their own")
			}
			time.Sleep(maxReceiptInterval) // virtual time
			synctest.Wait()
			for _, c := range clients[1:] {
				require.LessOrEqual(t, c.take(), 1)
			}
			require.Equal(t, members, clients[0].take())
			for _, c := range clients {
				require.Len(t, c.read, members)
				for user, upto := range c.read {
					require.Equal(t, seq+1, upto, user)
				}
			}
		}
	})
}

// marked is a client that counts read marks.
type marked struct {
	mu     sync.Mutex
	frames int
	read   map[string]uint64
}

func (c *marked) Write(batch []*sendqueue.Message) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, m := range batch {
		if f, ok := m.Frame.(*wire.MarkNotice); ok {
			c.frames++
			c.read[f.From] = f.Upto.Get("x.1")
			for _, other := range f.Others {
				c.read[other.From] = other.Upto.Get("x.1")
			}
		}
	}
	return nil
}

func (*marked) CloseWith(int, string) {}

// take returns the number of frames since its last call.
func (c *marked) take() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := c.frames
	c.frames = 0
	return n
}
