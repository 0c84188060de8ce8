package state

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A login holds the credentials, one-time links, devices and role of a user. Every region stores all logins, so they do
// not depend on a user's home, and a recovered region gets back the changes that it has lost.

// TermAdministrator finds the logins of administrators.
const TermAdministrator = "administrator"

// HandleTerm returns the term that finds the login with a handle.
func HandleTerm(handle []byte) string { return fmt.Sprintf("handle:%x", handle) }

// EmailTerm returns the term that finds the logins with the given email address, ignoring case.
func EmailTerm(address string) string { return "email:" + strings.ToLower(address) }

func loginKey(user string) []byte { return append([]byte{tableLogin}, user...) }

func loginTermKey(term, user string) []byte {
	hash := sha256.Sum256([]byte(term))
	return slices.Concat([]byte{tableLoginTerm}, hash[:], []byte(user))
}

// loginTerms returns the terms that find a login.
func loginTerms(l *logpb.Login) (terms []string) {
	if len(l.GetHandle()) > 0 {
		terms = append(terms, HandleTerm(l.GetHandle()))
	}
	if f := LoginField(l, FieldEmail); f != nil {
		terms = append(terms, EmailTerm(f.GetAddress()))
	}
	if LoginField(l, FieldAdministrator) != nil {
		terms = append(terms, TermAdministrator)
	}
	for _, f := range LoginFields(l, FieldImported) {
		terms = append(terms, f.GetName())
	}
	return terms
}

func errNotPerson(user string) error { return fmt.Errorf("user %.80q: want a person, not a bot", user) }

// checkLogin validates a login. Whether it belongs to a person was checked by the command that created it.
func (t *txn) checkLogin(l *logpb.Login) error {
	switch {
	case len(l.GetHandle()) > maxClaim:
		return fmt.Errorf("handle: want up to %d bytes", maxClaim)
	case MayBeBot(l.GetUser()) && t.version < versionPeople:
		return errNotPerson(l.GetUser())
	case IsClaimed(l):
		return cmp.Or(checkClaim(l.GetUser(), l.GetClaim(), l.GetRegion()), checkLoginFields(l.GetFields()))
	}
	return cmp.Or(event.CheckUser(l.GetUser()), checkLoginFields(l.GetFields()))
}

// storedLogin returns a user's login as it is stored. If there is none, only User is set.
func (r Reader) storedLogin(user string) (*logpb.Login, error) {
	l := &logpb.Login{User: user}
	_, err := r.get(loginKey(user), l)
	return l, err
}

// currentLogin returns a user's login without the fields that have ended. Fields that have merely expired are still
// included.
func (r Reader) currentLogin(user string) (*logpb.Login, error) {
	l, err := r.storedLogin(user)
	if err != nil {
		return nil, err
	}
	account, err := r.Account(user)
	if err != nil {
		return nil, err
	}

	if _, err := r.dropEndedFields(l, account); err != nil {
		return nil, err
	}

	l.Deactivated = IsDeactivated(account)
	if l.GetDeactivated() {
		l.Fields = slices.DeleteFunc(l.Fields, isGrant) // later grants stay stored: a reactivation may be on its way
	}
	if HasLostRole(account) { // the role stays stored: the verdict may change
		l.Fields = slices.DeleteFunc(l.Fields, func(f *logpb.LoginField) bool {
			return f.GetName() == FieldAdministrator && !f.GetRemoved()
		})
	}

	l.Home, err = r.Home(user)
	return l, err
}

