package state

import (
	"bytes"
	"encoding/binary"
	"errors"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A reaction can arrive before its message: always in a backfill, and sometimes from a third region. The activity index
// then lists it under unknownUser, whose list every member's query has to read. When the message arrives, its reactions
// move to the list of its author.
//
// Looking for them would slow down every message. So a conversation has a cursor that covers the new messages for which
// a reaction is waiting.

// unknownUser is the author of a message that hasn't arrived.
const unknownUser = ""

// authorOf returns the sender of an event, or unknownUser.
func (t *txn) authorOf(conv event.Conv, id event.ID) (string, error) {
	read := t.Event // all copies of a message have the same sender
	if t.version < versionEarlyReactions {
		read = t.originalOf
	}

	e, err := read(conv, id)
	if e == nil {
		return unknownUser, err
	}
	return e.From, err
}

// trackEarlyReactions runs for each stored event. It notes a reaction to a message that is beyond the heads, and moves
// the reactions that have waited for the event.
func (t *txn) trackEarlyReactions(c *conversation, e *event.Event, source eventSource) error {
	if t.version < versionEarlyReactions {
		return nil
	}
	if e.Kind == event.KindReaction && e.Ref.Seq > c.heads.Get(e.Ref.Origin) {
		c.awaitedMessages = c.awaitedMessages.Max(event.Cursor{event.Pos(e.Ref)})
	}

	isAwaited := e.Seq <= c.awaitedMessages.Get(e.Origin)
	if !isAwaited && !source.isBackfilled && !source.isInGap {
		return nil
	}

	var reactions []event.ID
	prefix := standingPrefix(c.id, e.ID(), standingReactions)
	err := t.scan(prefix, keyAfter(prefix), func(key, _ []byte) (bool, error) {
		origin, seq, _ := bytes.Cut(key[len(prefix)+placeBytes:], []byte{0})
		reactions = append(reactions, event.ID{Origin: string(origin), Seq: binary.BigEndian.Uint64(seq)})
		return true, nil
	})
	for _, id := range reactions {
		err = errors.Join(err, t.reindexReaction(c.id, id))
	}
	return err
}

// reindexReaction lists a reaction under the author of its message, as far as that is known.
func (t *txn) reindexReaction(conv event.Conv, id event.ID) error {
	e, err := t.Event(conv, id)
	if err != nil || e == nil {
		return err
	}
	return errors.Join(t.delete(activityKey(e, unknownUser, listReactions)), t.indexActivity(e))
}

// sweepEarlyReactions is the step of indexEarlier that moves the reactions which earlier versions have left under
// unknownUser. from is a key of the activity index, with tableStanding in place of its own table.
func (t *txn) sweepEarlyReactions(from []byte) (r Result, err error) {
	for at := append([]byte{tableActivity}, from[1:]...); ; r.Progress++ {
		if r.Progress == maxIndexed {
			t.s.meta.Unindexed = append([]byte{tableStanding}, at[1:]...)
			return r, nil
		}

		var key []byte
		err := t.scan(at, []byte{tableActivity + 1}, func(first, _ []byte) (bool, error) {
			key = bytes.Clone(first)
			return false, nil
		})
		if err != nil || key == nil {
			return r, err
		}

		// The list of unknownUser is the first of its conversation.
		conv := event.Conv(key[1:])
		position, isEarly := bytes.CutPrefix(key, activityPrefix(conv, unknownUser, listReactions))
		if !isEarly {
			at = keyAfter(key[:1+len(conv)])
			continue
		}

		id, err := decodeID(position, positionBytes)
		if err == nil {
			err = t.reindexReaction(conv, id)
		}
		if err != nil {
			return r, err
		}
		at = append(key, 0)
	}
}

// lacksIndexes reports whether indexEarlier has yet to complete an index. The sweep of early reactions only speeds one
// up.
func lacksIndexes(meta *logpb.Meta) bool {
	return len(meta.GetUnindexed()) > 0 && meta.GetUnindexed()[0] != tableStanding
}
