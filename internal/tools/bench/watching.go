package bench

import (
	"context"
	"errors"
	"fmt"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/edge/wire"
)

// Watching is Parley with clients that watch the presence of other users. A client is connected once it has the status
// of all of them.
type Watching struct {
	*Parley
	Watched int // users whom each client watches, at most wire.MaxUsers
}

// user returns the name of the user of a connection.
func user(connection int) string { return fmt.Sprintf("bench-%d", connection) }

// Prepare creates the rooms in which the users of some connections meet. A user watches members of their own room only.
// It refuses connections that do not fill all rooms.
func (w *Watching) Prepare(ctx context.Context, connections int) error {
	size := w.Watched + 1
	if w.Watched < 1 || w.Watched > wire.MaxUsers || connections%size != 0 {
		return fmt.Errorf("%d connections watching %d users: want 1 to %d users and a multiple of %d connections",
			connections, w.Watched, wire.MaxUsers, size)
	}

	for first := 0; first < connections; first += size {
		members := make([]Conn, size)
		var dialing errgroup.Group
		for i := range members {
			dialing.Go(func() (err error) {
				members[i], err = w.Parley.Connect(ctx, first+i, user(first+i), func([]byte) {}, func(error) {})
				return err
			})
		}

		err := dialing.Wait()
		if err == nil {
			_, err = w.CreateRoom(ctx, members)
		}
		closeAll(members)
		if err != nil {
			return err
		}
	}
	return nil
}

// Connect signs the user of a connection in, and waits for the statuses.
func (w *Watching) Connect(
	ctx context.Context, connection int, name string, receive func([]byte), failed func(error),
) (Conn, error) {
	c, err := w.dial(ctx, connection, name, receive, failed)
	if err != nil {
		return nil, err
	}
	if _, err := c.signIn(nil); err != nil {
		return nil, errors.Join(err, c.Close())
	}

	c.unknownStatuses, c.statusesKnown = make(map[string]struct{}, w.Watched), make(chan struct{})
	first := connection - connection%(w.Watched+1)
	var users []string
	for i := first; i <= first+w.Watched; i++ {
		if i != connection {
			other := user(i)
			users, c.unknownStatuses[other] = append(users, other), struct{}{}
		}
	}

	go c.read()
	if _, err := c.ask(ctx, &wire.Watch{ID: 2, Users: users}); err != nil {
		return nil, errors.Join(err, c.Close())
	}

	select {
	case <-c.statusesKnown:
		return c, nil
	case <-c.ended:
		return nil, fmt.Errorf("%s was disconnected before receiving all statuses", name)
	case <-ctx.Done():
		return nil, errors.Join(context.Cause(ctx), c.Close())
	}
}

// noteStatus records that the connection has received the status of a user.
func (c *parleyConn) noteStatus(user []byte) {
	if _, ok := c.unknownStatuses[string(user)]; !ok {
		return
	}
	delete(c.unknownStatuses, string(user))
	if len(c.unknownStatuses) == 0 {
		close(c.statusesKnown)
	}
}
