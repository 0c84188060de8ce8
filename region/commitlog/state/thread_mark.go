package state

import (
	"bytes"
	"cmp"
	"errors"
	"slices"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A thread mark says how far a user has read a thread, and whether they follow it. Its cursor only grows, and the
// latest stamp determines whether the user follows, so marks may arrive in any order and more than once. They travel as
// rows of read marks, to the regions with a replica. Snapshots don't include them: a new replica needs only the marks
// of the users whom it may serve, which are handed over (see thread_handover.go).
//
// A reply makes its sender and the users that it mentions follow the thread as of the reply's stamp, so it overrides an
// earlier unfollow but not a later unfollow. The author of the root and the users of a direct conversation follow
// without a stamp, so any unfollow wins. Every region applies these rules, because the reply's own region may not have
// the root.

const (
	// maxThreadMarks is how many thread marks a user can have in a conversation. An additional mark replaces the least
	// recently used.
	maxThreadMarks = 500
	// maxPassed limits how many events are examined for replies when a read mark advances past them.
	maxPassed = 1_000
	// maxEndedMarks is how many marks the end of a thread removes, since the shard's other commands wait meanwhile. Any
	// remaining marks appear in no list, and are evicted when their users need room for new marks.
	maxEndedMarks = 200
)

func threadMarkPrefix(conv event.Conv, user string) []byte {
	return slices.Concat([]byte{tableThreadMark}, conv[:], []byte(user), []byte{0})
}

func threadMarkKey(conv event.Conv, user string, root event.ID) []byte {
	return appendID(threadMarkPrefix(conv, user), root)
}

func threadReaderKey(conv event.Conv, root event.ID, user string) []byte {
	return append(idKey(tableThreadReader, conv, root), user...)
}

func followStamp(m *logpb.ThreadMark) event.Stamp { return logpb.ToStamp(m.GetTs(), m.GetN()) }

// mergeThreadMarks merges two thread marks. a may be nil. Following wins a tie.
func mergeThreadMarks(a, b *logpb.ThreadMark) *logpb.ThreadMark {
	later := b
	if order := followStamp(a).Compare(followStamp(b)); order > 0 || (order == 0 && a.GetFollowing()) {
		later = a
	}

	return &logpb.ThreadMark{
		Root:      b.GetRoot(),
		Upto:      logpb.FromCursor(logpb.ToCursor(a.GetUpto()).Max(logpb.ToCursor(b.GetUpto()))),
		Following: later.GetFollowing(),
		Ts:        later.GetTs(),
		N:         later.GetN(),
		Used:      max(a.GetUsed(), b.GetUsed()),
	}
}

// markThread changes a member's mark. Like markRead, it ignores events that the log doesn't have yet.
func (t *txn) markThread(x *logpb.MarkThread) (Result, error) {
	id := logpb.ToID(x.GetEvent())
	user := x.GetUser()
	conv, err := checkMark(&logpb.ReadMark{Conv: x.GetConv(), User: user, Upto: x.GetUpto()})
	if err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}

	c, member, err := t.memberOf(conv, user)
	if err != nil || member == nil {
		return refuseNotMember(conv), err
	}
	th, err := t.findThread(conv, id)
	if err != nil || !c.mayHave(id, th) {
		return refuseWith(coded.NotFound, sentence.MessageNotFound(id)), err
	}

	old, err := t.threadMark(conv, user, th)
	if err != nil {
		return Result{}, err
	}

	m := &logpb.ThreadMark{Root: logpb.FromID(th.id), Following: c.followsByDefault(th, user), Used: t.now}
	upto := logpb.ToCursor(x.GetUpto()).Min(c.heads)
	if x.Follow != nil {
		if x.GetFollow() && !mergeThreadMarks(old, m).GetFollowing() {
			upto = c.heads // a new follower doesn't start with unread replies
		}
		c.latestStamp = t.nextStamp(c.latestStamp.Max(followStamp(old))) // so that the next reply is later still
		t.markDirty(c)
		m.Following = x.GetFollow()
		m.Ts = c.latestStamp.Packed()
		m.N = uint32(c.latestStamp.N)
	}
	m.Upto = logpb.FromCursor(upto)
	return Result{}, t.applyThreadMark(c, user, mergeThreadMarks(old, m), nil)
}

// mayHave reports whether an event, whose thread is th, is stored here or lies below the history start.
func (c *conversation) mayHave(id event.ID, th thread) bool {
	return th.root != nil || th.id != id || (id.Seq > 0 && c.isBelowHistoryStart(id))
}

