package request

import (
	"context"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
)

var historyFrames = []declaration{
	declare(getHistory, parallel, readPolicy.WithParticipants()).route("GET /v1/conversations/{conv}/messages"),
}

// getHistory responds with a page. A participant, who can't request the profiles of former members, also gets the
// page's authors.
func getHistory(ctx context.Context, s *Session, f *wire.History) (wire.ServerFrame, error) {
	response, err := readHistory(ctx, s, f)
	if page, ok := response.(*wire.Page); ok && s.isParticipant() {
		page.Authors = describeAuthors(ctx, s, authorsOf(page.Events))
	}
	return response, err
}

// readHistory returns a page of a conversation or of a thread, or one message.
func readHistory(ctx context.Context, s *Session, f *wire.History) (wire.ServerFrame, error) {
	if err := s.checkMember(ctx, f.Conv); err != nil {
		return nil, err
	}

	if !f.Message.IsZero() {
		return getMessage(ctx, s, f)
	}
	if f.Current {
		return getCurrentHistory(ctx, s, f)
	}

	page, err := readerFor(s, f)(ctx, f.Conv, historyQuery(s, f))
	if err != nil {
		return nil, err
	}

	threads := threadsByRoot(page)
	reserved := 0
	for _, thread := range threads {
		reserved += len(`,"threads":[]`) + len(wire.AppendServer(nil, thread))
	}
	events := wire.FitPage(page.Events, wire.PageBytes-reserved, !f.Onward)

	response := &wire.Page{
		Re:      f.ID,
		Conv:    f.Conv,
		Events:  events,
		More:    page.More || len(events) < len(page.Events),
		Replies: page.Replies,
	}
	if page.IsCut && len(events) == len(page.Events) {
		markUnavailable(response, f.Onward)
	}

	if thread := threads[page.Thread]; thread != nil {
		response.Threads = []*wire.Thread{thread}
		return response, nil
	}
	for _, e := range events {
		if thread := threads[e.ID()]; thread != nil {
			response.Threads = append(response.Threads, thread)
		}
	}
	return response, nil
}

// readerFor returns the function that reads a request's page.
func readerFor(s *Session, f *wire.History) history.Reader {
	if f.LocalOnly {
		return s.Region.History.ReadLocal
	}
	return s.Region.History.Read
}

// markUnavailable says that the events beyond one end of a page are out of reach.
func markUnavailable(page *wire.Page, isForward bool) {
	if isForward {
		page.NewerUnavailable = true
	} else {
		page.OlderUnavailable = true
	}
}

// historyQuery returns the query for a page of raw events.
func historyQuery(s *Session, f *wire.History) history.Query {
	return history.Query{
		Forward:      f.Onward,
		After:        f.After,
		Before:       f.Before,
		Limit:        f.Limit,
		Bytes:        s.Queues.PageBytes(),
		Member:       s.User,
		Thread:       f.Thread,
		CountReplies: true,
	}
}

// threadsByRoot returns the summaries of a page's threads.
func threadsByRoot(page history.Page) map[event.ID]*wire.Thread {
	threads := make(map[event.ID]*wire.Thread, len(page.Threads))
	for _, v := range page.Threads {
		thread := describeThread(v)
		thread.Incomplete = thread.First == nil
		thread.First = nil
		threads[thread.Root] = thread
	}
	return threads
}

// getMessage responds with one message or, if it has turned out to be a duplicate, with its original.
func getMessage(ctx context.Context, s *Session, f *wire.History) (wire.ServerFrame, error) {
	ids := []event.ID{f.Message}
	stored, err := s.Region.ShardOf(f.Conv).Messages(ctx, f.Conv, ids, s.User)
	if err != nil {
		return nil, err
	}
	if len(stored) > 0 && stored[0].Kind == event.KindDup {
		ids[0] = stored[0].Ref
	}

	return pageOfMessages(ctx, s, s.Region.History.Read, f.ID, f.Conv, ids, 1)
}

// pageOfMessages responds with up to limit of the messages in ids, with their latest text and without deleted ones.
func pageOfMessages(
	ctx context.Context, s *Session, read history.Reader, re uint64, conv event.Conv, ids []event.ID, limit int,
) (wire.ServerFrame, error) {
	query := history.Query{Messages: ids, Limit: limit, Bytes: s.Queues.PageBytes(), Member: s.User}
	page, err := read(ctx, conv, query)
	if err != nil {
		return nil, err
	}

	response := &wire.Page{Re: re, Conv: conv, Skipped: page.Skipped}
	response.Events = wire.FitPage(page.Events, wire.PageBytes-len(wire.AppendServer(nil, response)), false)
	response.More = page.More || len(response.Events) < len(page.Events)
	return response, nil
}
