package accounts

import (
	"context"
	"errors"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// A user's login records who they are in a service whose history was imported. So a repeated import finds the users
// that it has created, and never mistakes a namesake for one of them. That record outlasts an erasure, so that no
// import brings their messages back.

// ImportedUser is a person from another service.
type ImportedUser struct {
	Source string // their ID there, after the name of the service, as in "slack:U024BE7LH"
	Name   string // from NormalizeName
	// HasAccount gives them a built-in account without credentials. Otherwise they use single sign-on or tokens.
	HasAccount bool
	// Email is their address, which the other service has confirmed, or "". It lets them claim either kind of account.
	Email string
}

// EarlierImport is a user whom an import has created or matched.
type EarlierImport struct {
	User       string // "" if there is none
	IsComplete bool   // false until EndImport
	IsErased   bool
}

// FindImported returns the user with an ID in another service.
func (ls *Logins) FindImported(ctx context.Context, source string) (EarlierImport, error) {
	found, err := findLogins(ctx, ls.shards, state.FieldImported+source, func() {})
	if len(found) == 0 {
		return EarlierImport{}, err
	}
	l := found[0]
	return EarlierImport{l.GetUser(), state.LoginField(l, state.FieldImporting) == nil, l.GetErased() > 0}, nil
}

// BeginImport takes a free name for a person. The caller then gives them a home and a profile, and calls EndImport.
func (ls *Logins) BeginImport(ctx context.Context, u ImportedUser) error {
	c := &logpb.LoginChange{
		User: u.Name,
		Set:  []*logpb.LoginField{{Name: state.FieldImported + u.Source}, {Name: state.FieldImporting}},
	}

	if u.Email != "" {
		c.Set = append(c.Set, &logpb.LoginField{Name: state.FieldEmail, Address: u.Email})
	}

	if !u.HasAccount {
		if err := errors.Join(ls.CheckName(ctx, u.Name), ls.signUp.CheckUser(ctx, u.Name)); err != nil {
			return err
		}
		_, err := ls.changeIn(ctx, ls.name, c)
		return err
	}

	c.Handle = NewHandle()
	_, err := ls.create(ctx, c, func() error { return nil })
	return err
}

// EndImport records that a user is complete, so that no later import changes them.
func (ls *Logins) EndImport(ctx context.Context, user string) error {
	_, err := ls.changeIn(ctx, ls.name, &logpb.LoginChange{User: user, Remove: []string{state.FieldImporting}})
	return err
}

// MarkImported records that an existing user has an ID in another service. It returns ErrDeactivated for a user whose
// login can't change.
func (ls *Logins) MarkImported(ctx context.Context, user, source string) error {
	c := &logpb.LoginChange{User: user, Set: []*logpb.LoginField{{Name: state.FieldImported + source}}}
	_, err := ls.changeIn(ctx, ls.name, c)
	return err
}

// Address returns the confirmed address of a user, who may be imported and have no built-in account, or "".
func (ls *Logins) Address(ctx context.Context, user string) (string, error) {
	record, err := readLogin(ctx, ls.shards.OfUser(user), user)
	return state.LoginField(record, state.FieldEmail).GetAddress(), err
}

// IsUnclaimed reports whether an imported account is active, and has no credential yet.
func (l *Login) IsUnclaimed() bool {
	isImported := len(state.LoginFields(l.record, state.FieldImported)) > 0 && l.record.GetErased() == 0
	return isImported && l.PasswordHash == "" && len(l.Passkeys) == 0 && !l.IsDeactivated
}

// HasClaimLink reports whether a link that claims the account is valid.
func (l *Login) HasClaimLink() bool {
	return !hasExpired(state.LoginField(l.record, ClaimImported.field()))
}
