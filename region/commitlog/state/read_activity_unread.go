package state

import (
	"bytes"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/event"
)

// A query for unread activity reads each list of the index only as far back as the earliest event that may be unread.

// afterAllActivity is a position that follows every event.
var afterAllActivity = []byte{0xff}

// unreadSince returns two positions. Before inRoom, the user has read all events that the room shows. Before anywhere,
// they have also read all their mentions in threads. An unknown position is nil. hasUnreadThreads is the result of
// listsUnreadThreads.
func (in *activityConversation) unreadSince(hasUnreadThreads bool) (inRoom, anywhere []byte, err error) {
	inRoom = afterAllActivity
	err = in.eachEvent(in.c, Query{Forward: true, After: in.read}, func(e *event.Event) bool {
		inRoom = in.positionBefore(e.Stamp)
		return false
	})
	switch {
	case engine.DamageOf(err) != nil: // the damaged event may not be part of the user's activity
		return nil, nil, nil
	case err != nil || len(in.c.threadHeads) == 0:
		return inRoom, inRoom, err
	case !hasUnreadThreads:
		return inRoom, nil, nil
	}

	threads, err := in.unreadThreads(in.c.id, in.user)
	anywhere = inRoom
	for _, x := range threads {
		if position := in.positionBefore(x.from.stamp()); bytes.Compare(position, anywhere) < 0 {
			anywhere = position
		}
	}
	return inRoom, anywhere, err
}

// positionBefore returns a position that precedes the events with this stamp or a later one.
func (in *activityConversation) positionBefore(at event.Stamp) []byte {
	if at.Epoch != in.c.latestStamp.Epoch {
		return nil // a later epoch has earlier times
	}
	return positionOf(in.c.id, at, event.ID{})
}
