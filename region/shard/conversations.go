package shard

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
)

// Conversation returns a conversation, or nil if the shard does not have it.
func (s Shard) Conversation(ctx context.Context, conv event.Conv) (*state.View, error) {
	return conversationQuery.ask(ctx, s, conversationArgs{conv: conv})
}

// View returns a conversation as one of its members sees it. It returns nil for other users.
func (s Shard) View(ctx context.Context, conv event.Conv, user string) (*state.View, error) {
	return conversationQuery.ask(ctx, s, conversationArgs{conv: conv, user: user, asMember: true})
}

type conversationArgs struct {
	conv     event.Conv
	user     string
	asMember bool // read the conversation as user sees it
}

var conversationQuery = register(query[conversationArgs, *state.View]{
	isBulk: true,
	encodeRequest: func(q conversationArgs) *request {
		return &request{Of: &querypb.AskRequest_Conversation{Conversation: q.conv[:]}, Member: q.user}
	},
	decodeRequest: func(r *request) (conversationArgs, error) {
		return conversationArgs{ToConv(r.GetConversation()), r.GetMember(), r.GetMember() != ""}, nil
	},
	read: func(l leader, q conversationArgs) (*state.View, error) {
		if q.asMember {
			return l.View(q.conv, q.user)
		}
		return l.Conversation(q.conv)
	},
	encodeReply: func(v *state.View) *reply { return &reply{Views: querypb.FromViews([]*state.View{v})} },
	decodeReply: func(a *reply) (*state.View, error) {
		views, err := querypb.ToViews(a.GetViews())
		return first(views), err
	},
})

// Conversations returns all conversations of a user, the most recently active first. detailed is the number of leading
// results that include Last, DirectMembers, Read and Role.
func (s Shard) Conversations(ctx context.Context, user string, detailed int) ([]*state.View, error) {
	return conversationsQuery.ask(ctx, s, &querypb.ConversationsQuery{User: user, Complete: toUint32(detailed)})
}

// StoredConversations is Conversations including hidden rooms, and without the details.
func (s Shard) StoredConversations(ctx context.Context, user string) ([]*state.View, error) {
	return conversationsQuery.ask(ctx, s, &querypb.ConversationsQuery{User: user, WithHidden: true})
}

var conversationsQuery = register(query[*querypb.ConversationsQuery, []*state.View]{
	isBulk: true,
	encodeRequest: func(q *querypb.ConversationsQuery) *request {
		return &request{Of: &querypb.AskRequest_Conversations{Conversations: q}}
	},
	decodeRequest: field((*request).GetConversations),
	read: func(l leader, q *querypb.ConversationsQuery) ([]*state.View, error) {
		if q.GetWithHidden() {
			views, err := l.StoredConversations(q.GetUser())
			l.PartialReplicas().Explain(views)
			return views, err
		}
		return l.Conversations(q.GetUser(), int(q.GetComplete()))
	},
	encodeReply: func(views []*state.View) *reply { return &reply{Views: querypb.FromViews(views)} },
	decodeReply: func(a *reply) ([]*state.View, error) { return querypb.ToViews(a.GetViews()) },
})

// JoinedConversations returns a page of the conversations that a user has ever joined, sorted by ID: at most limit,
// starting after the ID after.
func (s Shard) JoinedConversations(
	ctx context.Context, user string, after event.Conv, limit int,
) ([]event.Conv, error) {
	q := &querypb.JoinedConversationsQuery{User: user, After: after[:], Limit: toUint32(limit)}
	return joinedConversationsQuery.ask(ctx, s, q)
}

// joinedPerPage is how many conversations EachJoined reads at a time.
const joinedPerPage = 1000

// EachJoined visits the conversations on all pages of JoinedConversations, up to the first error.
func (s Shard) EachJoined(ctx context.Context, user string, visit func(event.Conv) error) error {
	for after := (event.Conv{}); ; {
		convs, err := s.JoinedConversations(ctx, user, after, joinedPerPage)
		if err != nil || len(convs) == 0 {
			return err
		}
		for _, conv := range convs {
			if err := visit(conv); err != nil {
				return err
			}
		}
		after = convs[len(convs)-1]
	}
}

var joinedConversationsQuery = register(query[*querypb.JoinedConversationsQuery, []event.Conv]{
	isBulk: true,
	encodeRequest: func(q *querypb.JoinedConversationsQuery) *request {
		return &request{Of: &querypb.AskRequest_JoinedConversations{JoinedConversations: q}}
	},
	decodeRequest: field((*request).GetJoinedConversations),
	read: func(l leader, q *querypb.JoinedConversationsQuery) ([]event.Conv, error) {
		return l.JoinedConversations(q.GetUser(), ToConv(q.GetAfter()), int(q.GetLimit()))
	},
	encodeReply: encodeConvs,
	decodeReply: decodeConvs,
})

