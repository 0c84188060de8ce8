package state

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A binding ties an account to one person at an OpenID provider. Every region stores all bindings, so they do not
// depend on a user's home. Erasure keeps them: an erased account still has its name and its memberships, which must not
// pass to the next person with that name. For that reason a binding holds only a hash of the person's ID.

const (
	// maxIssuer bounds the URL of an issuer, in bytes.
	maxIssuer = 2048
	// bindingsPage is the page size of a query for an issuer's bindings.
	bindingsPage = 500
	// maxSpellings is how many spellings of a name one search follows.
	maxSpellings = 64
)

// HashSubject returns the form in which bindings store a person's ID at an issuer.
func HashSubject(issuer, id string) []byte {
	sum := sha256.Sum256([]byte(issuer + "\x00" + id))
	return sum[:]
}

// IsBound reports whether an account belongs to a person. b may be nil.
func IsBound(b *logpb.Binding) bool { return len(b.GetSubject()) > 0 }

// CompareBindings returns a positive number if a takes precedence over b. The latest change by an operator wins; if
// that is a tie, the earliest sign-in wins. The order decides between two bindings of one account, and two accounts of
// one person. Superseded only decides between two copies of the same binding.
func CompareBindings(a, b *logpb.Binding) int {
	order := cmp.Or(
		cmp.Compare(a.GetChanged(), b.GetChanged()),
		cmp.Compare(len(a.GetSubject()), len(b.GetSubject())),
		cmp.Compare(b.GetClaimed(), a.GetClaimed()),
		bytes.Compare(a.GetSubject(), b.GetSubject()),
		cmp.Compare(a.GetUser(), b.GetUser()),
	)

	switch {
	case order != 0 || a.GetSuperseded() == b.GetSuperseded():
		return order
	case a.GetSuperseded():
		return 1
	}
	return -1
}

func bindingKey(user string) []byte { return append([]byte{tableBinding}, user...) }

func subjectKey(subject []byte, user string) []byte {
	return append(append([]byte{tableSubject}, subject...), user...)
}

func checkBinding(b *logpb.Binding) error {
	switch {
	case MayBeBot(b.GetUser()):
		return fmt.Errorf("user %.80q: want a person, not a bot", b.GetUser())
	case IsBound(b) && len(b.GetSubject()) != sha256.Size:
		return errors.New("subject: want a 32-byte hash")
	case IsBound(b) != (b.GetIssuer() != "") || len(b.GetIssuer()) > maxIssuer:
		return fmt.Errorf("issuer: want 1 to %d bytes if there is a subject, otherwise empty", maxIssuer)
	case b.GetChanged() < 0 || b.GetClaimed() < 0:
		return errors.New("binding timestamps: want Unix milliseconds")
	}
	return event.CheckUser(b.GetUser())
}

// binding returns the binding of an account. If the account has never been bound, only User is set.
func (r Reader) binding(user string) (*logpb.Binding, error) {
	b := &logpb.Binding{User: user}
	_, err := r.get(bindingKey(user), b)
	return b, err
}

// Bindings returns the bindings that q selects, sorted by user.
func (r Reader) Bindings(q *logpb.BindingsQuery) ([]*logpb.Binding, error) {
	if q.GetIssuer() != "" {
		return r.bindingsTo(q.GetIssuer(), q.GetAfter())
	}

	var users []string
	if len(q.GetSubject()) == sha256.Size {
		prefix := subjectKey(q.GetSubject(), "")
		err := r.scan(prefix, keyAfter(prefix), func(key, _ []byte) (bool, error) {
			users = append(users, string(key[len(prefix):]))
			return true, nil
		})
		if err != nil {
			return nil, err
		}
	}

	if event.CheckUser(q.GetName()) == nil {
		for _, table := range []byte{tableBinding, tableUserHome, tableProfile} {
			// tableProfile also covers the users of other regions.
			found, err := r.spellings([]byte{table}, q.GetName())
			if err != nil {
				return nil, err
			}
			users = append(users, found...)
		}
	}

	slices.Sort(users)
	var all []*logpb.Binding
	for _, user := range slices.Compact(users) {
		b, err := r.binding(user)
		if err != nil {
			return nil, err
		}
		all = append(all, b)
	}
	return all, nil
}

func (r Reader) bindingsTo(issuer, afterUser string) (page []*logpb.Binding, err error) {
	err = r.scan(append(bindingKey(afterUser), 0), []byte{tableBinding + 1}, func(_, value []byte) (bool, error) {
		b := &logpb.Binding{}
		if err := b.UnmarshalVT(value); err != nil {
			return false, err
		}
		if b.GetIssuer() == issuer {
			page = append(page, b)
		}
		return len(page) < bindingsPage, nil
	})
	return page, err
}

