package client

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

func TestResumesAfterWhatWasDelivered(t *testing.T) {
	play(t, holding(map[event.Conv]event.Cursor{convA: cursor(0, 3)}), func(t *testing.T, s *server, c *Client, r *record) {
		p, hello := s.welcome(listing(about(convA, cursor(0, 5)), about(convB, cursor(7, 0))))
		require.Equal(t, []wire.ConvCursor{{Conv: convA, Cursor: cursor(0, 3)}}, hello.Cursors)
		require.Equal(t, "/v1/ws", p.path)
		p.send(frames(ev(convA, east, 4), ev(convA, east, 5), ev(convB, west, 8), ev(convB, east, 1))...)
		synctest.Wait()
		p.cut()
		_, hello = s.welcome(listing(about(convA, cursor(0, 5)), about(convB, cursor(8, 1))))
		// The latest active first.
		require.Equal(t, []wire.ConvCursor{{Conv: convB, Cursor: cursor(8, 1)}, {Conv: convA, Cursor: cursor(0, 5)}}, hello.Cursors)
		require.Equal(t, map[event.Conv]event.Cursor{convA: cursor(0, 5), convB: cursor(8, 1)}, c.Cursors())
		require.Equal(t, []string{east + "/4", east + "/5", west + "/8", east + "/1"}, r.ids())
		require.Empty(t, r.kinds())
	})
}

// A defect of the server is reported, and repaired from history.
func TestHoleIsReportedAndFilled(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, _ *Client, r *record) {
		p, _ := s.welcome(listing(about(convA, cursor(0, 1))))
		p.send(frames(ev(convA, east, 2), ev(convA, east, 5), ev(convA, west, 1))...)
		h := next[*wire.History](p)
		require.Equal(t, &wire.History{ID: h.ID, Conv: convA, After: cursor(0, 2), Onward: true, Limit: wire.MaxPage}, h)
		p.send(&wire.Page{Re: h.ID, Conv: convA, Events: append(run(convA, east, 3, 5), ev(convA, west, 1))})
		p.send(frames(ev(convA, east, 6))...)
		synctest.Wait()
		require.Equal(t, []string{east + "/2", east + "/3", east + "/4", east + "/5", west + "/1", east + "/6"}, r.ids())
		require.Equal(t, []string{Hole}, r.kinds())
	})
}

func TestRepeatedAndDisorderedEventsAreViolations(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, _ *Client, r *record) {
		p, _ := s.welcome(listing(about(convA, cursor(0, 1))))
		early := ev(convA, east, 3)
		early.Stamp = event.Stamp{TS: 1}
		p.send(frames(ev(convA, east, 2), ev(convA, east, 2), early)...)
		synctest.Wait()
		require.Equal(t, []string{east + "/2", east + "/3"}, r.ids())
		require.Equal(t, []string{Repeat, Disorder}, r.kinds())
	})
}

// A conversation that the server has not announced is live from its first event on.
func TestUnannouncedConversationStartsLive(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, _ *Client, r *record) {
		p, _ := s.welcome(wire.Welcome{})
		p.send(frames(ev(convB, east, 9), ev(convB, west, 4), ev(convB, east, 10))...)
		synctest.Wait()
		require.Equal(t, []string{east + "/9", west + "/4", east + "/10"}, r.ids())
		require.Empty(t, r.kinds())
		p.send(frames(ev(convB, east, 12))...)
		require.Equal(t, cursor(4, 10), next[*wire.History](p).After)
		require.Equal(t, []string{Hole}, r.kinds())
	})
}

func TestMalformedFrameIsSkipped(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, _ *Client, r *record) {
		p, _ := s.welcome(listing(about(convA, nil)))
		p.send(&wire.Unknown{T: wire.TypeEvent}, &wire.Unknown{T: "novelty"})
		p.send(frames(ev(convA, east, 1))...)
		synctest.Wait()
		require.Equal(t, []string{east + "/1"}, r.ids())
		require.Equal(t, []string{Malformed}, r.kinds())
	})
}

func TestGapIsFetchedBeforeLiveEvents(t *testing.T) {
	play(t, holding(map[event.Conv]event.Cursor{convA: cursor(0, 1)}), func(t *testing.T, s *server, _ *Client, r *record) {
		p, _ := s.welcome(wire.Welcome{})
		p.send(&wire.Gap{Conv: convA, Head: cursor(2, 4)})
		h := next[*wire.History](p)
		require.Equal(t, cursor(0, 1), h.After)
		p.send(frames(ev(convA, east, 5))...)
		p.send(&wire.Page{Re: h.ID, Conv: convA, More: true, Events: []*event.Event{ev(convA, west, 1), ev(convA, east, 2), ev(convA, west, 2)}})
		h = next[*wire.History](p)
		require.Equal(t, cursor(2, 2), h.After)
		p.send(frames(ev(convA, east, 6), ev(convA, east, 7))...)
		// The page is ahead of the live stream.
		p.send(&wire.Page{Re: h.ID, Conv: convA, Events: run(convA, east, 3, 8)})
		p.send(frames(ev(convA, east, 8), ev(convA, east, 9))...)
		synctest.Wait()
		require.Equal(t, []string{west + "/1", east + "/2", west + "/2", east + "/3", east + "/4", east + "/5", east + "/6", east + "/7", east + "/8", east + "/9"}, r.ids())
		require.Empty(t, r.kinds())
		require.Empty(t, p.frames)
	})
}

