package state

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// What members see of a thread is read from its index and their marks, so it reflects edits and deletions
// automatically.

const (
	// MaxParticipants is how many participants a thread names, and maxSummarized is how many of its latest replies are
	// searched for them.
	MaxParticipants, maxSummarized = 5, 30
	// maxPreview bounds the text of a preview, in bytes.
	maxPreview = 200
	// maxUnreadReplies is how many unread replies of a thread are counted.
	maxUnreadReplies = 100
	// maxThreadEvents is how many events of a thread are examined to find its latest replies. Most may be reactions.
	maxThreadEvents = 2_000
	// maxListedThreads is how many of a user's threads a shard lists: the most recently used.
	maxListedThreads = 2_000
)

// ThreadMarks holds a user's thread marks, keyed by root. It may be nil.
type ThreadMarks map[event.ID]*logpb.ThreadMark

// rootOrSelf returns the root of an event's thread, which may be the event.
func rootOrSelf(e *event.Event) event.ID { return cmp.Or(e.Root(), e.ID()) }

// Follows reports whether the user follows the thread in which an event replies.
func (m ThreadMarks) Follows(e *event.Event) bool { return m[e.Root()].GetFollowing() }

// HasRead reports whether the user has read an event, in its thread or in the room. read is their mark in the room.
func (m ThreadMarks) HasRead(e *event.Event, read event.Cursor) bool {
	return e.Imported || (!e.InThread && read.Get(e.Origin) >= e.Seq) ||
		logpb.ToCursor(m[rootOrSelf(e)].GetUpto()).Get(e.Origin) >= e.Seq
}

// RootsOf returns the roots of the threads of the given events, without duplicates.
func RootsOf(events []*event.Event) (roots []event.ID) {
	seen := make(map[event.ID]bool)
	for _, e := range events {
		if root := rootOrSelf(e); !seen[root] {
			seen[root] = true
			roots = append(roots, root)
		}
	}
	return roots
}

// ThreadMarks returns a user's marks in the threads of the given events.
func (r Reader) ThreadMarks(conv event.Conv, user string, events []*event.Event) (ThreadMarks, error) {
	return r.ThreadMarksAt(conv, user, RootsOf(events))
}

// ThreadMarksAt returns a user's marks in the threads with the given roots.
func (r Reader) ThreadMarksAt(conv event.Conv, user string, roots []event.ID) (ThreadMarks, error) {
	marks := make(ThreadMarks)
	if found, err := r.hasPrefix(threadMarkPrefix(conv, user)); err != nil || !found {
		return marks, err
	}

	for _, root := range roots {
		th, err := r.findThread(conv, root)
		if err != nil {
			return nil, err
		}
		m, err := r.threadMark(conv, user, th)
		if err != nil {
			return nil, err
		}
		if m != nil {
			m.Root = logpb.FromID(root)
			marks[root] = m
		}
	}
	return marks, nil
}