// spellings returns the users in a table, which is keyed by user, whose names equal name if case is ignored. It extends
// the prefixes that exist by one character at a time, so it needs no index and reads few keys.
func (r Reader) spellings(table []byte, name string) ([]string, error) {
	prefixes := []string{""}
	for i := range len(name) {
		var longer []string
		c := name[i : i+1]
		// The given spelling stays first, so maxSpellings never drops it.
		cases := slices.Compact([]string{c, swapCase(c)})
		for _, prefix := range prefixes[:min(len(prefixes), maxSpellings)] {
			for _, c := range cases {
				low := slices.Concat(table, []byte(prefix+c))
				high := keyAfter(low)
				if i == len(name)-1 {
					high = append(slices.Clone(low), 0) // the exact name, not names with it as a prefix
				}
				err := r.scan(low, high, func(_, _ []byte) (bool, error) {
					longer = append(longer, prefix+c)
					return false, nil
				})
				if err != nil {
					return nil, err
				}
			}
		}
		prefixes = longer
	}
	return prefixes, nil
}

func swapCase(letter string) string {
	if lower := strings.ToLower(letter); lower != letter {
		return lower
	}
	return strings.ToUpper(letter)
}

// claimAccount binds an account at a sign-in, unless it belongs to someone else. x.Changed is the latest change by an
// operator that the sender knows of, which may not have reached this region yet.
func (t *txn) claimAccount(x *logpb.Binding) (Result, error) {
	if err := checkBinding(x); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}
	if !IsBound(x) {
		return refuse(coded.BadRequest, "subject: missing"), nil
	}

	old, err := t.binding(x.GetUser())
	switch {
	case err != nil || bytes.Equal(old.GetSubject(), x.GetSubject()):
		return Result{}, err
	case IsBound(old):
		return refuse(coded.Conflict, "user %s belongs to another person", x.GetUser()), nil
	}
	if result, err := t.refuseBinding(x.GetUser()); result.Refusal != nil || err != nil {
		return result, err
	}

	return Result{}, t.addBinding(&logpb.Binding{
		User: x.GetUser(), Issuer: x.GetIssuer(), Subject: x.GetSubject(),
		Changed: max(x.GetChanged(), old.GetChanged()), Claimed: t.now,
	})
}

// setBinding replaces a binding on behalf of an operator. Without a subject, the next sign-in binds the account.
// x.Changed is the time of a change that the new binding must take precedence over. With x.Superseded, it only marks
// the binding as superseded, provided that the account still belongs to that subject.
func (t *txn) setBinding(x *logpb.Binding) (Result, error) {
	if err := checkBinding(x); err != nil {
		return refuse(coded.BadRequest, "%v", err), nil
	}

	old, err := t.binding(x.GetUser())
	if err != nil {
		return Result{}, err
	}

	if x.GetSuperseded() {
		if !IsBound(old) || !bytes.Equal(old.GetSubject(), x.GetSubject()) {
			return Result{}, nil
		}
		old.Superseded = true
		return Result{}, t.addBinding(old)
	}

	if result, err := t.refuseBinding(x.GetUser()); (IsBound(x) && result.Refusal != nil) || err != nil {
		return result, err
	}
	err = t.addBinding(&logpb.Binding{
		User: x.GetUser(), Issuer: x.GetIssuer(), Subject: x.GetSubject(),
		Changed: max(t.now, x.GetChanged()+1, old.GetChanged()+1),
	})
	if err == nil && changesHands(old, x) {
		err = t.signOutAll(x.GetUser())
	}
	return Result{}, err
}

// changesHands reports whether an account passes from one person to another.
func changesHands(old, b *logpb.Binding) bool {
	return IsBound(old) && IsBound(b) && !bytes.Equal(old.GetSubject(), b.GetSubject())
}

// addBinding stores a binding unless the stored one takes precedence, and writes a row for the destinations, or for all
// regions if there are none. If the account passes to another person, it revokes the user's tokens: this region may
// have signed in the previous person until now.
func (t *txn) addBinding(b *logpb.Binding, destinations ...string) error {
	old, err := t.binding(b.GetUser())
	if err != nil || CompareBindings(b, old) <= 0 {
		return err
	}

	if IsBound(old) {
		err = t.delete(subjectKey(old.GetSubject(), b.GetUser()))
	}
	if IsBound(b) {
		err = errors.Join(err, t.set(subjectKey(b.GetSubject(), b.GetUser()), nil))
	}
	err = errors.Join(err, t.put(bindingKey(b.GetUser()), b), t.addRow(&RecordChanged{b}, destinations...))
	if err != nil || !changesHands(old, b) {
		return err
	}

	err = t.addRevocation(&logpb.Revocation{User: b.GetUser(), Upto: max(1, t.now/1000)})
	if b.GetChanged() > old.GetChanged() { // an operator's change already includes a sign-out, so don't repeat it
		return err
	}
	return errors.Join(err, t.signOutAll(b.GetUser()))
}
