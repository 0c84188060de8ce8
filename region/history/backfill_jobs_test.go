package history

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/internal/zones"
	"github.com/parley-chat/parley/region/peers"
)

// manualBackfiller returns a backfiller without jobs, whose steps do nothing but wait for release.
func manualBackfiller(t *testing.T, release <-chan struct{}) *backfiller {
	h := New("aa", regiontest.Open(t, 1, nil), peers.New("aa", nil, nil), zones.New("aa", nil, nil))
	b := h.newBackfiller(t.Context(), 0)
	h.backfillers[0].Store(b)

	b.queue.step = func(ctx context.Context, _ backfill) (bool, error) {
		select {
		case <-release:
		case <-ctx.Done():
		}
		return false, nil
	}
	t.Cleanup(b.queue.wait)
	return b
}

// joinLate starts the replica of a room in bb after its first event.
func joinLate(t *testing.T, b *backfiller) backfill {
	room := event.NewRoom()
	snapshot := &logpb.ConversationSnapshot{
		Conv: room[:], Kind: event.ConvRoom, Heads: []*logpb.Pos{{Origin: "bb.1", Seq: 1}}, Ts: 1,
		Memberships: []*logpb.Membership{{
			Member: &logpb.Member{User: "amy", Home: "aa", Role: event.RoleOwner}, Origin: "bb.1",
		}},
	}
	for _, batch := range []*logpb.ReplicationBatch{
		{Origin: "bb.1", Reconciliation: &logpb.Reconciliation{Done: true}},
		{Origin: "bb.1", Upto: 1, Items: []*logpb.ReplicationItem{{Snapshot: snapshot}}},
	} {
		result, err := b.shard.Replicate(t.Context(), batch)
		require.NoError(t, err)
		require.Nil(t, result.Refusal)
	}
	return backfill{room, inBackground}
}

func TestBackfillThatFindsTheQueueFullIsQueuedLater(t *testing.T) {
	release := make(chan struct{})
	b := manualBackfiller(t, release)
	task := joinLate(t, b)
	for range maxQueuedBackfills {
		b.add(event.NewRoom(), "bb")
	}

	require.NoError(t, b.sweepIfDue(t.Context()))
	require.False(t, b.queue.has(task))
	require.True(t, b.queue.add(backfill{event.NewRoom(), inBackground}, "cc"), "each region has its own limit")
	require.True(t, b.queue.add(backfill{event.NewRoom(), requested}, "bb"), "and each urgency")

	for range maxQueuedBackfills + 2 {
		release <- struct{}{}
	}
	b.queue.wait()
	require.NoError(t, b.sweepIfDue(t.Context()))
	require.True(t, b.queue.has(task))
	require.Zero(t, b.missed.Load())
}

func TestNewReplicaIsPendingAtOnce(t *testing.T) {
	b := manualBackfiller(t, nil)
	pending := func() int { return b.h.Backfills(t.Context(), 0).Pending() }

	require.Equal(t, 1, pending(), "before the first sweep")
	require.NoError(t, b.sweepIfDue(t.Context()))
	require.Zero(t, pending())

	task := joinLate(t, b)
	require.Equal(t, 1, pending())
	require.True(t, b.queue.has(task))
}

// The removal of a region copies pages without the queue.
func TestBackfillPagePausesForALowDisk(t *testing.T) {
	b := manualBackfiller(t, nil)
	b.h.SetDiskSpace(func(context.Context, int) (string, float64) { return "aa-2", 1.9 })
	c, err := b.shard.Conversation(t.Context(), joinLate(t, b).conv)
	require.NoError(t, err)

	require.ErrorContains(t, b.h.BackfillPage(t.Context(), b.shard, c), "paused until aa-2 has more free disk space")
}
