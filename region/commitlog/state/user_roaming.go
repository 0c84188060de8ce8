package state

import (
	"cmp"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Once a user roams, their shard in their home region records on which days they were connected through which region.
// Visits arrive with the Seen commands that nodes write anyway. Like last-seen times, visits have no rows and stay in
// the region: a standby records nothing, and a new home starts from scratch. The new home gets only the trail of an
// automatic move, which it keeps until the next move, so that the user can return.

const (
	// DaysPerPeriod divides the period over which homes follow users. A day is 24 hours if the period is a week.
	DaysPerPeriod = 7
	// RestDays is how long a region remembers that a user has moved there.
	RestDays = 4 * DaysPerPeriod
	// keptDays is how many days before the current one keep their visits.
	keptDays = DaysPerPeriod + 1
	// maxVisits bounds the visits of a user. A user who reaches this limit connects through too many regions to be
	// moved.
	maxVisits = 64
	// Diverted precedes a region in Seen.via if the connection doesn't show that the user lives there.
	Diverted = "?"
	// NoVisit replaces the region in Seen.via if the connection says nothing about where the user lives. All versions
	// skip it, because no region has such a name.
	NoVisit = "-"
	// maxFormerHomes bounds a trail.
	maxFormerHomes = 32
)

func roamingKey(user string) []byte { return append([]byte{tableRoaming}, user...) }

// addVisits records the visits in a Seen command.
func (t *txn) addVisits(x *logpb.Seen, isDeactivated map[string]bool) error {
	length := x.GetDayLength()
	if t.version < versionRoaming || length <= 0 {
		return nil
	}
	known, err := t.roamingOf(x.GetUsers())
	if err != nil {
		return err
	}

	today := t.now - t.now%length
	for i, user := range x.GetUsers() {
		via := t.s.region
		isDiverted := false
		if i < len(x.GetVia()) {
			via, isDiverted = strings.CutPrefix(x.GetVia()[i], Diverted)
		}
		if via == t.s.region && len(known[user].GetVisits()) == 0 {
			continue
		}
		if isDiverted && x.GetIsCalm() && t.version >= versionResumedVisits {
			isDiverted = !wasLastThrough(known[user], via)
		}

		isSame := func(v *logpb.Visit) bool { return v.GetRegion() == via && v.GetDay() == today }
		isRepeated := func(v *logpb.Visit) bool { return isSame(v) && (isDiverted || !v.GetIsDiverted()) }
		if isDeactivated[user] || event.CheckRegion(via) != nil ||
			slices.ContainsFunc(known[user].GetVisits(), isRepeated) {
			continue
		}

		home, err := t.Home(user)
		if err != nil {
			return err
		}
		if home != t.s.region {
			continue
		}

		r := unexpired(known[user], home, t.now, length)
		visit := &logpb.Visit{Region: via, Day: today, IsDiverted: isDiverted}
		r.Visits = append(slices.DeleteFunc(r.Visits, isSame), visit)
		r.Since = cmp.Or(r.GetSince(), today)
		r.Visits = r.Visits[max(0, len(r.Visits)-maxVisits):]
		known[user] = unexpired(r, home, t.now, length) // a visit to the home doesn't start tracking
		if err := t.putRoaming(user, known[user]); err != nil {
			return err
		}
	}
	return nil
}

// wasLastThrough reports whether a user was connected through a region on the day of their latest visit that wasn't
// diverted. If so, their current connection through that region isn't the result of an outage.
func wasLastThrough(r *logpb.Roaming, region string) bool {
	var here, elsewhere int64 // the latest day with a visit to region, and to any other region
	for _, v := range r.GetVisits() {
		switch {
		case v.GetIsDiverted():
		case v.GetRegion() == region:
			here = max(here, v.GetDay())
		default:
			elsewhere = max(elsewhere, v.GetDay())
		}
	}
	return here > 0 && here >= elsewhere
}

// unexpired returns the part of r that is still needed. All visits are dropped once the last visit to a region other
// than home expires. They are also dropped if any is in the future: a clock was wrong, so none of them can be trusted.
func unexpired(r *logpb.Roaming, home string, now, dayLength int64) *logpb.Roaming {
	kept := &logpb.Roaming{Trail: r.GetTrail()}
	today := now - now%dayLength
	if now-r.GetArrived() < RestDays*dayLength {
		kept.Arrived = min(r.GetArrived(), now)
	}

	isOld := func(v *logpb.Visit) bool { return v.GetDay() < today-keptDays*dayLength }
	isAway := func(v *logpb.Visit) bool { return v.GetRegion() != home }
	isAhead := func(v *logpb.Visit) bool { return v.GetDay() > today+dayLength }
	visits := slices.DeleteFunc(slices.Clone(r.GetVisits()), isOld)
	if slices.ContainsFunc(visits, isAway) && !slices.ContainsFunc(visits, isAhead) {
		kept.Visits = visits
		kept.Since = r.GetSince()
	}
	return kept
}

// HasExpired reports whether ExpireRoaming would remove all of a user's visits, or the time of their arrival.
// Individual visits are removed when the next visit is added.
func HasExpired(x *logpb.Roamer, now, dayLength int64) bool {
	r := x.GetRoaming()
	kept := unexpired(x.GetRoaming(), x.GetHome(), now, dayLength)
	hasRested := r.GetArrived() != 0 && kept.GetArrived() == 0
	return len(kept.GetVisits()) == 0 && (len(r.GetVisits()) > 0 || hasRested)
}

// expireRoaming removes expired data from the given users' roaming state.
func (t *txn) expireRoaming(x *logpb.ExpireRoaming) (Result, error) {
	if len(x.GetUsers()) > MaxSeen || x.GetDayLength() <= 0 {
		return refuse(coded.BadRequest, "expire roaming: want at most %d users, and the length of a day", MaxSeen), nil
	}

	known, err := t.roamingOf(x.GetUsers())
	for _, user := range x.GetUsers() {
		if err == nil && known[user] != nil {
			err = t.putRoaming(user, unexpired(known[user], t.s.region, t.now, x.GetDayLength()))
		}
	}
	return Result{}, err
}

// eraseRoaming removes a user's roaming state.
func (t *txn) eraseRoaming(user string) error {
	if t.version < versionRoaming {
		return nil
	}
	t.recordDeletion() // earlier Raft entries also contain the visits, even if the roaming state has expired
	return t.delete(roamingKey(user))
}

// restartRoaming drops the visits of a user whose home changes from old to u. Their new home records the time, and
// the trail of an automatic move.
func (t *txn) restartRoaming(old, u *logpb.UserHome) error {
	if t.version < versionRoaming || old.GetHome() == "" || old.GetHome() == u.GetHome() || !t.isShardOf(u.GetUser()) {
		return nil
	}
	if u.GetHome() != t.s.region {
		return t.delete(roamingKey(u.GetUser()))
	}

	r := &logpb.Roaming{Arrived: t.now}
	if former := u.GetTrail().GetFormerHomes(); len(former) > 0 && t.version >= versionTrails {
		// The user may have been erased during the move, and nothing would erase the trail again.
		if isDeactivated, err := t.isDeactivated(u.GetUser()); err != nil || isDeactivated {
			return err
		}
		r.Trail = &logpb.Trail{
			FormerHomes:   former[max(0, len(former)-maxFormerHomes):],
			IsEarlyReturn: u.GetTrail().GetIsEarlyReturn(),
		}
	}
	return t.putRoaming(u.GetUser(), r)
}

// withoutTrail returns a user's home as all regions store it. The trail is stored only in the user's Roaming state,
// where an erasure can remove it.
func (t *txn) withoutTrail(u *logpb.UserHome) *logpb.UserHome {
	if u.GetTrail() == nil || t.version < versionTrails {
		return u
	}
	stored := proto.CloneOf(u)
	stored.Trail = nil
	return stored
}

// putRoaming stores a user's roaming state, or removes it if it is empty.
func (t *txn) putRoaming(user string, r *logpb.Roaming) error {
	if r.SizeVT() == 0 {
		return t.delete(roamingKey(user))
	}
	return t.put(roamingKey(user), r)
}

// roamingOf returns the roaming state of each given user who has any.
func (r Reader) roamingOf(users []string) (map[string]*logpb.Roaming, error) {
	found := make(map[string]*logpb.Roaming)
	err := r.getForUsers([]byte{tableRoaming}, users, func(user string, value []byte) error {
		found[user] = &logpb.Roaming{}
		return found[user].UnmarshalVT(value)
	})
	return found, err
}

// Roamers returns the user whom a query names, or else a page of the users who have roaming state, sorted by name.
func (r Reader) Roamers(q *logpb.RoamersQuery) (page []*logpb.Roamer, err error) {
	users := []string{q.GetUser()}
	if q.GetUser() == "" {
		users = nil
		err = r.scanAfter(tableRoaming, q.GetAfter(), func(key, _ []byte) (bool, error) {
			users = append(users, string(key[1:]))
			return len(users) < min(int(q.GetLimit()), MaxSeen), nil
		})
	}

	for _, user := range users {
		x, userErr := r.roamer(user)
		page = append(page, x)
		err = cmp.Or(err, userErr)
	}
	return page, err
}

// roamer returns everything that determines whether a user's home follows them.
func (r Reader) roamer(user string) (*logpb.Roamer, error) {
	x := &logpb.Roamer{User: user, Roaming: &logpb.Roaming{}}
	exemption := &logpb.HomeExemption{}
	_, roamingErr := r.get(roamingKey(user), x.Roaming)
	_, exemptionErr := r.get(exemptionKey(user), exemption)
	u, homeErr := r.UserHome(user)
	isMoving, movingErr := r.IsMoving(user)
	isDeactivated, accountErr := r.isDeactivated(user)
	isBot, botErr := r.isBot(user)

	x.Home = u.GetHome()
	x.IsExempt = exemption.GetIsExempt()
	x.IsDeactivated = isDeactivated
	x.IsBot = isBot
	if isMoving {
		x.MovingTo = cmp.Or(u.GetNextHome(), u.GetHome())
	}
	return x, cmp.Or(roamingErr, exemptionErr, homeErr, movingErr, accountErr, botErr)
}
