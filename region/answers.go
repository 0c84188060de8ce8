package region

import (
	"context"
	"errors"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
)

// Answer answers the query of another node. A query that this version does not know fails with the code UNIMPLEMENTED.
func (s Shard) Answer(ctx context.Context, q *querypb.AskRequest) (a *querypb.AskReply, err error) {
	a = &querypb.AskReply{}
	switch question := q.GetOf().(type) {
	case *querypb.AskRequest_LastRow:
		a.LastRow, err = s.LastRow(ctx)
	case *querypb.AskRequest_BytesAfter:
		a.Bytes, err = s.BytesAfter(ctx, question.BytesAfter)
	case *querypb.AskRequest_StorePosition:
		var p state.StorePosition
		p, err = s.StorePosition(ctx)
		a.StoredRow, a.UnstoredSince = p.Row, p.UnstoredSince
	case *querypb.AskRequest_Bootstrap:
		a.Bootstrap, err = s.Bootstrap(ctx)
	case *querypb.AskRequest_Home:
		a.Home, err = s.Home(ctx, question.Home)
	case *querypb.AskRequest_UserHome:
		var u *logpb.UserHome
		u, err = s.UserHome(ctx, question.UserHome)
		a.UserHomes = []*logpb.UserHome{u}
	case *querypb.AskRequest_UserHomes:
		a.UserHomes, err = s.UserHomes(ctx, question.UserHomes.GetAfter(), int(question.UserHomes.GetLimit()))
	case *querypb.AskRequest_UnfinishedMoves:
		var users []string
		users, err = s.UnfinishedMoves(ctx, question.UnfinishedMoves.GetBefore(), int(question.UnfinishedMoves.GetLimit()))
		for _, user := range users {
			a.UserHomes = append(a.UserHomes, &logpb.UserHome{User: user})
		}
	case *querypb.AskRequest_Inventory:
		a.Inventory, err = s.Inventory(ctx, question.Inventory)
	case *querypb.AskRequest_IsMoving:
		a.IsMoving, err = s.IsMoving(ctx, question.IsMoving)
	case *querypb.AskRequest_PendingBackfills:
		var convs []event.Conv
		convs, err = s.PendingBackfills(ctx, int(question.PendingBackfills))
		a.Convs = fromConvs(convs)
	case *querypb.AskRequest_JoinedConversations:
		var convs []event.Conv
		convs, err = s.JoinedConversations(ctx, question.JoinedConversations.GetUser(), toConv(question.JoinedConversations.GetAfter()), int(question.JoinedConversations.GetLimit()))
		a.Convs = fromConvs(convs)
	case *querypb.AskRequest_Forwarded:
		var events []*event.Event
		events, a.Next, err = s.ForwardedMessages(ctx, question.Forwarded.GetAuthor(), question.Forwarded.GetAfter())
		for _, e := range events {
			a.Events = append(a.Events, logpb.FromEvent(e))
		}
	case *querypb.AskRequest_Failovers:
		a.Failovers, err = s.Failovers(ctx)
	case *querypb.AskRequest_Revocation:
		a.Revocation, err = s.Revocation(ctx, question.Revocation)
	case *querypb.AskRequest_Account:
		a.Account, err = s.Account(ctx, question.Account)
	case *querypb.AskRequest_Bots:
		a.Bots, err = s.Bots(ctx, question.Bots)
	case *querypb.AskRequest_Files:
		a.FileUses, err = answerFiles(ctx, s, question.Files)
	case *querypb.AskRequest_DeletedFiles:
		var ids []string
		ids, err = s.DeletedFiles(ctx, int(question.DeletedFiles))
		for _, id := range ids {
			a.FileUses = append(a.FileUses, &logpb.FileUse{Id: id, Deleted: true})
		}
	case *querypb.AskRequest_Profiles:
		a.Profiles, err = s.Profiles(ctx, question.Profiles)
	case *querypb.AskRequest_Bindings:
		a.Bindings, err = s.Bindings(ctx, question.Bindings)
	case *querypb.AskRequest_Invitations:
		a.Invitations, err = s.Invitations(ctx, toConv(question.Invitations))
	case *querypb.AskRequest_Notifications:
		if user := question.Notifications.GetNoticesOf(); user != "" {
			a.Notices, err = s.NoticesOf(ctx, user)
		} else {
			a.Notifications, err = s.Notifications(ctx, question.Notifications.GetUsers())
		}
	case *querypb.AskRequest_Search:
		var found commitlog.Found
		q, queryErr := querypb.ToSearch(question.Search)
		if queryErr != nil {
			return nil, queryErr
		}
		found, err = s.Search(ctx, q)
		a.Found = querypb.FromFound(found)
	case *querypb.AskRequest_StoredZones:
		a.Zones, err = s.StoredZones(ctx)
	case *querypb.AskRequest_ExportPosition:
		a.ExportPosition, err = s.ExportPosition(ctx, question.ExportPosition)
	case *querypb.AskRequest_Link:
		a.Link, err = s.LinkPosition(ctx, question.Link)
	case *querypb.AskRequest_Pins:
		var ids []event.ID
		ids, err = s.Pins(ctx, toConv(question.Pins), q.GetMember())
		a.Pins = logpb.FromIDs(ids)
	case *querypb.AskRequest_Messages:
		var events []*event.Event
		events, err = s.messages(ctx, toConv(question.Messages.GetConv()), logpb.ToIDs(question.Messages.GetIds()), q.GetMember())
		for _, e := range events {
			a.Events = append(a.Events, logpb.FromEvent(e))
		}
	case *querypb.AskRequest_Event:
		var e *event.Event
		e, err = s.Event(ctx, toConv(question.Event.GetConv()), event.ID{Origin: question.Event.GetOrigin(), Seq: question.Event.GetSeq()})
		if e != nil {
			a.Events = []*logpb.Event{logpb.FromEvent(e)}
		}
	case *querypb.AskRequest_Conversation:
		var v *state.View
		if q.GetMember() == "" {
			v, err = s.Conversation(ctx, toConv(question.Conversation))
		} else {
			v, err = s.View(ctx, toConv(question.Conversation), q.GetMember())
		}
		a.Views = querypb.FromViews([]*state.View{v})
	case *querypb.AskRequest_Conversations:
		var v []*state.View
		v, err = s.Conversations(ctx, question.Conversations.GetUser(), int(question.Conversations.GetComplete()))
		a.Views = querypb.FromViews(v)
	case *querypb.AskRequest_ReadMark:
		var upto event.Cursor
		upto, err = s.ReadUpTo(ctx, toConv(question.ReadMark.GetConv()), question.ReadMark.GetUser())
		a.Read = logpb.FromCursor(upto)
	case *querypb.AskRequest_Members:
		var m Members
		m, err = s.Members(ctx, toConv(question.Members.GetConv()), q.GetMember(), question.Members.GetAfter(), int(question.Members.GetLimit()))
		a.Members, a.More = logpb.FromMembers(m.List), m.More
	case *querypb.AskRequest_Page:
		var p Page
		p, err = s.Page(ctx, toConv(question.Page.GetConv()), toQuery(question.Page, q.GetMember()))
		a.More, a.InThread, a.Replies = p.More, question.Page.GetThreadSeq() > 0, p.ReplyCounts()
		for _, e := range p.Events {
			a.Events = append(a.Events, logpb.FromEvent(e))
		}
	case *querypb.AskRequest_Contacts:
		var contacts []state.Contact
		contacts, err = s.Contacts(ctx, question.Contacts.GetUser(), question.Contacts.GetOthers())
		a.Contacts = fromContacts(contacts)
	case *querypb.AskRequest_ConversationSnapshot:
		a.ConversationSnapshot, err = s.ConversationSnapshot(ctx, toConv(question.ConversationSnapshot))
	case *querypb.AskRequest_Reconcile:
		a.Items, a.Next, err = s.Reconcile(ctx, question.Reconcile.GetRegion(), question.Reconcile.GetAfter())
	default:
		err = ErrUnsupported
	}
	a.MembershipChecked = q.GetMember() != ""
	if refusal := (*state.Refusal)(nil); errors.As(err, &refusal) && refusal.Code == state.NotFound {
		return &querypb.AskReply{MembershipChecked: true, NotMember: true}, nil
	}
	return a, err
}

