package scenarios

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/shard"
)

// trySignUp registers an account whose password has the hash "old". midway runs while the name is reserved.
func (s *site) trySignUp(name string, midway func() error) (*accounts.Login, error) {
	return s.Logins.Register(s.w.ctx, accounts.Registration{
		Name:         name,
		PasswordHash: "old",
		Admit:        func(context.Context, string, string) error { return midway() },
	})
}

func proceed() error { return nil }

// signUp is trySignUp for a registration that must succeed.
func (s *site) signUp(name string, midway func() error) *accounts.Login {
	s.t.Helper()
	l, err := whenAvailable(s.w, func() (*accounts.Login, error) { return s.trySignUp(name, midway) })
	require.NoError(s.t, err)
	return l
}

// login returns the region's copy of an account.
func (s *site) login(user string) *accounts.Login {
	s.t.Helper()
	l, err := s.Logins.Get(s.w.ctx, user)
	require.NoError(s.t, err)
	return l
}

func (s *site) addDevice(l *accounts.Login) (accounts.Device, error) {
	return whenAvailable(s.w, func() (accounts.Device, error) {
		return s.Logins.AddDevice(s.w.ctx, l, accounts.SignIn{Expires: time.Now().Add(time.Hour)})
	})
}

func (s *site) isRevoked(user string, d accounts.Device) bool {
	x, err := s.UserShard(user).Revocation(s.w.ctx, &logpb.Revocation{TokenId: d.ID})
	return err == nil && x != nil
}

// settle settles all reservations of the region, however recent.
func (s *site) settle() (err error) {
	for i := range s.Shards() {
		err = errors.Join(err, s.Logins.SettleBefore(s.w.ctx, i, time.Now().Add(time.Hour)))
	}
	return err
}

// requireReserved checks that neither a token nor single sign-on gets a name.
func (s *site) requireReserved(names ...string) {
	s.t.Helper()
	for _, name := range names {
		require.ErrorIs(s.t, s.Homes.RegisterLocally(s.w.ctx, name), shard.ErrNameReserved, name)
		_, err := s.Homes.RegisterNew(s.w.ctx, name)
		require.ErrorIs(s.t, err, shard.ErrNameReserved, name)
		claim := &logpb.Binding{User: name, Issuer: issuer, Subject: make([]byte, 32)}
		require.ErrorIs(s.t, s.Bindings.ClaimAccount(s.w.ctx, accounts.Account{User: claim.GetUser(), Claim: claim}), shard.ErrNameReserved, name)
	}
}

// signInWithToken takes the steps of a first sign-in with a token that names this region.
func (s *site) signInWithToken(user string) error {
	registerErr := s.Homes.RegisterLocally(s.w.ctx, user)
	x, err := s.UserShard(user).Revocation(s.w.ctx, &logpb.Revocation{User: user})
	switch {
	case x.GetClaimed():
		return accounts.ErrNameTaken
	case x.GetReserved():
		return shard.ErrNameReserved
	}
	return errors.Join(registerErr, err)
}

func TestOneOfSimultaneousRegistrationsAndSignInsGetsAName(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		for round := range 8 {
			name := fmt.Sprintf("ann%d", round)
			var errs [3]error
			var racing sync.WaitGroup
			racing.Go(func() { _, errs[0] = w.aa.trySignUp(name, proceed) })
			racing.Go(func() { _, errs[1] = w.bb.trySignUp(name, proceed) })
			racing.Go(func() {
				time.Sleep(time.Duration(round-1) * time.Millisecond) // virtual time, to meet each of their steps
				if errs[2] = accounts.ErrNameTaken; round%2 == 1 {
					errs[2] = w.bb.signInWithToken(fmt.Sprintf("Ann%d", round))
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
			require.Equal(t, 1, winners, "round %d: %v", round, errs)
		}
	})
}

func TestNameBelongsToOnePerson(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		aa, bb := w.aa, w.bb

		// Nobody registers in a partition, and its users keep their names.
		w.Cut("aa", "bb")
		bb.register("Ben")
		require.Equal(t, "CID", bb.signInAs("3", "CID"))
		for _, s := range w.sites {
			_, err := s.trySignUp("dan", proceed)
			require.ErrorIs(t, err, shard.ErrUnavailable)
		}
		w.Heal()
		for _, name := range []string{"ben", "cid"} {
			_, err := whenAvailable(w, func() (*accounts.Login, error) { return aa.trySignUp(name, proceed) })
			require.ErrorIs(t, err, accounts.ErrNameTaken)
		}

		// A registration succeeds behind a partition. The other side can't tell, and keeps the name reserved.
		spellings := []string{"dan", "Dan", "DAN", "daN"}
		aa.signUp("dan", func() error { return w.WAN.Cut("aa", "bb") })
		require.ErrorIs(t, bb.settle(), shard.ErrUnavailable)
		bb.requireReserved(spellings...)
		w.Heal()
		w.Eventually("bb has the claim", func() bool { return bb.settle() == nil })
		require.Equal(t, "old", bb.login("DAN").PasswordHash)
		for _, name := range spellings {
			require.ErrorIs(t, bb.signInWithToken(name), accounts.ErrNameTaken)
			require.Empty(t, bb.signInAs("4", name))
		}
		require.Error(t, bb.Bindings.Bind(w.ctx, "dan", issuer, "4"))
	})
}

