package scenarios

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/status"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/store"
)

// installation is a world whose region aa has trimmed the first two messages of ann's room.
type installation struct {
	*world

	server   *storetest.Server
	database string
	room     event.Conv
}

var trimmedTexts = []string{"one", "two", "three"}

// afterSilence is a time in which a node would have taken over a partition whose writer is silent.
const afterSilence = time.Minute

// withInstallation runs a test in virtual time. By default, the installation has only aa.
func withInstallation(t *testing.T, cfg worldtest.Config, test func(*testing.T, *installation)) {
	server := storetest.ForVirtualTime(t)
	worldtest.InVirtualTime(t, func(t *testing.T) { test(t, newInstallation(t, server, cfg)) })
}

func newInstallation(t *testing.T, server *storetest.Server, cfg worldtest.Config) *installation {
	if cfg.Regions == nil {
		cfg.Regions = []string{"aa"}
	}
	cfg.Database = server.Database(t)
	cfg.Configure = func(c *config.Config) { c.Log.Keep = 2 * time.Second }
	x := &installation{world: newWorld(t, cfg), server: server, database: cfg.Database}
	if cfg.Recording != "" {
		x.room = x.recordedRoom("tea").id
		return x
	}

	x.room = x.aa.user("ann").CreateRoom("tea")
	for _, text := range trimmedTexts {
		x.aa.user("ann").Say(x.room, text)
	}
	time.Sleep(10 * time.Second) // virtual time
	return x
}

// emptyDatabase returns a database that has only the schema.
func (x *installation) emptyDatabase() string {
	url := x.server.Database(x.t)
	_, err := store.Migrate(x.ctx, url, store.Regions{})
	require.NoError(x.t, err)
	return url
}

// switchTo restarts aa with a database.
func (x *installation) switchTo(url string) {
	x.aa.nodes.Configure = func(c *config.Config) { c.Store.URL = url }
	x.aa.restart()
}

func (x *installation) query(url, statement string) []string {
	x.t.Helper()
	conn, err := pgx.Connect(x.ctx, url)
	require.NoError(x.t, err)
	defer conn.Close(x.ctx)

	rows, _ := conn.Query(x.ctx, statement)
	found, err := pgx.CollectRows(rows, pgx.RowTo[string])
	require.NoError(x.t, err)
	return found
}

// withoutClaim returns a copy of the database as an earlier release would have dumped it.
func (x *installation) withoutClaim() string {
	dump := x.server.Copy(x.t, x.database)
	x.query(dump, `DROP TABLE "claims_aa"`)
	return dump
}

// waitForProblem waits until a node reports a problem with its database, and returns the problem.
func (x *installation) waitForProblem(n *worldtest.Node, text string) (problem string) {
	x.t.Helper()
	x.Eventually("status says "+text, func() bool {
		problem = x.problemOf(n)
		return strings.Contains(problem, text)
	})
	return problem
}

func (x *installation) problemOf(n *worldtest.Node) string {
	for _, described := range x.aa.status().Nodes {
		if described.Name == n.Name {
			return described.DatabaseProblem
		}
	}
	return ""
}

// requireHistory checks the first history that ann gets without an error.
func (x *installation) requireHistory(want ...string) {
	x.t.Helper()
	var events []*event.Event
	x.WaitUntil("the history is available", func(ctx context.Context) (err error) {
		events, err = x.aa.user("ann").ReadAll(ctx, x.room)
		return err
	})
	require.Equal(x.t, want, messagesAndLosses(events))
}

// requireUnavailable checks that a node neither returns the trimmed messages nor calls them lost.
func (x *installation) requireUnavailable(n *worldtest.Node) {
	x.t.Helper()
	_, err := n.Running().Region().History.Contents(x.ctx, x.room, []event.ID{x.firstMessage()})
	require.ErrorContains(x.t, err, "database")
}

func (x *installation) firstMessage() event.ID {
	view, err := x.aa.ShardOf(x.room).Conversation(x.ctx, x.room)
	require.NoError(x.t, err)
	return event.ID{Origin: view.Head[0].Origin, Seq: 2}
}

func (x *installation) adopt(isConfirmed bool) (store.Adoption, error) {
	return x.aa.nodes.Admin().AdoptDatabase(x.ctx, admin.AdoptDatabaseRequest{Confirm: isConfirmed})
}

