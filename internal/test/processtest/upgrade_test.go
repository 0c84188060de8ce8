package processtest

import (
	"os"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// formerProgram is a released binary, and formerEntries the version of the entries that it writes. The make targets of
// the tests that need them set both.
var formerProgram, formerEntries = os.Getenv("FORMER_PARLEY"), os.Getenv("FORMER_ENTRIES")

// A region is upgraded node by node while users talk, downgraded, and upgraded again, and then keeps the new version.
// No acknowledged message is lost, duplicated or out of order, with any combination of versions.
func TestRollingUpgradeCanBeTakenBack(t *testing.T) {
	slowtest.Mark(t, "check-upgrade")
	require.NotEmpty(t, formerProgram, "FORMER_PARLEY: want the released binary to upgrade from")
	entries, err := strconv.ParseUint(formerEntries, 10, 32)
	require.NoError(t, err, "FORMER_ENTRIES: want the version of the entries that FORMER_PARLEY writes")
	r := startProcessesOf(t, 2, formerProgram)
	c := gather(t, 12, 2, func(i int, name string) *testUser {
		if i%2 == 0 {
			return r.connect(name, "us-east", 0, 1, 2)
		}
		return r.connect(name, "eu-west", 3, 4, 5)
	})
	restart := func(with string, nodes ...int) {
		t.Helper()
		for _, i := range nodes {
			var said atomic.Int64
			began, talked := make(chan struct{}), make(chan struct{})
			go func() {
				defer close(talked)
				all := c.times(10)
				c.talk(func(room, person int) bool {
					if said.Add(1) == 20 {
						close(began)
					}
					return all(room, person)
				})
			}()
			awaitClosed(t, began, "people have said 20 things")
			r.signal(i, os.Interrupt)
			_ = r.nodes[i].Wait() // the former version returns an error if its shutdown was cut short
			r.program[i] = with
			r.start(i)
			<-talked
		}
	}
	format := func(node int, want commitlog.Format) {
		t.Helper()
		require.EventuallyWithT(t, func(t *assert.CollectT) {
			all, err := adminAt(r.admin(node)).Voters(r.t.Context(), admin.VotersChange{})
			require.NoError(t, err)
			for _, v := range all {
				require.Equal(t, want, v.Format)
			}
		}, time.Minute, 50*time.Millisecond)
	}
	held := commitlog.Format{InUse: uint32(entries), Possible: state.Version}

	c.talk(c.times(5))
	restart(build(t), 0, 1)
	early := parley(t, "admin", "finalize-upgrade", "--admin", r.admin(0))
	if held.InUse < state.Version {
		require.Equal(t, exitFailed, early.Code)
		require.Contains(t, early.Errors, "us-east-3")
		require.Contains(t, early.Errors, "runs an older version")
	} else { // both binaries write the same entries, so there is nothing to finalize
		require.Zero(t, early.Code, early.Errors)
	}
	requireCommandsOfHeldVersion := func() { // whichever program leads
		t.Helper()
		for _, name := range []string{"zoe", "zack", "zeno", "zita"} { // in both shards
			p := r.connect(name, "us-east", 0)
			_, err := answered(t.Context(), p, wire.Notify{Level: wire.LevelAll}, p.Notify)
			if held.InUse >= 3 {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, wire.CodeUnsupported)
			}
			p.Close()
		}
		if held.InUse < 4 { // the version of this command
			refused := parley(t, "admin", "deactivate", "--user", "zack", "--admin", r.admin(0))
			require.Contains(t, refused.Errors, "see parley admin finalize-upgrade")
		}
	}
	requireCommandsOfHeldVersion()
	restart(build(t), 2)
	format(0, held)
	requireCommandsOfHeldVersion()
	restart(formerProgram, 1, 0, 2)
	restart(build(t), 0, 1, 2)
	format(1, held)
	done := parley(t, "admin", "finalize-upgrade", "--admin", r.admin(2))
	require.Zero(t, done.Code, done.Errors)
	format(0, commitlog.Format{InUse: state.Version, Possible: state.Version})
	revoked := parley(t, "admin", "revoke", "--user", "zoe", "--admin", r.admin(0))
	require.Equal(t, held.InUse >= state.VersionRevocations, revoked.Code == 0, "eu-west runs the former program: %s", revoked.Errors)
	c.talk(c.times(10))
	restart(build(t), 3, 4, 5)
	done = parley(t, "admin", "deactivate", "--user", "zack", "--admin", r.admin(0))
	require.Zero(t, done.Code, done.Errors)
	c.agree(t)
}
