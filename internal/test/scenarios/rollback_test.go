package scenarios

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/status"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// threeMessagesOld has ann in aa send three messages to ben in bb, and then rolls back the disk of aa to before them.
// It leaves aa stopped.
func threeMessagesOld(w *worldtest.World) (room event.Conv, ben *worldtest.User, snapshot string) {
	aa := w.Region("aa")
	ann, ben := aa.SignIn("ann"), w.Region("bb").SignIn("ben")
	room = ann.CreateRoom("tea", ben)
	ann.Say(room, "first")
	snapshot = aa.CopyDisks()
	for i := range 3 {
		ann.Say(room, fmt.Sprint("old ", i))
	}
	ben.WaitFor(room, "old 2")
	ann.Close()
	aa.RollBack(snapshot)
	return room, ben, snapshot
}

func waitForRollbackInStatus(w *worldtest.World, region string) {
	w.WaitUntil("the status of "+region+" names the rollback", func(ctx context.Context) error {
		s, err := w.Region(region).Admin().Status(ctx)
		if err != nil {
			return err
		}
		all := status.Problems(&s)
		if !slices.ContainsFunc(all, func(p status.Problem) bool { return strings.Contains(p.What, "rolled back") }) {
			return fmt.Errorf("its problems are %v", all)
		}
		return nil
	})
}

func TestRolledBackRegionAcceptsNothingUntilItIsRecovered(t *testing.T) {
	worldtest.Run(t, twoRegions, func(t *testing.T, w *worldtest.World) {
		room, ben, _ := threeMessagesOld(w)
		aa := w.Region("aa")
		aa.Start()
		waitForRollbackInStatus(w, "aa")
		waitForRollbackInStatus(w, "bb")
		w.WaitUntil("the room's shard has noticed, which each does on its own", func(ctx context.Context) error {
			b, err := aa.Node().Region().ShardOf(room).Bootstrap(ctx)
			if err == nil && b.GetRollback() == nil {
				return errors.New("it has not")
			}
			return err
		})

		w.Isolate("aa")
		aa.Restart() // it remembers
		ann := aa.SignIn("ann")
		sent := make(chan error, 1)
		go func() {
			_, err := ann.Send(t.Context(), wire.Send{Conv: room, Kind: event.KindMessage, Text: "new"})
			sent <- err
		}()
		time.Sleep(20 * time.Second) // virtual time
		if len(sent) > 0 {
			t.Fatalf("the message got an answer: %v", <-sent)
		}

		w.Heal()
		aa.Stop()
		aa.Recover("")
		require.NoError(t, <-sent)
		ben.WaitFor(room, "new")
		w.WaitLinked()
		require.ElementsMatch(t, []string{"first", "old 0", "old 1", "old 2", "new"}, ben.Messages(room))
		require.Equal(t, ben.Messages(room), ann.Messages(room))
	})
}

func TestReusedEventIDsReachNoOtherRegion(t *testing.T) {
	worldtest.Run(t, twoRegions, func(t *testing.T, w *worldtest.World) {
		room, ben, snapshot := threeMessagesOld(w)
		aa := w.Region("aa")
		w.Isolate("aa")
		aa.Start()
		ann := aa.SignIn("ann")
		for i := range 4 {
			ann.Say(room, fmt.Sprint("doomed ", i))
		}
		ann.Close()
		w.Heal()
		waitForRollbackInStatus(w, "aa")
		waitForRollbackInStatus(w, "bb")
		want := []string{"first", "old 0", "old 1", "old 2"}
		require.Equal(t, want, ben.Messages(room))
		_, err := aa.Admin().Backup(t.Context(), filepath.Join(t.TempDir(), "backup"), "aa")
		require.Error(t, err)

		aa.RollBack(snapshot)
		aa.Recover("")
		w.WaitLinked()
		require.Equal(t, want, aa.SignIn("ann").Messages(room))
		require.Equal(t, want, ben.Messages(room))
	})
}

func TestRollbackToBeforeARecoveryIsNoticed(t *testing.T) {
	worldtest.Run(t, twoRegions, func(t *testing.T, w *worldtest.World) {
		_, _, snapshot := threeMessagesOld(w)
		aa := w.Region("aa")
		aa.Recover("")
		w.WaitLinked()
		aa.RollBack(snapshot)
		aa.Start()
		waitForRollbackInStatus(w, "aa")
	})
}

func TestRollbackToBeforeAnUpgradeIsNoticed(t *testing.T) {
	cfg := twoRegions
	cfg.Shards = 1
	cfg.EntryVersions = map[string]uint32{"aa": state.VersionTenures - 1}
	worldtest.Run(t, cfg, func(t *testing.T, w *worldtest.World) {
		aa := w.Region("aa")
		ann, ben := aa.SignIn("ann"), w.Region("bb").SignIn("ben")
		room := ann.CreateRoom("tea", ben)
		snapshot := aa.CopyDisks()
		aa.EntryVersion = 0
		aa.Restart()
		w.WaitUntil("aa is finalized", func(ctx context.Context) error {
			_, err := aa.Admin().FinalizeUpgrade(ctx)
			return err
		})
		ann.Say(room, "old")
		ben.WaitFor(room, "old")
		ann.Close()

		aa.RollBack(snapshot)
		aa.Start()
		waitForRollbackInStatus(w, "bb")
	})
}

func TestDatabaseShowsARollbackToASingleRegion(t *testing.T) {
	w := withDatabase(t, "aa")
	aa := w.aa.nodes
	ann := aa.SignIn("ann")
	room := ann.CreateRoom("tea")
	snapshot := aa.CopyDisks()
	ann.Say(room, "old")
	ann.Close()
	w.aa.waitUntilStored()

	aa.RollBack(snapshot)
	aa.Configure = worldtest.WithoutDatabase
	aa.Start()
	ann = aa.SignIn("ann")
	ann.Say(room, "doomed 1")
	ann.Say(room, "doomed 2")
	ann.Close()
	aa.Configure = nil
	aa.Restart()
	waitForRollbackInStatus(w.World, "aa")

	aa.RollBack(snapshot)
	aa.Recover("")
	w.aa.waitUntilStored()
	require.Equal(t, []string{"old"}, aa.SignIn("ann").Messages(room))
}
