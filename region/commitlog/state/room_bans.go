package state

import (
	"cmp"
	"errors"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A ban keeps a user and their bots out of a room. It is an event of the room, and the event with the latest stamp
// wins. Administrators' bans are stored separately from owners' bans, so that an owner can never lift an
// administrator's ban, even if the owner's region hasn't received that ban yet.
//
// A region refuses joins by users whom it knows to be banned. If it finds a banned user among the members, as can
// happen after a partition, it evicts that user and everyone they let in (decision_grants.go).

func banKey(conv event.Conv, user string) []byte {
	return append(append([]byte{tableBan}, conv[:]...), user...)
}

func banPlace(x *logpb.BanChange) event.Place {
	return event.Place{Stamp: logpb.ToStamp(x.GetTs(), x.GetN()), Origin: x.GetOrigin()}
}

// ban returns a user's ban state in a room. The result is empty if the user has never been banned or unbanned.
func (r Reader) ban(conv event.Conv, user string) (*logpb.Ban, error) {
	x := &logpb.Ban{}
	_, err := r.get(banKey(conv, user), x)
	return x, err
}

// banOn returns the ban in force on a user or on the creator of a bot, or nil.
func (r Reader) banOn(conv event.Conv, user string) (*logpb.BanChange, error) {
	x, err := r.ban(conv, user)
	if err != nil || x.InForce() != nil {
		return x.InForce(), err
	}

	creator, err := r.CreatorOf(user)
	if err != nil || creator == "" {
		return nil, err
	}
	return r.banOn(conv, creator)
}

// eachBan calls f with the ban of each user whose name sorts after the given name, including lifted bans, until f
// returns false.
func (r Reader) eachBan(conv event.Conv, after string, f func(*logpb.Ban) (more bool)) error {
	return r.scan(append(banKey(conv, after), 0), keyAfter(banKey(conv, "")), func(_, value []byte) (bool, error) {
		x := &logpb.Ban{}
		err := x.UnmarshalVT(value)
		return err == nil && f(x), err
	})
}

func (r Reader) allBans(conv event.Conv) (bans []*logpb.Ban, err error) {
	err = r.eachBan(conv, "", func(x *logpb.Ban) bool {
		bans = append(bans, x)
		return true
	})
	return bans, err
}

// listBans lists the bans in force in a room, by user.
func (r Reader) listBans(q *logpb.ListQuery) (page []*logpb.Listed, err error) {
	conv, err := event.ConvFromBytes(q.GetOf())
	if err != nil {
		return nil, refuse(coded.BadRequest, "conv: %v", err).Refusal
	}

	err = r.eachBan(conv, q.GetAfter(), func(x *logpb.Ban) bool {
		if x.InForce() != nil {
			page = append(page, &logpb.Listed{Key: x.GetUser(), Ban: x})
		}
		return len(page) < int(q.GetLimit())
	})
	return page, err
}

// changeBan bans a user and removes them, or lifts the ban. by is an owner or event.Administrator. Owners can ban only
// current and former members, which bounds the bans of a room.
func (t *txn) changeBan(c *conversation, by, user string, isBanned bool) (Result, error) {
	x, err := t.ban(c.id, user)
	if err != nil {
		return Result{}, err
	}
	membership, err := t.membership(c, user)
	mustRecord, regionsErr := t.mustRecord(c)
	ban := x.InForce()
	isByOwner := by != event.Administrator
	isByAdministrator := ban.GetBy() == event.Administrator

	creator, creatorErr := t.CreatorOf(by)
	switch err := errors.Join(err, regionsErr, creatorErr); {
	case err != nil:
		return Result{}, err
	case !isBanned && ban == nil && x.GetUser() != "": // the ban was lifted
		return Result{}, t.confirm(c, by, event.BanSetting(user, false))
	case !isBanned && ban == nil, isBanned && ban != nil && (isByOwner || isByAdministrator) && !mustRecord:
		return Result{}, nil
	case !isBanned && isByOwner && isByAdministrator:
		return refuseWith(coded.Forbidden, sentence.UserBannedByAdministrator(user)), nil
	case isBanned && (user == by || user == creator):
		return refuseWith(coded.Forbidden, sentence.CannotBanYourself), nil
	case isBanned && isByOwner && membership == nil && ban == nil:
		return refuseWith(coded.NotFound, sentence.UserNeverMember(user)), nil
	}

	r, err := t.writeSetting(c, by, event.BanSetting(user, isBanned))
	if err != nil || r.Refusal != nil || !isBanned {
		return r, err
	}

	var leaving []event.Member
	if membership != nil && !membership.GetLeft() {
		leaving = logpb.ToMembers([]*logpb.Member{membership.GetMember()})
	}
	if _, err := t.removeBots(c, by, []event.Member{{User: user}}); err != nil { // even a non-member's bots
		return r, err
	}
	_, err = t.writeLeave(c, by, leaving)
	return r, err
}

// checkBans refuses a join with a banned user.
func (t *txn) checkBans(c *conversation, joining []event.Member, refusal func(user string) Result) (Result, error) {
	if t.version < versionModeration {
		return Result{}, nil
	}
	for _, m := range joining {
		if ban, err := t.banOn(c.id, m.User); err != nil || ban != nil {
			return refusal(m.User), err
		}
	}
	return Result{}, nil
}

func refuseBannedJoin(string) Result { return refuseWith(coded.Forbidden, sentence.YouAreBanned) }

func refuseBannedAdd(user string) Result {
	return refuseWith(coded.Forbidden, sentence.UserBanned(user))
}

// trackBan applies an event that may impose or lift a ban.
func (t *txn) trackBan(c *conversation, e *event.Event, source eventSource) error {
	user, isBanned := event.ParseBan(e.Text)
	if e.Kind != event.KindSetting || user == "" {
		return nil
	}

	change := &logpb.BanChange{
		Lifted: !isBanned, By: e.From, Ts: e.Stamp.Packed(), N: uint32(e.Stamp.N), Origin: e.Origin, Seq: e.Seq,
	}
	x := &logpb.Ban{User: user}
	if e.From == event.Administrator {
		x.ByAdministrator = change
	}
	if e.From != event.Administrator || !isBanned {
		x.ByOwner = change
	}
	if err := t.mergeBans(c, x); err != nil || !isBanned {
		return err
	}

	if source.isFromOtherThan(t.s.region) {
		t.comparisons = append(t.comparisons, func() error { return t.enforceBan(c, user) })
	}
	return t.trackLapse(c, user, e, source) // the user may join elsewhere, let others in, and leave
}

// mergeBans stores each ban change that is newer than the stored change.
func (t *txn) mergeBans(c *conversation, bans ...*logpb.Ban) error {
	if t.version < versionModeration {
		return nil
	}

	later := func(a, b *logpb.BanChange) *logpb.BanChange {
		if a == nil || (b != nil && banPlace(a).Before(banPlace(b))) {
			return b
		}
		return a
	}

	for _, x := range bans {
		old, err := t.ban(c.id, x.GetUser())
		if err != nil {
			return err
		}
		merged := &logpb.Ban{
			User:            x.GetUser(),
			ByOwner:         later(old.GetByOwner(), x.GetByOwner()),
			ByAdministrator: later(old.GetByAdministrator(), x.GetByAdministrator()),
		}
		if err := t.put(banKey(c.id, x.GetUser()), merged); err != nil {
			return err
		}
	}
	return nil
}

// enforceBans evicts all banned members, after a snapshot from another region.
func (t *txn) enforceBans(c *conversation) error {
	bans, err := t.allBans(c.id)
	for _, x := range bans {
		if err == nil && x.InForce() != nil {
			err = t.enforceBan(c, x.GetUser())
		}
	}
	return err
}

// enforceBan evicts a user and their bots, if they are banned.
func (t *txn) enforceBan(c *conversation, user string) error {
	bots, err := t.botsIn(c, user)
	for _, bot := range bots {
		err = cmp.Or(err, t.evictIfBanned(c, bot.GetMember().GetUser(), nil))
	}
	return cmp.Or(err, t.evictIfBanned(c, user, nil))
}

// compareWithBans evicts the banned users of a join from another region.
func (t *txn) compareWithBans(c *conversation, join *event.Event) (err error) {
	for _, m := range join.Members {
		err = cmp.Or(err, t.evictIfBanned(c, m.User, join))
	}
	return err
}

// evictIfBanned evicts a banned member. join is their join, or nil if the event isn't available. The join stands if its
// region had already seen the ban: that region must also have seen the ban being lifted, and that event is still on its
// way here.
func (t *txn) evictIfBanned(c *conversation, user string, join *event.Event) error {
	ban, err := t.banOn(c.id, user)
	if err != nil || ban == nil {
		return err
	}

	membership, err := t.membership(c, user)
	if err != nil || membership == nil || membership.GetLeft() {
		return err
	}

	joined := membershipPlace(membership)
	l := newLapse(banPlace(ban), event.ID{Origin: ban.GetOrigin(), Seq: ban.GetSeq()}, ban.GetBy())
	if join != nil && knows(join, l) {
		return nil
	}
	if banPlace(ban).Before(joined) {
		l = lapseFrom(l, joined)
	}

	if t.version >= versionDecisions { // the ban itself voids whatever the user has backed
		t.evictions = append(t.evictions, eviction{c: c, user: user, joined: joined, by: l.GetBy()})
		return nil
	}
	return t.evict(c, user, joined, l)
}
