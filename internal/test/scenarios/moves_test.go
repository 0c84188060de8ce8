package scenarios

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/homes"
)

// interruptMove begins to move ann from aa to bb, and interrupts that as a stage begins.
func (w *world) interruptMove(at homes.Stage) {
	w.t.Helper()
	ctx, cancel := context.WithCancel(w.ctx)
	defer cancel()
	err := w.aa.Moves.MoveUser(ctx, "ann", "bb", func(s homes.Stage) {
		if s == at {
			cancel()
		}
	})
	require.Error(w.t, err, at)
	require.ErrorIs(w.t, ctx.Err(), context.Canceled, "the move did not reach %s: %v", at, err)
}

// prepareMove takes the step of ann's move from aa to bb that gives bb a room, and waits until bb has it.
func (w *world) prepareMove(r *room) {
	w.t.Helper()
	next := &logpb.UserHome{User: "ann", Home: "aa", NextHome: "bb", Moves: 1}
	w.aa.execute(r, &logpb.Command{PrepareMove: &logpb.PrepareMove{UserHome: next, Convs: [][]byte{r.id[:]}}})
	w.bb.waitFor(r)
}

// A user moves while people talk, and the move is interrupted as each of its stages begins. In the end, their new home
// has all that they had, and the former one has what others need there.
func TestInterruptedMoveIsFinished(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		all, two, own := w.open("ann", "ben", "cid"), w.open("ann", "cid"), w.open("ann")
		rooms := []*room{all, two, own}
		w.talk(rooms, "ann", "ben", "cid")
		first := aa.say(own, "ann", "a note")
		w.waitForMessages(rooms...)
		had := make(map[*room][]string)
		for _, r := range rooms {
			had[r] = aa.events(r)
		}

		for _, stage := range []homes.Stage{homes.Copying, homes.Moving, homes.Announcing, homes.CleaningUp} {
			w.interruptMove(stage)
			w.talk(rooms, "ben", "cid")
		}
		aa.rehome("ann", "bb")
		w.talk(rooms, "ben", "cid")
		bb.waitFor(all, two)
		cc.waitFor(all, two)
		for _, s := range w.sites {
			home, err := s.Homes.Home(w.ctx, "ann")
			require.NoError(t, err)
			require.Equal(t, "bb", home, "in %s", s.Name())
		}
		for _, r := range rooms {
			require.Equal(t, had[r], bb.events(r)[:len(had[r])])
			view := aa.view(r.id)
			require.Equal(t, view.NeedsReplica, len(view.HistoryStart) == 0, "aa keeps only what it needs")
			require.Equal(t, had[r], aa.events(r)[:len(had[r])])
		}

		// What she has said is still hers: it is known when she sends it again, and she can edit it.
		again := bb.send(own, "ann", wire.Send{Text: "a note"})
		require.True(t, again.Dup)
		require.Equal(t, first, again.ID)
		bb.send(own, "ann", wire.Send{Kind: event.KindEdit, Text: "a better note", Ref: first})

		// A room that names her former home reaches her all the same.
		late := &room{id: event.NewRoom()}
		cc.execute(late, &logpb.Command{CreateConversation: w.withMembers(late, "cid", "ann")})
		bb.waitFor(late)
	})
}

func TestInvalidMoveNamesTheReason(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		move := func(user, to string) error { return w.aa.Moves.MoveUser(w.ctx, user, to, func(homes.Stage) {}) }
		w.aa.register("ann")
		require.ErrorContains(t, move("ann", "dd"), `no link from aa to region "dd"`)
		require.ErrorContains(t, move("dan", "bb"), "not registered")
		require.NoError(t, w.bb.tryRehome("ann", "aa"), "she is there already")
	})
}

// After a move is canceled during its preparation, the other region keeps nothing for the user. A later move succeeds.
func TestInterruptedMoveCanBeCancelled(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		own := w.open("ann")
		w.aa.say(own, "ann", "a note")
		w.prepareMove(own)
		require.True(t, w.bb.view(own.id).NeedsReplica)
		w.aa.rehome("ann", "aa")
		require.False(t, w.bb.view(own.id).NeedsReplica)

		w.aa.rehome("ann", "bb")
		require.True(t, w.bb.view(own.id).NeedsReplica)
		require.Equal(t, w.aa.events(own), w.bb.events(own))
	})
}

// An interrupted move that nobody resumes ends by itself, so that no region keeps what it has no use for. It is rolled
// back if the user's home has not changed yet, and finished otherwise.
func TestMoveThatBrokeOffEnds(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		aa, bb := w.aa, w.bb
		own := w.open("ann")
		aa.say(own, "ann", "a note")
		had := aa.events(own)
		endBefore := func(before time.Time) {
			for i := range aa.Shards() {
				require.NoError(t, aa.Moves.EndBefore(w.ctx, i, before, slog.New(slog.DiscardHandler)))
			}
		}

		w.interruptMove(homes.Copying)
		w.prepareMove(own)
		endBefore(time.Now().Add(-time.Hour))
		require.True(t, bb.view(own.id).NeedsReplica, "it may still be resumed")
		endBefore(time.Now().Add(time.Hour))
		w.Eventually("bb drops the room", func() bool { return !bb.view(own.id).NeedsReplica })

		w.interruptMove(homes.Announcing)
		endBefore(time.Now().Add(time.Hour))
		view := aa.view(own.id)
		require.Equal(t, view.Head, view.HistoryStart, "what nobody needs here has left")
		require.Equal(t, had, bb.events(own))
		for _, s := range aa.Shards() {
			users, err := s.UnfinishedMoves(w.ctx, time.Now().Add(time.Hour).UnixMilli(), 10)
			require.NoError(t, err)
			require.Empty(t, users)
		}
	})
}

// The former home drops the events of a room, but not its members. A user who returns there must not be one of them.
func TestUserWhoWasRemovedIsNoMemberAfterMovingBack(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		tea := w.open("ben", "ann")
		w.aa.rehome("ann", "bb")
		w.bb.say(tea, "ben", "goodbye")
		w.bb.remove(tea, "ben", "ann")
		w.bb.rehome("ann", "aa")
		views, err := w.aa.ShardOf(tea.id).Conversations(w.ctx, "ann", 0)
		require.NoError(t, err)
		require.Empty(t, views)
	})
}

func TestMoveFinishesAfterTheNewHomeHasAddedItsStandby(t *testing.T) {
	run(t, withStandby, func(t *testing.T, w *world) {
		own := w.open("cid")
		w.cc.say(own, "cid", "a note")
		require.NoError(t, w.cc.Moves.MoveUser(w.ctx, "cid", "aa", func(s homes.Stage) {
			if s == homes.CleaningUp {
				w.waitForStandbyOf("cid")
			}
		}))
		require.NotEmpty(t, w.cc.view(own.id).HistoryStart, "cc has dropped its replica")
	})
}
