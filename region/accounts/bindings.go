package accounts

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
	"github.com/parley-chat/parley/region/signup"
)

const (
	// askBindingsTimeout is how long a person's first sign-in, or ResolveUser, waits for the other regions.
	askBindingsTimeout = 2 * time.Second
	// otherShardsTimeout is how long a sign-in waits for shards that it can do without.
	otherShardsTimeout = 250 * time.Millisecond
	// maxUnbinding bounds the commands that UnbindIssuer has in flight.
	maxUnbinding = 64
)

// ErrNameTaken means that the account with a person's name belongs to someone else, or that several accounts could be
// theirs. For single sign-on, an operator resolves both with Bind.
var ErrNameTaken = errors.New("the username is taken")

// Errors of FindAccount and BindOwn.
var (
	// ErrUnproven is ErrNameTaken for an unbound account, which nothing but the name ties to the person.
	ErrUnproven = fmt.Errorf("%w by an account that doesn't use single sign-on yet", ErrNameTaken)
	// ErrNoSignUp means that a person with Person.NeedsAccount has none.
	ErrNoSignUp = errors.New("no account exists")
	// ErrHasAccount means that a person is bound to another account.
	ErrHasAccount = errors.New("the person has another account")
)

// Person is someone whom an OpenID provider has authenticated.
type Person struct {
	Issuer string
	// Subject is their permanent ID at the issuer. Without one, they can only use an account that is not bound.
	Subject string
	// Name is a valid user name. It is that of their new account, and may select an existing one: see sign_in_proof.go.
	Name string
	// Address is their e-mail address if the issuer has verified it, and otherwise "".
	Address string
	// IsNameVerified means that Name stands for Address.
	IsNameVerified bool
	// IsCaseSensitive means that names which differ from Name only in case belong to other people.
	IsCaseSensitive bool
	// NeedsAccount means that they can use an existing account, but don't get a new one.
	NeedsAccount bool
	// Doubt is why the issuer could not be asked whether Name is theirs, or nil. If it is set, they bind no account.
	Doubt error
}

// Account is the account that a person signs in to. Unless it is theirs already, it has Claim or Note, which
// ClaimAccount must write before they use it.
type Account struct {
	User  string
	Claim *logpb.Binding
	Note  *logpb.LoginChange // for a person who can't bind the account
}

// NeedsClaim reports whether ClaimAccount has anything to write.
func (a Account) NeedsClaim() bool { return a.Claim != nil || a.Note != nil }

// Bindings ties accounts to the people at an OpenID provider.
type Bindings struct {
	regioncall.Caller

	name   string // of this region
	shards shard.Set
	peers  *peers.Peers
	signUp *signup.Agreement
}

// Select returns the bindings that q selects, as this region knows them. On error, it still returns the bindings from
// the shards that have answered.
func (bs *Bindings) Select(ctx context.Context, q *logpb.BindingsQuery) ([]*logpb.Binding, error) {
	read := func(ctx context.Context, sh shard.Shard) ([]*logpb.Binding, error) { return sh.Bindings(ctx, q) }
	found, err := fanout.Partial(ctx, shard.Timeout, bs.shards, read)
	return slices.Concat(found...), err
}

// FindAccount returns the account that is bound to a person, or else an unbound one that is proven to be theirs, or
// else a new one. It changes nothing. The error wraps ErrNameTaken if the account with their name is not theirs. If the
// account would be new, the error may wrap ErrReservedName, ErrNoSignUp or signup.ErrNotRegistered.
//
// For a person who is bound to the account with their name, only the shard of that name must answer.
func (bs *Bindings) FindAccount(ctx context.Context, p Person) (Account, error) {
	if p.Subject == "" {
		return bs.accountNamed(ctx, p)
	}

	q := &logpb.BindingsQuery{Subject: state.HashSubject(p.Issuer, p.Subject)}
	known, err := bs.shards.OfUser(p.Name).Bindings(ctx, q)
	if err != nil {
		return Account{}, err
	}
	if b := bindingOf(q.GetSubject(), known); b != nil && !b.GetSuperseded() {
		return Account{User: bs.bestAvailableBinding(ctx, q, known).GetUser()}, nil
	}
	return bs.searchAccount(ctx, p)
}