func TestFailedRegistrationFreesItsName(t *testing.T) {
	worldtest.InVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, worldtest.Config{Regions: []string{"aa", "bb", "cc", "dd"}}, "dd")
		aa, bb, cc, dd := w.aa, w.bb, w.cc, w.site("dd")
		dd.destroy()
		errRefused := errors.New("the invitation is used up")
		_, err := aa.trySignUp("ann", func() error { return errRefused })
		require.ErrorIs(t, err, errRefused)
		bb.signUp("ann", proceed)

		// A registration that is too slow loses its name, and can't commit afterward.
		_, err = aa.trySignUp("ben", func() error {
			require.NoError(t, bb.settle())
			require.NoError(t, bb.signInWithToken("ben"))
			return nil
		})
		require.ErrorIs(t, err, shard.ErrUnavailable)
		_, err = aa.Logins.Get(w.ctx, "ben")
		require.ErrorIs(t, err, accounts.ErrNoAccount)

		// The registering region is lost midway, once before its commit, and once after telling only cc.
		aa.signUp("dan", func() error {
			_, err := aa.trySignUp("cid", func() error {
				w.Cut("aa", "bb")
				return errRefused
			})
			require.ErrorIs(t, err, errRefused)
			return nil
		})
		aa.destroy()
		require.ErrorIs(t, bb.settle(), shard.ErrUnavailable)
		bb.requireReserved("cid")
		_, err = bb.removeRegion(admin.RemovalRequest{Region: "aa", To: "bb", Lost: true})
		require.NoError(t, err)
		w.Eventually("the reservations end", func() bool { return bb.settle() == nil })
		cc.signUp("cid", proceed)
		_, err = cc.addDevice(bb.login("dan"))
		require.NoError(t, err)

		// A region that is added learns the claims.
		w.unlinked = nil
		w.unlink(aa, bb, cc, dd)
		w.waitUntilReconciled()
		require.ErrorIs(t, dd.signInWithToken("Dan"), accounts.ErrNameTaken)
		require.Equal(t, "old", dd.login("dan").PasswordHash)
	})
}

func TestStandbySignsInButChangesNoCredentials(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		aa, bb, cc, ctx := w.aa, w.bb, w.cc, w.ctx
		aa.signUp("ann", proceed)
		w.addStandby()
		w.waitForStandbyOf("ann")
		aa.stop()
		w.waitUntilServedBy("ann", "bb")

		kept, err := cc.addDevice(cc.login("ann"))
		require.NoError(t, err)
		lost, err := bb.addDevice(bb.login("ann"))
		require.NoError(t, err)
		require.NoError(t, cc.Logins.SignOut(ctx, "ann", lost.ID))
		require.True(t, bb.isRevoked("ann", lost))
		require.ErrorIs(t, cc.Logins.SetPassword(ctx, cc.login("ann"), "new"), accounts.ErrReadOnly)
		key := accounts.Passkey{ID: []byte{1}}
		require.ErrorIs(t, bb.Logins.AddPasskey(ctx, bb.login("ann"), key), accounts.ErrReadOnly)
		_, err = bb.Logins.CreateLink(ctx, "ann", accounts.ResetByAdministrator, "")
		require.ErrorIs(t, err, accounts.ErrReadOnly)

		aa.start()
		w.waitUntilServedBy("ann", "aa")
		w.Eventually("the home has the standby's device", func() bool {
			l, err := aa.Logins.Get(ctx, "ann")
			return err == nil && len(l.Devices) == 1 && l.Devices[0] == kept
		})
		require.NoError(t, aa.Logins.SignOut(ctx, "ann", kept.ID))
		w.Eventually("the standby refuses it", func() bool { return bb.isRevoked("ann", kept) })
	})
}

