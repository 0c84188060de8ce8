package scenarios

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/removal"
)

// lateReplica is a room in which ann and amy have written in aa, before ben joined it from bb.
type lateReplica struct {
	*worldtest.World

	t        *testing.T
	database string
	aa, bb   *worldtest.Region
	amy, ben *worldtest.User
	room     event.Conv
	typo     event.ID // a message of amy's; only for a recording
}

// lateReplicaConfig adds a database to a world, and has its logs trim texts soon.
func lateReplicaConfig(t *testing.T, cfg worldtest.Config) worldtest.Config {
	configure := cfg.Configure
	cfg.Database = storetest.ForVirtualTime(t).Database(t)
	cfg.Configure = func(c *config.Config) {
		c.Log.Keep = 10 * time.Second
		if configure != nil {
			configure(c)
		}
	}
	return cfg
}

// withLateReplica runs a test in virtual time, once bb's log and partition have the room's history.
func withLateReplica(t *testing.T, test func(*testing.T, *lateReplica)) {
	cfg := lateReplicaConfig(t, worldtest.Config{})
	run(t, cfg, func(t *testing.T, w *world) {
		r := &lateReplica{World: w.World, t: t, database: cfg.Database, aa: w.Region("aa"), bb: w.Region("bb")}
		ann := r.aa.SignIn("ann")
		r.amy, r.ben = r.aa.SignIn("amy"), r.bb.SignIn("ben")
		r.room = r.amy.CreateRoom("tea", ann)
		ann.Say(r.room, "by ann")
		r.amy.Say(r.room, "by amy")
		r.amy.Say(r.room, "typo")

		require.NoError(t, r.amy.Add(t.Context(), r.room, "ben"))
		r.waitForRows("by ann", "by amy", "typo")
		time.Sleep(15 * time.Second) // virtual time, in which the logs trim the texts
		require.Empty(t, w.bb.view(r.room).HistoryStart)
		test(t, r)
	})
}

// withRecordedReplica runs a test with a recording of version 7, which copied the room's history straight into bb's
// partition. Nobody is signed in.
func withRecordedReplica(t *testing.T, name string, cfg worldtest.Config, test func(*testing.T, *lateReplica)) {
	cfg = lateReplicaConfig(t, withRecording(name, cfg))
	run(t, cfg, func(t *testing.T, w *world) {
		r := &lateReplica{World: w.World, t: t, database: cfg.Database, bb: w.Region("bb")}
		r.room, r.typo = w.recordedRoom("tea").id, w.recorded().Messages["typo"]
		if w.aa != nil {
			r.aa = w.aa.nodes
		}
		test(t, r)
	})
}

// withWaitingBackfill runs a test while only bb's partition has the room's history, because aa can't serve the texts
// that it has trimmed.
func withWaitingBackfill(t *testing.T, test func(*testing.T, *lateReplica)) {
	cfg := worldtest.Config{Configure: func(c *config.Config) {
		if c.Region == "aa" {
			worldtest.WithoutDatabase(c)
		}
	}}
	withRecordedReplica(t, "v7-late-replica", cfg, func(t *testing.T, r *lateReplica) {
		time.Sleep(15 * time.Second) // virtual time, in which bb tries to backfill
		view, err := r.bb.Node().Region().ShardOf(r.room).Conversation(t.Context(), r.room)
		require.NoError(t, err)
		require.NotEmpty(t, view.HistoryStart)
		test(t, r)
	})
}

// waitForRows waits until bb's partition has messages with exactly these texts.
func (r *lateReplica) waitForRows(want ...string) {
	r.t.Helper()
	conn, err := pgx.Connect(r.t.Context(), r.database)
	require.NoError(r.t, err)
	defer conn.Close(r.t.Context())

	r.WaitUntil("bb's partition is right", func(ctx context.Context) error {
		rows, _ := conn.Query(ctx,
			"SELECT text FROM events WHERE region = 'bb' AND conv = $1 AND kind = 'message' ORDER BY ts, n", r.room)
		have, err := pgx.CollectRows(rows, pgx.RowTo[string])
		if err == nil && !slices.Equal(have, want) {
			return fmt.Errorf("it has %q, want %q", have, want)
		}
		return err
	})
}

func (r *lateReplica) erase(user string) {
	r.t.Helper()
	r.WaitLinked()
	result, err := r.bb.Admin().Erase(r.t.Context(), admin.EraseRequest{User: user})
	require.NoError(r.t, err)
	require.Empty(r.t, result.Error)
}

// remove runs remove-region for aa on a node of the given region, and returns its notes.
func (r *lateReplica) remove(in *worldtest.Region, req admin.RemovalRequest) string {
	r.t.Helper()
	req.Region, req.To = "aa", "bb"
	var notes strings.Builder
	r.WaitUntil("aa is removed", func(ctx context.Context) error {
		_, err := in.Admin().RemoveRegion(ctx, req, func(p removal.Progress) { notes.WriteString(p.Note) })
		return err
	})

	if !req.Dry {
		r.Remove(r.aa)
	}
	return notes.String()
}

