package history

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// ErrOutOfReach is a shard.ErrUnavailable: a read needs old events from a region or a database that isn't responding.
// Newer events may still be readable.
var ErrOutOfReach = fmt.Errorf("%w: old events are out of reach", shard.ErrUnavailable)

// A read that has something to return has this much patience with its sources.
const (
	databasePatience = time.Second
	// regionPatience is longer, because a narrow link takes over a second to report its first progress. A region that
	// is known to be down fails at once.
	regionPatience = 2 * time.Second
	// transferPatience applies once bytes have arrived.
	transferPatience = 3 * time.Second
)

// Read is Page for a person, who would rather have some events now than all of them later. The page ends before the
// first event that is out of reach, and then has IsCut. If no event would be left, the error wraps ErrOutOfReach.
//
// Only a read that has nothing to return waits for a source that stalls. A slow source therefore shortens a page, but
// the next page still arrives.
func (h *History) Read(ctx context.Context, conv event.Conv, q Query) (Page, error) {
	return pager{History: h, hidesRooms: true}.read(ctx, conv, Request{Query: q}, waitIfEmpty, pager.pageWithoutGaps)
}

// ReadPromptly is Read for a caller that can respond without the page, so it never waits for a stalled source.
// Of q.Messages, it returns all that are within reach, and lists the others in Page.Skipped.
func (h *History) ReadPromptly(ctx context.Context, conv event.Conv, q Query) (Page, error) {
	p := pager{History: h, hidesRooms: true, skipsMessages: true}
	return p.read(ctx, conv, Request{Query: q}, waitNever, pager.pageWithoutGaps)
}

// read is readPage from the sources that are within reach.
func (p pager) read(ctx context.Context, conv event.Conv, q Request, wait waitRule, events pageFunc) (Page, error) {
	src := &reachableSources{h: p.History, wait: wait}
	p.src = src
	q.Purpose = ForPerson
	page, err := p.readPage(ctx, conv, q, events)

	isEmpty := err == nil && page.isOutOfReach()
	hasTimedOut := err != nil && ctx.Err() != nil && src.failure() != nil
	switch {
	case !isEmpty && !hasTimedOut:
		return page, err
	case wait == waitIfEmpty && src.hasGivenUp:
		return p.read(ctx, conv, q, waitAlways, events)
	}
	return Page{}, fmt.Errorf("%w: %w", ErrOutOfReach, cmp.Or(src.failure(), p.errRestoring()))
}

// waitRule says when a read waits for a stalled source.
type waitRule int

const (
	waitIfEmpty waitRule = iota
	waitAlways
	waitNever
)

// reachableSources are the sources of one person's read. A source that has failed isn't asked again.
type reachableSources struct {
	h    *History
	wait waitRule

	hasEvents  bool  // the read is likely to return something without any source
	hasGivenUp bool  // it has stopped waiting for a source
	olderErr   error // why the events below the history start are out of reach
	ownErr     error // why the region's database is
	missingErr error // why the content that is missing from a database is
}

// failure returns the error of a source that has failed, or nil.
func (s *reachableSources) failure() error { return cmp.Or(s.olderErr, s.ownErr, s.missingErr) }

func (s *reachableSources) expectEvents(hasEvents bool) { s.hasEvents = hasEvents }

func (s *reachableSources) lacksContent() bool { return s.ownErr != nil || s.missingErr != nil }

func (s *reachableSources) pageBelowHistoryStart(ctx context.Context, c *state.View, q Request) (Page, error) {
	if s.olderErr == nil {
		ctx, done := s.bound(ctx, regionPatience)
		defer done()

		page, err := s.h.readFromAnyReplica(ctx, c, q)
		if err == nil || isRefusal(err) {
			return page, err
		}
		s.olderErr = err
	}
	return Page{More: true, IsCut: true}, nil
}

func (s *reachableSources) withOwnContent(ctx context.Context, events []*event.Event) ([]*event.Event, error) {
	page, err := s.fillPage(ctx, Page{Events: events}, Query{})
	return page.Events, err
}

func (s *reachableSources) fillPage(ctx context.Context, page Page, q Query) (Page, error) {
	if s.ownErr == nil && slices.ContainsFunc(page.Events, isTrimmed) {
		ctx, done := s.bound(ctx, databasePatience)
		defer done()

		filled, err := s.h.fillPage(ctx, page, q)
		if err == nil {
			return filled, nil
		}
		s.ownErr = err
	}
	return shorten(page, q), nil
}

func (s *reachableSources) resolveTrimmed(ctx context.Context, page Page, q Query) (Page, error) {
	if !s.lacksContent() && slices.ContainsFunc(page.Events, isTrimmed) {
		ctx, done := s.bound(ctx, regionPatience)
		defer done()

		page, s.missingErr = s.h.FindMissing(ctx, page, q)
		if s.missingErr == nil {
			return withLostContent(page), nil
		}
	}
	return page, nil
}

// bound returns the context for a request to a source. It is canceled instead of timing out, because the database's
// circuit breaker must not count a reader's impatience as a failure.
func (s *reachableSources) bound(parent context.Context, patience time.Duration) (_ context.Context, done func()) {
	if s.wait == waitAlways || (s.wait == waitIfEmpty && !s.hasEvents) {
		return parent, func() {}
	}

	ctx, cancel := context.WithCancel(parent)
	ctx, stop := afterStall(ctx, patience, cancel)
	return ctx, func() {
		if ctx.Err() != nil && parent.Err() == nil {
			s.hasGivenUp = true
		}
		stop()
		cancel()
	}
}

// afterStall calls f if the requests with the returned context show no progress within d, or stall later.
func afterStall(ctx context.Context, d time.Duration, f func()) (_ context.Context, stop func() bool) {
	timer := time.AfterFunc(d, f)
	return progress.WithObserver(ctx, func() { timer.Reset(transferPatience) }), timer.Stop
}

func isRefusal(err error) bool { return errors.As(err, new(*coded.Error)) }

func isTrimmed(e *event.Event) bool { return e.Stored }
