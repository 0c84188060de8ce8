package scenarios

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// compact removes all rows that can be removed, whoever lacks them.
func (s *site) compact() {
	s.t.Helper()
	for _, sh := range s.Shards() {
		all := &logpb.Compact{Bytes: math.MaxUint64, Upto: math.MaxUint64}
		_, err := sh.Execute(s.w.ctx, &logpb.Command{Compact: all})
		require.NoError(s.t, err)
	}
}

// requireMeasured waits until the region has an event, and checks that its row has the times of a delivery.
func (s *site) requireMeasured(r *room, id event.ID) {
	s.t.Helper()
	feed, err := s.ShardOf(r.id).Feed(s.w.ctx, 0, "")
	require.NoError(s.t, err)
	defer feed.Close()
	for {
		batch, err := feed.Next(s.w.ctx)
		require.NoError(s.t, err)
		for _, row := range batch.Rows {
			if added, ok := row.Change.(*state.EventAdded); ok && added.Event.Conv == r.id && added.Event.ID() == id {
				require.NotZero(s.t, added.Trace.GetLink())
				acceptedAt := time.UnixMicro(added.Trace.GetAcceptedAt())
				require.WithinDuration(s.t, time.UnixMilli(added.Event.Stamp.TS), acceptedAt, time.Minute)
				return
			}
		}
	}
}

// A region loses its whole commit log. It gets back what the others have of its users' conversations, including what
// was said meanwhile. What nobody has counts as lost.
func TestRegionWithoutLogGetsItsEventsBack(t *testing.T) {
	run(t, withPartialReplicas(worldtest.Config{}), func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc

		// All regions have this room from its beginning except bb, which reads the earlier events through aa.
		shared := w.open("ann", "cid")
		for i := range 10 {
			aa.say(shared, "ann", fmt.Sprint("early ", i))
		}
		w.add(shared, "ann", "ben")
		welcome := aa.say(shared, "ann", "welcome")
		w.waitForMessages(shared)
		whole := aa.events(shared)
		require.Len(t, whole, 13)
		require.Equal(t, whole, bb.events(shared))

		// Only aa has the beginning of this one.
		private := w.open("ann")
		aa.say(private, "ann", "to myself")
		w.add(private, "ann", "ben")
		aa.say(private, "ann", "to ben")

		// aa has the beginning of this one too, but will have no member, so nobody will tell it about the room again.
		left := w.open("ann")
		w.add(left, "ann", "ben")
		bb.waitFor(private, left)

		aa.destroy()
		// An earlier leave would make bb copy the beginning from aa.
		leave := &logpb.ConversationChange{Conv: left.id[:], By: "ann", Members: []*logpb.Member{{User: "ann"}}}
		bb.execute(left, &logpb.Command{RemoveMembers: leave})
		bb.say(shared, "ben", "where are you?")
		aa.start()
		w.waitUntilReconciled()
		home, err := aa.UserShard("ann").Home(w.ctx, "ann")
		require.NoError(t, err)
		require.Equal(t, "aa", home)
		aa.waitFor(shared, private)
		cc.waitFor(shared)
		require.NotEqual(t, welcome.Origin, aa.say(shared, "ann", "back again").Origin)
		whole = append(whole, "message where are you?", "message back again")
		for _, s := range w.sites {
			s.waitFor(shared)
			require.Equal(t, whole, s.events(shared), "in %s", s.Name())
		}
		require.Equal(t, []string{"lost ", "lost ", "join ben", "message to ben"}, aa.events(private))
		require.Equal(t, aa.events(private), bb.events(private))
		require.Equal(t, []string{"lost ", "join ben", "leave ann", "role owner ben"}, bb.events(left))
	})
}

// A region loses its commit log while people talk, and comes back with a backup or with nothing. All that was said is
// there in the end, once and in the same order everywhere, and clients resume from the cursors that they had.
func TestRegionReturnsWhilePeopleTalk(t *testing.T) {
	for name, hasBackup := range map[string]bool{"with a backup": true, "with nothing": false} {
		t.Run(name, func(t *testing.T) {
			run(t, worldtest.Config{}, func(t *testing.T, w *world) { testReturn(t, w, hasBackup) })
		})
	}
}

