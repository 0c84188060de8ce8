package files

import (
	"io"
	"path"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/s3/s3test"
)

func TestFilesInOtherObjectStores(t *testing.T) {
	s3test.ForEach(t, func(t *testing.T, store *s3test.Store) {
		first, second := newFiles(t, NewS3(store.Bucket(t)), nil), newFiles(t, NewS3(store.Bucket(t)), nil)
		u, err := upload(t, first, "a", "", []byte("hello"))
		require.NoError(t, err)
		signed, _, err := first.SharedPath(t.Context(), u.File.ID)
		require.NoError(t, err)
		_, err = second.CheckSignature(t.Context(), u.File.ID, path.Base(signed))
		require.NoError(t, err)
		_, object, err := second.Open(t.Context(), u.File.ID)
		require.NoError(t, err)
		content, err := io.ReadAll(object)
		require.NoError(t, err)
		require.NoError(t, object.Close())
		require.Equal(t, "hello", string(content))
		require.NoError(t, second.remove(t.Context(), u.File.ID), "it has no cached copy to remove")
		require.Equal(t, []string{"parley/" + markerName, "parley/" + unsentDir + u.File.ID}, store.Keys())
	})
}

func TestNodesThatStartTogetherAgreeOnTheMarker(t *testing.T) {
	buckets(t, func(t *testing.T, b Bucket) {
		ids := make([]string, 5)
		var nodes sync.WaitGroup
		for i := range ids {
			f := newFiles(t, b, nil)
			nodes.Go(func() {
				var err error
				ids[i], err = f.BucketID(t.Context())
				assert.NoError(t, err)
			})
		}
		nodes.Wait()
		for _, id := range ids {
			require.Equal(t, ids[0], id)
		}
	})
}
