package client

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// FirstID is the lowest request ID that the client uses itself. Lower ones are for the frames of SendFrame.
const FirstID = 1 << 32

func (c *Client) newID() uint64 { return FirstID + c.ids.Add(1) }

// put adds a request to the queue.
func (c *Client) put(r *request) error {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.ctx.Err() != nil {
		return context.Cause(c.ctx)
	}
	if r.id != 0 && len(r.msg) > wire.FrameBytes { // the server would close the connection
		return &wire.Error{
			Code:    wire.CodeTooLarge,
			Message: fmt.Sprintf("frame of %d bytes: want at most %d", len(r.msg), wire.FrameBytes),
		}
	}

	waiting := len(c.queue.list)
	if c.waits.isReporting { // that ping must not take the place of the application's next request
		waiting--
	}
	if waiting >= c.cfg.MaxWaiting {
		return ErrBusy
	}

	if r.watch != nil {
		c.overrideWatchesLocked(r.watch)
	}
	r.queuedAt = time.Now()
	r.node = c.waits.node
	c.queue.list = append(c.queue.list, r)
	c.wakeWriter()

	if r.isMessage() && c.welcome == nil {
		select {
		case c.posted <- struct{}{}:
		default:
		}
	}
	return nil
}

// putUnbounded adds a request of the client itself, regardless of MaxWaiting.
func (c *Client) putUnbounded(r *request) {
	c.mu.Lock()
	c.queue.list = append(c.queue.list, r)
	c.mu.Unlock()
	c.wakeWriter()
}

// wakeWriter makes the writer check the queue.
func (c *Client) wakeWriter() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

// next returns the next request to send on a connection, or how long to wait for one. Once the connection has ended,
// all requests wait for the next connection.
func (c *Client) next(l *connection) (*request, time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if l.ctx.Err() != nil {
		return nil, 0
	}
	return c.queue.next(time.Now())
}

// handleAnswer passes an answer to its request.
func (c *Client) handleAnswer(f wire.ServerFrame) {
	c.mu.Lock()
	f = c.noteWatchLocked(f)
	r := c.queue.takeAnswered(f)
	if r != nil && r.isMessage() && time.Since(r.sentAt) < probeAfter {
		c.patience = minPatience
	}
	if r != nil {
		c.noteAnswerLocked(r, f)
	}
	c.noteWaitLocked(r, f)
	c.mu.Unlock()

	c.wakeWriter() // requests that waited for this answer may be sent now
	if r == nil {
		return
	}

	if info, ok := f.(*wire.Conversation); ok && r.isJoin {
		c.handleJoined(info, r.answer == nil)
	}
	if r.answer == nil {
		return
	}
	if refusal, ok := f.(*wire.Error); ok {
		r.answer(nil, refusal)
	} else {
		r.answer(f, nil)
	}
}

// SendFrame sends the bytes of a frame unchanged, once there is a connection. Handlers.Frame receives the answer.
func (c *Client) SendFrame(msg []byte) error { return c.put(&request{msg: msg}) }

// Post queues a message and returns at once. The goroutine that calls the handlers calls answer, unless it is nil,
// with the result. A message without a key gets one. If the connection is lost, the message is sent again. Messages
// of one conversation are accepted in the order given.
func (c *Client) Post(f wire.Send, answer func(*wire.Sent, error)) error {
	if err := refusePlainText(&f); err != nil {
		return err
	}

	r := c.message(f)
	r.answer = func(f wire.ServerFrame, err error) {
		if answer != nil {
			answer(replyAs[*wire.Sent](f, err))
		}
	}
	return c.put(r)
}

// Send posts a message and waits for the result. If ctx ends first, the message is given up; the error then wraps
// ErrUnanswered if it may have been accepted. Set f.Key to be able to send it again without a duplicate.
//
// In a handler, use Post. Send can't wait for the result there, and returns ErrInHandler.
func (c *Client) Send(ctx context.Context, f wire.Send) (*wire.Sent, error) {
	if err := refusePlainText(&f); err != nil {
		return nil, err
	}
	return replyAs[*wire.Sent](c.ask(ctx, c.message(f)))
}

