package client

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// accepted returns the answer to f, with the ID us-east.1/seq.
func accepted(f *wire.Send, seq uint64) *wire.Sent {
	return &wire.Sent{Re: f.ID, Conv: f.Conv, ID: event.ID{Origin: east, Seq: seq}, Stamp: event.Stamp{TS: int64(seq)}}
}

// post posts messages, and returns a channel with their results as "text: seq" or "text: error".
func post(t *testing.T, c *Client, conv event.Conv, texts ...string) chan string {
	t.Helper()
	got := make(chan string, len(texts))
	for _, text := range texts {
		require.NoError(t, c.Post(wire.Send{Conv: conv, Text: text}, func(sent *wire.Sent, err error) {
			if err != nil {
				got <- text + ": " + err.Error()
			} else {
				got <- fmt.Sprintf("%s: %d", text, sent.ID.Seq)
			}
		}))
	}
	return got
}

func TestSendReturnsTheAcceptedEvent(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		p, _ := s.welcome(wire.Welcome{})
		f := wire.Send{Conv: convA, Key: "k", Kind: event.KindReaction, Text: "+1", Data: []byte("d"), Ref: event.ID{Origin: east, Seq: 3}}
		var got *wire.Send
		go func() {
			got = next[*wire.Send](p)
			p.send(accepted(got, 4))
			p.send(&wire.Error{Re: next[*wire.Send](p).ID, Code: wire.CodeConflict, Message: "key: other content"})
		}()
		sent, err := c.Send(t.Context(), f)
		require.NoError(t, err)
		require.Equal(t, event.ID{Origin: east, Seq: 4}, sent.ID)
		f.ID = got.ID
		require.Equal(t, &f, got)
		_, err = c.Send(t.Context(), f)
		require.ErrorIs(t, err, &wire.Error{Code: wire.CodeConflict})
	})
}

// Messages of one conversation are sent one after the other, and in parallel with those of others. Unanswered ones
// are sent again after a reconnect, with their keys and in order.
func TestMessagesKeepTheirOrder(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		p, _ := s.welcome(wire.Welcome{})
		got := post(t, c, convA, "1", "2", "3")
		post(t, c, convB, "other")
		first := next[*wire.Send](p)
		require.Equal(t, "1", first.Text)
		require.Equal(t, "other", next[*wire.Send](p).Text)
		synctest.Wait()
		require.Empty(t, p.frames)
		p.cut()

		p, _ = s.welcome(wire.Welcome{})
		require.Equal(t, first, next[*wire.Send](p))
		require.Equal(t, "other", next[*wire.Send](p).Text)
		p.send(accepted(first, 1))
		for i, text := range []string{"2", "3"} {
			frame := next[wire.ClientFrame](p)
			if _, isReport := frame.(*wire.Ping); isReport { // of a wait, if reconnecting took a second
				frame = next[wire.ClientFrame](p)
			}
			f, ok := frame.(*wire.Send)
			require.True(t, ok, "got %s", frame.Type())
			require.Equal(t, text, f.Text)
			p.send(accepted(f, uint64(i)+2))
		}
		require.Equal(t, "1: 1", <-got)
		require.Equal(t, "2: 2", <-got)
		require.Equal(t, "3: 3", <-got)
	})
}

// A message that is refused temporarily delays all others for as long as the server has asked.
func TestUnavailablePausesAllMessages(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		p, _ := s.welcome(wire.Welcome{})
		post(t, c, convA, "1", "2")
		f := next[*wire.Send](p)
		p.send(&wire.Error{Re: f.ID, Conv: convA, Code: wire.CodeUnavailable, Message: "no leader", RetryMS: 400})
		synctest.Wait()
		post(t, c, convB, "other")
		_, err := c.Ping(expiring(t), wire.Ping{}) // not delayed
		require.ErrorIs(t, err, ErrUnanswered)
		next[*wire.Ping](p)
		start := time.Now()
		require.Equal(t, f, next[*wire.Send](p))
		require.Equal(t, 300*time.Millisecond, time.Since(start))
		require.Equal(t, "other", next[*wire.Send](p).Text)
		p.send(accepted(f, 1))
		require.Equal(t, "2", next[*wire.Send](p).Text)
	})
}

// A request that was refused by a rate limit is sent again when the server allows it. The caller only notices the
// delay.
func TestRateLimitedRequestsAreRetried(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		p, _ := s.welcome(wire.Welcome{})
		made := make(chan error, 1)
		go func() {
			_, err := c.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "a room"})
			made <- err
		}()
		f := next[*wire.Create](p)
		start := time.Now()
		p.send(&wire.Error{Re: f.ID, Code: wire.CodeRateLimited, Message: "slower", RetryMS: 700})
		require.Equal(t, f, next[*wire.Create](p))
		require.Equal(t, 700*time.Millisecond, time.Since(start))
		p.send(&wire.Conversation{Re: f.ID, ID: convA, Kind: event.ConvRoom})
		require.NoError(t, <-made)
	})
}

// expiring returns a context that ends after 100 ms.
func expiring(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	t.Cleanup(cancel)
	return ctx
}

