package files

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/internal/util/picture/picturetest"
	"github.com/parley-chat/parley/region/event"
)

// album is a bucket in which reading a photo takes a second.
type album struct {
	Bucket
	files  *Files
	photos []event.File
	reads  atomic.Int32
}

func (a *album) Open(ctx context.Context, name string) (Object, error) {
	for _, photo := range a.photos {
		if strings.HasSuffix(name, fileDir+photo.ID) {
			a.reads.Add(1)
			select {
			case <-time.After(time.Second):
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		}
	}
	return a.Bucket.Open(ctx, name)
}

func withAlbum(t *testing.T, photos int, test func(*testing.T, *album)) {
	dir := t.TempDir()
	clocktest.Bubble(t, func(t *testing.T) {
		a := &album{Bucket: NewFolder(dir, 0)}
		a.files = newFiles(t, a, nil)
		for range photos {
			u, err := upload(t, a.files, "a", "", picturetest.PhotoWith(t, picturetest.Noisy(1000, 16, 255)))
			require.NoError(t, err)
			a.photos = append(a.photos, u.File)
		}
		test(t, a)
	})
}

// request asks for a thumbnail, and returns once the request is waiting.
func (a *album) request(ctx context.Context, client string, photo int) <-chan []byte {
	result := make(chan []byte, 1)
	go func() {
		small, _ := a.files.Thumbnail(ctx, client, a.photos[photo], nil)
		result <- small
	}()
	synctest.Wait()
	return result
}

func TestAThumbnailReachesAllItsRequestsAtOnce(t *testing.T) {
	withAlbum(t, 3, func(t *testing.T, a *album) {
		start := time.Now()
		a.request(t.Context(), "alice", 0)
		last := a.request(t.Context(), "alice", 1)
		shared := a.request(t.Context(), "alice", 2)
		inOwnTurn := a.request(t.Context(), "bob", 2)

		require.NotEmpty(t, <-inOwnTurn)
		require.NotEmpty(t, <-shared)
		require.Equal(t, 2*time.Second, time.Since(start))
		require.NotEmpty(t, <-last)
		require.EqualValues(t, 3, a.reads.Load())
	})
}

func TestADecodeLastsAsLongAsSomeoneWaitsForIt(t *testing.T) {
	withAlbum(t, 3, func(t *testing.T, a *album) {
		ctx, leave := context.WithCancel(t.Context())
		a.request(ctx, "alice", 0)
		staying := a.request(t.Context(), "bob", 0)
		a.request(ctx, "alice", 1)
		leave()
		require.NotEmpty(t, <-staying)
		require.EqualValues(t, 1, a.reads.Load())

		ctx, leave = context.WithCancel(t.Context())
		a.request(ctx, "alice", 2)
		leave()
		synctest.Wait()
		require.Zero(t, a.files.decodes.Used())
		require.NotEmpty(t, <-a.request(t.Context(), "bob", 2))
	})
}