func (x *installation) knows(user string) bool {
	home, err := x.aa.UserShard(user).Home(x.ctx, user)
	require.NoError(x.t, err)
	return home != ""
}

func TestTwoInstallationsNeverShareAPartition(t *testing.T) {
	withInstallation(t, worldtest.Config{}, func(t *testing.T, production *installation) {
		production.aa.user("abe")
		staging := newInstallation(t, production.server, worldtest.Config{})
		staging.aa.user("amy")
		claimOf := func(x *installation) string {
			return x.query(x.database, "SELECT format('partition %s of commit log %s', id, log) FROM claims")[0]
		}

		staging.switchTo(production.database)
		staging.aa.user("ann").Say(staging.room, "in staging")
		time.Sleep(afterSilence) // virtual time
		problem := staging.problemOf(staging.aa.nodes.Nodes[0])
		require.Contains(t, problem, "it has "+claimOf(production)+", but this region has "+claimOf(staging))
		require.Contains(t, strings.Join(strings.Fields(staging.aa.statusTable()), " "), problem)
		require.ErrorContains(t, status.CheckGate(staging.aa.status()), "wrong database")
		_, err := staging.adopt(true)
		require.ErrorContains(t, err, "was written in the last 30s")

		production.aa.stop()
		time.Sleep(afterSilence) // virtual time
		production.aa.start()
		require.False(t, staging.knows("abe"))
		require.False(t, production.knows("amy"))
		require.Empty(t, production.query(production.database, "SELECT text FROM events WHERE text = 'in staging'"))
		production.requireHistory(trimmedTexts...)

		staging.switchTo(staging.database)
		staging.requireHistory("one", "two", "three", "in staging")
	})
}

func TestNewLogTakesOverAPartitionOnlyOnceItsWriterIsSilent(t *testing.T) {
	withInstallation(t, worldtest.Config{}, func(t *testing.T, old *installation) {
		fresh := &installation{room: old.room}
		fresh.world = newWorld(t, worldtest.Config{Regions: []string{"aa"}, Database: old.database, IsMigrated: true})
		fresh.aa.user("amy")
		time.Sleep(afterSilence) // virtual time
		require.Contains(t, fresh.problemOf(fresh.aa.nodes.Nodes[0]), "a running region writes there")
		require.False(t, fresh.knows("ann"))

		old.aa.stop()
		fresh.Eventually("the new log has restored the partition", func() bool { return fresh.knows("ann") })
		fresh.requireHistory(trimmedTexts...)

		old.aa.start()
		old.waitForProblem(old.aa.nodes.Nodes[0], "a running region writes there")
		require.False(t, old.knows("amy"))

		fresh.aa.stop()
		old.requireHistory(trimmedTexts...)
	})
}

func TestRecoveryWithoutABackupAdoptsItsPartitionBeforeItServes(t *testing.T) {
	withInstallation(t, worldtest.Config{}, func(t *testing.T, x *installation) {
		x.aa.destroy()
		x.aa.start()
		require.Empty(t, x.problemOf(x.aa.nodes.Nodes[0]))
		x.Eventually("the partition is restored", func() bool { return x.knows("ann") })
		x.requireHistory(trimmedTexts...)

		x.switchTo(x.emptyDatabase())
		x.waitForProblem(x.aa.nodes.Nodes[0], "it has no history")
	})
}

func TestNewLogWaitsForAnOperatorIfThePartitionMayHideAnIdleWriter(t *testing.T) {
	withInstallation(t, worldtest.Config{}, func(t *testing.T, x *installation) {
		x.aa.destroy()
		firstRelease := x.withoutClaim()
		x.query(firstRelease, "DELETE FROM records")
		x.server.Replace(t, x.database, firstRelease)

		x.aa.start()
		time.Sleep(afterSilence) // virtual time
		require.Contains(t, x.problemOf(x.aa.nodes.Nodes[0]), "an earlier release wrote there")
		require.False(t, x.knows("ann"))

		_, err := x.adopt(true)
		require.NoError(t, err)
		x.Eventually("the partition is restored", func() bool { return x.knows("ann") })
		x.requireHistory(trimmedTexts...)
	})
}

