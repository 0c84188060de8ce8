package scenarios

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

func groupWith(others ...string) wire.Create {
	return wire.Create{Kind: event.ConvGroup, Members: others}
}

func TestRegionsCreateTheSameGroupWithFixedMembers(t *testing.T) {
	worldtest.Run(t, worldtest.Config{}, func(t *testing.T, w *worldtest.World) {
		ctx := t.Context()
		ann, ben, cid := w.Region("aa").SignIn("ann"), w.Region("bb").SignIn("ben"), w.Region("cc").SignIn("cid")
		w.Region("aa").SignIn("dan")
		w.WaitLinked()
		ann.CreateRoom("tea", ben, cid)
		ben.CreateRoom("coffee", ann, cid)

		w.Isolate("aa")
		id := event.Group("ann", "ben", "cid")
		for u, f := range map[*worldtest.User]wire.Create{
			ann: groupWith("cid", "ben", "ann", "cid"),
			ben: groupWith("ann", "cid"),
		} {
			c, err := u.Create(ctx, f)
			require.NoError(t, err)
			require.Equal(t, []any{id, event.ConvRoom, true, "", 3},
				[]any{c.ID, c.Kind, c.Group, c.Name, len(c.Members)})
			u.Say(id, "from "+u.Name)
		}
		w.Heal()
		ann.WaitFor(id, "from ben")
		cid.WaitFor(id, "from ann")
		cid.WaitFor(id, "from ben")

		for _, err := range []error{
			ann.Add(ctx, id, "dan"), ann.Remove(ctx, id, "ben"), ann.Rename(ctx, id, "ours"),
			ann.SetTopic(ctx, id, "tea"), ann.Block(ctx, id),
			ann.ReportCall(ctx, wire.ReportCall{Conv: id, Call: "c1", State: "started"}),
		} {
			require.ErrorContains(t, err, wire.CodeForbidden)
			require.ErrorContains(t, err, "group")
		}
		_, err := ann.Create(ctx, groupWith("ben", "ann"))
		require.ErrorContains(t, err, "want 2 to 8 other users")

		isListed := func() bool {
			list, err := cid.List(ctx, wire.List{Limit: wire.MaxPage})
			require.NoError(t, err)
			return slices.ContainsFunc(list.Conversations, func(c *wire.Conversation) bool { return c.ID == id })
		}
		require.NoError(t, cid.Remove(ctx, id, "cid"))
		require.False(t, isListed())
		ann.Say(id, "come back")
		w.Eventually("the group returns", isListed)
	})
}

// cat hides a group in a partition, after a message that sorts behind two that she hasn't seen.
func TestUnseenMessagesBringAHiddenGroupBack(t *testing.T) {
	run(t, worldtest.Config{Standbys: map[string]string{"cc": "bb"}}, func(t *testing.T, w *world) {
		ann, ben, cat := w.aa.user("ann"), w.bb.user("ben"), w.cc.user("cat")
		w.WaitLinked()
		ann.CreateRoom("tea", ben, cat)
		group, err := ann.Create(w.ctx, groupWith("ben", "cat"))
		require.NoError(t, err)
		w.waitForStandbyOf("cat")
		w.WaitLinked()
		isListedIn := func(s *site) bool {
			list, err := s.user("cat").List(w.ctx, wire.List{Limit: wire.MaxPage})
			require.NoError(t, err)
			return slices.ContainsFunc(list.Conversations, func(c *wire.Conversation) bool { return c.ID == group.ID })
		}

		w.Isolate("cc")
		ann.Say(group.ID, "from ann")
		ben.Say(group.ID, "from ben")
		time.Sleep(100 * time.Millisecond) // virtual time
		cat.Say(group.ID, "from cat")
		require.NoError(t, cat.Remove(w.ctx, group.ID, "cat"))
		require.False(t, isListedIn(w.cc))
		w.Heal()
		cat.WaitFor(group.ID, "from ann")
		cat.WaitFor(group.ID, "from ben")
		require.True(t, isListedIn(w.cc), "at home")

		w.WaitLinked()
		w.cc.stop()
		w.waitUntilServedBy("cat", "bb")
		require.True(t, isListedIn(w.bb), "at the standby")
	})
}
