package disk

import (
	"fmt"
	"log/slog"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// sized is a disk that says how much is free.
type sized struct {
	vfs.FS
	free uint64
}

func (s *sized) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{AvailBytes: s.free, TotalBytes: 1 << 20}, nil
}

// A disk on which the free space goes up and down around the reserve stays low, so leadership does not come and go.
func TestLowDiskNeedsMarginToRecover(t *testing.T) {
	fs := &sized{FS: vfs.NewMem()}
	d := &Disk{
		cfg: Config{FS: fs, Reserve: 1000, Logger: slog.New(slog.DiscardHandler)}, reserve: 1000,
		failing: make(map[any]error), broken: make(chan struct{}),
	}
	for _, is := range []struct {
		free uint64
		low  bool
	}{{1000, false}, {999, true}, {1001, true}, {1124, true}, {1125, false}, {1001, false}} {
		fs.free = is.free
		require.NoError(t, d.check())
		require.Equal(t, is.low, d.IsLow(), "%d bytes are free", is.free)
	}
}

// Errors that a full disk, a quota or a limit of file sizes causes may end without a restart. Raft would end the process.
func TestDiskWithoutSpaceIsTriedAgain(t *testing.T) {
	for _, err := range []error{syscall.ENOSPC, syscall.EDQUOT, syscall.EFBIG} {
		require.True(t, isTransient(fmt.Errorf("write: %w", err)))
		require.ErrorContains(t, Explain("data", err), "the disk for data is full")
	}
	require.False(t, isTransient(syscall.EIO))
}

// Pebble may not repeat a failed compaction until its next flush, which can be days away.
func TestErrorThatIsNotRepeatedIsForgotten(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		d, err := Watch(Config{FS: vfs.NewMem(), Logger: slog.New(slog.DiscardHandler)})
		require.NoError(t, err)
		defer func() { require.NoError(t, d.Close()) }()
		for range 3 {
			d.ReportAttempt("compaction", syscall.EIO)
			time.Sleep(attemptMemory - time.Second) // virtual time
			require.ErrorIs(t, d.Err(), syscall.EIO)
		}
		time.Sleep(2 * time.Second) // virtual time
		require.NoError(t, d.Err())
	})
}
