package commitlog

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"
)

func TestBackupFollowsAShardThatMoves(t *testing.T) {
	t.Parallel()
	from, to := open(t, t.TempDir(), 1), open(t, t.TempDir(), 1)
	sources := []*Leader{shardOf(t, from, room(t, from)), shardOf(t, to, room(t, to))}
	dir := filepath.Join(t.TempDir(), "backup")
	var size int64
	b, err := WriteBackup(dir, "us-east", 1, func(int) (io.ReadCloser, int64, error) {
		made, err := sources[0].Copy()
		require.NoError(t, err)
		require.NoError(t, from.DropShard(0))
		sources, size = sources[1:], made.Size
		return made, size, nil
	})
	require.NoError(t, err)
	require.Empty(t, sources)
	require.Equal(t, []int64{size}, b.Shards)
	_, err = readBackup(os.DirFS(dir))
	require.NoError(t, err)
}

func TestBackupRepeatsOnlyCopiesThatBreakOff(t *testing.T) {
	t.Parallel()
	attempts := func(content io.Reader, want error) (count int) {
		_, err := PutBackup("us-east", 1, func(int) (io.ReadCloser, int64, error) {
			count++
			return io.NopCloser(content), -1, nil
		}, func(_ string, content io.Reader, _ int64) error {
			if _, err := io.Copy(io.Discard, content); err != nil {
				return err
			}
			return syscall.ENOSPC
		})
		require.ErrorIs(t, err, want)
		return count
	}
	require.Equal(t, maxCopyAttempts, attempts(iotest.ErrReader(ErrUnavailable), ErrUnavailable))
	require.Equal(t, 1, attempts(strings.NewReader("state"), syscall.ENOSPC))
}
