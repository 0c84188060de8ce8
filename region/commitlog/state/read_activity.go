package state

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A user's activity is not stored. A query merges their lists in the activity index with the threads that they follow,
// and checks each candidate against the events, their read marks and their memberships.

// The kinds of activity.
const (
	activityMention  = "mention"
	activityReply    = "reply"
	activityReaction = "reaction"
)

const (
	// maxActivityCandidates is how many candidates one query examines.
	maxActivityCandidates = 500
	// maxActivityBytes ends a page of large messages early.
	maxActivityBytes = 256 << 10
)

// activityCandidate is the next event of a list in the index, or the latest reply of a thread.
type activityCandidate struct {
	in       *activityConversation
	kind     string
	position []byte
	prefix   []byte // the list's key prefix; nil for a thread
	first    []byte // the earliest position to read from the list
}

// activityMerge merges the lists. It holds the next candidate from each list, and yields the newest candidate first.
type activityMerge struct {
	query      *logpb.ActivityQuery
	after      []byte // the page contains only earlier positions
	index      engine.Iterator
	candidates []activityCandidate // sorted from oldest to newest
}

func (m *activityMerge) add(c activityCandidate) {
	i, _ := slices.BinarySearchFunc(m.candidates, c, func(a, b activityCandidate) int {
		return bytes.Compare(a.position, b.position)
	})
	m.candidates = slices.Insert(m.candidates, i, c)
}

// addNext adds the entry of a list that precedes c.position, if there is one.
func (m *activityMerge) addNext(c activityCandidate) error {
	if bytes.Compare(c.first, c.position) >= 0 {
		return nil
	}

	// Without bounds, the iterator would step through the deleted entries of earlier lists.
	m.index.SetBounds(slices.Concat(c.prefix, c.first), slices.Concat(c.prefix, c.position))
	if m.index.Last() {
		c.position = bytes.Clone(m.index.Key()[len(c.prefix):])
		m.add(c)
	}
	return m.index.Error()
}

// take removes and returns the candidates with the latest position. They are all the same event.
func (m *activityMerge) take() (same []activityCandidate, err error) {
	for n := len(m.candidates); n > 0; n = len(m.candidates) {
		c := m.candidates[n-1]
		if len(same) > 0 && !bytes.Equal(c.position, same[0].position) {
			break
		}

		same = append(same, c)
		m.candidates = m.candidates[:n-1]
		if c.prefix != nil {
			err = errors.Join(err, m.addNext(c))
		}
	}
	return same, err
}

// Activity returns a page of a user's activity.
func (r Reader) Activity(q *logpb.ActivityQuery) (page *logpb.ActivityPage, err error) {
	r, done := r.consistent() // otherwise the result could include messages from after the user was removed
	defer func() { err = errors.Join(err, done()) }()

	meta, err := r.Meta()
	if err != nil {
		return nil, err
	}
	joined, err := r.currentConversations(q.GetUser())
	if err != nil {
		return nil, err
	}

	index, err := engine.NewIter(r.r, []byte{tableActivity}, []byte{tableActivity + 1})
	if err != nil {
		return nil, fmt.Errorf("read the activity of %q: %w", q.GetUser(), err)
	}
	defer func() { err = errors.Join(err, index.Close()) }()

	merge := &activityMerge{query: q, index: index, after: q.GetAfter()}
	if len(merge.after) == 0 {
		merge.after = afterAllActivity
	}
	page = &logpb.ActivityPage{Incomplete: bytes.HasPrefix(meta.GetUnindexed(), []byte{tableActivity})}

	convs := make(map[event.Conv]*activityConversation, len(joined))
	for _, id := range joined {
		isNamed := func(conv []byte) bool { return bytes.Equal(conv, id[:]) }
		if len(q.GetConvs()) > 0 && !slices.ContainsFunc(q.GetConvs(), isNamed) {
			continue
		}

		in, err := r.activityConversation(id, q)
		if in != nil && err == nil {
			convs[id] = in
			page.Incomplete = page.GetIncomplete() || in.c.needsBackfill
			err = merge.addLists(in, listsUnreadThreads(meta))
		}
		if err != nil {
			return nil, err
		}
	}

	if err := merge.addThreads(r, convs); err != nil {
		return nil, err
	}
	return page, merge.fill(page)
}

func (m *activityMerge) includes(kind string) bool {
	return m.query.GetKind() == "" || m.query.GetKind() == kind
}

// addLists adds the first candidate from each of the user's index lists in a conversation.
func (m *activityMerge) addLists(in *activityConversation, hasUnreadThreads bool) (err error) {
	var inRoom, anywhere []byte
	if in.isUnreadOnly {
		if inRoom, anywhere, err = in.unreadSince(hasUnreadThreads); err != nil {
			return err
		}
	}
	if bytes.Equal(anywhere, afterAllActivity) { // the user has read everything
		return nil
	}

	membership, err := in.membership(in.c.id, in.user)
	if err != nil {
		return err
	}
	joined := positionOf(in.c.id, placeOr(membership.GetSince(), membershipPlace(membership)).Stamp, event.ID{})
	asMember := slices.MaxFunc([][]byte{inRoom, joined}, bytes.Compare)

	for _, c := range []activityCandidate{
		{kind: activityMention, prefix: activityPrefix(in.c.id, in.user, listMentions), first: anywhere},
		{kind: activityMention, prefix: activityPrefix(in.c.id, event.MentionRoom, listMentions), first: asMember},
		{kind: activityReaction, prefix: activityPrefix(in.c.id, in.user, listReactions), first: inRoom},
		{kind: activityReaction, prefix: activityPrefix(in.c.id, unknownUser, listReactions), first: inRoom},
	} {
		c.in = in
		c.position = m.after
		if m.includes(c.kind) {
			err = errors.Join(err, m.addNext(c))
		}
	}
	return err
}

// addThreads adds the threads that the user follows in the given conversations.
func (m *activityMerge) addThreads(r Reader, convs map[event.Conv]*activityConversation) error {
	if !m.includes(activityReply) {
		return nil
	}

	ids := slices.SortedFunc(maps.Keys(convs), compareConvs)
	threads, err := r.followedThreadsIn(ids, m.query.GetUser(), m.query.GetUnread())
	if err != nil {
		return err
	}

	for _, x := range threads {
		in := convs[x.conv.id]
		e, err := in.latestReply(logpb.ToID(x.mark.GetRoot()))
		if err != nil {
			return err
		}
		if e != nil && bytes.Compare(positionOf(e.Conv, e.Stamp, e.ID()), m.after) < 0 {
			m.add(activityCandidate{in: in, kind: activityReply, position: positionOf(e.Conv, e.Stamp, e.ID())})
		}
	}
	return nil
}

// fill adds items to a page until it is full, or enough candidates were examined.
func (m *activityMerge) fill(page *logpb.ActivityPage) error {
	limit := int(m.query.GetLimit())
	size := 0
	for examined := 0; len(m.candidates) > 0; examined++ {
		if len(page.GetItems()) >= limit || examined == maxActivityCandidates || size > maxActivityBytes {
			return nil
		}

		same, err := m.take()
		if err != nil {
			return err
		}
		page.Next = same[0].position

		// A reply that mentions the user is listed once, as a mention.
		slices.SortFunc(same, func(a, b activityCandidate) int { return strings.Compare(a.kind, b.kind) })
		for _, c := range same {
			item, err := c.in.item(c.kind, c.position)
			if err != nil {
				return err
			}
			if item != nil {
				page.Items = append(page.GetItems(), item)
				size = size + item.SizeVT()
				break
			}
		}
	}

	page.Next = nil
	return nil
}
