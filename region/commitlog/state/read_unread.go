package state

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/parley-chat/parley/region/event"
)

// maxCounted is how many unread messages of a conversation are counted.
const maxCounted = 200

// countLimit is how many events one request may still examine to count unread messages, and their size. Without it, the
// sign-in of a user who reads nothing would delay other users' sign-ins.
type countLimit struct{ events, bytes int }

func newCountLimit() *countLimit { return &countLimit{events: 10 * maxCounted, bytes: 4 << 20} }

// Unread counts the messages and missed calls of other users that a user has not read.
type Unread struct {
	Messages int
	Mentions int  // messages that mention the user or the room
	More     bool // there are further unread events, which were not examined

	InThreads, MentionsInThreads int // the part of Messages and Mentions that stays in threads
}

// countUnread counts the messages after a read mark. It returns nil if the mark covers the heads.
func (r Reader) countUnread(
	c *conversation, user string, read event.Cursor, limit *countLimit,
) (unread *Unread, err error) {
	if read.Covers(c.heads) {
		return nil, nil
	}
	if limit.events <= 0 || limit.bytes <= 0 {
		return &Unread{More: true}, nil
	}

	prefix := append([]byte{tableEvent}, c.id[:]...)
	it, err := newIter(r.r, prefix, keyAfter(prefix))
	if err != nil {
		return nil, fmt.Errorf("count unread events of %s: %w", c.id, err)
	}
	defer func() { err = errors.Join(err, it.Close()) }()

	unread = &Unread{More: !read.Covers(c.historyStart)}
	count := func(ids []event.ID) error { return countEvents(unread, it, c.id, ids, user, limit) }

	counted, skipped, err := r.latestUnread(c, AllMessages, read, c.heads, limit.events)
	if err != nil {
		return nil, err
	}
	if err := count(counted); err != nil || len(skipped) == 0 {
		return unread, err
	}
	unread.More = true

	// Replies in threads must not hide the messages in the room.
	if unread.InThreads > 0 {
		counted, _, err = r.latestUnread(c, RoomMessages, read, skipped, min(limit.events, unread.InThreads))
		if err != nil {
			return nil, err
		}
		if err := count(counted); err != nil {
			return nil, err
		}
	}

	// A mention must keep its badge, no matter how many messages follow it.
	mentions, err := r.mentionsBetween(c.id, user, read, skipped, limit)
	if err != nil {
		return nil, fmt.Errorf("count unread mentions in %s: %w", c.id, err)
	}
	return unread, count(slices.DeleteFunc(mentions, func(id event.ID) bool { return slices.Contains(counted, id) }))
}

// latestUnread returns up to maxCounted of a selection's latest events between two cursors, in ascending order within
// each origin. skipped covers the earlier events that were left out.
func (r Reader) latestUnread(
	c *conversation, among Selection, read, upto event.Cursor, most int,
) (ids []event.ID, skipped event.Cursor, err error) {
	most = min(most, maxCounted)
	ids = make([]event.ID, 0, min(uint64(max(0, most)), read.Count(upto)))
	for _, head := range upto {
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
	index, err := newIter(r.r, nil, nil)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, index.Close()) }()

	for _, name := range []string{user, event.MentionRoom} {
		prefix := activityPrefix(conv, name, listMentions)
		index.SetBounds(prefix, keyAfter(prefix))
		index.Last()
		for n := 0; index.Valid() && n < maxCounted && len(ids) < limit.events; n++ {
			id, err := decodeID(index.Key(), len(prefix)+positionBytes)
			if err != nil {
				return nil, err
			}
			if id.Seq > after.Get(id.Origin) && id.Seq <= upto.Get(id.Origin) && !slices.Contains(ids, id) {
				ids = append(ids, id)
			}
			index.Prev()
		}
		if err := index.Error(); err != nil {
			return nil, err
		}
	}
	return ids, nil
}

// countEvents counts the unread messages among some events, and charges the limit for them.
func countEvents(
	u *Unread, it iterator, conv event.Conv, ids []event.ID, user string, limit *countLimit,
) error {
	key := eventKey(conv, event.ID{})
	for _, id := range ids {
		if limit.bytes <= 0 {
			u.More = true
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
		if err = cmp.Or(err, u.add(value, user)); err != nil {
			return fmt.Errorf("count unread events of %s: %w", conv, err)
		}
		limit.events--
		limit.bytes -= len(value)
	}
	return nil
}

// add counts an encoded event if it is an unread message. Decoding the whole event would take most of the time of a
// sign-in.
func (u *Unread) add(encoded []byte, user string) error {
	var isMessage, isOwn, isMention, isEmptied, isStored, isInThread, isImported bool
	err := eachField(encoded, func(field protowire.Number, value []byte) {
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
			isInThread = true
		case fieldMentions:
			isMention = isMention || string(value) == user || string(value) == event.MentionRoom
		}
	})
	if err != nil || isImported {
		return err
	}

	if isMessage && !isOwn && (!isEmptied || isStored) {
		u.Messages++
		if isMention {
			u.Mentions++
		}
		if isInThread {
			u.InThreads++
		}
		if isInThread && isMention {
			u.MentionsInThreads++
		}
	}
	return nil
}
