package state

import (
	"bytes"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A user's bookmarks are the messages that they have saved, and the messages from which they have marked a conversation
// as unread. Bookmarks contain only IDs, so they reveal nothing about a message that is deleted, or about a room that
// the user has left.
//
// Bookmarks are part of the notification settings, and merge field by field in the same way. They have their own stamps
// because a region at entry version 4 keeps the stamp of an unknown field without its value, which amounts to a
// removal.

// maxSaved is how many messages a user can save. Regions that save at the same time may exceed it.
const maxSaved = 500

type bookmarkFields = fieldSet[logpb.Bookmarks]

func savedField(b *logpb.Bookmark) string      { return "saved " + messageValue(b) }
func unreadFromField(b *logpb.Bookmark) string { return "unread_from " + string(b.GetConv()) }

// splitBookmarks splits bookmarks into their fields: see replica_record_fields.go.
func splitBookmarks(x *logpb.Bookmarks) *bookmarkFields {
	s := newFieldSet[logpb.Bookmarks](x.GetTs(), x.GetStamps())
	for _, b := range x.GetSaved() {
		s.add(savedField(b), flagValue(true), func(to *logpb.Bookmarks) { to.Saved = append(to.Saved, b) })
	}
	for _, b := range x.GetUnreadFrom() {
		s.add(unreadFromField(b), messageValue(b), func(to *logpb.Bookmarks) {
			to.UnreadFrom = append(to.UnreadFrom, b)
		})
	}
	return s
}

// joinBookmarks is the inverse of splitBookmarks. It returns nil for a user who has never had any.
func joinBookmarks(s *bookmarkFields) *logpb.Bookmarks {
	if s.latest == 0 {
		return nil
	}
	x := &logpb.Bookmarks{Ts: s.latest}
	x.Stamps = s.writeTo(x)
	return x
}

// bookmarksIn returns the bookmarks in notification settings. An erasure written by an earlier version doesn't mention
// bookmarks, but must erase them too.
func bookmarksIn(x *logpb.NotificationSettings) *logpb.Bookmarks {
	if looksErased(x) {
		return &logpb.Bookmarks{Ts: x.GetTs()}
	}
	return x.GetBookmarks()
}

// looksErased reports whether settings contain nothing but a stamp, like an erasure before versionBookmarks.
func looksErased(x *logpb.NotificationSettings) bool {
	return proto.Equal(x, &logpb.NotificationSettings{User: x.GetUser(), Ts: x.GetTs()})
}

// mergeBookmarks merges two copies, and reports whether the result differs from the first.
func (t *txn) mergeBookmarks(own, received *logpb.Bookmarks) (merged *logpb.Bookmarks, hasChanged bool) {
	if t.version < versionBookmarks {
		return nil, false
	}
	s := splitBookmarks(own)
	hasChanged = s.merge(splitBookmarks(received))
	return joinBookmarks(s), hasChanged
}

// changeBookmarks returns the bookmarks after a change. settings already reflects the rest of that change.
func (t *txn) changeBookmarks(
	settings *logpb.NotificationSettings, x *logpb.NotificationChange,
) (*logpb.Bookmarks, *coded.Error) {
	old := settings.GetBookmarks()
	switch {
	case t.version < versionBookmarks:
		return nil, nil
	case x.GetErase():
		return &logpb.Bookmarks{Ts: settings.GetTs()}, nil
	case x.Saved == nil && x.MarkedUnread == nil:
		return old, nil
	}

	b := &logpb.Bookmark{Conv: x.GetConv(), Message: x.GetMessage()}
	if (x.Saved != nil || b.GetMessage() != nil) && !isValidBookmark(b) {
		return nil, refuse(coded.BadRequest, "ref: want a message of conv").Refusal
	}

	changed := &logpb.Bookmarks{Saved: slices.Clone(old.GetSaved()), UnreadFrom: UnreadFrom(settings)}
	var named []string
	if x.Saved != nil {
		named = append(named, savedField(b))
		changed.Saved = slices.DeleteFunc(changed.Saved, func(other *logpb.Bookmark) bool {
			return proto.Equal(b, other)
		})
	}
	if x.GetSaved() {
		changed.Saved = append(changed.Saved, b)
		if len(changed.GetSaved()) > maxSaved {
			return nil, refuseWith(coded.Conflict, sentence.SavedLimit(maxSaved)).Refusal
		}
	}

	if x.GetMarkedUnread() {
		named = append(named, unreadFromField(b))
		changed.UnreadFrom = slices.DeleteFunc(changed.UnreadFrom, func(other *logpb.Bookmark) bool {
			return bytes.Equal(b.GetConv(), other.GetConv())
		})
		if b.GetMessage() != nil {
			changed.UnreadFrom = append(changed.UnreadFrom, b)
		}
	}

	s := splitBookmarks(old)
	s.update(splitBookmarks(changed), settings.GetTs(), named...)
	return joinBookmarks(s), nil
}

func isValidBookmark(b *logpb.Bookmark) bool {
	return len(b.GetConv()) > 0 && b.GetMessage().GetSeq() > 0 && event.CheckOrigin(b.GetMessage().GetOrigin()) == nil
}

// UnreadFrom returns the first unread message of each conversation that the user has marked as unread from a message.
func UnreadFrom(x *logpb.NotificationSettings) []*logpb.Bookmark {
	return slices.DeleteFunc(slices.Clone(x.GetBookmarks().GetUnreadFrom()), func(b *logpb.Bookmark) bool {
		return indexOfConv(x.GetMarkedUnread(), b.GetConv()) < 0
	})
}