func (c *Client) message(f wire.Send) *request {
	f.ID = c.newID()
	if f.Key == "" {
		f.Key = uuid.NewString()
	}
	return &request{id: f.ID, msg: wire.AppendClient(nil, &f), conv: f.Conv, isThrottled: true}
}

// ask queues a request and waits for its answer.
func (c *Client) ask(ctx context.Context, r *request) (wire.ServerFrame, error) {
	type outcome struct {
		f   wire.ServerFrame
		err error
	}

	got := make(chan outcome, 1)
	r.answer = func(f wire.ServerFrame, err error) { got <- outcome{f, err} }
	if err := c.put(r); err != nil {
		return nil, err
	}
	if c.isInHandler() {
		return nil, fmt.Errorf("%w: %w", ErrUnanswered, ErrInHandler)
	}

	var cause error
	select {
	case o := <-got:
		return o.f, o.err
	case <-ctx.Done():
		cause = ctx.Err()
	case <-c.ctx.Done(): // run can't fail the request while a handler waits for this goroutine
		cause = context.Cause(c.ctx)
	}

	c.mu.Lock()
	pending := c.queue.giveUp(r)
	c.mu.Unlock()
	if !pending {
		o := <-got
		return o.f, o.err
	}

	if r.wasSent {
		return nil, fmt.Errorf("%w: %w", ErrUnanswered, cause)
	}
	return nil, cause
}

// roundTrip sends a frame and waits for its answer.
func (c *Client) roundTrip(ctx context.Context, f wire.ClientFrame) (wire.ServerFrame, error) {
	return c.ask(ctx, &request{id: f.RequestID(), msg: wire.AppendClient(nil, f)})
}

// replyAs returns an answer as a frame of the expected type.
func replyAs[A wire.ServerFrame](f wire.ServerFrame, err error) (A, error) {
	a, ok := f.(A)
	if err == nil && !ok {
		err = fmt.Errorf("unexpected response %q", f.Type())
	}
	return a, err
}

// History returns a page of a conversation. Handlers.Event does not receive its events.
//
// To show a conversation, set f.Current. The limit then counts messages, and each comes with its latest edit and its
// reactions.
//
// In an outage, a page may be short, with OlderUnavailable or NewerUnavailable. Only More says whether it is the last.
func (c *Client) History(ctx context.Context, f wire.History) (*wire.Page, error) {
	f.ID = c.newID()
	return replyAs[*wire.Page](c.roundTrip(ctx, &f))
}

// List returns conversations, the latest active first.
func (c *Client) List(ctx context.Context, f wire.List) (*wire.Conversations, error) {
	f.ID = c.newID()
	return replyAs[*wire.Conversations](c.roundTrip(ctx, &f))
}

// Info returns one conversation.
func (c *Client) Info(ctx context.Context, conv event.Conv) (*wire.Conversation, error) {
	return replyAs[*wire.Conversation](c.roundTrip(ctx, &wire.Info{ID: c.newID(), Conv: conv}))
}

// Create creates a room, or returns the direct conversation with a user or a group of users. A request for a room with
// a key may be repeated, and returns the same room. With a zone, only the regions of that zone store the room.
func (c *Client) Create(ctx context.Context, f wire.Create) (*wire.Conversation, error) {
	f.ID = c.newID()
	return replyAs[*wire.Conversation](c.roundTrip(ctx, &f))
}

// Members returns members of a conversation.
func (c *Client) Members(ctx context.Context, f wire.Members) (*wire.MembersReply, error) {
	f.ID = c.newID()
	return replyAs[*wire.MembersReply](c.roundTrip(ctx, &f))
}

// Add adds users to a room.
func (c *Client) Add(ctx context.Context, conv event.Conv, users ...string) error {
	_, err := replyAs[*wire.OK](c.roundTrip(ctx, &wire.Add{ID: c.newID(), Conv: conv, Users: users}))
	return err
}