func TestPacingRespectsTheServersLimits(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		p, _ := s.welcome(wire.Welcome{Limits: wire.Limits{SendsPerSecond: 10, SendBurst: 20}})
		for i := range 28 {
			post(t, c, event.Conv{1, byte(i)}, "x")
		}
		start := time.Now()
		for range 18 {
			next[*wire.Send](p)
		}
		require.Zero(t, time.Since(start))
		for range 10 {
			next[*wire.Send](p)
		}
		require.InDelta(t, time.Second, time.Since(start), float64(time.Millisecond))
	})
}

func TestOversizedFrameIsNotSent(t *testing.T) {
	play(t, nil, func(t *testing.T, _ *server, c *Client, _ *record) {
		require.ErrorIs(t, c.Post(wire.Send{Conv: convA, Data: make([]byte, wire.FrameBytes)}, nil), &wire.Error{Code: wire.CodeTooLarge})
	})
}

func TestCancelledRequestReportsUnanswered(t *testing.T) {
	play(t, func(cfg *Config) { cfg.MaxWaiting = 2 }, func(t *testing.T, s *server, c *Client, _ *record) {
		_, err := c.Send(expiring(t), wire.Send{Conv: convA, Text: "never left"})
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.NotErrorIs(t, err, ErrUnanswered)

		p, _ := s.welcome(wire.Welcome{})
		_, err = c.Send(expiring(t), wire.Send{Conv: convA, Text: "in doubt"})
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.ErrorIs(t, err, ErrUnanswered)
		got := post(t, c, convA, "after it")
		require.ErrorIs(t, c.Post(wire.Send{Conv: convA}, nil), ErrBusy)
		p.send(accepted(next[*wire.Send](p), 1)) // arrives too late, but allows the next message
		require.Equal(t, "after it", next[*wire.Send](p).Text)
		c.Close()
		require.Equal(t, "after it: no response: client closed", <-got)
		require.ErrorIs(t, c.Post(wire.Send{Conv: convA}, nil), ErrClosed)
	})
}

func TestRequestsReturnTheirReplies(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, r *record) {
		go func() {
			p, _ := s.welcome(wire.Welcome{})
			h := next[*wire.History](p)
			p.send(&wire.Page{Re: h.ID, Conv: h.Conv, Events: run(convA, east, 1, 1), More: true})
			p.send(&wire.Conversations{Re: next[*wire.List](p).ID, More: true})
			info := about(convB, nil)
			info.Re = next[*wire.Info](p).ID
			p.send(info)
			p.send(&wire.MembersReply{Re: next[*wire.Members](p).ID, Conv: convB, Members: []wire.Member{{User: "bob"}}})
			p.send(&wire.OK{Re: next[*wire.Add](p).ID})
			p.send(&wire.Error{Re: next[*wire.Remove](p).ID, Code: wire.CodeForbidden, Message: "users: only an owner may"})
			p.send(&wire.Notifications{Re: next[*wire.Notify](p).ID, Level: wire.LevelNone})
			ping := next[*wire.Ping](p)
			time.Sleep(25 * time.Millisecond) // virtual time
			p.send(&wire.Pong{Re: ping.ID})
			p.send(&wire.OK{Re: next[*wire.List](p).ID})
			next[*wire.List](p)
			p.cut()
		}()
		ctx := t.Context()
		page, err := c.History(ctx, wire.History{Conv: convA})
		require.NoError(t, err)
		require.Len(t, page.Events, 1)
		_, err = c.List(ctx, wire.List{})
		require.NoError(t, err)
		info, err := c.Info(ctx, convB)
		require.NoError(t, err)
		require.Equal(t, convB, info.ID)
		members, err := c.Members(ctx, wire.Members{Conv: convB})
		require.NoError(t, err)
		require.Len(t, members.Members, 1)
		require.NoError(t, c.Add(ctx, convB, "dan"))
		require.ErrorIs(t, c.Remove(ctx, convB, "dan"), &wire.Error{Code: wire.CodeForbidden})
		settings, err := c.Notify(ctx, wire.Notify{Level: wire.LevelNone})
		require.NoError(t, err)
		require.Equal(t, wire.LevelNone, settings.Level)
		rtt, err := c.Ping(ctx, wire.Ping{Away: true})
		require.NoError(t, err)
		require.Equal(t, 25*time.Millisecond, rtt)
		_, err = c.List(ctx, wire.List{})
		require.ErrorContains(t, err, `unexpected response "ok"`)
		_, err = c.List(ctx, wire.List{})
		require.ErrorIs(t, err, ErrUnanswered)
		require.Empty(t, r.ids())
	})
}

func TestSendFramePassesFramesUnchanged(t *testing.T) {
	var got []string
	play(t, func(cfg *Config) { cfg.Handlers.Frame = func(msg []byte) { got = append(got, string(msg)) } },
		func(t *testing.T, s *server, c *Client, _ *record) {
			require.NoError(t, c.SendFrame([]byte(`{"t":"ping","id":7}`)))
			require.NoError(t, c.Typing(convA))
			require.NoError(t, c.Mark(convA, cursor(1, 2)))
			p, hello := s.welcome(wire.Welcome{})
			require.Greater(t, hello.ID, uint64(FirstID))
			p.send(&wire.Pong{Re: next[*wire.Ping](p).ID})
			require.Equal(t, &wire.Typing{Conv: convA}, next[*wire.Typing](p))
			require.Equal(t, &wire.Mark{Conv: convA, Upto: cursor(1, 2)}, next[*wire.Mark](p))
			synctest.Wait()
			require.Equal(t, []string{`{"t":"pong","re":7}`}, got[1:])
		})
}
