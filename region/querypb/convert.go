package querypb

import (
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// FromViews returns views in the form in which they are sent. It leaves out those that are nil.
func FromViews(views []*state.View) []*View {
	out := make([]*View, 0, len(views))
	for _, v := range views {
		if v == nil {
			continue
		}

		x := &View{
			Id:              v.ID[:],
			Kind:            v.Kind,
			Name:            v.Name,
			Topic:           v.Topic,
			Members:         uint32(v.MemberCount),
			DirectMembers:   logpb.FromMembers(v.DirectMembers),
			Head:            logpb.FromCursor(v.Head),
			HistoryStart:    logpb.FromCursor(v.HistoryStart),
			HistoryRegion:   v.HistoryRegion,
			Replicas:        v.Replicas,
			NeedsBackfill:   v.NeedsBackfill,
			BackfillProblem: v.BackfillProblem,
			MissingRow:      v.MissingRow,
			DroppedRow:      v.DroppedRow,
			Grace:           v.Grace,
			HasGaps:         v.HasGaps,
			NeedsReplica:    v.NeedsReplica,
			IsKept:          v.IsKept,
			HistoryStartTs:  v.HistoryStartStamp.Packed(),
			HistoryStartN:   uint32(v.HistoryStartStamp.N),
			ActiveTs:        v.Active.Packed(),
			ActiveN:         uint32(v.Active.N),
			Read:            logpb.FromCursor(v.Read),
			Role:            v.Role,
			Hidden:          v.Hidden,
			HasBlocked:      v.HasBlocked,
			IsBlocked:       v.IsBlocked,
			BlocksNobody:    v.BlocksNobody,
			Zone:            v.Zone,
			Settings:        v.Settings,
		}
		x.RetentionDays = v.RetentionDays
		x.ExpiredBefore = v.ExpiredBefore
		x.HasErasures = v.HasErasures
		x.ErasureCount = v.ErasureCount

		if u := v.Unread; u != nil {
			x.Unread = &Unread{Messages: uint32(u.Messages), Mentions: uint32(u.Mentions), More: u.More}

			x.Unread.InThreads = uint32(u.InThreads)
			x.Unread.MentionsInThreads = uint32(u.MentionsInThreads)
			x.Unread.MoreOnlyInThreads = u.MoreOnlyInThreads
			x.Unread.ReadAhead = logpb.FromIDs(u.ReadAhead)
			if e := u.Edited; e != nil {
				x.Unread.Edited = &EditedMentions{
					Mentions:          uint32(e.Mentions),
					MentionsInThreads: uint32(e.MentionsInThreads),
				}
			}
		}

		if v.Last != nil {
			x.Last = logpb.FromEvent(v.Last)
		}
		if v.LastInRoom != nil {
			x.LastInRoom = logpb.FromEvent(v.LastInRoom)
		}
		if v.LastMessage != nil {
			x.LastMessage = logpb.FromEvent(v.LastMessage)
		}

		out = append(out, x)
	}
	return out
}

// ToViews is the inverse of FromViews.
func ToViews(views []*View) ([]*state.View, error) {
	out := make([]*state.View, len(views))
	for i, x := range views {
		id, err := event.ConvFromBytes(x.GetId())
		if err != nil {
			return nil, err
		}

		out[i] = &state.View{
			ID:                id,
			Kind:              x.GetKind(),
			Name:              x.GetName(),
			Topic:             x.GetTopic(),
			MemberCount:       int(x.GetMembers()),
			DirectMembers:     logpb.ToMembers(x.GetDirectMembers()),
			Head:              logpb.ToCursor(x.GetHead()),
			HistoryStart:      logpb.ToCursor(x.GetHistoryStart()),
			HistoryRegion:     x.GetHistoryRegion(),
			Replicas:          x.GetReplicas(),
			NeedsBackfill:     x.GetNeedsBackfill(),
			BackfillProblem:   x.GetBackfillProblem(),
			MissingRow:        x.GetMissingRow(),
			DroppedRow:        x.GetDroppedRow(),
			Grace:             x.GetGrace(),
			HasGaps:           x.GetHasGaps(),
			NeedsReplica:      x.GetNeedsReplica(),
			IsKept:            x.GetIsKept(),
			HistoryStartStamp: logpb.ToStamp(x.GetHistoryStartTs(), x.GetHistoryStartN()),
			Active:            logpb.ToStamp(x.GetActiveTs(), x.GetActiveN()),
			Read:              logpb.ToCursor(x.GetRead()),
			Role:              x.GetRole(),
			Hidden:            x.GetHidden(),
			HasBlocked:        x.GetHasBlocked(),
			IsBlocked:         x.GetIsBlocked(),
			BlocksNobody:      x.GetBlocksNobody(),
			Zone:              x.GetZone(),
			Settings:          x.GetSettings(),
		}
		out[i].RetentionDays = x.GetRetentionDays()
		out[i].ExpiredBefore = x.GetExpiredBefore()
		out[i].HasErasures = x.GetHasErasures()
		out[i].ErasureCount = x.GetErasureCount()

		if u := x.GetUnread(); u != nil {
			out[i].Unread = &state.Unread{
				Messages: int(u.GetMessages()),
				Mentions: int(u.GetMentions()),
				More:     u.GetMore(),
			}
			out[i].Unread.InThreads = int(u.GetInThreads())
			out[i].Unread.MentionsInThreads = int(u.GetMentionsInThreads())
			out[i].Unread.MoreOnlyInThreads = u.GetMoreOnlyInThreads()
			out[i].Unread.ReadAhead = logpb.ToIDs(u.GetReadAhead())
			if e := u.GetEdited(); e != nil {
				out[i].Unread.Edited = &state.EditedMentions{
					Mentions:          int(e.GetMentions()),
					MentionsInThreads: int(e.GetMentionsInThreads()),
				}
			}
		}

		if x.GetLastInRoom() != nil {
			if out[i].LastInRoom, err = x.GetLastInRoom().Event(); err != nil {
				return nil, err
			}
		}
		if x.GetLastMessage() != nil {
			if out[i].LastMessage, err = x.GetLastMessage().Event(); err != nil {
				return nil, err
			}
		}
		if x.GetLast() != nil {
			if out[i].Last, err = x.GetLast().Event(); err != nil {
				return nil, err
			}
		}
	}

	return out, nil
}
