package rooms

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/shard"
)

// otherRegion is the only linked region, zz. It gives the same answer to each request for a confirmation.
type otherRegion struct {
	peers.Links

	end *logpb.LinkPosition
	err error
}

const otherOrigin = "zz.1"

func (*otherRegion) Names() []string { return []string{"zz"} }

func (o *otherRegion) Conn(string) (grpc.ClientConnInterface, error) {
	return regiontest.Answer(func(context.Context, *querypb.ConfirmRequest) (*logpb.LinkPosition, error) {
		return o.end, o.err
	})
}

// deletion is a hidden room with its finalizer.
type deletion struct {
	*finalizer

	t     *testing.T
	other *otherRegion
	room  event.Conv
}

func newDeletion(t *testing.T) *deletion {
	shards, other := regiontest.Open(t, 1, nil), &otherRegion{}
	bootstrap, err := shards[0].Bootstrap(t.Context())
	require.NoError(t, err)
	name := event.RegionOf(bootstrap.GetOrigin())
	cfg := Config{Region: name, Shards: shards, Peers: peers.New(name, shards, other)}
	d := &deletion{newFinalizer(cfg, 0), t, other, event.KeyedRoom("ann", "tea")}
	d.replicate(&logpb.ReplicationBatch{Origin: otherOrigin, Reconciliation: &logpb.Reconciliation{Done: true}})
	regiontest.Execute(t, d.shard, &logpb.Command{CreateConversation: &logpb.ConversationChange{
		Conv: d.room[:], Kind: event.ConvRoom, By: "ann",
		Members: []*logpb.Member{{User: "ann", Home: name, Role: event.RoleOwner}},
	}})
	regiontest.Execute(t, d.shard, &logpb.Command{ConfigureRoom: &logpb.ConversationChange{
		Conv: d.room[:], By: "ann", Settings: []string{event.SettingDeleted},
	}})
	return d
}

func (d *deletion) replicate(batch *logpb.ReplicationBatch) {
	result, err := d.shard.Replicate(d.t.Context(), batch)
	require.NoError(d.t, err)
	require.Nil(d.t, result.Refusal)
}

// isFinalAfter takes a step as if some time had passed, and reports whether the room is buried then.
func (d *deletion) isFinalAfter(wait time.Duration) bool {
	ctx := d.t.Context()
	require.NoError(d.t, d.shard.ReadAsLeader(ctx, func(v commitlog.LeaderView) error { return d.wakeIfNeeded(v) }))
	<-d.wake
	if err := d.step(ctx, time.Now().Add(wait)); err != nil {
		require.ErrorIs(d.t, err, shard.ErrUnavailable)
	}
	view, err := d.shard.Conversation(ctx, d.room)
	require.NoError(d.t, err)
	return view.Settings.IsDeleted()
}

func TestDeletionIsFinalOnceTheConfirmingLogIsReplicated(t *testing.T) {
	d := newDeletion(t)
	require.False(t, d.isFinalAfter(0), "zz hasn't read the deletion")
	d.other.end = &logpb.LinkPosition{Origin: "zz.2"}
	require.False(t, d.isFinalAfter(0), "the position is in another log")
	d.other.end = &logpb.LinkPosition{Origin: otherOrigin, Row: 7}
	require.False(t, d.isFinalAfter(0), "a withdrawal may be among the rows")
	d.other.end = &logpb.LinkPosition{Origin: otherOrigin, Row: 9} // a busy region is always ahead
	d.replicate(&logpb.ReplicationBatch{Origin: otherOrigin, Upto: 7})
	require.True(t, d.isFinalAfter(0))
}

func TestOnlyTheDeletingRegionAsksForConfirmations(t *testing.T) {
	d := newDeletion(t)
	d.cfg.Region, d.other.end = "yy", &logpb.LinkPosition{Origin: otherOrigin}
	require.False(t, d.isFinalAfter(0))
	require.True(t, d.isFinalAfter(state.MaxHidden+time.Minute))
}

func TestDeletionWaitsADayForAnUnreachableRegion(t *testing.T) {
	d := newDeletion(t)
	d.other.err = shard.ErrUnavailable
	require.False(t, d.isFinalAfter(state.MaxHidden-time.Minute))
	d.startedAt = time.Now().Add(state.MaxHidden)
	require.False(t, d.isFinalAfter(state.MaxHidden+time.Minute), "a new leader catches up first")
	require.True(t, d.isFinalAfter(state.MaxHidden+catchUpTime))
}
