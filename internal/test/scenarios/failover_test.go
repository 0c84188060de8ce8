package scenarios

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/homes"
)

// The standby of a lost region has all conversations of its users, accepts their messages, and knows those that they
// send again. When the region is back, its users return and find everything.
func TestStandbyServesTheUsersOfALostRegion(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		notes, shared := w.open("ann"), w.open("ann", "cid")
		first := aa.say(notes, "ann", "a note")
		w.talk([]*room{shared}, "ann", "cid")
		w.addStandby()
		bb.waitForHistory(notes, shared)
		later := w.open("ann")
		aa.say(later, "ann", "one")
		aa.say(later, "ann", "two")
		aa.markRead(later, "ann", bb)
		progress, err := aa.Standby.Progress(w.ctx)
		require.NoError(t, err)
		require.Equal(t, &homes.StandbyProgress{Region: "bb", Users: 1, Prepared: 1}, progress)
		w.waitUntilServedBy("ann", "aa")
		had := aa.events(notes)

		aa.stop()
		w.waitUntilServedBy("ann", "bb")
		require.Equal(t, had, bb.events(notes))
		again := bb.send(notes, "ann", wire.Send{Text: "a note"})
		require.True(t, again.Dup, "she had sent it before")
		require.Equal(t, first, again.ID)
		bb.say(shared, "ann", "from the standby")
		cc.waitFor(shared)
		cc.say(shared, "cid", "an answer")
		bb.waitFor(shared)
		read := bb.markRead(shared, "ann", bb)

		aa.start()
		w.waitUntilServedBy("ann", "aa")
		aa.waitForMark(shared, "ann", read)
		aa.waitFor(shared)
		require.Equal(t, bb.events(shared), aa.events(shared))

		aa.nodes.Configure = nil
		aa.restart()
		w.Eventually("the former standby drops its replicas", func() bool {
			view := bb.view(notes.id)
			return !bb.Failovers.IsStandbyOf("aa") && (view == nil || !view.NeedsReplica)
		})
	})
}

// A region is cut off from all others. Its users who are connected elsewhere are served by the standby, those who are
// connected there by their own region. When the links are back, all have all messages, and the users return. They find
// the same messages at home and at the standby, also those from before they joined.
func TestStandbyServesTheUsersOfACutOffRegion(t *testing.T) {
	run(t, withStandby, func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		finds := func(d *device, query string, want ...string) {
			t.Helper()
			w.waitUntilFound(d.User, wire.Search{Query: query, Limit: 50}, want...)
		}
		phone, laptop := w.connect("ann", aa.nodes.URL()), w.connect("ann", bb.nodes.URL())
		cid := w.connect("cid", cc.nodes.URL())
		direct := laptop.openDirect("cid")
		laptop.Say(direct, "before")
		cid.waitForEvents(direct, 2)
		plans := cid.CreateRoom("plans")
		cid.Say(plans, "long before")
		require.NoError(t, cid.Add(w.ctx, plans, "ann"))
		finds(phone, "before", "before", "long before")
		require.NoError(t, cid.Watch(w.ctx, "ann"))
		w.waitUntilStandbyIsPrepared()

		w.Isolate("aa")
		laptop.Say(direct, "from the standby") // waits until it takes over
		require.True(t, bb.status().Failovers[0].Active)
		finds(laptop, "before", "before", "long before")
		cid.waitForEvents(direct, 3)
		cid.waitUntilOnline("ann")
		phone.Say(direct, "from the cut-off region")

		w.Heal()
		want := []string{"before", "from the cut-off region", "from the standby"}
		for _, d := range []*device{phone, laptop, cid} {
			for _, text := range want {
				d.WaitFor(direct, text)
			}
		}
		w.Eventually("the standby hands its sessions back", func() bool {
			s := bb.status()
			return !s.Failovers[0].Active && s.Nodes[0].Sessions == 0
		})
		laptop.Say(direct, "back at home")
		cid.WaitFor(direct, "back at home")
		for _, d := range []*device{phone, laptop, cid} {
			// The laptop's first attempt may arrive at home after the cut. History then has a dup event in its place.
			require.ElementsMatch(t, append(want, "back at home"), d.Messages(direct))
			finds(d, "before", "before", "long before")
			finds(d, "from:ann region", "from the cut-off region")
			finds(d, "standby", "from the standby")
		}

		require.NoError(t, bb.nodes.Admin().Failover(w.ctx, admin.FailoverRequest{Region: "aa"}))
		w.Eventually("aa says that bb serves its users", func() bool { return aa.status().ServedBy == "bb" })
	})
}

