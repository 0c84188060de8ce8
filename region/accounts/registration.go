package accounts

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/shard"
	"github.com/parley-chat/parley/region/signup"
)

// This file runs the two-phase commit that state/account_claims.go describes.

const (
	// reserveAttempts is how often a registration tries to reserve a name that another registration has reserved.
	reserveAttempts = 7
	// commitTimeout is how long a registration tries to create the account once it has used up a link.
	commitTimeout = 5 * time.Second
	// finishTimeout is how long a registration tries to end its reservations. SettleReservations ends the rest.
	finishTimeout = 2 * time.Second
	// settleAfter is the age from which a reservation counts as abandoned, and settleInterval how often a shard looks
	// for such reservations.
	settleAfter, settleInterval = 30 * time.Second, 15 * time.Second
)

// Registration describes a new built-in account. It needs a password or a passkey.
type Registration struct {
	Name string
	// Handle is from NewHandle, or nil for a new one.
	Handle       []byte
	PasswordHash string
	Passkey      *Passkey
	// SetupLink is the secret from CreateSetupLink that makes the user an administrator, or "".
	SetupLink string
	// Admit may be nil. It is called when the name is reserved, as the last step before the account exists. If it
	// fails, so does the registration. It must not grant anything to the username, since the registration may yet fail.
	Admit func(ctx context.Context, user, home string) error
}

// NormalizeName returns the name that a built-in account gets for what a person has typed. The error wraps ErrBadName.
func NormalizeName(name string) (string, error) {
	name = strings.TrimSpace(name)
	if err := event.CheckUser(name); err != nil { // first, because ToLower maps some other letters to ASCII
		return "", fmt.Errorf("%w: %w", ErrBadName, err)
	}

	name = strings.ToLower(name)
	switch {
	case strings.ContainsAny(name[:1], "._@-") || strings.Contains(name, ":"):
		return "", fmt.Errorf("%w: user %q: want a letter or digit first, and no colon", ErrBadName, name)
	case strings.HasPrefix(name, state.ProbePrefix):
		return "", fmt.Errorf("%w: user %q: want a name that doesn't start with %q",
			ErrBadName, name, state.ProbePrefix)
	}
	return name, nil
}

// NewHandle returns a WebAuthn user handle for a new account.
func NewHandle() []byte {
	handle := make([]byte, 32)
	_, _ = rand.Read(handle) // never fails
	return handle
}

// CheckName returns ErrNameTaken if a user of any region has the name, ignoring case. It changes nothing.
func (ls *Logins) CheckName(ctx context.Context, name string) error {
	name, err := NormalizeName(name)
	if err != nil {
		return err
	}

	_, err = ls.askQuorum(ctx, &logpb.LoginRequest{Check: name})
	return err
}

// checkLocal returns a refusal if this region knows a user with a name.
func (ls *Logins) checkLocal(ctx context.Context, name string) error {
	return ls.inAllShards(ctx, name, func(ctx context.Context, sh shard.Shard) error {
		return ls.checkFree(ctx, sh, name)
	})
}

// checkFree returns a refusal if a shard knows a user with a name.
func (ls *Logins) checkFree(ctx context.Context, sh shard.Shard, name string) error {
	if err := ls.waitReconciled(ctx, sh, true); err != nil {
		return err
	}
	found, err := sh.Logins(ctx, &logpb.LoginsQuery{Name: name})
	if found.GetTaken() {
		return coded.Errorf(coded.Conflict, "user %s exists", name)
	}
	return err
}

