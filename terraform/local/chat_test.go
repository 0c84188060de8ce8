package local

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/miekg/dns"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/powerdnstest"
	"github.com/parley-chat/parley/region/event"
)

// sharedName is the default of the variable zone.
const sharedName = "chat.parley.test"

// message is what the clients saw of one message.
type message struct {
	from, text         string
	sent, acknowledged time.Time
	received           map[string]time.Time // by user
}

// chat is a room whose members find their regions through PowerDNS, and record what they see.
type chat struct {
	w        *world
	resolver *powerdnstest.Server
	room     event.Conv

	talking sync.WaitGroup
	end     chan struct{} // closed to stop talking

	mu       sync.Mutex
	messages map[string]*message // by text
}

// connect signs a user in at the shared name, from a network.
func (c *chat) connect(name, network string) *client.Client {
	t := c.w.t
	t.Helper()
	secret, err := auth.ReadSecret(c.w.path("secret"))
	require.NoError(t, err)
	token, err := auth.Issue(auth.Key{Secret: secret}, name, "", time.Now().Add(time.Hour))
	require.NoError(t, err)

	user, err := client.New(client.Config{
		URLs:       []string{"http://" + sharedName + ":8080"},
		Token:      client.StaticToken(token),
		MaxBackoff: time.Second,
		Dial: func(ctx context.Context, _, address string) (net.Conn, error) {
			return c.dial(ctx, network, address)
		},
		Handlers: client.Handlers{
			Event:     func(e *event.Event) { c.receive(name, e) },
			Violation: func(v client.Violation) { t.Errorf("%s: %s", name, v) },
		},
	})
	require.NoError(t, err)
	t.Cleanup(user.Close)
	return user
}

// dial connects to an address, and resolves its name through PowerDNS for a client's network.
func (c *chat) dial(ctx context.Context, network, address string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}

	if net.ParseIP(host) == nil {
		found, err := c.resolver.Lookup(ctx, host, network, dns.TypeA)
		if err != nil {
			return nil, err
		}
		if len(found) == 0 {
			return nil, fmt.Errorf("%s has no address", host)
		}
		host = found[0]
	}
	return new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort(host, port))
}

// receive records that a user has received an event.
func (c *chat) receive(name string, e *event.Event) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if m := c.messages[e.Text]; m != nil && e.Kind == event.KindMessage {
		m.received[name] = time.Now()
	}
}

// expectHome waits until a region serves a user.
func (c *chat) expectHome(user *client.Client, region string) {
	c.w.t.Helper()
	require.EventuallyWithT(c.w.t, func(t *assert.CollectT) {
		welcome, err := user.Connected(c.w.t.Context())
		require.NoError(t, err)
		require.Equal(t, region, welcome.Home)
	}, time.Minute, 100*time.Millisecond)
}

// talk waits until a user is in the room, and then has them send ten messages a second until c.end is closed.
func (c *chat) talk(name string, user *client.Client) {
	t := c.w.t
	t.Helper()
	require.EventuallyWithT(t, func(collect *assert.CollectT) {
		_, err := user.History(t.Context(), wire.History{Conv: c.room, Limit: 1})
		require.NoError(collect, err)
	}, time.Minute, 100*time.Millisecond)

	c.talking.Go(func() {
		pause := time.NewTicker(100 * time.Millisecond)
		defer pause.Stop()
		for n := 0; ; n++ {
			c.send(name, user, fmt.Sprint(name, " ", n))
			select {
			case <-pause.C:
			case <-c.end:
				return
			case <-t.Context().Done():
				return
			}
		}
	})
}

// send sends a message, and records how long that took. The client retries until a region has accepted it.
func (c *chat) send(name string, user *client.Client, text string) {
	t := c.w.t
	m := &message{from: name, text: text, sent: time.Now(), received: make(map[string]time.Time)}
	c.mu.Lock()
	c.messages[text] = m
	c.mu.Unlock()

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	_, err := user.Send(ctx, wire.Send{Conv: c.room, Kind: event.KindMessage, Key: text, Text: text})
	if err != nil && t.Context().Err() == nil {
		t.Errorf("%s: %v", text, err)
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	m.acknowledged = time.Now()
}

// each calls a function, under the lock, for the acknowledged messages of some senders.
func (c *chat) each(visit func(*message), senders ...string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, m := range c.messages {
		if !m.acknowledged.IsZero() && slices.Contains(senders, m.from) {
			visit(m)
		}
	}
}

// count returns how many messages of a sender were acknowledged.
func (c *chat) count(sender string) (n int) {
	c.each(func(*message) { n++ }, sender)
	return n
}

// awaitMore waits until a number of further messages of a sender were acknowledged.
func (c *chat) awaitMore(sender string, n int) {
	c.w.t.Helper()
	want := c.count(sender) + n
	require.Eventually(c.w.t, func() bool { return c.count(sender) >= want }, 2*time.Minute, 100*time.Millisecond)
}

// longestWait returns the longest time that some senders have waited for an acknowledgment that came after a time.
func (c *chat) longestWait(after time.Time, senders ...string) (longest time.Duration) {
	c.each(func(m *message) {
		if m.acknowledged.After(after) {
			longest = max(longest, m.acknowledged.Sub(m.sent))
		}
	}, senders...)
	return longest
}

// slowestDelivery returns the longest time from sending to receiving, of the deliveries of some senders' messages
// before a time.
func (c *chat) slowestDelivery(before time.Time, senders ...string) (slowest time.Duration) {
	c.each(func(m *message) {
		for _, at := range m.received {
			if at.Before(before) {
				slowest = max(slowest, at.Sub(m.sent))
			}
		}
	}, senders...)
	return slowest
}
