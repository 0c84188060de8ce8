package lsm

import (
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"
)

func TestMemoryIsDividedAmongShards(t *testing.T) {
	for _, c := range []struct{ maxMiB, shards, cacheMiB, memtableMiB int }{
		{maxMiB: 0, shards: 4, cacheMiB: 320, memtableMiB: 16},
		{maxMiB: 4096, shards: 4, cacheMiB: 320, memtableMiB: 16},
		{maxMiB: 240, shards: 12, cacheMiB: 240, memtableMiB: 4},
	} {
		m := NewMemory(int64(c.maxMiB)<<20, c.shards)
		require.EqualValues(t, c.cacheMiB<<20, m.cache.(*pebble.Cache).MaxSize(), c)
		require.Equal(t, c.memtableMiB<<20, m.Scale(16<<20), c)
		m.Close()
	}
}

func TestDatabasesShareOneCacheUntilItCloses(t *testing.T) {
	m := NewMemory(0, 1)
	open := func() *pebble.DB {
		db, err := Open("db", &pebble.Options{FS: vfs.NewMem()}, m)
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, db.Close()) })
		return db
	}
	first, second := open(), open()
	m.Close()

	require.NoError(t, first.Set([]byte("key"), nil, nil))
	require.NoError(t, first.Flush())
	_, value, err := first.Get([]byte("key"))
	require.NoError(t, err)
	require.NoError(t, value.Close())

	require.Positive(t, second.Metrics().BlockCache.Size)
	require.Zero(t, open().Metrics().BlockCache.Size)
}
