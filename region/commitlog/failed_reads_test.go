package commitlog

import (
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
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