func TestNewLogWithAnotherNumberOfShardsRefusesToServe(t *testing.T) {
	for _, dump := range []string{"with a claim", "of an earlier release"} {
		t.Run(dump, func(t *testing.T) {
			withInstallation(t, worldtest.Config{}, func(t *testing.T, x *installation) {
				x.aa.destroy()
				if dump != "with a claim" {
					x.server.Replace(t, x.database, x.withoutClaim())
				}

				x.aa.nodes.Configure = func(c *config.Config) { c.Log.Shards = 3 }
				require.ErrorContains(t, x.aa.nodes.StartError(), "set log.shards to 2")

				x.aa.destroy()
				x.switchTo(x.database)
				x.Eventually("the partition is restored", func() bool { return x.knows("ann") })
				x.requireHistory(trimmedTexts...)
			})
		})
	}
}

func TestNodeWithAnotherDatabaseCallsNothingLost(t *testing.T) {
	for _, kind := range []string{"empty", "an earlier copy"} {
		t.Run(kind, func(t *testing.T) {
			withInstallation(t, worldtest.Config{VotersIn: map[string]int{"aa": 3}}, func(t *testing.T, x *installation) {
				other := x.emptyDatabase()
				if kind != "empty" {
					other = x.server.Copy(t, x.database)
					x.room = x.aa.user("ann").CreateRoom("cake")
					x.aa.user("ann").Say(x.room, "one")
					x.aa.user("ann").Say(x.room, "two")
					time.Sleep(10 * time.Second) // virtual time
				}

				stray := x.aa.nodes.Nodes[2]
				x.aa.nodes.Configure = func(c *config.Config) { c.Store.URL = other }
				stray.Stop()
				stray.Start()
				x.requireUnavailable(stray)

				s, err := stray.Admin().Status(x.ctx)
				require.NoError(t, err)
				require.Equal(t, kind != "empty", s.DatabaseIsBehind)
				if kind == "empty" {
					x.waitForProblem(stray, "it has no history")
					require.Empty(t, x.query(other, "SELECT relname::text FROM pg_class WHERE relname LIKE '%\\_aa'"))
				}
			})
		})
	}
}

func TestMoveFromARegionWithTheWrongDatabaseLosesNothing(t *testing.T) {
	withInstallation(t, twoRegions, func(t *testing.T, x *installation) {
		x.switchTo(x.emptyDatabase())
		patient := x.ctx
		hurried, cancel := context.WithTimeout(patient, afterSilence)
		defer cancel()
		x.ctx = hurried
		require.Error(t, x.aa.tryRehome("ann", "bb"))
		x.ctx = patient

		x.switchTo(x.database)
		x.WaitUntil("ann has moved", func(context.Context) error { return x.aa.tryRehome("ann", "bb") })
		x.requireHistory(trimmedTexts...)
	})
}

func TestChangeToAnEmptyDatabaseTakesACommandThatSaysWhatIsMissing(t *testing.T) {
	withInstallation(t, worldtest.Config{}, func(t *testing.T, x *installation) {
		node, empty := x.aa.nodes.Nodes[0], x.emptyDatabase()
		x.switchTo(empty)
		x.requireUnavailable(node)
		time.Sleep(afterSilence) // virtual time
		require.NotContains(t, x.aa.statusTable(), "accept the loss")

		plan, err := x.adopt(false)
		require.NoError(t, err)
		require.Equal(t, store.Adoption{Current: plan.Current, Found: "no history", MissingEvents: 2, MissingIn: 1}, plan)
		require.NotEmpty(t, x.problemOf(node))

		_, err = x.adopt(true)
		require.NoError(t, err)
		x.requireHistory(event.KindLost, event.KindLost, "three")
		plan, err = x.adopt(true)
		require.NoError(t, err)
		require.True(t, plan.IsOwn)

		x.switchTo(x.database)
		x.waitForProblem(node, "wrong database")
		plan, err = x.adopt(true)
		require.NoError(t, err)
		require.Equal(t, store.Adoption{Current: plan.Current, Found: plan.Found}, plan)
		x.requireHistory(trimmedTexts...)
	})
}

func TestNodeChecksADatabaseForOneOperatorAtATime(t *testing.T) {
	withInstallation(t, worldtest.Config{}, func(t *testing.T, x *installation) {
		other := x.server.Copy(t, x.database)
		x.query(other, "UPDATE claims SET id = 'other', log = 'aa.other'")
		x.switchTo(other) // the check has to wait for the silence of that log

		results := make(chan error)
		for range 2 {
			go func() {
				_, err := x.adopt(false)
				results <- err
			}()
		}
		require.ErrorContains(t, <-results, "already checking the database")
		require.NoError(t, <-results)

		_, err := x.adopt(false)
		require.NoError(t, err)
	})
}

