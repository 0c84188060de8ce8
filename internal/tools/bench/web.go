package bench

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// The web client's timing, from signals.mjs, marks.mjs and connection.mjs.
const (
	typingInterval = 3 * time.Second
	markDelay      = time.Second
	// The intervals between the heartbeats for a visible and a hidden page.
	visibleHeartbeat, hiddenHeartbeat = 15 * time.Second, time.Minute
	// A connection begins with pings that measure the node's clock.
	firstPings        = 2
	firstPingInterval = 400 * time.Millisecond
)

// typingSignals is how many signals precede a message, and typingLead is how early the last one is sent.
const typingSignals, typingLead = 3, time.Second

// Web is a load of messages in rooms that every member has open in the web client. Besides messages, the clients send
// typing signals, read marks and pings, and watch each other's presence.
type Web struct {
	Rooms

	// Accounts is how many of the first users have Accounts, so that each sign-in loads their first screen.
	Accounts int
	// ReconnectEvery is the average time between two reconnects of a client; 0 for never. Each connection goes to the
	// next endpoint of the client's region, as behind a load balancer.
	ReconnectEvery time.Duration
	// IsHalfHidden hides half of the pages in each region. They send no read marks, and their users are away.
	IsHalfHidden bool
}

// Run checks and times messages as Rooms does. It also times the reconnects.
func (o *Web) Run(ctx context.Context, p *Parley) (*Result, error) {
	return newWebService(p, o).run(ctx)
}

// webService is Parley with web clients.
type webService struct {
	*Browsers

	load           Web
	pages          []*page // room after room
	reconnectTimes *Latencies
}

func newWebService(p *Parley, load *Web) *webService {
	s := &webService{Browsers: NewBrowsers(p), load: *load, reconnectTimes: newLatencies()}
	s.load.whileSending = s.typeAndReconnect
	return s
}

func (s *webService) run(ctx context.Context) (*Result, error) {
	result, err := s.load.Rooms.Run(ctx, s)
	if err != nil {
		return nil, err
	}
	result.Reconnects = s.reconnectTimes.Total()
	return result, nil
}

// Connect implements Service.
func (s *webService) Connect(
	ctx context.Context, endpoint int, user string, receive func([]byte), failed func(error),
) (Conn, error) {
	regions := max(len(s.load.Regions), 1)
	next := endpoint
	p := newPage(func(ctx context.Context) (*parleyConn, error) {
		defer func() { next += regions }()
		return s.dial(ctx, next, user, receive, failed)
	})
	p.isHidden = s.load.IsHalfHidden && endpoint/regions%2 == 1

	c, err := p.connect(ctx)
	if err != nil {
		return nil, err
	}

	if endpoint < s.load.Accounts {
		err = s.Browsers.load(ctx, c, openRoom{})
	} else {
		_, _, err = s.signIn(c, openRoom{})
	}
	if err != nil {
		return nil, err
	}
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
		conns = append(conns, p.conn.Load())
		users = append(users, p.conn.Load().user)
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

func (s *webService) typeAndReconnect(ctx context.Context, begin time.Time) error {
	both, ctx := errgroup.WithContext(ctx)
	both.Go(func() error { return s.typeAhead(ctx, begin) })
	if s.load.ReconnectEvery > 0 {
		rate := float64(len(s.pages)) / s.load.ReconnectEvery.Seconds()
		both.Go(func() error { return s.reconnectAtRate(ctx, s.pages, begin, rate) })
	}
	return both.Wait()
}

// typeAhead sends typing signals for the senders of upcoming messages. To keep the load steady, it skips the signals
// from before the run, and sends those for messages after its end.
func (s *webService) typeAhead(ctx context.Context, begin time.Time) error {
	rate := typingSignals * s.load.Rate
	begin = dueAt(begin, 2*rate, 1) // so that no signal coincides with a message
	return callAtRate(ctx, begin, rate, typingSignals*s.load.messages(), func(i int) error {
		lead := typingLead.Seconds() + float64(i%typingSignals)*typingInterval.Seconds()
		p := s.pages[s.load.sender(i/typingSignals+int(lead*s.load.Rate))]
		return p.post(wire.AppendClient(nil, &wire.Typing{Conv: p.room.id}))
	})
}

// reconnectAtRate reconnects pages in a random order, for the load's duration.
func (s *webService) reconnectAtRate(ctx context.Context, pages []*page, begin time.Time, rate float64) error {
	begin = dueAt(begin, 4*rate, 1) // so that an equal rate of messages doesn't coincide with it
	order := rand.Perm(len(pages))  //nolint:gosec // not a secret

	all, ctx := errgroup.WithContext(ctx)
	all.Go(func() error {
		return callAtRate(ctx, begin, rate, int(rate*s.load.Duration.Seconds()), func(i int) error {
			all.Go(func() error {
				due := dueAt(begin, rate, i)
				p := pages[order[i%len(order)]]
				if err := p.reconnect(ctx, s.Browsers); err != nil {
					return err
				}
				s.reconnectTimes.record(due.Sub(begin), time.Since(due))
				return s.fetchAfterWelcome(ctx, p.conn.Load())
			})
			return nil
		})
	})
	return all.Wait()
}