// bestAvailableBinding returns the binding of the subject in q, or nil, from known and from the shards that answer
// promptly. It asks the other shards because regions may have given a person two accounts during a partition.
func (bs *Bindings) bestAvailableBinding(
	ctx context.Context, q *logpb.BindingsQuery, known []*logpb.Binding,
) *logpb.Binding {
	ctx, cancel := context.WithTimeout(ctx, otherShardsTimeout)
	defer cancel()
	more, _ := bs.Select(ctx, q)
	return bindingOf(q.GetSubject(), append(more, known...))
}

// accountNamed is FindAccount for a person without a subject, who can only have the account with exactly their name.
func (bs *Bindings) accountNamed(ctx context.Context, p Person) (Account, error) {
	known, err := bs.shards.OfUser(p.Name).Bindings(ctx, &logpb.BindingsQuery{Name: p.Name})
	if err != nil {
		return Account{}, err
	}

	p.IsCaseSensitive = true
	return bs.accountByName(ctx, p, known)
}

// searchAccount is FindAccount for a person who may claim an account. It needs all shards, since any may have their
// binding, their address or another spelling of their name.
func (bs *Bindings) searchAccount(ctx context.Context, p Person) (Account, error) {
	q := &logpb.BindingsQuery{Subject: state.HashSubject(p.Issuer, p.Subject), Name: p.Name}
	known, err := bs.selectEverywhere(ctx, q)
	if err != nil {
		return Account{}, err
	}
	if b := bindingOf(q.GetSubject(), known); b != nil {
		return Account{User: b.GetUser()}, nil
	}

	b, err := bs.selectByAddress(ctx, p.Address)
	if err != nil {
		return Account{}, err
	}
	if b != nil {
		return claimOf(p, b), nil
	}
	return bs.accountByName(ctx, p, known)
}

// selectEverywhere is Select, and also asks the other regions unless this one has a binding of the subject.
func (bs *Bindings) selectEverywhere(ctx context.Context, q *logpb.BindingsQuery) ([]*logpb.Binding, error) {
	known, err := bs.Select(ctx, q)
	if err != nil || bindingOf(q.GetSubject(), known) != nil {
		return known, err
	}
	return bs.addOthersBindings(ctx, q, known)
}

// accountByName returns the account that a person's name selects among known, or a new one.
func (bs *Bindings) accountByName(ctx context.Context, p Person, known []*logpb.Binding) (Account, error) {
	b, err := selectByName(p.Name, !p.IsCaseSensitive, known)
	if err != nil {
		return Account{}, err
	}
	if b == nil {
		return bs.newAccount(ctx, p)
	}

	if err := bs.checkName(ctx, b.GetUser()); err != nil {
		return Account{}, err
	}
	return bs.provenAccount(ctx, p, b)
}

// newAccount returns the account for a person whose name no account has.
func (bs *Bindings) newAccount(ctx context.Context, p Person) (Account, error) {
	if err := CheckNotReserved(p.Name, false); err != nil {
		return Account{}, err
	}
	if err := bs.checkName(ctx, p.Name); err != nil {
		return Account{}, err
	}
	if p.NeedsAccount {
		return Account{}, fmt.Errorf("%w for %s", ErrNoSignUp, p.Name)
	}
	return claimOf(p, &logpb.Binding{User: p.Name}), nil
}

// checkName returns an error that wraps ErrNameTaken if a built-in account has a user's name. Otherwise it returns the
// result of signup.Agreement.CheckUser.
func (bs *Bindings) checkName(ctx context.Context, user string) error {
	x, err := bs.shards.OfUser(user).Revocation(ctx, &logpb.Revocation{User: user})
	if x.GetClaimed() {
		return fmt.Errorf("%w: %s belongs to a built-in account", ErrNameTaken, user)
	}
	if err != nil {
		return err
	}
	return bs.signUp.CheckUser(ctx, user)
}

