package history

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/util/admission"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/peers"
)

func TestTotalsAreBoundedAndKeepTheReadersOwn(t *testing.T) {
	var x tally
	x.restart(nil)
	react := func(from, text string) { x.add(&event.Event{Kind: event.KindReaction, From: from, Text: text}) }

	react("eve", strings.Repeat("w", maxCountedText+1))
	require.Empty(t, x.totalsFor("ann").Counts)
	require.True(t, x.totalsFor("ann").More)

	x.restart(nil)
	for i := range 500 {
		react("eve", fmt.Sprint(i))
		react(fmt.Sprint("user", i), "yes")
		react("ann", "zzz")
	}
	totals := x.totalsFor("ann")
	require.True(t, totals.More)
	require.Len(t, totals.Counts, maxCounts)
	require.Equal(t, Count{Text: "yes", People: 500}, totals.Counts[0])
	require.Equal(t, Count{Text: "zzz", People: 1, Own: make([]event.ID, maxOwnReactions)}, totals.Counts[maxCounts-1])
}

func TestCountContinuesAfterAFailedRead(t *testing.T) {
	var x tally
	x.restart(nil)
	fail := func(context.Context, event.Conv, Query) (Page, error) { return Page{}, ErrOutOfReach }
	read := func(_ context.Context, _ event.Conv, q Query) (Page, error) {
		e := &event.Event{Origin: "aa.k1", Seq: 2, Kind: event.KindReaction, From: "ann", Text: "yes"}
		if q.Before == e.ID() {
			e.Seq, e.From = 1, "ben"
		}
		return Page{Events: []*event.Event{e}, More: e.Seq > 1}, nil
	}

	require.NoError(t, x.readPage(t.Context(), read, tallyKey{}))
	require.ErrorIs(t, x.readPage(t.Context(), fail, tallyKey{}), ErrOutOfReach)
	require.NoError(t, x.readPage(t.Context(), read, tallyKey{}))
	require.Nil(t, x.scan)
	require.Equal(t, []Count{{Text: "yes", People: 2}}, x.totalsFor("cat").Counts)
}

func TestCrowdGetsTheTotalsOf5000People(t *testing.T) {
	h := New("aa", regiontest.Open(t, 1, nil), peers.New("aa", nil, nil), nil)
	room, vote := event.NewRoom(), event.ID{Origin: "bb.1", Seq: 1}
	items := []*logpb.ReplicationItem{{Snapshot: &logpb.ConversationSnapshot{
		Conv: room[:], Kind: event.ConvRoom,
		Memberships: []*logpb.Membership{{
			Member: &logpb.Member{User: "amy", Home: "aa", Role: event.RoleOwner}, Origin: "bb.1",
		}},
	}}}
	add := func(from, kind, text string, ref event.ID) {
		seq := len(items)
		e := &event.Event{Conv: room, Origin: "bb.1", Seq: uint64(seq), Stamp: event.Stamp{TS: int64(seq)},
			From: from, Key: fmt.Sprint(seq), Kind: kind, Text: text, Ref: ref}
		items = append(items, &logpb.ReplicationItem{Event: logpb.FromEvent(e)})
	}
	add("ben", event.KindMessage, "vote", event.ID{})
	for i := range 5000 {
		add(fmt.Sprint("user", i), event.KindReaction, []string{"👍", "👎"}[i/3000], vote)
	}
	for _, batch := range []*logpb.ReplicationBatch{
		{Origin: "bb.1", Reconciliation: &logpb.Reconciliation{Done: true}},
		{Origin: "bb.1", Upto: 1, Items: items},
	} {
		result, err := h.shards[0].Replicate(t.Context(), batch)
		require.NoError(t, err)
		require.Nil(t, result.Refusal)
	}

	var readers sync.WaitGroup
	for i := range uint64(100) {
		readers.Go(func() {
			totals, err := h.ReactionTotals(t.Context(), room, vote, fmt.Sprint("user", i))
			own := []event.ID{{Origin: "bb.1", Seq: i + 2}}
			if assert.NoError(t, err) {
				assert.Equal(t, []Count{{"👍", 3000, own}, {"👎", 2000, nil}}, totals.Counts)
			}
		})
	}
	readers.Wait()
}

func TestReaderWhoWaitsForATallyHoldsNoSlot(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		shared := &sharedTally{turn: make(chan struct{}, 1)}
		ticket, err := admission.NewQueue(1, 1).Wait(t.Context(), "ann")
		require.NoError(t, err)
		ctx, cancel := context.WithTimeout(admission.WithSlot(t.Context(), ticket), 100*time.Millisecond)
		defer cancel()

		require.NoError(t, shared.takeTurn(ctx))
		require.True(t, ticket.IsHeld())
		require.ErrorIs(t, shared.takeTurn(ctx), context.DeadlineExceeded)
		require.False(t, ticket.IsHeld())
	})
}
