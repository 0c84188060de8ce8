package scenarios

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

// unheard is what aa has written while cc could not read its commit log, and bb could.
type unheard struct {
	shared, unknown, left *room
	late                  *room // unknown to cc too, and bb lacks its beginning
	deleted, lastWords    event.ID
}

// loseWithUnheardEvents isolates cc, lets aa write events that reach only bb, stops aa, and connects cc again.
func (w *world) loseWithUnheardEvents() (u unheard) {
	aa := w.aa
	u.shared, u.left = w.open("ann", "ben", "cid"), w.open("ann", "ben", "cid")
	u.deleted = aa.say(u.shared, "ann", "a secret")
	w.waitForMessages(u.shared)
	w.Isolate("cc")

	u.lastWords = aa.say(u.shared, "ann", "last words")
	aa.send(u.shared, "ann", wire.Send{Kind: event.KindDelete, Ref: u.deleted})
	aa.remove(u.left, "ann", "cid")
	u.unknown = w.createRoom("ann", "ben", "cid")
	aa.say(u.unknown, "ann", "a new room")
	u.late = w.open("ann")
	aa.say(u.late, "ann", "the beginning")
	w.add(u.late, "ann", "ben")
	aa.change(u.late, "ann", (*client.Client).Add, "cid")
	w.bb.waitFor(u.shared, u.left, u.unknown, u.late)
	aa.stop()
	require.NoError(w.t, w.WAN.Reset("bb", "cc"))
	return u
}

// requireHeard waits until cc has what only bb had read.
func (w *world) requireHeard(u unheard) {
	bb, cc := w.bb, w.cc
	for _, r := range []*room{u.shared, u.unknown} {
		cc.waitFor(r)
		require.Equal(w.t, bb.events(r), cc.events(r))
	}
	require.Contains(w.t, cc.events(u.shared), "message last words")
	cc.requireMeasured(u.shared, u.lastWords)
	require.Contains(w.t, cc.events(u.unknown), "message a new room")
	deleted, err := cc.ShardOf(u.shared.id).Event(w.ctx, u.shared.id, u.deleted)
	require.NoError(w.t, err)
	require.True(w.t, deleted.IsDeleted())
	cc.waitFor(u.late)
	cc.waitForRole(u.left, "cid", "")
}

// A region loses a link, accepts events and dies. The region that did not get them has them from a third one, without a
// standby or an operator. When the lost region is back, the links continue from their positions, and nothing that only
// it had counts as lost.
func TestEventsOfALostRegionReachAllRegions(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		u := w.loseWithUnheardEvents()
		w.requireHeard(u)

		w.Heal()
		w.aa.start()
		for _, r := range []*room{u.shared, u.unknown, u.late} {
			w.aa.say(r, "ann", "back again")
			w.cc.waitFor(r)
			require.Equal(t, w.aa.events(r), w.cc.events(r))
		}
	})
}

// The standby has a room in which only the lost region and a third one have members, and passes its events on.
func TestStandbyPassesOnTheEventsOfALostRegion(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		tea := w.open("ann", "cid")
		w.addStandby()
		w.bb.waitForHistory(tea)
		w.Isolate("cc")
		w.aa.say(tea, "ann", "last words")
		w.bb.waitFor(tea)
		w.aa.stop()
		require.NoError(t, w.WAN.Reset("bb", "cc"))
		w.cc.waitFor(tea)
		require.Contains(t, w.cc.events(tea), "message last words")
	})
}
