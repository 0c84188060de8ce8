package client

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// stallLog has the calls of the handlers Event, Early and Stalled.
type stallLog chan string

// resuming records the calls, and resumes convA after its first event.
func (l stallLog) resuming(cfg *Config) {
	cfg.Cursors = map[event.Conv]event.Cursor{convA: cursor(0, 1)}
	cfg.Handlers.Event = func(e *event.Event) { l <- fmt.Sprint(e.Seq) }
	cfg.Handlers.Early = func(e *event.Event) { l <- fmt.Sprint("early ", e.Seq) }
	cfg.Handlers.Stalled = func(_ event.Conv, isStalled bool) { l <- fmt.Sprint("stalled ", isStalled) }
}

func (l stallLog) take() (calls []string) {
	synctest.Wait()
	for len(l) > 0 {
		calls = append(calls, <-l)
	}
	return calls
}

func unavailableHistory(re uint64) *wire.Error {
	return &wire.Error{Re: re, Code: wire.CodeUnavailable, Message: "down", Reason: wire.ReasonHistory, RetryMS: 1000}
}

func TestStalledConversationPassesLiveEventsEarlyAndThenInOrder(t *testing.T) {
	log := make(stallLog, 100)
	play(t, log.resuming, func(t *testing.T, s *server, c *Client, r *record) {
		p, _ := s.welcome(listing(about(convA, cursor(0, 3))))
		p.send(&wire.Gap{Conv: convA, Head: cursor(0, 3)})
		p.send(frames(ev(convA, east, 4))...)
		require.Empty(t, log.take())

		p.send(&wire.Page{Re: next[*wire.History](p).ID, Conv: convA, Events: run(convA, east, 2, 2), More: true})
		p.send(unavailableHistory(next[*wire.History](p).ID))
		p.send(frames(ev(convA, east, 5))...)
		p.send(unavailableHistory(next[*wire.History](p).ID))
		require.Equal(t, []string{"2", "stalled true", "early 4", "early 5"}, log.take())
		require.Equal(t, cursor(0, 2), c.Cursors()[convA])

		p.send(&wire.Page{Re: next[*wire.History](p).ID, Conv: convA, Events: run(convA, east, 3, 5)})
		require.Equal(t, []string{"3", "4", "5", "stalled false"}, log.take())
		require.Empty(t, r.kinds())
	})
}

func TestStallOutlastsConnectionsUntilAReplayOrALeave(t *testing.T) {
	for name, end := range map[string]struct {
		frames []wire.ServerFrame
		want   []string
	}{
		"replay": {frames(run(convA, east, 2, 3)...), []string{"2", "3", "stalled false"}},
		"leave": {
			[]wire.ServerFrame{&wire.Error{Conv: convA, Code: wire.CodeNotFound, Message: "gone"}},
			[]string{"stalled false"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			log := make(stallLog, 100)
			play(t, log.resuming, func(t *testing.T, s *server, _ *Client, _ *record) {
				for _, want := range [][]string{{"stalled true", "early 3"}, {"stalled true"}} {
					p, _ := s.welcome(listing(about(convA, cursor(0, 2))))
					p.send(&wire.Gap{Conv: convA, Head: cursor(0, 2), Unavailable: true})
					p.send(frames(ev(convA, east, 3))...)
					require.Equal(t, want, log.take())
					p.cut()
				}

				p, _ := s.welcome(listing(about(convA, cursor(0, 3))))
				p.send(end.frames...)
				require.Equal(t, end.want, log.take())
			})
		})
	}
}

func TestStalledConversationsLeaveRequestsForOthers(t *testing.T) {
	log := make(stallLog, 100)
	play(t, log.resuming, func(t *testing.T, s *server, _ *Client, _ *record) {
		p, _ := s.welcome(listing(about(convA, cursor(0, 3))))
		for i := range byte(maxTaskRequests) {
			p.send(&wire.Gap{Conv: event.Conv{i + 1}, Head: cursor(0, 3), Unavailable: true})
		}
		p.send(&wire.Gap{Conv: convA, Head: cursor(0, 3)})

		for range maxStalledRequests {
			next[*wire.History](p)
		}
		require.Equal(t, convA, next[*wire.History](p).Conv)
	})
}

func TestUnavailableForwardIsRepeatedAndHoldsUpNothing(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		p, _ := s.welcome(wire.Welcome{})
		forward := wire.Send{Conv: convA, Forward: wire.Original{Conv: convB, Ref: event.ID{Origin: east, Seq: 1}}}
		require.NoError(t, c.Post(forward, func(*wire.Sent, error) {}))
		post(t, c, convA, "later")

		first := next[*wire.Send](p)
		start := time.Now()
		p.send(unavailableHistory(first.ID))
		later := next[*wire.Send](p)
		require.Equal(t, "later", later.Text)
		require.Zero(t, time.Since(start))

		p.send(&wire.Sent{Re: later.ID, Conv: convA, ID: event.ID{Origin: east, Seq: 1}, Stamp: event.Stamp{TS: 1}})
		require.Equal(t, first.Key, next[*wire.Send](p).Key)
		require.Positive(t, time.Since(start))
	})
}
