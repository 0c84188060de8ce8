package state

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"
	"strings"

	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// From version 5 on, decision.go replaces the lapses of this file. They remain for the leaves of earlier versions,
// which have no basis.
//
// Whatever a user sets up rests on a token, on an account or on a membership, and ends with it. The state records what
// each thing rests on, and each region ends it when it applies the revocation, deactivation or leave, so all regions
// agree however late they learn of it.
//
//	rests on      what                                           recorded in      ended by
//	a token       push subscriptions, the address for digests    the settings     endDeliveries (notify_deliveries.go)
//	an account    tokens, bots, ownership, and all of the above  Bot.generation   mergeAccount (account.go)
//	a membership  invitations, and members whom a user backs     tableAdmission   this file
//
// A user backs their own bots in a room, and the joins that they made by adding somebody or by an invitation. A leave
// always ends the bots' memberships. It ends a join only if the join sorts after the leave and was written without
// knowing of it, as happens in a partition. What those members backed ends in turn. Each region that finds such a
// member writes an ordinary leave, so clients, databases and regions of earlier versions need to know nothing of this.

// maxEvicted is how many members one leave of writeEvictions names. Their names fit into the text of an event.
const maxEvicted = 200

// eviction is a membership that must end because it has lost its backing.
type eviction struct {
	c      *conversation
	user   string
	joined event.Place // a later membership of the user is not affected
	by     string      // the sender of the leave
}

// userPrefix returns the prefix of the keys of a user in a conversation, in tableAdmission or tableLapse.
func userPrefix(table byte, conv event.Conv, user string) []byte {
	return append(append(append([]byte{table}, conv[:]...), user...), 0)
}

func admissionKey(backer string, join *event.Event) []byte {
	key := appendPlace(userPrefix(tableAdmission, join.Conv, backer), join.Place())
	return binary.BigEndian.AppendUint64(append(key, 0), join.Seq)
}

func lapseKey(conv event.Conv, user string, l *logpb.Lapse) []byte {
	key := appendID(userPrefix(tableLapse, conv, user), event.ID{Origin: l.GetLeaveOrigin(), Seq: l.GetLeaveSeq()})
	return appendPlace(key, lapsePlace(l))
}

func newLapse(since event.Place, leave event.ID, by string) *logpb.Lapse {
	return &logpb.Lapse{
		Ts: since.Stamp.Packed(), N: uint32(since.Stamp.N), Origin: since.Origin,
		LeaveOrigin: leave.Origin, LeaveSeq: leave.Seq, By: by,
	}
}

func lapsePlace(l *logpb.Lapse) event.Place {
	return event.Place{Stamp: logpb.ToStamp(l.GetTs(), l.GetN()), Origin: l.GetOrigin()}
}

// lapseFrom returns a lapse that has the same cause as l, but begins at since.
func lapseFrom(l *logpb.Lapse, since event.Place) *logpb.Lapse {
	return newLapse(since, event.ID{Origin: l.GetLeaveOrigin(), Seq: l.GetLeaveSeq()}, l.GetBy())
}

// knows reports whether a join was written in a region that had seen the leave which caused a lapse.
func knows(join *event.Event, l *logpb.Lapse) bool {
	return join.Before.Get(l.GetLeaveOrigin()) >= l.GetLeaveSeq()
}

// backersOf returns the users on whom a join may rest, without duplicates: its sender or publicBacker, and the creators
// of those who may be bots.
func backersOf(join *event.Event) []string {
	backers := []string{admittedBy(join)}
	for _, m := range join.Members {
		if creator := BotCreator(m.User); creator != "" && !slices.Contains(backers, creator) {
			backers = append(backers, creator)
		}
	}
	return backers
}

// admittedBy returns the backer who admitted the users of a join.
func admittedBy(join *event.Event) string {
	if string(join.Data) == event.SelfJoin {
		return publicBacker
	}
	return join.From
}

// isReturnByOwnBot reports whether a join sent by a bot would bring back the bot's own creator, who has left. former is
// the membership of whoever joins, or nil.
func (t *txn) isReturnByOwnBot(former *logpb.Membership, by string) (bool, error) {
	if t.version < versionGrants || !former.GetLeft() {
		return false, nil
	}
	creator, err := t.CreatorOf(by)
	return former.GetMember().GetUser() == creator, err
}

// trackMemberEvent records what a join rests on, or whose backing a leave ends. An event from another region is
// compared with the events that this region has, in writeEvictions. This region's own events need no comparison,
// because it wrote them with all those events in view. An event from the database or from below the history start was
// compared when it was new. A leave from the database is compared again, with the joins that were written since the
// recovery.
func (t *txn) trackMemberEvent(c *conversation, e *event.Event, source eventSource) error {
	if t.version < versionGrants || c.kind != event.ConvRoom {
		return nil
	}

	if e.Kind == event.KindJoin {
		for _, backer := range backersOf(e) {
			if t.version < versionDecisions {
				if err := t.set(admissionKey(backer, e), nil); err != nil {
					return err
				}
			}
			if source.isFromOtherThan(t.s.region) {
				t.comparisons = append(t.comparisons, func() error { return t.compareWithLapses(c, e, backer) })
			}
		}

		if source.isFromOtherThan(t.s.region) {
			t.comparisons = append(t.comparisons, func() error { return t.compareWithBans(c, e) })
		}
		return nil
	}

	for _, m := range e.Members {
		if err := t.trackLapse(c, m.User, e, source); err != nil {
			return err
		}
	}
	return nil
}