// AllThreadMarks returns the marks of the given users in the threads of the given events, by user.
func (r Reader) AllThreadMarks(conv event.Conv, users []string, events []*event.Event) (map[string]ThreadMarks, error) {
	if len(users) == 1 { // a thread may have far more readers
		marks, err := r.ThreadMarks(conv, users[0], events)
		return map[string]ThreadMarks{users[0]: marks}, err
	}
	if found, err := r.hasPrefix(append([]byte{tableThreadReader}, conv[:]...)); err != nil || !found {
		return nil, err
	}

	all := make(map[string]ThreadMarks, len(users))
	for _, user := range users {
		all[user] = nil
	}
	for _, root := range RootsOf(events) {
		if err := r.addThreadMarks(all, conv, root); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// addThreadMarks adds the marks in a thread for the users who are in all.
func (r Reader) addThreadMarks(all map[string]ThreadMarks, conv event.Conv, root event.ID) error {
	th, err := r.findThread(conv, root)
	if err != nil {
		return err
	}

	for _, id := range th.copies {
		readers, err := r.threadReaders(conv, id, math.MaxInt)
		if err != nil {
			return err
		}
		for _, user := range readers {
			if marks, isWanted := all[user]; !isWanted {
				continue
			} else if marks == nil {
				all[user] = make(ThreadMarks)
			}
			if all[user][root], err = r.threadMark(conv, user, th); err != nil {
				return err
			}
		}
	}
	return nil
}

// hasPrefix reports whether any key begins with prefix.
func (r Reader) hasPrefix(prefix []byte) (found bool, err error) {
	err = r.scan(prefix, keyAfter(prefix), func(_, _ []byte) (bool, error) {
		found = true
		return false, nil
	})
	return found, err
}

// threadMark returns a user's mark in a thread, or nil.
func (r Reader) threadMark(conv event.Conv, user string, th thread) (merged *logpb.ThreadMark, _ error) {
	for _, root := range th.copies {
		m := &logpb.ThreadMark{}
		if exists, err := r.get(threadMarkKey(conv, user, root), m); err != nil {
			return nil, err
		} else if exists {
			merged = mergeThreadMarks(merged, m)
		}
	}
	return merged, nil
}

// threadMarksOf returns the marks of a user in a conversation, as they are stored.
func (r Reader) threadMarksOf(conv event.Conv, user string) (marks []*logpb.ThreadMark, err error) {
	prefix := threadMarkPrefix(conv, user)
	err = r.scan(prefix, keyAfter(prefix), func(_, value []byte) (bool, error) {
		m := &logpb.ThreadMark{}
		marks = append(marks, m)
		return len(marks) < maxThreadMarks, m.UnmarshalVT(value)
	})
	return marks, err
}

// FollowedRoots returns the roots of the threads in a conversation whose marks say that a member follows them. Unlike
// Threads, it includes threads without replies. A former member has none: replies keep changing their marks, which
// would reveal where others have mentioned them since.
func (r Reader) FollowedRoots(conv event.Conv, user string) (roots []event.ID, _ error) {
	if isMember, err := r.isMember(conv, user); err != nil || !isMember {
		return nil, err
	}
	marks, err := r.threadMarksOf(conv, user)
	if err != nil {
		return nil, err
	}

	for _, stored := range marks {
		th, err := r.findThread(conv, logpb.ToID(stored.GetRoot()))
		if err != nil {
			return nil, err
		}
		m, err := r.threadMark(conv, user, th) // merges the marks under the dups of the root
		if err != nil {
			return nil, err
		}
		if m.GetFollowing() && !slices.Contains(roots, th.id) {
			roots = append(roots, th.id)
		}
	}
	return roots, nil
}

// threadReaders returns at most limit users with a mark under a root.
func (r Reader) threadReaders(conv event.Conv, root event.ID, limit int) (users []string, err error) {
	prefix := threadReaderKey(conv, root, "")
	err = r.scan(prefix, keyAfter(prefix), func(key, _ []byte) (bool, error) {
		users = append(users, string(key[len(prefix):]))
		return len(users) < limit, nil
	})
	return users, err
}

// Threads answers a query. It leaves out the threads of events that don't exist.
func (r Reader) Threads(q *logpb.ThreadsQuery) (views []*logpb.ThreadView, err error) {
	r, done := r.consistent() // otherwise the result could include replies from after the user was removed
	defer func() { err = cmp.Or(err, done()) }()
	if len(q.GetConv()) == 0 {
		return r.listThreads(q)
	}

	conv, err := event.ConvFromBytes(q.GetConv())
	if err == nil && q.GetUser() != "" {
		err = r.CheckMember(conv, q.GetUser())
	}
	if err != nil {
		return nil, err
	}

	c, err := r.conversation(conv)
	if err != nil || c == nil {
		return nil, err
	}

	for _, id := range logpb.ToIDs(q.GetEvents()) {
		th, err := r.findThread(conv, id)
		if err != nil {
			return nil, err
		}
		if !c.mayHave(id, th) {
			continue
		}
		v, err := r.threadFor(c, th, q.GetUser())
		if err = cmp.Or(err, r.summarize(c, th, v)); err != nil {
			return nil, err
		}
		views = append(views, v)
	}
	return views, nil
}

// followedThread is a candidate for a user's list.
type followedThread struct {
	conv   *conversation
	mark   *logpb.ThreadMark
	thread thread
	view   *logpb.ThreadView
}

// listThreads returns a page of the threads with replies that a user follows. With IncludeOlder, it also has the
// threads whose replies may all be below the history start.
func (r Reader) listThreads(q *logpb.ThreadsQuery) (views []*logpb.ThreadView, err error) {
	candidates, err := r.followedThreads(q)
	if err != nil {
		return nil, err
	}

	var listed []followedThread
	for _, x := range candidates {
		if err := r.placeInList(&x, q); err != nil {
			return nil, err
		}
		if key := x.view.GetSortKey(); key != "" && (q.GetAfter() == "" || key < q.GetAfter()) {
			listed = append(listed, x)
		}
	}

	compare := func(a, b followedThread) int { return cmp.Compare(b.view.GetSortKey(), a.view.GetSortKey()) }
	slices.SortFunc(listed, compare)
	// Marks under the dups of a root yield the same thread more than once.
	listed = slices.CompactFunc(listed, func(a, b followedThread) bool { return compare(a, b) == 0 })

	for _, x := range listed[:min(len(listed), int(q.GetLimit()))] {
		if err := r.summarize(x.conv, x.thread, x.view); err != nil {
			return nil, err
		}
		views = append(views, x.view)
	}
	return views, nil
}

// placeInList sets the thread and the view of a candidate. The view has a sort key only if it belongs in the list.
func (r Reader) placeInList(x *followedThread, q *logpb.ThreadsQuery) (err error) {
	if x.thread, err = r.findThread(x.conv.id, logpb.ToID(x.mark.GetRoot())); err != nil {
		return err
	}
	x.view, err = r.threadFor(x.conv, x.thread, q.GetUser())
	if err != nil || !x.view.GetFollowing() || (q.GetOnlyUnread() && x.view.GetUnread() == 0) {
		return err
	}

	mayHaveOlderReplies := x.conv.isBelowHistoryStart(x.thread.id) && !x.conv.hasOlderHistoryExpired()
	if q.GetIncludeOlder() && mayHaveOlderReplies {
		x.sortAt(x.conv.historyStartStamp) // unless there is a later reply
	}
	return r.eachReply(x.conv, x.thread, Query{}, func(e *event.Event) bool {
		x.sortAt(e.Stamp)
		return false
	})
}

func (x *followedThread) sortAt(stamp event.Stamp) {
	x.view.SortKey = fmt.Sprintf("%016d_%s_%s_%016d", stamp.TS, x.conv.id, x.thread.id.Origin, x.thread.id.Seq)
}

// followedThreads returns the candidates for a list, with only their conversations and marks.
func (r Reader) followedThreads(q *logpb.ThreadsQuery) ([]followedThread, error) {
	convs, err := r.currentConversations(q.GetUser())
	if err != nil {
		return nil, err
	}

	if only := q.GetOnlyConvs(); len(only) > 0 {
		convs = slices.DeleteFunc(convs, func(conv event.Conv) bool {
			return !slices.ContainsFunc(only, func(id []byte) bool { return slices.Equal(id, conv[:]) })
		})
	}
	return r.followedThreadsIn(convs, q.GetUser(), q.GetOnlyUnread())
}

// followedThreadsIn is followedThreads for some of a user's current conversations.
func (r Reader) followedThreadsIn(convs []event.Conv, user string, isUnreadOnly bool) ([]followedThread, error) {
	meta, err := r.Meta()
	if err != nil {
		return nil, err
	}
	marksOf := r.threadMarksOf
	if isUnreadOnly && listsUnreadThreads(meta) {
		marksOf = r.unreadThreadMarksOf
	}

	var found []followedThread
	for _, conv := range convs {
		marks, err := marksOf(conv, user)
		if err != nil {
			return nil, err
		}
		if len(marks) == 0 {
			continue
		}

		c, err := r.conversation(conv)
		if err != nil {
			return nil, err
		}
		for _, m := range marks {
			if m.GetFollowing() && c != nil {
				found = append(found, followedThread{conv: c, mark: m})
			}
		}
	}

	slices.SortStableFunc(found, func(a, b followedThread) int { return compareUse(b.mark, a.mark) })
	return found[:min(len(found), maxListedThreads)], nil
}

// eachReply calls f with the replies that a query selects, the latest first, until f returns false. It examines at most
// maxCounted replies and maxThreadEvents events.
func (r Reader) eachReply(c *conversation, th thread, q Query, f func(*event.Event) (more bool)) error {
	q.Thread = th.id
	q.Limit = maxThreadEvents
	if isIndexed, err := r.hasStandingIndex(); err != nil {
		return err
	} else if isIndexed { // otherwise the other events are read too, and must count toward the limit
		q.Select = Entries
	}

	events := 0
	replies := 0
	return r.eachThreadEvent(c, q, func(e *event.Event) bool {
		if e.ID() != th.id && isReply(e) {
			replies++
			if !f(e) || replies == maxCounted {
				return false
			}
		}
		events++
		return events < maxThreadEvents
	})
}

// threadFor returns a thread with only the fields that depend on the user, who may be "".
func (r Reader) threadFor(c *conversation, th thread, user string) (*logpb.ThreadView, error) {
	v := &logpb.ThreadView{Conv: c.id[:], Root: logpb.FromID(th.id)}
	if user == "" {
		return v, nil
	}
	stored, err := r.threadMark(c.id, user, th)
	m := mergeThreadMarks(stored, &logpb.ThreadMark{Following: c.followsByDefault(th, user)})
	v.Following = m.GetFollowing()
	v.Read = m.GetUpto()
	if err != nil || !v.GetFollowing() {
		return v, err
	}

	unread := Query{After: logpb.ToCursor(m.GetUpto())}
	if stored.GetFollowing() {
		unread.threadFrom, err = r.unreadPosition(c.id, user, th.id)
		if err != nil || unread.threadFrom == threadEnd {
			return v, err
		}
	}

	read, err := r.ReadUpTo(c.id, user)
	if err != nil {
		return v, err
	}
	isUnread := func(e *event.Event) bool { return e.From != user && !ThreadMarks(nil).HasRead(e, read) }

	var replies []*event.Event
	err = r.eachReply(c, th, unread, func(e *event.Event) bool {
		if isUnread(e) {
			replies = append(replies, e)
		}
		return len(replies) <= maxUnreadReplies
	})
	if err != nil || len(replies) == 0 {
		return v, err
	}

	v.Unread = uint32(min(len(replies), maxUnreadReplies))
	v.More = len(replies) > maxUnreadReplies
	for _, e := range replies[:v.GetUnread()] {
		if e.InThread {
			v.UnreadInThread++
		} else {
			v.UnreadInRoom++
		}
	}

	mentions, err := r.mentionsAmong(c, replies, user, unread.After)
	if err == nil && v.GetMore() { // a mention must keep its badge, no matter how many replies follow it
		err = r.addIndexedMentions(mentions, c.id, user, func(e *event.Event) bool {
			return slices.Contains(th.copies, e.Root()) && e.Seq > unread.After.Get(e.Origin) && isUnread(e)
		})
	}

	v.Mentions = uint32(len(mentions))
	for _, e := range mentions {
		if e.InThread {
			v.MentionsInThread++
		}
	}
	return v, err
}

// summarize sets the fields of a thread that are the same for all members.
func (r Reader) summarize(c *conversation, th thread, v *logpb.ThreadView) (err error) {
	if v.Replies, err = r.repliesTo(c.id, th.copies); err != nil {
		return err
	}

	var last event.ID
	seen := 0
	err = r.eachReply(c, th, Query{}, func(e *event.Event) bool {
		last = cmp.Or(last, e.ID())
		v.Participants = union(v.GetParticipants(), []string{e.From})
		seen++
		return seen < maxSummarized && len(v.GetParticipants()) < MaxParticipants
	})

	if err == nil {
		v.First, err = r.preview(c.id, th.id)
	}
	if err == nil && !last.IsZero() {
		v.LastReply, err = r.preview(c.id, last)
	}
	return err
}

// preview returns the beginning of a message, or nil if this region doesn't have it.
func (r Reader) preview(conv event.Conv, id event.ID) (*logpb.Preview, error) {
	e, err := r.Event(conv, id)
	if err != nil || e == nil {
		return nil, err
	}
	if isGone, err := r.IsGone(e); err != nil || isGone {
		return &logpb.Preview{Id: logpb.FromID(id), From: e.From, Ts: e.Stamp.TS}, err
	}

	edit, err := r.LatestEdit(conv, id)
	text := cmp.Or(edit, e).Text
	text = strings.ToValidUTF8(text[:min(len(text), maxPreview)], "")
	return &logpb.Preview{Id: logpb.FromID(id), From: e.From, Ts: e.Stamp.TS, Text: text}, err
}