// ReadUpTo returns a user's read mark in a conversation.
func (s Shard) ReadUpTo(ctx context.Context, conv event.Conv, user string) (event.Cursor, error) {
	return readMarkQuery.ask(ctx, s, convAndUser{conv, user})
}

type convAndUser struct {
	conv event.Conv
	user string
}

var readMarkQuery = register(query[convAndUser, event.Cursor]{
	encodeRequest: func(q convAndUser) *request {
		x := &querypb.ReadMarkQuery{Conv: q.conv[:], User: q.user}
		return &request{Of: &querypb.AskRequest_ReadMark{ReadMark: x}}
	},
	decodeRequest: func(r *request) (convAndUser, error) {
		return convAndUser{ToConv(r.GetReadMark().GetConv()), r.GetReadMark().GetUser()}, nil
	},
	read:        func(l leader, q convAndUser) (event.Cursor, error) { return l.ReadUpTo(q.conv, q.user) },
	encodeReply: func(upto event.Cursor) *reply { return &reply{Read: logpb.FromCursor(upto)} },
	decodeReply: func(a *reply) (event.Cursor, error) { return logpb.ToCursor(a.GetRead()), nil },
})

// Members is a page of a conversation's members, sorted by name.
type Members struct {
	List []event.Member
	More bool // further pages follow
	// Receipts are the read marks of those members who have read something, if the request asks for them.
	Receipts []*logpb.ReadMark
}

// Members returns at most limit members, starting after the name afterUser. It fails if the requesting user is not a
// member. If user is "", that is not checked.
func (s Shard) Members(ctx context.Context, conv event.Conv, user, afterUser string, limit int) (Members, error) {
	return membersQuery.ask(ctx, s, membersArgs{conv: conv, user: user, after: afterUser, limit: limit})
}

// MembersWithReceipts is Members with their receipts, if the conversation has at most maxMembers.
func (s Shard) MembersWithReceipts(
	ctx context.Context, conv event.Conv, user, afterUser string, limit, maxMembers int,
) (Members, error) {
	return membersQuery.ask(ctx, s, membersArgs{conv, user, afterUser, limit, maxMembers, nil})
}

// MembersAmong returns those of some users who are members, in the same order.
func (s Shard) MembersAmong(ctx context.Context, conv event.Conv, user string, among []string) (Members, error) {
	return membersQuery.ask(ctx, s, membersArgs{conv: conv, user: user, limit: len(among), among: among})
}

type membersArgs struct {
	conv         event.Conv
	user, after  string
	limit        int
	receiptsUpTo int      // 0 for no receipts
	among        []string // if set, only these users are looked up
}

var membersQuery = register(query[membersArgs, Members]{
	isBulk: true,
	encodeRequest: func(q membersArgs) *request {
		x := &querypb.MembersQuery{Conv: q.conv[:], After: q.after, Limit: toUint32(q.limit), Among: q.among}
		x.ReceiptsUpTo = toUint32(q.receiptsUpTo)
		return &request{Of: &querypb.AskRequest_Members{Members: x}, Member: q.user}
	},
	decodeRequest: func(r *request) (membersArgs, error) {
		x := r.GetMembers()
		return membersArgs{
			conv:         ToConv(x.GetConv()),
			user:         r.GetMember(),
			after:        x.GetAfter(),
			limit:        int(x.GetLimit()),
			receiptsUpTo: int(x.GetReceiptsUpTo()),
			among:        x.GetAmong(),
		}, nil
	},
	read: func(l leader, q membersArgs) (m Members, err error) {
		if len(q.among) > 0 {
			m.List, err = l.MembersAmong(q.conv, q.among)
		} else {
			m.List, m.More, err = l.Members(q.conv, q.after, q.limit)
		}
		if err == nil && q.receiptsUpTo > 0 {
			m.Receipts, err = l.Receipts(q.conv, m.List, q.receiptsUpTo)
		}
		if err == nil && q.user != "" {
			err = l.CheckMember(q.conv, q.user)
		}
		return m, err
	},
	encodeReply: func(m Members) *reply {
		return &reply{Members: logpb.FromMembers(m.List), More: m.More, Receipts: m.Receipts}
	},
	decodeReply: func(a *reply) (Members, error) {
		return Members{List: logpb.ToMembers(a.GetMembers()), More: a.GetMore(), Receipts: a.GetReceipts()}, nil
	},
	memberOf: func(q membersArgs) event.Conv { return q.conv },
})
