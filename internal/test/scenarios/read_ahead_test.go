package scenarios

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// returningReplica is a world in which bb is a former replica of a busy room, and needs 20 s to fetch what it lacks.
type returningReplica struct {
	*world

	busy, unrelated *room
	early           event.ID     // a message from before bb's last member left
	had, lacked     event.Cursor // the heads of busy when that member left, and after the messages that followed
}

func withFormerReplica(t *testing.T, cfg worldtest.Config, test func(*testing.T, *returningReplica)) {
	t.Helper()
	knob.FetchedEvents.Turn(1)
	defer knob.FetchedEvents.Turn(0)

	cfg.Delay, cfg.Shards = 50*time.Millisecond, 1
	run(t, cfg, func(t *testing.T, w *world) {
		r := &returningReplica{world: w, busy: w.open("ann", "amy", "ben"), unrelated: w.open("abe", "ben")}
		r.early = w.aa.say(r.busy, "ann", "a secret")
		w.aa.remove(r.busy, "ann", "ben")
		w.bb.waitFor(r.busy)
		w.bb.user("bob")

		r.had = slices.Clone(r.busy.head)
		w.fill(200, 10, r.busy)
		r.lacked = slices.Clone(r.busy.head)
		test(t, r)
	})
}

func (r *returningReplica) addBob() { r.aa.change(r.busy, "ann", (*client.Client).Add, "bob") }

// requireOvertakes checks that an unrelated message reaches bb in the middle of the fetch.
func (r *returningReplica) requireOvertakes(text string) {
	r.t.Helper()
	r.Eventually("bb is fetching", func() bool { return !r.had.Covers(r.bb.view(r.busy.id).Head) })

	start := time.Now()
	r.aa.post(r.unrelated, "abe", text)
	r.bb.waitFor(r.unrelated)
	require.Less(r.t, time.Since(start), time.Second, "virtual time")
	require.False(r.t, r.bb.view(r.busy.id).Head.Covers(r.lacked), "the fetch is over")
}

// requireComplete waits until bb has both rooms, and compares them with those of another region.
func (r *returningReplica) requireComplete(other *site) {
	r.t.Helper()
	for _, room := range []*room{r.busy, r.unrelated} {
		r.bb.waitFor(room)
		other.waitFor(room)
		require.Equal(r.t, other.events(room), r.bb.events(room))
	}
}

// position returns how far bb has read aa.
func (r *returningReplica) position() *logpb.LinkPosition {
	p, err := r.bb.Shards()[0].LinkPosition(r.ctx, "aa")
	require.NoError(r.t, err)
	return p
}

func TestReturningReplicaDelaysNoOtherRoomAndLosesNothing(t *testing.T) {
	for name, interrupt := range map[string]func(*returningReplica){
		"no fault":              func(*returningReplica) {},
		"restart":               func(r *returningReplica) { r.bb.restart() },
		"restart of the source": func(r *returningReplica) { r.aa.restart() },
		"partition":             func(r *returningReplica) { r.cutDuring(func() {}) },
		"compaction":            func(r *returningReplica) { r.cutDuring(r.aa.compact) },
	} {
		t.Run(name, func(t *testing.T) {
			withFormerReplica(t, twoRegions, func(t *testing.T, r *returningReplica) {
				r.addBob()
				r.aa.send(r.busy, "ann", wire.Send{Kind: event.KindDelete, Ref: r.early})
				r.aa.remove(r.busy, "ann", "amy")
				read := r.aa.markRead(r.busy, "ann", r.aa)
				r.requireOvertakes("before")
				require.Error(t, r.CheckLinks(r.ctx), "bb counts as caught up")

				interrupt(r)
				r.had = r.bb.view(r.busy.id).Head
				r.requireOvertakes("after")

				r.requireComplete(r.aa)
				require.NotContains(t, r.bb.events(r.busy), "message a secret")
				r.bb.waitForRole(r.busy, "bob", event.RoleMember)
				r.bb.waitForRole(r.busy, "amy", "")
				r.bb.waitForMark(r.busy, "ann", read)
				r.WaitLinked()
			})
		})
	}
}

func TestNewLeaderContinuesReadingAhead(t *testing.T) {
	cfg := twoRegions
	cfg.Voters = 3
	withFormerReplica(t, cfg, func(t *testing.T, r *returningReplica) {
		r.addBob()
		r.requireOvertakes("before")

		for _, n := range r.bb.nodes.Nodes { // one of them leads
			n.Stop()
			n.Start()
		}
		r.bb.Region = r.bb.nodes.Node().Region()
		r.had = r.bb.view(r.busy.id).Head
		r.requireOvertakes("after")
		r.requireComplete(r.aa)
	})
}

