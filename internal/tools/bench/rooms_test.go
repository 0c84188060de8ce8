package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// fakeService delivers at once what is sent, but for the faults that deliver makes.
type fakeService struct {
	deliver func(n int, from *fakeConn, text string, to []*fakeConn) // n counts the messages of the service; nil delivers to all

	mu    sync.Mutex
	rooms [][]*fakeConn
	n     int
}

type fakeConn struct {
	*fakeService
	receive func([]byte)
	failed  func(error)
}

func (s *fakeService) Connect(_ context.Context, _ int, _ string, receive func([]byte), failed func(error)) (Conn, error) {
	return &fakeConn{fakeService: s, receive: receive, failed: failed}, nil
}

func (s *fakeService) CreateRoom(_ context.Context, members []Conn) (string, error) {
	var room []*fakeConn
	for _, m := range members {
		room = append(room, m.(*fakeConn))
	}
	s.rooms = append(s.rooms, room)
	return fmt.Sprint(len(s.rooms) - 1), nil
}

func (c *fakeConn) Send(room string, text []byte) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	var r int
	if _, err := fmt.Sscan(room, &r); err != nil {
		return err
	}
	c.n++
	if c.deliver != nil {
		c.deliver(c.n, c, string(text), c.rooms[r])
		return nil
	}
	toAll(string(text), c.rooms[r])
	return nil
}

func (c *fakeConn) Close() error { return nil }

func toAll(text string, to []*fakeConn) {
	for _, c := range to {
		c.receive([]byte(text))
	}
}

var few = Rooms{Connections: 6, Members: 3, Rate: 1000, Duration: 50 * time.Millisecond, Payload: 20, Quiet: 20 * time.Millisecond}

func TestRunCountsEachDelivery(t *testing.T) {
	result, err := few.Run(t.Context(), &fakeService{})
	require.NoError(t, err)
	require.EqualValues(t, 50, result.Sent)
	require.EqualValues(t, 150, result.Delivered)
	require.EqualValues(t, 150, result.Latency.Count)
	require.Positive(t, result.Latency.P50)
}

// A service that breaks a promise gets no figures.
func TestRunFindsFaults(t *testing.T) {
	var held []string // messages of one sender that the first member of the room does not have yet
	var heldFrom *fakeConn
	for name, test := range map[string]struct {
		deliver func(n int, from *fakeConn, text string, to []*fakeConn)
		want    string
	}{
		"lost": {func(n int, _ *fakeConn, text string, to []*fakeConn) {
			if n == 20 {
				to = to[1:]
			}
			toAll(text, to)
		}, "1 of 150 deliveries are still missing"},
		"doubled": {func(n int, _ *fakeConn, text string, to []*fakeConn) {
			toAll(text, to)
			if n == 20 {
				toAll(text, to[:1])
			}
		}, "was received twice"},
		"the last one doubled": {func(n int, _ *fakeConn, text string, to []*fakeConn) {
			toAll(text, to)
			if n == 50 {
				toAll(text, to[:1])
			}
		}, "was received twice"},
		"changed": {func(n int, _ *fakeConn, text string, to []*fakeConn) {
			if n == 20 {
				text = text[:len(text)-1] + "!"
			}
			toAll(text, to)
		}, "was not sent by this run"},
		"to another room instead": {func(n int, from *fakeConn, text string, to []*fakeConn) {
			if n == 20 {
				to = from.rooms[slices.IndexFunc(from.rooms, func(room []*fakeConn) bool { return room[0] != to[0] })]
			}
			toAll(text, to)
		}, "belongs to another room"},
		"another order for one member": {func(n int, from *fakeConn, text string, to []*fakeConn) {
			switch {
			case n == 10:
				held, heldFrom = []string{text}, from
				toAll(text, to[1:])
			case held == nil || !slices.Contains(to, heldFrom):
				toAll(text, to)
			case from == heldFrom:
				held = append(held, text)
				toAll(text, to[1:])
			default: // the next message of another sender overtakes them
				toAll(text, to)
				for _, text := range held {
					toAll(text, to[:1])
				}
				held = nil
			}
		}, "in different orders"},
		"refused": {func(n int, _ *fakeConn, text string, to []*fakeConn) {
			if n == 20 {
				to[0].failed(errors.New("too many messages"))
			}
			toAll(text, to)
		}, "too many messages"},
	} {
		t.Run(name, func(t *testing.T) {
			result, err := few.Run(t.Context(), &fakeService{deliver: test.deliver})
			require.ErrorContains(t, err, test.want)
			require.Nil(t, result)
		})
	}
}
