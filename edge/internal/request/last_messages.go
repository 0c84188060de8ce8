package request

import (
	"context"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/internal/util/admission"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// lastMessagesTimeout is how long a request waits for last messages from other regions, in total.
	lastMessagesTimeout = time.Second
	// parallelLastMessages is how many last messages a request reads at once.
	parallelLastMessages = 50
	// lastMessageAttempts is how many times a request reads a last message whose conversation changes during the read.
	lastMessageAttempts = 2
	// lastMessageReadTimeout bounds a read, which may outlast its request. It must be well below lastMessageTTL.
	lastMessageReadTimeout = 30 * time.Second
)

// withLastMessages completes the views of conversations that have had no message since their replica started here.
// It leaves out conversations that the user has left during the wait for another region.
func (r *listReader) withLastMessages(ctx context.Context, views []*state.View) ([]*state.View, error) {
	missing := r.addCachedMessages(views)
	if len(missing) == 0 {
		return views, nil
	}

	waiting, cancel := context.WithTimeout(ctx, lastMessagesTimeout)
	defer cancel()

	for range lastMessageAttempts {
		r.fetchLastMessages(waiting, missing)

		var err error
		if views, err = r.reread(ctx, views, missing); err != nil {
			return nil, err
		}
		missing = r.addCachedMessages(views)
		if len(missing) == 0 || waiting.Err() != nil {
			break
		}
	}
	return views, nil
}

// addCachedMessages completes the views that the token may read, and returns the views that missed the cache.
func (r *listReader) addCachedMessages(views []*state.View) (missing []*state.View) {
	for _, v := range views {
		if !v.MayLackLastMessage() || !r.Scope.CanRead() || !r.Scope.HasConv(v.ID) {
			continue
		}

		var isCached bool
		v.LastMessage, isCached = r.lastMessages.get(v, time.Now())
		if !isCached {
			missing = append(missing, v)
		}
	}
	return missing
}

// fetchLastMessages caches the messages that views lack. A list must work during a partition, so it omits the messages
// that don't arrive in time. Their reads continue, for a later request.
func (r *listReader) fetchLastMessages(ctx context.Context, views []*state.View) {
	admission.Leave(ctx) // the reads don't belong to ctx, so they can't do this

	var waits errgroup.Group
	waits.SetLimit(parallelLastMessages)
	for _, v := range views {
		conv := v.ID
		key := lastMessageKeyOf(v)
		waits.Go(func() error {
			return r.lastMessages.load(ctx, key, func() (*event.Event, error) {
				reading, cancel := context.WithTimeout(r.Lifetime, lastMessageReadTimeout)
				defer cancel()
				reading = shard.WithReader(reading, r.Scope.Account(r.User))
				return r.Region.History.LastMessage(reading, conv, r.User)
			})
		})
	}

	if err := waits.Wait(); err != nil {
		r.Log.Debug("cannot read a last message", "err", err)
	}
}

// reread updates views after a wait. The views in fetched need their membership and head checked again. The other views
// are reread only with a Subscriber, where an old view would undo the marks, blocks and removals that were delivered
// meanwhile.
func (r *listReader) reread(ctx context.Context, views, fetched []*state.View) ([]*state.View, error) {
	kept := make(map[event.Conv]*state.View)
	for _, v := range views {
		if r.Subscriber == nil && !slices.Contains(fetched, v) {
			kept[v.ID] = v
		}
	}

	views, err := r.readViews(ctx, idsOf(views), kept)
	return slices.DeleteFunc(views, func(v *state.View) bool { return v == nil }), err
}
