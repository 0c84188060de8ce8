package request

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/event"
)

func TestTypingIsPassedOnOnceASecond(t *testing.T) {
	t.Parallel()
	var recent typingTimes
	now := time.Unix(1000, 0)
	conv := event.NewRoom()
	require.True(t, recent.allow(conv, now))
	require.False(t, recent.allow(conv, now.Add(999*time.Millisecond)))
	require.True(t, recent.allow(conv, now.Add(time.Second)))
	for range maxTypingConversations - 1 {
		require.True(t, recent.allow(event.NewRoom(), now.Add(time.Second)))
	}
	require.False(t, recent.allow(event.NewRoom(), now.Add(time.Second)))
	require.True(t, recent.allow(event.NewRoom(), now.Add(2*time.Second)))
	require.Len(t, recent, 1)
}

func TestBusyNodeSendsTypingNoticesTogether(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var b typingBatch
		conv := event.NewRoom()
		sent := make(chan string, 2*maxTypingBatch)
		add := func(user string) {
			n := b.expect(conv, user)
			n.send = func() { sent <- user }
			b.add(n)
		}
		takeAfter := func(d time.Duration) (users []string) {
			time.Sleep(d) // virtual time
			synctest.Wait()
			for len(sent) > 0 {
				users = append(users, <-sent)
			}
			return users
		}

		for _, user := range []string{"ann", "ben", "cyd", "dan"} {
			add(user)
		}
		require.Equal(t, []string{"ann"}, takeAfter(0))
		b.cancel(conv, "cyd")
		b.cancel(event.NewRoom(), "dan")
		require.Equal(t, []string{"ben", "dan"}, takeAfter(typingTick))

		for i := range maxTypingBatch {
			add(guest(i))
		}
		require.Len(t, takeAfter(0), maxTypingBatch)

		require.Empty(t, takeAfter(typingTick))
		add("eve")
		require.Equal(t, []string{"eve"}, takeAfter(0), "the node is quiet again")
	})
}

func TestMessageCancelsATypingNoticeThatIsBeingChecked(t *testing.T) {
	var b typingBatch
	n := b.expect(event.NewRoom(), "ann")
	b.cancel(n.conv, "ann")
	n.send = func() { t.Error("the notice follows its message") }
	b.add(n)
}
