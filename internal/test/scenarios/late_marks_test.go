package scenarios

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

// readRoom is a room that ben has read and cyd has only joined, before eva became the first member from bb.
type readRoom struct {
	*world

	id   event.Conv
	read event.Cursor
}

func newReadRoom(t *testing.T, w *world) *readRoom {
	t.Helper()
	ann, ben := w.Region("aa").SignIn("ann"), w.Region("aa").SignIn("ben")
	r := &readRoom{world: w, id: ann.CreateRoom("ticket", ben)}
	r.read = event.Cursor{event.Pos(ann.Say(r.id, "help"))}
	ben.WaitFor(r.id, "help")
	require.NoError(t, ben.Mark(r.id, r.read))
	w.Eventually("ben has read it", func() bool { return len(r.marksFor(ann)) > 0 })

	w.addAndWait(t, ann, r.id, w.Region("aa").SignIn("cyd"))
	w.addAndWait(t, ann, r.id, w.Region("bb").SignIn("eva"))
	return r
}

func (r *readRoom) marksFor(u *worldtest.User) []wire.MemberMark {
	members, err := u.Members(r.ctx, wire.Members{Conv: r.id, Limit: wire.MaxPage})
	require.NoError(r.t, err)
	return members.Marks
}

// requireMarks checks that eva gets ben's mark, and no other.
func (r *readRoom) requireMarks() {
	r.t.Helper()
	require.Equal(r.t, []wire.MemberMark{{From: "ben", Upto: r.read}}, r.marksFor(r.Region("bb").SignIn("eva")))
}

func TestFirstMemberFromARegionGetsTheMarks(t *testing.T) {
	run(t, withPartialReplicas(twoRegions), func(t *testing.T, w *world) {
		r := newReadRoom(t, w)
		w.Cut("aa", "bb")
		r.requireMarks()
	})
}

func TestLateReplicaGetsTheMarksBackFromAnotherRegion(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		r := newReadRoom(t, w)
		w.Region("bb").Destroy()
		w.Region("bb").Start()
		w.WaitLinked()
		r.requireMarks()
	})
}

func TestLateReplicaGetsTheMarksBackFromTheDatabase(t *testing.T) {
	cfg := twoRegions
	cfg.Database = storetest.ForVirtualTime(t).Database(t)
	run(t, cfg, func(t *testing.T, w *world) {
		bb := w.Region("bb")
		bb.SignIn("eva")
		backup := bb.Backup()
		r := newReadRoom(t, w)
		w.Eventually("bb has the earlier events", func() bool {
			c, err := w.bb.ShardOf(r.id).Conversation(w.ctx, r.id)
			return err == nil && len(c.HistoryStart) == 0
		})
		w.bb.waitUntilStored()

		w.Cut("aa", "bb")
		bb.Destroy()
		bb.Recover(backup)
		w.bb.waitUntilStored()
		r.requireMarks()
	})
}

// Version 7 has dropped the joins from the marks in bb's first snapshot.
func TestLateReplicaGetsTheMarksByReconciling(t *testing.T) {
	run(t, withRecording("v7-marks", twoRegions), func(_ *testing.T, w *world) {
		r := &readRoom{world: w, id: w.recordedRoom("ticket").id, read: upTo(w.recorded().Messages["help"])}
		w.finalize()

		w.bb.nodes.Stop()
		w.bb.nodes.Recover("")
		w.WaitLinked()
		r.requireMarks()
	})
}
