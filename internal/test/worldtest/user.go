package worldtest

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// User is a client that records what it receives. The test fails if a server violates the protocol.
type User struct {
	*client.Client

	Name string

	world *World

	mu       sync.Mutex
	received []*event.Event
}

// Token returns a token for a user that is valid for a year. home may be "".
func (w *World) Token(user, home string) string {
	w.t.Helper()
	token, err := auth.Issue(w.Key, user, home, time.Now().AddDate(1, 0, 0))
	require.NoError(w.t, err)
	return token
}

// SignIn connects a user to the region, which becomes their home if they are new.
func (r *Region) SignIn(name string) *User {
	w := r.world
	w.t.Helper()
	u := w.Connect(name, client.Config{URLs: r.URLs(), Token: client.StaticToken(w.Token(name, r.Name))})
	ctx, cancel := context.WithTimeout(w.t.Context(), Patience)
	defer cancel()
	_, err := u.Connected(ctx)
	require.NoError(w.t, err, "%s signs in at %s", name, r.Name)
	return u
}

// Connect starts a client on the World's network, and doesn't wait for its connection. cfg needs URLs and a token.
// If it has a Dial function, that must call World.Dial.
func (w *World) Connect(name string, cfg client.Config) *User {
	w.t.Helper()
	u, handle := &User{Name: name, world: w}, cfg.Handlers.Event
	if cfg.Dial == nil {
		cfg.Dial = w.Dial
	}
	cfg.Handlers.Event = func(e *event.Event) {
		u.mu.Lock()
		u.received = append(u.received, e)
		u.mu.Unlock()
		if handle != nil {
			handle(e)
		}
	}
	if cfg.Handlers.Violation == nil {
		cfg.Handlers.Violation = func(v client.Violation) { w.t.Errorf("%s: %v", name, v) }
	}

	var err error
	u.Client, err = client.New(cfg)
	require.NoError(w.t, err)
	w.users = append(w.users, u)
	return u
}

// Received returns the events that the client has received so far, in their order of arrival.
func (u *User) Received() []*event.Event {
	u.mu.Lock()
	defer u.mu.Unlock()
	return slices.Clone(u.received)
}

// do sends a request that must succeed.
func do[Response any](u *User, request func(context.Context) (Response, error)) Response {
	t := u.world.t
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), Patience)
	defer cancel()
	response, err := request(ctx)
	require.NoError(t, err, u.Name)
	return response
}

// CreateRoom creates a private room, and returns when the other members have it too.
func (u *User) CreateRoom(name string, others ...*User) event.Conv {
	u.world.t.Helper()
	create := wire.Create{Kind: event.ConvRoom, Name: name}
	for _, other := range others {
		create.Members = append(create.Members, other.Name)
	}
	room := do(u, func(ctx context.Context) (*wire.Conversation, error) { return u.Create(ctx, create) }).ID
	for _, other := range others {
		u.world.WaitUntil(other.Name+" has the room "+name, func(ctx context.Context) error {
			_, err := other.Info(ctx, room)
			return err
		})
	}
	return room
}

// Say sends a message, and returns its ID.
func (u *User) Say(conv event.Conv, text string) event.ID {
	u.world.t.Helper()
	send := wire.Send{Conv: conv, Kind: event.KindMessage, Text: text}
	return do(u, func(ctx context.Context) (*wire.Sent, error) { return u.Send(ctx, send) }).ID
}

// WaitFor waits until the client has received an event with a text, and returns it.
func (u *User) WaitFor(conv event.Conv, text string) *event.Event {
	u.world.t.Helper()
	var found *event.Event
	u.world.Eventually(fmt.Sprintf("%s receives %q", u.Name, text), func() bool {
		all := u.Received()
		if i := slices.IndexFunc(all, func(e *event.Event) bool { return e.Conv == conv && e.Text == text }); i >= 0 {
			found = all[i]
		}
		return found != nil
	})
	return found
}

// ReadAll returns a conversation's whole history, oldest first.
func (u *User) ReadAll(ctx context.Context, conv event.Conv) (all []*event.Event, err error) {
	for query := (wire.History{Conv: conv, Limit: wire.MaxPage}); ; {
		page, err := u.History(ctx, query)
		if err != nil {
			return nil, err
		}
		all = slices.Concat(page.Events, all)
		if !page.More || len(page.Events) == 0 {
			return all, nil
		}
		query.Before = all[0].ID()
	}
}

// Messages returns the texts of a conversation's messages, oldest first.
func (u *User) Messages(conv event.Conv) []string {
	u.world.t.Helper()
	return messagesIn(do(u, func(ctx context.Context) ([]*event.Event, error) { return u.ReadAll(ctx, conv) }))
}

// WaitForMessages waits until the user's region has a conversation, and Messages would return the texts.
func (u *User) WaitForMessages(conv event.Conv, want ...string) {
	u.world.t.Helper()
	u.world.WaitUntil(fmt.Sprintf("%s reads %q", u.Name, want), func(ctx context.Context) error {
		all, err := u.ReadAll(ctx, conv)
		if err != nil {
			return err
		}
		if texts := messagesIn(all); !slices.Equal(texts, want) {
			return fmt.Errorf("the messages are %q", texts)
		}
		return nil
	})
}

func messagesIn(events []*event.Event) (texts []string) {
	for _, e := range events {
		if e.Kind == event.KindMessage {
			texts = append(texts, e.Text)
		}
	}
	return texts
}
