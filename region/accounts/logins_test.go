package accounts_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/shard"
)

// withAnn is a region with the account ann, whose password has the hash "old".
type withAnn struct {
	*region.Region
	t *testing.T
}

func newWithAnn(t *testing.T) withAnn {
	t.Helper()
	r := withAnn{region.New("aa", regiontest.Open(t, 2, nil), nil), t}
	_, err := r.Logins.Register(t.Context(), accounts.Registration{Name: " Ann ", PasswordHash: "old"})
	require.NoError(t, err)
	return r
}

func (r withAnn) ann() *accounts.Login {
	r.t.Helper()
	l, err := r.Logins.Latest(r.t.Context(), "ann")
	require.NoError(r.t, err)
	return l
}

func (r withAnn) signIn(p *accounts.Passkey) accounts.Device {
	r.t.Helper()
	s := accounts.SignIn{Expires: time.Now().Add(time.Hour), Passkey: p}
	d, err := r.Logins.AddDevice(r.t.Context(), r.ann(), s)
	require.NoError(r.t, err)
	return d
}

func (r withAnn) isRevoked(d accounts.Device) bool {
	r.t.Helper()
	found, err := r.Accounts.Revocations(r.t.Context(), "ann", d.ID)
	require.NoError(r.t, err)
	return found[len(found)-1].GetTokenId() == d.ID
}

func (r withAnn) link(p accounts.Purpose, email string) string {
	r.t.Helper()
	link, err := r.Logins.CreateLink(r.t.Context(), "ann", p, email)
	require.NoError(r.t, err)
	return link.Secret
}

func (r withAnn) requireInvalid(secrets ...string) {
	r.t.Helper()
	for _, secret := range secrets {
		_, err := r.Logins.CheckLink(r.t.Context(), secret)
		require.ErrorIs(r.t, err, accounts.ErrLinkInvalid, secret)
	}
}

func TestNormalizeNameRefusesNamesOfOtherKinds(t *testing.T) {
	t.Parallel()
	for _, name := range []string{
		"", "a b", "ann:bot", "_setup", "\u212aim", "Parley-Probe.aa", strings.Repeat("a", 200),
	} {
		_, err := accounts.NormalizeName(name)
		require.ErrorIs(t, err, accounts.ErrBadName, name)
	}
}

func TestCredentialsChangeOnlyFromTheirLatestState(t *testing.T) {
	t.Parallel()
	r, ctx := newWithAnn(t), t.Context()
	old, own, other, link := r.ann(), r.signIn(nil), r.signIn(nil), r.link(accounts.ResetByAdministrator, "")
	require.ErrorIs(t, r.Logins.SetPassword(ctx, old, ""), accounts.ErrLastCredential)
	require.NoError(t, r.Logins.SetPassword(ctx, old, "new"))
	require.Empty(t, r.ann().Devices)
	require.True(t, r.isRevoked(other))
	require.True(t, r.isRevoked(own))
	r.requireInvalid(link)
	require.ErrorIs(t, r.Logins.SignOut(ctx, "ann", other.ID), accounts.ErrNotFound)

	key := accounts.Passkey{ID: []byte{1}, Name: "Phone", Data: []byte("key")}
	require.ErrorIs(t, r.Logins.AddPasskey(ctx, old, key), accounts.ErrStale)
	require.NoError(t, r.Logins.AddPasskey(ctx, r.ann(), key))
	key.SignCount = 7
	r.signIn(&key)
	require.NoError(t, r.Logins.RenamePasskey(ctx, r.ann(), key.ID, "Laptop"))
	both, err := r.Logins.FindByHandle(ctx, old.Handle)
	require.NoError(t, err)
	require.Len(t, both.Passkeys, 1)
	key.Name, key.Created, key.LastUsed = "Laptop", both.Passkeys[0].Created, both.Devices[0].Created
	require.Equal(t, key, both.Passkeys[0])

	require.NoError(t, r.Logins.RemovePasskey(ctx, both, key.ID))
	require.ErrorIs(t, r.Logins.SetPassword(ctx, both, ""), accounts.ErrStale, "it would leave no credential")
	_, err = r.Logins.AddDevice(ctx, both, accounts.SignIn{Expires: own.Expires, Passkey: &key})
	require.ErrorIs(t, err, accounts.ErrStale)
	require.NoError(t, r.Logins.SetPassword(ctx, r.ann(), "another hash"))
	require.Empty(t, r.ann().Devices)
}

func TestIntruderCannotHoldUpTheSecuringOfAnAccount(t *testing.T) {
	t.Parallel()
	r, ctx := newWithAnn(t), t.Context()
	before := r.ann()
	require.NoError(t, r.Logins.AddPasskey(ctx, before, accounts.Passkey{ID: []byte{1}}))

	require.ErrorIs(t, r.Logins.Secure(ctx, before, "", nil), accounts.ErrLastCredential)
	require.NoError(t, r.Logins.Secure(ctx, before, "new", nil))
	require.Empty(t, r.ann().Passkeys)
	require.ErrorIs(t, r.Logins.Secure(ctx, before, "stolen", nil), accounts.ErrStale)
}

