package edge

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

func TestClaimedNameAcceptsOnlyTheTokensOfItsDevices(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	logins := n.server.region.Logins
	refusal := func(user, id string) *wire.Error {
		return next[*wire.Error](n.signIn(issued(t, user, id, time.Now())))
	}
	l, err := logins.Register(t.Context(), accounts.Registration{
		Name: "ann", PasswordHash: "hash",
		Admit: func(context.Context, string, string) error {
			require.Equal(t, wire.CodeUnavailable, refusal("ann", "").Code, "the registration may yet fail")
			return nil
		},
	})
	require.NoError(t, err)
	for _, user := range []string{"ann", "Ann", "ANN"} {
		e := refusal(user, "device:1")
		require.Equal(t, wire.CodeUnauthenticated, e.Code)
		require.Contains(t, e.Message, "built-in account")
	}

	device, err := logins.AddDevice(t.Context(), l, accounts.SignIn{Expires: time.Now().Add(time.Hour)})
	require.NoError(t, err)
	ann := n.signIn(issued(t, "ann", device.ID, time.Now()))
	next[*wire.Welcome](ann)
	require.NoError(t, logins.SetPassword(t.Context(), l, "new"))
	require.Equal(t, wire.CloseRevoked, ann.closed())
	require.Equal(t, wire.CodeUnauthenticated, refusal("ann", device.ID).Code)

	// A recovered region may admit a token before it learns of the claim.
	ben := n.signIn(issued(t, "ben", "", time.Now()))
	next[*wire.Welcome](ben)
	claim := &logpb.Login{User: "ben", Claim: []byte{1}, Region: "elsewhere"}
	_, err = n.server.region.UserShard("ben").Execute(t.Context(), &logpb.Command{MergeLogin: claim})
	require.NoError(t, err)
	require.Equal(t, wire.CloseRevoked, ben.closed())
}
