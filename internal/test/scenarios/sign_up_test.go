package scenarios

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/shard"
	"github.com/parley-chat/parley/region/signup"
)

func registrationOnly(c *config.Config) {
	c.Auth.Accounts.Enabled, c.Auth.Accounts.SignUp, c.Auth.Accounts.RegistrationOnly = true, true, true
}

// byMajority is a world of three regions in which only registration creates users.
var byMajority = worldtest.Config{Configure: registrationOnly}

// setRegistrationOnly changes the setting in the running regions, as a reload does.
func (w *world) setRegistrationOnly(isOn bool) {
	for _, s := range w.running() {
		s.SignUp.Configure(isOn)
	}
}

// waitForAgreement waits until the regions on a list have agreed on it.
func (w *world) waitForAgreement(list ...string) {
	w.t.Helper()
	for _, name := range list {
		w.Eventually(fmt.Sprint(name, " agrees on ", list), func() bool {
			s, _ := w.site(name).SignUp.Status(w.ctx)
			return s != nil && s.Waiting == "" && slices.Equal(s.Regions, list)
		})
	}
}

// waitUntilChangeWaits waits until the status gives a reason why a change of the agreement is waiting.
func (s *site) waitUntilChangeWaits(reason string) {
	s.t.Helper()
	s.w.Eventually(s.Name()+" reports: "+reason, func() bool {
		x := s.status().SignUp
		return x != nil && strings.Contains(x.Waiting, reason)
	})
}

// separate cuts a region off from some others, and waits until both sides have noticed.
func (w *world) separate(s *site, from ...*site) {
	w.t.Helper()
	for _, other := range from {
		w.Cut(s.Name(), other.Name())
	}
	for _, other := range from {
		w.waitUntilUnreachable(s, other.Name())
		w.waitUntilUnreachable(other, s.Name())
	}
}

// requireNoSignUp checks that the region can't register a name for now.
func (s *site) requireNoSignUp(name string) {
	s.t.Helper()
	_, err := s.trySignUp(name, proceed)
	require.ErrorIs(s.t, err, shard.ErrUnavailable)
}

// requireTaken checks that the region refuses a name for good.
func (s *site) requireTaken(name string) {
	s.t.Helper()
	_, err := whenAvailable(s.w, func() (*accounts.Login, error) { return s.trySignUp(name, proceed) })
	require.ErrorIs(s.t, err, accounts.ErrNameTaken)
}

// api sends a request to the region's HTTP API, and returns the status and the response.
func (s *site) api(method, path, token, body string) (code int, response map[string]any) {
	s.t.Helper()
	r, err := http.NewRequestWithContext(s.w.ctx, method, s.nodes.URL()+path, strings.NewReader(body))
	require.NoError(s.t, err)
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Authorization", "Bearer "+token)
	answer, err := s.w.HTTP.Do(r)
	require.NoError(s.t, err)
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusNoContent {
		require.NoError(s.t, json.NewDecoder(answer.Body).Decode(&response))
	}
	return answer.StatusCode, response
}

// tryToken returns the status of a request with a token.
func (s *site) tryToken(token string) int {
	s.t.Helper()
	code, _ := s.api(http.MethodGet, "/v1/conversations", token, "")
	return code
}

// signUpOverHTTP registers an account with an invite link or without, and returns the status and the device's token.
func (s *site) signUpOverHTTP(name, link string) (code int, token string) {
	s.t.Helper()
	body := fmt.Sprintf(`{"user": %q, "link": %q, "password": "plum ferry lantern", "token": true}`, name, link)
	code, session := s.api(http.MethodPost, "/v1/login/register", "", body)
	token, _ = session["token"].(string)
	return code, token
}

func TestMajorityRegistersNamesAndTheRestLearnsThem(t *testing.T) {
	run(t, byMajority, func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		w.waitForAgreement("aa", "bb", "cc")
		require.Regexp(t, `SIGN-UP +NEEDS\nagreed +2 of aa, bb, cc\n`, aa.statusTable())

		w.Isolate("cc")
		code, token := aa.signUpOverHTTP("dan", "")
		require.Equal(t, http.StatusOK, code)
		require.False(t, aa.nodes.Node().Links().IsUnreachable("cc"), "the sign-up didn't wait for a timeout")
		w.separate(cc, aa, bb)
		cc.requireNoSignUp("dan")
		cc.requireNoSignUp("eve")
		require.Equal(t, http.StatusServiceUnavailable, cc.tryToken(token), "the client keeps its token")
		for _, name := range []string{"dan", "Dan"} {
			require.Equal(t, http.StatusServiceUnavailable, cc.tryToken(w.Token(name, "cc")))
		}

		w.Heal()
		w.Eventually("cc serves dan", func() bool { return cc.tryToken(token) == http.StatusOK })
		w.WaitLinked()
		w.separate(cc, aa, bb)
		require.ErrorIs(t, cc.Logins.CheckName(w.ctx, "dan"), accounts.ErrNameTaken)
	})
}

