package simulation

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// Unread counts, thread lists, activity and search summarize a user's history. No step sets them. Instead, the run
// computes them from the events that the user has read, and records the results as another witness's observations.

// counter is the name of that witness.
const counter = "a count of the history"

// summarized is a conversation and its events, as a user has received them.
type summarized struct {
	*wire.Conversation

	name   string
	events []*event.Event
}

// counts records a value that the user's history implies.
func (u reader) counts(f fact, value string) {
	if !u.isForScreens {
		witness{name: counter, all: u.all}.sees(f, value)
	}
}

func isUnread(e *event.Event, user string, mark event.Cursor) bool {
	return e.CountsAsUnread() && e.HasContent() && e.From != user && mark.Get(e.Origin) < e.Seq
}

// observeUnread records a conversation's unread counts, and whether the user's join has marked anything as read.
func (u reader) observeUnread(c summarized) {
	var have, want wire.Unread
	if c.Unread != nil {
		have = *c.Unread
	}

	hasJoined, hasReadJoin := false, false
	for _, e := range c.events {
		if u.isJoin(e) {
			hasJoined = true
			hasReadJoin = hasReadJoin || c.Read.Get(e.Origin) >= e.Seq
		}
		if !isUnread(e, u.Name, c.Read) {
			continue
		}

		// What is read ahead is counted on both sides, so that the fact doesn't depend on thread marks.
		isReadAhead := slices.Contains(have.ReadAhead, e.ID())
		want.Messages++
		if isReadAhead && (c.Kind == event.ConvDM || c.ID.IsGroup()) {
			have.Messages++
		}
		if slices.Contains(e.Mentions, u.Name) {
			want.Mentions++
			if isReadAhead {
				have.Mentions++
			}
		}
	}

	if have.More && have.Messages <= want.Messages && have.Mentions <= want.Mentions {
		have = want // the counts are only a minimum, for example if unread messages are older than the region's replica
	}

	unread := fact{kind: "unread", room: c.name, name: u.Name}
	u.sees(unread, fmt.Sprint(have.Messages, " with ", have.Mentions))
	u.counts(unread, fmt.Sprint(want.Messages, " with ", want.Mentions))

	readJoin := fact{kind: "read-own-join", room: c.name, name: u.Name}
	u.sees(readJoin, valueOf(hasReadJoin))
	u.counts(readJoin, valueOf(hasJoined))
}

// isJoin reports whether an event admits the user, other than by undoing their removal.
func (u reader) isJoin(e *event.Event) bool {
	return e.Kind == event.KindJoin && string(e.Data) != event.Undo && slices.Contains(strings.Fields(e.Text), u.Name)
}

// observeReplies records which threads of a conversation are in the user's list, and their counts.
func (u reader) observeReplies(ctx context.Context, c summarized, list []*wire.Thread) error {
	if slices.ContainsFunc(c.events, func(e *event.Event) bool { return e.Kind == event.KindDup }) {
		return nil // a thread then has several roots
	}

	isListed := make(map[event.ID]bool)
	for _, t := range list {
		if t.Conv == c.ID {
			isListed[t.Root] = true
			u.observeThreadCounts(c, t)
			if t.LastReply == nil {
				return fmt.Errorf("thread %s is listed without a reply", t.Root)
			}
		}
	}

	if u.isForScreens || u.mayLackThreads {
		return nil
	}

	for _, root := range c.events {
		if !root.HasContent() || len(c.repliesTo(root.ID())) == 0 {
			continue
		}
		thread, err := u.Thread(ctx, c.ID, root.ID())
		if err != nil {
			return fmt.Errorf("thread of %s: %w", root.Key, err)
		}

		f := fact{kind: "thread-listed", room: c.name, name: u.Name, item: root.Key}
		u.sees(f, valueOf(isListed[root.ID()]))
		u.counts(f, valueOf(thread.Following))
	}
	return nil
}

// observeThreadCounts records how many replies a listed thread has, and how many of them are unread.
func (u reader) observeThreadCounts(c summarized, t *wire.Thread) {
	if t.More {
		return
	}
	replies, unread := c.repliesTo(t.Root), 0
	for _, e := range replies {
		if isUnread(e, u.Name, t.Read) {
			unread++
		}
	}
	f := fact{kind: "replies", room: c.name, name: u.Name, item: t.Root.String()}
	u.sees(f, fmt.Sprint(t.Replies, " with ", t.Unread, " unread"))
	u.counts(f, fmt.Sprint(len(replies), " with ", unread, " unread"))
}

// repliesTo returns the messages of a thread that still have their content.
func (c summarized) repliesTo(root event.ID) (replies []*event.Event) {
	for _, e := range c.events {
		if e.Kind == event.KindMessage && e.Root() == root && e.HasContent() {
			replies = append(replies, e)
		}
	}
	return replies
}

// observeFound records which messages of a conversation a search for searchWord finds.
func (u reader) observeFound(c summarized, found []wire.FoundMessage) {
	var have, want []string
	for _, m := range found {
		if m.Event.Conv == c.ID {
			have = append(have, m.Event.Key+" "+describeContent(m.Event))
		}
	}
	for _, e := range c.events {
		if latest := c.latestVersion(e); e.Kind == event.KindMessage && e.HasContent() && latest.Text != "" {
			want = append(want, e.Key+" "+describeContent(latest))
		}
	}
	f := fact{kind: "found", room: c.name, name: u.Name}
	u.sees(f, describeSet(have))
	u.counts(f, describeSet(want))
}

// latestVersion returns a message's latest edit, which may refer to a dup of it, or else the message.
func (c summarized) latestVersion(message *event.Event) *event.Event {
	ids, latest := []event.ID{message.ID()}, message
	for _, e := range c.events {
		if e.Kind == event.KindDup && e.Ref == message.ID() {
			ids = append(ids, e.ID())
		}
		if e.Kind == event.KindEdit && e.HasContent() && slices.Contains(ids, e.Ref) {
			latest = e
		}
	}
	return latest
}

// observeMentions records whether the user's activity contains the mentions since they last joined a conversation.
func (u reader) observeMentions(c summarized, items []wire.ActivityItem) {
	isEdited := make(map[event.ID]bool) // an edit replaces the mentions
	for _, e := range slices.Backward(c.events) {
		if e.Kind == event.KindJoin && slices.Contains(strings.Fields(e.Text), u.Name) {
			return
		}
		isEdited[e.Ref] = isEdited[e.Ref] || e.Kind == event.KindEdit
		if !slices.Contains(e.Mentions, u.Name) || e.From == u.Name || isEdited[e.ID()] {
			continue
		}

		isListed := slices.ContainsFunc(items, func(item wire.ActivityItem) bool {
			return item.Kind == wire.ActivityMention && item.Event.Conv == c.ID && item.Event.ID() == e.ID()
		})
		f := fact{kind: "mentioned", room: c.name, name: u.Name, item: e.Key}
		u.sees(f, valueOf(isListed))
		u.counts(f, yes)
	}
}

func describeSet(items []string) string {
	return strings.Join(slices.Sorted(slices.Values(items)), "; ")
}
