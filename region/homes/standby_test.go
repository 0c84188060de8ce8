package homes_test

import (
	"context"
	"log/slog"
	"math"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/shard"
)

// failingShard fails all commands once the shards that share its budget have written that many.
type failingShard struct {
	shard.Client

	budget *atomic.Int64
}

func (s failingShard) AppendSync(ctx context.Context, command *logpb.Command) (state.Result, error) {
	if s.budget.Add(-1) < 0 {
		return state.Result{}, shard.ErrUnavailable
	}
	return s.Client.AppendSync(ctx, command)
}

// withAnn runs a test in virtual time, with three shards in which ann has one room.
func withAnn(t *testing.T, test func(*testing.T, shard.Set)) {
	clocktest.Bubble(t, func(t *testing.T) {
		time.Sleep(27 * 365 * 24 * time.Hour) // virtual time: a bubble begins before any valid clock
		shards, room := regiontest.Open(t, 3, nil), event.NewRoom()
		ann := &logpb.UserHome{User: "ann", Home: "aa"}
		regiontest.Execute(t, shards.OfUser("ann"), &logpb.Command{RegisterUser: ann})
		regiontest.Execute(t, shards.Of(room), &logpb.Command{CreateConversation: &logpb.ConversationChange{
			Conv: room[:], By: "ann", Kind: event.ConvRoom, Members: []*logpb.Member{{User: "ann", Home: "aa"}},
		}})
		test(t, shards)
	})
}

// prepareStandby runs Standby.Prepare for the standby cc, for a few rounds. It can write only so many commands.
func prepareStandby(t *testing.T, shards shard.Set, commands int64) {
	var budget atomic.Int64
	budget.Store(commands)
	var failing shard.Set
	for _, sh := range shards {
		failing = append(failing, shard.Shard{Client: failingShard{sh.Client, &budget}})
	}

	r := region.New("aa", failing, &next{})
	r.Standby.Set("cc")
	ctx, cancel := context.WithTimeout(t.Context(), 25*time.Second)
	defer cancel()
	alwaysLeads := func(context.Context, int) (<-chan struct{}, error) { return make(chan struct{}), nil }
	r.Standby.Prepare(ctx, &job.Runner{Leadership: alwaysLeads, Logger: slog.New(slog.DiscardHandler)})
}

func isAnnMoving(t *testing.T, shards shard.Set) bool {
	isMoving, err := shards.OfUser("ann").IsMoving(t.Context(), "ann")
	require.NoError(t, err)
	return isMoving
}

func TestUserGetsTheStandbyAfterAnInterruptionAtAnyCommand(t *testing.T) {
	for commands := range int64(6) {
		withAnn(t, func(t *testing.T, shards shard.Set) {
			prepareStandby(t, shards, commands)
			prepareStandby(t, shards, math.MaxInt64)

			for _, sh := range shards {
				u, err := sh.UserHome(t.Context(), "ann")
				require.NoError(t, err)
				require.Equal(t, "cc", u.GetNextHome(), "interrupted after %d commands", commands)
			}
			require.False(t, isAnnMoving(t, shards))
		})
	}
}

// Some of the user's memberships may name the move's destination, and only the record gets that reverted.
func TestStandbyKeepsTheRecordOfAnUnannouncedMove(t *testing.T) {
	withAnn(t, func(t *testing.T, shards shard.Set) {
		prepareStandby(t, shards, math.MaxInt64)
		regiontest.Execute(t, shards.OfUser("ann"), &logpb.Command{Moving: &logpb.Moving{User: "ann"}})

		prepareStandby(t, shards, math.MaxInt64)

		require.True(t, isAnnMoving(t, shards))
	})
}
