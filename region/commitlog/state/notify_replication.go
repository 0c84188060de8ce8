package state

import (
	"cmp"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// The notices of a user are in all regions that may serve the user: their home region, and their standby or the region
// to which they move. The region that serves the user changes them, and sends each change to the other region. No
// matter why the first region stops serving the user, the other region knows what the user has been notified of, and
// what remains to be done.
//
// While the regions cannot reach each other, both may change a notice. mergeNotice combines the two.

// homesOf returns the homes of the users in x. The home of a user without a record in this shard is this region.
func (t *txn) homesOf(x *logpb.Notices) (map[string]*logpb.UserHome, error) {
	homes := make(map[string]*logpb.UserHome)
	for n := range eachNotice(x) {
		for _, user := range append([]string{n.GetUser()}, n.GetOthers()...) {
			homes[user] = &logpb.UserHome{Home: t.s.region}
		}
	}

	names := slices.Collect(maps.Keys(homes))
	return homes, t.getForUsers([]byte{tableUserHome}, names, func(user string, value []byte) error {
		homes[user] = &logpb.UserHome{}
		return homes[user].UnmarshalVT(value)
	})
}

// mayServe reports whether a region serves a user, or may have to.
func mayServe(region string, u *logpb.UserHome) bool {
	return region == u.GetHome() || region == u.GetNextHome()
}

// noticesIn returns the changes for the users whom a region may serve.
func noticesIn(region string, x *logpb.Notices, homes map[string]*logpb.UserHome) *logpb.Notices {
	selectFrom := func(all []*logpb.Notice) (selected []*logpb.Notice) {
		for _, n := range all {
			users := slices.DeleteFunc(append([]string{n.GetUser()}, n.GetOthers()...), func(user string) bool {
				return !mayServe(region, homes[user])
			})
			if len(users) > 0 {
				n = noticeOf(users[0], n)
				n.Others = users[1:]
				selected = append(selected, n)
			}
		}
		return selected
	}

	return &logpb.Notices{
		Put:    selectFrom(x.GetPut()),
		Remove: selectFrom(x.GetRemove()),
		Add:    selectFrom(x.GetAdd()),
		Mailed: selectFrom(x.GetMailed()),
	}
}

// sendNotices sends changes to the other regions that may serve their users. It leaves out notices that are held: the
// other region has them, or learns of their messages from the region where those messages were written.
func (t *txn) sendNotices(x *logpb.Notices, homes map[string]*logpb.UserHome) error {
	x = &logpb.Notices{
		Put:    slices.DeleteFunc(slices.Clone(x.GetPut()), (*logpb.Notice).GetHeld),
		Remove: x.GetRemove(),
		Add:    x.GetAdd(),
		Mailed: x.GetMailed(),
	}

	regions := make(map[string]struct{})
	for _, u := range homes {
		regions[u.GetHome()] = struct{}{}
		regions[u.GetNextHome()] = struct{}{}
	}
	delete(regions, "")
	delete(regions, t.s.region)

	for _, region := range slices.Sorted(maps.Keys(regions)) {
		if err := t.addNoticesRow(noticesIn(region, x, homes), region); err != nil {
			return err
		}
	}
	return nil
}

// moveNotices sends a user's notices to the regions that may serve the user from now on, and deletes them here if this
// region can no longer serve the user.
func (t *txn) moveNotices(old, u *logpb.UserHome) error {
	notices, err := t.NoticesOf(u.GetUser())
	if err != nil || len(notices) == 0 {
		return err
	}

	formerHome := cmp.Or(old.GetHome(), t.s.region)
	// Normally the former home sends the notices. If that region was lost, the former next home sends them.
	isSender := formerHome == t.s.region || (old.GetNextHome() == t.s.region && !mayServe(formerHome, u))
	for _, region := range []string{u.GetHome(), u.GetNextHome()} {
		if isSender && region != "" && region != t.s.region && region != formerHome && region != old.GetNextHome() {
			if err := t.addNoticesRow(&logpb.Notices{Put: notices}, region); err != nil {
				return err
			}
		}
	}

	for _, n := range notices {
		if err := t.deleteNotice(n); err != nil {
			return err
		}
		if mayServe(t.s.region, u) {
			n = noticeOf(n.GetUser(), n)
			n.Home = u.GetHome()
			if err := t.putNotice(n); err != nil {
				return err
			}
		}
	}
	return nil
}

// planNotices plans to apply changes from another region.
func (p *itemPlan) planNotices(x *logpb.Notices) *coded.Error {
	if err := checkNotices(x); err != nil {
		return refuse(coded.BadRequest, "%v", err).Refusal
	}

	x = p.t.supportedNotices(x)
	p.add(func() error {
		homes, err := p.t.homesOf(x)
		if err != nil {
			return err
		}
		if err := p.t.doubtSurvivors(x); err != nil {
			return err
		}
		return p.t.writeNotices(x, homes, p.t.mergeNotice)
	})
	return nil
}

// mergeNotice stores a notice from another region. A notification that one of the two regions has planned is dropped if
// the other region has notified the user of the same message.
func (t *txn) mergeNotice(n *logpb.Notice) error {
	old := &logpb.Notice{}
	if _, err := t.get(noticeKey(n), old); err != nil {
		return err
	}

	switch {
	case n.GetDue() == 0 && old.GetDue() > 0 && !wasNotifiedOf(n, old.GetLatest()):
		n.Due = old.GetDue()
		n.Devices = old.GetDevices()
		n.Attempts = old.GetAttempts()
		n.Latest = old.GetLatest()
		n.Held = old.GetHeld()
	case n.GetDue() > 0 && old.GetDue() == 0 && wasNotifiedOf(old, n.GetLatest()) && !wasNotifiedOf(n, n.GetLatest()):
		n.Due = 0
		n.Devices = nil
		n.Attempts = 0
		n.Held = false
	default:
		n.Held = false // the hold applied only in the other region
	}

	n.Shown = mergeShown(old, n)
	n.Notified = logpb.FromCursor(logpb.ToCursor(n.GetNotified()).Max(logpb.ToCursor(old.GetNotified())))
	n.Mailed = logpb.FromCursor(logpb.ToCursor(n.GetMailed()).Max(logpb.ToCursor(old.GetMailed())))
	if n.GetHome() == t.s.region && !proto.Equal(n.GetShown(), old.GetShown()) { // the other region may have known less
		if err := t.requestReviews(n.GetUser()); err != nil {
			return err
		}
	}
	return t.putNotice(n)
}

// decodeNotice is the recordDecoder of notices.
func (Reader) decodeNotice(_, value []byte) (ReplicatedRecord, error) {
	n := &logpb.Notice{}
	return &logpb.Notices{Put: []*logpb.Notice{n}}, n.UnmarshalVT(value)
}

func noticeKeys(x *logpb.Notices) (keys [][]byte) {
	for n := range eachNotice(x) {
		keys = append(keys, noticeKey(n))
	}
	return keys
}

// audienceOfNotices returns the audience of the first notice. That is enough, because a region may serve either the
// users of all the notices or none of them: see noticesIn.
func audienceOfNotices(x *logpb.Notices) Audience {
	for n := range eachNotice(x) {
		return Audience{User: n.GetUser()}
	}
	return Audience{}
}
