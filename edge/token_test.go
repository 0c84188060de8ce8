package edge

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
)

// Another hello renews the token of the same user. A session whose token expires is closed.
func TestHelloRenewsTheToken(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	renewed, _ := n.connect("ann")
	left, _ := n.connect("ann")
	longer, err := auth.Issue(auth.Key{Secret: secret}, "ann", "", time.Now().Add(3*time.Hour))
	require.NoError(t, err)
	for id, c := range []struct{ token, code string }{
		{token(t, "ben"), wire.CodeForbidden}, {longer + "x", wire.CodeUnauthenticated}, {longer, ""},
	} {
		re := uint64(id + 2)
		renewed.send(&wire.Hello{ID: re, Token: c.token})
		if c.code != "" {
			require.Equal(t, c.code, answer[*wire.Error](renewed, re).Code)
		} else {
			answer[*wire.OK](renewed, re)
		}
	}
	n.server.tokens.Expire(time.Now().Add(2 * time.Hour))
	require.Equal(t, wire.CloseNoHello, left.closed())
	renewed.send(&wire.Ping{ID: 9})
	next[*wire.Pong](renewed)
}
