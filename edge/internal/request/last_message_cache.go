package request

import (
	"context"
	"errors"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/golang-lru/simplelru"
	"golang.org/x/sync/singleflight"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

const (
	// lastMessageTTL bounds how long the text of a deleted message stays in memory.
	lastMessageTTL = time.Minute
	// lastMessageFailureTTL is how long requests do without a message after its read has failed or was too slow.
	lastMessageFailureTTL = 5 * time.Second

	maxCachedMessages     = 10_000
	maxCachedMessageBytes = 16 << 20
	// maxLastMessageReads is how many reads a node has in progress.
	maxLastMessageReads = 1_000
)

var errTooManyReads = errors.New("too many reads in progress")

// lastMessageCache has the last messages that were read from other regions. All members see the same last message, so
// any member's view may use the cached copy. The zero value is empty.
type lastMessageCache struct {
	reads     singleflight.Group
	readCount atomic.Int32

	mu      sync.Mutex
	entries *simplelru.LRU // of cachedMessage, by lastMessageKey
	bytes   int
}

// lastMessageKey includes the head, which every edit and deletion moves. An erasure may send this region no event.
type lastMessageKey string

func lastMessageKeyOf(v *state.View) lastMessageKey {
	return lastMessageKey(string(v.ID[:]) + v.Head.String() + " " + strconv.FormatUint(v.ErasureCount, 10))
}

type cachedMessage struct {
	message *event.Event // nil if there is none, or if the read has failed
	size    int
	until   time.Time
	expiry  *time.Timer // removes the entry, whose text may have been erased
}

// get returns a view's last message, which must not be changed, or nil.
func (c *lastMessageCache) get(v *state.View, now time.Time) (message *event.Event, isCached bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	x := c.find(lastMessageKeyOf(v))
	isCached = now.Before(x.until)
	if !isCached || x.message == nil || x.message.Stamp.TS < v.ExpiredBefore {
		return nil, isCached
	}
	return x.message, true
}

// load caches the result of read, or joins a read that is in progress. ctx ends only the wait.
func (c *lastMessageCache) load(ctx context.Context, key lastMessageKey, read func() (*event.Event, error)) error {
	if ctx.Err() == nil {
		select {
		case result := <-c.reads.DoChan(string(key), func() (any, error) { return nil, c.fill(key, read) }):
			return result.Err
		case <-ctx.Done():
		}
	}

	if errors.Is(ctx.Err(), context.DeadlineExceeded) { // one user's disconnect must not be cached for others
		c.put(key, nil, time.Now().Add(lastMessageFailureTTL))
	}
	return ctx.Err()
}

// fill calls read, and caches its result.
func (c *lastMessageCache) fill(key lastMessageKey, read func() (*event.Event, error)) error {
	count := c.readCount.Add(1)
	defer c.readCount.Add(-1)
	if count > maxLastMessageReads {
		return errTooManyReads
	}

	until := time.Now().Add(lastMessageTTL) // the message may be erased while it is in transit
	message, err := read()

	var refused *coded.Error
	if err == nil {
		c.put(key, message, until)
	} else if !errors.As(err, &refused) { // one user's refusal must not be cached for others
		c.put(key, nil, time.Now().Add(lastMessageFailureTTL))
	}
	return err
}

// put keeps a last message, or nil, until a time.
func (c *lastMessageCache) put(key lastMessageKey, message *event.Event, until time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.find(key).until.After(until) {
		return // a concurrent read has succeeded
	}

	x := cachedMessage{message: message, until: until}
	x.expiry = time.AfterFunc(time.Until(until), func() { c.expire(key, until) })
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

// expire removes the entry that ends at until, unless a later entry has replaced it.
func (c *lastMessageCache) expire(key lastMessageKey, until time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.find(key).until.Equal(until) {
		c.entries.Remove(key)
	}
}

// find returns an entry, or the zero value. The caller holds mu.
func (c *lastMessageCache) find(key lastMessageKey) cachedMessage {
	if c.entries == nil {
		c.entries, _ = simplelru.NewLRU(maxCachedMessages, func(_, value any) { // the size is valid
			x, _ := value.(cachedMessage)
			c.bytes -= x.size
			x.expiry.Stop()
		})
	}

	value, _ := c.entries.Get(key)
	x, _ := value.(cachedMessage)
	return x
}
