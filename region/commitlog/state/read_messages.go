package state

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// LatestEdit returns the latest edit of an event or of its dups that was not deleted, or nil. Its content may be in the
// database only.
func (r Reader) LatestEdit(conv event.Conv, id event.ID) (*event.Event, error) {
	e, err := r.Event(conv, id)
	if err != nil {
		return nil, err
	}
	if e == nil {
		return r.latestEditAmong(conv, []event.ID{id}, nil, isStandingEdit)
	}
	return r.LatestEditOf(e)
}

// LatestEditOf is LatestEdit for an event that is stored here.
func (r Reader) LatestEditOf(e *event.Event) (*event.Event, error) {
	if e.IsDeleted() && e.Kind != event.KindDup {
		return nil, nil // its edits are deleted too
	}

	copies, err := r.copiesOf(e)
	if err != nil {
		return nil, err
	}
	return r.latestEditAmong(e.Conv, copies, nil, isStandingEdit)
}

// WasEdited reports whether a message has any edit, even one that is deleted or has become a dup.
func (r Reader) WasEdited(e *event.Event) (bool, error) {
	copies, err := r.copiesOf(e)
	if err != nil {
		return false, err
	}

	edit, err := r.latestEditAmong(e.Conv, copies, nil, func(*event.Event) bool { return true })
	return edit != nil, err
}

func isStandingEdit(e *event.Event) bool { return e.Kind == event.KindEdit && !e.IsDeleted() }

// MessagesWithEdits returns the requested messages that are stored here, and the latest edit of each. An edit may be
// stored here without its message.
func (r Reader) MessagesWithEdits(conv event.Conv, ids []event.ID) (events []*event.Event, err error) {
	for _, id := range ids {
		message, err := r.Event(conv, id)
		if err != nil {
			return nil, err
		}
		edit, err := r.LatestEdit(conv, id)
		if err != nil {
			return nil, err
		}
		events = append(events, message, edit)
	}
	return slices.DeleteFunc(events, func(e *event.Event) bool { return e == nil }), nil
}

// Messages examines at most limit events, and returns the messages among them, by conversation. after is nil for the
// first call, and then the value of next from the previous call. next is nil at the end.
func (r Reader) Messages(after []byte, limit int) (messages []*event.Event, next []byte, err error) {
	return r.messagesWith(after, limit, func(*logpb.Event) bool { return true })
}

// messagesWith is like Messages, but returns only the messages for which has returns true.
func (r Reader) messagesWith(
	after []byte, limit int, has func(*logpb.Event) bool,
) (messages []*event.Event, next []byte, err error) {
	examined := 0
	err = r.scan(append([]byte{tableEvent}, after...), []byte{tableEvent + 1}, func(key, value []byte) (bool, error) {
		if bytes.Equal(key[1:], after) {
			return true, nil
		}

		var x logpb.Event
		if err := x.UnmarshalVT(value); err != nil {
			return false, fmt.Errorf("event %x: %w", key, err)
		}
		if x.GetKind() == event.KindMessage && has(&x) {
			e, err := x.Event()
			if err != nil {
				return false, err
			}
			messages = append(messages, e)
		}

		examined++
		if examined == limit {
			next = append([]byte(nil), key[1:]...)
		}
		return examined < limit, nil
	})
	return messages, next, err
}
