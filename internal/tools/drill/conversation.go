package drill

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/event"
)

const (
	// perRegion is the number of users in each region.
	perRegion = 2
	// roomCount is the number of rooms. All users are in each of them.
	roomCount = 3
)

// user is a user who writes in all rooms, and checks what arrives.
type user struct {
	name, region string
	client       *client.Client
	latest       map[messageStream]int // number of the latest message from each sender; owned by the client's goroutine
	welcomedAt   time.Duration         // when its latest session began; owned by the client's goroutine
}

// receipt is the arrival of a message at one user.
type receipt struct {
	at         time.Duration
	welcomedAt time.Duration // when the session began that received it
}

// messageStream identifies the messages that arrive in the order in which they were sent.
type messageStream struct {
	conv         event.Conv
	from, origin string
}

// message is a message that was sent.
type message struct {
	conv       event.Conv
	from       *user
	number     int // increases with each message of the talker
	sentAt     time.Duration
	answeredAt time.Duration // 0 while there is no answer
	isRefused  bool
	arrivedAt  time.Duration // the latest arrival
	receivedBy map[string]receipt
	key        string      // idempotency key of the received event
	stamp      event.Stamp // of the received event
}

// conversation is the talk of all users.
type conversation struct {
	users []*user
	rooms []event.Conv
	began time.Time

	belongings []*belongings // of each fault

	mu         sync.Mutex
	messages   []*message
	byKey      map[string]*message // by the sender's name and number
	violations []string
	newUsers   []newUser
	changed    chan struct{} // closed and replaced when a message was answered or has arrived
}

// newConversation connects users of all regions and creates their rooms.
func newConversation(ctx context.Context, w *world) (*conversation, error) {
	c := &conversation{byKey: make(map[string]*message), changed: make(chan struct{}), began: time.Now()}
	var names []string
	for _, r := range w.regions {
		for i, nodes := range w.nodesOfUsers(r) {
			t := &user{
				name:   fmt.Sprintf("%s-user-%d", r.name, i+1),
				region: r.name,
				latest: make(map[messageStream]int),
			}
			var err error
			if t.client, err = w.connect(t.name, r.name, []*region{nodes}, true, client.Handlers{
				State:     func(client.State) { t.welcomedAt = time.Since(c.began) },
				Event:     func(e *event.Event) { c.received(t, e) },
				Violation: func(v client.Violation) { c.addViolation("%s received %s", t.name, v) },
			}); err != nil {
				return c, err
			}

			c.users, names = append(c.users, t), append(names, t.name)
			if _, err := t.client.Connected(ctx); err != nil {
				return c, fmt.Errorf("%s: %w", t.name, err)
			}
		}
	}

	for i := range roomCount {
		room, err := c.users[i%len(c.users)].client.Create(ctx, wire.Create{
			Kind:    event.ConvRoom,
			Name:    fmt.Sprint("room ", i+1),
			Members: names,
		})
		if err != nil {
			return c, err
		}
		c.rooms = append(c.rooms, room.ID)

		for _, t := range c.users {
			for {
				_, err := t.client.Info(ctx, room.ID)
				if err == nil {
					break
				}
				if !retry.Sleep(ctx, 20*time.Millisecond) { // until the room has reached the user's region
					return c, err
				}
			}
		}
	}

	return c, nil
}

// nodesOfUsers returns, for each user of a region, its nodes in the order in which the user tries them.
func (w *world) nodesOfUsers(r *region) (all []*region) {
	if w.usersPerNode == 0 {
		return slices.Repeat([]*region{r}, perRegion)
	}
	for _, n := range r.nodes {
		all = append(all, r.startingAt(n))
	}
	return slices.Repeat(all, w.usersPerNode)
}

// startingAt returns the region's nodes, beginning with one of them, or with the first if n is nil.
func (r *region) startingAt(n *node) *region {
	first := max(0, slices.Index(r.nodes, n))
	return &region{nodes: slices.Concat(r.nodes[first:], r.nodes[:first])}
}

