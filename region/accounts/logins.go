package accounts

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
	"github.com/parley-chat/parley/region/signup"
)

// Errors of Logins. Its methods also return ErrNameTaken, ErrReservedName and shard.ErrUnavailable.
var (
	// ErrNoAccount means that a user is unknown, or uses tokens or single sign-on.
	ErrNoAccount = errors.New("no built-in account has this username")
	// ErrBadName means that no built-in account can have the given name.
	ErrBadName = errors.New("invalid username")
	// ErrStale means that the credentials have changed since the caller read the Login.
	ErrStale = errors.New("the credentials have changed")
	// ErrReadOnly means that the region that serves the user is not their home.
	ErrReadOnly = errors.New("credentials can't be changed while the user's home region is unavailable")
	// ErrDeactivated means that an operator has deactivated the user.
	ErrDeactivated = errors.New("the account is deactivated")
	// ErrNotFound means that the user has no such device or passkey.
	ErrNotFound = errors.New("no such device or passkey")
	// ErrLastCredential means that the user could no longer sign in.
	ErrLastCredential = errors.New("an account needs a password or a passkey")
	// ErrTooMany means that the user can't have another passkey.
	ErrTooMany = fmt.Errorf("an account can have up to %d passkeys", maxPasskeys)
	// ErrLinkInvalid means that a one-time link is wrong, spent, expired or replaced.
	ErrLinkInvalid = errors.New("the link is invalid or has expired")
	// ErrLinkReplaced is ErrLinkInvalid for a link that a newer, valid one has replaced.
	ErrLinkReplaced = fmt.Errorf("%w: a newer one has replaced it", ErrLinkInvalid)
	// ErrHasAdministrator means that the installation needs no first administrator.
	ErrHasAdministrator = errors.New("an administrator exists already")
)

// Login is a snapshot of a built-in account.
type Login struct {
	User string
	// Handle is the WebAuthn user handle.
	Handle  []byte
	Created time.Time
	// PasswordHash is "" if the user has no password.
	PasswordHash string
	// Email is the confirmed address, and PendingEmail is the address for an open ConfirmEmail link. Both may be "".
	Email, PendingEmail string
	// Passkeys has the oldest first.
	Passkeys []Passkey
	// Devices are those that are signed in, the newest first.
	Devices []Device

	IsAdministrator, IsDeactivated bool

	record *logpb.Login
}

// toLogin converts a record. It returns ErrNoAccount unless the record belongs to a built-in account.
func toLogin(record *logpb.Login, err error) (*Login, error) {
	if err != nil || !state.IsClaimed(record) {
		return nil, cmp.Or(err, ErrNoAccount)
	}

	l := &Login{
		User:            record.GetUser(),
		Handle:          record.GetHandle(),
		Created:         time.UnixMilli(record.GetCreated()),
		PasswordHash:    string(state.LoginField(record, state.FieldPassword).GetData()),
		Email:           state.LoginField(record, state.FieldEmail).GetAddress(),
		Passkeys:        passkeysOf(record),
		Devices:         devicesOf(record),
		IsAdministrator: state.LoginField(record, state.FieldAdministrator) != nil,
		IsDeactivated:   record.GetDeactivated(),
		record:          record,
	}
	if f := state.LoginField(record, ConfirmEmail.field()); !hasExpired(f) {
		l.PendingEmail = f.GetAddress()
	}
	return l, nil
}

func hasExpired(f *logpb.LoginField) bool { return f.GetExpires() <= time.Now().UnixMilli() }

// Logins stores built-in accounts and the administrator role. Its methods may be called in any region.
type Logins struct {
	regioncall.Caller

	name     string // of this region
	shards   shard.Set
	accounts *Accounts
	peers    *peers.Peers
	homes    Homes
	signUp   *signup.Agreement
}

// NewLogins returns the Logins of the named region.
func NewLogins(name string, a *Accounts, p *peers.Peers, homes Homes, s *signup.Agreement) *Logins {
	return &Logins{Caller: p.Caller(), name: name, shards: a.shards, accounts: a, peers: p, homes: homes, signUp: s}
}

// Get returns this region's copy of the account with a name, ignoring case. The copy may lag, which AddDevice and all
// changes detect. It asks no other region, so its duration does not reveal whether the account exists.
func (ls *Logins) Get(ctx context.Context, name string) (*Login, error) {
	name, err := NormalizeName(name)
	if err != nil {
		return nil, ErrNoAccount
	}
	return toLogin(readLogin(ctx, ls.shards.OfUser(name), name))
}

