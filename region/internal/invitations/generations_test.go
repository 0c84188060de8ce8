package invitations

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
)

// limitedShard answers a number of queries, and is then unavailable.
type limitedShard struct {
	shard.Client

	queries int
}

func (s *limitedShard) Query(ctx context.Context, q shard.Query) error {
	if s.queries--; s.queries < 0 {
		return shard.ErrUnavailable
	}
	return s.Client.Query(ctx, q)
}

func TestListReadsEachCreatorsGenerationOnceOrFails(t *testing.T) {
	t.Parallel()
	sh, room := regiontest.Open(t, 1, nil)[0], event.NewRoom()
	_, err := sh.Execute(t.Context(), &logpb.Command{CreateConversation: &logpb.ConversationChange{
		Conv: room[:], By: "host", Kind: event.ConvRoom, Members: []*logpb.Member{{User: "host", Home: "aa"}},
	}})
	require.NoError(t, err)
	for _, secret := range []string{"a", "b", "c"} {
		_, err := sh.Execute(t.Context(), &logpb.Command{Invitation: &logpb.InvitationChange{
			Invitation: &logpb.Invitation{
				Conv: room[:], Secret: secret, By: "host", Uses: 1, Expires: time.Now().Add(time.Hour).UnixMilli(),
			},
		}})
		require.NoError(t, err)
	}
	own := func(queries int) ([]*logpb.Invitation, error) {
		return New("aa", shard.Set{{Client: &limitedShard{sh, queries}}}, peers.New("aa", nil, nil), nil).Own(t.Context(), room)
	}
	all, err := own(3) // the invitations, the entry version and the generation
	require.NoError(t, err)
	require.Len(t, all, 3)
	_, err = own(1)
	require.ErrorIs(t, err, shard.ErrUnavailable)
}