func TestDatabaseThatIsReplacedBehindItsURLGetsNoWrite(t *testing.T) {
	withInstallation(t, worldtest.Config{}, func(t *testing.T, x *installation) {
		own := x.server.Copy(t, x.database)
		x.query(x.database, "UPDATE claims SET id = 'other', log = 'aa.other'") // the connections stay open
		x.aa.user("ann").Say(x.room, "four")
		x.requireUnavailable(x.aa.nodes.Nodes[0])
		time.Sleep(afterSilence) // virtual time
		require.Empty(t, x.query(x.database, "SELECT text FROM events WHERE text = 'four'"))

		x.server.Replace(t, x.database, own)
		x.requireHistory("one", "two", "three", "four")
	})
}

func TestUpgradedRegionIsBoundToItsDatabase(t *testing.T) {
	withInstallation(t, withRecording("v9-unclaimed-database", worldtest.Config{}), func(t *testing.T, x *installation) {
		backup, dump := x.Recorded("backup"), x.withoutClaim()
		x.requireHistory(trimmedTexts...)
		time.Sleep(10 * time.Second) // virtual time
		b, err := x.aa.Shards()[0].Bootstrap(x.ctx)
		require.NoError(t, err)
		require.Equal(t, []string{b.GetPartition().GetId()}, x.query(x.database, "SELECT id FROM claims"))

		x.server.Replace(t, x.database, dump)
		x.requireHistory(trimmedTexts...)
		require.Equal(t, []string{b.GetPartition().GetId()}, x.query(x.database, "SELECT id FROM claims"))

		foreign := newInstallation(t, x.server, worldtest.Config{})
		foreign.aa.stop()
		x.aa.destroy()
		x.aa.nodes.Configure = func(c *config.Config) { c.Store.URL = foreign.database }
		x.aa.restore(backup)
		time.Sleep(afterSilence) // virtual time
		require.Contains(t, x.problemOf(x.aa.nodes.Nodes[0]), "wrong database")
		x.switchTo(x.database)
		x.requireHistory(trimmedTexts...)
	})
}

func TestRegionThatIsLostWithItsDatabaseNeedsOnlyADumpAndABackup(t *testing.T) {
	for _, later := range []string{"dump", "backup"} {
		t.Run("the "+later+" is later", func(t *testing.T) {
			withInstallation(t, worldtest.Config{}, func(t *testing.T, x *installation) {
				x.aa.nodes.Configure = func(c *config.Config) { c.Log.Keep = time.Hour }
				x.aa.restart()

				dump, backup := x.server.Dump(t, x.database), x.aa.nodes.Backup()
				x.aa.user("ann").Say(x.room, "four")
				x.aa.waitUntilStored()
				if later == "dump" {
					dump = x.server.Dump(t, x.database)
				} else {
					backup = x.aa.nodes.Backup()
				}

				x.aa.destroy()
				x.server.Restore(t, x.database, dump)
				x.aa.restore(backup)
				x.aa.waitUntilStored()
				x.requireHistory("one", "two", "three", "four")
				x.Eventually("the database has every message", func() bool {
					return len(x.query(x.database, "SELECT text FROM events WHERE text <> '' AND kind = 'message'")) == 4
				})
			})
		})
	}
}

func TestStatusNamesANodeThatCannotReachTheDatabase(t *testing.T) {
	withInstallation(t, worldtest.Config{VotersIn: map[string]int{"aa": 3}}, func(t *testing.T, x *installation) {
		stray := x.aa.nodes.Nodes[2]
		hasError := func() bool {
			return slices.ContainsFunc(x.aa.status().Nodes, func(n report.Node) bool {
				return n.Name == stray.Name && strings.Contains(n.DatabaseError, `"missing" does not exist`)
			})
		}

		x.aa.nodes.Configure = worldtest.WithoutDatabase
		stray.Stop()
		stray.Start()
		x.Eventually("status has the node's error", hasError)
		require.Contains(t, x.aa.statusTable(), "cannot read old messages")

		x.aa.nodes.Configure = nil
		stray.Stop()
		stray.Start()
		require.False(t, hasError())
	})
}
