package request

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/internal/policy"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// lateView returns the view of a replica that has no events.
func lateView(seq uint64) *state.View {
	head := event.Cursor{}.With("aa", seq)
	return &state.View{ID: event.Direct("ann", "eva"), Head: head, HistoryStart: head}
}

func TestCachedLastMessageEnds(t *testing.T) {
	var c lastMessageCache
	v, now, message := lateView(1), time.Now(), &event.Event{Text: "help"}
	c.put(lastMessageKeyOf(v), message, now.Add(lastMessageTTL))
	c.put(lastMessageKeyOf(v), nil, now.Add(lastMessageFailureTTL))
	got, _ := c.get(v, now)
	require.Same(t, message, got, "a failure doesn't replace it")

	_, isCached := c.get(lateView(2), now)
	require.False(t, isCached, "after an event")
	_, isCached = c.get(v, now.Add(lastMessageTTL))
	require.False(t, isCached, "after its time")
	erased := lateView(1)
	erased.ErasureCount = 1
	_, isCached = c.get(erased, now)
	require.False(t, isCached, "after an erasure")

	v.ExpiredBefore = 1
	got, _ = c.get(v, now)
	require.Nil(t, got, "after its retention period")

	large := &event.Event{Data: make([]byte, event.MaxData)}
	for i := range uint64(maxCachedMessageBytes / event.MaxData) {
		c.put(lastMessageKeyOf(lateView(i+2)), large, now.Add(lastMessageTTL))
	}
	_, isCached = c.get(v, now)
	require.False(t, isCached, "once the cache is full")
}

func TestLastMessagesThatNeedNoRead(t *testing.T) {
	r := &listReader{Session: &Session{Node: &Node{}}} // any read would panic
	complete := func() {
		views, err := r.withLastMessages(t.Context(), []*state.View{lateView(1)})
		require.NoError(t, err)
		require.Len(t, views, 1)
	}

	r.Scope = &policy.Scope{Access: wire.AccessWrite}
	complete()
	r.Scope = &policy.Scope{Convs: []event.Conv{event.Direct("ann", "ben")}}
	complete()

	r.Scope = nil
	r.lastMessages.put(lastMessageKeyOf(lateView(1)), nil, time.Now().Add(time.Hour))
	complete()
}

func TestSlowLastMessageReadsAreSharedAndBoundedAndExpire(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var c lastMessageCache
		var reads atomic.Int32
		start, arrived := time.Now(), make(chan struct{})
		load := func(seq uint64) error {
			ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
			defer cancel()
			return c.load(ctx, lastMessageKeyOf(lateView(seq)), func() (*event.Event, error) {
				reads.Add(1)
				<-arrived
				return &event.Event{Text: "help"}, nil
			})
		}

		for i := range uint64(2 * maxLastMessageReads) {
			require.ErrorIs(t, load(1+i/2), context.DeadlineExceeded)
		}
		require.ErrorIs(t, load(maxLastMessageReads+1), errTooManyReads)
		require.EqualValues(t, maxLastMessageReads, reads.Load())

		close(arrived)
		synctest.Wait()
		got, _ := c.get(lateView(1), time.Now())
		require.NotNil(t, got)
		_, isCached := c.get(lateView(1), start.Add(lastMessageTTL))
		require.False(t, isCached, "its time counts from the start of the read")

		time.Sleep(lastMessageTTL) // virtual time
		synctest.Wait()
		require.Zero(t, c.entries.Len())
		require.Zero(t, c.bytes)
	})
}
