package client

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/parley-chat/parley/edge/wire"
)

// Watch makes Handlers.Notice receive the presence of users, and each change of it, as one *wire.Presence for each
// user. The client restores this after a reconnect.
func (c *Client) Watch(ctx context.Context, users ...string) error {
	_, err := replyAs[*wire.OK](c.ask(ctx, c.watchRequest(watchChange{users: users, isOn: true})))
	return err
}

// Unwatch ends a Watch, including one that is waiting to be repeated.
func (c *Client) Unwatch(ctx context.Context, users ...string) error {
	c.removeWatched(users)
	_, err := replyAs[*wire.OK](c.ask(ctx, c.watchRequest(watchChange{users: users})))
	return err
}

func (c *Client) removeWatched(users []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, user := range users {
		delete(c.watched, user)
	}
}

// Ping measures the round trip to the node. With Away set it also reports that the user is away from this client,
// until a Ping without it.
func (c *Client) Ping(ctx context.Context, f wire.Ping) (time.Duration, error) {
	f.ID = c.newID()
	c.mu.Lock()
	c.isAway = f.Away
	c.mu.Unlock()
	start := time.Now()
	_, err := replyAs[*wire.Pong](c.roundTrip(ctx, &f))
	return time.Since(start), err
}

// restoreSession restores the watched users and the away status in a new session.
func (c *Client) restoreSession() {
	c.mu.Lock()
	users := slices.Sorted(maps.Keys(c.watched))
	away := c.isAway
	c.mu.Unlock()

	if away {
		f := &wire.Ping{ID: c.newID(), Away: true}
		c.putUnbounded(&request{id: f.ID, msg: wire.AppendClient(nil, f)})
	}
	for part := range slices.Chunk(users, wire.MaxUsers) {
		c.restoreWatches(part, time.Time{})
	}
}

// restoreWatches watches users again, in a request that is not sent before the time after. It is part of a sync, so
// that the server skips the users whom this user may no longer watch. A lasting failure is left to the next session.
func (c *Client) restoreWatches(users []string, after time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()

	users = slices.DeleteFunc(slices.Clone(users), func(user string) bool {
		_, isWatched := c.watched[user]
		return !isWatched
	})
	if len(users) == 0 {
		return
	}

	r := c.watchRequest(watchChange{users: users, isOn: true, syncID: c.newID()})
	r.isThrottled = true
	r.notBefore = after
	r.answer = func(_ wire.ServerFrame, err error) {
		if refusal, ok := errors.AsType[*wire.Error](err); ok && refusal.Retryable() {
			pause := max(time.Duration(refusal.RetryMS)*time.Millisecond, minPause)
			c.restoreWatches(users, time.Now().Add(pause))
		}
	}

	c.queue.list = append(c.queue.list, r)
	c.wakeWriter()
}
