package state

import (
	"cmp"
	"slices"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Whoever can post in a conversation can pin its messages. For each message the change with the latest stamp wins, in
// whatever order the changes arrive. A deletion ends the pin of its message for good.
//
// A removed pin is kept, so that an earlier pin which arrives later has no effect. Only the latest removals are kept. A
// region that receives a pin after that many later removals shows the message as pinned until the next change.

const (
	// maxPins is how many pinned messages a conversation can have. Regions that pin at the same time may exceed it.
	maxPins = 100
	// maxRemovedPins is how many removed pins the log keeps for each conversation.
	maxRemovedPins = 1000
)

// letsMembersPin reports whether members who don't own a room can change its pins.
func (t *txn) letsMembersPin(c *conversation) bool {
	return t.version >= versionMembersPin && !c.settings.IsAnnouncement()
}

// changePin pins a message or, if m has the kind event.KindUnpin, unpins it.
func (t *txn) changePin(c *conversation, m *logpb.ConversationChange) (Result, error) {
	id := pinnedID(m.GetEvent())
	if err := event.CheckOrigin(id.Origin); err != nil || id.IsZero() {
		return refuse(coded.BadRequest, "ref: want the message to pin or unpin"), nil
	}

	target, err := t.originalOf(c.id, id)
	if err != nil {
		return Result{}, err
	}
	if target != nil {
		id = target.ID()
	}

	pinned, err := t.Pins(c.id)
	if err != nil {
		return Result{}, err
	}
	isPinned := slices.Contains(pinned, id)
	shallBePinned := m.GetKind() == event.KindPin
	switch {
	case isPinned == shallBePinned:
		return Result{}, nil
	case isPinned:
		if isBlocked, err := t.isBlocked(c, m.GetBy()); err != nil || isBlocked {
			return refuseWith(coded.Forbidden, sentence.UnpinRejected), err
		}
		return t.unpin(c, m.GetBy(), id)
	}

	if refusal, err := t.checkBlocks(c, m.GetBy()); refusal != nil || err != nil {
		return Result{Refusal: refusal}, err
	}
	isDeleted, err := t.isDeleted(c.id, id)
	switch {
	case err != nil:
		return Result{}, err
	case target == nil && c.historyStart.Get(id.Origin) < id.Seq:
		return refuseWith(coded.NotFound, sentence.MessageNotFound(id)), nil
	case isDeleted, target != nil && target.Kind != event.KindMessage:
		return refuseWith(coded.NotFound, sentence.PinDeleted), nil
	case len(pinned) >= maxPins:
		return refuseWith(coded.Conflict, sentence.PinLimit(maxPins)), nil
	}

	return t.writeServerEvent(c, &event.Event{From: m.GetBy(), Kind: event.KindPin, Text: id.String()})
}

// unpin ends the pins of a message and of its duplicates: regions may have pinned several copies before learning that
// they were the same message.
func (t *txn) unpin(c *conversation, by string, id event.ID) (result Result, err error) {
	pins, err := t.scanPins(tablePin, c.id)
	if err != nil {
		return Result{}, err
	}

	for _, p := range pins {
		original, err := t.originalID(c.id, pinnedID(p.GetEvent()))
		if err != nil {
			return Result{}, err
		}
		if original != id {
			continue
		}

		result, err = t.writeServerEvent(c, &event.Event{
			From: by,
			Kind: event.KindUnpin,
			Text: pinnedID(p.GetEvent()).String(),
		})
		if err != nil || result.Refusal != nil {
			return result, err
		}
	}
	return result, nil
}

// originalOf returns an event or, if that is a duplicate, the event that it repeats. It returns nil if the event is not
// stored here.
func (r Reader) originalOf(conv event.Conv, id event.ID) (*event.Event, error) {
	e, err := r.Event(conv, id)
	if e != nil && e.Kind == event.KindDup {
		return r.Event(conv, e.Ref)
	}
	return e, err
}

// originalID returns the ID of originalOf, or id if the event is not stored here.
func (r Reader) originalID(conv event.Conv, id event.ID) (event.ID, error) {
	e, err := r.originalOf(conv, id)
	if e != nil {
		id = e.ID()
	}
	return id, err
}

// Pins returns the pinned messages of a conversation, the latest pinned first. Messages that are not stored here may be
// deleted.
func (r Reader) Pins(conv event.Conv) ([]event.ID, error) {
	pins, err := r.scanPins(tablePin, conv)
	if err != nil {
		return nil, err
	}

	slices.SortFunc(pins, func(a, b *logpb.Pin) int { return comparePins(b, a) })
	var ids []event.ID
	for _, p := range pins {
		id, err := r.originalID(conv, pinnedID(p.GetEvent()))
		if err != nil {
			return nil, err
		}
		if !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids, nil
}

// allPins returns the pins of a conversation, including the removed pins that the log keeps.
func (r Reader) allPins(conv event.Conv) ([]*logpb.Pin, error) {
	pins, err := r.scanPins(tablePin, conv)
	if err != nil {
		return nil, err
	}
	removed, err := r.scanPins(tableRemovedPin, conv)
	return append(pins, removed...), err
}

// scanPins reads the pins of a conversation from tablePin or tableRemovedPin.
func (r Reader) scanPins(table byte, conv event.Conv) (pins []*logpb.Pin, err error) {
	prefix := append([]byte{table}, conv[:]...)
	err = r.scan(prefix, keyAfter(prefix), func(_, value []byte) (bool, error) {
		p := &logpb.Pin{}
		pins = append(pins, p)
		return true, p.UnmarshalVT(value)
	})
	return pins, err
}

// applyPinEvent applies a change of a pinned message.
func (t *txn) applyPinEvent(c *conversation, e *event.Event) error {
	id, err := event.ParseID(e.Text)
	if err != nil {
		return nil // the text was trimmed or removed, as can also happen to a rename
	}
	return t.setPins(c, &logpb.Pin{
		Event: &logpb.Pos{Origin: id.Origin, Seq: id.Seq}, Removed: e.Kind == event.KindUnpin,
		Ts: e.Stamp.Packed(), N: uint32(e.Stamp.N), Origin: e.Origin,
	})
}

// setPins stores whether messages are pinned. It ignores a message that is deleted or has a later change.
func (t *txn) setPins(c *conversation, pins ...*logpb.Pin) error {
	hasRemoved := false
	for _, p := range pins {
		id := pinnedID(p.GetEvent())
		isOutdated, err := t.isPastPinning(c.id, id)
		if err != nil {
			return err
		}
		for _, table := range []byte{tablePin, tableRemovedPin} {
			old := &logpb.Pin{}
			exists, err := t.get(idKey(table, c.id, id), old)
			if err != nil {
				return err
			}
			isOutdated = isOutdated || (exists && comparePins(old, p) >= 0)
		}
		if isOutdated {
			continue
		}

		table := tablePin
		if p.GetRemoved() {
			table = tableRemovedPin
			hasRemoved = true
		}
		if err := t.deletePin(c.id, id); err != nil {
			return err
		}
		if err := t.put(idKey(table, c.id, id), p); err != nil {
			return err
		}
	}

	if !hasRemoved {
		return nil
	}
	removed, err := t.scanPins(tableRemovedPin, c.id)
	if err != nil || len(removed) <= maxRemovedPins {
		return err
	}

	slices.SortFunc(removed, comparePins)
	for _, p := range removed[:len(removed)-maxRemovedPins] {
		if err := t.delete(idKey(tableRemovedPin, c.id, pinnedID(p.GetEvent()))); err != nil {
			return err
		}
	}
	return nil
}

// isPastPinning reports whether a message is deleted, or has arrived without its content.
func (t *txn) isPastPinning(conv event.Conv, id event.ID) (bool, error) {
	if isDeleted, err := t.isDeleted(conv, id); err != nil || isDeleted {
		return isDeleted, err
	}
	e, err := t.Event(conv, id)
	return e != nil && t.hasExpiredElsewhere(e), err
}

// hasExpiredElsewhere reports whether a message lacks its content. If it has expired, no deletion comes with it.
func (t *txn) hasExpiredElsewhere(e *event.Event) bool {
	return t.version >= versionExpiredPins && e.Kind == event.KindMessage && e.IsDeleted()
}

// deletePin removes all stored state about a message's pin. It runs for every deleted message, and readers of the pins
// have to step through tombstones, so it only deletes keys that exist.
func (t *txn) deletePin(conv event.Conv, id event.ID) error {
	for _, table := range []byte{tablePin, tableRemovedPin} {
		key := idKey(table, conv, id)
		exists, err := t.has(key)
		if exists {
			err = t.delete(key)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// comparePins compares the places of the events that changed two pins.
func comparePins(a, b *logpb.Pin) int {
	return cmp.Or(pinPlace(a).Stamp.Compare(pinPlace(b).Stamp), cmp.Compare(a.GetOrigin(), b.GetOrigin()))
}

func pinnedID(p *logpb.Pos) event.ID { return event.ID{Origin: p.GetOrigin(), Seq: p.GetSeq()} }

func pinPlace(p *logpb.Pin) event.Place {
	return event.Place{Stamp: logpb.ToStamp(p.GetTs(), p.GetN()), Origin: p.GetOrigin()}
}