// sendMessages sends messages at a rate per second, from random users in random rooms, until ctx ends. Only one call
// may run.
func (c *conversation) sendMessages(ctx context.Context, rate float64, random *rand.Rand) {
	tick := time.NewTicker(time.Duration(float64(time.Second) / rate))
	defer tick.Stop()

	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}

		t := c.users[random.IntN(len(c.users))]
		number := len(c.messages) + 1 // only this goroutine appends to them
		m := &message{
			conv: c.rooms[random.IntN(len(c.rooms))], from: t, number: number, sentAt: time.Since(c.began),
			receivedBy: make(map[string]receipt),
		}

		c.mu.Lock()
		c.messages = append(c.messages, m)
		c.byKey[t.name+" "+strconv.Itoa(number)] = m
		c.mu.Unlock()

		frame := wire.Send{Conv: m.conv, Kind: event.KindMessage, Text: strconv.Itoa(number)}
		err := t.client.Post(frame, func(_ *wire.Sent, err error) {
			if errors.Is(err, client.ErrClosed) {
				return
			}
			c.update(func() {
				m.answeredAt = time.Since(c.began)
				m.isRefused = err != nil
				if m.isRefused {
					c.violations = append(c.violations, fmt.Sprintf("message %d from %s was rejected: %v",
						number, t.name, err))
				}
			})
		})
		if err != nil {
			c.addViolation("message %d from %s could not be sent: %v", number, t.name, err)
		}
	}
}

// received records an event that a user received.
func (c *conversation) received(t *user, e *event.Event) {
	if e.Kind != event.KindMessage {
		return
	}
	number, err := strconv.Atoi(e.Text)
	if err != nil {
		c.addViolation("%s received an unknown message %q", t.name, e.Text)
		return
	}

	from := messageStream{e.Conv, e.From, e.Origin}
	last := t.latest[from]
	if number < last {
		c.addViolation("%s received message %d from %s after message %d", t.name, number, e.From, last)
	}
	t.latest[from] = number

	c.update(func() {
		m := c.byKey[e.From+" "+e.Text]
		switch {
		case m == nil || m.conv != e.Conv:
			c.violations = append(c.violations, fmt.Sprintf(
				"%s received message %d from %s, which was not sent to that room", t.name, number, e.From))
		case m.isReceivedBy(t) && (number == last || e.Key != m.key): // two regions may accept it, under one key
			c.violations = append(c.violations, fmt.Sprintf("%s received message %d from %s twice",
				t.name, number, e.From))
		default:
			m.key, m.stamp, m.arrivedAt = e.Key, e.Stamp, time.Since(c.began)
			m.receivedBy[t.name] = receipt{at: m.arrivedAt, welcomedAt: t.welcomedAt}
		}
	})
}

// update changes the records, and wakes the waiting goroutines.
func (c *conversation) update(change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change()
	close(c.changed)
	c.changed = make(chan struct{})
}

func (c *conversation) addViolation(format string, args ...any) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.violations = append(c.violations, fmt.Sprintf(format, args...))
}

// waitFor waits until done returns true for all messages so far. It returns false if ctx ends first.
func (c *conversation) waitFor(ctx context.Context, done func(*message) bool) bool {
	c.mu.Lock()
	pending := c.messages[:len(c.messages):len(c.messages)]
	c.mu.Unlock()

	for {
		c.mu.Lock()
		for len(pending) > 0 && done(pending[0]) {
			pending = pending[1:]
		}
		changed := c.changed
		c.mu.Unlock()

		if len(pending) == 0 {
			return true
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return false
		}
	}
}

func (m *message) isAnswered() bool { return m.answeredAt > 0 }

func (m *message) isAcknowledged() bool { return m.isAnswered() && !m.isRefused }

func (m *message) isReceivedBy(t *user) bool {
	_, ok := m.receivedBy[t.name]
	return ok
}

func (c *conversation) close() {
	for _, t := range c.users {
		t.client.Close()
	}
}
