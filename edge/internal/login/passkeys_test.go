package login_test

import (
	"net/http"
	"testing"

	"github.com/go-webauthn/webauthn/protocol"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge"
)

const (
	creationOptions = "POST /v1/passkeys/creation-options"
	requestOptions  = "POST /v1/passkeys/request-options"
)

// founderWithPasskey is founder for an account without a password.
func (s *site) founderWithPasskey(a *authenticator) *browser {
	s.t.Helper()
	url, err := s.server.SetupLink(s.t.Context())
	require.NoError(s.t, err)
	b, body := s.browser(), object{"user": "Alice", "link": linkIn(s.t, url)}
	body["passkey"] = a.create(b.do(creationOptions, body).want(http.StatusOK))
	b.do("POST /v1/login/register", body).want(http.StatusOK)
	return b
}

// assertion returns the body of a request that presents a passkey.
func (b *browser) assertion(a *authenticator) object {
	b.t.Helper()
	return object{"passkey": a.sign(b.do(requestOptions, object{}).want(http.StatusOK))}
}

func (b *browser) signInWith(a *authenticator) response {
	b.t.Helper()
	return b.do("POST /v1/login/passkey", b.assertion(a))
}

func TestAPasskeySignsInOncePerChallenge(t *testing.T) {
	t.Parallel()
	s, a := newSite(t), newAuthenticator()
	s.founderWithPasskey(a)
	b := s.browser()
	assertion := b.assertion(a)
	require.Equal(t, "alice", b.do("POST /v1/login/passkey", assertion).want(http.StatusOK)["user"])
	require.Contains(t, b.do("GET /v1/account", nil).want(http.StatusOK)["passkeys"].([]any)[0], "last_used")

	s.browser().do("POST /v1/login/passkey", assertion).want(http.StatusUnauthorized)
	b.do("POST /v1/account/proof", assertion).want(http.StatusForbidden)
	s.browser().signInWith(a).want(http.StatusOK)
}

func TestAWrongAssertionIsRefused(t *testing.T) {
	t.Parallel()
	s, a := newSite(t), newAuthenticator()
	a.flags &^= protocol.FlagBackupEligible // as on a security key
	s.founderWithPasskey(a)
	a.count = 5
	s.browser().signInWith(a).want(http.StatusOK)
	a.count++
	for name, change := range map[string]func(*authenticator){
		"another key":          func(a *authenticator) { a.key = newAuthenticator().key },
		"unknown passkey":      func(a *authenticator) { a.id = []byte("unknown") },
		"unknown account":      func(a *authenticator) { a.handle = encode(make([]byte, 32)) },
		"no account":           func(a *authenticator) { a.handle = nil },
		"another page":         func(a *authenticator) { a.origin = "https://blog.chat.example.net" },
		"another domain":       func(a *authenticator) { a.domain = "example.net" },
		"no user verification": func(a *authenticator) { a.flags &^= protocol.FlagUserVerified },
		"a clone":              func(a *authenticator) { a.count = 5 },
		"a clone that resets":  func(a *authenticator) { a.count = 0 },
	} {
		wrong := *a
		change(&wrong)
		refused := s.browser().signInWith(&wrong)
		require.Equal(t, http.StatusUnauthorized, refused.Code, name)
		require.Contains(t, refused.body["detail"], "This passkey wasn't accepted.", name)
	}
	b := s.browser()
	mixed := b.assertion(a)
	mixed["passkey"].(object)["ceremony"] = b.do(requestOptions, object{}).want(http.StatusOK)["ceremony"]
	for _, body := range []object{mixed, {}, {"passkey": "text"}} {
		b.do("POST /v1/login/passkey", body).want(http.StatusUnauthorized)
	}
	b.signInWith(a).want(http.StatusOK)
}

func TestAPasskeyWorksAfterItsBackupEligibleFlagChanges(t *testing.T) {
	t.Parallel()
	for _, first := range []protocol.AuthenticatorFlags{0, protocol.FlagBackupEligible} {
		s, a := newSite(t), newAuthenticator()
		a.flags = protocol.FlagUserPresent | protocol.FlagUserVerified | first
		b := s.founderWithPasskey(a)
		a.flags ^= protocol.FlagBackupEligible
		s.browser().signInWith(a).want(http.StatusOK)
		b.do("POST /v1/account/proof", b.assertion(a)).want(http.StatusOK)
	}
}

func TestASyncedPasskeyWorksAfterItsCounterReturnsToZero(t *testing.T) {
	t.Parallel()
	s, a := newSite(t), newAuthenticator()
	a.count = 3
	s.founderWithPasskey(a)
	for _, a.count = range []uint32{7, 0, 0, 1} {
		s.browser().signInWith(a).want(http.StatusOK)
	}
}

