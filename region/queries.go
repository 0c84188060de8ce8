package region

import (
	"context"
	"errors"
	"fmt"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
)

// Each query is a method of Shard, which reads the leader's state or sends a request to the leader's node, and a case in
// Answer, which serves that request.

// ShardQuery is a query that the leader of a shard answers, on this node or on another one. Run and Receive store the
// result for the caller.
type ShardQuery struct {
	Request *querypb.AskRequest           // sent to another node, which adds the shard's number
	Run     func(*commitlog.Leader) error // reads the state if this node leads
	Receive func(*querypb.AskReply) error // reads the reply of another node
}

func query[T any](ctx context.Context, s Shard, request *querypb.AskRequest, run func(*commitlog.Leader) (T, error), receive func(*querypb.AskReply) (T, error)) (T, error) {
	var result T
	err := s.Query(ctx, ShardQuery{
		Request: request,
		Run:     func(l *commitlog.Leader) (err error) { result, err = run(l); return err },
		Receive: func(a *querypb.AskReply) (err error) { result, err = receive(a); return err },
	})
	return result, err
}

// field returns a function that reads a reply of one field.
func field[T any](get func(*querypb.AskReply) T) func(*querypb.AskReply) (T, error) {
	return func(a *querypb.AskReply) (T, error) { return get(a), nil }
}

// LastRow returns the number of the last row.
func (s Shard) LastRow(ctx context.Context) (uint64, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_LastRow{LastRow: true}},
		func(l *commitlog.Leader) (uint64, error) { return l.LastRow(), nil }, field((*querypb.AskReply).GetLastRow))
}

// BytesAfter estimates the size of all rows after row, in bytes. The store uses it to bound its backlog.
func (s Shard) BytesAfter(ctx context.Context, row uint64) (uint64, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_BytesAfter{BytesAfter: row}},
		func(l *commitlog.Leader) (uint64, error) { return l.BytesAfter(row) }, field((*querypb.AskReply).GetBytes))
}

// StorePosition returns what the log knows of the rows in the database.
func (s Shard) StorePosition(ctx context.Context) (state.StorePosition, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_StorePosition{StorePosition: true}}, (*commitlog.Leader).StorePosition,
		func(a *querypb.AskReply) (state.StorePosition, error) {
			return state.StorePosition{Row: a.GetStoredRow(), UnstoredSince: a.GetUnstoredSince()}, nil
		})
}

// Bootstrap returns how the shard's log was bootstrapped, and the version of its entries.
func (s Shard) Bootstrap(ctx context.Context) (*logpb.Bootstrap, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_Bootstrap{Bootstrap: true}}, func(l *commitlog.Leader) (*logpb.Bootstrap, error) {
		meta, err := l.Meta()
		b := meta.GetBootstrap()
		if b != nil {
			b.InUse, b.NewUsersHome = l.Version(), meta.GetNewUsersHome()
			b.RemovedRegions = meta.GetRemovedRegions()
		}
		return b, err
	}, field((*querypb.AskReply).GetBootstrap))
}

// Home returns the home region of a user, or "" if the user is not registered.
func (s Shard) Home(ctx context.Context, user string) (string, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_Home{Home: user}},
		func(l *commitlog.Leader) (string, error) { return l.Home(user) }, field((*querypb.AskReply).GetHome))
}

// UserHome returns a user's home with the state of their move.
func (s Shard) UserHome(ctx context.Context, user string) (*logpb.UserHome, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_UserHome{UserHome: user}},
		func(l *commitlog.Leader) (*logpb.UserHome, error) { return l.UserHome(user) },
		func(a *querypb.AskReply) (*logpb.UserHome, error) { return first(a.GetUserHomes()), nil })
}

// UserHomes returns a page of the users whose home is this region or who have moved, sorted by name: at most limit users,
// beginning after afterUser.
func (s Shard) UserHomes(ctx context.Context, afterUser string, limit int) ([]*logpb.UserHome, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_UserHomes{UserHomes: &querypb.UserHomesQuery{After: afterUser, Limit: toUint32(limit)}}},
		func(l *commitlog.Leader) ([]*logpb.UserHome, error) { return l.UserHomes(afterUser, limit) }, field((*querypb.AskReply).GetUserHomes))
}

