package state

import (
	"cmp"
	"errors"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// registerUser records a user's home region. A registered user keeps their home. A record with one move is sent to all
// regions: it was created while some regions were unreachable.
func (t *txn) registerUser(u *logpb.UserHome) (Result, error) {
	if err := cmp.Or(event.CheckUser(u.GetUser()), event.CheckRegion(u.GetHome())); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}

	known, err := t.UserHome(u.GetUser())
	if err != nil || known.GetHome() != "" {
		return Result{Home: known.GetHome()}, err
	}

	if result, err := t.refuseNewUser(u.GetUser()); result.Refusal != nil || err != nil {
		return result, err
	}
	isNew := !u.GetExisting()
	if result, err := t.refuseIfUnregistered(u.GetUser()); (isNew && result.Refusal != nil) || err != nil {
		return result, err
	}

	u = &logpb.UserHome{User: u.GetUser(), Home: u.GetHome(), NextHome: u.GetNextHome(), Moves: u.GetMoves()}
	if next := t.s.meta.GetNewUsersHome(); next != "" && u.GetHome() == t.s.region {
		u = &logpb.UserHome{User: u.GetUser(), Home: next, Moves: 1}
	}
	if isNew {
		if err := t.addNewcomer(u); err != nil {
			return Result{}, err
		}
	}

	if t.version >= versionStandby && u.GetMoves() == 1 {
		if err := checkUserHome(u); err != nil {
			return refuse(coded.BadRequest, "%v", err), nil
		}
		return Result{Home: u.GetHome()}, errors.Join(t.applyUserHome(u), t.addUserName(u))
	}

	u = &logpb.UserHome{User: u.GetUser(), Home: u.GetHome()}
	if err := t.put(userHomeKey(u.GetUser()), u); err != nil {
		return Result{}, err
	}
	return Result{Home: u.GetHome()}, errors.Join(t.addRow(&RecordChanged{u}), t.addUserName(u))
}

// setNewUsersHome sets the home of users who would otherwise be registered with this region. If home is this region,
// they are registered with this region again.
func (t *txn) setNewUsersHome(home string) (Result, error) {
	if err := event.CheckRegion(home); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}
	if home == t.s.region {
		home = ""
	}
	t.s.meta.NewUsersHome = home
	return Result{}, nil
}

// takeOverUser makes this region the home of a user whose home region was removed.
func (t *txn) takeOverUser(u *logpb.UserHome) (Result, error) {
	if err := checkUserHome(u); err != nil || u.GetHome() != t.s.region {
		return refuse(coded.BadRequest, "take over: want a user with this region as home: %v", err), nil
	}
	known, err := t.UserHome(u.GetUser())
	if err == nil && isNewerHome(u, known) {
		err = t.applyUserHome(u)
	}
	return Result{}, err
}

func checkUserHome(u *logpb.UserHome) error {
	err := cmp.Or(event.CheckUser(u.GetUser()), event.CheckRegion(u.GetHome()))
	if err == nil && u.GetNextHome() != "" {
		err = event.CheckRegion(u.GetNextHome())
	}
	return err
}

// isNewerHome reports whether a is later than b. If logs were lost, two records may have the same number of moves; all
// regions then select the same record.
func isNewerHome(a, b *logpb.UserHome) bool {
	return cmp.Or(cmp.Compare(a.GetMoves(), b.GetMoves()), cmp.Compare(a.GetHome(), b.GetHome()),
		cmp.Compare(a.GetNextHome(), b.GetNextHome())) > 0
}

// audienceOfHome returns everyone for the home of a user who has moved. A first home concerns only its own log.
func audienceOfHome(u *logpb.UserHome) Audience { return Audience{IsAll: u.GetMoves() > 0} }

// mergeUserHome applies a user's home, unless the stored one is later.
func (t *txn) mergeUserHome(u *logpb.UserHome, destinations ...string) error {
	if old, err := t.UserHome(u.GetUser()); err != nil || !isNewerHome(u, old) {
		return err
	}
	return t.applyUserHome(u, destinations...)
}

// UserHome returns a user's home and moves. Home is "" for an unknown user.
func (r Reader) UserHome(user string) (*logpb.UserHome, error) {
	u := &logpb.UserHome{}
	_, err := r.get(userHomeKey(user), u)
	return u, err
}

// UserHomes returns at most limit users after afterUser whose home is this region or who have moved, sorted by name.
func (r Reader) UserHomes(afterUser string, limit int) (all []*logpb.UserHome, err error) {
	err = r.scan(append(userHomeKey(afterUser), 0), []byte{tableUserHome + 1}, func(_, value []byte) (bool, error) {
		u := &logpb.UserHome{}
		if err := u.UnmarshalVT(value); err != nil {
			return false, err
		}
		if u.GetHome() == r.region || u.GetMoves() > 0 {
			all = append(all, u)
		}
		return len(all) < limit, nil
	})
	return all, err
}

// UsersWithoutHome reads up to limit profiles after afterUser, and returns the users whose home is unknown, unless they
// were erased. last is the afterUser of the next page, or "" at the end.
func (r Reader) UsersWithoutHome(afterUser string, limit int) (users []string, last string, err error) {
	read := 0
	err = r.scanAfter(tableProfile, afterUser, func(_, value []byte) (bool, error) {
		var x logpb.Profile
		if err := x.UnmarshalVT(value); err != nil {
			return false, err
		}

		hasHome, err := r.has(userHomeKey(x.GetUser()))
		if !hasHome && len(x.GetWords()) > 0 {
			users = append(users, x.GetUser())
		}

		read++
		if read == limit {
			last = x.GetUser()
		}
		return read < limit, err
	})
	return users, last, err
}

// Home returns a user's home region, or "" for an unknown user.
func (r Reader) Home(user string) (string, error) {
	var p logpb.UserHome
	_, err := r.get(userHomeKey(user), &p)
	return p.GetHome(), err
}

func userHomeKey(user string) []byte { return append([]byte{tableUserHome}, user...) }
