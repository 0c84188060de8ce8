package shard_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/shard"
)

// readScreen makes the queries that readGathered gathers.
func readScreen(s shard.Shard, ctx context.Context, room event.Conv) (results []any, err error) { //nolint:revive // as a method
	add := func(result any, failure error) {
		results = append(results, result)
		err = errors.Join(err, failure)
	}
	add(s.Contacts(ctx, "ben", []string{"ann"}))
	add(s.Threads(ctx, &logpb.ThreadsQuery{User: "ann", Limit: 5}))
	add(s.Activity(ctx, &logpb.ActivityQuery{User: "ben", Limit: 5}))
	add(s.BlocksBy(ctx, "ann"))
	add(s.Notifications(ctx, []string{"ann"}))
	add(s.Profiles(ctx, &querypb.ProfilesQuery{Users: []string{"ann"}}))
	add(s.Pins(ctx, room, "ben"))
	return results, err
}

// screenQueries is the number of queries in readScreen.
const screenQueries = 7

func readGathered(s shard.Shard, ctx context.Context, room event.Conv) ([]any, error) { //nolint:revive // as a method
	g := shard.Set{s}.Gather()
	g.Contacts("ben", []string{"ann"})
	g.Threads(&logpb.ThreadsQuery{User: "ann", Limit: 5})
	g.Activity(&logpb.ActivityQuery{User: "ben", Limit: 5})
	g.BlocksBy("ann")
	g.Notifications("ann")
	g.Profiles([]string{"ann"})
	g.Pins(room, "ben")

	ctx, end := g.Send(ctx)
	defer end()
	return readScreen(s, ctx, room)
}

// countingNode is an otherNode that counts its requests, and can fail the gathered ones.
type countingNode struct {
	otherNode

	requests    atomic.Int32
	gatheredErr error
}

func newCountingNode(leader shard.Shard) *countingNode {
	return &countingNode{otherNode: otherNode{leader: leader, sent: make(map[protoreflect.Name]bool)}}
}

func (n *countingNode) Query(ctx context.Context, q shard.Query) error {
	n.requests.Add(1)
	if n.gatheredErr != nil && q.Request().GetGathered() != nil {
		return n.gatheredErr
	}
	return n.otherNode.Query(ctx, q)
}

func TestGatheredQueriesHaveTheirUsualResults(t *testing.T) {
	f := newFixture(t)
	want, err := call(readScreen, f.room).run(t, f.shard)
	require.NoError(t, err)

	for name, c := range map[string]struct {
		gatheredErr error
		requests    int32
	}{
		"in one request":                     {nil, 1},
		"one by one from an earlier version": {shard.ErrUnsupported, 1 + screenQueries},
	} {
		node := newCountingNode(f.shard)
		node.gatheredErr = c.gatheredErr
		have, err := call(readGathered, f.room).run(t, shard.Shard{Client: node})
		require.NoError(t, err, name)
		require.Equal(t, want, have, name)
		require.Equal(t, c.requests, node.requests.Load(), name)
	}
}

func TestGatheredQueriesWaitForAnUnavailableLeaderOnlyOnce(t *testing.T) {
	f := newFixture(t)
	node := newCountingNode(f.shard)
	node.gatheredErr = shard.ErrLost

	_, err := readGathered(shard.Shard{Client: node}, t.Context(), f.room)
	require.ErrorIs(t, err, shard.ErrLost)
	require.EqualValues(t, 1, node.requests.Load())
}

func TestOnlyTheFirstIdenticalQueryGetsAGatheredResult(t *testing.T) {
	f := newFixture(t)
	node := newCountingNode(f.shard)
	s := shard.Shard{Client: node}
	g := shard.Set{s}.Gather()
	g.Pins(f.room, "ben")
	g.Pins(f.room, "outsider")
	ctx, end := g.Send(t.Context())
	defer end()

	for i, c := range []struct {
		user     string
		err      error
		requests int32
	}{
		{"ben", nil, 1},
		{"ben", nil, 2},
		{"ann", nil, 3},
		{"outsider", state.NotMember(f.room), 4}, // a failed query is sent again for its error
	} {
		_, err := s.Pins(ctx, f.room, c.user)
		require.Equal(t, c.err, err, i)
		require.Equal(t, c.requests, node.requests.Load(), i)
	}
}

func BenchmarkFirstScreen(b *testing.B) {
	f := newFixture(b)
	for name, read := range map[string]func(shard.Shard, context.Context, event.Conv) ([]any, error){
		"apart": readScreen, "gathered": readGathered,
	} {
		b.Run(name, func(b *testing.B) {
			s := shard.Shard{Client: newCountingNode(f.shard)}
			b.ReportAllocs()
			for b.Loop() {
				_, err := read(s, b.Context(), f.room)
				require.NoError(b, err)
			}
		})
	}
}