// A page may fail, be too short, or be lost with its connection.
func TestCatchUpContinuesUntilComplete(t *testing.T) {
	play(t, holding(map[event.Conv]event.Cursor{convA: cursor(0, 1)}), func(t *testing.T, s *server, _ *Client, r *record) {
		p, _ := s.welcome(wire.Welcome{})
		gap := &wire.Gap{Conv: convA, Head: cursor(0, 4)}
		p.send(gap)
		p.send(&wire.Error{Re: next[*wire.History](p).ID, Code: wire.CodeUnavailable, Message: "later", RetryMS: 700})
		p.send(&wire.Page{Re: next[*wire.History](p).ID, Conv: convA, Events: run(convA, east, 2, 2)})
		require.Equal(t, cursor(0, 2), next[*wire.History](p).After)
		p.cut()

		p, hello := s.welcome(wire.Welcome{})
		require.Equal(t, []wire.ConvCursor{{Conv: convA, Cursor: cursor(0, 2)}}, hello.Cursors)
		p.send(gap)
		p.send(&wire.Page{Re: next[*wire.History](p).ID, Conv: convA, Events: run(convA, east, 3, 4)})
		p.send(frames(ev(convA, east, 5))...)
		synctest.Wait()
		require.Equal(t, []string{east + "/2", east + "/3", east + "/4", east + "/5"}, r.ids())
		require.Equal(t, []string{Short}, r.kinds())
	})
}

// If more live events arrive during a page than the client holds, the next page has them.
func TestCatchUpFinishesUnderLoad(t *testing.T) {
	play(t, holding(map[event.Conv]event.Cursor{convA: nil}), func(t *testing.T, s *server, c *Client, r *record) {
		p, _ := s.welcome(wire.Welcome{})
		p.send(&wire.Gap{Conv: convA, Head: cursor(0, 100)})
		h := next[*wire.History](p)
		const last = 100 + maxHeldEvents + 50
		p.send(frames(run(convA, east, 101, last)...)...)
		p.send(&wire.Page{Re: h.ID, Conv: convA, Events: run(convA, east, 1, 100)})
		h = next[*wire.History](p)
		require.Equal(t, cursor(0, 100+maxHeldEvents), h.After)
		p.send(&wire.Page{Re: h.ID, Conv: convA, Events: run(convA, east, 101+maxHeldEvents, last)})
		synctest.Wait()
		require.Len(t, r.ids(), last)
		require.Equal(t, cursor(0, last), c.Cursors()[convA])
		require.Empty(t, r.kinds())
	})
}

// A few conversations catch up in parallel, one page at a time, in turn.
func TestConversationsAreFilledInTurn(t *testing.T) {
	var convs []event.Conv
	cursors := make(map[event.Conv]event.Cursor)
	for i := range maxTaskRequests + 1 {
		convs = append(convs, event.Conv{0xcc, 15: byte(i)})
		cursors[convs[i]] = nil
	}
	play(t, holding(cursors), func(t *testing.T, s *server, _ *Client, r *record) {
		p, _ := s.welcome(wire.Welcome{})
		for _, conv := range convs {
			p.send(&wire.Gap{Conv: conv, Head: cursor(0, 2)})
		}
		var asked []*wire.History
		for _, conv := range convs[:maxTaskRequests] {
			asked = append(asked, next[*wire.History](p))
			require.Equal(t, conv, asked[len(asked)-1].Conv)
		}
		synctest.Wait()
		require.Empty(t, p.frames)
		p.send(&wire.Page{Re: asked[0].ID, Conv: convs[0], Events: run(convs[0], east, 1, 1), More: true})
		last := next[*wire.History](p)
		require.Equal(t, convs[maxTaskRequests], last.Conv)
		p.send(&wire.Page{Re: last.ID, Conv: last.Conv, Events: run(last.Conv, east, 1, 2)})
		h := next[*wire.History](p)
		require.Equal(t, convs[0], h.Conv)
		require.Equal(t, cursor(0, 1), h.After)
		p.send(&wire.Error{Re: h.ID, Code: wire.CodeNotFound, Message: "conv: no longer a member"})
		synctest.Wait()
		require.Empty(t, p.frames)
		require.Len(t, r.ids(), 3)
	})
}

