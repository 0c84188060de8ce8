package hub

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

func TestAudienceIsKeptUntilItMayHaveChanged(t *testing.T) {
	move := &state.Row{Change: &state.RecordChanged{Record: &logpb.UserHome{User: "ann", Home: "far", Moves: 1}}}
	for name, change := range map[string]func(*joiner){
		"a join":        func(j *joiner) { j.receiveJoin("") },
		"a snapshot":    (*joiner).receiveReplica,
		"a move":        func(j *joiner) { j.hub.Apply(0, commitlog.Batch{Rows: []*state.Row{move}}) },
		"missed rows":   func(j *joiner) { j.hub.discardDerived(0) },
		"a silent feed": func(j *joiner) { j.hub.shards[0].lastBatchAt.Store(time.Now().Add(-2 * maxFeedSilence)) },
		"a lost feed":   func(j *joiner) { j.hub.shards[0].feed = nil },
	} {
		t.Run(name, func(t *testing.T) {
			clocktest.Bubble(t, func(t *testing.T) {
				j := newJoiner(t)
				j.hub.shards[0].feed = &commitlog.Feed{}
				j.hub.shards[0].lastBatchAt.Store(time.Now())
				j.receiveReplica()
				asks := func(user string, meanwhile func(*joiner)) (hasAsked bool) {
					want := []event.Member{{User: "ann"}, {User: "bob"}}
					got, err := j.hub.loadAudience(j.room, user, func() ([]event.Member, error) {
						hasAsked = true
						meanwhile(j)
						return want, nil
					})
					require.NoError(t, err)
					require.Equal(t, want, got)
					return hasAsked
				}
				nothing := func(*joiner) {}

				require.True(t, asks("bob", nothing))
				require.False(t, asks("bob", nothing))
				require.True(t, asks("eve", nothing), "the leader checks users whom the hub doesn't know as members")

				change(j)
				require.True(t, asks("bob", change))
				require.True(t, asks("bob", nothing), "the answer may be older than a change during the query")
			})
		})
	}
}
