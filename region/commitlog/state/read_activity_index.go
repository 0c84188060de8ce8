package state

import (
	"encoding/binary"
	"errors"
	"slices"

	"github.com/parley-chat/parley/region/event"
)

// The activity index lists the mentions of each user in a conversation, and the reactions to their messages. Each
// region derives it from its own events, so it needs no replication, and follows a user to a new home or a standby with
// their conversations. An entry only names a candidate: readers check it against the events.

// The lists that the index keeps for each user in a conversation.
const (
	listMentions  = 'm'
	listReactions = 'r'
)

func activityPrefix(conv event.Conv, user string, list byte) []byte {
	return slices.Concat([]byte{tableActivity}, conv[:], []byte(user), []byte{0, list})
}

// positionOf returns a key that orders an event by time across all conversations. It ignores epochs, which are only
// comparable within a conversation.
func positionOf(conv event.Conv, at event.Stamp, id event.ID) []byte {
	position := binary.BigEndian.AppendUint64(nil, uint64(at.TS))
	return appendID(append(binary.BigEndian.AppendUint16(position, at.N), conv[:]...), id)
}

// positionBytes is the size of a position without the event's ID.
const positionBytes = placeBytes + len(event.Conv{})

// IsActivityPosition reports whether position is a well-formed position in a user's activity.
func IsActivityPosition(position []byte) bool {
	_, err := decodeID(position, positionBytes)
	return err == nil
}

// activityKeys returns the keys of an event in the index. Most events have none.
func (t *txn) activityKeys(e *event.Event) (keys [][]byte, err error) {
	users := e.Mentions
	list := byte(listMentions)
	switch {
	case e.IsDeleted():
		return nil, nil
	case e.Kind == event.KindReaction && !e.Ref.IsZero():
		author, err := t.authorOf(e.Conv, e.Ref)
		if err != nil {
			return nil, err
		}
		users = []string{author}
		list = listReactions
	case e.Kind != event.KindMessage && e.Kind != event.KindEdit:
		return nil, nil
	}

	for _, user := range users {
		if user != e.From {
			keys = append(keys, activityKey(e, user, list))
		}
	}
	return keys, nil
}

func activityKey(e *event.Event, user string, list byte) []byte {
	return append(activityPrefix(e.Conv, user, list), positionOf(e.Conv, e.Stamp, e.ID())...)
}

// indexActivity adds an event to the index.
func (t *txn) indexActivity(e *event.Event) error {
	if t.version < versionActivity {
		return nil
	}
	keys, err := t.activityKeys(e)
	for _, key := range keys {
		err = errors.Join(err, t.set(key, nil))
	}
	return err
}

// unindexActivity removes an event from the index, before the event loses its content or is removed. It can't find the
// index entry of a reaction whose message was removed first. That entry is deleted later, together with the replica or
// the room.
func (t *txn) unindexActivity(e *event.Event) error {
	if t.version < versionActivity {
		return nil
	}

	keys, err := t.activityKeys(e)
	if e.Kind == event.KindReaction {
		keys = append(keys, activityKey(e, unknownUser, listReactions)) // its message may have arrived since
	}

	for _, key := range keys {
		err = errors.Join(err, t.delete(key))
	}
	return err
}
