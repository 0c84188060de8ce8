package client

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// onEvent configures a handler of events that uses its client.
func onEvent(handle func(*Client)) func(*Config) {
	return func(cfg *Config) {
		cfg.HandlersFor = func(c *Client) Handlers { return Handlers{Event: func(*event.Event) { handle(c) }} }
	}
}

func TestSendInAHandlerReturnsAtOnce(t *testing.T) {
	var err error
	play(t, onEvent(func(c *Client) {
		_, err = c.Send(context.Background(), wire.Send{Conv: convA, Text: "pong"})
	}), func(t *testing.T, s *server, _ *Client, _ *record) {
		p, _ := s.welcome(wire.Welcome{})
		p.send(frames(ev(convA, east, 1))...)
		synctest.Wait()
		require.ErrorIs(t, err, ErrInHandler)
		require.ErrorIs(t, err, ErrUnanswered)
		require.Equal(t, "pong", next[*wire.Send](p).Text)
	})
}

func TestConnectedInAHandlerReturnsAtOnce(t *testing.T) {
	var err error
	play(t, func(cfg *Config) {
		cfg.HandlersFor = func(c *Client) Handlers {
			return Handlers{State: func(State) { _, err = c.Connected(context.Background()) }}
		}
	}, func(t *testing.T, s *server, _ *Client, _ *record) {
		s.welcome(wire.Welcome{})
		require.ErrorIs(t, err, ErrInHandler)
	})
}

func TestCloseInAHandlerEndsTheClient(t *testing.T) {
	play(t, onEvent((*Client).Close), func(t *testing.T, s *server, c *Client, _ *record) {
		p, _ := s.welcome(wire.Welcome{})
		p.send(frames(ev(convA, east, 1))...)
		<-c.Done()
		require.ErrorIs(t, c.Err(), ErrClosed)
	})
}

func TestCloseReleasesAHandlerThatWaitsForAnotherGoroutine(t *testing.T) {
	var err error
	play(t, onEvent(func(c *Client) {
		result := make(chan error)
		go func() { result <- c.Rename(context.Background(), convA, "plans") }()
		err = <-result
	}), func(t *testing.T, s *server, c *Client, _ *record) {
		p, _ := s.welcome(wire.Welcome{})
		p.send(frames(ev(convA, east, 1))...)
		next[*wire.Rename](p)
		c.Close()
		require.ErrorIs(t, err, ErrClosed)
		require.ErrorIs(t, err, ErrUnanswered)
	})
}

func TestConnectedReportsAFailureDuringItsWait(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, _ *record) {
		p := s.accept()
		s.setDown(true)
		time.AfterFunc(time.Second, p.cut)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		_, err := c.Connected(ctx)
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.ErrorIs(t, err, errDown)
	})
}
