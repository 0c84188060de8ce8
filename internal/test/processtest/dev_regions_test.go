package processtest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/tools/dev"
	"github.com/parley-chat/parley/region/event"
)

// devProcess is a parley dev in a separate process.
type devProcess struct {
	t       testing.TB
	args    []string
	process *process
	dev.Info
	secret    []byte
	connected int // number of users so far
}

// startDev starts parley dev, and waits until every region can send to every other one.
//
// A test whose regions have several nodes must not be parallel. Their one process gets no more CPU time than any single
// node of another test, which on a busy machine is too little for their heartbeats, so the shards lose their leaders.
func startDev(t testing.TB, args ...string) *devProcess {
	t.Helper()
	d := &devProcess{t: t, args: args}
	d.start()
	return d
}

func (d *devProcess) start() {
	d.t.Helper()
	file := filepath.Join(d.t.TempDir(), "ready.json")
	p := launch(d.t, program(d.t, append([]string{"dev", "--port", "0", "--ready-file", file}, d.args...)...))
	d.process = p
	d.t.Cleanup(func() {
		d.end(os.Interrupt) // so that it removes its temporary files
		if d.t.Failed() {
			d.t.Logf("the log of parley dev:\n%s", p.log)
		}
	})

	_, err := p.readLine("Ctrl-C")
	require.NoError(d.t, err)

	data, err := os.ReadFile(file)
	require.NoError(d.t, err)
	require.NoError(d.t, json.Unmarshal(data, &d.Info))
	d.secret, err = auth.ReadSecret(d.SecretFile)
	require.NoError(d.t, err)
}

// end sends a signal, and waits for the process to end.
func (d *devProcess) end(s os.Signal) {
	defer endAfter(d.process.Cmd)()
	d.process.end(s)
}

// admin changes the emulated network through a node.
func (d *devProcess) admin(change admin.WANChange) {
	d.t.Helper()
	require.NoError(d.t, adminAt(d.Regions[0].Nodes[0].Admin).ChangeWAN(d.t.Context(), change))
}

// testUser is a client that records everything it receives.
type testUser struct {
	*client.Client
	t    testing.TB
	name string

	notices chan wire.ServerFrame

	mu     sync.Mutex
	heard  map[event.Conv][]*event.Event
	delays []time.Duration
	news   chan struct{} // closed at the next event
	lost   time.Time     // when the connection was lost
	away   time.Duration // the longest time without a connection
}

// state records how long the user is without a connection.
func (p *testUser) state(s client.State) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case s.Welcome == nil && p.lost.IsZero():
		p.lost = time.Now()
		p.t.Logf("%s is disconnected: %v", p.name, s.Err)
	case s.Welcome != nil && !p.lost.IsZero():
		p.away, p.lost = max(p.away, time.Since(p.lost)), time.Time{}
	}
}

// connect signs a user in at a region, each one at the next node. Their home is the first region where they sign in.
func (d *devProcess) connect(region int, name string) *testUser {
	d.t.Helper()
	nodes := d.Regions[region].Nodes
	node := (d.connected + d.connected/len(d.Regions)) % len(nodes)
	d.connected++
	return connect(d.t, d.secret, name, "", nodes[node].URL)
}

// connect signs a user in at the first of some nodes that accepts them.
func connect(t testing.TB, secret []byte, name, home string, urls ...string) *testUser {
	t.Helper()
	return resume(t, secret, name, home, nil, urls...)
}

// resume is connect for a user with cursors.
func resume(t testing.TB, secret []byte, name, home string, seen map[event.Conv]event.Cursor, urls ...string) *testUser {
	t.Helper()
	p := begin(t, secret, name, home, seen, urls...)
	_, err := p.Connected(t.Context())
	require.NoError(t, err)
	return p
}

// begin is resume without waiting for the connection.
func begin(t testing.TB, secret []byte, name, home string, seen map[event.Conv]event.Cursor, urls ...string) *testUser {
	t.Helper()
	return enter(t, secret, name, home, client.Config{URLs: urls, Cursors: seen})
}

// enter is begin with a given configuration of the client.
func enter(t testing.TB, secret []byte, name, home string, cfg client.Config) *testUser {
	t.Helper()
	token, err := auth.Issue(auth.Key{Secret: secret}, name, home, time.Now().Add(time.Hour))
	require.NoError(t, err)
	p := &testUser{
		t: t, name: name, notices: make(chan wire.ServerFrame, 1000), heard: make(map[event.Conv][]*event.Event), news: make(chan struct{}),
	}
	cfg.Token, cfg.MinBackoff, cfg.MaxBackoff = client.StaticToken(token), 10*time.Millisecond, 200*time.Millisecond
	cfg.Handlers = client.Handlers{
		Event:     p.onEvent,
		State:     p.state,
		Notice:    p.notice,
		Violation: func(v client.Violation) { t.Errorf("%s: %s", name, v) },
	}
	p.Client, err = client.New(cfg)
	require.NoError(t, err)
	t.Cleanup(p.Close)
	return p
}

// notice records a notice for sees and similar functions.
func (p *testUser) notice(f wire.ServerFrame) {
	select {
	case p.notices <- f:
	default:
		p.t.Errorf("%s has read none of 1000 notices", p.name)
	}
}

func (p *testUser) onEvent(e *event.Event) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.heard[e.Conv] = append(p.heard[e.Conv], e)
	p.delays = append(p.delays, time.Since(time.UnixMilli(e.Stamp.TS)))
	close(p.news)
	p.news = make(chan struct{})
}

// waitFor waits until the user has received n events of conv, and returns them. It allows patience between two
// events.
func (p *testUser) waitFor(conv event.Conv, n int) []*event.Event {
	p.t.Helper()
	for {
		p.mu.Lock()
		heard, news := p.heard[conv], p.news
		p.mu.Unlock()
		if len(heard) >= n {
			return heard
		}
		awaitClosed(p.t, news, fmt.Sprintf("%s hears event %d of %d in %s", p.name, len(heard)+1, n, conv))
	}
}

// say posts a message, and waits until it is acknowledged.
func (p *testUser) say(conv event.Conv, text string) *wire.Sent {
	p.t.Helper()
	sent, err := p.Send(p.t.Context(), wire.Send{Conv: conv, Kind: event.KindMessage, Text: text})
	require.NoError(p.t, err)
	return sent
}

// pages returns the whole conversation as the bytes of all its pages, from the user's region.
func (p *testUser) pages(conv event.Conv) []byte {
	p.t.Helper()
	var (
		all  []byte
		seen event.Cursor
	)
	for more := true; more; {
		page := p.pageAfter(conv, seen)
		for _, e := range page.Events {
			require.Equal(p.t, seen.Get(e.Origin)+1, e.Seq, "a hole in what %s is told", p.name)
			seen = seen.With(e.Origin, e.Seq)
		}
		more = page.More
		page.Re, page.More = 0, false
		all = wire.AppendServer(all, page)
	}
	return all
}

// pageAfter returns the next page of a conversation. It repeats the request if the connection is lost: on a busy
// machine, a node can miss its shards' leaders for long enough to send its clients away.
func (p *testUser) pageAfter(conv event.Conv, seen event.Cursor) *wire.Page {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.t.Context(), patience)
	defer cancel()
	for {
		page, err := p.History(ctx, wire.History{Conv: conv, Onward: true, After: seen, Limit: wire.MaxPage})
		if !errors.Is(err, client.ErrUnanswered) || ctx.Err() != nil {
			require.NoError(p.t, err)
			return page
		}
	}
}
