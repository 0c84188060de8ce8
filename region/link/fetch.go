package link

import (
	"context"
	"errors"

	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/link/linkpb"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// maxFetchEvents and maxFetchBytes bound one page of missing events.
	maxFetchEvents = 500
	maxFetchBytes  = 1 << 20
)

// missing describes the events of a conversation that this region lacks, of any origin.
type missing struct {
	conv        event.Conv
	after, upto event.Cursor
	waiting     *linkpb.Rows // the rows that need the events; nil in a reconciliation
	// isReconciling means that this region also asks the other regions, over their own links. So it is not an error if
	// the history region cannot be reached now.
	isReconciling bool
	// isKnownLost means that an earlier search has recorded the events as lost.
	isKnownLost bool
	// isFormerReplica means that no member needs the conversation in this region yet.
	isFormerReplica bool
	write           func([]*logpb.ReplicationItem) error // writes what was fetched to this region's log
}

// isLong reports whether other conversations shouldn't wait for the fetch. That includes a single page of a former
// replica, because a move or a standby can bring back thousands of them in a row.
func (m missing) isLong() bool {
	return m.isFormerReplica || m.after.Count(m.upto) > uint64(knob.FetchedEvents.Or(maxFetchEvents))
}

// fetch reads missing events from the other region and writes them, page by page. Events that neither the other region
// nor its history region has are recorded as lost. Otherwise later events would wait for them.
//
// If the fetch is long, a reader that reads ahead skips the conversation instead.
func (r *reader) fetch(ctx context.Context, m missing) error {
	if r.mode == readingAhead && m.isLong() {
		r.ahead.skipped[m.conv] = true
		return nil
	}

	readsAhead := r.mode == following && m.isLong()
	if readsAhead {
		defer r.lookahead.endFetch()
	}

	isLocalOnly := false
	read := func(ctx context.Context, conv event.Conv, q history.Query) (history.Page, error) {
		if readsAhead {
			r.lookahead.keepRunning(r, m.waiting)
		}

		q.LocalOnly = isLocalOnly
		request := history.Request{Query: q, AskedRegions: []string{r.region.Name()}}
		page, err := r.peer.page(ctx, conv, request)
		if m.isReconciling && !isLocalOnly && errors.Is(err, shard.ErrUnavailable) {
			isLocalOnly = true
			request.LocalOnly = true
			page, err = r.peer.page(ctx, conv, request)
		}
		return r.region.History.FindMissingForLink(ctx, page, q), err
	}

	q := history.Query{
		Forward: true,
		After:   m.after,
		Upto:    m.upto,
		Limit:   knob.FetchedEvents.Or(maxFetchEvents),
		Bytes:   maxFetchBytes,
	}
	if q.After.Covers(q.Upto) {
		return nil
	}
	for page, err := range history.Pages(ctx, read, m.conv, q) {
		if err != nil {
			return err
		}

		var items []*logpb.ReplicationItem
		addLost := func(upto event.Cursor) {
			if m.isKnownLost || m.after.Covers(upto) {
				return
			}
			r.log.Warn("events lost: no reachable region has them",
				"conversation", m.conv, "have", m.after, "want", upto)
			items = append(items, &logpb.ReplicationItem{
				Lost: &logpb.LostEvents{Conv: m.conv[:], Heads: logpb.FromCursor(upto)},
			})
		}

		for _, e := range page.Events {
			addLost(event.Cursor{}.With(e.Origin, e.Seq-1))
			items = append(items, &logpb.ReplicationItem{Event: logpb.FromEvent(e)})
			m.after = m.after.With(e.Origin, e.Seq)
		}
		if !page.More {
			addLost(m.upto)
		}
		if len(items) == 0 {
			continue
		}

		if err := r.check(ctx, items); err != nil {
			return err
		}
		if err := m.write(items); err != nil {
			return err
		}
	}

	return nil
}
