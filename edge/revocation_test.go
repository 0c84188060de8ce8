package edge

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// issued returns a token with a time of issue, or without one if it is zero.
func issued(t testing.TB, user, id string, at time.Time) string {
	t.Helper()
	claims := jwt.MapClaims{"sub": user, "exp": time.Now().Add(time.Hour).Unix()}
	if !at.IsZero() {
		claims["iat"] = at.Unix()
	}
	if id != "" {
		claims["jti"] = id
	}
	s, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString(secret)
	require.NoError(t, err)
	return s
}

// signIn sends a hello with a token.
func (n *node) signIn(token string) *peer {
	n.t.Helper()
	p := n.dial()
	p.send(&wire.Hello{ID: 1, Token: token})
	return p
}

func (n *node) revoke(x *logpb.Revocation) {
	n.t.Helper()
	require.NoError(n.t, n.server.region.Accounts.Revoke(n.t.Context(), x))
}

// Tokens that were issued up to the second of the revocation are refused, and the sessions that they started end.
// Later tokens and other users are not affected.
func TestRevokedTokenSignsNobodyIn(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	now := time.Now().Truncate(time.Second)
	before, after := issued(t, "ann", "", now.Add(-2*time.Second)), issued(t, "ann", "", now.Add(-time.Second))
	old, ben := n.signIn(before), n.signIn(issued(t, "ben", "b1", now))
	next[*wire.Welcome](old)
	next[*wire.Welcome](ben)
	kept := n.signIn(after)
	next[*wire.Welcome](kept)

	n.revoke(&logpb.Revocation{User: "ann", Upto: now.Add(-2 * time.Second).Unix()})
	require.Equal(t, wire.CloseRevoked, old.closed())
	for _, token := range []string{before, issued(t, "ann", "", time.Time{}), issued(t, "ann", "", now.Add(time.Hour))} {
		p := n.signIn(token)
		require.Equal(t, wire.CodeUnauthenticated, next[*wire.Error](p).Code)
		require.Equal(t, wire.CloseNoHello, p.closed())
	}
	next[*wire.Welcome](n.signIn(after))
	kept.send(&wire.Hello{ID: 2, Token: before})
	require.Equal(t, wire.CodeUnauthenticated, answer[*wire.Error](kept, 2).Code)
	kept.send(&wire.Ping{ID: 3})
	next[*wire.Pong](kept)

	n.revoke(&logpb.Revocation{TokenId: "b1"})
	require.Equal(t, wire.CloseRevoked, ben.closed())
	require.Equal(t, wire.CodeUnauthenticated, next[*wire.Error](n.signIn(issued(t, "ben", "b1", now))).Code)
	next[*wire.Welcome](n.signIn(issued(t, "ben", "b2", now)))
}

// A roaming client that does not read loses its session with its token.
func TestRevocationClosesRoamingClientThatDoesNotRead(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	conn, err := rpc.Dial(transport.TCP(), n.port())
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	trip, err := linkpb.NewRegionClient(conn).Travel(t.Context())
	require.NoError(t, err)
	hello := wire.AppendClient(nil, &wire.Hello{ID: 1, Token: token(t, "ann")})
	require.NoError(t, trip.Send(&linkpb.RelayedFrames{EntryPoint: &linkpb.EntryPoint{Region: "eu-west", Node: "eu-west-1"}}))
	require.NoError(t, trip.Send(&linkpb.RelayedFrames{Frames: [][]byte{hello}}))
	_, err = trip.Recv() // the welcome
	require.NoError(t, err)

	ben, _ := n.connect("ben")
	ben.send(&wire.Create{ID: 2, Kind: event.ConvDM, Members: []string{"ann"}})
	conv := answer[*wire.Conversation](ben, 2).ID
	for i := range 100 { // more than the buffers on the way can hold
		ben.send(&wire.Send{ID: uint64(i + 3), Conv: conv, Key: fmt.Sprint(i), Kind: event.KindMessage, Text: strings.Repeat("x", event.MaxText)})
	}
	answer[*wire.Sent](ben, 102)
	n.revoke(&logpb.Revocation{User: "ann", Upto: time.Now().Unix()})
	require.Eventually(t, func() bool { return n.server.Sessions() == 1 }, time.Minute, 10*time.Millisecond)
	for err == nil {
		_, err = trip.Recv()
	}
	require.Equal(t, []string{fmt.Sprint(wire.CloseRevoked), "revoked", "false"}, trip.Trailer().Get("parley-close"))
}
