package state

import (
	"cmp"
	"errors"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/event"
)

// A badge counts the unread messages whose latest text mentions the user, as their activity does. An edit never makes
// a message unread again.

// EditedMentions has the mention counts of an Unread, by each message's latest edit.
type EditedMentions struct{ Mentions, MentionsInThreads int }

// applyEdits sets u.unread.Edited, once the messages are counted as they were sent.
func (u *unreadCounter) applyEdits() error {
	if hasEdits, err := u.hasEditsAfter(u.c, u.read); err != nil || !hasEdits {
		return err
	}
	candidates, err := u.mentionCandidates()
	if err != nil {
		return err
	}

	sent := EditedMentions{Mentions: u.unread.Mentions, MentionsInThreads: u.unread.MentionsInThreads}
	edited := sent
	isUnread := func(e *event.Event) bool { return e.From != u.user && e.Seq > u.read.Get(e.Origin) }
	var markErr error
	err = u.eachCurrentMessage(u.c.id, candidates, u.limit, isUnread, func(e *event.Event, mentions []string) {
		isMention := slices.Contains(mentions, u.user) || slices.Contains(mentions, event.MentionRoom)
		if isMention && !e.InThread {
			isRead, err := u.noteIfReadAhead(e.ID())
			markErr = cmp.Or(markErr, err)
			isMention = !isRead
		}

		change := 0
		if isMention {
			change++
		}
		if slices.Contains(u.mentions, e.ID()) {
			change--
		}

		edited.Mentions += change
		if e.InThread {
			edited.MentionsInThreads += change
		}
	})

	u.unread.More = u.unread.More || u.limit.isSpent()
	if edited != sent {
		u.unread.Edited = &edited
	}
	return cmp.Or(err, markErr)
}

// mentionCandidates returns the counted mentions, and the edits that may have added others. It selects edits by time,
// because the read mark can cover an edit without covering its message, which may have another origin.
func (u *unreadCounter) mentionCandidates() ([]event.ID, error) {
	in := &activityConversation{Reader: u.Reader, c: u.c, read: u.read}
	since, _, err := in.unreadSince(false)
	if err != nil {
		return nil, err
	}

	byName, err := u.latestMentions(u.c.id, u.user, since)
	if err != nil {
		return nil, err
	}
	ofRoom, err := u.latestMentions(u.c.id, event.MentionRoom, since)
	return slices.Concat(u.mentions, byName, ofRoom), err
}

// hasEditsAfter reports whether any message after a cursor was edited.
func (r Reader) hasEditsAfter(c *conversation, after event.Cursor) (hasEdits bool, err error) {
	for _, head := range c.heads {
		first := event.ID{Origin: head.Origin, Seq: after.Get(head.Origin) + 1}
		if first.Seq > head.Seq {
			continue
		}

		end := keyAfter(idKey(tableEdit, c.id, event.ID(head)))
		err = r.scan(idKey(tableEdit, c.id, first), end, func(_, _ []byte) (bool, error) {
			hasEdits = true
			return false, nil
		})
		if err != nil || hasEdits {
			break
		}
	}
	return hasEdits, err
}

// latestMentions returns up to maxCounted messages and edits that the activity index lists as mentions of a name, the
// latest first. It goes no further back than the position since, which may be nil.
func (r Reader) latestMentions(conv event.Conv, name string, since []byte) (ids []event.ID, err error) {
	prefix := activityPrefix(conv, name, listMentions)
	index, err := engine.NewIter(r.r, slices.Concat(prefix, since), keyAfter(prefix))
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, index.Close()) }()

	for index.Last(); index.Valid() && len(ids) < maxCounted; index.Prev() {
		id, err := decodeID(index.Key(), len(prefix)+positionBytes)
		if err != nil {
			return nil, err
		}
		ids = append(ids, id)
	}
	return ids, index.Error()
}

// eachCurrentMessage calls f once for each wanted message that is among some events, or edited by one of them, with the
// mentions of its latest text. It skips deleted and imported messages, and stops when the limit is spent.
func (r Reader) eachCurrentMessage(
	conv event.Conv, ids []event.ID, limit *countLimit,
	isWanted func(*event.Event) bool, f func(e *event.Event, mentions []string),
) error {
	isDone := make(map[event.ID]bool)
	for _, id := range ids {
		if isDone[id] || limit.isSpent() {
			continue
		}

		e, err := r.Event(conv, id)
		if e != nil && e.Kind == event.KindEdit {
			limit.charge(len(e.Text) + len(e.Data))
			e, err = r.originalOf(conv, e.Ref)
		}
		if err != nil {
			return err
		}
		if e == nil || isDone[e.ID()] {
			continue
		}

		isDone[e.ID()] = true
		limit.charge(len(e.Text) + len(e.Data))
		if !isReply(e) || e.Imported || !isWanted(e) {
			continue
		}

		edit, err := r.LatestEditOf(e)
		if err != nil {
			return err
		}
		if edit != nil {
			limit.bytes -= len(edit.Text) + len(edit.Data)
		}
		f(e, cmp.Or(edit, e).Mentions)
	}
	return nil
}

// mentionsAmong returns the replies whose latest text names a user. They all follow the cursor after.
func (r Reader) mentionsAmong(
	c *conversation, replies []*event.Event, user string, after event.Cursor,
) (map[event.ID]*event.Event, error) {
	hasEdits, err := r.hasEditsAfter(c, after)
	if err != nil {
		return nil, err
	}

	found := make(map[event.ID]*event.Event)
	for _, e := range replies {
		var edit *event.Event
		if hasEdits {
			if edit, err = r.LatestEditOf(e); err != nil {
				return nil, err
			}
		}
		if slices.Contains(cmp.Or(edit, e).Mentions, user) {
			found[e.ID()] = e
		}
	}
	return found, nil
}

// addIndexedMentions adds the wanted messages among a user's latest mentions by name.
func (r Reader) addIndexedMentions(
	found map[event.ID]*event.Event, conv event.Conv, user string, isWanted func(*event.Event) bool,
) error {
	ids, err := r.latestMentions(conv, user, nil)
	if err != nil {
		return err
	}

	return r.eachCurrentMessage(conv, ids, newCountLimit(), isWanted, func(e *event.Event, mentions []string) {
		if slices.Contains(mentions, user) {
			found[e.ID()] = e
		}
	})
}