// AddByName is Add for names that a person has typed, which may be display names.
func (c *Client) AddByName(ctx context.Context, conv event.Conv, names ...string) error {
	f := &wire.Add{ID: c.newID(), Conv: conv, Users: names, DisplayNames: true}
	_, err := replyAs[*wire.OK](c.roundTrip(ctx, f))
	return err
}

// Remove removes users from a room. In a private room, that revokes the invitations by which they have joined. A user
// leaves any conversation by removing themselves.
func (c *Client) Remove(ctx context.Context, conv event.Conv, users ...string) error {
	return c.RemoveWith(ctx, wire.Remove{Conv: conv, Users: users})
}

// RemoveWith is like Remove, but takes the whole request, which can keep the invitations.
func (c *Client) RemoveWith(ctx context.Context, f wire.Remove) error {
	f.ID = c.newID()
	_, err := replyAs[*wire.OK](c.roundTrip(ctx, &f))
	return err
}

// Block prevents the other user of a direct conversation from writing in it, and both from seeing each other's
// presence. Nothing from that user or their bots notifies this user, in any conversation.
func (c *Client) Block(ctx context.Context, conv event.Conv) error {
	_, err := replyAs[*wire.OK](c.roundTrip(ctx, &wire.Block{ID: c.newID(), Conv: conv}))
	return err
}

// Unblock ends a Block.
func (c *Client) Unblock(ctx context.Context, conv event.Conv) error {
	_, err := replyAs[*wire.OK](c.roundTrip(ctx, &wire.Unblock{ID: c.newID(), Conv: conv}))
	return err
}

// Blocks returns the users whom this user has blocked. Don't alert the user to events from them or their bots.
func (c *Client) Blocks(ctx context.Context) (*wire.Blocks, error) {
	return replyAs[*wire.Blocks](c.roundTrip(ctx, &wire.ListBlocks{ID: c.newID()}))
}

// Rename changes the name of a room.
func (c *Client) Rename(ctx context.Context, conv event.Conv, name string) error {
	_, err := replyAs[*wire.OK](c.roundTrip(ctx, &wire.Rename{ID: c.newID(), Conv: conv, Name: name}))
	return err
}

// SetTopic changes the topic of a room.
func (c *Client) SetTopic(ctx context.Context, conv event.Conv, topic string) error {
	_, err := replyAs[*wire.OK](c.roundTrip(ctx, &wire.Topic{ID: c.newID(), Conv: conv, Topic: topic}))
	return err
}

// Pin pins a message, for all members of its conversation.
func (c *Client) Pin(ctx context.Context, conv event.Conv, message event.ID) error {
	_, err := replyAs[*wire.OK](c.roundTrip(ctx, &wire.Pin{ID: c.newID(), Conv: conv, Ref: message}))
	return err
}

// Unpin reverts Pin.
func (c *Client) Unpin(ctx context.Context, conv event.Conv, message event.ID) error {
	_, err := replyAs[*wire.OK](c.roundTrip(ctx, &wire.Unpin{ID: c.newID(), Conv: conv, Ref: message}))
	return err
}

// Pins returns a page of the pinned messages of a conversation, the latest pinned first.
func (c *Client) Pins(ctx context.Context, f wire.ListPins) (*wire.Page, error) {
	f.ID = c.newID()
	return replyAs[*wire.Page](c.roundTrip(ctx, &f))
}

// Role sets the role of members of a room: event.RoleOwner or event.RoleMember.
func (c *Client) Role(ctx context.Context, conv event.Conv, role string, users ...string) error {
	_, err := replyAs[*wire.OK](c.roundTrip(ctx, &wire.Role{ID: c.newID(), Conv: conv, Users: users, Role: role}))
	return err
}

// Typing reports that this user is typing. Call it about once a second while they do. Handlers.Notice receives the
// reports of other users as *wire.TypingNotice.
func (c *Client) Typing(conv event.Conv) error {
	return c.SendFrame(wire.AppendClient(nil, &wire.Typing{Conv: conv}))
}
