package commitlog

import (
	"fmt"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

func TestEntriesAreBounded(t *testing.T) {
	small, half := request{size: 1}, request{size: maxEntryBytes / 2}
	batch := request{replicated: &logpb.ReplicationBatch{}}
	require.Equal(t, maxEntryCommands, entryLength(make([]request, maxEntryCommands+1)))
	require.Equal(t, 2, entryLength([]request{half, half, small}))
	require.Equal(t, 1, entryLength([]request{{size: 2 * maxEntryBytes}, small}))
	require.Equal(t, 2, entryLength([]request{small, small, batch}))
	require.Equal(t, 1, entryLength([]request{batch, small}))
}

// A result finds its row in the log already, and comes before the feeds are woken.
func TestResultPrecedesTheFeeds(t *testing.T) {
	t.Parallel()
	l := open(t, t.TempDir(), 1)
	defer func() { require.NoError(t, l.Close()) }()
	id := room(t, l)
	leader := shardOf(t, l, id)
	require.NoError(t, leader.shard.raft.Barrier(0).Error()) // the room's rows have woken the feeds
	before := leader.LastRow()
	feed, err := leader.Feed(before, "")
	require.NoError(t, err)
	defer feed.Close()
	var signals int
	lastRow := make(chan uint64, 1)
	require.NoError(t, leader.Append(t.Context(), say(id, "ann", "key", "text"), func(state.Result, error) {
		signals = len(feed.wake)
		lastRow <- leader.LastRow()
	}))
	require.Equal(t, before+1, <-lastRow)
	require.Zero(t, signals)
	<-feed.wake
}

// When a Leader ends, its proposed requests get their results, and then the waiting ones fail, all in order.
func TestEndedLeaderAnswersInOrder(t *testing.T) {
	t.Parallel()
	l := open(t, t.TempDir(), 1)
	defer func() { require.NoError(t, l.Close()) }()
	id := room(t, l)
	leader := shardOf(t, l, id)
	var (
		order    []int
		errs     []error
		answered sync.WaitGroup
	)
	leader.proposals.answering.Lock() // so that entries stay in flight
	for i := range 2 * maxInflight {
		answered.Add(1)
		err := leader.Append(t.Context(), say(id, "ann", fmt.Sprint(i), "text"), func(_ state.Result, err error) {
			order, errs = append(order, i), append(errs, err)
			answered.Done()
		})
		require.NoError(t, err)
	}
	leader.invalidate()
	leader.proposals.answering.Unlock()
	answered.Wait()
	require.IsIncreasing(t, order)
	require.Equal(t, make([]error, maxInflight), errs[:maxInflight])
	for _, err := range errs[maxInflight:] {
		require.ErrorAs(t, err, new(*NotLeader))
	}
}

// Raft refuses entries during a transfer, which may then fail. No later request may overtake these.
func TestLeaderProposesNothingOnceATransferHasBegun(t *testing.T) {
	t.Parallel()
	l := open(t, t.TempDir(), 1)
	defer func() { require.NoError(t, l.Close()) }()
	id := room(t, l)
	leader := shardOf(t, l, id)
	leader.shard.transfersBegun.Add(1)
	leader.shard.transfersEnded.Add(1)
	_, err := leader.AppendSync(t.Context(), say(id, "ann", "key", "text"))
	require.ErrorAs(t, err, new(*NotLeader))

	next, err := leader.shard.WaitLeadership(t.Context())
	require.NoError(t, err)
	r, err := next.AppendSync(t.Context(), say(id, "ann", "key", "text"))
	require.NoError(t, err)
	require.False(t, r.Dup)
}