// UnfinishedMoves returns at most limit users whose latest move began before a time, in Unix milliseconds,
// and has not ended.
func (s Shard) UnfinishedMoves(ctx context.Context, before int64, limit int) ([]string, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_UnfinishedMoves{
		UnfinishedMoves: &querypb.UnfinishedMovesQuery{Before: before, Limit: toUint32(limit)},
	}}, func(l *commitlog.Leader) ([]string, error) { return l.UnfinishedMoves(before, limit) }, func(a *querypb.AskReply) (users []string, err error) {
		for _, u := range a.GetUserHomes() {
			users = append(users, u.GetUser())
		}
		return users, nil
	})
}

// IsMoving reports whether a user's latest move has not ended.
func (s Shard) IsMoving(ctx context.Context, user string) (bool, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_IsMoving{IsMoving: user}},
		func(l *commitlog.Leader) (bool, error) { return l.IsMoving(user) }, field((*querypb.AskReply).GetIsMoving))
}

// Failovers returns the regions whose standby this region is. Only the first shard stores them.
func (s Shard) Failovers(ctx context.Context) ([]*logpb.Failover, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_Failovers{Failovers: true}},
		func(l *commitlog.Leader) ([]*logpb.Failover, error) { return l.Failovers() }, field((*querypb.AskReply).GetFailovers))
}

// Revocation returns the revocation for the user or the token ID in x, or nil. That of a deactivated user covers all
// tokens.
func (s Shard) Revocation(ctx context.Context, x *logpb.Revocation) (*logpb.Revocation, error) {
	found, err := query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_Revocation{Revocation: x}},
		func(l *commitlog.Leader) (*logpb.Revocation, error) { return l.RevocationInForce(x) }, field((*querypb.AskReply).GetRevocation))
	if errors.Is(err, ErrUnsupported) { // the leader runs an earlier version, whose log has no revocations
		return nil, nil //nolint:nilnil // nothing is revoked
	}
	return found, err
}

// Bots returns the bots of a user, sorted by name. Removed bots are included.
func (s Shard) Bots(ctx context.Context, creator string) ([]*logpb.Bot, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_Bots{Bots: creator}},
		func(l *commitlog.Leader) ([]*logpb.Bot, error) { return l.Bots(creator) }, field((*querypb.AskReply).GetBots))
}

// FileUses returns the messages of this shard that have some files, or had them before their deletion.
func (s Shard) FileUses(ctx context.Context, ids ...string) ([]*logpb.FileUse, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_Files{Files: &querypb.FilesQuery{Ids: ids}}},
		func(l *commitlog.Leader) ([]*logpb.FileUse, error) { return l.FileUses(ids) }, field((*querypb.AskReply).GetFileUses))
}

// DeletedFiles returns at most limit files whose messages were deleted, and which the region's store may still have.
func (s Shard) DeletedFiles(ctx context.Context, limit int) (ids []string, err error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_DeletedFiles{DeletedFiles: toUint32(limit)}},
		func(l *commitlog.Leader) ([]string, error) { return l.DeletedFiles(limit) }, fileIDs)
}

// UsedFiles returns at most limit files that messages of this shard have, in the order of their IDs, after the ID after.
func (s Shard) UsedFiles(ctx context.Context, after string, limit int) (ids []string, err error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_Files{Files: &querypb.FilesQuery{After: after, Limit: toUint32(limit)}}},
		func(l *commitlog.Leader) ([]string, error) { return l.UsedFiles(after, limit) }, fileIDs)
}

// fileIDs reads a reply that lists files.
func fileIDs(a *querypb.AskReply) (ids []string, err error) {
	for _, u := range a.GetFileUses() {
		ids = append(ids, u.GetId())
	}
	return ids, nil
}