func TestOneOfTwoMajoritiesGetsAName(t *testing.T) {
	run(t, byMajority, func(t *testing.T, w *world) {
		w.waitForAgreement("aa", "bb", "cc")
		w.separate(w.aa, w.cc)
		for round := range 4 {
			var errs [2]error
			var racing sync.WaitGroup
			for i, s := range []*site{w.aa, w.cc} {
				racing.Go(func() { _, errs[i] = s.trySignUp(fmt.Sprint("ann", round), proceed) })
			}
			racing.Wait()
			require.NotEqual(t, errs[0] == nil, errs[1] == nil, "round %d: %v", round, errs)
		}

		// The registering region crashes after the votes. The name is held until it says that nobody has it.
		_, err := w.aa.trySignUp("ben", func() error { w.aa.stop(); return nil })
		require.Error(t, err)
		require.ErrorIs(t, w.bb.settle(), shard.ErrUnavailable)
		_, err = w.cc.trySignUp("ben", proceed)
		require.ErrorIs(t, err, shard.ErrNameReserved)
		w.aa.start()
		w.Eventually("the reservation ends", func() bool { return w.bb.settle() == nil })
		w.cc.signUp("ben", proceed)
	})
}

func TestOnlyRegistrationCreatesUsers(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		ann := aa.user("ann")
		cc.register("Cid")
		require.Equal(t, "bea", bb.signInAs("1", "bea"))
		w.setRegistrationOnly(true)
		w.waitForAgreement("aa", "bb", "cc")

		for _, home := range []string{"aa", "bb", ""} {
			code, response := aa.api(http.MethodGet, "/v1/conversations", w.Token("dan", home), "")
			require.Equal(t, http.StatusUnauthorized, code)
			require.Contains(t, fmt.Sprint(response), "only registration creates users")
		}
		_, err := aa.Bindings.FindAccount(w.ctx, accounts.Person{Issuer: issuer, Subject: "2", Name: "dan"})
		require.ErrorIs(t, err, signup.ErrNotRegistered)
		require.ErrorIs(t, aa.Bindings.Bind(w.ctx, "dan", issuer, "2"), signup.ErrNotRegistered)
		_, err = aa.Homes.ResolveMembers(w.ctx, []string{"dan"}, "")
		requireRefused(t, coded.NotFound, err)

		// The log refuses a request that was checked before the change.
		_, err = aa.Homes.AssignHome(w.ctx, "dan", "bb")
		require.ErrorIs(t, err, shard.ErrUnavailable)
		claim := &logpb.Binding{User: "dan", Issuer: issuer, Subject: make([]byte, 32)}
		require.ErrorIs(t, aa.Bindings.ClaimAccount(w.ctx, accounts.Account{User: claim.GetUser(), Claim: claim}), shard.ErrUnavailable)

		// Existing users, bots and probes go on.
		for _, user := range []string{"Cid", "bea", state.ProbePrefix + "aa"} {
			require.Equal(t, http.StatusOK, aa.tryToken(w.Token(user, "")), user)
		}
		aa.matchNames()
		require.Equal(t, "Cid", bb.signInAs("3", "Cid"))
		code, response := aa.api(http.MethodPost, "/v1/bots", w.Token("ann", "aa"), `{"name": "helper"}`)
		require.Equal(t, http.StatusOK, code, response)
		ann.Say(ann.CreateRoom("tea"), "hello")

		// Their names stay taken without their regions.
		w.separate(cc, aa, bb)
		aa.requireTaken("cid")
		aa.signUp("dan", proceed)
	})
}

func TestChangingTheSettingNeedsEveryRegion(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		aa.SignUp.Configure(true)
		bb.SignUp.Configure(true)
		aa.waitUntilChangeWaits("auth.accounts.registration_only is off in cc")
		require.Regexp(t, `CHANGING +every region\n(?s).*sign-up +a change is waiting`, aa.statusTable())
		aa.signUp("ann", proceed)

		w.separate(cc, aa, bb)
		require.Equal(t, http.StatusOK, cc.tryToken(w.Token("cid", "cc")))
		cc.SignUp.Configure(true)
		aa.waitUntilChangeWaits("cc doesn't respond")
		aa.requireNoSignUp("cid")
		w.Heal()
		w.waitForAgreement("aa", "bb", "cc")

		// The agreement stays in force on both sides until they can end it together.
		w.separate(cc, aa, bb)
		aa.requireTaken("cid")
		w.setRegistrationOnly(false)
		cc.waitUntilChangeWaits("aa doesn't respond")
		aa.signUp("dan", proceed)
		require.Equal(t, http.StatusServiceUnavailable, cc.tryToken(w.Token("Dan", "cc")))
		w.Heal()
		for _, s := range w.sites {
			w.Eventually("the agreement ends", func() bool { return s.status().SignUp == nil })
		}
		w.separate(cc, aa, bb)
		require.Equal(t, http.StatusUnauthorized, cc.tryToken(w.Token("Dan", "cc")))
		require.Equal(t, http.StatusOK, cc.tryToken(w.Token("eve", "cc")))
		aa.requireNoSignUp("eve")
	})
}

