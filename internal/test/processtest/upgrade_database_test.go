package processtest

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/releasetest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/event"
)

// storedRegion is a region with one node and a database, in which ann has a room.
type storedRegion struct {
	*serveProcesses

	database string
	room     event.Conv
	texts    []string // of the room
}

// startReleaseWithDatabase starts a release's binary on a database that it has created.
func startReleaseWithDatabase(t *testing.T, release releasetest.Release) *storedRegion {
	t.Helper()
	r := &storedRegion{serveProcesses: newProcesses(t), database: storetest.Database(t)}
	r.migrate(binaryOf(t, release))
	r.restart(binaryOf(t, release))

	ann := r.connect("ann", "us-east", 0)
	defer ann.Close()
	room, err := ann.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "a room"})
	require.NoError(t, err)
	r.room = room.ID
	r.say("before the migration")
	return r
}

func (r *storedRegion) migrate(program string) {
	r.t.Helper()
	out, err := output(r.t, run(r.t, program, "store", "migrate", "--store", r.database))
	require.NoError(r.t, err, out)
}

// restart stops the node if it is running, and starts it with a program.
func (r *storedRegion) restart(program string) {
	r.t.Helper()
	r.nodes[0].end(os.Interrupt)
	r.configureNode(0, program, fmt.Sprintf(`
region: us-east
node: us-east-1
data_dir: data-0
log: { shards: 2 }
store: { url: %q }`, r.database))
	r.start(0)
}

// say adds a message, and waits until the database has all of them.
func (r *storedRegion) say(text string) {
	r.t.Helper()
	ann := r.connect("ann", "us-east", 0)
	defer ann.Close()
	ann.say(r.room, text)
	r.texts = append(r.texts, text)

	until(r.t, func() string {
		found := history(r.t, r.database, "SELECT text FROM events WHERE kind = 'message' ORDER BY ts, n")
		if !slices.Equal(found, r.texts) {
			return fmt.Sprintf("the database has %q, not %q", found, r.texts)
		}
		return ""
	})
	r.awaitHistory()
}

// awaitHistory waits until ann can read all messages.
func (r *storedRegion) awaitHistory() {
	r.t.Helper()
	ann := r.connect("ann", "us-east", 0)
	defer ann.Close()

	until(r.t, func() string {
		page, err := ann.History(r.t.Context(), wire.History{Conv: r.room})
		if err != nil {
			return err.Error()
		}
		var found []string
		for _, e := range page.Events {
			if e.Kind == event.KindMessage {
				found = append(found, e.Text)
			}
		}
		if !slices.Equal(found, r.texts) {
			return fmt.Sprintf("the history has %q, not %q", found, r.texts)
		}
		return ""
	})
}

// awaitStatus waits until parley status prints a text.
func (r *storedRegion) awaitStatus(text string) {
	r.t.Helper()
	until(r.t, func() string {
		status := parley(r.t, "status", "--admin", r.admin(0)).Out
		if !strings.Contains(strings.Join(strings.Fields(status), " "), text) {
			return fmt.Sprintf("status lacks %q:\n%s", text, status)
		}
		return ""
	})
}

// requireBound checks that the region refuses another database, and goes on with its own.
func (r *storedRegion) requireBound() {
	t := r.t
	t.Helper()
	own := r.database
	r.database = storetest.Database(t)
	r.migrate(build(t))
	r.restart(build(t))
	r.awaitStatus("wrong database: it has no history")

	r.database = own
	r.restart(build(t))
	r.say("after the mix-up")
}

func TestRegionWithADatabaseCanBeRolledBackToTheLastRelease(t *testing.T) {
	slowtest.Mark(t, "check-upgrade")
	runWith(t, testRollbackWithDatabase, lastRelease(t))
}

func testRollbackWithDatabase(t *testing.T, release releasetest.Release) {
	r := startReleaseWithDatabase(t, release)
	r.migrate(build(t))
	r.say("after the migration")
	r.restart(build(t))
	r.say("after the upgrade")
	r.restart(binaryOf(t, release))
	r.say("after the rollback")

	r.restart(build(t))
	mustRun(t, "admin", "finalize-upgrade", "--admin", r.admin(0))
	r.say("after finalizing")
	r.requireBound()
}

// An operator whose rolling upgrade was refused has already migrated the database, so the release must go on with it.
// After a kill, today's binary converts the log and binds the database, without waiting to be finalized.
func TestOlderReleaseRunsOnTheMigratedDatabaseUntilTheUpgradeBindsIt(t *testing.T) {
	slowtest.Mark(t, "check-upgrade")
	runWith(t, testOlderReleaseWithDatabase, olderReleases(t)...)
}

func testOlderReleaseWithDatabase(t *testing.T, release releasetest.Release) {
	r := startReleaseWithDatabase(t, release)
	r.migrate(build(t))
	r.say("after the migration")

	r.kill(0)
	r.restart(build(t))
	r.say("after the upgrade")
	r.requireBound()
}

func TestNewInstallationLeavesThePartitionToAnIdleRelease(t *testing.T) {
	slowtest.Mark(t, "check-upgrade")
	runWith(t, testPartitionOfAnIdleRelease, releasetest.All(t)...)
}

func testPartitionOfAnIdleRelease(t *testing.T, release releasetest.Release) {
	t.Parallel() // it mostly waits for the partition to stay silent
	old := startReleaseWithDatabase(t, release)
	old.migrate(build(t))
	until(t, func() string { // a release that copies records takes a second to give its idle shards a position
		if shards := history(t, old.database, "SELECT DISTINCT shard::text FROM records"); len(shards) == 1 {
			return "only one shard has copied its records"
		}
		return ""
	})

	claims := history(t, old.database, "SELECT id FROM claims") // a release has one from entry version 10 on

	fresh := &storedRegion{serveProcesses: newProcesses(t), database: old.database, room: old.room, texts: old.texts}
	fresh.restart(build(t))
	if release.Entries == 2 { // the first release gives no sign while it is idle
		fresh.awaitStatus("an earlier release wrote there, and may still be running")
	} else {
		fresh.awaitStatus("a running region writes there")
	}
	require.Equal(t, claims, history(t, old.database, "SELECT id FROM claims"))

	old.nodes[0].end(os.Interrupt)
	if len(history(t, old.database, "SELECT shard::text FROM records")) == 0 {
		fresh.awaitStatus("if that region is gone, run parley admin adopt-database")
		until(t, func() string { // it refuses until the partition has been silent for a while
			return parley(t, "admin", "adopt-database", "--yes", "--admin", fresh.admin(0)).Failure()
		})
	}
	fresh.awaitHistory()
}
