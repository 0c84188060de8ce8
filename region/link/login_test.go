package link

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/shard"
)

// register registers an account whose password has the hash "old". midway runs while the name is reserved.
func (s *testRegion) register(name string, midway func() error) (*accounts.Login, error) {
	return s.Logins.Register(s.t.Context(), accounts.Registration{
		Name: name, PasswordHash: "old",
		Admit: func(context.Context, string, string) error { return midway() },
	})
}

func proceed() error { return nil }

// whenAvailable repeats a call while it fails with shard.ErrUnavailable, as it does until links have reconnected.
func whenAvailable[T any](t *testing.T, call func() (T, error)) (result T, err error) {
	t.Helper()
	eventually(t, "an answer", func() bool {
		result, err = call()
		return !errors.Is(err, shard.ErrUnavailable)
	})
	return result, err
}

func (s *testRegion) mustRegister(name string, midway func() error) *accounts.Login {
	s.t.Helper()
	l, err := whenAvailable(s.t, func() (*accounts.Login, error) { return s.register(name, midway) })
	require.NoError(s.t, err)
	return l
}

// login returns the region's copy of an account.
func (s *testRegion) login(user string) *accounts.Login {
	s.t.Helper()
	l, err := s.Logins.Get(s.t.Context(), user)
	require.NoError(s.t, err)
	return l
}

func (s *testRegion) addDevice(l *accounts.Login) (accounts.Device, error) {
	return whenAvailable(s.t, func() (accounts.Device, error) {
		return s.Logins.AddDevice(s.t.Context(), l, accounts.SignIn{Expires: time.Now().Add(time.Hour)})
	})
}

func (s *testRegion) isRevoked(user string, d accounts.Device) bool {
	x, err := s.UserShard(user).Revocation(s.t.Context(), &logpb.Revocation{TokenId: d.ID})
	return err == nil && x != nil
}

// settle settles all reservations of the region, however young.
func (s *testRegion) settle() (err error) {
	for i := range s.Shards() {
		err = errors.Join(err, s.Logins.SettleBefore(s.t.Context(), i, time.Now().Add(time.Hour)))
	}
	return err
}

// requireReserved checks that neither a token nor single sign-on gets a name, in any case.
func (s *testRegion) requireReserved(names ...string) {
	s.t.Helper()
	for _, name := range names {
		require.ErrorIs(s.t, s.Homes.RegisterLocally(s.t.Context(), name), shard.ErrNameReserved, name)
		_, err := s.Homes.RegisterNew(s.t.Context(), name)
		require.ErrorIs(s.t, err, shard.ErrNameReserved, name)
		claim := &logpb.Binding{User: name, Issuer: testIssuer, Subject: make([]byte, 32)}
		require.ErrorIs(s.t, s.Bindings.ClaimAccount(s.t.Context(), claim), shard.ErrNameReserved, name)
	}
}

