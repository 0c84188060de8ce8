package link

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/link/linkpb"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// pageTimeout is how long a region may take to begin a page or a snapshot.
	pageTimeout = time.Minute
	// maxForwardedBytes bounds a page that this region reads on behalf of another region. An older node can't see that
	// transfer's progress.
	maxForwardedBytes = 64 << 10
)

// Page implements history.Remote.
func (l *Links) Page(ctx context.Context, name string, conv event.Conv, q history.Request) (history.Page, error) {
	p, err := l.peer(name)
	if err != nil {
		return history.Page{}, err
	}
	return p.page(ctx, conv, q)
}

func (p *peer) pageRequest(conv event.Conv, q history.Request) *linkpb.PageRequest {
	if len(q.AskedRegions) > 1 {
		q.Bytes = min(cmp.Or(q.Bytes, maxForwardedBytes), maxForwardedBytes)
	}
	request := &linkpb.PageRequest{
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
	request.Region, request.Zones = p.ownRegion()
	if !q.Before.IsZero() {
		request.Before = &logpb.Pos{Origin: q.Before.Origin, Seq: q.Before.Seq}
	}
	return request
}

func (p *peer) page(ctx context.Context, conv event.Conv, q history.Request) (history.Page, error) {
	ctx, cancel, err := p.whileReachable(ctx)
	if err != nil {
		return history.Page{}, err
	}
	defer cancel()

	if q.Purpose != history.ForBackfill {
		page, err := p.readPage(ctx, conv, q)
		return page.Page, err
	}

	p.mu.Lock()
	roundTrip := p.roundTrip
	p.mu.Unlock()

	page, err := p.backfills.read(ctx, roundTrip, func(ctx context.Context, maxBytes int) (timedPage, error) {
		q.Bytes = min(cmp.Or(q.Bytes, maxBytes), maxBytes)
		return p.readPage(ctx, conv, q)
	})
	return page.Page, err
}

func (p *peer) readPage(ctx context.Context, conv event.Conv, q history.Request) (timedPage, error) {
	ctx, stop := progress.WithTimeout(ctx, pageTimeout)
	defer stop()

	request := p.pageRequest(conv, q)
	request.Reader = shard.ReaderOf(ctx)
	reply, err := p.client.Page(ctx, request, rpc.ForwardedProgress{})
	if err != nil {
		return timedPage{}, p.fromStatus(err)
	}

	page := history.Page{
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
			return timedPage{}, fmt.Errorf("page from %s: %w", p.name, err)
		}
		page.Events = append(page.Events, e)
	}
	page.Replies = history.RepliesTo(page.Events, reply.GetReplies())
	page.Threads = reply.GetThreads()
	page.Changes, err = state.DecodeChanges(reply.GetChanges())
	return timedPage{page, time.Duration(reply.GetWorkMicros()) * time.Microsecond}, err
}

// Page implements the gRPC service.
func (s *Service) Page(ctx context.Context, q *linkpb.PageRequest) (*linkpb.PageReply, error) {
	if err := s.ready(); err != nil {
		return nil, err
	}
	conv, err := event.ConvFromBytes(q.GetConv())
	if err != nil {
		return nil, status.Error(codes.InvalidArgument, err.Error())
	}
	if q.Purpose == nil { // the caller would misread the page
		return nil, status.Error(codes.InvalidArgument, "purpose: missing, so the calling region is too old")
	}

	start := time.Now()
	request := decodePageRequest(q)
	if request.Purpose == history.ForPerson {
		ctx = shard.WithReader(ctx, q.GetReader())
	}
	page, err := s.region.History.Answer(ctx, conv, request)
	if err != nil {
		return nil, toStatus(err)
	}

	// An empty page needs no check. A region outside a pinned room's zone has none of its events or threads, and must
	// be able to say so to a region that asks all others.
	if len(page.Events)+len(page.Threads) > 0 {
		if err := s.checkRequester(ctx, q, conv); err != nil {
			return nil, err
		}
	}

	reply := &linkpb.PageReply{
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

func decodePageRequest(q *linkpb.PageRequest) history.Request {
	request := history.Request{
		Query: history.Query{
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
		Purpose:      history.Purpose(q.GetPurpose()),
		AskedRegions: q.GetAskedRegions(),
		BeforeAt:     event.Place{Stamp: logpb.ToStamp(q.GetBeforeTs(), q.GetBeforeN()), Origin: q.GetBeforeOrigin()},
		Wanted:       logpb.ToIDs(q.GetWanted()),
	}
	if q.GetBounded() {
		request.Upto = append(event.Cursor{}, logpb.ToCursor(q.GetUpto())...)
	}
	return request
}