// ExportPosition returns the position up to which an export target has received the rows of this shard, or nil if the log
// has no position for the target.
func (s Shard) ExportPosition(ctx context.Context, target string) (*logpb.ExportPosition, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_ExportPosition{ExportPosition: target}},
		func(l *commitlog.Leader) (*logpb.ExportPosition, error) { return l.ExportPosition(target) }, field((*querypb.AskReply).GetExportPosition))
}

// LinkPosition returns the position up to which this shard has replicated the log of another region.
func (s Shard) LinkPosition(ctx context.Context, region string) (*logpb.LinkPosition, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_Link{Link: region}},
		func(l *commitlog.Leader) (*logpb.LinkPosition, error) { return l.LinkPosition(region) }, field((*querypb.AskReply).GetLink))
}

// Event returns an event, or nil if the shard does not have it.
func (s Shard) Event(ctx context.Context, conv event.Conv, id event.ID) (*event.Event, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_Event{Event: &querypb.EventQuery{Conv: conv[:], Origin: id.Origin, Seq: id.Seq}}},
		func(l *commitlog.Leader) (*event.Event, error) { return l.Event(conv, id) },
		func(a *querypb.AskReply) (*event.Event, error) {
			events, err := toEvents(a)
			return first(events), err
		})
}

// Conversation returns a conversation, or nil if the shard does not have it.
func (s Shard) Conversation(ctx context.Context, conv event.Conv) (*state.View, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_Conversation{Conversation: conv[:]}},
		func(l *commitlog.Leader) (*state.View, error) { return l.Conversation(conv) }, toView)
}

// View returns a conversation as one of its members sees it. It returns nil for other users.
func (s Shard) View(ctx context.Context, conv event.Conv, user string) (*state.View, error) {
	lacksReadMark := false
	view, err := query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_Conversation{Conversation: conv[:]}, Member: user},
		func(l *commitlog.Leader) (*state.View, error) { return l.View(conv, user) },
		func(a *querypb.AskReply) (*state.View, error) {
			lacksReadMark = !a.GetMembershipChecked() // the leader runs an earlier version
			return toView(a)
		})
	if err == nil && view != nil && lacksReadMark {
		view.Read, err = s.ReadUpTo(ctx, conv, user)
	}
	return view, err
}

// Conversations returns all conversations of a user, the latest active first. Only the first ones, as many as detailed
// says, have Last, DirectMembers, Read and Role.
func (s Shard) Conversations(ctx context.Context, user string, detailed int) ([]*state.View, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_Conversations{
		Conversations: &querypb.ConversationsQuery{User: user, Complete: toUint32(detailed)},
	}}, func(l *commitlog.Leader) ([]*state.View, error) { return l.Conversations(user, detailed) }, toViews)
}

// ReadUpTo returns a user's read mark in a conversation.
func (s Shard) ReadUpTo(ctx context.Context, conv event.Conv, user string) (event.Cursor, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_ReadMark{ReadMark: &querypb.ReadMarkQuery{Conv: conv[:], User: user}}},
		func(l *commitlog.Leader) (event.Cursor, error) { return l.ReadUpTo(conv, user) },
		func(a *querypb.AskReply) (event.Cursor, error) { return logpb.ToCursor(a.GetRead()), nil })
}

// Members is a page of a conversation's members, sorted by name.
type Members struct {
	List []event.Member
	More bool // further pages follow
}

// Members returns at most limit members, beginning after the name afterUser. The query fails if user, who asks, is not a
// member. If user is "", this is not checked.
func (s Shard) Members(ctx context.Context, conv event.Conv, user, afterUser string, limit int) (Members, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_Members{
		Members: &querypb.MembersQuery{Conv: conv[:], After: afterUser, Limit: toUint32(limit)},
	}, Member: user}, func(l *commitlog.Leader) (m Members, err error) {
		m.List, m.More, err = l.Members(conv, afterUser, limit)
		if err == nil && user != "" {
			err = l.CheckMember(conv, user)
		}
		if err != nil {
			return Members{}, err
		}
		return m, nil
	}, func(a *querypb.AskReply) (Members, error) {
		if a.GetNotMember() {
			return Members{}, state.NotMember(conv)
		}
		return Members{List: logpb.ToMembers(a.GetMembers()), More: a.GetMore()}, nil
	})
}

