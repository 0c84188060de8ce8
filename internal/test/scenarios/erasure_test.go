package scenarios

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// showsSecret reports whether the region's clients can read the word "secret" in any of some rooms.
func (s *site) showsSecret(rooms ...*room) bool {
	s.t.Helper()
	return slices.ContainsFunc(rooms, func(r *room) bool { return strings.Contains(fmt.Sprint(s.events(r)), "secret") })
}

// While a user's home is down, the standby and the other regions erase what they have, and each message is deleted and
// counted once. The home follows when it is back.
func TestErasureReachesTheStandbyWhileTheHomeIsDown(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		notes, shared := w.open("ann"), w.open("ann", "cid")
		aa.say(notes, "ann", "a secret note")
		aa.say(shared, "ann", "a shared secret")
		cc.waitFor(shared)
		email := &logpb.NotificationChange{User: "ann", Email: new("ann@example.net")}
		require.NoError(t, aa.Accounts.ChangeNotifications(w.ctx, email))
		w.addStandby()
		bb.waitForHistory(notes, shared)
		w.Eventually("the standby has her address", func() bool { return bb.settings().GetEmail() != "" })
		w.Eventually("cc sends its events to the standby", func() bool {
			c, err := cc.ShardOf(shared.id).ConversationSnapshot(w.ctx, shared.id)
			hasStandby := func(m *logpb.Membership) bool { return m.GetNextHome() == "bb" }
			return err == nil && slices.ContainsFunc(c.GetMemberships(), hasStandby)
		})
		aa.stop()
		require.True(t, bb.showsSecret(notes))

		n, err := cc.Eraser.Erase(w.ctx, "ann", false)
		require.ErrorContains(t, err, "the erasure in aa is incomplete")
		require.Equal(t, 2, n)
		require.False(t, bb.showsSecret(notes, shared) || cc.showsSecret(shared))
		require.Empty(t, bb.settings().GetEmail())
		require.Equal(t, []string{"message ", "delete "}, bb.events(shared)[1:])

		aa.start()
		w.Eventually("the home has the deletions", func() bool { return !aa.showsSecret(notes, shared) })
	})
}

// A region erases the messages that it has, although it cannot read the earlier ones from a region that is down.
func TestErasureContinuesWithoutTheHistoryRegion(t *testing.T) {
	run(t, withPartialReplicas(twoRegions), func(t *testing.T, w *world) {
		tea := w.open("ben")
		w.bb.say(tea, "ben", "an early secret")
		w.add(tea, "ben", "ann")
		id := w.bb.say(tea, "ben", "a late secret")
		w.aa.waitFor(tea)
		w.bb.stop()

		n, err := w.aa.Eraser.Erase(w.ctx, "ben", false)
		require.Error(t, err)
		require.Equal(t, 1, n)
		e, err := w.aa.ShardOf(tea.id).Event(w.ctx, tea.id, id)
		require.NoError(t, err)
		require.Empty(t, e.Text)
	})
}