func toQuery(q *querypb.PageQuery, member string) state.Query {
	out := state.Query{
		Forward: q.GetForward(), After: logpb.ToCursor(q.GetAfter()), Limit: int(q.GetLimit()), Bytes: int(q.GetBytes()), Member: member,
		Before: event.Place{Stamp: logpb.ToStamp(q.GetBeforeTs(), q.GetBeforeN()), Origin: q.GetBeforeOrigin()},
		Thread: event.ID{Origin: q.GetThreadOrigin(), Seq: q.GetThreadSeq()}, CountReplies: q.GetCountReplies(),
	}
	if q.GetBounded() {
		out.Upto = append(event.Cursor{}, logpb.ToCursor(q.GetUpto())...)
	}
	return out
}

func fromQuery(conv event.Conv, q state.Query) *querypb.PageQuery {
	return &querypb.PageQuery{
		Conv: conv[:], Forward: q.Forward, After: logpb.FromCursor(q.After), Upto: logpb.FromCursor(q.Upto), Bounded: q.Upto != nil,
		BeforeTs: q.Before.Stamp.Packed(), BeforeN: uint32(q.Before.Stamp.N), BeforeOrigin: q.Before.Origin,
		Limit: uint32(q.Limit), Bytes: uint32(q.Bytes), //nolint:gosec // small positive numbers
		ThreadOrigin: q.Thread.Origin, ThreadSeq: q.Thread.Seq, CountReplies: q.CountReplies,
	}
}

