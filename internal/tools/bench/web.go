package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// The web client's timing, from signals.mjs, marks.mjs and connection.mjs.
const (
	typingInterval = 3 * time.Second
	markDelay      = time.Second
	pingInterval   = 15 * time.Second
)

const (
	// typingSignals is how many signals precede a message, and typingLead is how early the last one is sent.
	typingSignals, typingLead = 3, time.Second
	// maxDisplayDelay stands for the differences between devices. Without it, a room's marks would arrive together.
	maxDisplayDelay = 50 * time.Millisecond
)

// Web is a load of messages in rooms that every member has open in the web client. Besides messages, the clients send
// typing signals, read marks and pings, and watch each other's presence.
type Web struct{ Rooms }

// Run checks and times messages as Rooms does.
func (o *Web) Run(ctx context.Context, p *Parley) (*Result, error) {
	browsers := *p
	browsers.offersCompression = true
	service := &webService{Parley: &browsers, load: o.Rooms}
	service.load.whileSending = service.typeAhead
	return service.load.Run(ctx, service)
}

// webService is Parley with web clients.
type webService struct {
	*Parley
	load  Rooms
	pages []*page // room after room
}

// Connect implements Service.
func (s *webService) Connect(
	ctx context.Context, endpoint int, user string, receive func([]byte), failed func(error),
) (Conn, error) {
	c, err := s.dial(ctx, endpoint, user, receive, failed)
	if err != nil {
		return nil, err
	}

	c.hello = wire.Hello{
		Device:         c.keys,
		MergeMarks:     true,
		NoRoomReceipts: true,
		Partial:        true,
		Progress:       true,
		Calls:          true,
	}
	if _, err := c.signIn(nil); err != nil {
		return nil, errors.Join(err, c.Close())
	}

	p := newPage(c)
	go c.read()
	return p, nil
}

// CreateRoom implements Service. It returns when all members have opened the room.
func (s *webService) CreateRoom(ctx context.Context, members []Conn) (string, error) {
	var pages []*page
	var conns []Conn
	var users []string
	for _, m := range members {
		p := m.(*page)
		pages = append(pages, p)
		conns = append(conns, p.conn)
		users = append(users, p.conn.user)
	}
	s.pages = append(s.pages, pages...)

	name, err := s.Parley.CreateRoom(ctx, conns)
	if err != nil {
		return "", err
	}
	room, err := event.ParseConv(name)
	if err != nil {
		return "", err
	}

	var opening errgroup.Group
	for i, p := range pages {
		opening.Go(func() error { return p.open(ctx, room, slices.Concat(users[:i], users[i+1:])) })
	}
	return name, opening.Wait()
}

// typeAhead sends typing signals for the senders of upcoming messages. To keep the load steady, it skips the signals
// from before the run, and sends those for messages after its end.
func (s *webService) typeAhead(ctx context.Context, begin time.Time) error {
	rate := typingSignals * s.load.Rate
	begin = dueAt(begin, 2*rate, 1) // so that no signal coincides with a message
	return callAtRate(ctx, begin, rate, typingSignals*s.load.messages(), func(i int) error {
		lead := typingLead.Seconds() + float64(i%typingSignals)*typingInterval.Seconds()
		p := s.pages[s.load.sender(i/typingSignals+int(lead*s.load.Rate))]
		return p.post(wire.AppendClient(nil, &wire.Typing{Conv: p.room}))
	})
}

// page is a web client with one room on screen.
type page struct {
	conn   *parleyConn
	room   event.Conv
	joined chan struct{} // signaled when the server has announced the room
	unread chan struct{} // signaled by each event
	outbox chan []byte   // unbuffered: senders wait for writeFrames

	mu   sync.Mutex
	seen event.Cursor
}

func newPage(c *parleyConn) *page {
	p := &page{conn: c, joined: make(chan struct{}, 1), unread: make(chan struct{}, 1), outbox: make(chan []byte)}
	c.onConversation = func() { signal(p.joined) }
	c.onEvent = p.see
	return p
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
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	select {
	case <-p.joined:
	case <-ctx.Done():
		return fmt.Errorf("wait for the room of %s: %w", p.conn.user, context.Cause(ctx))
	}

	if len(others) > 0 {
		if _, err := p.conn.ask(ctx, &wire.Watch{ID: 2, Users: others[:min(atOnce, len(others))]}); err != nil {
			return err
		}
	}

	p.room = room
	go func() {
		if err := p.writeFrames(p.conn.write); err != nil {
			_ = p.conn.ws.Close() // the reader reports the failure
		}
	}()
	return nil
}

// see records that an event is on screen. The user's own messages move the read mark too.
func (p *page) see(at position) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.seen = p.seen.With(string(at.origin), at.seq)
	signal(p.unread)
}

// writeFrames writes the outbox, read marks and pings until the connection ends.
func (p *page) writeFrames(write func(frame []byte) error) error {
	pingDue := time.After(rand.N(pingInterval)) //nolint:gosec // not a secret
	var markDue <-chan time.Time
	for {
		var frame []byte
		select {
		case <-p.conn.ended:
			return nil
		case <-p.unread:
			if markDue == nil {
				markDue = time.After(markDelay + rand.N(maxDisplayDelay)) //nolint:gosec // not a secret
			}
			continue
		case <-markDue:
			markDue = nil
			frame = p.markFrame()
		case <-pingDue:
			pingDue = time.After(pingInterval)
			frame = wire.AppendClient(nil, &wire.Ping{ID: firstMessage})
		case frame = <-p.outbox:
		}

		if err := write(frame); err != nil {
			return err
		}
	}
}

func (p *page) markFrame() []byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	return wire.AppendClient(nil, &wire.Mark{Conv: p.room, Upto: p.seen, RoomOnly: true})
}

func (p *page) post(frame []byte) error {
	select {
	case p.outbox <- frame:
		return nil
	case <-p.conn.ended:
		return fmt.Errorf("%s was disconnected", p.conn.user)
	}
}

// Send implements Conn.
func (p *page) Send(room string, text []byte) error {
	return p.post(bytes.Clone(p.conn.sendFrame(room, text)))
}

// Close implements Conn.
func (p *page) Close() error { return p.conn.Close() }
