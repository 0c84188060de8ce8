package files

import (
	"bytes"
	"context"
	"io"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// slowAssembly is a bucket that takes some time for each byte of a file.
type slowAssembly struct {
	Bucket

	perByte time.Duration
	panics  bool
	begun   atomic.Int32
}

func (b *slowAssembly) Put(ctx context.Context, name string, content io.Reader, size int64) error {
	if !strings.HasPrefix(name, fileDir) || strings.HasSuffix(name, infoSuffix) {
		return b.Bucket.Put(ctx, name, content, size)
	}
	if b.panics {
		panic("a bug")
	}
	b.begun.Add(1)
	var all bytes.Buffer
	for range size {
		if _, err := io.CopyN(&all, content, 1); err != nil {
			return err
		}
		if all.Len() > sniffBytes && !retry.Sleep(ctx, b.perByte) {
			return ctx.Err()
		}
	}
	return b.Bucket.Put(ctx, name, &all, size)
}

// slowUpload returns a complete upload whose last pieces have one byte, and take perPiece each to assemble.
func slowUpload(t *testing.T, pieces int64, perPiece time.Duration) (b *slowAssembly, home Uploads, id string) {
	t.Helper()
	b = &slowAssembly{Bucket: NewFolder(t.TempDir(), 0), perByte: perPiece}
	home = newFiles(t, b, nil).UploadsTo("us-east")
	u, err := home.Create(t.Context(), "ann", event.File{Name: "a", Size: sniffBytes + pieces})
	require.NoError(t, err)
	require.NoError(t, home.Append(t.Context(), "ann", u.File.ID, 0, make([]byte, sniffBytes)))
	for i := range pieces {
		require.NoError(t, home.Append(t.Context(), "ann", u.File.ID, sniffBytes+i, []byte{0}))
	}
	return b, home, u.File.ID
}

// finishLater calls Finish, and returns once that waits.
func finishLater(ctx context.Context, home Uploads, id string) <-chan error {
	result := make(chan error, 1)
	go func() {
		_, err := home.Finish(ctx, "ann", id)
		result <- err
	}()
	synctest.Wait()
	return result
}

func TestAssemblyOutlivesItsRequests(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		b, home, id := slowUpload(t, 3, fileTimeout-time.Second)
		for range 3 {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			require.ErrorIs(t, <-finishLater(ctx, home, id), shard.ErrUnavailable)
			cancel()
		}
		_, err := home.Finish(t.Context(), "ben", id)
		require.ErrorIs(t, err, ErrNotFound)
		require.NoError(t, <-finishLater(t.Context(), home, id))
		require.EqualValues(t, 1, b.begun.Load())
	})
}

func TestPanicDuringAssemblyFailsOnlyThatUpload(t *testing.T) {
	b, home, id := slowUpload(t, 1, 0)
	b.panics = true
	_, err := home.Finish(t.Context(), "ann", id)
	require.ErrorContains(t, err, "could not be processed")
	b.panics = false
	_, err = home.Finish(t.Context(), "ann", id)
	require.NoError(t, err)
}

func TestStalledAssemblyEnds(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		b, home, id := slowUpload(t, 1, fileTimeout+time.Second)
		require.ErrorIs(t, <-finishLater(t.Context(), home, id), shard.ErrUnavailable)
		b.perByte = 0
		require.NoError(t, <-finishLater(t.Context(), home, id))
	})
}

func TestAssemblyThatAnotherNodeOvertakesSucceeds(t *testing.T) {
	for _, pieces := range []int64{1, 2} { // it has read all pieces, or misses one
		clocktest.Bubble(t, func(t *testing.T) {
			b, home, id := slowUpload(t, pieces, time.Minute)
			slow := finishLater(t.Context(), home, id)
			require.NoError(t, <-finishLater(t.Context(), newFiles(t, b.Bucket, nil).UploadsTo("us-east"), id))
			require.NoError(t, <-slow)
			require.FileExists(t, filepath.Join(b.String(), fileDir, id))
		})
	}
}

func TestUploadCanceledDuringItsAssemblyLeavesNothing(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		b, home, id := slowUpload(t, 1, time.Minute)
		result := finishLater(t.Context(), home, id)
		require.NoError(t, home.Remove(t.Context(), "ann", id))
		require.ErrorIs(t, <-result, ErrNotFound)
		for o := range b.List(t.Context(), "") {
			require.Fail(t, "an object is left", o.Name)
		}
	})
}
