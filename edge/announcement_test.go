package edge

import (
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/event"
)

// A session that has fallen behind still learns of a new room before the room's first event.
func TestSlowClientLearnsOfNewRooms(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		const messages = 100 // more than a session queues and writes at a time
		n := startPipes(t, func(c *Config) { c.MaxQueuedEvents = 16 })
		ben, _ := n.connect("ben")
		ann, _ := n.connect("ann")
		busy := ann.room(ben)
		ben.send(&wire.Ping{ID: 7}) // the unread pong blocks the writer, so that the queue stays full
		synctest.Wait()
		go func() {
			for i := range messages {
				ann.say(busy, fmt.Sprint(i))
			}
		}()
		texts(ann, messages)
		require.Equal(t, 1, n.behind())
		ann.send(&wire.Create{ID: 1000, Kind: event.ConvRoom, Name: "new", Members: []string{"ben"}})
		var room event.Conv
		for isCreated := false; !isCreated; {
			if e, ok := ann.read().(*wire.Event); ok {
				room, isCreated = e.Event.Conv, true
			}
		}
		for {
			switch f := ben.read().(type) {
			case *wire.Conversation:
				require.Equal(t, room, f.ID)
				return
			case *wire.Event:
				require.Equal(t, busy, f.Event.Conv, "the announcement comes first")
			}
		}
	})
}

// A session that was behind while its user was added to a new room and removed again still gets the room later.
func TestSlowClientReturnsToANewRoom(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		const messages = 100
		n := startPipes(t, func(c *Config) { c.MaxQueuedEvents = 16 })
		ben, _ := n.connect("ben")
		ann, _ := n.connect("ann")
		busy := ann.room(ben)
		ben.send(&wire.Ping{ID: 7}) // the unread pong blocks the writer, so that the queue stays full
		synctest.Wait()
		go func() {
			for i := range messages {
				ann.say(busy, fmt.Sprint(i))
			}
		}()
		texts(ann, messages)
		nextEvent := func() *event.Event {
			for {
				if e, ok := ann.read().(*wire.Event); ok {
					return e.Event
				}
			}
		}
		ann.send(&wire.Create{ID: 1000, Kind: event.ConvRoom, Name: "new", Members: []string{"ben"}})
		room := nextEvent().Conv
		ann.send(&wire.Remove{ID: 1001, Conv: room, Users: []string{"ben"}})
		require.Equal(t, event.KindLeave, nextEvent().Kind)
		texts(ben, messages)
		synctest.Wait()
		require.Zero(t, n.behind())
		ann.send(&wire.Add{ID: 1002, Conv: room, Users: []string{"ben"}})
		announced, ok := ben.read().(*wire.Conversation)
		require.True(t, ok)
		require.Equal(t, room, announced.ID)
	})
}
