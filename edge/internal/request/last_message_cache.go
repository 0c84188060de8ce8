package request

import (
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/simplelru"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

const (
	// lastMessageTTL bounds how long a message is listed after it was erased without an event reaching this region.
	// docs/operate/erasure.md states it.
	lastMessageTTL = time.Minute
	// lastMessageFailureTTL is how long a failed read isn't repeated.
	lastMessageFailureTTL = 5 * time.Second

	maxCachedMessages     = 10_000
	maxCachedMessageBytes = 16 << 20
)

// lastMessageCache has the last messages that were read from other regions. All members see the same one, so a
// member's view is all that it takes to get it. The zero value is empty.
type lastMessageCache struct {
	mu      sync.Mutex
	entries *simplelru.LRU // of cachedMessage, by lastMessageKey
	bytes   int
}

// lastMessageKey includes the head, which every edit and deletion moves.
type lastMessageKey struct {
	conv event.Conv
	head string
}

type cachedMessage struct {
	message *event.Event // nil if there is none, or if the read has failed
	size    int
	until   time.Time
}

// get returns a view's last message, which must not be changed, or nil.
func (c *lastMessageCache) get(v *state.View, now time.Time) (message *event.Event, isCached bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	x := c.find(lastMessageKey{v.ID, v.Head.String()})
	isCached = now.Before(x.until)
	if !isCached || x.message == nil || x.message.Stamp.TS < v.ExpiredBefore {
		return nil, isCached
	}
	return x.message, true
}

// put keeps a view's last message, or nil, until a time.
func (c *lastMessageCache) put(v *state.View, message *event.Event, until time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()

	key := lastMessageKey{v.ID, v.Head.String()}
	if c.find(key).until.After(until) {
		return // a concurrent read has succeeded
	}

	x := cachedMessage{message: message, until: until}
	if message != nil {
		x.size = message.Size()
	}
	c.entries.Remove(key)
	c.entries.Add(key, x)
	c.bytes += x.size
	for c.bytes > maxCachedMessageBytes {
		c.entries.RemoveOldest()
	}
}

// find returns an entry, or the zero value. The caller holds mu.
func (c *lastMessageCache) find(key lastMessageKey) cachedMessage {
	if c.entries == nil {
		c.entries, _ = simplelru.NewLRU(maxCachedMessages, func(_, value any) { // the size is valid
			x, _ := value.(cachedMessage)
			c.bytes -= x.size
		})
	}

	value, _ := c.entries.Get(key)
	x, _ := value.(cachedMessage)
	return x
}