func TestRecoveredRegionVotesOnlyOnceItKnowsAllNames(t *testing.T) {
	for _, hasBackup := range []bool{true, false} {
		t.Run(fmt.Sprint("backup=", hasBackup), func(t *testing.T) {
			run(t, byMajority, func(t *testing.T, w *world) {
				aa, bb, cc := w.aa, w.bb, w.cc
				w.waitForAgreement("aa", "bb", "cc")
				backup := bb.nodes.Backup()
				w.separate(aa, cc)

				// bb forgets its vote while the registration is still open. Reconciling doesn't bring that back.
				aa.signUp("dan", func() error {
					if bb.destroy(); hasBackup {
						bb.restore(backup)
					} else {
						bb.start()
					}
					w.Eventually("bb has reconciled", func() bool {
						hasReconciled, _ := bb.Peers.HasReconciled(w.ctx, "dan")
						return hasReconciled
					})
					bb.waitUntilChangeWaits("exchanging their usernames")
					for range 5 {
						cc.requireNoSignUp("dan")
						<-time.After(time.Second) // virtual time, in which bb must not agree
					}
					return nil
				})
				w.waitForAgreement("aa", "bb", "cc")
				cc.requireTaken("dan")
				cc.signUp("eve", proceed)
			})
		})
	}
}

func TestTokenOfALostAccountIsNotThatOfTheNextOne(t *testing.T) {
	run(t, byMajority, func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		w.waitForAgreement("aa", "bb", "cc")
		aa.signUp("dan", func() error { w.separate(aa, bb, cc); return nil })
		d, err := aa.addDevice(aa.login("dan"))
		require.NoError(t, err)
		lost := w.deviceToken("dan", d)
		require.Equal(t, http.StatusOK, aa.tryToken(lost))

		aa.destroy()
		w.Heal()
		aa.start()
		w.Eventually("the reservations end", func() bool { return errors.Join(bb.settle(), cc.settle()) == nil })
		d, err = bb.addDevice(bb.signUp("dan", proceed))
		require.NoError(t, err)
		require.Equal(t, http.StatusOK, bb.tryToken(w.deviceToken("dan", d)))
		require.Equal(t, http.StatusUnauthorized, bb.tryToken(lost))
	})
}

// deviceToken returns the token that a sign-in gives a device.
func (w *world) deviceToken(user string, d accounts.Device) string {
	w.t.Helper()
	claims := jwt.MapClaims{"sub": user, "jti": d.ID, "iat": time.Now().Unix(), "exp": d.Expires.Unix()}
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString(w.Key.Secret)
	require.NoError(w.t, err)
	return token
}

func TestAddedRegionIsNeededUntilAllHaveAgreed(t *testing.T) {
	worldtest.InVirtualTime(t, func(t *testing.T) {
		cfg := worldtest.Config{Regions: []string{"aa", "bb", "cc", "dd"}}
		w := newWorld(t, cfg, "dd")
		aa, bb, cc, dd := w.aa, w.bb, w.cc, w.site("dd")
		for _, s := range []*site{aa, bb, cc} {
			s.nodes.Configure = registrationOnly
			s.SignUp.Configure(true)
		}
		w.waitForAgreement("aa", "bb", "cc")
		aa.signUp("ann", proceed)

		// dd lacks the setting, so it creates users.
		w.unlinked = nil
		for _, s := range w.sites {
			s.restart()
		}
		aa.waitUntilChangeWaits("is off in dd")
		aa.signUp("ben", proceed)
		w.separate(dd, aa, bb, cc)
		dd.register("dan")
		aa.requireNoSignUp("dan")

		w.Heal()
		dd.SignUp.Configure(true)
		w.waitForAgreement("aa", "bb", "cc", "dd")
		w.separate(dd, aa, bb, cc)
		aa.requireTaken("dan")
		aa.signUp("eve", proceed)
		w.separate(cc, aa, bb)
		aa.requireNoSignUp("fay") // half is no majority
	})
}

