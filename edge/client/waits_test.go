package client

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
)

func TestWaitsAreReportedOnceWithTheNodeWhereTheyBegan(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		p, _ := s.welcome(wire.Welcome{Node: "us-east-2"})
		_, err := c.Connected(t.Context())
		require.NoError(t, err)
		require.NoError(t, c.Post(wire.Send{Conv: convA, Text: "committed, but not acknowledged"}, nil))
		start := time.Now()
		next[*wire.Send](p)
		p.send(&wire.Goaway{Reason: "cut off", RetryMS: 40_000})
		p.closeWith(wire.CloseGoingAway)

		p, _ = s.welcome(wire.Welcome{Node: "us-east-3"})
		again := next[*wire.Send](p)
		time.Sleep(time.Millisecond) // virtual time
		require.NoError(t, c.Post(wire.Send{Conv: convB, Text: "prompt"}, nil))
		p.send(accepted(next[*wire.Send](p), 1))
		sent := accepted(again, 1)
		sent.Dup = true
		p.send(sent)
		waits := next[*wire.Ping](p).Waits
		require.Equal(t, []wire.Wait{{MS: time.Since(start).Milliseconds(), Node: "us-east-2"}}, waits)
		require.GreaterOrEqual(t, waits[0].MS, int64(40_000))

		p.closeWith(wire.CloseGoingAway) // before the pong
		p, _ = s.welcome(wire.Welcome{})
		time.Sleep(time.Second) // virtual time
		require.Empty(t, p.frames)
	})
}

func TestHelloSaysForHowLongTheClientHasListened(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		p, hello := s.welcome(wire.Welcome{})
		require.Zero(t, hello.ListeningMS)
		_, err := c.Connected(t.Context())
		require.NoError(t, err)
		start := time.Now()
		p.send(&wire.Goaway{Reason: "cut off", RetryMS: 40_000})
		p.closeWith(wire.CloseGoingAway)
		_, hello = s.welcome(wire.Welcome{})
		require.Equal(t, time.Since(start).Milliseconds(), hello.ListeningMS)
	})
}

func TestWaitsThatEndDuringAReportShareTheNextOne(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		p, _ := s.welcome(wire.Welcome{})
		for range 3 {
			require.NoError(t, c.Post(wire.Send{Conv: convA, Text: "hi"}, nil))
		}
		p.send(&wire.Error{Re: next[*wire.Send](p).ID, Code: wire.CodeUnavailable, RetryMS: 5000})
		p.send(accepted(next[*wire.Send](p), 1))
		second, report := next[*wire.Send](p), next[*wire.Ping](p)
		require.Len(t, report.Waits, 1)
		require.EqualValues(t, 5000, report.Waits[0].MS)
		p.send(accepted(second, 2))
		p.send(accepted(next[*wire.Send](p), 3), &wire.Pong{Re: report.ID})
		p.answerWaits(2)
	})
}

func TestReportOfWaitsDoesNotMakeTheClientBusy(t *testing.T) {
	play(t, func(cfg *Config) { cfg.MaxWaiting = 1 }, func(t *testing.T, s *server, c *Client, _ *record) {
		p, _ := s.welcome(wire.Welcome{})
		require.NoError(t, c.Post(wire.Send{Conv: convA, Text: "late"}, nil))
		p.send(&wire.Error{Re: next[*wire.Send](p).ID, Code: wire.CodeUnavailable, RetryMS: 5000})
		p.send(accepted(next[*wire.Send](p), 1))
		require.Len(t, next[*wire.Ping](p).Waits, 1)
		require.NoError(t, c.Post(wire.Send{Conv: convA, Text: "next"}, nil))
		require.ErrorIs(t, c.Post(wire.Send{Conv: convA, Text: "one too many"}, nil), ErrBusy)
	})
}

// answerWaits answers the next frame, which must be a ping with n waits.
func (p *peer) answerWaits(n int) {
	ping := next[*wire.Ping](p)
	require.Len(p.t, ping.Waits, n)
	p.send(&wire.Pong{Re: ping.ID})
}

func TestBulkOfPromptMessagesReportsNoWaits(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		for range 20 {
			require.NoError(t, c.Post(wire.Send{Conv: convA, Text: "hi"}, nil))
		}
		p, _ := s.welcome(wire.Welcome{})
		for seq := range uint64(20) {
			f := next[*wire.Send](p)
			time.Sleep(200 * time.Millisecond) // virtual time
			p.send(accepted(f, seq+1))
		}
		time.Sleep(time.Second) // virtual time
		require.Empty(t, p.frames)
	})
}
