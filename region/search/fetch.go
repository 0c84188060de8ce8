package search

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
)

// maxFetches is how many requests for content the indexes of a node make at once. The others wait, which leaves
// database connections for users.
const maxFetches = 2

// fetcher gets the content of an index's pending messages, with one fetch at a time. It takes the messages in turn, so
// that unreadable ones don't block the rest.
type fetcher struct {
	indexes *indexSet
	wake    chan struct{}         // has a signal when a fetch may have ended
	failure atomic.Pointer[error] // why the last request failed, or nil

	// Owned by the indexer's goroutine.
	current  *fetch // nil between fetches
	after    []byte // the key of the last message that had its turn
	retryAt  time.Time
	delays   *retry.Delays
	failures *retry.FailureLog
}

// fetch is a request for the content of some pending messages. Its goroutine ends with the request.
type fetch struct {
	conv     event.Conv
	messages []event.ID
	cancel   context.CancelFunc

	done  chan struct{} // closed when the fields below are set
	found map[event.ID]history.Content
	err   error
}

func newFetcher(x *indexSet, shard int) *fetcher {
	return &fetcher{
		indexes:  x,
		wake:     make(chan struct{}, 1),
		delays:   retry.New(pollInterval, pausedInterval),
		failures: retry.NewFailureLog(x.cfg.Logger.With("shard", shard), "cannot read older messages to index them"),
	}
}

// addPending writes the result of a fetch that has ended, and starts the next one. It never waits for a fetch. It
// reports whether there is more to do right away.
func (ix *indexer) addPending(ctx context.Context, x *index) (hasMore bool, err error) {
	f := ix.fetcher
	if ended := f.takeEnded(); ended != nil {
		if err := ix.indexes.pacer.run(ctx, func() error { return ix.addFetched(x, ended) }); err != nil {
			return false, err
		}
	}

	if x.meta.Load().pending == 0 {
		f.stop()
		f.recordResult(nil)
		return false, nil
	}
	if f.current != nil || time.Now().Before(f.retryAt) {
		return false, nil
	}

	err = ix.indexes.pacer.run(ctx, func() error { return ix.fetchNext(ctx, x) })
	return f.current == nil, err
}

// fetchNext starts a fetch for the next pending messages, or writes them if they no longer need one.
func (ix *indexer) fetchNext(ctx context.Context, x *index) error {
	conv, messages, err := x.nextPending(ix.fetcher.after)
	if err != nil {
		return err
	}
	ix.fetcher.after = pendingKey(eventID{conv, messages[len(messages)-1]})

	sources, err := ix.refreshPending(x, conv, messages)
	if err != nil {
		return err
	}
	var missing []event.ID
	for _, s := range sources {
		missing = append(missing, s.missing()...)
	}

	if len(missing) == 0 {
		return x.write(sources, *x.meta.Load())
	}
	ix.fetcher.start(ctx, conv, messages, missing)
	return nil
}

// addFetched writes the messages of a fetch. It reads them again, because they may have been edited or deleted
// meanwhile. Those that are still missing content stay pending.
func (ix *indexer) addFetched(x *index, ended *fetch) error {
	if len(ended.found) == 0 {
		return nil
	}

	sources, err := ix.refreshPending(x, ended.conv, ended.messages)
	if err != nil {
		return err
	}
	for i, s := range sources {
		sources[i] = s.withContent(ended.found)
	}
	return x.write(sources, *x.meta.Load())
}

// refreshPending returns pending messages as the state has them now, and forgets those that it has dropped.
func (ix *indexer) refreshPending(x *index, conv event.Conv, ids []event.ID) (sources []source, err error) {
	var dropped []event.ID
	err = ix.replica.Read(func(r state.Reader) (err error) {
		var messages []*event.Event
		for _, id := range ids {
			switch e, err := r.Event(conv, id); {
			case err != nil:
				return err
			case e == nil:
				dropped = append(dropped, id)
			default:
				messages = append(messages, e)
			}
		}

		sources, err = withEdits(r, messages)
		return err
	})
	if err != nil {
		return nil, err
	}

	return sources, x.forgetPending(conv, dropped)
}

// start starts to fetch the missing events of some messages.
func (f *fetcher) start(ctx context.Context, conv event.Conv, messages, missing []event.ID) {
	ctx, cancel := context.WithCancel(ctx)
	next := &fetch{conv: conv, messages: messages, cancel: cancel, done: make(chan struct{})}
	f.current = next

	go func() {
		defer cancel()
		next.found, next.err = f.request(ctx, conv, missing)
		close(next.done)

		select {
		case f.wake <- struct{}{}:
		default:
		}
	}()
}

// request returns the content of events, which is empty for lost ones. What it has found is valid even after an error.
func (f *fetcher) request(ctx context.Context, conv event.Conv, ids []event.ID) (map[event.ID]history.Content, error) {
	if err := f.indexes.fetches.Acquire(ctx, 1); err != nil {
		return nil, err
	}
	defer f.indexes.fetches.Release(1)

	found, err := f.indexes.cfg.History.Contents(ctx, conv, ids)
	if err != nil {
		return found, err
	}

	all := make(map[event.ID]history.Content, len(ids))
	for _, id := range ids {
		all[id] = found[id]
	}
	return all, nil
}

// takeEnded returns the current fetch if it has ended, and otherwise nil.
func (f *fetcher) takeEnded() *fetch {
	ended := f.current
	if ended == nil {
		return nil
	}

	select {
	case <-ended.done:
		f.current = nil
		f.recordResult(ended.err)
		return ended
	default:
		return nil
	}
}

// recordResult reports a failure and delays the next fetch, or clears the failure if err is nil.
func (f *fetcher) recordResult(err error) {
	f.failures.Record(err)
	if err == nil {
		f.failure.Store(nil)
		f.delays.Reset()
		return
	}

	f.failure.Store(new(fmt.Errorf("cannot read older messages: %w", err)))
	f.retryAt = time.Now().Add(f.delays.NextBackOff())
}

// stop abandons the current fetch, if any. Its messages stay pending.
func (f *fetcher) stop() {
	if f.current != nil {
		f.current.cancel()
		<-f.current.done
		f.current = nil
	}
}

// stopFor abandons the fetch for a dropped conversation. The database drops it too, so the fetch would mistake messages
// for lost ones, although a backfill may bring them back.
func (f *fetcher) stopFor(conv event.Conv) {
	if f.current != nil && f.current.conv == conv {
		f.stop()
	}
}
