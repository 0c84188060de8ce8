package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/event"
)

const (
	// firstRequest is the lowest id after that of hello.
	firstRequest = 2
	// firstMessage is above the ids of the requests whose responses are awaited.
	firstMessage = 1000
	// maxAsked is the most requests in one sync.
	maxAsked = 8
	// atOnce is the maximum number of users in one request.
	atOnce = 200
)

// ask sends a request, and returns its response. It repeats the request while the service is too busy. Only one call of
// ask or sync may be in progress.
func (c *parleyConn) ask(ctx context.Context, f wire.ClientFrame) (wire.ServerFrame, error) {
	answers, err := c.sendAndAwait(ctx, []wire.ClientFrame{f}, []wire.ClientFrame{f})
	if err != nil {
		return nil, err
	}
	return answers[0], nil
}

// sync sends a sync, and waits for the responses to all its parts.
func (c *parleyConn) sync(ctx context.Context, f *wire.Sync) (*wire.Synced, error) {
	answers, err := c.sendAndAwait(ctx, []wire.ClientFrame{f}, append(f.Parts(), f))
	for _, answer := range answers {
		if synced, ok := answer.(*wire.Synced); ok {
			return synced, nil
		}
	}
	return nil, cmp.Or(err, errors.New("no synced frame among the responses"))
}

// sendAndAwait sends frames, and returns the responses to the requests that they are or contain.
func (c *parleyConn) sendAndAwait(
	ctx context.Context, frames, requests []wire.ClientFrame,
) (answers []wire.ServerFrame, err error) {
	ctx, cancel := context.WithTimeout(ctx, 10*answerWithin) // a busy node asks for delays of up to a minute
	defer cancel()

	for pause := time.Duration(0); len(requests) > 0; frames = requests {
		if pause > 0 && !retry.Sleep(ctx, pause) {
			return nil, fmt.Errorf("the server keeps refusing a request from %s: %w", c.user, ctx.Err())
		}
		for _, f := range frames {
			if err := c.write(wire.AppendClient(nil, f)); err != nil {
				return nil, err
			}
		}

		pause = 0
		for range len(requests) {
			answer, err := c.nextAnswer(ctx)
			if err != nil {
				return nil, err
			}
			if refused, ok := answer.(*wire.Error); ok {
				pause = max(pause, time.Duration(refused.RetryMS)*time.Millisecond)
				continue
			}
			answers = append(answers, answer)
			isAnswered := func(f wire.ClientFrame) bool { return f.RequestID() == answer.Answers() }
			requests = slices.DeleteFunc(requests, isAnswered)
		}
	}
	return answers, nil
}

// nextAnswer waits for a response. A refusal is an error, unless it names a time for another attempt.
func (c *parleyConn) nextAnswer(ctx context.Context) (wire.ServerFrame, error) {
	select {
	case answer := <-c.answers:
		if refused, ok := answer.(*wire.Error); ok && refused.RetryMS == 0 {
			return nil, fmt.Errorf("the server returned %s: %s", refused.Code, refused.Message)
		}
		return answer, nil
	case <-c.ended:
		return nil, fmt.Errorf("%s was disconnected before the response to a request", c.user)
	case <-ctx.Done():
		return nil, fmt.Errorf("no response to a request from %s: %w", c.user, ctx.Err())
	case <-time.After(answerWithin):
		return nil, fmt.Errorf("no response to a request from %s within %v", c.user, answerWithin)
	}
}

// create creates a conversation.
func (c *parleyConn) create(ctx context.Context, f *wire.Create) (event.Conv, error) {
	answer, err := c.ask(ctx, f)
	if err != nil {
		return event.Conv{}, err
	}
	conv, ok := answer.(*wire.Conversation)
	if !ok {
		return event.Conv{}, fmt.Errorf("create a conversation: unexpected response %T", answer)
	}
	return conv.ID, nil
}

// CreateRoom implements Service.
func (p *Parley) CreateRoom(ctx context.Context, members []Conn) (string, error) {
	owner, ok := members[0].(*parleyConn)
	if !ok {
		return "", fmt.Errorf("connection of type %T: want one that this driver opened", members[0])
	}
	names := make([]string, 0, len(members))
	for _, m := range members[1:] {
		names = append(names, m.(*parleyConn).user)
	}

	first := names[:min(atOnce, len(names))]
	room, err := owner.create(ctx, &wire.Create{ID: firstRequest, Kind: event.ConvRoom, Name: "load", Members: first})
	if err != nil {
		return "", err
	}
	for users := range slices.Chunk(names[len(first):], atOnce) {
		if _, err := owner.ask(ctx, &wire.Add{ID: firstRequest, Conv: room, Users: users}); err != nil {
			return "", err
		}
	}
	return room.String(), nil
}
