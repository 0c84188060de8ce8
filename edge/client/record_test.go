package client

import (
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/event"
)

const (
	east = "us-east.1"
	west = "eu-west.1"
)

var (
	convA = event.Conv{0xaa, 15: 1}
	convB = event.Conv{0xbb, 15: 2}
)

// record collects the calls of the handlers.
type record struct {
	mu         sync.Mutex
	events     []*event.Event
	states     []State
	violations []Violation
	notices    []wire.ServerFrame
}

func add[T any](r *record, list *[]T) func(T) {
	return func(v T) {
		r.mu.Lock()
		defer r.mu.Unlock()
		*list = append(*list, v)
	}
}

// ids returns the events received, as "us-east.1/1".
func (r *record) ids() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	out := []string{}
	for _, e := range r.events {
		out = append(out, e.ID().String())
	}
	return out
}

// kinds returns the kinds of the violations reported.
func (r *record) kinds() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	out := []string{}
	for _, v := range r.violations {
		out = append(out, v.Kind)
	}
	return out
}

// play runs a script in virtual time, with a client that waits from half a second to one and a half between
// connections.
func play(t *testing.T, change func(*Config), script func(*testing.T, *server, *Client, *record)) {
	t.Helper()
	clocktest.Bubble(t, func(t *testing.T) {
		// Since Go 1.27, the server's connections linger for half a second if a request's body wasn't read.
		t.Cleanup(func() {
			time.Sleep(time.Second) // virtual time
		})
		s, r := newServer(t), &record{}
		cfg := Config{
			URLs:  []string{"http://us-east.test:8080"},
			Token: StaticToken("secret"),
			Dial:  s.dial,
			Handlers: Handlers{Event: add(r, &r.events), State: add(r, &r.states),
				Violation: add(r, &r.violations), Notice: add(r, &r.notices)},
			MinBackoff: time.Second,
			MaxBackoff: time.Second,
		}
		if change != nil {
			change(&cfg)
		}
		c, err := New(cfg)
		require.NoError(t, err)
		t.Cleanup(c.Close)
		script(t, s, c, r)
	})
}

func holding(cursors map[event.Conv]event.Cursor) func(*Config) {
	return func(cfg *Config) { cfg.Cursors = cursors }
}

// cursor returns a cursor with the origins west and east.
func cursor(w, e uint64) event.Cursor { return event.Cursor(nil).With(west, w).With(east, e) }

func about(conv event.Conv, head event.Cursor) *wire.Conversation {
	return &wire.Conversation{ID: conv, Kind: event.ConvRoom, Name: "room", MemberCount: 2, Head: head}
}

func listing(list ...*wire.Conversation) wire.Welcome { return wire.Welcome{Conversations: list} }

// ev returns an event whose stamp increases with its seq.
func ev(conv event.Conv, origin string, seq uint64) *event.Event {
	return &event.Event{Conv: conv, Origin: origin, Seq: seq, Stamp: event.Stamp{TS: int64(seq) * 10}, From: "bob",
		Key: event.ID{Origin: origin, Seq: seq}.String(), Kind: event.KindMessage, Text: "hi"}
}

func frames(events ...*event.Event) []wire.ServerFrame {
	out := make([]wire.ServerFrame, len(events))
	for i, e := range events {
		out[i] = &wire.Event{Event: e}
	}
	return out
}

// run returns the events from..to of one origin.
func run(conv event.Conv, origin string, from, to uint64) (events []*event.Event) {
	for seq := from; seq <= to; seq++ {
		events = append(events, ev(conv, origin, seq))
	}
	return events
}