// Latest returns the account of a user as the region that serves them has it.
func (ls *Logins) Latest(ctx context.Context, user string) (*Login, error) {
	l, err := toLogin(readLogin(ctx, ls.shards.OfUser(user), user))
	if err != nil {
		return nil, err
	}

	region, err := ls.servingRegion(ctx, l)
	if err != nil {
		return nil, err
	}
	return toLogin(ls.ask(ctx, region, &logpb.LoginRequest{Read: user}))
}

// FindByHandle is Get for the account with a handle. Only the shard that has it must answer.
func (ls *Logins) FindByHandle(ctx context.Context, handle []byte) (*Login, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	found, err := findLogins(ctx, ls.shards, state.HandleTerm(handle), cancel)
	if len(found) == 0 {
		return toLogin(nil, err)
	}
	return toLogin(found[0], nil)
}

// FindByEmail is Get for the accounts that have confirmed an address, ignoring case.
func (ls *Logins) FindByEmail(ctx context.Context, address string) (all []*Login, err error) {
	found, err := findLogins(ctx, ls.shards, state.EmailTerm(address), func() {})
	for _, record := range found {
		if l, err := toLogin(record, nil); err == nil {
			all = append(all, l)
		}
	}
	return all, err
}

// findLogins returns the records with a term, sorted by user. On error, it still returns the records from the shards
// that have answered. It calls onFound for each shard that has some.
func findLogins(ctx context.Context, shards shard.Set, term string, onFound func()) ([]*logpb.Login, error) {
	read := func(ctx context.Context, sh shard.Shard) ([]*logpb.Login, error) {
		found, err := sh.Logins(ctx, &logpb.LoginsQuery{Term: term})
		if len(found.GetLogins()) > 0 {
			onFound()
		}
		return found.GetLogins(), err
	}

	byShard, err := fanout.Partial(ctx, shard.Timeout, shards, read)
	all := slices.Concat(byShard...)
	slices.SortFunc(all, func(a, b *logpb.Login) int { return strings.Compare(a.GetUser(), b.GetUser()) })
	return all, err
}

// readLogin returns a user's record. Without one, the result is nil or has no claim and no fields.
func readLogin(ctx context.Context, sh shard.Shard, user string) (*logpb.Login, error) {
	found, err := sh.Logins(ctx, &logpb.LoginsQuery{User: user})
	if len(found.GetLogins()) == 0 {
		return nil, err
	}
	return found.GetLogins()[0], err
}

// eraseLogin erases all of a user's record in this region but its claim: the name must not pass to somebody else.
func eraseLogin(ctx context.Context, sh shard.Shard, user string) error {
	record, err := readLogin(ctx, sh, user)
	if err != nil || (!state.IsClaimed(record) && len(record.GetFields()) == 0) {
		return err
	}
	_, err = sh.Execute(ctx, &logpb.Command{ChangeLogin: &logpb.LoginChange{User: user, Erases: true}})
	return err
}

// servingRegion returns the region that serves the user of an account, and gives them a home if they have none.
func (ls *Logins) servingRegion(ctx context.Context, l *Login) (string, error) {
	if !ls.isLinked(l.record.GetRegion()) {
		return ls.homes.SignIn(ctx, l.User, ls.name)
	}
	return ls.homes.SignIn(ctx, l.User, l.record.GetRegion())
}

// regions returns this region and all linked ones.
func (ls *Logins) regions() []string { return append([]string{ls.name}, ls.peers.Names()...) }

func (ls *Logins) isLinked(region string) bool { return slices.Contains(ls.regions(), region) }

// change applies a change to an account in the region that serves its user, and returns the result.
func (ls *Logins) change(ctx context.Context, l *Login, c *logpb.LoginChange) (*Login, error) {
	region, err := ls.servingRegion(ctx, l)
	if err != nil {
		return nil, err
	}
	c.User = l.User
	c.Claim = l.record.GetClaim()
	return toLogin(ls.changeIn(ctx, region, c))
}

// changeIn applies a change in a region. It copies the result to this region, so that the next Get here sees it.
func (ls *Logins) changeIn(ctx context.Context, region string, c *logpb.LoginChange) (*logpb.Login, error) {
	record, err := ls.ask(ctx, region, &logpb.LoginRequest{Change: c})
	if region != ls.name && err == nil {
		_, _ = ls.shards.OfUser(c.GetUser()).Execute(ctx, &logpb.Command{MergeLogin: record}) // the link has it too
	}
	return record, err
}

// expect returns the condition that fields of a record are unchanged.
func expect(record *logpb.Login, names ...string) (unchanged []*logpb.LoginField) {
	for _, name := range names {
		unchanged = append(unchanged, &logpb.LoginField{Name: name, Stamp: state.LoginField(record, name).GetStamp()})
	}
	return unchanged
}
