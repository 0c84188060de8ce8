package state

import (
	"cmp"
	"errors"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Changes is what has become of an entry since it was written.
type Changes struct {
	Of            event.ID
	Edit          *event.Event   // the latest one, or nil
	Reactions     []*event.Event // the newest that stand, the oldest of them first
	MoreReactions bool           // older ones stand too
	IsDeleted     bool           // this log has the entry's deletion, even if it lacks the entry
}

const (
	// MaxReactions and MaxReactionBytes bound Changes.Reactions.
	MaxReactions, MaxReactionBytes = 100, 32 << 10
	// maxChangeBytes ends the result of ChangesOf. It also bounds the number of trimmed events, which grow later.
	maxChangeBytes = 64 << 10
)

// Events returns the edit and the reactions.
func (x Changes) Events() []*event.Event {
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

// ChangesOf returns the changes that this log has for the first of some events, in their order, and for at least one.
// upto is as in Query.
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

	for size := 0; len(all) < len(ids) && size < maxChangeBytes; {
		x, err := r.changesOf(c, ids[len(all)], upto)
		if err != nil {
			return nil, err
		}
		all = append(all, x)
		size += x.Size()
	}
	return all, nil
}

func (r Reader) changesOf(c *conversation, id event.ID, upto event.Cursor) (x Changes, err error) {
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

	if x.Edit, err = r.latestEditOf(c.id, copies, upto, isStandingEdit); err != nil {
		return x, err
	}

	q := Query{ReactionsTo: id, Upto: upto, Limit: MaxReactions, Bytes: MaxReactionBytes}
	x.Reactions, x.MoreReactions, err = r.page(c, q)
	return x, err
}

// eachEntry is eachEvent for a Selection of entries, whose references it resolves, because they include no dups.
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
	lists, err := r.reactionLists(c.id, copies)
	if err != nil {
		return err
	}

	var found []*event.Event
	for _, prefix := range lists {
		enough := len(found) + q.Limit + 1
		err := r.eachListed(c, prefix, q, func(e *event.Event) bool {
			if e.Kind == event.KindReaction && !e.IsDeleted() && slices.Contains(copies, e.Ref) {
				e.Ref = q.ReactionsTo
				found = append(found, e)
			}
			return len(found) < enough
		})
		if err != nil {
			return err
		}
	}

	slices.SortFunc(found, event.Order)
	for _, e := range slices.Backward(found) {
		if !f(e) {
			break
		}
	}
	return nil
}

// reactionLists returns the prefixes of the lists that include the reactions to an event's copies.
func (r Reader) reactionLists(conv event.Conv, copies []event.ID) (prefixes [][]byte, err error) {
	isIndexed, err := r.hasStandingIndex()
	if err != nil {
		return nil, err
	}
	if isIndexed {
		for _, id := range copies {
			prefixes = append(prefixes, standingPrefix(conv, id, standingReactions))
		}
		return prefixes, nil
	}

	th, err := r.findThread(conv, copies[0])
	for _, root := range th.copies {
		prefixes = append(prefixes, threadKey(conv, root))
	}
	return prefixes, err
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
			default:
				x.Reactions = append(x.Reactions, e)
			}
		}
		all = append(all, x)
	}
	return all, nil
}
