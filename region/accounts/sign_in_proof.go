package accounts

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// People can often choose their name at an issuer, so it doesn't prove that an existing account is theirs. A sign-in
// opens an unbound account only if:
//
//   - the account has the person's verified address, from an import or as its name;
//   - the person has opened it before, without being able to bind it; or
//   - an operator allows matching by name for now: see name_matching.go.
//
// A person can't bind an account if their token has no subject, or if their name is in doubt. The account's login then
// gets a note instead. Unlike a binding, a note keeps nobody else from claiming the account with other proof.

// fieldOpenedBy is the login field for that note. Its data is the hash of the person's subject, which may be empty.
const fieldOpenedBy = "opened-by"

// claimOf returns what gives an unbound account to a person.
func claimOf(p Person, b *logpb.Binding) Account {
	user, subject := b.GetUser(), state.HashSubject(p.Issuer, p.Subject)
	if p.canBind() {
		claim := &logpb.Binding{User: user, Issuer: p.Issuer, Subject: subject, Changed: b.GetChanged()}
		return Account{User: user, Claim: claim}
	}

	note := &logpb.LoginField{Name: fieldOpenedBy, Data: subject}
	return Account{User: user, Note: &logpb.LoginChange{User: user, Set: []*logpb.LoginField{note}}}
}

func (p Person) canBind() bool { return p.Subject != "" && p.Doubt == nil }

// selectByAddress returns the unbound account that has a verified address, or nil unless there is exactly one.
func (bs *Bindings) selectByAddress(ctx context.Context, address string) (*logpb.Binding, error) {
	if address == "" {
		return nil, nil
	}

	owners, err := findLogins(ctx, bs.shards, state.EmailTerm(address), func() {})
	owners = slices.DeleteFunc(owners, state.IsClaimed) // built-in accounts don't use single sign-on
	if err != nil || len(owners) != 1 {
		return nil, err
	}

	b, err := bs.Binding(ctx, owners[0].GetUser())
	if err != nil || state.IsBound(b) {
		return nil, err
	}
	return b, nil
}

// provenAccount returns the unbound account that a person's name has selected. The error wraps ErrUnproven if it may be
// someone else's.
func (bs *Bindings) provenAccount(ctx context.Context, p Person, b *logpb.Binding) (Account, error) {
	user := b.GetUser()
	unproven := fmt.Errorf("%w: %s", ErrUnproven, user)
	if user != p.Name && !strings.Contains(user, "@") { // the case of an address is irrelevant
		return Account{}, unproven
	}

	hasNote, err := bs.hasOpened(ctx, p, b)
	switch {
	case err != nil:
		return Account{}, err
	case hasNote && !p.canBind():
		return Account{User: user}, nil
	case hasNote || p.IsNameVerified:
		return claimOf(p, b), nil
	}

	until, err := bs.MatchesNamesUntil(ctx, p.Issuer)
	if err != nil {
		return Account{}, err
	}
	if until.IsZero() {
		return Account{}, unproven
	}
	return claimOf(p, b), nil
}

// hasOpened reports whether an account has a person's note, which an operator hasn't overruled since.
func (bs *Bindings) hasOpened(ctx context.Context, p Person, b *logpb.Binding) (bool, error) {
	record, err := readLogin(ctx, bs.shards.OfUser(b.GetUser()), b.GetUser())
	note := state.LoginField(record, fieldOpenedBy)
	isTheirs := bytes.Equal(note.GetData(), state.HashSubject(p.Issuer, p.Subject)) ||
		bytes.Equal(note.GetData(), state.HashSubject(p.Issuer, ""))
	return isTheirs && note.GetStamp() > b.GetChanged(), err
}
