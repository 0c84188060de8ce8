package drill

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

// testConversation is one in which alice has sent three acknowledged messages to bob.
func testConversation() (c *conversation, bob *user, receive func(number int, key string)) {
	alice := &user{name: "alice"}
	bob = &user{name: "bob", latest: make(map[messageStream]int)}
	room := event.NewRoom()
	c = &conversation{users: []*user{alice, bob}, rooms: []event.Conv{room}, byKey: make(map[string]*message), changed: make(chan struct{}), began: time.Now()}
	for number := 1; number <= 3; number++ {
		m := &message{conv: room, from: alice, number: number, answeredAt: 1, receivedBy: make(map[string]receipt)}
		c.messages, c.byKey["alice "+strconv.Itoa(number)] = append(c.messages, m), m
	}
	return c, bob, func(number int, key string) {
		c.received(bob, &event.Event{Conv: room, Origin: "aa.1", From: "alice", Key: key, Kind: event.KindMessage, Text: strconv.Itoa(number)})
	}
}

func TestDrillFindsBrokenPromisesInAHistory(t *testing.T) {
	t.Parallel()
	for _, x := range []struct {
		name, want string
		history    []string
	}{
		{"complete", "", []string{"alice 1", "alice 2", "alice 3"}},
		{"lost", "lost: the history of room 1 is missing 1 acknowledged messages", []string{"alice 1", "alice 3"}},
		{"doubled", "duplicated: the history of room 1 contains message alice 2 twice", []string{"alice 1", "alice 2", "alice 2", "alice 3"}},
		{"out of order", "out of order: the history of room 1 has message 3 from alice before an earlier one", []string{"alice 1", "alice 3", "alice 2"}},
	} {
		c, _, _ := testConversation()
		c.checkHistory(0, c.rooms[0], x.history)
		if x.want == "" {
			require.Empty(t, c.listViolations(), x.name)
		} else {
			require.Equal(t, []string{x.want}, c.listViolations(), x.name)
		}
	}
	require.Equal(t, -1, firstDifference([]string{"a", "b"}, []string{"a", "b"}))
	require.Equal(t, 1, firstDifference([]string{"a", "b"}, []string{"a", "c"}))
	require.Equal(t, 1, firstDifference([]string{"a"}, []string{"a", "c"}))
}

func TestDrillFindsBrokenPromisesInWhatArrives(t *testing.T) {
	t.Parallel()
	c, _, receive := testConversation()
	receive(1, "k1")
	receive(2, "k2")
	require.Empty(t, c.listViolations())
	receive(2, "k2")
	require.Equal(t, []string{"bob received message 2 from alice twice"}, c.listViolations())
	receive(1, "k1")
	require.Contains(t, c.listViolations(), "bob received message 1 from alice after message 2")
	receive(4, "k4")
	require.Contains(t, c.listViolations(), "bob received message 4 from alice, which was not sent to that room")
}

// listViolations returns the violations so far.
func (c *conversation) listViolations() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.violations)
}
