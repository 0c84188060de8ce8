package client

import (
	"encoding/json"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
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