// followsByDefault reports whether a member follows a thread unless they have unfollowed it.
func (c *conversation) followsByDefault(th thread, user string) bool {
	wroteRoot := th.root != nil && th.root.From == user && th.root.Kind == event.KindMessage && !th.root.IsDeleted()
	return c.kind == event.ConvDM || wroteRoot
}

// followThread makes users follow the thread of a new reply, or of an edit that mentions them in a reply.
func (t *txn) followThread(c *conversation, e *event.Event, source eventSource) error {
	if e.InThread && e.Seq > c.threadHeads.Get(e.Origin) {
		c.threadHeads = c.threadHeads.With(e.Origin, e.Seq)
	}

	isEditedReply := mentionsInEditedReply(e)
	if t.version < versionThreads || source.isBackfilled || e.Imported || (!isReply(e) && !isEditedReply) {
		return nil
	}

	th, err := t.findThread(c.id, e.Root())
	if err != nil {
		return err
	}

	named := e.Mentions
	if !isEditedReply {
		named = append([]string{e.From}, named...)
	}
	users := named
	if c.kind == event.ConvDM {
		err = t.eachMembership(c.id, "", func(m *logpb.Membership) bool {
			users = union(users, []string{m.GetMember().GetUser()})
			return true
		})
	} else if th.root != nil && c.followsByDefault(th, th.root.From) {
		users = union(users, []string{th.root.From})
	}
	if err != nil {
		return err
	}

	for i, user := range users {
		m := &logpb.ThreadMark{Root: logpb.FromID(th.id), Following: true, Used: e.Stamp.TS}
		if i < len(named) {
			m.Ts, m.N = e.Stamp.Packed(), uint32(e.Stamp.N)
		}
		if err := t.follow(c, user, th, m, e); err != nil {
			return err
		}
	}

	if th.id != e.Root() { // e's region lacked the root, so e is indexed under another event
		return t.rewindUnread(c.id, th.copies)
	}
	return nil
}

// follow merges a mark that results from an event. Every region has the event, so only a new follower needs a row.
func (t *txn) follow(c *conversation, user string, th thread, m *logpb.ThreadMark, e *event.Event) error {
	membership, err := t.membership(c, user)
	if err != nil || membership == nil { // a mention may name a non-member
		return err
	}

	old, err := t.threadMark(c.id, user, th)
	if err != nil {
		return err
	}

	// A first mark starts at the user's read mark, which may have passed earlier replies without leaving a trace. Only
	// their home does this: elsewhere, the read mark may have arrived before a reply that they must not miss.
	if old == nil && isReply(e) && membership.GetMember().GetHome() == t.s.region {
		read, err := t.ReadUpTo(c.id, user)
		if err != nil {
			return err
		}
		if read.Get(e.Origin) < e.Seq {
			m.Upto = logpb.FromCursor(read)
		}
	}

	m = mergeThreadMarks(old, m)
	if m.GetFollowing() != old.GetFollowing() {
		return t.applyThreadMark(c, user, m, nil)
	}
	_, _, err = t.putThreadMark(c, user, m)
	return err
}

