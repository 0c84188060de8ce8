package state

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/event"
)

// maxCounted is how many unread messages of a conversation are counted.
const maxCounted = 200

// countLimit is how many events one request may still examine to count unread messages, and their size. Without it, the
// sign-in of a user who reads nothing would delay other users' sign-ins.
type countLimit struct{ events, bytes int }

func newCountLimit() *countLimit { return &countLimit{events: 10 * maxCounted, bytes: 4 << 20} }

func (l *countLimit) isSpent() bool { return l.events <= 0 || l.bytes <= 0 }

// charge records that an event of some size was examined.
func (l *countLimit) charge(size int) {
	l.events--
	l.bytes -= size
}

// Unread counts the messages and missed calls of other users that a user has not read.
type Unread struct {
	Messages int
	Mentions int  // messages that mentioned the user or the room when they were sent
	More     bool // there are further unread events, which were not examined

	InThreads, MentionsInThreads int // the part of Messages and Mentions that stays in threads

	MoreOnlyInThreads bool            // despite More, the counts are complete outside threads
	Edited            *EditedMentions // nil unless edits make a difference

	// ReadAhead are the mentions and direct messages outside threads that a thread mark covers. In a room they count
	// only as Messages, and in a direct conversation not at all.
	ReadAhead []event.ID
}

// unreadCounter counts a user's unread messages in one conversation.
type unreadCounter struct {
	Reader

	c      *conversation
	user   string
	read   event.Cursor
	limit  *countLimit
	events engine.Iterator

	hasThreadMarks bool

	unread   Unread
	mentions []event.ID // the messages in unread.Mentions
}

// countUnread counts the messages after a read mark. It returns nil if the mark covers the heads.
func (r Reader) countUnread(c *conversation, user string, read event.Cursor, limit *countLimit) (*Unread, error) {
	if read.Covers(c.heads) {
		return nil, nil
	}

	u := &unreadCounter{Reader: r, c: c, user: user, read: read, limit: limit}
	if err := u.count(); err != nil {
		return nil, fmt.Errorf("count unread events of %s: %w", c.id, err)
	}
	return new(u.unread), nil
}

// count fills in u.unread.
func (u *unreadCounter) count() error {
	hasHistory := u.read.Covers(u.c.historyStart)
	u.unread.More = !hasHistory
	if u.read.Covers(u.c.threadHeads) {
		return u.countMessages(nil)
	}

	// Replies in threads must neither hide the messages in the room, nor suggest that there are some.
	inRoom, skipped, err := u.latestUnread(u.c, RoomMessages, u.read, u.limit.events)
	if err != nil {
		return err
	}
	if err := u.countMessages(inRoom); err != nil {
		return err
	}

	isRoomCounted := len(skipped) == 0 && (len(inRoom) == 0 || !u.limit.isSpent())
	u.unread.MoreOnlyInThreads = u.unread.More && hasHistory && isRoomCounted
	return nil
}

// countMessages counts the given messages first, then the latest ones, and then earlier mentions.
func (u *unreadCounter) countMessages(first []event.ID) (err error) {
	if u.limit.isSpent() {
		u.unread.More = true
		return nil
	}

	if u.hasThreadMarks, err = u.hasPrefix(threadMarkPrefix(u.c.id, u.user)); err != nil {
		return err
	}

	prefix := append([]byte{tableEvent}, u.c.id[:]...)
	if u.events, err = engine.NewIter(u.r, prefix, keyAfter(prefix)); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, u.events.Close()) }()

	latest, skipped, err := u.latestUnread(u.c, AllMessages, u.read, u.limit.events)
	if err != nil {
		return err
	}
	isFirst := make(map[event.ID]bool, len(first))
	for _, id := range first {
		isFirst[id] = true
	}
	isCounted := func(id event.ID) bool { return isFirst[id] }
	if err := errors.Join(u.countEvents(first), u.countEvents(slices.DeleteFunc(latest, isCounted))); err != nil {
		return err
	}

	// A mention must keep its badge, no matter how many messages follow it.
	if len(skipped) > 0 {
		u.unread.More = true
		mentions, err := u.mentionsBetween(u.c.id, u.user, u.read, skipped, u.limit)
		if err != nil {
			return err
		}
		if err := u.countEvents(slices.DeleteFunc(mentions, isCounted)); err != nil {
			return err
		}
	}
	return u.applyEdits()
}