// New users sign in at the region where they arrive, or at the standby if their token names the lost region.
func TestNewUsersSignInWhileARegionIsLost(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		w.addStandby()
		w.aa.stop()
		w.cc.waitForSignIn("cid", "cc", "cc") // their token decides alone, before the region counts as lost
		w.cc.waitForSignIn("dan", "", "cc")
		w.bb.waitForSignIn("amy", "aa", "bb")
		notes := &room{id: w.bb.user("amy").CreateRoom("notes")}
		w.bb.say(notes, "amy", "a note")

		w.aa.start()
		w.waitUntilServedBy("cid", "cc")
		w.waitUntilServedBy("dan", "cc")
		w.waitUntilServedBy("amy", "aa")
		w.aa.waitFor(notes)
		w.aa.say(notes, "amy", "at home")
	})
}

// While a region without a standby is away, the region where a user arrives registers them. A user of the region that
// was away finds their conversations there when it is back.
func TestUsersSignInWithoutHomeWhileARegionIsAway(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		w.Isolate("aa") // otherwise the other regions may learn her home with her profile
		w.aa.register("ann")
		notes := w.open("ann")
		w.aa.say(notes, "ann", "a note")
		w.aa.stop()
		for _, user := range []string{"ann", "dan"} {
			w.Eventually("aa counts as away", func() bool {
				_, err := w.cc.Homes.SignIn(w.ctx, user, "")
				return errors.Is(err, homes.ErrAway)
			})
			home, err := w.cc.Homes.RegisterNew(w.ctx, user)
			require.NoError(t, err)
			require.Equal(t, "cc", home)
		}
		w.Heal()
		w.aa.start()
		w.waitUntilServedBy("ann", "cc")
		w.waitUntilServedBy("dan", "cc")
		w.cc.waitForHistory(notes)
		w.cc.waitFor(notes)
	})
}

// An operator can decide that the standby serves, and the decision holds until they reverse it.
func TestOperatorCanHoldAFailover(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		failover := func(at *site, lost string, isBack bool) error {
			return at.nodes.Admin().Failover(w.ctx, admin.FailoverRequest{Region: lost, Back: isBack})
		}
		w.addStandby()
		w.aa.waitForSignIn("ann", "", "aa")
		w.Eventually("cc names the standby", func() bool {
			const advice = "the standby of aa is bb: run the command on a node there"
			return strings.HasSuffix(fmt.Sprint(failover(w.cc, "aa", false)), advice)
		})
		require.ErrorContains(t, failover(w.bb, "cc", false), "not the standby")
		require.NoError(t, failover(w.bb, "aa", false))
		w.waitUntilServedBy("ann", "bb")
		require.NoError(t, failover(w.bb, "aa", true))
		w.waitUntilServedBy("ann", "aa")

		w.aa.rehome("ann", "cc")
		w.aa.stop()
		w.unlink(w.aa, w.bb)
		w.Eventually("bb forgets the removed region", func() bool { return !w.bb.Failovers.IsStandbyOf("aa") })
		w.waitUntilServedBy("ann", "cc")
	})
}

// aa and its standby bb are cut, and both reach cc. The standby waits for the detour, which takes longer than its
// patience of 2 s. Later aa is isolated.
func TestStandbyDoesNotTakeOverWhileADetourExists(t *testing.T) {
	withDetours := func(c *config.Config) { c.Detours.Enabled = true }
	run(t, worldtest.Config{Delay: 90 * time.Millisecond, Configure: withDetours}, func(t *testing.T, w *world) {
		aa, bb := w.aa, w.bb
		aa.register("amy")
		tea := w.open("ann", "ben")
		w.addStandby()
		time.Sleep(10 * time.Second) // virtual time
		decided := bb.Failovers.Decisions()[0].GetSince()

		w.Cut("aa", "bb")
		cutAt := time.Now()
		aa.say(tea, "ann", "around the cut")
		time.Sleep(time.Until(cutAt.Add(5*time.Second)) - time.Millisecond) // virtual time
		require.True(t, bb.view(tea.id).Head.Covers(tea.head), "the message arrives within 5 s")
		time.Sleep(15 * time.Second) // virtual time
		require.Equal(t, decided, bb.Failovers.Decisions()[0].GetSince(), "no failover has begun or ended")
		w.waitUntilServedBy("amy", "aa")

		w.Isolate("aa")
		w.Eventually("bb takes over", func() bool { return bb.Failovers.Lost()["aa"] == "bb" })
		require.NoError(t, w.WAN.Reset("aa", "cc"))
		w.waitUntilServedBy("amy", "aa")
	})
}