// Register creates a built-in account, and gives its user a home. It needs all linked regions, or the majority that
// package signup allows. After an error that wraps shard.ErrUnavailable, the account may exist nevertheless.
func (ls *Logins) Register(ctx context.Context, r Registration) (*Login, error) {
	user, err := NormalizeName(r.Name)
	if err != nil {
		return nil, err
	}
	if err := CheckNotReserved(user, r.SetupLink != ""); err != nil {
		return nil, err
	}

	c := &logpb.LoginChange{User: user, Handle: r.Handle}
	if c.Set, err = credentialFields(r.PasswordHash, r.Passkey); err != nil {
		return nil, err
	}
	if len(c.GetHandle()) == 0 {
		c.Handle = NewHandle()
	}
	if r.SetupLink != "" {
		if err := ls.CheckSetupLink(ctx, r.SetupLink); err != nil { // early, so that a bad link reveals no names
			return nil, err
		}
		c.Set = append(c.Set, &logpb.LoginField{Name: state.FieldAdministrator})
	}

	l, err := ls.create(ctx, c, func() error { return ls.admit(ctx, user, r) })
	if err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), commitTimeout)
	defer cancel()
	if r.SetupLink != "" {
		ls.endSetupLinks(ctx)
	}
	_, _ = ls.homes.RegisterNew(ctx, user) // otherwise the first sign-in assigns the home
	return l, nil
}

// create runs the two-phase commit for a new login. It calls admit while the name is reserved.
func (ls *Logins) create(ctx context.Context, c *logpb.LoginChange, admit func() error) (*Login, error) {
	x, holders, err := ls.reserve(ctx, c.GetUser())
	if err != nil {
		return nil, err
	}
	if err := admit(); err != nil {
		ls.finish(ctx, holders, &logpb.LoginRequest{Release: x})
		return nil, err
	}

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), commitTimeout)
	defer cancel()
	c.Claim = x.GetClaim()
	l, err := toLogin(ls.changeIn(ctx, ls.name, c))
	if err != nil {
		ls.abandon(ctx, x, holders)
		return nil, err
	}

	ls.finish(ctx, holders, &logpb.LoginRequest{Claim: l.record})
	return l, nil
}

// admit uses up what entitles a person to register.
func (ls *Logins) admit(ctx context.Context, user string, r Registration) error {
	if r.SetupLink != "" {
		if err := ls.takeSetupLink(ctx, r.SetupLink, user); err != nil {
			return err
		}
	}

	if r.Admit == nil {
		return nil
	}
	home, err := ls.homes.NewUsersHome(ctx)
	if err != nil {
		return err
	}
	return r.Admit(ctx, user, home)
}

// reserve reserves a name in enough regions, and returns the reservation and those regions. Two registrations may each
// get some of the regions, so both back off and try again.
func (ls *Logins) reserve(ctx context.Context, user string) (*logpb.Reservation, signup.Grants, error) {
	delays := retry.New(50*time.Millisecond, time.Second)
	delays.RandomizationFactor = 1
	for attempt := 1; ; attempt++ {
		// A reservation blocks sign-ins. Check first, to avoid reserving an existing user's name, or reserving during a
		// partition.
		if err := ls.CheckName(ctx, user); err != nil {
			return nil, nil, err
		}

		x := &logpb.Reservation{User: user, Claim: []byte(rand.Text()), Region: ls.name}
		holders, err := ls.askQuorum(ctx, &logpb.LoginRequest{Reserve: x})
		if err == nil {
			return x, holders, nil
		}

		ls.finish(ctx, holders, &logpb.LoginRequest{Release: x})
		if !errors.Is(err, shard.ErrNameReserved) || attempt == reserveAttempts || !delays.Wait(ctx) {
			return nil, nil, err
		}
	}
}

// reserveLocal reserves a name in this region.
func (ls *Logins) reserveLocal(ctx context.Context, x *logpb.Reservation) error {
	if !ls.isLinked(x.GetRegion()) { // settle would mistake it for a removed region
		return fmt.Errorf("%w: %s has no link to %s", shard.ErrUnavailable, ls.name, x.GetRegion())
	}

	reserve := execute(&logpb.Command{ReserveName: x})
	return ls.inAllShards(ctx, x.GetUser(), func(ctx context.Context, sh shard.Shard) error {
		waiting, cancel := context.WithTimeout(ctx, reconcileTimeout)
		defer cancel()
		if err := waitRestored(waiting, sh, true); err != nil { // the database may have the only copy of the name
			return fmt.Errorf("%w: %s has not caught up with its database: %w", shard.ErrUnavailable, ls.name, err)
		}
		return reserve(ctx, sh)
	})
}

