package homes_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/shard"
)

// homeOfAnn is the region aa with the user ann, who has one room. It is linked to bb, which is always caught up.
type homeOfAnn struct {
	*region.Region
	t     *testing.T
	shard shard.Shard
}

func newHomeOfAnn(t *testing.T) homeOfAnn {
	sh, room := regiontest.Open(t, 1, nil)[0], event.NewRoom()
	h := homeOfAnn{Region: region.New("aa", []shard.Shard{sh}, &next{of: sh}), t: t, shard: sh}
	h.replicate(&logpb.ReplicationBatch{Reconciliation: &logpb.Reconciliation{Done: true}})
	h.replicate(&logpb.ReplicationBatch{Upto: 1})
	regiontest.Execute(t, sh, &logpb.Command{RegisterUser: &logpb.UserHome{User: "ann", Home: "aa"}})
	regiontest.Execute(t, sh, &logpb.Command{CreateConversation: &logpb.ConversationChange{
		Conv: room[:], By: "ann", Kind: event.ConvRoom, Members: []*logpb.Member{{User: "ann", Home: "aa"}},
	}})
	return h
}

// replicate applies a batch from bb.
func (h homeOfAnn) replicate(batch *logpb.ReplicationBatch) {
	batch.Origin = "bb.1"
	result, err := h.shard.Replicate(h.t.Context(), batch)
	require.NoError(h.t, err)
	require.Nil(h.t, result.Refusal)
}

// move moves ann to a region, and fails the test on an error.
func (h homeOfAnn) move(to string) {
	require.NoError(h.t, h.Moves.MoveUser(h.t.Context(), "ann", to, func(homes.Stage) {}))
}

// moveWith moves ann to a region, and calls meanwhile between reading her record and changing it.
func (h homeOfAnn) moveWith(to string, meanwhile func(homeOfAnn)) error {
	isFirstStage := true
	return h.Moves.MoveUser(h.t.Context(), "ann", to, func(homes.Stage) {
		if isFirstStage {
			isFirstStage = false
			meanwhile(h)
		}
	})
}

// addStandby gives ann the standby cc.
func (h homeOfAnn) addStandby() {
	withStandby := &logpb.UserHome{User: "ann", Home: "aa", NextHome: "cc", Moves: 1}
	regiontest.Execute(h.t, h.shard, &logpb.Command{MoveUser: withStandby})
}

// requireSettledIn checks that ann's home is a region, and that she is not moving.
func (h homeOfAnn) requireSettledIn(home string) {
	u, err := h.shard.UserHome(h.t.Context(), "ann")
	require.NoError(h.t, err)
	require.Equal(h.t, home, u.GetHome())
	require.Empty(h.t, u.GetNextHome())
	isMoving, err := h.shard.IsMoving(h.t.Context(), "ann")
	require.NoError(h.t, err)
	require.False(h.t, isMoving)
}

func TestMoveContinuesAfterChangesThatDoNotOpposeIt(t *testing.T) {
	t.Parallel()
	lateRecord := func(h homeOfAnn) {
		item := &logpb.ReplicationItem{
			Envelope: state.RecordItem(&logpb.UserHome{User: "ann", Home: "aa", Moves: 1}).GetEnvelope(), Destinations: []string{"aa"},
		}
		h.replicate(&logpb.ReplicationBatch{After: 1, Upto: 2, Items: []*logpb.ReplicationItem{item}})
	}
	for name, c := range map[string]struct {
		to        string
		meanwhile func(homeOfAnn)
	}{
		"the record of a learned home arrives":  {"bb", lateRecord},
		"the user gets the standby":             {"bb", homeOfAnn.addStandby},
		"another node completes the move":       {"bb", func(h homeOfAnn) { h.move("bb") }},
		"a canceling user gets the standby":     {"aa", homeOfAnn.addStandby},
		"another node completes a cancellation": {"aa", func(h homeOfAnn) { h.move("aa") }},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHomeOfAnn(t)
			require.NoError(t, h.moveWith(c.to, c.meanwhile))
			h.requireSettledIn(c.to)
		})
	}
}

func TestCancellationEndsAMoveThatIsBeingPrepared(t *testing.T) {
	t.Parallel()
	h := newHomeOfAnn(t)
	var refusal *coded.Error
	require.ErrorAs(t, h.moveWith("bb", func(h homeOfAnn) { h.move("aa") }), &refusal)
	require.Equal(t, coded.Conflict, refusal.Code)
	h.requireSettledIn("aa")
}

func TestCancellationEndsAMoveThatStartsMeanwhile(t *testing.T) {
	t.Parallel()
	h := newHomeOfAnn(t)
	require.NoError(t, h.moveWith("aa", func(h homeOfAnn) {
		announced := &logpb.UserHome{User: "ann", Home: "aa", NextHome: "bb", Moves: 1}
		regiontest.Execute(t, h.shard, &logpb.Command{Moving: &logpb.Moving{User: "ann"}})
		regiontest.Execute(t, h.shard, &logpb.Command{MoveUser: announced})
	}))
	h.requireSettledIn("aa")
}

func TestCancellationFailsIfTheUserLeavesMeanwhile(t *testing.T) {
	t.Parallel()
	h := newHomeOfAnn(t)
	var refusal *coded.Error
	require.ErrorAs(t, h.moveWith("aa", func(h homeOfAnn) { h.move("bb") }), &refusal)
	require.Equal(t, coded.Conflict, refusal.Code)
	h.requireSettledIn("bb")
}
