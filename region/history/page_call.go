package history

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

var pageCall = regioncall.Declare("/parley.link.v1.Region/Page", server.servePage, regioncall.Policy{
	Timeout:          time.Minute,
	Callers:          regioncall.NamedRegion,
	Unreachable:      regioncall.Fails,
	ForwardsProgress: true,
})

// server is a History, which may pass the calls that it serves on to a third region.
type server interface {
	regioncall.Host
	servePage(context.Context, *querypb.PageRequest) (*querypb.PageReply, error)
	serveSearch(context.Context, *querypb.SearchQuery) (*querypb.Found, error)
}

// maxForwardedBytes bounds a page that this region reads on behalf of another region. An older node can't see that
// transfer's progress.
const maxForwardedBytes = 64 << 10

func (h *History) pageRequest(conv event.Conv, q Request) *querypb.PageRequest {
	if len(q.AskedRegions) > 1 {
		q.Bytes = min(cmp.Or(q.Bytes, maxForwardedBytes), maxForwardedBytes)
	}
	request := &querypb.PageRequest{
		Region:        h.name,
		Zones:         h.zones.Names(),
		Conv:          conv[:],
		Forward:       q.Forward,
		After:         logpb.FromCursor(q.After),
		Upto:          logpb.FromCursor(q.Upto),
		Bounded:       q.Upto != nil,
		BeforeTs:      q.BeforeAt.Stamp.Packed(),
		BeforeN:       uint32(q.BeforeAt.Stamp.N),
		BeforeOrigin:  q.BeforeAt.Origin,
		Limit:         uint32(q.Limit),
		Bytes:         uint32(q.Bytes),
		AskedRegions:  q.AskedRegions,
		LocalOnly:     q.LocalOnly,
		AllowsTrimmed: true,
		Purpose:       new(uint32(q.Purpose)),
		Wanted:        logpb.FromIDs(q.Wanted),
		Select:        uint32(q.Select),
		ReactionsTo:   logpb.FromID(q.ReactionsTo),
		ThreadOrigin:  q.Thread.Origin,
		ThreadSeq:     q.Thread.Seq,
		CountReplies:  q.CountReplies,
		Messages:      logpb.FromIDs(q.Messages),
	}
	if !q.Before.IsZero() {
		request.Before = &logpb.Pos{Origin: q.Before.Origin, Seq: q.Before.Seq}
	}
	return request
}

// AskForPage returns the result of Answer in another region. A page ForBackfill gives way to live messages, so it may
// be smaller than requested.
func (h *History) AskForPage(ctx context.Context, region string, conv event.Conv, q Request) (Page, error) {
	if q.Purpose != ForBackfill {
		page, err := h.askForTimedPage(ctx, region, conv, q)
		return page.Page, err
	}

	read := func(ctx context.Context, maxBytes int) (timedPage, error) {
		q.Bytes = min(cmp.Or(q.Bytes, maxBytes), maxBytes)
		return h.askForTimedPage(ctx, region, conv, q)
	}
	p, _ := h.pacers.LoadOrStore(region, newPacer())
	page, err := p.(*pacer).read(ctx, h.peers.Info(region).RoundTrip, read)
	return page.Page, err
}

func (h *History) askForTimedPage(ctx context.Context, region string, conv event.Conv, q Request) (timedPage, error) {
	request := h.pageRequest(conv, q)
	request.Reader = shard.ReaderOf(ctx)
	reply, err := pageCall.Ask(ctx, h, region, request)
	if err != nil {
		return timedPage{}, err
	}

	page := Page{
		More:            reply.GetMore(),
		IsCut:           reply.GetIsCut(),
		IsFromReplica:   reply.GetIsFromReplica(),
		HasWholeHistory: reply.GetHasWholeHistory(),
		AwaitsDump:      reply.GetAwaitsDump(),
		Thread:          event.ID{Origin: reply.GetThreadOrigin(), Seq: reply.GetThreadSeq()},
		BeforeAt: event.Place{
			Stamp:  logpb.ToStamp(reply.GetBeforeTs(), reply.GetBeforeN()),
			Origin: reply.GetBeforeOrigin(),
		},
	}
	for _, x := range reply.GetEvents() {
		e, err := x.Event()
		if err != nil {
			return timedPage{}, fmt.Errorf("page from %s: %w", region, err)
		}
		page.Events = append(page.Events, e)
	}
	page.Replies = RepliesTo(page.Events, reply.GetReplies())
	page.Threads = reply.GetThreads()
	page.Changes, err = state.DecodeChanges(reply.GetChanges())
	return timedPage{page, time.Duration(reply.GetWorkMicros()) * time.Microsecond}, err
}