func TestLinkWorksOnceAndOnlyForItsPurpose(t *testing.T) {
	t.Parallel()
	r, ctx := newWithAnn(t), t.Context()
	_, err := r.Logins.CreateLink(ctx, "ann", accounts.ResetByEmail, "")
	require.ErrorIs(t, err, accounts.ErrNotFound)
	replaced := r.link(accounts.ConfirmEmail, "typo@example.net")
	confirm := r.link(accounts.ConfirmEmail, "Ann@example.net")
	r.requireInvalid(replaced, "", ".", confirm+"x")
	_, err = r.Logins.ResetPassword(ctx, confirm, "new", nil)
	require.ErrorIs(t, err, accounts.ErrLinkInvalid)
	require.Equal(t, "Ann@example.net", r.ann().PendingEmail)
	_, err = r.Logins.ConfirmEmail(ctx, confirm)
	require.NoError(t, err)
	found, err := r.Logins.FindByEmail(ctx, "ann@EXAMPLE.net")
	require.NoError(t, err)
	require.Len(t, found, 1)

	require.NoError(t, r.Logins.AddPasskey(ctx, r.ann(), accounts.Passkey{ID: []byte{1}}))
	device, reset := r.signIn(nil), r.link(accounts.ResetByEmail, "")
	var successes atomic.Int32
	var racing sync.WaitGroup
	for range 4 {
		racing.Go(func() {
			if _, err := r.Logins.ResetPassword(ctx, reset, "new", nil); err == nil {
				successes.Add(1)
			}
		})
	}
	racing.Wait()
	require.EqualValues(t, 1, successes.Load())
	require.True(t, r.isRevoked(device))
	require.Empty(t, r.ann().Passkeys, "they may be an intruder's")
	require.Equal(t, "Ann@example.net", r.ann().Email)

	require.NoError(t, r.Logins.AddPasskey(ctx, r.ann(), accounts.Passkey{ID: []byte{2}}))
	reset = r.link(accounts.ResetByEmail, "")
	require.NoError(t, r.Logins.RemoveEmail(ctx, r.ann()))
	r.requireInvalid(reset, confirm)
	found, err = r.Logins.FindByEmail(ctx, "ann@example.net")
	require.NoError(t, err)
	require.Empty(t, found)

	l, err := r.Logins.ResetPassword(ctx, r.link(accounts.ResetByAdministrator, ""), "newer", nil)
	require.NoError(t, err)
	require.Empty(t, l.Passkeys)
}

func TestSetupLinkMakesOneAdministrator(t *testing.T) {
	t.Parallel()
	r, ctx := newWithAnn(t), t.Context()
	first, err := r.Logins.CreateSetupLink(ctx, "node-1")
	require.NoError(t, err)
	second, err := r.Logins.CreateSetupLink(ctx, "node-2")
	require.NoError(t, err)
	r.requireInvalid(first.Secret)
	register := func(name, secret string, admitted error) error {
		_, err := r.Logins.Register(ctx, accounts.Registration{
			Name: name, PasswordHash: "old", SetupLink: secret,
			Admit: func(context.Context, string, string) error { return admitted },
		})
		return err
	}
	require.ErrorIs(t, register("ben", r.link(accounts.ResetByAdministrator, ""), nil), accounts.ErrLinkInvalid)
	require.ErrorIs(t, register("ann", first.Secret, nil), accounts.ErrNameTaken)
	errLate := errors.New("the registration fails after taking the link")
	require.ErrorIs(t, register("ben", first.Secret, errLate), errLate)
	require.ErrorIs(t, register("cid", first.Secret, nil), accounts.ErrLinkInvalid)
	require.ErrorIs(t, register("cid", second.Secret, nil), accounts.ErrLinkInvalid)
	require.NoError(t, register("ben", first.Secret, nil))
	_, err = r.Logins.CreateSetupLink(ctx, "node-1")
	require.ErrorIs(t, err, accounts.ErrHasAdministrator)

	require.NoError(t, r.Logins.SetAdministrator(ctx, "Dan", true))
	require.ErrorIs(t, register("dan", "", nil), accounts.ErrNameTaken, "it would inherit the role of a token's user")
	require.NoError(t, r.Logins.SetAdministrator(ctx, "ben", false))
	users, err := r.Logins.Administrators(ctx)
	require.NoError(t, err)
	require.Equal(t, []string{"Dan"}, users)
	require.NoError(t, r.Logins.SetAdministrator(ctx, "Dan", false))
	require.ErrorIs(t, r.Logins.CheckSetupLink(ctx, first.Secret), accounts.ErrLinkInvalid)
}