// bindingOf returns the binding of the account that a subject signs in to, or nil. A subject has several accounts if an
// operator has given it another one, or if regions bound it during a partition. Nobody can sign in to the others.
func bindingOf(subject []byte, known []*logpb.Binding) (best *logpb.Binding) {
	for _, b := range known {
		isTheirs := state.IsBound(b) && bytes.Equal(b.GetSubject(), subject)
		if isTheirs && (best == nil || state.CompareBindings(b, best) > 0) {
			best = b
		}
	}
	return best
}

// selectByName returns the unbound account for a name: the one with exactly that name, or else the only one whose name
// differs in case, or else nil.
func selectByName(name string, ignoreCase bool, known []*logpb.Binding) (*logpb.Binding, error) {
	var matches []*logpb.Binding
	for _, b := range known {
		if b.GetUser() == name {
			matches = []*logpb.Binding{b}
			break
		}
		if ignoreCase && strings.EqualFold(b.GetUser(), name) {
			matches = append(matches, b)
		}
	}

	switch {
	case len(matches) == 0:
		return nil, nil
	case len(matches) > 1:
		return nil, fmt.Errorf("%w: %s matches several accounts whose names differ only in case",
			ErrNameTaken, name)
	case state.IsBound(matches[0]):
		return nil, fmt.Errorf("%w: %s belongs to another person", ErrNameTaken, matches[0].GetUser())
	}
	return matches[0], nil
}

var bindingsCall = regioncall.Declare("/parley.link.v1.Region/FindBindings", (*Bindings).serveSelect,
	regioncall.Policy{Timeout: askBindingsTimeout, Callers: regioncall.AnyRegion, Unreachable: regioncall.LeftOut})

// serveSelect is Select for another region.
func (bs *Bindings) serveSelect(ctx context.Context, q *logpb.BindingsQuery) (*logpb.Bindings, error) {
	found, err := bs.Select(ctx, q)
	return &logpb.Bindings{Bindings: found}, err
}

// askOthers returns the bindings that q selects in the other regions. On error, it still returns the bindings from the
// regions that have answered.
func (bs *Bindings) askOthers(ctx context.Context, q *logpb.BindingsQuery) (found []*logpb.Binding, err error) {
	for _, a := range bindingsCall.InEach(ctx, bs, bs.peers.Names(), q) {
		found = append(found, a.Value.GetBindings()...)
		err = cmp.Or(err, a.Err)
	}
	return found, err
}

// addOthersBindings adds what the other regions know, because this region may be behind or may have lost its log. The
// result has one binding per account. Regions that do not answer are skipped, so that people can sign in during a
// partition: the logs settle a conflict afterward.
func (bs *Bindings) addOthersBindings(
	ctx context.Context, q *logpb.BindingsQuery, known []*logpb.Binding,
) ([]*logpb.Binding, error) {
	if bs.peers.IsStandalone() {
		return known, nil
	}

	others, _ := bs.askOthers(ctx, q)
	known = append(known, others...)

	// This region may know that the account has changed hands since.
	if b := bindingOf(q.GetSubject(), known); b != nil {
		own, err := bs.Binding(ctx, b.GetUser())
		if err != nil {
			return nil, err
		}
		if own != nil {
			known = append(known, own)
		}
	}

	slices.SortFunc(known, func(a, b *logpb.Binding) int {
		if a.GetUser() != b.GetUser() {
			return strings.Compare(a.GetUser(), b.GetUser())
		}
		return state.CompareBindings(b, a)
	})
	return slices.CompactFunc(known, func(a, b *logpb.Binding) bool { return a.GetUser() == b.GetUser() }), nil
}

// Binding returns the binding of an account, which may have no subject, or nil if this region does not know the user.
func (bs *Bindings) Binding(ctx context.Context, user string) (*logpb.Binding, error) {
	known, err := bs.shards.OfUser(user).Bindings(ctx, &logpb.BindingsQuery{Name: user})
	if i := slices.IndexFunc(known, func(b *logpb.Binding) bool { return b.GetUser() == user }); i >= 0 {
		return known[i], err
	}
	return nil, err
}

