package scenarios

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
)

// withTrimming runs a test in a world whose regions share a database, and trim their logs after two seconds.
func withTrimming(t *testing.T, cfg worldtest.Config, test func(t *testing.T, w *world, setDatabase func(isUp bool))) {
	server := storetest.ForVirtualTime(t)
	cfg.Database = server.Database(t)
	cfg.Configure = func(c *config.Config) { c.Log.Keep = 2 * time.Second }
	run(t, cfg, func(t *testing.T, w *world) {
		test(t, w, func(isUp bool) {
			if isUp {
				server.Accept(t, cfg.Database)
			} else {
				server.Refuse(t, cfg.Database)
			}
		})
	})
}

func (s *site) waitUntilTrimmed(r *room, id event.ID) {
	s.t.Helper()
	s.w.Eventually(s.Name()+" has trimmed the event", func() bool {
		e, err := s.ShardOf(r.id).Event(s.w.ctx, r.id, id)
		return err == nil && e != nil && e.Stored
	})
}

func TestRoomThatIsJoinedAgainDoesNotBlockAFailback(t *testing.T) {
	withTrimming(t, withStandby, func(t *testing.T, w *world, setDatabase func(bool)) {
		tea := w.open("cid", "ann")
		w.waitUntilStandbyIsPrepared()
		w.bb.waitForHistory(tea)
		w.cc.remove(tea, "cid", "ann")
		w.aa.waitFor(tea)
		w.cc.execute(tea, &logpb.Command{ChangeRoom: &logpb.ConversationChange{
			Conv: tea.id[:], By: "cid", Kind: event.KindRename, Name: "coffee",
		}})
		missed := w.cc.say(tea, "cid", "missed")
		w.cc.say(tea, "cid", "latest")
		w.cc.waitUntilTrimmed(tea, missed)

		w.aa.stop()
		w.waitUntilServedBy("ann", "bb")
		w.cc.execute(tea, &logpb.Command{AddMembers: w.withMembers(tea, "cid", "ann")})
		w.bb.waitFor(tea)
		w.bb.say(tea, "ann", "back")
		w.bb.waitUntilTrimmed(tea, missed)

		setDatabase(false)
		w.aa.start()
		w.waitUntilServedBy("ann", "aa")
		require.Equal(t, "coffee", w.aa.view(tea.id).Name)
		_, err := w.aa.user("ann").ReadAll(w.ctx, tea.id)
		require.ErrorContains(t, err, wire.CodeUnavailable)

		setDatabase(true)
		w.Eventually("aa has the content", func() bool {
			isIndependent, _ := w.aa.History.IsIndependent(w.ctx, w.aa.view(tea.id))
			return isIndependent
		})
		w.bb.stop()
		w.cc.stop()
		require.Equal(t, "missed latest back", w.aa.localTexts(tea))
	})
}

func TestNothingCountsAsLostBeforeARestore(t *testing.T) {
	withTrimming(t, twoRegions, func(t *testing.T, w *world, setDatabase func(bool)) {
		tea := w.open("ann")
		old := w.writeOld(tea, "ann", 3, 0)
		w.aa.waitUntilTrimmed(tea, old[0])
		w.bb.nodes.Nodes[0].SetFreeReserves(1)
		w.add(tea, "ann", "ben")
		w.bb.say(tea, "ben", "recent")

		setDatabase(false)
		w.aa.destroy()
		w.aa.start()
		w.aa.waitFor(tea)
		w.waitUntilReconciled()
		for _, s := range w.sites {
			page, err := s.History.Read(w.ctx, tea.id, history.Query{Limit: 100})
			require.NoError(t, err)
			require.Equal(t, []string{"recent"}, messagesAndLosses(page.Events))
			require.True(t, page.More, "in %s", s.Name())

			_, err = s.History.Read(w.ctx, tea.id, history.Query{Forward: true, Limit: 100})
			require.ErrorIs(t, err, history.ErrOutOfReach, "in %s", s.Name())
		}

		setDatabase(true)
		w.WaitUntil("ben reads everything", func(ctx context.Context) error {
			events, err := w.bb.user("ben").ReadAll(ctx, tea.id)
			require.False(t, slices.ContainsFunc(events, history.IsLost))
			if err == nil && len(messagesAndLosses(events)) != 4 {
				return errors.New("a page has ended early")
			}
			return err
		})
	})
}
