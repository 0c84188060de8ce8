package link

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/internal/util/progress"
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

	request := history.Request{Purpose: history.ForLink, AskedRegions: []string{r.region.Name()}}
	read := func(ctx context.Context, _ event.Conv, q history.Query) (history.Page, error) {
		if readsAhead {
			r.lookahead.keepRunning(r, m.waiting)
		}

		q.LocalOnly = request.LocalOnly
		request.Query = q
		page, err := r.region.History.AskForPage(ctx, r.peer.name, m.conv, request)
		if errors.Is(err, shard.ErrUnavailable) && r.askForLess(m, &request) {
			page, err = r.region.History.AskForPage(ctx, r.peer.name, m.conv, request)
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

		items, err := r.nameAndTopicFor(ctx, m, page)
		if err != nil {
			return err
		}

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

		if err := r.check(items); err != nil {
			return err
		}
		if err := m.write(items); err != nil {
			return err
		}
	}

	return nil
}

// askForLess changes a request that has failed, so that the link needn't wait for a third region or a database. It
// reports whether there is such a request.
//
// A former replica takes trimmed events, because no client gets them live. Its database then looks for their content.
func (r *reader) askForLess(m missing, request *history.Request) bool {
	if m.isReconciling && !request.LocalOnly {
		request.LocalOnly = true
		return true
	}
	if !m.isFormerReplica || request.Purpose != history.ForLink || !r.region.History.CanFindContentLater() {
		return false
	}

	request.Purpose = history.ForLinkWithoutContent
	return true
}

// nameAndTopicFor returns an item with a room's current name and topic, if a page for a former replica has a change of
// either without its text. The log can't apply such a change.
func (r *reader) nameAndTopicFor(ctx context.Context, m missing, page history.Page) ([]*logpb.ReplicationItem, error) {
	lacksText := func(e *event.Event) bool { return e.Stored && history.IsNameOrTopic(e) }
	if !m.isFormerReplica || !slices.ContainsFunc(page.Events, lacksText) {
		return nil, nil
	}

	x, err := r.requestSnapshot(ctx, m.conv)
	if err != nil {
		return nil, err
	}
	return []*logpb.ReplicationItem{{Snapshot: &logpb.ConversationSnapshot{
		Conv:       x.GetConv(),
		Kind:       x.GetKind(),
		Zone:       x.GetZone(),
		Name:       x.GetName(),
		NameTs:     x.GetNameTs(),
		NameN:      x.GetNameN(),
		NameOrigin: x.GetNameOrigin(),
		Topic:      x.GetTopic(),
		Brief:      true,
	}}}, nil
}

// snapshotTimeout is how long a region may take to begin a snapshot.
const snapshotTimeout = time.Minute

// requestSnapshot asks the other region for the snapshot of a conversation.
func (r *reader) requestSnapshot(ctx context.Context, conv event.Conv) (*logpb.ConversationSnapshot, error) {
	ctx, cancel := progress.WithTimeout(ctx, snapshotTimeout)
	defer cancel()

	request := &linkpb.IntroduceRequest{Conv: conv[:], Region: r.region.Name(), Zones: r.zones}
	snapshot, err := r.peer.client.Introduce(ctx, request)
	return snapshot, r.peer.fromStatus(err)
}
