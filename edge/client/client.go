package client

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// ErrClosed means that the client has been closed.
var ErrClosed = errors.New("client closed")

// Client is a connection to Parley that reconnects automatically. Its methods are safe for concurrent use.
type Client struct {
	cfg       Config
	ctx       context.Context // ends with Close, or when the client gives up
	cancel    context.CancelCauseFunc
	done      chan struct{} // closed when all goroutines have ended
	wake      chan struct{} // wakes the writer; has room for one signal
	retry     chan struct{} // ends the wait for the next connection; has room for one signal
	posted    chan struct{} // shortens that wait; has room for one signal
	endpoints *endpointList
	dialer    nodeDialer // unless Config.Dial is set

	// Owned by the goroutine of run.
	dialPatience       time.Duration // the next connection's dial timeout; doubles when it expires
	handshakes         handshakes
	refusedToken       string         // the token that the server has refused
	refusal            error          // why the server has refused it
	user               string         // this user, as the server knows them
	tasks              []*catchUpTask // waiting tasks
	taskRequests       int            // number of unanswered requests of tasks
	stalledRequests    int            // how many of them are for stalled conversations
	hasConnectedBefore bool           // an earlier connection had a welcome, perhaps in an earlier client
	isListed           bool           // all conversations are listed on this connection
	isIncomplete       bool           // this connection lacks the conversations of a part of the region

	ids    atomic.Uint64
	runner atomic.Value // the goroutineID of run
	// arrivingAt is when the latest part of an incomplete frame arrived; nil between frames.
	arrivingAt atomic.Pointer[time.Time]

	mu       sync.Mutex
	identity identity
	welcome  *wire.Welcome // of the current connection, or nil
	lastErr  error         // why there is no connection
	online   chan struct{} // closed when there is a connection
	queue    queue
	waits    waits
	watched  map[string]struct{}      // watched users; restored in the next session
	marked   map[event.Conv]wire.Mark // read marks that the server has not confirmed yet
	isAway   bool                     // as in the latest Ping
	patience time.Duration            // how long a probe may take: see minPatience
	// answeredAt is when the latest request ended or advanced, or the first welcome arrived: see LastProgress.
	answeredAt time.Time
	// recordHandlers are the callbacks registered with OnRecordsChanged.
	recordHandlers map[uint64]func(*wire.RecordsChanged)
	// Only the goroutine of run changes convs, and delivered, isStartKnown and hasLeft of each conversation. It holds
	// mu to write them, but not to read them.
	convs map[event.Conv]*conversation
	// These fields are locked in the same way as convs.
	startPoint startPoint
	handling   *event.Event // the event that Handlers.Event is receiving, or nil
	copies     copyFilter
}

// New starts a client. It connects in the background. Close ends it.
func New(cfg Config) (*Client, error) {
	if err := cfg.setDefaults(); err != nil {
		return nil, err
	}

	c := &Client{
		cfg:       cfg,
		done:      make(chan struct{}),
		wake:      make(chan struct{}, 1),
		retry:     make(chan struct{}, 1),
		posted:    make(chan struct{}, 1),
		endpoints: newEndpointList(cfg.URLs),
		online:    make(chan struct{}),
		queue:     newQueue(),
		convs:     make(map[event.Conv]*conversation),
		watched:   make(map[string]struct{}),
		marked:    make(map[event.Conv]wire.Mark),

		recordHandlers: make(map[uint64]func(*wire.RecordsChanged)),

		patience: minPatience, dialPatience: minPatience,
		handshakes: handshakes{patience: handshakeTimeout, needsStream: make(map[string]bool)},
	}
	c.restore(cfg.Cursors, cfg.Resume)
	c.ctx, c.cancel = context.WithCancelCause(context.Background())
	if cfg.HandlersFor != nil {
		c.cfg.Handlers = cfg.HandlersFor(c)
	}

	go c.run()
	return c, nil
}

// Close ends the client and waits for its goroutines. Unanswered requests fail with ErrClosed. In a handler, Close
// returns at once: handlers may still receive the rest of the current frame, and Done reports the end.
func (c *Client) Close() {
	c.cancel(ErrClosed)
	if !c.isInHandler() {
		<-c.done
	}
}

// Done returns a channel that is closed when the client has ended: it was closed, the server has refused its token
// repeatedly, or the token is another user's.
func (c *Client) Done() <-chan struct{} { return c.done }

// Err returns the reason why the client has ended. It is valid after Done is closed.
func (c *Client) Err() error { return context.Cause(c.ctx) }