// readPassedReplies marks the threads whose replies a read mark is about to pass. The client that sent the read mark
// shows those replies in the room.
func (t *txn) readPassedReplies(c *conversation, user string, upto event.Cursor) error {
	if len(c.threadHeads) == 0 {
		return nil
	}

	read, err := t.ReadUpTo(c.id, user)
	last := upto.Min(c.threadHeads)
	if err != nil || read.Covers(last) {
		return err
	}
	if found, err := t.hasPrefix(threadMarkPrefix(c.id, user)); err != nil || !found {
		return err
	}

	roots, err := t.threadsBetween(c, read, last)
	if err != nil {
		return err
	}
	for _, root := range roots {
		th, err := t.findThread(c.id, root)
		if err != nil {
			return err
		}

		old, err := t.threadMark(c.id, user, th)
		if err == nil && old != nil {
			m := &logpb.ThreadMark{Root: logpb.FromID(th.id), Upto: logpb.FromCursor(upto), Used: t.now}
			err = t.applyThreadMark(c, user, mergeThreadMarks(old, m), nil)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// threadsBetween returns the threads of the latest events between two cursors, which include deleted replies. If there
// are too many events, it also adds the threads of the latest messages.
func (t *txn) threadsBetween(c *conversation, after, upto event.Cursor) (roots []event.ID, err error) {
	for _, among := range []Selection{AllEvents, AllMessages} {
		examined := 0
		err = t.eachEvent(c, Query{Select: among, After: after, Upto: upto}, func(e *event.Event) bool {
			if e.InThread && !slices.Contains(roots, e.Root()) {
				roots = append(roots, e.Root())
			}
			examined++
			return examined < maxPassed
		})
		if err != nil || examined < maxPassed || t.version < versionCurrentState {
			break
		}
	}
	return roots, err
}

// applyThreadMark merges a mark. If that changes the stored mark, the result is sent to the regions with a replica that
// are not in except.
func (t *txn) applyThreadMark(c *conversation, user string, m *logpb.ThreadMark, except []string) error {
	if isOver, err := t.isThreadOver(c, logpb.ToID(m.GetRoot())); err != nil || isOver {
		return err
	}

	merged, hasChanged, err := t.putThreadMark(c, user, m)
	switch {
	case err != nil || merged == nil:
		return err
	case merged.GetFollowing() != m.GetFollowing():
		except = nil // other regions may only ever get the reply that overrules m as a dup, or already deleted
	case !hasChanged:
		return nil
	}

	isInformed := func(region string) bool { return slices.Contains(except, region) }
	destinations := slices.DeleteFunc(slices.Clone(c.replicaRegions(t.s.region)), isInformed)
	return t.sendThreadMark(c, user, merged, destinations...)
}

// putThreadMark merges a mark with the stored one. It returns the result, or nil if there is no room for it, and
// whether anything other than its last-used time has changed.
func (t *txn) putThreadMark(
	c *conversation, user string, m *logpb.ThreadMark,
) (_ *logpb.ThreadMark, hasChanged bool, _ error) {
	root := logpb.ToID(m.GetRoot())
	old := &logpb.ThreadMark{}
	key := threadMarkKey(c.id, user, root)
	exists, err := t.get(key, old)
	if err != nil {
		return nil, false, err
	}

	m = mergeThreadMarks(old, m)
	if !exists {
		if fits, err := t.makeRoomForMark(c, user, m); err != nil || !fits {
			return nil, false, err
		}
		err = t.set(threadReaderKey(c.id, root, user), nil)
	}

	hasChanged = m.GetFollowing() != old.GetFollowing() || followStamp(m) != followStamp(old) ||
		!logpb.ToCursor(old.GetUpto()).Covers(logpb.ToCursor(m.GetUpto()))
	return m, hasChanged, errors.Join(err, t.put(key, m), t.indexChangedMark(c.id, user, old, m))
}

// makeRoomForMark removes the least recently used mark of a user who has too many. It returns false if m itself is the
// least recently used.
func (t *txn) makeRoomForMark(c *conversation, user string, m *logpb.ThreadMark) (fits bool, _ error) {
	marks, err := t.threadMarksOf(c.id, user)
	if err != nil || len(marks) < maxThreadMarks {
		return true, err
	}

	oldest := slices.MinFunc(append(marks, m), compareUse)
	if oldest == m {
		return false, nil
	}
	return true, t.removeThreadMark(c, user, logpb.ToID(oldest.GetRoot()))
}

func compareUse(a, b *logpb.ThreadMark) int {
	return cmp.Or(
		cmp.Compare(a.GetUsed(), b.GetUsed()),
		cmp.Compare(a.GetRoot().GetOrigin(), b.GetRoot().GetOrigin()),
		cmp.Compare(a.GetRoot().GetSeq(), b.GetRoot().GetSeq()),
	)
}

// sendThreadMark sends a mark, preceded by the heads if the destinations need them: see announceReplies.
func (t *txn) sendThreadMark(c *conversation, user string, m *logpb.ThreadMark, destinations ...string) error {
	if err := t.announceReplies(c, logpb.ToID(m.GetRoot()), destinations); err != nil {
		return err
	}
	return t.addThreadMarkRow(c, user, m, destinations...)
}

// addThreadMarkRow writes the row of a mark. Earlier versions interpret the row as the user's read mark, so the row
// repeats that read mark.
func (t *txn) addThreadMarkRow(c *conversation, user string, m *logpb.ThreadMark, destinations ...string) error {
	read, err := t.ReadUpTo(c.id, user)
	if err != nil {
		return err
	}
	mark := &logpb.ReadMark{Conv: c.id[:], User: user, Upto: logpb.FromCursor(read), Private: true, Thread: m}
	return t.addRow(&ReadMarksRaised{[]*logpb.ReadMark{mark}}, destinations...)
}

// removeThreadMark removes a mark in this region. A row with an empty mark informs the database and the user's clients.
func (t *txn) removeThreadMark(c *conversation, user string, root event.ID) error {
	return errors.Join(
		t.delete(threadMarkKey(c.id, user, root)),
		t.delete(threadReaderKey(c.id, root, user)),
		t.delete(unreadThreadKey(c.id, user, root)),
		t.sendThreadMark(c, user, &logpb.ThreadMark{Root: logpb.FromID(root)}),
	)
}

// isThreadOver reports whether the root of a thread and all replies are deleted or have expired.
func (t *txn) isThreadOver(c *conversation, root event.ID) (bool, error) {
	th, err := t.findThread(c.id, root)
	if err != nil || (th.root != nil && !th.root.IsDeleted()) {
		return false, err
	}
	if replies, err := t.repliesTo(c.id, th.copies); err != nil || replies > 0 {
		return false, err
	}

	hasExpired := c.isBelowHistoryStart(root) && c.hasOlderHistoryExpired()
	if th.root != nil || hasExpired {
		return true, nil
	}
	if t.version >= versionThreadHandover && c.isBelowHistoryStart(root) {
		return false, nil // its replies may be below the history start too
	}
	return t.isDeleted(c.id, root)
}

// endThread removes the marks of a thread if the event that was just deleted was its last message. If only replies are
// left, it resends the marks: a region that lacked those replies has ended the thread.
func (t *txn) endThread(c *conversation, deleted *event.Event) error {
	if t.version < versionThreads || deleted.Kind != event.KindMessage {
		return nil
	}

	var counts logpb.Thread
	if _, err := t.get(threadKey(c.id, rootOrSelf(deleted)), &counts); err != nil || counts.GetAnnounced() > 0 {
		return err // see repeatThreadMarks
	}
	th, err := t.findThread(c.id, rootOrSelf(deleted))
	if err != nil || (th.root != nil && !th.root.IsDeleted()) {
		return err
	}

	switch isOver, err := t.isThreadOver(c, th.id); {
	case err != nil:
		return err
	case isOver:
		return t.changeThreadMarks(c, th, t.removeThreadMark)
	case t.version >= versionThreadHandover && th.root != nil:
		return t.repeatThreadMarks(c, th)
	}
	return nil
}

// changeThreadMarks calls change for at most maxEndedMarks marks under each copy of a thread's root.
func (t *txn) changeThreadMarks(
	c *conversation, th thread, change func(c *conversation, user string, root event.ID) error,
) error {
	for _, root := range th.copies {
		users, err := t.threadReaders(c.id, root, maxEndedMarks)
		for _, user := range users {
			err = errors.Join(err, change(c, user, root))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// eraseThreadMarks removes a user's marks. An erasure runs in every region.
func (t *txn) eraseThreadMarks(c *conversation, user string) error {
	marks, err := t.threadMarksOf(c.id, user)
	for _, m := range marks {
		t.recordDeletion()
		err = errors.Join(err, t.removeThreadMark(c, user, logpb.ToID(m.GetRoot())))
	}
	return err
}

// planThreadMark plans to apply a mark from another region, or from the database.
func (p *itemPlan) planThreadMark(item *logpb.ReplicationItem) (*coded.Error, error) {
	user := item.GetReadMark().GetUser()
	m := item.GetReadMark().GetThread()
	conv, err := checkMark(&logpb.ReadMark{Conv: item.GetReadMark().GetConv(), User: user, Upto: m.GetUpto()})
	if err = errors.Join(err, event.CheckOrigin(m.GetRoot().GetOrigin())); err != nil {
		return refuse(coded.BadRequest, "%v", err).Refusal, nil
	}

	switch _, known, err := p.head(conv); {
	case err != nil || (!known && p.reconciling):
		return nil, err
	case !known:
		return p.refuseMissing(conv, nil)
	}

	p.add(func() error {
		c, err := p.t.loadConversation(conv)
		if err != nil {
			return err
		}
		return p.t.applyThreadMark(c, user, m, append([]string{p.from}, item.GetDestinations()...))
	})
	return nil, nil
}

// threadMarksFor returns the callback for the keys of tableThreadMark. The callback calls add for the marks in the
// conversations of which region has a replica.
func (r Reader) threadMarksFor(region string, add func(*logpb.ReplicationItem)) func(key, value []byte) error {
	var c *conversation // the conversation of the latest key
	return func(key, value []byte) (err error) {
		if conv := event.Conv(key[1:]); c == nil || c.id != conv {
			c, err = r.conversation(conv)
		}
		if err != nil || c == nil || c.membersAt(region) == 0 {
			return err
		}

		item, err := threadMarkItem(key, value)
		add(item)
		return err
	}
}

// threadMarkItem returns a key of tableThreadMark and its value in the form in which links carry them.
func threadMarkItem(key, value []byte) (*logpb.ReplicationItem, error) {
	conv := event.Conv(key[1:])
	user, _, _ := bytes.Cut(key[1+len(conv):], []byte{0})
	m := &logpb.ReadMark{Conv: conv[:], User: string(user), Thread: &logpb.ThreadMark{}}
	return &logpb.ReplicationItem{ReadMark: m}, m.GetThread().UnmarshalVT(value)
}
