package shard

import (
	"context"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
)

// Event returns an event, or nil if the shard does not have it.
func (s Shard) Event(ctx context.Context, conv event.Conv, id event.ID) (*event.Event, error) {
	return eventQuery.ask(ctx, s, eventArgs{conv, id})
}

type eventArgs struct {
	conv event.Conv
	id   event.ID
}

var eventQuery = register(query[eventArgs, *event.Event]{
	encodeRequest: func(q eventArgs) *request {
		x := &querypb.EventQuery{Conv: q.conv[:], Origin: q.id.Origin, Seq: q.id.Seq}
		return &request{Of: &querypb.AskRequest_Event{Event: x}}
	},
	decodeRequest: func(r *request) (eventArgs, error) {
		x := r.GetEvent()
		return eventArgs{ToConv(x.GetConv()), event.ID{Origin: x.GetOrigin(), Seq: x.GetSeq()}}, nil
	},
	read: func(l leader, q eventArgs) (*event.Event, error) { return l.Event(q.conv, q.id) },
	encodeReply: func(e *event.Event) *reply {
		if e == nil {
			return &reply{}
		}
		return &reply{Events: []*logpb.Event{logpb.FromEvent(e)}}
	},
	decodeReply: func(a *reply) (*event.Event, error) {
		events, err := decodeEvents(a)
		return first(events), err
	},
})

// Page is a page of the events that a shard has, the oldest first.
type Page struct {
	Events []*event.Event
	More   bool // there are further events in the direction of the query
	// ReplyCounts has the number of replies to each of Events, if the query asks for that. It is empty if there are no
	// replies.
	ReplyCounts []uint32

	inThread bool // the query has a thread; 1.3.0 needs it in the reply
}

// Page returns a page of the events that the shard has. It fails if q.Member is set and is not a member.
func (s Shard) Page(ctx context.Context, conv event.Conv, q state.Query) (Page, error) {
	return pageQuery.ask(ctx, s, pageArgs{conv, q})
}

type pageArgs struct {
	conv event.Conv
	state.Query
}

var pageQuery = register(query[pageArgs, Page]{
	isBulk: true,
	encodeRequest: func(q pageArgs) *request {
		x := &querypb.PageQuery{
			Conv:         q.conv[:],
			Forward:      q.Forward,
			After:        logpb.FromCursor(q.After),
			BeforeTs:     q.Before.Stamp.Packed(),
			BeforeN:      uint32(q.Before.Stamp.N),
			BeforeOrigin: q.Before.Origin,
			Upto:         logpb.FromCursor(q.Upto),
			Bounded:      q.Upto != nil,
			Limit:        toUint32(q.Limit),
			Bytes:        toUint32(q.Bytes),
			ThreadOrigin: q.Thread.Origin,
			ThreadSeq:    q.Thread.Seq,
			CountReplies: q.CountReplies,
			Select:       uint32(q.Select),
			ReactionsTo:  logpb.FromID(q.ReactionsTo),
		}
		return &request{Of: &querypb.AskRequest_Page{Page: x}, Member: q.Member}
	},
	decodeRequest: func(r *request) (pageArgs, error) {
		x := r.GetPage()
		before := logpb.ToStamp(x.GetBeforeTs(), x.GetBeforeN())
		q := state.Query{
			Forward:      x.GetForward(),
			After:        logpb.ToCursor(x.GetAfter()),
			Before:       event.Place{Stamp: before, Origin: x.GetBeforeOrigin()},
			Limit:        int(x.GetLimit()),
			Bytes:        int(x.GetBytes()),
			Member:       r.GetMember(),
			Thread:       event.ID{Origin: x.GetThreadOrigin(), Seq: x.GetThreadSeq()},
			CountReplies: x.GetCountReplies(),
			Select:       state.Selection(x.GetSelect()),
			ReactionsTo:  logpb.ToID(x.GetReactionsTo()),
		}
		if x.GetBounded() {
			q.Upto = append(event.Cursor{}, logpb.ToCursor(x.GetUpto())...)
		}
		return pageArgs{ToConv(x.GetConv()), q}, nil
	},
	read: func(l leader, q pageArgs) (p Page, err error) {
		p.inThread = !q.Thread.IsZero()
		p.Events, p.More, err = l.Page(q.conv, q.Query)
		if err == nil && q.CountReplies {
			p.ReplyCounts, err = l.Replies(q.conv, p.Events)
		}
		if !slices.ContainsFunc(p.ReplyCounts, func(n uint32) bool { return n > 0 }) {
			p.ReplyCounts = nil
		}
		return p, err
	},
	encodeReply: func(p Page) *reply {
		return &reply{Events: encodeEvents(p.Events), More: p.More, Replies: p.ReplyCounts, InThread: p.inThread}
	},
	decodeReply: func(a *reply) (Page, error) {
		events, err := decodeEvents(a)
		return Page{Events: events, More: a.GetMore(), ReplyCounts: a.GetReplies()}, err
	},
	memberOf: func(q pageArgs) event.Conv { return q.conv },
})