// trackLapse records that an event ends a backer's right to let others in.
func (t *txn) trackLapse(c *conversation, backer string, e *event.Event, source eventSource) error {
	if len(e.Basis) > 0 {
		return nil
	}

	l := newLapse(e.Place(), e.ID(), e.From)
	if !source.isFromOtherThan(t.s.region) && !t.isRestoringConversation() {
		return t.put(lapseKey(c.id, backer, l), l)
	}
	t.comparisons = append(t.comparisons, func() error { return t.addLapse(c, backer, l) })
	return nil
}

func (s eventSource) isFromOtherThan(region string) bool { return s.region != "" && s.region != region }

// compareWithLapses evicts the users whom a join admitted on the authority of a backer who had lost the right to be in
// the room.
func (t *txn) compareWithLapses(c *conversation, join *event.Event, backer string) error {
	var unknown []*logpb.Lapse
	prefix := userPrefix(tableLapse, c.id, backer)
	err := t.scan(prefix, keyAfter(prefix), func(_, value []byte) (bool, error) {
		l := &logpb.Lapse{}
		err := l.UnmarshalVT(value)
		if !knows(join, l) {
			unknown = append(unknown, l)
		}
		return true, err
	})
	if err != nil {
		return err
	}

	for _, l := range unknown {
		if err := cmp.Or(t.undoJoin(c, join, backer, l), t.evictBots(c, backer, l)); err != nil {
			return err
		}
	}
	return nil
}

// addLapse records a lapse, and ends the memberships that the user has backed since. A lapse marks the place in a
// room's events after which a user had no right to be in the room.
func (t *txn) addLapse(c *conversation, user string, l *logpb.Lapse) error {
	key := lapseKey(c.id, user, l)
	if isKnown, err := t.has(key); err != nil || isKnown || c.settings.IsDeleted() {
		return err
	}
	if err := t.put(key, l); err != nil {
		return err
	}

	joins, err := t.joinsBackedBy(c, user, lapsePlace(l))
	if err != nil {
		return err
	}
	for _, join := range joins {
		if err := t.undoJoin(c, join, user, l); err != nil {
			return err
		}
	}
	return t.evictBots(c, user, l)
}

// joinsBackedBy returns the joins that rest on a user, starting at the given place.
func (t *txn) joinsBackedBy(c *conversation, backer string, from event.Place) (joins []*event.Event, err error) {
	prefix := userPrefix(tableAdmission, c.id, backer)
	err = t.scan(appendPlace(bytes.Clone(prefix), from), keyAfter(prefix), func(key, _ []byte) (bool, error) {
		id, err := decodeID(key, len(prefix)+placeBytes)
		if err != nil {
			return false, err
		}
		join, err := t.Event(c.id, id)
		if join != nil { // otherwise it was dropped with the replica, or is being written
			joins = append(joins, join)
		}
		return true, err
	})
	return joins, err
}

// undoJoin evicts the members of a join who rest on a backer, if the join was written during the backer's lapse.
func (t *txn) undoJoin(c *conversation, join *event.Event, backer string, l *logpb.Lapse) error {
	since := lapsePlace(l)
	if !since.Before(join.Place()) || knows(join, l) || (backer == publicBacker && c.settings.IsPublic()) {
		return nil
	}

	current, err := t.membership(c, backer)
	if err != nil {
		return err
	}
	if at := membershipPlace(current); !current.GetLeft() && since.Before(at) && at.Before(join.Place()) {
		return nil // the backer had been let in again
	}

	for _, m := range join.Members {
		creator, err := t.CreatorOf(m.User)
		if err != nil {
			return err
		}
		if admittedBy(join) == backer || creator == backer {
			if err := t.evict(c, m.User, join.Place(), lapseFrom(l, join.Place())); err != nil {
				return err
			}
		}
	}
	return nil
}

// evictBots evicts the bots that had joined before their creator's lapse, if the creator is not in the room. The
// region that wrote the leave did not know of them, or runs an earlier version.
func (t *txn) evictBots(c *conversation, creator string, l *logpb.Lapse) error {
	if current, err := t.membership(c, creator); err != nil || !current.GetLeft() {
		return err
	}

	bots, err := t.botsIn(c, creator)
	if err != nil {
		return err
	}
	for _, bot := range bots {
		if joined := membershipPlace(bot); joined.Before(lapsePlace(l)) {
			if err := t.evict(c, bot.GetMember().GetUser(), joined, l); err != nil {
				return err
			}
		}
	}
	return nil
}

