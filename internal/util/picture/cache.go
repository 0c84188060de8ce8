package picture

import (
	"sync"

	"github.com/hashicorp/golang-lru/simplelru"
)

// maxCachedThumbnails and maxCachedThumbnailBytes bound the cache of a node.
const maxCachedThumbnails, maxCachedThumbnailBytes = 4096, 32 << 20

// Cache has the most recently used thumbnails by file ID, and nil for pictures that get none.
type Cache struct {
	mu      sync.Mutex
	entries *simplelru.LRU
	bytes   int
}

// NewCache returns an empty cache.
func NewCache() *Cache {
	c := &Cache{}
	c.entries, _ = simplelru.NewLRU(maxCachedThumbnails, func(_, value any) { // the size is valid
		small, _ := value.([]byte)
		c.bytes -= len(small)
	})
	return c
}

// Get returns the thumbnail of a file, and whether the cache knows the file.
func (c *Cache) Get(id string) (small []byte, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	value, ok := c.entries.Get(id)
	small, _ = value.([]byte)
	return small, ok
}

// Add stores the thumbnail of a file, and evicts the oldest ones above the limits.
func (c *Cache) Add(id string, small []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.entries.Remove(id)
	c.entries.Add(id, small)
	for c.bytes += len(small); c.bytes > maxCachedThumbnailBytes; {
		c.entries.RemoveOldest()
	}
}