func toEvents(a *querypb.AskReply) ([]*event.Event, error) {
	out := make([]*event.Event, len(a.GetEvents()))
	for i, x := range a.GetEvents() {
		e, err := x.Event()
		if err != nil {
			return nil, err
		}
		out[i] = e
	}
	return out, nil
}

func toViews(a *querypb.AskReply) ([]*state.View, error) { return querypb.ToViews(a.GetViews()) }

func toView(a *querypb.AskReply) (*state.View, error) {
	views, err := toViews(a)
	return first(views), err
}

// toConv returns a conversation ID. An invalid one becomes an ID that no conversation has.
func toConv(b []byte) (c event.Conv) {
	copy(c[:], b)
	return c
}

func toConvs(a *querypb.AskReply) ([]event.Conv, error) {
	convs := make([]event.Conv, len(a.GetConvs()))
	for i, b := range a.GetConvs() {
		convs[i] = toConv(b)
	}
	return convs, nil
}

func fromConvs(convs []event.Conv) [][]byte {
	out := make([][]byte, len(convs))
	for i, c := range convs {
		out[i] = c[:]
	}
	return out
}

// first returns the first of some pointers, or nil.
func first[T any](all []*T) *T {
	if len(all) == 0 {
		return nil
	}
	return all[0]
}

func toUint32(n int) uint32 { return uint32(n) } //nolint:gosec // a small count

// answerFiles returns the uses of some files or, for a query with a limit, a page of the files in use.
func answerFiles(ctx context.Context, s Shard, q *querypb.FilesQuery) (uses []*logpb.FileUse, err error) {
	if q.GetLimit() == 0 {
		return s.FileUses(ctx, q.GetIds()...)
	}
	ids, err := s.UsedFiles(ctx, q.GetAfter(), int(q.GetLimit()))
	for _, id := range ids {
		uses = append(uses, &logpb.FileUse{Id: id})
	}
	return uses, err
}