// Connected waits until there is a connection and Handlers have been called for it. It returns the server's welcome.
// If ctx ends first, the error also wraps the reason why the latest attempt failed.
func (c *Client) Connected(ctx context.Context) (*wire.Welcome, error) {
	for {
		c.mu.Lock()
		welcome := c.welcome
		online := c.online
		c.mu.Unlock()
		if welcome != nil {
			return welcome, nil
		}
		if c.isInHandler() {
			return nil, ErrInHandler
		}

		select {
		case <-online:
		case <-c.ctx.Done():
			return nil, context.Cause(c.ctx)
		case <-ctx.Done():
			return nil, c.withLastError(ctx.Err())
		}
	}
}

// withLastError adds the reason why there is no connection to err, if one is known.
func (c *Client) withLastError(err error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.lastErr == nil {
		return err
	}
	return fmt.Errorf("%w: %w", err, c.lastErr)
}

// RetryNow ends the delay in State.Retry, so that the client tries to connect at once. It does nothing while the
// client is connected or connecting. Call it when a user asks for it: calls in a loop would defeat the backoff.
func (c *Client) RetryNow() {
	select {
	case c.retry <- struct{}{}:
	default:
	}
}

// Cursors returns the cursors of the events that were delivered, by conversation, for Config.Cursors. In
// Handlers.Event they exclude the event that is being handled. Prefer ResumeState, which also covers new conversations.
func (c *Client) Cursors() map[event.Conv]event.Cursor {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.cursorsLocked()
}

func (c *Client) cursorsLocked() map[event.Conv]event.Cursor {
	out := make(map[event.Conv]event.Cursor, len(c.convs))
	for conv, s := range c.convs {
		if s.isStartKnown && !s.hasLeft {
			out[conv] = s.delivered
		}
	}
	return out
}

// selectNode selects the node for the next connection, after a connection has ended. It reports whether all nodes have
// failed, as endpointList.recordFailure does.
func (c *Client) selectNode(end connectionEnd) (isRoundOver bool) {
	if end.lasted > 0 {
		c.endpoints.recordConnection(end.lasted)
	}

	switch {
	case end.lasted == 0 || errors.Is(end.err, errSilent):
		c.dialer.avoidLatest()
		return c.endpoints.recordFailure()
	case end.mustLeave:
		c.endpoints.leaveRegion()
	case end.isSentAway:
		c.dialer.avoidLatest()
		c.endpoints.skipNode()
	}
	return false
}

// waitToReconnect waits before the next connection. A new message shortens the pause to MinBackoff, unless the server
// has asked for it.
func (c *Client) waitToReconnect(pause time.Duration, isRequested bool) {
	shortest := time.Now().Add(min(pause, c.cfg.MinBackoff))
	timer := time.NewTimer(pause)
	defer timer.Stop()

	for {
		select {
		case <-c.posted:
			if !isRequested {
				timer.Reset(time.Until(shortest))
			}
		case <-timer.C:
			return
		case <-c.retry:
			return
		case <-c.ctx.Done():
			return
		}
	}
}

// run makes connections, one after the other, until the client ends.
func (c *Client) run() {
	defer close(c.done)
	c.runner.Store(goroutineID())

	lost := time.Now() // when the latest session ended
	for c.ctx.Err() == nil {
		url, _ := c.endpoints.current()
		end := c.connect(url)
		if c.ctx.Err() != nil {
			break
		}
		if errors.Is(end.err, errUnblocked) {
			delete(c.handshakes.needsStream, url)
		}
		if errors.Is(end.err, errMoving) || errors.Is(end.err, errUnblocked) {
			continue
		}

		outage := time.Duration(0)
		if end.lasted > 0 {
			lost = time.Now()
		}
		if c.selectNode(end) {
			outage = time.Since(lost)
		}
		pause := c.cfg.retryDelay(outage) // soon, as long as there are more URLs to try
		if end.retry > 0 {                // the server spreads the retries of its clients
			pause = end.retry
		}

		c.cfg.Logger.Info("connection lost", "url", url, "err", end.err, "retry", pause)
		c.mu.Lock()
		c.lastErr = end.err
		c.mu.Unlock()

		select {
		case <-c.retry: // discard an earlier call of RetryNow
		default:
		}
		if h := c.cfg.Handlers.State; h != nil {
			h(State{URL: url, Err: end.err, Reason: end.reason, Retry: pause, TokenRefused: end.tokenRefused})
		}

		c.waitToReconnect(pause, end.retry > 0)
	}

	c.mu.Lock()
	unanswered := c.queue.list
	c.queue.list = nil
	c.mu.Unlock()
	for _, r := range unanswered {
		r.fail(context.Cause(c.ctx))
	}
}