func testReturn(t *testing.T, w *world, hasBackup bool) {
	aa, bb, cc := w.aa, w.bb, w.cc
	all, two, own := w.open("ann", "ben", "cid"), w.open("ann", "ben"), w.open("ann")
	rooms := []*room{all, two, own}
	w.talk(rooms, "ann", "ben", "cid")
	w.waitForMessages(rooms...)
	backup := aa.nodes.Backup()

	// None of this is in the backup, not even that cid is in the second room.
	w.add(two, "ben", "cid")
	w.waitForMessages(rooms...)
	w.talk(rooms, "ann", "ben", "cid")
	w.waitForMessages(rooms...)
	read := aa.markRead(all, "ann", w.sites...)
	// This reaches only bb, which is down when the others look for it.
	cc.stop()
	w.talk(rooms, "ann")
	bb.waitFor(all, two)
	had, seen := make(map[*room][]string), make(map[*room]event.Cursor)
	for _, r := range rooms {
		had[r], seen[r] = aa.events(r), slices.Clone(r.head)
	}
	unacknowledged := all.said[len(all.said)-1]
	bb.stop()
	aa.destroy()

	rooms = rooms[:2] // no other region has anything of the last one
	cc.start()
	w.talk(rooms, "cid")
	if hasBackup {
		aa.restore(backup)
	} else {
		aa.start()
	}
	w.waitUntilReconciled()
	aa.say(all, "ann", unacknowledged)
	w.talk(rooms, "ann", "cid")
	bb.start()
	w.talk(rooms, "ann", "ben", "cid")
	w.waitForMessages(rooms...)

	for _, r := range rooms {
		whole := aa.events(r)
		require.Equal(t, had[r], whole[:len(had[r])])
		var said []string
		for _, what := range whole {
			if text, ok := strings.CutPrefix(what, "message "); ok {
				said = append(said, text)
			}
		}
		require.ElementsMatch(t, r.said, said)
		for _, s := range w.sites {
			s.waitForMark(all, "ann", read)
			require.Equal(t, whole, s.events(r), "in %s", s.Name())
			require.Equal(t, whole[len(had[r]):], s.eventsAfter(r, seen[r]), "in %s after %s", s.Name(), seen[r])
		}
	}
	if hasBackup {
		aa.say(own, "ann", "where was I?")
		require.Equal(t, []string{"message where was I?"}, aa.eventsAfter(own, seen[own]))
	}
}

// A region was down for so long that the others have removed rows that it has yet to read. It misses nothing: neither
// messages, nor deletions, nor new rooms, nor read marks.
func TestRegionReturnsAfterRowsAreGone(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		all, two := w.open("ann", "ben", "cid"), w.open("ann", "ben")
		rooms := []*room{all, two}
		first := aa.say(all, "ann", "a mistake")
		w.talk(rooms, "ann", "ben", "cid")
		w.waitForMessages(rooms...)
		bb.stop()
		w.talk(rooms, "ann", "cid")
		aa.send(all, "ann", wire.Send{Kind: event.KindDelete, Ref: first})
		third := &room{id: event.NewRoom()}
		aa.execute(third, &logpb.Command{CreateConversation: w.withMembers(third, "ann", "ben")})
		aa.waitFor(all)
		cc.waitFor(all)
		read := cc.markRead(all, "cid", aa, cc)
		aa.compact()
		cc.compact()

		bb.start()
		bb.waitFor(third)
		w.talk(rooms, "ann", "ben", "cid")
		w.waitForMessages(rooms...)
		bb.waitForMark(all, "cid", read)
		for _, r := range rooms {
			require.Equal(t, aa.events(r), bb.events(r))
		}
		require.Contains(t, bb.events(all), "message ", "what was deleted is empty")
	})
}

func TestReconciledEventsAreMeasured(t *testing.T) {
	run(t, twoRegions, func(_ *testing.T, w *world) {
		tea := w.open("ann", "ben")
		w.talk([]*room{tea}, "ann", "ben")
		w.waitForMessages(tea)
		w.bb.stop()
		id := w.aa.say(tea, "ann", "late")
		w.aa.compact()
		w.bb.start()
		w.bb.requireMeasured(tea, id)
	})
}

// linkTo returns the client with which the region sends requests to another one.
func (s *site) linkTo(other string) linkpb.RegionClient {
	conn, err := s.nodes.Node().Links().Conn(other)
	require.NoError(s.t, err)
	return linkpb.NewRegionClient(conn)
}

func TestUserLearnsOfARemovalThatArrivesByReconciling(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		var gone atomic.Value
		ben := w.Connect("ben", client.Config{
			URLs:  w.Region("bb").URLs(),
			Token: client.StaticToken(w.Token("ben", "bb")),
			Handlers: client.Handlers{Notice: func(f wire.ServerFrame) {
				if refusal, ok := f.(*wire.Error); ok && refusal.Code == wire.CodeNotFound {
					gone.Store(refusal.Conv)
				}
			}},
		})
		_, err := ben.Connected(w.ctx)
		require.NoError(t, err)
		ann := w.Region("aa").SignIn("ann")
		room := ann.CreateRoom("plans", ben)

		w.Cut("aa", "bb")
		w.aa.stop() // or the open stream would deliver the leave after the partition
		w.aa.start()
		ann = w.Region("aa").SignIn("ann")
		require.NoError(t, ann.Remove(w.ctx, room, "ben"))
		ann.Say(room, "without ben") // so that the leave is among the compacted rows
		w.aa.compact()
		w.Heal()
		w.Eventually("ben is told", func() bool { return gone.Load() == room })

		w.addAndWait(t, ann, room, ben)
		ann.Say(room, "welcome back")
		ben.WaitFor(room, "welcome back")
	})
}
