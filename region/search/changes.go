package search

import (
	"cmp"
	"maps"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// addRows applies changes. While a dropped conversation still has messages to remove, it returns without applying the
// other changes, and must be called again.
func (ix *indexer) addRows(x *index, rows []*state.Row) error {
	for _, row := range rows {
		if dropped, ok := row.Change.(*state.ReplicaDropped); ok {
			ix.fetcher.stopFor(dropped.Conv)
			if isDone, err := x.drop(dropped.Conv); err != nil || !isDone {
				return err
			}
		}
	}

	var sources []source
	err := ix.replica.Read(func(r state.Reader) error {
		messages, err := changedMessages(r, rows)
		if err != nil {
			return err
		}
		sources, err = withEdits(r, messages)
		return err
	})
	if err != nil {
		return err
	}

	m := *x.meta.Load()
	m.Row = rows[len(rows)-1].N
	return x.write(sources, m)
}

// changedMessages returns the messages that rows add or change. Messages that were only edited come from the state. The
// others come from their last rows: if a row is already outdated, a later row corrects it.
func changedMessages(r state.Reader, rows []*state.Row) ([]*event.Event, error) {
	changed := make(map[eventID]*event.Event, len(rows)) // nil if no row has the message
	for _, row := range rows {
		if dropped, ok := row.Change.(*state.ReplicaDropped); ok {
			maps.DeleteFunc(changed, func(at eventID, _ *event.Event) bool { return at.conv == dropped.Conv })
		}
		e := row.Event()
		if e == nil {
			continue
		}

		if e.Kind == event.KindEdit || e.Kind == event.KindDup {
			id, err := r.AffectedMessage(e)
			if err != nil {
				return nil, err
			}
			if _, isChanged := changed[eventID{e.Conv, id}]; !isChanged {
				changed[eventID{e.Conv, id}] = nil
			}
		}
		if e.Kind == event.KindMessage || e.Kind == event.KindDup {
			changed[eventID{e.Conv, e.ID()}] = e
		}
	}

	messages := make([]*event.Event, 0, len(changed))
	for at, e := range changed {
		if e == nil || e.Stored { // the database may have deleted the content since
			var err error
			if e, err = r.Event(at.conv, at.id); err != nil {
				return nil, err
			}
		}
		if e != nil { // nil if the message was dropped, or lies below the history start
			messages = append(messages, e)
		}
	}

	// In this order, most messages are appended to the recent messages.
	slices.SortFunc(messages, func(a, b *event.Event) int {
		return cmp.Or(a.Stamp.CompareTime(b.Stamp), slices.Compare(b.Conv[:], a.Conv[:]))
	})
	return messages, nil
}

// withEdits pairs messages with their latest edits.
func withEdits(r state.Reader, messages []*event.Event) ([]source, error) {
	sources := make([]source, len(messages))
	for i, e := range messages {
		s, err := sourceOf(r, e)
		if err != nil {
			return nil, err
		}
		sources[i] = s
	}
	return sources, nil
}

// addOlder adds the next messages that were in the state when the index began, and removes the conversations among them
// that the state no longer has.
func (ix *indexer) addOlder(x *index) error {
	after := x.meta.Load().BuiltUpTo
	var next []byte
	var sources []source
	err := ix.replica.Read(func(r state.Reader) (err error) {
		var messages []*event.Event
		if messages, next, err = r.Messages(after, maxEvents); err != nil {
			return err
		}
		sources, err = withEdits(r, messages)
		return err
	})
	if err != nil {
		return err
	}

	present := make(map[[convBytes]byte]bool)
	for _, s := range sources {
		present[[convBytes]byte(s.message.Conv[:])] = true
	}
	if isDone, err := x.dropMissing(after, next, present); err != nil || !isDone {
		return err // the next call continues
	}

	m := *x.meta.Load()
	m.BuiltUpTo = next
	m.IsComplete = next == nil
	return x.write(sources, m)
}

// write writes the documents of messages, with the position after them. Those that are missing content become pending.
func (x *index) write(sources []source, m meta) error {
	b := x.batch()
	defer func() { b.close() }()
	for _, s := range sources {
		if b.recentBytes >= maxRecentBytes { // long messages fill a segment before the position advances
			if err := b.commit(*x.meta.Load()); err != nil {
				return err
			}
			b.close()
			b = x.batch()
		}

		if err := b.putSource(s); err != nil {
			return err
		}
	}

	m.Messages = x.meta.Load().Messages
	return b.commit(m)
}