// Page returns a page of the events that the shard has.
func (s Shard) Page(ctx context.Context, conv event.Conv, q state.Query) (Page, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_Page{Page: fromQuery(conv, q)}, Member: q.Member},
		func(l *commitlog.Leader) (Page, error) {
			events, more, err := l.Page(conv, q)
			if err != nil || !q.CountReplies {
				return Page{Events: events, More: more, BeforeAt: q.Before}, err
			}
			counts, err := l.Replies(conv, events)
			return Page{Events: events, More: more, BeforeAt: q.Before, Replies: RepliesTo(events, counts)}, err
		}, func(a *querypb.AskReply) (Page, error) {
			if a.GetNotMember() {
				return Page{}, state.NotMember(conv)
			}
			if !q.Thread.IsZero() && !a.GetInThread() {
				return Page{}, fmt.Errorf("%w: the leader of the shard runs an earlier version, which knows no threads", ErrUnavailable)
			}
			events, err := toEvents(a)
			return Page{Events: events, More: a.GetMore(), BeforeAt: q.Before, Replies: RepliesTo(events, a.GetReplies())}, err
		})
}

// ConversationSnapshot returns what another region needs to start a replica of a conversation.
func (s Shard) ConversationSnapshot(ctx context.Context, conv event.Conv) (*logpb.ConversationSnapshot, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_ConversationSnapshot{ConversationSnapshot: conv[:]}},
		func(l *commitlog.Leader) (*logpb.ConversationSnapshot, error) { return l.ConversationSnapshot(conv) },
		field((*querypb.AskReply).GetConversationSnapshot))
}

// JoinedConversations returns a page of the conversations that a user has ever joined, sorted by ID: at most limit,
// beginning after afterConv.
func (s Shard) JoinedConversations(ctx context.Context, user string, afterConv event.Conv, limit int) ([]event.Conv, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_JoinedConversations{
		JoinedConversations: &querypb.JoinedConversationsQuery{User: user, After: afterConv[:], Limit: toUint32(limit)},
	}}, func(l *commitlog.Leader) ([]event.Conv, error) { return l.JoinedConversations(user, afterConv, limit) }, toConvs)
}

// PendingBackfills returns at most limit conversations whose events below the history start are to be copied here.
func (s Shard) PendingBackfills(ctx context.Context, limit int) ([]event.Conv, error) {
	return query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_PendingBackfills{PendingBackfills: toUint32(limit)}},
		func(l *commitlog.Leader) ([]event.Conv, error) { return l.PendingBackfills(limit) }, toConvs)
}

// ForwardedMessages returns a part of the messages that are forwarded from an author, beginning at place. next is the place of
// the next part, or nil at the end.
func (s Shard) ForwardedMessages(ctx context.Context, author string, place []byte) (messages []*event.Event, next []byte, err error) {
	messages, err = query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_Forwarded{Forwarded: &querypb.ForwardedQuery{Author: author, After: place}}},
		func(l *commitlog.Leader) (messages []*event.Event, err error) {
			messages, next, err = l.ForwardedMessages(author, place)
			return messages, err
		}, func(a *querypb.AskReply) ([]*event.Event, error) {
			next = a.GetNext()
			return toEvents(a)
		})
	return messages, next, err
}

// Reconcile returns a part of the state that another region must compare with its own log, beginning at place. next is the
// place of the next part, or nil at the end.
func (s Shard) Reconcile(ctx context.Context, region string, place []byte) (items []*logpb.ReplicationItem, next []byte, err error) {
	items, err = query(ctx, s, &querypb.AskRequest{Of: &querypb.AskRequest_Reconcile{Reconcile: &querypb.ReconcileQuery{Region: region, After: place}}},
		func(l *commitlog.Leader) (items []*logpb.ReplicationItem, err error) {
			items, next, err = l.Reconcile(region, place)
			return items, err
		}, func(a *querypb.AskReply) ([]*logpb.ReplicationItem, error) {
			next = a.GetNext()
			return a.GetItems(), nil
		})
	return items, next, err
}
