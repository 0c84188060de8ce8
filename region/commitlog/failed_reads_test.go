package commitlog

import (
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/damagetest"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog/state"
)

func TestOnlyVoterServesWhileACompactionCannotRead(t *testing.T) {
	for _, failure := range []error{syscall.EIO, syscall.EBADMSG} {
		clocktest.Bubble(t, func(t *testing.T) {
			time.Sleep(27 * 365 * 24 * time.Hour) // virtual time: a bubble begins before any valid clock
			v := newOnlyVoter(t)
			v.stop("n1")
			var isFailing atomic.Bool
			defer isFailing.Store(false)
			v.files = errorfs.Wrap(vfs.Default, errorfs.InjectorFunc(func(op errorfs.Op) error {
				if op.Kind == errorfs.OpFileReadAt && strings.HasSuffix(op.Path, ".sst") && isFailing.Load() {
					return failure
				}
				return nil
			}))
			s := v.start("n1")
			v.say(1)

			isFailing.Store(true)
			require.NoError(t, s.state.Flush()) // the new table starts a compaction
			time.Sleep(2 * time.Second)         // virtual time
			require.NoError(t, s.CheckFitness())
			require.ErrorIs(t, v.logs["n1"].Damage(), failure)

			isFailing.Store(false)
			time.Sleep(time.Second) // virtual time, or the next entry could share a read that is still failing
			v.say(1)
			v.holds(v.leader().Reader)
		})
	}
}

func TestOnlyVotersAlarmLastsUntilTheFileVerifies(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		time.Sleep(27 * 365 * 24 * time.Hour) // virtual time: a bubble begins before any valid clock
		v := newOnlyVoter(t)
		require.NoError(t, v.leader().shard.state.Purge(t.Context())) // leaves no compaction to replace the table
		v.stop("n1")
		var isFailing atomic.Bool
		defer isFailing.Store(false)
		v.files = failingReads(&isFailing)
		s := v.start("n1")
		requireAlarmUntil := func(repair func()) {
			t.Helper()
			time.Sleep(3 * minRecheckWait / 2) // virtual time
			require.Error(t, v.logs["n1"].Damage())
			repair()
			time.Sleep(3 * minRecheckWait) // virtual time
			require.NoError(t, v.logs["n1"].Damage())
			require.NoError(t, readCopy(s))
			require.NoFileExists(t, filepath.Join(v.dir, "n1", damageFile))
		}

		leader := v.leader()
		isFailing.Store(true)
		_, _, err := leader.Page(v.conv, state.Query{Limit: 1000})
		require.ErrorIs(t, err, syscall.EIO)
		requireAlarmUntil(func() { isFailing.Store(false) })

		for _, kind := range []damagetest.Kind{damagetest.FlipBit, damagetest.Delete} {
			require.NoError(t, s.state.Purge(t.Context()))
			time.Sleep(time.Second) // virtual time, in which Pebble deletes the old tables
			name := damagetest.Glob(t, v.path("state/*.sst"))[0]
			intact, err := os.ReadFile(name)
			require.NoError(t, err)
			kind.At(t, name, 20)
			require.ErrorContains(t, readCopy(s), name)
			requireAlarmUntil(func() { require.NoError(t, os.WriteFile(name, intact, 0o600)) })
		}
		v.holds(v.leader().Reader)
	})
}
