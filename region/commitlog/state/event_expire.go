package state

import (
	"cmp"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// An event expires like a deleted one, except that no event announces it: it loses its content, edits, files and pin,
// and keeps its sender and place. Joins, leaves and changes of a room stay, because the room's state is derived from
// them.
//
// Events expire in the order of their conversation, so a message that a slow clock has dated too early waits for the
// messages before it.

const (
	// maxExpired is how many events one command examines. The shard's other commands wait meanwhile.
	maxExpired = 200
	// maxCountedOld is how many conversations and events countMessagesBefore examines.
	maxCountedOld = 50_000
)

// expireEvents deletes the expired events of the given conversations. Result.Progress is the number of leading
// conversations in convs that have no expired events left.
func (t *txn) expireEvents(convs [][]byte) (Result, error) {
	installation, err := t.retention(nil)
	if err != nil {
		return Result{}, err
	}

	var result Result
	for remaining := maxExpired; remaining > 0 && result.Progress < uint64(len(convs)); result.Progress++ {
		id, err := event.ConvFromBytes(convs[result.Progress])
		if err != nil {
			return refuse(coded.BadRequest, "conv: %v", err), nil
		}
		examined, err := t.expireIn(id, installation, remaining)
		if err != nil || examined == remaining {
			return result, err
		}
		remaining -= max(1, examined)
	}
	return result, nil
}

// expireIn handles at most limit expired events of a conversation, and returns their number.
func (t *txn) expireIn(id event.Conv, installation *logpb.Retention, limit int) (int, error) {
	c, err := t.loadConversation(id)
	if err != nil || c == nil {
		return 0, err
	}
	_, before, err := t.expiryLimit(installation, id)
	if err != nil {
		return 0, err
	}

	if err := t.deleteReportedTexts(id, wasSentBefore(before)); err != nil { // also below the history start
		return 0, err
	}

	events, err := t.expiredEvents(c, before, installation.GetClock(), limit)
	if err != nil || len(events) == 0 {
		return 0, err
	}

	for _, e := range events {
		if !e.ServerMade() && !e.IsRoomChange() && (e.Kind != event.KindDelete || e.HasContent()) {
			if err := t.deleteEvent(c, e.ID()); err != nil {
				return 0, err
			}
		}

		c.expired = c.expired.With(e.Origin, e.Seq)
		if e.Stamp.TS < before {
			c.expiredBefore = max(c.expiredBefore, e.Stamp.TS+1)
		}
	}

	t.markDirty(c)
	return len(events), t.expireOlderPins(c, before)
}

// expiredEvents returns up to limit of the oldest events that predate before and that retention hasn't handled yet. now
// is the retention clock.
func (r Reader) expiredEvents(c *conversation, before, now int64, limit int) (events []*event.Event, err error) {
	if before == 0 || c.settings.IsDeleted() { // a deleted room loses its events anyway
		return nil, nil
	}

	readErr := r.eachEvent(c, Query{Forward: true, After: c.expired}, func(e *event.Event) bool {
		isExpired := e.Stamp.TS < before
		if e.Stamp.TS > now+maxClockLead {
			isExpired, err = r.hasLaterEpochBefore(c, e.Stamp.Epoch, before)
		}
		if isExpired {
			events = append(events, e)
		}
		return isExpired && err == nil && len(events) < limit
	})
	return events, cmp.Or(readErr, err)
}

// hasLaterEpochBefore reports whether any later epoch contains an event that predates before. This establishes the age
// of an event that a fast clock stamped in the future, and that would otherwise block the expiry of all later events.
func (r Reader) hasLaterEpochBefore(c *conversation, epoch uint16, before int64) (found bool, err error) {
	for epoch++; epoch <= c.latestStamp.Epoch && !found && err == nil; epoch++ {
		end := event.Place{Stamp: event.Stamp{Epoch: epoch, TS: before}, Origin: "\x00"}
		err = r.eachEvent(c, Query{Before: end}, func(e *event.Event) bool {
			found = e.Stamp.Epoch == epoch
			return false
		})
	}
	return found, err
}

// expireOlderPins ends the pins of messages below the history start, once all of those messages have expired.
func (t *txn) expireOlderPins(c *conversation, before int64) error {
	if len(c.historyStart) == 0 || c.historyStartStamp.TS >= before {
		return nil
	}

	pins, err := t.scanPins(tablePin, c.id)
	for _, p := range pins {
		if id := pinnedID(p.GetEvent()); err == nil && c.isBelowHistoryStart(id) {
			err = t.deletePin(c.id, id)
		}
	}
	return err
}

// Expiring is a conversation whose messages expire.
type Expiring struct {
	Conv   event.Conv
	Before int64 // earlier messages are to be deleted, in Unix milliseconds
	IsDue  bool  // the log still stores expired content
	// Older covers the events that the database may have copied from another region, and the log lacks.
	Older event.Cursor
}

// ExpiringConversations examines at most limit conversations with an ID above after, and returns those whose messages
// expire. next is the value of after for the next call, or zero at the end.
func (r Reader) ExpiringConversations(after event.Conv, limit int) (found []Expiring, next event.Conv, err error) {
	installation, err := r.retention(nil)
	if err != nil || installation == nil {
		return nil, next, err
	}

	table := tableConv
	if installation.GetDays() == 0 {
		table = tableRetention // only rooms with their own period
	}
	from := append(append([]byte{table}, after[:]...), 0)

	err = r.scan(from, []byte{table + 1}, func(key, _ []byte) (bool, error) {
		x, err := r.expiring(installation, event.Conv(key[1:]))
		if x.Before > 0 {
			found = append(found, x)
		}

		limit--
		if limit == 0 {
			next = event.Conv(key[1:])
		}
		return limit > 0, err
	})
	return found, next, err
}

// expiring returns the zero value if no messages of a conversation expire here.
func (r Reader) expiring(installation *logpb.Retention, id event.Conv) (Expiring, error) {
	_, before, err := r.expiryLimit(installation, id)
	if err != nil || before == 0 {
		return Expiring{}, err
	}

	c, err := r.conversation(id)
	if err != nil || c == nil {
		return Expiring{}, err
	}

	events, err := r.expiredEvents(c, before, installation.GetClock(), 1)
	reports, reportsErr := r.reportsWithText(id, wasSentBefore(before))
	isDue := len(events)+len(reports) > 0
	return Expiring{Conv: id, Before: before, IsDue: isDue, Older: c.historyStart}, cmp.Or(err, reportsErr)
}

// ExpiryStart returns the cursor after which the events of a conversation may yet expire. It covers all events if the
// shard has never had a retention policy.
func (r Reader) ExpiryStart(id event.Conv) (event.Cursor, error) {
	c, err := r.conversation(id)
	if err != nil || c == nil {
		return nil, err
	}

	installation, err := r.retention(nil)
	if err != nil || installation == nil {
		return c.heads, err
	}
	return c.expired.Max(c.historyStart), nil
}

// countMessagesBefore returns a lower bound on the number of messages that predate before. It counts in conv or, if
// conv is empty, in all conversations that use the installation's policy.
func (r Reader) countMessagesBefore(conv []byte, before int64) (count uint64, err error) {
	prefix := append([]byte{tableConv}, conv...)
	remaining := maxCountedOld
	err = r.scan(prefix, keyAfter(prefix), func(key, value []byte) (bool, error) {
		remaining--
		room, err := r.retention(key[1:])
		if err != nil || (len(conv) == 0 && hasOwnPeriod(room)) {
			return remaining > 0, err
		}

		var x logpb.Conversation
		if err := x.UnmarshalVT(value); err != nil {
			return false, err
		}
		c := decodeConversation(event.Conv(key[1:]), &x)
		err = r.eachEvent(c, Query{Forward: true, After: c.expired}, func(e *event.Event) bool {
			if e.Stamp.TS < before && e.Kind == event.KindMessage && !e.IsDeleted() {
				count++
			}
			remaining--
			return e.Stamp.TS < before && remaining > 0
		})
		return remaining > 0, err
	})
	return count, err
}
