package state

import (
	"cmp"
	"errors"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Changes describes what has happened to an entry since it was written.
type Changes struct {
	Of            event.ID
	Edit          *event.Event   // the latest one, or nil
	Reactions     []*event.Event // the newest reactions that weren't removed, oldest first
	MoreReactions bool           // there are older reactions too
	Dups          []*event.Event // later events may refer to a dup instead of the entry
	IsDeleted     bool           // this log has the entry's deletion, even if it lacks the entry
}

const (
	// MaxReactions and MaxReactionBytes bound Changes.Reactions.
	MaxReactions, MaxReactionBytes = 100, 32 << 10
	// maxChangeBytes limits the size of a ChangesOf result. It also bounds the number of trimmed events, which grow
	// when their content is loaded from the database.
	maxChangeBytes = 64 << 10
)

// Events returns the edit, the reactions and the dups.
func (x Changes) Events() []*event.Event { return slices.Concat(x.Content(), x.Dups) }

// Content returns the edit and the reactions.
func (x Changes) Content() []*event.Event {
	if x.Edit == nil {
		return x.Reactions
	}
	return append([]*event.Event{x.Edit}, x.Reactions...)
}

// Size is like event.Event.Size.
func (x Changes) Size() (size int) {
	for _, e := range x.Events() {
		size += e.Size()
	}
	return size
}

// ChangesOf returns this log's changes to the given events, in the order of ids. It stops early at maxChangeBytes, but
// always covers the first event. upto is as in Query.
func (r Reader) ChangesOf(conv event.Conv, ids []event.ID, upto event.Cursor) (all []Changes, err error) {
	r, done := r.consistent()
	defer func() { err = errors.Join(err, done()) }()

	c, err := r.conversation(conv)
	if err != nil {
		return nil, err
	}
	if c == nil {
		return nil, NotMember(conv)
	}

	isIndexed, err := r.hasStandingIndex()
	if err != nil {
		return nil, err
	}

	q := Query{
		Upto:            upto,
		Limit:           MaxReactions,
		Bytes:           MaxReactionBytes,
		threadReactions: make(map[event.ID][]*event.Event),
	}
	for size := 0; len(all) < len(ids) && size < maxChangeBytes; {
		x, err := r.changesOf(c, ids[len(all)], q, isIndexed)
		if err != nil {
			return nil, err
		}
		all = append(all, x)
		size += x.Size()
	}
	return all, nil
}

// changesOf is ChangesOf for one event. isIndexed is the result of hasStandingIndex.
func (r Reader) changesOf(c *conversation, id event.ID, q Query, isIndexed bool) (x Changes, err error) {
	x.Of = id
	e, err := r.Event(c.id, id)
	if err != nil {
		return x, err
	}

	copies := []event.ID{id}
	if e == nil {
		x.IsDeleted, err = r.has(idKey(tablePendingDeletion, c.id, id))
	} else {
		x.IsDeleted = e.IsDeleted()
		copies, err = r.copiesOf(e)
	}
	if err != nil || x.IsDeleted {
		return x, err
	}

	if x.Edit, err = r.latestEditAmong(c.id, copies, q.Upto, isStandingEdit); err != nil {
		return x, err
	}

	for _, other := range copies[1:] {
		dup, err := r.Event(c.id, other)
		if err != nil {
			return x, err
		}
		if dup != nil && dup.Kind == event.KindDup && q.covers(other) {
			x.Dups = append(x.Dups, dup)
		}
	}

	q.ReactionsTo = id
	x.Reactions, x.MoreReactions, err = fillPage(c, q, func(c *conversation, q Query, f func(*event.Event) bool) error {
		return r.eachReactionAmong(c, copies, isIndexed, q, f)
	})
	return x, err
}

// eachEntry is eachEvent for a Selection of entries. The result has no dups, so references to a dup are replaced with
// references to its first copy.
func (r Reader) eachEntry(c *conversation, q Query, f func(*event.Event) (more bool)) (err error) {
	readErr := r.eachEvent(c, q, func(e *event.Event) bool {
		var isExcluded exclusions
		if isExcluded, err = r.exclusionsOf(e); err != nil || isExcluded[q.Select] {
			return err == nil
		}

		for _, id := range []*event.ID{&e.Ref, &e.Thread} {
			if err == nil && !id.IsZero() {
				*id, err = r.originalID(c.id, *id)
			}
		}
		return err == nil && f(e)
	})
	return cmp.Or(readErr, err)
}

// eachReaction is eachEvent for the standing reactions to the event q.ReactionsTo and its dups, the newest first.
func (r Reader) eachReaction(c *conversation, q Query, f func(*event.Event) (more bool)) error {
	copies, err := r.copiesOfID(c.id, q.ReactionsTo)
	if err != nil {
		return err
	}
	isIndexed, err := r.hasStandingIndex()
	if err != nil {
		return err
	}
	return r.eachReactionAmong(c, copies, isIndexed, q, f)
}

// eachReactionAmong is eachReaction for a caller that has the results of copiesOf and hasStandingIndex.
func (r Reader) eachReactionAmong(
	c *conversation, copies []event.ID, isIndexed bool, q Query, f func(*event.Event) (more bool),
) error {
	find := r.reactionsInThread
	if isIndexed {
		find = r.listedReactions
	}
	found, err := find(c, copies, q)
	if err != nil {
		return err
	}

	slices.SortFunc(found, event.Order)
	for _, e := range slices.Backward(found) {
		e.Ref = q.ReactionsTo
		if !f(e) {
			break
		}
	}
	return nil
}

// listedReactions returns up to q.Limit+1 reactions to each of an event's copies, from the index.
func (r Reader) listedReactions(c *conversation, copies []event.ID, q Query) (found []*event.Event, err error) {
	for _, id := range copies {
		enough := len(found) + q.Limit + 1
		err := r.eachListed(c, standingPrefix(c.id, id, standingReactions), q, func(e *event.Event) bool {
			found = append(found, e)
			return len(found) < enough
		})
		if err != nil {
			return nil, err
		}
	}
	return found, nil
}

// reactionsInThread is listedReactions while an upgrade is still building the index. It reads the event's whole thread.
func (r Reader) reactionsInThread(c *conversation, copies []event.ID, q Query) ([]*event.Event, error) {
	th, err := r.findThread(c.id, copies[0])
	if err != nil {
		return nil, err
	}

	all, isKnown := q.threadReactions[th.id]
	if !isKnown {
		for _, root := range th.copies {
			err = errors.Join(err, r.eachListed(c, threadKey(c.id, root), q, func(e *event.Event) bool {
				if e.Kind == event.KindReaction && !e.IsDeleted() {
					all = append(all, e)
				}
				return true
			}))
		}
	}
	if q.threadReactions != nil {
		q.threadReactions[th.id] = all
	}

	isOther := func(e *event.Event) bool { return !slices.Contains(copies, e.Ref) }
	return slices.DeleteFunc(slices.Clone(all), isOther), err
}

// EncodeChanges converts changes for another node.
func EncodeChanges(all []Changes) (encoded []*logpb.Changes) {
	for _, x := range all {
		out := &logpb.Changes{Of: logpb.FromID(x.Of), MoreReactions: x.MoreReactions, IsDeleted: x.IsDeleted}
		for _, e := range x.Events() {
			out.Events = append(out.Events, logpb.FromEvent(e))
		}
		encoded = append(encoded, out)
	}
	return encoded
}

// DecodeChanges is the inverse of EncodeChanges.
func DecodeChanges(encoded []*logpb.Changes) (all []Changes, err error) {
	for _, in := range encoded {
		x := Changes{Of: logpb.ToID(in.GetOf()), MoreReactions: in.GetMoreReactions(), IsDeleted: in.GetIsDeleted()}
		for _, item := range in.GetEvents() {
			switch e, err := item.Event(); {
			case err != nil:
				return nil, err
			case e.Kind == event.KindEdit:
				x.Edit = e
			case e.Kind == event.KindDup:
				x.Dups = append(x.Dups, e)
			default:
				x.Reactions = append(x.Reactions, e)
			}
		}

		all = append(all, x)
	}
	return all, nil
}
