package hub

import (
	"slices"
	"strings"

	"github.com/parley-chat/parley/edge/internal/errorframe"
	"github.com/parley-chat/parley/edge/internal/limits"
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// A session learns of a conversation that its user has joined by an announcement, which precedes the conversation's
// first event. If the session has requested the join, the announcement is also the response (see joins.go).

// announceJoinLocked announces a conversation that the user has joined. cause is the event of the join, or nil if it
// came with a snapshot. The caller holds user.mu too.
func (s *Subscriber) announceJoinLocked(lc *localConversation, info *state.ConversationInfo, cause *event.Event) {
	if !s.hasAnswered[lc.shard] {
		return
	}

	frame := announcement(lc.id, info, s.User)
	frame.Re = s.claimJoinsLocked(lc.id, cause)
	if p := s.positions[lc.id]; p != nil { // the user left and joined again before the client had read that far
		if p.stopAt == nil {
			p.stopAt = info.Head
		}
		p.announcement = frame
		return
	}

	if !s.welcomed || !s.queue.PushEvent(&sendqueue.Message{Frame: frame, IsPaced: info.Members >= limits.LargeRoom}) {
		s.setPositionLocked(lc.id, &replayPosition{
			cursor:       info.Head,
			isBehind:     true,
			stopAt:       info.Head,
			announcement: frame,
		})
		return
	}

	s.endJoinsLocked(frame)
	s.startAfterLocked(lc, info.Head)
}

// sendAnnouncementLocked queues the announcement that a replay position has held back.
func (s *Subscriber) sendAnnouncementLocked(p *replayPosition) {
	s.local.mu.Lock()
	defer s.local.mu.Unlock()
	s.queue.Send(p.announcement)
	s.endJoinsLocked(p.announcement)
	p.announcement = nil
}

// announcement returns the frame for a conversation that a user has joined.
func announcement(id event.Conv, info *state.ConversationInfo, user string) *wire.Conversation {
	c := &wire.Conversation{
		ID:          id,
		Kind:        info.Kind,
		Name:        info.Name,
		Topic:       info.Topic,
		Members:     wireMembers(info.DirectMembers),
		MemberCount: info.Members,
		Head:        info.Head,
		Zone:        info.Zone.GetName(),
	}

	addSettings(c, info.Settings)
	if info.Kind == event.ConvRoom {
		c.Role = event.RoleMember
		if slices.Contains(info.Owners, user) {
			c.Role = event.RoleOwner
		}
	}
	addEncryption(c)
	addGroup(c)

	for _, m := range info.ReadMarks {
		if m.GetUser() == user {
			c.Read = logpb.ToCursor(m.GetUpto())
		}
	}
	return c
}

// Describe returns the frames that describe conversations.
func Describe(views []*state.View) []*wire.Conversation {
	out := make([]*wire.Conversation, len(views))
	for i, v := range views {
		out[i] = &wire.Conversation{
			ID:          v.ID,
			Kind:        v.Kind,
			Name:        v.Name,
			Topic:       v.Topic,
			Members:     wireMembers(v.DirectMembers),
			MemberCount: v.MemberCount,
			Head:        v.Head,
			Read:        v.Read,
			Last:        listed(v.Last),
			LastInRoom:  listed(v.LastInRoom),
			LastMessage: v.LastMessage,
			Role:        v.Role,
			Blocked:     v.HasBlocked,
			Zone:        v.Zone.GetName(),
		}

		addSettings(out[i], v.Settings)
		addEncryption(out[i])
		addGroup(out[i])
		out[i].RetentionDays = int(v.RetentionDays)
		out[i].ExpiredBefore = v.ExpiredBefore
		if v.Hidden {
			out[i].HiddenUpto = v.Head
		}
		if v.Unread != nil {
			out[i].Unread = &wire.Unread{Messages: v.Unread.Messages, Mentions: v.Unread.Mentions, More: v.Unread.More}
			out[i].Unread.InThreads = v.Unread.InThreads
			out[i].Unread.MentionsInThreads = v.Unread.MentionsInThreads
			out[i].Unread.MoreOnlyInThreads = v.Unread.MoreOnlyInThreads
			out[i].Unread.Edited = (*wire.EditedMentions)(v.Unread.Edited)
			out[i].Unread.ReadAhead = v.Unread.ReadAhead
		}
	}
	return out
}

// listed returns an event as a list of conversations shows it. A call becomes a message that describes it, because
// released clients mistake any other kind in the list for a membership change. Calls in encrypted conversations stay
// unchanged, since clients must distrust a message with text there.
func listed(e *event.Event) *event.Event {
	if e == nil || !e.IsCall() || e.Conv.IsEncrypted() {
		return e
	}

	message := *e
	message.Kind = event.KindMessage
	message.Text = ""
	if call, ok := e.Call(); ok {
		message.Text = call.Summary()
	}
	return &message
}

func addSettings(c *wire.Conversation, x *logpb.RoomSettings) {
	c.Public = x.IsPublic()
	c.Announcement = x.IsAnnouncement()
	c.Archived = x.IsArchived()
}

// addEncryption marks an encrypted conversation. It presents an encrypted direct conversation as a named room, because
// released clients expect one direct conversation with each user, and must keep showing the unencrypted one.
func addEncryption(c *wire.Conversation) {
	c.Encrypted = c.ID.IsEncrypted()
	c.Direct = c.ID.IsEncryptedDirect()
	if !c.Direct {
		return
	}

	var users []string
	for _, m := range c.Members {
		users = append(users, m.User)
	}
	c.Kind = event.ConvRoom
	c.Name = strings.Join(users, ", ") + " (encrypted)"
}

// addGroup marks a group. The group is presented as a room, because released clients expect two users in a direct
// conversation.
func addGroup(c *wire.Conversation) {
	c.Group = c.ID.IsGroup()
	if c.Group {
		c.Kind = event.ConvRoom
	}
}

// announceEndLocked tells a client that a room is gone, as if it had resumed with the room's cursor. No event of the
// room follows, unless it is announced again.
func (s *Subscriber) announceEndLocked(id event.Conv, reason sentence.Text) {
	delete(s.positions, id)
	if !s.hasAnswered[id.Shard(len(s.hasAnswered))] || !s.Scope.CanRead() || !s.Scope.HasConv(id) {
		return
	}

	frame := errorframe.New(coded.NotFound, reason)
	frame.Conv = id
	if s.welcomed {
		s.queue.Send(frame)
	} else {
		s.earlyEnds = append(s.earlyEnds, frame)
	}
}

// sendEarlyEndsLocked announces the rooms that have ended while the welcome was prepared, since it may list them. Those
// among the client's cursors get their error anyway.
func (s *Subscriber) sendEarlyEndsLocked(cursors []wire.ConvCursor) {
	for _, frame := range s.earlyEnds {
		if !slices.ContainsFunc(cursors, func(c wire.ConvCursor) bool { return c.Conv == frame.Conv }) {
			s.queue.Send(frame)
		}
	}
	s.earlyEnds = nil
}

func wireMembers(members []event.Member) []wire.Member {
	var out []wire.Member
	for _, m := range members {
		out = append(out, wire.Member{User: m.User, Home: m.Home})
	}
	return out
}
