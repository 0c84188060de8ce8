package state

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A built-in account gets its name by a two-phase commit. The registering region reserves the name in every shard of
// every region, or of a majority (see account_sign_up.go), since each spelling of the name hashes to its own shard. A
// shard grants the reservation only if it knows no user with the name, and admits no new user with that name while the
// reservation stands. Creating the login commits the registration, and its claim then replaces the reservations.
//
// A reservation never expires, because the registration may have succeeded behind a partition. It ends with a claim,
// or once the registering region confirms the failure: see accounts.Logins.SettleReservations.

const (
	// maxReservations bounds the reservations of a shard.
	maxReservations = 1000
	// maxClaim bounds the ID of a claim and the handle of a login, in bytes.
	maxClaim = 64
	// peoplePage is the page size of Reader.people.
	peoplePage = 2000
)

// IsClaimed reports whether a login belongs to a built-in account. l may be nil.
func IsClaimed(l *logpb.Login) bool { return len(l.GetClaim()) > 0 }

// ClaimOf returns the part of a login that all shards store.
func ClaimOf(l *logpb.Login) *logpb.Login {
	return &logpb.Login{User: l.GetUser(), Claim: l.GetClaim(), Created: l.GetCreated(), Region: l.GetRegion()}
}

// DeviceSuffix returns the suffix of an account's device IDs. An account can be lost with its region before any other
// region has learned of it. Its tokens must not be valid for the next account with that name.
func DeviceSuffix(claim []byte) string {
	sum := sha256.Sum256(claim)
	return fmt.Sprintf(".%x", sum[:8])
}

// IsDeviceOf reports whether a token ID could belong to a device of the account with the given claim. Earlier releases
// issue IDs without a suffix, and don't say which claim a name has.
func IsDeviceOf(tokenID string, claim []byte) bool {
	isComparable := len(claim) > 0 && strings.Contains(tokenID, ".")
	return IsDeviceID(tokenID) && (!isComparable || strings.HasSuffix(tokenID, DeviceSuffix(claim)))
}

func reservationKey(name string) []byte {
	return append([]byte{tableReservation}, strings.ToLower(name)...)
}

// checkClaim validates the fields that a reservation and a claim have in common.
func checkClaim(user string, claim []byte, region string) error {
	switch {
	case user != strings.ToLower(user) || MayBeBot(user):
		return fmt.Errorf("user %.80q: want a person's name in lowercase", user)
	case len(claim) == 0 || len(claim) > maxClaim:
		return fmt.Errorf("claim: want 1 to %d bytes", maxClaim)
	}
	return cmp.Or(event.CheckUser(user), event.CheckRegion(region))
}

// reservation returns the reservation of a name, ignoring case, or nil.
func (r Reader) reservation(name string) (*logpb.Reservation, error) {
	x := &logpb.Reservation{}
	if found, err := r.get(reservationKey(name), x); !found || err != nil {
		return nil, err
	}
	return x, nil
}

func (r Reader) reservations() (all []*logpb.Reservation, err error) {
	err = r.scan([]byte{tableReservation}, []byte{tableReservation + 1}, func(_, value []byte) (bool, error) {
		x := &logpb.Reservation{}
		all = append(all, x)
		return true, x.UnmarshalVT(value)
	})
	return all, err
}

// isNameTaken reports whether the shard knows a user with the given name, ignoring case. That includes users who have
// never signed in, but whom an operator has bound, deactivated or made an administrator, and the member that a failed
// registration has left in a room before versionSignUp.
func (r Reader) isNameTaken(name string, version uint32) (bool, error) {
	if hasLogin, err := r.hasLoginNamed(name, version); hasLogin || err != nil {
		return true, err
	}

	for _, table := range []byte{tableUserHome, tableProfile, tableBinding, tableAccount} {
		if found, err := r.spellings([]byte{table}, name); len(found) > 0 || err != nil {
			return true, err
		}
	}

	isMember := false
	prefix := joinedPrefix(name)
	err := r.scan(prefix, keyAfter(prefix), func(_, _ []byte) (bool, error) {
		isMember = true
		return false, nil
	})
	return isMember, err
}

// hasLoginNamed reports whether a login occupies a name, ignoring case, by the rules of an entry version.
func (r Reader) hasLoginNamed(name string, version uint32) (bool, error) {
	users, err := r.spellings([]byte{tableLogin}, name)
	if err != nil || version < versionSignOutsByName {
		return len(users) > 0, err
	}

	for _, user := range users {
		if l, err := r.storedLogin(user); err != nil || !isOnlySignedOut(l) {
			return true, err
		}
	}
	return false, nil
}

