package sendqueue

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/presence"
	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/event"
)

// A client is told that a region cannot be reached. Older clients show its users as offline.
func TestUnreachableUserIsShownOffline(t *testing.T) {
	t.Parallel()
	require.Equal(t, &wire.Presence{User: "ben", Status: wire.Offline, Since: 5, Unreachable: true},
		presenceMessage(presence.Status{User: "ben", State: presence.Unreachable, Since: 5}).Frame)
}

// reader is a client that does not read until a test allows it.
type reader struct {
	read chan struct{}
	got  chan *Message
}

func (r *reader) Write(batch []*Message) error {
	<-r.read
	for _, m := range batch {
		r.got <- m
	}
	return nil
}

func (*reader) CloseWith(int, string) {}

// A slow client receives the latest status of watched users after its queue is empty, and not the earlier ones.
func TestPresenceForASlowClient(t *testing.T) {
	t.Parallel()
	r := &reader{read: make(chan struct{}), got: make(chan *Message, 32)}
	q := newTestQueue(t, newTestGroup(16), "ann", r)
	fill(q)
	for _, status := range []string{presence.Offline, presence.Online, presence.Away} {
		q.PushPresence(&presence.Update{Status: presence.Status{User: "ben", State: status, Since: 5}})
	}
	close(r.read)
	for {
		if f := (<-r.got).Frame; f.Type() == wire.TypePresence {
			require.Equal(t, &wire.Presence{User: "ben", Status: wire.Away, Since: 5}, f)
			return
		}
	}
}

func online(user string) *presence.Update {
	return &presence.Update{Status: presence.Status{User: user, State: presence.Online}}
}

// Statuses that arrive while their pacer rests share a write, and do not delay other messages.
func TestStatusesShareAWrite(t *testing.T) {
	const waiting = 10
	for name, c := range map[string]struct {
		then func(*Queue)
		more int // messages
	}{
		"after the rest":  {func(q *Queue) { q.group.pacers[statusPace].run(statusPace) }, 0},
		"on request":      {(*Queue).FlushPresence, 0},
		"with a response": {func(q *Queue) { q.Send(&wire.OK{Re: 1}) }, 1},
		"with an event of a large room": {func(q *Queue) {
			q.PushEvent(&Message{Event: &event.Event{}, IsPaced: true})
			q.group.Flush()
		}, 1},
		"as a full batch": {func(q *Queue) {
			for range batchMessages - waiting {
				q.PushPresence(online("ben"))
			}
		}, batchMessages - waiting},
	} {
		t.Run(name, func(t *testing.T) {
			clocktest.Bubble(t, func(t *testing.T) {
				g, client := newTestGroup(256), &recorder{}
				q := newTestQueue(t, g, "ann", client)
				written := func() [2]int {
					synctest.Wait()
					writes, messages, _ := client.counts()
					return [2]int{writes, messages}
				}
				q.PushPresence(online("ben"))
				require.Equal(t, [2]int{1, 1}, written(), "a single status does not wait")

				g.pacers[statusPace].isRunning = true // as during a rest
				for i := range waiting {
					q.PushPresence(online(fmt.Sprint("user-", i)))
				}
				require.Equal(t, [2]int{1, 1}, written())
				c.then(q)
				require.Equal(t, [2]int{2, 1 + waiting + c.more}, written())
			})
		})
	}
}

// The watchers of a user share the message for a status, and a stalled one does not hold up the others.
func TestWatchersShareAStatus(t *testing.T) {
	t.Parallel()
	g, update := newTestGroup(16), online("ben")
	stalled := &reader{read: make(chan struct{}), got: make(chan *Message, 1)}
	ready := &reader{read: make(chan struct{}), got: make(chan *Message, 1)}
	close(ready.read)
	newTestQueue(t, g, "ann", stalled).PushPresence(update)
	newTestQueue(t, g, "cyd", ready).PushPresence(update)
	m := <-ready.got
	close(stalled.read)
	require.Same(t, m, <-stalled.got)
}

