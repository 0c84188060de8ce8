package files

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

// create begins an upload to us-east of a number of times minCharge.
func create(t *testing.T, f *Files, user string, units int64) (id string, err error) {
	t.Helper()
	u, err := f.UploadsTo("us-east").Create(t.Context(), user, event.File{Name: "a", Size: units * minCharge})
	return u.File.ID, err
}

// requireFree checks how many times minCharge ann has left.
func requireFree(t *testing.T, f *Files, units int64) {
	t.Helper()
	_, err := create(t, f, "ann", units+1)
	require.ErrorIs(t, err, errOverQuota)
	if units > 0 {
		id, err := create(t, f, "ann", units)
		require.NoError(t, err)
		require.NoError(t, f.UploadsTo("us-east").Remove(t.Context(), "ann", id))
	}
}

func TestQuotaCountsUploadsAndFilesUntilTheyAreRemoved(t *testing.T) {
	stores(t, func(t *testing.T, newStore func(*testing.T) store) {
		home, other := startSites(t, newStore)
		home.cfg.UserBytes = 10 * minCharge
		deletion := home.send(home.upload(make([]byte, 4*minCharge)))
		home.upload([]byte("never sent, and small"))
		_, err := create(t, other.Files, "ann:bot", 2) // through another region
		require.NoError(t, err)
		requireFree(t, home.Files, 3)
		_, err = create(t, other.Files, "ann:bot", 4)
		require.ErrorIs(t, err, ErrRefused)
		require.EqualError(t, err, errOverQuota.Error())
		_, err = create(t, home.Files, "bob", 10)
		require.NoError(t, err)

		home.cfg.Now = func() time.Time { return time.Now().Add(25 * time.Hour) }
		require.NoError(t, errors.Join(home.cleanUploads(t.Context()), home.cleanUnsent(t.Context())))
		requireFree(t, home.Files, 6)
		home.execute(deletion)
		require.NoError(t, home.removeDeleted(t.Context(), home.shard))
		requireFree(t, home.Files, 10)
		require.Empty(t, home.list(usageDir))
	})
}

func TestParallelUploadsOnSeveralNodesStayWithinTheQuota(t *testing.T) {
	for _, nodes := range []int{1, 3} {
		t.Run(fmt.Sprint(nodes), func(t *testing.T) {
			buckets(t, func(t *testing.T, b Bucket) {
				var accepted atomic.Int64
				var uploading sync.WaitGroup
				var f *Files
				for range nodes {
					node := newFiles(t, b, nil)
					node.cfg.UserBytes, f = 5*minCharge, node
					for range 8 {
						uploading.Go(func() {
							if _, err := create(t, node, "ann", 1); err == nil {
								accepted.Add(1)
							}
						})
					}
				}
				uploading.Wait()
				require.LessOrEqual(t, accepted.Load(), int64(5))
				require.True(t, nodes > 1 || accepted.Load() == 5, "only two nodes can refuse each other")
				requireFree(t, f, 5-accepted.Load())
			})
		})
	}
}

// A recovered region has a new log and its former bucket. A standby or a new home region has a bucket of its own.
func TestQuotaBelongsToTheBucket(t *testing.T) {
	before := startSite(t, "us-east", newFolder(t))
	before.send(before.upload(make([]byte, 2*minCharge))) // without a quota
	recovered, standby := startSite(t, "us-east", before.store), startSite(t, "eu-west", newFolder(t))
	recovered.cfg.UserBytes, standby.cfg.UserBytes = 3*minCharge, 3*minCharge
	requireFree(t, recovered.Files, 1)
	_, err := standby.UploadsTo("eu-west").Create(t.Context(), "ann", event.File{Name: "a", Size: 3 * minCharge})
	require.NoError(t, err)
}

// watchedBucket counts the objects that it lists, and fails to write those below a prefix.
type watchedBucket struct {
	Bucket

	listed  int
	failing string
}

func (b *watchedBucket) List(ctx context.Context, prefix string) iter.Seq2[Stored, error] {
	return func(yield func(Stored, error) bool) {
		b.Bucket.List(ctx, prefix)(func(o Stored, err error) bool { b.listed++; return yield(o, err) })
	}
}

