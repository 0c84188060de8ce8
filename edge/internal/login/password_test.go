package login_test

import (
	"maps"
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// clone returns a browser with a copy of the session.
func (b *browser) clone() *browser {
	return &browser{site: b.site, address: b.address, header: b.header.Clone(), cookies: maps.Clone(b.cookies)}
}

// confirmWith gets a proof for the following requests with a passkey.
func (b *browser) confirmWith(a *authenticator) {
	b.t.Helper()
	proof := b.do("POST /v1/account/proof", b.assertion(a)).want(http.StatusOK)["proof"]
	b.header.Set("Parley-Proof", proof.(string))
}

// addPasskey adds a passkey after a proof.
func (b *browser) addPasskey() *authenticator {
	b.t.Helper()
	a := newAuthenticator()
	start := b.do("POST /v1/account/passkeys/creation-options", object{}).want(http.StatusOK)
	b.do("POST /v1/account/passkeys", object{"passkey": a.create(start)}).want(http.StatusCreated)
	return a
}

func TestANewPasswordEndsACopyOfTheSession(t *testing.T) {
	t.Parallel()
	alice := newSite(t).founder()
	alice.confirm()
	thief := alice.clone()
	require.True(t, thief.isSignedIn())

	alice.do("PUT /v1/account/password", object{"password": otherPassword}).want(http.StatusNoContent)
	assert.False(t, thief.isSignedIn())
	assert.Len(t, alice.do("GET /v1/account/devices", nil).want(http.StatusOK)["devices"], 1)
	alice.do("PUT /v1/account/email", object{"email": ""}).want(http.StatusForbidden) // the old password's proof
}

func TestAProgramGetsANewTokenWithItsNewPassword(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.founder()
	program := s.browser()
	use := func(response object) { program.header.Set("Authorization", "Bearer "+response["token"].(string)) }
	signIn := object{"user": "alice", "password": password, "token": true, "device": "Script"}
	use(program.do("POST /v1/login/password", signIn).want(http.StatusOK))

	program.confirm()
	changed := program.do("PUT /v1/account/password", object{"password": password, "token": true}).want(http.StatusOK)
	require.False(t, program.isSignedIn())
	use(changed)
	devices := program.do("GET /v1/account/devices", nil).want(http.StatusOK)["devices"].([]any)
	require.Len(t, devices, 1)
	assert.Equal(t, "Script", devices[0].(object)["name"])

	program.confirm()
	program.do("PUT /v1/account/password", object{"password": otherPassword}).want(http.StatusNoContent)
	l, err := s.region.Logins.Latest(t.Context(), "alice")
	require.NoError(t, err)
	assert.Empty(t, l.Devices, "it hasn't asked for a token")
}

func TestSecuringAnAccountKeepsOnlyWhatWasJustProved(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		provesPasskey bool
		newPassword   string
	}{
		"password":                    {false, otherPassword},
		"passkey":                     {true, otherPassword},
		"passkey, without a password": {true, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSite(t)
			alice, intruder := s.founder(), s.browser()
			alice.confirm()
			own := alice.addPasskey()
			intruder.signIn("alice", password).want(http.StatusOK)
			intruder.confirm()
			planted := intruder.addPasskey()
			intruder.setEmail("intruder@example.net")
			s.browser().do("POST /v1/login/forgot", object{"user": "alice"}).want(http.StatusAccepted)
			reset := object{"link": linkIn(t, s.mail.Next().Text)}
			thief := alice.clone()

			if c.provesPasskey {
				alice.confirmWith(own)
			}
			alice.do("POST /v1/account/secure", object{"password": c.newPassword}).want(http.StatusNoContent)

			assert.False(t, intruder.isSignedIn())
			assert.False(t, thief.isSignedIn())
			intruder.signIn("alice", password).want(http.StatusUnauthorized)
			intruder.signInWith(planted).want(http.StatusUnauthorized)
			intruder.do("POST /v1/login/link", reset).want(http.StatusNotFound)
			assert.Equal(t, "Your Parley sign-in methods were reset", s.mail.Next().Subject)

			account := alice.do("GET /v1/account", nil).want(http.StatusOK)
			assert.Empty(t, account["email"])
			assert.Equal(t, c.provesPasskey, s.browser().signInWith(own).Code == http.StatusOK)
			assert.Equal(t, c.newPassword != "", s.browser().signIn("alice", c.newPassword).Code == http.StatusOK)
		})
	}
}

func TestSecuringAnAccountTakesAProofAndAnotherPassword(t *testing.T) {
	t.Parallel()
	alice := newSite(t).founder()
	alice.do("POST /v1/account/secure", object{"password": otherPassword}).want(http.StatusForbidden)

	alice.confirm()
	for _, refused := range []string{"", password} {
		problem := alice.do("POST /v1/account/secure", object{"password": refused}).want(http.StatusBadRequest)
		assert.Equal(t, "password", problem["field"])
	}
}
