package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/event"
)

const (
	// maxConversations keeps an account within one welcome.
	maxConversations = 150
	// teamSize is the number of members of an account's rooms.
	teamSize = 10
	// unreadMessages is what every fourth room has.
	unreadMessages = 30
	// preparedAtOnce is how many users create their conversations at the same time.
	preparedAtOnce = 128

	// lastWords end each conversation, and so show that a region has all of it.
	lastWords = "That works for me, so let's go through the rest of it tomorrow morning"
	// The names of the rooms with and without unread messages.
	unreadRoom, readRoom = "busy", "quiet"
)

// Accounts are the conversations of users who have been chatting for a while. Three in five are direct, and the others
// are rooms of ten. Every fourth room has 30 unread messages, and the rest have one message, which everyone has read.
type Accounts struct {
	Users         int
	Conversations int // of each user; 0 for none
}

// Check validates the sizes. usersFlag is the flag that has set Users.
func (a Accounts) Check(usersFlag string) error {
	switch {
	case a.Conversations < 0 || a.Conversations > maxConversations:
		return fmt.Errorf("--conversations %d: want 0 to %d", a.Conversations, maxConversations)
	case a.Conversations > 0 && (a.Users%teamSize != 0 || a.Users <= a.direct()):
		return fmt.Errorf("%s %d: want a multiple of %d above %d with --conversations %d",
			usersFlag, a.Users, teamSize, a.direct(), a.Conversations)
	}
	return nil
}

// direct returns a user's direct conversations. The user starts half of them.
func (a Accounts) direct() int { return a.Conversations * 3 / 10 * 2 }

func (a Accounts) rooms() int { return a.Conversations - a.direct() }

// describeRoom returns the name of each user's nth room, and the number of its messages.
func describeRoom(n int) (name string, messages int) {
	if n%4 == 0 {
		return unreadRoom, unreadMessages
	}
	return readRoom, 1
}

// Messages returns the number of messages in all conversations.
func (a Accounts) Messages() int {
	all := a.Users * a.direct() / 2
	for n := range a.rooms() {
		_, messages := describeRoom(n)
		all += a.Users / teamSize * messages
	}
	return all
}

// Create registers the users at the endpoints with their numbers, and gives them their conversations.
func (a Accounts) Create(ctx context.Context, p *Parley) error {
	if a.Conversations == 0 {
		return nil
	}

	register := func(context.Context, *parleyConn, int, *wire.Welcome) error { return nil }
	for _, step := range []accountStep{register, a.startConversations, a.markRead} {
		all, ctx := errgroup.WithContext(ctx)
		all.SetLimit(preparedAtOnce)
		for i := range a.Users {
			all.Go(func() error { return takeStep(ctx, p, i, step) })
		}
		if err := all.Wait(); err != nil {
			return fmt.Errorf("create the accounts: %w", err)
		}
	}
	return nil
}

// accountStep is what user i does after signing in.
type accountStep func(ctx context.Context, c *parleyConn, i int, welcome *wire.Welcome) error

// errNotReplicated means that a step must wait for another region.
var errNotReplicated = errors.New("some conversations have not reached the user's region")

// takeStep signs user i in for a step, and repeats that while the step returns errNotReplicated.
func takeStep(ctx context.Context, p *Parley, i int, step accountStep) error {
	ctx, cancel := context.WithTimeout(ctx, 10*answerWithin)
	defer cancel()

	for delays := retry.New(maxReconnect, answerWithin/10); ; {
		var c *parleyConn
		var welcome *wire.Welcome
		err := keepConnecting(ctx, func() (err error) {
			if c, err = p.dial(ctx, i, user(i), func([]byte) {}, func(error) {}); err != nil {
				return err
			}
			c.onSent = func() { c.answers <- &wire.Sent{Re: firstRequest} }
			welcome, err = c.start(nil)
			return err
		})
		if err != nil {
			return err
		}

		err = step(ctx, c, i, welcome)
		_ = c.Close() // the step has had its responses
		if !errors.Is(err, errNotReplicated) || !delays.Wait(ctx) {
			return err
		}
	}
}

// startConversations creates the direct conversations with the next users, and the rooms in which user i comes first.
func (a Accounts) startConversations(ctx context.Context, c *parleyConn, i int, _ *wire.Welcome) error {
	var next []string
	for n := range max(a.direct()/2, teamSize-1) {
		next = append(next, user((i+1+n)%a.Users))
	}

	for _, other := range next[:a.direct()/2] {
		if err := a.start(ctx, c, wire.Create{Kind: event.ConvDM, Members: []string{other}}, 1); err != nil {
			return err
		}
	}

	for n := i % teamSize; n < a.rooms(); n += teamSize {
		name, messages := describeRoom(n)
		room := wire.Create{Kind: event.ConvRoom, Name: name, Members: next[:teamSize-1]}
		room.Key = fmt.Sprint("account-", a.Users, "-", n) // so that another run finds the room
		if err := a.start(ctx, c, room, messages); err != nil {
			return err
		}
	}
	return nil
}

// start creates a conversation with some messages.
func (Accounts) start(ctx context.Context, c *parleyConn, f wire.Create, messages int) error {
	f.ID = firstRequest
	conv, err := c.create(ctx, &f)
	if err != nil {
		return err
	}

	for n := range messages {
		message := &wire.Send{ID: firstRequest, Conv: conv, Key: fmt.Sprint("account-", n), Text: lastWords}
		if n < messages-1 {
			message.Text = string(appendText(nil, n, ShortPayload))
		}
		if _, err := c.ask(ctx, message); err != nil {
			return err
		}
	}
	return nil
}

// markRead marks all conversations as read, except for those that are meant to stay unread.
func (a Accounts) markRead(ctx context.Context, c *parleyConn, _ int, welcome *wire.Welcome) error {
	complete := slices.DeleteFunc(welcome.Conversations, func(conv *wire.Conversation) bool {
		return conv.Last == nil || conv.Last.Text != lastWords
	})
	if len(complete) < a.Conversations {
		return errNotReplicated
	}

	for _, conv := range complete {
		if conv.Name == unreadRoom {
			continue
		}
		if err := c.write(wire.AppendClient(nil, &wire.Mark{Conv: conv.ID, Upto: conv.Head})); err != nil {
			return err
		}
	}

	_, err := c.ask(ctx, &wire.Ping{ID: firstRequest}) // marks have no response
	return err
}
