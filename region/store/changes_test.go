package store

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// countedShard counts the queries of a shard.
type countedShard struct {
	shard.Client
	queries int
}

func (s *countedShard) Query(ctx context.Context, q shard.Query) error {
	s.queries++
	return s.Client.Query(ctx, q)
}

func TestJoinReadsTheCurrentRolesAtOnce(t *testing.T) {
	t.Parallel()
	us, users := newTestRegion(t, "us-east", ""), []string{"ann", "ben", "eva", "gone"}
	room := us.room(users[:3]...)
	join := &event.Event{Conv: room, Kind: event.KindJoin}
	for _, user := range users {
		join.Members = append(join.Members, event.Member{User: user, Role: event.RoleOwner})
	}

	c, sh := newChanges("us-east"), &countedShard{Client: us.ShardOf(room)}
	require.NoError(t, c.changeMembers(t.Context(), shard.Shard{Client: sh}, room, &state.ConversationInfo{Joined: users}, join))

	require.Equal(t, event.RoleMember, c.members[memberID{room, "eva"}].Role)
	require.Equal(t, event.RoleOwner, c.members[memberID{room, "gone"}].Role)
	require.Equal(t, 2+len(users), sh.queries, "the conversation, the roles, and each home")
}