// requireHistory waits until a new client of ben's reads these texts.
func (r *lateReplica) requireHistory(want ...string) {
	r.t.Helper()
	ben := r.bb.SignIn("ben")
	defer ben.Close()
	r.WaitUntil("ben reads the history", func(ctx context.Context) error {
		if _, err := ben.ReadAll(ctx, r.room); err != nil {
			return err
		}
		if have := ben.Messages(r.room); !slices.Equal(have, want) {
			return fmt.Errorf("he reads %q, want %q", have, want)
		}
		return nil
	})
}

func TestLateReplicaOutlastsItsHistoryRegion(t *testing.T) {
	withLateReplica(t, func(t *testing.T, r *lateReplica) {
		r.aa.Destroy()
		require.Equal(t, []string{"by ann", "by amy", "typo"}, r.ben.Messages(r.room))

		r.remove(r.bb, admin.RemovalRequest{Lost: true})
		r.requireHistory("by ann", "by amy", "typo")

		r.erase("ann")
		r.waitForRows("", "by amy", "typo")
		r.bb.Destroy()
		r.bb.Start()
		r.requireHistory("", "by amy", "typo")
	})
}

func TestRemovalKeepsRowsWhoseBackfillIsWaiting(t *testing.T) {
	withWaitingBackfill(t, func(_ *testing.T, r *lateReplica) {
		r.aa.Destroy()
		r.remove(r.bb, admin.RemovalRequest{Lost: true})
		r.requireHistory("by ann", "by amy", "typo")
	})
}

// amy deleted her typo and ann was erased after ben had left, and bb's rows missed both.
func TestUpgradeAppliesPastDeletionsToAFormerReplica(t *testing.T) {
	withRecordedReplica(t, "v7-former-replica", worldtest.Config{}, func(_ *testing.T, r *lateReplica) {
		r.waitForRows("", "by amy", "")
		r.erase("amy")
		r.waitForRows("", "", "")
	})
}

// No commit log had the messages when ann was erased, and bb's rows are their last copy.
func TestUpgradeAppliesPastErasuresToTheRowsOfALostRegion(t *testing.T) {
	withRecordedReplica(t, "v7-last-copy", survivors, func(_ *testing.T, r *lateReplica) {
		r.waitForRows("", "by amy", "typo")
		r.requireHistory("", "by amy", "typo")
	})
}

func TestLostRegionIsRecoveredFromTheDatabaseBeforeItsRemoval(t *testing.T) {
	withLateReplica(t, func(t *testing.T, r *lateReplica) {
		notes := r.amy.CreateRoom("notes")
		r.amy.Say(notes, "only in aa")
		time.Sleep(time.Second) // virtual time, in which the database gets the message
		r.aa.Destroy()
		require.Contains(t, r.remove(r.bb, admin.RemovalRequest{Lost: true, Dry: true}), "recover the region")

		r.aa.Start()
		r.WaitLinked()
		require.NotContains(t, r.remove(r.aa, admin.RemovalRequest{}), "Warning")
		require.Equal(t, []string{"only in aa"}, r.bb.SignIn("amy").Messages(notes))
	})
}

func TestDeletionReachesRowsWhoseBackfillIsWaiting(t *testing.T) {
	withWaitingBackfill(t, func(t *testing.T, r *lateReplica) {
		_, err := r.aa.SignIn("amy").Send(t.Context(), wire.Send{Conv: r.room, Kind: event.KindDelete, Ref: r.typo})
		require.NoError(t, err)
		r.waitForRows("by ann", "by amy", "")
	})
}

func TestBackfillWaitsUntilItsHistoryRegionIsRestored(t *testing.T) {
	withLateReplica(t, func(t *testing.T, r *lateReplica) {
		r.room = r.amy.CreateRoom("notes")
		r.amy.Say(r.room, "only in aa")
		r.bb.Configure = worldtest.WithoutDatabase // which postpones the backfill
		r.bb.Restart()
		r.WaitLinked()
		require.NoError(t, r.amy.Add(t.Context(), r.room, "ben"))
		time.Sleep(time.Second) // virtual time, in which bb and the database get the join

		r.aa.Destroy()
		r.aa.Configure = worldtest.WithoutDatabase
		r.aa.Start()
		r.bb.Configure = nil
		r.bb.Restart()
		time.Sleep(15 * time.Second) // virtual time, in which bb tries to backfill
		snapshot, err := r.bb.Node().Region().ShardOf(r.room).ConversationSnapshot(t.Context(), r.room)
		require.NoError(t, err)
		require.Empty(t, snapshot.GetGaps())

		r.aa.Configure = nil
		r.aa.Restart()
		r.waitForRows("only in aa")
	})
}
