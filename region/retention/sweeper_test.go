package retention

import (
	"context"
	"log/slog"
	"strconv"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

const day = 24 * time.Hour

// fixture is a region with two shards and a clock that can be set.
type fixture struct {
	t      *testing.T
	clock  clock.Settable
	steady *clock.Steady
	shards shard.Set
	sweep  *sweep // of shard 1
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	f := &fixture{t: t}
	f.steady = clock.NewSteady(f.clock.Now)
	f.shards = regiontest.OpenLog(t, commitlog.Config{Shards: 2, StampClock: f.steady}).Set
	f.sweep = NewSweeper(f.shards, slog.New(slog.DiscardHandler)).newSweep(1)
	return f
}

// room creates a room with one message in a shard.
func (f *fixture) room(number int) event.Conv {
	conv := event.NewRoom()
	for conv.Shard(2) != number {
		conv = event.NewRoom()
	}
	regiontest.Execute(f.t, f.shards[number], &logpb.Command{CreateConversation: &logpb.ConversationChange{
		Conv: conv[:], By: "ann", Kind: event.ConvRoom,
		Members: []*logpb.Member{{User: "ann", Home: "aa", Role: event.RoleOwner}},
	}})
	regiontest.Execute(f.t, f.shards[number], &logpb.Command{PostEvent: &logpb.Event{
		Conv: conv[:], From: "ann", Key: "one", Kind: event.KindMessage, Text: "hello",
	}})
	return conv
}

// pass sets the wall clock forward by step, and runs a pass after elapsed has really passed.
func (f *fixture) pass(step, elapsed time.Duration) error {
	f.clock.Step(step)
	f.steady.Confirm(f.clock.Now())
	return f.sweep.pass(f.t.Context(), elapsed)
}

func (f *fixture) text(conv event.Conv) string {
	page, err := f.shards.Of(conv).Page(f.t.Context(), conv, state.Query{Limit: 1})
	require.NoError(f.t, err)
	return page.Events[0].Text
}

func TestShardsFollowThePolicyInShardZero(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	room, first := f.room(1), f.shards[0]
	require.NoError(t, Set(t.Context(), f.shards, &logpb.Retention{Days: 30}))
	require.NoError(t, f.pass(0, time.Minute))
	require.NoError(t, f.pass(29*day, 29*day))
	require.Equal(t, "hello", f.text(room))

	f.shards[0] = shard.Shard{Client: regiontest.Leaderless{Client: first.Client}}
	require.ErrorIs(t, f.pass(2*day, 2*day), shard.ErrUnavailable)
	require.Equal(t, "hello", f.text(room), "the policy may have changed")
	f.shards[0] = first
	require.NoError(t, f.pass(0, day))
	require.Empty(t, f.text(room))
}

func TestAJumpOfTheClockShowsAsLagAndDeletesNothing(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	room := f.room(1)
	require.NoError(t, Set(t.Context(), f.shards, &logpb.Retention{Conv: room[:], Days: 7}))
	require.NoError(t, f.pass(2*day, 2*day))
	require.NoError(t, f.pass(3650*day, time.Hour))
	require.Equal(t, "hello", f.text(room))
	require.InDelta(t, (3650 * day).Seconds(), testutil.ToFloat64(f.sweep.Sweeper), day.Seconds())
}

// stuck is a shard whose conversations always have more to expire.
type stuck struct {
	shard.Client

	commands int
}

func (s *stuck) AppendSync(ctx context.Context, cmd *logpb.Command) (state.Result, error) {
	if len(cmd.GetExpireEvents()) == 0 {
		return s.Client.AppendSync(ctx, cmd)
	}
	s.commands++
	return state.Result{}, nil
}

func TestAPassIsBoundedAndTheNextOneContinues(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	room, backlog := f.room(1), &stuck{Client: f.shards[1].Client}
	require.NoError(t, Set(t.Context(), f.shards, &logpb.Retention{Conv: room[:], Days: 1}))
	f.shards[1].Client = backlog
	require.NoError(t, f.pass(2*day, 2*day))
	require.Equal(t, maxCommands, backlog.commands)
	f.shards[1].Client = backlog.Client
	require.NoError(t, f.pass(0, time.Minute))
	require.Empty(t, f.text(room))
}

func TestReadPagesThroughTheRoomsOfAllShards(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	want := make(map[string]string)
	for i, days := range []uint32{0, 1, 2, 3, 4} {
		room := f.room(i % 2)
		require.NoError(t, Set(t.Context(), f.shards, &logpb.Retention{Conv: room[:], Days: days, Inherits: i == 4}))
		if i < 4 {
			want[string(room[:])] = strconv.Itoa(i)
		}
	}
	got := make(map[string]string)
	for q := (&logpb.RetentionQuery{Limit: 3}); ; {
		reply, err := Read(t.Context(), f.shards, q)
		require.NoError(t, err)
		require.LessOrEqual(t, len(reply.GetRooms()), 3)
		if len(reply.GetRooms()) == 0 {
			break
		}
		for _, room := range reply.GetRooms() {
			q.After, got[string(room.GetConv())] = room.GetConv(), strconv.Itoa(int(room.GetDays()))
		}
	}
	require.Equal(t, want, got)
}