// Logins answers a query. For a user without a login, it returns a login with no claim and no fields.
func (r Reader) Logins(q *logpb.LoginsQuery) (found *logpb.Logins, err error) {
	found = &logpb.Logins{}
	var users []string
	switch {
	case q.GetReservations():
		found.Reservations, err = r.reservations()
	case q.GetName() != "":
		var meta *logpb.Meta
		if meta, err = r.Meta(); err != nil {
			return nil, err
		}
		found.Taken, err = r.isNameTaken(q.GetName(), meta.GetVersion())
	case q.GetUnregistered() != "":
		found.Unregistered, err = r.isUnregistered(q.GetUnregistered())
	case q.PeopleAfter != nil:
		found.Logins, err = r.people(q.GetPeopleAfter())
	case q.GetTerm() != "":
		prefix := loginTermKey(q.GetTerm(), "")
		err = r.scan(prefix, keyAfter(prefix), func(key, _ []byte) (bool, error) {
			users = append(users, string(key[len(prefix):]))
			return true, nil
		})
	default:
		users = []string{q.GetUser()}
	}

	for _, user := range users {
		l, err := r.currentLogin(user)
		if err != nil {
			return nil, err
		}
		if q.GetTerm() == "" || slices.Contains(loginTerms(l), q.GetTerm()) {
			found.Logins = append(found.Logins, l)
		}
	}
	return found, err
}

// changeLogin creates or changes a login at the request of this region.
func (t *txn) changeLogin(c *logpb.LoginChange) (Result, error) {
	if err := t.checkLogin(&logpb.Login{User: c.GetUser(), Handle: c.GetHandle(), Fields: c.GetSet()}); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}
	if isBot, err := t.isBot(c.GetUser()); err != nil {
		return Result{}, err
	} else if isBot {
		return refuse(coded.BadRequest, "%v", errNotPerson(c.GetUser())), nil
	}

	l, err := t.currentLogin(c.GetUser())
	if err != nil {
		return Result{}, err
	}

	x, err := t.reservation(c.GetUser())
	isReserver := x.GetRegion() == t.s.region && x.GetUser() == c.GetUser() && bytes.Equal(x.GetClaim(), c.GetClaim())
	switch creates := len(c.GetHandle()) > 0; {
	case err != nil:
		return Result{}, err
	case creates && isReserver:
		l.Claim = c.GetClaim()
		l.Created = t.now
		l.Region = t.s.region
		l.Handle = c.GetHandle()
	case creates && !IsClaimed(l), x != nil:
		return refuse(coded.NameReserved, "user %s is not reserved for this change", c.GetUser()), nil
	}

	if result := t.refuseLoginChange(l, c); result.Refusal != nil {
		return result, nil
	}
	return t.writeLoginChange(l, c)
}

// writeLoginChange applies a change to the user's current login, and stores the result.
func (t *txn) writeLoginChange(l *logpb.Login, c *logpb.LoginChange) (Result, error) {
	account, err := t.Account(c.GetUser())
	if err != nil {
		return Result{}, err
	}
	warrant, refusal, err := t.administratorWarrant(c.GetAdministrator())
	if err != nil || refusal != nil {
		return Result{Refusal: refusal}, err
	}

	stamp := max(t.now, LatestLoginStamp(l)+1, account.GetDeactivated()+1)
	applyLoginChange(l, c, stamp)
	t.trackLinks(l, stamp, account, warrant)
	if result, err := t.trackDevices(l, c, stamp); err != nil || result.Refusal != nil {
		return result, err
	}
	if len(l.GetFields()) > maxLoginFields {
		return refuse(coded.BadRequest, "login: want up to %d fields", maxLoginFields), nil
	}

	if c.GetSignsOut() {
		if err := t.announceSignOut(l.GetUser(), stamp); err != nil {
			return Result{}, err
		}
	}
	return Result{}, t.mergeLogin(l)
}

// refuseLoginChange returns a refusal unless the conditions of a change hold.
func (t *txn) refuseLoginChange(l *logpb.Login, c *logpb.LoginChange) Result {
	switch {
	case len(c.GetClaim()) > 0 && !bytes.Equal(c.GetClaim(), l.GetClaim()):
		return refuse(coded.NotFound, "user %s has no built-in account", c.GetUser())
	case c.GetAtHome() && cmp.Or(l.GetHome(), l.GetRegion()) != t.s.region:
		return refuse(coded.Moved, "only the home region of %s changes their credentials", c.GetUser())
	}

	for _, f := range c.GetExpect() {
		if LoginField(l, f.GetName()).GetStamp() != f.GetStamp() {
			return refuse(coded.Conflict, "the login of %s has changed", c.GetUser())
		}
	}

	isAdded := func(f *logpb.LoginField) bool { return !f.GetRemoved() }
	if l.GetDeactivated() && slices.ContainsFunc(c.GetSet(), isAdded) {
		return refuseDeactivated(c.GetUser())
	}
	return Result{}
}

