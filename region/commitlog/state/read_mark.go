package state

import (
	"errors"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A read mark is a cursor that only grows: merging marks takes the highest sequence number for each origin. So marks
// may arrive in any order, by any route, and more than once.
//
// A user who joins has read all earlier events and the join itself, and does not start with years of unread messages.
// A join that undoes a removal leaves the mark as it was.
//
// All regions with a replica store the read marks of all members. Clients see who has read a message, and
// a region that has lost its log gets the marks back from the others.

// markRead raises a user's read mark. It ignores events that the log does not have yet: the mark would hide them when
// they arrive.
func (t *txn) markRead(m *logpb.ReadMark) (Result, error) {
	id, err := checkMark(m)
	if err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}

	c, member, err := t.memberOf(id, m.GetUser())
	if err != nil {
		return Result{}, err
	}
	if member == nil {
		return refuseNotMember(id), nil
	}

	// During an import, a read mark would be mistaken for the import's end, which raises the mark anyway.
	if t.version >= versionArchivedVisits {
		if isImporting, err := t.isBeingImported(c); err != nil || isImporting {
			return Result{}, err
		}
	}

	upto := logpb.ToCursor(m.GetUpto()).Min(c.heads)
	if !m.GetRoomOnly() {
		if err := t.readPassedReplies(c, m.GetUser(), upto); err != nil {
			return Result{}, err
		}
	}
	return Result{}, t.raiseAndSendReadMark(c, m.GetUser(), upto, nil)
}

// markReadAll applies the read marks of several users. A refused mark is skipped and not reported.
func (t *txn) markReadAll(marks []*logpb.ReadMark) (Result, error) {
	for _, m := range marks {
		for _, user := range append([]string{m.GetUser()}, m.GetOthers()...) {
			one := &logpb.ReadMark{Conv: m.GetConv(), User: user, Upto: m.GetUpto(), RoomOnly: m.GetRoomOnly()}
			if _, err := t.markRead(one); err != nil {
				return Result{}, err
			}
		}
	}
	return Result{}, nil
}

func checkMark(m *logpb.ReadMark) (event.Conv, error) {
	id, err := event.ConvFromBytes(m.GetConv())
	return id, errors.Join(err, checkReadUser(m))
}

// checkReadUser is checkMark without the conversation.
func checkReadUser(m *logpb.ReadMark) error {
	if err := errors.Join(event.CheckUser(m.GetUser()), logpb.ToCursor(m.GetUpto()).Check()); err != nil {
		return fmt.Errorf("mark: %w", err)
	}
	return nil
}

// raiseReadMark raises a user's read mark and returns it, or nil if it covered upto already.
func (t *txn) raiseReadMark(c *conversation, user string, upto event.Cursor) (*logpb.ReadMark, error) {
	m, err := t.readMark(c.id, user)
	have := logpb.ToCursor(m.GetUpto())
	if err != nil || have.Covers(upto) {
		return nil, err
	}
	m.User = user
	return m, t.putReadMark(c, m, have.Max(upto))
}

// raiseReadMarks is raiseReadMark for the users of a join.
func (t *txn) raiseReadMarks(c *conversation, memberships []*logpb.Membership, upto event.Cursor) error {
	users := make([]string, len(memberships))
	for i, membership := range memberships {
		users[i] = membership.GetMember().GetUser()
	}
	marks, err := t.readMarksOf(c.id, users)
	if err != nil {
		return err
	}

	for _, user := range users {
		m := marks[user]
		if m == nil {
			m = &logpb.ReadMark{User: user}
		}
		isRecorded := t.recordJoin(m, upto, max(c.memberCount(), len(users)))
		if have := logpb.ToCursor(m.GetUpto()); isRecorded || !have.Covers(upto) {
			if err := t.putReadMark(c, m, have.Max(upto)); err != nil {
				return err
			}
		}
	}
	return nil
}

// readMarksOf returns the read marks of users, by user. Users without a mark are missing in the result.
func (r Reader) readMarksOf(conv event.Conv, users []string) (map[string]*logpb.ReadMark, error) {
	marks := make(map[string]*logpb.ReadMark, len(users))
	return marks, r.getForUsers(readMarkKey(conv, ""), users, func(user string, value []byte) error {
		marks[user] = &logpb.ReadMark{}
		return marks[user].UnmarshalVT(value)
	})
}

// putReadMark stores a read mark with a new cursor.
func (t *txn) putReadMark(c *conversation, m *logpb.ReadMark, upto event.Cursor) error {
	m.Upto = logpb.FromCursor(upto)
	if t.version >= versionReadMarks {
		m.RaisedAfter = t.s.meta.GetRows()
	}
	return t.put(readMarkKey(c.id, m.GetUser()), m)
}

// raiseAndSendReadMark raises a user's read mark. If that changes it, the mark is sent to the regions with a replica
// that are not in except.
func (t *txn) raiseAndSendReadMark(c *conversation, user string, upto event.Cursor, except []string) error {
	read, err := t.raiseReadMark(c, user, upto)
	if err != nil || read == nil {
		return err
	}

	if t.version >= versionReadMarks {
		var hasBlocked, isBlocked bool
		if c.hasBlocks {
			hasBlocked, isBlocked, err = t.blocksBetween(c.id, user)
		}
		t.sendReadMark(c, read, except, hasBlocked || isBlocked)
		return err
	}

	destinations := c.replicaRegions(t.s.region)
	if len(except) > 0 {
		destinations = slices.DeleteFunc(slices.Clone(destinations), func(region string) bool {
			return slices.Contains(except, region)
		})
	}
	m := &logpb.ReadMark{Conv: c.id[:], User: user, Upto: read.GetUpto(), Members: uint32(c.memberCount())}
	return t.addRow(&ReadMarksRaised{[]*logpb.ReadMark{m}}, destinations...)
}

