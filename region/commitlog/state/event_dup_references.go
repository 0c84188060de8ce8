package state

import (
	"errors"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A reference to a dup means the event that the dup repeats. But edits and replies are indexed under the event that
// they name, which may become a dup later. So readers look under all copies of a message, and return references to
// the first.

// copiesOf returns the ID of an event and, if it is a message, the IDs of its dups.
func (r Reader) copiesOf(e *event.Event) ([]event.ID, error) {
	ids := []event.ID{e.ID()}
	if e.Kind != event.KindMessage {
		return ids, nil
	}

	k := &logpb.IdempotencyKey{}
	if _, err := r.get(idempotencyKeyOf(e), k); err != nil || firstCopy(k) != e.ID() {
		return ids, err
	}
	return append(ids, logpb.ToIDs(k.GetDuplicates())...), nil
}

// copiesOfID is copiesOf for an event that may not be stored here.
func (r Reader) copiesOfID(conv event.Conv, id event.ID) ([]event.ID, error) {
	e, err := r.Event(conv, id)
	if err != nil || e == nil {
		return []event.ID{id}, err
	}
	return r.copiesOf(e)
}

// latestEditAmong returns the latest edit of any of an event's copies for which isCounted is true, or nil. The returned
// edit refers to the first copy. upto is as in Query.
func (r Reader) latestEditAmong(
	conv event.Conv, copies []event.ID, upto event.Cursor, isCounted func(*event.Event) bool,
) (latest *event.Event, err error) {
	it, err := engine.NewIter(r.r, nil, nil)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, it.Close()) }()

	for _, target := range copies {
		prefix := idKey(tableEdit, conv, target)
		it.SetBounds(prefix, keyAfter(prefix))
		for it.Last(); it.Valid(); {
			id, err := decodeID(it.Key(), len(prefix))
			if err != nil {
				return nil, err
			}
			if last := upto.Get(id.Origin); upto != nil && id.Seq > last {
				it.SeekLT(editKey(conv, target, event.ID{Origin: id.Origin, Seq: last + 1}))
				continue
			}

			edit, err := r.Event(conv, id)
			if err != nil {
				return nil, err
			}
			if edit == nil || !isCounted(edit) {
				it.Prev()
				continue
			}

			if latest == nil || event.Order(edit, latest) > 0 {
				edit.Ref = copies[0]
				latest = edit
			}
			it.SeekLT(editKey(conv, target, event.ID{Origin: id.Origin})) // this origin's other edits are earlier
		}
		if err := it.Error(); err != nil {
			return nil, err
		}
	}
	return latest, nil
}

// AffectedMessage returns the message whose text may change with an edit or a dup.
func (r Reader) AffectedMessage(e *event.Event) (event.ID, error) {
	target, err := r.originalOf(e.Conv, e.Ref)
	switch {
	case err != nil || target == nil:
		return e.Ref, err
	case target.Kind == event.KindEdit: // e duplicates an edit, and may have been the latest edit
		return r.originalID(e.Conv, target.Ref)
	}
	return target.ID(), nil
}

// eachThreadEvent is eachEvent for the events of the thread q.Thread, and of the threads of its dups. Elsewhere,
// clients use the dups to resolve references, but a thread doesn't include the dups, so this function resolves the
// references itself.
func (r Reader) eachThreadEvent(c *conversation, q Query, f func(*event.Event) (more bool)) error {
	roots, err := r.copiesOfID(c.id, q.Thread)
	if err != nil {
		return err
	}

	resolve := func(e *event.Event) bool {
		if e.ID() != roots[0] && e.Ref != roots[0] {
			e.Ref, err = r.originalID(c.id, e.Ref)
			e.Thread = roots[0]
			if e.Ref == roots[0] {
				e.Thread = event.ID{}
			}
		}
		return err == nil && f(e)
	}

	if len(roots) == 1 {
		indexErr := r.eachIndexedEvent(c, q, resolve)
		return errors.Join(indexErr, err)
	}

	var events []*event.Event
	for _, q.Thread = range roots {
		enough := len(events) + q.Limit + 1
		err := r.eachIndexedEvent(c, q, func(e *event.Event) bool {
			if e.ID() != q.Thread || q.Thread == roots[0] {
				events = append(events, e)
			}
			return len(events) < enough
		})
		if err != nil {
			return err
		}
	}

	slices.SortFunc(events, event.Order)
	if !q.Forward {
		slices.Reverse(events)
	}
	for _, e := range events {
		if !resolve(e) {
			break
		}
	}
	return err
}

// indexEdit lists an edit under its target, and reports whether the target is deleted. If the target arrived as a dup,
// the first copy may lie below the history start, and then no stored idempotency key connects it with the dup. The edit
// is therefore listed under the first copy too.
func (t *txn) indexEdit(e *event.Event) (isDeleted bool, err error) {
	targets := []event.ID{e.Ref}
	if t.version >= versionMovedEdits {
		target, err := t.Event(e.Conv, e.Ref)
		if err != nil {
			return false, err
		}
		if target != nil && target.Kind == event.KindDup {
			targets = append(targets, target.Ref)
		}
	}

	for _, id := range targets {
		if err := t.set(editKey(e.Conv, id, e.ID()), nil); err != nil {
			return false, err
		}
		isTargetDeleted, err := t.isDeleted(e.Conv, id)
		if err != nil {
			return false, err
		}
		isDeleted = isDeleted || isTargetDeleted
	}
	return isDeleted, nil
}