// botsIn returns the memberships of a user's bots that are in a room.
func (t *txn) botsIn(c *conversation, creator string) (bots []*logpb.Membership, err error) {
	prefix := BotUser(creator, "")
	var creatorErr error
	err = t.eachMembership(c.id, prefix, func(m *logpb.Membership) bool {
		user := m.GetMember().GetUser()
		var actual string
		actual, creatorErr = t.CreatorOf(user)
		if !m.GetLeft() && actual == creator {
			bots = append(bots, m)
		}
		return creatorErr == nil && strings.HasPrefix(user, prefix)
	})
	return bots, cmp.Or(err, creatorErr)
}

// undoJoinsAfterDeactivation evicts the users whom a member let in after being deactivated elsewhere. Only the region
// that wrote such a join, or the standby of the member's home if the home wrote it, can be sure that the join did not
// follow a reactivation.
func (t *txn) undoJoinsAfterDeactivation(c *conversation, backer *logpb.Membership, deactivated int64) error {
	user := backer.GetMember().GetUser()
	joins, err := t.joinsBackedBy(c, user, event.Place{Stamp: event.Stamp{Epoch: c.latestStamp.Epoch, TS: deactivated}})
	if err != nil {
		return err
	}

	leave := event.ID{Origin: t.origin(), Seq: c.heads.Get(t.origin()) + 1} // no existing join has seen this ID
	for _, join := range joins {
		from := event.RegionOf(join.Origin)
		isSure := from == t.s.region || (from == backer.GetMember().GetHome() && backer.GetNextHome() == t.s.region)
		for _, m := range join.Members {
			if isSure && join.From == user && m.User != user {
				if err := t.evict(c, m.User, join.Place(), newLapse(join.Place(), leave, user)); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// evict schedules the end of the user's membership that began at joined; the leave is written at the end of the entry.
// It also ends everything that the user has backed during the lapse.
func (t *txn) evict(c *conversation, user string, joined event.Place, l *logpb.Lapse) error {
	t.evictions = append(t.evictions, eviction{c: c, user: user, joined: joined, by: l.GetBy()})
	return t.addLapse(c, user, l)
}

// writeEvictions finds and writes the leaves that the replicated items of an entry call for. It runs after the last
// item, which may be the return of a backer, or the same leave from another region.
func (t *txn) writeEvictions() error {
	for _, compare := range t.comparisons {
		if err := compare(); err != nil {
			return err
		}
	}

	pending := t.evictions
	t.comparisons = nil
	t.evictions = nil
	t.isEvicting = t.version >= versionDecisions
	defer func() { t.isEvicting = false }()

	for len(pending) > 0 {
		c := pending[0].c
		by := pending[0].by
		var members []event.Member
		limit := knob.EvictedMembers.Or(maxEvicted)
		for len(pending) > 0 && pending[0].c == c && pending[0].by == by && len(members) < limit {
			x := pending[0]
			pending = pending[1:]
			m, err := t.membership(c, x.user)
			if err != nil {
				return err
			}
			isNamed := slices.ContainsFunc(members, func(other event.Member) bool { return other.User == x.user })
			if m != nil && !m.GetLeft() && membershipPlace(m) == x.joined && !isNamed {
				members = append(members, logpb.ToMembers([]*logpb.Member{m.GetMember()})...)
			}
		}

		if len(members) > 0 && t.canWriteIn(c) {
			if _, err := t.writeLeave(c, by, members); err != nil {
				return err
			}
		}
	}
	return nil
}

// canWriteIn reports whether this region has an active replica of a room, so that it may write events that nobody has
// requested.
func (t *txn) canWriteIn(c *conversation) bool {
	return c.membersAt(t.s.region) > 0 && len(c.heads) > 0
}

// writeLeave removes members from a room, and hands the room to its successor if they were its last owners. Their bots
// leave first, so that no other region finds a bot without its creator.
func (t *txn) writeLeave(c *conversation, by string, members []event.Member) (Result, error) {
	if t.version >= versionGrants {
		if r, err := t.removeBots(c, by, members); err != nil || r.Refusal != nil {
			return r, err
		}
	}

	r, err := t.changeMembers(c, by, event.KindLeave, members)
	if err != nil {
		return r, err
	}
	return r, t.announceSuccessor(c)
}

// removeBots removes the bots of the given users from a room, except for bots that are themselves listed in creators.
func (t *txn) removeBots(c *conversation, by string, creators []event.Member) (Result, error) {
	var bots []event.Member
	for _, m := range creators {
		found, err := t.botsIn(c, m.User)
		if err != nil {
			return Result{}, err
		}
		for _, bot := range found {
			user := bot.GetMember().GetUser()
			if !slices.ContainsFunc(creators, func(m event.Member) bool { return m.User == user }) {
				bots = append(bots, logpb.ToMembers([]*logpb.Member{bot.GetMember()})...)
			}
		}
	}

	for some := range slices.Chunk(bots, knob.EvictedMembers.Or(maxEvicted)) {
		if r, err := t.changeMembers(c, by, event.KindLeave, some); err != nil || r.Refusal != nil {
			return r, err
		}
	}
	return Result{}, nil
}