// people returns the next page of the users who have a login or a profile, sorted by name. Each has only their claim,
// and whether they are deactivated.
//
// It ignores homes. A reconciliation brings them before the logins, so a built-in account could seem to lack its claim.
func (r Reader) people(afterUser string) (page []*logpb.Login, err error) {
	var users []string
	for _, table := range []byte{tableLogin, tableProfile} {
		end := len(users) + peoplePage
		err := r.scanAfter(table, afterUser, func(key, _ []byte) (bool, error) {
			users = append(users, string(key[1:]))
			return len(users) < end, nil
		})
		if err != nil {
			return nil, err
		}
	}
	slices.Sort(users)
	users = slices.Compact(users)

	for _, user := range users[:min(len(users), peoplePage)] {
		l, loginErr := r.storedLogin(user)
		account, accountErr := r.Account(user)
		if err := cmp.Or(loginErr, accountErr); err != nil {
			return nil, err
		}
		page = append(page, &logpb.Login{User: user, Claim: l.GetClaim(), Deactivated: IsDeactivated(account)})
	}
	return page, nil
}

// isNameClaimed reports whether a built-in account has a user's name. If the shard already knows a user with a
// different spelling, that user remains a separate account: they come from a region that was linked after the
// registration.
func (r Reader) isNameClaimed(user string) (bool, error) {
	l, err := r.storedLogin(strings.ToLower(user))
	if err != nil || !IsClaimed(l) || l.GetUser() == user {
		return IsClaimed(l), err
	}
	isKnown, err := r.has(profileKey(user))
	return !isKnown, err
}

// revocationWithClaim is Revocation for a user, and adds whether their name is claimed or reserved.
func (r Reader) revocationWithClaim(q *logpb.Revocation) (*logpb.Revocation, error) {
	x, err := r.Revocation(q)
	if err != nil {
		return nil, err
	}

	reservation, err := r.reservation(q.GetUser()) // first, because a claim may replace it between the two reads
	if err != nil {
		return nil, err
	}
	isClaimed, err := r.isNameClaimed(q.GetUser())
	if err != nil || (!isClaimed && reservation == nil) {
		return x, err
	}

	x = cmp.Or(x, &logpb.Revocation{User: q.GetUser()})
	l, err := r.storedLogin(strings.ToLower(q.GetUser()))
	x.Claimed = isClaimed
	x.Reserved = !isClaimed
	x.Claim = l.GetClaim()
	return x, err
}

// refuseIfReserved returns a refusal while a user's name is reserved.
func (t *txn) refuseIfReserved(user string) (Result, error) {
	if x, err := t.reservation(user); x == nil {
		return Result{}, err
	}
	return refuse(coded.NameReserved, "user %s is being registered", user), nil
}

// refuseIfClaimed returns a refusal if a user's name is claimed or reserved.
func (t *txn) refuseIfClaimed(user string) (Result, error) {
	if isClaimed, err := t.isNameClaimed(user); isClaimed || err != nil {
		return refuse(coded.Conflict, "user %s belongs to a built-in account", user), err
	}
	return t.refuseIfReserved(user)
}

// refuseBinding returns a refusal if single sign-on must not use a user's name.
func (t *txn) refuseBinding(user string) (Result, error) {
	if result, err := t.refuseIfClaimed(user); result.Refusal != nil || err != nil {
		return result, err
	}
	return t.refuseIfUnregistered(user)
}

// refuseNewUser returns a refusal if a user's name is reserved, or is another spelling of a claimed name.
func (t *txn) refuseNewUser(user string) (Result, error) {
	if user == strings.ToLower(user) {
		return t.refuseIfReserved(user)
	}
	return t.refuseIfClaimed(user)
}

// reserveName reserves a name unless it is already in use by a user or another registration.
func (t *txn) reserveName(x *logpb.Reservation) (Result, error) {
	if err := checkClaim(x.GetUser(), x.GetClaim(), x.GetRegion()); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}

	if isTaken, err := t.isNameTaken(x.GetUser(), t.version); isTaken || err != nil {
		return refuse(coded.Conflict, "user %s exists", x.GetUser()), err
	}
	old, err := t.reservation(x.GetUser())
	if err != nil || bytes.Equal(old.GetClaim(), x.GetClaim()) {
		return Result{}, err
	}
	all, err := t.reservations()
	if old != nil || len(all) >= maxReservations || err != nil {
		return refuse(coded.NameReserved, "user %s or too many others are being registered", x.GetUser()), err
	}

	x = &logpb.Reservation{User: x.GetUser(), Claim: x.GetClaim(), Region: x.GetRegion(), Since: t.now}
	return Result{}, t.put(reservationKey(x.GetUser()), x)
}

// releaseName removes a reservation. In the user's shard of the registering region, that makes the registration fail.
func (t *txn) releaseName(x *logpb.Reservation) (Result, error) {
	old, err := t.reservation(x.GetUser())
	if old == nil || !bytes.Equal(old.GetClaim(), x.GetClaim()) {
		return Result{}, err
	}
	return Result{}, t.delete(reservationKey(x.GetUser()))
}

// enforceClaim ends the reservation of a name that is now claimed, and the sessions of other tokens with that name.
// Such sessions exist only if the region lacked the reservation, as after a recovery.
func (t *txn) enforceClaim(user string) error {
	reservation, err := t.reservation(user)
	switch {
	case err != nil:
		return err
	case reservation != nil:
		return t.delete(reservationKey(user))
	case !t.isShardOf(user):
		return nil
	}
	return t.addRow(&RecordChanged{&logpb.Revocation{User: user, Claimed: true}}, t.s.region)
}