func TestNameBelongsToOnePerson(t *testing.T) {
	t.Parallel()
	w := newTestRegions(t, "aa", "bb")
	w.connected()
	aa, bb := w.sites["aa"], w.sites["bb"]

	// Of simultaneous registrations and first sign-ins, exactly one gets the name.
	for round := range 4 {
		name := fmt.Sprintf("ann%d", round)
		var errs [3]error
		var racing sync.WaitGroup
		racing.Go(func() { _, errs[0] = aa.register(name, proceed) })
		racing.Go(func() { _, errs[1] = bb.register(name, proceed) })
		racing.Go(func() {
			if errs[2] = accounts.ErrNameTaken; round%2 == 1 {
				errs[2] = bb.signInWithToken(fmt.Sprintf("Ann%d", round))
			}
		})
		racing.Wait()
		winners := 0
		for _, err := range errs {
			if err == nil {
				winners++
			} else if !errors.Is(err, shard.ErrNameReserved) {
				require.ErrorIs(t, err, accounts.ErrNameTaken)
			}
		}
		require.Equal(t, 1, winners, "%v", errs)
	}

	// Nobody registers in a partition, and its users keep their names.
	w.setCut("aa", "bb", true)
	require.NoError(t, bb.Homes.RegisterLocally(t.Context(), "Ben"))
	require.Equal(t, "CID", bb.signInAs("3", "CID"))
	for _, s := range w.sites {
		_, err := s.register("dan", proceed)
		require.ErrorIs(t, err, shard.ErrUnavailable)
	}
	w.setCut("aa", "bb", false)
	for _, name := range []string{"ben", "cid"} {
		_, err := whenAvailable(t, func() (*accounts.Login, error) { return aa.register(name, proceed) })
		require.ErrorIs(t, err, accounts.ErrNameTaken)
	}

	// A registration succeeds behind a partition. The other side can't tell, and keeps the name reserved.
	aa.mustRegister("dan", func() error { w.setCut("aa", "bb", true); return nil })
	require.ErrorIs(t, bb.settle(), shard.ErrUnavailable)
	bb.requireReserved("dan", "Dan", "DAN", "daN")
	w.setCut("aa", "bb", false)
	eventually(t, "the claim", func() bool { return bb.settle() == nil })
	require.Equal(t, "old", bb.login("DAN").PasswordHash)
	for _, name := range []string{"dan", "Dan", "DAN", "daN"} {
		require.ErrorIs(t, bb.signInWithToken(name), accounts.ErrNameTaken)
		require.Empty(t, bb.signInAs("4", name))
	}
	require.Error(t, bb.Bindings.Bind(t.Context(), "dan", testIssuer, "4"))
}

// signInWithToken takes the steps of a first sign-in with a token that names this region.
func (s *testRegion) signInWithToken(user string) error {
	registerErr := s.Homes.RegisterLocally(s.t.Context(), user)
	x, err := s.UserShard(user).Revocation(s.t.Context(), &logpb.Revocation{User: user})
	switch {
	case x.GetClaimed():
		return accounts.ErrNameTaken
	case x.GetReserved():
		return shard.ErrNameReserved
	}
	return errors.Join(registerErr, err)
}

func TestFailedRegistrationFreesItsName(t *testing.T) {
	t.Parallel()
	w := newTestRegions(t, "aa", "bb", "cc")
	w.connected()
	aa, bb, cc := w.sites["aa"], w.sites["bb"], w.sites["cc"]
	errRefused := errors.New("the invitation is used up")
	_, err := aa.register("ann", func() error { return errRefused })
	require.ErrorIs(t, err, errRefused)
	bb.mustRegister("ann", proceed)

	// A registration that is too slow loses its name, and can't commit afterward.
	_, err = aa.register("ben", func() error {
		require.NoError(t, bb.settle())
		require.NoError(t, bb.signInWithToken("ben"))
		return nil
	})
	require.ErrorIs(t, err, shard.ErrUnavailable)
	_, err = aa.Logins.Get(t.Context(), "ben")
	require.ErrorIs(t, err, accounts.ErrNoAccount)

	// The registering region is lost midway, once before its commit, and once after telling only cc.
	aa.mustRegister("dan", func() error {
		_, err := aa.register("cid", func() error {
			w.setCut("aa", "bb", true)
			return errRefused
		})
		require.ErrorIs(t, err, errRefused)
		return nil
	})
	w.lose("aa")
	require.ErrorIs(t, bb.settle(), shard.ErrUnavailable)
	bb.requireReserved("cid")
	_, err = bb.Remover.RemoveRegion(t.Context(), removalOfAA(true))
	require.NoError(t, err)
	eventually(t, "the reservations end", func() bool { return bb.settle() == nil })
	cc.mustRegister("cid", proceed)
	_, err = cc.addDevice(bb.login("dan"))
	require.NoError(t, err)

	// A region that is added learns the claims.
	for _, name := range []string{"bb", "cc"} {
		w.stop(name)
	}
	w.names = []string{"bb", "cc", "dd"}
	for _, name := range w.names {
		w.start(name)
	}
	w.connected()
	require.ErrorIs(t, w.sites["dd"].signInWithToken("Dan"), accounts.ErrNameTaken)
	require.Equal(t, "old", w.sites["dd"].login("dan").PasswordHash)
}