// mergeLoginCopy merges a login that a node has read in another shard or region.
func (t *txn) mergeLoginCopy(l *logpb.Login) (Result, error) {
	if err := t.checkLogin(l); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}
	return Result{}, t.mergeLogin(l)
}

// planLogin plans to apply a login from another region.
func (p *itemPlan) planLogin(l *logpb.Login) *coded.Error {
	return mergedBy(p.t.checkLogin, (*txn).mergeLogin)(p, l)
}

// mergeLogin merges a login into the stored one, and revokes the tokens of the devices that the merge signs out. If
// that changes something, it writes a row for the destinations, or for all regions if there are none or the login has
// inherited a sign-out.
func (t *txn) mergeLogin(x *logpb.Login, destinations ...string) error {
	old, err := t.storedLogin(x.GetUser())
	if err != nil {
		return err
	}
	account, err := t.Account(x.GetUser())
	if err != nil {
		return err
	}

	l, lost := mergeLogins(old, x)
	if t.inheritSignOuts(l, lost) {
		destinations = nil // regions at an earlier version accept these sign-outs only as part of the winning login
	}

	l.Fields = slices.DeleteFunc(l.Fields, func(f *logpb.LoginField) bool {
		return f.GetExpires() > 0 && f.GetExpires() <= t.now
	})
	t.extendErasure(l, old, x)
	voidErr := errors.Join(t.endVoidLinks(l), t.endVoidDevices(l))
	t.endPastLinks(l)
	ended, err := t.dropEndedFields(l, account)
	err = errors.Join(err, voidErr, t.indexApprovers(old, l))

	for _, f := range slices.Concat(lost, ended) {
		if IsDeviceID(f.GetName()) {
			err = errors.Join(err, t.addRevocation(DeviceRevocation(f.GetName(), f.GetExpires())))
		}
	}
	if hasLostSecrets(old, l) || hasLostSecrets(x, l) {
		t.recordDeletion()
	}

	if err != nil || proto.Equal(l, old) {
		return err
	}

	for _, term := range loginTerms(old) {
		err = errors.Join(err, t.delete(loginTermKey(term, l.GetUser())))
	}
	for _, term := range loginTerms(l) {
		err = errors.Join(err, t.set(loginTermKey(term, l.GetUser()), nil))
	}
	if IsClaimed(l) && !IsClaimed(old) {
		err = errors.Join(err, t.enforceClaim(l.GetUser()))
	}

	err = errors.Join(err, t.put(loginKey(l.GetUser()), l), t.addRow(&RecordChanged{l}, destinations...))
	err = errors.Join(err, t.endGeneration(old, l))
	return errors.Join(err, t.restoreRole(account)) // a void demotion's login change may follow its decision
}

// mergeLogins returns the union of two copies of a login. Regions that were not linked may have given a name to two
// people. In that case only the earlier registration is kept, and lost holds the fields of the other login. A
// registered login also wins over an unregistered login.
func mergeLogins(a, b *logpb.Login) (merged *logpb.Login, lost []*logpb.LoginField) {
	isEarlier := cmp.Or(cmp.Compare(b.GetCreated(), a.GetCreated()), bytes.Compare(b.GetClaim(), a.GetClaim())) < 0
	if IsClaimed(b) && (!IsClaimed(a) || isEarlier) {
		a, b = b, a
	}
	if !bytes.Equal(a.GetClaim(), b.GetClaim()) {
		lost = b.GetFields()
		b = nil
	}

	merged = ClaimOf(a)
	merged.Handle = slices.MaxFunc([][]byte{a.GetHandle(), b.GetHandle()}, bytes.Compare) // a bare claim has no handle
	merged.Erased = max(a.GetErased(), b.GetErased())
	merged.Fields = latestLoginFields(slices.Concat(a.GetFields(), b.GetFields()))
	return merged, lost
}