func TestPasskeysWorkOnlyOnConfiguredPagesOfTheirDomain(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.rules.Origins = []string{"https://app.example.net"}
	for _, c := range []struct{ domain, origin, problem string }{
		{"example.net", "https://eu.example.net", ""},
		{"example.net", "https://app.example.net", ""},
		{"example.net", "https://blog.example.net", "edge.origins"},
		{"localhost", "http://localhost:8081", ""},
		{"localhost", "http://127.0.0.1:8081", "only on localhost"},
		{"", "https://eu.example.net", "only on chat.example.net"},
		{"", "", "only on chat.example.net"},
		{"127.0.0.1", "http://127.0.0.1:8081", "passkey_domain"},
	} {
		s.configure(func(a *edge.Accounts) { a.PasskeyDomain = c.domain })
		b := s.browser()
		b.header.Set("Origin", c.origin)
		b.header.Set("Sec-Fetch-Site", "same-origin")
		if r := b.do(requestOptions, object{}); c.problem == "" {
			require.Equal(t, c.domain, r.want(http.StatusOK)["options"].(object)["rpId"])
		} else {
			require.Contains(t, r.want(http.StatusNotImplemented)["detail"], c.problem)
		}
	}
}

func TestPasskeysAreOfferedOnlyForADomainThatCanHaveThem(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	for domain, want := range map[string]string{"parley": "", "localhost": "localhost", "example.net": "example.net"} {
		s.configure(func(a *edge.Accounts) { a.PasskeyDomain = domain })
		require.Equal(t, want, s.browser().do("GET /v1/login", nil).want(http.StatusOK)["passkey_domain"])
	}
}

func TestAPasskeyIsCreatedOnlyForARegistrationThatCanSucceed(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	_, link := s.founderWithPasskey(newAuthenticator()).invite(1)
	b := s.browser()
	b.do(creationOptions, object{"user": "alice"}).want(http.StatusForbidden) // strangers learn no names
	b.do(creationOptions, object{"user": "ALICE", "link": link}).want(http.StatusConflict)

	start, a := b.do(creationOptions, object{"user": "bob", "link": link}).want(http.StatusOK), newAuthenticator()
	register := func(user string) response {
		return b.do("POST /v1/login/register", object{"user": user, "link": link, "passkey": a.create(start)})
	}
	register("carol").want(http.StatusBadRequest)
	a.flags ^= protocol.FlagUserVerified
	register("bob").want(http.StatusBadRequest)
	a.flags ^= protocol.FlagUserVerified
	register("bob").want(http.StatusOK)
	require.Equal(t, "bob", s.browser().signInWith(a).want(http.StatusOK)["user"])
}

func TestAUserManagesTheirPasskeysAfterAProof(t *testing.T) {
	t.Parallel()
	s, first, second := newSite(t), newAuthenticator(), newAuthenticator()
	b := s.founderWithPasskey(first)
	start := b.do("POST /v1/account/passkeys/creation-options", object{}).want(http.StatusOK)
	require.Equal(t, encode(first.id), start["options"].(object)["excludeCredentials"].([]any)[0].(object)["id"])
	add, firstPath := object{"passkey": second.create(start)}, " /v1/account/passkeys/"+encode(first.id)
	b.do("POST /v1/account/passkeys", add).want(http.StatusForbidden)
	b.do("DELETE"+firstPath, nil).want(http.StatusForbidden)

	b.confirmWith(first)
	b.do("DELETE"+firstPath, nil).want(http.StatusConflict) // the only way to sign in
	require.Equal(t, "Firefox on Linux", b.do("POST /v1/account/passkeys", add).want(http.StatusCreated)["name"])
	b.do("DELETE"+firstPath, nil).want(http.StatusNoContent)
	b.do("DELETE /v1/account/passkeys/!", nil).want(http.StatusForbidden) // the proof has ended with its passkey
	b.confirmWith(second)
	b.do("DELETE /v1/account/passkeys/!", nil).want(http.StatusNotFound)
	b.do("PATCH /v1/account/passkeys/"+encode(second.id), object{"name": " "}).want(http.StatusBadRequest)
	b.do("PATCH /v1/account/passkeys/"+encode(second.id), object{"name": "My\nkey"}).want(http.StatusNoContent)

	passkeys := b.do("GET /v1/account", nil).want(http.StatusOK)["passkeys"].([]any)
	require.Len(t, passkeys, 1)
	require.Equal(t, "My key", passkeys[0].(object)["name"])
	s.browser().signInWith(first).want(http.StatusUnauthorized)
	s.browser().signInWith(second).want(http.StatusOK)
}

func TestAResetLinkReplacesALostPasskey(t *testing.T) {
	t.Parallel()
	s, lost, next := newSite(t), newAuthenticator(), newAuthenticator()
	s.founderWithPasskey(lost)
	url, _, err := s.server.ResetLink(t.Context(), "alice")
	require.NoError(t, err)
	b, body := s.browser(), object{"link": linkIn(t, url)}
	body["passkey"] = next.create(b.do(creationOptions, body).want(http.StatusOK))
	b.do("POST /v1/login/reset", body).want(http.StatusOK)
	b.do(creationOptions, body).want(http.StatusNotFound)
	b.signInWith(lost).want(http.StatusUnauthorized)
	b.signInWith(next).want(http.StatusOK)
}