// servePage responds to AskForPage.
func (h *History) servePage(ctx context.Context, q *querypb.PageRequest) (*querypb.PageReply, error) {
	return ServePage(ctx, q, func(ctx context.Context, conv event.Conv, request Request) (Page, error) {
		page, err := h.Answer(ctx, conv, request)
		if err != nil {
			return Page{}, err
		}

		// An empty page needs no check. A region outside a pinned room's zone has none of its events or threads, and
		// must be able to say so to a region that asks all others.
		if len(page.Events)+len(page.Threads) == 0 {
			return page, nil
		}
		return page, h.zones.CheckRequester(ctx, q, conv)
	})
}

// ServePage decodes another region's request for a page, and encodes the result of answer.
func ServePage(
	ctx context.Context, q *querypb.PageRequest, answer func(context.Context, event.Conv, Request) (Page, error),
) (*querypb.PageReply, error) {
	conv, err := event.ConvFromBytes(q.GetConv())
	if err != nil {
		return nil, coded.Errorf(coded.BadRequest, "conv: %v", err)
	}
	if q.Purpose == nil { // the caller would misread the page
		return nil, coded.Errorf(coded.BadRequest, "purpose: missing, so the calling region is too old")
	}

	start := time.Now()
	request := decodePageRequest(q)
	if request.Purpose == ForPerson {
		ctx = shard.WithReader(ctx, q.GetReader())
	}
	page, err := answer(ctx, conv, request)
	if err != nil {
		return nil, err
	}

	reply := &querypb.PageReply{
		More:            page.More,
		IsCut:           page.IsCut,
		IsFromReplica:   page.IsFromReplica,
		HasWholeHistory: page.HasWholeHistory,
		AwaitsDump:      &page.AwaitsDump,
		WorkMicros:      time.Since(start).Microseconds(),
		BeforeTs:        page.BeforeAt.Stamp.Packed(),
		BeforeN:         uint32(page.BeforeAt.Stamp.N),
		BeforeOrigin:    page.BeforeAt.Origin,
		Events:          make([]*logpb.Event, len(page.Events)),
		ThreadOrigin:    page.Thread.Origin,
		ThreadSeq:       page.Thread.Seq,
		Replies:         page.ReplyCounts(),
		Threads:         page.Threads,
		Select:          q.GetSelect(),
		Changes:         state.EncodeChanges(page.Changes),
	}
	for i, e := range page.Events {
		reply.Events[i] = logpb.FromEvent(e)
	}
	return reply, nil
}

func decodePageRequest(q *querypb.PageRequest) Request {
	request := Request{
		Query: Query{
			Forward:      q.GetForward(),
			After:        logpb.ToCursor(q.GetAfter()),
			Before:       logpb.ToID(q.GetBefore()),
			Limit:        int(q.GetLimit()),
			Bytes:        int(q.GetBytes()),
			LocalOnly:    q.GetLocalOnly(),
			Select:       state.Selection(q.GetSelect()),
			ReactionsTo:  logpb.ToID(q.GetReactionsTo()),
			Thread:       event.ID{Origin: q.GetThreadOrigin(), Seq: q.GetThreadSeq()},
			CountReplies: q.GetCountReplies(),
			Messages:     logpb.ToIDs(q.GetMessages()),
		},
		Purpose:      Purpose(q.GetPurpose()),
		AskedRegions: q.GetAskedRegions(),
		BeforeAt:     event.Place{Stamp: logpb.ToStamp(q.GetBeforeTs(), q.GetBeforeN()), Origin: q.GetBeforeOrigin()},
		Wanted:       logpb.ToIDs(q.GetWanted()),
	}
	if q.GetBounded() {
		request.Upto = append(event.Cursor{}, logpb.ToCursor(q.GetUpto())...)
	}
	return request
}