func TestBackupRevivesNoPasswordAndNoLink(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		aa, bb, ctx := w.aa, w.bb, w.ctx
		old := aa.signUp("ann", proceed)
		reset, err := bb.Logins.CreateLink(ctx, "ann", accounts.ResetByAdministrator, "")
		require.NoError(t, err)
		backup := aa.nodes.Backup()
		_, err = bb.Logins.ResetPassword(ctx, reset.Secret, "new", nil)
		require.NoError(t, err)
		_, err = bb.addDevice(old)
		require.ErrorIs(t, err, accounts.ErrStale)

		aa.destroy()
		w.Cut("aa", "bb")
		aa.restore(backup)
		intruder, err := aa.addDevice(aa.login("ann")) // nothing here knows the new password
		require.NoError(t, err)
		brief, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
		defer cancel()
		_, err = aa.Logins.ResetPassword(brief, reset.Secret, "stolen", nil)
		require.ErrorIs(t, err, shard.ErrUnavailable)
		require.ErrorContains(t, err, "aa has not caught up with bb")

		w.Heal()
		_, err = whenAvailable(w, func() (*accounts.Login, error) {
			return aa.Logins.ResetPassword(ctx, reset.Secret, "stolen", nil)
		})
		require.ErrorIs(t, err, accounts.ErrLinkInvalid)
		require.Equal(t, "new", aa.login("ann").PasswordHash)
		require.True(t, aa.isRevoked("ann", intruder))

		// After a move, the new home changes credentials, and the links of the former one have ended.
		reset, err = whenAvailable(w, func() (accounts.Link, error) {
			return bb.Logins.CreateLink(ctx, "ann", accounts.ResetByAdministrator, "")
		})
		require.NoError(t, err)
		aa.rehome("ann", "bb")
		_, err = bb.Logins.ResetPassword(ctx, reset.Secret, "stolen", nil)
		require.ErrorIs(t, err, accounts.ErrLinkInvalid)
		require.NoError(t, aa.Logins.SetPassword(ctx, aa.login("ann"), "moved"))
		require.Equal(t, "moved", bb.login("ann").PasswordHash)
	})
}

// Each step goes to another region than the one before.
func TestLinksAndPasswordsWorkInEveryRegion(t *testing.T) {
	withAccounts := func(c *config.Config) {
		c.Auth.Accounts.Enabled, c.Auth.Accounts.PasskeyDomain = true, "localhost"
		c.Edge.Advertise = "http://127.0.0.1:" + map[string]string{"aa": "8080", "bb": "8081", "cc": "8082"}[c.Region]
	}
	run(t, worldtest.Config{Configure: withAccounts}, func(t *testing.T, w *world) {
		type object = map[string]any
		post := func(at *site, token any, path string, body object) object {
			t.Helper()
			text, err := json.Marshal(body)
			require.NoError(t, err)
			url := at.nodes.URL() + path
			r, err := http.NewRequestWithContext(w.ctx, http.MethodPost, url, bytes.NewReader(text))
			require.NoError(t, err)
			r.Header.Set("Content-Type", "application/json")
			r.Header.Set("Authorization", fmt.Sprint("Bearer ", token))
			response, err := w.HTTP.Do(r)
			require.NoError(t, err)
			defer response.Body.Close()
			var answer object
			require.NoError(t, json.NewDecoder(response.Body).Decode(&answer))
			require.Equal(t, http.StatusOK, response.StatusCode, "%s: %v", path, answer)
			return answer
		}
		aa, bb, cc := w.aa, w.bb, w.cc
		as := func(user, password, link string) object {
			return object{"user": user, "password": password, "link": link, "token": true}
		}
		const first, second = "plum ferry lantern", "quiet anvil of moss"

		setup, err := aa.Logins.CreateSetupLink(w.ctx, "test")
		require.NoError(t, err)
		post(bb, "", "/v1/login/register", as("ada", first, "setup="+setup.Secret))
		ada := post(cc, "", "/v1/login/password", as("ada", first, ""))["token"]
		room := post(aa, ada, "/v1/conversations", object{"name": "Tea", "members": []string{}})["id"]
		invitations := fmt.Sprint("/v1/conversations/", room, "/invitations")
		url := post(aa, ada, invitations, object{"uses": 1})["url"].(string)
		require.True(t, strings.HasPrefix(url, "http://localhost:8081/"), url)
		_, invitation, _ := strings.Cut(url, "#")

		require.Equal(t, url, post(cc, "", "/v1/login/link", object{"link": invitation})["url"], "only bb has the room")
		require.Equal(t, "Tea", post(bb, "", "/v1/login/link", object{"link": invitation})["room"])
		ben := post(cc, "", "/v1/login/register", as("ben", first, invitation))
		require.Equal(t, room, ben["conv"])
		again := post(cc, ben["token"], "/v1/invitations/"+strings.TrimPrefix(invitation, "join="), object{})
		require.Equal(t, room, again["id"], "a spent invitation works only for a member")

		reset, err := aa.Logins.CreateLink(w.ctx, "ben", accounts.ResetByAdministrator, "")
		require.NoError(t, err)
		post(bb, "", "/v1/login/reset", as("ben", second, "reset="+reset.Secret))
		post(bb, "", "/v1/login/password", as("ben", second, ""))
	})
}