// latestUnread returns up to maxCounted of a selection's latest events after a read mark, in ascending order within
// each origin. skipped covers the earlier events that were left out.
func (r Reader) latestUnread(
	c *conversation, among Selection, read event.Cursor, most int,
) (ids []event.ID, skipped event.Cursor, err error) {
	most = min(most, maxCounted)
	ids = make([]event.ID, 0, min(uint64(max(0, most)), read.Count(c.heads)))
	for _, head := range c.heads {
		index := bitmaps{r: r, conv: c.id, origin: head.Origin}
		after := max(read.Get(head.Origin), c.historyStart.Get(head.Origin))
		for seq := head.Seq; seq > after; seq-- {
			if seq, err = index.nearest(among, 0, seq, true); err != nil {
				return nil, nil, err
			}
			if seq <= after {
				break
			}
			if len(ids) >= most {
				skipped = skipped.With(head.Origin, seq)
				break
			}
			ids = append(ids, event.ID{Origin: head.Origin, Seq: seq})
		}
	}

	slices.Reverse(ids)
	return ids, skipped, nil
}

// mentionsBetween returns the events between two cursors that the activity index lists as mentions of a user or the
// room. It looks at the latest maxCounted mentions of each kind, and returns no more events than the limit allows the
// caller to examine.
func (r Reader) mentionsBetween(
	conv event.Conv, user string, after, upto event.Cursor, limit *countLimit,
) (ids []event.ID, err error) {
	for _, name := range []string{user, event.MentionRoom} {
		listed, err := r.latestMentions(conv, name, nil)
		if err != nil {
			return nil, err
		}

		for _, id := range listed {
			isBetween := id.Seq > after.Get(id.Origin) && id.Seq <= upto.Get(id.Origin)
			if isBetween && len(ids) < limit.events && !slices.Contains(ids, id) {
				ids = append(ids, id)
			}
		}
	}
	return ids, nil
}

// countEvents counts the unread messages among some events, and charges the limit for them.
func (u *unreadCounter) countEvents(ids []event.ID) error {
	it := u.events
	conv := u.c.id
	key := eventKey(conv, event.ID{})
	for _, id := range ids {
		if u.limit.isSpent() {
			u.unread.More = true
			return nil
		}

		key = appendID(key[:1+len(conv)], id)
		isNext := it.Valid() && it.Next() && bytes.Equal(it.Key(), key) // faster than a seek
		if !isNext && (!it.SeekGE(key) || !bytes.Equal(it.Key(), key)) {
			if err := it.Error(); err != nil {
				return err
			}
			continue
		}

		value, err := it.ValueAndErr()
		if err != nil {
			return err
		}
		u.limit.charge(len(value))

		if err := u.add(id, value); err != nil {
			return err
		}
	}
	return nil
}

// add counts an encoded event if it is an unread message.
func (u *unreadCounter) add(id event.ID, encoded []byte) error {
	m, err := decodeUnread(encoded, u.user)
	if err != nil {
		return err
	}
	if !m.isCounted {
		return nil
	}

	isReadAhead := false
	if u.mayBeReadAhead(m) {
		if isReadAhead, err = u.noteIfReadAhead(id); err != nil {
			return err
		}
	}
	if isReadAhead && u.c.kind == event.ConvDM {
		return nil
	}

	u.unread.Messages++
	if m.isInThread {
		u.unread.InThreads++
	}
	if !m.isMention || isReadAhead {
		return nil
	}

	u.mentions = append(u.mentions, id)
	u.unread.Mentions++
	if m.isInThread {
		u.unread.MentionsInThreads++
	}
	return nil
}

// unreadMessage is what a count needs to know about an event.
type unreadMessage struct {
	isCounted   bool // it is another user's message or missed call, and is neither deleted nor imported
	isMention   bool // of the user or the room
	isForActive bool // it mentions event.MentionActive
	isInThread  bool
}

// decodeUnread reads a few fields of an event. Decoding the whole event would take most of the time of a sign-in.
func decodeUnread(encoded []byte, user string) (m unreadMessage, err error) {
	var isMessage, isOwn, isEmptied, isStored, isImported bool
	err = eachField(encoded, func(field protowire.Number, value []byte) {
		switch field {
		case fieldFrom:
			isOwn = string(value) == user
		case fieldKind:
			isMessage = string(value) == event.KindMessage || string(value) == event.KindCallMissed
		case fieldContentHash:
			isEmptied = true
		case fieldStored:
			isStored = true
		case fieldImported:
			isImported = true
		case fieldInThread:
			m.isInThread = true
		case fieldMentions:
			m.isMention = m.isMention || string(value) == user || string(value) == event.MentionRoom
			m.isForActive = m.isForActive || string(value) == event.MentionActive
		}
	})

	m.isCounted = isMessage && !isOwn && !isImported && (!isEmptied || isStored)
	return m, err
}