func TestRejoinedConversationResumes(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, r *record) {
		p, _ := s.welcome(listing(about(convA, nil), about(convB, nil)))
		leave := ev(convA, east, 1)
		leave.Kind, leave.Text = event.KindLeave, "bob alice"
		p.send(frames(leave)...)
		p.send(&wire.Error{Conv: convB, Code: wire.CodeNotFound, Message: "not a member"})
		synctest.Wait()
		require.Len(t, r.notices, 1)
		require.Empty(t, c.Cursors())
		p.cut()
		p, hello := s.welcome(wire.Welcome{})
		require.Empty(t, hello.Cursors)

		// The server announces it again, with the head after the missed events.
		p.send(about(convA, cursor(0, 3)))
		h := next[*wire.History](p)
		require.Equal(t, cursor(0, 1), h.After)
		p.send(&wire.Page{Re: h.ID, Conv: convA, Events: run(convA, east, 2, 3)})
		p.send(frames(ev(convA, east, 4))...)
		synctest.Wait()
		require.Equal(t, []string{east + "/1", east + "/2", east + "/3", east + "/4"}, r.ids())
		require.Empty(t, r.kinds())
	})
}

// A removal from another region may have lost to a later join, which an earlier process may have received.
func TestServerDecidesWhetherARemovalEndsTheCursor(t *testing.T) {
	for name, x := range map[string]struct {
		head   event.Cursor // in the answer; nil for not_found
		isKept bool
	}{
		"still a member":         {head: cursor(1, 1), isKept: true},
		"removed":                {},
		"an answer from earlier": {head: cursor(0, 1)},
		"added back since":       {head: cursor(1, 3)},
	} {
		t.Run(name, func(t *testing.T) {
			play(t, nil, func(t *testing.T, s *server, c *Client, r *record) {
				p, _ := s.welcome(listing(about(convA, cursor(0, 1))))
				leave := ev(convA, west, 1)
				leave.Kind, leave.Text = event.KindLeave, "alice"
				p.send(frames(leave)...)

				id := next[*wire.Info](p).ID
				if x.head == nil {
					p.send(&wire.Error{Re: id, Code: wire.CodeNotFound, Message: "conv: not a member"})
				} else {
					p.send(&wire.Conversation{Re: id, ID: convA, Kind: event.ConvRoom, Head: x.head})
				}
				synctest.Wait()

				_, isKept := c.Cursors()[convA]
				require.Equal(t, x.isKept, isKept)
				require.Empty(t, r.notices)
			})
		})
	}
}

// A conversation that the user has joined again may be announced with a head below that from an earlier connection.
// Repeated events are no violation, and are not delivered again.
func TestAnnouncementBehindTheClientsCursor(t *testing.T) {
	play(t, holding(map[event.Conv]event.Cursor{convA: cursor(7, 5)}), func(t *testing.T, s *server, _ *Client, r *record) {
		p, _ := s.welcome(wire.Welcome{})
		p.send(about(convA, cursor(5, 5)))
		p.send(frames(ev(convA, west, 6), ev(convA, west, 7), ev(convA, west, 8), ev(convA, east, 6))...)
		synctest.Wait()
		require.Equal(t, []string{west + "/8", east + "/6"}, r.ids())
		require.Empty(t, r.kinds())
	})
}

// The answer to create and the announcement may arrive in any order, and the head in the answer may cover the first
// event.
func TestCreateAnswerAndAnnouncementComeInAnyOrder(t *testing.T) {
	for name, order := range map[string]func(answer, told wire.ServerFrame) []wire.ServerFrame{
		"answer first":    func(answer, told wire.ServerFrame) []wire.ServerFrame { return []wire.ServerFrame{answer, told} },
		"answer last":     func(answer, told wire.ServerFrame) []wire.ServerFrame { return []wire.ServerFrame{told, answer} },
		"no announcement": func(answer, _ wire.ServerFrame) []wire.ServerFrame { return []wire.ServerFrame{answer} },
	} {
		t.Run(name, func(t *testing.T) {
			play(t, nil, func(t *testing.T, s *server, c *Client, r *record) {
				p, _ := s.welcome(wire.Welcome{})
				go func() {
					answer := about(convA, cursor(0, 1))
					answer.Re = next[*wire.Create](p).ID
					p.send(order(answer, about(convA, nil))...)
					p.send(frames(run(convA, east, 1, 2)...)...)
				}()
				_, err := c.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "room"})
				require.NoError(t, err)
				synctest.Wait()
				require.Equal(t, []string{east + "/1", east + "/2"}, r.ids())
				require.Empty(t, r.kinds())
			})
		})
	}
}

// Events after the creation of a room are not lost if the connection ends before anything else is received.
func TestCreatedConversationIsResumed(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		p, _ := s.welcome(wire.Welcome{})
		go func() {
			answer := about(convA, cursor(0, 1))
			answer.Re = next[*wire.Create](p).ID
			p.send(answer)
		}()
		_, err := c.Create(t.Context(), wire.Create{Kind: event.ConvRoom})
		require.NoError(t, err)
		p.cut()
		_, hello := s.welcome(wire.Welcome{})
		require.Equal(t, []wire.ConvCursor{{Conv: convA, Cursor: cursor(0, 1)}}, hello.Cursors)
	})
}