// maxRowMarks is how many read marks one row holds.
const maxRowMarks = 200

// readMarkRow is a row of read marks that is not written yet.
type readMarkRow struct {
	destinations []string
	marks        []*logpb.ReadMark
	byUser       map[string]int // the index of each user's mark
}

// queueReadMark adds a read mark to the rows that are written at the end of the entry. One row holds the marks of all
// users who have read in a conversation.
func (t *txn) queueReadMark(id event.Conv, destinations []string, m *logpb.ReadMark) {
	var row *readMarkRow
	for _, r := range t.marks[id] {
		i, known := r.byUser[m.GetUser()]
		if known {
			m.Private = m.GetPrivate() && r.marks[i].GetPrivate()
			r.marks[i] = m // a later row must not contain an older mark than an earlier row
		}
		if slices.Equal(r.destinations, destinations) {
			if known {
				return
			}
			row = r
		}
	}

	if row == nil || len(row.marks) == maxRowMarks {
		row = &readMarkRow{destinations: destinations, byUser: make(map[string]int, 1)}
		if t.marks == nil {
			t.marks = make(map[event.Conv][]*readMarkRow)
		}
		t.marks[id] = append(t.marks[id], row)
		t.markRows = append(t.markRows, row)
	}

	row.byUser[m.GetUser()] = len(row.marks)
	row.marks = append(row.marks, m)
}

// writeReadMarkRows writes the rows that queueReadMark has prepared.
func (t *txn) writeReadMarkRows() error {
	rows := t.markRows
	t.marks = nil
	t.markRows = nil
	for _, r := range rows {
		if err := t.addRow(&ReadMarksRaised{r.marks}, r.destinations...); err != nil {
			return err
		}
	}
	return nil
}

// planReadMark plans to apply a read mark from another region.
func (p *itemPlan) planReadMark(item *logpb.ReplicationItem) (*coded.Error, error) {
	id, err := checkMark(item.GetReadMark())
	if err != nil {
		return refuse(coded.BadRequest, "%v", err).Refusal, nil
	}

	if _, known, err := p.head(id); err != nil {
		return nil, err
	} else if !known {
		return p.refuseMissing(id, nil)
	}

	p.add(func() error { return p.applyReadMark(id, item) })
	return nil, nil
}

func (p *itemPlan) applyReadMark(conv event.Conv, item *logpb.ReplicationItem) error {
	c, err := p.t.loadConversation(conv)
	if err != nil {
		return err
	}

	mark := item.GetReadMark()
	except := append([]string{p.from}, item.GetDestinations()...)
	if err := p.t.raiseAndSendReadMark(c, mark.GetUser(), logpb.ToCursor(mark.GetUpto()), except); err != nil {
		return err
	}
	return p.t.applyAndSendDMSettings(c, mark.GetUser(), mark.GetDmSettings(), except)
}

// ReadUpTo returns a user's read mark in a conversation.
func (r Reader) ReadUpTo(conv event.Conv, user string) (event.Cursor, error) {
	var m logpb.ReadMark
	_, err := r.get(readMarkKey(conv, user), &m)
	return logpb.ToCursor(m.GetUpto()), err
}

// readMarks returns the read marks of all users in a conversation.
func (r Reader) readMarks(conv event.Conv) ([]*logpb.ReadMark, error) {
	return r.readMarksRaisedAfter(conv, 0)
}

// readMarksRaisedAfter returns the read marks in a conversation that were raised after a row.
func (r Reader) readMarksRaisedAfter(conv event.Conv, row uint64) ([]*logpb.ReadMark, error) {
	var marks []*logpb.ReadMark
	prefix := readMarkKey(conv, "")
	err := r.scan(prefix, keyAfter(prefix), func(_, value []byte) (bool, error) {
		m := &logpb.ReadMark{}
		if err := m.UnmarshalVT(value); err != nil {
			return false, err
		}
		if m.GetRaisedAfter() >= row {
			m.RaisedAfter = 0
			marks = append(marks, m)
		}
		return true, nil
	})
	return marks, err
}

// readMark returns a user's read mark and settings. The caller may change it.
func (r Reader) readMark(conv event.Conv, user string) (*logpb.ReadMark, error) {
	m := &logpb.ReadMark{}
	_, err := r.get(readMarkKey(conv, user), m)
	return m, err
}

// sendReadMark sends a user's read mark and settings to all regions with a replica that are not in except. If isPrivate
// is set, clients of the other members do not get the mark.
func (t *txn) sendReadMark(c *conversation, m *logpb.ReadMark, except []string, isPrivate bool) {
	destinations := c.replicaRegions(t.s.region)
	if len(except) > 0 {
		destinations = slices.DeleteFunc(slices.Clone(destinations), func(region string) bool {
			return slices.Contains(except, region)
		})
	}

	t.queueReadMark(c.id, destinations, &logpb.ReadMark{
		Conv:       c.id[:],
		User:       m.GetUser(),
		Upto:       m.GetUpto(),
		Members:    uint32(c.memberCount()),
		DmSettings: m.GetDmSettings(),
		Private:    isPrivate,
	})
}

func readMarkKey(c event.Conv, user string) []byte {
	return convUserKey(tableReadMark, c, user)
}