// ClaimAccount writes the Claim or the Note of an Account. The error wraps ErrNameTaken if someone else was faster.
func (bs *Bindings) ClaimAccount(ctx context.Context, a Account) error {
	_, err := bs.shards.OfUser(a.User).Execute(ctx, &logpb.Command{ClaimAccount: a.Claim, ChangeLogin: a.Note})
	if coded.CodeOf(err) == coded.Conflict {
		return fmt.Errorf("%w: %s belongs to another person", ErrNameTaken, a.User)
	}
	return shard.RetryIfReserved(err)
}

// BindOwn binds the account of a user who is signed in to the person that they are at the issuer. The error wraps
// ErrNameTaken if the account is built in or bound to someone else, and ErrHasAccount if the person has another one.
func (bs *Bindings) BindOwn(ctx context.Context, user string, p Person) error {
	q := &logpb.BindingsQuery{Subject: state.HashSubject(p.Issuer, p.Subject), Name: user}
	known, err := bs.selectEverywhere(ctx, q)
	if err != nil {
		return err
	}
	if b := bindingOf(q.GetSubject(), known); b.GetUser() == user {
		return nil
	} else if b != nil {
		return fmt.Errorf("%w: %s", ErrHasAccount, b.GetUser())
	}

	b, err := selectByName(user, false, known)
	if err != nil {
		return err
	}
	if err := bs.checkName(ctx, user); err != nil {
		return err
	}

	p.Doubt = nil // their name plays no part
	return bs.ClaimAccount(ctx, claimOf(p, cmp.Or(b, &logpb.Binding{User: user})))
}

// Bind gives an account to a person in all regions, whatever their name at the issuer is. If the account was bound to
// someone else, its tokens are revoked. An account that the person had before stays closed to everybody else.
func (bs *Bindings) Bind(ctx context.Context, user, issuer, subject string) error {
	if err := bs.signUp.CheckUser(ctx, user); err != nil {
		return err
	}

	b := &logpb.Binding{User: user, Issuer: issuer, Subject: state.HashSubject(issuer, subject)}
	known, err := bs.Select(ctx, &logpb.BindingsQuery{Subject: b.GetSubject()})
	if err != nil {
		return err
	}

	for _, old := range known { // first, so that FindAccount never falls back to one of them
		if old.GetUser() == user || old.GetSuperseded() {
			continue
		}
		mark := &logpb.Binding{User: old.GetUser(), Issuer: issuer, Subject: b.GetSubject(), Superseded: true}
		if _, err := bs.shards.OfUser(old.GetUser()).Execute(ctx, &logpb.Command{SetBinding: mark}); err != nil {
			return err
		}
	}

	b.Changed = bindingOf(b.GetSubject(), known).GetChanged()
	_, err = bs.shards.OfUser(user).Execute(ctx, &logpb.Command{SetBinding: b})
	return shard.RetryIfReserved(err)
}

// Unbind removes the binding of an account in all regions.
func (bs *Bindings) Unbind(ctx context.Context, user string) error {
	_, err := bs.shards.OfUser(user).Execute(ctx, &logpb.Command{SetBinding: &logpb.Binding{User: user}})
	return err
}

// UnbindIssuer calls Unbind for all accounts that are bound to an issuer, and returns their number. After an error it
// may be called again.
func (bs *Bindings) UnbindIssuer(ctx context.Context, issuer string) (accounts int, err error) {
	for _, sh := range bs.shards {
		for after := ""; ; {
			page, err := sh.Bindings(ctx, &logpb.BindingsQuery{Issuer: issuer, After: after})
			if err != nil {
				return accounts, err
			}
			if len(page) == 0 {
				break
			}

			writes, ctx := errgroup.WithContext(ctx)
			writes.SetLimit(maxUnbinding)
			for _, b := range page {
				writes.Go(func() error { return bs.Unbind(ctx, b.GetUser()) })
			}
			if err := writes.Wait(); err != nil {
				return accounts, err
			}

			accounts += len(page)
			after = page[len(page)-1].GetUser()
		}
	}

	return accounts, nil
}
