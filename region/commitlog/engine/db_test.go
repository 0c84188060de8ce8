package engine

import (
	"log/slog"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

func TestFailedReadsCountAsFailedWritesOnlyOnceWritesStall(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var isReadable, hasFailedWrite atomic.Bool
		s, err := Open(Config{
			Dir:    "state",
			Logger: slog.New(slog.DiscardHandler),
			FS: errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
				if op.Kind == errorfs.OpFileReadAt && !isReadable.Load() {
					return syscall.EIO
				}
				return nil
			})),
			ObserveFlush: func(err error) { hasFailedWrite.Store(err != nil) },
		})
		require.NoError(t, err)
		var writers sync.WaitGroup
		addTables := func(count int) {
			writers.Go(func() {
				for range count {
					assert.NoError(t, Pebble(s).Set([]byte{0xfe}, nil, pebble.NoSync))
					assert.NoError(t, s.Flush())
				}
			})
			time.Sleep(5 * time.Second) // virtual time
		}

		addTables(3)
		assert.False(t, hasFailedWrite.Load())
		addTables(optionsOf(s).L0StopWritesThreshold)
		assert.True(t, hasFailedWrite.Load())

		isReadable.Store(true)
		writers.Wait()
		require.NoError(t, s.Close())
	})
}
