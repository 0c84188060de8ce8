package request

import (
	"context"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
)

var historyRecords = []declaration{
	declare(getHistory, parallel, readPolicy).route("GET /v1/conversations/{conv}/messages"),
}

// getHistory returns a page of a conversation or of a thread.
func getHistory(ctx context.Context, s *Session, f *wire.History) (wire.ServerFrame, error) {
	if err := s.checkMember(ctx, f.Conv); err != nil {
		return nil, err
	}
	page, err := s.Region.History.Page(ctx, f.Conv, history.Query{
		Forward:      f.Onward,
		After:        f.After,
		Before:       f.Before,
		Limit:        f.Limit,
		Bytes:        s.Queues.PageBytes(),
		Member:       s.User,
		Thread:       f.Thread,
		CountReplies: true,
	})
	if err != nil {
		return nil, err
	}
	threads := make(map[event.ID]*wire.Thread, len(page.Threads))
	for _, v := range page.Threads {
		thread := describeThread(v)
		thread.First, threads[thread.Root] = nil, thread
	}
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