func TestLinkStopsReadingAheadOnceItHasCaughtUp(t *testing.T) {
	withFormerReplica(t, twoRegions, func(t *testing.T, r *returningReplica) {
		r.addBob()
		r.requireOvertakes("meanwhile")
		r.WaitLinked()
		time.Sleep(5 * time.Second) // virtual time

		before := r.WAN.SentBytes("aa", "bb")
		r.aa.change(r.unrelated, "abe", (*client.Client).Add, "ann")
		payload := r.fill(20, longText, r.unrelated)
		r.bb.waitFor(r.unrelated)
		require.InEpsilon(t, payload, r.WAN.SentBytes("aa", "bb")-before, 0.2)
	})
}

func TestSourceKeepsTheRowsThatWereOnlyReadAhead(t *testing.T) {
	withFormerReplica(t, twoRegions, func(t *testing.T, r *returningReplica) {
		r.addBob()
		r.requireOvertakes("meanwhile")

		read := &logpb.Compact{Regions: []string{"bb"}, Oldest: math.MaxInt32, Bytes: math.MaxUint64, Upto: math.MaxUint64}
		result, err := r.aa.Shards()[0].Execute(r.ctx, &logpb.Command{Compact: read})
		require.NoError(t, err)
		require.LessOrEqual(t, result.Progress, r.position().GetRow())
	})
}

func TestMoveToAFormerReplicaWaitsForItsRoomAlone(t *testing.T) {
	withFormerReplica(t, twoRegions, func(t *testing.T, r *returningReplica) {
		moved := make(chan error, 1)
		go func() { moved <- r.aa.tryRehome("amy", "bb") }()
		r.requireOvertakes("meanwhile")

		require.NoError(t, <-moved)
		require.True(t, r.bb.view(r.busy.id).Head.Covers(r.lacked), "amy has moved before her room")
	})
}

func TestFormerReplicaThatBecomesAStandbyDelaysNoOtherRoom(t *testing.T) {
	withFormerReplica(t, twoRegions, func(t *testing.T, r *returningReplica) {
		r.addStandby()
		r.requireOvertakes("meanwhile")

		r.waitUntilStandbyIsPrepared()
		r.requireComplete(r.aa)
	})
}

func TestManyShortFetchesDelayNoOtherRoom(t *testing.T) {
	cfg := twoRegions
	cfg.Delay, cfg.Shards = 50*time.Millisecond, 1
	run(t, cfg, func(t *testing.T, w *world) {
		unrelated := w.open("abe", "ben")
		var rooms []*room
		for i := range 20 {
			owner := fmt.Sprint("ann", i)
			r := w.open(owner, "ben")
			w.aa.remove(r, owner, "ben")
			w.aa.say(r, owner, "missed")
			rooms = append(rooms, r)
		}

		for _, r := range rooms {
			w.aa.change(r, r.members[0], (*client.Client).Add, "ben")
		}
		w.aa.say(unrelated, "abe", "meanwhile")
		w.bb.waitFor(unrelated)
		require.False(t, w.bb.view(rooms[len(rooms)-1].id).NeedsReplica, "the message has waited for all rooms")
		w.bb.waitFor(rooms...)
	})
}

// cc has the busy room and the later position, but only bb has aa's last message.
func TestRegionsCompleteEachOtherIfTheSourceIsLostDuringAFetch(t *testing.T) {
	withFormerReplica(t, worldtest.Config{}, func(t *testing.T, r *returningReplica) {
		r.aa.rehome("amy", "cc")
		r.add(r.unrelated, "abe", "cid")
		r.addBob()
		r.aa.send(r.busy, "ann", wire.Send{Kind: event.KindDelete, Ref: r.early})
		r.cc.waitFor(r.busy)
		r.Cut("aa", "cc")
		r.requireOvertakes("last words")
		r.aa.destroy()

		r.cc.waitFor(r.unrelated)
		r.bb.waitFor(r.busy)
		require.Equal(t, r.cc.events(r.busy), r.bb.events(r.busy))
		r.bb.waitForRole(r.busy, "bob", event.RoleMember)
	})
}

func TestRollbackOfRowsThatWereOnlyReadAheadIsNoticed(t *testing.T) {
	withFormerReplica(t, twoRegions, func(t *testing.T, r *returningReplica) {
		r.addBob()
		disks := r.aa.nodes.CopyDisks()
		r.aa.Region = r.aa.nodes.Node().Region()
		r.had = r.bb.view(r.busy.id).Head
		r.requireOvertakes("forgotten")

		r.aa.nodes.RollBack(disks)
		r.aa.nodes.Start()
		waitForRollbackInStatus(r.World, "aa")
	})
}

// Otherwise, deactivating a user would spare their decisions in the room that is being fetched.
func TestRestrictionsAreConcurrentWithRowsThatWereReadAhead(t *testing.T) {
	withFormerReplica(t, twoRegions, func(t *testing.T, r *returningReplica) {
		r.addBob()
		r.requireOvertakes("seen")

		last, err := r.aa.Shards()[0].LastRow(r.ctx)
		require.NoError(t, err)
		positions, err := r.bb.Shards()[0].ReadPositions(r.ctx)
		require.NoError(t, err)
		require.Less(t, positions[1].GetSeq(), last)
	})
}
