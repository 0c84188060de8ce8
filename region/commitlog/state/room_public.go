package state

import (
	"encoding/binary"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Anybody can join a public room, in any region that has a member of it or keeps it while it is empty. Such a join
// rests on the room being public just as other joins rest on a member (decision_grants.go): it is undone if it sorts
// after the event that made the room private. Archiving a room undoes no join: from versionArchivedVisits on, anybody
// can join it to read.
//
// New users join the default rooms, which may be in any shard of any region. So the user's shard lists them as
// newcomers from their registration until package rooms reports that it is done.

// publicBacker is the backer of a join that rests on the room being public, rather than on a user. No user has this
// name.
const publicBacker = "#public"

// ProbePrefix is the name prefix of the users of parley probe, who sign in with tokens. People never see these users.
const ProbePrefix = "parley-probe."

const (
	// A failed attempt to add newcomers is repeated after firstWelcomeDelay, which doubles up to maxWelcomeDelay.
	// Reaching maxWelcomeAttempts takes about a week.
	firstWelcomeDelay  = time.Second
	maxWelcomeDelay    = 10 * time.Minute
	maxWelcomeAttempts = 1000
)

// NotPublic is the refusal for joining a room that is not public. It does not reveal whether the room exists.
func NotPublic() *coded.Error {
	return refuseWith(coded.NotFound, sentence.RoomNotPublic).Refusal
}

// joinPublicRoom adds users to a public room in one event. If one of them may not join, none does.
func (t *txn) joinPublicRoom(id event.Conv, users []*logpb.Member) (Result, error) {
	return t.joinRoomIn(logpb.RoomsQuery_PUBLIC, id, users)
}

// joinDefaultRoom is joinPublicRoom for newcomers. It skips users who are banned, or have left the room since an
// earlier attempt.
func (t *txn) joinDefaultRoom(x *logpb.Joins) (Result, error) {
	id, err := event.ConvFromBytes(x.GetConv())
	if err != nil {
		return refuse(coded.BadRequest, "conv: %v", err), nil
	}
	return t.joinRoomIn(logpb.RoomsQuery_DEFAULT, id, x.GetMembers())
}

func (t *txn) joinRoomIn(scope logpb.RoomsQuery_Scope, id event.Conv, users []*logpb.Member) (Result, error) {
	c, err := t.loadConversation(id)
	if err != nil {
		return Result{}, err
	}
	if isOpen, err := t.admits(c, scope); err != nil || !isOpen {
		return Result{Refusal: NotPublic()}, err
	}

	var joining []event.Member
	var present []string
	for _, member := range uniqueMembers(users) {
		membership, err := t.membership(c, member.User)
		if err != nil {
			return Result{}, err
		}
		ban, err := t.banOn(id, member.User)
		if err != nil {
			return Result{}, err
		}

		isNew := membership == nil && ban == nil
		if isNew || (scope == logpb.RoomsQuery_PUBLIC && (membership == nil || membership.GetLeft())) {
			member.Role = event.RoleMember
			joining = append(joining, member)
		} else if scope == logpb.RoomsQuery_PUBLIC {
			present = append(present, member.User)
		}
	}

	r, err := t.admitVisitors(c, joining)
	if err != nil || r.Refusal != nil || len(present) == 0 {
		return r, err
	}

	if err := t.actAs(c, present[0], logpb.Basis_VISITOR); err != nil {
		return r, err
	}
	return r, t.confirmRole(c, present[0], event.RoleMember, present)
}

// admitVisitors writes the join of the given users to a public room, if there are any.
func (t *txn) admitVisitors(c *conversation, joining []event.Member) (Result, error) {
	if len(joining) == 0 {
		return Result{}, nil
	}
	if isImporting, err := t.isBeingImported(c); err != nil || isImporting {
		return refuseWith(coded.Conflict, sentence.RoomImporting), err
	}

	if err := t.actAs(c, joining[0].User, logpb.Basis_VISITOR); err != nil {
		return Result{}, err
	}
	join := &event.Event{From: joining[0].User, Kind: event.KindJoin, Data: []byte(event.SelfJoin), Members: joining}
	r, err := t.writeMemberEvent(c, join)

	isHeir := func(m event.Member) bool { return m.User == c.successor }
	if err != nil || r.Refusal != nil || !slices.ContainsFunc(joining, isHeir) {
		return r, err
	}
	return r, t.announceLateHeir(c)
}

// admits reports whether this region admits users to a room in a scope. c may be nil.
func (t *txn) admits(c *conversation, scope logpb.RoomsQuery_Scope) (bool, error) {
	isListed, err := t.isInScope(c, scope)
	if !isListed || t.excludesArchived(c, scope) {
		return false, err
	}
	return t.version >= versionKeptRooms || c.membersAt(t.s.region) > 0, err
}

// trackPrivacy is trackMemberEvent for an event that may make a room private.
func (t *txn) trackPrivacy(c *conversation, e *event.Event, source eventSource) error {
	if e.Kind != event.KindSetting || e.Text != event.SettingPrivate {
		return nil
	}
	return t.trackLapse(c, publicBacker, e, source)
}

func newcomerKey(x *logpb.Newcomer) []byte {
	key := binary.BigEndian.AppendUint64([]byte{tableNewcomer}, uint64(x.GetDue()))
	return append(key, x.GetUser()...)
}

// addNewcomer lists a person whom this region has just registered. It skips users whose home it has only learned from
// another region, and all shards but the user's own.
func (t *txn) addNewcomer(u *logpb.UserHome) error {
	isBot, err := t.isBot(u.GetUser())
	if err != nil {
		return err
	}

	isPerson := !isBot && !strings.HasPrefix(u.GetUser(), ProbePrefix)
	isFromElsewhere := u.GetHome() != t.s.region && u.GetMoves() == 0
	if t.version < versionRooms || !t.isShardOf(u.GetUser()) || !isPerson || isFromElsewhere {
		return nil
	}
	x := &logpb.Newcomer{User: u.GetUser(), Home: u.GetHome()}
	return t.put(newcomerKey(x), x)
}

// recordWelcome removes newcomers or, after a failure, sets the time of the next attempt.
func (t *txn) recordWelcome(x *logpb.Newcomers) (Result, error) {
	var errs []error
	for _, n := range x.GetUsers() {
		errs = append(errs, t.delete(newcomerKey(n)))
		if x.GetFailed() && n.GetAttempts() < maxWelcomeAttempts {
			delay := min(firstWelcomeDelay<<min(n.GetAttempts(), 10), maxWelcomeDelay)
			next := &logpb.Newcomer{
				User: n.GetUser(), Home: n.GetHome(), Due: t.now + delay.Milliseconds(), Attempts: n.GetAttempts() + 1,
			}
			errs = append(errs, t.put(newcomerKey(next), next))
		}
	}
	return Result{}, errors.Join(errs...)
}

// Newcomers returns up to MaxJoins users who are due to join the default rooms at the given time, in Unix milliseconds.
func (r Reader) Newcomers(now int64) (due []*logpb.Newcomer, err error) {
	err = r.scan([]byte{tableNewcomer}, newcomerKey(&logpb.Newcomer{Due: now + 1}), func(_, v []byte) (bool, error) {
		x := &logpb.Newcomer{}
		due = append(due, x)
		return len(due) < MaxJoins, x.UnmarshalVT(v)
	})
	return due, err
}
