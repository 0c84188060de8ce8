package edge

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

func TestProbeGetsItsMessageBackAndLeavesNothing(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *Config) { c.Rules.Keys = []auth.Key{{Secret: []byte("former")}, {Secret: secret}} })
	signIn := func(secret []byte) *peer {
		p := n.dial()
		p.send(&wire.Hello{ID: 1, Token: ProbeToken(secret)})
		return p
	}
	conv := event.KeyedRoom("alice", "general")
	send := &wire.Send{ID: 2, Conv: conv, Kind: event.KindMessage, Key: "k", Text: "probe"}

	p := signIn(secret)
	require.Equal(t, "us-east", next[*wire.Welcome](p).Home)
	require.Zero(t, n.server.Sessions())
	p.send(send)
	require.Equal(t, conv, next[*wire.Sent](p).Conv)
	require.Equal(t, "k", next[*wire.Event](p).Event.Key)
	require.Equal(t, closeProbe, p.closed())
	require.Empty(t, n.server.allSessions())
	for _, shard := range n.server.region.Shards() {
		rows, err := shard.LastRow(t.Context())
		require.NoError(t, err)
		require.Zero(t, rows)
	}

	p = signIn(secret)
	next[*wire.Welcome](p)
	p.send(&wire.Create{ID: 2, Kind: event.ConvRoom, Name: "general", Key: "general"})
	require.Contains(t, next[*wire.Error](p).Message, "a probe can do nothing else")

	require.Equal(t, wire.CodeUnauthenticated, next[*wire.Error](signIn([]byte("another"))).Code)
	_, _, err := n.server.verifier.Verify(t.Context(), ProbeToken(secret))
	require.ErrorIs(t, err, auth.ErrInvalid, "it is no token of a user")
}