// Messages returns the messages in ids that the shard has, and the latest edit of each. It fails if the
// requesting user is not a member. If user is "", that is not checked.
func (s Shard) Messages(ctx context.Context, conv event.Conv, ids []event.ID, user string) ([]*event.Event, error) {
	return messagesQuery.ask(ctx, s, messagesArgs{conv, ids, user})
}

type messagesArgs struct {
	conv event.Conv
	ids  []event.ID
	user string
}

var messagesQuery = register(query[messagesArgs, []*event.Event]{
	isBulk: true,
	encodeRequest: func(q messagesArgs) *request {
		x := &querypb.MessagesQuery{Conv: q.conv[:], Ids: logpb.FromIDs(q.ids)}
		return &request{Of: &querypb.AskRequest_Messages{Messages: x}, Member: q.user}
	},
	decodeRequest: func(r *request) (messagesArgs, error) {
		x := r.GetMessages()
		return messagesArgs{ToConv(x.GetConv()), logpb.ToIDs(x.GetIds()), r.GetMember()}, nil
	},
	read: func(l leader, q messagesArgs) ([]*event.Event, error) {
		events, err := l.MessagesWithEdits(q.conv, q.ids)
		if err == nil && q.user != "" {
			err = l.CheckMember(q.conv, q.user)
		}
		return events, err
	},
	encodeReply: func(events []*event.Event) *reply { return &reply{Events: encodeEvents(events)} },
	decodeReply: decodeEvents,
	memberOf:    func(q messagesArgs) event.Conv { return q.conv },
})

// ChangesOf returns the latest edit and the reactions of each of the given events. The result may cover only a prefix
// of the events, but always covers at least one. Unless upto is nil, it ignores the changes that upto doesn't cover.
// user is as in Messages.
func (s Shard) ChangesOf(
	ctx context.Context, conv event.Conv, ids []event.ID, upto event.Cursor, user string,
) ([]state.Changes, error) {
	return changesQuery.ask(ctx, s, changesArgs{messagesArgs{conv, ids, user}, upto})
}

type changesArgs struct {
	messagesArgs

	upto event.Cursor
}

var changesQuery = register(query[changesArgs, []state.Changes]{
	isBulk: true,
	encodeRequest: func(q changesArgs) *request {
		x := &querypb.ChangesQuery{Conv: q.conv[:], Ids: logpb.FromIDs(q.ids), Upto: logpb.FromCursor(q.upto)}
		return &request{Of: &querypb.AskRequest_Changes{Changes: x}, Member: q.user}
	},
	decodeRequest: func(r *request) (changesArgs, error) {
		x := r.GetChanges()
		messages := messagesArgs{ToConv(x.GetConv()), logpb.ToIDs(x.GetIds()), r.GetMember()}
		return changesArgs{messages, logpb.ToCursor(x.GetUpto())}, nil
	},
	read: func(l leader, q changesArgs) ([]state.Changes, error) {
		changes, err := l.ChangesOf(q.conv, q.ids, q.upto)
		if err == nil && q.user != "" {
			err = l.CheckMember(q.conv, q.user)
		}
		return changes, err
	},
	encodeReply: func(changes []state.Changes) *reply { return &reply{Changes: state.EncodeChanges(changes)} },
	decodeReply: func(a *reply) ([]state.Changes, error) { return state.DecodeChanges(a.GetChanges()) },
	memberOf:    func(q changesArgs) event.Conv { return q.conv },
})

// ForwardedMessages returns a page of the messages that were forwarded from an author, starting at start. next is the
// start of the next page, or nil at the end.
func (s Shard) ForwardedMessages(
	ctx context.Context, author string, start []byte,
) (messages []*event.Event, next []byte, err error) {
	page, err := forwardedQuery.ask(ctx, s, &querypb.ForwardedQuery{Author: author, After: start})
	return page.messages, page.next, err
}

type forwardedPage struct {
	messages []*event.Event
	next     []byte
}

var forwardedQuery = register(query[*querypb.ForwardedQuery, forwardedPage]{
	encodeRequest: func(q *querypb.ForwardedQuery) *request {
		return &request{Of: &querypb.AskRequest_Forwarded{Forwarded: q}}
	},
	decodeRequest: field((*request).GetForwarded),
	read: func(l leader, q *querypb.ForwardedQuery) (p forwardedPage, err error) {
		p.messages, p.next, err = l.ForwardedMessages(q.GetAuthor(), q.GetAfter())
		return p, err
	},
	encodeReply: func(p forwardedPage) *reply { return &reply{Events: encodeEvents(p.messages), Next: p.next} },
	decodeReply: func(a *reply) (forwardedPage, error) {
		messages, err := decodeEvents(a)
		return forwardedPage{messages, a.GetNext()}, err
	},
})