// claimLocal stores a new account in this region.
func (ls *Logins) claimLocal(ctx context.Context, record *logpb.Login) error {
	user := record.GetUser()
	if _, err := ls.shards.OfUser(user).Execute(ctx, &logpb.Command{MergeLogin: record}); err != nil {
		return err
	}
	return ls.accounts.inOtherShards(ctx, user, execute(&logpb.Command{MergeLogin: state.ClaimOf(record)}))
}

// abandon finishes a registration whose deciding command has failed, and may or may not have been applied.
func (ls *Logins) abandon(ctx context.Context, x *logpb.Reservation, holders signup.Grants) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), finishTimeout)
	defer cancel()

	switch record, err := ls.outcome(ctx, x); {
	case err != nil:
	case state.IsClaimed(record):
		ls.finish(ctx, holders, &logpb.LoginRequest{Claim: record})
	default:
		ls.finish(ctx, holders, &logpb.LoginRequest{Release: x})
	}
}

// outcome makes a registration fail unless it has succeeded, and returns the account that has its name, or nil. If the
// registering region was removed, the registration has succeeded if any remaining region knows the account.
func (ls *Logins) outcome(ctx context.Context, x *logpb.Reservation) (*logpb.Login, error) {
	regions := []string{x.GetRegion()}
	q := &logpb.LoginRequest{Settle: x}
	if !ls.isLinked(x.GetRegion()) {
		regions = ls.regions()
		q = &logpb.LoginRequest{Read: x.GetUser()}
	}

	ask := func(ctx context.Context, region string) (*logpb.Login, error) { return ls.ask(ctx, region, q) }
	records, err := fanout.Partial(ctx, askLoginsTimeout, regions, ask)
	for _, record := range records {
		if state.IsClaimed(record) {
			return record, nil
		}
	}
	return nil, err
}

var settleJob = job.Job{
	Name:       "interrupted_registrations",
	Failure:    "cannot resolve interrupted registrations: retrying",
	Interval:   settleInterval,
	MaxBackoff: 10 * time.Second,
}

// SettleReservations ends the reservations that interrupted registrations have left. It works on the shards that this
// node leads, until ctx is done.
func (ls *Logins) SettleReservations(ctx context.Context, jobs *job.Runner) {
	jobs.RunPerShard(ctx, len(ls.shards), settleJob, func(ctx context.Context, number int) error {
		return ls.SettleBefore(ctx, number, time.Now().Add(-settleAfter))
	})
}

// SettleBefore ends the reservations that a shard granted before a time, according to the outcomes of their
// registrations.
func (ls *Logins) SettleBefore(ctx context.Context, number int, before time.Time) error {
	found, err := ls.shards[number].Logins(ctx, &logpb.LoginsQuery{Reservations: true})
	errs := []error{err}
	hasFailed := make(map[string]bool) // by region
	for _, x := range found.GetReservations() {
		if x.GetSince() >= before.UnixMilli() || hasFailed[x.GetRegion()] {
			continue
		}
		if err := ls.settle(ctx, number, x); err != nil {
			errs = append(errs, fmt.Errorf("user %s: %w", x.GetUser(), err))
			hasFailed[x.GetRegion()] = true
		}
	}
	return errors.Join(errs...)
}

// settle ends one reservation in a shard.
func (ls *Logins) settle(ctx context.Context, number int, x *logpb.Reservation) error {
	ctx, cancel := context.WithTimeout(ctx, settleInterval)
	defer cancel()

	record, err := ls.outcome(ctx, x)
	switch {
	case err != nil:
		return err
	case record != nil:
		return ls.claimLocal(ctx, record)
	}

	_, err = ls.shards[number].Execute(ctx, &logpb.Command{ReleaseName: x})
	return err
}
