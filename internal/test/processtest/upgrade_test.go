package processtest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/releasetest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// binaryOf returns a release's own binary. The make targets of the tests that need one build it.
func binaryOf(t testing.TB, r releasetest.Release) string {
	t.Helper()
	dir := os.Getenv("RELEASED_BINARIES")
	require.NotEmpty(t, dir, "RELEASED_BINARIES: want the directory in which make released has built them")

	file := filepath.Join(dir, "parley-"+r.Commit)
	require.FileExists(t, file, "run make released")
	return file
}

// lastRelease returns the only release that can run beside today's binary.
func lastRelease(t testing.TB) releasetest.Release {
	t.Helper()
	all := releasetest.All(t)
	return all[len(all)-1]
}

// runWith runs a test for each of some releases. The subtests are named after the commits, by which the Makefile
// selects them.
func runWith(t *testing.T, test func(*testing.T, releasetest.Release), releases ...releasetest.Release) {
	t.Helper()
	for _, r := range releases {
		t.Run(r.Commit, func(t *testing.T) { test(t, r) })
	}
}

// The numbers of the nodes in upgradedRegions.
var (
	usEast, euWest = votersOf[0], votersOf[1]
	bothRegions    = slices.Concat(usEast, euWest)
)

// upgradedRegions is us-east and eu-west, with three voters each, and a crowd of users from both.
type upgradedRegions struct {
	*serveProcesses

	crowd *crowd
}

// startRelease starts both regions with a release's binary, and has their users talk.
func startRelease(t *testing.T, release releasetest.Release) *upgradedRegions {
	t.Helper()
	r := &upgradedRegions{serveProcesses: startProcessesOf(t, 2, binaryOf(t, release))}
	t.Cleanup(func() {
		for i, log := range r.logs {
			if t.Failed() && log != nil {
				t.Logf("node %d logged since its last start:\n%s", i, log)
			}
		}
	})

	r.crowd = gather(t, 12, 2, func(i int, name string) *testUser {
		return r.connect(name, names[i%2], votersOf[i%2]...)
	})
	r.crowd.talk(r.crowd.times(5))
	return r
}

// startWith starts stopped nodes with a binary, and waits until they serve clients.
func (r *upgradedRegions) startWith(program string, nodes ...int) {
	r.t.Helper()
	for _, i := range nodes {
		r.program[i] = program
	}
	r.start(nodes...)
}

// roll restarts nodes with a binary, one after the other, while users talk.
func (r *upgradedRegions) roll(program string, nodes ...int) {
	r.t.Helper()
	for _, i := range nodes {
		r.crowd.talkDuring(func() {
			r.stop(i)
			r.startWith(program, i)
		})
		r.crowd.talk(r.crowd.times(3))
	}
}

// finalize finalizes the upgrade of a node's region, with that node's binary. It repeats the command until gossip has
// told the leaders about all voters.
func (r *upgradedRegions) finalize(node int) {
	r.t.Helper()
	until(r.t, func() string {
		out, err := run(r.t, r.program[node], "admin", "finalize-upgrade", "--admin", r.admin(node)).CombinedOutput()
		if err != nil {
			return fmt.Sprintf("%v: %s", err, out)
		}
		return ""
	})
}

// awaitVersion waits until all shards of a node's region use an entry version, and could use today's.
func (r *upgradedRegions) awaitVersion(node int, inUse uint32) {
	r.t.Helper()
	want := commitlog.Format{InUse: inUse, Possible: state.Version}
	until(r.t, func() string {
		shards, err := adminAt(r.admin(node)).Voters(r.t.Context(), admin.VotersChange{})
		if err != nil {
			return err.Error()
		}
		for number, shard := range shards {
			if shard.Format != want {
				return fmt.Sprintf("shard %d has %+v: want %+v", number, shard.Format, want)
			}
		}
		return ""
	})
}

// A region is upgraded from the last release node by node while users talk, rolled back, upgraded again and finalized.
// No acknowledged message is lost, duplicated or out of order, with any combination of the two binaries.
func TestRollingUpgradeCanBeRolledBack(t *testing.T) {
	slowtest.Mark(t, "check-upgrade")
	runWith(t, testRollingUpgrade, lastRelease(t))
}

func testRollingUpgrade(t *testing.T, release releasetest.Release) {
	r := startRelease(t, release)

	r.roll(build(t), 0, 1)
	early := parley(t, "admin", "finalize-upgrade", "--admin", r.admin(0))
	if release.Entries < state.Version {
		require.Equal(t, exitFailed, early.Code)
		require.Contains(t, early.Errors, "us-east-3")
		require.Contains(t, early.Errors, "runs an older version")
	} else { // both binaries write the same entries, so there is nothing to finalize
		require.Zero(t, early.Code, early.Errors)
	}
	r.roll(build(t), 2)
	r.awaitVersion(0, release.Entries)

	r.roll(binaryOf(t, release), 1, 0, 2)
	r.roll(build(t), usEast...)
	r.awaitVersion(1, release.Entries)

	r.finalize(2)
	r.awaitVersion(0, state.Version)
	mustRun(t, "admin", "revoke", "--user", "zoe", "--admin", r.admin(0)) // which eu-west must confirm
	r.crowd.talk(r.crowd.times(10))

	r.roll(build(t), euWest...)
	r.finalize(3)
	r.awaitVersion(3, state.Version)
	r.crowd.talk(r.crowd.times(3))
	r.crowd.agree(t)
}