func TestInterruptedDemotionCanBeRepeated(t *testing.T) {
	t.Parallel()
	r, ctx := newWithAnn(t), t.Context()
	requireNeeded := func(want bool) {
		t.Helper()
		isNeeded, err := r.Logins.NeedsDemotion(ctx, "ann")
		require.NoError(t, err)
		require.Equal(t, want, isNeeded)
	}
	requireNeeded(false)
	require.NoError(t, r.Logins.SetAdministrator(ctx, "ann", true))

	own := r.UserShard("ann") // the demotion reaches no other shard
	account, err := own.Account(ctx, "ann")
	require.NoError(t, err)
	demotion := &logpb.RightChange{Right: logpb.Right_ADMINISTRATOR_ROLE, User: "ann", WasHeld: true}
	require.NoError(t, state.Decide(account, account.GetDecisions()[0].GetOrigin(), 0, &logpb.Basis{}, demotion))
	_, err = own.Execute(ctx, &logpb.Command{PutAccount: account})
	require.NoError(t, err)
	require.False(t, r.ann().IsAdministrator)
	requireNeeded(true)

	require.NoError(t, r.Logins.SetAdministrator(ctx, "ann", false))
	requireNeeded(false)
}

func TestDeactivationEndsGrantsAndErasureEndsCredentials(t *testing.T) {
	t.Parallel()
	r, ctx := newWithAnn(t), t.Context()
	require.NoError(t, r.Logins.SetAdministrator(ctx, "ann", true))
	link := r.link(accounts.ResetByAdministrator, "")
	r.signIn(nil)
	slowClock := time.Now().Add(-time.Minute) // the grants have later stamps
	require.NoError(t, r.Accounts.Deactivate(ctx, "ann", slowClock))
	_, err := r.Logins.AddDevice(ctx, r.ann(), accounts.SignIn{Expires: time.Now().Add(time.Hour)})
	require.ErrorIs(t, err, accounts.ErrDeactivated)
	_, err = r.Accounts.Reactivate(ctx, "ann", time.Now())
	require.NoError(t, err)
	r.requireInvalid(link)
	require.False(t, r.ann().IsAdministrator)
	require.Empty(t, r.ann().Devices)

	device := r.signIn(nil)
	_, err = r.Eraser.Erase(ctx, "ann", false)
	require.NoError(t, err)
	require.True(t, r.isRevoked(device))
	require.Empty(t, r.ann().PasswordHash)
	require.ErrorIs(t, r.Logins.CheckName(ctx, "ann"), accounts.ErrNameTaken)
	l, err := r.Logins.ResetPassword(ctx, r.link(accounts.ResetByAdministrator, ""), "new", nil)
	require.NoError(t, err)
	require.Equal(t, "new", l.PasswordHash)
}

func TestOnlyTheSameAuthorsRepeatedGrantStoresNoDecision(t *testing.T) {
	t.Parallel()
	r, operator := newWithAnn(t), t.Context()
	ann, ben := shard.AsAdministrator(operator, "ann"), shard.AsAdministrator(operator, "ben")
	requireDecisions := func(want int, why string, request func() error) {
		t.Helper()
		require.NoError(t, errors.Join(request(), request()))
		for _, sh := range r.Shards() {
			account, err := sh.Account(operator, "ann")
			require.NoError(t, err)
			require.Len(t, account.GetDecisions(), want, why)
		}
	}
	setRole := func(by context.Context, isGrant bool) func() error {
		return func() error { return r.Logins.SetAdministrator(by, "ann", isGrant) }
	}
	require.NoError(t, r.Logins.SetAdministrator(operator, "ben", true))

	requireDecisions(1, "an operator", setRole(operator, true))
	requireDecisions(2, "the user herself", setRole(ann, true))
	requireDecisions(3, "another administrator", setRole(ben, true))
	require.NoError(t, r.Logins.SetAdministrator(operator, "ben", false))
	require.NoError(t, r.Logins.SetAdministrator(operator, "ben", true))
	requireDecisions(4, "after decisions about the author", setRole(ben, true))
	requireDecisions(5, "another grant", func() error {
		_, err := r.Accounts.Reactivate(ben, "ann", time.Now())
		return err
	})
	requireDecisions(6, "after another decision", setRole(ben, true))
	requireDecisions(8, "a restriction", setRole(ben, false))
}

func TestSetupLinkStaysEndedAfterTheLastAdministratorIsGone(t *testing.T) {
	t.Parallel()
	r, ctx := newWithAnn(t), t.Context()
	link, err := r.Logins.CreateSetupLink(ctx, "node-1")
	require.NoError(t, err)

	require.NoError(t, r.Logins.SetAdministrator(ctx, "ann", true))
	require.NoError(t, r.Logins.SetAdministrator(ctx, "ann", false))
	require.ErrorIs(t, r.Logins.CheckSetupLink(ctx, link.Secret), accounts.ErrLinkInvalid)
}
