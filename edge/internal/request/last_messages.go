package request

import (
	"context"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

const (
	// lastMessagesTimeout is how long a request waits for last messages from other regions, in total.
	lastMessagesTimeout = time.Second
	// parallelLastMessages is how many of them it reads at once.
	parallelLastMessages = 50
)

// withLastMessages completes the views of conversations that have had no message since their replica started here.
// If there are any, it reads all views again after the wait, and leaves out those that the user has left meanwhile.
func (r *listReader) withLastMessages(ctx context.Context, views []*state.View) ([]*state.View, error) {
	if !slices.ContainsFunc(views, (*state.View).MayLackLastMessage) {
		return views, nil
	}

	messages := r.fetchLastMessages(ctx, views)
	views, err := r.readViews(ctx, idsOf(views), nil)
	if err != nil {
		return nil, err
	}

	for i, v := range views {
		if v != nil && v.MayLackLastMessage() {
			v.LastMessage = messages[i]
		}
	}
	return slices.DeleteFunc(views, func(v *state.View) bool { return v == nil }), nil
}

// fetchLastMessages returns the message that each view lacks, or nil. A list must work during a partition, so it does
// without the messages that it can't get in time.
func (r *listReader) fetchLastMessages(ctx context.Context, views []*state.View) []*event.Event {
	ctx, cancel := context.WithTimeout(ctx, lastMessagesTimeout)
	defer cancel()

	messages := make([]*event.Event, len(views))
	var reads errgroup.Group
	reads.SetLimit(parallelLastMessages)
	for i, v := range views {
		if v.MayLackLastMessage() && ctx.Err() == nil {
			reads.Go(func() (err error) {
				messages[i], err = r.Region.History.LastMessage(ctx, v.ID, r.User)
				return err
			})
		}
	}

	if err := reads.Wait(); err != nil {
		r.Log.Debug("cannot read a last message", "err", err)
	}
	return messages
}