func TestMinorityLeavesOutOnlyRegionsThatAreLost(t *testing.T) {
	run(t, byMajority, func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		w.waitForAgreement("aa", "bb", "cc")
		w.unlinked = []string{"bb", "cc"}
		aa.restart()
		aa.waitUntilChangeWaits("links lacks bb, cc, a majority of the agreed regions")
		aa.requireNoSignUp("dan")
		bb.signUp("dan", proceed)

		bb.destroy()
		cc.destroy()
		for _, lost := range []string{"bb", "cc"} {
			_, err := aa.removeRegion(admin.RemovalRequest{Region: lost, To: "aa", Lost: true})
			require.NoError(t, err)
		}
		w.waitForAgreement("aa")
		aa.signUp("eve", proceed)
	})
}

func TestTwoRemainingRegionsNeedBoth(t *testing.T) {
	run(t, byMajority, func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		w.waitForAgreement("aa", "bb", "cc")
		cc.signUp("cid", proceed)
		_, err := cc.removeRegion(admin.RemovalRequest{Region: "cc", To: "bb"})
		require.NoError(t, err)
		cc.destroy()
		aa.signUp("ann", proceed)
		w.unlink(cc, aa, bb)
		w.waitForAgreement("aa", "bb")
		aa.requireTaken("cid")
		w.separate(aa, bb)
		aa.requireNoSignUp("dan")
		bb.requireNoSignUp("dan")
	})
}

func TestInvitationNeedsItsCreatorsHome(t *testing.T) {
	run(t, byMajority, func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		w.waitForAgreement("aa", "bb", "cc")
		invite := func(s *site, user string) string {
			_, token := s.signUpOverHTTP(user, "")
			_, room := s.api(http.MethodPost, "/v1/conversations", token, `{"name": "Tea", "members": []}`)
			_, x := s.api(http.MethodPost, fmt.Sprint("/v1/conversations/", room["id"], "/invitations"), token, "{}")
			return fmt.Sprint("join=", x["token"])
		}
		fromBB, fromCC := invite(bb, "ben"), invite(cc, "cid")

		w.Isolate("cc")
		code, _ := aa.signUpOverHTTP("dan", fromBB)
		require.Equal(t, http.StatusOK, code)
		require.False(t, aa.nodes.Node().Links().IsUnreachable("cc"), "the sign-up didn't wait for a timeout")
		w.separate(cc, aa, bb)
		code, _ = aa.signUpOverHTTP("eve", fromCC)
		require.Equal(t, http.StatusServiceUnavailable, code)
	})
}

func TestFailedSignUpLeavesNoMemberBehind(t *testing.T) {
	worldtest.InVirtualTime(t, func(t *testing.T) {
		cfg, isUsed := byMajority, make(chan struct{})
		markUsed := sync.OnceFunc(func() { close(isUsed) })
		cfg.Delay = 20 * time.Millisecond
		cfg.ObserveCommand = func(_ string, c *logpb.Command) {
			if c.GetJoins() != nil || c.GetInvitation().GetJoins() != nil {
				markUsed()
			}
		}
		w := newWorld(t, cfg)
		aa, bb, cc := w.aa, w.bb, w.cc
		w.waitForAgreement("aa", "bb", "cc")
		_, ben := bb.signUpOverHTTP("ben", "")
		_, room := bb.api(http.MethodPost, "/v1/conversations", ben, `{"name": "Tea", "members": []}`)
		path := fmt.Sprint("/v1/conversations/", room["id"])
		_, x := bb.api(http.MethodPost, path+"/invitations", ben, `{"uses": 2}`)
		link := fmt.Sprint("join=", x["token"])
		members := func() string {
			_, response := bb.api(http.MethodGet, path+"/members", ben, "")
			return fmt.Sprint(response)
		}

		var settling sync.WaitGroup
		settling.Go(func() { // the registration loses its reservation before the response from bb arrives
			select {
			case <-isUsed:
				_ = aa.settle()
			case <-t.Context().Done():
			}
		})
		code, _ := aa.signUpOverHTTP("dan", link)
		require.NotEqual(t, http.StatusOK, code)
		settling.Wait()
		require.NotContains(t, members(), "dan")

		code, eve := cc.signUpOverHTTP("eve", link)
		require.Equal(t, http.StatusOK, code)
		require.Contains(t, members(), "eve")
		w.Eventually("eve has the room", func() bool {
			code, _ := cc.api(http.MethodGet, path, eve, "")
			return code == http.StatusOK
		})
		code, _ = aa.signUpOverHTTP("fay", link)
		require.Equal(t, http.StatusNotFound, code)
		bb.signUp("dan", proceed)
	})
}