// BenchmarkPresence measures the change of a status for 100 watchers, without the cost of a write.
func BenchmarkPresence(b *testing.B) {
	g := newTestGroup(256)
	g.OnWrite = func(batch []*Message) {
		for _, m := range batch {
			m.Text()
		}
	}
	watchers := make([]*Queue, 100)
	for i := range watchers {
		watchers[i] = g.NewQueue(&Recipient{Context: b.Context()}, &recorder{}, func() {}, false)
	}
	b.ReportAllocs()
	for b.Loop() {
		update := online("ben")
		for _, q := range watchers {
			q.PushPresence(update)
		}
	}
}

func TestSlowClientGetsLatestThreadMark(t *testing.T) {
	t.Parallel()
	r := &reader{read: make(chan struct{}), got: make(chan *Message, 32)}
	q, room := newTestQueue(t, newTestGroup(16), "ann", r), event.NewRoom()
	fill(q)
	q.PushThreadMark(&wire.ThreadMark{Conv: room})
	q.PushThreadMark(&wire.ThreadMark{Conv: room, Following: true})
	close(r.read)
	for {
		if f, ok := (<-r.got).Frame.(*wire.ThreadMark); ok {
			require.True(t, f.Following)
			return
		}
	}
}

// A slow client receives the latest read marks after its queue is empty, and not the earlier ones.
func TestSlowClientGetsLatestReadMarks(t *testing.T) {
	t.Parallel()
	r := &reader{read: make(chan struct{}), got: make(chan *Message, 2*256)}
	q := newTestQueue(t, newTestGroup(256), "ann", r)
	conv := event.NewRoom()
	mark := func(user string, seq uint64) *Receipt {
		return NewReceipt(conv, map[string]event.Cursor{user: {{Origin: "x.1", Seq: seq}}})
	}
	q.PushReceipt(mark("ben", 1), false) // before the welcome
	q.Send(&wire.OK{Re: 1})
	require.Eventually(t, func() bool { // the message is being written, and the queue is not processed further
		q.mu.Lock()
		defer q.mu.Unlock()
		return len(q.messages) == 0
	}, time.Minute, time.Millisecond)
	fill(q)
	q.PushReceipt(mark("ben", 2), true)
	for i := range maxHeldMarks {
		q.PushReceipt(mark(fmt.Sprint("user-", i), 1), true)
	}
	q.PushReceipt(mark("ben", 3), true)
	q.PushReceipt(mark("ann", 9), true)
	require.Len(t, q.held.marks, maxHeldMarks+1, "others beyond the bound are not told, the user always is")
	close(r.read)
	told := make(map[string]uint64)
	for len(told) < maxHeldMarks+1 {
		if f, ok := (<-r.got).Frame.(*wire.MarkNotice); ok {
			require.Zero(t, told[f.From], "%s is told twice", f.From)
			told[f.From] = f.Upto.Get("x.1")
		}
	}
	require.Equal(t, uint64(3), told["ben"])
	require.Equal(t, uint64(9), told["ann"])
}

// Frames that were held back are subject to the token's scope like all others.
func TestHeldReadMarksRespectTheScope(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		c := &recorder{}
		q := newTestQueue(t, newTestGroup(4), "ann", c)
		q.to.Scope = &policy.Scope{Access: wire.AccessWrite}
		q.PushReceipt(NewReceipt(event.NewRoom(), map[string]event.Cursor{"ben": {{Origin: "x.1", Seq: 1}}}), false)
		q.Send(&wire.OK{Re: 1})
		synctest.Wait()
		_, written, _ := c.counts()
		require.Equal(t, 1, written)
	})
}

func TestHeldMarkHidesNoConversationAfterItsNextEvent(t *testing.T) {
	t.Parallel()
	r := &reader{read: make(chan struct{}), got: make(chan *Message, 32)}
	group := newTestGroup(16)
	q := newTestQueue(t, group, "ann", r)
	conv := event.Direct("ann", "ben")
	q.PushReceipt(NewOwnReceipt(conv, "ann", nil, &wire.DMSettings{Left: true, Blocked: true}), false)
	require.True(t, q.PushEvent(&Message{Event: &event.Event{Conv: conv, Kind: event.KindMessage}}))
	close(r.read)
	group.Flush()
	require.NotNil(t, (<-r.got).Event)
	require.Equal(t, &wire.DMSettings{Blocked: true}, (<-r.got).Frame.(*wire.MarkNotice).DMSettings)
}