func TestStandbySignsInButChangesNoCredentials(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	w := newStandbyRegions(t, func(w *testRegions) { w.sites["aa"].mustRegister("ann", proceed) })
	bb, cc := w.sites["bb"], w.sites["cc"]
	eventually(t, "a prepared standby", func() bool {
		u, err := bb.UserShard("ann").UserHome(ctx, "ann")
		return err == nil && u.GetNextHome() == "bb" && bb.Failovers.IsStandbyOf("aa")
	})
	w.stop("aa")
	w.servedIn("ann", "bb")

	kept, err := cc.addDevice(cc.login("ann"))
	require.NoError(t, err)
	lost, err := bb.addDevice(bb.login("ann"))
	require.NoError(t, err)
	require.NoError(t, cc.Logins.SignOut(ctx, "ann", lost.ID))
	require.True(t, bb.isRevoked("ann", lost))
	require.ErrorIs(t, cc.Logins.SetPassword(ctx, cc.login("ann"), "new", ""), accounts.ErrReadOnly)
	key := accounts.Passkey{ID: []byte{1}}
	require.ErrorIs(t, bb.Logins.AddPasskey(ctx, bb.login("ann"), key), accounts.ErrReadOnly)
	_, err = bb.Logins.CreateLink(ctx, "ann", accounts.ResetByAdministrator, "")
	require.ErrorIs(t, err, accounts.ErrReadOnly)

	w.start("aa")
	aa := w.sites["aa"]
	w.servedIn("ann", "aa")
	eventually(t, "the home has the standby's device", func() bool {
		l, err := aa.Logins.Get(ctx, "ann")
		return err == nil && len(l.Devices) == 1 && l.Devices[0] == kept
	})
	require.NoError(t, aa.Logins.SignOut(ctx, "ann", kept.ID))
	eventually(t, "the standby refuses it", func() bool { return bb.isRevoked("ann", kept) })
}

func TestBackupRevivesNoPasswordAndNoLink(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	w := newTestRegions(t, "aa", "bb")
	w.connected()
	aa, bb := w.sites["aa"], w.sites["bb"]
	old := aa.mustRegister("ann", proceed)
	link, err := bb.Logins.CreateLink(ctx, "ann", accounts.ResetByAdministrator, "")
	require.NoError(t, err)
	w.save("aa")
	_, err = bb.Logins.ResetPassword(ctx, link.Secret, "new", nil)
	require.NoError(t, err)
	_, err = bb.addDevice(old)
	require.ErrorIs(t, err, accounts.ErrStale)

	w.lose("aa")
	w.setCut("aa", "bb", true)
	w.restore("aa")
	w.start("aa")
	aa = w.sites["aa"]
	intruder, err := aa.addDevice(aa.login("ann")) // nothing here knows the new password
	require.NoError(t, err)
	brief, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
	defer cancel()
	_, err = aa.Logins.ResetPassword(brief, link.Secret, "stolen", nil)
	require.ErrorIs(t, err, shard.ErrUnavailable)
	require.ErrorContains(t, err, "aa has not caught up with bb")

	w.setCut("aa", "bb", false)
	_, err = whenAvailable(t, func() (*accounts.Login, error) {
		return aa.Logins.ResetPassword(ctx, link.Secret, "stolen", nil)
	})
	require.ErrorIs(t, err, accounts.ErrLinkInvalid)
	require.Equal(t, "new", aa.login("ann").PasswordHash)
	require.True(t, aa.isRevoked("ann", intruder))

	// After a move, the new home changes credentials, and the links of the former one have ended.
	link, err = whenAvailable(t, func() (accounts.Link, error) {
		return bb.Logins.CreateLink(ctx, "ann", accounts.ResetByAdministrator, "")
	})
	require.NoError(t, err)
	require.NoError(t, aa.Moves.MoveUser(ctx, "ann", "bb", func(homes.Stage) {}))
	_, err = bb.Logins.ResetPassword(ctx, link.Secret, "stolen", nil)
	require.ErrorIs(t, err, accounts.ErrLinkInvalid)
	require.NoError(t, aa.Logins.SetPassword(ctx, aa.login("ann"), "moved", ""))
	require.Equal(t, "moved", bb.login("ann").PasswordHash)
}
