package node

import (
	"fmt"
	"log/slog"
	"math"
	"net"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/time/rate"

	"github.com/parley-chat/parley/internal/server/h2"
)

const (
	// reservedDescriptors is how many file descriptors are reserved for the commit log and other nodes. If that is more
	// than half of the process's limit, only half of the limit is reserved.
	reservedDescriptors = 8192
	// maxStateFiles bounds the open files of each shard's state. Pebble needs at least minStateFiles.
	maxStateFiles, minStateFiles = 1000, 74
	// tooManyRetry is the retry delay for clients if too many are connected.
	tooManyRetry = 5 * time.Second
)

// descriptorLimit returns the limit of the process's file descriptors.
func descriptorLimit() int {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil || limit.Cur > math.MaxInt32 {
		return math.MaxInt32
	}
	return int(limit.Cur)
}

// clientLimit returns the maximum number of client connections for a number of file descriptors.
func clientLimit(descriptors int) int { return descriptors - min(descriptors/2, reservedDescriptors) }

// stateFileLimit returns the limit for open files of each shard's state. All shards together use half of the reserved
// descriptors. That counts the region's shards, not the voter's: it holds them all after a bootstrap or a recovery.
func stateFileLimit(descriptors, shards int) int {
	return min(max((descriptors-clientLimit(descriptors))/2/shards, minStateFiles), maxStateFiles)
}

// downloadLimit returns how many files may be open for clients. Their descriptors come from the reserved ones.
func downloadLimit(descriptors int) int { return max((descriptors-clientLimit(descriptors))/8, 1) }

// clientLimiter counts client connections, and rejects those above a limit. HTTP/2 streams get the places that
// connections leave free. They need no descriptors, so they never keep a connection out.
type clientLimiter struct {
	limit  int
	log    *slog.Logger
	open   atomic.Int64
	extra  streamPlaces
	isFull atomic.Bool // the warning about too many clients was logged

	streamWarning rate.Sometimes
}

// countedListener is a listener whose connections are counted.
type countedListener struct {
	net.Listener
	limiter *clientLimiter
}

// Accept implements net.Listener. It closes connections far above the limit without a response.
func (l countedListener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		open := int(l.limiter.open.Add(1))
		counted := &countedConn{Conn: conn, leave: sync.OnceFunc(func() { l.limiter.open.Add(-1) })}
		if open <= l.limiter.limit+l.limiter.limit/8+1 {
			return counted, nil
		}
		l.limiter.logFull()
		_ = counted.Close() // the client has not received anything
	}
}

type countedConn struct {
	net.Conn
	leave func()
}

// NetConn returns the connection below, whose send buffer the server limits.
func (c *countedConn) NetConn() net.Conn { return c.Conn }

// Close implements net.Conn.
func (c *countedConn) Close() error {
	defer c.leave()
	return c.Conn.Close()
}

// logFull logs that there are too many clients, once until there are fewer again.
func (c *clientLimiter) logFull() {
	if !c.isFull.Swap(true) {
		c.log.Warn("too many clients: rejecting new connections to reserve file descriptors for the commit log; "+
			"raise ulimit -n or LimitNOFILE", "limit", c.limit)
	}
}

// checkLimit returns an error if another client would be rejected.
func (c *clientLimiter) checkLimit() error {
	if c == nil || int(c.open.Load()) < c.limit {
		return nil
	}
	return c.fullError()
}

func (c *clientLimiter) fullError() error {
	return fmt.Errorf("too many clients: %d connections use all available file descriptors; "+
		"raise ulimit -n or LimitNOFILE", c.limit)
}

// handler rejects requests while too many clients are connected. A nil clientLimiter rejects none.
func (c *clientLimiter) handler(next http.Handler) http.Handler {
	if c == nil {
		return next
	}

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		open := int(c.open.Load())
		if h2.IsExtra(r) {
			source := sourceOf(r)
			if !c.extra.take(source, c.limit-open) {
				c.rejectStream(w, r)
				return
			}
			defer c.extra.release(source)
		}

		if open <= c.limit {
			if open <= c.limit-c.limit/8 {
				c.isFull.Store(false)
			}
			next.ServeHTTP(w, r)
			return
		}

		c.logFull()
		w.Header().Set("Retry-After", strconv.Itoa(int(tooManyRetry.Seconds())))
		w.Header().Set("Connection", "close")
		http.Error(w, c.fullError().Error(), http.StatusServiceUnavailable)
	})
}

// rejectStream answers a stream that has no place. Its connection stays open, because a new one would need a place too.
func (c *clientLimiter) rejectStream(w http.ResponseWriter, r *http.Request) {
	c.streamWarning.Do(func() {
		c.log.Warn("too many concurrent HTTP/2 requests: rejecting some; raise ulimit -n or LimitNOFILE, "+
			"or set edge.proxies if this address is your load balancer", "from", r.RemoteAddr, "limit", c.limit)
	})
	w.Header().Set("Retry-After", strconv.Itoa(int(tooManyRetry.Seconds())))
	w.WriteHeader(http.StatusServiceUnavailable) // a body would keep the stream until the client reads it
}
