package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/event"
)

const (
	// maxDisplayDelay stands for the differences between devices. Without it, a room's marks would arrive together.
	maxDisplayDelay = 50 * time.Millisecond
	// outboxSize is how many frames can wait for a reconnect without delaying the frames of other pages.
	outboxSize = 16
)

var (
	isSend    = []byte(`{"t":"send",`)
	errClosed = errors.New("the page was disconnected")
)

// page is a web client with one room on screen.
type page struct {
	dial     func(context.Context) (*parleyConn, error)
	conn     atomic.Pointer[parleyConn]
	room     openRoom // without seen; set by open
	composer composer // owned by the goroutine that sends
	isHidden bool     // it reads nothing, and its user is away

	reconnected    chan struct{} // signaled when a new connection has the first screen
	joined         chan struct{} // signaled when the server has announced the room
	unread         chan struct{} // signaled by each event
	outbox         chan []byte
	ended          chan struct{}
	end            func() // closes ended
	sent           atomic.Int64
	unacknowledged atomic.Int64

	writing sync.Mutex // the turn to write, which a reconnect keeps

	mu   sync.Mutex
	seen event.Cursor
}

func newPage(dial func(context.Context) (*parleyConn, error)) *page {
	p := &page{
		dial:        dial,
		composer:    newComposer(),
		joined:      make(chan struct{}, 1),
		reconnected: make(chan struct{}, 1),
		unread:      make(chan struct{}, 1),
		outbox:      make(chan []byte, outboxSize),
		ended:       make(chan struct{}),
	}
	p.end = sync.OnceFunc(func() { close(p.ended) })
	return p
}

// connect gives the page a new connection, which has not signed in.
func (p *page) connect(ctx context.Context) (*parleyConn, error) {
	c, err := p.dial(ctx)
	if err != nil {
		return nil, err
	}
	c.onConversation = func() { signal(p.joined) }
	c.isHidden = p.isHidden
	c.onEvent = p.see
	c.onSent = func() { p.unacknowledged.Add(-1) }

	p.conn.Store(c)
	select {
	case <-p.ended:
		return nil, errors.Join(errClosed, c.Close())
	default:
		return c, nil
	}
}

// signal fills a channel's buffer, unless it is full.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// open waits until the user's region has the room, watches the other members, and starts to write frames.
func (p *page) open(ctx context.Context, room event.Conv, others []string) error {
	c := p.conn.Load()
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	select {
	case <-p.joined:
	case <-ctx.Done():
		return fmt.Errorf("wait for the room of %s: %w", c.user, context.Cause(ctx))
	}

	if len(others) > 0 {
		if _, err := c.ask(ctx, &wire.Watch{ID: firstRequest, Users: others[:min(atOnce, len(others))]}); err != nil {
			return err
		}
	}

	p.room = openRoom{id: room, others: others}
	if p.isHidden {
		p.outbox <- p.ping()
	}
	go func() {
		defer p.end()
		if err := p.writeFrames(p.write); err != nil {
			_ = p.conn.Load().ws.Close() // the reader reports the failure
		}
	}()
	return nil
}

// reconnect drops the connection, and returns when the next one has the first screen.
func (p *page) reconnect(ctx context.Context, b *Browsers) error {
	p.writing.Lock()
	defer p.writing.Unlock()

	// Unlike the web client, a page doesn't resend messages.
	ctx, cancel := context.WithTimeout(ctx, 10*answerWithin)
	defer cancel()
	if err := retry.Until(ctx, func() (bool, error) { return p.unacknowledged.Load() == 0, nil }); err != nil {
		return fmt.Errorf("wait for an acknowledgment before a reconnect: %w", err)
	}

	old := p.conn.Load()
	_ = old.Close() // as if the network had ended it
	<-old.ended

	return keepConnecting(ctx, func() error {
		c, err := p.connect(ctx)
		if err != nil {
			return err
		}

		room := p.room
		room.seen = p.cursor()
		err = b.load(ctx, c, room)
		if err != nil && c.isReading {
			<-c.ended // its events must precede the next cursor
		}
		if err == nil {
			signal(p.reconnected)
		}
		return err
	})
}

// see records that an event is on screen. The user's own messages move the read mark too.
func (p *page) see(at position) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.seen = p.seen.With(string(at.origin), at.seq)
	if !p.isHidden {
		signal(p.unread)
	}
}

func (p *page) cursor() event.Cursor {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.seen
}

// writeFrames writes the outbox, read marks and pings until the page ends.
func (p *page) writeFrames(write func(frame []byte) error) error {
	pings := 0 // on this connection. The first connection leaves them out
	var pingDue, markDue <-chan time.Time
	for {
		var frame []byte
		select {
		case <-p.ended:
			return nil
		case <-p.unread:
			if markDue == nil {
				markDue = time.After(markDelay + rand.N(maxDisplayDelay)) //nolint:gosec // not a secret
			}
			continue
		case <-markDue:
			markDue = nil
			frame = wire.AppendClient(nil, &wire.Mark{Conv: p.room.id, Upto: p.cursor(), RoomOnly: true})
		case <-p.reconnected:
			pings = 0
			pingDue = time.After(0)
			continue
		case <-pingDue:
			pings++
			pingDue = nextPing(pings)
			frame = p.ping()
		case frame = <-p.outbox:
		}

		if err := write(frame); err != nil {
			return err
		}
	}
}

// nextPing returns when the next ping is due after some on this connection. Only one follows the first pings, to report
// the round trips to the regions. It is sent early, so that it counts toward its reconnect.
func nextPing(sent int) <-chan time.Time {
	if sent > firstPings {
		return nil
	}
	return time.After(firstPingInterval)
}

func (p *page) ping() []byte {
	return wire.AppendClient(nil, &wire.Ping{ID: firstMessage, Away: p.isHidden})
}

// write writes a frame to the current connection, after any reconnect.
func (p *page) write(frame []byte) error {
	p.writing.Lock()
	defer p.writing.Unlock()

	if bytes.HasPrefix(frame, isSend) {
		p.sent.Add(1)
		p.unacknowledged.Add(1)
	}
	return p.conn.Load().write(frame)
}

func (p *page) post(frame []byte) error {
	select {
	case p.outbox <- frame:
		return nil
	case <-p.ended:
		return fmt.Errorf("%s: %w", p.conn.Load().user, errClosed)
	}
}

// Send implements Conn.
func (p *page) Send(room string, text []byte) error {
	return p.post(bytes.Clone(p.composer.sendFrame(room, text)))
}

// Close implements Conn.
func (p *page) Close() error {
	p.end()
	return p.conn.Load().Close()
}
