package client

import (
	"encoding/json"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// edge/web/js_test/resume.test.mjs expects the same JSON from the JavaScript client.
func TestResumeStateAsJSON(t *testing.T) {
	const cursors = `{"cursors":{"7c9f3a52-6d0e-5b41-9f6a-2f5c1f0b8e34":"us-east.k3f9ab:3"}`
	for _, text := range []string{`{"cursors":{}}`, cursors + `,"complete":true}`, cursors + `,"since":{"ts":30,"n":0}}`} {
		var state ResumeState
		require.NoError(t, json.Unmarshal([]byte(text), &state))
		again, err := json.Marshal(state)
		require.NoError(t, err)
		require.JSONEq(t, text, string(again))
	}
	for _, text := range []string{
		`{}`, `{"cursors":{"tea":""}}`, `{"cursors":{"7c9f3a52-6d0e-5b41-9f6a-2f5c1f0b8e34":"3"}}`,
	} {
		require.ErrorContains(t, json.Unmarshal([]byte(text), new(ResumeState)), "resume state: cursors: ")
	}
}

// A cursor that lacked an origin would make the next connection deliver all old events of that origin.
func TestEventBeforeTheListGetsAWholeCursor(t *testing.T) {
	play(t, nil, func(t *testing.T, s *server, c *Client, r *record) {
		welcome := listing(about(convA, nil))
		welcome.More = true
		p, _ := s.welcome(welcome)
		next[*wire.List](p)
		p.send(frames(ev(convB, east, 9))...)
		answer := about(convB, cursor(3, 9))
		answer.Re = next[*wire.Info](p).ID
		p.send(answer)
		synctest.Wait()
		require.Equal(t, []string{east + "/9"}, r.ids())
		require.Equal(t, cursor(3, 9), c.ResumeState().cursors[convB])
	})
}

func TestResumeStateIncludesThePresentEvent(t *testing.T) {
	var state ResumeState
	play(t, onEvent(func(c *Client) { state = c.ResumeState() }), func(t *testing.T, s *server, _ *Client, _ *record) {
		p, _ := s.welcome(listing(about(convA, cursor(3, 1))))
		p.send(frames(ev(convA, east, 2))...)
		synctest.Wait()
		require.Equal(t, cursor(3, 2), state.cursors[convA])
	})
}

// resuming configures a client whose predecessor had no cursors.
func resuming(h startPoint) func(*Config) {
	return func(cfg *Config) { cfg.Resume = ResumeState{startPoint: h} }
}

// A partition can delay a whole conversation, so after a complete list no stamp is too old.
func TestDelayedConversationBeginsWithItsJoin(t *testing.T) {
	var state ResumeState
	play(t, nil, func(_ *testing.T, s *server, c *Client, _ *record) {
		known := about(convA, cursor(0, 9))
		known.Last = ev(convA, east, 9)
		s.welcome(listing(known))
		state = c.ResumeState()
	})
	play(t, resuming(state.startPoint), func(t *testing.T, s *server, _ *Client, r *record) {
		events := run(convB, west, 1, 2)
		events[0].Kind, events[0].Text = event.KindJoin, "alice bob"
		delayed := about(convB, cursor(2, 0))
		delayed.Last = events[1]
		p, _ := s.welcome(listing(delayed))
		for range 2 { // backward to the join, and then forward
			p.send(&wire.Page{Re: next[*wire.History](p).ID, Conv: convB, Events: events})
		}
		synctest.Wait()
		require.Equal(t, []string{west + "/1", west + "/2"}, r.ids())
	})
}

// A complete state would make the next client deliver that conversation from its join.
func TestResumeStateIsIncompleteWhileAConversationLacksItsStart(t *testing.T) {
	before := startPoint{since: &event.Stamp{TS: 50}}
	play(t, resuming(before), func(t *testing.T, s *server, c *Client, _ *record) {
		active := about(convA, cursor(0, 9))
		active.Last = ev(convA, east, 9)
		p, _ := s.welcome(listing(active))
		next[*wire.History](p)
		require.Equal(t, before, c.ResumeState().startPoint)
	})
}
