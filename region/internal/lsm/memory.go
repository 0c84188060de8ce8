package lsm

import (
	"sync"

	"github.com/cockroachdb/pebble/v2"
)

const (
	// shardBytes is the cache that a shard gets if memory is plentiful. Pebble reserves the memtables in the cache: two
	// of the shard's state and two of its search index take half of it. The kernel caches what doesn't fit.
	shardBytes = 80 << 20
	// minShardBytes keeps a shard working, however little memory there is.
	minShardBytes = 2 << 20
)

// Memory is the cache that the databases of a node share, including their memtables. With a nil Memory, each database
// has a cache of its own.
type Memory struct {
	perShard int64 // bytes

	mu    sync.Mutex
	cache any // a *pebble.Cache, or nil after Close; engine/reader.go says why the type is hidden
}

// NewMemory returns the cache for a number of shards. It takes at most maxBytes, unless that is 0.
func NewMemory(maxBytes int64, shards int) *Memory {
	count := int64(max(shards, 1))
	perShard := int64(shardBytes)
	if maxBytes > 0 {
		perShard = min(max(maxBytes/count, minShardBytes), shardBytes)
	}
	return &Memory{perShard: perShard, cache: pebble.NewCache(perShard * count)}
}

// Scale takes a size that suits a shard with plenty of memory, and reduces it to fit the memory that a shard has.
func (m *Memory) Scale(size int) int {
	if m == nil {
		return size
	}
	return int(int64(size) * m.perShard / shardBytes)
}

// Close frees the cache once its databases have closed. Databases that open later don't share it.
func (m *Memory) Close() {
	if m == nil {
		return
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	if cache, isOpen := m.cache.(*pebble.Cache); isOpen {
		cache.Unref()
		m.cache = nil
	}
}

// Open opens a database that uses m. It scales options.MemTableSize.
func Open(dir string, options *pebble.Options, m *Memory) (*pebble.DB, error) {
	options = options.Clone()
	options.MemTableSize = uint64(m.Scale(int(options.MemTableSize)))
	options.Cache = acquireCache(m)
	defer options.Cache.Unref()
	return pebble.Open(dir, options)
}

// acquireCache returns the cache for a database. The caller must call Unref.
func acquireCache(m *Memory) *pebble.Cache {
	if m != nil {
		m.mu.Lock()
		defer m.mu.Unlock()
		if cache, isOpen := m.cache.(*pebble.Cache); isOpen {
			cache.Ref()
			return cache
		}
	}
	return pebble.NewCache(shardBytes)
}