func (b *watchedBucket) Put(ctx context.Context, name string, content io.Reader, size int64) error {
	if b.failing != "" && strings.HasPrefix(name, b.failing) {
		return os.ErrPermission
	}
	return b.Bucket.Put(ctx, name, content, size)
}

func TestFailedUploadLeavesNoChargeAndNoContent(t *testing.T) {
	s := startSite(t, "us-east", newFolder(t))
	b := &watchedBucket{Bucket: s.store, failing: uploadDir}
	s.cfg.Bucket = b
	_, err := create(t, s.Files, "ann", 1)
	require.Error(t, err)
	b.failing = unsentDir
	u, err := s.UploadsTo("us-east").Create(t.Context(), "ann", event.File{Name: "a", Size: 1})
	require.NoError(t, err)
	require.NoError(t, s.UploadsTo("us-east").Append(t.Context(), "ann", u.File.ID, 0, []byte("a")))
	_, err = s.UploadsTo("us-east").Finish(t.Context(), "ann", u.File.ID)
	require.Error(t, err)
	require.NoError(t, s.UploadsTo("us-east").Remove(t.Context(), "ann", u.File.ID))
	require.Empty(t, append(s.list(usageDir), s.list(fileDir)...))
}

func TestUploadDoesNotListAllEarlierFiles(t *testing.T) {
	b, now := &watchedBucket{Bucket: NewFolder(t.TempDir(), 0)}, time.Now()
	f := newFiles(t, b, func() time.Time { return now })
	f.cfg.UserBytes = 10 * minCharge
	var id string
	for range 6 {
		var err error
		id, err = create(t, f, "ann", 1)
		require.NoError(t, err)
	}
	now = now.Add(72 * time.Hour)
	requireFree(t, f, 4)
	b.listed = 0
	_, err := create(t, f, "ann", 1)
	require.NoError(t, err)
	require.Equal(t, 1, b.listed)
	require.NoError(t, newFiles(t, b, nil).UploadsTo("us-east").Remove(t.Context(), "ann", id))
	_, err = create(t, f, "ann", 4)
	require.NoError(t, err, "another node has removed an earlier one")
	requireFree(t, f, 0)
}

func TestChargeOfAFileThatAnEarlierVersionRemovedIsRefunded(t *testing.T) {
	s := startSite(t, "us-east", newFolder(t))
	s.cfg.UserBytes = 3 * minCharge
	s.upload([]byte("stays"))
	_, err := create(t, s.Files, "ann", 1)
	require.NoError(t, err)
	gone := s.upload([]byte("goes"))
	require.NoError(t, s.store.Remove(t.Context(), fileDir+gone.ID+infoSuffix))
	require.NoError(t, s.Clean(t.Context()))
	requireFree(t, s.Files, 0) // a node may be about to write the description
	s.cfg.Now = func() time.Time { return time.Now().Add(2 * auditAge) }
	require.NoError(t, s.Clean(t.Context()))
	requireFree(t, s.Files, 1)
}

func TestUploadInTinyPiecesIsRemoved(t *testing.T) {
	dir := t.TempDir()
	f := newFiles(t, NewFolder(dir, 0), nil)
	id, err := create(t, f, "ann", 1)
	require.NoError(t, err)
	for offset := range freePieces + 1 {
		require.NoError(t, os.WriteFile(filepath.Join(dir, uploadDir, id, fmt.Sprintf(pieceFormat, offset)), []byte("a"), 0o600))
	}
	_, err = f.UploadsTo("us-east").Find(t.Context(), "ann", id)
	require.ErrorIs(t, err, ErrRefused)
	require.NoDirExists(t, filepath.Join(dir, uploadDir, id))
}

func TestObjectIsWrittenWhileTheLastOneOfItsFolderIsRemoved(t *testing.T) {
	b := NewFolder(t.TempDir(), 0)
	content, sender := io.Pipe()
	written := make(chan error)
	go func() { written <- b.Put(t.Context(), "usage/ann/new", content, 1) }()
	_, err := sender.Write([]byte("a"))
	require.NoError(t, errors.Join(err, b.Remove(t.Context(), "usage/ann/old"), sender.Close(), <-written))
}
